//! The catalogue: which protocols there are, and the way from a slug to a running world.
//!
//! This is the only crate in which the engine is compiled for each protocol (feature `worlds`), so that a
//! change anywhere above it compiles none of them again. In the web app each protocol is a chunk.
//!
//! It must never know of a lesson, a browser or a file.

// Names and types explain themselves mostly; a comment stands only where it adds something.
#![allow(missing_docs)]

#[cfg(feature = "worlds")]
pub mod digest;
mod info;

use std::sync::OnceLock;

use faultline_chunk::{Fetching, at_once, chunk};
use faultline_model::{About, Cast, KnobError, Protocol};
#[cfg(feature = "worlds")]
use faultline_sim::{AnyWorld, World};
use faultline_sim::{Scenario, Setup};

pub use info::{KnobInfo, OperationInfo, PropertyInfo, ProtocolInfo, RuleInfo};

/// Each protocol is a chunk of the web app's program, named after its module: its slug, `like_this`.
macro_rules! catalogue {
    ($($module:ident $protocol:ident $slug:literal;)+) => {
        static PROTOCOLS: [Entry; [$($slug),+].len()] =
            [$(entry::<faultline_protocols::$module::$protocol>($module)),+];

        $(chunk! {
            $module: fn $module() -> &'static ProtocolFns {
                const { &functions::<faultline_protocols::$module::$protocol>() }
            }
        })+
    };
}

faultline_protocols::every_protocol!(catalogue);

/// The maximum number of servers in a run.
pub const MAX_NODES: u16 = 1_000;

type Fetch = fn() -> Fetching<&'static ProtocolFns>;

/// One protocol of the catalogue.
#[derive(Debug)]
pub struct Entry {
    /// The name in addresses: "raft".
    pub slug: &'static str,
    /// The name for people: "Raft". What else it says of itself comes with its chunk: see [`describe`].
    pub name: &'static str,
    fetch: Fetch,
    fetched: OnceLock<&'static ProtocolFns>,
}

/// What it takes to run a protocol and to show its forms.
#[derive(Debug)]
struct ProtocolFns {
    about: &'static About,
    cast: fn(&Scenario) -> Result<Cast, KnobError>,
    #[cfg(feature = "worlds")]
    build: fn(&Scenario) -> Result<Box<dyn AnyWorld>, KnobError>,
    describe: fn() -> ProtocolInfo,
}

impl Entry {
    /// What has been fetched; in a program in one piece that is everything.
    fn functions(&self) -> Result<&'static ProtocolFns, ScenarioError> {
        if let Some(functions) = self.fetched.get() {
            return Ok(functions);
        }
        let there = at_once((self.fetch)()).and_then(Result::ok);
        there.ok_or(ScenarioError::Unfetched(self.slug))
    }
}

/// Why a scenario cannot be run.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ScenarioError {
    /// There is no such protocol.
    #[error("there is no protocol `{name}`; there are: {known}")]
    Protocol {
        name: String,
        /// Those that exist.
        known: String,
    },
    /// No run can have this number of servers.
    #[error("{0} servers cannot be simulated: write a number from 1 to {MAX_NODES}")]
    Nodes(u16),
    /// [`fetch`] has not been called, or has failed.
    #[error("the protocol `{0}` could not be fetched: see whether the network answers, and try again")]
    Unfetched(&'static str),
    /// A knob does not exist or does not take that value.
    #[error(transparent)]
    Knob(#[from] KnobError),
}

/// All protocols, in the order in which the course meets them.
pub fn protocols() -> &'static [Entry] {
    &PROTOCOLS
}

/// The protocol of that slug.
pub fn find(slug: &str) -> Result<&'static Entry, ScenarioError> {
    PROTOCOLS.iter().find(|entry| entry.slug == slug).ok_or_else(|| {
        let known: Vec<_> = PROTOCOLS.iter().map(|entry| entry.slug).collect();
        // What was asked for may come from a link: it is shown, but not all of it.
        ScenarioError::Protocol { name: slug.chars().take(60).collect(), known: known.join(", ") }
    })
}

/// Fetches what running the protocol of that slug takes. Where the program comes in chunks, nothing
/// else here can be had of a protocol before, except what it says of itself.
pub async fn fetch(slug: &str) -> Result<(), ScenarioError> {
    let entry = find(slug)?;
    if entry.fetched.get().is_none() {
        let functions = (entry.fetch)().await.map_err(|_| ScenarioError::Unfetched(entry.slug))?;
        entry.fetched.get_or_init(|| functions);
    }
    Ok(())
}

/// The world of a scenario at its start; 0 servers are the protocol's usual number.
#[cfg(feature = "worlds")]
pub fn build(scenario: &Scenario) -> Result<Box<dyn AnyWorld>, ScenarioError> {
    Ok((functions_for(scenario)?.build)(scenario)?)
}

/// The nodes that the world of a scenario has at its start; it fails where building that world would.
pub fn cast(scenario: &Scenario) -> Result<Cast, ScenarioError> {
    Ok((functions_for(scenario)?.cast)(scenario)?)
}

fn functions_for(scenario: &Scenario) -> Result<&'static ProtocolFns, ScenarioError> {
    let functions = find(&scenario.protocol)?.functions()?;
    if scenario.nodes > MAX_NODES { Err(ScenarioError::Nodes(scenario.nodes)) } else { Ok(functions) }
}

/// Names and rules of the protocol of that slug.
pub fn about(slug: &str) -> Result<&'static About, ScenarioError> {
    Ok(find(slug)?.functions()?.about)
}

/// Everything that the protocol of that slug says of itself.
pub fn describe(slug: &str) -> Result<ProtocolInfo, ScenarioError> {
    Ok((find(slug)?.functions()?.describe)())
}

const fn entry<P: Protocol>(fetch: Fetch) -> Entry {
    Entry { slug: P::ABOUT.slug, name: P::ABOUT.name, fetch, fetched: OnceLock::new() }
}

const fn functions<P: Protocol>() -> ProtocolFns {
    ProtocolFns {
        about: &P::ABOUT,
        cast: |scenario| Ok(setup::<P>(scenario)?.cast),
        #[cfg(feature = "worlds")]
        build: |scenario| Ok(Box::new(World::new(setup::<P>(scenario)?))),
        describe: info::describe::<P>,
    }
}

fn setup<P: Protocol>(scenario: &Scenario) -> Result<Setup<P>, KnobError> {
    Setup::with(scenario.nodes.into(), scenario.seed, &scenario.set)
}
