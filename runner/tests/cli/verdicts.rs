//! Tests that a verdict lists every check that was skipped, and never reports a pass if a skipped check could have
//! found a violation.

use super::sandbox::{CommandOutput, Sandbox};

fn sim(scenario: &str, command: &str, arguments: &[&str]) -> CommandOutput {
    let sandbox = Sandbox::new();
    sandbox.write("it.yaml", scenario);
    sandbox.sim(&[&[command, "it.yaml"], arguments].concat())
}

#[track_caller]
fn expect(output: CommandOutput, code: i32, words: &str) {
    let output = output.assert_code(code);
    assert!(output.words().contains(words), "{words}\n{}", output.out);
}

/// Returns a scenario in which a client writes a key at node A, and another client then reads it at node B.
fn write_then_read(nodes: &str, config: &str, key: &str, expect: &str) -> String {
    format!(
        "protocol: quorum_store\nnodes: {nodes}\nconfig: {config}\nnetwork: {{ latency: 50ms }}\n\
         script:\n  - {{ at: 10ms, through: A, do: put {key} 1 }}\n  \
         - {{ at: 20ms, through: B, do: get {key} }}\n\
         explore: {{ timers: {{}} }}\nrun: {{ for: 1s, seeds: 0..3 }}\nexpect: {expect}\n"
    )
}

#[test]
fn explore_checks_the_history_as_run_does() {
    for (nodes, key) in [("[A, B]", "x"), ("[B, A, C]", "y")] {
        for always in ["[one_value_per_version, linearizable]", "[linearizable]"] {
            let expectations = format!("{{ always: {always} }}");
            let weak = write_then_read(nodes, "{ level: weak }", key, &expectations);
            expect(sim(&weak, "run", &[]), 1, "FAILED: linearizable");
            expect(sim(&weak, "explore", &[]), 1, "VIOLATED: linearizable after");
            let strong = write_then_read(nodes, "{ level: strong }", key, &expectations);
            expect(sim(&strong, "explore", &[]), 0, "HELD: in all");
        }
    }
}

#[test]
fn explore_checks_the_script_in_the_order_of_its_lines() {
    let scenario = |first: &str, second: &str| {
        format!(
            "protocol: quorum_store\nnodes: [A, B]\nconfig: {{ level: weak }}\nscript:\n  \
             - {{ at: 10ms, through: A, do: {first} }}\n  \
             - {{ at: 500ms, through: B, do: {second} }}\n\
             explore: {{}}\nrun: {{ for: 1s }}\n"
        )
    };
    // The script reads before it writes, and expects the key to be absent. That expectation holds only if the search
    // preserves the script's order, since a later read could see the write.
    let early = scenario("get x, expect: value absent", "put x 1");
    expect(sim(&early, "explore", &[]), 0, "HELD");
    let late = scenario("put x 1", "get x, expect: value 1");
    expect(sim(&late, "explore", &[]), 1, "VIOLATED: script after");
}

#[test]
fn explore_names_what_it_cannot_check() {
    let with = |expectations| write_then_read("[A, B]", "{}", "x", expectations);
    let timed =
        with("{ always: [linearizable], eventually: { reply: 500ms }, answered_within: 1s }");
    expect(sim(&timed, "explore", &[]), 0, "answered_within and reply were not checked");
    let ending = with("{ always: [linearizable, still_works] }");
    expect(sim(&ending, "explore", &[]), 0, "note: still_works was not checked");
    let safe = with("{ always: [linearizable] }");
    let shallow = ["--set", "explore.depth=3"];
    expect(
        sim(&safe, "explore", &shallow),
        3,
        "linearizable was not checked: no request is answered",
    );
    let lesson =
        with("{ always: [one_value_per_version], violated: [no_stale_versions_returned] }");
    expect(sim(&lesson, "explore", &shallow), 3, "within 3 steps; raise explore.depth");
    expect(sim(&lesson, "explore", &[]), 1, "NOT BROKEN");
}

#[test]
fn explore_goes_on_after_an_expected_violation_and_through_a_grid() {
    let lesson = "{ always: [one_value_per_version], violated: [linearizable] }";
    let weak = write_then_read("[A, B]", "{ level: weak }", "x", lesson);
    expect(sim(&weak, "explore", &[]), 0, "the other properties held in all");
    let both = ["--set", "script.1.expect=value 7"];
    expect(sim(&weak, "explore", &both), 1, "VIOLATED: script");
    let strong = write_then_read("[A, B]", "{}", "x", "{ always: [linearizable] }");
    let grid = ["--set", "matrix={ config.consistency: [strong, weak] }"];
    expect(sim(&strong, "explore", &grid), 1, "VIOLATED: linearizable");
}

