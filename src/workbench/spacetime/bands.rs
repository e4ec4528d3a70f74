//! Rendering of bands, which show crashes, pauses, queued messages, partitions and cut links.

use faultline_model::{NodeId, Time, sort_by};
use faultline_scene::Font;

use super::axis::Axis;
use super::geometry::{Frame, NETWORK_Y_PX};
use super::trace::{Band, Condition, Trace};
use crate::ui::*;

/// The maximum number of bands drawn. Any more would mostly overlap.
const MAX_BANDS: usize = 300;
/// Half the height of a node's band.
const HALF_HEIGHT_PX: f64 = 9.0;

/// The rectangle drawn for a band.
#[derive(Clone, Debug, PartialEq)]
pub struct Area {
    pub condition: Condition,
    /// The left edge.
    pub x: f64,
    /// The top edge.
    pub y: f64,
    pub width: f64,
    pub height: f64,
    /// The label inside the rectangle, or an empty string for none.
    pub label: &'static str,
}

/// Returns rectangles for the bands that overlap a window, tallest first so that smaller ones stay visible.
pub fn areas(trace: &Trace, frame: &Frame, (from, to): (Time, Time)) -> Vec<Area> {
    let started_count = trace.bands().partition_point(|band| band.from <= to);
    let visible = trace.bands()[..started_count].iter().filter(|band| overlaps(band, from, to));
    let mut areas: Vec<Area> = visible.take(MAX_BANDS).map(|band| area(band, frame, (from, to))).collect();
    sort_by(&mut areas, |a, b| b.height.total_cmp(&a.height));
    areas
}

fn overlaps(band: &Band, from: Time, to: Time) -> bool {
    band.from <= to && band.until.is_none_or(|until| until >= from)
}

fn area(band: &Band, frame: &Frame, (from, to): (Time, Time)) -> Area {
    // Clip to the window, because browsers render very wide rectangles poorly.
    let x = frame.x(band.from.max(from));
    let right = frame.x(band.until.map_or(to, |until| until.min(to)));
    let on_lane = |node: NodeId, half_height: f64| (frame.y(node) - half_height, 2.0 * half_height);
    let (label, (y, height)) = match band.condition {
        Condition::Down(node) => (tr!("down"), on_lane(node, HALF_HEIGHT_PX)),
        Condition::Paused(node) => (tr!("paused"), on_lane(node, HALF_HEIGHT_PX)),
        Condition::InInbox(node) => ("", on_lane(node, 2.5)),
        Condition::Partition => {
            let y = NETWORK_Y_PX;
            ("", (y, frame.bottom() + 14.0 - y))
        }
        Condition::Cut(a, b) | Condition::Held(a, b) => {
            let (top, bottom) = (frame.y(a).min(frame.y(b)), frame.y(a).max(frame.y(b)));
            ("", (top, bottom - top))
        }
    };
    let starts_in_window = band.from >= from;
    Area {
        condition: band.condition,
        x,
        y,
        width: (right - x).max(1.5),
        height,
        label: if starts_in_window { label } else { "" },
    }
}

fn class(condition: Condition) -> &'static str {
    match condition {
        Condition::Down(_) => "band down",
        Condition::Paused(_) => "band paused",
        Condition::InInbox(_) => "band inbox",
        Condition::Partition => "band partition",
        Condition::Cut(..) => "band cut",
        Condition::Held(..) => "band held",
    }
}

/// The band rectangles.
#[component]
pub fn Areas(areas: Memo<Vec<Area>>, hatch: String) -> impl IntoView {
    move || {
        let fill = format!("url(#{hatch})");
        let shape = |area: Area| {
            let rect = |class: &'static str, fill: Option<String>| {
                view! { <rect class=class x=area.x y=area.y width=area.width height=area.height fill=fill/> }
            };
            let hatched =
                matches!(area.condition, Condition::Down(_)).then(|| rect("hatch", Some(fill.clone())));
            view! { {rect(class(area.condition), None)} {hatched} }
        };
        areas.get().into_iter().map(shape).collect_view()
    }
}

/// Labels for the bands that are wide enough to hold one.
#[component]
pub fn BandLabels(areas: Memo<Vec<Area>>) -> impl IntoView {
    move || {
        let label = |area: Area| {
            let (x, y) = (area.x + 13.0, area.y + area.height / 2.0 + 4.0);
            view! { <text class="band-label" x=x y=y>{area.label}</text> }
        };
        let fits = |area: &Area| !area.label.is_empty() && area.width > 64.0;
        areas.get().into_iter().filter(fits).map(label).collect_view()
    }
}

/// A caption for a network band, shown below the lanes.
#[derive(Clone, Debug, PartialEq)]
pub struct BandCaption {
    /// The start of the band.
    pub from: Time,
    /// The end of the band, or `None` if it is still open.
    pub until: Option<Time>,
    pub text: String,
}

