//! Tests `sim shrink`, which reduces a failing seed to the smallest scenario that fails in the same way.

use std::path::Path;

use super::sandbox::{CommandOutput, Sandbox};

/// A three-node Raft scenario with a partition, a crash, and a deliberate bug that loses acknowledged writes.
const LOSES: &str = "\
about: Acknowledged writes stay.
protocol: raft
nodes: [A, B, C]
config: { flaw: acknowledged_before_committed, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms, loss: 1% }
disk: { fsync: 2ms }
clients: { count: 2, rate: 20/s, queue: true, timeout: 1s, mix: { put: 50%, get: 50% } }
faults:
  - { partition: 'A | B,C', at: 1s, until: 2s }
  - { crash: B, at: 2500ms, until: 3s }
run: { for: 5s, seeds: 0..20 }
expect: { always: [one_leader_per_term, acknowledged_is_committed, linearizable] }
";

fn sandbox() -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write("scenarios/loses.yaml", LOSES);
    sandbox
}

const SHRINK: [&str; 4] = ["shrink", "scenarios/loses.yaml", "--seed", "3"];

/// The default path of the shrunk scenario.
const FILE: &str = "results/loses/failures/acknowledged_is_committed-3.yaml";

#[track_caller]
fn shrunk(sandbox: &Sandbox, more: &[&str]) -> CommandOutput {
    sandbox.sim(&[&SHRINK[..], more].concat()).assert_code(0)
}

