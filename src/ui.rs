//! A type-erased layer over Leptos, and the widgets built on it. Nothing here knows about the page's run.
//!
//! Leptos is monomorphized for every signal type, closure and view shape, and users download every copy.
//! The generic functions here only box their arguments and forward them, so Leptos sees a single value
//! type and a single view type. Leptos still does the tracking, ownership, scheduling and reconciliation.
//!
//! Components import `crate::ui::*` instead of the Leptos prelude. The API follows the Leptos book, except
//! that `view!` always returns a [`View`], nothing has to be `Send`, and element and attribute names aren't
//! checked at compile time.

mod browser;
mod control_flow;
mod layout;
mod notices;
pub mod plot;
pub mod prerender;
pub mod script;
pub mod shortcuts;
mod signal;
mod tag;
mod view;
pub mod widgets;

pub use faultline_i18n::{msg, tr, translate, trn};
pub use faultline_markup::view;
pub use leptos::prelude::{
    Owner, component, document, event_target, event_target_checked, event_target_value, expect_context,
    on_cleanup, provide_context, untrack, use_context, window,
};

pub use self::browser::*;
pub use self::control_flow::*;
pub use self::layout::*;
pub use self::notices::*;
pub use self::signal::*;
pub use self::tag::*;
pub use self::view::*;

/// Declares a `Copy` handle to a struct of signals, so that closures capture one pointer instead of every
/// signal. The struct is leaked, but the signals' values are still freed with their owner.
macro_rules! handle {
    ($(#[$meta:meta])* $handle:ident of $signals:ident) => {
        $(#[$meta])*
        #[derive(Clone, Copy)]
        pub struct $handle(&'static $signals);

        impl $handle {
            fn from_signals(signals: $signals) -> $handle {
                $handle(Box::leak(Box::new(signals)))
            }
        }

        impl std::ops::Deref for $handle {
            type Target = $signals;
            fn deref(&self) -> &$signals {
                self.0
            }
        }
    };
}
pub(crate) use handle;

/// A smaller `dyn Fn`, whose vtable has one call method instead of three (`Fn`, `FnMut` and `FnOnce`).
trait DynFn<A, R = ()> {
    fn call(&self, argument: A) -> R;
}

impl<A, R, F: Fn(A) -> R> DynFn<A, R> for F {
    fn call(&self, argument: A) -> R {
        self(argument)
    }
}
