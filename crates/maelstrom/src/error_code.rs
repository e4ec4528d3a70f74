//! The codes in `error` replies (Maelstrom's `doc/protocol.md`, "Errors").

pub(crate) const NOT_SUPPORTED: i64 = 10;
pub(crate) const MALFORMED_REQUEST: i64 = 12;
pub(crate) const KEY_DOES_NOT_EXIST: i64 = 20;
pub(crate) const PRECONDITION_FAILED: i64 = 22;

/// Returns a code's name, and whether it's *definite*, meaning that the operation didn't and won't take effect.
/// Unknown codes are indefinite.
pub(crate) fn describe(code: Option<i64>) -> (&'static str, bool) {
    match code {
        Some(0) => ("timeout", false),
        Some(1) => ("node-not-found", true),
        Some(NOT_SUPPORTED) => ("not-supported", true),
        Some(11) => ("temporarily-unavailable", true),
        Some(MALFORMED_REQUEST) => ("malformed-request", true),
        Some(13) => ("crash", false),
        Some(14) => ("abort", true),
        Some(KEY_DOES_NOT_EXIST) => ("key-does-not-exist", true),
        Some(21) => ("key-already-exists", true),
        Some(PRECONDITION_FAILED) => ("precondition-failed", true),
        Some(30) => ("txn-conflict", true),
        _ => ("unknown-error", false),
    }
}
