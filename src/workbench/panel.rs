//! The side panel, which groups every view of the run but the stage into at most six tabs.

use std::rc::Rc;

use faultline_chunk::ChunkFuture;
use faultline_model::FigureKind;
use faultline_sim::{Run, Scenario, VerdictView};

use super::inspector::{State, Why, load_events};
use super::settings::{Restart, load_settings};
use super::spacetime::{Diagram, RunKind};
use super::{PanelView, charts, checks, figure, history, rules, use_panes};
use crate::session::{Feature, Target, use_restrictions, use_run, use_selection, use_stage_setup};
use crate::ui::widgets::{LazyPane, Tabs, lazy, tab_id};
use crate::ui::*;

/// The parts of the panel that come from its page.
#[derive(Clone, Default)]
pub struct PanelContent {
    /// The protocol's figures, with their titles.
    pub figures: Vec<(String, FigureKind)>,
    /// The rule card. Without one, there is no Rules tab.
    pub rule_card: Option<LazyPane>,
    /// The playground's controls.
    pub controls: Option<LazyPane>,
    /// Starts a run with other settings, unless the page decides them.
    pub restart: Option<Restart>,
    /// The names of the knobs that aren't folded away.
    pub featured_knobs: Vec<String>,
    /// The runs from which "Find a failure" searches for deep failures.
    pub search_starts: Vec<Run>,
    /// The settings that "Restore defaults" returns to.
    pub defaults: Option<Signal<Scenario>>,
}

