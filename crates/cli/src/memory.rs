//! Memory usage of the current process.

/// Returns the resident set size in MiB, or 0 on systems without `/proc`, where memory limits have no effect.
pub fn resident_mib() -> u64 {
    // The second field counts resident pages. This assumes 4 KiB pages and underestimates if they are larger.
    let statm = std::fs::read_to_string("/proc/self/statm").unwrap_or_default();
    let pages: u64 = statm.split_whitespace().nth(1).and_then(|pages| pages.parse().ok()).unwrap_or(0);
    pages / 256
}
