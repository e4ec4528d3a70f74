//! Reusable UI components and helpers.

mod colors;
pub mod editor;
mod file;
mod focus;
mod icons;
mod lazy;
mod menu;
mod popover;
mod site_header;
mod tabs;
mod theme;

pub use colors::hue_attr;
pub use file::FileButton;
pub use focus::{focus_on, hand_off_focus, is_focus_lost, preserve_focus, reveal, reveal_element};
pub use icons::Icon;
pub use lazy::{INDICATOR_DELAY, LazyPane, PaneFuture, deferred, lazy, lazy_from, spawn_eager, when_fetched};
pub use menu::MenuBox;
pub use popover::popover;
pub use site_header::SiteHeader;
pub use tabs::{Tabs, id as tab_id};
pub use theme::{Theme, ThemeButton, ThemeState, apply as apply_theme, use_theme};
