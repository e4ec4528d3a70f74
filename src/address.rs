//! What an address says: the page, the query's typed parameters, the run in the fragment.
//!
//! Reading is total: what cannot be used becomes a warning and the default stands.

use faultline_chunk::chunk;
use faultline_lessons::Layout;
use faultline_lessons::runner::Screen;
use faultline_model::Time;
use faultline_sim::{Run, link};

use crate::language;
use crate::session::{Limits, Opening, Part, RunPosition, Session, Speed, Tone};
use crate::ui::*;

/// Which page this is, from the document's `data-page`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PageKind {
    /// The front page.
    Home,
    /// A lesson, by slug.
    Lesson(String),
    /// Free play with a protocol, by slug.
    Sandbox(String),
    /// A lesson within another page, by slug.
    Embed(String),
    /// A lesson from anywhere.
    OwnLesson,
    /// Where lessons are written.
    Author,
    /// What happened to others.
    Incidents,
    /// Logs and histories that somebody brings.
    Trace,
    /// Something that this program does not know.
    Other(String),
}

impl PageKind {
    /// Of which lesson or protocol; empty when it is of none.
    pub fn slug(&self) -> String {
        match self {
            PageKind::Lesson(slug) | PageKind::Sandbox(slug) | PageKind::Embed(slug) => slug.clone(),
            _ => String::new(),
        }
    }
}

/// Light, dark, or as the system has it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Theme {
    /// As the system has it.
    #[default]
    Auto,
    /// Light ground.
    Light,
    /// Dark ground.
    Dark,
}

impl Theme {
    /// All of them, by the words that addresses and hosts know them by.
    pub const ALL: [(&str, Theme); 3] =
        [("auto", Theme::Auto), ("light", Theme::Light), ("dark", Theme::Dark)];

    /// The theme of that word.
    pub fn named(word: &str) -> Option<Theme> {
        Theme::ALL.iter().find(|(name, _)| *name == word).map(|(_, theme)| *theme)
    }

    /// Its word.
    pub fn word(self) -> &'static str {
        Theme::ALL.iter().find(|(_, theme)| *theme == self).map_or("auto", |(name, _)| name)
    }
}

/// Which pictures an embed shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EmbedView {
    #[default]
    Stage,
    /// The space-time diagram.
    Spacetime,
    Both,
}

/// Which controls an embed shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Controls {
    /// The whole transport.
    #[default]
    Full,
    /// Only Play.
    Play,
    None,
}

/// Everything that an address says.
#[derive(Clone, Debug, PartialEq)]
pub struct Address {
    pub page: PageKind,
    /// `seed`, `at` and the fragment.
    pub opening: Opening,
    /// `step`: the lesson's step, from 1.
    pub step: Option<Screen>,
    pub speed: Option<Speed>,
    pub theme: Option<Theme>,
    /// `view`, or `show=stage`; `None` when neither was given.
    pub view: Option<EmbedView>,
    pub controls: Controls,
    pub layout: Option<Layout>,
    /// `lang`: `en`, `es`.
    pub language: Option<String>,
    /// `hide` and `lock`.
    pub limits: Limits,
    /// `lesson`: where the text of a lesson is.
    pub lesson: Option<String>,
    /// What could not be used, each a sentence.
    pub warnings: Vec<String>,
}

/// How many bytes of a bad value its warning repeats.
const QUOTED: usize = 40;

/// What `hide` and `lock` take.
const PARTS: &str = "name answers, hints, details, share or faults, with commas between them";

chunk! {
    api: fn linked_run(text: String) -> Result<Run, String> { link::decode(&text).map_err(|error| error.to_string()) }
}

impl Address {
    /// The address of the document.
    pub async fn of_this_page() -> Address {
        let page = document().document_element().and_then(|html| html.get_attribute("data-page"));
        let location = window().location();
        let address = Address::read(&page.unwrap_or_default(), &location.search().unwrap_or_default());
        address.with_fragment(&location.hash().unwrap_or_default()).await
    }

    /// With the run that a fragment carries behind `#s=`.
    async fn with_fragment(mut self, fragment: &str) -> Address {
        if let Some(text) = fragment.strip_prefix("#s=") {
            match linked_run(text.to_owned()).await.unwrap_or_else(|unfetched| Err(unfetched.to_string())) {
                Ok(run) => self.opening.run = Some(run),
                Err(why) => self.warnings.push(format!("The linked run cannot be opened: {why}.")),
            }
        }
        self
    }

