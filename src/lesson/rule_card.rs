//! The rule card: the protocol's rules in plain words, lit as the run applies them.

use faultline_course::WordedLine;
use faultline_player::Player;
use faultline_player::rule_card::{self, Change, Row, StepCard};
use faultline_player::runner::{LessonRunner, Screen};
use leptos::html::Div;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use super::deck::Pager;
use super::player::LessonPlayer;
use super::scroll::use_fold;
use crate::session::{use_playback, use_run};
use crate::ui::widgets::Icon;
use crate::ui::*;

/// The least time for which a folded card keeps a line in a running playground, so that it can be read.
const READING_MS: f64 = 1_500.0;

/// The lines that stand out, by their IDs.
#[derive(Clone, Copy)]
pub struct Marks {
    pub lit: Memo<Vec<String>>,
    /// The line that let an attack succeed.
    pub guilty: Option<Memo<Option<String>>>,
    /// The line that a folded card shows.
    pub featured: Option<Memo<Option<String>>>,
}

impl Marks {
    /// Lights the lines behind the frame on the stage.
    pub fn of(player: LessonPlayer) -> Marks {
        let run = use_run();
        let lit = Memo::new(move |_| {
            player.read(|it| run.with_timeline(|timeline| it.lit_lines(timeline))).unwrap_or_default()
        });
        Marks { lit, guilty: None, featured: None }
    }
}

/// Renders a card. `blank` may return a control to put in place of the words that a line's knob selects.
pub fn rule_list(rows: &[Row], marks: Marks, blank: &dyn Fn(&WordedLine) -> Option<View>) -> View {
    let group = |rows: &[Row]| {
        let role = rows[0].line.role.clone();
        let items = rows.iter().map(|row| item(row.clone(), marks, blank(&row.line))).collect_view();
        view! { <h2>{role}</h2><ul role="list">{items}</ul> }
    };
    let groups = rows.chunk_by(|a, b| a.line.role == b.line.role).map(group).collect_view();
    view! { <section class="rules" aria-label=tr!("Rules")>{groups}</section> }
}

/// Renders a card that follows no run, unless it has no lines.
pub fn still(lines: Vec<WordedLine>) -> Option<View> {
    let rows: Vec<Row> = lines.into_iter().map(Row::from).collect();
    let marks = Marks { lit: Memo::new(|_| vec![]), guilty: None, featured: None };
    (!rows.is_empty()).then(|| rule_list(&rows, marks, &|_| None))
}

/// Like [`still`], but lit by the run on the stage.
pub fn lit(player: LessonPlayer, lines: Vec<WordedLine>) -> Option<View> {
    let rows: Vec<Row> = lines.into_iter().map(Row::from).collect();
    (!rows.is_empty()).then(|| rule_list(&rows, Marks::of(player), &|_| None))
}

fn item(Row { line, change }: Row, marks: Marks, blank: Option<View>) -> View {
    let WordedLine { id, role, indent, before, choice, after } = line;
    let is_marked = |mark: Option<Memo<Option<String>>>| {
        let id = id.clone();
        move || mark.is_some_and(|mark| mark.with(|it| it.as_ref() == Some(&id)))
    };
    let (is_guilty, is_featured) = (is_marked(marks.guilty), is_marked(marks.featured));
    let current = move || marks.lit.with(|lit| lit.contains(&id)).then_some("true");
    let has_blank = blank.is_some();
    let is_replaced =
        matches!(&change, Some(Change::Replaced(old)) if !choice.starts_with(&format!("{old} ")));
    let words = blank.unwrap_or_else(|| match change.clone() {
        Some(Change::Replaced(old)) if !is_replaced => {
            let addition = choice[old.len()..].to_owned();
            view! { <b>{old}</b><ins>{addition}</ins> }
        }
        Some(Change::Replaced(old)) => view! { <del>{old}</del>" "<ins>{choice}</ins> },
        _ => view! { <b>{choice}</b> },
    });
    let text = view! { {before}{words}{after} };
    let text = match change {
        Some(Change::New) => view! { {text}" "<small>{tr!("new")}</small> },
        Some(Change::Added) => view! { <ins>{text}</ins> },
        Some(Change::Removed) => view! { <del>{text}</del> },
        Some(Change::Replaced(_)) | None => text,
    };
    view! {
        <li
            class:indent=indent class:has-blank=has_blank class:guilty=is_guilty class:featured=is_featured
            class:replaced=is_replaced data-role=role aria-current=current
        >
            {text}
        </li>
    }
}

