//! Signals, memos and effects.
//!
//! Each is a handle to a value that belongs to an [`Owner`]. After the owner is cleaned up,
//! writes do nothing, the `try_` methods return `None`, and other reads panic.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::marker::PhantomData;
use std::mem::ManuallyDrop;
use std::ops::Deref;
use std::rc::Rc;

use leptos::prelude::{ArcMemo, ArcTrigger, ArenaItem, LocalStorage, Notify, Track, WithUntracked, untrack};
use send_wrapper::SendWrapper;

use super::{DynFn, Owner};

type Value = Rc<dyn Any>;

enum Source {
    /// The value is `None` during an update.
    Stored(RefCell<Option<Value>>, Option<ArcTrigger>),
    Memo(ArcMemo<SendWrapper<Value>>),
    Derived(Box<dyn DynFn<(), Value>>),
}

#[derive(Clone, Copy)]
struct Handle(ArenaItem<Rc<Source>, LocalStorage>);

impl Handle {
    fn new(source: Source) -> Handle {
        Handle(ArenaItem::new_local(Rc::new(source)))
    }

    fn stored(value: Value, reactive: bool) -> Handle {
        Handle::new(Source::Stored(RefCell::new(Some(value)), reactive.then(ArcTrigger::new)))
    }

    fn memo(compute: Box<dyn Compute>, eq: fn(&dyn Any, &dyn Any) -> bool) -> Handle {
        Handle::memo_owning(Box::new(move |old: Option<Value>| {
            let new = compute.compute(old.as_deref());
            let changed = old.is_none_or(|old| !eq(&*old, &*new));
            (new, changed)
        }))
    }

    fn memo_owning(compute: Box<dyn DynFn<Option<Value>, (Value, bool)>>) -> Handle {
        let compute = SendWrapper::new(compute);
        Handle::new(Source::Memo(ArcMemo::new_owning(move |old: Option<SendWrapper<Value>>| {
            let (new, changed) = compute.call(old.map(SendWrapper::take));
            (SendWrapper::new(new), changed)
        })))
    }

    fn read(self, track: bool) -> Option<Value> {
        match &*self.0.try_get_value()? {
            Source::Stored(value, trigger) => {
                trigger.iter().filter(|_| track).for_each(Track::track);
                value.borrow().clone()
            }
            Source::Memo(memo) => {
                if track {
                    memo.track();
                }
                memo.try_with_untracked(|value| Rc::clone(value))
            }
            Source::Derived(derive) if track => Some(derive.call(())),
            Source::Derived(derive) => Some(untrack(|| derive.call(()))),
        }
    }

    fn replace(self, new: Option<Value>, notify: bool) -> Option<Value> {
        let Source::Stored(value, trigger) = &*self.0.try_get_value()? else { return None };
        let old = value.replace(new);
        trigger.iter().filter(|_| notify).for_each(Notify::notify);
        old
    }

    fn set(self, new: Value) {
        self.replace(Some(new), true);
    }

    /// Updates the value in place. `f` returns whether to notify subscribers, along with its result.
    fn update<T: 'static, R>(self, f: impl FnOnce(&mut T) -> (bool, R)) -> Option<R> {
        let mut value = self.replace(None, false)?;
        let (notify, result) = f(downcast_mut(&mut value));
        self.replace(Some(value), notify);
        Some(result)
    }
}

/// A type-erased memo function.
trait Compute {
    fn compute(&self, old: Option<&dyn Any>) -> Value;
}

impl<T: 'static, F: Fn(Option<&T>) -> T> Compute for (F, PhantomData<T>) {
    fn compute(&self, old: Option<&dyn Any>) -> Value {
        erase(self.0(old.map(downcast)))
    }
}

#[inline(never)]
fn erase<T: 'static>(value: T) -> Value {
    Rc::new(value)
}

#[inline(never)]
fn downcast<T: 'static>(value: &dyn Any) -> &T {
    value.downcast_ref().expect("a signal's type should never change")
}