#[test]
fn a_failing_seed_becomes_a_small_scenario_that_fails() {
    let sandbox = sandbox();
    let output = shrunk(&sandbox, &[]);
    assert_eq!(output.err, "", "no progress without a terminal");
    let mut lines = output.out.lines().filter(|line| line.trim() != output.replay_line());
    assert!(lines.all(|line| line.chars().count() <= 80), "{}", output.out);
    assert_eq!(output.last_line(), "SHRUNK: no further simplification was found");
    assert!(output.out.contains("every seed fails"), "{}", output.out);
    assert!(output.out.contains("\nfaults      none needed"), "{}", output.out);
    assert!(!output.out.contains("\nstep "), "the same input violates it: {}", output.out);
    let text = sandbox.read(FILE);
    let begins = "# acknowledged_is_committed does not hold under the flaw \
                  acknowledged_before_committed: ";
    assert!(text.starts_with(begins), "{text}");
    assert!(
        text.contains("# Shrunk from seed 3 of scenarios/loses.yaml:\n#   from 2 faults, "),
        "{text}"
    );
    assert!(text.contains(&format!("\n#   sim replay {FILE} --seed 0\n")), "{text}");
    // The shrunk scenario must be small enough to follow by hand: it has a single request, and no faults or random
    // delays.
    let no_more = ["faults:", "clients:", "disk:", "loss:", "ms.."];
    let (exact, _) = text.split_once("\nregression:").expect("the file has variations");
    assert!(!no_more.iter().any(|part| exact.contains(part)), "{text}");
    assert_eq!(text.matches("do: ").count(), 1, "{text}");
    // `BLESS=1` regenerates the golden file.
    let golden = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/shrunk.yaml");
    if std::env::var_os("BLESS").is_some() {
        std::fs::write(&golden, &text).expect("the golden file is writable");
    }
    assert_eq!(text, std::fs::read_to_string(&golden).unwrap_or_default().replace("\r\n", "\n"));
    let _ = sandbox.sim(&["run", FILE]).assert_code(1);
    let replayed = sandbox.sim(&["replay", FILE, "--seed", "0"]).assert_code(1);
    assert!(replayed.out.contains("VIOLATED: acknowledged_is_committed"), "{}", replayed.out);
    // The failure does not depend on the seed.
    let many = sandbox.sim(&["run", FILE, "--seeds", "200"]).assert_code(1);
    assert!(many.out.contains("violated in 200 of 200 runs"), "{}", many.out);
    // The scenario passes without the flaw.
    let correct = sandbox.sim(&["run", FILE, "--set", "config.flaw=none"]);
    assert!(!correct.out.contains("FAILED"), "{}", correct.out);
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn the_number_of_threads_changes_nothing() {
    let sandbox = sandbox();
    for jobs in ["1", "3"] {
        for runs in ["700", "100_000"] {
            let file = |jobs: &str| format!("{runs}/{jobs}/small.yaml");
            let _ = shrunk(&sandbox, &["--jobs", jobs, "--runs", runs, "--out", &file(jobs)]);
            let same = |jobs: &str| sandbox.read(&file(jobs));
            let replay =
                |text: String| text.replace(&format!("{runs}/{jobs}/"), &format!("{runs}/1/"));
            assert_eq!(replay(same(jobs)), same("1"), "{runs} runs, {jobs} threads");
        }
    }
}

#[test]
fn a_variation_finds_the_bug_that_the_exact_case_misses() {
    let sandbox = Sandbox::new();
    // The partition ends before the first election.
    let text =
        EARLY.replace("until: 1s", "until: 140ms").replace("20s, seeds: 0..20", "1s, seeds: 1");
    let section = "regression: { variations: 60, vary: longer_gaps, longest: { partition: 1s } }";
    sandbox.write("x.yaml", &(text.replace(", eventually: { reply: 2s }", "") + section));
    let _ = sandbox.sim(&["run", "x.yaml", "--seed=0"]).assert_code(0);
    let output = sandbox.sim(&["run", "x.yaml"]).assert_code(1);
    let only = output.out.split_whitespace().find(|word| word.starts_with("regression.only="));
    let _ = sandbox.sim(&["replay", "x.yaml", "--set", only.unwrap()]).assert_code(1);
    let _ = sandbox.sim(&["run", "x.yaml", "--seeds=1"]).assert_code(1);
    let _ = sandbox.sim(&["run", "x.yaml", "--shard=1/1", "--out=shard"]).assert_code(0);
    let _ = sandbox.sim(&["merge", "shard"]).assert_code(1);
    let fixed = sandbox.sim(&["run", "x.yaml", "--set=config.flaw=none"]).assert_code(0);
    assert!(fixed.out.contains("no violation in 60 variations"), "{}", fixed.out);
}

#[test]
fn one_seed_of_a_swarm_passes_unless_the_system_is_dead() {
    let sandbox = Sandbox::new();
    sandbox.write("x.yaml", "protocol: raft\nswarm: all\n");
    let _ = sandbox.sim(&["run", "x.yaml", "--seeds=1..2"]).assert_code(3);
    let _ = sandbox.sim(&["run", "x.yaml", "--seed=1"]).assert_code(0);
    let _ = sandbox.sim(&["run", "x.yaml", "--seed=1", "--set=network.loss=100%"]).assert_code(3);
}

#[test]
fn a_seed_that_passes_is_not_shrunk() {
    let sandbox = sandbox();
    let correct = ["--set", "config.flaw=none"];
    let output = sandbox.sim(&[&SHRINK[..], &correct].concat()).assert_code(3);
    let why = "seed 3 of scenarios/loses.yaml does not fail, so there is nothing to shrink\n";
    assert_eq!((output.out.as_str(), output.err.as_str()), ("", why));
    assert!(!sandbox.at("results").exists());
    let output = sandbox.sim(&["shrink", "scenarios/loses.yaml"]).assert_code(2);
    assert!(output.err.contains("no seed given: add one, such as --seed 0"), "{}", output.err);
    let output = sandbox.sim(&[&SHRINK[..], &["--out", "scenarios"]].concat()).assert_code(2);
    assert!(output.err.contains("scenarios is a folder: name a file in it"), "{}", output.err);
    let itself = ["--out", "./scenarios/../scenarios/loses.yaml"];
    let output = sandbox.sim(&[&SHRINK[..], &itself].concat()).assert_code(2);
    assert!(output.err.contains("is the input file"), "{}", output.err);
    assert_eq!(sandbox.read("scenarios/loses.yaml"), LOSES);
}

#[test]
fn a_budget_ends_it_with_the_smallest_scenario_so_far() {
    let sandbox = sandbox();
    for budget in [["--runs", "1"], ["--runs", "60"], ["--budget", "1ms"]] {
        let output = shrunk(&sandbox, &budget);
        let end = "SHRUNK: it may get smaller with a higher --budget or --runs";
        match budget[1] {
            "1" => assert_eq!(output.last_line(), format!("NOT {end}"), "{}", output.out),
            "60" => assert_eq!(output.last_line(), end, "{}", output.out),
            // How far the scenario is shrunk within a time limit depends on the machine's speed, so only check how the
            // last line ends.
            _ => assert!(output.last_line().ends_with(end), "{}", output.out),
        }
        let text = sandbox.read(FILE);
        assert!(text.contains("# Shrunk (stopped early) from seed 3 of "), "{text}");
        let runs = output
            .out
            .lines()
            .find_map(|line| line.strip_prefix("tried "))
            .expect("the report has a run count");
        if budget[0] == "--runs" {
            let number = runs.trim().split(' ').next().and_then(|word| word.parse::<u64>().ok());
            assert!(number.is_some_and(|number| number <= budget[1].parse().unwrap()), "{runs}");
        }
        let replay: Vec<&str> =
            output.replay_line().split(' ').skip_while(|word| *word != "replay").collect();
        let _ = sandbox.sim(&replay).assert_code(1);
    }
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn a_saved_failure_is_shrunk_beside_its_file() {
    let sandbox = sandbox();
    let _ = sandbox.sim(&["run", "scenarios/loses.yaml", "--seeds", "3..4"]).assert_code(1);
    let kept = "results/loses/failures/acknowledged_is_committed-3.json";
    let output = sandbox.sim(&["shrink", kept, "--runs", "3000"]).assert_code(0);
    assert!(output.out.contains(&format!("file        {FILE}\n")), "{}", output.out);
    let _ = sandbox.sim(&["run", FILE]).assert_code(1);
    // Change the saved seed to mimic a build that generates different random numbers. `sim shrink` must still be able
    // to shrink the recorded run.
    let mut other = sandbox.json(kept);
    other["violation"]["seed"] = "4711".into();
    sandbox.write("old.json", &other.to_string());
    let output = sandbox.sim(&["shrink", "old.json", "--runs", "3000"]).assert_code(0);
    assert!(output.out.contains("violates    acknowledged_is_committed at "), "{}", output.out);
    let _ = sandbox.sim(&["run", "old.yaml"]).assert_code(1);
    // A later sweep does not delete the shrunk scenario.
    let _ = sandbox.sim(&["run", "scenarios/loses.yaml", "--seeds", "3..4"]).assert_code(1);
    assert!(sandbox.at(FILE).exists());
}

#[test]
fn a_lesson_passes_when_the_expected_violation_occurs() {
    let sandbox = sandbox();
    let _ = shrunk(&sandbox, &["--lesson", "--runs", "3000", "--out", "lesson.yaml"]);
    let text = sandbox.read("lesson.yaml");
    assert!(text.contains("expect: { violated: [acknowledged_is_committed] }"), "{text}");
    let output = sandbox.sim(&["run", "lesson.yaml"]).assert_code(0);
    assert!(output.last_line().starts_with("PASSED"), "{}", output.out);
    let output = sandbox.sim(&["run", "lesson.yaml", "--set", "config.flaw=none"]).assert_code(1);
    assert!(
        output
            .last_line()
            .contains("expected a violation of acknowledged_is_committed, but found none"),
        "{}",
        output.out
    );
}

#[test]
fn a_lesson_with_too_many_byzantine_nodes_expects_only_its_violation() {
    let sandbox = Sandbox::new();
    let shrink = ["shrink", "bracha/two_byzantine_nodes", "--seed", "0", "--out", "lesson.yaml"];
    // In the second case, another property than the expected one is violated first.
    let other = ["--set", "expect.always=[one_ready_value]", "--lesson"];
    for (more, property) in [(&[][..], "agreement"), (&other[..], "one_ready_value")] {
        let _ = sandbox.sim(&[&shrink[..], &["--runs", "50"], more].concat()).assert_code(0);
        let text = sandbox.read("lesson.yaml");
        assert!(text.contains(&format!("expect: {{ violated: [{property}] }}")), "{text}");
        let _ = sandbox.sim(&["run", "lesson.yaml"]).assert_code(0);
    }
}

#[test]
fn other_protocols_are_shrunk_too() {
    let sandbox = Sandbox::new();
    let flaw = ["--set", "config.flaw=keeps_a_copy", "--seed", "7", "--out", "ring.yaml"];
    let output =
        sandbox.ring(&[&["shrink", "scenarios/ring.yaml"][..], &flaw].concat()).assert_code(0);
    assert!(output.out.contains("violates    one_holder at "), "{}", output.out);
    let _ = sandbox.ring(&["run", "ring.yaml"]).assert_code(1);
}

#[test]
fn a_liveness_violation_keeps_its_deadline() {
    let sandbox = Sandbox::new();
    let liveness =
        ["--set", "expect={ eventually: { reply: 1s } }", "--set", "clients.timeout=300ms"];
    let lossy = ["--set", "network.loss=100%"];
    let out = ["--seed", "0", "--runs", "1000", "--out", "goal.yaml"];
    let shrink = ["shrink", "scenarios/small/agree.yaml"];
    let output = sandbox.sim(&[&shrink[..], &liveness, &lossy, &out].concat()).assert_code(0);
    assert!(output.out.contains("violates    reply at "), "{}", output.out);
    let text = sandbox.read("goal.yaml");
    assert!(text.contains("expect: { eventually: { reply: 1s } }"), "{text}");
    let _ = sandbox.sim(&["run", "goal.yaml"]).assert_code(1);
}

/// Shrinking must not produce a scenario in which no protocol could make progress. For example, an isolated or
/// permanently crashed node never has a leader, which is not a bug.
#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn a_shrunk_liveness_violation_still_needs_its_faults() {
    let sandbox = Sandbox::new();
    let shrink = ["shrink", "scenarios/small/agree.yaml", "--seed", "0", "--out", "goal.yaml"];
    let liveness = ["--runs", "2000", "--set", "expect={ eventually: { stable_leader: 2s } }"];
    // Randomise the election timeouts. With equal timeouts, no leader would be elected even without faults.
    let drawn = ["--set", "config.election_timeout=150ms..300ms"];
    let faults = "faults=[{ crash: A, at: 1s }, { link: all, at: 1s, latency: 400ms }]";
    let _ =
        sandbox.sim(&[&shrink[..], &liveness, &drawn, &["--set", faults]].concat()).assert_code(0);
    let _ = sandbox.sim(&["run", "goal.yaml"]).assert_code(1);
    let _ = sandbox.sim(&["run", "goal.yaml", "--set", "faults=[]"]).assert_code(0);
    assert!(sandbox.read("goal.yaml").contains("link: all"), "{}", sandbox.read("goal.yaml"));
}

/// A long scenario with a bug that causes a violation almost immediately. Failing runs stop early, so runs with the bug
/// disabled have far more events.
const EARLY: &str = "\
protocol: raft
nodes: [A, B, C, D]
config: { flaw: half_counts_as_majority, election_timeout: 150ms..300ms }
network: { latency: 1ms..10ms }
clients: { count: 3, rate: 50/s, timeout: 1s, mix: { put: 100% } }
faults:
  - { partition: 'A,B | C,D', at: 0s, until: 1s }
run: { for: 20s, seeds: 0..20 }
expect: { always: [one_leader_per_term, leader_completeness], eventually: { reply: 2s } }
";

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn a_flaw_that_ends_a_long_run_early_is_shrunk_as_far() {
    let sandbox = Sandbox::new();
    sandbox.write("scenarios/early.yaml", EARLY);
    for seed in ["0", "1"] {
        let command = ["shrink", "scenarios/early.yaml", "--seed", seed, "--out", "small.yaml"];
        assert!(sandbox.sim(&command).assert_code(0).out.contains("every seed fails"));
        let text = sandbox.read("small.yaml");
        assert!(!text.contains("eventually:") && !text.contains("clients:"), "{text}");
    }
}

/// A scheduled crash identifies the step to interrupt by its number. The shrinker must adjust that number when it
/// removes earlier requests.
#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn a_crash_stays_in_its_step_when_earlier_steps_are_removed() {
    let sandbox = Sandbox::new();
    let scenario =
        concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios/write_ahead_log/power_cuts.yaml");
    let flaw = ["--set", "config.flaw=no_checksum", "--seed", "4", "--out", "small.yaml"];
    let short = ["--set", "clients.until=1s", "--set", "run.for=1200ms"];
    let expected = ["--set", "expect={ always: [recovers_log_prefix] }"];
    // The shrinker spends about 200 of these 900 runs on a coarse first pass and on rounding times. That leaves about
    // 700 for removing requests.
    let shrink = ["shrink", scenario, "--runs", "900", "--budget", "10min"];
    let _ = sandbox.sim(&[&shrink[..], &flaw, &short, &expected].concat()).assert_code(0);
    let text = sandbox.read("small.yaml");
    assert!(text.contains("from 2 faults, 78 requests, "), "{text}");
    assert!(text.matches("do: ").count() < 20, "{text}");
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn an_answer_that_a_partition_prevents_is_shrunk_to_the_partition_and_the_request() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "cut.yaml",
        "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms }\n\
         script: [{ at: 5s, through: A, do: put x 1, expect: ok }]\n\
         faults: [{ partition: 'A | B,C', at: 3s, until: 10s }]\n\
         run: { for: 15s, seeds: 0..1 }\nexpect: { always: [linearizable] }\n",
    );
    let _ =
        sandbox.sim(&["shrink", "cut.yaml", "--seed", "0", "--out", "small.yaml"]).assert_code(0);
    let text = sandbox.read("small.yaml");
    assert!(text.contains("partition: ") && text.contains("put x 1"), "{text}");
    assert!(text.contains(", got no reply"), "any run that is short enough has no result: {text}");
}

