//! The templates in which machines form a [`Pattern`], with any figure below or beside them.
//!
//! The template fixes the composition, so only the sizes are left to choose. They are tried from large to small: the
//! screens shrink first, then the figure, and the machines last. The first sizes without [`Flaws`] are taken, or else the
//! first with the least.

use faultline_model::NodeId;

use super::pattern::Pattern;
use super::{CardSlot, Composer, Layout, REGION_CAPTION_HEIGHT};
use crate::card::{self, CROWD_STYLES, Detail, Form, Size, Style};
use crate::chunks::MOVES;
use crate::figure::{self, FigureNeeds};
use crate::geometry::Rect;
use crate::props::Button;
use crate::requirements::NodeNeeds;
use crate::screen::ScreenSize;
use crate::wire::{Bending, Wire, label_size};
use crate::{Arrangement, MIN_HANDLE_DISTANCE, Region, annotations, waiting};

/// The most links that are routed around cards and given room for labels.
const MAX_ROUTED_WIRES: usize = 24;
/// The share of the height that a figure takes below the machines, unless even its smallest style needs more.
const FIGURE_SHARE: f64 = 0.38;
/// The same below a single line of machines.
const FIGURE_SHARE_BELOW_LINE: f64 = 0.52;
/// The shares of the width for a figure beside the machines, from large to small.
const FIGURE_SHARES_BESIDE: [f64; 3] = [0.64, 0.55, 0.45];
/// The share of the stage for the cards that aren't part of a ring or network figure.
const OUTSIDER_SHARE: f64 = 0.22;
/// The factor by which a figure grows taller than it needs to be, within its share.
const MAX_STRETCH: f64 = 1.2;
/// The side of the largest drawing, relative to the canvas's shorter side.
const MAX_ART_SHARE: f64 = 0.26;
/// The factor by which that is less in the sandbox, which leaves room for whatever the run may bring.
const SANDBOX_ART_FACTOR: f64 = 0.76;
/// The side of the largest drawing that doesn't dwarf a screen, relative to the screen's width.
const MAX_ART_PER_SCREEN: f64 = 0.82;
/// The distance over which a message has to be seen moving, relative to the canvas's width.
const MIN_TRAVEL_SHARE: f64 = 0.05;

/// The length of a comfortable wire in the sandbox, relative to the canvas's width.
const MIN_SANDBOX_WIRE_SHARE: f64 = 0.12;

/// The ways in which a layout falls short, from worst to mildest. Flaws compare in that order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Flaws {
    omits_cards: bool,
    omits_figure: bool,
    /// Whether the cards leave out values or handles.
    pub(super) omits_contents: bool,
    /// The pixels by which the machines fall short of the canvas's least size.
    undersize: usize,
    /// Whether secondary things are left out, such as the labels of values.
    pub(super) omits_details: bool,
    /// The number of places at which messages have no room to wait.
    stranded_messages: usize,
    /// The farthest that a machine or a button has moved since the last layout, in halves of a touch target.
    movement: usize,
    /// The number of wires that pass behind a card, or that have no room for a label.
    hidden_wires: usize,
    /// The length that those wires lack for their labels, in ems.
    missing_length: usize,
    /// The number of wires that a label has to leave.
    detours: usize,
    /// Whether the machines are smaller than is typical, or have their text beside them.
    is_compact: bool,
    /// The number of wires on which messages barely move, or have to travel abreast.
    short_wires: usize,
    /// Whether a note has to go in the band.
    displaces_note: bool,
}

impl Flaws {
    pub fn nothing_fits() -> Flaws {
        Flaws { omits_cards: true, ..Flaws::default() }
    }

    pub fn is_incomplete(self) -> bool {
        self.omits_cards || self.omits_figure || self.omits_contents
    }

    pub fn hides_wires(self) -> bool {
        self.hidden_wires > 0
    }

    /// Returns only the flaws that are worth taking room from the text for.
    pub fn serious(self) -> Flaws {
        Flaws { detours: 0, is_compact: false, short_wires: 0, displaces_note: false, ..self }
    }
}

/// A position for the figure, and the room that it leaves for the cards.
struct Division {
    figure: Option<(Rect, figure::Style)>,
    rest: Rect,
}

/// The style and the size of each node's card.
struct Cards {
    styles: Vec<Style>,
    sizes: Vec<Size>,
}

