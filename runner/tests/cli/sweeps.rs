//! Tests the output and exit codes of `sim run`.

use serde_json::Value;

use super::sandbox::{RAFT, Sandbox, example};

#[test]
fn a_passing_sweep_prints_a_summary_and_exits_with_0() {
    let sandbox = Sandbox::new();
    let output = sandbox.sim(&["run", "scenarios/small/agree.yaml", "--verbose"]).assert_code(0);
    assert_eq!(output.last_line(), "PASSED: all expectations met in 10 runs");
    for part in [
        "scenarios/small/agree.yaml (protocol raft): 10 seeds in ",
        "always      one_leader_per_term        held in 10 runs",
        "eventually  reply within 2s            held in 10 runs",
        "sometimes   leader_elected ",
        "faults      10 injected: 10 crashes",
        "\nmessages    ",
        " sent between nodes: ",
        "\nrequests    ",
        " in total: ",
        "fingerprint ",
        "results     results",
    ] {
        assert!(output.out.contains(part), "{part}: {}", output.out);
    }
    assert_eq!(output.err, "", "a short sweep shows no progress without a terminal");
    assert_eq!(sandbox.json("results/small/agree/summary.json")["verdict"], "passed");
    assert!(!sandbox.at("results/small/agree/failures").exists());
}

#[test]
fn a_summary_fits_80_columns_except_for_commands() {
    let sandbox = Sandbox::new();
    let passed = sandbox.sim(&["run", "scenarios/small/agree.yaml"]);
    let failed = sandbox.ring(&["run", "scenarios/ring.yaml", "--set", "config.flaw=keeps_a_copy"]);
    for line in passed.out.lines().chain(failed.out.lines()) {
        assert!(line.chars().count() <= 80 || line.contains(" explain "), "{line}");
        assert_eq!(line.trim_end(), line, "no blanks at the end");
    }
}

#[test]
fn a_violation_exits_with_1_and_prints_a_replay_command() {
    let sandbox = Sandbox::new();
    let flaw = ["run", "scenarios/ring.yaml", "--set", "config.flaw=keeps_a_copy", "--verbose"];
    let output = sandbox.ring(&flaw).assert_code(1);
    assert_eq!(output.last_line(), "FAILED: one_holder was violated in 20 of 20 runs");
    assert!(output.out.contains("one_holder  VIOLATED in 20 of 20 runs"), "{}", output.out);
    assert!(output.out.contains("B and A both have the token"), "{}", output.out);
    let line = output.replay_line();
    let program = example("own_protocol").display().to_string();
    assert!(line.starts_with(&program), "started without cargo, replayed without it: {line}");
    assert!(line.ends_with("replay scenarios/ring.yaml --seed 0 --set config.flaw=keeps_a_copy"));
}

#[test]
fn answers_can_be_demanded_while_faults_last() {
    let sandbox = Sandbox::new();
    let run = ["run", "raft/available_in_one_way_partition", "--seeds", "5", "--verbose"];
    let output = sandbox.sim(&run).assert_code(0);
    assert!(output.words().contains("answered_within held in 5 runs"), "{}", output.out);
    let flaw = [&run[..], &["--set", "config.flaw=no_check_quorum"]].concat();
    let output = sandbox.sim(&flaw).assert_code(1);
    assert_eq!(output.last_line(), "FAILED: answered_within was violated in 5 of 5 runs");
    assert!(output.out.contains(" was answered only after 3"), "{}", output.out);
}

