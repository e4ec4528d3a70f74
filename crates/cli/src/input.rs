//! Reading what the user names: files, `-` for standard input, sizes bounded.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use miette::{IntoDiagnostic, Result, WrapErr, miette};

/// No input is larger: lessons and runs are small, and a mistaken path must not fill the memory.
const MAX: u64 = 16 * 1024 * 1024;

/// A log of a long run is larger than what people write.
const MAX_HISTORY: u64 = 64 * 1024 * 1024;

/// The text of a file, or of standard input for `-`.
pub fn read(path: &Path) -> Result<String> {
    let bytes = bytes(path, MAX)?.ok_or_else(|| miette!("{} is larger than 16 MiB", path.display()))?;
    String::from_utf8(bytes)
        .into_diagnostic()
        .wrap_err_with(|| format!("cannot read {} as text", path.display()))
}

/// Reads a recorded history without decoding it.
pub fn read_history(path: &Path) -> Result<Vec<u8>> {
    bytes(path, MAX_HISTORY)?.ok_or_else(|| {
        let message =
            "is larger than 64 MiB: take only the lines with :invoke, :ok, :fail and :info, or a shorter run";
        miette!("{} {message}", path.display())
    })
}

/// What a file, or standard input for `-`, holds; `None` if that is more than `most`.
fn bytes(path: &Path, most: u64) -> Result<Option<Vec<u8>>> {
    let mut bytes = vec![];
    let read = if path == Path::new("-") {
        io::stdin().lock().take(most + 1).read_to_end(&mut bytes)
    } else {
        let file =
            File::open(path).into_diagnostic().wrap_err_with(|| format!("cannot open {}", path.display()))?;
        file.take(most + 1).read_to_end(&mut bytes)
    };
    read.into_diagnostic().wrap_err_with(|| format!("cannot read {}", path.display()))?;
    Ok(Some(bytes).filter(|bytes| bytes.len() as u64 <= most))
}
