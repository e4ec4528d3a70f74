//! Content that was saved on Windows. The test has a binary of its own, because a process mounts only one repository.

use std::{fs, io};

use faultline_course::content::{self, Repository};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

/// This checkout with byte order marks and CRLF, and with the hidden files that macOS leaves in a zip.
struct Converted;

impl Repository for Converted {
    fn read(&self, path: &str) -> io::Result<String> {
        Ok(format!("\u{feff}{}", fs::read_to_string(format!("{ROOT}/{path}"))?.replace('\n', "\r\n")))
    }

    fn list(&self, path: &str) -> io::Result<Vec<String>> {
        let names =
            fs::read_dir(format!("{ROOT}/{path}"))?.flatten().map(|it| it.file_name().display().to_string());
        Ok(names.flat_map(|name| [format!("._{name}"), name]).collect())
    }
}

#[test]
fn content_reads_the_same_with_windows_line_endings() {
    content::mount(&Converted);
    assert!(faultline_course::learning_paths().len() >= 3);
    assert!(content::interface_messages("es").unwrap().count() > 0);
    assert_eq!(content::translated_lesson("message-loss", "es").unwrap().unwrap().lang, "es");
    let guide = fs::read_to_string(format!("{ROOT}/docs/authoring.md")).unwrap();
    assert!(content::read_repository_file("docs/authoring.md") == guide);
}
