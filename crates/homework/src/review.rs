//! The link that opens a student's answer to a puzzle for their teacher.

use crate::{Answer, Hints, Item, StudentId};

/// One student's answer to one puzzle. It has no mark, because the page that shows it replays it again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Review {
    /// The student whose variant the answer must solve.
    pub student: StudentId,
    /// The puzzle.
    pub item: Item,
    /// The untrusted moves.
    pub answer: Answer,
}

impl Review {
    /// Returns the link, relative to the site's root. Everything is in its fragment, which browsers don't send to
    /// the server.
    pub fn to_link(&self) -> String {
        let Review { student, item, answer } = self;
        let mut fragment = form_urlencoded::Serializer::new(String::new());
        fragment.append_pair("student", student.as_str()).append_pair("item", &item.to_string());
        fragment.append_pair("language", &answer.language);
        fragment.extend_pairs(answer.moves.iter().map(|key| ("move", key)));
        fragment.extend_pairs(answer.variant.map(|tag| ("variant", tag.to_string())));
        fragment.extend_pairs((answer.hints == Hints::Off).then_some(("hints", "off")));
        format!("homework/grade/#{}", fragment.finish())
    }

    /// Decodes a whole link or only its fragment, with the `#`. Returns `None` if it isn't a review.
    pub fn from_link(link: &str) -> Option<Review> {
        let pairs = form_urlencoded::parse(link.split_once('#')?.1.as_bytes());
        let values = |name: &'static str| {
            pairs.filter(move |(key, _)| key == name).map(|(_, value)| value.into_owned())
        };
        let answer = Answer {
            moves: values("move").collect(),
            language: values("language").next()?,
            variant: values("variant").next().and_then(|tag| tag.parse().ok()),
            hints: if values("hints").any(|value| value == "off") { Hints::Off } else { Hints::On },
            ..Answer::default()
        };
        let (student, item) = (values("student").next()?.parse().ok()?, values("item").next()?.parse().ok()?);
        Some(Review { student, item, answer })
    }
}
