//! A history that is put into an order by hand. Each operation has a point somewhere between its beginning and its end;
//! below stands what one single copy would hold, and the first answer that does not fit is named at once.
//!
//! A point is dragged, or moved past the next one by the arrow keys. Any history can be shown so.

use faultline_check::by_hand::{
    all_unexplained, clash, deed, held, middles, order_of, puzzle, unexplained, who_did, why_not,
};
use faultline_check::history::{History, Operation};
use faultline_check::least::contradiction;
use faultline_check::spec::Model;
use leptos::ev::{KeyboardEvent, PointerEvent};
use wasm_bindgen::JsCast;

use crate::session::{Session, use_session};
use crate::ui::*;

/// How near a point can come to the ends of its operation, in events.
const EDGE: f64 = 0.06;

/// What has come of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    Open,
    /// It was said that no order explains it, and one does.
    Hasty,
    /// The order explains every answer.
    Explained,
    /// It was said that no order explains it, and none does.
    Impossible,
}

/// The history of the run on stage; tells the session once it is settled.
#[component]
pub fn RunInOrder() -> impl IntoView {
    let session = use_session();
    let history = Memo::new(move |_| {
        session.story();
        let operations = untrack(|| session.look(|timeline| timeline.world().history()))?;
        puzzle(&History::of_run(&operations).ok()?).ok()
    });
    let done = Callback::new(move |()| session.ordered.update(|count| *count += 1));
    move || {
        history.get().map(|history| Board::new(session, history, done).view()).unwrap_or_else(|| {
            view! { <p class="nothing">"Nobody has asked for anything yet."</p> }
        })
    }
}

/// A history that somebody brought.
pub fn given(session: Session, history: History) -> View {
    Board::new(session, history, Callback::new(|()| ())).view()
}

/// The operations with their points.
#[derive(Clone, Copy)]
struct Board {
    session: Session,
    history: StoredValue<History>,
    model: Model,
    /// Where each operation's point stands, by the numbers of events.
    points: RwSignal<Vec<f64>>,
    order: Memo<Vec<usize>>,
    verdict: RwSignal<Verdict>,
    /// Those that contradict each other, once nobody can order them.
    guilty: RwSignal<Vec<usize>>,
    /// Whose point a pointer has taken hold of.
    held: RwSignal<Option<usize>>,
    /// Whether any point has been moved.
    moved: RwSignal<bool>,
    done: Callback<()>,
}

impl Board {
    fn new(session: Session, history: History, done: Callback<()>) -> Board {
        let model = history.model();
        let points = RwSignal::new(middles(&history));
        Board {
            session,
            history: StoredValue::new(history),
            model,
            points,
            order: Memo::new(move |_| points.with(|points| order_of(points))),
            verdict: RwSignal::new(Verdict::Open),
            guilty: RwSignal::new(vec![]),
            held: RwSignal::new(None),
            moved: RwSignal::new(false),
            done,
        }
    }

    fn all<T>(self, read: impl FnOnce(&[Operation]) -> T) -> T {
        self.history.with_value(|history| read(history.operations()))
    }

    /// The first event, and how many there are.
    fn span(self) -> (f64, f64) {
        self.history.with_value(|history| {
            let first = history.operations().first().map_or(1, |first| first.invoked);
            (f64::from(first), f64::from(history.events() + 1 - first))
        })
    }

    /// Between which events an operation was under way.
    fn ends(self, place: usize) -> (f64, f64) {
        let last = self.history.with_value(History::events) + 1;
        self.all(|all| (f64::from(all[place].invoked), f64::from(all[place].returned.unwrap_or(last))))
    }

    /// A moment as a share of the whole line of time, in per cent.
    fn share(self, at: f64) -> f64 {
        let (first, length) = self.span();
        (at - first) / length * 100.0
    }

    /// What the order as it is does not explain: which operation, and why.
    fn wrong(self) -> Option<(usize, String)> {
        let order = self.order.get();
        self.history.with_value(|history| {
            let wrong = unexplained(history, self.model, &order)?;
            Some((wrong.operation, wrong.sentence(history)))
        })
    }

