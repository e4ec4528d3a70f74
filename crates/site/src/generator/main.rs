//! The page generator: a WebAssembly program that `cargo xtask build` runs under Node.js, through `host.mjs`.
//!
//! It links the crates that were compiled for the app, so a build compiles the engine only once.

mod host;

use std::error::Error;
use std::pin::pin;
use std::task::{Context, Poll, Waker};

use faultline_course::{Lesson, content};
use faultline_i18n::Catalog;
use faultline_player::pictures;
use faultline_site::{BuildInfo, DataFile, Manifest, solutions};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() {
    if cfg!(not(target_family = "wasm")) {
        return eprintln!("This program runs as WebAssembly. Use `cargo xtask build`.");
    }
    std::panic::set_hook(Box::new(|panic| host::fail(&panic.to_string())));
    if let Err(error) = run_jobs() {
        host::fail(&error.to_string());
    }
}

fn run_jobs() -> Result<()> {
    for chunk in faultline_player::all_chunks() {
        block_on(chunk.fetch())?;
    }
    content::mount(&host::Files);
    while let Some(job) = host::next_job() {
        run(&job.lines().collect::<Vec<_>>())?;
    }
    Ok(())
}

/// Runs one job, which is a verb and its arguments.
fn run(job: &[&str]) -> Result<()> {
    match *job {
        ["pages", dist, manifest, profile, name, ref repository @ ..] => {
            let build =
                BuildInfo { name, repository: repository.first().copied(), is_release: profile == "release" };
            let pages = faultline_site::pages(build)?;
            pages.iter().for_each(|page| write_all(&format!("{dist}/{}", page.path), &page.data));
            host::write(manifest, &serde_json::to_vec(&Manifest::new(&pages, build))?);
        }
        ["solve", dir, ref versions @ ..] => {
            write_all(
                dir,
                &solutions::files(versions.iter().copied().map(read_lesson).collect::<Result<_>>()?),
            );
        }
        // A catalog stays installed, so all the jobs of one process must be in the same language.
        ["draw", section, lesson, picture, ref catalogs @ ..] => {
            for catalog in catalogs {
                Catalog::from_mo(host::read(catalog)?.leak()).ok_or("malformed message catalog")?.install();
            }
            let frame = match section {
                "lesson" => pictures::of_lesson(read_lesson(lesson)?),
                "sandbox" => pictures::of_sandbox(&serde_json::from_slice(&host::read(lesson)?)?),
                _ => pictures::of_puzzle(read_lesson(lesson)?),
            };
            // The card of a lesson that can't be played stays blank. `faultline verify` explains why.
            host::write(picture, frame.map(|frame| frame.to_svg()).unwrap_or_default().as_bytes());
        }
        _ => return Err(format!("unknown job {job:?}").into()),
    }
    Ok(())
}

fn read_lesson(path: &str) -> Result<Lesson> {
    Ok(serde_json::from_slice(&host::read(path)?)?)
}

fn write_all(dir: &str, files: &[DataFile]) {
    files.iter().for_each(|(name, content)| host::write(&format!("{dir}/{name}"), content));
}

/// Waits for a chunk. This module is never split, so the host reports each one as loaded at once.
fn block_on<T>(future: impl Future<Output = T>) -> T {
    // Each chunk takes one more poll.
    const MAX_POLLS: usize = 1_000;
    let mut future = pin!(future);
    for _ in 0..MAX_POLLS {
        if let Poll::Ready(value) = future.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            return value;
        }
    }
    panic!("the host didn't report a chunk as loaded")
}
