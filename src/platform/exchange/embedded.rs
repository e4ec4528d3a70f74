//! Stores a run inside an exported image, in SVG metadata or a PNG text chunk, so that the image can be
//! reopened as the run.

use crate::ui::msg;

/// The ID of the SVG metadata element and the keyword of the PNG text chunk.
pub const RUN_ID: &str = "faultline-run";

/// An error extracting a run from an image.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImageError {
    /// The image contains no run.
    NoRun,
    /// The image is truncated or corrupt. Holds the untranslated reason.
    Damaged(&'static str),
}

const SIGNATURE: [u8; 8] = [0x89, b'P', b'N', b'G', b'\r', b'\n', 0x1a, b'\n'];

/// Returns `true` if `bytes` starts with the PNG signature.
pub fn is_png(bytes: &[u8]) -> bool {
    bytes.starts_with(&SIGNATURE)
}

/// Inserts `text` as an `iTXt` chunk (PNG, third edition, §11.3.3.4) right after the header. Returns `bytes`
/// unchanged if they aren't a PNG.
pub fn embed_in_png(bytes: &[u8], text: &str) -> Vec<u8> {
    // The signature, then the IHDR chunk: length, type, 13 bytes of data, CRC.
    const HEADER_END: usize = 8 + 4 + 4 + 13 + 4;
    let Some((head, rest)) = bytes.split_at_checked(HEADER_END).filter(|_| is_png(bytes)) else {
        return bytes.to_vec();
    };
    // Keyword, not compressed, no language, no translated keyword.
    let mut chunk = b"iTXt".to_vec();
    chunk.extend(RUN_ID.as_bytes());
    chunk.extend([0; 5]);
    chunk.extend(text.as_bytes());
    let length = (chunk.len() - 4) as u32;
    [head, &length.to_be_bytes()[..], &chunk[..], &crc(&chunk).to_be_bytes()[..], rest].concat()
}

/// Extracts the text that [`embed_in_png`] stored.
pub fn extract_from_png(bytes: &[u8]) -> Result<String, ImageError> {
    let truncated = ImageError::Damaged(msg!("it is truncated"));
    let mut rest = bytes.get(SIGNATURE.len()..).ok_or(truncated)?;
    while !rest.is_empty() {
        let (length, tail) = rest.split_first_chunk::<4>().ok_or(truncated)?;
        let length = u32::from_be_bytes(*length) as usize;
        let (chunk, tail) = tail.split_at_checked(length.saturating_add(4)).ok_or(truncated)?;
        let (checksum, tail) = tail.split_first_chunk::<4>().ok_or(truncated)?;
        if let Some(text) = chunk.strip_prefix(b"iTXt").and_then(run_text) {
            if crc(chunk) != u32::from_be_bytes(*checksum) {
                return Err(ImageError::Damaged(msg!("the embedded run's checksum doesn't match")));
            }
            let text = std::str::from_utf8(text);
            return text
                .map(str::to_owned)
                .map_err(|_| ImageError::Damaged(msg!("the embedded run isn't valid UTF-8")));
        }
        rest = tail;
    }
    Err(ImageError::NoRun)
}

/// Returns the text of an uncompressed `iTXt` chunk whose keyword is [`RUN_ID`].
fn run_text(chunk: &[u8]) -> Option<&[u8]> {
    chunk.strip_prefix(RUN_ID.as_bytes())?.strip_prefix(&[0; 5])
}

/// Computes the CRC-32 of a PNG chunk (PNG, annex D; ISO 3309 polynomial).
fn crc(bytes: &[u8]) -> u32 {
    let mut sum = u32::MAX;
    for byte in bytes {
        sum ^= u32::from(*byte);
        for _ in 0..8 {
            sum = if sum & 1 == 1 { (sum >> 1) ^ 0xedb8_8320 } else { sum >> 1 };
        }
    }
    !sum
}

/// Extracts the run from an SVG's metadata. This is a plain text search, so untrusted markup never reaches
/// the DOM.
pub fn extract_from_svg(svg: &str) -> Result<String, ImageError> {
    let mut rest = svg;
    while let Some(start) = rest.find("<metadata") {
        let element = &rest[start..];
        let tag_end = element.find('>').ok_or(ImageError::Damaged(msg!("it is truncated")))?;
        rest = &element[tag_end + 1..];
        if !element[..tag_end].contains(RUN_ID) {
            continue;
        }
        let end = rest.find("</metadata").ok_or(ImageError::Damaged(msg!("it is truncated")))?;
        let text = rest[..end].trim();
        let text = text.strip_prefix("<![CDATA[").and_then(|text| text.strip_suffix("]]>")).unwrap_or(text);
        return Ok(unescape(text));
    }
    Err(ImageError::NoRun)
}

