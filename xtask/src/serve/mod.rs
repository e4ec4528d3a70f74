//! `cargo xtask serve`: builds the site and serves `dist/`. Saving a source file rebuilds the site and reloads any open
//! pages.

mod http;
mod watch;

use std::net::TcpListener;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use anyhow::{Context, Result, ensure};

use crate::shell::root;
use crate::web;

/// The arguments of `cargo xtask serve`.
#[derive(clap::Args)]
pub struct Args {
    /// The port to listen on, at 127.0.0.1
    #[arg(long, default_value_t = 8080)]
    port: u16,
    /// Make a production build, which is slower to compile and faster to run
    #[arg(long)]
    release: bool,
    /// Serve the current contents of dist/ without building or watching for changes
    #[arg(long, conflicts_with = "release")]
    no_build: bool,
    /// The base path to serve the site under
    #[arg(long, default_value = "/", value_name = "PATH")]
    base: String,
}

/// Builds the site, unless `--no-build` is given, and serves it until interrupted.
pub fn run(args: &Args) -> Result<()> {
    ensure!(
        args.base.starts_with('/') && args.base.ends_with('/'),
        "--base {}: expected a path that starts and ends with a slash, such as /faultline/",
        args.base
    );
    // Bind first, so that a port conflict is reported before a build that takes minutes.
    let listener = TcpListener::bind(("127.0.0.1", args.port))
        .with_context(|| format!("port {} is in use: choose another with --port", args.port))?;
    // Starting from the process ID makes open pages reload when the server is restarted.
    let build_number =
        (!args.no_build).then(|| Arc::new(AtomicU64::new(u64::from(std::process::id()) << 32)));
    if let Some(build_number) = build_number.clone() {
        let (build, sources) = (web::Args { release: args.release, site: None }, watch::snapshot());
        web::build(&build)?;
        std::thread::spawn(move || {
            watch::run(sources, &build, || {
                build_number.fetch_add(1, Ordering::Relaxed);
            })
        });
    }
    let dist = root().join("dist");
    ensure!(dist.join("index.html").is_file(), "dist/ is empty: run `cargo xtask build` first");

    let site = Arc::new(http::Site { root: dist, base: args.base.clone(), build_number });
    println!("\n  Faultline is ready: http://127.0.0.1:{}{}", args.port, args.base);
    println!(
        "  Press Ctrl+C to stop.{}\n",
        if args.no_build { "" } else { " Pages reload when you save a file." }
    );
    for stream in listener.incoming() {
        let (stream, site) = (stream?, Arc::clone(&site));
        // Errors here are client disconnects and idle timeouts, which are expected.
        std::thread::spawn(move || drop(site.serve_connection(stream)));
    }
    Ok(())
}