#[test]
fn a_point_that_too_few_runs_reach_is_unmet() {
    let sandbox = Sandbox::new();
    let often = |least: &str| {
        let asked = format!("often: {{ leader_elected: {least} }}");
        sandbox.write("often.yaml", &RAFT.replace("sometimes: [leader_elected]", &asked));
        sandbox.sim(&["run", "often.yaml"])
    };
    let output = often("100%").assert_code(0);
    assert!(
        output.out.contains("often       leader_elected in 100% of the runs"),
        "{}",
        output.out
    );
    let _ = often("10").assert_code(0);
    let output = often("11").assert_code(1);
    let why = "UNMET: `often` point leader_elected needs 11 runs, but was reached in 10 of 10";
    assert_eq!(output.last_line(), why);
    assert!(output.out.contains("REACHED IN ONLY 10 runs"), "{}", output.out);
    assert!(
        often("0%").assert_code(2).err.contains("a threshold under `often` must be greater than 0")
    );
}

#[test]
fn coverage_says_what_was_handled_and_what_never_was_whatever_the_number_of_threads() {
    let sandbox = Sandbox::new();
    let run = |jobs: &str| {
        let covered = ["run", "scenarios/small/agree.yaml", "--coverage", "--jobs", jobs];
        let output = sandbox.sim(&covered).assert_code(0);
        assert!(output.out.lines().all(|line| line.chars().count() <= 80), "{}", output.out);
        (output.out, sandbox.json("results/small/agree/summary.json"))
    };
    let (out, one) = run("1");
    assert_eq!(one, run("3").1);
    for part in ["handled by", "\nAppendEntries", "candidate -> leader 1", "not covered roles: "] {
        assert!(out.contains(part), "{part}: {out}");
    }
    let covered = &one["coverage"];
    assert_eq!(covered["handled"]["candidate"]["Vote"]["seeds"], 10);
    assert_eq!(covered["never"]["roles"][0], "pre-candidate");
    let uncovered = sandbox.sim(&["run", "scenarios/small/agree.yaml"]).assert_code(0);
    assert!(!uncovered.out.contains("handled by"), "it is printed only on request");
    assert_eq!(sandbox.json("results/small/agree/summary.json")["fingerprint"], one["fingerprint"]);
}

#[test]
fn failures_of_one_bug_are_one_entry_with_its_cheapest_seed() {
    let sandbox = Sandbox::new();
    let flaw = ["run", "scenarios/ring.yaml", "--set", "config.flaw=keeps_a_copy", "--verbose"];
    let output = sandbox.ring(&flaw).assert_code(1);
    let failures = &sandbox.json("results/ring/summary.json")["failures"][0];
    let ways = failures["signatures"].as_array().expect("the value is an array");
    let counts: Vec<u64> = ways.iter().filter_map(|way| way["count"].as_u64()).collect();
    assert_eq!(counts.iter().sum::<u64>(), 20, "{ways:?}");
    assert!(counts.is_sorted_by(|one, other| one >= other), "the commonest first: {counts:?}");
    let first = &ways[0];
    assert_eq!(first["shape"], "by WorkDone > node Token");
    assert!(
        output.out.contains("triggered by the sequence: WorkDone, then Token at the node"),
        "{}",
        output.out
    );
    let cheapest = first["cheapest"]["seed"].as_str().expect("the value is a string");
    assert!(
        output.out.contains(&format!(" explain scenarios/ring.yaml --seed {cheapest} ")),
        "{}",
        output.out
    );
}

#[test]
fn json_is_one_object_and_nothing_else() {
    let sandbox = Sandbox::new();
    let flaw = "config.flaw=keeps_a_copy";
    let arguments = ["run", "scenarios/ring.yaml", "--set", flaw, "--format", "json"];
    let output = sandbox.ring(&arguments).assert_code(1);
    assert_eq!(output.err, "");
    let mut printed: Value = serde_json::from_str(&output.out).expect("standard output is JSON");
    let session = printed["session"].take();
    let object = printed.as_object_mut().expect("the summary is an object");
    object.remove("session");
    assert_eq!(printed, sandbox.json("results/ring/summary.json"), "the rest is what the file has");
    assert_eq!(printed["schema"], 2);
    assert_eq!(printed["verdict"], "failed");
    assert_eq!(printed["seeds"]["until"], "20", "seeds are strings");
    assert_eq!(printed["failures"][0]["property"], "one_holder");
    assert_eq!(printed["failures"][0]["count"], 20);
    assert!(session["replay"]["one_holder"].as_str().is_some_and(|line| line.ends_with(flaw)));
}

