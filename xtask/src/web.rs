//! `cargo xtask build`: builds the web app with Trunk, and then generates the site around it.

mod compile;
pub mod trunk;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::mpsc;
use std::thread;

use anyhow::{Context, Result, bail};

use crate::pages::{Content, Generator};
use crate::progress::{Progress, Stage};
use crate::provenance::is_plain_url;
use crate::setup::{self, Prerequisite, TARGET, Tool};
use crate::shell::{self, cargo, in_ci, program, remove_dir, root, target_dir};

/// The name of the page generator's binary.
const GENERATOR: &str = "page-generator";

const DEVELOPMENT_STAGES: &[Stage] = &[
    Stage { name: "Downloading crates", typical_seconds: 10.0 },
    Stage { name: "Compiling the app", typical_seconds: 440.0 },
    Stage { name: "Generating bindings", typical_seconds: 30.0 },
    Stage { name: "Generating pages and pictures", typical_seconds: 5.0 },
];

const RELEASE_STAGES: &[Stage] = &[
    Stage { name: "Downloading crates", typical_seconds: 10.0 },
    Stage { name: "Compiling the app", typical_seconds: 840.0 },
    Stage { name: "Generating bindings and splitting the app", typical_seconds: 280.0 },
    Stage { name: "Generating pages, pictures and solutions", typical_seconds: 120.0 },
];

/// The arguments of `cargo xtask build`.
#[derive(clap::Args)]
pub struct Args {
    /// Make a size-optimized production build
    #[arg(long)]
    pub release: bool,
    /// The site's public URL, such as https://example.org/faultline/. Only link previews and the
    /// 404 page need it
    #[arg(long, value_name = "URL")]
    pub site: Option<String>,
    /// Reuse the app from the last build, as `serve` does when only a lesson or a style has changed
    #[arg(long, hide = true)]
    pub pages_only: bool,
}

/// Installs any missing tools and builds the site into `dist/`.
pub fn run(args: &Args) -> Result<()> {
    if args.pages_only { assemble_site(args, generate_content(args.release)?) } else { build(args) }
}

/// Prints the download sizes of the last release build.
pub fn print_sizes() -> Result<()> {
    shell::run(program(build_splitter()?).arg("size"))
}

fn build_splitter() -> Result<PathBuf> {
    shell::build_tool("faultline-split", "faultline-split")
}

fn stages(release: bool) -> &'static [Stage] {
    if release { RELEASE_STAGES } else { DEVELOPMENT_STAGES }
}

/// Returns the name of the Cargo profile, which `index.html` also selects.
fn profile(release: bool) -> &'static str {
    if release { "release" } else { "web" }
}

/// Makes Cargo or Trunk compile an app that can be split into chunks.
fn enable_splitting(command: &mut Command) {
    // v0 mangling includes generic arguments in symbol names, which `cargo xtask size` relies on.
    let flags: Vec<String> = path_remap_flags().chain(["-Csymbol-mangling-version=v0".to_owned()]).collect();
    // Unlike RUSTFLAGS, this variable allows spaces in paths.
    command.args(["--features", "split"]).env("CARGO_ENCODED_RUSTFLAGS", flags.join("\x1f"));
}

/// Installs any missing tools, builds the app and the page generator, and generates the site in `dist/`.
fn build(args: &Args) -> Result<()> {
    let is_valid = |site: &str| is_plain_url(site) && site.ends_with('/');
    if let Some(site) = args.site.as_ref().filter(|site| !is_valid(site)) {
        bail!("--site {site}: expected an absolute URL ending in /, such as https://example.org/faultline/");
    }
    let progress = Progress::start(stages(args.release));
    prepare()?;

    // The page generator is compiled well before the app, whose last steps use only one core.
    let (generator_sender, generator_ready) = mpsc::channel();
    let content = thread::scope(|scope| {
        let content = scope.spawn(move || {
            generator_ready.recv().context("the page generator wasn't compiled")?;
            generate_content(args.release)
        });
        build_app(args.release, &progress, move || _ = generator_sender.send(()))?;
        progress.next_stage();
        content.join().expect("generating content doesn't panic")
    })?;
    assemble_site(args, content)?;
    progress.finish();
    println!("The site is in dist/.");
    Ok(())
}

