//! The syntax of knob values: YAML's flow style, as in `{to: db, only: [checkout]}`.
//!
//! A lesson's page can't afford a full YAML parser, and a link or a script needs a value on one line. Numbers are read
//! as strings, because every scalar type of a system file parses its own text.

mod deserialize;

use serde_json::Value;

pub(crate) use self::deserialize::deserialize;

const MAX_DEPTH: usize = 16;

/// Parses a value. Outside of any brackets, a string needs no quotes whatever it contains.
pub(crate) fn parse(text: &str) -> Result<Value, String> {
    let mut reader = Reader(text);
    let value = reader.value(0)?;
    if reader.0.trim().is_empty() { Ok(value) } else { Err(reader.expected("the end of the value")) }
}

/// Formats a value on one line, as a knob of the `service` protocol accepts it.
pub fn print(value: &Value) -> String {
    let join = |items: &mut dyn Iterator<Item = String>| items.collect::<Vec<_>>().join(", ");
    match value {
        Value::Array(items) => format!("[{}]", join(&mut items.iter().map(print))),
        Value::Object(entries) => {
            let entry = |(key, value): (&String, &Value)| format!("{}: {}", string(key), print(value));
            format!("{{{}}}", join(&mut entries.iter().map(entry)))
        }
        Value::String(text) => string(text),
        Value::Bool(flag) => (if *flag { "on" } else { "off" }).to_owned(),
        Value::Number(number) if number.is_f64() => decimal(number.as_f64().unwrap_or_default()),
        Value::Number(number) => number.as_i64().unwrap_or(i64::MAX).to_string(),
        Value::Null => "null".to_owned(),
    }
}

/// Formats a number to nine decimal places, without the standard library's large float printer.
pub(crate) fn decimal(number: f64) -> String {
    let text = faultline_model::format_decimal((number.abs() * 1e9 + 0.5) as u64, 9);
    if number >= 0.0 { text } else { format!("-{text}") }
}

fn string(text: &str) -> String {
    let is_plain = text.starts_with(|c: char| c.is_alphanumeric() || c == '$')
        && text.chars().all(|c| c.is_alphanumeric() || " .%$-_=".contains(c))
        && !text.ends_with(' ')
        && plain(text).is_string();
    if is_plain { text.to_owned() } else { serde_json::to_string(text).expect("a string is valid JSON") }
}

/// Replaces JSON's escape sequences. Returns `None` if one is invalid.
fn unescape(mut text: &str) -> Option<String> {
    // `\u` gives a UTF-16 code unit, which may be half of a character.
    let mut units = vec![];
    while let Some((before, escape)) = text.split_once('\\') {
        units.extend(before.encode_utf16());
        let code;
        (code, text) = escape.split_at_checked(if escape.starts_with('u') { 5 } else { 1 })?;
        units.push(match code.as_bytes()[0] {
            b'u' => u16::from_str_radix(&code[1..], 16).ok()?,
            letter => b"\"\\/\x08\x0c\n\r\t"[b"\"\\/bfnrt".iter().position(|&it| it == letter)?].into(),
        });
    }
    Some(String::from_utf16(&units).ok()? + text)
}

fn plain(text: &str) -> Value {
    match text {
        "" | "~" | "null" => Value::Null,
        "true" | "on" => Value::Bool(true),
        "false" | "off" => Value::Bool(false),
        _ => Value::from(text),
    }
}

/// The text that remains to be parsed.
struct Reader<'t>(&'t str);

impl<'t> Reader<'t> {
    fn expected(&self, what: &str) -> String {
        format!("expected {what} at `{}`", self.0.chars().take(20).collect::<String>())
    }

    fn eat(&mut self, symbol: char) -> bool {
        self.0 = self.0.trim_start();
        self.0.strip_prefix(symbol).map(|rest| self.0 = rest).is_some()
    }

