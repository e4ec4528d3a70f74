//! Locks: a strip of panels, each a resource with its padlock, its owner, its lease and its records.
//!
//! The strip has a fixed size, so that it stays in place from step to step. A small panel shows only its last rows.

use faultline_i18n::tr;
use faultline_model::{Card, Countdown, Figure, Hue, Locks, Resource, Tint, format};

use super::countdown::draw_time_left;
use super::{Drawn, EM, FigureNeeds, Renderer, Style, panel_items};
use crate::card::{draw_chip, draw_chip_box, draw_record_row, is_harmful, tint};
use crate::describe::join;
use crate::geometry::{Rect, point};
use crate::mark::{Align, Pen, Shape};
use crate::padlock::{draw_keyhole, draw_padlock};
use crate::{Casting, Drag, Face, Font, Layout, MIN_TEXT_SIZE, Node, Scene};

/// The width from which rows that don't fit below a value go beside it, in ems.
const WIDE_PANEL: f64 = 22.0;
/// The greatest width of a panel, in ems.
const MAX_PANEL: f64 = 28.0;
/// The height for each of the resources if they are above each other, in ems.
const STACKED_HEIGHT: f64 = 8.1;
/// The most machines whose resources fit side by side on a phone. The sandbox's panel stacks them, and has no limit.
const MAX_OWNERS_IN_A_STRIP: usize = 3;
/// The most lines below a value, counting the lease.
const MAX_LINES: usize = 2;

pub(super) static RENDERER: Renderer = Renderer {
    describe,
    include: FigureNeeds::include_fixed,
    measure: |style, needs, width| (width, Metrics::new(style, needs, width).height, false),
    dock: |_, _| None,
    draw,
    draw_plot: draw_leases,
};

fn describe(figure: Figure, scene: &mut Scene, casting: &Casting, _: Option<Drag>) {
    let Figure::Locks(mut locks) = figure else { return };
    let mut owners: Vec<_> =
        locks.resources.iter().filter_map(|it| scene.node(it.node?)).map(|it| it.id).collect();
    owners.dedup();
    if !casting.has_tools {
        owners.truncate(MAX_OWNERS_IN_A_STRIP);
    }
    retain(&mut locks.resources, |resource| resource.node.is_none_or(|id| owners.contains(&id)));
    for resource in &mut locks.resources {
        if let Some(node) = resource.node.and_then(|id| scene.node(id)).filter(|_| resource.name.is_empty()) {
            resource.name.clone_from(&node.name);
        }
        for card in resource.rows.iter_mut().chain(&mut resource.value).filter(|it| !is_harmful(it)) {
            card.tint = casting.color_of(&[&card.text, &card.tag]).map_or(card.tint, Tint::Hue);
        }
    }
    scene.figure = Some(Figure::Locks(locks));
}

/// Removes the resources that aren't shown, along with the watches on them, and renumbers the other watches.
fn retain(resources: &mut Vec<Resource>, is_shown: impl Fn(&Resource) -> bool) {
    let kept: Vec<usize> = (0..resources.len()).filter(|&index| is_shown(&resources[index])).collect();
    resources.retain(is_shown);
    for resource in resources {
        resource.watches = kept.iter().position(|&index| Some(index) == resource.watches);
    }
}

/// The lengths that depend on the strip's size, in pixels.
#[derive(Clone, Copy)]
struct Metrics {
    em: f64,
    font: Font,
    padding: f64,
    line: f64,
    height: f64,
    /// Whether the resources are above each other, as in the sandbox's panel.
    is_stacked: bool,
}

/// The parts of a panel. Those that it doesn't have are empty.
struct Panel {
    bounds: Rect,
    name: Rect,
    value: Rect,
    lease: Rect,
    rows: Rect,
}

impl Metrics {
    fn new(style: Style, needs: &FigureNeeds, width: f64) -> Metrics {
        let is_stacked = needs.rows > 0;
        let ems_across = if is_stacked { 20.0 } else { 40.0 };
        let em = style.text.size.min(width / ems_across).clamp(MIN_TEXT_SIZE, 20.0).floor();
        let (padding, line, height) = match em {
            18.0.. => (0.6, 1.7, 11.0),
            15.0.. => (0.45, 1.55, 9.2),
            _ => (0.3, 1.45, 7.6),
        };
        let height = if is_stacked { needs.rows as f64 * STACKED_HEIGHT } else { height };
        Metrics {
            em,
            font: Font::bold(em),
            padding: padding * em,
            line: line * em,
            height: height * em,
            is_stacked,
        }
    }

