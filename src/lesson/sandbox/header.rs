//! The sandbox's header: the situation, the number of servers, the dares, and the ways to start over and to leave.

use faultline_course::Lesson;
use faultline_player::{AttemptInput, Player, PlaygroundInput};

use super::Sandbox;
use crate::lesson::playground::dare_list;
use crate::lesson::prose::blocks;
use crate::session::{Feature, StepDirection, use_restrictions, use_stage_effects, use_view_mode};
use crate::shell::{Heading, MenuItem, More, Overlays, Sheet, keys, present, use_details};
use crate::ui::widgets::{Icon, ThemeButton, focus_on, popover};
use crate::ui::*;
use crate::workbench::keeping_network;

/// Renders the header and its sheets. An embed has no [`Heading`], and so no sheets.
pub fn view(sandbox: Sandbox) -> View {
    let (mode, heading, sheet) = (use_view_mode(), use_context::<Signal<Heading>>(), RwSignal::new(None));
    let name = Memo::new(move |_| sandbox.run.metadata().map_or("", |it| translate(it.name)).to_owned());
    let header = move || {
        if mode.is_presenting() {
            follow_remote(sandbox);
            let controls = move |()| view! { <h1 class="sr">{name}</h1> {controls(sandbox)} };
            return present::bar(name.into(), Some(Callback::new(controls)));
        }
        untrack(|| {
            view! {
                <header class="top">
                    {title(sandbox, name, heading.is_none())}
                    {controls(sandbox)}
                    {sandbox.step.map(|_| use_details().button())}
                    {heading.map(|heading| menu(sandbox, heading, sheet))}
                </header>
            }
        })
    };
    view! { {header} {heading.map(|heading| view! { <div class="sandbox-sheets"><Overlays heading sheet/></div> })} }
}

/// Renders the title, with the way out: to the step, to the list of protocols, or from an embed to the full page.
fn title(sandbox: Sandbox, name: Memo<String>, is_embedded: bool) -> View {
    if let Some(step) = sandbox.step {
        let details = use_details();
        return view! {
            <button type="button" class="btn p" on:click=move |_| details.close()>{Icon::Back.view()}{tr!("Back to the step")}</button>
            <h1 class="step-name">{step.player.lesson().title.clone()}</h1>
        };
    }
    let (href, purpose, icon) = match is_embedded {
        true if use_restrictions().disables(Feature::Share) => return view! { <h1>{name}</h1> },
        true => (
            format!("sandbox/{}/", sandbox.definition.read_value().protocol),
            tr!("Open in Faultline"),
            Icon::Share,
        ),
        false => ("sandbox/".to_owned(), tr!("All protocols"), Icon::Back),
    };
    view! {
        <div class="sandbox-name">
            <a href=href target=is_embedded.then_some("_blank") aria-label=purpose title=purpose>{icon.view()}</a>
            <h1>{name}</h1>
        </div>
    }
}

fn controls(sandbox: Sandbox) -> View {
    let is_own_page = sandbox.step.is_none();
    let undo = move |_| {
        sandbox.undo();
        if !sandbox.can_undo() {
            focus_on(".top .reset");
        }
    };
    view! {
        {is_own_page.then(|| situations(sandbox))}
        {is_own_page.then(|| size(sandbox))}
        <span class="grow"></span>
        <button
            type="button" class="btn quiet spare undo" aria-label=tr!("Undo")
            disabled=move || !sandbox.can_undo() on:click=undo
        >
            {Icon::Undo.view()}<span class="word">{tr!("Undo")}</span>
        </button>
        <button type="button" class="btn quiet spare reset" aria-label=tr!("Reset") disabled=!sandbox.is_editable() on:click=move |_| sandbox.reset()>
            {Icon::Restart.view()}<span class="word">{tr!("Reset")}</span>
        </button>
        {about(sandbox)}
    }
}

/// Renders Share and the More menu, which repeats the buttons that a phone has no room for.
fn menu(sandbox: Sandbox, heading: Signal<Heading>, sheet: RwSignal<Option<Sheet>>) -> View {
    let restrictions = use_restrictions();
    // Homework can be neither shared nor presented.
    if sandbox.step.is_some() && restrictions.hidden.contains(&Feature::Share) {
        return view! { <ThemeButton/> };
    }
    let undo: MenuItem = (tr!("Undo"), Icon::Undo, Callback::new(move |()| sandbox.undo()));
    let reset: MenuItem = (tr!("Reset"), Icon::Restart, Callback::new(move |()| sandbox.reset()));
    let own = Signal::derive(move || match sandbox.can_undo() {
        _ if !sandbox.is_editable() => vec![],
        false => vec![reset],
        true => vec![undo, reset],
    });
    let is_sharing = move || sheet.get() == Some(Sheet::Share);
    view! {
        <button
            type="button" class="btn quiet spare" aria-label=tr!("Share") aria-expanded=move || is_sharing().to_string()
            hidden=restrictions.hidden.contains(&Feature::Share) disabled=restrictions.disables(Feature::Share)
            on:click=move |_| sheet.set((!is_sharing()).then_some(Sheet::Share))
        >
            {Icon::Share.view()}<span class="word">{tr!("Share")}</span>
        </button>
        <More heading sheet own=Some(own)/>
    }
}