/// The request in this test fails by getting no reply, and it must fail in the same way after shrinking. If the
/// shrinker removed the partition, the request would still fail, but by returning a wrong value.
#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn a_failing_request_keeps_its_wrong_result() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "cut.yaml",
        "protocol: raft\nnodes: [n1, n2, n3]\nnetwork: { latency: 1ms }\n\
         script: [{ at: 5s, through: n1, do: get x, expect: value 1 }]\n\
         faults: [{ partition: 'n1 | n2,n3', at: 3s, until: 10s }]\n\
         run: { for: 15s, seeds: 0..1 }\nexpect: { always: [linearizable] }\n",
    );
    let shrink = ["shrink", "cut.yaml", "--seed", "0", "--out", "small.yaml"];
    // The failure does not depend on the flaw, so the shrinker removes it.
    for flaw in ["none", "vote_not_durable"] {
        let flaw = format!("config.flaw={flaw}");
        let _ = sandbox.sim(&[&shrink[..], &["--set", &flaw]].concat()).assert_code(0);
        let text = sandbox.read("small.yaml");
        assert!(
            text.contains("partition: ") && text.contains("expected 1, got no reply"),
            "{text}"
        );
        assert!(!text.contains("vote_not_durable }"), "{text}");
    }
}

#[test]
fn a_failure_without_the_flaw_is_another_failure() {
    let sandbox = Sandbox::new();
    let ends = "run: { for: 5s, seeds: 0..20 }\nlimits: { events: 300 }\n";
    let long = LOSES.replace("acknowledged_before_committed, ", "vote_not_durable, ");
    sandbox.write("scenarios/long.yaml", &long.replace("run: { for: 5s, seeds: 0..20 }\n", ends));
    let shrink = ["shrink", "scenarios/long.yaml", "--seed", "0", "--runs", "2000"];
    let output = sandbox.sim(&[&shrink[..], &["--out", "small.yaml"]].concat()).assert_code(0);
    assert!(output.out.contains("violates    no_runaway"), "{}", output.out);
    let text = sandbox.read("small.yaml");
    assert!(text.contains("clients:"), "nothing was removed: {text}");
}

