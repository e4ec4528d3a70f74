//! Compares the grader's version of each item with those in the teacher's link and in the students' files.

use std::collections::BTreeSet;

use faultline_i18n::tr;

use super::Gradebook;
use crate::{Assignment, Build, Fingerprint, Fingerprints, Item, ItemSource, Mark, Outcome, Submission};

impl Gradebook {
    /// Returns the items whose fingerprints are still needed, including those that failed to load: each one in English,
    /// and in the language of every answer.
    pub fn missing_fingerprints(&self) -> Vec<ItemSource> {
        let Some(assignment) = self.assignment() else { return vec![] };
        let mut sources = BTreeSet::new();
        for item in assignment.items() {
            let answers = self.submissions().filter_map(|(_, file)| file.answers.get(item));
            let languages = answers.map(|answer| answer.language.as_str()).chain([""]);
            sources.extend(languages.map(|language| assignment.source(item, language)));
        }
        sources.into_iter().filter(|source| self.fingerprint(source).is_none()).collect()
    }

    /// Records the results for [`Gradebook::missing_fingerprints`].
    pub fn record_fingerprints(&mut self, fingerprints: Fingerprints) {
        self.fingerprints.extend(fingerprints);
    }

    /// Returns `true` if an item is known to have changed since `assignment` was made.
    pub fn has_changed(&self, item: &Item, assignment: &Assignment) -> bool {
        assignment.has_changed(item, &self.fingerprints)
    }

    /// Describes this build, whose name is `name`, for a student's file. It has the fingerprints that are known so far.
    pub fn build_for(&self, name: &str, file: &Submission) -> Build {
        let known = file.answers.iter().filter_map(|(item, answer)| {
            Some((item.clone(), self.fingerprint(&file.assignment.source(item, &answer.language))?))
        });
        Build::new(name, known)
    }

    /// Returns a warning if the teacher's link doesn't vouch for this build's grades, with what to do about it.
    pub fn version_warning(&self) -> Option<String> {
        let given = self.given.as_ref()?;
        if given.build().is_unknown() {
            return Some(tr!("This link doesn’t record a version of Faultline, so the items may have changed since it was made.").to_owned());
        }
        given.items().iter().any(|item| self.has_changed(item, given)).then(|| {
            tr!(
                "Some items have changed since this link was made, so they aren’t graded. Grade with Faultline {version}, or open the link in the assignment editor to get one for this version.",
                version = given.build().name
            )
        })
    }

    /// Returns the mark that everyone gets for an item unless it's known to be as the teacher's link recorded it. An
    /// assignment that comes from the files has no say, or a student could keep their work from being graded.
    pub(super) fn withheld_mark(&self, item: &Item) -> Option<Mark> {
        let given = self.given.as_ref()?;
        let (expected, version) = (given.build().fingerprint(item)?, &given.build().name);
        match self.fingerprints.get(&given.source(item, "")) {
            Some(Ok(actual)) if *actual == expected => None,
            Some(Ok(_)) => Some(Mark::new(
                Outcome::NotGraded,
                tr!("Not graded, because it has changed since the link was made with Faultline {version}."),
            )),
            Some(Err(reason)) => Some(Mark::ungraded(reason)),
            None => Some(Mark::new(Outcome::Ungraded, tr!("Not graded yet."))),
        }
    }

    /// Returns a note if a file says that its answer is to another version of the item than the one that grades it.
    pub(super) fn describe_other_version(
        &self,
        file: &Submission,
        item: &Item,
        assignment: &Assignment,
    ) -> Option<String> {
        let answer = file.answers.get(item).filter(|_| self.withheld_mark(item).is_none())?;
        let is_other = |(build, language): &(&Build, &str)| {
            build.differs(&assignment.source(item, language), &self.fingerprints)
        };
        let claims = [(&file.build, answer.language.as_str()), (file.assignment.build(), "")];
        if let Some((build, _)) = claims.into_iter().find(is_other) {
            return Some(tr!(
                "The file says that it was made for another version of this item, in Faultline {version}. It was graded against this one.",
                version = build.name
            ));
        }
        let is_recorded = |it: &Assignment| it.build().fingerprint(item).is_some();
        (is_recorded(assignment) && !is_recorded(&file.assignment))
            .then(|| tr!("The file doesn’t say which version of this item it was made for.").to_owned())
    }

    fn fingerprint(&self, source: &ItemSource) -> Option<Fingerprint> {
        self.fingerprints.get(source)?.as_ref().ok().copied()
    }
}
