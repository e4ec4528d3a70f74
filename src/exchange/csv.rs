//! A minimal CSV writer (RFC 4180).

/// Appends a CRLF-terminated row to `out`, quoting fields where necessary.
pub fn write_row<T: AsRef<str>>(out: &mut String, fields: &[T]) {
    for (index, field) in fields.iter().enumerate() {
        if index > 0 {
            out.push(',');
        }
        let field = field.as_ref();
        if field.contains(['"', ',', '\n', '\r']) {
            out.push('"');
            out.push_str(&field.replace('"', "\"\""));
            out.push('"');
        } else {
            out.push_str(field);
        }
    }
    out.push_str("\r\n");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_fields_only_when_needed() {
        let mut out = String::new();
        write_row(&mut out, &["a", "b c", "d,e", "say \"f\"", "g\nh", ""]);
        write_row::<&str>(&mut out, &[]);
        assert_eq!(out, "a,b c,\"d,e\",\"say \"\"f\"\"\",\"g\nh\",\r\n\r\n");
    }
}
