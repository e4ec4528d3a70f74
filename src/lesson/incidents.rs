//! The incident replays: a list with one open entry, whose run can be replayed with possible fixes.

use std::rc::Rc;
use std::sync::Arc;

use faultline_lessons::player::{Input, Player};
use faultline_lessons::{Dial, Lesson, LessonPart, Source, find_lesson};
use leptos::ev;

use super::goals::AttemptFeedback;
use super::player::LessonPlayer;
use super::prose::blocks;
use super::{fetch_code, read_json};
use crate::exchange::use_exchange;
use crate::prerender;
use crate::session::{Session, SessionError, use_session};
use crate::ui::*;

/// The state of the incidents page.
#[derive(Clone, Copy)]
struct Incidents {
    player: LessonPlayer,
    all: StoredValue<Rc<Vec<Lesson>>>,
    /// The index of the open incident.
    open: RwSignal<usize>,
}

/// The pane for the incidents page.
#[component]
pub fn IncidentsPane() -> impl IntoView {
    let session = use_session();
    let loaded = RwSignal::new(None::<Result<Incidents, String>>);
    let owner = Owner::current().unwrap_or_default();
    leptos::task::spawn_local(async move {
        let fetched = fetch(session).await;
        loaded.set(Some(owner.with(|| fetched.and_then(|all| Incidents::new(session, all)))));
        prerender::hand_over();
    });
    move || match loaded.get() {
        None => super::waiting(tr!("Incident replays")).into_view(),
        Some(Err(error)) => view! {
            <section class="lesson" aria-label=tr!("Incidents")><div class="lesson-page">
                <h1>{tr!("Incident replays")}</h1>
                <p role="alert">{tr!("The incidents could not be loaded: {reason}. Reload the page.", reason = error)}</p>
            </div></section>
        },
        Some(Ok(incidents)) => incidents.view(),
    }
}

async fn fetch(session: Session) -> Result<Vec<Lesson>, String> {
    let all: Vec<Lesson> = read_json("incidents/incidents.json").await?;
    for incident in &all {
        fetch_code(incident, LessonPart::All).await?;
    }
    let first = all.first().map(|first| first.protocol.clone()).unwrap_or_default();
    session.fetch_protocols(&first).await.map_err(|SessionError(error)| error)?;
    Ok(all)
}

impl Incidents {
    /// Opens the linked run, or else the incident that the URL names, or else the first.
    fn new(session: Session, all: Vec<Lesson>) -> Result<Incidents, String> {
        let linked_index = find_by_hash(&all, &window().location().hash().unwrap_or_default());
        let first = all.get(linked_index.unwrap_or(0)).ok_or(tr!("there are none"))?;
        let linked = session.load_initial(first.scenario(&first.settings_at(0)));
        let incidents = Incidents {
            player: LessonPlayer::for_incidents(session, Arc::new(first.clone())),
            all: StoredValue::new(Rc::new(all)),
            open: RwSignal::new(linked_index.unwrap_or(0)),
        };
        use_exchange().ready(move || incidents.adopt_run());
        if linked == Ok(true) {
            incidents.adopt_run();
        } else {
            incidents.player.send(Input::Choose(0));
        }
        if linked_index.is_some() {
            scroll_to_open();
        }
        on_window(ev::hashchange, move |_| {
            let hash = window().location().hash().unwrap_or_default();
            // Going back to a URL without a fragment reopens the first incident.
            let linked_index = if hash.is_empty() {
                Some(0)
            } else {
                incidents.all.with_value(|all| find_by_hash(all, &hash))
            };
            if let Some(index) = linked_index.filter(|index| *index != incidents.open.get_untracked()) {
                incidents.open(index);
            }
        });
        Ok(incidents)
    }

    fn select(self, index: usize) {
        self.open.set(index);
        if let Some(incident) = self.all.with_value(|all| all.get(index).cloned()) {
            self.player.set_lesson(incident);
        }
    }

    /// Opens the incident that a linked or imported run belongs to, and leaves the run as it is.
    fn adopt_run(self) {
        let slug = untrack(|| self.player.session().scenario()).and_then(|scenario| scenario.lesson);
        let index = self.all.with_value(|all| all.iter().position(|it| Some(&it.slug) == slug.as_ref()));
        self.select(index.unwrap_or(0));
        self.player.send(Input::Adopt(None));
    }

    fn open(self, index: usize) {
        self.select(index);
        self.player.send(Input::Choose(0));
        scroll_to_open();
    }