/// An erasure-coded store with two different bugs. Node A combines shards from two versions of a value, while B and C
/// return values that have not reached a write quorum. An ending would report the first bug as a lost write too.
const TWO_BUGS: &str = "\
protocol: erasure_code
nodes:
  - { name: A, config: { flaw: mixes_versions } }
  - { name: B, config: { flaw: reads_partial_writes } }
  - { name: C, config: { flaw: reads_partial_writes } }
network: { latency: 1ms..30ms, loss: 20% }
clients: { count: 3, rate: 100/s, keys: 1, timeout: 200ms, retry: 250ms, mix: { put: 1, get: 3 } }
run: { for: 400ms, seeds: 0..30, ending: { enabled: false } }
expect: { always: [linearizable] }
";

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn two_bugs_of_one_protocol_have_an_entry_and_a_smallest_scenario_each() {
    let sandbox = Sandbox::new();
    sandbox.write("two.yaml", TWO_BUGS);
    let swept =
        sandbox.sim(&["run", "two.yaml", "--max-failures=2", "--verbose"]).assert_code(1).out;
    let failures = &sandbox.json("results/two/summary.json")["failures"][0];
    assert_eq!(failures["signatures"][0]["shape"], "with node at the end", "the released key");
    assert_eq!(failures["signatures"][0]["count"], failures["count"]);
    assert_eq!(failures["anomalies"].as_array().map(Vec::len), Some(2), "{failures}");
    for (nth, anomaly) in ["garbage read", "stale read"].into_iter().enumerate() {
        assert!(swept.contains(&format!(" {anomaly} ")), "{swept}");
        assert_eq!(failures["anomalies"][nth]["name"], anomaly);
        let seed =
            failures["anomalies"][nth]["cheapest"]["seed"].as_str().expect("the value is a string");
        let kept = format!("results/two/failures/linearizable-{seed}.json");
        let output =
            sandbox.sim(&["shrink", &kept, "--runs=1500", "--out=small.yaml"]).assert_code(0).out;
        assert!(output.contains(&format!(" {anomaly}, as before\n")), "{output}");
        let small = sandbox.read("small.yaml");
        assert!((1..=5).contains(&small.matches("do: ").count()), "{small}");
        let again = sandbox.sim(&["run", "small.yaml", "--verbose"]).assert_code(1).out;
        assert!(again.contains(&format!("anomaly: {anomaly}")), "{again}");
    }
}

