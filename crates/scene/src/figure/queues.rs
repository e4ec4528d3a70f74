//! Queues: a tray of requests in front of each server, with a few of the users above and the rates below.

use faultline_i18n::tr;
use faultline_model::{Body, Figure, Hue, QueueRow, QueueUser, QueuedRequest, Queues, Rate, Tone};

use super::{Drawn, FigureNeeds, Renderer};
use crate::card::tint;
use crate::describe::{colored, join};
use crate::geometry::{Point, Rect, arc, point};
use crate::mark::{Align, Pen, Shape};
use crate::requirements::raise;
use crate::{Casting, Drag, Face, Font, Item, Key, Layout, Queue, Scene};

const USERS: [(&str, Body, Hue); 3] =
    [("Ana", Body::Ana, Hue::Pink), ("Bo", Body::Bo, Hue::Teal), ("Cleo", Body::Cleo, Hue::Violet)];
/// The heights on a phone, in pixels.
const USERS_HEIGHT: f64 = 46.0;
const RATES_HEIGHT: f64 = 68.0;
/// The numbers of places that a tray can have. Few steps keep a growing queue from being laid out often.
const TRAY_SIZES: [usize; 8] = [6, 12, 24, 48, 96, 160, 260, 400];
/// The distance between requests below which they are dots instead of envelopes.
const MIN_ENVELOPE_PITCH: f64 = 19.0;
const MAX_ENVELOPES: usize = 48;
/// The distance between requests below which a portrait would hide too many of them.
const MIN_PORTRAIT_PITCH: f64 = 12.0;

pub(super) static RENDERER: Renderer = Renderer {
    describe,
    include: |needs, figure, _| {
        let Figure::Queues(queues) = figure else { return false };
        FigureNeeds::grow(needs, figure, |needs| needs.include_queues(queues))
    },
    // Queues are docked, and never on a panel.
    measure: |_, _, width| (width, f64::INFINITY, false),
    dock: |composer, needs| composer.docked_queues(needs),
    draw,
    draw_plot: |_, _, _, _, _| None,
};

/// Moves each server's queue from its card into its row.
fn describe(figure: Figure, scene: &mut Scene, casting: &Casting, _: Option<Drag>) {
    let Figure::Queues(mut queues) = figure else { return };
    queues.rows.retain(|row| scene.node(row.node).is_some());
    for node in &mut scene.nodes {
        node.pointers.clear();
        if let Some(row) = queues.rows.iter_mut().find(|row| row.node == node.id) {
            row.requests.extend(node.queue.take().iter().flat_map(serving_order));
            row.value = row.value.as_ref().map(|card| colored(card, casting));
            if row.tone == Tone::Bad && node.face == Face::Worried {
                node.hue = Hue::Gray;
            }
        }
    }
    scene.dots = true;
    scene.figure = Some(Figure::Queues(queues));
}

/// Returns a queue's requests, starting with the next to be served.
fn serving_order(queue: &Queue) -> impl Iterator<Item = QueuedRequest> {
    (0..queue.len).map(move |place| {
        let newer = if queue.is_lifo { place } else { queue.len - 1 - place };
        let is_expired = newer + queue.expired >= queue.len;
        if is_expired {
            QueuedRequest::Expired
        } else {
            QueuedRequest::Live(queue.hues.get(newer as usize).copied().unwrap_or_default())
        }
    })
}

impl FigureNeeds {
    fn include_queues(&mut self, queues: &Queues) {
        if queues.rows.len() > self.dock.heads.len() {
            self.dock.heads = queues.rows.iter().map(|row| row.node).collect();
        }
        raise(&mut self.dock.header, if queues.users.is_empty() { 0.0 } else { USERS_HEIGHT });
        raise(&mut self.dock.footer, if queues.rates.is_empty() { 0.0 } else { RATES_HEIGHT });
        for row in &queues.rows {
            let count = row.requests.len().max(row.limit);
            let size = TRAY_SIZES.partition_point(|&size| size < count).min(TRAY_SIZES.len() - 1);
            raise(&mut self.columns, TRAY_SIZES[size]);
        }
    }
}

