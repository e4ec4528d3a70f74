//! The fields for a run's seed, cluster size and knobs.

use faultline_catalog::KnobInfo;
use faultline_model::{Kind, KnobKind};
use faultline_player::sandbox::max_servers;
use faultline_sim::Scenario;

use super::{Restart, Settings, is_system};
use crate::ui::widgets::Icon;
use crate::ui::*;

/// Renders every setting but the rules, in folded groups unless it is `featured`.
#[component]
pub fn Knobs(restart: Restart, featured: Vec<String>, defaults: Option<Signal<Scenario>>) -> impl IntoView {
    let settings = Settings::new(restart);
    let fold = |name: &'static str, fields: View| view! { <details class="fold"><summary>{name}</summary>{fields}</details> };
    let groups = move || {
        let mut knobs = settings.knobs();
        let cluster = view! { {(!is_system(&knobs)).then(|| nodes_field(settings))} {seed_field(settings)} };
        knobs.retain(|info| !matches!(info.knob.kind, KnobKind::Rule { .. }));
        let featured = knobs.extract_if(.., |info| featured.iter().any(|name| name == info.knob.name));
        let featured = featured.map(|info| knob_field(settings, info)).collect_view();
        let (environment, parameters) = knobs.into_iter().partition(|info| info.environment);
        let groups = group_knobs(parameters).into_iter().chain([(msg!("Network and disks"), environment)]);
        let groups = groups.map(|(name, knobs)| {
            fold(translate(name), knobs.into_iter().map(|info| knob_field(settings, info)).collect_view())
        });
        view! { {featured} {fold(tr!("Cluster size and seed"), cluster)} {groups.collect_view()} }
    };
    let restore = defaults.map(|defaults| {
        // The defaults are always valid.
        let restore = move |_| {
            _ = restart.run(defaults.get_untracked());
            announce(tr!(
                "{change}. The run has restarted.",
                change = tr!("All knobs are at their defaults")
            ));
        };
        view! { <button type="button" class="btn" on:click=restore>{tr!("Restore defaults")}</button> }
    });
    view! {
        <section class="check-part" aria-label=tr!("Knobs")>
            <h2>{tr!("Knobs")}</h2>
            <p class="panel-lead">{tr!("Changing a knob restarts the run with the same seed.")}</p>
            {groups}
            {restore}
        </section>
    }
}

/// Splits the knobs into named groups. A knob with a group name starts a new group.
fn group_knobs(knobs: Vec<KnobInfo>) -> Vec<(&'static str, Vec<KnobInfo>)> {
    let mut groups = vec![(msg!("Protocol"), vec![])];
    for info in knobs {
        if !info.knob.group.is_empty() {
            groups.push((info.knob.group, vec![]));
        }
        groups.last_mut().into_iter().for_each(|(_, knobs)| knobs.push(info.clone()));
    }
    groups.retain(|(_, knobs)| !knobs.is_empty());
    groups
}

/// Renders the control that suits the knob's type.
pub(super) fn knob_field(settings: Settings, info: KnobInfo) -> View {
    let (name, description, kind) = (info.knob.name, info.knob.description, info.knob.kind);
    let (current, default) = (settings.value(&info), info.default.clone());
    let error = RwSignal::new(String::new());
    let on_change = move |value: String| error.set(settings.set(&info, &value).err().unwrap_or_default());
    let is_changed = move || current.with(|current| *current != default);
    let field = match kind {
        KnobKind::Flag | KnobKind::Rule { .. } => switch_field(name, current, on_change).into_view(),
        KnobKind::Choice { options } => select_field(name, options, current, on_change).into_view(),
        kind => text_field(name, kind, current, error, on_change).into_view(),
    };
    view! {
        <div class="knob" class:changed=is_changed>
            {field}
            <small id=format!("about-{name}")>{translate(description)}</small>
            {error_message(error)}
        </div>
    }
}

/// Renders `error` as an alert unless it is empty.
fn error_message(error: RwSignal<String>) -> View {
    let alert = move || {
        let message = error.get();
        (!message.is_empty()).then(|| view! { <p class="error" role="alert">{message}</p> })
    };
    alert.into_view()
}

fn switch_field(
    name: &'static str,
    current: Memo<String>,
    on_change: impl Fn(String) + 'static,
) -> impl IntoView {
    view! {
        <label class="switch">
            <input
                type="checkbox"
                role="switch"
                aria-describedby=format!("about-{name}")
                prop:checked=move || current.with(|value| value == "on")
                on:change=move |event| {
                    on_change(if event_target_checked(&event) { "on" } else { "off" }.to_owned());
                }
            />
            <span>{knob_label(name)}</span>
        </label>
    }
}

