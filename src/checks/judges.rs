//! Judges that know no protocol: of what the clients saw, and of what the nodes testified. Which of them
//! there are, the run decides: what clients can ask, and what handlers say.

use faultline_check::history::History;
use faultline_check::registry::{Judgement, judge_clients};
use faultline_check::run::Record;
use faultline_sim::{AnnotationRecord, Operation, Timeline};

use super::clients::{order, picture};
use super::evidence::{Evidence, Violation, use_evidence};
use super::probe::probed;
use crate::session::{Session, use_session};
use crate::ui::*;

/// Longer histories are judged on the command line.
const MAX: usize = 120;

/// Everything that is drawn.
#[derive(Clone, Debug, Default, PartialEq)]
struct JudgedHistory {
    operations: Vec<Operation>,
    /// What the clients saw, if their operations read and write.
    history: Option<History>,
    verdicts: Vec<Judgement>,
}

/// The panel's part; nothing for a run of which no judge could say anything.
#[component]
pub fn Judges() -> impl IntoView {
    let (session, evidence) = (use_session(), use_evidence());
    let chosen = RwSignal::new(None::<&'static str>);
    // While time runs nobody could read it.
    let seen = Memo::new(move |before: Option<&JudgedHistory>| match before {
        Some(before) if session.playing.get() => before.clone(),
        _ => session.look(judge).unwrap_or_default(),
    });
    let probe = probed(session);
    move || {
        let JudgedHistory { operations, history, mut verdicts } = seen.get();
        verdicts.extend(probe.get());
        if verdicts.is_empty() {
            return ().into_view();
        }
        let first = verdicts.iter().position(|verdict| verdict.holds == Some(false)).unwrap_or(0);
        let named = |name| verdicts.iter().position(|verdict| verdict.name == name);
        let at = chosen.get().and_then(named).unwrap_or(first);
        let items = verdicts
            .iter()
            .enumerate()
            .map(|(place, verdict)| row(verdict, place == at, chosen))
            .collect_view();
        let shown = &verdicts[at];
        view! {
            <section class="check-part" aria-labelledby="judges-heading">
                <h2 id="judges-heading">"What judges say of this run"</h2>
                <ul class="checks client-verdicts" role="list">{items}</ul>
                <p class="found-asked judged" role="status">{said(shown)}{since(session, shown, &operations)}</p>
                {(1..=MAX).contains(&operations.len()).then(|| picture(session, &operations, shown))}
                {history.map(|history| order(&history, shown))}
                {pieces(session, evidence, shown, &operations)}
            </section>
        }
    }
}

fn judge(timeline: &Timeline) -> JudgedHistory {
    let operations = timeline.world().history();
    let annotations: Vec<AnnotationRecord> = timeline.annotations().cloned().collect();
    let record = Record {
        cast: timeline.world().cast(),
        operations: &operations,
        events: &timeline.events()[..timeline.cursor() as usize],
        annotations: &annotations,
        now: timeline.world().now(),
    };
    let few = (1..=MAX).contains(&operations.len());
    let history = few.then(|| History::of_run(&operations).ok()).flatten();
    let mut verdicts = history.as_ref().map(judge_clients).unwrap_or_default();
    verdicts.extend(record.judge());
    JudgedHistory { operations, history, verdicts }
}

fn row(verdict: &Judgement, pressed: bool, chosen: RwSignal<Option<&'static str>>) -> View {
    let (class, sign, word) = match verdict.holds {
        Some(true) => ("verdict holds", "✓", "holds: "),
        Some(false) => ("verdict broken", "✕", "is violated: "),
        None => ("verdict not-yet", "○", "undecided: "),
    };
    let name = verdict.name;
    view! {
        <li class=class>
            <span class="sign" aria-hidden="true">{sign}</span>
            <button type="button" class="link verdict-text" aria-pressed=pressed.to_string() on:click=move |_| chosen.set(Some(name))>
                <span class="sr">{word}</span>
                {name}
            </button>
        </li>
    }
}

/// Its sentence; what stands between backticks is an operation or an answer.
fn said(verdict: &Judgement) -> View {
    let Judgement { name, why, .. } = verdict;
    let why = if why.is_empty() { "nothing contradicts it" } else { why };
    let text = format!("{name}: {why}.");
    let piece = |(place, piece): (usize, &str)| match place % 2 {
        1 => view! { <code>{piece.to_owned()}</code> },
        _ => piece.to_owned().into_view(),
    };
    text.split('`').enumerate().map(piece).collect_view()
}

/// The event with which it broke.
fn broke(verdict: &Judgement, operations: &[Operation]) -> Option<u32> {
    let answered = verdict.last.and_then(|place| operations.get(place)?.returned_event);
    verdict.events.last().copied().or(answered).filter(|_| verdict.holds == Some(false))
}

/// Since when it stands as it does: what stays broken once it is has held since the start until then.
fn since(session: Session, verdict: &Judgement, operations: &[Operation]) -> View {
    if let Some(event) = broke(verdict, operations) {
        let go = move |_| session.seek(event);
        return view! { " So since " <button type="button" class="link" on:click=go>{format!("event {event}")}</button>"." };
    }
    let from_the_start = verdict.holds == Some(true) && verdict.stays_broken();
    from_the_start.then_some(" So since the start.").into_view()
}

/// What shows it, to go to.
fn pieces(session: Session, evidence: Evidence, verdict: &Judgement, operations: &[Operation]) -> View {
    let broken = verdict.holds == Some(false);
    let violation = |timeline: &Timeline| Violation::of_judgement(timeline, verdict, operations);
    let violation = broken.then(|| untrack(|| session.look(violation))).flatten();
    violation
        .filter(|violation| !violation.pieces.is_empty())
        .map(|violation| evidence.list(violation))
        .into_view()
}