fn situations(sandbox: Sandbox) -> View {
    let definition = sandbox.definition.read_value();
    // With other settings, the run is no longer the situation, which can then be chosen again.
    let current =
        Memo::new(move |_| sandbox.situation().filter(|_| sandbox.defaults() == *sandbox.scenario.read()));
    let option = |(index, situation): (usize, &Lesson)| {
        view! { <option value=index prop:selected=move || current.get() == Some(index)>{situation.title.clone()}</option> }
    };
    let options = definition.situations.iter().enumerate().map(option).collect_view();
    let choose = move |event| {
        if let Ok(index) = event_target_value(&event).parse::<usize>() {
            sandbox.start_over(&definition.scenario(index));
            sandbox.playback.set_playing(sandbox.plays_by_itself());
        }
    };
    view! {
        <select class="select" aria-label=tr!("Start from") title=tr!("Start from") disabled=!sandbox.is_editable() on:change=choose>
            {options}
            <option value="" disabled hidden prop:selected=move || current.get().is_none()>{tr!("Your own run")}</option>
        </select>
    }
}

/// Renders the number of servers, peers or clients between − and +, if it can vary.
fn size(sandbox: Sandbox) -> Option<View> {
    let restrictions = use_restrictions();
    let is_hidden = [Feature::Faults, Feature::Details].iter().any(|it| restrictions.hidden.contains(it));
    if is_hidden || sandbox.definition.read_value().sizes.is_empty() {
        return None;
    }
    let effects = use_stage_effects();
    let is_locked = !sandbox.is_editable() || restrictions.disables(Feature::Details);
    let count = Memo::new(move |_| sandbox.definition.read_value().size_of(&sandbox.scenario.read()));
    let noun = move |is_plural: bool| sandbox.definition.read_value().counts[usize::from(is_plural)].clone();
    let text = move || format!("{} {}", count.get(), noun(count.get() != 1));
    let button = |label: String, sign: &'static str, pick: fn(&[u16], u16) -> Option<&u16>| {
        let target = move || pick(&sandbox.definition.read_value().sizes, count.get()).copied();
        let resize = move |_| {
            let Some(nodes) = target() else { return };
            let scenario = sandbox.definition.read_value().resize(&sandbox.scenario.get(), nodes);
            let has_acted = sandbox.player.test(Player::has_acted);
            match keeping_network(sandbox.run, sandbox.editor, None, || sandbox.restart(&scenario)) {
                Ok(()) if has_acted => effects
                    .show_remark(None, tr!("This is a new run. Undo brings back the last one").to_owned()),
                Ok(()) => announce(text()),
                Err(error) => notify(Severity::Warning, error.0),
            }
        };
        // At the end of the range, the button keeps the focus.
        view! {
            <button
                type="button" class="btn square" aria-label=label.clone() title=label disabled=is_locked
                aria-disabled=move || target().is_none().then_some("true") on:click=resize
            >
                {sign}
            </button>
        }
    };
    Some(view! {
        <div class="sandbox-size">
            {button(tr!("Fewer {nodes}", nodes = noun(true)), "−", |sizes, count| sizes.iter().rfind(|size| **size < count))}
            <b>{text}</b>
            {button(tr!("More {nodes}", nodes = noun(true)), "+", |sizes, count| sizes.iter().find(|size| **size > count))}
        </div>
    })
}

/// Renders the folded text of the situation with its dares, or that of the step behind Details.
fn about(sandbox: Sandbox) -> View {
    let player = sandbox.player;
    let stars = Memo::new(move |_| Vec::from_iter(sandbox.dares().iter().map(|(_, is_met)| *is_met)));
    let label = move || {
        let stars = stars.read();
        if stars.is_empty() {
            let label = if sandbox.step.is_some() { tr!("This step") } else { tr!("This run") };
            return view! { {Icon::Help.view()}<span class="word">{label}</span> };
        }
        let earned = stars.iter().filter(|is_met| **is_met).count();
        view! {
            <i class="dare-star" class:earned={earned > 0} aria-hidden="true">{if earned > 0 { "★" } else { "☆" }}</i>
            <span class="word">{tr!("Dares")}" "{earned}"/"{stars.len()}</span>
        }
    };
    let content = move || {
        match sandbox.step {
            Some(step) => step.about(),
            None => sandbox.with_lesson(move |lesson| {
                let step = &lesson.steps[0];
                view! {
                    <h2>{lesson.title.clone()}</h2>
                    <div class="lesson-prose">{blocks(&step.prose)}</div>
                    {dare_list(player, step.goals.clone())}
                    // Some dares need the controls, and this box covers Settings.
                    {sandbox.controls(lesson)}
                }
            }),
        }
    };
    popover(
        "sandbox-about",
        label.into_view(),
        RwSignal::new(false),
        move || view! { <div class="lesson">{content()}</div> },
    )
}

/// Lets a presenter's remote go through the solutions of the dares. Before the first is the presenter's own run.
fn follow_remote(sandbox: Sandbox) {
    let (player, has_hints) = (sandbox.player, !use_restrictions().disables(Feature::Hints));
    keys::on_page_key(move |direction| {
        let dare = match (direction, sandbox.demonstrated_dare()) {
            (StepDirection::Next, shown) => Some(shown.map_or(0, |dare| dare + 1)),
            (StepDirection::Previous, Some(dare)) => dare.checked_sub(1),
            (StepDirection::Previous, None) => return false,
        };
        match dare {
            Some(dare) if !has_hints || dare >= sandbox.dares().len() => return false,
            Some(dare) => {
                player.send(PlaygroundInput::Pick(dare));
                player.send(PlaygroundInput::ShowDare(dare));
            }
            None => player.send(AttemptInput::Reset),
        }
        true
    });
}
