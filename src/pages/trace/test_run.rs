//! Displays the verdict of a run that `faultline test` recorded.

use std::rc::Rc;

use faultline_trace::TestRun;

use super::log::select_event;
use super::{capitalize, to_sentence, verdict_heading, with_code_spans};
use crate::session::{use_navigator, use_run, use_selection};
use crate::ui::*;

/// Renders the verdict, and the buttons that step through the operations that it cites.
pub fn verdict(run: Rc<TestRun>) -> View {
    let paragraph = |text: &String| view! { <p>{with_code_spans(&to_sentence(text))}</p> };
    view! {
        // A long explanation scrolls, so it must be reachable by keyboard.
        <section class="test-verdict" aria-label=tr!("Verdict") tabindex="0">
            {verdict_heading(run.passed, capitalize(&run.headline))}
            {run.paragraphs.iter().map(paragraph).collect_view()}
        </section>
        {(!run.operations.is_empty()).then(|| stepper(run.clone()))}
    }
}

fn stepper(run: Rc<TestRun>) -> View {
    let (navigator, selection) = (use_navigator(), use_selection());
    let (count, current) = (run.operations.len(), RwSignal::new(run.violation));
    let run = StoredValue::new(run);
    // Wrap around, so that neither button is ever disabled while it has the focus.
    let advance = move |steps: usize| {
        let index = (current.get_untracked() + steps) % count;
        current.set(index);
        select_event(navigator, selection, run.with_value(|run| run.operations[index].last_event()));
    };
    let position = move || tr!("Operation {number} of {count}", number = current.get() + 1);
    let description = move || run.with_value(|run| run.operations[current.get()].description.clone());
    view! {
        <div class="test-stepper" role="group" aria-label=tr!("Operations that show the violation")>
            <button type="button" class="btn square" aria-label=tr!("Previous operation") on:click=move |_| advance(count - 1)>
                <svg viewBox="0 0 16 16" aria-hidden="true"><path d="M10 3L5 8l5 5"/></svg>
            </button>
            <button type="button" class="btn square" aria-label=tr!("Next operation") on:click=move |_| advance(1)>
                <svg viewBox="0 0 16 16" aria-hidden="true"><path d="M6 3l5 5-5 5"/></svg>
            </button>
            <p role="status"><b>{position}</b>" "<span>{description}</span></p>
        </div>
    }
}

/// Renders the full text of the event at the cursor, which the list may cut off.
pub fn current_event() -> View {
    let run = use_run();
    let text = move || run.narrate(run.cursor()).map(|narration| narration.text).unwrap_or_default();
    view! { <p class="test-event">{text}</p> }
}
