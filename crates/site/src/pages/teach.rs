//! The page for teachers: ways to use the course, a weekly plan, a syllabus map with notes, and handouts.

mod plan;

use std::fmt::Write as _;

use faultline_course::{Lesson, Syllabus, chapters, content};
use faultline_homework::Build;
use faultline_i18n::msg;
use faultline_model::{Body, Hue};
use faultline_scene::{Face, art};

use super::translated::{Messages, with_translations};
use super::{Page, escape, filter_html};
use crate::BuildInfo;

/// The text of the page, with `[[` and `]]` around each message, and `{name}` wherever something is generated.
const TEMPLATE: &str = include_str!("teach.html");
const DRAWING_PX: u32 = 68;

/// The heading of each column of the syllabus map, and the abbreviation that precedes its numbers.
const COLUMNS: [(&str, &str); 3] = [("DDIA", "Ch. "), ("MIT 6.5840", "Lec. "), ("Cambridge", "")];

/// Returns the messages in the page's template, which may contain markup, and the titles of the plan's weeks.
pub fn teach_messages() -> impl Iterator<Item = &'static str> {
    template_messages().chain(plan::titles())
}

fn template_messages() -> impl Iterator<Item = &'static str> {
    TEMPLATE.split("[[").skip(1).filter_map(|rest| Some(rest.split_once("]]")?.0))
}

/// Generates the page. `translated` holds every translation of a lesson, and each element of `campaign` the
/// versions of one puzzle, starting with English.
pub(super) fn page(
    lessons: &[Lesson],
    translated: &[Lesson],
    campaign: &[Vec<Lesson>],
    info: BuildInfo<'_>,
) -> Page {
    let build = if info.is_release { plan::describe_build(info.name, campaign) } else { Build::default() };
    let body = |text: &Messages| body_html(text, lessons, translated, campaign, &build);
    Page {
        path: "teach/".to_owned(),
        title: "For teachers · Faultline".to_owned(),
        description: "Present lessons in a lecture, set homework that grades itself, and match the course to your syllabus."
            .to_owned(),
        html: with_translations(msg!("For teachers"), body),
        protocol: None,
        data: vec![],
    }
}

fn body_html(
    text: &Messages,
    lessons: &[Lesson],
    translated: &[Lesson],
    campaign: &[Vec<Lesson>],
    build: &Build,
) -> String {
    let [file_mb, package_mb, chapter_mb] = handout_sizes_mb().unwrap_or_default();
    let notice = text.html(msg!(
        "Section and lecture titles are in English, and so are the notes on lessons that haven’t been translated."
    ));
    let notice = if text.language.is_empty() {
        String::new()
    } else {
        format!("<p class=\"site-notice\">{notice}</p>\n")
    };
    let minutes = || lessons.iter().map(|lesson| u32::from(lesson.minutes));
    let values = [
        ("lessons", lessons.len().to_string()),
        ("puzzles", campaign.len().to_string()),
        ("shortest", minutes().min().unwrap_or(0).to_string()),
        ("longest", minutes().max().unwrap_or(0).to_string()),
        ("hours", minutes().sum::<u32>().div_ceil(60).to_string()),
        (
            "lecture-art",
            cast_html(&[(Body::Cleo, Hue::Violet), (Body::Monitor, Hue::Blue), (Body::Crowd, Hue::Pink)]),
        ),
        (
            "homework-art",
            cast_html(&[(Body::Bo, Hue::Blue), (Body::Laptop, Hue::Teal), (Body::Cleo, Hue::Violet)]),
        ),
        ("self-study-art", cast_html(&[(Body::Ana, Hue::Pink), (Body::Phone, Hue::Amber)])),
        ("file-mb", file_mb),
        ("package-mb", package_mb),
        ("chapter-mb", chapter_mb),
        ("language-notice", notice),
        ("filter", filter_html(text, msg!("Filter by topic, book section or lecture"))),
        ("plan", plan::html(text, lessons, campaign, build)),
        ("map", map_html(text, lessons, translated, campaign)),
    ];
    let translate = |html: String, message| html.replace(&format!("[[{message}]]"), text.get(message));
    let fill = |html: String, (name, value): &(&str, String)| html.replace(&format!("{{{name}}}"), value);
    values.iter().fold(template_messages().fold(TEMPLATE.to_owned(), translate), fill)
}

