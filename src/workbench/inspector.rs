//! The views that inspect one part of a run: a node, a message, a link or an event.
//!
//! They are protocol-independent: the session provides state as table rows and events as narrated text.

mod event_list;
mod message;
mod next;
mod scroll;
mod state;
mod why;

use std::rc::Rc;

use faultline_chunk::chunk;
pub use scroll::visible_rows;
pub use state::State;
pub use why::Why;

use crate::ui::widgets::LazyPane;
use crate::ui::*;

chunk! { panels: pub fn load_events() -> LazyPane { Rc::new(|| view! { <event_list::Events/> }) } }