/// Builds the app into [`app_dir`]. Calls `on_generator` as soon as the page generator can run.
fn build_app(release: bool, progress: &Progress, on_generator: impl FnMut()) -> Result<()> {
    let tools = if release { setup::RELEASE_TOOLS } else { setup::BUILD_TOOLS };
    progress.next_stage();
    let splitter = thread::scope(|scope| {
        let tools =
            scope.spawn(|| setup::ensure(tools).and_then(|()| release.then(build_splitter).transpose()));
        compile::run(release, release, progress, on_generator)
            .and(tools.join().expect("installing tools doesn't panic"))
    })?;

    progress.next_stage();
    trunk::run(release)?;
    splitter.map_or(Ok(()), |splitter| shell::run(program(splitter).arg("split").arg(app_dir(release))))
}

/// Downloads what compiling needs. These steps are the likeliest to fail on a new machine, so they come first.
fn prepare() -> Result<()> {
    setup::require(&[Prerequisite::Node])?;
    setup::ensure(&[Tool::WasmTarget, Tool::WebPackages])?;
    shell::run(cargo().args(["fetch", "--quiet"]).args(in_ci().then_some("--locked")))
        .context("failed to fetch crates")
}

/// Returns the directory of the compiled WebAssembly modules.
fn output_dir(release: bool) -> PathBuf {
    target_dir().join(TARGET).join(profile(release))
}

/// Returns the directory of Trunk's output.
fn app_dir(release: bool) -> PathBuf {
    output_dir(release).join("app")
}

/// Returns the directory in which the site is put together, so that a failed build leaves `dist/` as it was.
fn staging_dir() -> PathBuf {
    root().join("dist.new")
}

fn generator(release: bool) -> Generator {
    Generator { module: output_dir(release).join(GENERATOR).with_extension("wasm") }
}

/// Starts a new site from the current lessons and scripts.
fn generate_content(release: bool) -> Result<Content> {
    let staging = staging_dir();
    remove_dir(&staging)?;
    fs::create_dir_all(&staging)?;
    Content::generate(&staging, &generator(release), release)
}

/// Adds the last [`build`]'s app to `content`, and replaces `dist/` with the result.
fn assemble_site(args: &Args, content: Content) -> Result<()> {
    let (staging, dist) = (staging_dir(), root().join("dist"));
    copy_dir(&app_dir(args.release), &staging)?;
    content.finish(&staging, args.site.as_deref())?;
    remove_dir(&dist)?;
    fs::rename(&staging, &dist)?;
    if args.release {
        prerender_lessons()?;
        shell::run(program("node").arg(root().join("xtask/src/pack.mjs")).arg(dist))?;
    }
    Ok(())
}

fn copy_dir(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(to)?;
    for entry in from.read_dir()? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            copy_dir(&entry.path(), &to.join(entry.file_name()))?;
            continue;
        }
        let target = to.join(entry.file_name());
        // The module is by far the largest file, and nothing modifies it in place.
        let is_module = target.extension().is_some_and(|extension| extension == "wasm");
        if !(is_module && fs::hard_link(entry.path(), &target).is_ok()) {
            fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}

/// Prerenders each lesson's first frame into its HTML by running the freshly built app in a browser.
fn prerender_lessons() -> Result<()> {
    let Some(chrome) = setup::chrome() else {
        println!("  no browser found: lessons will be blank until the app has loaded");
        return Ok(());
    };
    let script = root().join("e2e/pictures/first.mjs");
    shell::run(program("node").arg(script).arg(root().join("dist")).env("FAULTLINE_CHROME", chrome))
}

/// Captures the README's images from the site in `dist/`. Fails if the site has not been built.
pub fn screenshots() -> Result<()> {
    setup::ensure(setup::BROWSER_TOOLS)?;
    let chrome = setup::chrome().context("no browser found: run `cargo xtask setup`")?;

    shell::run(program("node").arg("e2e/pictures/readme.mjs").env("FAULTLINE_CHROME", chrome))
}

/// Returns rustc flags that strip the Cargo registry path from panic messages, so that builds are
/// reproducible and don't leak local paths.
fn path_remap_flags() -> impl Iterator<Item = String> {
    let home = std::env::var_os("CARGO_HOME").map(PathBuf::from);
    let home = home.or_else(|| std::env::home_dir().map(|home| home.join(".cargo")));
    let sources = home.and_then(|home| home.join("registry/src").read_dir().ok());
    let registries = sources.into_iter().flatten().flatten().map(|registry| registry.path());
    registries.map(|registry| format!("--remap-path-prefix={}/=", registry.display()))
}