fn draw(layout: &Layout, scene: &Scene) -> Option<Drawn> {
    let (dock, Figure::Queues(queues)) = (layout.dock.as_ref()?, scene.figure.as_ref()?) else { return None };
    let (bounds, _, needs) = layout.figure.as_ref()?;
    let mut painter = Painter { pen: Pen::default(), font: dock.font() };
    let (mut header, mut items) = (dock.header, vec![]);
    for (index, user) in
        queues.users.iter().enumerate().take(USERS.len()).filter(|_| dock.header.height > 0.0)
    {
        painter.user(index, user, header.take_left(dock.header.width / USERS.len() as f64));
    }
    painter.rates(queues, dock.footer);
    let figure =
        Item::fixed(Key::Figure, "figure", *bounds, std::mem::take(&mut painter.pen), spoken(queues, scene));
    // The cards are between the header and the footer.
    items.push(Item { is_solid: false, ..figure });
    for row in &queues.rows {
        let tray = dock.row(row.node)?;
        painter.tray(row, tray, needs.columns, scene.has_tools);
        items.push(Item::fixed(
            Key::Queue(row.node),
            "queue",
            tray,
            std::mem::take(&mut painter.pen),
            String::new(),
        ));
        if scene.node(row.node)?.tappable || scene.requests_of(row.node).count() == 1 {
            let mut pen = Pen::default();
            pen.rect("glyph", tray, painter.font.size * 0.8);
            items.push(Item::decoration(Key::Proxy(row.node), "proxy", tray, pen));
        }
    }
    Some((items, None))
}

fn count_label(row: &QueueRow) -> String {
    tr!("{count} queued", count = row.requests.len())
}

/// Returns a row's remark, or else the number of requests that nobody waits for.
fn remark(row: &QueueRow) -> String {
    match row.requests.iter().filter(|&&request| request == QueuedRequest::Expired).count() {
        count @ 1.. if row.remark.is_empty() => tr!("{count} expired", count = count),
        _ => row.remark.clone(),
    }
}

fn spoken(queues: &Queues, scene: &Scene) -> String {
    let users = queues.users.iter().zip(USERS).map(|(user, (name, ..))| join(": ", &[name, &user.status]));
    let rows = queues
        .rows
        .iter()
        .filter_map(|row| Some(join(", ", &[&scene.node(row.node)?.name, &count_label(row), &remark(row)])));
    let rates = queues.rates.iter().flat_map(|Rate { label, parts }| {
        parts.iter().map(move |(count, card)| format!("{label}: {count} {}", card.text))
    });
    users.chain(rows).chain(rates).collect::<Vec<_>>().join(". ")
}

fn text_class(tone: Tone) -> &'static str {
    match tone {
        Tone::Neutral => "dim",
        Tone::Good => "good",
        Tone::Warn => "warn",
        Tone::Bad => "bad",
    }
}

fn request_hue(request: QueuedRequest) -> Hue {
    match request {
        QueuedRequest::Live(hue) => hue,
        QueuedRequest::Expired => Hue::Gray,
    }
}

/// Returns the index of the user whose request is at `place`, counting the workers first.
fn user_at(row: &QueueRow, place: usize) -> Option<usize> {
    row.users.iter().find(|it| it.place == place).map(|it| it.user)
}

/// Equal square places that fill a rectangle from the right.
struct Grid {
    bounds: Rect,
    rows: usize,
    pitch: f64,
    /// The length of a row, if the places form one winding line. Otherwise, they fill column by column.
    winding: Option<usize>,
}