#[inline(never)]
fn downcast_mut<T: 'static>(value: &mut Value) -> &mut T {
    Rc::get_mut(value).and_then(<dyn Any>::downcast_mut).expect("signal updated while borrowed")
}

/// A readable reactive value: an [`RwSignal`], a [`Memo`], a closure or a constant.
pub struct Signal<T>(Handle, PhantomData<fn() -> T>);

impl<T: 'static> Signal<T> {
    fn from_handle(handle: Handle) -> Signal<T> {
        Signal(handle, PhantomData)
    }

    /// Creates a signal that is recomputed on every read.
    pub fn derive(derive: impl Fn() -> T + 'static) -> Signal<T> {
        Signal::from_handle(Handle::new(Source::Derived(Box::new(move |()| erase(derive())))))
    }

    /// Creates a constant signal.
    pub fn stored(value: T) -> Signal<T> {
        Signal::from_handle(Handle::stored(erase(value), false))
    }

    #[inline(never)]
    fn read_rc(&self, track: bool) -> Rc<T> {
        let value = self.0.read(track).and_then(|value| value.downcast().ok());
        value.expect("signal read after disposal or during an update")
    }

    pub fn track(&self) {
        self.0.read(true);
    }

    pub fn read(&self) -> Rc<T> {
        self.read_rc(true)
    }

    pub fn with<R>(&self, read: impl FnOnce(&T) -> R) -> R {
        read(&self.read_rc(true))
    }

    pub fn with_untracked<R>(&self, read: impl FnOnce(&T) -> R) -> R {
        read(&self.read_rc(false))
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
        self.0.read(false).as_deref().map(downcast).cloned()
    }
}

/// A writable signal that notifies its subscribers on every write.
pub struct RwSignal<T>(Signal<T>);

impl<T: 'static> RwSignal<T> {
    pub fn new(value: T) -> RwSignal<T> {
        RwSignal(Signal::from_handle(Handle::stored(erase(value), true)))
    }

    /// Creates a signal that is never disposed of, whatever the current owner.
    pub fn global(value: T) -> RwSignal<T> {
        ManuallyDrop::new(Owner::default()).with(|| RwSignal::new(value))
    }

    pub fn set(&self, value: T) {
        self.0.0.set(erase(value));
    }

    /// Sets the value and notifies subscribers, unless it equals the current one.
    pub fn set_if_changed(&self, value: T)
    where
        T: PartialEq,
    {
        if self.0.0.read(false).is_some_and(|old| *downcast::<T>(&*old) != value) {
            self.set(value);
        }
    }

    pub fn update(&self, f: impl FnOnce(&mut T)) {
        self.try_update(f);
    }

    pub fn try_update<R>(&self, f: impl FnOnce(&mut T) -> R) -> Option<R> {
        self.0.0.update(|value| (true, f(value)))
    }

    /// Updates the value and notifies subscribers only if `f` returns `true`.
    pub fn maybe_update(&self, f: impl FnOnce(&mut T) -> bool) {
        self.0.0.update(|value| (f(value), ()));
    }
}

/// A cached derived value that notifies its subscribers only when it changes.
pub struct Memo<T>(Signal<T>);

impl<T: Clone + 'static> Memo<T> {
    /// Creates a memo. `compute` takes the previous value and returns the new one and whether it changed.
    pub fn new_owning(compute: impl Fn(Option<T>) -> (T, bool) + 'static) -> Memo<T> {
        Memo(Signal::from_handle(Handle::memo_owning(Box::new(move |old: Option<Value>| {
            let (new, changed) = compute(old.and_then(|old| old.downcast().ok()).map(Rc::unwrap_or_clone));
            (erase(new), changed)
        }))))
    }
}

impl<T: PartialEq + 'static> Memo<T> {
    /// Creates a memo. `compute` receives the previous value, if any.
    pub fn new(compute: impl Fn(Option<&T>) -> T + 'static) -> Memo<T> {
        Memo(Signal::from_handle(Handle::memo(Box::new((compute, PhantomData)), Self::values_equal)))
    }

    fn values_equal(old: &dyn Any, new: &dyn Any) -> bool {
        downcast::<T>(old) == downcast::<T>(new)
    }
}

