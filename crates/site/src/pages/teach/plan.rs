//! The 12-week plan, with a lecture, reading and a ready-made assignment for each week.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use faultline_course::{Lesson, all_lessons, content};
use faultline_homework::{Assignment, Build, Item, ItemSource, Options, PuzzleGrader, exercise_fingerprint};
use faultline_i18n::msg;

use crate::pages::translated::Messages;
use crate::pages::{escape, inlines_html};

static PLAN: LazyLock<String> = LazyLock::new(|| content::read_content_file("plan.txt"));

/// The most puzzles in one week's assignment.
const MAX_PUZZLES: usize = 5;
/// The number of puzzles up to which a week is filled with those that have no variants.
const MIN_PUZZLES: usize = 3;
/// The points for a puzzle that is the same for everyone, whose moves can be copied.
const PUZZLE_POINTS: u32 = 1;
const VARIANT_PUZZLE_POINTS: u32 = 2;
const EXERCISE_POINTS: u32 = 10;

/// Encodes an assignment's title and items, such as `puzzle/<slug>` and `lab/<slug>`, with their points, as a link to
/// `homework/`. Returns `None` if they aren't a valid assignment.
fn encode_assignment(title: &str, items: &[(String, u32)], build: &Build) -> Option<String> {
    let parse = |(item, points): &(String, u32)| Some((item.parse::<Item>().ok()?, *points));
    let weighted: Vec<_> = items.iter().map(parse).collect::<Option<_>>()?;
    let items = weighted.iter().map(|(item, _)| item.clone()).collect();
    let options = Options { weights: weighted.into_iter().collect(), ..Options::default() };
    Some(Assignment::with_options(title, items, options).ok()?.made_with(build.clone()).to_link())
}

/// One block of `content/plan.txt`.
struct Week {
    /// The position in the plan, starting at 1.
    number: usize,
    title: &'static str,
    /// The slugs of the lecture's lessons.
    lessons: Vec<&'static str>,
    /// The slugs of the lessons whose first suggested reading is assigned.
    papers: Vec<&'static str>,
    /// The slug and the title of the code lab exercise.
    exercise: Option<(&'static str, &'static str)>,
}

fn weeks() -> impl Iterator<Item = Week> {
    let starts = || PLAN.lines().filter_map(|line| line.strip_prefix("from "));
    PLAN.split("\nweek ").skip(1).zip(1..).map(move |(block, number)| {
        let field = |key: &str| block.lines().find_map(|line| line.strip_prefix(key)).unwrap_or_default();
        let next_start = starts().nth(number);
        let slugs = all_lessons().map(|lesson| lesson.slug).skip_while(|slug| *slug != field("from "));
        Week {
            number,
            title: block.lines().next().unwrap_or_default(),
            lessons: slugs.take_while(|slug| Some(*slug) != next_start).collect(),
            papers: field("papers ").split_whitespace().collect(),
            exercise: field("lab ").split_once(' '),
        }
    })
}

/// Returns the untranslated title of each week.
pub(super) fn titles() -> impl Iterator<Item = &'static str> {
    weeks().map(|week| week.title)
}

/// Computes the fingerprint of every item that the plan assigns, which takes seconds.
pub(super) fn describe_build(name: &str, campaign: &[Vec<Lesson>]) -> Build {
    let puzzles = weeks().flat_map(|week| week.puzzles(campaign)).filter_map(|versions| {
        let fingerprint = PuzzleGrader::new(versions[0].clone()).fingerprint().ok()?;
        Some((Item::Puzzle(versions[0].slug.clone()), fingerprint))
    });
    let exercises = weeks().filter_map(|week| {
        let item = Item::Exercise(week.exercise?.0.to_owned());
        let fingerprint = exercise_fingerprint(&ItemSource::new(&item, None, "")).ok()?;
        Some((item, fingerprint))
    });
    Build::new(name, puzzles.chain(exercises))
}