fn cast_html(cast: &[(Body, Hue)]) -> String {
    let drawings = cast.iter().map(|&(body, hue)| art::svg(body, Face::Fine, hue, DRAWING_PX));
    drawings.collect::<Vec<_>>().join("<i></i>")
}

/// Returns the sizes of an HTML handout, a package and a chapter's extra lessons, as `docs/exporting.md` gives them.
/// An end-to-end test compares that guide with real downloads.
fn handout_sizes_mb() -> Option<[String; 3]> {
    let guide = content::read_repository_file("docs/exporting.md");
    let paragraph = guide.split("\n\n").find(|paragraph| paragraph.starts_with("A lesson is about"))?;
    let numbers = paragraph.split_whitespace().filter(|word| word.parse::<f64>().is_ok());
    numbers.map(str::to_owned).collect::<Vec<_>>().try_into().ok()
}

fn map_html(text: &Messages, lessons: &[Lesson], translated: &[Lesson], campaign: &[Vec<Lesson>]) -> String {
    let headings: String = COLUMNS.iter().map(|(name, _)| format!("<span>{name}</span>")).collect();
    let mut html = String::new();
    for chapter in chapters() {
        let members = lessons.iter().filter(|lesson| lesson.chapter == chapter.number);
        let row = |lesson: &Lesson| {
            let translation = translated.iter().find(|it| it.slug == lesson.slug && it.lang == text.language);
            let puzzles = campaign.iter().filter_map(|versions| versions.first()?.puzzle.as_ref());
            let puzzle_count = puzzles.filter(|puzzle| puzzle.lesson == lesson.slug).count();
            row_html(text, lesson, translation, puzzle_count, lesson.slug == lessons[0].slug)
        };
        let rows: String = members.map(row).collect();
        let _ = writeln!(
            html,
            "<section class=\"syllabus\" data-group><header><h3><span>{}</span> {}</h3>\
             <div aria-hidden=\"true\">{headings}</div></header>\n<ul role=\"list\">\n{rows}</ul></section>",
            chapter.number,
            text.html(chapter.title)
        );
    }
    html
}

fn row_html(
    text: &Messages,
    lesson: &Lesson,
    translation: Option<&Lesson>,
    puzzle_count: usize,
    is_open: bool,
) -> String {
    let (slug, title) = (escape(&lesson.slug), text.html(&lesson.title));
    let is_untranslated = !text.language.is_empty() && translation.is_none();
    let language =
        if is_untranslated { format!(" · {}", text.html(msg!("In English"))) } else { String::new() };
    let mut html = format!(
        "<li data-item id=\"{slug}\"><p class=\"syllabus-lesson\"><a href=\"lesson/{slug}/\">{title}</a> \
         <small>{} min{language}</small></p>\n<dl>",
        lesson.minutes
    );
    let Syllabus { ddia, mit, cambridge } = &lesson.syllabus;
    for ((name, prefix), column) in COLUMNS.iter().zip([ddia, mit, cambridge]) {
        let entries = column.iter().filter_map(|entry| entry.split_once(' '));
        let entries: String = entries
            .map(|(number, title)| {
                format!("<dd lang=\"en\"><b>{prefix}{number}</b> <span>{}</span></dd>", escape(title))
            })
            .collect();
        let _ = match entries.is_empty() {
            true => write!(
                html,
                "<div class=\"none\"><dt>{name}</dt><dd><span class=\"sr\">{}</span></dd></div>",
                text.html(msg!("Not covered"))
            ),
            false => write!(html, "<div><dt>{name}</dt>{entries}</div>"),
        };
    }
    let assign = match puzzle_count {
        0 => None,
        1 => Some(text.html(msg!("Assign its puzzle"))),
        count => Some(text.html(msg!("Assign its {count} puzzles")).replace("{count}", &count.to_string())),
    };
    let assign =
        assign.map(|label| format!("<a class=\"btn\" href=\"homework/new/?from={slug}\">{label}</a>"));
    let _ = writeln!(
        html,
        "</dl>\n<details{}><summary>{}<span class=\"sr\">: {title}</span></summary><div class=\"syllabus-notes\">\
         {}<p class=\"teach-actions\"><a class=\"btn\" href=\"lesson/{slug}/?present=1\">{}</a>{}</p>\
         </div></details></li>",
        if is_open { " open" } else { "" },
        text.html(msg!("Notes")),
        notes_html(text, lesson, translation),
        text.html(msg!("Present")),
        assign.unwrap_or_default(),
    );
    html
}