impl Composer<'_> {
    /// Lays out a pattern of machines and the figure. Returns `None` if the cast doesn't suit the template, or if not
    /// even the smallest cards fit.
    pub(crate) fn network(&self) -> Option<Layout> {
        // The tall form of a cluster uses the corners, which a large one needs in an embed too.
        let is_packed =
            self.needs.has_tools && *self.arrangement == Arrangement::Cluster && self.needs.nodes.len() > 6;
        let is_tall = self.canvas.is_phone() || is_packed && !self.canvas.is_roomy();
        let pattern = Pattern::of(self.needs, self.arrangement, is_tall)?;
        let divisions = self.needs.figure.as_ref().map(|it| self.divisions(it, &pattern));
        let whole = [Division { figure: None, rest: self.regions.area }];
        let with_figure = divisions.and_then(|divisions| self.scale(&pattern, &divisions));
        with_figure.or_else(|| self.scale(&pattern, &whole))
    }

    /// Returns the largest of the layouts with the least flaws.
    fn scale(&self, pattern: &Pattern, divisions: &[Division]) -> Option<Layout> {
        let pinned = self.precedent.map(|it| Pattern::Pinned(it.cards.iter().map(CardSlot::place).collect()));
        let (mut best, mut least) = (None, Flaws::nothing_fits());
        let max_screen = self.max_screen_height();
        let omits_figure = self.needs.figure.is_some() && divisions.first()?.figure.is_none();
        for (machine, crowd) in self.machine_styles() {
            let flaws = Flaws { omits_figure, ..self.flaws_of(machine, crowd) };
            if flaws >= least {
                continue;
            }
            let is_large = machine.art > self.canvas.typical_art();
            let suits = |screen: &&ScreenSize| {
                machine.art <= screen.phone.x * MAX_ART_PER_SCREEN && screen.phone.y <= max_screen
            };
            let screens = self.screen_sizes().iter().filter(suits);
            let options: Vec<Cards> = screens.map(|screen| self.cards(machine, crowd, screen)).collect();
            for division in divisions.iter().take(if is_large { 1 } else { divisions.len() }) {
                for cards in &options {
                    for pattern in pinned.iter().chain([pattern]) {
                        let placed = (flaws < least).then(|| self.place(pattern, cards, division, flaws));
                        if let Some(layout) = placed.flatten().and_then(|it| self.connect(it, least)) {
                            (least, best) = (layout.flaws, Some(layout));
                        }
                    }
                }
            }
        }
        best
    }

    /// Returns the height of the largest screen that doesn't dwarf the network.
    fn max_screen_height(&self) -> f64 {
        let machines = self.needs.nodes.iter().filter(|node| !node.has_screen()).count();
        // A screen that had to shrink stays that size, instead of going back and forth.
        let mut earlier =
            self.precedent.iter().flat_map(|it| &it.cards).filter_map(|it| it.size.props.device);
        match machines {
            _ if machines == self.needs.nodes.len() => f64::INFINITY,
            _ if self.canvas.is_phone() && *self.arrangement == Arrangement::Cluster => {
                self.canvas.height * 0.47
            }
            // Beside a figure, the ground around the screen is all that the Heal button has.
            _ if self.canvas.is_phone() && self.needs.has_tools && self.needs.figure.is_some() => {
                self.canvas.height * 0.5
            }
            _ if self.canvas.is_phone() => f64::INFINITY,
            _ if let Some(screen) = earlier.find(|it| it.user.is_none()) => screen.size.y,
            0 => f64::INFINITY,
            1 | 2 => self.canvas.height * 0.65,
            _ => self.canvas.height * 0.5,
        }
    }

    /// Returns the width that the cards spread over. On a wide stage, a few at its very edges would look scattered.
    fn spread_width(&self) -> f64 {
        let nodes = &self.needs.nodes;
        let is_sparse = nodes.len() <= 4 && nodes.iter().filter(|node| node.has_screen()).count() < 2;
        self.canvas.width * 0.6 + if is_sparse { 260.0 } else { 360.0 }
    }

    /// Returns the styles to try for ordinary machines, each with one for the members of a crowd.
    fn machine_styles(&self) -> Vec<(Style, Style)> {
        let has_crowd = self.in_crowd.contains(&true);
        let is_cluster = *self.arrangement == Arrangement::Cluster;
        let max_art = self.canvas.width.min(self.canvas.height) * MAX_ART_SHARE;
        // A phone's machines leave a figure the room for what they say.
        let is_shared = self.canvas.is_phone() && self.needs.figure.is_some() && self.needs.nodes.len() > 2;
        let max_art = match self.needs.has_tools && self.needs.nodes.len() > 3 {
            _ if has_crowd || is_shared => self.canvas.typical_art(),
            true if self.canvas.is_phone() => self.canvas.typical_art(),
            true => self.canvas.typical_art().max(max_art * SANDBOX_ART_FACTOR),
            false => max_art,
        };
        let mut styles = card::styles(self.canvas);
        styles.retain(|style| {
            let has_form = match style.form {
                Form::Tall | Form::Token => true,
                Form::Row => !is_cluster,
                // A drawing beside wide values would take the room that messages need.
                Form::Side => !is_cluster && !self.needs.nodes.iter().any(NodeNeeds::has_wide_values),
            };
            style.art <= max_art && has_form
        });
        styles.iter_mut().for_each(|style| style.has_disc = is_cluster);
        let style_in =
            |layout: &Layout| Some(layout.cards.iter().find(|it| it.size.props.device.is_none())?.style);
        if has_crowd {
            let all = CROWD_STYLES.iter().flat_map(|&crowd| styles.iter().map(move |&style| (style, crowd)));
            return all.step_by(if self.in_crowd.contains(&false) { 1 } else { styles.len() }).collect();
        }
        // Another style would move the buttons.
        self.precedent.and_then(style_in).into_iter().chain(styles).map(|style| (style, style)).collect()
    }

    /// Returns `true` if a card in this style leaves out the node's status or values.
    pub(super) fn omits_contents(&self, node: &NodeNeeds, style: Style) -> bool {
        let has_values = node.row_count > 0;
        style.detail < if has_values { Detail::Values } else { Detail::Status }
    }

    /// Returns the flaws that cards have in these styles, wherever they go.
    fn flaws_of(&self, machine: Style, crowd: Style) -> Flaws {
        let mut flaws = Flaws::default();
        for (node, &in_crowd) in self.needs.nodes.iter().zip(&self.in_crowd) {
            if in_crowd {
                // The sandbox puts a token's request beside it, where a ring has room.
                let has_room_beside = self.needs.has_tools && *self.arrangement == Arrangement::Ring;
                flaws.omits_contents |=
                    crowd.form == Form::Token && node.props.has_handles() && !has_room_beside;
            } else if !node.has_screen() {
                flaws.omits_contents |= self.omits_contents(node, machine);
                flaws.omits_details = machine.detail < Detail::Full;
                flaws.undersize = (self.canvas.least_art() - machine.art) as usize;
                flaws.is_compact = machine.art < self.canvas.typical_art() || machine.form != Form::Tall;
            }
        }
        flaws
    }

    /// Returns the ways to divide the area between the figure and the cards, from the largest figure to the smallest.
    fn divisions(&self, needs: &FigureNeeds, pattern: &Pattern) -> Vec<Division> {
        let (area, is_tall) = (self.regions.area, self.canvas.is_phone());
        let Some(renderer) = figure::renderer(needs.kind) else { return vec![] };
        if needs.hosts_nodes() {
            let mut bounds = area;
            let rest = match is_tall {
                true => bounds.take_top(area.height * OUTSIDER_SHARE),
                false => bounds.take_left(area.width * OUTSIDER_SHARE),
            };
            return vec![Division { figure: Some((bounds, figure::STYLES[0])), rest }];
        }
        let is_beside = match (self.arrangement, &self.needs.nodes[..]) {
            (Arrangement::Map(map), _) => map.has_figure_beside(is_tall),
            (Arrangement::Auto, [only]) => only.has_screen(),
            _ => false,
        };
        let is_low = pattern.is_line() && !self.needs.nodes.iter().any(NodeNeeds::has_screen);
        let (width_shares, max_height) = match (is_beside, is_low) {
            (true, _) => (&FIGURE_SHARES_BESIDE[..], area.height),
            (false, true) => (&[1.0][..], area.height * FIGURE_SHARE_BELOW_LINE),
            (false, false) => (&[1.0][..], area.height * FIGURE_SHARE),
        };
        let (gap, mut divisions) = (area.x, vec![]);
        for share in width_shares {
            for style in figure::STYLES {
                let (width, needed, is_cramped) = (renderer.measure)(style, needs, area.width * share);
                let is_smallest = Some(&style) == figure::STYLES.last();
                if needed > area.height || (is_cramped || needed > max_height) && !is_smallest {
                    continue;
                }
                let stretches = needs.can_stretch() && !is_smallest;
                let height = if stretches { (needed * MAX_STRETCH).min(max_height) } else { needed };
                let mut rest = area;
                let strip = if is_beside { rest.take_right(width) } else { rest.take_bottom(height) };
                _ = if is_beside { rest.take_right(gap) } else { rest.take_bottom(gap) };
                divisions.push(Division {
                    figure: Some((Rect::around(strip.center(), width, height), style)),
                    rest,
                });
            }
        }
        divisions
    }

    fn cards(&self, machine: Style, crowd: Style, screen: &'static ScreenSize) -> Cards {
        let style = |(index, node): (usize, &NodeNeeds)| match self.in_crowd[index] {
            true => crowd,
            false if node.has_screen() => Style::for_screen(screen),
            false => {
                let mut style = machine.sharing(self.regions.area.width, self.peers[index]);
                style.has_disc &= !node.is_client;
                style
            }
        };
        let styles: Vec<Style> = self.needs.nodes.iter().enumerate().map(style).collect();
        Cards { sizes: self.sizes(&styles), styles }
    }

    /// Measures the cards, and gives nodes with the same role the same size.
    fn sizes(&self, styles: &[Style]) -> Vec<Size> {
        let group_of = |node: &NodeNeeds| match self.needs.nodes.len() {
            _ if node.has_screen() => "screens",
            // Two nodes that face each other look best with matching cards.
            2 => "",
            // One server's request shouldn't make all its peers as tall.
            _ if self.needs.has_tools && node.props.bubbles.count() > 0 && self.needs.nodes.len() > 4 => {
                "speakers"
            }
            _ => node.group,
        };
        let mut groups: Vec<(&str, Size)> = vec![];
        let mut sizes = vec![];
        for (node, style) in self.needs.nodes.iter().zip(styles) {
            let size = style.measure(node);
            sizes.push(size);
            let group = group_of(node);
            match groups.iter_mut().find(|(other, _)| *other == group) {
                Some((_, largest)) => *largest = largest.union(size, *style),
                None => groups.push((group, size)),
            }
        }
        for ((size, node), style) in sizes.iter_mut().zip(&self.needs.nodes).zip(styles) {
            let largest = groups.iter().find(|(group, _)| *group == group_of(node)).unwrap_or(&groups[0]).1;
            *size = size.union(largest, *style);
        }
        sizes
    }

    /// Places the cards and the figure, if they fit.
    fn place(
        &self,
        pattern: &Pattern,
        cards: &Cards,
        division: &Division,
        mut flaws: Flaws,
    ) -> Option<Layout> {
        let (Cards { styles, sizes }, rest, margin) = (cards, division.rest, self.needs.card_margin);
        let vertical_margin = if self.canvas.is_phone() { 0.0 } else { margin };
        let width = (rest.width - margin).min(self.spread_width());
        let mut area = Rect::around(rest.center(), width, rest.height - vertical_margin);
        let regions = if let Arrangement::Regions(regions) = self.arrangement { &regions[..] } else { &[] };
        if !regions.is_empty() {
            area = area.inflated(-self.region_padding());
            area.take_bottom(REGION_CAPTION_HEIGHT);
        }
        let bounds = pattern.place(styles, sizes, area)?;
        let slot = |index: usize| self.card_slot(index, bounds[index], styles[index], sizes[index]);
        let cards: Vec<CardSlot> = (0..bounds.len()).map(slot).collect();
        for (old, new) in self.precedent.iter().flat_map(|it| &it.cards).zip(&cards) {
            let shift = |it| Some(old.button(it)?.distance(new.button(it)?));
            let distance =
                Button::ALL.into_iter().filter_map(shift).fold(old.place().distance(new.place()), f64::max);
            flaws.movement = flaws.movement.max((distance / (MIN_HANDLE_DISTANCE / 2.0)) as usize);
        }
        let groups = regions.iter().filter_map(|region| self.outline(region, &cards)).collect();
        let figure =
            division.figure.zip(self.needs.figure.clone()).map(|((bounds, style), it)| (bounds, style, it));
        Some(Layout { cards, figure, groups, flaws, ..self.empty_layout() })
    }

    fn region_padding(&self) -> f64 {
        if self.canvas.is_phone() { 5.0 } else { 12.0 }
    }

    /// Returns a region's name and outline, unless none of its nodes is on the stage.
    fn outline(&self, region: &Region, cards: &[CardSlot]) -> Option<(String, Rect)> {
        let members = self.needs.nodes.iter().zip(cards).filter(|(node, _)| region.nodes.contains(&node.key));
        let outline =
            members.map(|(_, slot)| slot.bounds).reduce(Rect::union)?.inflated(self.region_padding());
        Some((region.name.clone(), Rect { height: outline.height + REGION_CAPTION_HEIGHT, ..outline }))
    }

    /// Adds the wires and the room for notes. Returns `None` as soon as the layout is no better than `limit`.
    fn connect(&self, mut layout: Layout, limit: Flaws) -> Option<Layout> {
        let obstacles = layout.obstacles();
        let is_routed = self.links.len() <= MAX_ROUTED_WIRES && !self.in_crowd.contains(&true);
        for (ends, link) in &self.links {
            let (Some(from), Some(to)) = (layout.card(ends[0]), layout.card(ends[1])) else { continue };
            if layout.flaws >= limit {
                return None;
            }
            if !is_routed {
                layout.wires.insert(*ends, Wire::straight(from, to));
                continue;
            }
            let font = layout.message_font;
            let label =
                (layout.dots.is_none() && link.label_ems > 0.0).then(|| label_size(font, link.label_ems));
            let waiting_area = waiting::area_size(&layout, &self.needs.waiting_areas, *ends);
            let label = waiting_area.or(label);
            let in_cluster = ends.map(|id| layout.is_in_cluster(id));
            let clears_discs = in_cluster.contains(&true) && !crosses_disc(&layout, *ends);
            let bending = match waiting_area {
                _ if clears_discs || self.needs.card_margin > 0.0 => Bending::Never,
                // A message that waits on a detour would seem to be going nowhere.
                Some(_) => Bending::AroundCards,
                None => Bending::ForLabels,
            };
            let (wire, is_blocked) = Wire::route([from, to], label, &obstacles, self.regions.area, bending);
            layout.wires.insert(*ends, wire);
            // A cluster's client has only one of its wires at a time.
            if in_cluster[0] != in_cluster[1] {
                continue;
            }
            let (count, ems) = link.burst;
            let is_abreast = count as f64 * wire.footprint(label_size(font, ems)) > wire.length(wire.visible);
            let travel = wire.labeled.map_or(wire.length(wire.visible) / 2.0, |range| wire.length(range));
            let flaws = &mut layout.flaws;
            if self.needs.has_tools {
                // A message without room for its label can be inspected, so large machines come first.
                flaws.hidden_wires += usize::from(is_blocked && !in_cluster[0]);
                flaws.short_wires += usize::from(
                    wire.length(wire.visible) < self.canvas.width * MIN_SANDBOX_WIRE_SHARE && !in_cluster[0],
                );
                continue;
            }
            flaws.hidden_wires += usize::from(is_blocked || label.is_some() && wire.labeled.is_none());
            if let Some(size) = label.filter(|_| wire.labeled.is_none() && !is_blocked) {
                flaws.missing_length +=
                    ((wire.footprint(size) - wire.length(wire.visible)) / font.size) as usize;
            }
            flaws.detours += usize::from(wire.is_label_detour);
            flaws.short_wires +=
                usize::from(is_abreast) + usize::from(travel < self.canvas.width * MIN_TRAVEL_SHARE);
        }
        if layout.flaws < limit {
            if !self.needs.waiting_areas.is_empty()
                && let Ok(moves) = MOVES.get()
            {
                layout.flaws.stranded_messages =
                    (moves.unplaced_area_count)(&layout, &self.needs.waiting_areas);
            }
            annotations::reserve_note_slots(&mut layout, self.needs);
            layout.flaws.displaces_note =
                !self.canvas.is_phone() && layout.notes.len() < self.needs.notes.len();
        }
        (layout.flaws < limit).then_some(layout)
    }
}

/// Returns `true` if the straight wire between two nodes passes behind the disc of a third.
fn crosses_disc(layout: &Layout, ends: [NodeId; 2]) -> bool {
    let [Some(a), Some(b)] = ends.map(|id| layout.slot(id)) else { return false };
    let [from, .., to] = Wire::between([a, b], 0.0, false).curve;
    let others = layout.cards.iter().filter(|slot| !ends.contains(&slot.id));
    let mut discs = others.filter_map(|slot| slot.size.props.disc(slot.base()));
    discs.any(|disc| disc.center().distance_to_segment(from, to) < disc.width / 2.0)
}