impl Grid {
    /// Returns the grid with the largest places that has at least `count` of them.
    fn new(bounds: Rect, count: usize, max_pitch: f64) -> Grid {
        let pitch = |rows: usize| {
            (bounds.height / rows as f64).min(bounds.width / count.div_ceil(rows) as f64).min(max_pitch)
        };
        // A single file is easier to read, so more rows have to be worth it.
        let rows = (2..=20).fold(1, |best, rows| {
            if pitch(rows) > pitch(best) * if best == 1 { 1.5 } else { 1.0 } { rows } else { best }
        });
        Grid { bounds, rows, pitch: pitch(rows), winding: None }
    }

    /// Returns the grid for a queue: a winding line if there is room for envelopes, and otherwise a block of dots.
    fn for_queue(bounds: Rect, count: usize, max_pitch: f64) -> Grid {
        let grid = Grid::new(bounds, count, max_pitch.min(bounds.width / 3.0));
        if grid.pitch < MIN_ENVELOPE_PITCH || count > MAX_ENVELOPES {
            return grid;
        }
        let columns = ((bounds.width / grid.pitch) as usize).max(count.div_ceil(grid.rows));
        Grid { rows: count.div_ceil(columns), winding: Some(columns), ..grid }
    }

    fn center(&self, place: usize) -> Point {
        let (row, column) = if let Some(columns) = self.winding {
            let (row, along) = (place / columns, place % columns);
            (row, if row.is_multiple_of(2) { along } else { columns - 1 - along })
        } else {
            // A column fills from its middle, so that a short queue is level with the workers.
            let (turn, middle) = (place % self.rows, (self.rows - 1) / 2);
            (
                if turn.is_multiple_of(2) { middle - turn / 2 } else { middle + turn.div_ceil(2) },
                place / self.rows,
            )
        };
        let y = self.bounds.center().y + (row as f64 - (self.rows - 1) as f64 / 2.0) * self.pitch;
        point(self.bounds.right() - (column as f64 + 0.5) * self.pitch, y)
    }

    /// Returns a square around a place, whose side is `share` of the pitch.
    fn square(&self, place: usize, share: f64) -> Rect {
        Rect::around(self.center(place), self.pitch * share, self.pitch * share)
    }
}

struct Painter {
    pen: Pen,
    font: Font,
}

impl Painter {
    /// Draws a user beside a phone, which lies on its side and shows a spinner or the result.
    fn user(&mut self, index: usize, user: &QueueUser, bounds: Rect) {
        let ((_, body, hue), em) = (USERS[index], self.font.size);
        let mut rest = Rect::around(bounds.center(), (bounds.width - 4.0).min(13.5 * em), bounds.height);
        let side = rest.height.min(rest.width * 0.32);
        let face = match user.tone {
            Tone::Warn | Tone::Bad => Face::Worried,
            _ if user.is_waiting => Face::Busy,
            _ => Face::Fine,
        };
        let art = Rect::around(rest.take_left(side * 0.9).center(), side, side);
        *self.pen.add("art", Shape::Art(art, body, face)) = Some(hue);

        let phone = Rect::around(rest.center(), rest.width, rest.height * 0.82);
        let mut glass = phone.inflated(-phone.height / 14.0);
        self.pen.rect("bezel rimmed", phone, phone.height * 0.26);
        let class = match user.tone {
            Tone::Good => "app-box good",
            Tone::Warn if !user.is_waiting => "app-box warn",
            Tone::Bad => "app-box bad",
            _ => "cover",
        };
        self.pen.rect(class, glass, phone.height * 0.19);
        if user.status.is_empty() {
            return self.idle_screen(glass.inflated(-glass.height / 4.0));
        }
        let font = Font::bold(em.max((glass.height * 0.38).floor()));
        let (width, icon) = (font.width(&user.status), font.size * 1.35);
        if width + icon + 4.0 <= glass.width {
            glass = Rect::around(glass.center(), width + icon + 1.0, glass.height);
            self.icon(user, glass.take_left(icon).take_left(font.size).center(), font.size / 2.0);
        }
        self.pen.text(text_class(user.tone), glass, Align::Center, font, &user.status);
    }

