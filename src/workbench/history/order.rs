//! An exercise in which the learner linearizes a history manually.
//!
//! Each operation has a linearization point between its invocation and its response, which can be dragged or
//! moved with the arrow keys. The view shows the value that a single copy would hold under that order, and
//! reports the first response that the order fails to explain.

use faultline_check::history::{History, Operation};
use faultline_check::manual_order::{
    conflicting_pair, default_points, describe_action, describe_operation, explain_conflict, first_mismatch,
    mismatches, order_by_points, simplify, values_after,
};
use faultline_check::minimize::minimal_conflict;
use faultline_check::spec::Model;
use faultline_chunk::chunk;
use faultline_model::Hue;
use faultline_player::activity::linearization_points;
use faultline_scene::{Face, art};
use leptos::ev::{KeyboardEvent, PointerEvent};
use wasm_bindgen::JsCast;

use crate::session::{StageSetup, use_controller, use_run, use_stage_setup};
use crate::ui::widgets::{hue_attr, when_fetched};
use crate::ui::*;

/// The minimum distance between a point and the ends of its operation, in events.
const POINT_MARGIN: f64 = 0.06;
const PORTRAIT_PX: u32 = 56;

chunk! { present: fn load_solver() -> fn(&History) -> Option<Vec<f64>> { linearization_points } }
chunk! { conflicts: fn load_checker() -> fn(&History, Model) -> Option<Vec<usize>> { find_conflict } }

/// Returns the fewest operations that contradict each other, or `None` if the history is linearizable.
fn find_conflict(history: &History, model: Model) -> Option<Vec<usize>> {
    let minimal = minimal_conflict(history, model)?;
    Some(conflicting_pair(history, &minimal).map_or(minimal, Vec::from))
}

/// The learner's progress on the exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Progress {
    Unsolved,
    /// The learner claimed that no valid order exists, but one does.
    WrongClaim,
    /// The learner found an order that explains every response.
    Explained,
    /// The learner correctly claimed that no valid order exists.
    Impossible,
}

/// The exercise for the current run's history. Tells the lesson when it is solved.
#[component]
pub fn OrderingExercise() -> impl IntoView {
    let (run, controller) = (use_run(), use_controller());
    let history = Memo::new(move |_| {
        run.events_revision();
        let operations = untrack(|| run.with_timeline(|timeline| timeline.world().history()))?;
        simplify(&History::from_run(&operations).ok()?).ok()
    });
    let on_solved = Callback::new(move |()| _ = controller.send(faultline_player::Input::Ordered));
    move || {
        history.get().map(|history| Exercise::new(history, on_solved).with_solution().view()).unwrap_or_else(
            || {
                view! { <p class="empty-state">{tr!("No client requests yet.")}</p> }
            },
        )
    }
}

/// Renders the exercise for an imported history.
pub fn for_history(history: History) -> View {
    Exercise::new(history, Callback::new(|()| ())).view()
}

/// The state of the exercise.
#[derive(Clone, Copy)]
struct Exercise {
    setup: StageSetup,
    history: StoredValue<History>,
    model: Model,
    /// The linearization point of each operation, as a fractional event number.
    points: RwSignal<Vec<f64>>,
    order: Memo<Vec<usize>>,
    progress: RwSignal<Progress>,
    /// The operations that contradict each other, once the history is known not to be linearizable.
    conflicting: RwSignal<Vec<usize>>,
    /// The operation whose point is being dragged.
    dragging: RwSignal<Option<usize>>,
    /// Whether any point has been moved.
    moved: RwSignal<bool>,
    on_solved: Callback<()>,
}

impl Exercise {
    fn new(history: History, on_solved: Callback<()>) -> Exercise {
        // Prefetch the checker, so that a claim is answered at once.
        when_fetched(load_checker, drop);
        let model = history.model();
        let points = RwSignal::new(default_points(&history));
        Exercise {
            setup: use_stage_setup(),
            history: StoredValue::new(history),
            model,
            points,
            order: Memo::new(move |_| points.with(|points| order_by_points(points))),
            progress: RwSignal::new(Progress::Unsolved),
            conflicting: RwSignal::new(vec![]),
            dragging: RwSignal::new(None),
            moved: RwSignal::new(false),
            on_solved,
        }
    }