    fn panels(self, locks: &Locks, mut strip: Rect) -> Vec<Panel> {
        if self.is_stacked {
            let pitch = STACKED_HEIGHT * self.em;
            let panel = |resource| {
                self.panel(resource, Rect { height: pitch - self.padding, ..strip.take_top(pitch) })
            };
            return locks.resources.iter().map(panel).collect();
        }
        if !locks.parent.is_empty() {
            strip.take_top(self.line * 1.15);
            if locks.resources.iter().any(|resource| resource.node.is_none()) {
                // A server's copy watches nothing, but anything else needs room for an arrow.
                strip.take_bottom(self.line * 0.85);
            }
        }
        let count = locks.resources.len() as f64;
        let pitch = ((strip.width + self.padding) / count).min(MAX_PANEL * self.em);
        let mut rest = Rect::around(strip.center(), pitch * count - self.padding, strip.height);
        let panel =
            |resource| self.panel(resource, Rect { width: pitch - self.padding, ..rest.take_left(pitch) });
        locks.resources.iter().map(panel).collect()
    }

    fn panel(self, resource: &Resource, bounds: Rect) -> Panel {
        let mut rest = bounds.inflated(-self.padding);
        let name = rest.take_top(if resource.name.is_empty() { 0.0 } else { self.line * 0.9 });
        let leases = usize::from(resource.lease.is_some());
        let rows = if resource.value.is_none() {
            rest
        } else if bounds.width >= WIDE_PANEL * self.em && leases + resource.rows.len() > MAX_LINES {
            let column = rest.take_right(rest.width * if self.is_stacked { 0.56 } else { 0.5 });
            rest.take_right(self.padding * 2.0);
            column
        } else {
            rest.take_bottom(resource.rows.len().min(MAX_LINES - leases) as f64 * self.line)
        };
        let lease = rest.take_bottom(leases as f64 * self.line * 0.9);
        Panel { bounds, name, value: rest, lease, rows }
    }

    fn draw_resource(self, pen: &mut Pen, resource: &Resource, panel: &Panel, scene: &Scene) {
        let radius = 0.7 * self.em;
        if *resource == Resource::default() || resource.value.as_ref().is_some_and(|value| value.struck_out) {
            pen.rect("vacancy", panel.bounds, radius);
        } else {
            pen.rect(if resource.is_harmed { "card harmed" } else { "card" }, panel.bounds, radius);
        }
        if !resource.name.is_empty() {
            pen.text("dim", panel.name, Align::Center, self.font, &resource.name);
        }
        if let Some(value) = &resource.value {
            let owner = resource.owner.and_then(|id| scene.node(id));
            let mut rest = panel.value;
            if resource.is_locked.is_some() || owner.is_some() {
                let side = (rest.height - 2.0).min(rest.width * 0.36);
                rest = Rect::around(rest.center(), rest.width.min(side + 12.0 * self.em), rest.height);
                draw_lock_and_owner(
                    pen,
                    Rect::around(rest.take_left(side).center(), side, side),
                    resource.is_locked,
                    owner,
                );
            }
            self.draw_value(pen, value, rest);
        }
        let room = ((panel.rows.height + 2.0) / self.line) as usize;
        let rows = &resource.rows[resource.rows.len().saturating_sub(room)..];
        let pitch = (panel.rows.height / rows.len().max(1) as f64).min(self.line * 1.35);
        let mut rest = Rect::around(panel.rows.center(), panel.rows.width, pitch * rows.len() as f64);
        for row in rows {
            self.draw_row(pen, row, Rect::around(rest.take_top(pitch).center(), rest.width, pitch * 0.86));
        }
    }

