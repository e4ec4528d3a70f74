//! The layout for two *sites*, each a server and its user's screen, with a figure that compares them.
//!
//! ```text
//!   screen  server ── server  screen        server ────── server
//!   [            figure            ]        screen [figure] screen
//! ```
//!
//! A narrow stage gets the second form, which leaves the servers' messages a corridor, unless the figure needs the
//! full width. In both, places are fixed shares of the stage, so nothing moves from step to step.

use faultline_model::FigureKind;

use super::{Composer, Layout};
use crate::card::{self, Detail, Form, Size};
use crate::geometry::{Rect, point, rect};
use crate::screen::{self, ScreenSize};
use crate::wire::Wire;
use crate::{Font, Requirements, annotations, figure};

/// The room that a button adds to a card, in pixels.
const BUTTON_ROOM: f64 = 44.0;
/// The width that a card may take on any wide stage, which holds a value with its timestamp.
const MIN_CARD_WIDTH: f64 = 140.0;

/// The smallest screen that is as tall without a button as with one.
static CORNER_SCREEN: ScreenSize =
    ScreenSize { phone: point(84.0, 144.0), font: Font::bold(14.0), art: 44.0 };

/// The indices of the nodes in the requirements, with the left one first.
struct Sites {
    screens: [usize; 2],
    servers: [usize; 2],
}

impl Sites {
    /// Returns the sites, if this layout suits the cast.
    fn of(needs: &Requirements) -> Option<Sites> {
        needs.figure.as_ref().filter(|it| !it.hosts_nodes())?;
        let (screens, servers): (Vec<usize>, Vec<usize>) =
            (0..needs.nodes.len()).partition(|&index| needs.nodes[index].has_screen());
        Some(Sites { screens: screens.try_into().ok()?, servers: servers.try_into().ok()? })
    }
}

/// The room for each pair of cards, which are at its left and right ends, and for the figure.
struct Strips {
    screens: Rect,
    servers: Rect,
    figure: Rect,
    /// The largest share of its strip's width that a screen may take.
    screen_share: f64,
    /// The same for a server.
    server_share: f64,
}

