//! Generates `author/format.json`, from which the lesson editor takes its completions.

use faultline_course::authoring::{Entry, Format};
use faultline_course::content;

/// Returns the file's content.
pub(super) fn json() -> String {
    let reference = content::read_repository_file("docs/protocols.md");
    let protocols = faultline_catalog::protocols().iter();
    let messages = protocols.map(|protocol| (protocol.slug.to_owned(), messages(&reference, protocol.slug)));
    serde_json::to_string(&Format::new(messages.collect())).expect("the format has only string keys")
}

/// Returns a protocol's messages. Doc comments don't exist at run time, so they come from the generated `reference`.
fn messages(reference: &str, slug: &str) -> Vec<Entry> {
    let section = reference.split("\n## ").find(|section| section.lines().next() == Some(slug));
    let rows =
        section.unwrap_or_default().lines().skip_while(|line| !line.starts_with("| Message |")).skip(2);
    rows.map_while(|row| {
        let (name, rest) = row.strip_prefix("| `")?.split_once("` | ")?;
        let (_payload, description) = rest.strip_suffix(" |")?.split_once(" | ")?;
        Some(Entry::new(name, "", description.replace("\\|", "|")))
    })
    .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_protocol_in_the_reference_has_its_own_messages() {
        let Format { messages, .. } = serde_json::from_str(&json()).unwrap();
        let reference = content::read_repository_file("docs/protocols.md");
        for (slug, messages) in &messages {
            assert_eq!(!messages.is_empty(), reference.contains(&format!("\n## {slug}\n")), "{slug}");
        }
        let has_prepare = |slug: &str| messages[slug].iter().any(|message| message.name == "Prepare");
        assert!(has_prepare("paxos") && !has_prepare("raft"));
    }
}
