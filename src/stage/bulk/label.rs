//! What stands beneath nodes, painted: the same blocks as are drawn as elements where nodes are few.

use std::f64::consts::TAU;

use web_sys::CanvasRenderingContext2d as Context;

use super::super::geometry::beneath::FOOT;
use super::super::node_label::{Block, Mark};
use super::super::queue::dots;
use super::super::words::DOT;
use super::inks::Inks;
use super::paint::dash;

/// Paints one block.
pub fn block(ctx: &Context, inks: &Inks, Block { at, mark }: &Block) {
    let (middle, width, height) = (at.middle(), at.right - at.left, at.bottom - at.top);
    let write = |text: &str, x: f64, y: f64, ink: &str, size: u32| {
        ctx.set_fill_style_str(inks.plain(ink));
        ctx.set_font(&format!("{size}px system-ui, sans-serif"));
        // A context that cannot write has nothing better to do.
        let _ = ctx.fill_text(text, x, y);
    };
    ctx.set_text_align("center");
    match mark {
        Mark::Line { text, epoch, anchor } => {
            ctx.set_text_align(if *anchor == "middle" { "center" } else { anchor });
            let (x, dot) = match (*anchor, epoch) {
                ("start", _) => (at.left, 0.0),
                ("end", _) => (at.right, 0.0),
                (_, None) => (middle.x, 0.0),
                (_, Some(_)) => (middle.x + DOT / 2.0, DOT),
            };
            if let Some(epoch) = epoch.filter(|_| dot > 0.0) {
                ctx.begin_path();
                // Only a negative radius is refused.
                let _ = ctx.arc(at.left + 6.0, middle.y, 4.0, 0.0, TAU);
                ctx.set_fill_style_str(inks.epoch(epoch));
                ctx.fill();
            }
            write(text, x, at.top + FOOT, "dim", 13);
        }
        Mark::Note(text) => write(text, middle.x, middle.y + 4.0, "dim", 12),
        Mark::Card(card) => {
            ctx.set_fill_style_str(inks.plain("card"));
            ctx.fill_rect(at.left, at.top, width, height);
            ctx.set_stroke_style_str(inks.tint(card.tint));
            ctx.set_line_width(1.5);
            dash(ctx, if card.solid { 0.0 } else { 2.5 });
            ctx.stroke_rect(at.left, at.top, width, height);
            dash(ctx, 0.0);
            write(&card.text, middle.x, middle.y + 4.5, "ink", 12);
        }
        Mark::Level(share) => {
            bar(ctx, inks, (at.left, at.top, width * share, height));
            ctx.stroke_rect(at.left, at.top, width, height);
        }
        Mark::Queue(worn, total) => {
            for (dot, wear) in dots(*at, worn, *total) {
                ctx.begin_path();
                // Only a negative radius is refused.
                let _ = ctx.arc(dot.x, dot.y, 4.2, 0.0, TAU);
                ctx.set_fill_style_str(inks.hue(wear.hue()));
                ctx.fill();
            }
        }
        // What is painted here is painted anew when something happens, not while time goes by.
        Mark::TimeLeft(..) => {}
        Mark::Interval(from, to) => {
            bar(ctx, inks, (at.left + width * from, at.top + 2.0, width * (to - from), height - 4.0));
            ctx.begin_path();
            ctx.move_to(middle.x, at.top);
            ctx.line_to(middle.x, at.bottom);
            ctx.move_to(at.left, middle.y);
            ctx.line_to(at.right, middle.y);
            ctx.stroke();
        }
    }
}

/// The part of a gauge that is full; what is stroked next is its outline.
fn bar(ctx: &Context, inks: &Inks, (left, top, width, height): (f64, f64, f64, f64)) {
    ctx.set_fill_style_str(inks.plain("line"));
    ctx.fill_rect(left, top, width.max(1.5), height);
    ctx.set_stroke_style_str(inks.plain("dim"));
    ctx.set_line_width(1.2);
}
