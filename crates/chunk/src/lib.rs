//! Code splitting for the WebAssembly module.
//!
//! [`chunk!`] marks a function as the entry point of a chunk. After linking, `cargo xtask build --release`
//! moves all code that is reachable only from that function into a separate file. The first call fetches the
//! file, so calls are asynchronous and can fail. [`code!`] is for callers that can't wait, such as the player and the
//! scene: the page fetches their chunks ahead of time.
//!
//! Native builds and builds without the `split` feature are not split, and their calls complete immediately.

mod code;

use std::fmt;
use std::future::Future;
use std::pin::{Pin, pin};
use std::task::{Context, Poll, Waker};

#[cfg(all(feature = "split", target_family = "wasm"))]
#[doc(hidden)]
pub use wasm_split_helpers as helpers;

pub use self::code::{Chunk, Code, Table, chunks_used_by, fetch_all, on_miss};

/// An error from fetching a chunk, typically because the network is down or the site was redeployed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FetchError;

impl fmt::Display for FetchError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("failed to load part of the app")
    }
}

impl std::error::Error for FetchError {}

#[cfg(all(feature = "split", target_family = "wasm"))]
impl From<helpers::SplitLoaderError> for FetchError {
    fn from(_: helpers::SplitLoaderError) -> FetchError {
        FetchError
    }
}

/// The future returned by a chunk's entry point.
pub type ChunkFuture<T> = Pin<Box<dyn Future<Output = Result<T, FetchError>>>>;

/// Polls `future` once and returns its output if it is ready. Always returns `None` in a split build.
pub fn now_or_never<T>(future: impl Future<Output = T>) -> Option<T> {
    if cfg!(all(feature = "split", target_family = "wasm")) {
        return None;
    }
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(value) => Some(value),
        Poll::Pending => None,
    }
}

/// Declares an entry point of a chunk.
///
/// `chunk! { parser: fn parse(text: String) -> u32 { … } }` defines `parse`, which returns a
/// [`ChunkFuture<u32>`](ChunkFuture), and `parse::fetch()`, which preloads the chunk without calling the
/// function. The signature must not use generics, references or `impl Trait`. Entry points with the same
/// `snake_case` chunk name share one file.
#[cfg(all(feature = "split", target_family = "wasm"))]
#[macro_export]
macro_rules! chunk {
    (
        $(#[$meta:meta])*
        $chunk:ident: $vis:vis fn $name:ident($($arg:ident: $type:ty),* $(,)?) $(-> $result:ty)? $body:block
    ) => {
        #[doc(hidden)]
        $vis mod $name {
            // Split points are passed to the linker as exported symbol names, which Rust considers unsafe
            // because they could collide. Each name ends in a hash of its source location, so it is unique.
            #![allow(unsafe_code, missing_docs, dead_code, unused_braces, unused_imports, clippy::all)]
            use super::*;

            #[$crate::helpers::wasm_split(
                $chunk,
                fallible,
                wasm_split_path = $crate::helpers,
                preload(#[doc(hidden)] fetch)
            )]
            pub fn $name($($arg: $type),*) -> Result<$crate::result!($($result)?), $crate::FetchError> {
                Ok($body)
            }

            pub fn call($($arg: $type),*) -> $crate::ChunkFuture<$crate::result!($($result)?)> {
                Box::pin($name($($arg),*))
            }
        }
        $(#[$meta])*
        $vis use $name::call as $name;
    };
}

#[cfg(not(all(feature = "split", target_family = "wasm")))]
#[macro_export]
#[doc(hidden)]
macro_rules! chunk {
    (
        $(#[$meta:meta])*
        $chunk:ident: $vis:vis fn $name:ident($($arg:ident: $type:ty),* $(,)?) $(-> $result:ty)? $body:block
    ) => {
        #[doc(hidden)]
        $vis mod $name {
            #![allow(missing_docs, dead_code, unused_braces, unused_imports, clippy::all)]
            use super::*;

            pub async fn fetch() -> Result<(), $crate::FetchError> {
                Ok(())
            }

            pub fn call($($arg: $type),*) -> $crate::ChunkFuture<$crate::result!($($result)?)> {
                let value: $crate::result!($($result)?) = $body;
                Box::pin(::core::future::ready(Ok(value)))
            }
        }
        $(#[$meta])*
        $vis use $name::call as $name;
    };
}

/// For [`code!`], defines an asynchronous function that is named after the chunk and returns its table.
#[cfg(all(feature = "split", target_family = "wasm"))]
#[doc(hidden)]
#[macro_export]
macro_rules! entry_point {
    ($chunk:ident, $type:ty, $table:expr) => {
        // As in `chunk!`, the exported name is unique.
        #[allow(unsafe_code, improper_ctypes, improper_ctypes_definitions)]
        fn $chunk() -> impl Future<Output = Result<$crate::Table, $crate::FetchError>> {
            #[$crate::helpers::wasm_split($chunk, fallible, wasm_split_path = $crate::helpers)]
            fn $chunk() -> Result<$crate::Table, $crate::FetchError> {
                static TABLE: $type = $table;
                Ok(&TABLE)
            }
            $chunk()
        }
    };
}

#[cfg(not(all(feature = "split", target_family = "wasm")))]
#[doc(hidden)]
#[macro_export]
macro_rules! entry_point {
    ($chunk:ident, $type:ty, $table:expr) => {
        fn $chunk() -> impl Future<Output = Result<$crate::Table, $crate::FetchError>> {
            static TABLE: $type = $table;
            ::core::future::ready(Ok(&TABLE as $crate::Table))
        }
    };
}

/// Expands to the given return type, or to `()` if it is omitted.
#[doc(hidden)]
#[macro_export]
macro_rules! result {
    () => {
        ()
    };
    ($type:ty) => {
        $type
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    chunk! { math: fn sum(values: Vec<u32>) -> u32 { values.iter().sum() } }

    chunk! { math: fn noop() {} }

    #[test]
    fn unsplit_calls_complete_immediately() {
        assert_eq!(now_or_never(sum(vec![1, 2, 3])), Some(Ok(6)));
        assert_eq!(now_or_never(noop()), Some(Ok(())));
        assert_eq!(now_or_never(std::future::pending::<()>()), None);
    }
}
