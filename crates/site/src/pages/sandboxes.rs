//! The index of all protocol sandboxes.

use faultline_catalog::{self as catalog, ProtocolInfo};
use faultline_course::sandbox::FEATURED;
use faultline_course::{Lesson, chapters, picture_file};
use faultline_i18n::msg;

use super::translated::{Messages, with_translations};
use super::{Page, escape, filter_html, inlines_html};

/// Lists the featured protocols, and then the others under the chapter that teaches each one. `playgrounds` has every
/// sandbox's default situation, in each of its languages.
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
    let featured = FEATURED.iter().filter_map(|slug| protocols.iter().find(|(info, _)| info.slug == *slug));
    let cards: String = featured.map(|(info, _)| card_html(text, info, playgrounds)).collect();
    html += &section_html(0, &text.html(msg!("Start here")), &cards);
    let groups = chapters().iter().map(|chapter| (Some(chapter.number), chapter.title));
    for (chapter, title) in groups.chain([(None, msg!("More protocols"))]) {
        let others = protocols.iter().filter(|(info, _)| !FEATURED.contains(&info.slug));
        let members = others.filter(|(_, lesson)| lesson.map(|lesson| lesson.chapter) == chapter);
        let cards: String = members.map(|(info, _)| card_html(text, info, playgrounds)).collect();
        if !cards.is_empty() {
            html += &section_html(chapter.unwrap_or(0), &text.html(title), &cards);
        }
    }
    html
}

/// Renders a group of cards in the color of a chapter, or of none if that is 0.
fn section_html(chapter: u8, title: &str, cards: &str) -> String {
    format!(
        "<section data-group data-chapter=\"{chapter}\"><h2>{title}</h2>\n<ul class=\"protocols\" role=\"list\">\n{cards}</ul></section>\n"
    )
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
        assert!(consensus.contains("sandbox/pbft/") && !consensus.contains("sandbox/swim/"));
        let first = html.split("<h2>").nth(1).unwrap();
        assert!(FEATURED.iter().all(|slug| first.contains(&format!("sandbox/{slug}/"))));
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
