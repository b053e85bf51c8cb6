use serde_json::{Value, json};
use sim_core::subject::{Rename, Renames};

use super::names::assignment;

const PROTOCOL: Renames = Renames::new(&[
    Rename::property("no_circle", "no_deadlock"),
    Rename::flaw("forgets", "vote_not_durable"),
    Rename::point("came_back", "restarted"),
    Rename::setting("patience", "timeout"),
]);

fn scenario(text: &str) -> String {
    let migrated = super::scenario(text, &|_| PROTOCOL);
    assert_eq!(
        super::scenario(&migrated, &|_| PROTOCOL),
        migrated,
        "a second migration changes it"
    );
    migrated
}

fn failure(file: Value) -> Value {
    super::saved_failure(file, &|_| PROTOCOL).unwrap()
}

/// Migrates the scenario in a saved failure.
fn stored(text: &str, schema: u64) -> String {
    let file = failure(json!({ "schema": schema, "text": Value::from_iter(text.lines()) }));
    let lines = file["text"].as_array().unwrap().iter();
    lines.flat_map(|line| [line.as_str().unwrap(), "\n"]).collect()
}

fn shard(header: &str) -> String {
    String::from_utf8(super::shard_header(header.as_bytes(), &|_| PROTOCOL).unwrap()).unwrap()
}

#[track_caller]
fn assert_means(text: &str, expected: &str) {
    let tree = |text| sim_yaml::read(text).unwrap();
    assert!(tree(text).says_the_same_as(&tree(expected)), "{text}");
}

#[test]
fn a_stored_drift_is_rounded_as_it_was_in_its_run() {
    let text = |[all, own]: [&str; 2]| {
        format!("clock: {{ drift: {all} }}\nnodes: [{{ name: A, clock: {{ drift: {own} }} }}]\n")
    };
    assert_means(
        &stored(&text(["1ms/s..2s/day", "-5ms/day"]), 8),
        &text(["1ms/s..24ppm", "-1ppm"]),
    );
    let config = |protocol, drift| format!("protocol: {protocol}\nconfig: {{ bound: {drift} }}\n");
    assert_means(&stored(&config("raft", "5ms/day"), 8), &config("raft", "1ppm"));
    assert_means(&stored(&config("linux", "5ms/day"), 8), &config("linux", "5ms/day"));
}

#[test]
fn an_old_plan_is_accepted_like_a_drawn_one() {
    let plan = |schema: u64| {
        let file = failure(json!({ "schema": schema, "plan": ["faults: [{ crash: A }]"] }));
        Vec::from_iter(file["plan"].as_array().unwrap().iter().filter_map(Value::as_str)).join("\n")
    };
    assert_means(&plan(8), "faults: [{ crash: A }]\nrules: { required_faults: 1 }");
    assert_means(&plan(9), "faults: [{ crash: A }]");
}

#[test]
fn only_names_are_replaced_and_the_layout_stays() {
    let text = |[property, flaw, point, setting, key]: [&str; 5]| {
        format!(
            "protocol: mine # patience\n\
             about: no_circle\n\
             groups: {{ corrupt: A, byzantine: B }}\n\
             config: {{ flaw: {flaw} }}\n\
             nodes: [came_back, {{ name: patience, config: {{ {setting}: 1s }} }}]\n\
             swarm: {{ faults: {{ {key}: {{ at: [&a {point}] }} }} }}\n\
             measure: *a\n\
             expect: {{ violated: [{property}], often: {{ {point}: 1 }} }}\n\
             matrix:\n\
             \x20 config.{setting}: [1s, 2s]\n\
             \x20 config.flaw: [~, {flaw}]\n\
             \x20 size: {{ 1: {{ nodes.1.config.{setting}: 3s, config: {{ flaw: {flaw} }} }} }}\n"
        )
    };
    assert_eq!(
        scenario(&text(["no_circle", "forgets", "came_back", "patience", "traps"])),
        text(["no_deadlock", "vote_not_durable", "restarted", "timeout", "triggered"])
    );
    assert_means(
        &scenario("protocol: mine\nexpect: { always: [all, not no_circle] }"),
        "protocol: mine\nexpect: { always: [all, not no_deadlock] }",
    );
}

#[test]
fn a_name_is_replaced_behind_an_alias() {
    assert_means(
        &scenario("protocol: mine\nabout: &a no_circle\nexpect: { always: [*a] }"),
        "protocol: mine\nabout: no_circle\nexpect: { always: [no_deadlock] }",
    );
}

