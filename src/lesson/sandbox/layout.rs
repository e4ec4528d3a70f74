//! The sandbox's screen. `style/sandbox.css` arranges its parts for each size of window.

use std::rc::Rc;

use faultline_course::Lesson;
use faultline_model::FigureKind;
use faultline_player::rule_card::StepCard;
use faultline_scene::is_panel_figure;
use faultline_sim::Scenario;

use super::{Sandbox, caption, header};
use crate::lesson::playground::control_list;
use crate::lesson::rule_card::{Marks, rule_list};
use crate::lesson::step::show_chart;
use crate::platform::page_url::Controls;
use crate::session::{Feature, use_restrictions};
use crate::stage::{ClockUse, Stage, ToolStrip, Toolbar, Tools};
use crate::ui::widgets::{Icon, lazy};
use crate::ui::*;
use crate::workbench::transport::{Transport, watch_violations};
use crate::workbench::{Panel, PanelContent, use_panes};

impl Sandbox {
    /// Renders the whole view, with the given playback controls.
    pub fn view(self, controls: Controls) -> View {
        let (definition, restrictions) = (self.definition.read_value(), use_restrictions());
        let tools = Tools::provide(ClockUse::of(&definition));
        // A form or a clock may belong to a machine that the next run doesn't have.
        effect(move |_| {
            self.refitted.track();
            tools.choose(untrack(|| tools.chosen()));
        });
        provide_context(self.player);
        let (panes, violations) = (use_panes(), watch_violations());
        let (is_open, is_wide) = (panes.is_open, RwSignal::new(false));
        let has_panel = !restrictions.disables(Feature::Details);
        is_open.set(has_panel && !panes.covers_stage.get_untracked());
        let shows_panel = move || has_panel && is_open.get();
        view! {
            <div class="sandbox" class:panel-open=shows_panel class:panel-wide=is_wide class:panel-tall=move || !panes.view().accompanies_stage()>
                {header::view(self)}
                <main>
                    <Toolbar/>
                    <div class="sandbox-stage"><Stage/><ToolStrip/></div>
                    {caption::view(self, violations)}
                    {has_panel.then(|| view! { <div class="sandbox-panel">{self.panel()}</div> })}
                    <div class="sandbox-foot">
                        {(controls != Controls::None).then(|| view! { <Transport controls violations/> })}
                        {has_panel.then(|| panel_buttons(is_open, is_wide))}
                        {restrictions.locked.contains(&Feature::Details).then(|| view! {
                            <button type="button" class="btn toggle-panel" disabled>{tr!("Show panel")}</button>
                        })}
                    </div>
                </main>
            </div>
        }
    }

    fn panel(self) -> View {
        let player = self.player;
        let chart = move |lesson: &Lesson| {
            let chart = lesson.steps[0].chart.clone();
            chart.map(|it| lazy(tr!("The chart"), move || show_chart(player, it.clone()))).into_view()
        };
        let content = PanelContent {
            figures: self.figures(),
            search_starts: self.definition.read_value().search_starts.clone(),
            rule_card: Some(Rc::new(move || self.with_lesson(move |it| self.rule_card(it).into_view()))),
            controls: Some(Rc::new(move || self.with_lesson(move |it| self.controls(it)))),
            restart: self.is_editable().then(|| Callback::new(move |it: Scenario| self.restart(&it))),
            defaults: Some(Signal::derive(move || self.defaults())),
            featured_knobs: self.step.map(|step| step.player.lesson().knobs.clone()).unwrap_or_default(),
        };
        view! { <Panel content/> {self.with_lesson(chart)} }
    }

    /// Returns the protocol's figures, and the one that Details has taken off the step's stage.
    fn figures(self) -> Vec<(String, FigureKind)> {
        let mut figures = self.definition.read_value().figures.clone();
        let own = self
            .step
            .map(|step| step.player.place())
            .and_then(|(lesson, step)| lesson.casting_at(step).figure);
        if let Some(kind) =
            own.filter(|kind| is_panel_figure(*kind) && figures.iter().all(|it| it.1 != *kind))
        {
            figures.insert(0, (tr!("Figure").to_owned(), kind));
        }
        figures
    }

    /// Renders the playground's switches and sliders.
    pub(super) fn controls(self, lesson: &Lesson) -> View {
        lesson.steps[0]
            .playground
            .as_ref()
            .map(|it| control_list(self.player, it.controls.clone()))
            .into_view()
    }

    fn rule_card(self, lesson: &Lesson) -> Option<View> {
        let (card, marks) = (StepCard::new(lesson, 0)?, Marks::of(self.player));
        let rows = Memo::new(move |_| self.run.with_timeline(|run| card.rows_in(run)).unwrap_or_default());
        Some((move || rule_list(&rows.read(), marks, &|_| None)).into_view())
    }
}

fn panel_buttons(is_open: RwSignal<bool>, is_wide: RwSignal<bool>) -> View {
    let widen = move |_| {
        is_wide.set(!is_wide.get_untracked() || !is_open.get_untracked());
        is_open.set(true);
    };
    view! {
        <button
            type="button" class="btn square quiet widen-panel" aria-label=tr!("Widen the panel") title=tr!("Widen the panel")
            aria-pressed=move || (is_wide.get() && is_open.get()).to_string() on:click=widen
        >
            {Icon::Back.view()}{Icon::Forward.view()}
        </button>
        <button
            type="button" class="btn quiet toggle-panel" aria-expanded=move || is_open.get().to_string()
            on:click=move |_| is_open.update(|it| *it = !*it)
        >
            {move || if is_open.get() { tr!("Hide panel") } else { tr!("Show panel") }}
        </button>
    }
}
