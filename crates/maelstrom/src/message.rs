//! The wire format: one JSON object per line, with `src`, `dest` and `body` (Maelstrom's `doc/protocol.md`).

use serde::de::IgnoredAny;
use serde_json::{Deserializer, Value};

/// A message whose body is kept as text, so that it reaches another node exactly as it was written.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Message {
    pub src: String,
    pub dest: String,
    /// The body's `type`, or empty if it has none.
    pub kind: String,
    /// A JSON object.
    pub body: String,
}

impl Message {
    pub fn new(src: &str, dest: &str, body: &Value) -> Message {
        let kind = body["type"].as_str().unwrap_or_default().to_owned();
        Message { src: src.to_owned(), dest: dest.to_owned(), kind, body: body.to_string() }
    }

    /// Parses a line of a node's output. The error completes the sentence "n1 printed …".
    pub fn parse(line: &str) -> Result<Message, String> {
        let line = line.trim();
        let mut values = Deserializer::from_str(line).into_iter::<IgnoredAny>();
        match (values.next(), values.next()) {
            (None, _) => return Err("an empty line. Print exactly one newline after each message".into()),
            (Some(Ok(_)), None) if line.starts_with('{') => {}
            (Some(Ok(_)), Some(Ok(_))) if line.starts_with('{') => {
                return Err("two messages on one line. Write each message and its newline together, \
                            holding a lock if there are several threads"
                    .into());
            }
            (Some(Err(error)), _) if line.starts_with('{') && error.is_eof() => {
                return Err("incomplete JSON. Each message must be on a single line".into());
            }
            (Some(Err(error)), _) | (_, Some(Err(error))) if line.starts_with('{') => {
                return Err(format!("invalid JSON ({error})").replace("line 1 ", ""));
            }
            _ => return Err("a line that isn't a JSON object. Stdout is for messages; log to stderr".into()),
        }
        let address = |name| {
            string_field(line, name)
                .ok_or_else(|| format!("a message whose `{name}` is missing or isn't a string"))
        };
        let (src, dest) = (address("src")?, address("dest")?);
        let body = field(line, "body").filter(|body| body.starts_with('{'));
        let body = body.ok_or("a message whose `body` is missing or isn't an object")?;
        Ok(Message { src, dest, kind: string_field(body, "type").unwrap_or_default(), body: body.to_owned() })
    }

    /// Returns the message without an ID or a newline, for quoting.
    pub fn to_json(&self) -> String {
        let [src, dest] = [&self.src, &self.dest].map(|name| Value::from(name.as_str()));
        format!(r#"{{"src":{src},"dest":{dest},"body":{}}}"#, self.body)
    }

    /// Returns the line that a node receives. Maelstrom adds an `id`, and some programs require it.
    pub fn to_line(&self, id: u64) -> String {
        format!("{{\"id\":{id},{}\n", &self.to_json()[1..])
    }

    /// Returns `true` if the body has an `in_reply_to`.
    pub fn is_reply(&self) -> bool {
        field(&self.body, "in_reply_to").is_some_and(|id| id != "null" && id != "0")
    }
}

/// Returns the text of a field in `object`, which must be a valid JSON object.
fn field<'a>(object: &'a str, name: &str) -> Option<&'a str> {
    let mut rest = object;
    loop {
        // Each key follows a brace or a comma, and each value follows a colon.
        let (key, after_key) = split_value(rest.get(1..)?)?;
        let (value, after_value) = split_value(after_key.get(1..)?)?;
        if key.trim_matches('"') == name {
            return Some(value);
        }
        rest = after_value;
    }
}

fn string_field(object: &str, name: &str) -> Option<String> {
    serde_json::from_str(field(object, name)?).ok()
}

/// Splits `text` after its first JSON value.
fn split_value(text: &str) -> Option<(&str, &str)> {
    let mut values = Deserializer::from_str(text).into_iter::<IgnoredAny>();
    values.next()?.ok()?;
    let (value, rest) = text.split_at(values.byte_offset());
    Some((value.trim_start(), rest.trim_start()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_body_is_forwarded_verbatim() {
        let body = r#"{"z": {"type": "inner"}, "n": 1.10 , "type" : "gossip"}"#;
        let message = Message::parse(&format!(
            " {{ \"id\":4, \"body\" : {body}, \"dest\":\"n2\",\"src\":\"n1\" }}\r\n"
        ));
        let message = message.unwrap();
        assert_eq!(message.kind, "gossip");
        assert_eq!(
            message.to_line(7),
            format!("{{\"id\":7,\"src\":\"n1\",\"dest\":\"n2\",\"body\":{body}}}\n")
        );
    }

    #[test]
    fn each_kind_of_bad_line_has_its_own_explanation() {
        for (line, expected) in [
            ("\n", "an empty line"),
            ("listening on port 80", "log to stderr"),
            ("2026 10 1", "log to stderr"),
            ("{", "single line"),
            ("{'src': 'n1'}", "invalid JSON (key must be a string at column 2)"),
            ("{} sent", "invalid JSON"),
            ("{}{}", "two messages"),
            ("{}", "`src`"),
            (r#"{"src":"n1","dest":2,"body":{}}"#, "`dest`"),
            (r#"{"src":"n1","dest":"n2","body":"{}"}"#, "`body`"),
        ] {
            let error = Message::parse(line).unwrap_err();
            assert!(error.contains(expected), "{line}: {error}");
        }
    }
}
