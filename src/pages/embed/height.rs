//! How high an embed wants to be.
//!
//! That follows from its width and its text, never from the height that it has, and at one width it only grows: so it
//! settles at once, the page around it does not jump from step to step, and no page grows for ever.

use leptos::html::Div;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

use crate::ui::*;

/// Below this width the picture stands above the text; the style sheet knows it, too.
const NARROW: f64 = 900.0;
/// Then it has this share of the height,
const PICTURE_SHARE: f64 = 0.45;
/// but no more than this.
const PICTURE_MOST: f64 = 340.0;
/// The line below everything.
const FOOT: f64 = 34.0;
/// A text that wants more than this scrolls.
const MAX_HEIGHT: f64 = 1_200.0;

/// What an embed shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shown {
    /// The whole lesson.
    Lesson,
    /// The picture alone.
    Picture,
    /// The picture, and the diagram below it.
    Both,
}

/// The height at which an embed of that width looks right, whatever its text says; pixels.
fn least(shown: Shown, width: f64) -> f64 {
    let picture = match shown {
        Shown::Lesson if width < NARROW => (width * 0.85).clamp(260.0, PICTURE_MOST) / PICTURE_SHARE,
        Shown::Lesson => ((width - 340.0) * 0.62).clamp(460.0, 560.0),
        Shown::Picture => (width * 0.6).clamp(406.0, 560.0),
        Shown::Both => (width * 0.6).clamp(406.0, 560.0) + 200.0,
    };
    (picture + FOOT).round()
}

/// The height at which a text fits in that now lacks `missing` pixels in a frame of that height.
fn enough(width: f64, height: f64, missing: f64) -> f64 {
    // One pixel may be a matter of rounding, and would come back for ever.
    if missing <= 1.0 {
        return 0.0;
    }
    let enough = if width < NARROW {
        let text = height - FOOT - ((height - FOOT) * PICTURE_SHARE).min(PICTURE_MOST) + missing;
        (text / (1.0 - PICTURE_SHARE)).min(text + PICTURE_MOST) + FOOT
    } else {
        height + missing
    };
    enough.ceil().min(MAX_HEIGHT)
}

/// The height that the embed wants, pixels; 0 until it is known.
pub fn wanted(shown: Shown, embed: NodeRef<Div>) -> Signal<f64> {
    let size = use_element_size(embed);
    let wanted = RwSignal::new((0.0, 0.0));
    let measure = move || {
        let Some(embed) = embed.get_untracked() else { return };
        let (width, height) = (f64::from(embed.client_width()), f64::from(embed.client_height()));
        let text = embed.query_selector(".lesson-page").ok().flatten();
        let missing = text.map_or(0, |text| text.scroll_height() - text.client_height());
        let (old, before) = wanted.get_untracked();
        let before = if old == width { before } else { 0.0 };
        let now = least(shown, width).max(enough(width, height, missing.into())).max(before);
        if width > 0.0 && (width, now) != (old, before) {
            wanted.set((width, now));
        }
    };
    effect(move |_| {
        size.width.track();
        size.height.track();
        request_animation_frame(measure);
    });
    effect(move |_| {
        if let Some(embed) = embed.get() {
            watch_text(&embed, measure);
        }
    });
    Signal::derive(move || wanted.get().1)
}

/// Calls `measure` whenever the text is another one, for as long as the page lives.
fn watch_text(embed: &web_sys::HtmlDivElement, measure: impl Fn() + Copy + 'static) {
    let changed = Closure::<dyn Fn()>::new(move || request_animation_frame(measure)).into_js_value();
    let text = embed.query_selector(".pane-lesson").ok().flatten();
    let Some(text) = text else { return };
    if let Ok(observer) = web_sys::MutationObserver::new(changed.unchecked_ref()) {
        let what = web_sys::MutationObserverInit::new();
        what.set_child_list(true);
        what.set_subtree(true);
        what.set_character_data(true);
        // What opens and shuts by itself says so with an attribute.
        what.set_attribute_filter(&js_sys::Array::of2(&"open".into(), &"hidden".into()));
        let _ = observer.observe_with_options(&text, &what);
        std::mem::forget(observer);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_host_that_obeys_is_asked_once() {
        let room = |width: f64, height: f64| match height - FOOT {
            player if width < NARROW => player - (player * PICTURE_SHARE).min(PICTURE_MOST),
            player => player,
        };
        for width in [320.0, 500.0, 700.0, 1_200.0] {
            let first = least(Shown::Lesson, width);
            for more in [2.0, 150.0, 400.0] {
                let text = room(width, first) + more;
                let second = enough(width, first, more);
                assert!(
                    second > first && text - room(width, second) <= 1.0,
                    "at {width} it still does not fit"
                );
                assert_eq!(enough(width, second, 1.0), 0.0, "what is rounded does not grow");
            }
        }
    }

    #[test]
    fn heights_are_those_of_a_page_and_not_of_a_screen() {
        for (width, lesson, picture) in
            [(320.0, 638.0, 440.0), (700.0, 790.0, 454.0), (1_200.0, 567.0, 594.0)]
        {
            assert_eq!((least(Shown::Lesson, width), least(Shown::Picture, width)), (lesson, picture));
        }
    }
}
