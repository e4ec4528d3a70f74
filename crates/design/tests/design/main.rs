//! Tests of the editor's logic.

mod comparison;
mod document;
mod edit;
mod form;
mod picture;
mod run;

use faultline_design::Graph;
use faultline_system::System;

fn parse(text: &str) -> System {
    System::parse(text).unwrap_or_else(|error| panic!("{error} in:\n{text}"))
}

fn graph(text: &str) -> Graph {
    Graph::new(&parse(text))
}
