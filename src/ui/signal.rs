//! Signals, memos and effects. All are handles on what their [`Owner`](super::Owner) keeps. Once that is cleaned up,
//! writing does nothing, `try_…` gives `None`, and reading panics.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::marker::PhantomData;
use std::ops::Deref;
use std::rc::Rc;

use leptos::prelude::{ArcMemo, ArcTrigger, ArenaItem, LocalStorage, Notify, Track, WithUntracked, untrack};
use send_wrapper::SendWrapper;

use super::Call;

type Value = Rc<dyn Any>;

enum Source {
    /// The value is taken out while it is updated.
    Stored(RefCell<Option<Value>>, Option<ArcTrigger>),
    Memo(ArcMemo<SendWrapper<Value>>),
    Derived(Box<dyn Call<(), Value>>),
}

#[derive(Clone, Copy)]
struct Handle(ArenaItem<Rc<Source>, LocalStorage>);

impl Handle {
    fn new(source: Source) -> Handle {
        Handle(ArenaItem::new_local(Rc::new(source)))
    }

    fn stored(value: Value, notifies: bool) -> Handle {
        Handle::new(Source::Stored(RefCell::new(Some(value)), notifies.then(ArcTrigger::new)))
    }

    fn memo(compute: Box<dyn Compute>, same: fn(&dyn Any, &dyn Any) -> bool) -> Handle {
        Handle::memo_owning(Box::new(move |old: Option<Value>| {
            let new = compute.after(old.as_deref());
            let changed = old.is_none_or(|old| !same(&*old, &*new));
            (new, changed)
        }))
    }

    fn memo_owning(compute: Box<dyn Call<Option<Value>, (Value, bool)>>) -> Handle {
        let compute = SendWrapper::new(compute);
        Handle::new(Source::Memo(ArcMemo::new_owning(move |old: Option<SendWrapper<Value>>| {
            let (new, changed) = compute.call(old.map(SendWrapper::take));
            (SendWrapper::new(new), changed)
        })))
    }

    fn read(self, subscribes: bool) -> Option<Value> {
        match &*self.0.try_get_value()? {
            Source::Stored(value, trigger) => {
                trigger.iter().filter(|_| subscribes).for_each(Track::track);
                value.borrow().clone()
            }
            Source::Memo(memo) => {
                if subscribes {
                    memo.track();
                }
                memo.try_with_untracked(|value| Rc::clone(value))
            }
            Source::Derived(derive) if subscribes => Some(derive.call(())),
            Source::Derived(derive) => Some(untrack(|| derive.call(()))),
        }
    }

    fn replace(self, new: Option<Value>, notifies: bool) -> Option<Value> {
        let Source::Stored(value, trigger) = &*self.0.try_get_value()? else { return None };
        let old = value.replace(new);
        trigger.iter().filter(|_| notifies).for_each(Notify::notify);
        old
    }

    fn set(self, new: Value) {
        self.replace(Some(new), true);
    }

    /// `change` says whether subscribers are to be told.
    fn update<T: 'static, R>(self, change: impl FnOnce(&mut T) -> (bool, R)) -> Option<R> {
        let mut value = self.replace(None, false)?;
        let (notifies, result) = change(exclusive(&mut value));
        self.replace(Some(value), notifies);
        Some(result)
    }
}

/// A memo's closure.
trait Compute {
    fn after(&self, old: Option<&dyn Any>) -> Value;
}

impl<T: 'static, F: Fn(Option<&T>) -> T> Compute for (F, PhantomData<T>) {
    fn after(&self, old: Option<&dyn Any>) -> Value {
        erased(self.0(old.map(typed)))
    }
}

#[inline(never)]
fn erased<T: 'static>(value: T) -> Value {
    Rc::new(value)
}

#[inline(never)]
fn typed<T: 'static>(value: &dyn Any) -> &T {
    value.downcast_ref().expect("a signal keeps its type")
}

#[inline(never)]
fn exclusive<T: 'static>(value: &mut Value) -> &mut T {
    Rc::get_mut(value).and_then(<dyn Any>::downcast_mut).expect("a signal is not updated while it is read")
}

