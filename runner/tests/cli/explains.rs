//! Tests the text and JSON output of `sim explain`.

use serde_json::Value;

use super::sandbox::Sandbox;

/// A four-node Raft cluster that is split in half. With the bug `half_counts_as_majority`, two nodes count as a majority,
/// so each half elects a leader.
const EVEN: &str = include_str!("../../../scenarios/raft/even_cluster.yaml");
/// A scenario in which clients read from leaders that are partitioned from the rest of the cluster.
const STALE: &str = include_str!("../../../scenarios/raft/stale_leader_reads.yaml");
/// Command-line options that shorten the `STALE` scenario to its first partition, and select a seed that produces a
/// stale read.
const SHORT: [&str; 10] = [
    "--set",
    "config.flaw=no_read_index",
    "--set",
    "run.for=2500ms",
    "--set",
    "faults=[{ partition: 'A | B,C', at: 1s, until: 2s }]",
    "--set",
    "expect={ always: [linearizable] }",
    "--seed",
    "46",
];

fn sandbox() -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write("even.yaml", EVEN);
    sandbox.write("stale.yaml", STALE);
    sandbox
}

/// A command-line option that gives `sim explain` enough time to finish, even on a slow machine.
const ENOUGH_TIME: &str = "--budget=1h";
const OF_EVEN: [&str; 8] = [
    "explain",
    "--no-shrink",
    "even.yaml",
    "--set",
    "config.flaw=half_counts_as_majority",
    "--seed",
    "0",
    ENOUGH_TIME,
];

fn of_stale() -> Vec<&'static str> {
    [&["explain", "stale.yaml", "--no-shrink", ENOUGH_TIME], &SHORT[..]].concat()
}

fn explained(sandbox: &Sandbox, arguments: &[&str]) -> Value {
    let output = sandbox.sim(&[arguments, &["--format", "json"]].concat()).assert_code(0);
    serde_json::from_str(&output.out).unwrap_or_else(|error| panic!("{error}: {}", output.out))
}

#[test]
fn an_explanation_has_its_three_parts_in_80_columns() {
    let sandbox = sandbox();
    let output = sandbox.sim(&[&OF_EVEN[..], &["--all"]].concat()).assert_code(0);
    for part in [
        "VIOLATED: one_leader_per_term",
        "How it happened",
        "  Causal history of B:",
        "  Causal history of D:",
        "global  partition A,B | C,D",
        "A change that prevents it",
        "The decisive step",
        " <- decisive",
    ] {
        assert!(output.out.contains(part), "{part}: {}", output.out);
    }
    let wide = output.out.lines().filter(|line| !line.contains(" replay "));
    assert!(wide.clone().all(|line| line.chars().count() <= 80), "{}", output.out);
    assert!(!output.out.contains('\u{1b}'), "no colours in a pipe");
}

/// Tests that the default output shows the nodes and operations that the violation message mentions, and the source
/// lines involved.
#[test]
fn it_begins_with_the_evidence() {
    let sandbox = sandbox();
    let brief = sandbox.sim(&OF_EVEN).assert_code(0).out;
    for part in ["B and D", "becomes leader", "election.rs:", "from C: Vote(term 1, granted)"] {
        assert!(brief.contains(part), "{part}: {brief}");
    }
    assert!(brief.lines().count() <= 60, "{brief}");
    let steps = &explained(&sandbox, &of_stale())["evidence"];
    let output = steps.to_string();
    for operation in ["c1#21", "c4#26"] {
        assert!(output.contains(&format!("-> c{} {operation}", &operation[1..2])), "{output}");
    }
    assert!(output.contains("\"line\":\"protocols/crates/raft/src/"), "{output}");
}

