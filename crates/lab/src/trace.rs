//! The lines on which one handler call read and changed its state. See `runtime/trace.js`.

use serde::Deserialize;

/// One use of `node.state` or of the node API.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct Access {
    pub kind: AccessKind,
    /// The line in each active function, innermost first.
    pub stack: Vec<u32>,
    /// The thing accessed, which depends on `kind`:
    ///
    /// - `Read`: the keys from `node.state` to the collection that was read
    /// - `Write`: the keys from `node.state` to the field, set or map that changed
    /// - `Effect`: a single element, the name of the API method
    #[serde(rename = "path")]
    pub target: Vec<String>,
    /// The state after a write, as canonical JSON.
    pub state: String,
}

/// The kind of an [`Access`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum AccessKind {
    Read,
    /// An assignment or a method call that changed the state.
    Write,
    /// A call of the node API.
    Effect,
}

impl Access {
    /// Returns the line that made the access.
    pub fn line(&self) -> Option<u32> {
        self.stack.first().copied()
    }

    /// Returns the line in the function that the handler called, or in the handler if it made the access itself. For
    /// a read, that says more than the line in an accessor further down.
    pub fn helper_line(&self) -> Option<u32> {
        self.stack.get(self.stack.len().saturating_sub(2)).copied()
    }
}