#[test]
fn a_violation_counts_once_if_a_coverage_point_shares_its_name() {
    let sandbox = Sandbox::new();
    let scenario = "
protocol: paxos
nodes: [A, B, C]
network: { latency: 1ms..10ms }
script: [{ at: 0s, through: A, do: propose 1 }]
faults: [{ partition: 'A | B,C', at: 0s, until: 1s }]
run: { for: 3s, seeds: 0..5 }
expect: { eventually: { learned: 0ms }, sometimes: [learned] }
";
    sandbox.write("scenarios/learned.yaml", scenario);
    let output = sandbox.sim(&["run", "scenarios/learned.yaml"]).assert_code(1);
    assert_eq!(output.last_line(), "FAILED: learned was violated in 5 of 5 runs");
}

#[test]
fn fail_fast_ends_with_the_lowest_failing_seed() {
    let sandbox = Sandbox::new();
    let arguments =
        ["run", "scenarios/ring.yaml", "--set", "config.flaw=keeps_a_copy", "--fail-fast"];
    for jobs in ["1", "3"] {
        let output = sandbox.ring(&[&arguments[..], &["--jobs", jobs]].concat()).assert_code(1);
        assert_eq!(output.last_line(), "FAILED: one_holder was violated in 1 of 1 run");
    }
}

#[test]
fn a_panic_in_a_handler_is_a_violation_with_its_place_and_nothing_else_is_printed() {
    let sandbox = Sandbox::new();
    let arguments = ["run", "scenarios/ring.yaml", "--set", "config.flaw=counts_to_ten"];
    let output = sandbox.ring(&arguments).assert_code(1);
    assert_eq!(output.err, "");
    assert!(output.out.contains("no_panic was violated in 20 of 20 runs"), "{}", output.out);
    let message = output.out.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(message.contains("a handler panicked: ten is enough, at "), "{message}");
    assert!(message.contains("own_protocol.rs:"), "{message}");
}

#[test]
fn nondeterminism_is_detected() {
    let sandbox = Sandbox::new();
    let same = ["run", "scenarios/ring.yaml", "--verify-determinism=all"];
    let output = sandbox.ring(&same).assert_code(0);
    assert!(output.out.contains("20 seeds ran twice with the same result"), "{}", output.out);
    let flaw = ["--set", "config.flaw=looks_outside"];
    let output = sandbox.ring(&[&same[..], &flaw].concat()).assert_code(3);
    assert_eq!(output.last_line(), "INCONCLUSIVE: two runs of seed 0 differ");
    assert!(output.out.contains("they diverge at event 1:"), "{}", output.out);
    assert!(output.out.contains("n0 start: n0 timer WorkDone in "), "{}", output.out);
    // Every sweep runs its first seed twice. The output mentions this check only if the two runs differ.
    let unasked = ["run", "scenarios/ring.yaml", "--seeds", "5"];
    let output = sandbox.ring(&[&unasked[..], &flaw].concat()).assert_code(3);
    assert_eq!(output.last_line(), "INCONCLUSIVE: two runs of seed 0 differ");
    assert!(!sandbox.ring(&unasked).assert_code(0).out.contains("twice"));
}

#[test]
fn zero_seeds_are_never_a_success() {
    let sandbox = Sandbox::new();
    for seeds in ["0", "5..5"] {
        let output = sandbox.ring(&["run", "scenarios/ring.yaml", "--seeds", seeds]).assert_code(3);
        assert_eq!(output.last_line(), "INCONCLUSIVE: no seed ran");
    }
    assert!(!sandbox.at("results").exists(), "no results are written");
}

