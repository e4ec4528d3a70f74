//! Rate limits: token buckets or counts, beside a timeline with a pile of requests for each second.

use faultline_i18n::{tr, trn};
use faultline_model::{Figure, Hue, Limits, Meter, Time, format};

use super::{Drawn, FigureNeeds, Renderer, Style, panel_items};
use crate::geometry::{Point, Rect, point, rect};
use crate::mark::{Align, Pen, Shape};
use crate::{Layout, Scene};

/// The time that one column of the timeline represents, in microseconds.
const SECOND: u64 = 1_000_000;

pub(super) static RENDERER: Renderer = Renderer {
    describe: |figure, scene, _, _| scene.figure = Some(figure),
    include: FigureNeeds::include_fixed,
    measure: |style, _, width| {
        let height = 2.0 * (style.padding + style.header()) + 2.4 * style.row;
        (width.min(20.0 * style.row), height, style.is_cramped(width, 11.0))
    },
    dock: |_, _| None,
    draw,
    draw_plot: |style, figure, _, bounds, time_us| {
        let Figure::Limits(limits) = figure else { return None };
        Some(style.draw_limits(limits, bounds.inflated(-style.padding), time_us as u64))
    },
};

/// Draws only the panel, because all of its contents change between events.
fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let (&(bounds, style, _), Figure::Limits(limits)) = (layout.figure.as_ref()?, scene.figure.as_ref()?)
    else {
        return None;
    };
    let spoken: Vec<String> =
        limits.meters.iter().map(|it| format!("{}: {}", it.name, reading(it, it.since.0))).collect();
    panel_items(bounds, style.draw_panel(bounds).0, spoken.join(". "), vec![])
}

/// Returns the number of requests in a window, or of tokens in a bucket, including a part of the next one.
fn level(meter: &Meter, now: u64) -> f64 {
    let (capacity, periods) =
        (meter.capacity as f64, now.saturating_sub(meter.since.0) as f64 / meter.period.0 as f64);
    match meter.used {
        Some(used) if meter.is_bucket => (capacity - used as f64 + periods).min(capacity),
        Some(used) if periods < 1.0 => used as f64,
        _ => 0.0,
    }
}

fn reading(meter: &Meter, now: u64) -> String {
    let whole = level(meter, now).floor();
    let (count, debt) = (whole as u32, -whole as u32);
    match meter.used {
        None => tr!("down").to_owned(),
        Some(_) if debt > 0 => trn!("−{n} token", "−{n} tokens", debt),
        Some(_) if meter.is_bucket => trn!("{n} token", "{n} tokens", count),
        Some(_) => tr!("{count} of {limit} used", count = count, limit = meter.capacity),
    }
}

/// Piles up `count` circles from the bottom of `bounds`. Returns their centers and their diameter.
fn pile(count: usize, bounds: Rect, max_pitch: f64) -> (Vec<Point>, f64) {
    let fit = |columns: usize| {
        (bounds.width / columns as f64).min(bounds.height / count.div_ceil(columns) as f64).min(max_pitch)
    };
    let columns = (1..=count).fold(1, |best, it| if fit(it) > fit(best) { it } else { best });
    let pitch = fit(columns);
    let centers = (0..count).map(|index| {
        let row = index / columns;
        let offset = (index % columns) as f64 + 0.5 - columns.min(count - row * columns) as f64 / 2.0;
        point(bounds.center().x + offset * pitch, bounds.bottom() - (row as f64 + 0.5) * pitch)
    });
    (centers.collect(), pitch * 0.88)
}

fn draw_request(pen: &mut Pen, center: Point, size: f64, is_served: Option<bool>) {
    match is_served {
        Some(true) => {
            *pen.dot("dot", center, size) = Some(Hue::Green);
            let tick =
                [(-0.22, 0.0), (-0.06, 0.16), (0.22, -0.16)].map(|(x, y)| center.moved(point(x, y), size));
            pen.add("copy-arrow", Shape::Polyline(tick.to_vec()));
        }
        Some(false) => pen.cross(center, size * 0.3),
        None => *pen.dot("dot hollow", center, size * 0.8) = Some(Hue::Blue),
    }
}

impl Style {
    fn draw_limits(self, limits: &Limits, mut bounds: Rect, now: u64) -> Pen {
        let (mut pen, count) = (Pen::default(), limits.meters.len() as f64);
        let width = bounds.width * (0.6 / count).min(0.3);
        for meter in &limits.meters {
            self.draw_meter(&mut pen, meter, bounds.take_left(width), now);
        }
        bounds.take_left(self.padding);
        self.draw_request_timeline(&mut pen, limits, bounds, now);
        pen
    }

