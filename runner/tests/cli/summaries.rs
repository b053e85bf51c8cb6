//! Tests the summary that `sim replay` prints by default.

use super::sandbox::{Sandbox, assert_in_order};

/// An acknowledged record is lost, and five seconds of heartbeats pass before a read misses it.
const LOST_WRITE: &str = "\
protocol: replicated_log
nodes: [Controller, B1, B2]
config: { acks: leader }
network: { latency: 1ms }
script:
  - { at: 1s, through: B1, do: produce 7, expect: ok }
  - { at: 6s, through: B2, do: consume 0, expect: value 7 at 0 }
faults:
  - { cut: B1 -> B2, at: 900ms, until: 2s }
  - { crash: B1, at: 1100ms }
run: { for: 7s, seeds: 1 }
";

#[test]
fn the_fork_of_march_2013_fits_in_80_lines() {
    let replay = ["replay", "nakamoto/march_2013_fork", "--seed=0"];
    let output = Sandbox::new().sim(&replay).assert_code(0);
    // A terminal adds one line, the legend of the colours.
    assert!(output.out.lines().count() < 80, "{}", output.out);
    assert!(output.out.lines().all(|line| line.chars().count() <= 80), "{}", output.out);
    let events = [
        "block_rejected: a node rejected a block",
        "equal_work_fork",
        "pay MERCHANT with coin 211",
        "pay SEVEN with coin 211",
        "Shipped(coin 211 to MERCHANT)",
        "upgrade GUILD",
        "abandoned blocks=19",
        "payment_reversed",
        "VIOLATED: shipped_goods_stay_paid",
    ];
    assert_in_order(&output.words(), &events);
}

#[test]
fn a_lost_write_is_shown_and_heartbeats_are_folded() {
    let sandbox = Sandbox::new();
    sandbox.write("lost.yaml", LOST_WRITE);
    let output = sandbox.sim(&["replay", "lost.yaml"]).assert_code(1);
    let events = [
        "=> B1 c1#1 produce 7",
        "<= B1 c1#1 produce 7 =",
        "crash B1",
        "events omitted: ",
        " Heartbeat",
        "=> B2 c2#1 consume 0",
        "<= B2 c2#1 consume 0 = nothing",
    ];
    assert_in_order(&output.words(), &events);
    assert!(!output.out.contains("Heartbeat fires"), "{}", output.out);
    for option in ["--all", "--state", "--around-violation=1s", "--from=5s", "--node=B2"] {
        let trace = sandbox.sim(&["replay", "lost.yaml", option]).assert_code(1).out;
        assert!(trace.matches("Heartbeat fires").count() > 10, "{option}: {trace}");
    }
}

#[test]
fn a_write_that_timed_out_is_read_after_the_partition() {
    let output = Sandbox::new().sim(&["replay", "dynamo/timed_out_write"]).assert_code(0);
    let events = ["put x 4", "may still take effect", "= 1", "heal A,B | C", "= 4"];
    assert_in_order(&output.words(), &events);
}

#[test]
fn a_truncated_summary_still_has_every_fault() {
    let faults = |options: &[&str]| {
        let replay = [&["replay", "raft/lost_vote", "--seed=0"], options].concat();
        let trace = Sandbox::new().sim(&replay).assert_code(0).out;
        let scheduled = trace.lines().take_while(|line| !line.contains("ending: "));
        scheduled.filter(|line| line.starts_with('─')).count()
    };
    assert_eq!(faults(&[]), faults(&["--plot"]));
}
