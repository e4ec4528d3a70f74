//! The workload panel, which builds a `workload` script command from a form.

use faultline_model::{OpForm, ParamField, Probability};
use faultline_sim::{Action, Script, Timeline, Workload, WorldView, form_keyword};

use super::fields::{Field, Preview, Values, to_sentence};
use super::form_view::FormView;
use crate::session::{use_editor, use_run};
use crate::ui::*;

/// Renders the workload form and the status of the current workload.
pub fn panel() -> View {
    let (run, editor) = (use_run(), use_editor());
    let status = Memo::new(move |_| status_text(&run.view()));
    let is_running =
        Memo::new(move |_| run.view().workload.as_ref().is_some_and(|workload| !workload.finished));
    let forms = untrack(|| run.with_timeline(operation_forms)).unwrap_or_default();
    let clients = untrack(|| default_clients(&run.view()));
    let (preview_forms, submit_forms) = (forms.clone(), forms.clone());
    let form = FormView {
        fields: fields(&forms, &clients),
        submit_label: tr!("Start"),
        on_change: None,
        preview: Callback::new(move |values| Preview {
            script_line: script_line(&values, &preview_forms).unwrap_or_default(),
            ..Preview::default()
        }),
        submit: Callback::new(move |values| {
            let line = script_line(&values, &submit_forms)?;
            editor.perform(&line).map_err(|error| to_sentence(&error.0))
        }),
        on_success: Callback::new(|()| ()),
    };
    view! {
        {form.view()}
        <div class="workload-state">
            <p class="dimmed" role="status" title=move || run.view().workload.as_ref().map(|workload| workload.text.clone())>
                {status}
            </p>
            <Show when=move || is_running.get()>
                <button class="btn" on:click=move |_| editor.act_or_warn(Action::EndWorkload)>{tr!("Stop")}</button>
            </Show>
        </div>
    }
}

/// Describes the workload's progress.
fn status_text(view: &WorldView) -> String {
    let Some(workload) = &view.workload else {
        return tr!("No workload is running.").to_owned();
    };
    let issued = workload.issued;
    let progress = if workload.finished {
        tr!("Finished. Operations issued: {issued}.")
    } else {
        tr!("Running. Operations so far: {issued}.")
    };
    match workload.missed {
        0 => progress,
        missed => format!("{progress} {}", tr!("Skipped because the client was down: {missed}.")),
    }
}

/// Returns the nodes that issue requests by default: the clients, or the servers if no client can.
fn default_clients(view: &WorldView) -> Vec<(u16, String)> {
    let requesters = |is_client: bool| {
        let nodes =
            view.nodes.iter().filter(move |node| node.is_client == is_client && !node.operations.is_empty());
        nodes.map(|node| (node.node.0, node.id.clone())).collect::<Vec<_>>()
    };
    let clients = requesters(true);
    if clients.is_empty() { requesters(false) } else { clients }
}

fn operation_forms(timeline: &Timeline) -> Vec<OpForm> {
    let world = timeline.world();
    let first = default_clients(&world.view()).first().map(|(id, _)| faultline_model::NodeId(*id));
    let mut forms = first.map(|node| world.forms(node)).unwrap_or_default();
    // A server's menu also has administrative operations, which workloads don't generate.
    if let Ok(info) = faultline_catalog::describe(&timeline.scenario().protocol)
        && first.is_some_and(|node| world.cast().kind(node) == faultline_model::Kind::Server)
    {
        let is_listed = |form: &OpForm| info.operations.iter().any(|operation| operation.name == form.name);
        if forms.iter().any(is_listed) {
            forms.retain(is_listed);
        }
    }
    forms
}

fn fields(forms: &[OpForm], clients: &[(u16, String)]) -> Vec<Field> {
    let mut client_options = vec![("", msg!("all"))];
    client_options.extend(clients.iter().map(|(_, name)| (name.as_str(), name.as_str())));
    let modes =
        [("open", msg!("open loop (fixed rate)")), ("closed", msg!("closed loop (wait for replies)"))];
    let mut fields = vec![
        Field::choice("pace", msg!("Mode"), &modes, "open"),
        Field::number("rate", msg!("Requests per second"), 50).visible_when("pace", &["open"]),
        Field::number("outstanding", msg!("Concurrent requests"), 1).visible_when("pace", &["closed"]),
        Field::text("think", msg!("Think time"), "10ms").visible_when("pace", &["closed"]),
        Field::choice("client", msg!("Clients"), &client_options, ""),
    ];
    if forms.len() > 1 {
        let share = (100 / forms.len()) as u32;
        fields.extend(forms.iter().map(|form| Field::slider(form.name, form.name, share)));
    }
    if forms.iter().any(|form| form.template.contains("{key}")) {
        fields.push(Field::number("keys", msg!("Keys"), 10));
        fields.push(Field::number("zipf", msg!("Zipf exponent"), "0.99"));
    }
    fields.push(Field::number("total", msg!("Request limit"), ""));
    fields
}

