//! Displays a log as a space-time diagram next to a searchable list of its events.

use std::ops::Range;
use std::rc::Rc;

use faultline_sim::Timeline;
use faultline_trace::{Execution, LogFile, PRESETS, TestRun};
use leptos::html::Div;

use super::{PageState, test_run};
use crate::session::{Navigator, Selection, Target, use_navigator, use_run, use_selection};
use crate::ui::*;
use crate::workbench::LogPanel;
use crate::workbench::inspector::visible_rows;
use crate::workbench::spacetime::{Diagram, RunKind};

/// The height of a row in the event list.
const ROW_PX: f64 = 28.0;

/// Renders the session's log, below the verdict if it records a test.
pub fn view(page: PageState, summary: String, test: Option<Rc<TestRun>>) -> View {
    let (run, navigator, selection) = (use_run(), use_navigator(), use_selection());
    let query = RwSignal::new(String::new());
    let matches = Memo::new(move |_| {
        let query = query.get().to_lowercase();
        run.with_timeline(|timeline| matching_events(timeline, &query)).unwrap_or_default()
    });
    let status = move || {
        if query.with(String::is_empty) {
            summary.clone()
        } else {
            trn!("{n} matching line", "{n} matching lines", matches.with(Vec::len))
        }
    };
    // Enter jumps to the next match, wrapping around.
    let on_key = move |event: leptos::ev::KeyboardEvent| {
        if event.key() == "Enter" {
            event.prevent_default();
            let cursor = run.cursor();
            let next = matches.with_untracked(|matches| {
                matches.iter().find(|event| **event > cursor).or(matches.first()).copied()
            });
            next.into_iter().for_each(|next| select_event(navigator, selection, next));
        }
    };
    let toolbar = view! {
        <div class="import-toolbar">
            <input
                class="input" type="search" aria-label=tr!("Search the log") placeholder=tr!("Search")
                on:input=move |event| query.set(event_target_value(&event)) on:keydown=on_key
            />
            <p role="status">{status}</p>
            {test.is_none().then(|| pattern_editor(page, false))}
        </div>
    };
    let kind = if test.is_some() { RunKind::Recording } else { RunKind::Log };
    let panes = view! {
        <div class="import-log" class:test-run={kind == RunKind::Recording}>
            <Diagram kind/>
            <LogPanel lines=Rc::new(move || event_list(matches))/>
        </div>
    };
    match test {
        Some(test) => {
            view! { {test_run::verdict(test)} {panes} {test_run::current_event()} {toolbar} }
        }
        None => view! { {toolbar} {panes} },
    }
}

/// Returns the events whose text contains `query`, which must be lowercase.
fn matching_events(timeline: &Timeline, query: &str) -> Vec<u32> {
    let is_match = |event: &u32| {
        query.is_empty()
            || timeline.narrate(*event).is_some_and(|narration| narration.text.to_lowercase().contains(query))
    };
    (1..=timeline.len()).filter(is_match).collect()
}

/// Selects an event and moves the cursor to it.
pub fn select_event(navigator: Navigator, selection: Selection, event: u32) {
    selection.select(Some(Target::Event(event)));
    navigator.seek(event);
}

/// Renders the matching events. Only the rows in view are in the DOM.
fn event_list(matches: Memo<Vec<u32>>) -> View {
    let run = use_run();
    let viewport = NodeRef::<Div>::new();
    let ElementSize { height, .. } = use_element_size(viewport);
    let scroll_offset = RwSignal::new(0.0);
    let count = Memo::new(move |_| matches.with(Vec::len));
    let rows = Memo::new(move |_| visible_rows(count.get(), ROW_PX, scroll_offset.get(), height.get()));
    let on_scroll = move |_| {
        scroll_offset.set(viewport.get_untracked().map_or(0.0, |viewport| f64::from(viewport.scroll_top())))
    };
    // Scroll to the event that is selected in the diagram.
    effect(move |_| {
        let row = matches.with(|matches| matches.binary_search(&run.cursor()).ok());
        if let (Some(viewport), Some(row)) = (viewport.get(), row) {
            let (row_top, scroll_top, viewport_height) =
                (row as f64 * ROW_PX, f64::from(viewport.scroll_top()), height.get());
            if row_top < scroll_top || row_top + ROW_PX > scroll_top + viewport_height {
                viewport.set_scroll_top((row_top - viewport_height / 2.0).max(0.0) as i32);
            }
        }
    });
    let visible_rows = Memo::new(move |_| {
        let Range { start, end } = rows.get();
        matches.with(|matches| {
            (start..end.min(matches.len())).map(|row| (row, matches[row])).collect::<Vec<_>>()
        })
    });
    view! {
        <div class="log" node_ref=viewport on:scroll=on_scroll>
            <ol aria-label=tr!("Log lines") style:height=move || format!("{}px", count.get() as f64 * ROW_PX) style:--row=format!("{ROW_PX}px")>
                <For each=move || visible_rows.get() key=|row| *row children=move |(row, event)| event_row(row, event)/>
            </ol>
        </div>
    }
}