    /// The verdict, in one sentence.
    fn told(self) -> String {
        match (self.verdict.get(), self.wrong()) {
            (Verdict::Impossible, _) => {
                self.history.with_value(|history| self.guilty.with(|guilty| why_not(history, guilty)))
            }
            (Verdict::Hasty, _) => "There is one. Try a red dot further left, or further right.".to_owned(),
            (_, Some((_, why))) => why,
            (_, None) => "This order explains every answer.".to_owned(),
        }
    }

    fn put(self, place: usize, at: f64) {
        let (from, until) = self.ends(place);
        let before = self.order.get_untracked();
        self.moved.set(true);
        self.points.update(|points| points[place] = at.clamp(from + EDGE, until - EDGE));
        if self.verdict.get_untracked() == Verdict::Hasty {
            self.verdict.set(Verdict::Open);
        }
        if self.order.get_untracked() != before {
            self.session.announce(untrack(|| self.told()));
        }
    }

    /// The learner has let go: whether the order is right counts now.
    fn settle(self) {
        self.held.set(None);
        if self.verdict.get_untracked() == Verdict::Open && untrack(|| self.wrong()).is_none() {
            self.verdict.set(Verdict::Explained);
            self.done.run(());
        }
    }

    /// Says that there is no order.
    fn give_up(self) {
        let least = self.history.with_value(|history| {
            let least = contradiction(history, self.model)?;
            Some(clash(history, &least).map_or(least, Vec::from))
        });
        self.verdict.set(if least.is_some() { Verdict::Impossible } else { Verdict::Hasty });
        self.guilty.set(least.unwrap_or_default());
        self.session.announce(untrack(|| self.told()));
        if self.verdict.get_untracked() == Verdict::Impossible {
            self.done.run(());
        }
    }

    /// The point goes where the pointer is.
    fn follow(self, place: usize, event: &PointerEvent) {
        let bar = event.current_target().and_then(|it| it.dyn_into::<web_sys::Element>().ok());
        let Some(edges) = bar.map(|bar| bar.get_bounding_client_rect()) else { return };
        let (from, until) = self.ends(place);
        let share = (f64::from(event.client_x()) - edges.left()) / edges.width().max(1.0);
        self.put(place, from + share * (until - from));
    }

    /// By one place in the order, as far as the operation allows it.
    fn step(self, place: usize, on: bool) {
        let (from, until) = self.ends(place);
        let here = self.points.with_untracked(|points| points[place]);
        let order = self.order.get_untracked();
        let at = order.iter().position(|other| *other == place).unwrap_or(0);
        let point = |at: Option<usize>| {
            at.and_then(|at| order.get(at)).map(|other| self.points.with_untracked(|points| points[*other]))
        };
        let (next, after) = match on {
            true => (point(Some(at + 1)), point(Some(at + 2)).unwrap_or(until).min(until)),
            false => (point(at.checked_sub(1)), point(at.checked_sub(2)).unwrap_or(from).max(from)),
        };
        match next.filter(|next| from < *next && *next < until) {
            Some(next) => self.put(place, (next + after) / 2.0),
            None => self.put(place, if on { here.max(until - EDGE) } else { here.min(from + EDGE) }),
        }
        self.settle();
    }

    fn view(self) -> View {
        let processes = self.all(|all| {
            let mut names: Vec<_> = vec![];
            all.iter().for_each(|it| {
                if !names.contains(&it.process) {
                    names.push(it.process.clone())
                }
            });
            names
        });
        let rows = processes.len();
        let row = |(row, name): (usize, &faultline_check::spec::Word)| {
            let own = self
                .all(|all| (0..all.len()).filter(|place| all[*place].process == *name).collect::<Vec<_>>());
            let bars = own.into_iter().map(|place| self.bar(place, rows - row)).collect_view();
            view! { <b>{name.to_string()}</b><div class="order-track">{bars}</div> }
        };
        let rows = processes.iter().enumerate().map(row).collect_view();
        let one_key = self.all(|all| all.iter().all(|it| it.call.key == all[0].call.key));
        let right = move || match self.verdict.get() {
            Verdict::Impossible => true,
            Verdict::Hasty => false,
            Verdict::Open | Verdict::Explained => self.wrong().is_none(),
        };
        let settled = move || self.verdict.get() == Verdict::Impossible;
        view! {
            <section class="order" aria-label="Line of time" class:settled=settled class:moved=self.moved>
                <p class="order-key" aria-hidden="true"><i></i><span>"waits for the answer"</span><b>"time →"</b></p>
                <div class="order-rows">
                    {rows}
                    {one_key.then(|| view! { <b>"What is stored"</b><div class="order-track order-one">{move || self.values()}</div> })}
                </div>
                <p class="order-told" class:right=right>{move || self.told()}</p>
                <button type="button" class="answer" class:right=settled disabled=right on:click=move |_| self.give_up()>
                    "No order explains it"
                </button>
            </section>
        }
    }