/// Builds the `workload` command for `values`, or returns a validation message.
fn script_line(values: &Values, forms: &[OpForm]) -> Result<String, String> {
    let mut line = match values.get("pace") {
        "closed" => {
            let max = Workload::<String>::MAX_OUTSTANDING as u32;
            let think = values.duration("think")?;
            format!("workload closed {} think {think}", values.integer("outstanding", 1, max)?)
        }
        _ => format!("workload open {}/s", values.get("rate")),
    };
    if !values.get("client").is_empty() {
        line += &format!(" clients {}", values.get("client"));
    }
    line += &format_mix(values, forms)?;
    for (key, default) in [("keys", "1"), ("zipf", "0"), ("total", "")] {
        let value = values.get(key);
        if !value.is_empty() && value != default {
            line += &format!(" {key} {value}");
        }
    }
    match Script::parse(&line) {
        Ok(_) => Ok(line),
        Err(error) => Err(to_sentence(&format!("{}; {}", error.message, error.help))),
    }
}

/// Formats the operation mix, normalizing the slider weights to sum to 100%.
fn format_mix(values: &Values, forms: &[OpForm]) -> Result<String, String> {
    if forms.len() < 2 {
        return Ok(String::new());
    }
    let weight = |form: &OpForm| values.get(form.name).parse::<u64>().unwrap_or(0).min(100);
    let total_weight: u64 = forms.iter().map(weight).sum();
    if total_weight == 0 {
        return Err(tr!("At least one operation needs a share above 0.").to_owned());
    }
    let (mut text, mut cumulative_weight, mut assigned_ppm) = (String::new(), 0, 0);
    for form in forms.iter().filter(|form| weight(form) > 0) {
        // Round the running total, not each share, so that the shares sum to exactly 100%.
        cumulative_weight += weight(form);
        let cumulative_ppm = cumulative_weight * 1_000_000 / total_weight;
        text += &format!(
            " {} {}",
            form_keyword(form.name),
            Probability((cumulative_ppm - assigned_ppm) as u32).format()
        );
        assigned_ppm = cumulative_ppm;
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use faultline_catalog as catalog;
    use faultline_sim::{Scenario, perform};

    use super::*;

    fn timeline(protocol: &str) -> Timeline {
        let scenario = Scenario { protocol: protocol.into(), nodes: 3, ..Scenario::default() };
        let world = catalog::build(&scenario).unwrap();
        Timeline::new(scenario, world)
    }

    fn line_with(timeline: &Timeline, overrides: &[(&'static str, &str)]) -> Result<String, String> {
        let forms = operation_forms(timeline);
        let mut values = Values::from_fields(&fields(&forms, &default_clients(&timeline.world().view())));
        overrides.iter().for_each(|(key, value)| values.set(key, (*value).to_owned()));
        script_line(&values, &forms)
    }

    #[test]
    fn default_form_works_for_every_protocol() {
        for entry in catalog::protocols() {
            let mut timeline = timeline(entry.slug);
            if operation_forms(&timeline).is_empty() {
                continue;
            }
            let line = line_with(&timeline, &[]).unwrap();
            perform(&mut timeline, &line).unwrap_or_else(|error| panic!("{}: {line}: {error}", entry.slug));
            for _ in 0..40 {
                timeline.step();
            }
            let issued = timeline.world().view().workload.unwrap().issued;
            assert!(issued > 0, "{}: {line}", entry.slug);
            assert!(status_text(&timeline.world().view()).contains("so far"));
        }
    }

    #[test]
    fn builds_command_from_fields() {
        let raft = timeline("raft");
        let mixed =
            [("Write", "30"), ("Read", "60"), ("Compare and set", "0"), ("zipf", "0"), ("total", "500")];
        let line = "workload open 50/s write 33.3333% read 66.6667% keys 10 total 500";
        assert_eq!(line_with(&raft, &mixed).unwrap(), line);
        let closed = [
            ("pace", "closed"),
            ("think", "5ms"),
            ("keys", "1"),
            ("client", "S2"),
            ("Write", "0"),
            ("Read", "0"),
        ];
        let line = "workload closed 1 think 5ms clients S2 compare-and-set 100% zipf 0.99";
        assert_eq!(line_with(&raft, &closed).unwrap(), line);
    }

    #[test]
    fn rejects_invalid_fields() {
        let raft = timeline("raft");
        let cases: [&[(&'static str, &str)]; 6] = [
            &[("rate", "often")],
            &[("rate", "0")],
            &[("keys", "0")],
            &[("zipf", "1e9")],
            &[("pace", "closed"), ("think", "long")],
            &[("Write", "0"), ("Read", "0"), ("Compare and set", "0")],
        ];
        for overrides in cases {
            let error = line_with(&raft, overrides).unwrap_err();
            assert!(error.ends_with('.'), "{overrides:?}: {error}");
        }
    }
}
