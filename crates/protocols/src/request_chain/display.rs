//! Node summaries, message labels, observables and the timeline of photo requests.

use faultline_model::{Bar, EntryState, Lane, Lanes, ScreenEntry, format, prelude::*};

use super::properties::page_loads;
use super::{
    BATCH_DELAY, CALL_USER_SERVICE, DECODE, Database, FALL_BACK, Field, Gateway, Knobs, LATE_REPLY, LIKES,
    Msg, PAGE_TIMEOUT, RESEND, RESOLVE, RequestChain, Ret, STALE_ADDRESS, TIME_OUT,
};

/// The pictures that represent a page's photos, which have a size but no content.
const SAMPLE_PHOTOS: [&str; 2] = ["cat", "dog"];

/// The most photo requests that the timeline shows.
const MAX_REQUESTS: usize = 8;

/// The gateway's progress on the page that was requested last.
#[derive(Clone, Debug, Default)]
struct Progress {
    page: Option<OpId>,
    /// The number of photos that have arrived.
    fetched: u64,
    /// The local times of the first photo requests and of their replies.
    requests: Vec<(Time, Option<Time>)>,
}

impl Progress {
    /// Records the reply to call `number`, and the request that follows it unless the page is complete.
    fn record_reply(&mut self, number: u64, photos: u64, now: Time) {
        self.fetched = number;
        if let Some((_, replied)) = self.requests.last_mut() {
            replied.get_or_insert(now);
        }
        if number < photos && self.requests.len() < MAX_REQUESTS {
            self.requests.push((now, None));
        }
    }
}

#[derive(Clone, Debug, Default)]
pub struct DisplayState {
    /// Whether an encrypted request has been intercepted.
    has_ciphertext: bool,
    /// The result of the last completed page load.
    shown: Option<Ret>,
    /// The page that the browser requested last. It no longer shows earlier ones as loading.
    latest: Option<OpId>,
    progress: Progress,
    is_user_service: bool,
}

impl ProtocolDisplay for RequestChain {
    type DisplayState = DisplayState;

    const REASON: Option<Explain<Self>> = Some(reason);

    fn update_display(&self, display: &mut DisplayState, step: &Transition<'_, Self>) {
        display.is_user_service = step.cx.role() == "user service";
        if let (RequestChain::Browser { pending }, Trigger::Request(_)) = (self, step.trigger) {
            display.latest = pending.last().copied();
        }
        let Trigger::Message(_, msg) = step.trigger else { return };
        match (step.rule, msg) {
            (Some(CALL_USER_SERVICE), &Msg::Get { page, .. }) => {
                display.progress = Progress { page: Some(page), ..Progress::default() };
            }
            (Some(LATE_REPLY), _) => {}
            (_, &(Msg::Reply { page, number, .. } | Msg::BatchReply { page, number, .. }))
                if display.progress.page == Some(page) =>
            {
                display.progress.record_reply(number, step.cx.params().photos, step.now);
            }
            (_, Msg::Page { .. }) => display.shown = step.completed().next().map(|(_, ret)| ret.clone()),
            (_, Msg::Intercepted(None)) => display.has_ciphertext = true,
            _ => {}
        }
    }

    fn summary(&self, knobs: &Knobs, cast: &Cast, display: &DisplayState) -> NodeSummary {
        match self {
            RequestChain::Gateway(Gateway { pages, photo_service }) => {
                let mood = match pages.len() as u64 {
                    0 => Mood::Fine,
                    count if count >= knobs.max_pending => Mood::Overloaded,
                    _ => Mood::Busy,
                };
                NodeSummary::new("web server", Body::Server, Hue::Amber)
                    .mood(mood)
                    .cells([Cell::level("pages", pages.len() as u64, knobs.max_pending)])
                    .cells([Cell::level("photos", display.progress.fetched, knobs.photos)])
                    .cell_if(knobs.administrators > 1, "timeout", format::duration(PAGE_TIMEOUT.0))
                    .cell_if(knobs.address_lifetime > Duration::ZERO, "address", cast.name(*photo_service))
                    .timer_arc("deadline")
            }
            RequestChain::Service(service) => {
                let (role, hue) =
                    if service.moved { ("moved away", Hue::Gray) } else { ("service", Hue::Blue) };
                let reversed = service.little_endian.then(|| Cell::new("bytes", msg!("reversed")));
                NodeSummary::new(role, Body::Server, hue)
                    .cells(reversed)
                    .cells(service.moved.then(moved_photos_cell))
                    .cell_if(display.is_user_service, "likes", LIKES)
                    .timer_arc("move")
            }
            RequestChain::Database(Database { batch, photo_service }) => {
                let batched = (!batch.is_empty()).then(|| Cell::new("batched", batch.len()));
                NodeSummary::new("database", Body::Database, Hue::Teal)
                    .cells(batched)
                    .cell_if(knobs.administrators > 1, "delay", format::duration(BATCH_DELAY.0))
                    .cell_if(knobs.address_lifetime > Duration::ZERO, "address", cast.name(*photo_service))
                    .timer_arc("flush")
            }
            RequestChain::Eavesdropper { token } => {
                let (role, hue) =
                    if knobs.eavesdropper { ("eavesdropper", Hue::Pink) } else { ("absent", Hue::Gray) };
                NodeSummary::new(role, Body::Laptop, hue).cells(token_cell(*token, display.has_ciphertext))
            }
            RequestChain::Browser { pending } => {
                let (role, mood) =
                    if pending.is_empty() { ("client", Mood::Fine) } else { ("spinner", Mood::Busy) };
                NodeSummary::new(role, Body::Phone, Hue::Gray)
                    .mood(mood)
                    .cells(browser_cells(!pending.is_empty(), display.shown.as_ref()))
                    .screen(page_tiles(
                        display.latest.is_some_and(|page| pending.contains(&page)),
                        display.shown.as_ref(),
                    ))
            }
        }
    }

