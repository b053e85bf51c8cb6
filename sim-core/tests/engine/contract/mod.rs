//! Tests for the contract at the top of `sim-core/src/lib.rs`. Each test's name starts with its rule. Most tests for
//! rule 12 are in `allocations.rs`, because they need a counting allocator.

mod checking;
mod draws;
mod order;
mod steps;
mod trust;