/// Shrinking must not increase the number of requests. In this scenario, the partition blocks the clients, so removing
/// it would let them send more requests.
#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn an_unfinished_search_does_not_end_with_more_requests() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "slow.yaml",
        "\
protocol: erasure_code
nodes: [A, B, C]
config: { flaw: mixes_versions }
network: { latency: 1ms..30ms, loss: 20% }
clients: { count: 3, rate: 100/s, queue: true, keys: 1, timeout: 5s, mix: { put: 1, get: 3 } }
faults: [{ partition: 'A | B | C', at: 0s, until: 2s }]
run: { for: 3s, seeds: 0..100 }
expect: { always: [linearizable] }
",
    );
    let output = sandbox.sim(&["shrink", "slow.yaml", "--seed=4", "--runs=90"]).assert_code(0).out;
    let requests = output.lines().find_map(|line| line.strip_prefix("requests")).expect("a row");
    let requests: Vec<u32> = requests.split_whitespace().filter_map(|it| it.parse().ok()).collect();
    assert!(requests[1] <= requests[0], "{output}");
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn a_violation_by_another_input_is_reported() {
    let flaw = ["--set", "config.flaw=accepts_against_promise", "--seed=17", "--runs=300"];
    let output =
        Sandbox::new().sim(&[&["shrink", "paxos/lossy"][..], &flaw].concat()).assert_code(0).out;
    assert!(
        output
            .contains("\nstep        the violation now occurs at `Accept` instead of `Prepare`\n"),
        "{output}"
    );
}
