//! The search of open tasks, which finds hints, dead ends, pars and attacks on a repair or a design.

mod behavior;
mod gremlin;
mod par;
mod referee;
mod repair;
mod search;
mod solution;

pub use self::behavior::behavior_digest;
pub use self::gremlin::Gremlin;
pub use self::par::{Difficulty, generate_variants, prove_par, sample_wins};
pub use self::referee::{Referee, Ruling};
pub use self::repair::{Replay, prepare_attack, prepare_job, prepare_other_attack, replay_attack};
pub use self::search::{Advice, Adviser, Inquiry, MAX_POSITIONS, solve};
