use faultline_design::document::{APPEND, lookup, read, rename, scalar, set};
use serde_json::{Value, json};

/// A file with every style of YAML that the edits have to cope with.
const MIXED: &str = "# Café
zones: [a, 'b']   # two
services:
  web:   # the front
    cores: 2 # per machine
    time: \"5ms\"  # quoted
    queue:
    calls:
    - to: db
      retries: 2
    # the cache
    -   { to: cache, only: [] }  # last

  db: {}
faults:
  - { at: 1s,
      crash: web }
";

fn paths(value: &Value, prefix: &[String]) -> Vec<Vec<String>> {
    let children: Vec<(String, &Value)> = match value {
        Value::Object(entries) => entries.iter().map(|(key, value)| (key.clone(), value)).collect(),
        Value::Array(items) => {
            items.iter().enumerate().map(|(index, item)| (index.to_string(), item)).collect()
        }
        _ => vec![],
    };
    let below = |(key, child)| {
        let path = [prefix, &[key]].concat();
        [vec![path.clone()], paths(child, &path)].concat()
    };
    children.into_iter().flat_map(below).collect()
}

#[test]
fn every_edit_at_every_path_changes_only_that_value() {
    let json = read(MIXED).to_string();
    for text in [MIXED, &MIXED.replace('\n', "\r\n"), MIXED.trim_end(), &json] {
        let data = read(text);
        for path in paths(&data, &[]) {
            let path: Vec<&str> = path.iter().map(String::as_str).collect();
            let check = |at: &[&str], value: Option<&str>, pointer: &[&str], change: &dyn Fn(&mut Value)| {
                let (edited, mut expected) = (set(text, at, value).unwrap(), data.clone());
                change(
                    expected
                        .pointer_mut(&pointer.iter().map(|key| format!("/{key}")).collect::<String>())
                        .unwrap(),
                );
                assert_eq!(read(&edited), expected, "{at:?} = {value:?} gave:\n{edited}");
            };
            let (last, parent) = path.split_last().unwrap();
            check(&path, Some("[1, x]"), &path, &|value| *value = json!([1, "x"]));
            check(&path, None, parent, &|parent| match parent {
                Value::Array(items) => drop(items.remove(last.parse().unwrap())),
                _ => drop(parent.as_object_mut().unwrap().remove(*last)),
            });
            let below = |keys: &[&'static str]| [&path[..], keys].concat();
            match lookup(&data, &path) {
                Value::Array(_) => {
                    check(&below(&[APPEND]), Some("7"), &path, &|list| {
                        list.as_array_mut().unwrap().push(json!(7))
                    });
                }
                Value::Object(_) | Value::Null => {
                    check(&below(&["new", "key"]), Some("7"), &path, &|map| map["new"] = json!({ "key": 7 }));
                    check(&below(&["new", APPEND]), Some("7"), &path, &|map| map["new"] = json!([7]));
                }
                _ => assert!(set(text, &below(&["new"]), Some("7")).is_err()),
            }
        }
    }
}

#[test]
fn comments_and_layout_survive() {
    let edit = |path: &str, value| set(MIXED, &path.split('.').collect::<Vec<_>>(), value).unwrap();
    assert_eq!(edit("services.web.cores", Some("16")), MIXED.replace("cores: 2", "cores: 16"));
    assert_eq!(edit("services.web.time", Some("1ms")), MIXED.replace("\"5ms\"", "1ms"));
    assert_eq!(edit("services.web.cores", None), MIXED.replace("    cores: 2 # per machine\n", ""));
    assert_eq!(
        edit("services.web.workers", Some("8")),
        MIXED.replace("    calls:", "    workers: 8\n    calls:")
    );
    assert_eq!(edit("services.web.calls.1.pool", Some("5")), MIXED.replace("[] }", "[], pool: 5 }"));
    assert_eq!(edit("caches.hot", Some("{}")), MIXED.replace("faults:", "\ncaches:\n  hot: {}\nfaults:"));
    assert_eq!(edit("services.nothing.here", None), MIXED);
    assert_eq!(rename(MIXED, &["services", "web"], "api").unwrap(), MIXED.replace("  web:", "  api:"));
}

#[test]
fn entered_text_cannot_escape_its_scalar() {
    for text in ["a, b: c", "} # x", "two\nlines", "*alias", "null", "- 1", "\"", "99.9%"] {
        let edited = set("a: { b: 1 }", &["a", "b"], Some(&scalar(text))).unwrap();
        assert_eq!(read(&edited), json!({ "a": { "b": text } }));
    }
}

#[test]
fn an_alias_is_not_edited_through() {
    assert!(set("a: &x { b: 1 }\nc: *x\n", &["c", "b"], Some("2")).is_err());
}