/// Whatever can be read and followed: an [`RwSignal`], a [`Memo`], a closure, a constant.
pub struct Signal<T>(Handle, PhantomData<fn() -> T>);

impl<T: 'static> Signal<T> {
    fn of(handle: Handle) -> Signal<T> {
        Signal(handle, PhantomData)
    }

    /// Computed anew for every reader.
    pub fn derive(derive: impl Fn() -> T + 'static) -> Signal<T> {
        Signal::of(Handle::new(Source::Derived(Box::new(move |()| erased(derive())))))
    }

    /// One that never changes.
    pub fn stored(value: T) -> Signal<T> {
        Signal::of(Handle::stored(erased(value), false))
    }

    #[inline(never)]
    fn shared(&self, subscribes: bool) -> Rc<T> {
        let value = self.0.read(subscribes).and_then(|value| value.downcast().ok());
        value.expect("a signal is read neither after its owner's end nor while it is updated")
    }

    pub fn track(&self) {
        self.0.read(true);
    }

    pub fn read(&self) -> Rc<T> {
        self.shared(true)
    }

    pub fn with<R>(&self, read: impl FnOnce(&T) -> R) -> R {
        read(&self.shared(true))
    }

    pub fn with_untracked<R>(&self, read: impl FnOnce(&T) -> R) -> R {
        read(&self.shared(false))
    }
}

impl<T: Clone + 'static> Signal<T> {
    pub fn get(&self) -> T {
        self.with(T::clone)
    }

    pub fn get_untracked(&self) -> T {
        self.with_untracked(T::clone)
    }

    pub fn try_get_untracked(&self) -> Option<T> {
        self.0.read(false).as_deref().map(typed).cloned()
    }
}

/// A value whose readers are told when it is written.
pub struct RwSignal<T>(Signal<T>);

impl<T: 'static> RwSignal<T> {
    pub fn new(value: T) -> RwSignal<T> {
        RwSignal(Signal::of(Handle::stored(erased(value), true)))
    }

    pub fn set(&self, value: T) {
        self.0.0.set(erased(value));
    }

    pub fn update(&self, change: impl FnOnce(&mut T)) {
        self.try_update(change);
    }

    pub fn try_update<R>(&self, change: impl FnOnce(&mut T) -> R) -> Option<R> {
        self.0.0.update(|value| (true, change(value)))
    }

    /// Readers are told only if `change` gives true.
    pub fn maybe_update(&self, change: impl FnOnce(&mut T) -> bool) {
        self.0.0.update(|value| (change(value), ()));
    }
}

/// A value that follows from signals. Its readers are told only when it has become another.
pub struct Memo<T>(Signal<T>);

impl<T: Clone + 'static> Memo<T> {
    /// `compute` makes the new value of the old one, and says whether it has changed.
    pub fn new_owning(compute: impl Fn(Option<T>) -> (T, bool) + 'static) -> Memo<T> {
        Memo(Signal::of(Handle::memo_owning(Box::new(move |old: Option<Value>| {
            let (new, changed) = compute(old.and_then(|old| old.downcast().ok()).map(Rc::unwrap_or_clone));
            (erased(new), changed)
        }))))
    }
}

impl<T: PartialEq + 'static> Memo<T> {
    /// `compute` is given what it gave last.
    pub fn new(compute: impl Fn(Option<&T>) -> T + 'static) -> Memo<T> {
        Memo(Signal::of(Handle::memo(Box::new((compute, PhantomData)), Self::same)))
    }

    fn same(old: &dyn Any, new: &dyn Any) -> bool {
        typed::<T>(old) == typed::<T>(new)
    }
}

/// A value that nobody follows.
pub struct StoredValue<T>(RwSignal<T>);