    /// Reads `data-page`, and the query with its `?`.
    fn read(page: &str, query: &str) -> Address {
        let page = match page.split_once(':') {
            _ if page == "home" => PageKind::Home,
            _ if page == "play" => PageKind::OwnLesson,
            _ if page == "author" => PageKind::Author,
            _ if page == "incidents" => PageKind::Incidents,
            _ if page == "trace" => PageKind::Trace,
            Some(("lesson", slug)) => PageKind::Lesson(slug.to_owned()),
            Some(("sandbox", slug)) => PageKind::Sandbox(slug.to_owned()),
            Some(("embed", slug)) => PageKind::Embed(slug.to_owned()),
            _ => PageKind::Other(page.to_owned()),
        };
        let mut address = Address {
            page,
            opening: Opening::default(),
            step: None,
            speed: None,
            theme: None,
            view: None,
            controls: Controls::Full,
            layout: None,
            language: None,
            limits: Limits::default(),
            lesson: None,
            warnings: vec![],
        };
        for pair in query.trim_start_matches('?').split('&').filter(|pair| !pair.is_empty()) {
            let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
            if let Err(expected) = address.set(name, &unescape(value)) {
                let shown: String = unescape(value).chars().take(QUOTED).collect();
                address
                    .warnings
                    .push(format!("The address says {name}={shown}, which cannot be used: {expected}."));
            }
        }
        address
    }

    /// Sets one parameter; the error says what would be right. Unknown names belong to others.
    fn set(&mut self, name: &str, value: &str) -> Result<(), &'static str> {
        match name {
            "lesson" => self.lesson = Some(value.to_owned()),
            "seed" => {
                let seed = value.parse().map_err(|_| "a seed is a whole number, such as 42")?;
                self.opening.seed = Some(seed);
            }
            "step" => {
                let step = Screen::from_parameter(value);
                self.step = Some(step.ok_or("expected a step number such as 2, or `end`")?);
            }
            "at" => {
                let at =
                    match value.parse() {
                        Ok(event) => RunPosition::Event(event),
                        Err(_) => RunPosition::Time(value.parse::<Time>().map_err(
                            |_| "write the number of an event, such as 128, or a time, such as 1.2s",
                        )?),
                    };
                self.opening.at = Some(at);
            }
            "speed" => {
                let speed = Speed::parse(value);
                self.speed = Some(speed.ok_or("a speed is `story`, `event` or a number from 0.001 to 10")?);
            }
            "theme" => {
                self.theme = Some(Theme::named(value).ok_or("a theme is light, dark or auto")?);
            }
            "lang" if language::is_spoken(value) => self.language = Some(value.to_owned()),
            "lang" => return Err("the pages speak English (en) and Spanish (es)"),
            "view" => {
                self.view = Some(match value {
                    "stage" => EmbedView::Stage,
                    "spacetime" => EmbedView::Spacetime,
                    "both" => EmbedView::Both,
                    _ => return Err("a view is stage, spacetime or both"),
                });
            }
            // The picture alone: what `view=stage` says, too.
            "show" if value == "stage" => self.view = Some(EmbedView::Stage),
            "show" => return Err("the only part that can be shown alone is the stage"),
            "controls" => {
                self.controls = match value {
                    "full" => Controls::Full,
                    "play" => Controls::Play,
                    "none" => Controls::None,
                    _ => return Err("controls are full, play or none"),
                };
            }
            "layout" => {
                self.layout = Some(Layout::named(value).ok_or(
                    "a layout is pair, ring, chain, star, grid, tiers, regions, hash-ring, overlay or free",
                )?);
            }
            "hide" => self.limits.hidden = Part::list(value).ok_or(PARTS)?,
            "lock" => self.limits.locked = Part::list(value).ok_or(PARTS)?,
            _ => {}
        }
        Ok(())
    }

    /// Gives a session what the address says of its run, and shows what could not be used.
    pub fn prepare(&self, session: Session) {
        session.set_opening(self.opening.clone());
        session.limits.set_value(self.limits.clone());
        if let Some(speed) = self.speed {
            session.speed.set(speed);
        }
        if let Some(layout) = &self.layout {
            session.layout.set(Some(layout.clone()));
        }
        // One notice: however many values are bad, none pushes another out of sight.
        if !self.warnings.is_empty() {
            session.notify(Tone::Warning, self.warnings.join(" "));
        }
    }
}

/// A parameter of this page's address that is meant for somebody else than [`Address`].
pub fn parameter(name: &str) -> Option<String> {
    escaped(name).map(|value| unescape(&value)).filter(|value| !value.is_empty())
}

