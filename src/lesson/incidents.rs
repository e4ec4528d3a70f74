//! The text pane of an incident. An outage plays like a lesson, and a short replay is a single screen.

use std::sync::Arc;

use faultline_course::{Dial, Lesson};
use faultline_player::activity::DialState;
use faultline_player::runner::Screen;
use faultline_player::{DialInput, Navigation};

use super::card::are_many;
use super::deck::Pager;
use super::player::LessonPlayer;
use super::postmortem::{lesson_links, source_link};
use super::prose::blocks;
use super::step::ChoiceFeedback;
use super::{Pane, language_notice, load, render_pane};
use crate::platform::exchange::use_exchange;
use crate::platform::progress::ProgressStore;
use crate::session::use_startup;
use crate::ui::*;

/// The pane for an incident's page.
#[component]
pub fn IncidentPane(
    slug: String,
    /// The screen of an outage that the URL names, if any.
    #[prop(optional_no_strip)]
    step: Option<Screen>,
    /// Receives the incident's title once it has loaded.
    title: RwSignal<Option<String>>,
) -> impl IntoView {
    // Incidents aren't part of the course, so their questions must not come up for review.
    ProgressStore::provide_separate(Some("incidents"));
    let loading = load(slug, step, start);
    let player = loading.player;
    effect(move |_| title.set(player.get().and_then(Result::ok).map(|it| it.lesson().title.clone())));
    render_pane(tr!("Incidents"), loading, |player| match player.lesson().is_outage() {
        true => view! { <Pane player/> },
        false => untrack(|| replay(player)),
    })
}

/// Starts an outage where the learner left off, and a replay with the linked run or else the original failure.
fn start(store: ProgressStore, incident: Lesson, step: Option<Screen>) -> LessonPlayer {
    let startup = use_startup();
    if incident.is_outage() {
        return LessonPlayer::resume(store, incident, step);
    }
    let is_linked = startup.load(incident.scenario(&incident.settings_at(0))) == Ok(true);
    let player = LessonPlayer::for_replay(Arc::new(incident));
    use_exchange().ready(move || player.send(Navigation::Adopt(None)));
    if is_linked {
        player.send(Navigation::Adopt(None));
    } else {
        player.send(DialInput::Choose(0));
    }
    player
}

fn replay(player: LessonPlayer) -> View {
    let incident = player.lesson();
    let Some(step) = incident.steps.first() else { return ().into_view() };
    let explanation = StoredValue::new(step.explanation.clone());
    let is_fixed = Memo::new(move |_| player.dial(DialState::value).is_some_and(|value| value > 0));
    let sources = incident.sources.iter().map(|source| view! { <li>{source_link(source)}</li> });
    let pager = Pager::provide(player);
    let text = view! {
        {language_notice(player).map(|notice| view! { <p class="lesson-quiet">{notice}</p> })}
        <h1 class="lesson-step-title" tabindex="-1">{incident.title.clone()}</h1>
        <p class="lesson-quiet">{incident.hook.clone()}</p>
        <div class="lesson-prose">{blocks(&step.prose)}</div>
        {step.dial.as_ref().map(|dial| variant_buttons(player, dial))}
        {move || is_fixed.get().then(|| explanation.with_value(|text| view! { <div class="lesson-why lesson-prose">{blocks(text)}</div> }))}
        <ul class="incident-sources">{sources.collect_view()}{lesson_links(&incident)}</ul>
    };
    let main_button = move || {
        let label = pager.intro_action()?;
        Some(
            view! { <button type="button" id="go" class="go" on:click=move |_| pager.leave_intro()>{label}</button> },
        )
    };
    pager.pane(tr!("Incident"), text, view! { <div class="lesson-foot">{pager.buttons()}{main_button}</div> })
}

/// Renders the buttons for the original run and for each possible fix.
fn variant_buttons(player: LessonPlayer, dial: &Dial) -> View {
    let button = |(index, name): (usize, String)| {
        let chosen = move || player.dial(DialState::value) == Some(index);
        let is_original = index == 0;
        view! {
            <button
                type="button" class="answer" class:mine=chosen aria-pressed=move || chosen().to_string()
                class:right=move || player.dial(|dial| dial.mark(index)) == Some(true)
                class:wrong=move || player.dial(|dial| dial.mark(index)) == Some(false)
                on:click=move |_| player.send(DialInput::Choose(index))
            >
                {name}
            </button>
            <ChoiceFeedback player index is_original/>
        }
    };
    let mut buttons = dial.values.iter().map(|value| value.label.clone()).enumerate().map(button);
    let original = buttons.next();
    view! {
        <div class="answers" class:many=are_many(dial.values.len()) role="group" aria-label=tr!("The run")>
            {original}
            <p class="question">{dial.label.clone()}</p>
            {buttons.collect_view()}
        </div>
    }
}