/// The explanation must show the disk writes that were lost in a crash, even though they do not appear in any message
/// and the violation does not mention a node.
#[test]
fn a_violated_history_is_explained_with_the_writes_that_a_crash_lost() {
    let output =
        Sandbox::new().sim(&["explain", "hash_ring/flaws/answers_before_sync", ENOUGH_TIME]);
    let brief = output.assert_code(0).out;
    for part in ["disk: loses Entry(x = 1)", "restarts, finds nothing", "replies to c1#2: absent"] {
        assert!(brief.contains(part), "{part}: {brief}");
    }
}

#[test]
fn two_records_of_one_version_are_both_evidence() {
    let output =
        Sandbox::new().sim(&["explain", "dynamo/flaws/version_counter_resets", ENOUGH_TIME]);
    let brief = output.assert_code(0).out;
    assert_eq!(brief.matches("disk: Written(").count(), 2, "{brief}");
    assert!(brief.contains(" state: "), "the state after the violating step: {brief}");
}

/// The explanation must point out a timer that stopped firing. This is easy to miss, because no single step violates a
/// liveness property, and a stopped timer produces no events.
#[test]
fn a_liveness_violation_is_explained_by_the_timer_that_stopped() {
    for (scenario, timer) in [
        (
            "raft/flaws/removed_voter_never_campaigns",
            "B fires its Election timer (never set again)",
        ),
        ("saga/flaws/start_not_durable", "Agency crash cancels timer Silence(c1#1)"),
    ] {
        let brief = Sandbox::new()
            .sim(&["explain", scenario, "--no-shrink", ENOUGH_TIME])
            .assert_code(0)
            .out;
        assert!(brief.contains(timer), "{timer}: {brief}");
        assert_eq!(brief.matches("(never set again)").count(), 1, "{brief}");
    }
}

/// Recording node states is slow, so it must stop when the time budget expires. This test uses a run with more than
/// 1,000 events, because a shorter one may record its states in overtime.
#[test]
fn states_are_not_recorded_beyond_the_budget() {
    let sandbox = sandbox();
    let changes = |budget: &str| {
        let flaw = "--set=config.flaw=acknowledged_before_committed";
        let explanation = explained(&sandbox, &["explain", "late.yaml", flaw, budget]);
        let steps = explanation["evidence"].as_array().expect("the value is an array");
        assert!(steps.iter().any(|step| step["line"].is_string()), "{explanation}");
        (steps.iter().any(|step| step["changes"].is_array()), explanation["is_complete"] == true)
    };
    sandbox.write(
        "late.yaml",
        "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms }\n\
         config: { heartbeat: 2ms }\nscript: [{ at: 800ms, through: A, do: put x 1 }]\n\
         run: { for: 1s, seeds: 0..1 }\nexpect: { always: [acknowledged_is_committed] }\n",
    );
    assert_eq!(changes("--budget=1ns"), (false, false));
    assert_eq!(changes(ENOUGH_TIME), (true, true));
}

