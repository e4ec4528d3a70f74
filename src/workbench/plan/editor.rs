//! The plan editor: add and edit entries, generate chaos, clear, and undo.

use faultline_model::Time;
use faultline_sim::script::{Command, Script};
use faultline_sim::{Chaos, FaultKind as Fault};

use super::{PlanForm, Planner};
use crate::stage::faults::{Field, FormView, Preview, Values, to_sentence};
use crate::ui::widgets::{Icon, focus_first, focus_on};
use crate::ui::*;

/// Renders the editor's buttons and the active form.
pub fn view(planner: Planner) -> View {
    let Planner { session, active_form, entries, undo_stack, .. } = planner;
    let form_button = move |form: PlanForm, label: &'static str| {
        let toggle = move |_| {
            active_form.update(|active| *active = if *active == Some(form) { None } else { Some(form) });
            request_animation_frame(|| {
                focus_first(".plan-editor form");
            });
        };
        let expanded = move || (active_form.get() == Some(form)).to_string();
        view! { <button class="chip" aria-expanded=expanded on:click=toggle>{label}</button> }
    };
    let button = move |label: &'static str, enabled: Memo<bool>, on_click: Callback<()>| {
        view! { <button class="chip" disabled=move || !enabled.get() on:click=move |_| on_click.run(())>{label}</button> }
    };
    let has_entries = Memo::new(move |_| entries.with(|entries| !entries.is_empty()));
    let can_undo = Memo::new(move |_| undo_stack.with(|stack| !stack.is_empty()));
    let clear = Callback::new(move |()| {
        active_form.set(None);
        if planner.edit_plan_or_warn(None, |timeline| Ok(timeline.plan_clear())).is_some() {
            session.announce(tr!("Plan cleared."));
        }
    });
    let form = move || {
        active_form.get().map(|form| match form {
            PlanForm::Add => entry_form(planner, None),
            PlanForm::Edit(id) => entry_form(planner, Some(id)),
            PlanForm::Chaos => chaos_form(planner),
        })
    };
    let count = move || match entries.with(Vec::len) {
        0 => tr!("Nothing is planned.").to_owned(),
        count => trn!("{n} entry", "{n} entries", count),
    };
    view! {
        <div class="plan-editor">
            <div class="plan-tools" role="group" aria-label=tr!("Edit the plan")>
                {form_button(PlanForm::Add, tr!("Add to the plan…"))}
                {form_button(PlanForm::Chaos, tr!("Chaos…"))}
                {button(tr!("Undo"), can_undo, Callback::new(move |()| planner.undo()))}
                {button(tr!("Clear"), has_entries, clear)}
                <span class="dimmed">{count}</span>
            </div>
            {form}
        </div>
    }
}

/// Closes the form and focuses the marker `id`, falling back to the editor's buttons.
fn close_form(planner: Planner, id: Option<u32>) {
    planner.active_form.set(None);
    request_animation_frame(move || {
        if !id.is_some_and(|id| focus_on(&format!("#plan-{id}"))) {
            focus_first(".plan-tools");
        }
    });
}

/// Renders the form that edits the entry `id`, or adds an entry if `id` is `None`.
fn entry_form(planner: Planner, id: Option<u32>) -> View {
    let session = planner.session;
    let existing = id.and_then(|id| untrack(|| planner.entry(id)));
    if id.is_some() && existing.is_none() {
        return ().into_view();
    }
    let (time, line) = match &existing {
        Some(entry) => (entry.at, entry.text.clone()),
        None => untrack(|| {
            let view = session.view();
            let server = view.nodes.iter().find(|node| !node.is_client).map_or("S1", |node| node.id.as_str());
            (planner.axis.get().round_up(Time(view.time.0 + 1)), format!("crash {server}"))
        }),
    };
    let submit = move |values: Values| {
        let time = Time(values.duration("at")?.0);
        let line = values.get("line").to_owned();
        let result = planner.edit_plan(None, |timeline| {
            let mut plan = timeline.plan().clone();
            if let Some(id) = id {
                plan.remove(id)?;
            }
            plan.add_line(time, &line)?;
            Ok(timeline.set_plan(plan))
        });
        let outcome = result.map_err(|error| to_sentence(&error.0))?;
        session.announce(tr!("Planned: {command}", command = line));
        close_form(planner, outcome.entries.last().copied());
        Ok(())
    };
    let form = FormView {
        fields: vec![
            Field::text("at", msg!("Time"), time.to_string()),
            Field::text("line", msg!("Script command"), line),
        ],
        submit_label: if id.is_some() { tr!("Set") } else { tr!("Add") },
        on_change: None,
        preview: Callback::new(|_| Preview::default()),
        submit: Callback::new(submit),
        on_success: Callback::new(|()| ()),
    };
    let remove = id.map(|id| {
        view! {
            <button class="btn" on:click=move |_| planner.remove(id)>{Icon::Close.view()}{tr!("Remove")}</button>
        }
    });
    view! { <div class="plan-form">{form.view()}{remove}</div> }
}