/// Returns a caption for each partition, cut link and held link in a window.
pub fn captions(trace: &Trace, axis: Axis, names: &[String], (from, to): (Time, Time)) -> Vec<BandCaption> {
    let visible: Vec<&Band> = trace.bands().iter().filter(|band| overlaps(band, from, to)).collect();
    let node_name = |node: NodeId| names.get(node.index()).map_or("?", String::as_str);
    let mut captions: Vec<BandCaption> = vec![];
    for (index, band) in visible.iter().enumerate() {
        let time = axis.describe(trace, band.from);
        let text = match band.condition {
            Condition::Partition if band.groups.is_empty() => tr!("partition since {time}"),
            Condition::Partition => tr!("partition {groups} since {time}", groups = band.groups),
            Condition::Cut(a, b) => {
                let reverse = Condition::Cut(b, a);
                let is_reverse = |other: &&&Band| other.condition == reverse && other.until == band.until;
                if visible[..index].iter().any(|other| is_reverse(&other)) {
                    continue;
                }
                let both_ways = visible[index..].iter().any(|other| is_reverse(&other));
                let link = format!("{}{}{}", node_name(a), if both_ways { "↔" } else { "→" }, node_name(b));
                tr!("{link} cut since {time}")
            }
            Condition::Held(a, b) => {
                tr!("{from}→{to} held since {time}", from = node_name(a), to = node_name(b))
            }
            _ => continue,
        };
        captions.push(BandCaption { from: band.from, until: band.until, text });
    }
    captions
}

/// Lays out captions without overlap, as close as possible to the visible start of their bands.
/// Returns `(x, text)` pairs.
pub fn place_captions(captions: &[BandCaption], frame: &Frame, width: f64) -> Vec<(f64, String)> {
    /// The font of `.band-caption` in `spacetime.css`.
    const FONT: Font = Font { size: 12.0, bold: false };
    let mut min_x = 6.0;
    let mut placed = vec![];
    for caption in captions {
        let x = frame.x(caption.from).max(min_x);
        let end_x = caption.until.map_or(width, |until| frame.x(until));
        let length = FONT.width(&caption.text);
        let visible = end_x > 24.0 && x < width - 60.0 && x < end_x.max(frame.x(caption.from) + 4.0);
        if visible {
            placed.push((x, caption.text.clone()));
            min_x = x + length + 14.0;
        }
    }
    placed
}

#[cfg(test)]
mod tests {
    use faultline_sim::{Action, Event, EventKind};

    use super::*;

    fn trace(events: &[(u64, EventKind, u16, Option<u16>)]) -> Trace {
        let mut trace = Trace::default();
        for &(at, kind, node, peer) in events {
            let event = Event { peer: peer.map(NodeId), ..Event::new(Time(at), kind, NodeId(node)) };
            let action = Action::Partition(vec![vec![NodeId(0)], vec![NodeId(1)]]);
            trace.push(&event, Some(&action), |node| ["S1", "S2", "S3"][node.index()]);
        }
        trace
    }

    const NAMES: [&str; 3] = ["S1", "S2", "S3"];

    fn names() -> Vec<String> {
        NAMES.map(str::to_owned).to_vec()
    }

    #[test]
    fn clips_band_to_window() {
        let trace = trace(&[(1_000, EventKind::Crashed, 1, None)]);
        let frame = Frame::evenly_spaced(3, 38.0, 41.0).with_time_scale(0.0, 10.0);
        let areas = areas(&trace, &frame, (Time(500), Time(3_000)));
        assert_eq!(areas.len(), 1);
        assert_eq!((areas[0].x, areas[0].width, areas[0].label), (100.0, 200.0, "down"));
        assert!(super::areas(&trace, &frame, (Time(0), Time(900))).is_empty());
    }

    #[test]
    fn two_way_cut_has_one_caption() {
        let both = trace(&[(10, EventKind::Cut, 0, Some(1)), (10, EventKind::Cut, 1, Some(0))]);
        let texts = |trace: &Trace| -> Vec<String> {
            captions(trace, Axis::Time, &names(), (Time(0), Time(100)))
                .into_iter()
                .map(|caption| caption.text)
                .collect()
        };
        assert_eq!(texts(&both), ["S1↔S2 cut since 0.00 s"]);
        let one_way = trace(&[(10, EventKind::Cut, 0, Some(1))]);
        assert_eq!(texts(&one_way), ["S1→S2 cut since 0.00 s"]);
        let split = trace(&[(1_420_000, EventKind::Partitioned, 0, None)]);
        let caption = &captions(&split, Axis::Time, &names(), (Time(0), Time(9_000_000)))[0];
        assert_eq!(caption.text, "partition {S1} | {S2} since 1.42 s");
    }

    #[test]
    fn captions_stay_visible_without_overlapping() {
        let caption = |from, text: &str| BandCaption { from: Time(from), until: None, text: text.to_owned() };
        let frame = Frame::evenly_spaced(3, 38.0, 41.0).with_time_scale(5_000.0, 10.0);
        let placed = place_captions(&[caption(0, "first caption"), caption(6_000, "second")], &frame, 900.0);
        assert_eq!(placed[0].0, 6.0, "the caption should stick to the left edge");
        assert!(placed[1].0 > placed[0].0 + Font { size: 12.0, bold: false }.width("first caption"));
    }
}
