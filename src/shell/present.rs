//! The parts of presentation mode that lessons and sandboxes share: the bar at the top, full screen, the QR code
//! and text that fits its pane.
//!
//! A page presents while its `ViewMode` says so. `style/present.css` then magnifies the whole app by the
//! factor set here, so the stage is laid out for a small screen and its labels grow along with the text.

mod fit;
mod qr;

use std::rc::Rc;

use faultline_chunk::chunk;
use faultline_player::runner::Screen;
use faultline_scene::Window;
use js_sys::{Function, Promise, Reflect};
use leptos::ev::{KeyboardEvent, keydown, resize};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

pub use self::fit::fit_text;
pub use self::qr::{QrCode, audience_link};
use crate::session::{CurrentLesson, StepDirection, use_current_lesson};
use crate::shell::keys;
use crate::ui::widgets::{Icon, LazyPane, Theme, lazy, use_theme};
use crate::ui::*;

/// The path of the full-screen icon, on a 16×16 grid.
const FULL_SCREEN_ICON: &str =
    "M2 2h4.5v1.5h-3v3H2zM9.5 2H14v4.5h-1.5v-3h-3zM2 9.5h1.5v3h3V14H2zM12.5 9.5H14V14H9.5v-1.5h3z";

chunk! {
    present: fn load_bar(title: Signal<String>, controls: Option<Callback<(), View>>) -> LazyPane {
        Rc::new(move || view! { <Bar title controls/> })
    }
}

/// Renders the bar, and keeps the page set up for a projector for as long as it's mounted. A sandbox has `controls` in
/// place of a lesson's progress.
pub fn bar(title: Signal<String>, controls: Option<Callback<(), View>>) -> View {
    lazy(tr!("The header"), move || load_bar(title, controls))
}

#[component]
fn Bar(title: Signal<String>, controls: Option<Callback<(), View>>) -> impl IntoView {
    let current_lesson = use_current_lesson();
    let is_framed = window().parent().ok().flatten().is_some_and(|parent| parent != window());
    let shows_code = RwSignal::new(false);
    use_light_theme();
    magnify();
    listen(shows_code, is_framed);
    if !is_framed {
        effect(move |_| write_url(current_lesson.screen(), true));
        enter_full_screen();
    }
    let progress = move || {
        let (step, steps) = current_lesson.status().map(|lesson| (lesson.step, lesson.steps))?;
        Some(view! {
            <div
                class="steps" role="progressbar" aria-label=tr!("Step {step} of {total}", total = steps)
                aria-valuemin="1" aria-valuemax=steps aria-valuenow=step
            >
                {(1..=steps).map(|number| view! { <i class:on=number <= step></i> }).collect_view()}
            </div>
        })
    };
    let window_buttons = (!is_framed).then(|| {
        view! {
            <button
                type="button" class="btn square quiet" aria-label=tr!("Full screen") title=tr!("Full screen (F)")
                on:click=move |_| toggle_full_screen()
            >
                <svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d=FULL_SCREEN_ICON/></svg>
            </button>
            <button
                type="button" class="btn square quiet" aria-label=tr!("Stop presenting") title=tr!("Stop presenting")
                on:click=move |_| stop(current_lesson)
            >
                {Icon::Close.view()}
            </button>
        }
    });
    let is_step = move || matches!(current_lesson.screen(), Some(Screen::Step(_)));
    let link = Memo::new(move |_| audience_link(current_lesson));
    view! {
        <header class="top present-bar" class:narrow=is_step>
            <p class="top-title"><b>{move || title.get()}</b></p>
            {controls.map_or_else(|| progress.into_view(), |render| untrack(|| render.run(())))}
            <button
                type="button" class="btn quiet qr-button" aria-label=tr!("QR code") title=tr!("Enlarge the QR code (Q)")
                aria-expanded=move || shows_code.get().to_string() on:click=move |_| shows_code.update(|it| *it = !*it)
            >
                <QrCode link/>
            </button>
            {window_buttons}
        </header>
        <Show when=move || shows_code.get()>
            <section class="qr-sheet" aria-label=tr!("QR code") on:click=move |_| shows_code.set(false)>
                <h1>{tr!("Try it on your phone")}</h1>
                <QrCode link/>
                <p>{link}</p>
            </section>
        </Show>
    }
}

