//! Memory usage of the current process.

/// Returns the resident set size in MiB. On systems other than Linux, macOS, Windows and FreeBSD, it's always 0.
pub fn resident_mib() -> u64 {
    memory_stats::memory_stats().map_or(0, |usage| usage.physical_mem as u64 >> 20)
}
