//! Leptos, compiled once. Every part of the page begins with `use crate::ui::*`.
//!
//! Leptos compiles its machinery anew for each type that a signal holds, each closure and each shape of a view, and
//! a visitor downloads every copy. So what is generic here only boxes its argument and hands it on: Leptos sees one
//! type of value and one type of view. It still tracks, owns, schedules and reconciles them, and names and markup are
//! those of its book.

mod browser;
mod flow;
mod signal;
mod tag;
mod view;

pub use faultline_i18n::{msg, tr, translate, trn};
pub use faultline_markup::view;
pub use leptos::prelude::{
    Owner, component, document, event_target, event_target_checked, event_target_value, expect_context,
    on_cleanup, provide_context, untrack, use_context, window,
};

pub use self::browser::*;
pub use self::flow::*;
pub use self::signal::*;
pub use self::tag::*;
pub use self::view::*;

/// Declares a handle on a struct of many signals. Closures then hold one word in place of a copy of each; for that
/// the struct stays in memory until the page ends, though not what its signals hold.
macro_rules! handle {
    ($(#[$meta:meta])* $handle:ident of $signals:ident) => {
        $(#[$meta])*
        #[derive(Clone, Copy)]
        pub struct $handle(&'static $signals);

        impl $handle {
            fn of(signals: $signals) -> $handle {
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

/// A closure behind a pointer. `dyn Fn` would bring three functions for each, one for every way to call it.
trait Call<A, R = ()> {
    fn call(&self, argument: A) -> R;
}

impl<A, R, F: Fn(A) -> R> Call<A, R> for F {
    fn call(&self, argument: A) -> R {
        self(argument)
    }
}