/// Renders the plan. Each element of `campaign` has the versions of one puzzle, starting with English.
pub(super) fn html(text: &Messages, lessons: &[Lesson], campaign: &[Vec<Lesson>], build: &Build) -> String {
    let week_html = |week: Week| {
        let title = text.get(msg!("Week {number}: {title}"));
        let title =
            title.replace("{number}", &week.number.to_string()).replace("{title}", text.get(week.title));
        let members: Vec<&Lesson> = lessons.iter().filter(|it| week.lessons.contains(&&*it.slug)).collect();
        format!(
            "<li id=\"week-{}\"><h3>{}</h3>\n<div>{}</div>\n<div>{}</div>\n<div>{}</div></li>\n",
            week.number,
            escape(&title),
            lecture_html(text, &members),
            week.reading_html(text, &members),
            week.assignment_html(text, &title, campaign, build),
        )
    };
    format!("<ol class=\"teach-plan\" role=\"list\">\n{}</ol>", weeks().map(week_html).collect::<String>())
}

fn lecture_html(text: &Messages, lessons: &[&Lesson]) -> String {
    let link = |lesson: &&Lesson| {
        let (slug, title, minutes) = (escape(&lesson.slug), text.html(&lesson.title), lesson.minutes);
        format!("<li><a href=\"lesson/{slug}/?present=1\">{title}</a> <small>{minutes} min</small></li>")
    };
    let minutes: u32 = lessons.iter().map(|lesson| u32::from(lesson.minutes)).sum();
    let heading = text.html(msg!("Lecture ({minutes} min)")).replace("{minutes}", &minutes.to_string());
    format!("<h4>{heading}</h4><ul>{}</ul>", lessons.iter().map(link).collect::<String>())
}