    /// Draws the outline of an app: a thumbnail beside two lines of text.
    fn idle_screen(&mut self, mut bounds: Rect) {
        let unit = bounds.height / 3.0;
        *self.pen.rect("app-box own", bounds.take_left(3.0 * unit), unit * 0.7) = Some(Hue::Blue);
        bounds.take_left(unit);
        self.pen.rect("app-box", bounds.take_top(unit), unit / 2.0);
        let last = bounds.take_bottom(unit);
        self.pen.rect("app-box", Rect { width: last.width * 0.6, ..last }, unit / 2.0);
    }

    fn icon(&mut self, user: &QueueUser, center: Point, radius: f64) {
        if user.is_waiting {
            self.pen.add("app-spinner", Shape::Polyline(arc(center, radius * 0.9, 0.0, 0.75)));
        } else if user.tone == Tone::Bad {
            self.pen.cross(center, radius * 0.6);
        } else {
            let tick = [point(-0.7, 0.0), point(-0.2, 0.55), point(0.8, -0.55)];
            self.pen.add("app-ticks", Shape::Polyline(tick.map(|it| center.moved(it, radius)).to_vec()));
        }
    }

    /// Draws a queue with room for `places` requests, and the server's workers at its front. If it `may_shorten` a
    /// caption that doesn't fit, the number of requests stands alone.
    fn tray(&mut self, row: &QueueRow, bounds: Rect, places: usize, may_shorten: bool) {
        let em = self.font.size;
        let class = match row.tone {
            Tone::Good => "round good",
            Tone::Bad => "round bad",
            _ => "card",
        };
        self.pen.rect(class, bounds, em * 0.8);
        let mut rest = bounds.inflated(-(bounds.height / 14.0).min(em * 0.6));
        if let Some(card) = row.value.as_ref().filter(|_| row.requests.is_empty()) {
            let (class, ink) = if card.solid { ("entry", "entry-label") } else { ("entry tentative", "dim") };
            rest = Rect::around(rest.center(), rest.width.min(10.0 * em), rest.height.min(4.5 * em));
            *self.pen.rect(class, rest, em * 0.7) = Some(tint(card));
            let size = (rest.height * 0.5).min(rest.width / 5.0).max(em).floor();
            self.pen.text(ink, rest, Align::Center, Font::bold(size), &card.text);
            return;
        }
        if rest.height >= 2.3 * em {
            let caption = rest.take_top(1.2 * em);
            let mut caption = Rect::around(caption.center(), caption.width - 4.0, caption.height);
            let (mut count, mut remark) = (count_label(row), remark(row));
            if may_shorten && self.font.width(&count).max(self.font.width(&remark)) > caption.width {
                (count, remark) = (row.requests.len().to_string(), String::new());
            }
            if self.font.width(&count) + self.font.width(&remark) + 6.0 > caption.width && !remark.is_empty()
            {
                // The remark gets a line of its own, or else replaces the count.
                if rest.height >= 3.5 * em {
                    self.pen.text("heading", caption, Align::Left, self.font, &count);
                    caption.y = rest.take_bottom(1.2 * em).y;
                }
            } else {
                self.pen.text("heading", caption, Align::Left, self.font, &count);
            }
            let class = if row.tone == Tone::Neutral { "prefix" } else { text_class(row.tone) };
            self.pen.text(class, caption, Align::Right, self.font, &remark);
        }
        let bay = (!row.workers.is_empty()).then(|| {
            let bay = rest.take_right((rest.width * 0.18).min(3.6 * em));
            rest.take_right(em * 0.4);
            bay
        });
        let places = if row.limit > 0 && row.requests.len() <= row.limit {
            row.limit.max(TRAY_SIZES[0]).min(places)
        } else {
            places
        };
        let grid = Grid::for_queue(rest, places, 3.8 * em);
        if let Some(bay) = bay {
            // The workers are level with the front of the queue.
            let height = bay.height.min(bay.width * row.workers.len() as f64);
            let front = point(bay.center().x, grid.center(0).y);
            self.workers(row, Rect::around(front, bay.width, height).kept_inside(bay));
        }
        if row.limit == 0 {
            self.floor(&grid, row.requests.len());
        }
        self.line(row, &grid, places);
    }

