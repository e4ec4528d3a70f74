//! The form for a client's request, with a field for each placeholder in the operation's template.

use faultline_model::{NodeId, OpForm};
use faultline_sim::{Action, NodeView, Status, Timeline};
use leptos::ev::SubmitEvent;

use super::entries::node_title;
use crate::session::{CurrentRun, use_editor, use_run, use_stage_setup};
use crate::ui::widgets::{Icon, focus_on};
use crate::ui::*;

/// The placeholder for the server that a client sends its request to.
const SERVER: &str = "{server}";
/// The template of an operation that is edited as a whole.
const WHOLE: &str = "{operation}";

/// An operation that is being filled in.
#[derive(Clone, Debug, PartialEq)]
struct Draft {
    template: String,
    /// Each placeholder, such as `{key}`, with its value.
    fields: Vec<(String, String)>,
}

impl Draft {
    /// Starts from the form's example.
    fn new(form: &OpForm) -> Draft {
        let whole =
            || Draft { template: WHOLE.to_owned(), fields: vec![(WHOLE.to_owned(), form.example.clone())] };
        Draft::parse(&form.template, &form.example).filter(|it| !it.fields.is_empty()).unwrap_or_else(whole)
    }

    /// Reads the values of the placeholders from `text`. Returns `None` if it doesn't match the template.
    fn parse(template: &str, text: &str) -> Option<Draft> {
        let (mut pattern, mut rest, mut fields) = (template, text, vec![]);
        while let Some((open, close)) = pattern.find('{').zip(pattern.find('}')) {
            rest = rest.strip_prefix(&pattern[..open])?;
            let placeholder = pattern.get(open..=close)?;
            pattern = &pattern[close + 1..];
            let end = match pattern.split('{').next()? {
                "" => rest.len(),
                delimiter => rest.find(delimiter)?,
            };
            fields.push((placeholder.to_owned(), rest[..end].to_owned()));
            rest = &rest[end..];
        }
        (rest == pattern).then(|| Draft { template: template.to_owned(), fields })
    }

    fn text(&self) -> String {
        self.fields
            .iter()
            .fold(self.template.clone(), |text, (name, value)| text.replacen(name, value.trim(), 1))
    }
}

/// Returns the index of the form that best continues what `node` has been asking for.
fn likely_form(forms: &[OpForm], node: NodeId, timeline: &Timeline) -> usize {
    let last_verb = timeline.interventions().iter().rev().find_map(|it| match &it.action {
        Action::Invoke(by, operation) if *by == node => operation.split(' ').next(),
        _ => None,
    });
    let addressed = forms.iter().position(|form| form.template.contains(SERVER));
    addressed
        .or_else(|| forms.iter().position(|form| form.example.split(' ').next() == last_verb))
        .unwrap_or(0)
}

/// Renders a labeled list to choose from. It shows a dash while the value is none of the options.
pub fn choice<T: Clone + PartialEq + 'static>(
    label: &'static str,
    options: impl Fn() -> Vec<(T, String)> + 'static,
    value: impl Fn() -> Option<T> + 'static,
    choose: impl Fn(T) + 'static,
) -> View {
    let options = Memo::new(move |_| options());
    let current =
        Memo::new(move |_| value().and_then(|value| options.read().iter().position(|it| it.0 == value)));
    let on_change = move |event| {
        let index = event_target_value(&event).parse::<usize>().ok();
        if let Some((value, _)) = index.and_then(|index| options.get_untracked().into_iter().nth(index)) {
            choose(value);
        }
    };
    let option = move |(index, (_, text)): (usize, (T, String))| {
        view! { <option value=index.to_string() prop:selected=move || current.get() == Some(index)>{text}</option> }
    };
    view! {
        <label>
            <span>{label}</span>
            <select class="select" aria-label=label on:change=on_change>
                <option hidden=true prop:selected=move || current.get().is_none()>"–"</option>
                {move || options.get().into_iter().enumerate().map(option).collect_view()}
            </select>
        </label>
    }
}

