//! `cargo xtask serve`: builds the site and serves `dist/`. Until the first build is done, every address shows its
//! progress. Saving a source file rebuilds the site and reloads any open pages.

mod http;
mod status;
mod watch;

use std::net::TcpListener;
use std::sync::Arc;

use anyhow::{Context, Result, ensure};

use self::status::Status;
use crate::setup::{self, Prerequisite};
use crate::shell::root;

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
    let listener = TcpListener::bind(("127.0.0.1", args.port))
        .with_context(|| format!("port {} is in use: choose another with --port", args.port))?;
    let (dist, url) = (root().join("dist"), format!("http://{}{}", listener.local_addr()?, args.base));
    let status = (!args.no_build).then(Arc::<Status>::default);
    if let Some(status) = status.clone() {
        setup::require(&[Prerequisite::Node])?;
        println!("\n  Open {url} to follow the build. Press Ctrl+C to stop.\n");
        let builder = watch::Builder { xtask: std::env::current_exe()?, release: args.release, status, url };
        std::thread::spawn(move || builder.run());
    } else {
        ensure!(dist.join("index.html").is_file(), "dist/ is empty: run `cargo xtask build` first");
        println!("\n  Faultline is ready: {url}\n  Press Ctrl+C to stop.\n");
    }

    let site = Arc::new(http::Site { root: dist, base: args.base.clone(), status });
    for stream in listener.incoming() {
        let (stream, site) = (stream?, Arc::clone(&site));
        // Errors here are client disconnects and idle timeouts, which are expected.
        std::thread::spawn(move || drop(site.serve_connection(stream)));
    }
    Ok(())
}