#[test]
fn a_long_file_name_keeps_its_line_number() {
    let scenario = "consistent_hashing/flaws/answers_before_sync";
    let brief =
        Sandbox::new().sim(&["explain", scenario, "--no-shrink", ENOUGH_TIME]).assert_code(0).out;
    let (_, after) = brief.split_once("_hashing/src/lib.rs:").unwrap_or_else(|| panic!("{brief}"));
    assert!(after.lines().next().is_some_and(|line| line.parse::<u32>().is_ok()), "{brief}");
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn it_does_not_depend_on_the_number_of_threads() {
    let sandbox = sandbox();
    for arguments in [OF_EVEN.to_vec(), of_stale()] {
        let with = |jobs: &str| {
            sandbox.sim(&[&arguments[..], &["--jobs", jobs]].concat()).assert_code(0).out
        };
        assert_eq!(with("1"), with("3"));
    }
}

#[test]
fn each_chain_begins_with_a_timer() {
    let sandbox = sandbox();
    let explanation = explained(&sandbox, &OF_EVEN);
    let chains = explanation["chains"].as_array().expect("the value is an array");
    assert_eq!(chains.iter().map(|chain| &chain["to"]).collect::<Vec<_>>(), ["B", "D"]);
    for chain in chains {
        let links = chain["links"].as_array().expect("the value is an array");
        assert_eq!(links[0]["what"], "timer Election fires");
        let times: Vec<u64> = links.iter().filter_map(|link| link["time_ns"].as_u64()).collect();
        assert!(times.is_sorted() && times.len() == links.len(), "{links:?}");
        assert!(links.iter().any(|link| link["becomes"] == "leader"), "{links:?}");
    }
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn a_stale_read_is_explained_by_the_read_and_what_it_missed() {
    let sandbox = sandbox();
    let explanation = explained(&sandbox, &of_stale());
    let names = explanation["chains"].as_array().expect("the value is an array");
    let names: Vec<&Value> = names.iter().map(|chain| &chain["to"]).collect();
    // These are the write that was read, the one that replaced it, and the read.
    assert_eq!(names, ["c2#18", "c1#21", "c4#26"]);
    let time = |key: &str| explanation[key].as_u64().expect("a time");
    assert_eq!((time("broken_ns"), time("seen_ns")), (1_339_980_331, 2_500_000_000));
    let futures = &explanation["futures"];
    let points = futures["points"].as_array().expect("the value is an array");
    let failing: Vec<u64> = points.iter().filter_map(|point| point["failing"].as_u64()).collect();
    assert!(failing[0] < 20 && failing.last() == Some(&40), "{failing:?}");
    let lost =
        usize::try_from(futures["lost"]["point"].as_u64().expect("there is a decisive interval"))
            .expect("the number fits in usize");
    assert!(failing[lost] - failing[lost - 1] >= 10, "{failing:?}");
}

/// A timeout is caused by the absence of a message, so there is no chain of delivered messages to show. The explanation
/// must instead show the messages that never arrived.
#[test]
fn a_missing_answer_is_explained_by_what_did_not_arrive() {
    let sandbox = sandbox();
    sandbox.write(
        "cut.yaml",
        "protocol: raft\nnodes: [n1, n2, n3]\nnetwork: { latency: 1ms }\n\
         script: [{ at: 5s, through: n1, do: put x 1, expect: ok }]\n\
         faults: [{ partition: 'n1 | n2,n3', at: 3s, until: 10s }]\n\
         run: { for: 15s, seeds: 0..1 }\nexpect: { always: [linearizable] }\n",
    );
    let output =
        sandbox.sim(&["explain", "cut.yaml", "--seed=0", "--no-shrink", "--all"]).assert_code(0);
    for part in [
        "c1      invokes c1#1 put x 1",
        "n1      receives request c1#1: put x 1",
        "sends to n2, n3: RequestVote(",
        " cut)",
        "global  partition n1 | n2,n3",
    ] {
        assert!(output.out.contains(part), "{part}: {}", output.out);
    }
}

/// `sim explain` suggests a change to one random decision that prevents the failure. Adding it to the scenario's
/// `schedule` must make the run pass.
#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn the_counterfactual_passes_when_added_to_the_schedule() {
    let sandbox = sandbox();
    let sibling = &explained(&sandbox, &of_stale())["sibling"];
    assert!(sibling["breaks_ns"].is_null(), "{sibling}");
    let entry = sibling["entry"].as_array().expect("the value is an array").iter();
    let entry = entry.map(|pair| {
        let text = |index: usize| pair[index].as_str().expect("the value is a string");
        format!("{}: {}", text(0), text(1))
    });
    let entry = entry.collect::<Vec<_>>().join("\n    ");
    sandbox.write("sibling.yaml", &format!("{STALE}schedule:\n  - {entry}\n"));
    let output = sandbox.sim(&[&["replay", "sibling.yaml"], &SHORT[..]].concat());
    assert!(output.assert_code(0).out.contains("passed: "), "{entry}");
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn a_run_is_shrunk_first_and_the_last_line_replays_the_shrunk_run() {
    let sandbox = sandbox();
    let arguments =
        ["explain", "even.yaml", "--set=config.flaw=half_counts_as_majority", "--seed=0"];
    let arguments = [&arguments[..], &[ENOUGH_TIME]].concat();
    let output = sandbox.sim(&arguments).assert_code(0);
    assert!(output.out.starts_with("even.yaml, seed 0, after shrinking\n"), "{}", output.out);
    assert_eq!(output.out.matches("^ this step differs").count(), 1, "{}", output.out);
    assert!(output.out.lines().count() <= 60, "{}", output.out);
    let violated = output.out.lines().nth(2).expect("the violation").trim();
    let replay: Vec<&str> =
        output.last_line().split(' ').skip_while(|it| *it != "replay").collect();
    assert!(sandbox.sim(&replay).assert_code(1).out.contains(violated), "{violated}");

    let (original, shrunk) = (&arguments, &[&arguments[..], &["--shrink"]].concat());
    assert!(explained(&sandbox, original)["shrunk_scenario"].is_null());
    assert_eq!(explained(&sandbox, shrunk)["shrunk_scenario"], replay[1]);
    let blind = explained(&sandbox, &[&arguments[..], &["--no-control"]].concat());
    assert!(blind["first_difference"].is_null(), "{blind}");
}

/// With fixed heartbeats and latencies, the only random decisions are election timeouts. The suggested change must
/// therefore be a timeout within the configured range.
#[test]
fn a_changed_decision_has_a_value_that_the_scenario_can_draw() {
    let sandbox = sandbox();
    let ranges = ["--set=network.latency=5ms", "--set=config.election_timeout=150ms..300ms"];
    let mut changed = 0;
    for seed in ["--seed=0", "--seed=1", "--seed=2"] {
        let flawed = ["explain", "even.yaml", "--set=config.flaw=half_counts_as_majority", seed];
        let sibling =
            &explained(&sandbox, &[&flawed[..], &ranges, &[ENOUGH_TIME]].concat())["sibling"];
        let Some(value) = sibling["entry"][1][1].as_str() else { continue };
        let millis =
            value.parse::<sim_core::Duration>().expect("a duration").as_nanos() / 1_000_000;
        let is_timeout = sibling["entry"][0][1].as_str().is_some_and(|it| it.contains("Election"));
        assert!(is_timeout && (150..=300).contains(&millis), "{sibling}");
        changed += 1;
    }
    assert!(changed > 0);
}

#[test]
fn a_liveness_violation_is_explained_by_the_last_exchange_with_the_node_that_lags() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "lags.yaml",
        "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms }\n\
         script: [{ at: 2s, through: A, do: put x 1 }]\n\
         faults: [{ partition: 'A,B | C', at: 0s }]\n\
         run: { for: 6s, seeds: 0..1 }\nexpect: { eventually: { same_log: 1s } }\n",
    );
    let output = sandbox
        .sim(&["explain", "lags.yaml", "--no-shrink", "--all", ENOUGH_TIME])
        .assert_code(0)
        .out;
    for part in ["sends to C: AppendEntries", "knows of C: ", "matched = 0"] {
        assert!(output.contains(part), "{part}: {output}");
    }
}

