//! The toolbar below the diagram: a readout or legend, the axis menu, and the causality and zoom buttons.

use super::axis::Axis;
use super::model::DiagramModel;
use super::state::{DiagramState, RunKind};
use crate::session::{Target, use_selection};
use crate::ui::widgets::{Icon, hue_attr};
use crate::ui::*;

/// The diagram's toolbar.
#[component]
pub fn Controls(diagram: DiagramState) -> impl IntoView {
    let DiagramState { model, viewport, highlight, .. } = diagram;
    let on_current_event = move |action: fn(DiagramState, u32)| {
        move || match untrack(|| diagram.current_event()) {
            Some(event) => action(diagram, event),
            None => announce(tr!("No events yet.")),
        }
    };
    let is_cone_shown = move |future: bool| {
        Signal::derive(move || {
            let highlight = highlight.get();
            let is_current = highlight.event != 0 && diagram.current_event() == Some(highlight.event);
            Some(is_current && if future { highlight.future } else { highlight.past })
        })
    };
    let is_foldable = diagram.kind == RunKind::Sandbox;
    let is_unfolded = RwSignal::new(!is_foldable);
    view! {
        <div class="spacetime-bar">
            {move || readout(diagram).or_else(|| (!is_foldable).then(|| view! { <Legend model/> }))}
            <Show when=move || is_foldable && diagram.axis.get() != Axis::Sequence><Legend model/></Show>
            {is_foldable.then(|| folded_controls(diagram, is_unfolded))}
            <div class="spacetime-tools" hidden=move || !is_unfolded.get()>
                {axis_menu(diagram)}
                <ToolButton name=tr!("Causal past (P)") act=on_current_event(|diagram, event| diagram.toggle_cone(event, false)) pressed=is_cone_shown(false)>
                    <path d="M13 2.5L3 8l10 5.5z"/>
                </ToolButton>
                <ToolButton name=tr!("Causal future (F)") act=on_current_event(|diagram, event| diagram.toggle_cone(event, true)) pressed=is_cone_shown(true)>
                    <path d="M3 2.5L13 8L3 13.5z"/>
                </ToolButton>
                <ToolButton
                    name=tr!("Path from the selected event (T)")
                    act=move || diagram.toggle_path_picking()
                    pressed=Signal::derive(move || Some(diagram.picking_path.get() || highlight.get().path_end != 0))
                >
                    <path d="M3 12.5L7 4.5L10 11.5L13 3.5"/>
                </ToolButton>
                <ToolButton
                    name=tr!("Vector timestamps (V)")
                    act=move || diagram.show_vectors.update(|visible| *visible = !*visible)
                    pressed=Signal::derive(move || Some(diagram.show_vectors.get()))
                >
                    <path d="M5 2.5H2.5V13.5H5M11 2.5h2.5V13.5H11M6 10V6M8 10V6M10 10V6"/>
                </ToolButton>
                <ToolButton name=tr!("Zoom out") act=move || viewport.zoom_by(0.5, None)>
                    <path d="M3 8h10"/>
                </ToolButton>
                <ToolButton name=tr!("Zoom in") act=move || viewport.zoom_by(2.0, None)>
                    <path d="M3 8h10M8 3v10"/>
                </ToolButton>
                <ToolButton name=tr!("Zoom to fit") act=move || viewport.fit()>
                    <path d="M2 3v10M14 3v10M4.5 8h7M6.5 6l-2 2 2 2M9.5 6l2 2-2 2"/>
                </ToolButton>
                <ToolButton
                    name=tr!("Follow playback")
                    act=move || viewport.follow()
                    pressed=Signal::derive(move || Some(viewport.is_following()))
                >
                    <path d="M8 2v12M2 8h3.5M10.5 8H14"/>
                </ToolButton>
            </div>
        </div>
    }
}

/// Renders the switch for heartbeats, and the button that unfolds the other tools.
fn folded_controls(diagram: DiagramState, is_unfolded: RwSignal<bool>) -> View {
    let can_hide = move || diagram.axis.get() == Axis::Sequence;
    view! {
        <div class="spacetime-options">
            <label class="switch">
                <input
                    type="checkbox" role="switch" disabled=move || !can_hide() prop:checked=move || !can_hide() || diagram.show_heartbeats.get()
                    on:change=move |event| diagram.show_heartbeats.set(event_target_checked(&event))
                />
                {tr!("Heartbeats")}
            </label>
            <button type="button" class="btn quiet" aria-expanded=move || is_unfolded.get().to_string() on:click=move |_| is_unfolded.update(|it| *it = !*it)>
                {Icon::Sliders.view()}{tr!("Diagram tools")}
            </button>
        </div>
    }
}