/// A non-reactive value with a `Copy` handle.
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

    pub fn update_value(&self, f: impl FnOnce(&mut T)) {
        self.0.update(f);
    }

    pub fn try_update_value<R>(&self, f: impl FnOnce(&mut T) -> R) -> Option<R> {
        self.0.try_update(f)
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

/// A closure with a `Copy` handle.
pub struct Callback<T, R = ()>(Signal<Box<dyn DynFn<T, R>>>);

impl<T: 'static, R: 'static> Callback<T, R> {
    pub fn new(call: impl Fn(T) -> R + 'static) -> Callback<T, R> {
        Callback(Signal::stored(Box::new(call)))
    }

    pub fn run(&self, argument: T) -> R {
        self.0.read().call(argument)
    }
}

/// Schedules `run`, and reruns it whenever a signal that it read changes. `run` receives its previous result.
pub fn effect<T: 'static>(run: impl Fn(Option<T>) -> T + 'static) {
    fn spawn(run: Box<dyn DynFn<()>>) {
        leptos::prelude::Effect::new(move || run.call(()));
    }
    let last = Cell::new(None);
    spawn(Box::new(move |()| last.set(Some(run(last.take())))));
}

/// Implements `Copy` and `Clone` without the bounds on type parameters that deriving would add.
macro_rules! impl_copy {
    ($($handle:ident<$($param:ident),+>),+) => {$(
        impl<$($param),+> Copy for $handle<$($param),+> {}

        impl<$($param),+> Clone for $handle<$($param),+> {
            fn clone(&self) -> Self {
                *self
            }
        }
    )+};
}
impl_copy!(Signal<T>, RwSignal<T>, Memo<T>, StoredValue<T>, Callback<T, R>);

macro_rules! impl_as_signal {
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
impl_as_signal!(RwSignal, Memo);

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a memo that counts how many times `read` has run.
    fn count_runs<T>(read: impl Fn() -> T + 'static) -> Memo<u32> {
        let count = Memo::new(move |previous| {
            read();
            previous.unwrap_or(&0) + 1
        });
        assert_eq!(count.get(), 1);
        count
    }

    #[test]
    fn memo_notifies_only_on_change() {
        let number = RwSignal::new(1);
        let even = Memo::new(move |_| number.get() % 2 == 0);
        let count = count_runs(move || even.get());
        number.set(3);
        assert_eq!(count.get(), 1);
        number.update(|number| *number += 1);
        assert_eq!((count.get(), even.get()), (2, true));
    }

    #[test]
    fn untracked_reads_and_silent_writes_do_not_notify() {
        let number = RwSignal::new(1);
        let doubled = Signal::derive(move || 2 * number.get());
        let (tracked, untracked) =
            (count_runs(move || doubled.get()), count_runs(move || doubled.get_untracked()));
        number.maybe_update(|_| false);
        number.set_if_changed(1);
        assert_eq!(tracked.get(), 1);
        number.set(2);
        assert_eq!((tracked.get(), untracked.get(), doubled.get_untracked()), (2, 1, 4));
    }

    #[test]
    fn global_signal_outlives_the_current_owner() {
        let owner = Owner::new();
        let signal = owner.with(|| RwSignal::global(1));
        owner.cleanup();
        assert_eq!(signal.try_get_untracked(), Some(1));
    }

    #[test]
    fn value_is_dropped_with_its_owner() {
        let (owner, value) = (Owner::new(), Rc::new(()));
        let signal = owner.with(|| RwSignal::new(value.clone()));
        owner.cleanup();
        signal.set(value.clone());
        assert_eq!((signal.try_get_untracked(), signal.try_update(|_| ())), (None, None));
        assert_eq!(Rc::strong_count(&value), 1);
    }
}