impl Composer<'_> {
    /// Lays out two sites. Returns `None` if the cast is another, or doesn't fit.
    pub(crate) fn two_sites(&self) -> Option<Layout> {
        let sites = Sites::of(self.needs)?;
        let strips = self.strips()?;
        let screens =
            screen::SIZES.iter().chain([&CORNER_SCREEN]).filter(|it| it.phone.y >= CORNER_SCREEN.phone.y);
        let max_art = match self.is_one_row() {
            true if self.canvas.is_phone() => self.canvas.least_art(),
            true if self.canvas.is_roomy() && !self.canvas.is_lofty() => self.canvas.typical_art(),
            _ => f64::INFINITY,
        };
        let servers = card::styles(self.canvas)
            .into_iter()
            .map(|style| style.sharing(strips.servers.width, 3))
            .filter(|style| style.form == Form::Tall && style.detail == Detail::Full)
            .filter(|style| style.art <= max_art);
        let pairs: [(_, _, _, Vec<card::Style>); 2] = [
            (
                sites.screens,
                strips.screens,
                strips.screen_share,
                screens.map(card::Style::for_screen).collect(),
            ),
            (sites.servers, strips.servers, strips.server_share, servers.collect()),
        ];

        let mut layout = self.empty_layout();
        for (pair, mut strip, share, styles) in pairs {
            if pair == sites.servers && !self.is_one_row() {
                let floor = layout.cards.iter().map(|screen| screen.bounds.y).fold(strips.figure.y, f64::min);
                strip.height = floor - strip.y;
            }
            let largest_within = |width: f64, height: f64| {
                let mut measured = styles.iter().map(|&style| (style, self.measure_pair(pair, style)));
                measured.find(|(_, [size, _])| size.width <= width && size.height + size.queue <= height)
            };
            // Smaller cards are better than messages that have to wait on top of each other.
            let beside_messages = (strip.width - self.corridor_width(&layout, pair)) / 2.0;
            let width = (strip.width * share).max(if self.canvas.is_roomy() { MIN_CARD_WIDTH } else { 0.0 });
            let (style, [left, right]) = largest_within(width.min(beside_messages), strip.height)
                .filter(|(style, _)| pair == sites.screens || style.art >= self.canvas.least_art())
                .or_else(|| largest_within(width, strip.height))
                // A screen's second button may reach into the corridor.
                .or_else(|| {
                    let is_under_band = self.regions.band.is_some_and(|band| band.bottom() == strip.y);
                    largest_within(width, strip.height + BUTTON_ROOM)
                        .filter(|_| pair == sites.screens && !is_under_band)
                })?;
            if pair == sites.servers && self.omits_dials() {
                strip.take_top((CORNER_SCREEN.phone.y - left.height).max(0.0));
            }
            for (index, x, size) in [(pair[0], strip.x, left), (pair[1], strip.right() - right.width, right)]
            {
                layout.cards.push(self.card_slot(
                    index,
                    rect(x, strip.y.min(strip.bottom() - size.height), size.width, size.height),
                    style,
                    size,
                ));
            }
        }
        faultline_model::sort_by_key(&mut layout.cards, |slot| slot.id);

        let needs = self.needs.figure.as_ref()?;
        let measure = figure::renderer(needs.kind)?.measure;
        let style = figure::STYLES.into_iter().find(|style| {
            let (_, height, is_cramped) = measure(*style, needs, strips.figure.width);
            !is_cramped && height <= strips.figure.height
        })?;
        layout.figure = Some((strips.figure, style, needs.clone()));
        layout.trunk = Some(sites.servers.map(|index| self.needs.nodes[index].id));
        for &(ends, _) in &self.links {
            let (from, to) = (layout.card(ends[0])?, layout.card(ends[1])?);
            let is_far = |side: usize| {
                ends == [sites.servers[side], sites.screens[1 - side]].map(|it| self.needs.nodes[it].id)
            };
            let wire =
                if is_far(0) || is_far(1) { self.far_wire(from, to) } else { Wire::straight(from, to) };
            layout.wires.insert(ends, wire);
        }
        annotations::reserve_note_slots(&mut layout, self.needs);
        Some(layout)
    }

    /// Returns the wire from a server to the other site's screen, which avoids that site's server and the figure.
    fn far_wire(&self, server: Rect, screen: Rect) -> Wire {
        if !self.is_one_row() {
            return Wire::straight(server, Rect { height: 0.0, ..screen });
        }
        let down = server.center().direction(screen.center()).normal().y.signum();
        let side = if self.omits_dials() { -down } else { down };
        Wire::bent(server, screen, side * (server.height / 2.0 + 14.0))
    }

    /// Returns the width in which two messages can wait side by side between a pair of nodes, if they ever have to.
    fn corridor_width(&self, layout: &Layout, pair: [usize; 2]) -> f64 {
        let [a, b] = pair.map(|index| self.needs.nodes[index].id);
        let width = |route| -> f64 {
            let areas = self.needs.waiting_areas.iter().filter(|area| area.route == route);
            areas.take(2).map(|area| area.room(layout).width).sum()
        };
        width([a, b]).max(width([b, a]))
    }

    /// Returns `true` if the figure has a row for each site, and so needs the full width.
    fn has_timeline(&self) -> bool {
        self.needs.figure.as_ref().is_some_and(|figure| figure.kind == FigureKind::Intervals)
    }

    /// Returns `true` if the servers are between the screens.
    fn is_one_row(&self) -> bool {
        self.canvas.is_roomy() || self.has_timeline()
    }

    /// Returns `true` if waiting messages take the dials' place above the servers. The figure shows the clocks too.
    fn omits_dials(&self) -> bool {
        self.canvas.is_phone()
            && self.is_one_row()
            && !self.needs.waiting_areas.is_empty()
            && !self.needs.nodes.iter().any(|node| node.props.has_knob)
    }

    fn strips(&self) -> Option<Strips> {
        let middle =
            |strip: Rect, share: f64| Rect::around(strip.center(), strip.width * share, strip.height);
        let (mut area, needs) = (self.regions.area, self.needs.figure.as_ref()?);
        let share = if self.has_timeline() { 0.42 } else { 0.31 };
        // A knob's track is added above the figure, so that its contents stay in place.
        let (height, track) = (area.height * share, needs.knobs_height() * 0.6);
        Some(if self.canvas.is_roomy() {
            let figure = middle(area.take_bottom(height), 0.86);
            area.take_bottom(16.0);
            area.take_top(area.height * 0.03);
            Strips {
                screens: area,
                servers: middle(area, 0.42),
                figure,
                screen_share: 0.285,
                server_share: 0.36,
            }
        } else if self.is_one_row() {
            let (_, least, _) =
                (figure::renderer(needs.kind)?.measure)(*figure::STYLES.last()?, needs, area.width);
            let figure = area.take_bottom(height.max(least).ceil() + track);
            area.take_bottom(2.0);
            Strips {
                screens: area,
                servers: middle(area, 0.5),
                figure,
                screen_share: 0.25,
                server_share: 0.49,
            }
        } else {
            let screens = area.take_bottom((area.height * 0.43).max(CORNER_SCREEN.phone.y + 6.0));
            let figure =
                Rect { y: screens.y - track, height: screens.height - 6.0 + track, ..middle(screens, 0.52) };
            Strips { screens, servers: area, figure, screen_share: 0.24, server_share: 0.36 }
        })
    }

    /// Measures two cards, and gives them the same size.
    fn measure_pair(&self, pair: [usize; 2], style: card::Style) -> [Size; 2] {
        let has_knob = pair.iter().any(|&index| self.needs.nodes[index].props.has_knob);
        let [mut left, right] = pair.map(|index| {
            let mut node = self.needs.nodes[index].clone();
            node.props.stacks_dial = !self.canvas.is_roomy() && self.is_one_row();
            if self.omits_dials() {
                node.props.dial_label.clear();
            }
            // If there is room, a clock keeps its size, whether or not it can be dragged in this step.
            node.props.has_knob = has_knob || !node.props.stacks_dial;
            style.measure(&node)
        });
        // The clocks are on the outside, away from the wire.
        left.props.is_mirrored = true;
        [left.union(right, style), right.union(left, style)]
    }
}
