//! The pages: which one the document is, and what stands on it.

mod author;
mod embed;
pub mod home;
mod incidents;
mod lesson;
mod not_found;
mod own;
mod sandbox;
mod trace;

use std::rc::Rc;

use faultline_chunk::chunk;

use crate::address::{Address, PageKind};
use crate::ui::*;
use crate::widgets::{LazyPane, apply_theme, lazy};

chunk! {
    home: fn show_home(address: Address) -> LazyPane {
        Rc::new(move || view! { <home::Home warnings=address.warnings.clone()/> })
    }
}
chunk! {
    sandbox: fn show_sandbox(address: Address) -> LazyPane {
        Rc::new(move || view! { <sandbox::Sandbox address=address.clone()/> })
    }
}
chunk! {
    embed: fn show_embed(address: Address) -> LazyPane {
        Rc::new(move || view! { <embed::Embed address=address.clone()/> })
    }
}
chunk! {
    author: fn show_own(address: Address) -> LazyPane {
        Rc::new(move || view! { <own::OwnLesson address=address.clone()/> })
    }
}
chunk! {
    author: fn show_author(address: Address) -> LazyPane {
        Rc::new(move || view! { <author::Author address=address.clone()/> })
    }
}

chunk! {
    incidents: fn show_incidents(address: Address) -> LazyPane {
        Rc::new(move || view! { <incidents::Incidents address=address.clone()/> })
    }
}
chunk! {
    trace: fn show_trace(address: Address) -> LazyPane {
        Rc::new(move || view! { <trace::TracePage address=address.clone()/> })
    }
}

/// The page that the address names.
#[component]
pub fn Page(address: Address) -> impl IntoView {
    apply_theme(address.theme);
    match address.page.clone() {
        PageKind::Home => lazy("The page", move || show_home(address.clone())),
        PageKind::Lesson(slug) => view! { <lesson::LessonPage address slug/> },
        PageKind::Sandbox(_) => lazy("The page", move || show_sandbox(address.clone())),
        PageKind::Embed(_) => lazy("The page", move || show_embed(address.clone())),
        PageKind::OwnLesson => lazy("The page", move || show_own(address.clone())),
        PageKind::Author => lazy("The page", move || show_author(address.clone())),
        PageKind::Incidents => lazy("The page", move || show_incidents(address.clone())),
        PageKind::Trace => lazy("The page", move || show_trace(address.clone())),
        PageKind::Other(name) => view! { <not_found::NotFound name/> },
    }
}
