//! Type-erased views and how they are rendered to the DOM.

use leptos::prelude::{Mountable, Render, RenderEffect};
use web_sys::{Element, Node};

use super::tag::TagState;
use super::{DynFn, Tag};

/// A type-erased piece of UI.
pub struct View(Box<Content>);

enum Content {
    Text(String),
    Tag(Tag),
    List(Vec<View>),
    /// A view that updates itself once built.
    Live(Box<dyn FnOnce() -> Box<dyn Mountable>>),
}

impl View {
    fn new(content: Content) -> View {
        View(Box::new(content))
    }

    /// Wraps a native Leptos view.
    pub(super) fn live<M: Mountable + 'static>(build: impl FnOnce() -> M + 'static) -> View {
        View::new(Content::Live(Box::new(|| Box::new(build()))))
    }

    /// Creates a view that re-renders when the signals read by `render` change, reusing DOM nodes.
    pub(super) fn reactive<R: Render + 'static>(render: Box<dyn DynFn<(), R>>) -> View {
        let rerender = move |state: Option<R::State>| match state {
            Some(mut state) => {
                render.call(()).rebuild(&mut state);
                state
            }
            None => render.call(()).build(),
        };
        View::live(|| ReactiveState(RenderEffect::new(rerender)))
    }
}

/// The state of a reactive view.
struct ReactiveState<S: 'static>(RenderEffect<S>);

impl<S> Drop for ReactiveState<S> {
    /// Stops the nested views at once. Leptos would keep them until this effect's task ends, and one that was already
    /// due would then read signals that have been disposed of.
    fn drop(&mut self) {
        self.0.take_value();
    }
}

impl<S: Mountable> Mountable for ReactiveState<S> {
    fn unmount(&mut self) {
        self.0.unmount();
    }

    fn mount(&mut self, parent: &Element, marker: Option<&Node>) {
        self.0.mount(parent, marker);
    }

    fn insert_before_this(&self, child: &mut dyn Mountable) -> bool {
        self.0.insert_before_this(child)
    }

    fn elements(&self) -> Vec<Element> {
        self.0.elements()
    }
}

/// A value that can be interpolated in `view!`.
pub trait IntoView {
    fn into_view(self) -> View;
}

impl IntoView for View {
    fn into_view(self) -> View {
        self
    }
}

impl IntoView for Tag {
    fn into_view(self) -> View {
        View::new(Content::Tag(self))
    }
}

impl IntoView for String {
    fn into_view(self) -> View {
        View::new(Content::Text(self))
    }
}

impl IntoView for Vec<View> {
    fn into_view(self) -> View {
        View::new(Content::List(self))
    }
}

impl<const N: usize> IntoView for [View; N] {
    fn into_view(self) -> View {
        Vec::from(self).into_view()
    }
}

impl IntoView for () {
    fn into_view(self) -> View {
        Vec::new().into_view()
    }
}

impl<V: IntoView> IntoView for Option<V> {
    fn into_view(self) -> View {
        self.map_or_else(|| ().into_view(), V::into_view)
    }
}

impl<V: IntoView, F: Fn() -> V + 'static> IntoView for F {
    fn into_view(self) -> View {
        View::reactive(Box::new(move |()| self().into_view()))
    }
}

macro_rules! impl_into_view_via_to_string {
    ($($type:ty),+) => {$(
        impl IntoView for $type {
            fn into_view(self) -> View {
                self.to_string().into_view()
            }
        }
    )+};
}
impl_into_view_via_to_string!(&str, std::sync::Arc<str>, u8, u16, u32, u64, usize);

/// Collects an iterator into a single view.
pub trait CollectView: IntoIterator<Item: IntoView> + Sized {
    fn collect_view(self) -> View {
        // `collect` would generate several times as much code per iterator type.
        let mut views = vec![];
        for item in self {
            views.push(item.into_view());
        }
        views.into_view()
    }
}

impl<I: IntoIterator<Item: IntoView>> CollectView for I {}

/// The state of a rendered view.
pub enum ViewState {
    Text(<String as Render>::State),
    Tag(TagState),
    List(<Vec<View> as Render>::State),
    Live(Box<dyn Mountable>),
}

impl Render for View {
    type State = ViewState;

    fn build(self) -> ViewState {
        match *self.0 {
            Content::Text(text) => ViewState::Text(text.build()),
            Content::Tag(tag) => ViewState::Tag(tag.build()),
            Content::List(views) => ViewState::List(views.build()),
            Content::Live(build) => ViewState::Live(build()),
        }
    }

    fn rebuild(self, state: &mut ViewState) {
        match (*self.0, state) {
            (Content::Text(text), ViewState::Text(state)) => text.rebuild(state),
            (Content::Tag(tag), ViewState::Tag(state)) if tag.can_reuse(state) => tag.rebuild(state),
            (Content::List(views), ViewState::List(state)) => views.rebuild(state),
            (other, state) => {
                let mut old = std::mem::replace(state, View::new(other).build());
                old.insert_before_this(state);
                old.unmount();
            }
        }
    }
}

macro_rules! delegate {
    ($state:expr, $($call:tt)+) => {
        match $state {
            ViewState::Text(text) => text.$($call)+,
            ViewState::Tag(tag) => tag.element.$($call)+,
            ViewState::List(list) => list.$($call)+,
            ViewState::Live(live) => live.$($call)+,
        }
    };
}

impl Mountable for ViewState {
    fn unmount(&mut self) {
        delegate!(self, unmount());
    }

    fn mount(&mut self, parent: &Element, marker: Option<&Node>) {
        delegate!(self, mount(parent, marker));
    }

    fn insert_before_this(&self, child: &mut dyn Mountable) -> bool {
        delegate!(self, insert_before_this(child))
    }

    fn elements(&self) -> Vec<Element> {
        delegate!(self, elements())
    }
}
