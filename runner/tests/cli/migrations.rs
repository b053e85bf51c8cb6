//! Tests that failures saved in earlier versions of the file format can still be replayed, even though some defaults
//! have changed since then. The files in `tests/schema_N` were written by the last build that used version N, and cannot
//! be regenerated.

use std::fs;
use std::path::Path;

use super::sandbox::{CommandOutput, Sandbox};

const DIVERGES: &str = "The runs diverge at event ";

/// Replays a saved failure after changing its format version from `written` to `schema`.
fn replay(name: &str, written: u32, schema: u32) -> CommandOutput {
    let file =
        Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/schema_{written}")).join(name);
    let saved = fs::read_to_string(file).expect("the saved failure exists");
    let sandbox = Sandbox::new();
    let key = |schema| format!("\"schema\": {schema}");
    sandbox.write(name, &saved.replace(&key(written), &key(schema)));
    sandbox.sim(&["replay", name])
}

#[test]
fn a_failure_with_settings_that_its_run_replaced_still_replays() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "s.yaml",
        "protocol: quorum_store\nnodes: 3\nconfig: { write_quorum: 3 }\nnetwork: { latency: 1ms }\n\
         script: [{ at: 1s, through: A, do: put x 1, expect: no_reply }]\n\
         run: { for: 3s, seeds: 1 }\nexpect: { always: all }\n",
    );
    sandbox.sim(&["run", "s.yaml"]).assert_code(1);
    let saved = sandbox.read("results/s/failures/script-0.json");
    let saved = saved.replace("write_quorum: 3", "write_quorum: 5");
    sandbox.write("new.json", &saved);
    sandbox.sim(&["replay", "new.json"]).assert_code(2);
    let mut old = sandbox.json("new.json");
    old["schema"] = 8.into();
    sandbox.write("old.json", &old.to_string());
    let output = sandbox.sim(&["replay", "old.json"]).assert_code(1).words();
    assert!(output.contains("VIOLATED: script"), "{output}");
}

#[test]
fn echo_still_sends_numbers() {
    let old = replay("echoes_the_last.json", 3, 3).assert_code(1).words();
    assert!(old.contains("in reply to 1000001"), "{old}");
    let new = replay("echoes_the_last.json", 3, 4).words();
    assert!(new.contains("in reply to \"Please echo 1000001\""), "{new}");
}

#[test]
fn a_read_of_a_missing_key_is_still_refused() {
    let old = replay("reads_its_own_copy.json", 3, 3).assert_code(1).words();
    assert!(old.contains("VIOLATED: linearizable"), "{old}");
    assert!(!old.contains(DIVERGES), "{old}");
    let new = replay("reads_its_own_copy.json", 3, 4).words();
    assert!(new.contains(DIVERGES), "{new}");
}

#[test]
fn a_client_still_retries_at_the_same_nodes() {
    let old = replay("skips_a_node.json", 4, 4).assert_code(1).words();
    assert!(old.contains("VIOLATED: leader_completeness"), "{old}");
    assert!(!old.contains(DIVERGES), "{old}");
    let new = replay("skips_a_node.json", 4, 5).words();
    assert!(new.contains(DIVERGES), "{new}");
}

#[test]
fn a_shard_with_such_a_retry_merges_and_saves_its_failure() {
    let (folder, sandbox) =
        (concat!(env!("CARGO_MANIFEST_DIR"), "/tests/schema_4"), Sandbox::new());
    let merged = sandbox.sim(&["merge", folder]).assert_code(1);
    assert_eq!(merged.last_line(), "FAILED: leader_completeness was violated in 1 of 1 run");
    sandbox.sim(&["replay", "results/s/failures/leader_completeness-23.json"]).assert_code(1);
}

#[test]
fn ok_still_accepts_a_failure_reply() {
    let old = replay("ok_accepts_aborted.json", 5, 5).assert_code(1).words();
    assert!(old.contains("expected committed, got aborted"), "{old}");
    let new = replay("ok_accepts_aborted.json", 5, 6).words();
    assert!(new.contains("expected ok, got aborted"), "{new}");
}

#[test]
fn a_run_with_another_ending_still_fails_and_says_where_it_differs() {
    let replay = replay("other_ending.json", 7, 7).assert_code(1).words();
    assert!(replay.contains("VIOLATED: still_works"), "{replay}");
    assert!(replay.contains(DIVERGES), "{replay}");
}

/// The shard's build drew other runs from its two seeds than this build does. Only the first still fails.
#[test]
fn a_merge_reports_the_seed_that_it_cannot_repeat_and_saves_the_other() {
    let folder =
        concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/406f92bd/shards/swarm_version_2");
    for extra in [&[][..], &["--any-build"]] {
        let sandbox = Sandbox::new();
        let merged = sandbox.sim(&[&["merge", folder], extra].concat()).assert_code(1).words();
        assert!(merged.contains("this build cannot repeat seed 40"), "{merged}");
        assert!(merged.contains("it violated acknowledged_writes_durable: "), "{merged}");
        assert!(!merged.contains("--seed 40"), "{merged}");
        assert!(merged.ends_with("was violated in 2 of 2 runs"), "{merged}");
        let saved = |seed| {
            format!("results/swarm_version_2/failures/acknowledged_writes_durable-{seed}.json")
        };
        sandbox.sim(&["replay", &saved(39)]).assert_code(1);
        assert!(!sandbox.at(&saved(40)).exists());
    }
}
