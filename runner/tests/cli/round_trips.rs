//! Tests that `sim check` gives an exported history the same verdict as the original run. Where that is not possible,
//! the export must either be refused or produce a warning.

use serde_json::Value;

use super::sandbox::Sandbox;

/// The expected result of exporting a run and checking the export.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum ExpectedExportResult {
    /// `sim check` reaches the same verdict as the run.
    Same,
    /// The export is written with a warning, and `sim check` gives no verdict.
    Unchecked,
    /// `sim replay` refuses to export the run in this format, and writes no file.
    Refused,
}

use ExpectedExportResult::{Refused, Same, Unchecked};

const FORMATS: [&str; 3] = ["jepsen", "history", "elle"];

/// A built-in scenario, and the expected result for each of the `FORMATS`.
type ExportCase = (&'static str, [ExpectedExportResult; 3]);

const ALL: [ExpectedExportResult; 3] = [Same; 3];
const NOT_ELLE: [ExpectedExportResult; 3] = [Same, Same, Refused];
const ONLY_DATA: [ExpectedExportResult; 3] = [Refused, Unchecked, Refused];

/// Scenarios whose runs pass. There is at least one for each protocol and each Maelstrom workload.
const CORRECT: &[ExportCase] = &[
    ("ben_or/node_cannot_receive", ONLY_DATA),
    ("bracha/delaying_node", ONLY_DATA),
    ("byzantine_generals/costs", ONLY_DATA),
    ("cache/partial_write", ALL),
    ("causal_memory/replica_cannot_receive", NOT_ELLE),
    ("causal_store/shopping_cart", ONLY_DATA),
    ("circuit_breaker/invalid_requests", ONLY_DATA),
    ("clocks/ordering_close_events", ONLY_DATA),
    ("consistent_hashing/churn", ONLY_DATA),
    ("crdt/partitioned_counter", ONLY_DATA),
    ("crdt/slow_clock", [Unchecked; 3]),
    ("dynamo/cap", [Same, Unchecked, Same]),
    ("erasure_code/disk_dies", ALL),
    ("gossip/rumours_reach_only_members", [Unchecked, Unchecked, Refused]),
    ("hash_ring/node_cannot_receive", ALL),
    ("kademlia/nodes_join", ONLY_DATA),
    ("kraft/dead_replica", ONLY_DATA),
    ("lock_manager/pauses_outlast_leases", ALL),
    ("lock_service/three_way_deadlock", ONLY_DATA),
    ("maelstrom/broadcast", NOT_ELLE),
    ("maelstrom/echo", NOT_ELLE),
    ("maelstrom/g-counter", NOT_ELLE),
    ("maelstrom/g-set", NOT_ELLE),
    ("maelstrom/kafka", NOT_ELLE),
    ("maelstrom/lin-kv", NOT_ELLE),
    ("maelstrom/pn-counter", NOT_ELLE),
    ("maelstrom/txn-list-append", ALL),
    ("maelstrom/txn-rw-register", ALL),
    ("maelstrom/unique-ids", NOT_ELLE),
    ("multi_paxos/leader_cannot_receive", NOT_ELLE),
    ("mvcc/time_travel_reads", ONLY_DATA),
    ("nakamoto/restarts", ONLY_DATA),
    ("paxos/lost_proposals", ONLY_DATA),
    ("pbft/swapped_batches", ALL),
    ("percolator/lossy", ALL),
    ("primary_backup/new_primaries_crash", ALL),
    ("query_tasks/lossy", ONLY_DATA),
    ("quorum_store/weak_consistency", [Unchecked; 3]),
    ("raft/leader_dies", NOT_ELLE),
    ("regions/region_lost", ALL),
    ("registry/registry_restarts", ONLY_DATA),
    ("replicated_log/follower_cannot_receive", ONLY_DATA),
    ("retries/thundering_herd", ONLY_DATA),
    ("saga/lossy", ONLY_DATA),
    ("shared_text/state_based_sync", ONLY_DATA),
    ("swim/false_suspicions", ONLY_DATA),
    ("table_commits/lost_reply", ALL),
    ("transfers/lossy", ONLY_DATA),
    ("two_phase_commit/participant_cannot_receive", ONLY_DATA),
    ("write_ahead_log/crash_during_recovery", NOT_ELLE),
];

/// Scenarios with a deliberate bug that is visible in the clients' history of requests and replies.
const FLAWED: &[ExportCase] = &[
    ("cache/flaws/forgets_to_invalidate", ALL),
    ("lock_manager/flaws/no_fencing", ALL),
    ("maelstrom/flaws/duplicates_counted", NOT_ELLE),
    ("maelstrom/flaws/id_counter_not_durable", NOT_ELLE),
    ("maelstrom/flaws/echoes_previous_request", NOT_ELLE),
    ("maelstrom/flaws/keeps_elements_in_memory", NOT_ELLE),
    ("maelstrom/flaws/keeps_logs_in_memory", NOT_ELLE),
    ("maelstrom/flaws/reply_omits_field", [Unchecked, Unchecked, Refused]),
    ("maelstrom/flaws/reads_an_old_state", ALL),
    ("maelstrom/flaws/stale_local_reads", NOT_ELLE),
    ("maelstrom/flaws/no_retransmission", NOT_ELLE),
    // The Jepsen export is refused for this scenario. The only evidence of the violation is a failed compare-and-set,
    // and Jepsen's checkers ignore failed operations.
    ("multi_paxos/flaws/retry_applied_again", [Refused, Same, Refused]),
    ("percolator/flaws/reads_ignore_locks", ALL),
    ("raft/flaws/no_read_index", ALL),
    ("regions/flaws/reads_locked_rows", [Refused, Same, Same]),
    ("table_commits/flaws/retry_uses_stale_reads", ALL),
    ("transfers/flaws/reads_locked_accounts", ONLY_DATA),
];

fn unwrapped(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Runs a scenario with seed 0, exports its history in every format, and runs `sim check` on each exported file.
fn round_trip((scenario, results): ExportCase, verdict: &str) {
    let sandbox = Sandbox::new();
    let path = format!("{}/../scenarios/{scenario}.yaml", env!("CARGO_MANIFEST_DIR"));
    let export = |formats: &[&str]| {
        let exports: Vec<String> = formats.iter().map(|it| format!("--export={it}={it}")).collect();
        let mut arguments = vec!["replay", &path, "--seed", "0"];
        arguments.extend(exports.iter().map(String::as_str));
        sandbox.sim(&arguments)
    };
    let mut written = Vec::new();
    for (format, expected) in FORMATS.into_iter().zip(results) {
        if expected != Refused {
            written.push((format, expected));
            continue;
        }
        let error = export(&[format]).assert_code(2).err;
        assert!(error.lines().all(|line| line.chars().count() <= 80), "{error}");
        let error = unwrapped(&error);
        let has_reason = error.contains(&format!("cannot export this run as {format}: "));
        assert!(has_reason && error.contains("se --export "), "{scenario}: {error}");
        assert!(!sandbox.at(format).exists(), "{scenario} as {format}");
    }
    let formats: Vec<&str> = written.iter().map(|(format, _)| *format).collect();
    // The exit code is 0 even for the buggy scenarios, because they declare their violation as expected.
    let replayed = export(&formats).assert_code(0);
    assert_eq!(replayed.out.contains("VIOLATED"), verdict == "violated", "{replayed:#?}");
    let notes = unwrapped(&replayed.err);
    let checked = sandbox.sim(&[&["check", "--json"][..], &formats].concat()).out;
    assert_eq!(checked.lines().count(), written.len(), "{scenario}: {checked}");
    for ((format, expected), line) in written.into_iter().zip(checked.lines()) {
        let found: Value = serde_json::from_str(line).expect("the output is valid JSON");
        let is_noted = ["cannot check", "may reach no verdict on"]
            .iter()
            .any(|note| notes.contains(&format!("`sim check` {note} the {format} export")));
        assert_eq!(is_noted, expected == Unchecked, "{scenario} as {format}: {notes}");
        let allowed = if expected == Same { &[verdict][..] } else { &["refused", "unknown"] };
        assert!(allowed.iter().any(|it| found["verdict"] == *it), "{scenario}: {line}");
    }
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn the_export_of_a_correct_run_passes_or_gets_no_verdict() {
    // Skip the `linux` protocol, which needs an installed server. `.ci/run servers` checks its export.
    for entry in
        sim_runner::Catalogue::standard().entries().filter(|it| it.metadata.name != "linux")
    {
        let folder = format!("{}/", entry.metadata.name);
        let is_covered = CORRECT.iter().any(|(scenario, _)| scenario.starts_with(&folder));
        assert!(is_covered, "add a scenario from {folder} to CORRECT");
    }
    CORRECT.iter().for_each(|case| round_trip(*case, "holds"));
}

#[test]
fn the_export_of_a_flawed_run_fails_or_gets_no_verdict() {
    FLAWED.iter().for_each(|case| round_trip(*case, "violated"));
}

/// Runs a scenario with the given scripted requests and exports its history. Returns the contents of the exported file
/// and the notes printed on standard error.
fn scripted(sandbox: &Sandbox, header: &str, script: &[&str], format: &str) -> (String, String) {
    let line =
        |(second, step): (u32, &&str)| format!("  - {{ at: {second}s, through: A, do: {step} }}\n");
    let script: String = (1..).zip(script).map(line).collect();
    let rest = "network: { latency: 1ms }\nrun: { for: 6s, seeds: 0..1 }";
    sandbox.write("run.yaml", &format!("{header}\n{rest}\nscript:\n{script}"));
    let output =
        sandbox.sim(&["replay", "run.yaml", "--seed", "0", "--export", format]).assert_code(0);
    sandbox.write("export", &output.out);
    (output.out, unwrapped(&output.err))
}

#[test]
fn maelstrom_workloads_have_maelstroms_form() {
    let sandbox = Sandbox::new();
    for (workload, script, expected) in [
        ("lin-kv", &["write 0 7", "read 0"][..], ":type :ok, :f :read, :value [0 7]}"),
        ("lin-kv", &["write 0 7", "cas 0 7 8"], ":type :ok, :f :cas, :value [0 [7 8]]}"),
        ("pn-counter", &["add -3", "count finally"], ":f :read, :value -3, :final? true}"),
        ("kafka", &["send 0 7", "drain 1"], r#":f :poll, :value [[:poll {"0" [[0 7]]}]]}"#),
        ("txn-list-append", &[r#"'txn [["append",1,5],["r",1,null]]'"#], "[:r 1 [5]]]}"),
    ] {
        let header = format!(
            "protocol: maelstrom\nnodes: [A]\nconfig: {{ workload: {workload} }}\n\
             expect: {{ always: [well_formed] }}"
        );
        let (text, notes) = scripted(&sandbox, &header, script, "jepsen");
        assert!(text.contains(expected) && notes.is_empty(), "{text}{notes}");
        sandbox.sim(&["check", "export"]).assert_code(0);
    }
}

#[test]
fn an_operation_that_is_not_a_read_or_a_write_is_left_out_with_a_note() {
    let sandbox = Sandbox::new();
    let header = "protocol: raft\nnodes: [A, B, C]\nexpect: { always: all }";
    for format in FORMATS {
        let (text, notes) = scripted(&sandbox, header, &["put x 1", "transfer B", "get x"], format);
        assert!(notes.contains("1 operation") && notes.ends_with("`transfer B` (c1#2)"), "{notes}");
        let checked = sandbox.sim(&["check", "export"]).assert_code(0).words();
        let is_kept = format == "history";
        assert_eq!(text.contains("transfer"), is_kept, "{text}");
        assert_eq!(checked.contains("marked `sim_skip` (1 in total)"), is_kept, "{checked}");
    }
    // If an operation is neither a read nor a write, it is exported without a `reading` field. `sim check` must reject
    // such an operation unless it is marked with `sim_skip`.
    let (text, _) = scripted(&sandbox, header, &["put x 1", "transfer B"], "history");
    sandbox.write("export", &text.replace(r#","sim_skip":true"#, ""));
    assert!(sandbox.sim(&["check", "export"]).assert_code(2).err.contains("has no `reading`"));
}

#[test]
fn options_and_own_models_override_the_check_that_a_file_asks_for() {
    let sandbox = Sandbox::new();
    let export = |scenario: &str| {
        sandbox
            .sim(&["replay", scenario, "--seed", "0", "--export", "jepsen=export"])
            .assert_code(0)
    };
    let strict = ["check", "export", "--consistency", "linearizable"];
    export("causal_memory/replica_cannot_receive");
    let output = sandbox.sim(&["check", "export"]).assert_code(0).words();
    assert!(output.contains("Assumption: the right check is causal"), "{output}");
    sandbox.sim(&strict).assert_code(1);
    export("quorum_store/weak_consistency");
    let error = unwrapped(&sandbox.sim(&["check", "export"]).assert_code(2).err);
    assert!(error.contains("choose a check with --consistency or --model"), "{error}");
    sandbox.sim(&strict).assert_code(1);

    let counter = "{:process 0, :type :invoke, :f :read, :value nil, :sim-check \"NAME\"}\n\
                   {:process 0, :type :ok, :f :read, :value 0}\n";
    sandbox.write("export", &counter.replace("NAME", "none"));
    sandbox.sim(&["check", "export"]).assert_code(2);
    sandbox.counter(&["check", "export"]).assert_code(0);
    sandbox.write("export", &counter.replace("NAME", "strong"));
    assert!(
        sandbox.sim(&["check", "export"]).assert_code(2).err.contains("unknown check `strong`")
    );
}

#[test]
fn a_violation_of_another_property_never_becomes_a_pass() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "run.yaml",
        "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms }\nscript:\n\
         - { at: 1s, through: A, do: put x 1 }\n- { at: 2s, through: A, do: get x, expect: value 2 }\n\
         run: { for: 3s, seeds: 0..1 }\nexpect: { always: all }\n",
    );
    let output = sandbox.sim(&["replay", "run.yaml", "--seed", "0", "--export", "jepsen=export"]);
    let notes = unwrapped(&output.assert_code(1).err);
    assert!(notes.ends_with("which `sim check` does not check"), "{notes}");
    sandbox.sim(&["check", "export"]).assert_code(2);
    sandbox.sim(&["check", "export", "--consistency", "linearizable"]).assert_code(0);
}
