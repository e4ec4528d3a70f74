//! Identifies a file by its contents.

use faultline_i18n::tr;

use crate::clocks::Clocks;
use crate::pattern::detect_pattern;

/// The number of bytes examined to detect a text file's format.
const SAMPLE_BYTES: usize = 200_000;

/// Text that identifies spans printed by each of OpenTelemetry's console exporters.
const CONSOLE_EXPORTERS: [&[&str]; 6] = [
    // Python
    &["\"context\"", "\"span_id\"", "\"parent_id\"", "\"start_time\""],
    // Go
    &["\"SpanContext\"", "\"SpanID\"", "\"StartTime\""],
    // JavaScript
    &[" traceId: '", " id: '", " duration: "],
    // Java
    &["LoggingSpanExporter", "[tracer: "],
    // .NET
    &["Activity.TraceId:", "Activity.SpanId:"],
    // The Collector's debug exporter
    &["ResourceSpans #", "Trace ID "],
];

/// The kind of a file. Most are unsupported, and are detected only to give a better error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// Client operations in EDN, JSON or Jepsen's log format.
    History,
    /// OpenTelemetry, Jaeger or Zipkin spans in JSON.
    Spans,
    /// A log with vector clocks.
    Log,
    /// A run, script or link exported from Faultline.
    Run,
    /// Jepsen's `results.edn`.
    JepsenResults,
    /// Jepsen's `test.jepsen` or `test.fressian`.
    JepsenStore,
    MaelstromMessages,
    /// Spans printed by an OpenTelemetry console exporter, whose format isn't standardized.
    ConsoleSpans,
    /// OTLP logs or metrics.
    OtherTelemetry,
    ChromeTrace,
    Json,
    Markup,
    Text,
    Empty,
    Archive,
    Image,
    Pdf,
    Binary,
}

impl Format {
    /// Detects the format of a text file.
    pub fn detect(text: &str) -> Format {
        let text = text.trim_start_matches('\u{feff}').trim_start();
        let sample = &text[..text.floor_char_boundary(SAMPLE_BYTES)];
        let first_value = sample.trim_start_matches(|c: char| c == '[' || c == '(' || c.is_whitespace());
        let first_key = first_value.strip_prefix('{').map(str::trim_start);
        let is_edn = first_key.is_some_and(|key| key.starts_with(':'));
        if text.is_empty() || matches!(text.trim_end(), "[]" | "{}" | "()") {
            Format::Empty
        // A line pattern settles the matter, whatever the events say.
        } else if sample.starts_with("(?<") && sample.contains("(?<clock>") {
            Format::Log
        } else if CONSOLE_EXPORTERS.iter().any(|markers| markers.iter().all(|marker| sample.contains(marker)))
        {
            Format::ConsoleSpans
        } else if first_key.is_some_and(|key| key.starts_with('"')) {
            detect_json(sample)
        } else if is_edn && text.contains(":valid?") {
            Format::JepsenResults
        } else if ["<!", "<?xml", "<html", "<svg"].iter().any(|tag| sample.starts_with(tag)) {
            Format::Markup
        // The first operation in a `jepsen.log` can follow megabytes of setup, so search the whole text.
        } else if is_edn || [" :invoke", "\t:invoke", ":type :ok"].iter().any(|token| text.contains(token)) {
            Format::History
        } else if is_script(sample) || sample.lines().next().is_some_and(|line| line.contains("#s=")) {
            Format::Run
        } else if Clocks::any_in(sample) || sample.contains("(?<clock>") {
            Format::Log
        } else {
            Format::Text
        }
    }

    /// Describes the file for the user and, where possible, suggests what to use instead.
    pub fn describe(self) -> &'static str {
        match self {
            Format::History => tr!("This is a history of client operations."),
            Format::Spans => tr!("This is a distributed trace made of spans."),
            Format::Log => tr!("This is a log with vector clocks."),
            Format::Run => tr!("This is a run exported from Faultline."),
            Format::JepsenResults => {
                tr!(
                    "This is a Jepsen results file. The operations are in history.edn, in the same directory."
                )
            }
            Format::JepsenStore => {
                tr!(
                    "This is one of Jepsen's binary files. The operations are in history.edn, in the test's directory."
                )
            }
            Format::MaelstromMessages => {
                tr!("These are Maelstrom protocol messages. The operations are in store/latest/history.edn.")
            }
            Format::ConsoleSpans => tr!(
                "This is the output of an OpenTelemetry console exporter. Export the spans as OTLP JSON instead, for example with the Collector's file exporter."
            ),
            Format::OtherTelemetry => {
                tr!("This is an OpenTelemetry export of logs or metrics, with no spans.")
            }
            Format::ChromeTrace => tr!("This is a Chrome trace-event profile. Perfetto can open it."),
            Format::Json => tr!("This is JSON, but it has no client operations, spans or vector clocks."),
            Format::Markup => tr!("This is an HTML or XML document."),
            Format::Text => tr!("This is plain text with no client operations or vector clocks."),
            Format::Empty => tr!("The file is empty."),
            Format::Archive => tr!("This is a compressed file or an archive. Extract it first."),
            Format::Image => tr!("This is an image."),
            Format::Pdf => tr!("This is a PDF document."),
            Format::Binary => {
                tr!("This is a binary file. If it holds Protobuf or Thrift spans, export them as JSON.")
            }
        }
    }
}