    fn verdict(global: &GlobalState<'_, Self>, conditions: &dyn Conditions) -> Option<SystemVerdict> {
        super::verdict::judge(global, conditions)
    }

    fn label(msg: &Msg, cast: &Cast) -> MessageLabel {
        match msg {
            Msg::Get { token, .. } => MessageLabel::new("get page", format!("token {token}"), Hue::Amber),
            Msg::Intercepted(Some(token)) => MessageLabel::new("passes", format!("token {token}"), Hue::Pink),
            Msg::Intercepted(None) => MessageLabel::new("passes", msg!("unreadable"), Hue::Gray),
            Msg::Call { number: 0, .. } => MessageLabel::new("get likes", "", Hue::Blue),
            Msg::Call { number, .. } => MessageLabel::new("get", format!("photo {number}"), Hue::Blue),
            Msg::BatchCall { number, .. } => {
                MessageLabel::new("get all", format!("{number} photos"), Hue::Blue)
            }
            Msg::Find { .. } => MessageLabel::new("find", "", Hue::Teal),
            Msg::Found { .. } => MessageLabel::new("found", "", Hue::Teal).reply(),
            Msg::Reply { number: 0, field: Field { bytes: [a, b, c, d], .. }, .. } => {
                MessageLabel::new("likes", format!("{a}, {b}, {c}, {d}"), Hue::Green).reply()
            }
            Msg::Reply { number, .. } => MessageLabel::new("photo", number, Hue::Green).reply(),
            Msg::BatchReply { number, .. } => MessageLabel::new("photos", number, Hue::Green).reply(),
            Msg::Gone(_) => MessageLabel::new("not here", "", Hue::Red).reply(),
            Msg::Page { outcome: Ok(field), .. } => {
                MessageLabel::new("page", Ret::Likes(field.decode()), Hue::Green).reply()
            }
            Msg::Page { outcome: Err(error), .. } => MessageLabel::new("error", error, Hue::Red).reply(),
            Msg::Register(address) => MessageLabel::new("register", cast.name(*address), Hue::Violet),
            Msg::Lookup => MessageLabel::new("look up", "", Hue::Violet),
            Msg::Address(address) => MessageLabel::new("address", cast.name(*address), Hue::Violet).reply(),
        }
    }

    fn figure(global: &Global<'_>, kind: FigureKind) -> Option<Figure> {
        if kind == FigureKind::Lanes { timeline(global) } else { None }
    }

    fn observables(global: &Global<'_>) -> Vec<Observable> {
        let (mut status, mut elapsed_us, mut likes, mut failed) = ("none", 0, 0, 0);
        for record in page_loads(global) {
            let end = record.returned.as_ref().map_or(global.now, |(_, time)| *time);
            elapsed_us = end.0.saturating_sub(record.invoked.0);
            match record.returned {
                None => status = "loading",
                Some((Ret::Likes(count), _)) => (status, likes) = ("loaded", count),
                Some(_) => (status, failed) = ("error", failed + 1),
            }
        }
        let tenths = (elapsed_us + 50_000) / 100_000;
        let Progress { fetched, requests, .. } =
            &global.display(global.cast.node_with_role("gateway")).progress;
        let bytes = fetched * global.params.photo_size;
        let round_trip_us =
            requests.first().and_then(|&(sent, replied)| Some(replied?.since(sent).0)).unwrap_or(0);
        vec![
            Observable::new("page.status", status),
            Observable::new("page.seconds", format!("{}.{}", tenths / 10, tenths % 10)),
            Observable::new("page.milliseconds", elapsed_us / 1_000),
            Observable::new("page.megabytes", bytes / 1_000_000),
            Observable::new("page.likes", likes),
            Observable::new("photos.requests", requests.len()),
            Observable::new("photos.round-trip-ms", round_trip_us / 1_000),
            Observable::new("pages.failed", failed),
        ]
    }
}