/// Renders a lesson's objectives and notes, from its translation if it has one.
fn notes_html(text: &Messages, lesson: &Lesson, translation: Option<&Lesson>) -> String {
    let shown = translation.unwrap_or(lesson);
    let (mut misconceptions, mut design) = (vec![], vec![]);
    // Only the English wording tells what kind of note it is.
    for (english, note) in lesson.notes.iter().zip(&shown.notes) {
        match is_misconception(english) {
            true => misconceptions.extend(split_list(note)),
            false => design.push(note.clone()),
        }
    }
    let language = translation.map_or("en", |translation| &translation.lang);
    let list = |(heading, items): (&str, &Vec<String>)| {
        let items: String = items.iter().map(|item| format!("<li>{}</li>", escape(item))).collect();
        let heading = text.html(heading);
        (!items.is_empty())
            .then(|| format!("<div><h4>{heading}</h4><ul lang=\"{language}\">{items}</ul></div>"))
    };
    let lists = [
        (msg!("Objectives"), &shown.objectives),
        (msg!("Common misconceptions"), &misconceptions),
        (msg!("Good to know"), &design),
    ];
    lists.into_iter().filter_map(list).collect()
}

/// Returns `true` if a teaching note describes what students get wrong, rather than how the lesson is built.
fn is_misconception(note: &str) -> bool {
    note.starts_with("Common misconceptions") || note.starts_with("Students ") || note.contains(". Students ")
}

/// Splits a note like "Common misconceptions: a; b." into one sentence per belief.
fn split_list(note: &str) -> Vec<String> {
    let Some(list) = note.strip_prefix("Common misconceptions: ") else {
        return vec![note.replacen("Common misconceptions are that", "Students often believe that", 1)];
    };
    let (list, remark) = list.split_once(". ").unwrap_or((list.trim_end_matches('.'), ""));
    let mut beliefs: Vec<String> = list.split("; ").map(|belief| format!("That {belief}.")).collect();
    if let Some(last) = beliefs.last_mut().filter(|_| !remark.is_empty()) {
        last.extend([" ", remark]);
    }
    beliefs
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_finished_lesson_has_misconceptions() {
        let lessons = content::lessons().unwrap();
        for lesson in lessons.iter().filter(|lesson| !lesson.draft) {
            assert!(lesson.notes.iter().any(|note| is_misconception(note)), "{} lists none", lesson.slug);
        }
        let html = page(&lessons, &[], &[], BuildInfo::default()).html;
        assert_eq!(html.matches("<h4>Objectives</h4>").count(), lessons.len());
        assert!(handout_sizes_mb().is_some(), "docs/exporting.md no longer gives the three sizes");
    }

    #[test]
    fn a_translation_marks_what_stays_in_english() {
        let lessons = ["message-loss", "paxos"].map(|slug| content::lesson(slug).unwrap().unwrap());
        let translated = content::translated_lesson("message-loss", "es").unwrap().unwrap();
        let html = page(&lessons, std::slice::from_ref(&translated), &[], BuildInfo::default()).html;
        let (english, spanish) = crate::pages::translated::split(&html);
        assert!(!html.contains("[[") && !english.contains("site-notice") && spanish.contains("site-notice"));
        assert!(!spanish.contains("<h1>Teach with"));
        for (language, lesson) in [("es", &translated), ("en", &lessons[1])] {
            assert!(
                spanish.contains(&format!("<ul lang=\"{language}\"><li>{}", escape(&lesson.objectives[0])))
            );
        }
    }

    #[test]
    fn a_list_of_misconceptions_keeps_its_closing_remark() {
        let note =
            "Common misconceptions: the longest log wins; randomness is needed for safety. It only helps.";
        assert_eq!(
            split_list(note),
            ["That the longest log wins.", "That randomness is needed for safety. It only helps."]
        );
    }
}
