//! A minimal HTTP server that behaves like a static host: a directory serves its `index.html`, a directory
//! URL without a trailing slash is redirected, and anything else that isn't a file gets `404.html`.

use std::fs;
use std::io::{BufRead, BufReader, Result, Write};
use std::net::TcpStream;
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use super::status::Status;

/// A directory served under a base path.
pub struct Site {
    pub root: PathBuf,
    /// The base path, which starts and ends with a slash.
    pub base: String,
    /// The state of the build, unless the directory is served as it is.
    pub status: Option<Arc<Status>>,
}

#[derive(Debug, PartialEq, Eq)]
enum Response {
    File(PathBuf),
    Redirect(String),
    NotFound,
}

const IDLE_TIMEOUT: Duration = Duration::from_secs(30);

impl Site {
    /// Serves requests on one connection until the client closes it. Fails on I/O errors and idle timeouts.
    pub fn serve_connection(&self, stream: TcpStream) -> Result<()> {
        stream.set_read_timeout(Some(IDLE_TIMEOUT))?;
        stream.set_nodelay(true)?;
        let mut writer = stream.try_clone()?;
        let mut reader = BufReader::new(stream);
        loop {
            let mut request_line = String::new();
            if reader.read_line(&mut request_line)? == 0 {
                return Ok(());
            }
            // Request headers are ignored.
            let mut header = String::new();
            while reader.read_line(&mut header)? > 2 {
                header.clear();
            }
            let mut parts = request_line.split_whitespace();
            let (Some(method), Some(target)) = (parts.next(), parts.next()) else {
                return Ok(());
            };
            match method {
                "GET" | "HEAD" => self.respond(&mut writer, target, method == "GET")?,
                _ => {
                    return send(&mut writer, "405 Method Not Allowed", "text/plain", "", b"", true);
                }
            }
        }
    }

    fn respond(&self, writer: &mut impl Write, target: &str, with_body: bool) -> Result<()> {
        let status = self.status.as_deref().map(Status::snapshot);
        match (&status, target.split('?').next()) {
            (Some(status), Some("/.live/status")) => {
                return send(
                    writer,
                    "200 OK",
                    "application/json",
                    "",
                    &serde_json::to_vec(status)?,
                    with_body,
                );
            }
            (Some(_), Some("/.live/live.js")) => {
                return send(writer, "200 OK", "text/javascript", "", include_bytes!("live.js"), with_body);
            }
            (Some(status), _) if status.build.is_none() => {
                let log = status.log.replace('&', "&amp;").replace('<', "&lt;");
                let page = include_str!("waiting.html").replace("{log}", &log);
                return send(writer, "503 Service Unavailable", "text/html", "", page.as_bytes(), with_body);
            }
            _ => {}
        }
        match self.resolve(target) {
            Response::File(path) => {
                let mut body = fs::read(&path)?;
                if let Some(build) = status.and_then(|it| it.build).filter(|_| path.ends_with("index.html")) {
                    write!(body, "<script type=\"module\" src=\"/.live/live.js?build={build}\"></script>")?;
                }
                send(writer, "200 OK", mime(&path), "", &body, with_body)
            }
            Response::Redirect(to) => {
                let location = format!("Location: {to}\r\n");
                send(writer, "301 Moved Permanently", "text/plain", &location, b"", with_body)
            }
            Response::NotFound => {
                let body = fs::read(self.root.join("404.html")).unwrap_or_default();
                send(writer, "404 Not Found", "text/html; charset=utf-8", "", &body, with_body)
            }
        }
    }

    fn resolve(&self, target: &str) -> Response {
        let (path, query) = target.split_once('?').map_or((target, ""), |(path, query)| (path, query));
        if path == self.base.trim_end_matches('/') && !path.is_empty() {
            return Response::Redirect(with_query(&self.base, query));
        }
        let Some(subpath) = path.strip_prefix(&self.base).and_then(percent_decode) else {
            return Response::NotFound;
        };
        let relative = Path::new(&subpath);
        if !relative.components().all(|part| matches!(part, Component::Normal(_))) {
            return Response::NotFound;
        }
        let file = self.root.join(relative);
        if file.is_dir() {
            if !subpath.is_empty() && !subpath.ends_with('/') {
                return Response::Redirect(with_query(&format!("{path}/"), query));
            }
            let index = file.join("index.html");
            return if index.is_file() { Response::File(index) } else { Response::NotFound };
        }
        if file.is_file() && !subpath.ends_with('/') { Response::File(file) } else { Response::NotFound }
    }
}

fn with_query(path: &str, query: &str) -> String {
    if query.is_empty() { path.to_owned() } else { format!("{path}?{query}") }
}

