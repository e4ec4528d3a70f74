//! A validator for the subset of JSON Schema (draft 2020-12) that our schemas use. It panics on unknown
//! keywords, so that nothing passes by being ignored.

use serde_json::{Map, Value};

/// Validates `value` against `schema`, returning the first violation.
pub fn validate(schema: &Value, value: &Value) -> Result<(), String> {
    Validator { root: schema }.check(schema, value)
}

struct Validator<'a> {
    root: &'a Value,
}

impl Validator<'_> {
    fn check(&self, schema: &Value, value: &Value) -> Result<(), String> {
        let rules = match schema {
            Value::Bool(true) => return Ok(()),
            Value::Bool(false) => return Err(format!("unexpected value {value}")),
            Value::Object(rules) => rules,
            other => panic!("invalid schema: {other}"),
        };
        rules.iter().try_for_each(|(keyword, rule)| self.check_keyword(rules, keyword, rule, value))
    }

    fn check_keyword(
        &self,
        rules: &Map<String, Value>,
        keyword: &str,
        rule: &Value,
        value: &Value,
    ) -> Result<(), String> {
        let require = |holds: bool, expected: &str| {
            if holds { Ok(()) } else { Err(format!("{value} is not {expected} {rule}")) }
        };
        let as_list = |rule: &Value| rule.as_array().cloned().unwrap_or_default();
        let length = value.as_array().map(|items| items.len() as f64);
        let bound = rule.as_f64().unwrap_or(f64::NAN);
        match keyword {
            "$schema" | "$defs" | "title" | "description" | "default" | "format" | "examples" => Ok(()),
            "$ref" => self.check(self.resolve(rule.as_str().expect("a name")), value),
            "type" => {
                let types = rule.as_array().cloned().unwrap_or_else(|| vec![rule.clone()]);
                require(types.iter().any(|name| has_type(value, name.as_str().expect("a type"))), "of type")
            }
            "pattern" => {
                let pattern =
                    regex_lite::Regex::new(rule.as_str().expect("a pattern")).expect("a valid pattern");
                require(value.as_str().is_none_or(|text| pattern.is_match(text)), "a match for")
            }
            "const" => require(value == rule, "equal to"),
            "enum" => require(as_list(rule).contains(value), "one of"),
            "minimum" => require(value.as_f64().is_none_or(|number| number >= bound), "at least"),
            "maximum" => require(value.as_f64().is_none_or(|number| number <= bound), "at most"),
            "minItems" => require(length.is_none_or(|length| length >= bound), "a list of at least"),
            "maxItems" => require(length.is_none_or(|length| length <= bound), "a list of at most"),
            "minProperties" => {
                require(property_count(value).is_none_or(|size| size >= bound), "an object of at least")
            }
            "maxProperties" => {
                require(property_count(value).is_none_or(|size| size <= bound), "an object of at most")
            }
            "required" => {
                let missing =
                    as_list(rule).into_iter().find(|name| value.get(name.as_str().unwrap_or("")).is_none());
                match (value.is_object(), missing) {
                    (true, Some(name)) => Err(format!("{name} is missing")),
                    _ => Ok(()),
                }
            }
            "properties" => self.for_each_property(value, |name, property| match rule.get(name) {
                Some(schema) => self.check(schema, property),
                None => Ok(()),
            }),
            "additionalProperties" => self.for_each_property(value, |name, property| {
                let is_declared =
                    rules.get("properties").is_some_and(|declared| declared.get(name).is_some());
                if is_declared {
                    Ok(())
                } else {
                    self.check(rule, property).map_err(|error| format!("{name}: {error}"))
                }
            }),
            "items" => value.as_array().into_iter().flatten().try_for_each(|item| self.check(rule, item)),
            "allOf" => as_list(rule).iter().try_for_each(|schema| self.check(schema, value)),
            "anyOf" => {
                require(as_list(rule).iter().any(|schema| self.check(schema, value).is_ok()), "any of")
            }
            "oneOf" => {
                let match_count =
                    as_list(rule).iter().filter(|schema| self.check(schema, value).is_ok()).count();
                require(match_count == 1, "exactly one of")
            }
            "not" => require(self.check(rule, value).is_err(), "other than"),
            keyword => panic!("unsupported schema keyword `{keyword}`"),
        }
    }

    fn resolve(&self, reference: &str) -> &Value {
        let target = reference.strip_prefix('#').and_then(|pointer| self.root.pointer(pointer));
        target.unwrap_or_else(|| panic!("unresolved reference {reference}"))
    }

    fn for_each_property(
        &self,
        value: &Value,
        check: impl Fn(&str, &Value) -> Result<(), String>,
    ) -> Result<(), String> {
        let properties = value.as_object().into_iter().flatten();
        properties.into_iter().try_for_each(|(name, property)| check(name, property))
    }
}

fn property_count(value: &Value) -> Option<f64> {
    value.as_object().map(|object| object.len() as f64)
}

fn has_type(value: &Value, kind: &str) -> bool {
    match kind {
        "null" => value.is_null(),
        "boolean" => value.is_boolean(),
        "integer" => value.as_f64().is_some_and(|number| number.fract() == 0.0),
        "number" => value.is_number(),
        // YAML parses an unquoted 5 as a number, but the compiler accepts it as a string.
        "string" => value.is_string() || value.is_number() || value.is_boolean(),
        "array" => value.is_array(),
        "object" => value.is_object(),
        other => panic!("unknown type {other}"),
    }
}