    fn workers(&mut self, row: &QueueRow, bounds: Rect) {
        let grid = Grid::new(bounds, row.workers.len(), bounds.width);
        for (place, request) in row.workers.iter().enumerate() {
            *self.pen.rect("app-box own", grid.square(place, 0.94), grid.pitch / 5.0) = Some(Hue::Teal);
            if let Some(request) = *request {
                let user = user_at(row, place).filter(|_| grid.pitch >= MIN_ENVELOPE_PITCH);
                self.request(request, user, grid.square(place, 0.88));
            }
        }
    }

    /// Draws the lane that an unbounded queue follows, with an arrow in each place after the `taken` ones.
    fn floor(&mut self, grid: &Grid, taken: usize) {
        let Some(columns) = grid.winding else {
            self.pen.rect("app-box", grid.bounds, self.font.size / 2.0);
            return;
        };
        let corners: Vec<usize> =
            (0..grid.rows).flat_map(|row| [row * columns, (row + 1) * columns - 1]).collect();
        for ends in corners.windows(2) {
            let stretch = grid.square(ends[0], 0.84).union(grid.square(ends[1], 0.84));
            self.pen.rect("app-box", stretch, grid.pitch * 0.3);
        }
        for place in taken..grid.rows * columns {
            let (at, size) = (grid.center(place), grid.pitch * 0.1);
            let ahead = if place == 0 { point(1.0, 0.0) } else { at.direction(grid.center(place - 1)) };
            let wing = |side: f64| at.moved(ahead, -size / 2.0).moved(ahead.normal(), side * size);
            self.pen
                .add("wire faint", Shape::Polyline(vec![wing(1.0), at.moved(ahead, size / 2.0), wing(-1.0)]));
        }
    }

    /// Draws the requests that wait, and the free places of a bounded queue.
    fn line(&mut self, row: &QueueRow, grid: &Grid, places: usize) {
        let requests = &row.requests[..row.requests.len().min(places)];
        let vacant = requests.len()..row.limit.min(places);
        if grid.winding.is_some() {
            for place in vacant {
                self.pen.rect("app-box", grid.square(place, 0.76), grid.pitch / 5.0);
            }
        } else {
            let mut rest: Vec<usize> = (0..requests.len()).collect();
            while let Some(kind) = rest.first().map(|&place| requests[place]) {
                let dots =
                    rest.extract_if(.., |place| requests[*place] == kind).map(|place| grid.center(place));
                let share = if kind == QueuedRequest::Expired { 0.6 } else { 0.82 };
                *self.pen.add("dots", Shape::Dots(dots.collect(), grid.pitch * share)) =
                    Some(request_hue(kind));
            }
            let dots = vacant.map(|place| grid.center(place)).collect();
            *self.pen.add("dots", Shape::Dots(dots, 2.5)) = Some(Hue::Gray);
        }
        for (place, &request) in requests.iter().enumerate() {
            let user = user_at(row, row.workers.len() + place).filter(|_| grid.pitch >= MIN_PORTRAIT_PITCH);
            if grid.winding.is_some() || user.is_some() {
                self.request(request, user, grid.square(place, 0.9));
            }
        }
    }