#[test]
fn the_former_name_wins_if_a_key_has_both() {
    assert_means(
        &scenario("protocol: mine\nconfig: { timeout: 1s, patience: 2s }"),
        "protocol: mine\nconfig: { timeout: 2s }",
    );
}

#[test]
fn stored_overrides_get_the_current_names() {
    assert_eq!(assignment("config.flaw=forgets", PROTOCOL), "config.flaw=vote_not_durable");
    assert_eq!(assignment("faults.0={ jump: A }", PROTOCOL), "faults.0={ clock_jump: A }");
    assert_eq!(assignment("about=a: [", PROTOCOL), "about=a: [");
    assert_means(
        &scenario("protocol: mine\nregression: { unpinned: [config.patience=1s..2s] }"),
        "protocol: mine\nregression: { unpinned: [config.timeout=1s..2s] }",
    );
}

#[test]
fn versions_are_removed_without_moving_other_lines() {
    assert_eq!(
        scenario(
            "protocol: linux\nconfig:\n  kernel: 4\n  command: a\nswarm:\n  extends: all\n  version: 2\nnodes: 1\n"
        ),
        "protocol: linux\nconfig:\n  \n  command: a\nswarm:\n  extends: all\n\nnodes: 1\n"
    );
    assert_eq!(
        scenario("protocol: linux\nconfig:\n  kernel: 4\n"),
        "protocol: linux\nconfig:\n  {}\n"
    );
}

#[test]
fn a_matrix_of_versions_keeps_its_cells() {
    assert_means(
        &scenario(
            "protocol: linux\nmatrix:\n  swarm.version: [1, 2]\n  k: { old: { config.kernel: 3 } }\n",
        ),
        "protocol: linux\nmatrix:\n  swarm.version: { 1: ~, 2: ~ }\n  k: { old: {} }\n",
    );
}

#[test]
fn other_texts_are_left_to_the_compiler() {
    for text in [
        "protocol: mine\nconfig: { kernel: 1 }\n",
        "protocol: linux\nconfig: { kernel: 5 }\nswarm: { version: latest }\n",
        "protocol: linux\nconfig: { fsync: ext4, known_failures: [a] }\n",
        "protocol: [",
        "just words",
    ] {
        assert_eq!(scenario(text), text);
    }
}

#[test]
fn the_first_kernel_keeps_its_strict_disk() {
    let strict = "protocol: linux\nconfig: { fsync: ext4-strict }\n";
    assert_means(&scenario("protocol: linux\nconfig: { kernel: 1 }\n"), strict);
    assert_means(&scenario("protocol: linux\nconfig: { kernel: 1, fsync: ext4 }\n"), strict);
    assert_means(&stored("protocol: linux\n", 6), strict);
    assert_eq!(stored("protocol: linux\n", 7), "protocol: linux\n");
}

#[test]
fn a_known_failure_of_the_third_kernel_matches_any_part() {
    let expected = "protocol: linux\nconfig: { known_failures: ['^(?s:.*)(?:a|b)', ^c] }";
    for list in ["[a|b, ^c]", "\n  - |\n    a|b\n  - ^c"] {
        let text = format!("protocol: linux\nconfig:\n  kernel: 3\n  known_failures: {list}\n");
        assert_means(&scenario(&text), expected);
    }
}

#[test]
fn a_regression_without_its_section_is_from_the_first_kernel() {
    let header =
        "# It fails.\n# Shrunk from seed 3 of b.yaml:\n#   from 9 faults\n#   to   1 fault\n";
    let body = "protocol: linux\nconfig: { client: a }\nexpect: { always: [durable] }\n";
    let expected = "protocol: linux\nconfig: { fsync: ext4-strict, client: a }\nexpect: { always: [durable, stays_up] }";
    let old = format!("{header}{body}");
    assert_means(&scenario(&old), expected);
    assert_means(&scenario(&old.replace('\n', "\r\n")), expected);
    for text in
        [format!("{old}regression: {{ variations: 2 }}\n"), format!("# Shrunk by hand.\n{body}")]
    {
        assert_eq!(scenario(&text), text);
    }
}