#[test]
fn a_stuck_cluster_is_explained_by_its_final_states_and_what_repeats() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "stuck.yaml",
        "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms }\n\
         faults: [{ partition: 'A,B | C', at: 0s }]\n\
         run: { for: 3s, seeds: 0..1 }\nexpect: { eventually: { same_log: 2s } }\n",
    );
    let brief =
        sandbox.sim(&["explain", "stuck.yaml", "--no-shrink", ENOUGH_TIME]).assert_code(0).out;
    let mut rest = brief.as_str();
    for part in [
        "The final state of each node",
        "C: candidate",
        "commit = 0",
        "What repeats after 1000.",
        "C sends to A, B: RequestVote(",
        "times each: never delivered (cut)",
        "The most relevant steps",
    ] {
        rest = rest.split_once(part).unwrap_or_else(|| panic!("{part}: {brief}")).1;
    }
}

/// Checks the data embedded in the HTML file. The tests in `tests/browser` check how it is rendered.
#[test]
fn an_explanation_can_be_written_as_html() {
    let sandbox = sandbox();
    let output = sandbox.sim(&[&OF_EVEN[..], &["--html", "page.html"]].concat()).assert_code(0);
    assert!(output.out.contains("\n  page.html: "), "{}", output.out);
    let page = sandbox.read("page.html");
    let explained = serde_json::to_string(&explained(&sandbox, &OF_EVEN)["futures"]["points"]);
    assert!(page.contains(&format!("\"points\":{}", explained.expect("valid JSON"))));
}

