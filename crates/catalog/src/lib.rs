//! The protocol catalog, which looks up protocols by slug and builds worlds for them.
//!
//! This is the only crate that instantiates `World` for each protocol, so changes to downstream crates don't repeat
//! that work. In the web app, each protocol is a separate, lazily loaded chunk.
//!
//! The crate does not depend on lessons, the browser or the file system.

// Self-explanatory items are left undocumented.
#![allow(missing_docs)]

pub mod claims;
pub mod digest;
mod info;

use std::sync::OnceLock;

use faultline_chunk::{Chunk, Code, code, fetch_all};
use faultline_model::{Cast, KnobError, Metadata, ProtocolDisplay};
use faultline_sim::{AnyWorld, World};
use faultline_sim::{Run, Scenario, Setup};

pub use info::{KnobInfo, OperationInfo, PropertyInfo, ProtocolInfo, RuleInfo};

/// The type of each protocol, at the path that [`faultline_protocols::every_protocol!`] gives it.
pub mod definitions {
    pub use faultline_protocols::*;

    /// The system model, which has a crate of its own.
    pub mod service {
        pub use faultline_system::Node as Service;
    }
}

/// Defines `PROTOCOLS` and one chunk per protocol. Each chunk is named after the protocol's module.
macro_rules! catalog {
    ($($module:ident $protocol:ident $slug:literal;)+) => {
        static PROTOCOLS: [Entry; [$($slug),+].len()] =
            [$(entry::<definitions::$module::$protocol>(Source::Chunk(
                code! { $module: ProtocolFns = functions::<definitions::$module::$protocol>() }
            ))),+];
    };
}

faultline_protocols::every_protocol!(catalog);

/// The protocol added by [`register`].
static REGISTERED: OnceLock<Entry> = OnceLock::new();

/// The maximum number of servers that all send to each other. A single round among hundreds would freeze the page.
const MAX_ALL_TO_ALL_NODES: u16 = 25;

/// A protocol in the catalog.
#[derive(Debug)]
pub struct Entry {
    /// The identifier used in URLs and on the command line, such as "raft".
    pub slug: &'static str,
    /// The display name, such as "Raft". All other metadata is in the protocol's chunk; see [`describe`].
    pub name: &'static str,
    source: Source,
}

/// Where a protocol's code is.
#[derive(Debug)]
enum Source {
    Chunk(&'static Code<ProtocolFns>),
    /// In the caller of [`register`].
    Caller(&'static ProtocolFns),
}

/// The type-erased entry points of a protocol.
#[derive(Debug)]
struct ProtocolFns {
    metadata: &'static Metadata,
    max_nodes: u16,
    cast: fn(&Scenario) -> Result<Cast, KnobError>,
    build: fn(&Scenario) -> Result<Box<dyn AnyWorld>, KnobError>,
    describe: fn(&[(String, String)]) -> ProtocolInfo,
}

impl Entry {
    /// Returns the protocol's entry points. In a split build, this fails until [`fetch`] has succeeded.
    fn functions(&self) -> Result<&'static ProtocolFns, ScenarioError> {
        match self.source {
            Source::Chunk(code) => code.get().map_err(|_| ScenarioError::NotLoaded(self.slug)),
            Source::Caller(functions) => Ok(functions),
        }
    }

    /// Returns the chunk that [`fetch`] loads. A protocol from [`register`] has none.
    pub fn chunk(&self) -> Option<&'static Chunk> {
        if let Source::Chunk(code) = self.source { Some(code.chunk()) } else { None }
    }
}

/// An error from loading a protocol or building a scenario.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ScenarioError {
    /// No protocol has the given slug.
    #[error("unknown protocol `{name}`; expected one of: {known}")]
    UnknownProtocol {
        name: String,
        /// The valid slugs, separated by commas.
        known: String,
    },
    /// The number of servers exceeds [`max_nodes`].
    #[error("cannot simulate {nodes} servers; expected a number from 1 to {max}")]
    TooManyNodes { nodes: u16, max: u16 },
    /// The protocol's chunk is not loaded, because [`fetch`] failed or was never called.
    #[error("failed to load the protocol `{0}`; check your connection and try again")]
    NotLoaded(&'static str),
    /// A knob's name or value is invalid.
    #[error(transparent)]
    Knob(#[from] KnobError),
}

/// Returns all protocols, in the order that the course introduces them.
pub fn protocols() -> &'static [Entry] {
    &PROTOCOLS
}

