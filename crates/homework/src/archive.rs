//! Reading the zip of submissions that a learning management system (LMS) exports.
//!
//! Nothing is written to disk, so an entry's path is only a label.

use faultline_i18n::tr;
use rawzip::{CompressionMethod, ZipArchive, ZipFileHeaderRecord, ZipSliceArchive};

use crate::{Submission, SubmissionError};

/// The maximum size of a zip, and of everything that is unpacked from it.
pub(crate) const MAX_BYTES: usize = 256 << 20;
/// The maximum number of entries, including folders.
const MAX_ENTRIES: usize = 10_000;
/// The length to which an entry's path is cut.
const MAX_PATH_CHARS: usize = 300;

/// Returns `true` if `name` is that of a zip. The content can't tell, because Word documents are zips too.
pub(crate) fn is_zip(name: &str) -> bool {
    name.to_ascii_lowercase().ends_with(".zip")
}

/// Calls `on_file` with the path of each file in an untrusted zip, and its text or the reason that it can't be read.
///
/// # Errors
///
/// Fails if the zip as a whole is unusable, possibly after some files have been reported. All reasons are clauses.
pub(crate) fn unpack(
    zip: &[u8],
    mut on_file: impl FnMut(&str, Result<String, String>),
) -> Result<(), String> {
    let damaged = |_| tr!("the zip is damaged or cut off").to_owned();
    let archive = ZipArchive::from_slice(zip).map_err(damaged)?;
    if archive.entries().take(MAX_ENTRIES + 1).take_while(Result::is_ok).count() > MAX_ENTRIES {
        return Err(tr!("the zip has more than {max} entries", max = MAX_ENTRIES));
    }
    let (mut budget, mut is_empty) = (MAX_BYTES as u64, true);
    for record in archive.entries() {
        let record = record.map_err(damaged)?;
        let path = String::from_utf8_lossy(record.file_path().as_bytes());
        if !record.is_dir() && !is_os_metadata(&path) {
            let text = match is_zip(&path) {
                true => Err(tr!("it’s a zip inside a zip, so unpack it and add its files").to_owned()),
                false => read(&archive, &record, &mut budget),
            };
            on_file(&path.chars().take(MAX_PATH_CHARS).collect::<String>(), text);
            is_empty = false;
        }
    }
    if is_empty { Err(SubmissionError::Empty.to_string()) } else { Ok(()) }
}

/// Returns `true` for the metadata that macOS and Windows add to folders.
fn is_os_metadata(path: &str) -> bool {
    path.split(['/', '\\']).any(|part| matches!(part, "__MACOSX" | ".DS_Store" | "Thumbs.db"))
}

/// Unpacks one file, and deducts the work from `budget`, which is in bytes.
fn read(
    archive: &ZipSliceArchive<&[u8]>,
    record: &ZipFileHeaderRecord,
    budget: &mut u64,
) -> Result<String, String> {
    let damaged = || tr!("its copy in the zip is damaged").to_owned();
    if record.flags().is_encrypted() {
        return Err(tr!("it’s protected by a password").to_owned());
    }
    // Entries can share their compressed data, so the zip's own size doesn't bound the total.
    let cost = record.uncompressed_size_hint().max(record.compressed_size_hint());
    if cost > Submission::MAX_BYTES as u64 {
        return Err(SubmissionError::TooLarge.to_string());
    }
    *budget = budget.checked_sub(cost).ok_or(tr!("the zip is too large to unpack completely"))?;
    let entry = archive.get_entry(record.wayfinder()).map_err(|_| damaged())?;
    let bytes = match record.compression_method() {
        CompressionMethod::STORE => entry.data().to_vec(),
        // The limit stops a bomb that understates its size.
        CompressionMethod::DEFLATE => {
            miniz_oxide::inflate::decompress_to_vec_with_limit(entry.data(), cost as usize)
                .map_err(|_| damaged())?
        }
        _ => return Err(tr!("it’s compressed with an unsupported method").to_owned()),
    };
    if rawzip::crc32(&bytes) != record.crc32() {
        return Err(damaged());
    }
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}
