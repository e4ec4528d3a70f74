//! The color theme, taken from the URL, the saved preference or the system setting, in that order.

use super::Icon;
use crate::ui::*;

const STORAGE_KEY: &str = "faultline-theme";

/// The color theme.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Theme {
    /// Follows the system preference.
    #[default]
    Auto,
    /// A light background.
    Light,
    /// A dark background.
    Dark,
}

impl Theme {
    /// Every theme, with its name in URLs and the API.
    pub const ALL: [(&str, Theme); 3] =
        [("auto", Theme::Auto), ("light", Theme::Light), ("dark", Theme::Dark)];

    /// Returns the theme with the given name.
    pub fn from_name(value: &str) -> Option<Theme> {
        Theme::ALL.iter().find(|(name, _)| *name == value).map(|(_, theme)| *theme)
    }

    /// Returns the theme's name in URLs and the API.
    pub fn name(self) -> &'static str {
        Theme::ALL.iter().find(|(_, theme)| *theme == self).map_or("auto", |(name, _)| name)
    }
}

/// The current theme.
#[derive(Clone, Copy)]
pub struct ThemeState(pub RwSignal<Theme>);

/// Returns the page's theme state.
pub fn use_theme() -> ThemeState {
    expect_context::<ThemeState>()
}

/// A button that cycles through the themes.
#[component]
pub fn ThemeButton() -> impl IntoView {
    let theme = use_theme();
    view! {
        <button
            type="button" class="btn square quiet" on:click=move |_| theme.cycle()
            aria-label=move || theme.label() title=move || theme.label()
        >
            {move || theme.icon().view()}
        </button>
    }
}

/// Applies the theme to the document and adds its state to the context.
pub fn apply(requested: Option<Theme>) -> ThemeState {
    let saved = local_storage().and_then(|storage| storage.get_item(STORAGE_KEY).ok().flatten());
    let saved = saved.and_then(|name| Theme::from_name(&name)).unwrap_or_default();
    let state = ThemeState(RwSignal::new(requested.unwrap_or(saved)));
    provide_context(state);
    effect(move |_| {
        let Some(html) = document().document_element() else {
            return;
        };
        // On failure, the page falls back to the system theme.
        let _ = match state.0.get() {
            Theme::Auto => html.remove_attribute("data-theme"),
            theme => html.set_attribute("data-theme", theme.name()),
        };
    });
    state
}

impl ThemeState {
    /// Switches to the next theme and saves the preference.
    pub fn cycle(self) {
        self.0.update(|theme| {
            *theme = match theme {
                Theme::Auto => Theme::Light,
                Theme::Light => Theme::Dark,
                Theme::Dark => Theme::Auto,
            }
        });
        if let Some(storage) = local_storage() {
            // If storage is full, the preference just isn't saved.
            let _ = storage.set_item(STORAGE_KEY, self.0.get_untracked().name());
        }
    }

    /// Returns the label of the theme button.
    pub fn label(self) -> String {
        let label = match self.0.get() {
            Theme::Auto => tr!("Theme: auto"),
            Theme::Light => tr!("Theme: light"),
            Theme::Dark => tr!("Theme: dark"),
        };
        label.to_owned()
    }

    /// Returns the icon of the theme button.
    pub fn icon(self) -> Icon {
        match self.0.get() {
            Theme::Auto => Icon::HalfCircle,
            Theme::Light => Icon::Sun,
            Theme::Dark => Icon::Moon,
        }
    }
}
