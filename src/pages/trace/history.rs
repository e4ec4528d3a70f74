//! A history of clients, judged as `faultline history` does.

use faultline_check::by_hand::puzzle;
use faultline_check::history::{History, HistoryError, Operation};
use faultline_check::isolation::{Objects, Transactions};
use faultline_check::least::least;
use faultline_check::linear::{Check, Disorder, Order, OrderVerdict};
use faultline_check::spec::Word;

use super::PageState;
use super::intervals::Intervals;
use crate::history::in_order;
use crate::ui::*;

/// How many possibilities are looked at before the page gets its turn.
const PORTION: u32 = 20_000;
/// How many operations of an order are listed.
const MAX_LISTED: usize = 500;
/// How many can be put into an order by hand.
const MAX_BY_HAND: usize = 12;

/// What the judge says.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Judged {
    /// Whether there is an order; `None` if that could not be found out.
    holds: Option<bool>,
    /// "Linearizable", "Not serializable".
    verdict: String,
    /// Why, in a sentence.
    why: String,
    /// What shows it, a line each.
    shows: Vec<String>,
    /// The operations as they lie in time, unless all of them are there to be ordered.
    intervals: Intervals,
    /// The order that was found.
    order: Vec<String>,
    /// What can be put into an order by hand: all of a small history, or the least part that has none.
    by_hand: Option<History>,
}

/// A history that is being judged.
pub enum Judging {
    Done(Box<Judged>),
    /// What was judged before, if this is tried with what may have been there at first.
    Operations(Box<Check>, Option<Box<Judged>>),
}

impl Judging {
    /// Begins to judge a history. The error is a sentence.
    pub fn new(text: &str) -> Result<Judging, String> {
        let sentence =
            |error: HistoryError| capital(&format!("{}.", error.to_string().trim_end_matches('.')));
        let history = match History::parse(text) {
            Ok(history) => history,
            Err(_) if text.contains(":txn") => {
                return transactions(text).map(|judged| Judging::Done(Box::new(judged))).map_err(sentence);
            }
            Err(error) => return Err(sentence(error)),
        };
        let model = history.model();
        let check = Check::new(history, model, Order::Linearizable, Check::BYTES).map_err(sentence)?;
        Ok(Judging::Operations(Box::new(check), None))
    }

    /// Goes on for a moment; what the judge says once it is known.
    pub fn go(&mut self) -> Option<Judged> {
        match self {
            Judging::Done(judged) => Some(std::mem::take(&mut **judged)),
            Judging::Operations(check, before) => {
                let verdict = check.run_for(PORTION)?.clone();
                let now = judged(check, &verdict);
                match (before.take(), unwritten(&verdict)) {
                    (Some(before), _) if now.holds != Some(true) => Some(*before),
                    // What nobody wrote may have been there at first: with it all may be well.
                    (None, Some(value)) => {
                        let history = check.history().clone().starting_with(Some(value.clone()));
                        let model = history.model();
                        let check = Check::new(history, model, Order::Linearizable, Check::BYTES);
                        let Ok(check) = check else { return Some(now) };
                        *self = Judging::Operations(Box::new(check), Some(Box::new(now)));
                        None
                    }
                    _ => Some(now),
                }
            }
        }
    }
}

fn capital(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map_or_else(String::new, |first| first.to_uppercase().chain(letters).collect())
}

fn transactions(text: &str) -> Result<Judged, HistoryError> {
    let read = Transactions::parse(text, Objects::ListAppend);
    let read = read.or_else(|error| Transactions::parse(text, Objects::RwRegister).map_err(|_| error))?;
    let anomaly = read.judge(true)?;
    let Some(anomaly) = anomaly else {
        let why = format!("{} transactions could have come one after the other.", read.count());
        return Ok(Judged {
            holds: Some(true),
            verdict: "Strictly serializable".to_owned(),
            why,
            ..Judged::default()
        });
    };
    let named = (1..).zip(&anomaly.transactions).map(|(nth, transaction)| format!("T{nth}: {transaction}"));
    Ok(Judged {
        holds: Some(false),
        verdict: if anomaly.only_in_real_time {
            "Serializable, but not in real time"
        } else {
            "Not serializable"
        }
        .to_owned(),
        why: format!("{}: {}.", anomaly.name, anomaly.meaning),
        shows: named.chain(anomaly.because.iter().cloned()).collect(),
        ..Judged::default()
    })
}

