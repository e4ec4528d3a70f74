//! The layout for a docked figure that is one sheet, as tall as the stage.
//!
//! Its heads stand close against it and the other machines at the far edge, so that even on a phone, messages can wait
//! between them.

use super::Dock;
use crate::card::{Form, Size, Style};
use crate::figure::FigureNeeds;
use crate::geometry::{Rect, point, rect};
use crate::layout::{CardSlot, Composer, Layout};

/// The share of the stage's width for the machines that face the heads, and a larger one in case they need it.
const FACING_SHARES: [f64; 2] = [0.24, 0.33];
/// The share of the stage's height for a screen that is above a plain client.
const SCREEN_SHARE: f64 = 0.68;
/// The most heads that have room on a phone for names below them.
const MAX_UPRIGHT_HEADS: usize = 4;
/// The height per head from which more of them have that room too.
const MIN_UPRIGHT_PITCH: f64 = 78.0;
/// The distance from the sheet to the middle of a drawing whose name is beside it.
const CAPTION_REACH: f64 = 58.0;
/// The sheet's usual width, and a smaller one in case the heads have long labels.
const WIDTH_FACTORS: [f64; 2] = [1.0, 0.85];
/// The share of a wide stage that stays free on the right if no machines face the heads.
const CENTERING_SHARE: f64 = 0.15;
/// The height per head below which large type would leave a cell no room for its words.
const MIN_ROOMY_PITCH: f64 = 160.0;
/// The part of a small stage's margin that the sheet takes, to stand clear of the heads without narrowing the corridor.
const OVERHANG: f64 = 2.5;

impl Composer<'_> {
    /// Lays out a sheet and the cards. Returns `None` if they don't fit.
    pub(crate) fn docked_sheet(&self, figure: &FigureNeeds) -> Option<Layout> {
        WIDTH_FACTORS.iter().find_map(|&factor| self.sheet_of_width(figure, factor))
    }

    /// Lays out the cards, and a sheet of `factor` times the usual width.
    fn sheet_of_width(&self, figure: &FigureNeeds, factor: f64) -> Option<Layout> {
        let (nodes, needs, mut area) = (&self.needs.nodes, &figure.dock, self.regions.area);
        let (heads, others): (Vec<usize>, Vec<usize>) =
            (0..nodes.len()).partition(|&index| needs.heads.contains(&nodes[index].id));
        let mut cards = FACING_SHARES.iter().find_map(|share| {
            // The outer cards need no margin beyond the stage's own.
            let column = Rect { width: area.width * share - 4.0, ..area }.inflated(2.0);
            self.place_screen_and_client(&others, column).or_else(|| self.place_beside(&others, column))
        })?;

        let is_roomy = self.canvas.is_roomy() && area.height >= MIN_ROOMY_PITCH * heads.len() as f64;
        let (share, scale) = match (is_roomy, self.canvas.is_roomy()) {
            (true, _) => (0.4, 2.2),
            (false, true) => (0.38, 1.4),
            (false, false) => (0.35, 1.0),
        };
        let gap = if self.canvas.is_roomy() { 12.0 } else { 1.0 + OVERHANG };
        area.width += if is_roomy { 0.0 } else { OVERHANG };
        let width = (area.width * share).max(needs.width) * factor;
        if is_roomy && others.is_empty() {
            area.take_right(area.width * CENTERING_SHARE);
        }
        let mut sheet = area.take_right(width);
        let (header, footer) =
            (sheet.take_top(needs.header * scale), sheet.take_bottom(needs.footer * scale));
        let pitch = sheet.height / heads.len() as f64;
        let rows = heads.iter().map(|&index| (nodes[index].id, sheet.take_top(pitch))).collect();
        let dock = Dock { rows, header, footer, is_roomy };

        area.take_right(gap);
        let taken = cards.iter().map(|slot| slot.bounds.right() - area.x).fold(0.0, f64::max);
        area.take_left(taken);
        let heads = self.place_against(&heads, &dock, area)?;
        let corridor = heads.first()?.bounds.x - area.x;
        cards.extend(heads);
        Some(self.docked_layout(figure, cards, dock, corridor))
    }

    /// Gives a screen most of `column`, if the only other card is that of a client without one.
    fn place_screen_and_client(&self, others: &[usize], mut column: Rect) -> Option<Vec<CardSlot>> {
        let (&[screen, client], nodes) = (others, &self.needs.nodes) else { return None };
        if !nodes[screen].has_screen() || nodes[client].has_screen() || !nodes[client].is_client {
            return None;
        }
        let least = |style: Style| (style.art <= self.canvas.least_art()).then_some(style);
        let (_, sizes) = self.best_style(&[client], point(column.width, column.height), &least)?;
        let height = (column.height * SCREEN_SHARE).min(column.height - sizes[0].height - 5.0);
        let mut cards = self.place_beside(&[screen], column.take_top(height))?;
        cards.extend(self.place_beside(&[client], column)?);
        Some(cards)
    }

    /// Stands the heads at the right edge of `area`, each as level with its row as its neighbors allow.
    fn place_against(&self, heads: &[usize], dock: &Dock, mut area: Rect) -> Option<Vec<CardSlot>> {
        let room = point(area.width, area.height / heads.len() as f64);
        let max_art = if self.canvas.is_phone() { 0.0 } else { (room.x * 0.3).min(self.max_art()) };
        let small = |style: Style| (style.art <= max_art.max(self.canvas.least_art())).then_some(style);
        // A name longer than "S1" would take the corridor if it were beside its drawing.
        let has_short_names = heads.iter().all(|&index| self.needs.nodes[index].name.len() <= 3);
        let is_crowded = self.canvas.is_phone()
            && heads.len() > MAX_UPRIGHT_HEADS
            && room.y < MIN_UPRIGHT_PITCH
            && has_short_names;
        let adapt = |style: Style| small(style).filter(|style| !is_crowded || style.form != Form::Tall);
        let (style, sizes) = self.best_style(heads, room, &adapt)?;

        let mut pitch = room.y;
        if is_crowded {
            // The heads spread beyond their rows only as far as their height requires.
            let (first, last) = (dock.rows.first()?.1, dock.rows.last()?.1);
            pitch = sizes.first()?.height.max(first.height).min(pitch);
            let middle = point(area.center().x, f64::midpoint(first.y, last.bottom()));
            area = Rect::around(middle, area.width, pitch * heads.len() as f64).kept_inside(area);
        }
        let mut cards = vec![];
        for ((&index, size), (_, row)) in heads.iter().zip(sizes).zip(&dock.rows) {
            let size = self.trimmed(index, style, size);
            // A large head has room for a button either way, so that it doesn't move when it gets one.
            let reach = (size.width / 2.0).max(style.art * if self.canvas.is_phone() { 0.7 } else { 0.8 });
            let top = row.center().y - size.height / 2.0;
            let mut bounds = rect(area.right() - reach - size.width / 2.0, top, size.width, size.height);
            if is_crowded {
                // The drawings line up, and hardly move when one gets a status.
                bounds.x += area.right() - CAPTION_REACH - style.place(size, bounds).x;
            }
            cards.push(self.card_slot(index, bounds.kept_inside(area.take_top(pitch)), style, size));
        }
        Some(cards)
    }

    /// Returns the size of a card without the room for buttons that it doesn't have.
    pub(super) fn trimmed(&self, index: usize, style: Style, mut size: Size) -> Size {
        if style.form == Form::Tall {
            size.props.trim();
            size.width = size.props.size.x.max(self.bare_width(index, style));
        }
        size
    }
}
