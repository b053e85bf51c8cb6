//! Tests measured quantities in summaries, grids and charts.

use super::sandbox::{Sandbox, files};

/// A scenario with two miners, in which it takes as long to propagate a block as to mine a block. As a result, a
/// quarter of the blocks end up on abandoned forks.
const FORKS: &str = "\
protocol: nakamoto
nodes: [A, B]
config: { hash_power: 50%, interval: 10min }
network: { latency: 10min }
measure: [stale_blocks, block_interval, reorganised]
run: { for: 50h, seeds: 0..100 }
expect: { always: [mines_on_heaviest_chain] }
";

/// A three-node Raft scenario that measures the cost of each request. The network latency is fixed.
const ANSWERS: &str = "\
protocol: raft
nodes: [A, B, C]
config: { election_timeout: 150ms..300ms }
network: { latency: 5ms }
clients: { count: 1, think: 50ms, timeout: 1s, mix: { put: 1 }, from: 1s }
measure: [latency, round_trips, messages_per_request]
run: { for: 5s, seeds: 0..5 }
expect: { always: [linearizable] }
";

fn number(value: &serde_json::Value) -> f64 {
    value.as_f64().unwrap_or_else(|| panic!("{value} is not a number"))
}

#[test]
fn a_sweep_prints_measurements_and_their_predictions() {
    let sandbox = Sandbox::new();
    sandbox.write("forks.yaml", FORKS);
    let output = sandbox.sim(&["run", "forks.yaml"]).assert_code(0);
    for part in ["measured    stale_blocks", "Sompolinsky and Zohar 2015  25", "reorganised"] {
        assert!(output.out.contains(part), "{part}: {}", output.out);
    }
    assert!(output.out.lines().all(|line| line.chars().count() <= 80), "{}", output.out);
    let measured = &sandbox.json("results/forks/summary.json")["measured"];
    let stale = &measured[0];
    assert_eq!(number(&stale["law"]["value"]), 0.25);
    assert!(number(&stale["law"]["sigmas"]).abs() < 4.0, "{stale}");
    assert!(number(&stale["low"]) < 0.25 && number(&stale["high"]) > 0.24, "{stale}");
    // Only three quarters of the blocks extend the chain, so its block interval is 800 s rather than 600 s.
    assert!((number(&measured[1]["value"]) - 800.0).abs() < 20.0, "{measured}");
}

#[test]
fn a_request_waits_for_two_round_trips() {
    let sandbox = Sandbox::new();
    sandbox.write("answers.yaml", ANSWERS);
    sandbox.sim(&["run", "answers.yaml"]).assert_code(0);
    let measured = &sandbox.json("results/answers/summary.json")["measured"];
    // A request takes two round trips: one between the client and the leader, and another between the leader and its
    // followers. The mean can be slightly higher, because a request that is first sent to a follower takes longer.
    let [latency, trips] = [0, 1].map(|which| number(&measured[which]["value"]));
    assert!((2.0..2.2).contains(&trips), "{measured}");
    assert!((latency / 0.010 - trips).abs() < 0.1, "nothing else takes time: {measured}");
}

#[test]
fn a_grid_is_drawn_and_the_number_of_threads_changes_nothing() {
    let sandbox = Sandbox::new();
    let grid = "matrix: { network.latency: [1min, 10min], config.ties: [first_seen, random] }\n";
    sandbox.write("forks.yaml", &format!("{FORKS}{grid}"));
    let run = |jobs: &str, out: &str| {
        let arguments = ["run", "forks.yaml", "--seeds=16", "--jobs", jobs, "--out", out];
        sandbox.sim(&arguments).assert_code(0).out
    };
    let output = run("1", "one");
    assert!(output.contains("network.latency  config.ties  stale_blocks  95% CI"), "{output}");
    run("3", "three");
    let files = ["one", "three"].map(|out| files(&sandbox.at(out)));
    assert_eq!(files[0], files[1]);
    let drawn = files[0].iter().filter(|(name, _)| name.extension().is_some_and(|it| it == "svg"));
    let names: Vec<_> = drawn.clone().map(|(name, _)| name.display().to_string()).collect();
    assert!(names.iter().any(|name| name.ends_with("stale_blocks.svg")), "{names:?}");
    assert!(names.iter().any(|name| name.ends_with("block_interval_within.svg")), "{names:?}");
    assert!(drawn.into_iter().all(|(_, text)| text.contains("config.ties")));
    let table = sandbox.read("one/forks/matrix.csv");
    assert!(table.starts_with("network.latency,config.ties,seeds,stale_blocks,"), "{table}");
    assert_eq!(table.lines().count(), 5);
}

#[test]
fn throughput_does_not_depend_on_when_the_clients_send() {
    let sandbox = Sandbox::new();
    let scenario = "\
protocol: multi_paxos
nodes: 3
network: { latency: 5ms }
clients: { count: 1, think: 0ms, mix: { put: 1, get: 1 } }
run: { for: 6s, seeds: 3 }
matrix: { clients.from: [1s, 4s], clients.until: [5s, 6s] }
expect: { always: all }
";
    sandbox.write("load.yaml", scenario);
    sandbox.sim(&["run", "load.yaml"]).assert_code(0);
    let table = sandbox.read("results/load/matrix.csv");
    assert_eq!(table.lines().count(), 5);
    for row in table.lines().skip(1) {
        // A request takes 20 ms. The client loses at most one reply by first having to find the leader.
        let throughput: f64 = row.split(',').nth(5).unwrap().parse().unwrap();
        assert!((49.0..=50.0).contains(&throughput), "{table}");
    }
}