/// The form. It stays as it is after sending, so that the next request can differ in one field.
#[component]
pub fn RequestForm(
    /// The node that makes the request. If `None`, the form has a list of them.
    #[prop(default = None)]
    node: Option<NodeId>,
    #[prop(default = None)] on_sent: Option<Callback<()>>,
) -> impl IntoView {
    let (run, editor, setup) = (use_run(), use_editor(), use_stage_setup());
    let senders = Memo::new(move |_| {
        let (view, staging) = (run.view(), setup.staging());
        let mut nodes: Vec<&NodeView> = view.nodes.iter().filter(|it| !it.operations.is_empty()).collect();
        nodes.retain(|it| it.status != Status::Left && node.is_none_or(|node| node == it.node));
        nodes.sort_by_key(|it| (staging.casting.part(it).is_hidden(), !it.is_client));
        nodes.iter().map(|it| (it.node, run.name(&it.id))).collect::<Vec<_>>()
    });
    let (chosen_sender, chosen_form) = (RwSignal::new(None), RwSignal::new(None));
    let sender = Memo::new(move |_| {
        let senders = senders.read();
        senders.iter().find(|it| Some(it.0) == chosen_sender.get()).or(senders.first()).map(|it| it.0)
    });
    let forms = Memo::new(move |_| {
        sender
            .get()
            .and_then(|node| untrack(|| run.with_timeline(|it| it.world().forms(node))))
            .unwrap_or_default()
    });
    let form = Memo::new(move |_| {
        let (forms, sender) = (forms.read(), sender.get()?);
        let likely =
            || forms.get(untrack(|| run.with_timeline(|it| likely_form(&forms, sender, it)))?).cloned();
        chosen_form.get().filter(|form| forms.contains(form)).or_else(likely)
    });
    let (draft, error) = (RwSignal::new(None::<Draft>), RwSignal::new(None::<String>));
    let fields = move || {
        let new = Draft::new(&form.get()?);
        draft.set(Some(new.clone()));
        Some(
            new.fields.into_iter().enumerate().map(|(index, it)| field(run, draft, index, it)).collect_view(),
        )
    };
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        let Some((node, draft)) = sender.get_untracked().zip(draft.get_untracked()) else { return };
        let result = editor.act(Action::Invoke(node, draft.text()));
        let on_sent = on_sent.filter(|_| result.is_ok());
        error.set(result.err().map(|error| error.0));
        on_sent.inspect(|it| it.run(()));
    };
    // With a target to choose, the form starts out as only a value and that target.
    let is_expanded = RwSignal::new(false);
    let is_brief = move || !is_expanded.get() && form.get().is_some_and(|it| it.template.contains(SERVER));
    let expand = move |_| {
        is_expanded.set(true);
        request_animation_frame(|| _ = focus_on(".inline-form select"));
    };
    let named_forms =
        move || forms.read().iter().map(|it| (it.clone(), translate(it.name).to_owned())).collect();
    view! {
        <form class="inline-form" class:brief=is_brief aria-label=tr!("Client request") on:submit=submit>
            {move || error.get().map(|text| view! { <p class="error" role="alert">{text}</p> })}
            <Show when=move || { senders.read().len() > 1 && !is_brief() }>
                {choice(tr!("From"), move || senders.get(), move || sender.get(), move |it| chosen_sender.set(Some(it)))}
            </Show>
            <Show when=move || { forms.read().len() > 1 && !is_brief() }>
                {choice(tr!("Type"), named_forms, move || form.get(), move |it| chosen_form.set(Some(it)))}
            </Show>
            {fields}
            <button class="btn p">{tr!("Send")}</button>
            <Show when=is_brief>
                <button type="button" class="btn square quiet" aria-label=tr!("Other requests") title=tr!("Other requests") on:click=expand>
                    {Icon::More.view()}
                </button>
            </Show>
        </form>
    }
}

/// Renders the draft's field with this index.
fn field(
    run: CurrentRun,
    draft: RwSignal<Option<Draft>>,
    index: usize,
    (placeholder, value): (String, String),
) -> View {
    let set = move |text: String| {
        draft.update(|draft| {
            if let Some(field) = draft.as_mut().and_then(|it| it.fields.get_mut(index)) {
                field.1 = text;
            }
        });
    };
    let label = match placeholder.as_str() {
        SERVER => {
            let servers = move || {
                run.view()
                    .nodes
                    .iter()
                    .filter(|it| !it.is_client)
                    .map(|it| (it.id.clone(), node_title(it, &run.names())))
                    .collect()
            };
            return choice(
                tr!("Send to"),
                servers,
                move || Some(draft.get()?.fields.get(index)?.1.clone()),
                set,
            );
        }
        WHOLE => tr!("Operation"),
        "{key}" => tr!("Key"),
        "{old}" => tr!("Expected value"),
        _ => tr!("Value"),
    };
    view! {
        <label class:wide=placeholder == WHOLE class:minor=placeholder == "{key}">
            <span>{label}</span>
            <input class="input" required=true autocapitalize="off" spellcheck="false" value=value on:input=move |event| set(event_target_value(&event))/>
        </label>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_field_changes_only_its_part_of_the_operation() {
        let mut draft = Draft::new(&OpForm::new("Compare and set", "cas x 1 2", "cas {key} {old} {value}"));
        assert_eq!(draft.fields[1], ("{old}".to_owned(), "1".to_owned()));
        draft.fields[2].1 = " red ".to_owned();
        assert_eq!(draft.text(), "cas x 1 red");
    }

    #[test]
    fn an_operation_without_placeholders_is_edited_as_a_whole() {
        let draft = Draft::new(&OpForm::new("Transfer", "transfer 30 P1 P2", "transfer 1 P1 P2"));
        assert_eq!((draft.fields.len(), draft.text().as_str()), (1, "transfer 30 P1 P2"));
    }
}
