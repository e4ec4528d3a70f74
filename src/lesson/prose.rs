//! Renders a lesson's prose and its defined terms.

use faultline_course::{Block, Inline};
use leptos::ev::KeyboardEvent;

use super::deck::card_element;
use crate::ui::widgets::reveal;
use crate::ui::*;

/// Renders paragraphs and lists.
pub fn blocks(blocks: &[Block]) -> View {
    let block = |block: &Block| match block {
        Block::Paragraph(text) => view! { <p>{line(text)}</p> },
        Block::List(items) => {
            let items = items.iter().map(|item| view! { <li>{line(item)}</li> }).collect_view();
            view! { <ul>{items}</ul> }
        }
    };
    blocks.iter().map(block).collect_view()
}

/// Renders the text of one paragraph, item or answer.
pub fn line(line: &[Inline]) -> View {
    line.iter().map(inline).collect_view()
}

fn inline(part: &Inline) -> View {
    match part {
        Inline::Text(text) => text.clone().into_view(),
        Inline::Emphasis(inner) => view! { <em>{line(inner)}</em> },
        Inline::Strong(inner) => view! { <strong>{line(inner)}</strong> },
        Inline::Code(text) => view! { <code>{text.clone()}</code> },
        Inline::Formula(text) => view! { <span class="formula">{text.clone()}</span> },
        Inline::Link { text, href } => {
            let is_external = href.is_external();
            view! {
                <a href=href.as_str().to_owned() target=is_external.then_some("_blank") rel=is_external.then_some("noopener")>
                    {line(text)}
                </a>
            }
        }
        Inline::Term { text, tooltip } => defined_term(text, tooltip),
    }
}

/// Renders a term in bold. Activating it toggles its definition, which opens below the term's line or, on a phone, above the card.
/// It's a span with a button role, because a real button can't wrap across lines.
fn defined_term(text: &str, definition: &str) -> View {
    let (open, content) = (RwSignal::new(false), definition.to_owned());
    let toggle = move || {
        open.update(|open| *open = !*open);
        request_animation_frame(|| reveal(".defined:focus + .definition"));
    };
    // Above a card, all definitions open in the same place.
    let on_blur = move |_| {
        if card_element().is_some() {
            open.try_update(|open| *open = false);
        }
    };
    let on_key = move |event: KeyboardEvent| {
        if event.key() == "Escape" && open.get_untracked() {
            event.stop_propagation();
            open.set(false);
        } else if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            event.stop_propagation();
            toggle();
        }
    };
    view! {
        <span
            class="defined" role="button" tabindex="0" title=definition aria-expanded=move || open.get().to_string()
            on:click=move |_| toggle() on:keydown=on_key on:blur=on_blur
        >
            <dfn>{text.to_owned()}</dfn>
        </span>
        <span class="definition" on:click=move |_| toggle()>{move || open.get().then(|| content.clone())}</span>
    }
}

/// Renders the feedback on a wrong answer. Placed right after that answer's button, it's drawn attached to it.
pub fn correction(feedback: &[Inline]) -> View {
    view! { <p class="lesson-said correction"><b>{tr!("Not quite.")}</b>" "{line(feedback)}</p> }
}
