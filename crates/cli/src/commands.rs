//! The subcommands, one per module.

pub mod bench;
pub mod designs;
pub mod experiment;
pub mod frames;
pub mod grade;
pub mod history;
pub mod lab;
pub mod lessons;
pub mod pictures;
pub mod protocols;
pub mod puzzles;
pub mod read;
pub mod run;
pub mod search;
pub mod simulate;
pub mod test;
pub mod translate;
pub mod validate;
pub mod verify;