fn reason(node: &RequestChain, _: &DisplayState, step: &Transition<'_, RequestChain>) -> Option<Reason> {
    Some(match (step.rule?, node, step.trigger) {
        (TIME_OUT, ..) => Reason::refusal(tr!("No reply, so I give up")),
        (RESEND, ..) => Reason::new(tr!("I’ll try once more")),
        (FALL_BACK, ..) => {
            Reason::new(tr!("No reply, so I’ll try plain text")).brief(tr!("Plain text, then"))
        }
        (STALE_ADDRESS, ..) => Reason::refusal(tr!("Not here")),
        (RESOLVE, RequestChain::Database(database), _) => {
            Reason::new(tr!("Call {node}", node = step.cx.cast().name(database.photo_service)))
        }
        (DECODE, _, Trigger::Message(_, Msg::Page { outcome: Ok(field), .. })) => {
            let bytes = field.bytes.map(|byte| byte.to_string()).join(", ");
            Reason::new(tr!("{bytes} means {number}", number = format::thousands(field.decode())))
        }
        _ => return None,
    })
}

/// Returns the top of the page: the like count and the first photos.
fn page_tiles(is_loading: bool, result: Option<&Ret>) -> Vec<ScreenEntry> {
    match result {
        _ if is_loading => vec![ScreenEntry::new("", EntryState::Pending)],
        None => vec![],
        Some(&Ret::Likes(likes)) => {
            let count = if likes < 1_000_000 { likes.to_string() } else { format!("{}M", likes / 1_000_000) };
            let likes = tr!("{count} likes");
            let tiles = SAMPLE_PHOTOS.into_iter().chain([likes.as_str()]);
            tiles.map(|text| ScreenEntry::new(text, EntryState::Received)).collect()
        }
        Some(_) => vec![ScreenEntry::new("", EntryState::Failed)],
    }
}

/// Returns the values on the browser's card, given the result of its last completed page load.
fn browser_cells(is_loading: bool, result: Option<&Ret>) -> Vec<Cell> {
    let page = |card| Cell::row("page", [card]);
    match (is_loading, result) {
        (true, _) => vec![page(Card::new(tr!("loading…")).hue(Hue::Gray))],
        (false, None) => vec![page(Card::new(tr!("none")).hue(Hue::Gray))],
        (false, Some(Ret::Likes(likes))) => {
            vec![page(Card::new(tr!("loaded")).hue(Hue::Green).solid(true)), Cell::new("likes", likes)]
        }
        (false, Some(_)) => vec![page(Card::new(tr!("error")).hue(Hue::Red).solid(true))],
    }
}

/// Returns the eavesdropper's copy of the token, which is gibberish if it was encrypted.
fn token_cell(token: Option<u32>, has_ciphertext: bool) -> Option<Cell> {
    let readable = token.map(|token| Card::new(token).hue(Hue::Red).solid(true));
    let card = readable.or_else(|| has_ciphertext.then(|| Card::new("#?%&").hue(Hue::Gray)))?;
    Some(Cell::row("token", [card]).within(msg!("Overheard")))
}

/// Returns the cell that shows that a retired server no longer has the photos.
fn moved_photos_cell() -> Cell {
    Cell::row("photos", [Card::new(tr!("moved out")).hue(Hue::Gray)])
}

type Global<'a> = GlobalState<'a, RequestChain>;

/// Draws the latest page as a waterfall: a lane for each photo, with a bar from its request to the reply. Batched
/// photos share one request. A finished bar shows the size of a large photo, and is red if the reply missed the objective.
fn timeline(global: &Global<'_>) -> Option<Figure> {
    let id = global.cast.node_with_role("gateway");
    let (knobs, requests) = (global.params, &global.display(id).progress.requests);
    let start = requests.first().map_or(global.now.0, |&(sent, _)| global.true_time(id, sent));
    let target = start + knobs.objective.0;
    let size = match knobs.photo_size / 100_000 {
        0 => None,
        tenths => Some(format!("{}.{} MB", tenths / 10, tenths % 10)),
    };
    let bar = |&(sent, replied): &(Time, Option<Time>)| {
        let end = replied.map(|time| global.true_time(id, time));
        let card = match end {
            None => Card::default().hue(Hue::Blue),
            Some(end) if end > target => Card::new(size.as_deref().unwrap_or("!")).hue(Hue::Red).solid(true),
            Some(_) => Card::new(size.as_deref().unwrap_or("✓")).hue(Hue::Green).solid(true),
        };
        Bar { start: global.true_time(id, sent), end, card }
    };
    let lane = |number: usize| {
        let request = requests.get(if knobs.batching { 0 } else { number - 1 });
        Lane { label: tr!("photo {number}"), bars: request.map(bar).into_iter().collect(), ..Lane::default() }
    };
    Some(Figure::Lanes(Lanes {
        start,
        lanes: (1..=MAX_REQUESTS.min(knobs.photos as usize)).map(lane).collect(),
        markers: vec![(target, tr!("target").to_owned())],
        ..Lanes::default()
    }))
}
