//! The tally: votes counted toward a quorum.

use faultline_i18n::tr;
use faultline_model::{Figure, Tally};

use super::{Drawn, EM, FigureNeeds, HEADING, Renderer, Style, panel_items};
use crate::card::{chip_width, draw_chip, tint};
use crate::describe::{colored, join};
use crate::geometry::{Rect, point, rect};
use crate::mark::{Align, Pen};
use crate::requirements::raise;
use crate::{Casting, Drag, Font, Layout, Scene};

pub(super) static RENDERER: Renderer = Renderer {
    describe,
    include: |needs, figure, _| {
        let Figure::Tally(tally) = figure else { return false };
        FigureNeeds::grow(needs, figure, |needs| needs.include_tally(tally))
    },
    measure: Style::measure_tally,
    draw,
    draw_plot: |_, _, _, _, _| None,
};

fn describe(figure: Figure, scene: &mut Scene, casting: &Casting, _: Option<Drag>) {
    let Figure::Tally(mut tally) = figure else { return };
    for card in tally.rows.iter_mut().filter_map(|row| row.value.as_mut()) {
        *card = colored(card, casting);
    }
    scene.figure = Some(Figure::Tally(tally));
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let ((bounds, style, needs), Figure::Tally(tally)) = (layout.figure.as_ref()?, scene.figure.as_ref()?)
    else {
        return None;
    };
    let (mut pen, inner) = style.draw_panel(*bounds);
    let label = style.draw_tally(&mut pen, tally, needs, inner);
    panel_items(*bounds, pen, label, vec![])
}

impl FigureNeeds {
    fn include_tally(&mut self, tally: &Tally) {
        raise(&mut self.rows, tally.rows.len().max(1));
        raise(&mut self.columns, tally.voters.into());
        raise(&mut self.title, EM.width(&tally_title(tally)));
        for row in &tally.rows {
            self.include_row(&row.label, &row.remark);
            raise(&mut self.text, row.value.as_ref().map_or(0.0, |card| chip_width(EM, card)));
        }
    }
}

fn tally_title(tally: &Tally) -> String {
    tr!("{needed} of {voters} needed", needed = tally.needed, voters = tally.voters)
}

impl Style {
    /// Returns `true` if each of a tally's rows takes two lines, which suits a narrow panel.
    pub(crate) fn is_stacked(self) -> bool {
        self.row > 30.0
    }

    fn vote_pitch(self) -> f64 {
        self.tag.size * 1.6 - 3.0
    }

    fn measure_tally(self, needs: &FigureNeeds, max_width: f64) -> (f64, f64, usize) {
        let (size, frame) = (self.tag.size, 2.0 * self.padding);
        let name = needs.row_label * HEADING.size + self.gap * 2.0 + needs.text * size;
        let votes = needs.columns as f64 * self.vote_pitch() + self.gap * 2.0 + needs.remark * HEADING.size;
        let (width, height) = if self.is_stacked() {
            (
                name.max(votes).max(needs.title * HEADING.size),
                self.header() + needs.rows.min(3) as f64 * size * 4.0,
            )
        } else {
            (name + votes + needs.title * HEADING.size * 0.62 + 14.0, 44.0)
        };
        ((width + frame).min(max_width), height + frame, usize::from(width + frame > max_width) * 9)
    }

    fn draw_tally(self, pen: &mut Pen, tally: &Tally, needs: &FigureNeeds, mut rest: Rect) -> String {
        let (title, font) = (tally_title(tally), Font::bold(self.tag.size));
        let (line_height, max_rows) = if self.is_stacked() {
            pen.text(
                "dim",
                Rect { height: 17.0, ..rest.take_top(self.header()) },
                Align::Left,
                Font::bold(14.0),
                &title,
            );
            (font.size * 2.0, needs.rows.min(3))
        } else {
            pen.paragraph(
                "dim",
                rest.take_left(needs.title * HEADING.size * 0.62),
                Align::Left,
                HEADING,
                &title,
            );
            rest.take_left(14.0);
            (22.0, 2)
        };
        let mut spoken = vec![title];
        for row in &tally.rows[tally.rows.len().saturating_sub(max_rows)..] {
            let mut line = rest.take_top(line_height);
            pen.text(
                "name",
                line.take_left(needs.row_label * HEADING.size + self.gap),
                Align::Left,
                HEADING,
                &row.label,
            );
            let slot =
                if self.is_stacked() { line } else { line.take_left(needs.text * font.size + self.gap) };
            if let Some(card) = &row.value {
                let (width, height) = (chip_width(font, card), font.size * 1.6 - 3.0);
                draw_chip(
                    pen,
                    rect(slot.right() - width, slot.center().y - height / 2.0, width, height),
                    font,
                    card,
                );
            }
            if self.is_stacked() {
                line = rest.take_top(line_height);
            } else {
                line.take_left(self.gap);
            }
            let hue = row.value.as_ref().map_or(faultline_model::Hue::Slate, tint);
            for voter in 0..tally.voters {
                let slot = line.take_left(self.vote_pitch());
                let class = if row.votes.contains(&voter) { "chip vote" } else { "vacancy" };
                *pen.dot(class, point(slot.center().x - 1.5, slot.center().y), self.vote_pitch() - 5.0) =
                    Some(hue);
            }
            if !row.remark.is_empty() {
                pen.text(
                    if row.votes.len() >= tally.needed.into() { "good" } else { "dim" },
                    line,
                    Align::Right,
                    HEADING,
                    &row.remark,
                );
            }
            let votes = tr!("{votes} of {voters}", votes = row.votes.len(), voters = tally.voters);
            spoken.push(join(
                ", ",
                &[&row.label, row.value.as_ref().map_or("", |card| &card.text), &votes, &row.remark],
            ));
        }
        spoken.join(". ")
    }
}
