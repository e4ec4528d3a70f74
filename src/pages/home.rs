//! The front page: what this is, the simulator at work, and the map of the course.

mod hero;
mod keeping;
mod picture;

use faultline_lessons::{Chapter, Planned, chapters};

use crate::address::PageKind;
use crate::exchange::{Exchange, ExportStatus};
use crate::first;
use crate::language;
use crate::progress::Shelf;
use crate::ui::*;
use crate::widgets::ThemeButton;
use hero::Live;
use keeping::Keeping;
use picture::{CastPicture, picture};

/// Where a learner begins who has not begun.
const FIRST: &str = "lost-message";

/// The front page.
#[component]
pub fn Home(
    /// What the address says and cannot be used, each a sentence.
    warnings: Vec<String>,
) -> impl IntoView {
    let shelf = Shelf::provide();
    Exchange::provide(&PageKind::Home, None);
    first::give_way();
    let all: usize = chapters().iter().map(|chapter| chapter.lessons.len()).sum();
    view! {
        <div class="home">
            <header class="home-head">
                <b>"Faultline"</b>
                <nav aria-label="Site">
                    <a href="#course">"Course"</a>
                    <a href="sandbox/raft/">"Free play"</a>
                    <a href="words/">"Words"</a>
                    <a class="for-whom" href="embedding/">"For teachers"</a>
                    <a class="for-whom" href="incidents/">"For engineers"</a>
                </nav>
                <span class="home-done">{move || format!("{} of {all} done", shelf.completed())}</span>
                <ThemeButton/>
            </header>
            <ExportStatus/>
            {(!warnings.is_empty()).then(|| view! { <p class="home-notice" role="status">{warnings.join(" ")}</p> })}
            {move || shelf.trouble().map(|trouble| view! { <p class="home-notice" role="status">{trouble.sentence()}</p> })}
            <main>
                <div class="hero">
                    <div>
                        <h1>"Break a distributed system. See exactly why."</h1>
                        <p class="hero-lead">"Ana invites Bo. Tap her message on its way and lose it."</p>
                        <div class="hero-ways">
                            {move || begin(shelf)}
                            <a class="way" href="sandbox/raft/">"Free play with Raft"</a>
                        </div>
                    </div>
                    <Live/>
                </div>
                <div class="map" id="course">
                    {chapters().iter().map(|chapter| section(chapter, shelf)).collect_view()}
                </div>
            </main>
            <Keeping shelf/>
            <footer class="home-foot">
                <p><b>"For teachers"</b><a href="embedding/">"Put any lesson into your own page"</a>", or "<a href="author/">"write one"</a>"."</p>
                <p><b>"For engineers"</b><a href="incidents/">"Incidents, played"</a>", and what would have helped. "<a href="trace/">"Open your own traces"</a>"."</p>
                <p><b>"Honest"</b>"Every number names its source. Every claim is checked while you watch."</p>
                <p>{match language::other() {
                    None => view! { <a href="./?lang=es" lang="es">"Español"</a> },
                    Some(_) => view! { <a href="./?lang=en" lang="en">"English"</a> },
                }}</p>
            </footer>
        </div>
    }
}

/// The first button: the lesson that was begun last in the course's order, or the first.
fn begin(shelf: Shelf) -> impl IntoView {
    let written = || chapters().iter().flat_map(|chapter| chapter.lessons).filter(|lesson| lesson.written());
    let begun = |lesson: &&Planned| {
        let record = shelf.lesson(lesson.slug);
        !record.completed && record.begun()
    };
    let open = |lesson: &&Planned| !shelf.lesson(lesson.slug).completed;
    let (word, lesson) = match (written().find(begun), written().find(open)) {
        (Some(lesson), _) => ("Go on", Some(lesson)),
        (None, Some(lesson)) => ("Start", Some(lesson)),
        (None, None) => ("Again", written().find(|lesson| lesson.slug == FIRST)),
    };
    lesson.map(|lesson| {
        let title = lower_first(lesson.title);
        view! { <a class="way first" href=address(lesson)>{format!("{word}: {title}")}</a> }
    })
}

/// The title within a sentence: "the message that never came", but "Raft elections".
fn lower_first(title: &str) -> String {
    match title.strip_prefix("The ") {
        Some(rest) => format!("the {rest}"),
        None => title.to_owned(),
    }
}

fn address(lesson: &Planned) -> String {
    format!("lesson/{}/", lesson.slug)
}

fn section(chapter: &'static Chapter, shelf: Shelf) -> impl IntoView {
    let heading = format!("chapter-{}", chapter.number);
    let written = chapter.lessons.iter().filter(|lesson| lesson.written());
    let coming = chapter.lessons.iter().filter(|lesson| !lesson.written());
    let coming: Vec<String> = coming.map(|lesson| short(lesson.title)).collect();
    view! {
        <section aria-labelledby=heading.clone()>
            <h2 id=heading.clone()><i>{chapter.number}</i>{chapter.title}</h2>
            <ul class="map-grid" role="list">
                {written.map(|lesson| view! { <li>{card(lesson, shelf)}</li> }).collect_view()}
            </ul>
            {(!coming.is_empty()).then(|| view! { <p class="coming">{format!("Still to come: {}.", coming.join(", "))}</p> })}
        </section>
    }
}

/// What a title says before its colon.
fn short(title: &str) -> String {
    title.split(':').next().unwrap_or(title).to_owned()
}

fn card(lesson: &'static Planned, shelf: Shelf) -> impl IntoView {
    view! {
        <a class="les" href=address(lesson)>
            {picture(lesson.slug).map(|picture| view! { <CastPicture picture/> })}
            <span class="les-title">{unbroken(lesson.title)}</span>
            <span class="les-topic">{unbroken(lesson.topic)}</span>
            <span class="les-meta">{move || standing(lesson, shelf)}</span>
        </a>
    }
}

/// A title whose hyphens do not end a line.
fn unbroken(title: &str) -> String {
    title.replace('-', "\u{2011}")
}

/// How long the lesson takes and how far the learner has come in it.
fn standing(lesson: &Planned, shelf: Shelf) -> View {
    let Planned { steps, minutes, .. } = *lesson;
    let record = shelf.lesson(lesson.slug);
    let (class, words, done) = if record.completed {
        ("done", "✓ done".to_owned(), u32::from(steps))
    } else if record.begun() {
        ("open", format!("step {} of {steps}", record.reached + 1), record.reached)
    } else {
        return format!("{minutes} min").into_view();
    };
    let bars = (0..steps.into()).map(|step| view! { <i class:done=step < done></i> }).collect_view();
    view! {
        {format!("{minutes} min · ")}<span class=class>{words}</span>
        <span class="les-steps" aria-hidden="true">{bars}</span>
    }
}
