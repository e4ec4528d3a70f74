//! What can be shown only when a part of the program, or of the course, has been fetched.

use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Waker};
use std::time::Duration;

use faultline_chunk::Fetching;
use gloo_timers::future::TimeoutFuture;

use crate::ui::*;

/// A part of a page that has been fetched.
pub type LazyPane = Rc<dyn Fn() -> View>;

/// A pane on its way; or why it cannot be had, in a sentence's words.
pub type PaneFuture = Pin<Box<dyn Future<Output = Result<LazyPane, String>>>>;

/// A reader who waits no longer than this is not told that there is something to wait for.
const PATIENCE: Duration = Duration::from_millis(400);

/// How long after a failure a chunk is asked for again, where no reader can.
const AGAIN_MS: u32 = 3_000;

#[derive(Clone, PartialEq)]
enum State {
    Quiet,
    Slow,
    Missing(String),
    There,
}

/// A pane of a chunk, and its place until it has come; `what` is its name at the start of a sentence.
pub fn lazy(what: &'static str, fetch: impl Fn() -> Fetching<LazyPane> + 'static) -> View {
    lazy_from(what, move || wait_for(fetch()))
}

/// Does `then` with what a chunk holds, at once if that has come. Nobody waits for it, so nothing is said meanwhile,
/// and what fails is tried again for as long as the caller's owner lives.
pub fn when_fetched<T: 'static>(fetch: impl Fn() -> Fetching<T> + 'static, then: impl FnOnce(T) + 'static) {
    fn wait<T: 'static>(fetch: Box<dyn Fn() -> Fetching<T>>, then: Box<dyn FnOnce(T)>) {
        let (owner, alive) = (Owner::current().unwrap_or_default().downgrade(), StoredValue::new(()));
        spawn_at_once(Box::pin(async move {
            crate::first::begun().await;
            while let (fetched, Some(()), Some(owner)) =
                (fetch().await, alive.try_get_value(), owner.upgrade())
            {
                if let Ok(value) = fetched {
                    return owner.with(|| untrack(|| then(value)));
                }
                TimeoutFuture::new(AGAIN_MS).await;
            }
        }));
    }
    wait(Box::new(fetch), Box::new(then));
}

/// A pane that nobody misses in the first second, see [`when_fetched`].
pub fn soon(fetch: impl Fn() -> Fetching<LazyPane> + 'static) -> View {
    fn place(fetch: Box<dyn Fn() -> Fetching<LazyPane>>) -> View {
        let came = RwSignal::new(None);
        when_fetched(fetch, move |pane| came.set(Some(pane)));
        (move || came.get().map(|pane| untrack(&*pane))).into_view()
    }
    place(Box::new(fetch))
}

/// What a chunk holds, on its way.
fn wait_for(chunk: Fetching<LazyPane>) -> PaneFuture {
    Box::pin(async { chunk.await.map_err(|unfetched| unfetched.to_string()) })
}

/// Shows `what`, such as "The diagram", once it has come; says so if that takes long or fails, and lets
/// the reader try again.
pub fn lazy_from(what: &'static str, fetch: impl Fn() -> PaneFuture + 'static) -> View {
    place(what, Rc::new(fetch))
}

fn place(what: &'static str, fetch: Rc<dyn Fn() -> PaneFuture>) -> View {
    let state = RwSignal::new(State::Quiet);
    let came = StoredValue::new(None::<LazyPane>);
    let ask = StoredValue::new(move || {
        let coming = fetch();
        spawn_at_once(Box::pin(async move {
            match coming.await {
                Ok(pane) => {
                    came.set_value(Some(pane));
                    state.set(State::There);
                }
                Err(why) => {
                    state.set(State::Missing(why));
                }
            }
        }));
        if state.get_untracked() == State::Quiet {
            set_timeout(move || lose_patience(state), PATIENCE);
        }
    });
    ask.with_value(|ask| ask());
    let again = move |_| {
        state.set(State::Quiet);
        ask.with_value(|ask| ask());
    };
    (move || match state.get() {
        State::There => came.get_value().map(|pane| pane()).into_view(),
        State::Quiet => view! { <div class="lazy" aria-busy="true"></div> },
        State::Slow => view! { <div class="lazy" aria-busy="true" role="status">"Loading…"</div> },
        State::Missing(why) => view! {
            <div class="lazy" role="alert">
                <p>{format!("{what} could not be loaded: {why}.")}</p>
                <button type="button" class="btn" on:click=again>"Try again"</button>
            </div>
        },
    })
    .into_view()
}

fn lose_patience(state: RwSignal<State>) {
    if state.try_get_untracked() == Some(State::Quiet) {
        state.set(State::Slow);
    }
}

/// Runs a task here and now, up to where it has to wait: what has come already is there without a frame between.
pub fn spawn_at_once(mut task: Pin<Box<dyn Future<Output = ()>>>) {
    if task.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending() {
        leptos::task::spawn_local(task);
    }
}