/// Renders the form that generates random faults.
fn chaos_form(planner: Planner) -> View {
    let session = planner.session;
    let from = untrack(|| planner.axis.get().round_up(session.view().time));
    let preview = move |values: Values| {
        let Ok((script_line, chaos)) = parse_chaos(&values) else { return Preview::default() };
        // Each fault contributes two entries: one injects it and one heals it.
        let count = untrack(|| session.with_timeline(|timeline| chaos.faults(timeline.world()).len() / 2))
            .unwrap_or(0);
        let description =
            trn!("{n} fault, healed automatically.", "{n} faults, each healed automatically.", count);
        Preview { script_line, description, latency: None }
    };
    let submit = move |values: Values| {
        let (_, chaos) = parse_chaos(&values)?;
        let result = planner.edit_plan(None, |timeline| timeline.plan_chaos(&chaos));
        let outcome = result.map_err(|error| to_sentence(&error.0))?;
        session.announce(trn!("{n} entry planned.", "{n} entries planned.", outcome.entries.len()));
        close_form(planner, outcome.entries.first().copied());
        Ok(())
    };
    let form = FormView {
        fields: chaos_fields(from),
        submit_label: tr!("Schedule"),
        on_change: None,
        preview: Callback::new(preview),
        submit: Callback::new(submit),
        on_success: Callback::new(|()| ()),
    };
    view! { <div class="plan-form">{form.view()}</div> }
}

fn chaos_fields(from: Time) -> Vec<Field> {
    let defaults = Chaos::with_defaults(1, from);
    let until = Time(from.0 + 10_000_000);
    let mut fields = vec![
        Field::number("seed", msg!("Seed"), defaults.seed),
        Field::number("rate", msg!("Faults per minute"), 60),
        Field::number("down", msg!("Max nodes down"), defaults.max_down),
        Field::text("within", msg!("Heal within"), "2s"),
        Field::text("from", msg!("From"), from.to_string()),
        Field::text("until", msg!("Until"), until.to_string()),
    ];
    fields.extend(Fault::ALL.map(|(kind, name)| Field::checkbox(name, name, defaults.kinds.contains(&kind))));
    fields
}

/// Returns the `chaos` command for `values` along with its parsed form, or a validation message.
fn parse_chaos(values: &Values) -> Result<(String, Chaos), String> {
    let kinds: Vec<&str> =
        Fault::ALL.iter().map(|(_, name)| *name).filter(|name| values.is_checked(name)).collect();
    if kinds.is_empty() {
        return Err(tr!("Select at least one type of fault.").to_owned());
    }
    let duration = |key: &str| values.duration(key);
    let line = format!(
        "chaos {}/min {} down {} within {} from {} until {} seed {}",
        values.get("rate"),
        kinds.join(" "),
        values.integer("down", 0, 1_000)?,
        duration("within")?,
        duration("from")?,
        duration("until")?,
        values.get("seed"),
    );
    let script =
        Script::parse(&line).map_err(|error| to_sentence(&format!("{}; {}", error.message, error.help)))?;
    let mut steps = script.steps();
    match steps.next() {
        Some((_, step)) => match &step.command {
            Command::Chaos(chaos) => Ok((line, (**chaos).clone())),
            _ => Err(tr!("Enter valid numbers and durations.").to_owned()),
        },
        None => Err(tr!("Enter valid numbers and durations.").to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_with(overrides: &[(&'static str, &str)]) -> Result<(String, Chaos), String> {
        let mut values = Values::from_fields(&chaos_fields(Time(1_000_000)));
        overrides.iter().for_each(|(key, value)| values.set(key, (*value).to_owned()));
        parse_chaos(&values)
    }

    #[test]
    fn builds_chaos_from_fields() {
        let (line, chaos) =
            parse_with(&[("slow", "yes"), ("crash", ""), ("seed", "7"), ("rate", "0.5")]).unwrap();
        assert_eq!(line, "chaos 0.5/min pause partition slow down 1 within 2s from 1s until 11s seed 7");
        assert_eq!(chaos.kinds, [Fault::Pause, Fault::Partition, Fault::Slow]);
        assert_eq!((chaos.seed, chaos.rate, chaos.until), (7, 500, Time(11_000_000)));
    }

    #[test]
    fn rejects_invalid_fields() {
        let cases: [&[(&'static str, &str)]; 6] = [
            &[("rate", "often")],
            &[("down", "-1")],
            &[("until", "0.5s")],
            &[("within", "0s")],
            &[("seed", "x")],
            &[("crash", ""), ("pause", ""), ("partition", "")],
        ];
        for overrides in cases {
            let error = parse_with(overrides).unwrap_err();
            assert!(error.ends_with('.'), "{overrides:?}: {error}");
        }
    }
}
