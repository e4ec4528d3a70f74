//! The form for a client operation: a text field, kept in sync with one field per template placeholder.

use faultline_i18n::msg;
use faultline_model::OpForm;

use crate::stage::faults::fields::{Field, Values, Visibility};

/// The `(placeholder, field key, label)` of each placeholder that a template may contain.
const PLACEHOLDERS: [(&str, &str, &str); 3] = [
    ("{key}", "key", msg!("Key")),
    ("{old}", "old", msg!("Expected value")),
    ("{value}", "value", msg!("Value")),
];

/// Returns the operation selector, the placeholder fields and the text field.
pub fn operation_fields(forms: &[OpForm]) -> Vec<Field> {
    let first = forms.first();
    let (template, example) = first.map_or(("", ""), |form| (form.template.as_str(), form.example.as_str()));
    let mut initial = Values::default();
    extract_placeholders(template, example, &mut initial);
    let options: Vec<(&str, &str)> = forms.iter().map(|form| (form.template.as_str(), form.name)).collect();
    let selector = Field::choice("form", msg!("Type"), &options, template);
    let mut fields =
        vec![selector.with_visibility(if forms.len() > 1 { Visibility::Always } else { Visibility::Never })];
    for (placeholder, key, label) in PLACEHOLDERS {
        fields.push(
            Field::text(key, label, initial.get(key))
                .with_visibility(Visibility::IfContains("form", placeholder)),
        );
    }
    fields.push(Field::text("text", msg!("Operation"), example));
    fields
}

/// Updates the other fields after an edit to `changed_key`. Selecting an operation loads its example,
/// editing a placeholder rewrites the text, and text that matches the template fills the placeholders.
pub fn sync_operation_fields(forms: &[OpForm], values: &mut Values, changed_key: &str) {
    let template = values.get("form").to_owned();
    match changed_key {
        "form" => {
            let Some(form) = forms.iter().find(|form| form.template == template) else { return };
            values.set("text", form.example.clone());
            extract_placeholders(&template, &form.example, values);
        }
        "text" => {
            let text = values.get("text").to_owned();
            extract_placeholders(&template, &text, values);
        }
        _ => {
            let fill = |text: String, (placeholder, key, _): (&str, &str, &str)| {
                text.replace(placeholder, values.get(key))
            };
            let text = PLACEHOLDERS.into_iter().fold(template, fill);
            values.set("text", text);
        }
    }
}

/// Matches `text` against `template` and stores the placeholder values. Does nothing on a mismatch.
fn extract_placeholders(template: &str, text: &str, values: &mut Values) {
    let (mut pattern, mut rest, mut captures) = (template, text, vec![]);
    while let Some(open) = pattern.find('{') {
        let Some(after) = rest.strip_prefix(&pattern[..open]) else { return };
        let Some(close) = pattern[open..].find('}').map(|end| open + end + 1) else { return };
        let placeholder = &pattern[open..close];
        pattern = &pattern[close..];
        let delimiter = pattern.split('{').next().unwrap_or_default();
        let end = if delimiter.is_empty() { Some(after.len()) } else { after.find(delimiter) };
        let Some(end) = end else { return };
        captures.push((placeholder, &after[..end]));
        rest = &after[end..];
    }
    if rest != pattern {
        return;
    }
    for (placeholder, key, _) in PLACEHOLDERS {
        if let Some((_, value)) = captures.iter().find(|(name, _)| *name == placeholder) {
            values.set(key, (*value).to_owned());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn forms() -> Vec<OpForm> {
        vec![
            OpForm::new("Write", "write x=1", "write {key}={value}"),
            OpForm::new("Compare and set", "cas x 1 2", "cas {key} {old} {value}"),
            OpForm::new("Lock", "lock", "lock"),
        ]
    }

    #[test]
    fn text_and_placeholders_stay_in_sync() {
        let forms = forms();
        let mut values = Values::from_fields(&operation_fields(&forms));
        assert_eq!((values.get("key"), values.get("value"), values.get("text")), ("x", "1", "write x=1"));
        values.set("value", "red".to_owned());
        sync_operation_fields(&forms, &mut values, "value");
        assert_eq!(values.get("text"), "write x=red");
        values.set("text", "write ab=c=d".to_owned());
        sync_operation_fields(&forms, &mut values, "text");
        assert_eq!((values.get("key"), values.get("value")), ("ab", "c=d"));
        values.set("text", "frobnicate".to_owned());
        sync_operation_fields(&forms, &mut values, "text");
        assert_eq!((values.get("text"), values.get("key")), ("frobnicate", "ab"));
    }

    #[test]
    fn shows_only_the_selected_operations_placeholders() {
        let forms = forms();
        let fields = operation_fields(&forms);
        let mut values = Values::from_fields(&fields);
        let visible_keys = |fields: &[Field], values: &Values| {
            let visible = fields.iter().filter(|field| values.is_visible(field.visibility));
            visible.map(|field| field.key).collect::<Vec<_>>()
        };
        let visible = |values: &Values| visible_keys(&fields, values);
        assert_eq!(visible(&values), ["form", "key", "value", "text"]);
        values.set("form", "cas {key} {old} {value}".to_owned());
        sync_operation_fields(&forms, &mut values, "form");
        assert_eq!((values.get("text"), values.get("old"), values.get("value")), ("cas x 1 2", "1", "2"));
        assert_eq!(visible(&values), ["form", "key", "old", "value", "text"]);
        values.set("form", "lock".to_owned());
        sync_operation_fields(&forms, &mut values, "form");
        assert_eq!(visible(&values), ["form", "text"]);
        let single_operation = operation_fields(&forms[2..]);
        assert_eq!(visible_keys(&single_operation, &Values::from_fields(&single_operation)), ["text"]);
    }
}