    fn draw_meter(self, pen: &mut Pen, meter: &Meter, mut bounds: Rect, now: u64) {
        let title = tr!("At {name}", name = meter.name);
        pen.text("dim", bounds.take_top(self.header()), Align::Center, self.tag, &title);
        let class = if meter.used.is_some() { "name" } else { "bad" };
        pen.text(class, bounds.take_bottom(self.header()), Align::Center, self.text, &reading(meter, now));
        let body = Rect::around(
            bounds.center(),
            (bounds.width * 0.86).min(bounds.height * 1.25),
            bounds.height - 2.0 * self.gap,
        );
        let taper = body.width * 0.11;
        if meter.is_bucket {
            let outline = vec![
                point(body.x, body.y),
                point(body.x + taper, body.bottom()),
                point(body.right() - taper, body.bottom()),
                point(body.right(), body.y),
            ];
            *pen.add("under-curve", Shape::Polyline(outline.clone())) = Some(Hue::Slate);
            *pen.add("hop", Shape::Polyline(outline)) = Some(Hue::Slate);
        } else {
            *pen.rect("tag", body, self.padding) = Some(Hue::Slate);
        }
        let inside = Rect::around(body.center(), body.width - 2.0 * taper - 2.0, body.height - 8.0);
        let (centers, size) = pile(meter.capacity as usize, inside, inside.width / 2.0);
        for (index, center) in centers.into_iter().enumerate() {
            let share = level(meter, now) - index as f64;
            if share < 1.0 {
                *pen.dot("chip tentative", center, size) = Some(Hue::Gray);
                if share > 0.2 {
                    *pen.dot("chip", center, size * share) = Some(Hue::Amber);
                }
            } else if meter.is_bucket {
                *pen.dot("dot", center, size) = Some(Hue::Amber);
                *pen.dot("dot", center, size * 0.62) = Some(Hue::Amber);
            } else {
                draw_request(pen, center, size, Some(true));
            }
        }
    }

    fn draw_request_timeline(self, pen: &mut Pen, limits: &Limits, mut bounds: Rect, now: u64) {
        let (header, ticks) = (bounds.take_top(self.header()), bounds.take_bottom(self.header()));
        let (columns, current): (u64, u64) = (if limits.meters.len() > 1 { 4 } else { 8 }, now / SECOND);
        let (first, width) = ((current + 2).saturating_sub(columns), bounds.width / columns as f64);
        let x = |second: u64| bounds.x + (second - first) as f64 * width;
        for second in first..first + columns {
            let column =
                rect(x(second), bounds.y + self.gap, width, bounds.height - 2.0 * self.gap).inflated(-1.5);
            let is_excess =
                limits.excess.is_some_and(|[from, to]| (from.0 / SECOND..=to.0 / SECOND).contains(&second));
            pen.rect(if is_excess { "setback forgotten" } else { "slot" }, column, self.gap);
            let tick = point(column.center().x, ticks.center().y);
            if second == current {
                if !is_excess {
                    pen.rect("pointer", column, self.gap);
                }
                pen.add("accent", Shape::Text(tick, Align::Center, self.tag, tr!("now").to_owned()));
            } else if second.is_multiple_of(2) && (second.abs_diff(current) > 1 || width > 50.0) {
                pen.add(
                    "dim",
                    Shape::Text(tick, Align::Center, self.tag, format::seconds(second * SECOND, 0)),
                );
            }
            let requests = limits.requests.iter().filter(|(time, _)| time.0 / SECOND == second);
            let (centers, size) = pile(requests.clone().count(), column.inflated(-1.5), column.height / 3.2);
            for (center, &(_, is_served)) in centers.into_iter().zip(requests) {
                draw_request(pen, center, size, is_served);
            }
        }
        let is_visible = |edge: &&Time| (first + 1..first + columns).contains(&(edge.0 / SECOND));
        let (text, mut label) = (tr!("new window"), None);
        for edge in limits.edges.iter().filter(is_visible) {
            let top = point(x(edge.0 / SECOND), bounds.y);
            *pen.add("lever", Shape::Polyline(vec![top, point(top.x, bounds.bottom() - 2.0)])) =
                Some(Hue::Violet);
            label = Some(Rect::around(top, self.tag.width(text) + 2.0, header.height).kept_inside(header));
        }
        if let Some(label) = label {
            *pen.text("tinted", label, Align::Center, self.tag, text) = Some(Hue::Violet);
        }
        if label.is_none_or(|label| label.x - header.x > self.tag.width(tr!("Requests")) + self.gap) {
            pen.text("dim", header, Align::Left, self.tag, tr!("Requests"));
        }
    }
}

#[cfg(test)]
mod tests {
    use faultline_model::Duration;

    use super::*;

    #[test]
    fn between_events_a_bucket_fills_gradually_and_a_window_resets_at_once() {
        let readings = |is_bucket| {
            let (since, period) = (Time::ZERO, Duration::secs(2));
            let meter = Meter { name: String::new(), is_bucket, capacity: 3, used: Some(3), since, period };
            [1, 2, 60].map(|seconds| reading(&meter, seconds * SECOND))
        };
        assert_eq!(readings(true), ["0 tokens", "1 token", "3 tokens"]);
        assert_eq!(readings(false), ["3 of 3 used", "0 of 3 used", "0 of 3 used"]);
    }

    #[test]
    fn a_bucket_in_debt_has_a_negative_reading() {
        let (since, period) = (Time::ZERO, Duration::secs(2));
        let meter = Meter { name: String::new(), is_bucket: true, capacity: 3, used: Some(5), since, period };
        assert_eq!(
            [1, 3, 4].map(|seconds| reading(&meter, seconds * SECOND)),
            ["−2 tokens", "−1 token", "0 tokens"]
        );
    }
}