    /// Draws a request as the user who sent it, or else as an envelope.
    fn request(&mut self, request: QueuedRequest, user: Option<usize>, square: Rect) {
        let is_expired = request == QueuedRequest::Expired;
        if let Some(&(_, body, hue)) = user.and_then(|index| USERS.get(index)) {
            let side = square.width.max(self.font.size * 1.7);
            let face = if is_expired { Face::Worried } else { Face::Busy };
            *self.pen.add("art", Shape::Art(Rect::around(square.center(), side, side), body, face)) =
                Some(hue);
            return;
        }
        let paper = Rect::around(square.center(), square.width * 0.78, square.height * 0.58);
        let (inner, hue) = (paper.inflated(-paper.width / 16.0), request_hue(request));
        let tip = point(inner.center().x, inner.y + inner.height * 0.6);
        *self.pen.rect("envelope small", paper, paper.width / 8.0) = Some(hue);
        // An expired request is only an outline, so that color isn't the only cue.
        if !is_expired {
            let flap = vec![point(inner.x, inner.y), tip, point(inner.right(), inner.y)];
            *self.pen.add("envelope flap", Shape::Polyline(flap)) = Some(hue);
        }
    }

    /// Draws a stacked bar for each rate, and a line at the capacity.
    fn rates(&mut self, queues: &Queues, mut bounds: Rect) {
        let (font, em) = (self.font, self.font.size);
        let totals = queues.rates.iter().map(|rate| rate.parts.iter().map(|part| part.0).sum::<u64>());
        let Some(highest) = totals.max() else { return };
        let caption = bounds.take_top(1.25 * em);
        let width = queues.rates.iter().map(|rate| font.width(&rate.label)).fold(0.0, f64::max);
        let mut labels = bounds.take_left(width + em / 2.0);
        // The scale changes in large steps, so that the bars hold still.
        let unit = bounds.width / highest.max(1).next_multiple_of((queues.capacity * 5 / 3).max(1)) as f64;
        let (x, pitch) =
            (bounds.x + queues.capacity as f64 * unit, bounds.height / queues.rates.len() as f64);
        self.pen.add("stem", Shape::Polyline(vec![point(x, bounds.y), point(x, bounds.bottom())]));
        let capacity = tr!("capacity {rate}", rate = queues.capacity);
        let above = Rect::around(point(x, caption.center().y), font.width(&capacity) + 1.0, caption.height);
        self.pen.text("heading", above.kept_inside(caption), Align::Center, font, &capacity);
        for Rate { label, parts } in &queues.rates {
            self.pen.text("heading", labels.take_top(pitch), Align::Left, font, label);
            let line = bounds.take_top(pitch);
            let mut line = Rect::around(line.center(), line.width, pitch * 0.76);
            for (count, card) in parts.iter().filter(|part| part.0 > 0) {
                let bar = line.take_left(*count as f64 * unit).inflated(-1.0);
                *self.pen.rect("lane-bar entry", bar, em / 3.0) = Some(tint(card));
                let texts = [format!("{count} {}", card.text), count.to_string()];
                if let Some(text) = texts.iter().find(|text| font.width(text) < bar.width) {
                    self.pen.text("entry-label", bar, Align::Center, font, text);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expired_requests_are_at_the_front_unless_the_newest_is_served_first() {
        let order = |is_lifo| {
            let queue = Queue { label: String::new(), len: 3, expired: 1, is_lifo, hues: vec![Hue::Amber] };
            serving_order(&queue).collect::<Vec<_>>()
        };
        let [first, retry] = [Hue::Blue, Hue::Amber].map(QueuedRequest::Live);
        assert_eq!(order(false), [QueuedRequest::Expired, first, retry]);
        assert_eq!(order(true), [retry, first, QueuedRequest::Expired]);
    }

    #[test]
    fn each_envelope_is_next_to_the_one_ahead_of_it() {
        let bounds = Rect::around(Point::default(), 300.0, 200.0);
        for count in [6, 12, 24, 48] {
            let grid = Grid::for_queue(bounds, count, 60.0);
            for place in 1..count {
                assert!((grid.center(place).distance(grid.center(place - 1)) - grid.pitch).abs() < 1e-6);
                assert!(bounds.contains(grid.square(place, 0.9)));
            }
        }
    }
}
