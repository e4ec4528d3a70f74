//! The layout for queues. Requests flow from left to right, so each row comes before its head.
//!
//! ```text
//!                 header
//!            ╭─ [ row      ] head
//!   senders ─┴─ [ row      ] head
//!                 footer
//! ```

use super::Dock;
use crate::card::{COMFORTABLE_ART, Detail, Style};
use crate::figure::FigureNeeds;
use crate::geometry::{Rect, point, rect};
use crate::layout::{CardSlot, Composer, Layout};
use crate::wire::Wire;

/// The largest share of the stage's width that a column of cards may take.
const MAX_COLUMN_SHARE: f64 = 0.4;

impl Composer<'_> {
    /// Lays out queues and the cards. Returns `None` if they don't fit.
    pub(crate) fn docked_queues(&self, figure: &FigureNeeds) -> Option<Layout> {
        // The header only shows a few of the users, so it goes before the machines shrink.
        let with_header =
            self.queues_below(figure.dock.header, figure).filter(|it| !it.has_undersized_machine());
        with_header.or_else(|| self.queues_below(0.0, figure))
    }

    fn queues_below(&self, header: f64, figure: &FigureNeeds) -> Option<Layout> {
        let (nodes, needs, mut area) = (&self.needs.nodes, &figure.dock, self.regions.area);
        let (heads, senders): (Vec<usize>, Vec<usize>) =
            (0..nodes.len()).partition(|&index| needs.heads.contains(&nodes[index].id));
        let is_roomy = self.canvas.is_roomy() && area.height >= 500.0;
        let (scale, gap) = if is_roomy { (2.0, 18.0) } else { (1.0, 5.0) };
        let (header, footer) = (area.take_top(header * scale), area.take_bottom(needs.footer * scale));
        area = Rect::around(area.center(), area.width, area.height - gap);
        let pitch = area.height / heads.len() as f64;

        let corridor = area.width * 0.1;
        let mut cards = self.place_column(&heads, &mut area, Rect::take_right)?;
        if !senders.is_empty() {
            cards.extend(self.place_column(&senders, &mut area, Rect::take_left)?);
            area.take_left(corridor);
        }
        // A wire from one row to the next runs between them.
        let is_chain = self.links.iter().any(|(ends, _)| ends.iter().all(|id| needs.heads.contains(id)));
        let height = (pitch - if is_chain { 28.0 * scale } else { gap }).min(170.0 * scale);
        let row = |&index: &usize| {
            let line = area.take_top(pitch);
            (nodes[index].id, Rect::around(line.center(), line.width - 4.0, height))
        };
        let dock = Dock { rows: heads.iter().map(row).collect(), header, footer, is_roomy };

        let mut layout = self.docked_layout(figure, cards, dock.clone(), corridor);
        layout.flaws.omits_details = header.height < needs.header;
        for (ends, _) in &self.links {
            if let (Some(from), Some(row)) = (layout.slot(ends[0]), dock.row(ends[1])) {
                let wire = wire_into(row, from, dock.row(ends[0]));
                layout.wires.insert(*ends, wire);
            }
        }
        Some(layout)
    }

    /// Stacks cards in a column, which `take` removes from one side of `area`.
    fn place_column(
        &self,
        nodes: &[usize],
        area: &mut Rect,
        take: fn(&mut Rect, f64) -> Rect,
    ) -> Option<Vec<CardSlot>> {
        let pitch = area.height / nodes.len() as f64;
        let max_art = (self.canvas.width / 8.0).max(COMFORTABLE_ART);
        let modest = |style: Style| (style.art <= max_art && style.detail == Detail::Full).then_some(style);
        let (style, sizes) =
            self.best_style(nodes, point(self.regions.area.width * MAX_COLUMN_SHARE, pitch), &modest)?;
        let sizes: Vec<_> =
            nodes.iter().zip(sizes).map(|(&index, size)| self.trimmed(index, style, size)).collect();
        // There is room for a button either way, so that a machine doesn't move when it gets one.
        let width = sizes.iter().map(|size| size.width).fold(max_art * 1.4, f64::max);
        let (mut column, mut cards) = (take(area, width), vec![]);
        for (&index, size) in nodes.iter().zip(sizes) {
            let line = column.take_top(pitch);
            let card = rect(line.center().x - size.width / 2.0, 0.0, size.width, size.height);
            let card = Rect { y: line.center().y - style.place(size, card).y, ..card };
            cards.push(self.card_slot(index, card.kept_inside(line), style, size));
        }
        Some(cards)
    }
}

/// Returns the wire from a sender, which may have a row of its own, to the back of `row`.
fn wire_into(row: Rect, sender: &CardSlot, own_row: Option<Rect>) -> Wire {
    let curve = if let Some(own) = own_row {
        let (from, to) = (point(own.right() - 16.0, own.bottom()), point(row.x + 16.0, row.y));
        [from, point(from.x, to.y), point(to.x, from.y), to]
    } else {
        let (from, to) = (point(sender.bounds.right(), sender.place().y), point(row.x, row.center().y));
        let middle = from.toward(to, 0.5).x;
        [from, point(middle, from.y), point(middle, to.y), to]
    };
    Wire { curve, visible: [0.0, 1.0], ..Wire::default() }
}
