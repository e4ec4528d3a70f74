//! Parses the page's URL: the page kind, the typed query parameters and the run in the fragment.
//!
//! Parsing never fails. An invalid value produces a warning and leaves the default in place.

use faultline_chunk::chunk;
use faultline_course::Arrangement;
use faultline_model::Time;
use faultline_player::runner::Screen;
use faultline_sim::{Run, Timeline, link};

use crate::platform::location::{page_id, percent_decode, raw_parameter};
use crate::platform::{lab, language};
use crate::session::{
    CurrentLesson, CurrentRun, Feature, Restrictions, RunPosition, Speed, StartupOptions, use_playback,
    use_startup, use_view_mode,
};
use crate::ui::widgets::Theme;
use crate::ui::*;

/// The kind of page, read from the document's `data-page` attribute.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PageKind {
    /// The home page.
    Home,
    /// A lesson, by slug.
    Lesson(String),
    /// A puzzle, by slug.
    Puzzle(String),
    /// A protocol sandbox, by slug.
    Sandbox(String),
    /// An embedded lesson or sandbox, by slug.
    Embed(String),
    /// A custom lesson loaded from a URL or file.
    CustomLesson,
    /// The lesson editor.
    Author,
    /// A real-world incident, by slug.
    Incident(String),
    /// A code lab exercise, by slug. The slug is empty for the list of exercises.
    Lab(String),
    /// A homework page: `new`, `grade`, or an empty string for the student's.
    Homework(String),
    /// The architecture editor, with the slug of a design problem. The slug is empty for a system of one's own.
    Design(String),
    /// The viewer for imported logs and histories.
    Trace,
    /// An unrecognized `data-page` value.
    Other(String),
}

impl PageKind {
    /// Returns the lesson or protocol slug, or an empty string if the page has none.
    pub fn slug(&self) -> String {
        match self {
            PageKind::Lesson(slug)
            | PageKind::Puzzle(slug)
            | PageKind::Incident(slug)
            | PageKind::Sandbox(slug)
            | PageKind::Embed(slug) => slug.clone(),
            _ => String::new(),
        }
    }
}

/// The visualizations that an embed shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EmbedView {
    #[default]
    Stage,
    /// The space-time diagram.
    Spacetime,
    Both,
}

/// The playback controls that an embed shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Controls {
    /// All playback controls.
    #[default]
    Full,
    /// Only the Play button.
    Play,
    None,
}

/// The parsed URL of the page.
#[derive(Clone, Debug, PartialEq)]
pub struct PageUrl {
    pub page: PageKind,
    /// The `seed` and `at` parameters, and the run in the fragment.
    pub startup: StartupOptions,
    /// `step`: the lesson screen to open. Steps are numbered from 1 in the URL.
    pub step: Option<Screen>,
    pub speed: Option<Speed>,
    pub theme: Option<Theme>,
    /// `view`, or `show=stage`; `None` when neither was given.
    pub view: Option<EmbedView>,
    pub controls: Controls,
    /// `present`: whether the page opens in presentation mode.
    pub present: bool,
    /// `workbench`: whether a sandbox opens with the protocol's default run, instead of its first situation.
    /// A linked run that didn't start in a playground implies it.
    pub workbench: bool,
    pub layout: Option<Arrangement>,
    /// `lang`: the language tag, either `en` or `es`.
    pub language: Option<String>,
    /// The features named by `hide` and `lock`.
    pub restrictions: Restrictions,
    /// `lesson`: the URL of a custom lesson's source.
    pub lesson: Option<String>,
    /// One message for each invalid value.
    pub warnings: Vec<String>,
}

/// The maximum number of characters of an invalid value to quote in a warning.
const MAX_QUOTED_CHARS: usize = 40;

/// The error message for an invalid `hide` or `lock` value.
const EXPECTED_FEATURES: &str =
    msg!("expected a comma-separated list of answers, hints, details, share or faults");

chunk! { links: fn linked_run(text: String) -> Result<Run, String> { decode_link(&text) } }

/// Decodes the run in a fragment, and leaves for the code lab if the run belongs there.
fn decode_link(text: &str) -> Result<Run, String> {
    let run = link::decode(text).map_err(|error| error.to_string())?;
    lab::forward_linked_run(&run);
    Ok(run)
}

impl PageUrl {
    /// Parses the current document's URL.
    pub async fn current() -> PageUrl {
        let location = window().location();
        let url = PageUrl::parse(&page_id(), &location.search().unwrap_or_default());
        url.with_fragment(&location.hash().unwrap_or_default()).await
    }

    /// Adds the run encoded in a `#s=` fragment, if there is one.
    async fn with_fragment(mut self, fragment: &str) -> PageUrl {
        if let Some(text) = fragment.strip_prefix("#s=") {
            match linked_run(text.to_owned()).await.unwrap_or_else(|error| Err(error.to_string())) {
                Ok(run) => {
                    self.workbench |= run.scenario.lesson.is_none();
                    self.startup.run = Some(run);
                }
                Err(reason) => self.warnings.push(tr!("The linked run cannot be opened: {reason}.")),
            }
        }
        self
    }

