//! The index of all protocol sandboxes.

use std::fmt::Write as _;

use faultline_catalog::{self as catalog, ProtocolInfo};
use faultline_course::{Lesson, chapters, picture_file};
use faultline_i18n::msg;

use super::translated::{Messages, with_translations};
use super::{Page, escape, filter_html, inlines_html};

/// Lists the protocols under the chapter of the lesson that teaches each one. `playgrounds` has every
/// protocol's playground, in each of its languages.
pub(super) fn page(lessons: &[Lesson], playgrounds: &[Lesson]) -> Page {
    let describe = |entry: &catalog::Entry| {
        let info = catalog::describe(entry.slug).expect("the slug comes from the catalog");
        (info, first_lesson(entry.slug, lessons))
    };
    let protocols: Vec<_> = catalog::protocols().iter().map(describe).collect();
    Page {
        path: "sandbox/".to_owned(),
        title: "Sandbox · Faultline".to_owned(),
        description: "Run Raft, Paxos, gossip and other real protocols in your browser, and inject faults."
            .to_owned(),
        html: with_translations(msg!("Sandbox"), |text| body_html(text, &protocols, playgrounds)),
        protocol: None,
        data: vec![],
    }
}

fn body_html(
    text: &Messages,
    protocols: &[(ProtocolInfo, Option<&Lesson>)],
    playgrounds: &[Lesson],
) -> String {
    let lead = text
        .html(msg!("Run any of these {count} protocols, change its settings and break it however you like."));
    let mut html = format!(
        "<h1>{}</h1>\n<p class=\"lead\">{}</p>\n{}",
        text.html(msg!("Sandbox")),
        lead.replace("{count}", &protocols.len().to_string()),
        filter_html(text, msg!("Filter protocols")),
    );
    let groups = chapters().iter().map(|chapter| (Some(chapter.number), chapter.title));
    for (chapter, title) in groups.chain([(None, msg!("More protocols"))]) {
        let members = protocols.iter().filter(|(_, lesson)| lesson.map(|lesson| lesson.chapter) == chapter);
        let cards: String = members.map(|(info, _)| card_html(text, info, playgrounds)).collect();
        if !cards.is_empty() {
            let _ = writeln!(
                html,
                "<section data-group data-chapter=\"{}\"><h2>{}</h2>\n<ul class=\"protocols\" role=\"list\">\n{cards}</ul></section>",
                chapter.unwrap_or(0),
                text.html(title)
            );
        }
    }
    html
}

/// Returns the first lesson about a protocol, or else the first one that uses it at all.
fn first_lesson<'l>(protocol: &str, lessons: &'l [Lesson]) -> Option<&'l Lesson> {
    let about = lessons.iter().find(|lesson| lesson.protocol == protocol);
    about.or_else(|| {
        lessons.iter().find(|lesson| lesson.protocols(faultline_course::LessonPart::All).contains(&protocol))
    })
}

fn card_html(text: &Messages, info: &ProtocolInfo, playgrounds: &[Lesson]) -> String {
    let find = |language: &str| playgrounds.iter().find(|it| it.protocol == info.slug && it.lang == language);
    let (slug, mut picture, mut dare) = (escape(info.slug), String::new(), String::new());
    if let Some(playground) = find(&text.language).or_else(|| find("")) {
        let (file, language) = (escape(&picture_file(&playground.lang)), escape(&playground.lang));
        picture = format!("<lazy-picture src=\"sandbox/{slug}/{file}\" aria-hidden=\"true\"></lazy-picture>");
        if let Some(goal) = playground.steps.first().and_then(|step| step.goals.first()) {
            dare = format!(
                " <span class=\"protocol-dare\"><small>{}</small> <span lang=\"{}\">{}</span></span>",
                text.html(msg!("Dare")),
                if language.is_empty() { "en" } else { &language },
                inlines_html(&goal.text)
            );
        }
    }
    format!(
        "<li data-item><a class=\"link-card\" href=\"sandbox/{slug}/\">{picture}<b>{}</b> <span>{}</span>{dare}</a></li>\n",
        text.html(info.name),
        text.html(info.claim)
    )
}

#[cfg(test)]
mod tests {
    use faultline_course::content;

    use super::*;
    use crate::pages::translated::split;

    #[test]
    fn lists_every_protocol_once_under_its_chapter() {
        let html = page(&content::lessons().unwrap(), &[]).html;
        let (html, spanish) = split(&html);
        assert!(spanish.contains("<h2>Consenso</h2>") && spanish.contains("<b>Enlace no fiable</b>"));
        for protocol in catalog::protocols() {
            let link = format!("href=\"sandbox/{}/\"", protocol.slug);
            assert_eq!(html.matches(&link).count(), 1, "{}", protocol.slug);
        }
        let consensus = html.split("<h2>").find(|section| section.starts_with("Consensus")).unwrap();
        assert!(consensus.contains("sandbox/raft/") && !consensus.contains("sandbox/gossip/"));
    }

    #[test]
    fn a_card_shows_the_picture_and_the_first_dare() {
        let playground = content::lesson("raft-playground").unwrap().unwrap();
        let dare = inlines_html(&playground.steps[0].goals[0].text);
        let html = page(&[], &[playground]).html;
        let (english, spanish) = split(&html);
        assert!(english.contains("src=\"sandbox/raft/picture.svg\"") && english.contains(&dare));
        assert!(
            spanish.contains(&format!("<span lang=\"en\">{dare}")),
            "an untranslated dare is marked as English"
        );
    }
}