/// The current step's card, if it has one.
#[component]
pub fn LiveRules(player: LessonPlayer, pager: Option<Pager>) -> impl IntoView {
    let screen = Memo::new(move |_| player.with(LessonRunner::screen));
    move || {
        let Screen::Step(step) = screen.get() else { return None };
        untrack(|| Some(dock(player, pager, StepCard::new(&player.lesson(), step)?)))
    }
}

/// Renders a card that follows the run on the stage. Where room is short, it folds to one line.
fn dock(player: LessonPlayer, pager: Option<Pager>, card: StepCard) -> View {
    let run = use_run();
    let rows = Memo::new(move |_| {
        let mut rows = run.with_timeline(|timeline| card.rows_in(timeline)).unwrap_or_default();
        player.read(|it| rows.retain(|row| !it.is_undecided(&row.line.id)));
        rows
    });
    let marks = Marks::of(player);
    let featured = featured_line(player, rows, marks.lit);
    let marks = Marks { featured: Some(featured), ..marks };

    let pane = NodeRef::<Div>::new();
    let size = use_element_size(pane);
    effect(move |_| {
        featured.track();
        size.height.track();
        if let Some(pane) = pane.get() {
            request_animation_frame(move || _ = scroll_to_featured(&pane));
        }
    });

    if let Some(pager) = pager {
        effect(move |_| pager.has_rules.set_if_changed(!rows.read().is_empty()));
        on_cleanup(move || pager.has_rules.set_if_changed(false));
    }
    let is_folded = use_fold(pane, ".rule-dock > div");
    let is_open = pager.map_or_else(|| RwSignal::new(false), |pager| pager.shows_rules);
    // The open card takes the place of the text, so it closes when there is something else to read.
    let text = Memo::new(move |_| (pager.map(|pager| pager.card().kind), player.read(Player::feedback)));
    effect(move |_| {
        text.track();
        is_open.set(false);
        pager.into_iter().for_each(Pager::refit);
    });
    let toggle = move |_| {
        is_open.update(|it| *it = !*it);
        pager.into_iter().for_each(Pager::refit);
    };
    view! {
        <div class="rule-dock" class:folded=is_folded class:open=is_open hidden=move || rows.read().is_empty()>
            <button type="button" aria-expanded=move || is_open.get().to_string() on:click=toggle>
                {tr!("Rules")}{Icon::Forward.view()}
            </button>
            <div node_ref=pane>{move || rule_list(&rows.read(), marks, &|_| None)}</div>
        </div>
    }
}

/// Returns the ID of the line that a folded card shows.
fn featured_line(player: LessonPlayer, rows: Memo<Vec<Row>>, lit: Memo<Vec<String>>) -> Memo<Option<String>> {
    let (playback, changed_at) = (use_playback(), StoredValue::new(0.0));
    Memo::new(move |shown: Option<&Option<String>>| {
        let (is_repair, is_live) =
            player.read(|it| (it.activity().repair().is_some(), it.playground().is_some()));
        let next = rule_card::featured(&rows.read(), &lit.read(), is_repair).map(|row| row.line.id.clone());
        let Some(shown) = shown.filter(|shown| **shown != next) else { return next };
        let now = js_sys::Date::now();
        if is_live && playback.is_playing() && now - changed_at.get_value() < READING_MS {
            // Reading the time makes this run again in the next frame.
            playback.time_us();
            return shown.clone();
        }
        changed_at.set_value(now);
        next
    })
}

/// Keeps the featured line in view in a card that has given some of its height to the text.
fn scroll_to_featured(pane: &HtmlElement) -> Option<()> {
    if pane.scroll_height() <= pane.client_height() {
        return pane.remove_attribute("tabindex").ok();
    }
    pane.set_tab_index(0);
    let line: HtmlElement = pane.query_selector(".featured").ok()??.dyn_into().ok()?;
    pane.set_scroll_top(line.offset_top() - (pane.client_height() - line.offset_height()) / 2);
    Some(())
}
