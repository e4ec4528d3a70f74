//! Format detection for runs that the user drops, pastes or picks from a file.

use faultline_player::runner::Screen;

use super::embedded::{ImageError, extract_from_png, extract_from_svg, is_png};
use crate::ui::*;

/// The maximum size of an imported file. An image of a stage with a thousand nodes is far smaller.
pub const MAX_BYTES: usize = 16 * 1024 * 1024;
/// The maximum size of a run in text form. Ten thousand interventions take about 1 MB.
const MAX_TEXT_BYTES: usize = 4 * 1024 * 1024;
/// The minimum length of a bare encoded run. Every script keyword is shorter.
const MIN_ENCODED_RUN_LEN: usize = 20;

/// An unparsed run, tagged with its format.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RunSource {
    /// JSON, in the format of [`faultline_sim::RunFile`].
    Json(String),
    Script(String),
    /// A shared link, or only the encoded run that follows its `#s=`.
    Link(String),
}

impl RunSource {
    /// Returns the lesson screen named by a link's `step` parameter.
    pub fn screen(&self) -> Option<Screen> {
        let RunSource::Link(link) = self else { return None };
        let (_, query) = link.split_once("#s=")?.0.split_once('?')?;
        query.split('&').find_map(|pair| Screen::from_parameter(pair.strip_prefix("step=")?))
    }
}

/// Returns the encoded run in the text of a link.
pub fn encoded_run(link: &str) -> &str {
    link.split_once("#s=").map_or(link, |(_, run)| run)
}

/// The reason that some input isn't a run. It displays as a lowercase clause without a final period.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ImportError {
    /// The input is empty or only whitespace.
    Empty,
    /// The input exceeds the size limit. Holds its size in bytes.
    TooLarge(usize),
    /// The input is binary data other than a PNG.
    NotText,
    /// The input is a URL without a run in its fragment.
    UrlWithoutRun,
    /// The input is an image in the named format whose embedded run is missing or damaged.
    Image(&'static str, ImageError),
}

impl std::fmt::Display for ImportError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let message = match self {
            ImportError::Empty => {
                tr!("it is empty; expected JSON, a script, a link, or an image exported from Faultline").to_owned()
            }
            ImportError::TooLarge(bytes) => tr!(
                "it is too large ({size} MB); the limit is {text_limit} MB for text and {image_limit} MB for images",
                size = bytes.div_ceil(1 << 20),
                text_limit = MAX_TEXT_BYTES >> 20,
                image_limit = MAX_BYTES >> 20
            ),
            ImportError::NotText => tr!(
                "it is neither text nor a PNG; expected JSON, a script, a link, or an image exported from Faultline"
            )
            .to_owned(),
            ImportError::UrlWithoutRun => {
                tr!("this URL doesn't contain a run; a shared link includes #s=").to_owned()
            }
            ImportError::Image(kind, ImageError::NoRun) => {
                tr!("this {kind} doesn't contain a run; only unedited images exported from Faultline do")
            }
            ImportError::Image(kind, ImageError::Damaged(reason)) => tr!("this {kind} is damaged: {reason}", reason = translate(reason)),
        };
        f.write_str(&message)
    }
}

/// Detects the format of `bytes` and extracts the run's text. Time and memory are bounded for any input.
pub fn recognize(bytes: &[u8]) -> Result<RunSource, ImportError> {
    if bytes.len() > MAX_BYTES {
        return Err(ImportError::TooLarge(bytes.len()));
    }
    if is_png(bytes) {
        return detect_text_format(
            &extract_from_png(bytes).map_err(|error| ImportError::Image("PNG", error))?,
        );
    }
    let text = std::str::from_utf8(bytes).map_err(|_| ImportError::NotText)?;
    if text.contains('\0') {
        return Err(ImportError::NotText);
    }
    let text = text.trim_start_matches('\u{feff}');
    if text.trim_start().starts_with('<') {
        return detect_text_format(
            &extract_from_svg(text).map_err(|error| ImportError::Image("SVG", error))?,
        );
    }
    detect_text_format(text)
}

fn detect_text_format(text: &str) -> Result<RunSource, ImportError> {
    let text = text.trim();
    if text.is_empty() {
        return Err(ImportError::Empty);
    }
    if text.len() > MAX_TEXT_BYTES {
        return Err(ImportError::TooLarge(text.len()));
    }
    if text.starts_with(['{', '[']) {
        return Ok(RunSource::Json(text.to_owned()));
    }
    // Links never contain whitespace.
    if text.contains(char::is_whitespace) {
        return Ok(RunSource::Script(text.to_owned()));
    }
    let is_base64url = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'_');
    if text.contains("#s=") || is_base64url && text.len() >= MIN_ENCODED_RUN_LEN {
        return Ok(RunSource::Link(text.to_owned()));
    }
    if text.contains("://") {
        return Err(ImportError::UrlWithoutRun);
    }
    Ok(RunSource::Script(text.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_each_format() {
        let url = "https://example.org/sandbox/raft/#s=AQab";
        let cases: [(&str, RunSource); 6] = [
            ("\u{feff} {\"run\": 1}\n", RunSource::Json("{\"run\": 1}".to_owned())),
            ("crash S2", RunSource::Script("crash S2".to_owned())),
            ("# none yet\r\ncrash S2\r\n", RunSource::Script("# none yet\r\ncrash S2".to_owned())),
            (url, RunSource::Link(url.to_owned())),
            ("AQabcdefghijklmnop_-rstuvw", RunSource::Link("AQabcdefghijklmnop_-rstuvw".to_owned())),
            ("<svg><metadata id=\"faultline-run\">{}</metadata></svg>", RunSource::Json("{}".to_owned())),
        ];
        for (text, expected) in cases {
            assert_eq!(recognize(text.as_bytes()), Ok(expected), "{text}");
        }
    }

    #[test]
    fn extracts_step_and_run_from_link() {
        for (link, screen) in [
            ("https://example.org/lesson/x/?lang=es&step=3#s=AQab", Some(Screen::Step(2))),
            ("https://example.org/lesson/x/?step=end#s=AQab", Some(Screen::End)),
            ("https://example.org/lesson/x/?step=0#s=AQab", None),
            ("https://example.org/lesson/x/#s=AQab", None),
            ("AQab", None),
        ] {
            assert_eq!((RunSource::Link(link.to_owned()).screen(), encoded_run(link)), (screen, "AQab"));
        }
    }

    #[test]
    fn rejects_other_input_with_a_reason() {
        let cases: [(&[u8], &str); 6] = [
            (b" \n", "it is empty"),
            (b"\xff\xd8\xff\xe0", "neither text nor a PNG"),
            (b"a\0b", "neither text nor a PNG"),
            (b"https://example.org/", "includes #s="),
            (b"<html></html>", "this SVG doesn't contain a run"),
            (b"\x89PNG\r\n\x1a\n\0\0", "this PNG is damaged: it is truncated"),
        ];
        for (bytes, expected) in cases {
            let error = recognize(bytes).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
        let large = vec![b' '; MAX_BYTES + 1];
        assert_eq!(recognize(&large), Err(ImportError::TooLarge(MAX_BYTES + 1)));
        assert!(matches!(recognize(&vec![b'x'; MAX_TEXT_BYTES + 1]), Err(ImportError::TooLarge(_))));
    }
}
