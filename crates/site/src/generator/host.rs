//! Calls to `host.mjs`. They are plain imports, because running wasm-bindgen on this module would slow every build.

#![allow(unsafe_code)]

use std::io;

use faultline_course::content::Repository;

/// Calls one of the host's `functions`. Returns its reply, or the message of the error that it threw.
#[cfg(target_family = "wasm")]
fn call(function: &str, argument: &str, data: &[u8]) -> io::Result<Vec<u8>> {
    #[link(wasm_import_module = "host")]
    unsafe extern "C" {
        /// Makes a call, and returns the length of the reply in bytes.
        fn request(header: *const u8, header_len: usize, data: *const u8, data_len: usize) -> usize;
        /// Copies the last reply to `buffer`, and returns `false` if it's an error message.
        fn take_reply(buffer: *mut u8) -> bool;
    }
    let header = format!("{function} {argument}");
    // SAFETY: The host only reads the two slices, and only during the call.
    let mut reply = vec![0; unsafe { request(header.as_ptr(), header.len(), data.as_ptr(), data.len()) }];
    // SAFETY: The host writes as many bytes as it has just announced.
    let succeeded = unsafe { take_reply(reply.as_mut_ptr()) };
    if succeeded {
        return Ok(reply);
    }
    let message = String::from_utf8_lossy(&reply);
    let kind = if message.contains("ENOENT") { io::ErrorKind::NotFound } else { io::ErrorKind::Other };
    Err(io::Error::new(kind, message))
}

#[cfg(not(target_family = "wasm"))]
fn call(_function: &str, _argument: &str, _data: &[u8]) -> io::Result<Vec<u8>> {
    Err(io::ErrorKind::Unsupported.into())
}

fn call_for_text(function: &str, argument: &str) -> io::Result<String> {
    String::from_utf8(call(function, argument, &[])?).map_err(io::Error::other)
}

/// Takes a job from the queue that all threads share. A job has one argument per line.
pub fn next_job() -> Option<String> {
    call_for_text("nextJob", "").ok().filter(|job| !job.is_empty())
}

/// Reads a file.
pub fn read(path: &str) -> io::Result<Vec<u8>> {
    call("read", path, &[])
}

/// Writes a file, creating its directory if necessary. An error ends the process.
pub fn write(path: &str, content: &[u8]) {
    if let Err(error) = call("write", path, content) {
        fail(&error.to_string());
    }
}

/// Prints an error and ends the process.
pub fn fail(message: &str) {
    _ = call("fail", message, &[]);
}

/// The files in the host's working directory.
pub struct Files;

impl Repository for Files {
    fn read(&self, path: &str) -> io::Result<String> {
        call_for_text("read", path)
    }

    fn list(&self, path: &str) -> io::Result<Vec<String>> {
        Ok(call_for_text("list", path)?.lines().map(str::to_owned).collect())
    }
}