/// Handles the keys that every presentation has. Listening on the body puts it ahead of the page keys.
fn listen(shows_code: RwSignal<bool>, is_framed: bool) {
    let current_lesson = use_current_lesson();
    let wants_full_screen = StoredValue::new(!is_framed && document().fullscreen_element().is_none());
    let Some(body) = document().body() else { return };
    on_element(&body, keydown, move |event: KeyboardEvent| {
        if !keys::is_available(&event) {
            return;
        }
        match event.key().as_str() {
            "Escape" | "PageDown" | "PageUp" if shows_code.get_untracked() => shows_code.set(false),
            "q" | "Q" => shows_code.update(|it| *it = !*it),
            // The start button of many remotes sends F5, which would reload the page.
            "F5" if !is_framed => enter_full_screen(),
            "f" | "F" if !is_framed => toggle_full_screen(),
            "Escape" if !is_framed && document().fullscreen_element().is_none() => stop(current_lesson),
            // Slides have no Details.
            "w" | "W" => {}
            // A page that was opened from a link can go full screen only in response to a key.
            "PageDown" if wants_full_screen.try_update_value(std::mem::take) == Some(true) => {
                return enter_full_screen();
            }
            _ => return,
        }
        event.prevent_default();
    });
}

/// Switches to the light theme until the current owner is cleaned up, without changing the saved preference.
fn use_light_theme() {
    let theme = use_theme().0;
    let previous = theme.get_untracked();
    theme.set(Theme::Light);
    on_cleanup(move || theme.set(previous));
}

/// Keeps the style sheet's `--magnification` in step with the size of the window.
fn magnify() {
    let update = || {
        let root = document().document_element()?.dyn_into::<web_sys::HtmlElement>().ok()?;
        let (width, height) =
            (window().inner_width().ok()?.as_f64()?, window().inner_height().ok()?.as_f64()?);
        let factor = Window::presenting(width as u32, height as u32).magnification();
        web_sys::HtmlElement::style(&root).set_property("--magnification", &format!("{factor:.3}")).ok()
    };
    update();
    on_window(resize, move |_| _ = update());
}

/// Records the mode and the step in the page's URL, so that reloading the page returns to them.
pub fn write_url(screen: Option<Screen>, is_presenting: bool) -> Option<()> {
    let location = window().location();
    let (path, query) = (location.pathname().ok()?, location.search().ok()?);
    let is_kept = |pair: &&str| !matches!(pair.split('=').next(), Some("" | "present" | "step"));
    let mut pairs: Vec<String> =
        query.trim_start_matches('?').split('&').filter(is_kept).map(String::from).collect();
    pairs.extend(is_presenting.then(|| "present=1".to_owned()));
    pairs.extend(screen.map(|screen| format!("step={}", screen.to_parameter())));
    let separator = if pairs.is_empty() { "" } else { "?" };
    let url = format!("{path}{separator}{}{}", pairs.join("&"), location.hash().ok()?);
    window().history().ok()?.replace_state_with_url(&JsValue::NULL, "", Some(&url)).ok()
}

/// Leaves presentation mode. The page is reloaded at the same step, which brings back the learner's own answers.
fn stop(current_lesson: CurrentLesson) {
    if document().fullscreen_element().is_some() {
        document().exit_fullscreen();
    }
    untrack(|| write_url(current_lesson.screen(), false));
    let _ = window().location().reload();
}

fn toggle_full_screen() {
    match document().fullscreen_element() {
        Some(_) => document().exit_fullscreen(),
        None => enter_full_screen(),
    }
}

/// Requests full screen if the user has just interacted with the page. A refusal is ignored.
fn enter_full_screen() {
    let get = |object: &JsValue, name: &str| Reflect::get(object, &name.into()).ok();
    let request = || {
        get(&get(&window().navigator(), "userActivation")?, "isActive").filter(JsValue::is_truthy)?;
        let root = document().document_element()?;
        // The binding in `web_sys` discards the promise, whose rejection would then be reported as an error.
        let method: Function = get(&root, "requestFullscreen")?.dyn_into().ok()?;
        method.call0(&root).ok()?.dyn_into::<Promise>().ok()
    };
    if let Some(promise) = request() {
        leptos::task::spawn_local(async move { _ = JsFuture::from(promise).await });
    }
}

/// Handles Page Down and Page Up, and renders a button for each. `label` describes the next beat, if there is one.
/// `turn` moves in a direction, and returns `false` at that end of the presentation. `shortcuts` follows the buttons.
#[component]
pub fn Remote(
    label: Memo<Option<String>>,
    turn: Callback<StepDirection, bool>,
    shortcuts: View,
) -> impl IntoView {
    keys::on_page_key(move |direction| turn.run(direction));
    view! {
        <div class="lesson-foot remote">
            <button type="button" class="btn quiet" aria-label=tr!("Back") title=tr!("Page Up") on:click=move |_| _ = turn.run(StepDirection::Previous)>
                {Icon::Back.view()}
            </button>
            <button
                type="button" id="go" class="go" title=tr!("Page Down") hidden=move || label.with(Option::is_none)
                on:click=move |_| _ = turn.run(StepDirection::Next)
            >
                {move || label.get()}
            </button>
            <div class="remote-shortcuts">{shortcuts}</div>
        </div>
    }
}
