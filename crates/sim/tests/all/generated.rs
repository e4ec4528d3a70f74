//! Tests for generated interventions: workloads, plans and chaos.

mod chaos;
mod plan;
mod workload;
