//! The web app: reads which page it is on, and mounts that page in place of its prose.
//!
//! It draws what `faultline_sim` says and does what its reader asks. It must never know a
//! particular protocol, and nothing in it may change a world but [`session::Session`].

mod address;
mod api;
mod charts;
mod checks;
mod exchange;
mod faults;
mod first;
mod history;
mod inspector;
mod json;
mod keys;
mod language;
mod lesson;
mod pages;
mod plan;
mod playback;
mod progress;
mod session;
mod shell;
mod spacetime;
mod stage;
mod transport;
mod ui;
mod widgets;
mod worker;

use crate::address::{Address, PageKind};
use crate::ui::*;

/// Smaller and quicker than the standard library's.
#[cfg(target_family = "wasm")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

fn main() {
    console_error_panic_hook::set_once();
    if worker::is_worker() {
        return worker::serve();
    }
    first::arrive();
    wasm_bindgen_futures::spawn_local(show_page());
}

async fn show_page() {
    any_spawner::Executor::init_wasm_bindgen().expect("nothing has been spawned yet");
    let address = Address::of_this_page().await;
    if matches!(address.page, PageKind::Sandbox(_)) || shell::details_were_open() {
        shell::fetch_workbench().await;
    }
    language::speak(address.language.as_deref(), matches!(address.page, PageKind::Embed(_)));
    // The start page has a part of that name, too.
    if let Ok(Some(map)) = document().query_selector("pre#course") {
        faultline_lessons::open_map(|| map.text_content().unwrap_or_default());
    }
    // The prose was for readers without the program.
    if let Some(prose) = document().get_element_by_id("prose") {
        prose.remove();
    }
    if let Some(body) = document().body() {
        // It stays as long as the page does.
        std::mem::forget(mount_to(&body, || view! { <pages::Page address/> }));
    }
}