/// A tab's label, and the pages that a switch below it chooses from.
type Tab = (&'static str, Vec<Page>);

/// One view in a tab.
#[derive(Clone)]
struct Page {
    view: PanelView,
    name: String,
    render: LazyPane,
}

impl Page {
    fn new(view: PanelView, name: &str, render: impl Fn() -> View + 'static) -> Page {
        Page { view, name: name.to_owned(), render: Rc::new(render) }
    }

    /// Creates a page whose code is fetched when it's opened.
    fn lazy(
        view: PanelView,
        name: &str,
        fetch: impl Fn() -> ChunkFuture<LazyPane> + Clone + 'static,
    ) -> Page {
        Page::new(view, name, move || lazy(tr!("The panel"), fetch.clone()))
    }

    /// Withholds a page that could give away the answer to a lesson's open question.
    fn unless_predicting(self) -> Page {
        let (setup, render) = (use_stage_setup(), self.render);
        let refusal = Memo::new(move |_| setup.config().refusal);
        let content = move || match refusal.get() {
            Some(reason) => view! { <p class="empty-state">{reason}</p> },
            None => untrack(&*render),
        };
        Page::new(self.view, &self.name, move || content.clone().into_view())
    }
}

fn single_page_tab(view: PanelView, name: &'static str, render: impl Fn() -> View + 'static) -> Tab {
    (name, vec![Page::new(view, name, render)])
}

/// The side panel of a simulated run.
#[component]
pub fn Panel(content: PanelContent) -> impl IntoView {
    let PanelContent { mut figures, rule_card, restart, search_starts, .. } = content.clone();
    let (search, evidence) = (expect_context::<checks::SearchPanel>(), checks::use_evidence());
    search.prepared_starts.set_value(search_starts);
    // Neither may follow the learner from Details back to the lesson.
    on_cleanup(move || {
        search.reset();
        evidence.select(None);
    });
    let on_stage = untrack(|| use_stage_setup().staging().casting.figure);
    figures.retain(|(_, kind)| Some(*kind) != on_stage);
    let main_figure = figures.first().map(|(_, kind)| *kind);
    let sequence = vec![
        Page::new(PanelView::Sequence, tr!("Diagram"), || view! { <Diagram kind=RunKind::Sandbox/> }),
        Page::lazy(PanelView::Events, tr!("Events"), load_events),
        Page::lazy(PanelView::Compare, tr!("Compare"), move || history::load_compare(main_figure)),
    ];
    let mut tabs = vec![
        (tr!("Sequence"), sequence),
        single_page_tab(PanelView::State, tr!("State"), || view! { <State/> }),
    ];
    tabs.extend(
        rule_card.map(|card| {
            single_page_tab(PanelView::Rules, tr!("Rules"), move || rules::view(card(), restart))
        }),
    );

    let mut checks = vec![Page::lazy(PanelView::Checks, tr!("Properties"), checks::load_checks)];
    if !use_restrictions().disables(Feature::Hints) {
        checks.push(
            Page::lazy(PanelView::Search, tr!("Model checker"), move || checks::load_search(restart))
                .unless_predicting(),
        );
    }
    tabs.push((tr!("Checks"), checks));

    let charts = Page::lazy(PanelView::Charts, tr!("Charts"), charts::load_charts);
    if figures.is_empty() {
        tabs.push((tr!("Charts"), vec![charts]));
    } else {
        let pages = figures.into_iter().enumerate().map(|(index, (title, kind))| {
            Page::new(PanelView::Figure(index), &title, move || figure::view(kind, None))
        });
        tabs.insert(0, (tr!("Figure"), pages.chain([charts]).collect()));
    }
    let settings = Page::lazy(PanelView::Settings, tr!("Settings"), move || load_settings(content.clone()));
    tabs.push((tr!("Settings"), vec![settings]));
    view! { <Provider value=use_run().throttled()>{render(tabs)}</Provider> }
}

/// The side panel of an imported log, which has events but no state, rules or settings.
#[component]
pub fn LogPanel(lines: LazyPane) -> impl IntoView {
    let (run, selection) = (use_run(), use_selection());
    let event = Memo::new(move |_| match selection.selected() {
        Some(Target::Event(event)) => event,
        _ => run.cursor().max(1),
    });
    render(vec![
        single_page_tab(PanelView::Events, tr!("Events"), move || lines()),
        single_page_tab(PanelView::Causes, tr!("Causes"), move || {
            (move || view! { <Why event=event.get()/> }).into_view()
        }),
    ])
}

fn render(tabs: Vec<Tab>) -> View {
    let (run, panes) = (use_run(), use_panes());
    let names = tabs.iter().map(|(name, _)| (*name).to_owned()).collect();
    let tabs = StoredValue::new(tabs);
    let tab_of = move |view| {
        tabs.read_value().iter().position(|(_, pages)| pages.iter().any(|page| page.view == view))
    };
    let active = Memo::new(move |_| tab_of(panes.view()).unwrap_or(0));
    // Each tab reopens on the page that it was left on.
    let last_views =
        StoredValue::new(tabs.read_value().iter().map(|(_, pages)| pages[0].view).collect::<Vec<_>>());
    effect(move |_| {
        let view = panes.view();
        tab_of(view).map(|tab| last_views.update_value(|views| views[tab] = view))
    });
    let is_violated = Memo::new(move |_| run.view().verdicts.iter().any(VerdictView::is_violated));
    let badge = move |tab: usize| {
        let is_shown = tab_of(PanelView::Checks) == Some(tab) && is_violated.get();
        is_shown.then(|| view! { <span class="tab-badge" aria-hidden="true">"!"</span> }).into_view()
    };
    let tab_list = Tabs {
        label: tr!("Inspector panels"),
        class: "inspector-tabs",
        prefix: "inspector",
        names,
        selected: active.into(),
        on_select: Callback::new(move |tab: usize| panes.open(last_views.with_value(|views| views[tab]))),
        badge: Callback::new(badge),
    };
    view! {
        <section class="inspector" aria-label=tr!("Inspector")>
            {tab_list.view()}
            <div class="inspector-panel" id="inspector-panel" role="tabpanel" aria-labelledby=move || tab_id("inspector", active.get())>
                <For each=move || panes.is_open.get().then(|| active.get()) key=|tab| *tab let(tab)>
                    {untrack(|| render_tab(tabs.read_value()[tab].clone()))}
                </For>
            </div>
        </section>
    }
}

/// Renders a tab's current page, below a switch if it has several.
fn render_tab((label, pages): Tab) -> View {
    let panes = use_panes();
    let names: Vec<String> = pages.iter().map(|page| page.name.clone()).collect();
    let (has_switch, pages) = (pages.len() > 1, StoredValue::new(pages));
    let active = Memo::new(move |last: Option<&usize>| {
        pages.read_value().iter().position(|page| page.view == panes.view()).or(last.copied()).unwrap_or(0)
    });
    let switch = Tabs {
        label,
        class: "inspector-views",
        prefix: "view",
        names,
        selected: active.into(),
        on_select: Callback::new(move |page: usize| panes.open(pages.read_value()[page].view)),
        badge: Callback::new(|_| ().into_view()),
    };
    // A keyed page gets elements of its own, so it doesn't inherit the scroll position of the one before.
    let page = move |index: usize| {
        let Page { name, render, .. } = pages.read_value()[index].clone();
        let role = if has_switch { "tabpanel" } else { "group" };
        view! { <div class="inspector-view" id="view-panel" role=role aria-label=name tabindex="0">{untrack(&*render)}</div> }
    };
    view! { {has_switch.then(|| switch.view())} <For each=move || [active.get()] key=|index| *index children=page/> }
}
