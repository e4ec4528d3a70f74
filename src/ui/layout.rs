//! The state that selects the page's layout in the style sheets.
//!
//! A media query can't tell an embed from a window of the same size, so the root element has two classes instead.
//! `compact` shows a step's text one card at a time, and `one-column` is an upright phone's layout.

use super::*;

// Keep the first three queries in sync with `scripts/first.js`.
const PHONE: &str = "(width < 700px), (height < 480px)";
/// The other windows with little room for text: very short ones, and upright tablets.
const CRAMPED: &str =
    "(height < 620px), (width < 1200px) and (height < 700px), (width < 1100px) and (height >= 1000px)";
const ONE_COLUMN: &str = "(width < 700px) and (height >= 480px), (width < 560px)";
const ONE_COLUMN_EMBED: &str = "(width < 600px)";

handle! {
    /// The state that the panes of a page share in order to lay themselves out.
    PageLayout of PageLayoutState
}

pub struct PageLayoutState {
    /// Whether the page is a whole lesson or sandbox in an embed, which is compact at any size.
    pub is_embedded_lesson: RwSignal<bool>,
    /// Whether the page shows slides, which fit their text to the window by themselves.
    pub has_slides: RwSignal<bool>,
    /// Whether the text has a bar of buttons, which the playback controls join on a phone.
    pub has_bar: RwSignal<bool>,
    /// Whether the playback controls are showing.
    pub has_transport: RwSignal<bool>,
    /// Whether a phone shows all of them, rather than only Play.
    pub is_transport_unfolded: RwSignal<bool>,
}

pub fn use_page_layout() -> PageLayout {
    expect_context()
}

impl PageLayout {
    /// Provides the state as context, and keeps the root element's classes up to date.
    pub fn provide() {
        let layout = PageLayout::from_signals(PageLayoutState {
            is_embedded_lesson: RwSignal::new(false),
            has_slides: RwSignal::new(false),
            has_bar: RwSignal::new(false),
            has_transport: RwSignal::new(false),
            is_transport_unfolded: RwSignal::new(false),
        });
        provide_context(layout);
        let [phone, cramped, one_column, one_column_embed] =
            [PHONE, CRAMPED, ONE_COLUMN, ONE_COLUMN_EMBED].map(use_media_query);
        effect(move |_| {
            let is_reading = !layout.has_slides.get();
            let is_embed = is_reading && layout.is_embedded_lesson.get();
            let one_column = if is_embed { one_column_embed } else { one_column };
            let classes = document().document_element()?.class_list();
            classes
                .toggle_with_force("compact", is_embed || phone.get() || is_reading && cramped.get())
                .ok()?;
            classes.toggle_with_force("one-column", one_column.get()).ok()
        });
    }
}