    /// Parses a `data-page` value and a query string, with or without its leading `?`.
    fn parse(page: &str, query: &str) -> PageUrl {
        let page = match page.split_once(':') {
            _ if page == "home" => PageKind::Home,
            _ if page == "play" => PageKind::CustomLesson,
            _ if page == "author" => PageKind::Author,
            _ if page == "trace" => PageKind::Trace,
            _ if page == "design" => PageKind::Design(String::new()),
            Some(("design", slug)) => PageKind::Design(slug.to_owned()),
            _ if page == "lab" => PageKind::Lab(String::new()),
            Some(("lab", slug)) => PageKind::Lab(slug.to_owned()),
            _ if page == "homework" => PageKind::Homework(String::new()),
            Some(("homework", page)) => PageKind::Homework(page.to_owned()),
            Some(("lesson", slug)) => PageKind::Lesson(slug.to_owned()),
            Some(("puzzles", slug)) => PageKind::Puzzle(slug.to_owned()),
            Some(("incidents", slug)) => PageKind::Incident(slug.to_owned()),
            Some(("sandbox", slug)) => PageKind::Sandbox(slug.to_owned()),
            Some(("embed", slug)) => PageKind::Embed(slug.to_owned()),
            _ => PageKind::Other(page.to_owned()),
        };
        let mut url = PageUrl {
            page,
            startup: StartupOptions::default(),
            step: None,
            speed: None,
            theme: None,
            view: None,
            controls: Controls::Full,
            present: false,
            workbench: false,
            layout: None,
            language: None,
            restrictions: Restrictions::default(),
            lesson: None,
            warnings: vec![],
        };
        for pair in query.trim_start_matches('?').split('&').filter(|pair| !pair.is_empty()) {
            let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
            if let Err(expected) = url.set(name, &percent_decode(value)) {
                let value: String = percent_decode(value).chars().take(MAX_QUOTED_CHARS).collect();
                url.warnings.push(tr!("Ignored {name}={value} in the URL: {expected}."));
            }
        }
        url
    }

    /// Sets one parameter, ignoring unknown names. The error describes the expected value.
    fn set(&mut self, name: &str, value: &str) -> Result<(), &'static str> {
        match name {
            "lesson" => self.lesson = Some(value.to_owned()),
            "seed" => {
                let seed = value.parse().map_err(|_| tr!("expected a whole number such as 42"))?;
                self.startup.seed = Some(seed);
            }
            "step" => {
                let step = Screen::from_parameter(value);
                self.step = Some(step.ok_or(tr!("expected a step number such as 2, or `end`"))?);
            }
            "at" => {
                let position =
                    match value.parse() {
                        Ok(event) => RunPosition::Event(event),
                        Err(_) => RunPosition::Time(value.parse::<Time>().map_err(|_| {
                            tr!("expected an event number such as 128, or a time such as 1.2s")
                        })?),
                    };
                self.startup.position = Some(position);
            }
            "speed" => {
                let speed = Speed::parse(value);
                self.speed =
                    Some(speed.ok_or(tr!("expected `story`, `event` or a number from 0.001 to 10"))?);
            }
            "theme" => {
                self.theme = Some(Theme::from_name(value).ok_or(tr!("expected light, dark or auto"))?);
            }
            "lang" if language::is_supported(value) => self.language = Some(value.to_owned()),
            "lang" => return Err(tr!("expected en (English) or es (Spanish)")),
            "view" => {
                self.view = Some(match value {
                    "stage" => EmbedView::Stage,
                    "spacetime" => EmbedView::Spacetime,
                    "both" => EmbedView::Both,
                    _ => return Err(tr!("expected stage, spacetime or both")),
                });
            }
            // An alias for `view=stage`.
            "show" if value == "stage" => self.view = Some(EmbedView::Stage),
            "show" => return Err(tr!("expected stage")),
            "present" if value == "0" || value == "1" => self.present = value == "1",
            "workbench" if value == "0" || value == "1" => self.workbench = value == "1",
            "present" | "workbench" => return Err(tr!("expected 1 or 0")),
            "controls" => {
                self.controls = match value {
                    "full" => Controls::Full,
                    "play" => Controls::Play,
                    "none" => Controls::None,
                    _ => return Err(tr!("expected full, play or none")),
                };
            }
            "layout" => {
                self.layout = Some(
                    Arrangement::from_slug(value)
                        .ok_or(tr!("expected pair, ring, chain, star, grid, tiers, regions or free"))?,
                );
            }
            "hide" => {
                self.restrictions.hidden = Feature::parse_list(value).ok_or(translate(EXPECTED_FEATURES))?
            }
            "lock" => {
                self.restrictions.locked = Feature::parse_list(value).ok_or(translate(EXPECTED_FEATURES))?
            }
            _ => {}
        }
        Ok(())
    }

    /// Applies the URL's settings to the page's session and displays any warnings.
    pub fn apply(&self) {
        let (playback, startup, mode) = (use_playback(), use_startup(), use_view_mode());
        startup.set_options(self.startup.clone());
        provide_context(self.restrictions.clone());
        let can_present = matches!(
            self.page,
            PageKind::Lesson(_) | PageKind::Puzzle(_) | PageKind::CustomLesson | PageKind::Sandbox(_)
        );
        mode.set_presenting(self.present && can_present);
        if let Some(speed) = self.speed {
            playback.set_speed(speed);
        }
        if let Some(layout) = &self.layout {
            mode.set_arrangement(Some(layout.clone()));
        }
        // Combine the warnings into one notice so that they all stay visible.
        if !self.warnings.is_empty() {
            notify(Severity::Warning, self.warnings.join(" "));
        }
    }
}

