//! Size-limited reading of input files. The path `-` means standard input.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use faultline_course::content;
use faultline_model::text::normalize;
use miette::{IntoDiagnostic, Result, WrapErr, miette};

/// The size limit for lessons, scripts and runs. It keeps a mistyped path from exhausting memory.
const MAX_INPUT_BYTES: u64 = 16 * 1024 * 1024;

/// The size limit for recorded histories, which can be much larger than handwritten files.
const MAX_HISTORY_BYTES: u64 = 64 * 1024 * 1024;

/// Reads a UTF-8 text file, or standard input if `path` is `-`. The result has Unix line endings and no byte order mark.
pub fn read(path: &Path) -> Result<String> {
    let bytes = read_limited(path, MAX_INPUT_BYTES)?
        .ok_or_else(|| miette!("{} is larger than 16 MiB", path.display()))?;
    str::from_utf8(&bytes)
        .map(normalize)
        .into_diagnostic()
        .wrap_err_with(|| format!("cannot read {} as text", path.display()))
}

/// Returns the file to rewrite for a lesson or a puzzle. Fails for a built-in one outside a checkout.
pub fn editable_lesson(slug_or_path: &str) -> Result<PathBuf> {
    let mut files = [content::files(), content::puzzle_files()].into_iter().flatten().flatten();
    let Some(file) = files.find(|file| file.slug() == slug_or_path) else { return Ok(slug_or_path.into()) };
    file.location().into_diagnostic().wrap_err_with(|| format!("cannot change the built-in {}", file.path))
}

/// Reads a recorded history without decoding it.
pub fn read_history(path: &Path) -> Result<Vec<u8>> {
    read_limited(path, MAX_HISTORY_BYTES)?.ok_or_else(|| {
        let message =
            "is larger than 64 MiB; keep only the :invoke, :ok, :fail and :info lines, or use a shorter run";
        miette!("{} {message}", path.display())
    })
}

/// Reads a file or standard input. Returns `None` if it's larger than `max_bytes`.
pub fn read_limited(path: &Path, max_bytes: u64) -> Result<Option<Vec<u8>>> {
    let mut bytes = vec![];
    let result = if path == Path::new("-") {
        io::stdin().lock().take(max_bytes + 1).read_to_end(&mut bytes)
    } else {
        let file =
            File::open(path).into_diagnostic().wrap_err_with(|| format!("cannot open {}", path.display()))?;
        file.take(max_bytes + 1).read_to_end(&mut bytes)
    };
    result.into_diagnostic().wrap_err_with(|| format!("cannot read {}", path.display()))?;
    Ok(Some(bytes).filter(|bytes| bytes.len() as u64 <= max_bytes))
}