#[test]
fn operations_of_earlier_schemas_keep_their_meaning() {
    let old = "about: read\nprotocol: maelstrom\nclients: { count: 1, think: 1s, mix: { read: 2, 'echo': 1 } }\n\
               script: [{ do: &same read 0 }, { do: *same }, { do: \"echo 7\" }, { do: write 0 1 }]\n";
    let new = old
        .replace("read: 2", "read_existing: 2")
        .replace("read 0", "read_existing 0")
        .replace("echo", "echo_number");
    let with_old_retries = |text: &str| format!("{text}try_every_node: false\n");
    assert_means(&stored(old, 3), &with_old_retries(&new));
    assert_eq!(stored(old, 4), with_old_retries(old));
    assert_eq!(stored(old, 5), old);
    let other = old.replace("maelstrom", "raft");
    assert_eq!(stored(&other, 3), with_old_retries(&other));
    let unmixed = stored("protocol: maelstrom\nclients: { count: 1, rate: 5/s }\n", 3);
    assert!(unmixed.contains("mix: { echo_number: 1 }"), "{unmixed}");
}

#[test]
fn ok_of_earlier_schemas_accepts_any_reply() {
    let script = |word| {
        format!(
            "script: [{{ do: ok, expect: &same {word} }}, {{ expect: *same }}, {{ expect: not_ok }}]\n"
        )
    };
    assert_eq!([5, 6].map(|schema| stored(&script("ok"), schema)), ["answered", "ok"].map(script));
}

#[test]
fn an_old_shard_is_accepted_as_it_ran() {
    let text = "swarm: all\nfaults: [{ crash: A }]\n";
    let migrated = |schema: u64| {
        let header = shard(&json!({ "schema": schema, "sweep": { "text": text } }).to_string());
        serde_json::from_str::<Value>(&header).unwrap()
    };
    let lenient = format!("{text}rules: {{ required_faults: 1 }}");
    assert_means(migrated(6)["lenient_text"].as_str().unwrap(), &lenient);
    assert_eq!(migrated(6)["sweep"]["text"], text);
    assert!(migrated(7)["lenient_text"].is_null());
}

#[test]
fn a_shard_keeps_totals_above_64_bits() {
    let migrated = shard(r#"{"schema":6,"sums":{"simulated_ns":36893488147419103232}}"#);
    assert!(migrated.contains(r#""simulated_ns":36893488147419103232"#), "{migrated}");
}

#[test]
fn a_shard_without_endings_keeps_its_reasons_and_its_evidence() {
    let evidence = json!({
        "requests": { "writes": "achieved", "reads": "tried" },
        "recovery": { "groups": [{ "stalled": 0 }, { "stalled": 2 }] },
    });
    let sums =
        json!({ "ran": 5, "unchecked_reasons": { "a": "it was idle" }, "evidence": evidence });
    let header = shard(&json!({ "schema": 3, "sums": sums }).to_string());
    let sums = &serde_json::from_str::<Value>(&header).unwrap()["sums"];
    assert_eq!(sums["runs_without_ending"], 5);
    assert_eq!(sums["unchecked"]["reasons"]["a"][0]["text"], "it was idle");
    let verified = json!({ "writes": 1, "acknowledged_writes": 1, "reads": 1, "observed_writes": 0, "other_replies": 0 });
    assert_eq!(sums["evidence"]["overall"], json!({ "verified": verified, "has_stopped": true }));
}

#[test]
fn json_of_any_shape_is_left_for_the_reader() {
    for value in [json!(1), json!("a"), json!([1]), json!({ "text": 1, "evidence": [] })] {
        for schema in 1..=super::SHARD_SCHEMA {
            let keys = ["text", "plan", "property", "scenario", "recording", "sweep", "sums"];
            let mut file = Value::from_iter(keys.map(|key| (key, value.clone())));
            file["schema"] = schema.into();
            assert!(shard(&file.to_string()).contains(r#""schema":7"#));
            assert_eq!(failure(file)["schema"], super::FAILURE_SCHEMA);
        }
    }
}

#[test]
fn a_stored_run_keeps_the_retry_that_it_had() {
    let short = "clients: { timeout: 200ms }\n";
    assert_means(&stored(short, 8), "clients: { retry: 250ms, timeout: 200ms }");
    assert_means(&stored(short, 9), short);
    assert_means(&scenario(short), short);
    let header = "# Shrunk from seed 3 of b.yaml:\n#   from 9 faults\n#   to   1 fault\n";
    assert_means(&scenario(&format!("{header}{short}")), &stored(short, 8));
    for same in ["clients: { timeout: 1s }\n", "clients: { timeout: 200ms, retry: 1s }\n"] {
        assert_eq!(stored(same, 8), same);
    }
}