/// The same as it stands in the address.
fn escaped(name: &str) -> Option<String> {
    let query = window().location().search().unwrap_or_default();
    let mut pairs = query.trim_start_matches('?').split('&').filter_map(|pair| pair.split_once('='));
    pairs.find(|(known, _)| *known == name).map(|(_, value)| value.to_owned())
}

/// Per cent escapes and plus signs, as far as they are text; anything else stands as it is.
fn unescape(value: &str) -> String {
    let bytes = value.as_bytes();
    let mut plain = Vec::with_capacity(bytes.len());
    let mut i = 0;
    while i < bytes.len() {
        let escaped = (bytes[i] == b'%').then(|| value.get(i + 1..i + 3)).flatten();
        match escaped.and_then(|hex| u8::from_str_radix(hex, 16).ok()) {
            Some(byte) => {
                plain.push(byte);
                i += 3;
            }
            None => {
                plain.push(if bytes[i] == b'+' { b' ' } else { bytes[i] });
                i += 1;
            }
        }
    }
    String::from_utf8(plain).unwrap_or_else(|_| value.to_owned())
}

/// The address of this page with the whole run in its fragment. A page that was handed out as a file names the
/// site that it comes from: whoever gets the link has no such file.
pub fn share_link(session: Session) -> String {
    let page = document().document_element().and_then(|html| html.get_attribute("data-page"));
    let top = document().base_uri().ok().flatten().unwrap_or_default();
    let mut page = format!("{top}{}/", page.unwrap_or_default().replacen(':', "/", 1));
    if let Some(from) = escaped("lesson") {
        page.push_str(&format!("?lesson={from}"));
    }
    if let Some(screen) = session.lesson_screen() {
        let separator = if page.contains('?') { '&' } else { '?' };
        page.push_str(&format!("{separator}step={}", screen.to_parameter()));
    }
    let run = session.run().map(|run| link::encode(&run));
    run.map_or_else(|| page.clone(), |run| format!("{page}#s={run}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_parameter_is_read() {
        let query =
            "?seed=7&step=3&at=1.5s&speed=0.1&theme=dark&lang=es&view=both&controls=play&layout=hash-ring";
        let address = Address::read("embed:raft-elections", query);
        assert_eq!(address.page, PageKind::Embed("raft-elections".to_owned()));
        assert_eq!(address.opening.seed, Some(7));
        assert_eq!(address.opening.at, Some(RunPosition::Time(Time(1_500_000))));
        assert_eq!((address.step, address.speed), (Some(Screen::Step(2)), Some(Speed::Scaled(0.1))));
        assert_eq!((address.theme, address.view), (Some(Theme::Dark), Some(EmbedView::Both)));
        assert_eq!((address.controls, address.warnings.len()), (Controls::Play, 0));
        assert_eq!((address.layout, address.language.as_deref()), (Some(Layout::HashRing), Some("es")));
        assert_eq!(Address::read("home", "?at=128").opening.at, Some(RunPosition::Event(128)));
        let limits = Address::read("embed:x", "?hide=hints%2Cshare&lock=answers").limits;
        assert_eq!((limits.hidden, limits.locked), (vec![Part::Hints, Part::Share], vec![Part::Answers]));
        let from = Address::read("play", "?lesson=https%3A%2F%2Fexample.org%2Fone.md");
        assert_eq!(
            (from.page, from.lesson.as_deref()),
            (PageKind::OwnLesson, Some("https://example.org/one.md"))
        );
    }

    #[test]
    fn a_bad_value_warns_and_the_default_stands() {
        for query in [
            "seed=x",
            "seed=-1",
            "step=0",
            "at=soon",
            "speed=0",
            "speed=NaN",
            "theme=pink",
            "lang=xx",
            "view=",
            "controls=all",
            "layout=circle",
            "hide=everything",
            "lock=hints,x",
            "seed=99999999999999999999",
            "at=%ff",
            "at=%é",
            "at=%4",
        ] {
            let address = Address::read("lesson:x", query);
            assert_eq!(address.warnings.len(), 1, "{query}");
            let good = Address { warnings: vec![], ..address };
            assert_eq!(good, Address::read("lesson:x", ""), "{query}");
        }
        let long = Address::read("home", &format!("seed={}", "9".repeat(5_000)));
        assert!(long.warnings[0].len() < 200);
    }

    #[test]
    fn a_damaged_link_warns() {
        let with =
            |fragment| faultline_chunk::at_once(Address::read("home", "").with_fragment(fragment)).unwrap();
        let address = with("#s=AAAA");
        assert_eq!((address.opening.run, address.warnings.len()), (None, 1));
        assert_eq!(with("#top").warnings.len(), 0);
    }
}