fn judged(check: &Check, verdict: &OrderVerdict) -> Judged {
    let history = check.history();
    let (holds, word) = match verdict {
        OrderVerdict::Holds { .. } => (Some(true), "Linearizable"),
        OrderVerdict::Undecided { .. } => (None, "Undecided"),
        OrderVerdict::Broken(_) => (Some(false), "Not linearizable"),
    };
    let all = history.operations();
    let fits = |part: &History| (1..=MAX_BY_HAND).contains(&part.operations().len());
    let one_key = all.iter().all(|operation| operation.call.key == all[0].call.key);
    let whole = puzzle(history).ok().filter(|part| one_key && fits(part));
    let (shows, order, part) = match verdict {
        OrderVerdict::Broken(disorder) => match least(history, history.model(), disorder).filter(fits) {
            Some(part) => (part.operations().iter().map(|it| line(&part, it)).collect(), vec![], Some(part)),
            None => (evidence(history, disorder), vec![], None),
        },
        OrderVerdict::Holds { order } => {
            (vec![], order.iter().take(MAX_LISTED).map(|&place| all[place].describe()).collect(), None)
        }
        OrderVerdict::Undecided { .. } => (vec![], vec![], None),
    };
    let blamed = if let OrderVerdict::Broken(disorder) = verdict { disorder.blamed } else { None };
    let all_by_hand = whole.as_ref().is_some_and(|whole| whole.operations().len() > 1);
    Judged {
        holds,
        intervals: if all_by_hand { Intervals::default() } else { Intervals::of(history, blamed) },
        verdict: match history.initial() {
            Some(initial) => format!("{word}, if it held {initial} at first"),
            None => word.to_owned(),
        },
        why: capital(&format!("{}.", check.sentence().unwrap_or_default())),
        shows,
        order,
        by_hand: whole.or(part).filter(|it| it.operations().len() > 1).and_then(with_names),
    }
}

/// What was seen although nobody had written it.
fn unwritten(verdict: &OrderVerdict) -> Option<&Word> {
    match verdict {
        OrderVerdict::Broken(disorder) => disorder.unwritten.as_ref(),
        _ => None,
    }
}

/// The operations that show it, the one to blame first.
fn evidence(history: &History, disorder: &Disorder) -> Vec<String> {
    let others = disorder.concerned.iter().filter(|place| Some(**place) != disorder.blamed);
    let places = disorder.blamed.iter().chain(others);
    places.map(|&place| line(history, &history.operations()[place])).collect()
}

/// An operation with the lines on which it stands.
pub(super) fn line(history: &History, operation: &Operation) -> String {
    let asked = history.line(operation.invoked).unwrap_or_default();
    let answered = operation.returned.and_then(|event| history.line(event)).unwrap_or(asked);
    let lines =
        if answered == asked { format!("Line {asked}") } else { format!("Lines {asked}–{answered}") };
    format!("{lines}, {}", operation.describe())
}

/// Processes have numbers, which alone say little.
fn with_names(history: History) -> Option<History> {
    let mut operations = history.operations().to_vec();
    for operation in &mut operations {
        if operation.process.bytes().all(|letter| letter.is_ascii_digit()) {
            operation.process = format!("Process {}", operation.process).into();
        }
    }
    Some(History::new(operations).ok()?.starting_with(history.initial().cloned()))
}

fn folded(summary: &'static str, lines: &[String]) -> Option<View> {
    let items = lines.iter().map(|line| view! { <li>{line.clone()}</li> }).collect_view();
    (!lines.is_empty()).then(|| view! { <details><summary>{summary}</summary><ol>{items}</ol></details> })
}

/// What the judge says, and the operations as intervals.
pub fn view(page: PageState, judged: &Judged) -> View {
    let Judged { holds, verdict, why, shows, intervals, order, by_hand } = judged;
    let (class, sign) = match holds {
        Some(true) => ("verdict holds", "✓"),
        Some(false) => ("verdict broken", "✕"),
        None => ("verdict not-yet", "○"),
    };
    let shows = shows.iter().map(|line| view! { <li>{line.clone()}</li> }).collect_view();
    view! {
        <div class="brought-said" role="status">
            <h2 class=class><span class="sign" aria-hidden="true">{sign}</span>" "{verdict.clone()}</h2>
            // What stands between backticks is an operation.
            <p>{why.split('`').enumerate().map(|(place, part)| match place % 2 {
                1 => view! { <code>{part.to_owned()}</code> },
                _ => part.to_owned().into_view(),
            }).collect_view()}</p>
            <ul class="places">{shows}</ul>
            {folded("The order that explains every answer", order)}
        </div>
        {intervals.view()}
        {by_hand.clone().map(|history| view! {
            <section class="brought-order">
                <h2>"Put them into an order"</h2>
                <p>"Drag each point to the moment at which it took effect."</p>
                {in_order(page.session, history)}
            </section>
        })}
    }
}
