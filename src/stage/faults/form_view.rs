//! Renders a form: its fields, preview, validation error and submit button.

use leptos::ev::SubmitEvent;

use super::density;
use super::fields::{CHECKED, Field, Input, Preview, Values, Visibility};
use crate::session::use_run;
use crate::ui::*;

/// A form's fields and callbacks.
pub struct FormView {
    pub fields: Vec<Field>,
    /// The label of the submit button.
    pub submit_label: &'static str,
    /// Updates dependent fields after an edit, given the key of the edited field.
    pub on_change: Option<Callback<(Values, &'static str), Values>>,
    /// Computes the preview displayed below the fields.
    pub preview: Callback<Values, Preview>,
    /// Applies the values, or returns a validation message.
    pub submit: Callback<Values, Result<(), String>>,
    /// Runs after a successful submission.
    pub on_success: Callback<()>,
}

impl FormView {
    /// Renders the form.
    pub fn view(self) -> View {
        let FormView { fields, submit_label, on_change, preview, submit, on_success } = self;
        let values = RwSignal::new(Values::from_fields(&fields));
        let error = RwSignal::new(String::new());
        // Errors don't identify a field, so set `aria-invalid` only if there is a single text input.
        let text_input_count =
            fields.iter().filter(|field| matches!(field.input, Input::Text | Input::Number)).count();
        let is_invalid =
            Signal::derive(move || text_input_count == 1 && error.with(|error| !error.is_empty()));
        let set_value = Callback::new(move |(key, value): (&'static str, String)| {
            error.set(String::new());
            values.update(|values| {
                values.set(key, value);
                if let Some(on_change) = on_change {
                    *values = on_change.run((std::mem::take(values), key));
                }
            });
        });
        let on_submit = move |event: SubmitEvent| {
            event.prevent_default();
            match submit.run(values.get_untracked()) {
                Ok(()) => on_success.run(()),
                Err(message) => {
                    announce(message.clone());
                    error.set(message);
                }
            }
        };
        let rendered = fields.into_iter().filter(|field| field.visibility != Visibility::Never);
        let rows: Vec<View> =
            rendered.map(|field| render_field(field, values, set_value, is_invalid)).collect();
        let current_preview = Memo::new(move |_| preview.run(values.get()));
        view! {
            <form class="menu-form" novalidate on:submit=on_submit>
                <div class="fields">{rows}</div>
                {move || render_feedback(current_preview.get(), error.get())}
                <button class="btn p" type="submit">{submit_label}</button>
            </form>
        }
    }
}

/// Renders the preview and the validation error.
fn render_feedback(preview: Preview, error: String) -> View {
    let paragraph =
        |class: &'static str, text: String| (!text.is_empty()).then(|| view! { <p class=class>{text}</p> });
    let parts: Vec<View> = [
        preview.latency.map(|latency| density::view(&latency)),
        paragraph("form-line", preview.script_line),
        paragraph("form-description", use_run().names().in_text(&preview.description)),
        paragraph("error", error),
    ]
    .into_iter()
    .flatten()
    .collect();
    parts.into_view()
}

/// Renders a field with its label.
fn render_field(
    field: Field,
    values: RwSignal<Values>,
    set_value: Callback<(&'static str, String)>,
    is_invalid: Signal<bool>,
) -> View {
    let Field { key, label, input, visibility, .. } = field;
    let text = Signal::derive(move || values.with(|values| values.raw(key).to_owned()));
    let hidden = Signal::derive(move || values.with(|values| !values.is_visible(visibility)));
    let is_checkbox = input == Input::Checkbox;
    let (is_wide, is_select) = (input == Input::Text, matches!(input, Input::Choice(_)));
    let control = match input {
        Input::Choice(options) => render_select(key, options, text, set_value),
        other => render_input(key, &other, text, set_value, is_invalid),
    };
    let caption = view! { <span>{translate(label)}</span> };
    let (first, second) = if is_checkbox { (control, caption) } else { (caption, control) };
    view! {
        <label class=if is_checkbox { "check" } else { "field" } class:wide=is_wide class:list=is_select hidden=hidden>
            {first}
            {second}
        </label>
    }
}

/// Renders a text input, slider or checkbox.
fn render_input(
    key: &'static str,
    input: &Input,
    text: Signal<String>,
    set_value: Callback<(&'static str, String)>,
    is_invalid: Signal<bool>,
) -> View {
    let kind = match input {
        Input::Checkbox => "checkbox",
        Input::Slider => "range",
        _ => "text",
    };
    let (is_checkbox, is_text) = (*input == Input::Checkbox, matches!(input, Input::Text | Input::Number));
    view! {
        <input
            class=if is_text { "input" } else { "" }
            type=kind
            inputmode=(*input == Input::Number).then_some("decimal")
            autocomplete="off"
            spellcheck="false"
            maxlength="300"
            aria-invalid=move || (is_text && is_invalid.get()).then_some("true")
            prop:value=move || if is_checkbox { CHECKED.to_owned() } else { text.get() }
            prop:checked=move || is_checkbox && text.get() == CHECKED
            on:input=move |event| {
                let value = match is_checkbox {
                    true => if event_target_checked(&event) { CHECKED.to_owned() } else { String::new() },
                    false => event_target_value(&event),
                };
                set_value.run((key, value));
            }
        />
    }
}

fn render_select(
    key: &'static str,
    options: Vec<(String, String)>,
    text: Signal<String>,
    set_value: Callback<(&'static str, String)>,
) -> View {
    // An option may stand for a node.
    let names = use_run().names();
    let option = |(value, label): (String, String)| {
        let option_value = value.clone();
        let label = names.of(translate(&label)).to_owned();
        view! { <option value=value selected=move || text.with(|text| *text == option_value)>{label}</option> }
    };
    let options: Vec<View> = options.into_iter().map(option).collect();
    view! {
        <select class="select" on:change=move |event| set_value.run((key, event_target_value(&event)))>{options}</select>
    }
}