    /// Makes the exercise display its solution while the lesson asks for it, and start over afterward.
    fn with_solution(self) -> Exercise {
        let is_solved = Memo::new(move |_| self.setup.config().solves_ordering);
        effect(move |_| {
            if !is_solved.get() {
                self.points.set(self.history.with_value(default_points));
                self.conflicting.set(vec![]);
                return self.progress.set(Progress::Unsolved);
            }
            when_fetched(load_solver, move |solve| match self.history.with_value(solve) {
                Some(points) => self.points.set(points),
                None => self.claim_impossible(),
            });
        });
        self
    }

    fn with_operations<T>(self, read: impl FnOnce(&[Operation]) -> T) -> T {
        self.history.with_value(|history| read(history.operations()))
    }

    /// Returns the first event number and the length of the time axis, in events.
    fn span(self) -> (f64, f64) {
        self.history.with_value(|history| {
            let first = history.operations().first().map_or(1, |first| first.invoked);
            (f64::from(first), f64::from(history.events() + 1 - first))
        })
    }

    /// Returns the event numbers of an operation's invocation and response.
    fn interval(self, index: usize) -> (f64, f64) {
        let last = self.history.with_value(History::events) + 1;
        self.with_operations(|ops| {
            (f64::from(ops[index].invoked), f64::from(ops[index].returned.unwrap_or(last)))
        })
    }

    /// Converts an event number to a percentage of the time axis.
    fn percent(self, at: f64) -> f64 {
        let (first, length) = self.span();
        (at - first) / length * 100.0
    }

    /// Returns the first operation that the current order fails to explain, with the reason.
    fn first_mismatch(self) -> Option<(usize, String)> {
        let order = self.order.get();
        self.history.with_value(|history| {
            let mismatch = first_mismatch(history, self.model, &order)?;
            Some((mismatch.operation, mismatch.describe(history)))
        })
    }

    /// Returns the feedback message for the current state.
    fn feedback(self) -> String {
        match (self.progress.get(), self.first_mismatch()) {
            (Progress::Impossible, _) => self.history.with_value(|history| {
                self.conflicting.with(|conflicting| explain_conflict(history, conflicting))
            }),
            (Progress::WrongClaim, _) => {
                tr!("A valid order exists. Try moving a red dot left or right.").to_owned()
            }
            (_, Some((_, reason))) => reason,
            (_, None) => tr!("This order explains every response.").to_owned(),
        }
    }

    fn move_point(self, index: usize, position: f64) {
        let (from, until) = self.interval(index);
        let old_order = self.order.get_untracked();
        self.moved.set(true);
        self.points
            .update(|points| points[index] = position.clamp(from + POINT_MARGIN, until - POINT_MARGIN));
        if self.progress.get_untracked() == Progress::WrongClaim {
            self.progress.set(Progress::Unsolved);
        }
        if self.order.get_untracked() != old_order {
            announce(untrack(|| self.feedback()));
        }
    }

    /// Ends a move, and marks the exercise as solved if the order is valid.
    fn finish_move(self) {
        self.dragging.set(None);
        if self.progress.get_untracked() == Progress::Unsolved && untrack(|| self.first_mismatch()).is_none()
        {
            self.progress.set(Progress::Explained);
            self.on_solved.run(());
        }
    }

    /// Checks the learner's claim that no valid order exists.
    fn claim_impossible(self) {
        when_fetched(load_checker, move |find| {
            self.judge_claim(self.history.with_value(|history| find(history, self.model)));
        });
    }

    fn judge_claim(self, conflict: Option<Vec<usize>>) {
        self.progress.set(if conflict.is_some() { Progress::Impossible } else { Progress::WrongClaim });
        self.conflicting.set(conflict.unwrap_or_default());
        announce(untrack(|| self.feedback()));
        if self.progress.get_untracked() == Progress::Impossible {
            self.on_solved.run(());
        }
    }

