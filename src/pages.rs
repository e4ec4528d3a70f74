//! The site's pages, with one module per address.
//!
//! Every page is a static HTML file that `cargo xtask build` generates, so there is no server or client-side
//! routing. [`Page`] renders the one that the document names. Only the lesson page is in the first download;
//! the rest are chunks.

mod author;
mod custom;
mod design;
mod embed;
pub mod home;
mod homework;
mod incidents;
mod lab;
mod lesson;
mod not_found;
mod sandbox;
mod trace;

use std::rc::Rc;

use faultline_chunk::{ChunkFuture, chunk, fetch_all};

use crate::platform::page_url::{PageKind, PageUrl};
use crate::ui::widgets::{LazyPane, apply_theme, lazy};
use crate::ui::*;

chunk! {
    home: fn load_home(url: PageUrl) -> LazyPane {
        Rc::new(move || view! { <home::Home warnings=url.warnings.clone()/> })
    }
}
chunk! {
    sandbox: fn load_sandbox(url: PageUrl) -> LazyPane {
        Rc::new(move || view! { <sandbox::SandboxPage url=url.clone()/> })
    }
}
chunk! {
    embed: fn load_embed(url: PageUrl) -> LazyPane {
        Rc::new(move || view! { <embed::Embed url=url.clone()/> })
    }
}
chunk! {
    author: fn load_custom_lesson(url: PageUrl) -> LazyPane {
        Rc::new(move || view! { <custom::CustomLesson url=url.clone()/> })
    }
}
chunk! {
    author: fn load_author(url: PageUrl) -> LazyPane {
        Rc::new(move || view! { <author::Author url=url.clone()/> })
    }
}

chunk! {
    incidents: fn load_incidents(url: PageUrl) -> LazyPane {
        Rc::new(move || view! { <incidents::Incident url=url.clone()/> })
    }
}
chunk! {
    lab: fn load_lab(url: PageUrl) -> LazyPane {
        Rc::new(move || view! { <lab::Lab url=url.clone()/> })
    }
}
chunk! {
    homework: fn load_homework(url: PageUrl) -> LazyPane {
        Rc::new(move || view! { <homework::Homework url=url.clone()/> })
    }
}
chunk! {
    design: fn load_design(url: PageUrl) -> LazyPane {
        Rc::new(move || view! { <design::Design url=url.clone()/> })
    }
}
chunk! {
    trace: fn load_trace(url: PageUrl) -> LazyPane {
        Rc::new(move || view! { <trace::TracePage url=url.clone()/> })
    }
}

/// Renders the page that the URL refers to.
#[component]
pub fn Page(url: PageUrl) -> impl IntoView {
    apply_theme(url.theme);
    PageLayout::provide();
    match url.page.clone() {
        PageKind::Home => lazy_page(url, load_home),
        PageKind::Lesson(slug) | PageKind::Puzzle(slug) => {
            prerender::defer_downloads();
            view! { <lesson::LessonPage url slug/> }
        }
        PageKind::Sandbox(_) => lazy_page(url, load_sandbox),
        PageKind::Embed(slug) if slug == "design" => lazy_page(url, load_design),
        PageKind::Embed(slug) if slug.starts_with(embed::SANDBOX_PREFIX) => lazy_page(url, load_embed),
        PageKind::Embed(_) => {
            prerender::defer_downloads();
            lazy(tr!("The page"), move || load_embed(url.clone()))
        }
        PageKind::CustomLesson => lazy_page(url, load_custom_lesson),
        PageKind::Author => lazy_page(url, load_author),
        PageKind::Incident(_) => lazy_page(url, load_incidents),
        PageKind::Lab(_) => lazy_page(url, load_lab),
        PageKind::Homework(_) => lazy_page(url, load_homework),
        PageKind::Design(_) => lazy_page(url, load_design),
        PageKind::Trace => lazy_page(url, load_trace),
        PageKind::Other(name) => view! { <not_found::NotFound name/> },
    }
}

/// Renders a page that can put anything on its stage, once the player's common code and its own have loaded.
fn lazy_page(url: PageUrl, load: fn(PageUrl) -> ChunkFuture<LazyPane>) -> View {
    lazy(tr!("The page"), move || {
        let url = url.clone();
        // The document preloads both, so they download in parallel.
        Box::pin(async move {
            fetch_all(&faultline_player::common_chunks()).await?;
            load(url).await
        })
    })
}
