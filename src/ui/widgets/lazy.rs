//! Views whose code or content is loaded on demand.

use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Waker};
use std::time::Duration;

use faultline_chunk::ChunkFuture;
use gloo_timers::future::TimeoutFuture;

use crate::ui::*;

/// A function that renders a loaded pane.
pub type LazyPane = Rc<dyn Fn() -> View>;

/// A future that resolves to a pane or an error message.
pub type PaneFuture = Pin<Box<dyn Future<Output = Result<LazyPane, String>>>>;

/// The delay before a loading indicator appears.
pub const INDICATOR_DELAY: Duration = Duration::from_millis(400);

/// The delay before a failed background fetch is retried.
const RETRY_DELAY_MS: u32 = 3_000;

#[derive(Clone, PartialEq)]
enum State {
    Loading,
    LoadingSlowly,
    Failed(String),
    Loaded,
}

/// Renders a pane from a lazily loaded chunk. See [`lazy_from`].
pub fn lazy(name: &'static str, fetch: impl Fn() -> ChunkFuture<LazyPane> + 'static) -> View {
    lazy_from(name, move || into_pane_future(fetch()))
}

/// Fetches a chunk in the background and calls `on_load` with its contents. Failures are retried silently
/// until the current owner is cleaned up.
pub fn when_fetched<T: 'static>(
    fetch: impl Fn() -> ChunkFuture<T> + 'static,
    on_load: impl FnOnce(T) + 'static,
) {
    fn spawn<T: 'static>(fetch: Box<dyn Fn() -> ChunkFuture<T>>, on_load: Box<dyn FnOnce(T)>) {
        let (owner, alive) = (Owner::current().unwrap_or_default().downgrade(), StoredValue::new(()));
        spawn_eager(Box::pin(async move {
            prerender::wait_for_first_run().await;
            while let (fetched, Some(()), Some(owner)) =
                (fetch().await, alive.try_get_value(), owner.upgrade())
            {
                if let Ok(value) = fetched {
                    return owner.with(|| untrack(|| on_load(value)));
                }
                TimeoutFuture::new(RETRY_DELAY_MS).await;
            }
        }));
    }
    spawn(Box::new(fetch), Box::new(on_load));
}

/// Renders a low-priority pane once it has loaded, with no placeholder. See [`when_fetched`].
pub fn deferred(fetch: impl Fn() -> ChunkFuture<LazyPane> + 'static) -> View {
    fn render(fetch: Box<dyn Fn() -> ChunkFuture<LazyPane>>) -> View {
        let loaded = RwSignal::new(None);
        when_fetched(fetch, move |pane| loaded.set(Some(pane)));
        (move || loaded.get().map(|pane| untrack(&*pane))).into_view()
    }
    render(Box::new(fetch))
}

/// Adapts a chunk fetch to a [`PaneFuture`].
fn into_pane_future(chunk: ChunkFuture<LazyPane>) -> PaneFuture {
    Box::pin(async { chunk.await.map_err(|error| error.to_string()) })
}

/// Renders the pane that `fetch` loads, showing an indicator if it is slow and a retry button if it fails.
///
/// `name` is the subject of the error message, such as "The diagram".
pub fn lazy_from(name: &'static str, fetch: impl Fn() -> PaneFuture + 'static) -> View {
    render_lazy(name, Rc::new(fetch))
}

fn render_lazy(name: &'static str, fetch: Rc<dyn Fn() -> PaneFuture>) -> View {
    let state = RwSignal::new(State::Loading);
    let loaded = StoredValue::new(None::<LazyPane>);
    let load = StoredValue::new(move || {
        let future = fetch();
        spawn_eager(Box::pin(async move {
            match future.await {
                Ok(pane) => {
                    loaded.set_value(Some(pane));
                    state.set(State::Loaded);
                }
                Err(reason) => {
                    state.set(State::Failed(reason));
                }
            }
        }));
        if state.get_untracked() == State::Loading {
            set_timeout(move || show_indicator(state), INDICATOR_DELAY);
        }
    });
    load.with_value(|start| start());
    let retry = move |_| {
        state.set(State::Loading);
        load.with_value(|start| start());
    };
    (move || match state.get() {
        State::Loaded => loaded.get_value().map(|pane| pane()).into_view(),
        State::Loading => view! { <div class="lazy" aria-busy="true"></div> },
        State::LoadingSlowly => {
            view! { <div class="lazy" aria-busy="true" role="status">{tr!("Loading…")}</div> }
        }
        State::Failed(reason) => view! {
            <div class="lazy" role="alert">
                <p>{tr!("{name} could not be loaded: {reason}.", name = name, reason = reason)}</p>
                <button type="button" class="btn" on:click=retry>{tr!("Try again")}</button>
            </div>
        },
    })
    .into_view()
}

fn show_indicator(state: RwSignal<State>) {
    if state.try_get_untracked() == Some(State::Loading) {
        state.set(State::LoadingSlowly);
    }
}

/// Polls `task` immediately and spawns it only if it is pending, so cached content renders in this frame.
pub fn spawn_eager(mut task: Pin<Box<dyn Future<Output = ()>>>) {
    if task.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending() {
        leptos::task::spawn_local(task);
    }
}