fn axis_menu(diagram: DiagramState) -> View {
    let on_change = move |event: leptos::ev::Event| {
        let index: usize = event_target_value(&event).parse().unwrap_or(0);
        diagram.set_axis(Axis::ALL.get(index).copied().unwrap_or_default());
    };
    let option = move |(index, axis): (usize, Axis)| {
        view! { <option value=index selected=move || diagram.axis.get() == axis>{axis.name()}</option> }
    };
    let is_offered = |(_, axis): &(usize, Axis)| match axis {
        Axis::Sequence => diagram.kind == RunKind::Sandbox,
        Axis::Time => diagram.kind != RunKind::Log,
        Axis::EventNumber | Axis::Logical => true,
    };
    view! {
        <select class="axis-choice" aria-label=tr!("Axis") on:change=on_change>
            {Axis::ALL.into_iter().enumerate().filter(is_offered).map(option).collect_view()}
        </select>
    }
}

/// Describes the hovered event or bubble, falling back to the causal highlight if there is one.
fn readout(diagram: DiagramState) -> Option<View> {
    if let Some(event) = diagram.hovered_event.get() {
        // The event's number means something else in another run.
        diagram.model.track();
        let narration = untrack(|| diagram.run.narrate(event))?;
        let vector = diagram.describe_vector(event);
        let source = (!narration.source.is_empty()).then(|| view! { <cite>{narration.source}</cite> });
        return Some(view! {
            <p class="readout" aria-hidden="true">
                <span class="readout-number">{event}</span>
                {narration.text} {source} {vector.map(|vector| view! { <cite>{vector}</cite> })}
            </p>
        });
    }
    if let Some(bubble) = diagram.bubble.get() {
        let (name, axis) =
            (diagram.names.with(|names| names.get(bubble.node.index()).cloned()), diagram.axis.get());
        let text = trn!(
            "{node}: {n} event from {start} to {end}. Click to zoom in.",
            "{node}: {n} events from {start} to {end}. Click to zoom in.",
            bubble.count,
            node = name.unwrap_or_default(),
            start = axis.describe(&diagram.model.read().trace, bubble.from),
            end = axis.describe(&diagram.model.read().trace, bubble.until)
        );
        return Some(view! { <p class="readout" aria-hidden="true">{text}</p> });
    }
    let sentence = diagram.describe_highlight()?;
    Some(view! {
        <p class="readout highlighted">
            {sentence}
            <button type="button" class="readout-clear" on:click=move |_| diagram.clear_highlight()>{tr!("Clear")}</button>
        </p>
    })
}

#[component]
fn ToolButton(
    name: &'static str,
    act: impl Fn() + 'static,
    #[prop(optional)] pressed: Option<Signal<Option<bool>>>,
    children: impl FnOnce() -> View,
) -> impl IntoView {
    view! {
        <button
            class="zoom-button"
            type="button"
            aria-label=name
            title=name
            aria-pressed=move || pressed?.get().map(|pressed| pressed.to_string())
            on:click=move |_| act()
        >
            <svg viewBox="0 0 16 16" aria-hidden="true">{children()}</svg>
        </button>
    }
}

/// The color of each message kind. Hovering over a kind highlights its arrows.
#[component]
fn Legend(model: Memo<DiagramModel>) -> impl IntoView {
    let selection = use_selection();
    let kinds = Memo::new(move |_| {
        model.with(|model| {
            let mut sent = vec![false; model.trace.kinds().len()];
            // Timer kinds have no arrows and are left out. To bound the cost, check only the first arrows.
            model.trace.arrows().iter().take(5_000).for_each(|arrow| sent[usize::from(arrow.kind)] = true);
            let kinds = model.trace.kinds().iter().zip(sent).filter(|(_, sent)| *sent);
            kinds.map(|(kind, _)| (*kind, model.style(kind))).collect::<Vec<_>>()
        })
    });
    let entry = move |(kind, style): (&'static str, super::drawing::ArrowStyle)| {
        let class = if style.reply { "head hollow" } else { "head" };
        view! {
            <li
                on:mouseenter=move |_| selection.highlight(Some(Target::Kind(kind.to_owned())))
                on:mouseleave=move |_| selection.highlight(None)
            >
                <svg class="spacetime-graphics" viewBox="0 0 22 10" aria-hidden="true" data-hue=hue_attr(style.hue)>
                    <path class="way" d="M1 5H14"/>
                    <path class=class d="M12 1.5L20 5L12 8.5Z"/>
                </svg>
                {kind}
            </li>
        }
    };
    move || {
        let kinds = kinds.get();
        if kinds.is_empty() {
            return view! { <p class="readout">{tr!("Each message appears as an arrow from sender to receiver.")}</p> };
        }
        view! {
            <ul class="legend" aria-label=tr!("Message types")>
                {kinds.into_iter().map(entry).collect_view()}
            </ul>
        }
    }
}
