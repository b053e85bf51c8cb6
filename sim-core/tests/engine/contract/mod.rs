//! Tests for the numbered rules in the crate docs (`sim-core/src/lib.rs`). The start of each test's name identifies the
//! rule that it checks. Most tests for rule 12 are in `allocations.rs`, because they need a counting allocator.

mod checking;
mod draws;
mod order;
mod steps;
mod trust;