#[test]
fn a_seed_that_passes_cannot_be_explained() {
    let sandbox = sandbox();
    let output = sandbox.sim(&["explain", "even.yaml", "--seed", "0"]).assert_code(3);
    assert!(output.err.contains("does not fail, so there is nothing to explain"), "{}", output.err);
    let output = sandbox.sim(&["explain", "even.yaml"]).assert_code(2);
    assert!(output.err.contains("no seed given"), "{}", output.err);
}

#[test]
fn a_saved_failure_is_explained_like_its_seed() {
    let sandbox = sandbox();
    let flaw = ["--set", "config.flaw=half_counts_as_majority", "--seeds", "0..1", "--quiet"];
    let _ = sandbox.sim(&[&["run", "even.yaml"], &flaw[..]].concat()).assert_code(1);
    let kept = "results/even/failures/one_leader_per_term-0.json";
    let explanation = explained(&sandbox, &["explain", kept]);
    assert_eq!(explanation["chains"], explained(&sandbox, &OF_EVEN)["chains"]);
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn a_restart_shows_the_state_that_it_lost() {
    let flaw = "--set=config.flaw=vote_not_durable";
    let command = ["explain", "raft/lost_vote", flaw, "--seed=0", "--no-control", ENOUGH_TIME];
    let output = Sandbox::new().sim(&command).assert_code(0);
    let after_restart = output.out.lines().skip_while(|line| !line.contains("restarts")).nth(1);
    assert!(
        after_restart
            .is_some_and(|line| line.contains("state: ") && line.ends_with("vote A -> none")),
        "{}",
        output.out
    );
}

#[test]
fn state_that_is_not_durable_is_shown_in_a_restart() {
    let sandbox = Sandbox::new();
    let scenario = "protocol: raft\nnodes: 3\nconfig: { flaw: vote_not_durable }\n\
                    network: { latency: 1ms }\nrun: { for: 1s, seeds: 0..1 }\n\
                    expect: { always: [state_is_durable] }\n";
    sandbox.write("vote.yaml", scenario);
    let output = sandbox.sim(&["explain", "vote.yaml", "--no-shrink"]).assert_code(0).words();
    let (run, restart) = output.split_once("restarted now").expect(&output);
    assert!(!run.contains("restarts"), "{output}");
    assert!(restart.contains("finds on disk: Vote(term 1, no vote)"), "{output}");
    assert!(restart.contains("-> none"), "{output}");
}

#[cfg(feature = "all-protocols")]
#[test]
fn an_acknowledged_record_that_a_crash_loses_is_called_a_lost_write() {
    let sandbox = Sandbox::new();
    let scenario = "protocol: quorum_store\nnodes: [A, B, C]\n\
                    config: { flaw: acknowledges_before_sync }\n\
                    network: { latency: 1ms }\ndisk: { fsync: 50ms }\n\
                    script: [{ at: 100ms, through: A, do: put x 1 }, { at: 1s, through: B, do: get x }]\n\
                    faults: [{ crash: A, at: 170ms }, { crash: 'B,C', at: 170ms, until: 300ms }]\n\
                    run: { for: 2s, seeds: 0..1 }\nexpect: { always: [linearizable] }\n";
    sandbox.write("loss.yaml", scenario);
    let output = sandbox.sim(&["explain", "loss.yaml", "--no-shrink"]).assert_code(0).words();
    assert!(output.contains("lost write: c1#1 caused it, and was acknowledged at"), "{output}");
}

#[test]
fn a_stuck_cluster_is_explained_with_the_last_changes_to_its_state() {
    let explain = ["explain", "replicated_log/flaws/never_shrinks_isr", "--no-shrink", ENOUGH_TIME];
    let text = sandbox().sim(&explain).assert_code(0).out;
    assert!(text.contains("state: leadership.followers.C.due 0 -> 1"), "{text}");
}

#[test]
fn many_short_faults_do_not_hide_one_that_is_still_active() {
    let pauses: Vec<_> =
        (1..10).map(|at| format!("{{ pause: A, at: {at}0ms, until: {at}1ms }}")).collect();
    let faults = format!(
        "--set=faults=[{{ partition: 'A,B | C,D', at: 0s, until: 2s }}, {}]",
        pauses.join(", ")
    );
    let text =
        sandbox().sim(&[&OF_EVEN[..7], &[&faults, "--budget=1ms"]].concat()).assert_code(0).out;
    assert!(text.contains("are not shown") && text.contains("partition A,B | C,D"), "{text}");
}

#[test]
fn a_failed_sync_is_always_shown() {
    let sandbox = Sandbox::new();
    let scenario = "protocol: raft\nnodes: [A, B, C]\nconfig: { disk: parallel }\n\
                    network: { latency: 1ms }\ndisk: { fsync: 2ms }\n\
                    script: [{ at: 500ms, through: A, do: put x 1 }, { at: 1s, through: A, do: get y, expect: 7 }]\n\
                    faults: [{ disk_full: 'A,B,C', at: 490ms, until: 520ms }]\n\
                    run: { for: 2s, seeds: 0..1 }\nexpect: { always: [linearizable] }\n";
    sandbox.write("sync.yaml", scenario);
    let text =
        sandbox.sim(&["explain", "sync.yaml", "--no-shrink", "--budget=1ms"]).assert_code(0).out;
    assert!(text.contains("disk: sync 1 failed") && text.lines().count() <= 60, "{text}");
}

/// C cannot hear the others, so it keeps requesting votes. Only some of its requests depose a leader.
#[test]
fn a_repeated_message_is_shown_with_its_own_effects_and_handler() {
    let sandbox = Sandbox::new();
    let scenario = "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms }\n\
                    faults: [{ cut: 'A,B -> C', at: 0s }]\n\
                    run: { for: 5s, seeds: 0..1 }\nexpect: { eventually: { same_log: 4s } }\n";
    sandbox.write("deaf.yaml", scenario);
    let explanation = explained(&sandbox, &["explain", "deaf.yaml", ENOUGH_TIME]);
    let repeated = explanation["stall"]["repeated"].as_array().expect("the value is an array");
    let on_one_link = repeated
        .iter()
        .filter(|input| input["from"] == "C" && input["to"].to_string().contains('A'));
    assert!(on_one_link.count() > 1, "only some requests depose a leader: {repeated:#?}");
    for step in explanation["steps"].as_array().expect("the value is an array") {
        if step["input"] == "timer Election fires" {
            // The timeout's handler is in these two files, whereas `disk.rs` writes the vote for several handlers.
            let line = step["handler"]["line"].to_string();
            assert!(line.contains("prevote.rs") || line.contains("election.rs"), "{step}");
        }
    }
}

#[test]
fn a_step_with_too_many_effects_still_lists_its_forged_messages() {
    let flaw = "--set=config.flaw=echo_by_majority";
    let explain = ["explain", "bracha/equivocation", flaw, "--seed=0", "--no-shrink", ENOUGH_TIME];
    let text = Sandbox::new().sim(&explain).assert_code(0).out;
    let is_shortened = |line: &str| line.contains("(forged)") && line.ends_with(" more");
    assert!(text.lines().any(is_shortened), "{text}");
}
