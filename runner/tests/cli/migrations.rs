//! Tests that failures saved in earlier versions of the file format can still be replayed, even though some defaults
//! have changed since then. The files in `tests/schema_N` were written by the last build that used version N, and cannot
//! be regenerated.

use std::fs;
use std::path::Path;

use super::sandbox::{CommandOutput, Sandbox};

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
    let new = replay("reads_its_own_copy.json", 3, 4).assert_code(3).words();
    assert!(new.contains("NOT THE SAME RUN"), "{new}");
}

#[test]
fn a_client_still_retries_at_the_same_nodes() {
    let old = replay("skips_a_node.json", 4, 4).assert_code(1).words();
    assert!(old.contains("VIOLATED: leader_completeness"), "{old}");
    let new = replay("skips_a_node.json", 4, 5).assert_code(3).words();
    assert!(new.contains("NOT THE SAME RUN"), "{new}");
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
fn an_earlier_ending_follows_the_current_rules() {
    let old = replay("other_ending.json", 7, 7).assert_code(1).words();
    assert!(old.contains("VIOLATED: still_works"), "{old}");
    assert!(old.contains("up to its scheduled end. Its ending follows the rules"), "{old}");
    let new = replay("other_ending.json", 7, 8).words();
    assert!(new.contains("NOT THE SAME RUN"), "{new}");
}

/// In version 3 of `swarm: all`, this seed has a sole loss instead.
#[test]
fn a_shard_keeps_the_second_version_of_the_swarm() {
    let (folder, sandbox) =
        (concat!(env!("CARGO_MANIFEST_DIR"), "/tests/schema_7"), Sandbox::new());
    sandbox.sim(&["merge", folder]).assert_code(1);
    let saved = "results/s/failures/answered_is_kept-37.json";
    let replay = sandbox.sim(&["replay", saved]).assert_code(1).words();
    assert!(replay.contains("C became the primary in view 5"), "{replay}");
}
