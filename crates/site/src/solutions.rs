//! Searches the lessons' open tasks in advance, so that a browser only has to look up hints and dead ends.

use std::hash::{DefaultHasher, Hasher};

use faultline_course::Lesson;
use faultline_player::task::solve;

use crate::pages::{DataFile, data_file};

/// Returns a file of solutions for a lesson, and the lesson's own files, which now refer to it. `versions` has the
/// lesson in each language. Returns no files if it has no open task.
pub fn files(versions: Vec<Lesson>) -> Vec<DataFile> {
    // Translations don't affect a run, so they share the file.
    let original = versions.iter().find(|lesson| lesson.lang.is_empty());
    let Some(bytes) = original.map(solve).filter(|bytes| !bytes.is_empty()) else { return vec![] };
    let mut hasher = DefaultHasher::new();
    hasher.write(&bytes);
    let name = format!("solutions-{:016x}.bin", hasher.finish());
    let refer = |lesson| data_file(&Lesson { solutions: name.clone(), ..lesson });
    versions.into_iter().map(refer).chain([(name.clone(), bytes)]).collect()
}

#[cfg(test)]
mod tests {
    use faultline_course::content;

    use super::*;

    #[test]
    fn every_language_refers_to_the_solutions_of_the_original() {
        let original = content::lesson("charge-her-twice").unwrap().unwrap();
        let translation = Lesson { lang: "es".to_owned(), steps: vec![], ..original.clone() };
        let files = files(vec![translation, original.clone()]);
        let [spanish, english, (name, bytes)] = &files[..] else { panic!("{} files", files.len()) };
        assert_eq!((&*spanish.0, &*english.0, bytes), ("lesson.es.json", "lesson.json", &solve(&original)));
        for (_, json) in [spanish, english] {
            assert_eq!(&serde_json::from_slice::<Lesson>(json).unwrap().solutions, name);
        }
    }
}