/// Writes a response. Caching is disabled so that a reload shows the latest build. Any origin is allowed, as
/// on most static hosts, so that the app can load inside a sandboxed iframe.
fn send(
    stream: &mut impl Write,
    status: &str,
    content_type: &str,
    extra_headers: &str,
    body: &[u8],
    with_body: bool,
) -> Result<()> {
    let head = format!(
        "HTTP/1.1 {status}\r\nContent-Type: {content_type}\r\nContent-Length: {}\r\nCache-Control: no-store\r\n\
        Access-Control-Allow-Origin: *\r\nX-Content-Type-Options: nosniff\r\n{extra_headers}\r\n",
        body.len()
    );
    let mut message = head.into_bytes();
    if with_body {
        message.extend_from_slice(body);
    }
    stream.write_all(&message)
}

fn mime(path: &Path) -> &'static str {
    match path.extension().and_then(|extension| extension.to_str()).unwrap_or_default() {
        "html" => "text/html; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "js" | "mjs" => "text/javascript; charset=utf-8",
        "json" => "application/json",
        "wasm" => "application/wasm",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "ico" => "image/x-icon",
        "woff2" => "font/woff2",
        "webmanifest" => "application/manifest+json",
        "txt" | "md" => "text/plain; charset=utf-8",
        "xml" => "application/xml",
        "zip" => "application/zip",
        _ => "application/octet-stream",
    }
}

/// Percent-decodes a path. Returns `None` if an escape is malformed or the result is not UTF-8.
fn percent_decode(text: &str) -> Option<String> {
    let mut bytes = Vec::with_capacity(text.len());
    let mut rest = text.as_bytes();
    while let Some((&first, after)) = rest.split_first() {
        rest = after;
        if first == b'%' {
            let digits = std::str::from_utf8(after.get(..2)?).ok()?;
            bytes.push(u8::from_str_radix(digits, 16).ok()?);
            rest = &after[2..];
        } else {
            bytes.push(first);
        }
    }
    String::from_utf8(bytes).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers_with_the_builds_output_until_there_is_a_site() -> Result<()> {
        let (dir, status) = (tempfile::tempdir()?, Arc::new(Status::default()));
        fs::write(dir.path().join("index.html"), "the site")?;
        let site = Site { root: dir.path().to_owned(), base: "/".to_owned(), status: Some(status.clone()) };
        let get = |target: &str| {
            let mut response = vec![];
            site.respond(&mut response, target, true)
                .map(|()| String::from_utf8_lossy(&response).into_owned())
        };
        let build = |argument: &str| {
            let mut command = crate::shell::cargo();
            command.arg(argument);
            status.run(command)
        };
        assert!(
            get("/lesson/paxos/")?.contains("Building Faultline") && get("/")?.starts_with("HTTP/1.1 503")
        );
        assert!(!build("--<mistake") && get("/")?.contains("--&lt;mistake"));

        assert!(build("--version") && get("/.live/status")?.contains(r#""failed":false"#));
        let page = get("/")?;
        assert!(page.starts_with("HTTP/1.1 200") && page.contains("the site<script"));
        assert!(!build("--mistake") && get("/.live/status")?.contains(r#""failed":true"#));
        assert_eq!(get("/")?, page);
        assert!(build("--version") && get("/")? != page);
        Ok(())
    }

    #[test]
    fn resolves_paths_like_a_static_host() {
        let root = std::env::temp_dir().join(format!("faultline-http-{}", std::process::id()));
        fs::create_dir_all(root.join("lesson/a b")).unwrap();
        fs::write(root.join("index.html"), "home").unwrap();
        fs::write(root.join("lesson/a b/index.html"), "lesson").unwrap();
        let site = Site { root: root.clone(), base: "/f/".to_owned(), status: None };

        assert_eq!(site.resolve("/f/"), Response::File(root.join("index.html")));
        assert_eq!(site.resolve("/f"), Response::Redirect("/f/".to_owned()));
        assert_eq!(
            site.resolve("/f/lesson/a%20b/?seed=1"),
            Response::File(root.join("lesson/a b/index.html"))
        );
        assert_eq!(
            site.resolve("/f/lesson/a%20b?seed=1"),
            Response::Redirect("/f/lesson/a%20b/?seed=1".to_owned())
        );
        for missing in ["/", "/f/lesson/", "/f/index.html/", "/f/none", "/f/%ff", "/f/%zz"] {
            assert_eq!(site.resolve(missing), Response::NotFound, "{missing}");
        }
        for outside in ["/f/../Cargo.toml", "/f/%2e%2e/Cargo.toml", "/f//etc/passwd"] {
            assert_eq!(site.resolve(outside), Response::NotFound, "{outside}");
        }
        fs::remove_dir_all(root).unwrap();
    }
}