fn select_field(
    name: &'static str,
    options: &'static [&'static str],
    current: Memo<String>,
    on_change: impl Fn(String) + 'static,
) -> impl IntoView {
    let id = format!("knob-{name}");
    view! {
        <label for=id.clone()>{knob_label(name)}</label>
        <select id=id class="select" on:change=move |event| on_change(event_target_value(&event))>
            {options.iter().map(|option| view! {
                <option value=*option selected=move || current.with(|value| value == option)>{*option}</option>
            }).collect_view()}
        </select>
    }
}

fn text_field(
    name: &'static str,
    kind: KnobKind,
    current: Memo<String>,
    error: RwSignal<String>,
    on_change: impl Fn(String) + 'static,
) -> impl IntoView {
    let id = format!("knob-{name}");
    let range = describe_range(&kind);
    view! {
        <label for=id.clone()>{knob_label(name)}</label>
        <input
            id=id
            class="input"
            type="text"
            autocomplete="off"
            spellcheck="false"
            maxlength="80"
            aria-invalid=move || (!error.get().is_empty()).then_some("true")
            aria-describedby=format!("about-{name}")
            prop:value=move || current.get()
            on:change=move |event| on_change(event_target_value(&event).trim().to_owned())
        />
        <small class="range">{range}</small>
    }
}

/// Converts a knob name such as "election-min" to a label such as "Election min". A path is its own label.
fn knob_label(name: &str) -> String {
    if name.contains('.') {
        return name.to_owned();
    }
    translate(&KnobInfo::title(name)).to_owned()
}

/// Describes the values that a knob accepts.
fn describe_range(kind: &KnobKind) -> String {
    match kind {
        KnobKind::Duration { min, max } => tr!("{min} to {max}"),
        KnobKind::Count { min, max } => tr!("{min} to {max}"),
        KnobKind::Probability => tr!("0% to 100%").to_owned(),
        KnobKind::Latency => tr!("such as constant 5ms, uniform 3ms 7ms, exponential 5ms").to_owned(),
        KnobKind::Bandwidth => tr!("such as 100KB/s, 10Mbit/s, unlimited").to_owned(),
        KnobKind::StringList => tr!("values separated by a vertical bar").to_owned(),
        KnobKind::Flag | KnobKind::Rule { .. } | KnobKind::Choice { .. } => String::new(),
    }
}

fn seed_field(settings: Settings) -> View {
    let error = RwSignal::new(String::new());
    let seed = Memo::new(move |_| settings.scenario.read().seed.to_string());
    let set_seed = move |seed: u64| {
        error.set(
            settings
                .change(&tr!("Seed {seed}"), None, |scenario| scenario.seed = seed)
                .err()
                .unwrap_or_default(),
        );
    };
    view! {
        <div class="knob">
            <label for="seed">{tr!("Seed")}</label>
            <div class="row">
                <input
                    id="seed"
                    class="input"
                    type="text"
                    inputmode="numeric"
                    autocomplete="off"
                    maxlength="20"
                    prop:value=seed
                    on:change=move |event| match event_target_value(&event).trim().parse() {
                        Ok(seed) => set_seed(seed),
                        Err(_) => error.set(tr!("The seed must be a whole number, such as 42.").to_owned()),
                    }
                />
                <button class="btn" on:click=move |_| set_seed((js_sys::Math::random() * 1e6) as u64)>
                    {Icon::Dice.view()}
                    {tr!("New seed")}
                </button>
            </div>
            <small>{tr!("The same seed produces the same run on every machine.")}</small>
            {error_message(error)}
        </div>
    }
}

fn nodes_field(settings: Settings) -> View {
    let error = RwSignal::new(String::new());
    let nodes = Memo::new(move |_| match settings.scenario.read().nodes {
        // The scenario uses the protocol's default cluster size.
        0 => untrack(|| settings.run.cast()).of_kind(Kind::Server).count().to_string(),
        nodes => nodes.to_string(),
    });
    let max = move || max_servers(&settings.protocol.read());
    let on_change = move |text: String| {
        let outcome = match text.trim().parse::<u16>() {
            Ok(nodes) if (1..=max()).contains(&nodes) => {
                settings.change(&trn!("{n} server", "{n} servers", nodes), None, |scenario| {
                    scenario.nodes = nodes
                })
            }
            _ => Err(tr!("Enter a whole number from 1 to {max}.", max = max())),
        };
        error.set(outcome.err().unwrap_or_default());
    };
    view! {
        <div class="knob">
            <label for="nodes">{tr!("Servers")}</label>
            <input
                id="nodes"
                class="input"
                type="number"
                min="1"
                max=move || max().to_string()
                prop:value=nodes
                on:change=move |event| on_change(event_target_value(&event))
            />
            {error_message(error)}
        </div>
    }
}