    /// What a single copy would hold, all along the line.
    fn values(self) -> View {
        let order = self.order.get();
        let (first, length) = self.span();
        let initial = self.history.with_value(|history| history.initial().cloned());
        let after = self.history.with_value(|history| held(history, self.model, &order));
        let mut spans = vec![(first, initial)];
        for (place, value) in order.iter().zip(after) {
            if spans.last().is_some_and(|(_, last)| *last != value) {
                spans.push((self.points.with(|points| points[*place]), value));
            }
        }
        let ends: Vec<f64> = spans.iter().skip(1).map(|(from, _)| *from).chain([first + length]).collect();
        let span = |((from, value), until): ((f64, Option<faultline_check::spec::Word>), f64)| {
            let (left, width) = (self.share(from), self.share(until) - self.share(from));
            let text = value.map_or_else(|| "nothing".to_owned(), |value| value.to_string());
            view! { <span style:left=format!("{left}%") style:width=format!("{width}%")>{text}</span> }
        };
        spans.into_iter().zip(ends).map(span).collect_view()
    }

    /// An operation from its beginning to its end, with its point; `below` is how many lines the point's own goes down.
    fn bar(self, place: usize, below: usize) -> View {
        let (from, until) = self.ends(place);
        let (left, width) = (self.share(from), self.share(until) - self.share(from));
        let (word, name) = self.all(|all| (deed(&all[place]), who_did(&all[place])));
        let at = move || self.points.with(|points| (points[place] - from) / (until - from) * 100.0);
        let rank =
            move || self.order.with(|order| order.iter().position(|other| *other == place).unwrap_or(0) + 1);
        let wrong = move || {
            let all =
                self.history.with_value(|history| all_unexplained(history, self.model, &self.order.get()));
            self.verdict.get() != Verdict::Impossible && all.iter().any(|wrong| wrong.operation == place)
        };
        let (count, unanswered) = self.all(|all| (all.len(), all[place].result().is_none()));
        let press = move |event: PointerEvent| {
            if event.button() == 0 && event.is_primary() {
                let bar = event.current_target().and_then(|it| it.dyn_into::<web_sys::Element>().ok());
                // Without the capture it is dragged only as long as the pointer is over it.
                let _ = bar.map(|bar| bar.set_pointer_capture(event.pointer_id()));
                self.held.set(Some(place));
                self.follow(place, &event);
            }
        };
        let track = move |event: PointerEvent| {
            if self.held.get_untracked() == Some(place) {
                self.follow(place, &event);
            }
        };
        let key = move |event: KeyboardEvent| {
            match event.key().as_str() {
                "ArrowRight" | "ArrowUp" => self.step(place, true),
                "ArrowLeft" | "ArrowDown" => self.step(place, false),
                _ => return,
            }
            event.prevent_default();
            event.stop_propagation();
        };
        view! {
            <div
                class="order-bar" class:unanswered=unanswered class:wrong=wrong class:held=move || self.held.get() == Some(place)
                class:guilty=move || self.guilty.with(|guilty| guilty.contains(&place))
                style:left=format!("{left}%") style:width=format!("{width}%")
                on:pointerdown=press on:pointermove=track on:pointerup=move |_| self.settle()
                on:pointercancel=move |_| self.held.set(None)
            >
                <span class="order-word" style:--at=move || format!("{}%", at())>{word}</span>
                <button
                    type="button" role="slider" class="order-point" aria-label=name aria-valuemin="1" aria-valuemax=count
                    aria-valuenow=rank aria-valuetext=move || format!("number {} of {count}", rank())
                    style:left=move || format!("{}%", at()) style:--below=below.to_string() on:keydown=key
                >
                    {rank}
                </button>
            </div>
        }
    }
}
