//! Shortening text, and writing it into HTML, XML and CSV.

/// Cuts `text` off at the last character boundary within `max_bytes`, and marks the cut with `…`.
pub fn shorten(text: &str, max_bytes: usize) -> String {
    let end = text.floor_char_boundary(max_bytes);
    if end == text.len() { text.to_owned() } else { format!("{}…", &text[..end]) }
}

/// Escapes text for the content of an HTML or XML element, or for a double-quoted attribute.
pub fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

/// Appends a CRLF-terminated row to `csv`, quoting fields where necessary (RFC 4180).
pub fn write_csv_row(csv: &mut String, fields: &[impl AsRef<str>]) {
    for (index, field) in fields.iter().map(AsRef::as_ref).enumerate() {
        if index > 0 {
            csv.push(',');
        }
        if field.contains(['"', ',', '\n', '\r']) {
            csv.push_str(&format!("\"{}\"", field.replace('"', "\"\"")));
        } else {
            csv.push_str(field);
        }
    }
    csv.push_str("\r\n");
}

/// Removes what editors on Windows add to a text file: the byte order mark, and the CR of each CRLF.
pub fn normalize(text: &str) -> String {
    text.trim_start_matches('\u{feff}').replace("\r\n", "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shortens_at_character_boundaries() {
        assert_eq!([0, 2, 3, 4].map(|max_bytes| shorten("aéb", max_bytes)), ["…", "a…", "aé…", "aéb"]);
    }

    #[test]
    fn escapes_markup() {
        assert_eq!(escape("<a b=\"&lt;\">]]>"), "&lt;a b=&quot;&amp;lt;&quot;&gt;]]&gt;");
    }

    #[test]
    fn quotes_csv_fields_only_when_needed() {
        let mut csv = String::new();
        write_csv_row(&mut csv, &["a", "b c", "d,e", "say \"f\"", "g\nh", ""]);
        assert_eq!(csv, "a,b c,\"d,e\",\"say \"\"f\"\"\",\"g\nh\",\r\n");
    }
}
