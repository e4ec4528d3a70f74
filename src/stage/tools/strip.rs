//! The strip under the picture, with the tool's instruction and options, or else a form.

use faultline_model::NodeId;
use faultline_player::tools::{ClockSetting, Tool};
use leptos::ev::{KeyboardEvent, SubmitEvent};

use super::{StripForm, Tools};
use crate::stage::faults::{RequestForm, choice, example_commands};
use crate::ui::widgets::{Icon, focus_on};
use crate::ui::*;

/// The strip. Its height is fixed, so that the picture never moves. A form that needs more covers the picture's edge.
#[component]
pub fn ToolStrip() -> impl IntoView {
    let tools = expect_context::<Tools>();
    let close = move || {
        tools.form.set(None);
        request_animation_frame(|| _ = focus_on("#compose") || focus_on("#more-faults"));
    };
    let on_keydown = move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            event.stop_propagation();
            close();
        }
    };
    let contents = move || {
        let Some(form) = tools.form.get() else { return untrack(|| view! { <Instruction/> }) };
        request_animation_frame(|| _ = focus_on(".tool-form label:not(.minor) > :is(select, input)"));
        untrack(|| {
            view! {
                <div class="tool-form" on:keydown=on_keydown>
                    {if form == StripForm::Request { view! { <RequestForm/> } } else { view! { <CommandForm/> } }}
                    <button type="button" class="btn square quiet" aria-label=tr!("Close") on:click=move |_| close()>
                        {Icon::Close.view()}
                    </button>
                </div>
            }
        })
    };
    view! { <div class="tool-strip">{contents}</div> }
}

#[component]
fn Instruction() -> impl IntoView {
    let tools = expect_context::<Tools>();
    let is_skewing = Memo::new(move |_| tools.active() == Some(Tool::Skew));
    let text = Memo::new(move |_| {
        let Some(tool) = tools.chosen() else {
            return tr!("Tap a machine or a message to look inside it.").to_owned();
        };
        if tool == Tool::Partition
            && let Some(user) =
                tools.with_toolbox(|it| Some(tools.run.name(&it.user_on_both_sides()?.id))).flatten()
        {
            return tr!("{user} can still reach both sides. Tap a machine or {user} to move them.");
        }
        let about_clocks =
            Some(tools.clocks.read_value().sentence.clone()).filter(|it| is_skewing.get() && !it.is_empty());
        about_clocks
            .map(|sentence| tr!("Tap a clock. {sentence}"))
            .unwrap_or_else(|| tools.obstacle(tool).unwrap_or(tool.instruction()).to_owned())
    });
    let takes_requests = move || tools.run.view().nodes.iter().any(|node| !node.operations.is_empty());
    view! {
        <div class="tool-hint" class:setting-clock=move || is_skewing.get() && tools.clock_owner.get().is_some()>
            <p role="status">{move || text.get()}</p>
            <Show when=move || is_skewing.get()><ClockOptions/></Show>
            <Show when=move || !tools.is_locked && !is_skewing.get() && takes_requests()>
                <button type="button" class="btn" id="compose" on:click=move |_| tools.form.set(Some(StripForm::Request))>
                    {Icon::Pen.view()}{tr!("Request…")}
                </button>
            </Show>
        </div>
    }
}

/// The rate and the offset of one machine's clock.
#[component]
fn ClockOptions() -> impl IntoView {
    let tools = expect_context::<Tools>();
    let machines = Memo::new(move |_| {
        let names = tools.run.names();
        let list: Option<Vec<(NodeId, String)>> = tools.with_toolbox(|it| {
            it.machines().map(|node| (node.node, names.of(&node.id).to_owned())).collect()
        });
        list.unwrap_or_default()
    });
    let owner = Memo::new(move |_| {
        let (machines, chosen) = (machines.read(), tools.clock_owner.get());
        machines.iter().find(|it| Some(it.0) == chosen).or(machines.first()).map(|it| it.0)
    });
    let setting = move |label, setting: ClockSetting| {
        choice(
            label,
            move || setting.stops(&tools.clocks.read_value()),
            move || Some(setting.value(tools.run.view().nodes.get(owner.get()?.index())?)),
            move |value| _ = owner.get_untracked().inspect(|node| tools.act(setting.action(*node, value))),
        )
    };
    view! {
        <div class="clock-options">
            {choice(tr!("Clock"), move || machines.get(), move || owner.get(), move |it| tools.clock_owner.set(Some(it)))}
            {setting(tr!("Rate"), ClockSetting::Rate)}
            {setting(tr!("Offset"), ClockSetting::Offset)}
        </div>
    }
}

/// A line of a script, for the exact values and the faults that no menu has.
#[component]
fn CommandForm() -> impl IntoView {
    let tools = expect_context::<Tools>();
    let (line, error) = (RwSignal::new(String::new()), RwSignal::new(None::<String>));
    let examples = example_commands();
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        let result = tools.editor.perform(line.get_untracked().trim());
        if result.is_ok() {
            line.set(String::new());
        }
        error.set(result.err().map(|error| error.0));
    };
    view! {
        <form class="inline-form" on:submit=submit>
            {move || error.get().map(|text| view! { <p class="error" role="alert">{text}</p> })}
            <label class="wide">
                <span>{tr!("Command")}</span>
                <input
                    class="input"
                    list="commands"
                    required=true
                    autocapitalize="off"
                    spellcheck="false"
                    placeholder=examples.first().cloned()
                    prop:value=move || line.get()
                    on:input=move |event| line.set(event_target_value(&event))
                />
            </label>
            <datalist id="commands">{examples.into_iter().map(|it| view! { <option value=it/> }).collect_view()}</datalist>
            <button class="btn p">{tr!("Apply")}</button>
        </form>
    }
}