#[test]
fn quorums_that_do_not_overlap_run_as_written() {
    for nodes in ["[A, B, C]", "[A, B, C, D, E]"] {
        let with = |config| write_then_read(nodes, config, "x", "{ always: [linearizable] }");
        expect(
            sim(&with("{ read_quorum: 1, write_quorum: 1 }"), "run", &[]),
            1,
            "FAILED: linearizable",
        );
        expect(sim(&with("{ read_quorum: 1 }"), "run", &[]), 0, "all expectations met");
    }
}

#[test]
fn a_grid_with_an_impossible_quorum_is_refused() {
    let scenario = write_then_read("[A, B, C]", "{}", "x", "{ always: [linearizable] }");
    let grid = ["--set", "matrix={ config.write_quorum: [2, 3, 5] }"];
    let output = sim(&scenario, "run", &grid).assert_code(2);
    assert!(output.err.contains("`write_quorum: 3` would be"), "{}", output.err);
}

#[test]
fn a_disk_fault_on_a_protocol_without_a_disk_gives_that_reason() {
    for faults in [
        "{ crash: B, at: 1s, until: 3s }, { disk_wipe: B, at: 2s }",
        "{ disk_corruption: B, place: 0%, at: 2s }",
        "{ disk_stalls: B, at: 1s, until: 2s }",
    ] {
        let scenario = format!(
            "protocol: swim\nnodes: 3\nnetwork: {{ latency: 1ms }}\nfaults: [{faults}]\n\
             run: {{ for: 4s, seeds: 1 }}\nexpect: {{ always: all }}\n"
        );
        let words = sim(&scenario, "run", &[]).assert_code(3).words();
        assert!(words.contains("has no effect, because `swim` has no disk"), "{words}");
        assert!(words.contains("help: remove the disk fault"), "{words}");
    }
}

#[test]
fn an_ignored_setting_is_in_the_verdict_and_in_the_json() {
    let config = "{ consistency: weak, read_quorum: 2 }";
    let scenario = write_then_read("[A, B, C]", config, "x", "{ always: [one_value_per_version] }");
    let warning = "`read_quorum` has no effect (line 3 of the scenario)";
    expect(sim(&scenario, "run", &["--quiet"]), 0, warning);
    expect(sim(&scenario, "explore", &[]), 0, warning);
    let grid = ["--set", "matrix={ network.latency: [1ms, 2ms] }"];
    expect(sim(&scenario, "run", &grid), 0, "`read_quorum` has no effect");
    let output = sim(&scenario, "run", &["--format", "json"]).assert_code(0);
    let json: serde_json::Value = serde_json::from_str(&output.out).unwrap();
    assert_eq!(json["warnings"], serde_json::json!([warning]));
}

#[test]
fn an_override_that_a_grid_replaces_is_in_the_verdict() {
    let scenario = write_then_read("[A, B, C]", "{}", "x", "{ always: [linearizable] }");
    let grid = scenario + "matrix: { network.loss: [0%] }\n";
    let output = sim(&grid, "run", &["--set", "network.loss=100%"]);
    expect(output, 0, "`network.loss=100%` has no effect, because `network.loss=0%` replaces it");
}

#[test]
fn a_wrong_measurement_does_not_pass_with_few_seeds() {
    let sandbox = Sandbox::new();
    let no_pause = ["--set", "config.base_delay=0ms", "--set", "config.jitter=0ms"];
    let run = |seeds| {
        sandbox.sim(
            &[&["run", "retries/exponential_backoff", "--seeds", seeds], &no_pause[..]].concat(),
        )
    };
    expect(run("99"), 3, "run 100 seeds to find out");
    expect(run("100"), 1, "UNMET");
}

const RAFT: &str = "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms }\n";

#[test]
fn a_property_of_replies_needs_requests_unless_it_came_from_all() {
    let with =
        |always| format!("{RAFT}run: {{ for: 1s, seeds: 0..1 }}\nexpect: {{ always: {always} }}\n");
    for command in ["run", "replay"] {
        expect(sim(&with("[linearizable]"), command, &[]), 3, "linearizable was never checked");
    }
    expect(sim(&with("all"), "run", &[]), 0, "not checked, because the scenario has no requests");
    expect(sim(&with("all"), "replay", &[]), 0, "passed");
}

