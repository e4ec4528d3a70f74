//! The web app's entry point, which replaces the static HTML with the page that the URL selects.
//!
//! The app renders views from `faultline_sim` and forwards user input to it. It must never depend on a specific
//! protocol. Each module uses only those after it in this list, and `cargo xtask tidy` rejects cycles: [`pages`],
//! [`api`], [`lesson`], [`shell`], [`workbench`], [`stage`], [`platform`], [`session`], [`ui`].

mod api;
mod lesson;
mod pages;
mod platform;
mod session;
mod shell;
mod stage;
mod ui;
mod workbench;

use crate::platform::page_url::PageUrl;
use crate::platform::{language, visit, worker};
use crate::ui::*;

/// Smaller and faster than the default allocator.
#[cfg(target_family = "wasm")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

fn main() {
    visit::restart_on_panic();
    faultline_chunk::on_miss(|name| {
        leptos::logging::warn!("the chunk {name} was used before it was fetched")
    });
    if worker::is_worker() {
        return worker::serve();
    }
    prerender::init();
    wasm_bindgen_futures::spawn_local(mount_page());
}

async fn mount_page() {
    any_spawner::Executor::init_wasm_bindgen().expect("the executor should only be initialized once");
    language::init().await;
    let url = PageUrl::current().await;
    // Match on the tag as well, because the home page has a section with the same ID.
    if let Ok(Some(outline)) = document().query_selector("pre#course") {
        faultline_course::init_outline(|| outline.text_content().unwrap_or_default());
    }
    // Remove the static fallback content.
    if let Some(prose) = document().get_element_by_id("prose") {
        prose.remove();
    }
    if let Some(body) = document().body() {
        // Keep the view mounted for the lifetime of the page.
        std::mem::forget(mount_to(&body, || view! { <pages::Page url=url/> }));
    }
}
