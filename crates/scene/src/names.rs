//! The names on the stage, for use in the text around it.

use faultline_model::{Cast, Member};
use faultline_sim::{Narration, NodeView, Timeline};

use crate::Casting;

/// A map from node ids, such as "C1", to the names that a [`Casting`] gives them, such as "Ana".
///
/// Names are for display only. Scripts, links and the API use ids.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Names(Vec<(String, String)>);

impl Names {
    /// Collects the names of `nodes`. Nodes that share a name are told apart by their ids: "Phone (C2)".
    pub fn new(casting: &Casting, nodes: &[NodeView]) -> Names {
        let name_of = |node: &NodeView| {
            let mut part = casting.part(node);
            part.remove_screen();
            part.name_for(&node.id)
        };
        let names: Vec<String> = nodes.iter().map(name_of).collect();
        let renamed =
            nodes.iter().map(|node| &node.id).zip(&names).filter(|(id, name)| id != name && !name.is_empty());
        let entry = |(id, name): (&String, &String)| {
            let is_shared = names.iter().filter(|other| *other == name).count() > 1;
            (id.clone(), if is_shared { format!("{name} ({id})") } else { name.clone() })
        };
        Names(renamed.map(entry).collect())
    }

    /// Returns a node's name, or its id if it has none.
    pub fn of<'a>(&'a self, id: &'a str) -> &'a str {
        self.0.iter().find(|(other, _)| other == id).map_or(id, |(_, name)| name)
    }

    /// Returns a copy of `cast` with these names.
    pub fn rename(&self, cast: &Cast) -> Cast {
        let rename = |mut member: Member| {
            member.name = self.of(&member.name).to_owned();
            member
        };
        cast.iter().map(|(_, member)| rename(member.clone())).collect()
    }

    /// Like [`Timeline::narrate`], but with these names.
    pub fn narrate(&self, timeline: &Timeline, event: u32) -> Option<Narration> {
        let world = timeline.world();
        let Some(system) = world.as_system().filter(|_| !self.0.is_empty()) else {
            return timeline.narrate(event);
        };
        Some(system.narrate_with(
            &self.rename(world.cast()),
            timeline.event(event)?,
            timeline.action_at(event),
        ))
    }

    /// Replaces the numbered ids in finished text, such as the reason for a verdict. Other ids, such as "A" and
    /// "page", stay, because they could be ordinary words.
    pub fn in_text(&self, text: &str) -> String {
        let is_separator = |c: char| !c.is_alphanumeric() && c != '-';
        let replace = |piece| {
            let word = str::trim_end_matches(piece, |c: char| !c.is_alphanumeric());
            let name = if word.ends_with(|c: char| c.is_ascii_digit()) { self.of(word) } else { word };
            [name, &piece[word.len()..]]
        };
        text.split_inclusive(is_separator).flat_map(replace).collect()
    }

    /// Like [`Names::in_text`], for a sentence about an event, whose first word is never ambiguous: "A crashes."
    pub fn in_narration(&self, sentence: &str) -> String {
        let (subject, rest) = sentence.split_at(sentence.find(' ').unwrap_or(0));
        [self.of(subject), &self.in_text(rest)].concat()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replaces_only_whole_numbered_ids() {
        let pairs = [("C1", "Ana"), ("db-1", "East"), ("A", "Worker A")];
        let names = Names(pairs.map(|(id, name)| (id.to_owned(), name.to_owned())).to_vec());
        assert_eq!(names.in_text("A read by C10 missed C1’s write"), "A read by C10 missed Ana’s write");
        assert_eq!(names.in_text("cut C1->db-1"), "cut Ana->East");
        assert_eq!(names.in_narration("A receives “A1” from C1."), "Worker A receives “A1” from Ana.");
        assert_eq!((names.of("A"), names.of("B")), ("Worker A", "B"));
    }
}