#[test]
fn what_an_early_end_cuts_off_is_neither_violated_nor_passed() {
    let with = |more| {
        format!(
            "{RAFT}run: {{ for: 5s, until: leader_elected, seeds: 0..2 }}\n\
             expect: {{ always: [one_leader_per_term] }}\n{more}\n"
        )
    };
    expect(sim(&with(""), "run", &[]), 0, "all expectations met");
    for line in [
        "script: [{ at: 3s, through: A, do: get x, expect: value absent }]",
        "script: [{ at: 3s, through: A, do: put x 1, expect: not_ok }]",
    ] {
        expect(sim(&with(line), "run", &[]), 3, "`run.until` ended the runs first");
    }
    let faults = "faults: [{ pause: A, at: 1ms, until: 2ms }, { crash: B, at: 3s, until: 4s }]";
    expect(sim(&with(faults), "run", &[]), 3, "crash fault was never injected");
}

#[test]
fn a_time_limit_that_applies_to_no_request_is_not_checked() {
    let with = |line| {
        format!(
            "{RAFT}script: [{{ at: 1s, through: A, do: put x 1{line} }}]\n\
             run: {{ for: 3s, seeds: 0..1 }}\nexpect: {{ answered_within: 1s }}\n"
        )
    };
    expect(sim(&with(""), "run", &[]), 0, "held in 1 run: answered_within");
    expect(sim(&with(", expect: ok"), "run", &[]), 3, "answered_within was never checked");
}

#[test]
fn an_expected_violation_does_not_hide_another_one() {
    let lesson = "{ always: [linearizable], violated: [script] }";
    let weak = write_then_read("[A, B]", "{ level: weak }", "x", lesson);
    expect(sim(&weak, "run", &["--set", "script.1.expect=value 1"]), 1, "FAILED: linearizable");
}

#[test]
fn text_that_looks_like_a_node_stays_as_it_was_typed() {
    for word in ["n0", "n1"] {
        let scenario = format!(
            "protocol: shared_text\nnodes: [Ann, Bob]\nscript:\n  \
             - {{ at: 0s, through: Ann, do: type {word} at 0 }}\n  \
             - {{ at: 1s, through: Bob, do: read }}\n\
             run: {{ for: 2s, seeds: 0..1 }}\nexpect: {{ always: [strong_convergence] }}\n"
        );
        let typed = format!("type {word} at 0");
        expect(sim(&scenario, "replay", &["--all"]), 0, &format!("read = {word}"));
        expect(sim(&scenario, "replay", &["--export", "history"]), 0, &typed);
        let wrong = ["--set", "script.0.expect=refused"];
        expect(sim(&scenario, "run", &wrong), 1, &format!("{typed}: expected refused"));
    }
}

#[test]
fn a_protocol_in_other_case_is_not_mistaken_for_a_similar_one() {
    for (written, meant) in [("KRaft", "kraft"), ("Raft", "raft"), ("Multi_Paxos", "multi_paxos")] {
        let output = sim(&format!("protocol: {written}\n"), "run", &[]).assert_code(2);
        assert!(output.err.contains(&format!("did you mean `{meant}`?")), "{}", output.err);
    }
}

#[test]
fn an_acknowledgement_that_was_sent_before_the_sync_is_not_denied() {
    for fsync in ["30ms", "7ms"] {
        let scenario = format!(
            "protocol: raft\nnodes: [A, B]\nconfig: {{ flaw: follower_acks_before_sync }}\n\
             network: {{ latency: 1ms }}\ndisk: {{ fsync: {fsync} }}\nschedule:\n  \
             - {{ choice: A Election#1, is: 150ms }}\n  - {{ choice: B Election#1, is: 300ms }}\n\
             run: {{ for: 1s, seeds: 0..1 }}\nexpect: {{ always: [no_stale_acks_counted] }}\n"
        );
        expect(sim(&scenario, "replay", &[]), 1, "B has both written to disk and acknowledged");
    }
}

#[test]
fn the_report_counts_the_runs_in_which_no_reply_could_be_checked() {
    let scenario = "protocol: quorum_store\nnodes: [A, B, C]\nnetwork: { latency: 1ms..100ms }\n\
                    script: [{ at: 1ms, through: A, do: put x 1 }]\n\
                    run: { for: 150ms, seeds: 0..100 }\nexpect: { always: [linearizable] }\n";
    expect(sim(scenario, "run", &[]), 0, " runs, not checked in ");
    let json = sim(scenario, "run", &["--format=json"]).out;
    let property = &json.parse::<serde_json::Value>().unwrap()["properties"][0];
    let unchecked = &property["unchecked"][0];
    assert_eq!(unchecked["kind"], "nothing_to_check");
    assert_eq!(unchecked["runs"], property["tally"]["not_checked"]);
    let (seed, text) = (unchecked["seed"].as_str().unwrap(), unchecked["text"].as_str().unwrap());
    expect(sim(scenario, "run", &[]), 0, &format!("such as seed {seed}: {text})"));
    let longer = sim(scenario, "run", &["--set", "run.for=2s"]).assert_code(0);
    assert!(!longer.words().contains("not checked"), "{}", longer.out);
}
