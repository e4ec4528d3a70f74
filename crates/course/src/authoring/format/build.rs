//! Derives the [`Format`] when the site is built.

use std::collections::BTreeMap;

use faultline_sim::Script;
use serde_json::Value;

use super::{Entry, Format, Shape};
use crate::{chapters, content, glossary, schema};

const SKELETONS: &str = include_str!("skeletons.md");

impl Format {
    /// Describes the lesson format. The caller supplies each protocol's `messages`, because their
    /// documentation exists only in the source code.
    pub fn new(messages: BTreeMap<String, Vec<Entry>>) -> Format {
        let guide = content::read_repository_file("docs/authoring.md");
        let protocols =
            faultline_catalog::protocols().iter().flat_map(|it| faultline_catalog::describe(it.slug));
        let lessons = chapters().iter().flat_map(|chapter| chapter.lessons);
        let experiments = faultline_experiments::experiments().iter();
        let mut format = Format {
            commands: Script::commands().into_iter().filter_map(|name| command(&guide, name)).collect(),
            protocols: protocols.map(|it| Entry::new(it.slug, it.name, it.claim)).collect(),
            lessons: lessons.map(|it| Entry::new(it.slug, it.title, it.hook)).collect(),
            experiments: experiments.map(|it| Entry::new(it.slug, "", it.title)).collect(),
            terms: glossary::entries().iter().map(|it| Entry::new(&it.term, "", &it.definition)).collect(),
            messages,
            ..Format::default()
        };
        let schemas = schema();
        let schemas = schemas.as_object().expect("the schemas are keyed by block");
        for (name, schema) in schemas {
            format.add_shape(name, schema, schema);
        }
        let names = ["before", "script", "explain"].into_iter().chain(schemas.keys().map(String::as_str));
        format.blocks = names.filter(|name| *name != "front").map(|name| block(&guide, name)).collect();
        format
    }

    /// Adds the shape of `schema`, a part of `root`, and returns its name: `name`, or that of the definition
    /// that it refers to.
    fn add_shape(&mut self, name: &str, schema: &Value, root: &Value) -> String {
        let alternatives = alternatives(schema, root);
        let is_block = std::ptr::eq(schema, root);
        // Sharing definitions keeps the format small, and ends the recursion of predicates.
        let shared = alternatives.iter().find_map(|schema| schema["$ref"].as_str()).filter(|_| !is_block);
        let name = shared.unwrap_or(name).to_owned();
        if self.shapes.contains_key(&name) {
            return name;
        }
        self.shapes.insert(name.clone(), Shape::default());
        let mut shape = Shape::default();
        for schema in alternatives {
            for (key, value) in schema["properties"].as_object().into_iter().flatten() {
                let is_required =
                    schema["required"].as_array().is_some_and(|keys| keys.contains(&key.as_str().into()));
                let entry = Entry::new(key, if is_required { "required" } else { "" }, description(value));
                shape.keys.push((entry, self.add_shape(&format!("{name}.{key}"), value, root)));
            }
            let constants = schema["enum"].as_array().into_iter().flatten().chain(schema.get("const"));
            shape.values.extend(
                constants.filter_map(Value::as_str).map(|it| Entry::new(it, "", description(schema))),
            );
            if schema["type"] == "boolean" || schema["type"][0] == "boolean" {
                shape.values.extend(["true", "false"].map(|it| Entry::new(it, "", "")));
            }
            if schema["additionalProperties"].is_object() {
                shape.others = self.add_shape(&format!("{name}.*"), &schema["additionalProperties"], root);
            }
        }
        self.shapes.insert(name.clone(), shape);
        name
    }
}

/// Returns `schema` and every schema reachable from it through references, choices and list items.
fn alternatives<'a>(schema: &'a Value, root: &'a Value) -> Vec<&'a Value> {
    let target = schema["$ref"].as_str().and_then(|target| root.pointer(target.trim_start_matches('#')));
    let choices = ["anyOf", "oneOf"].into_iter().filter_map(|key| schema[key].as_array()).flatten();
    let inner = target.into_iter().chain(schema.get("items")).chain(choices);
    std::iter::once(schema).chain(inner.flat_map(|inner| alternatives(inner, root))).collect()
}

fn description(schema: &Value) -> String {
    schema["description"].as_str().unwrap_or_default().replace('\n', " ")
}

/// Describes a block with its row in the guide's table of blocks.
fn block(guide: &str, name: &str) -> Entry {
    let table = guide.split_once("| Block | Purpose |").and_then(|(_, rest)| rest.split("\n\n").next());
    let prefix = format!("| `{name}` | ");
    let row = table.unwrap_or_default().lines().find_map(|line| line.strip_prefix(&prefix));
    let skeleton =
        SKELETONS.split_once(&format!("```{name}\n")).and_then(|(_, rest)| rest.split("\n```").next());
    Entry {
        snippet: Some(format!("{name}\n{}\n```", skeleton.unwrap_or("${}"))),
        ..Entry::new(name, "", row.unwrap_or_default().trim_end_matches(" |"))
    }
}

/// Describes a command with its examples in the guide. Returns `None` for headers, which lessons don't use.
fn command(guide: &str, name: &str) -> Option<Entry> {
    let section = guide.split_once("### Scripts")?.1.split("A standalone script").next()?;
    let lines =
        section.split("```text\n").skip(1).filter_map(|list| list.split("```").next()).flat_map(str::lines);
    let examples: Vec<&str> = lines.filter(|line| line.split(' ').next() == Some(name)).collect();
    let arguments = examples.first()?.split(" # ").next()?[name.len()..].trim();
    let tidy = |line: &&str| line.split_whitespace().collect::<Vec<_>>().join(" ");
    Some(Entry::new(name, arguments, examples.iter().map(tidy).collect::<Vec<_>>().join("\n")))
}