impl<T: 'static> StoredValue<T> {
    pub fn new(value: T) -> StoredValue<T> {
        StoredValue(RwSignal(Signal::stored(value)))
    }

    pub fn read_value(&self) -> Rc<T> {
        self.0.read()
    }

    pub fn with_value<R>(&self, read: impl FnOnce(&T) -> R) -> R {
        self.0.with(read)
    }

    pub fn set_value(&self, value: T) {
        self.0.set(value);
    }

    pub fn update_value(&self, change: impl FnOnce(&mut T)) {
        self.0.update(change);
    }

    pub fn try_update_value<R>(&self, change: impl FnOnce(&mut T) -> R) -> Option<R> {
        self.0.try_update(change)
    }
}

impl<T: Clone + 'static> StoredValue<T> {
    pub fn get_value(&self) -> T {
        self.0.get()
    }

    pub fn try_get_value(&self) -> Option<T> {
        self.0.try_get_untracked()
    }
}

/// A closure that can be copied.
pub struct Callback<T, R = ()>(Signal<Box<dyn Call<T, R>>>);

impl<T: 'static, R: 'static> Callback<T, R> {
    pub fn new(call: impl Fn(T) -> R + 'static) -> Callback<T, R> {
        Callback(Signal::stored(Box::new(call)))
    }

    pub fn run(&self, argument: T) -> R {
        self.0.read().call(argument)
    }
}

/// Runs `run` soon, and again whenever what it has read changes. It is given what it gave last.
pub fn effect<T: 'static>(run: impl Fn(Option<T>) -> T + 'static) {
    fn begin(run: Box<dyn Call<()>>) {
        leptos::prelude::Effect::new(move || run.call(()));
    }
    let last = Cell::new(None);
    begin(Box::new(move |()| last.set(Some(run(last.take())))));
}

/// Deriving would ask the same of `T`.
macro_rules! copied {
    ($($handle:ident<$($of:ident),+>),+) => {$(
        impl<$($of),+> Copy for $handle<$($of),+> {}

        impl<$($of),+> Clone for $handle<$($of),+> {
            fn clone(&self) -> Self {
                *self
            }
        }
    )+};
}
copied!(Signal<T>, RwSignal<T>, Memo<T>, StoredValue<T>, Callback<T, R>);

macro_rules! read_as_signals {
    ($($handle:ident),+) => {$(
        impl<T> Deref for $handle<T> {
            type Target = Signal<T>;
            fn deref(&self) -> &Signal<T> {
                &self.0
            }
        }

        impl<T> From<$handle<T>> for Signal<T> {
            fn from(handle: $handle<T>) -> Signal<T> {
                handle.0
            }
        }
    )+};
}
read_as_signals!(RwSignal, Memo);

#[cfg(test)]
mod tests {
    use super::super::Owner;
    use super::*;

    /// How often a reader of `read` has had to read it.
    fn readings<T>(read: impl Fn() -> T + 'static) -> Memo<u32> {
        let count = Memo::new(move |before| {
            read();
            before.unwrap_or(&0) + 1
        });
        assert_eq!(count.get(), 1);
        count
    }

    #[test]
    fn a_memo_tells_of_changes_only() {
        let number = RwSignal::new(1);
        let even = Memo::new(move |_| number.get() % 2 == 0);
        let count = readings(move || even.get());
        number.set(3);
        assert_eq!(count.get(), 1);
        number.update(|number| *number += 1);
        assert_eq!((count.get(), even.get()), (2, true));
    }

    #[test]
    fn what_is_read_or_written_quietly_tells_nobody() {
        let number = RwSignal::new(1);
        let twice = Signal::derive(move || 2 * number.get());
        let (follows, glances) = (readings(move || twice.get()), readings(move || twice.get_untracked()));
        number.maybe_update(|_| false);
        assert_eq!(follows.get(), 1);
        number.set(2);
        assert_eq!((follows.get(), glances.get(), twice.get_untracked()), (2, 1, 4));
    }

    #[test]
    fn a_value_ends_with_its_owner() {
        let (owner, value) = (Owner::new(), Rc::new(()));
        let signal = owner.with(|| RwSignal::new(value.clone()));
        owner.cleanup();
        signal.set(value.clone());
        assert_eq!((signal.try_get_untracked(), signal.try_update(|_| ())), (None, None));
        assert_eq!(Rc::strong_count(&value), 1);
    }
}
