//! Components that decide what is shown, and where.

use std::hash::{Hash, Hasher};
use std::rc::Rc;

use faultline_model::StableHasher;
use leptos::prelude::{Mountable, Render};
use leptos::tachys::reactive_graph::OwnedView;
use leptos::tachys::view::keyed::keyed;
use web_sys::Element;

use super::{
    Call, IntoView, Memo, Owner, StoredValue, View, ViewState, component, effect, provide_context, untrack,
    view,
};

/// Its children while `when` holds.
#[component(transparent)]
pub fn Show(when: impl Fn() -> bool + 'static, children: impl Fn() -> View + 'static) -> View {
    fn show(shown: Memo<bool>, children: Box<dyn Call<(), View>>) -> View {
        (move || shown.get().then(|| children.call(()))).into_view()
    }
    show(Memo::new(move |_| when()), Box::new(move |()| children()))
}

/// Its children for each item. What has been drawn for a key stays as long as that key does.
#[component(transparent)]
pub fn For<I: IntoIterator<Item: 'static>, K: Hash>(
    each: impl Fn() -> I + 'static,
    key: impl Fn(&I::Item) -> K + 'static,
    children: impl Fn(I::Item) -> View + 'static,
) -> View {
    let children = Rc::new(children);
    list(Box::new(move |()| {
        let mut rows: Vec<Row> = vec![];
        for item in each() {
            let (mut hasher, children) = (StableHasher::new(), children.clone());
            key(&item).hash(&mut hasher);
            rows.push((hasher.finish(), Box::new(move || children(item))));
        }
        rows
    }))
}

/// The hash of a key, and what draws its item.
type Row = (u64, Box<dyn FnOnce() -> View>);

fn list(rows: Box<dyn Call<(), Vec<Row>>>) -> View {
    let parent = Owner::current().unwrap_or_default();
    // A row outlives the drawing of the list that has made it.
    let draw = move |_, (_, draw): Row| (drop, owned(parent.child(), draw));
    View::following(Box::new(move |()| keyed(rows.call(()), |row| row.0, draw.clone())))
}

fn owned(owner: Owner, draw: Box<dyn FnOnce() -> View + '_>) -> View {
    let view = OwnedView::new_with_owner(owner.with(draw), owner);
    View::live(|| view.build())
}

/// Its children, with `value` in their context alone.
#[component]
pub fn Provider<T: Send + Sync + 'static>(value: T, children: impl FnOnce() -> View) -> View {
    let owner = Owner::new();
    owner.with(|| provide_context(value));
    owned(owner, Box::new(children))
}

/// Its children, at the end of an element elsewhere.
#[component]
pub fn Portal(mount: Element, children: impl Fn() -> View + 'static) -> View {
    let mounted = StoredValue::new(None);
    effect(move |_| mounted.set_value(Some(mount_to(&mount, || view! { <div>{untrack(&children)}</div> }))));
    super::on_cleanup(move || mounted.set_value(None));
    ().into_view()
}

/// A view that is in the document until this is dropped.
pub struct Mounted(ViewState);

impl Drop for Mounted {
    fn drop(&mut self) {
        self.0.unmount();
    }
}

/// Puts a view at the end of `parent`, with an owner of its own.
pub fn mount_to(parent: &Element, draw: impl FnOnce() -> View) -> Mounted {
    let mut state = owned(Owner::new(), Box::new(draw)).build();
    state.mount(parent, None);
    Mounted(state)
}