    /// Moves an operation's point to the pointer.
    fn drag_to(self, index: usize, event: &PointerEvent) {
        let bar = event.current_target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
        let Some(bounds) = bar.map(|bar| bar.get_bounding_client_rect()) else { return };
        let (from, until) = self.interval(index);
        let fraction = (f64::from(event.client_x()) - bounds.left()) / bounds.width().max(1.0);
        self.move_point(index, from + fraction * (until - from));
    }

    /// Moves an operation's point past its neighbor in the order, or as far as its interval allows.
    fn step_point(self, index: usize, forward: bool) {
        let (from, until) = self.interval(index);
        let current = self.points.with_untracked(|points| points[index]);
        let order = self.order.get_untracked();
        let rank = order.iter().position(|other| *other == index).unwrap_or(0);
        let point = |rank: Option<usize>| {
            let other = *order.get(rank?)?;
            Some(self.points.with_untracked(|points| points[other]))
        };
        let (next, after) = match forward {
            true => (point(Some(rank + 1)), point(Some(rank + 2)).unwrap_or(until).min(until)),
            false => (point(rank.checked_sub(1)), point(rank.checked_sub(2)).unwrap_or(from).max(from)),
        };
        match next.filter(|next| from < *next && *next < until) {
            Some(next) => self.move_point(index, (next + after) / 2.0),
            None => self.move_point(
                index,
                if forward { current.max(until - POINT_MARGIN) } else { current.min(from + POINT_MARGIN) },
            ),
        }
        self.finish_move();
    }

    fn view(self) -> View {
        let processes = self.with_operations(|ops| {
            let mut names: Vec<_> = vec![];
            for op in ops {
                if !names.contains(&op.process) {
                    names.push(op.process.clone());
                }
            }
            names
        });
        let row_count = processes.len();
        let row = |(row, name): (usize, &faultline_check::spec::Atom)| {
            let indices = self.with_operations(|ops| {
                (0..ops.len()).filter(|&i| ops[i].process == *name).collect::<Vec<_>>()
            });
            let bars = indices.into_iter().map(|index| self.bar(index, row_count - row)).collect_view();
            view! { <b>{self.portrait(name)}{name.to_string()}</b><div class="order-track">{bars}</div> }
        };
        let rows = processes.iter().enumerate().map(row).collect_view();
        let single_key = self.with_operations(|ops| ops.iter().all(|op| op.call.key == ops[0].call.key));
        let is_correct = move || match self.progress.get() {
            Progress::Impossible => true,
            Progress::WrongClaim => false,
            Progress::Unsolved | Progress::Explained => self.first_mismatch().is_none(),
        };
        let is_impossible = move || self.progress.get() == Progress::Impossible;
        view! {
            <section class="order" aria-label=tr!("Operation timeline") class:settled=is_impossible class:moved=self.moved>
                <p class="order-key" aria-hidden="true"><i></i><span>{tr!("waiting for a response")}</span><b>{tr!("time →")}</b></p>
                <div class="order-rows">
                    {rows}
                    {single_key.then(|| view! { <b>{tr!("Stored value")}</b><div class="order-track order-values">{move || self.values()}</div> })}
                </div>
                <p class="order-feedback" class:right=is_correct>{move || self.feedback()}</p>
                <button type="button" class="answer" class:right=is_impossible disabled=is_correct on:click=move |_| self.claim_impossible()>
                    {tr!("No order explains it")}
                </button>
            </section>
        }
    }

    /// Renders the drawing that the lesson gives a client, if any.
    fn portrait(self, process: &str) -> Option<View> {
        let run = use_run();
        let view = untrack(|| run.view());
        let node = view.nodes.iter().find(|node| node.id == process)?;
        let part = untrack(|| self.setup.staging().casting.part(node));
        let svg = art::svg(part.drawing?, Face::Fine, part.color.unwrap_or(node.hue), PORTRAIT_PX);
        Some(view! { <span prop:innerHTML=svg></span> })
    }