    fn view(self) -> View {
        let all = self.all.get_value();
        let items = all.iter().enumerate().map(|(index, incident)| self.item(index, incident)).collect_view();
        view! {
            <section class="lesson" aria-label=tr!("Incidents")>
                <div class="lesson-page">
                    <h1 class="sr">{tr!("Incident replays")}</h1>
                    <p class="lesson-quiet incidents-about">{tr!("{count} incidents. Each is the protocol itself at work, in a simulated network.", count = all.len())}</p>
                    {crate::language::active().map(|_| view! { <p class="lesson-quiet incidents-about">{tr!("The incidents are only available in English.")}</p> })}
                    <ol class="incidents" role="list">{items}</ol>
                </div>
            </section>
        }
    }

    fn item(self, index: usize, incident: &Lesson) -> View {
        let (title, hook) = (incident.title.clone(), incident.hook.clone());
        let is_open = Memo::new(move |_| self.open.get() == index);
        let slug = incident.slug.clone();
        let choose = move |_| {
            self.open(index);
            let _ = window().location().set_hash(&slug);
        };
        let incident = StoredValue::new(incident.clone());
        view! {
            <li class="incident" class:open=is_open>
                <h2>
                    <button type="button" aria-expanded=move || is_open.get().to_string() on:click=choose>
                        <span>{title}</span><small>{hook}</small>
                    </button>
                </h2>
                {move || is_open.get().then(|| incident.with_value(|incident| self.body(incident)))}
            </li>
        }
    }

    fn body(self, incident: &Lesson) -> View {
        let Some(step) = incident.steps.first() else { return ().into_view() };
        let explanation = StoredValue::new(step.explanation.clone());
        let is_fixed =
            Memo::new(move |_| self.player.read(Player::dial_value).is_some_and(|value| value > 0));
        let lesson = incident.prerequisites.first().and_then(|slug| find_lesson(slug)).map(|(_, lesson)| {
            view! { <li>{tr!("Lesson:")}" "<a href=format!("lesson/{}/", lesson.slug)>{translate(lesson.title)}</a></li> }
        });
        view! {
            <div class="lesson-prose">{blocks(&step.prose)}</div>
            {step.dial.as_ref().map(|dial| self.variant_buttons(dial))}
            {move || is_fixed.get().then(|| explanation.with_value(|text| view! { <div class="lesson-why lesson-prose">{blocks(text)}</div> }))}
            <ul class="incident-sources">{incident.sources.iter().map(source).collect_view()}{lesson}</ul>
        }
    }

    /// The buttons for the original run and for each possible fix.
    fn variant_buttons(self, dial: &Dial) -> View {
        let value = |(index, name): (usize, String)| {
            let chosen = move || self.player.read(Player::dial_value) == Some(index);
            view! {
                <button
                    type="button" class="answer" class:mine=chosen aria-pressed=move || chosen().to_string()
                    class:right=move || self.player.read(|it| it.dial_result(index)) == Some(true)
                    class:wrong=move || self.player.read(|it| it.dial_result(index)) == Some(false)
                    on:click=move |_| self.player.send(Input::Choose(index))
                >
                    {name}
                </button>
            }
        };
        let (dial_for_feedback, player) = (dial.clone(), self.player);
        let has_feedback = Memo::new(move |_| {
            player
                .read(Player::dial_value)
                .is_some_and(|value| dial_for_feedback.feedback_for(value).is_some())
        });
        let mut values = dial.values.iter().map(|value| value.knob.clone()).enumerate().map(value);
        let original = values.next();
        view! {
            <div class="answers" role="group" aria-label=tr!("The run")>
                {original}
                {move || has_feedback.get().then(|| view! { <AttemptFeedback player/> })}
                <p class="question">{dial.label.clone()}</p>
                {values.collect_view()}
            </div>
        }
    }
}

fn scroll_to_open() {
    request_animation_frame(|| {
        let open = document().query_selector(".incident.open").ok().flatten();
        if let Some(open) = open {
            open.scroll_into_view();
        }
    });
}

/// Returns the index of the incident that a URL fragment names.
fn find_by_hash(all: &[Lesson], hash: &str) -> Option<usize> {
    let slug = hash.strip_prefix('#')?;
    all.iter().position(|incident| incident.slug == slug)
}

fn source(source: &Source) -> View {
    let Source { citation, section, .. } = source;
    match section.starts_with("https://") {
        true => {
            view! { <li><a href=section.clone() target="_blank" rel="noopener">{citation.clone()}</a></li> }
        }
        false => view! { <li>{format!("{citation}, {section}")}</li> },
    }
}