    /// Draws a card's text as large as it fits, above its tag.
    fn draw_value(self, pen: &mut Pen, value: &Card, bounds: Rect) {
        let caption = if value.tag.is_empty() { 0.0 } else { 1.15 * self.em };
        let fitting =
            (bounds.width * 0.9 / EM.width(&value.text).max(1.0)).min((bounds.height - caption) / 1.15);
        let font = Font::bold(fitting.max(self.em).min(2.2 * self.em).floor());
        let mut rest = Rect::around(bounds.center(), bounds.width, font.size * 1.15 + caption);
        let class = match value.tint {
            _ if value.struck_out => "dim struck",
            Tint::Plain => "value",
            _ => "value tinted",
        };
        *pen.text(class, rest.take_top(font.size * 1.15), Align::Center, font, &value.text) =
            Some(tint(value));
        if caption > 0.0 {
            pen.text("dim", rest, Align::Center, Font::regular(self.em), &value.tag);
        }
    }

    fn draw_row(self, pen: &mut Pen, row: &Card, bounds: Rect) {
        let class = if row.tint == Tint::Plain {
            pen.rect("slot", bounds, bounds.height / 4.0);
            "dim"
        } else {
            draw_chip_box(pen, bounds, row);
            if row.struck_out { "tinted struck" } else { "tinted" }
        };
        let line = Rect::around(bounds.center(), bounds.width - 2.0 * self.padding, bounds.height);
        draw_record_row(pen, class, line, Font::regular(self.em), row);
    }

    /// Draws the parent above the panels, with a branch to each child, and the watches as arrows below them.
    fn draw_tree(self, pen: &mut Pen, locks: &Locks, panels: &[Panel], strip: Rect) {
        let root = point(strip.center().x, strip.y + self.line * 0.45);
        let level = strip.bottom() - self.line * 0.35;
        let mut labels = vec![];
        for (resource, Panel { bounds, .. }) in locks.resources.iter().zip(panels) {
            let x = bounds.center().x;
            if !resource.name.is_empty() || resource.value.as_ref().is_some_and(|value| !value.struck_out) {
                pen.add("edge", Shape::Polyline(vec![root, point(x, root.y), point(x, bounds.y)]));
            }
            if let Some(watched) = resource.watches.and_then(|index| panels.get(index)) {
                let (start, end) = (x - self.em, watched.bounds.center().x + self.em);
                let tip = point(end, bounds.bottom() + 1.0);
                let path = vec![point(start, tip.y), point(start, level), point(end, level), tip];
                *pen.add("edge colored", Shape::Polyline(path)) = Some(Hue::Violet);
                *pen.arrowhead("edge colored", tip, point(0.0, -1.0), self.em * 0.35) = Some(Hue::Violet);
                labels.push(Rect::around(
                    point(bounds.x, level),
                    self.font.width(tr!("watches")) + 6.0,
                    self.em,
                ));
            }
        }
        for label in labels {
            pen.rect("backdrop", label, 0.0);
            *pen.text("tinted", label, Align::Center, self.font, tr!("watches")) = Some(Hue::Violet);
        }
        let chip = Rect::around(root, self.font.width(&locks.parent) + 2.0 * self.em, self.line * 0.9);
        draw_chip(pen, chip, self.font, &Card::new(&locks.parent).solid(true));
    }

    /// Draws a bar that empties, with the lease's name and the time that is left on it.
    fn draw_lease(self, pen: &mut Pen, lease: &Countdown, bounds: Rect, time_us: f64) {
        let length = lease.until.since(lease.since).0 as f64;
        let left = (lease.until.0 as f64 - time_us).max(0.0).min(length);
        let track = Rect::around(bounds.center(), bounds.width, bounds.height * 0.88);
        pen.rect("slot", track, track.height / 4.0);
        let mut time = "–".to_owned();
        if left > 0.0 {
            draw_time_left(pen, track, track.height / 4.0, left / length, Hue::Green);
            let (unit, decimals) = if length < 3e6 { (1e5, 1) } else { (1e6, 0) };
            time = format::seconds(((left / unit).ceil() * unit) as u64, decimals);
        }
        let text = Rect::around(track.center(), track.width - 2.0 * self.padding, track.height);
        pen.text("heading", text, Align::Left, Font::regular(self.em), &lease.label);
        pen.text("heading", text, Align::Right, self.font, &time);
    }
}

