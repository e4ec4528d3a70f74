//! Control-flow components and mounting.

use std::hash::{Hash, Hasher};
use std::rc::Rc;

use faultline_model::StableHasher;
use leptos::prelude::{Mountable, Render};
use leptos::tachys::reactive_graph::OwnedView;
use leptos::tachys::view::keyed::keyed;
use web_sys::Element;

use super::{
    DynFn, IntoView, Memo, Owner, StoredValue, View, ViewState, component, effect, provide_context, untrack,
    view,
};

/// Renders its children while `when` returns `true`.
#[component(transparent)]
pub fn Show(when: impl Fn() -> bool + 'static, children: impl Fn() -> View + 'static) -> View {
    fn show(visible: Memo<bool>, children: Box<dyn DynFn<(), View>>) -> View {
        (move || visible.get().then(|| children.call(()))).into_view()
    }
    show(Memo::new(move |_| when()), Box::new(move |()| children()))
}

/// Renders its children once per item. A row is reused for as long as its key is present.
#[component(transparent)]
pub fn For<I: IntoIterator<Item: 'static>, K: Hash>(
    each: impl Fn() -> I + 'static,
    key: impl Fn(&I::Item) -> K + 'static,
    children: impl Fn(I::Item) -> View + 'static,
) -> View {
    let children = Rc::new(children);
    keyed_list(Box::new(move |()| {
        let mut rows: Vec<Row> = vec![];
        for item in each() {
            let (mut hasher, children) = (StableHasher::new(), children.clone());
            key(&item).hash(&mut hasher);
            rows.push((hasher.finish(), Box::new(move || children(item))));
        }
        rows
    }))
}

/// A key's hash and the function that renders its item.
type Row = (u64, Box<dyn FnOnce() -> View>);

fn keyed_list(rows: Box<dyn DynFn<(), Vec<Row>>>) -> View {
    let parent = Owner::current().unwrap_or_default();
    // Each row needs its own owner, because it outlives the render pass that created it.
    let render_row = move |_, (_, render): Row| (drop, with_owner(parent.child(), render));
    View::reactive(Box::new(move |()| keyed(rows.call(()), |row| row.0, render_row.clone())))
}

fn with_owner(owner: Owner, render: Box<dyn FnOnce() -> View + '_>) -> View {
    let view = OwnedView::new_with_owner(owner.with(render), owner);
    View::live(|| view.build())
}

/// Provides `value` as context to its children only.
#[component]
pub fn Provider<T: Send + Sync + 'static>(value: T, children: impl FnOnce() -> View) -> View {
    let owner = Owner::new();
    owner.with(|| provide_context(value));
    with_owner(owner, Box::new(children))
}

/// Renders its children at the end of `mount` instead of in place.
#[component]
pub fn Portal(mount: Element, children: impl Fn() -> View + 'static) -> View {
    let mounted = StoredValue::new(None);
    effect(move |_| mounted.set_value(Some(mount_to(&mount, || view! { <div>{untrack(&children)}</div> }))));
    super::on_cleanup(move || mounted.set_value(None));
    ().into_view()
}

/// A guard that unmounts a view when dropped.
pub struct Mounted(ViewState);

impl Drop for Mounted {
    fn drop(&mut self) {
        self.0.unmount();
    }
}

/// Appends a view to `parent` under a new owner.
pub fn mount_to(parent: &Element, render: impl FnOnce() -> View) -> Mounted {
    let mut state = with_owner(Owner::new(), Box::new(render)).build();
    state.mount(parent, None);
    Mounted(state)
}
