//! Tests that the default client finds the only node that replies, whatever the other nodes do.

use std::rc::Rc;

use crate::common::*;
use sim_core::history::Outcome;
use sim_core::internal::Simulation;
use sim_core::internal::plan::RequestPacing;
use sim_core::{Context, Duration, NodeId};

/// The entries of a table other than redirects, which are the number of the node that they name.
const REPLIES: u32 = 7;
const IS_SILENT: u32 = 6;
const NAMES_NOBODY: u32 = 5;

/// Packs a table into a request, with one octal digit for each node.
fn encode(table: &[u32]) -> u64 {
    table.iter().rfold(0, |request, entry| request * 8 + u64::from(*entry))
}

/// Responds according to the node's entry in the table that the request carries.
fn follows_table(node: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    let Input::Request(id, table) = input else { return };
    match u32::try_from((table >> (3 * node.me.0)) % 8).unwrap() {
        REPLIES => cx.reply(id, 0),
        IS_SILENT => {}
        NAMES_NOBODY => cx.redirect(id, None),
        other => cx.redirect(id, Some(NodeId(other))),
    }
}

/// Returns every table in which exactly one node replies. These include all rotations, so it does not matter at which
/// node the client starts.
fn tables(nodes: u32) -> Vec<Vec<u32>> {
    let entries: Vec<u32> = (0..nodes).chain([NAMES_NOBODY, IS_SILENT, REPLIES]).collect();
    let mut tables: Vec<Vec<u32>> = vec![Vec::new()];
    for _ in 0..nodes {
        tables = tables
            .iter()
            .flat_map(|table| entries.iter().map(|entry| [&table[..], &[*entry]].concat()))
            .collect();
    }
    tables.retain(|table| table.iter().filter(|entry| **entry == REPLIES).count() == 1);
    tables
}

/// Returns a setup in which a client repeats a request for 3 s, and retries every 100 ms.
fn repeating(table: &[u32], timeout: Duration) -> TestSetup {
    let mut plan = plan(u32::try_from(table.len()).unwrap(), us(10), 3_000);
    plan.clients.count = 1;
    plan.clients.pace = RequestPacing::Closed { think: ms(100).into() };
    plan.clients.retry = ms(100);
    plan.clients.timeout = timeout;
    let mut setup = test_setup(1, &plan, follows_table);
    let request = encode(table);
    setup.workload = Some(Rc::new(move |_, _| request));
    setup
}

/// Returns the number of operations that fail before one succeeds, if any does.
fn failures_before_a_reply(setup: TestSetup) -> Option<usize> {
    let mut run = Simulation::new(setup);
    run.run();
    run.history().operations().iter().position(|operation| operation.outcome == Outcome::Ok(0))
}

#[test]
fn an_operation_reaches_each_of_n_nodes_in_fewer_than_2n_retries() {
    for nodes in 1..=5 {
        for table in tables(nodes) {
            let setup = repeating(&table, ms(2 * u64::from(nodes) * 100));
            assert_eq!(failures_before_a_reply(setup), Some(0), "{table:?}");
        }
    }
}

#[test]
fn operations_with_time_for_one_retry_together_reach_every_node() {
    for table in (1..=4).flat_map(tables) {
        assert!(failures_before_a_reply(repeating(&table, ms(150))).is_some(), "{table:?}");

        // A co-located client starts each operation at its own node.
        let mut setup = repeating(&table, ms(150));
        setup.plan.clients.count = 0;
        setup.script = (0..8).map(|line| request(line, 0, encode(&table))).collect();
        assert!(failures_before_a_reply(setup).is_some(), "co-located, {table:?}");
    }
}

#[test]
fn operations_that_time_out_while_backing_off_together_reach_every_node() {
    for table in (1..=4).flat_map(tables).filter(|table| !table.contains(&IS_SILENT)) {
        assert!(failures_before_a_reply(repeating(&table, ms(10))).is_some(), "{table:?}");
    }
}

#[test]
fn a_client_leaves_a_cycle_after_as_many_retries_as_there_are_nodes() {
    let (_, log) = simulate(repeating(&[2, REPLIES, NAMES_NOBODY], ms(1_000)));
    let expected = [0, 2, 0, 2, 0, 2, 0, 2, 1].map(|node| format!("c1#1 -> n{node}"));
    assert_eq!(log.starting("c1#1 -> "), expected);
}