/// Returns `true` if the first statement is `protocol NAME`. A log can start that way too, but has clocks.
fn is_script(sample: &str) -> bool {
    let statements = || {
        let code = sample.lines().map(|line| line.split_once("# ").map_or(line, |(code, _)| code).trim());
        code.filter(|line| !matches!(*line, "" | "#"))
    };
    let first: Vec<&str> = statements().next().unwrap_or_default().split_whitespace().take(3).collect();
    matches!(first[..], ["protocol", _]) && !statements().any(Clocks::any_in)
}

fn detect_json(sample: &str) -> Format {
    // Yields the text after each occurrence of a key.
    let values = |key: &str| {
        let quoted = format!("\"{key}\"");
        let rests = sample.split(&quoted).skip(1).filter_map(|rest| rest.trim_start().strip_prefix(':'));
        rests.map(str::trim_start).collect::<Vec<_>>()
    };
    let has = |key: &str| !values(key).is_empty();
    let has_any = |keys: &[&str]| keys.iter().any(|key| has(key));
    let is_entry_type = |value: &&str| {
        ["invoke\"", "ok\""].iter().any(|name| value.trim_start_matches(['"', ':']).starts_with(name))
    };
    if has_any(&["resourceSpans", "resource_spans", "scopeSpans", "instrumentationLibrarySpans", "spanID"]) {
        Format::Spans
    } else if has_any(&["resourceLogs", "resourceMetrics"]) {
        Format::OtherTelemetry
    } else if has("src") && has("dest") && has("body") {
        Format::MaelstromMessages
    } else if values("type").iter().any(is_entry_type) || has("process") && has("f") {
        Format::History
    } else if has("traceId") && has("id") || has("data") && has("errors") && has("total") {
        Format::Spans
    } else if has("scenario") {
        Format::Run
    } else if has("traceEvents") || has("ph") && has("ts") {
        Format::ChromeTrace
    } else if has_any(&["clock", "vclock", "vc"]) && Clocks::any_in(sample)
        || detect_pattern(sample).is_some()
    {
        Format::Log
    } else {
        Format::Json
    }
}

/// Decodes a UTF-8 or UTF-16 file. Invalid sequences are replaced, since logs can contain arbitrary bytes.
///
/// # Errors
///
/// Returns the file's format if it isn't text.
pub fn decode(bytes: Vec<u8>) -> Result<String, Format> {
    let utf16 = |units: &[u8], decode: fn([u8; 2]) -> u16| {
        let units: Vec<u16> = units.chunks_exact(2).map(|pair| decode([pair[0], pair[1]])).collect();
        Ok(String::from_utf16_lossy(&units))
    };
    let is_control = |byte: &&u8| **byte < 8 || (14..27).contains(*byte);
    let sample = &bytes[..bytes.len().min(4_096)];
    match bytes.as_slice() {
        // Windows PowerShell writes redirected output as UTF-16.
        [0xff, 0xfe, units @ ..] => utf16(units, u16::from_le_bytes),
        [0xfe, 0xff, units @ ..] => utf16(units, u16::from_be_bytes),
        [0x1f, 0x8b, ..] | [b'P', b'K', 3, 4, ..] | [0x28, 0xb5, 0x2f, 0xfd, ..] | [0xfd, b'7', b'z', ..] => {
            Err(Format::Archive)
        }
        [0x89, b'P', b'N', b'G', ..] | [0xff, 0xd8, 0xff, ..] | [b'G', b'I', b'F', b'8', ..] => {
            Err(Format::Image)
        }
        [b'%', b'P', b'D', b'F', ..] => Err(Format::Pdf),
        [b'J', b'E', b'P', b'S', b'E', b'N', 0, ..] => Err(Format::JepsenStore),
        // Treat the file as binary if more than 2% of the sample is control characters.
        _ if sample.iter().filter(is_control).count() * 50 > sample.len() => Err(Format::Binary),
        _ => Ok(String::from_utf8(bytes)
            .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned())),
    }
}
