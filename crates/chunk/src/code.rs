//! Code that is fetched ahead of time, and then called synchronously.

use std::any::Any;
use std::cell::RefCell;
use std::future::poll_fn;
use std::marker::PhantomData;
use std::sync::OnceLock;
use std::task::Poll;

use crate::{ChunkFuture, FetchError, now_or_never};

/// A chunk's table of entry points, with its type erased so that all chunks share the code that loads them.
#[doc(hidden)]
pub type Table = &'static (dyn Any + Send + Sync);

/// The download behind a [`Code`].
#[derive(Debug)]
pub struct Chunk {
    name: &'static str,
    load: fn() -> ChunkFuture<Table>,
    table: OnceLock<Table>,
}

impl Chunk {
    /// Returns the chunk's name, in `snake_case`.
    pub fn name(&self) -> &'static str {
        self.name
    }

    /// Returns `true` if the chunk's code can be called. It always can in a build that isn't split.
    pub fn is_loaded(&self) -> bool {
        self.table().is_some()
    }

    /// Downloads the chunk, unless it's loaded already. A failed download can be tried again.
    pub fn fetch(&'static self) -> ChunkFuture<()> {
        Box::pin(async {
            if self.table.get().is_none() {
                let table = (self.load)().await?;
                self.table.get_or_init(|| table);
            }
            Ok(())
        })
    }

    /// Like [`Chunk::table`], for a caller that counts on it.
    fn expect_table(&self) -> Result<Table, FetchError> {
        self.table()
            .ok_or(FetchError)
            .inspect_err(|_| ON_MISS.get().iter().for_each(|report| report(self.name)))
    }

    fn table(&self) -> Option<Table> {
        self.table.get().copied().or_else(|| {
            let table = now_or_never(async { (self.load)().await })?.ok()?;
            Some(*self.table.get_or_init(|| table))
        })
    }
}

/// Two tables in one file are different chunks, because each has to be fetched.
impl PartialEq for Chunk {
    fn eq(&self, other: &Chunk) -> bool {
        std::ptr::eq(self, other)
    }
}

static ON_MISS: OnceLock<fn(&str)> = OnceLock::new();

/// Sets the function that is told the name of each chunk whose code is asked for before it has been fetched. Most callers
/// carry on without that code, so the mistake would otherwise go unnoticed.
pub fn on_miss(report: fn(&str)) {
    ON_MISS.get_or_init(|| report);
}

/// A table of entry points, of type `T`, whose code is in a chunk. Declare one with [`code!`](crate::code).
#[derive(Debug)]
pub struct Code<T> {
    chunk: Chunk,
    table_type: PhantomData<T>,
}

impl<T: Any> Code<T> {
    #[doc(hidden)]
    pub const fn new(name: &'static str, load: fn() -> ChunkFuture<Table>) -> Code<T> {
        Code { chunk: Chunk { name, load, table: OnceLock::new() }, table_type: PhantomData }
    }

    /// Returns the chunk to fetch before calling [`Code::get`].
    pub const fn chunk(&self) -> &Chunk {
        &self.chunk
    }

    /// Returns the entry points. In a split build, this fails until the chunk has been fetched.
    pub fn get(&'static self) -> Result<&'static T, FetchError> {
        if cfg!(not(target_family = "wasm")) {
            record_use(&self.chunk);
        }
        (self.chunk.expect_table()? as &dyn Any).downcast_ref().ok_or(FetchError)
    }
}

/// Declares a [`Code`]: `code! { parser: static PARSER: Parser = Parser { parse } }`.
///
/// The value is a constant, typically a struct of function pointers. What only it refers to moves into the chunk, so a
/// single direct call from elsewhere moves a function back. Without `static` and a name, this is an expression of type
/// `&'static Code`.
///
/// `code! { parser: static PARSER }` has no entry points. It only names a chunk, so that it can be fetched ahead of time.
#[macro_export]
macro_rules! code {
    ($(#[$meta:meta])* $chunk:ident: $vis:vis static $name:ident: $type:ty = $table:expr) => {
        $(#[$meta])*
        $vis static $name: $crate::Code<$type> = {
            $crate::entry_point!($chunk, $type, $table);
            $crate::Code::new(stringify!($chunk), || Box::pin($chunk()))
        };
    };
    ($(#[$meta:meta])* $chunk:ident: $vis:vis static $name:ident) => {
        $crate::code! { $(#[$meta])* $chunk: $vis static $name: fn() = || {} }
    };
    ($chunk:ident: $type:ty = $table:expr) => {{
        $crate::code! { $chunk: static CODE: $type = $table }
        &CODE
    }};
}

/// Downloads chunks at the same time. Fails if any of them does, once the others have finished.
pub fn fetch_all(chunks: &[&'static Chunk]) -> ChunkFuture<()> {
    let mut pending: Vec<_> = chunks.iter().map(|chunk| chunk.fetch()).collect();
    let mut result = Ok(());
    Box::pin(poll_fn(move |cx| {
        pending.retain_mut(|fetch| fetch.as_mut().poll(cx).map(|it| result = result.and(it)).is_pending());
        if pending.is_empty() { Poll::Ready(result) } else { Poll::Pending }
    }))
}

thread_local! {
    /// The chunks for [`chunks_used_by`], while it runs.
    static USED: RefCell<Option<Vec<&'static Chunk>>> = const { RefCell::new(None) };
}

fn record_use(chunk: &'static Chunk) {
    USED.with_borrow_mut(|used| {
        used.iter_mut().filter(|it| !it.contains(&chunk)).for_each(|it| it.push(chunk))
    });
}

/// Returns the chunks whose [`Code`] `action` asks for on this thread, so that a native test can check that
/// a page would have fetched them.
pub fn chunks_used_by(action: impl FnOnce()) -> Vec<&'static Chunk> {
    USED.set(Some(vec![]));
    action();
    USED.take().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU32, Ordering};

    use super::*;

    code! { math: static DOUBLE: fn(u32) -> u32 = |n| 2 * n }

    #[test]
    fn unsplit_code_needs_no_fetch_and_its_use_is_recorded() {
        let double = || assert_eq!(DOUBLE.get().unwrap()(21), 42);
        assert_eq!(chunks_used_by(|| (0..2).for_each(|_| double())), [DOUBLE.chunk()]);
        assert!(chunks_used_by(|| assert!(DOUBLE.chunk().is_loaded())).is_empty());
    }

    #[test]
    fn a_loaded_chunk_is_not_fetched_again() {
        static LOADS: AtomicU32 = AtomicU32::new(0);
        static COUNTED: Code<u32> = Code::new("counted", || {
            LOADS.fetch_add(1, Ordering::Relaxed);
            Box::pin(async { Ok(&42_u32 as Table) })
        });
        for _ in 0..2 {
            assert_eq!(now_or_never(COUNTED.chunk().fetch()), Some(Ok(())));
        }
        assert_eq!(LOADS.load(Ordering::Relaxed), 1);
    }

    #[test]
    fn one_failed_download_fails_the_batch() {
        static LOST: Code<u32> = Code::new("lost", || Box::pin(async { Err(FetchError) }));
        let answer = code! { answer: u32 = 42 };
        assert_eq!(now_or_never(fetch_all(&[LOST.chunk(), answer.chunk()])), Some(Err(FetchError)));
        assert_eq!((LOST.get(), answer.get()), (Err(FetchError), Ok(&42)));
    }
}