#[test]
fn a_sweep_that_checks_nothing_does_not_pass() {
    let sandbox = Sandbox::new();
    let expect = |expect: &str, code: i32| {
        let expect = format!("expect={{ {expect} }}");
        let arguments = ["run", "scenarios/ring.yaml", "--seeds", "5", "--set", &expect];
        sandbox.ring(&[&arguments[..], &["--set", "run.seeds=0..1_000"]].concat()).assert_code(code)
    };
    let output = expect("always: [no_panic, no_runaway]", 0);
    assert!(output.out.contains("held        in 5 runs: no_panic, no_runaway"), "{}", output.out);
    let output = expect("always: [script]", 2);
    assert!(output.err.contains("cannot check the `script` property"), "{}", output.err);
    let never = "config.work=1s";
    let output = sandbox.ring(&[
        "run",
        "scenarios/ring.yaml",
        "--seeds",
        "5",
        "--set",
        never,
        "--set",
        "expect={ sometimes: [went_round] }",
        "--for",
        "2s",
    ]);
    // Coverage points are only enforced when a sweep has at least 20 seeds, and this sweep has only five.
    let output = output.assert_code(3);
    let why = output.out.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        why.contains("note: coverage point went_round was missed")
            && why.ends_with("INCONCLUSIVE: nothing was checked"),
        "{why}"
    );
    let output = sandbox.ring(&[
        "run",
        "scenarios/small/agree.yaml",
        "--set",
        "script=[{ at: 3s, through: A, do: put x 1, expect: ok }]",
        "--set",
        "expect={ always: [script] }",
    ]);
    let output = output.assert_code(0);
    let rows = output.out.lines().filter(|line| line.contains("script expectations")).count();
    assert_eq!(rows, 1, "{}", output.out);
}

#[test]
fn replaying_an_expected_violation_succeeds() {
    let sandbox = Sandbox::new();
    let lesson = ["--set", "config.flaw=keeps_a_copy", "--set", "expect={ violated: one_holder }"];
    let output =
        sandbox.ring(&[&["run", "scenarios/ring.yaml"][..], &lesson].concat()).assert_code(0);
    assert!(
        output.out.contains("as expected, one_holder was violated in 20 of 20"),
        "{}",
        output.out
    );
    let replay = ["replay", "scenarios/ring.yaml", "--seed", "0"];
    let output = sandbox.ring(&[&replay[..], &lesson].concat()).assert_code(0);
    assert!(
        output.out.contains("VIOLATED: one_holder (the scenario expects this)"),
        "{}",
        output.out
    );
}

#[test]
fn the_for_option_sets_the_chaos_period_of_a_swarm() {
    let sandbox = Sandbox::new();
    let swarm = "  crash: { every: 1s..2s, lasting: 100ms..500ms, at_most: one }\n";
    let faults =
        RAFT.find("faults:").expect("the scenario has `faults`")..RAFT.find("run:").expect("a run");
    let mut text = RAFT.to_owned();
    text.replace_range(faults, &format!("swarm:\n  enable_chance: 100%\n  faults:\n  {swarm}"));
    let text = text.replace("for: 5s", "chaos: 5s, calm: 4s");
    sandbox.write("scenarios/swarm.yaml", &text);
    let output = sandbox.sim(&["run", "scenarios/swarm.yaml", "--for", "3s", "--seeds", "4"]);
    let output = output.assert_code(0);
    assert!(output.out.contains("\n  with run.chaos=3s\n"), "{}", output.out);
    let summary = sandbox.json("results/swarm/summary.json");
    assert_eq!(summary["simulated_ns"], "28000000000", "four runs of 3s + 4s");
}

#[test]
fn a_point_that_is_never_reached_is_unmet() {
    let sandbox = Sandbox::new();
    let arguments = ["run", "scenarios/ring.yaml", "--for", "20ms"];
    let output = sandbox.ring(&arguments).assert_code(1);
    assert!(
        output.last_line().starts_with("UNMET: `sometimes` point went_round "),
        "{}",
        output.last_line()
    );
    let output = sandbox.ring(&[&arguments[..], &["--seeds", "19"]].concat()).assert_code(0);
    let why = output.out.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        why.contains("went_round was missed (coverage is only enforced with 20 or more seeds)"),
        "{why}"
    );
}