impl Week {
    /// Returns the textbook's chapters in order, each with the sections that match the week's lessons.
    fn chapters<'s>(&self, lessons: impl IntoIterator<Item = &'s Lesson>) -> BTreeMap<u8, Vec<&'s str>> {
        let members = lessons.into_iter().filter(|lesson| self.lessons.contains(&&*lesson.slug));
        let entries = members.flat_map(|lesson| &lesson.syllabus.ddia).filter_map(|it| it.split_once(' '));
        let mut chapters = BTreeMap::<u8, Vec<&str>>::new();
        for (number, section) in entries {
            let Ok(number) = number.parse() else { continue };
            let sections = chapters.entry(number).or_default();
            if !sections.contains(&section) {
                sections.push(section);
            }
        }
        chapters
    }

    fn reading_html(&self, text: &Messages, lessons: &[&Lesson]) -> String {
        let chapters = self.chapters(lessons.iter().copied()).into_iter().map(|(number, sections)| {
            format!("<li><b>DDIA Ch. {number}:</b> {}</li>", escape(&sections.join("; ")))
        });
        let assigned = lessons.iter().filter(|lesson| self.papers.contains(&&*lesson.slug));
        let papers = assigned.filter_map(|lesson| lesson.recap.reading.first());
        let items: String =
            chapters.chain(papers.map(|it| format!("<li>{}</li>", inlines_html(it)))).collect();
        format!("<h4>{}</h4><ul lang=\"en\">{items}</ul>", text.html(msg!("Reading")))
    }

    /// Picks the week's puzzles, in the campaign's order. Those with variants are preferred, because their solutions
    /// can't simply be copied.
    fn puzzles<'c>(&self, campaign: &'c [Vec<Lesson>]) -> Vec<&'c [Lesson]> {
        let candidates = campaign.iter().enumerate().filter_map(|(index, versions)| {
            let puzzle = versions.first()?.puzzle.as_ref()?;
            self.lessons.contains(&&*puzzle.lesson).then_some((puzzle.variants.is_empty(), index))
        });
        let mut ranked: Vec<(bool, usize)> = candidates.collect();
        ranked.sort_unstable();
        let with_variants = ranked.partition_point(|(is_fixed, _)| !is_fixed);
        ranked.truncate(with_variants.clamp(MIN_PUZZLES, MAX_PUZZLES));
        ranked.sort_unstable_by_key(|(_, index)| *index);
        ranked.into_iter().map(|(_, index)| campaign[index].as_slice()).collect()
    }

    fn assignment_html(
        &self,
        text: &Messages,
        title: &str,
        campaign: &[Vec<Lesson>],
        build: &Build,
    ) -> String {
        let (mut items, mut list) = (vec![], vec![]);
        let details = |kind: &str, points: u32| {
            format!(
                "<small>{} · {points} {}</small>",
                text.html(kind),
                text.html(if points == 1 { msg!("pt") } else { msg!("pts") })
            )
        };
        for versions in self.puzzles(campaign) {
            let puzzle = versions.iter().find(|it| it.lang == text.language).unwrap_or(&versions[0]);
            let language = if puzzle.lang.is_empty() { "en" } else { &puzzle.lang };
            let (slug, name) = (escape(&puzzle.slug), escape(&puzzle.title));
            let (kind, points) = match versions[0].puzzle.as_ref().is_some_and(|it| !it.variants.is_empty()) {
                true => (msg!("Has variants"), VARIANT_PUZZLE_POINTS),
                false => (msg!("Same for everyone"), PUZZLE_POINTS),
            };
            let details = details(kind, points);
            items.push((format!("puzzle/{}", puzzle.slug), points));
            list.push(format!(
                "<li><a href=\"puzzles/{slug}/\" lang=\"{language}\">{name}</a> {details}</li>"
            ));
        }
        if let Some((slug, name)) = self.exercise {
            let (name, details) = (escape(name), details(msg!("Code lab"), EXERCISE_POINTS));
            items.push((format!("lab/{slug}"), EXERCISE_POINTS));
            list.push(format!("<li><a href=\"lab/{slug}/\" lang=\"en\">{name}</a> {details}</li>"));
        }
        let actions = encode_assignment(title, &items, build).map(|link| {
            let student = escape(&link);
            let editor = student.replacen("homework/", "homework/new/", 1);
            let context = format!("<span class=\"sr\">: {}</span>", escape(title));
            format!(
                "<p class=\"teach-actions\"><a class=\"btn p\" href=\"{student}\">{}{context}</a>\
                 <a class=\"btn\" href=\"{editor}\">{}{context}</a></p>",
                text.html(msg!("Link for students")),
                text.html(msg!("Edit")),
            )
        });
        let heading = text.html(msg!("Assignment"));
        format!("<h4>{heading}</h4><ul>{}</ul>{}", list.concat(), actions.unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use faultline_course::{Puzzle, Variant};

    use super::*;

    /// The order matters too, because a presentation goes on to the next lesson of the course.
    #[test]
    fn twelve_weeks_cover_every_lesson_once_and_in_order() {
        assert_eq!(weeks().count(), 12);
        let planned: Vec<&str> = weeks().flat_map(|week| week.lessons).collect();
        assert_eq!(planned, all_lessons().map(|lesson| lesson.slug).collect::<Vec<_>>());
    }

    /// The tests of `xtask` check that the assignments' links parse.
    #[test]
    fn every_week_has_a_lecture_reading_and_an_assignment() {
        let lessons = content::lessons().unwrap();
        let campaign: Vec<_> = content::puzzles().unwrap().into_iter().map(|puzzle| vec![puzzle]).collect();
        for week in weeks() {
            let title = week.title;
            assert!(!week.lessons.is_empty() && !week.papers.is_empty(), "{title}");
            assert!(!week.chapters(&lessons).is_empty(), "{title} has no textbook sections");
            for slug in &week.papers {
                let lesson = lessons.iter().find(|lesson| lesson.slug == *slug).unwrap();
                assert!(week.lessons.contains(slug) && !lesson.recap.reading.is_empty(), "{title}: {slug}");
            }
            assert!(
                week.exercise.is_some() || !week.puzzles(&campaign).is_empty(),
                "{title} assigns nothing"
            );
        }
    }

    #[test]
    fn puzzles_with_variants_are_preferred_and_keep_their_order() {
        let original = content::lesson("charge-her-twice").unwrap().unwrap();
        let puzzle = |index: usize| {
            let lesson = if index == 0 { "paxos" } else { "message-loss" }.to_owned();
            let variants = vec![Variant::default(); usize::from(index == 7)];
            let puzzle = Some(Puzzle { lesson, variants, ..Puzzle::default() });
            vec![Lesson { slug: index.to_string(), puzzle, ..original.clone() }]
        };
        let campaign: Vec<_> = (0..8).map(puzzle).collect();
        let picked = weeks().next().unwrap().puzzles(&campaign);
        assert_eq!(picked.iter().map(|versions| &*versions[0].slug).collect::<Vec<_>>(), ["1", "2", "7"]);
    }
}
