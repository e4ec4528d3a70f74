//! The verdict on a system that is working as it should.

use faultline_model::{Scope, prelude::*};

/// Returns `text` as a good verdict, or as a neutral one while a safety property remains violated.
pub(crate) fn all_clear<P: Protocol>(global: &GlobalState<'_, P>, text: impl ToString) -> SystemVerdict {
    let holds = |property: &Property<P>| property.scope != Scope::Always || (property.check)(global).is_ok();
    let tone = if P::properties().iter().all(holds) { Tone::Good } else { Tone::Neutral };
    SystemVerdict::new(tone, text, &[])
}
