//! Small parts that every pane uses.

mod colours;
mod file;
mod focus;
mod icons;
mod lazy;
mod menu;
mod notice;
pub mod steps;
mod tabs;
mod theme;
pub mod words;

pub use colours::{epoch_word, hue_word};
pub use file::FileButton;
pub use focus::{focus_first, focus_is_lost, focus_on, focused_number, hand_focus_on, keep_focus_by};
pub use icons::Icon;
pub use lazy::{LazyPane, PaneFuture, lazy, lazy_from, soon, spawn_at_once, when_fetched};
pub use menu::MenuBox;
pub use notice::{LiveRegion, Notices};
pub use tabs::{Tabs, id as tab_id};
pub use theme::{ThemeButton, Themes, apply as apply_theme, use_themes};