    /// Returns the `data-hue` of the value in `text`, so that a read matches the stretch of time that explains it.
    fn hue_of(self, text: &str) -> &'static str {
        let hue = untrack(|| self.setup.staging().casting.color_of(&[text]));
        hue_attr(hue.unwrap_or(Hue::Blue))
    }

    /// Renders the value that a single copy would hold over time.
    fn values(self) -> View {
        let order = self.order.get();
        let (first, length) = self.span();
        let initial = self.history.with_value(|history| history.initial().cloned());
        let values = self.history.with_value(|history| values_after(history, self.model, &order));
        let mut spans = vec![(first, initial)];
        for (index, value) in order.iter().zip(values) {
            if spans.last().is_some_and(|(_, last)| *last != value) {
                spans.push((self.points.with(|points| points[*index]), value));
            }
        }
        let ends: Vec<f64> = spans.iter().skip(1).map(|(from, _)| *from).chain([first + length]).collect();
        let span = |((from, value), until): ((f64, Option<faultline_check::spec::Atom>), f64)| {
            let (left, width) = (self.percent(from), self.percent(until) - self.percent(from));
            let text = value.map_or_else(|| tr!("nothing").to_owned(), |value| value.to_string());
            let hue = self.hue_of(&text);
            view! { <span data-hue=hue style:left=format!("{left}%") style:width=format!("{width}%")>{text}</span> }
        };
        spans.into_iter().zip(ends).map(span).collect_view()
    }

    /// Renders an operation's interval and point. The point's guide line extends down by `rows_below` rows.
    fn bar(self, index: usize, rows_below: usize) -> View {
        let (from, until) = self.interval(index);
        let (left, width) = (self.percent(from), self.percent(until) - self.percent(from));
        let (label, name) =
            self.with_operations(|ops| (describe_action(&ops[index]), describe_operation(&ops[index])));
        let hue = self.hue_of(&label);
        let point_percent =
            move || self.points.with(|points| (points[index] - from) / (until - from) * 100.0);
        let rank =
            move || self.order.with(|order| order.iter().position(|other| *other == index).unwrap_or(0) + 1);
        let is_unexplained = move || {
            let mismatches =
                self.history.with_value(|history| mismatches(history, self.model, &self.order.get()));
            self.progress.get() != Progress::Impossible
                && mismatches.iter().any(|mismatch| mismatch.operation == index)
        };
        let (count, is_pending) = self.with_operations(|ops| (ops.len(), ops[index].result().is_none()));
        let on_pointer_down = move |event: PointerEvent| {
            if event.button() == 0 && event.is_primary() {
                let bar =
                    event.current_target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
                // If capture fails, dragging still works while the pointer stays over the bar.
                let _ = bar.map(|bar| bar.set_pointer_capture(event.pointer_id()));
                self.dragging.set(Some(index));
                self.drag_to(index, &event);
            }
        };
        let on_pointer_move = move |event: PointerEvent| {
            if self.dragging.get_untracked() == Some(index) {
                self.drag_to(index, &event);
            }
        };
        let on_key_down = move |event: KeyboardEvent| {
            match event.key().as_str() {
                "ArrowRight" | "ArrowUp" => self.step_point(index, true),
                "ArrowLeft" | "ArrowDown" => self.step_point(index, false),
                _ => return,
            }
            event.prevent_default();
            event.stop_propagation();
        };
        view! {
            <div
                class="order-bar" data-hue=hue class:unanswered=is_pending class:wrong=is_unexplained class:held=move || self.dragging.get() == Some(index)
                class:in-violation=move || self.conflicting.with(|conflicting| conflicting.contains(&index))
                style:left=format!("{left}%") style:width=format!("{width}%")
                on:pointerdown=on_pointer_down on:pointermove=on_pointer_move on:pointerup=move |_| self.finish_move()
                on:pointercancel=move |_| self.dragging.set(None)
            >
                <span class="order-label" style:--at=move || format!("{}%", point_percent())>{label}</span>
                <button
                    type="button" role="slider" class="order-point" aria-label=name aria-valuemin="1" aria-valuemax=count
                    aria-valuenow=rank aria-valuetext=move || tr!("position {position} of {count}", position = rank())
                    style:left=move || format!("{}%", point_percent()) style:--below=rows_below.to_string() on:keydown=on_key_down
                >
                    {rank}
                </button>
            </div>
        }
    }
}
