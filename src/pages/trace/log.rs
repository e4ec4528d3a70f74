//! A log: its lines, which can be searched, and the space-time diagram of the same events.

use std::ops::Range;

use faultline_sim::Timeline;
use faultline_trace::USUAL;
use leptos::html::Div;

use super::PageState;
use crate::inspector::visible;
use crate::session::{Session, Target};
use crate::spacetime::Diagram;
use crate::ui::*;
use crate::widgets::words::counted;

/// The height of a line, as `style/trace.css` has it.
const ROW_PX: f64 = 28.0;

/// The log that the session has.
pub fn view(page: PageState, told: String) -> View {
    let session = page.session;
    let sought = RwSignal::new(String::new());
    let found = Memo::new(move |_| {
        let sought = sought.get().to_lowercase();
        session.look(|timeline| matching(timeline, &sought)).unwrap_or_default()
    });
    let said = move || {
        if sought.with(String::is_empty) { told.clone() } else { counted(found.with(Vec::len), "line") }
    };
    // To the next line that was found, from the one that is chosen.
    let next = move |event: leptos::ev::KeyboardEvent| {
        if event.key() == "Enter" {
            event.prevent_default();
            let here = session.cursor();
            let next = found
                .with_untracked(|found| found.iter().find(|event| **event > here).or(found.first()).copied());
            next.into_iter().for_each(|next| choose(session, next));
        }
    };
    view! {
        <div class="brought-bar">
            <input
                class="input" type="search" aria-label="Search the log" placeholder="Search"
                on:input=move |event| sought.set(event_target_value(&event)) on:keydown=next
            />
            <p role="status">{said}</p>
            {lines(page, false)}
        </div>
        <div class="brought-log">
            <Diagram timeless=true/>
            {list(session, found)}
        </div>
    }
}

/// The events whose line says so.
fn matching(timeline: &Timeline, sought: &str) -> Vec<u32> {
    let says = |event: &u32| {
        sought.is_empty()
            || timeline.narrate(*event).is_some_and(|told| told.text.to_lowercase().contains(sought))
    };
    (1..=timeline.len()).filter(says).collect()
}

fn choose(session: Session, event: u32) {
    session.selected.set(Some(Target::Event(event)));
    session.seek(event);
}

/// The lines that were found; only the visible ones are in the document.
fn list(session: Session, found: Memo<Vec<u32>>) -> View {
    let frame = NodeRef::<Div>::new();
    let ElementSize { height, .. } = use_element_size(frame);
    let top = RwSignal::new(0.0);
    let count = Memo::new(move |_| found.with(Vec::len));
    let rows = Memo::new(move |_| visible(count.get(), ROW_PX, top.get(), height.get()));
    let scrolled = move |_| top.set(frame.get_untracked().map_or(0.0, |frame| f64::from(frame.scroll_top())));
    // What is chosen in the diagram is in sight here.
    effect(move |_| {
        let place = found.with(|found| found.binary_search(&session.cursor()).ok());
        if let (Some(frame), Some(place)) = (frame.get(), place) {
            let (at, now, high) =
                (place as f64 * ROW_PX, f64::from(frame.scroll_top()), height.get_untracked());
            if at < now || at + ROW_PX > now + high {
                frame.set_scroll_top((at - high / 2.0).max(0.0) as i32);
            }
        }
    });
    let shown = Memo::new(move |_| {
        let Range { start, end } = rows.get();
        found.with(|found| (start..end.min(found.len())).map(|row| (row, found[row])).collect::<Vec<_>>())
    });
    view! {
        <div class="log" node_ref=frame on:scroll=scrolled>
            <ol aria-label="Lines of the log" style:height=move || format!("{}px", count.get() as f64 * ROW_PX) style:--row=format!("{ROW_PX}px")>
                <For each=move || shown.get() key=|row| *row children=move |(row, event)| item(session, row, event)/>
            </ol>
        </div>
    }
}

fn item(session: Session, row: usize, event: u32) -> View {
    let told = untrack(|| session.narrate(event)).unwrap_or_default();
    let (host, text) = told.text.split_once(": ").unwrap_or(("", &told.text));
    let (host, text) = (host.to_owned(), text.to_owned());
    let here = Memo::new(move |_| session.cursor() == event);
    let lit = Memo::new(move |_| session.lit.get() == Some(Target::Event(event)));
    let light = move |on: bool| session.lit.set(on.then_some(Target::Event(event)));
    view! {
        <li style:--place=row.to_string() class:lit=lit class:here=here>
            <button
                type="button" aria-current=move || here.get().then_some("true") on:click=move |_| choose(session, event)
                on:mouseenter=move |_| light(true) on:mouseleave=move |_| light(false)
            >
                <span class="log-stamp">{told.source.replace("line ", "")}</span>
                <span class="log-node">{host}</span>
                <span class="log-text">{text}</span>
            </button>
        </li>
    }
}

/// How the lines are read, which can be changed.
pub fn lines(page: PageState, open: bool) -> View {
    let now = page.expression.get_untracked();
    let known = USUAL.iter().position(|(_, expression)| *expression == now);
    let option = |(index, (name, _)): (usize, &(&'static str, &'static str))| {
        view! { <option value=index selected=known == Some(index)>{*name}</option> }
    };
    let take = move |event| {
        let chosen: Option<usize> = event_target_value(&event).parse().ok();
        if let Some((_, expression)) = chosen.and_then(|index| USUAL.get(index)) {
            page.read_by((*expression).to_owned());
        }
    };
    view! {
        <details class="how-read" open=open>
            <summary>"How its lines are read"</summary>
            <select class="select" aria-label="The usual forms" on:change=take>
                {USUAL.iter().enumerate().map(option).collect_view()}
                <option value="own" selected=known.is_none()>"In another way"</option>
            </select>
            <label>
                "A regular expression with the groups host, clock and event"
                <input class="input" type="text" spellcheck="false" autocomplete="off" value=now on:change=move |event| page.read_by(event_target_value(&event))/>
            </label>
        </details>
    }
}