/// Returns the run in serializable form, unless it's too long to be opened from a link or a file.
pub fn shareable_run(run: CurrentRun) -> Option<Run> {
    run.with_timeline(Timeline::to_shared_run)
        .filter(|run| run.length <= Run::MAX_EVENTS && run.interventions.len() <= Run::MAX_INTERVENTIONS)
}

/// Returns this page's URL with the whole run in its fragment, unless the run is too long for that.
pub fn share_link(run: CurrentRun, lesson: CurrentLesson) -> String {
    let (page, run) = (page_link(lesson), shareable_run(run).as_ref().map(link::encode));
    run.map_or_else(|| page.clone(), |run| format!("{page}#s={run}"))
}

/// Returns the URL of this page and its current step.
///
/// An offline handout links to the site it came from, since the recipient won't have the local file.
pub fn page_link(lesson: CurrentLesson) -> String {
    let base = document().base_uri().ok().flatten().unwrap_or_default();
    let mut page = format!("{base}{}/", page_id().replacen(':', "/", 1));
    if let Some(lesson_url) = raw_parameter("lesson") {
        page.push_str(&format!("?lesson={lesson_url}"));
    }
    if let Some(screen) = lesson.screen() {
        let separator = if page.contains('?') { '&' } else { '?' };
        page.push_str(&format!("{separator}step={}", screen.to_parameter()));
    }
    page
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_all_parameters() {
        let query = "?seed=7&step=3&at=1.5s&speed=0.1&theme=dark&lang=es&view=both&controls=play&layout=grid";
        let url = PageUrl::parse("embed:raft-elections", query);
        assert_eq!(url.page, PageKind::Embed("raft-elections".to_owned()));
        assert_eq!(url.startup.seed, Some(7));
        assert_eq!(url.startup.position, Some(RunPosition::Time(Time(1_500_000))));
        assert_eq!((url.step, url.speed), (Some(Screen::Step(2)), Some(Speed::Scaled(0.1))));
        assert_eq!((url.theme, url.view), (Some(Theme::Dark), Some(EmbedView::Both)));
        assert_eq!((url.controls, url.warnings.len()), (Controls::Play, 0));
        assert_eq!((url.layout, url.language.as_deref()), (Some(Arrangement::Grid), Some("es")));
        assert_eq!(PageUrl::parse("home", "?at=128").startup.position, Some(RunPosition::Event(128)));
        let restrictions = PageUrl::parse("embed:x", "?hide=hints%2Cshare&lock=answers").restrictions;
        assert_eq!(
            (restrictions.hidden, restrictions.locked),
            (vec![Feature::Hints, Feature::Share], vec![Feature::Answers])
        );
        let custom = PageUrl::parse("play", "?lesson=https%3A%2F%2Fexample.org%2Fone.md");
        assert_eq!(
            (custom.page, custom.lesson.as_deref()),
            (PageKind::CustomLesson, Some("https://example.org/one.md"))
        );
    }

    #[test]
    fn invalid_value_warns_and_keeps_default() {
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
            "present=yes",
            "layout=circle",
            "hide=everything",
            "lock=hints,x",
            "seed=99999999999999999999",
            "at=%ff",
            "at=%é",
            "at=%4",
        ] {
            let url = PageUrl::parse("lesson:x", query);
            assert_eq!(url.warnings.len(), 1, "{query}");
            let without_warnings = PageUrl { warnings: vec![], ..url };
            assert_eq!(without_warnings, PageUrl::parse("lesson:x", ""), "{query}");
        }
        let long = PageUrl::parse("home", &format!("seed={}", "9".repeat(5_000)));
        assert!(long.warnings[0].len() < 200);
    }

    #[test]
    fn corrupt_fragment_warns() {
        let parse_fragment = |fragment| {
            faultline_chunk::now_or_never(PageUrl::parse("home", "").with_fragment(fragment)).unwrap()
        };
        let url = parse_fragment("#s=AAAA");
        assert_eq!((url.startup.run, url.warnings.len()), (None, 1));
        assert_eq!(parse_fragment("#top").warnings.len(), 0);
    }
}
