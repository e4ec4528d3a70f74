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

use faultline_chunk::chunk;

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
        // Routing it here keeps it out of every lesson's first download.
        Rc::new(move || match url.clone() {
            url if url.page.slug() == "design" => lazy(tr!("The page"), move || load_design(url.clone())),
            url => view! { <embed::Embed url/> },
        })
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
        PageKind::Home => lazy(tr!("The page"), move || load_home(url.clone())),
        PageKind::Lesson(slug) | PageKind::Puzzle(slug) => view! { <lesson::LessonPage url slug/> },
        PageKind::Sandbox(_) => lazy(tr!("The page"), move || load_sandbox(url.clone())),
        PageKind::Embed(_) => lazy(tr!("The page"), move || load_embed(url.clone())),
        PageKind::CustomLesson => lazy(tr!("The page"), move || load_custom_lesson(url.clone())),
        PageKind::Author => lazy(tr!("The page"), move || load_author(url.clone())),
        PageKind::Incident(_) => lazy(tr!("The page"), move || load_incidents(url.clone())),
        PageKind::Lab(_) => lazy(tr!("The page"), move || load_lab(url.clone())),
        PageKind::Homework(_) => lazy(tr!("The page"), move || load_homework(url.clone())),
        PageKind::Design(_) => lazy(tr!("The page"), move || load_design(url.clone())),
        PageKind::Trace => lazy(tr!("The page"), move || load_trace(url.clone())),
        PageKind::Other(name) => view! { <not_found::NotFound name/> },
    }
}