#[test]
fn quiet_leaves_the_verdict_and_what_failed() {
    let sandbox = Sandbox::new();
    let output = sandbox.ring(&["run", "scenarios/ring.yaml", "--quiet"]).assert_code(0);
    assert_eq!(output.out, "PASSED: all expectations met in 20 runs\n");
    let flaw = ["run", "scenarios/ring.yaml", "--quiet", "--set", "config.flaw=keeps_a_copy"];
    let output = sandbox.ring(&flaw).assert_code(1);
    assert!(output.replay_line().ends_with("--seed 0 --set config.flaw=keeps_a_copy"));
}

#[test]
fn the_summary_of_a_stale_read_shows_that_read() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "stale.yaml",
        "protocol: raft\nnodes: [m1, m2, m3]\n\
         config: { flaw: no_read_index, reads: read_index, heartbeat: 100ms, election_timeout: 1s..2s, pre_vote: true }\n\
         network: { latency: 1ms..5ms }\n\
         clients: { count: 8, rate: 100/s, queue: true, timeout: 3s, keys: 1, mix: { put: 50%, get: 50% } }\n\
         faults:\n  - { pause: m1, at: 5s, until: 9s }\n  - { pause: m2, at: 12s, until: 16s }\n  \
         - { pause: m3, at: 19s, until: 23s }\n\
         run: { for: 30s, seeds: 0..50 }\nexpect: { always: [linearizable] }\n",
    );
    let output = sandbox.sim(&["run", "stale.yaml", "--seeds", "14..15"]).assert_code(1);
    let words = output.words();
    let at = words.find("linearizable violated on").expect("the report has the violation");
    let told = &words[at..];
    assert!(told.contains(" get x returned "), "{told}");
    assert!(told.contains("no valid order lets c3#242 return "), "{told}");
}

#[test]
fn a_grid_ends_with_a_verdict() {
    let sandbox = Sandbox::new();
    let grid = |grid: &str, code: i32| {
        let arguments = ["run", "scenarios/small/agree.yaml", "--set", grid];
        sandbox.sim(&arguments).assert_code(code).last_line().to_owned()
    };
    let held = grid("matrix={ network.latency: [1ms, 2ms] }", 0);
    assert_eq!(held, "PASSED: all expectations met in 2 cells");
    let broken = grid("matrix={ config.flaw: [none, acknowledged_before_committed] }", 1);
    assert_eq!(broken, "FAILED: 1 of 2 cells failed");
}

#[test]
fn a_swarm_lists_what_no_run_has_seen() {
    let sandbox = Sandbox::new();
    let report = |more: &[&str]| sandbox.sim(&[&["run", "--seeds=20"], more].concat()).words();
    let without_pauses = report(&["registry/swarm", "--set=swarm.faults.pause=~"]);
    assert!(without_pauses.contains("never seen faults: pauses"), "{without_pauses}");
    let scripted = report(&["registry/registry_paused"]);
    assert!(!scripted.contains("never seen"), "{scripted}");
}

#[test]
fn a_scenario_with_a_script_shows_its_description_and_its_replies() {
    let sandbox = Sandbox::new();
    let words =
        sandbox.sim(&["run", "crdt/partitioned_counter", "--seeds=2"]).assert_code(0).words();
    assert!(words.contains("Three partitioned nodes increment a counter"), "{words}");
    assert!(
        words.contains("500ms node1: count -> 5") && words.contains("5s node3: count -> 11"),
        "{words}"
    );
    let unscripted = sandbox.ring(&["run", "scenarios/ring.yaml"]).assert_code(0).out;
    assert!(!unscripted.contains("their replies"), "{unscripted}");
}