/// Draws a padlock with its owner on it, or whichever of the two there is.
pub(super) fn draw_lock_and_owner(
    pen: &mut Pen,
    square: Rect,
    is_locked: Option<bool>,
    owner: Option<&Node>,
) {
    let plate = is_locked.map(|is_locked| draw_padlock(pen, square, is_locked));
    match (owner, plate) {
        (Some(node), _) => {
            if let Some(plate) = plate {
                pen.rect("cover", plate.inflated(0.02 * plate.width), 0.2 * plate.width);
            }
            *pen.add("art", Shape::Art(plate.unwrap_or(square), node.body, Face::Fine)) = Some(node.hue);
        }
        (None, Some(plate)) => draw_keyhole(pen, plate, is_locked == Some(true)),
        (None, None) => {}
    }
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let (&(strip, style, ref needs), Figure::Locks(locks)) =
        (layout.figure.as_ref()?, scene.figure.as_ref()?)
    else {
        return None;
    };
    let (metrics, mut pen) = (Metrics::new(style, needs, strip.width), Pen::default());
    let panels = metrics.panels(locks, strip);
    for (resource, panel) in locks.resources.iter().zip(&panels) {
        metrics.draw_resource(&mut pen, resource, panel, scene);
    }
    if !locks.parent.is_empty() {
        metrics.draw_tree(&mut pen, locks, &panels, strip);
    }
    panel_items(strip, pen, spoken(locks), vec![])
}

fn draw_leases(style: Style, figure: &Figure, needs: &FigureNeeds, strip: Rect, time_us: f64) -> Option<Pen> {
    let Figure::Locks(locks) = figure else { return None };
    let (metrics, mut pen) = (Metrics::new(style, needs, strip.width), Pen::default());
    for (resource, panel) in locks.resources.iter().zip(metrics.panels(locks, strip)) {
        if let Some(lease) = &resource.lease {
            metrics.draw_lease(&mut pen, lease, panel.lease, time_us);
        }
    }
    Some(pen)
}

fn spoken(locks: &Locks) -> String {
    let sentence = |resource: &Resource| {
        let lock = if resource.is_locked == Some(true) { tr!("locked") } else { "" };
        let mut text = join(", ", &[&resource.name, lock]);
        for card in resource.value.iter().chain(&resource.rows) {
            text = join(", ", &[&text, &join(" ", &[&card.text, &card.tag])]);
        }
        if let Some(lease) = resource.lease.as_ref().filter(|lease| lease.until > lease.since) {
            let time = format::seconds(lease.until.0, 1);
            text = join(", ", &[&text, &tr!("expires at {time}")]);
        }
        match resource.watches.and_then(|index| locks.resources.get(index)?.value.as_ref()) {
            Some(watched) => format!("{text}, {} {}", tr!("watches"), watched.text),
            None => text,
        }
    };
    locks
        .resources
        .iter()
        .fold(locks.parent.clone(), |text, resource| join(". ", &[&text, &sentence(resource)]))
}

#[cfg(test)]
mod tests {
    use faultline_model::Time;

    use super::*;

    fn named(name: &str, watches: Option<usize>) -> Resource {
        Resource { name: name.to_owned(), watches, ..Resource::default() }
    }

    #[test]
    fn watches_follow_their_resources_when_one_is_hidden() {
        let mut resources =
            vec![named("S1", None), named("S2", None), named("Ana", Some(0)), named("Bo", Some(1))];
        retain(&mut resources, |resource| resource.name != "S1");
        assert_eq!(resources, [named("S2", None), named("Ana", None), named("Bo", Some(0))]);
    }

    #[test]
    fn only_a_lease_that_has_started_is_spoken() {
        let text = |until| {
            let lease = Some(Countdown { label: String::new(), since: Time::ZERO, until });
            spoken(&Locks { resources: vec![Resource { lease, ..named("Lock", None) }], ..Locks::default() })
        };
        assert_eq!(text(Time::ZERO), "Lock");
        assert!(text(Time(2_500_000)).starts_with("Lock, expires at 2.5"));
    }
}
