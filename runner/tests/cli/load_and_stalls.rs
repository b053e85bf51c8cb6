//! Tests `run.load_limit`, `run.slow_load` and the fault `disk_stalls`, which the swarms of Linux programs write.

use serde_json::Value;

use super::sandbox::{CommandOutput, Sandbox};

const NODE: &str = "
protocol: raft
nodes: [A]
disk: { fsync: 1ms }
clients: { count: 1, think: 10ms, timeout: 20s, retry: 20s, from: 1s, until: 29s, mix: { put: 1 } }
run: { for: 30s, seeds: 1 }
expect: { always: all }
";

fn sim(command: &[&str], settings: &[&str]) -> (Sandbox, CommandOutput) {
    let sandbox = Sandbox::new();
    sandbox.write("s.yaml", NODE);
    let flags = settings.iter().flat_map(|setting| ["--set", setting]);
    let output =
        sandbox.sim(&Vec::from_iter(command.iter().copied().chain(["s.yaml"]).chain(flags)));
    (sandbox, output)
}

fn facts(settings: &[&str]) -> Value {
    let (sandbox, output) = sim(&["run"], settings);
    output.assert_code(0);
    sandbox.json("results/s/summary.json")["facts"].clone()
}

#[test]
fn the_load_ends_at_whichever_count_comes_first() {
    assert_eq!(facts(&["run.load_limit={ successes: 50, attempts: 70 }"])["succeeded"], 50);
    let outage = ["faults=[{ crash: A, at: 2s, until: 20s }]", "clients.timeout=100ms"];
    let counts = |limit| {
        let facts = facts(&[outage[0], outage[1], limit]);
        ["succeeded", "unanswered"].map(|key| facts[key].as_u64().unwrap())
    };
    let [succeeded, unanswered] = counts("run.load_limit={ successes: 100, attempts: 120 }");
    assert!(succeeded < 100 && succeeded + unanswered == 120, "{succeeded} {unanswered}");
    // With a back-off of a second, the outage of 18 s uses up few attempts.
    let [succeeded, unanswered] =
        counts("run.load_limit={ successes: 100, attempts: 120, back_off: 1s }");
    assert!(succeeded == 100 && (16..=18).contains(&unanswered), "{succeeded} {unanswered}");
}

#[test]
fn a_limit_that_cannot_work_is_refused() {
    for (limit, error) in [
        ("run.load_limit={ back_off: 1s }", "needs `successes` or `attempts`"),
        ("run.load_limit={ attempts: 0 }", "must be at least 1"),
    ] {
        let output = sim(&["run"], &[limit]).1.assert_code(2);
        assert!(output.err.contains(error), "{}", output.err);
    }
}

#[test]
fn a_stalled_sync_completes_when_the_last_stall_ends() {
    let stalls =
        "faults=[{ disk_stalls: A, at: 2s, until: 5s }, { disk_stalls: A, at: 4s, until: 7s }]";
    for fsync in ["disk.fsync=1ms", "disk.fsync=0s"] {
        let facts = facts(&[stalls, fsync]);
        let outage = &facts["longest_outage"];
        let end = outage["start_ns"].as_u64().unwrap() + outage["length_ns"].as_u64().unwrap();
        assert!((7_000_000_000..7_020_000_000).contains(&end), "{facts}");
        assert_eq!(facts["unanswered"], 0);
    }
    let trace = sim(&["replay", "--seed=0", "--all"], &[stalls]).1.out;
    assert!(
        trace.contains("the disk of A stalls") && trace.contains("its pending fsyncs"),
        "{trace}"
    );
}

#[test]
fn a_rest_is_only_part_of_an_outage_that_surrounds_it() {
    let seconds = |from: &str, until: &str| {
        let faults = format!(
            "faults=[{{ crash: A, at: {from}, until: 11s }}, {{ crash: A, at: 19s, until: {until} }}]"
        );
        let rest = "run.rests=[{ from: 10s, until: 20s }]";
        let facts = facts(&[&faults, rest, "clients.timeout=100ms"]);
        facts["longest_outage"]["length_ns"].as_u64().unwrap() / 1_000_000_000
    };
    assert_eq!(seconds("9500ms", "20100ms"), 0);
    assert_eq!(seconds("5500ms", "24s"), 18);
}

#[test]
fn a_slow_client_sends_one_request_a_second() {
    let slow = "run.slow_load=[{ from: 2s, until: 29s }]";
    let succeeded = |settings: &[&str]| facts(settings)["succeeded"].as_u64().unwrap();
    let in_first_second = succeeded(&["clients.until=2s"]);
    assert!((25..=28).contains(&(succeeded(&[slow]) - in_first_second)));
    let open =
        ["clients.think=~", "clients.rate=100/s", "run.slow_load=[{ from: 0s, until: 29s }]"];
    assert!((26..=28).contains(&succeeded(&open)));
    let output = sim(&["run"], &["run.slow_load=[{ from: 2s }]"]).1.assert_code(2);
    assert!(output.err.contains("a period needs `from` and `until`"), "{}", output.err);
}