/// Decodes XML's five predefined entities and numeric character references, leaving anything else as is.
fn unescape(text: &str) -> String {
    let mut decoded = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(start) = rest.find('&') {
        decoded.push_str(&rest[..start]);
        rest = &rest[start..];
        // Limit the search for `;`, so that a text full of ampersands doesn't take quadratic time.
        let end = rest.bytes().take(12).position(|byte| byte == b';');
        match end.and_then(|end| decode_entity(&rest[1..end])).zip(end) {
            Some((character, end)) => {
                decoded.push(character);
                rest = &rest[end + 1..];
            }
            None => {
                decoded.push('&');
                rest = &rest[1..];
            }
        }
    }
    decoded + rest
}

fn decode_entity(name: &str) -> Option<char> {
    match name {
        "amp" => Some('&'),
        "lt" => Some('<'),
        "gt" => Some('>'),
        "quot" => Some('"'),
        "apos" => Some('\''),
        _ => {
            let number = name.strip_prefix('#')?;
            let code = match number.strip_prefix('x') {
                Some(digits) => u32::from_str_radix(digits, 16),
                None => number.parse(),
            };
            char::from_u32(code.ok()?)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a PNG with a single black pixel.
    fn pixel() -> Vec<u8> {
        let mut bytes = SIGNATURE.to_vec();
        let chunks: [(&[u8], &[u8]); 3] = [
            (b"IHDR", &[0, 0, 0, 1, 0, 0, 0, 1, 8, 0, 0, 0, 0]),
            (b"IDAT", &[0x78, 0x9c, 0x63, 0, 0, 0, 2, 0, 1]),
            (b"IEND", &[]),
        ];
        for (name, data) in chunks {
            let chunk = [name, data].concat();
            bytes.extend((data.len() as u32).to_be_bytes());
            bytes.extend(&chunk);
            bytes.extend(crc(&chunk).to_be_bytes());
        }
        bytes
    }

    #[test]
    fn crc_matches_reference_values() {
        // The check value of CRC-32/ISO-HDLC, and the checksum that every PNG ends with.
        assert_eq!(crc(b"123456789"), 0xcbf4_3926);
        assert_eq!(crc(b"IEND"), 0xae42_6082);
    }

    #[test]
    fn png_round_trip() {
        let text = "{\"who\": \"Ägäis 🌊\"}";
        let png = embed_in_png(&pixel(), text);
        assert_eq!(extract_from_png(&png), Ok(text.to_owned()));
        assert_eq!(extract_from_png(&pixel()), Err(ImageError::NoRun));
        assert_eq!(embed_in_png(b"GIF89a", text), b"GIF89a");
    }

    #[test]
    fn rejects_damaged_png() {
        let png = embed_in_png(&pixel(), "{}");
        for length in 0..png.len() {
            let result = extract_from_png(&png[..length]);
            assert!(result.is_err() || result == Ok("{}".to_owned()), "{length}: {result:?}");
        }
        let mut changed = png.clone();
        let offset = png.windows(2).position(|pair| pair == b"{}").unwrap();
        changed[offset] = b'[';
        assert!(matches!(extract_from_png(&changed), Err(ImageError::Damaged(_))));
        let mut oversized = pixel();
        oversized[8..12].copy_from_slice(&u32::MAX.to_be_bytes());
        assert_eq!(extract_from_png(&oversized), Err(ImageError::Damaged("it is truncated")));
    }

    #[test]
    fn extracts_run_from_svg() {
        let svg = "<svg><metadata>other</metadata><metadata id=\"faultline-run\">{&quot;a&quot;: \
                   &lt;1&gt; &amp;amp; &#228;&#x1F30A; &bogus; &</metadata><rect/></svg>";
        assert_eq!(extract_from_svg(svg).unwrap(), "{\"a\": <1> &amp; ä🌊 &bogus; &");
        let quoted = "<metadata id='faultline-run'><![CDATA[{\"a\": 1}]]></metadata>";
        assert_eq!(extract_from_svg(quoted).unwrap(), "{\"a\": 1}");
        assert_eq!(extract_from_svg("<svg/>"), Err(ImageError::NoRun));
        assert!(matches!(extract_from_svg("<metadata id=\"faultline-run\">{"), Err(ImageError::Damaged(_))));
        assert!(matches!(extract_from_svg("<metadata id=\"faultline-run\""), Err(ImageError::Damaged(_))));
        assert_eq!(extract_from_svg("&ä;🌊<metadata>"), Err(ImageError::NoRun));
    }
}