fn event_row(row: usize, event: u32) -> View {
    let (run, navigator, selection) = (use_run(), use_navigator(), use_selection());
    let narration = untrack(|| run.narrate(event)).unwrap_or_default();
    let (host, text) = narration.text.split_once(": ").unwrap_or(("", &narration.text));
    let (host, text) = (host.to_owned(), text.to_owned());
    let is_current = Memo::new(move |_| run.cursor() == event);
    let is_highlighted = Memo::new(move |_| selection.highlighted() == Some(Target::Event(event)));
    let highlight = move |on: bool| selection.highlight(on.then_some(Target::Event(event)));
    let in_violation = Memo::new(move |_| selection.evidence().events.contains(&event));
    view! {
        <li style:--place=row.to_string() class:in-violation=in_violation class:highlighted=is_highlighted class:here=is_current>
            <button
                type="button" aria-current=move || is_current.get().then_some("true") on:click=move |_| select_event(navigator, selection, event)
                on:mouseenter=move |_| highlight(true) on:mouseleave=move |_| highlight(false)
            >
                <span class="log-stamp">{narration.source.replace("line ", "")}</span>
                <span class="log-node">{host}</span>
                <span class="log-text">{text}</span>
            </button>
        </li>
    }
}

/// Renders a picker if the file has more than one execution.
pub fn execution_picker(page: PageState, file: &LogFile) -> Option<View> {
    let option = |(index, execution): (usize, &Execution)| {
        let label = match execution.name.as_str() {
            "" => tr!("Execution {number}", number = index + 1),
            name => name.to_owned(),
        };
        view! { <option value=index>{label}</option> }
    };
    let select = move |event| {
        page.execution.set_value(event_target_value(&event).parse().unwrap_or(0));
        page.reload();
    };
    let count = file.executions.len();
    (count > 1).then(|| view! {
        <div class="import-toolbar">
            <label>
                {tr!("Execution")}
                <select class="select" on:change=select>{file.executions.iter().enumerate().map(option).collect_view()}</select>
            </label>
            <p>{tr!("This log has {count} executions.")}</p>
        </div>
    })
}

/// Renders the controls for choosing or editing the line pattern.
pub fn pattern_editor(page: PageState, is_open: bool) -> View {
    let current = page.pattern.get_untracked();
    let preset = PRESETS.iter().position(|(_, pattern)| *pattern == current);
    let option = |(index, (label, _)): (usize, &(&'static str, &'static str))| {
        view! { <option value=index selected=preset == Some(index)>{translate(label)}</option> }
    };
    let apply = move |pattern: String| {
        page.pattern.set(pattern);
        page.reload();
    };
    let select_preset = move |event| {
        let index: Option<usize> = event_target_value(&event).parse().ok();
        if let Some((_, pattern)) = index.and_then(|index| PRESETS.get(index)) {
            apply((*pattern).to_owned());
        }
    };
    view! {
        <details class="line-pattern-form" open=is_open>
            <summary>{tr!("Line pattern")}</summary>
            <select class="select" aria-label=tr!("Preset") on:change=select_preset>
                {PRESETS.iter().enumerate().map(option).collect_view()}
                <option value="custom" selected=preset.is_none()>{tr!("Custom")}</option>
            </select>
            <label>
                {tr!("Regular expression with the named groups host, clock and event")}
                <input class="input" type="text" spellcheck="false" autocomplete="off" value=current on:change=move |event| apply(event_target_value(&event))/>
            </label>
        </details>
    }
}