    fn until(&mut self, stops: &[char]) -> &'t str {
        let (text, rest) = self.0.split_at(self.0.find(stops).unwrap_or(self.0.len()));
        self.0 = rest;
        text.trim()
    }

    fn quoted(&mut self) -> Result<Option<String>, String> {
        self.0 = self.0.trim_start();
        let Some(quote) = self.0.chars().next().filter(|c| matches!(c, '"' | '\'')) else { return Ok(None) };
        let mut is_escaped = false;
        let length = self.0[1..].find(|c| {
            let is_end = c == quote && !is_escaped;
            is_escaped = c == '\\' && quote == '"' && !is_escaped;
            is_end
        });
        let (text, rest) = self.0.split_at(length.ok_or_else(|| self.expected("a closing quote"))? + 2);
        let text = &text[1..text.len() - 1];
        let text = match quote {
            '"' => unescape(text).ok_or_else(|| self.expected("a valid string"))?,
            _ => text.to_owned(),
        };
        self.0 = rest;
        Ok(Some(text))
    }

    /// Calls `item` for each entry of a collection whose opening bracket has been read.
    fn items(
        &mut self,
        close: char,
        item: &mut dyn FnMut(&mut Self) -> Result<(), String>,
    ) -> Result<(), String> {
        while !self.eat(close) {
            item(self)?;
            if !self.eat(',') && !self.0.starts_with(close) {
                return Err(self.expected(&format!("`,` or `{close}`")));
            }
        }
        Ok(())
    }

    fn value(&mut self, depth: usize) -> Result<Value, String> {
        if depth > MAX_DEPTH {
            Err("the value is nested too deeply".to_owned())
        } else if self.eat('[') {
            let mut items = vec![];
            self.items(']', &mut |reader| reader.value(depth + 1).map(|item| items.push(item)))?;
            Ok(Value::Array(items))
        } else if self.eat('{') {
            let mut entries = serde_json::Map::new();
            self.items('}', &mut |reader| {
                let key = reader.quoted()?.unwrap_or_else(|| reader.until(&[':', ',', '}']).to_owned());
                if !reader.eat(':') {
                    return Err(reader.expected("`:`"));
                }
                let repeated = entries.insert(key.clone(), reader.value(depth + 1)?);
                repeated.map_or(Ok(()), |_| Err(format!("`{key}` appears twice")))
            })?;
            Ok(Value::Object(entries))
        } else if let Some(text) = self.quoted()? {
            Ok(Value::String(text))
        } else {
            Ok(plain(self.until(if depth == 0 { &[] } else { &[',', ']', '}'] })))
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn printed_values_mean_the_same_to_both_parsers() {
        let value =
            json!({ "a b": ["exponential 5ms", "on", "x, \"y\": \\", "", null, true], "null": {}, "µ": [] });
        assert_eq!(parse(&print(&value)), Ok(value.clone()));
        assert_eq!(crate::file::from_yaml(&print(&value)), Ok(value));
        assert_eq!(print(&json!([0.75, 12, 1e-7])), "[0.75, 12, 0.0000001]");
        assert_eq!(parse(" {to: 'db',\n \"n\":2, } "), Ok(json!({ "to": "db", "n": "2" })));
    }

    #[test]
    fn escapes_are_those_of_json() {
        for text in
            [r#""é\"\\\/\b\f\n\r\t\u00b5\ud83d\ude00é""#, r#""\ud83d""#, r#""\u12""#, r#""\é""#, r#""\x""#]
        {
            assert_eq!(parse(text).ok(), serde_json::from_str::<Value>(text).ok(), "{text}");
        }
    }

    #[test]
    fn a_value_of_the_wrong_shape_is_quoted_in_the_error() {
        let pair = |text| deserialize::<[String; 2]>(&parse(text).unwrap());
        assert_eq!(pair("[a, b]").unwrap(), ["a", "b"]);
        assert_eq!(pair("[a, b, c]").unwrap_err(), "expected an array of length 2 at `[a, b, c]`");
        assert_eq!(pair("[a, {}]").unwrap_err(), "expected a string at `{}`");
    }

    #[test]
    fn malformed_values_are_errors() {
        for text in ["{", "[", "[a", "{a}", "{a: 1, a: 2}", "{a: 1} b", "\"a", "[a}", &"[".repeat(100_000)] {
            assert!(parse(text).is_err(), "{text}");
        }
    }
}
