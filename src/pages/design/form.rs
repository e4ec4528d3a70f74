//! Renders the forms that `faultline_design::form` derives from the schema.

use faultline_design::form::{Control, Field, fields};

use super::state::Page;
use crate::ui::*;

/// Renders the settings of the mapping at `owner`, whose type in the schema is `definition`. Those that aren't
/// common, `relevant` or set are folded away.
pub fn form(page: Page, definition: &str, owner: Vec<String>, relevant: &[&str]) -> View {
    let is_shown = |field: &Field| {
        field.is_common
            || relevant.contains(&&*field.key)
            || page.data.with_untracked(|data| !field.read(data, &owner).is_empty())
    };
    let (shown, folded): (Vec<_>, Vec<_>) = fields(&page.schema, definition).into_iter().partition(is_shown);
    let rows =
        |fields: Vec<Field>| fields.into_iter().map(|field| row(page, field, owner.clone())).collect_view();
    let more = (!folded.is_empty()).then(|| {
        let summary = trn!("{n} more setting", "{n} more settings", folded.len());
        view! { <details class="design-more"><summary>{summary}</summary>{rows(folded)}</details> }
    });
    view! { <div class="design-form">{rows(shown)}{more}</div> }
}

/// Renders a single setting of the mapping at `owner`.
pub fn field(page: Page, definition: &str, key: &str, owner: Vec<String>) -> View {
    fields(&page.schema, definition)
        .into_iter()
        .find(|it| it.key == key)
        .map(|it| row(page, it, owner))
        .into_view()
}

fn row(page: Page, field: Field, owner: Vec<String>) -> View {
    let id = format!("design-{}-{}", owner.join("-"), field.key);
    let setting = StoredValue::new((field.clone(), owner));
    let value = Memo::new(move |_| setting.with_value(|(field, owner)| field.read(&page.data.read(), owner)));
    let error = RwSignal::new(None::<String>);
    effect(move |_| {
        value.track();
        error.set(None);
    });
    let write = Callback::new(move |entered: String| {
        let (field, owner) = &*setting.read_value();
        error.set(page.try_edit(|text, _| Ok((field.write(text, owner, &entered)?, ()))).err());
    });
    let explain =
        move || page.help.set(setting.with_value(|(field, _)| format!("{}: {}", field.label, field.help)));
    view! {
        <div class="design-field" on:focusin=move |_| explain() on:pointerenter=move |_| explain()>
            <label for=id.clone()>{field.label.clone()}</label>
            {control(field, id, value, error, write)}
            {move || error.get().map(|message| view! { <p class="error" role="alert">{message}</p> })}
        </div>
    }
}

fn control(
    field: Field,
    id: String,
    value: Memo<String>,
    error: RwSignal<Option<String>>,
    write: Callback<String>,
) -> View {
    let Field { control, default, help, .. } = field;
    let is_invalid = move || error.with(Option::is_some).then_some("true");
    let fallback = default.clone();
    // A refused choice has to be taken back, so this also follows the error.
    let current = Signal::derive(move || {
        error.track();
        Some(value.get()).filter(|value| !value.is_empty()).unwrap_or_else(|| fallback.clone())
    });
    match control {
        Control::Toggle => view! {
            <input type="checkbox" id=id aria-description=help prop:checked=move || current.get() == "true"
                on:change=move |event| write.run(event_target_checked(&event).to_string())/>
        },
        Control::Choice(words) => {
            let option = move |word: String| {
                let (label, key) =
                    (if word.is_empty() { tr!("default").to_owned() } else { word.clone() }, word.clone());
                view! { <option value=word prop:selected=move || current.get() == key>{label}</option> }
            };
            let options =
                default.is_empty().then(String::new).into_iter().chain(words).map(option).collect_view();
            view! {
                <select class="select" id=id aria-description=help
                    on:change=move |event| write.run(event_target_value(&event))>{options}</select>
            }
        }
        _ => {
            let list = format!("{id}-examples");
            let examples = if let Control::Text(examples) = &control { &examples[..] } else { &[] };
            // A single example would only put a menu in the way.
            let options =
                examples.iter().map(|it| view! { <option value=it.clone()></option> }).collect_view();
            let has_menu = examples.len() > 1;
            view! {
                <input class="input" type="text" id=id autocomplete="off" autocapitalize="off" spellcheck="false"
                    inputmode=(control == Control::Number).then_some("decimal") list=has_menu.then(|| list.clone())
                    placeholder={if default.is_empty() { tr!("not set").to_owned() } else { default }}
                    aria-description=help aria-invalid=is_invalid prop:value=value
                    on:change=move |event| write.run(event_target_value(&event))/>
                {has_menu.then(|| view! { <datalist id=list>{options}</datalist> })}
            }
        }
    }
}