/// Adds a protocol that is defined above this crate, such as the code lab's. It can be looked up by slug,
/// but [`protocols`] doesn't list it. There is room for one: only the first call has any effect.
pub fn register<P: ProtocolDisplay>() {
    REGISTERED.get_or_init(|| entry::<P>(Source::Caller(const { &functions::<P>() })));
}

/// Looks up a protocol by its slug.
pub fn find(slug: &str) -> Result<&'static Entry, ScenarioError> {
    PROTOCOLS.iter().chain(REGISTERED.get()).find(|entry| entry.slug == slug).ok_or_else(|| {
        let known: Vec<_> = PROTOCOLS.iter().map(|entry| entry.slug).collect();
        // The slug may come from an untrusted URL, so truncate it for display.
        ScenarioError::UnknownProtocol { name: slug.chars().take(60).collect(), known: known.join(", ") }
    })
}

/// Loads a protocol's chunk. In a split build, only the protocol's slug and name are available until this
/// succeeds.
pub async fn fetch(slug: &str) -> Result<(), ScenarioError> {
    let entry = find(slug)?;
    fetch_all(entry.chunk().as_slice()).await.map_err(|_| ScenarioError::NotLoaded(entry.slug))
}

/// Builds the initial world of a scenario. A server count of 0 selects the protocol's default.
pub fn build(scenario: &Scenario) -> Result<Box<dyn AnyWorld>, ScenarioError> {
    Ok((functions_for(scenario)?.build)(scenario)?)
}

/// Returns the initial nodes of a scenario. Fails under the same conditions as building its world.
pub fn cast(scenario: &Scenario) -> Result<Cast, ScenarioError> {
    Ok((functions_for(scenario)?.cast)(scenario)?)
}

/// Returns the maximum number of servers in a run of a protocol.
pub fn max_nodes(slug: &str) -> Result<u16, ScenarioError> {
    Ok(find(slug)?.functions()?.max_nodes)
}

fn functions_for(scenario: &Scenario) -> Result<&'static ProtocolFns, ScenarioError> {
    let functions = find(&scenario.protocol)?.functions()?;
    let (nodes, max) = (scenario.nodes, functions.max_nodes);
    if nodes > max { Err(ScenarioError::TooManyNodes { nodes, max }) } else { Ok(functions) }
}

/// Returns a protocol's static metadata, including its rules.
pub fn metadata(slug: &str) -> Result<&'static Metadata, ScenarioError> {
    Ok(find(slug)?.functions()?.metadata)
}

/// Returns a full description of a protocol, including its knobs, properties and operations.
pub fn describe(slug: &str) -> Result<ProtocolInfo, ScenarioError> {
    Ok((find(slug)?.functions()?.describe)(&[]))
}

/// Like [`describe`], but with the knobs that a scenario has: one for each setting of its system, if it runs one.
pub fn describe_scenario(scenario: &Scenario) -> Result<ProtocolInfo, ScenarioError> {
    Ok((find(&scenario.protocol)?.functions()?.describe)(&scenario.overrides))
}

const fn entry<P: ProtocolDisplay>(source: Source) -> Entry {
    Entry { slug: P::METADATA.slug, name: P::METADATA.name, source }
}

const fn functions<P: ProtocolDisplay>() -> ProtocolFns {
    ProtocolFns {
        metadata: &P::METADATA,
        max_nodes: if P::IS_ALL_TO_ALL { MAX_ALL_TO_ALL_NODES } else { Run::MAX_NODES },
        cast: |scenario| Ok(setup::<P>(scenario)?.cast),
        build: |scenario| Ok(Box::new(World::new(setup::<P>(scenario)?))),
        describe: info::describe::<P>,
    }
}

fn setup<P: ProtocolDisplay>(scenario: &Scenario) -> Result<Setup<P>, KnobError> {
    Setup::new(scenario.nodes.into(), scenario.seed, &scenario.overrides)
}
