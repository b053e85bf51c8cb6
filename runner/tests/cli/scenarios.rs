//! Tests the errors and warnings for missing, unreadable and questionable scenarios.

use super::sandbox::{RAFT, Sandbox};

/// Asserts that both `sim run` and `sim replay` reject the scenario at `path`, with an error that contains `part`.
#[track_caller]
fn assert_rejected(sandbox: &Sandbox, path: &str, part: &str) {
    for arguments in [&["run", path][..], &["replay", path, "--seed", "0"]] {
        let output = sandbox.sim(arguments).assert_code(2);
        assert!(output.err.starts_with(&format!("{path}: ")), "{}", output.err);
        assert!(output.err.contains(part), "{path}: {}", output.err);
        assert!(output.err.contains("help: "), "{path}: {}", output.err);
        assert_eq!(output.out, "");
    }
    assert!(!sandbox.at("results").exists(), "nothing ran");
}

#[test]
fn a_path_that_is_not_a_scenario_is_explained() {
    let sandbox = Sandbox::new();
    let folder = sandbox.sim(&["replay", "scenarios", "--seed", "0"]).assert_code(2);
    assert!(folder.err.starts_with("scenarios: expected a scenario file, found a folder"));
    assert_rejected(&sandbox, "scenarios/agre.yaml", "no such file");
    assert_rejected(&sandbox, "scenario/ring.yaml", "the folder scenario does not exist");
    sandbox.write("empty.yaml", "");
    assert_rejected(&sandbox, "empty.yaml", "this file is empty");
}

#[test]
fn a_scenario_as_large_as_a_disk_is_refused_without_being_read() {
    let sandbox = Sandbox::new();
    let large = std::fs::File::create(sandbox.at("large.yaml")).expect("the file is accessible");
    // This creates a sparse file, so it does not really use a gigabyte of disk space.
    large.set_len(1 << 30).expect("the file can be extended");
    assert_rejected(&sandbox, "large.yaml", "this file is too large");
    #[cfg(unix)]
    assert_rejected(&sandbox, "/dev/zero", "this file is too large");
}

#[test]
#[cfg(unix)]
fn a_pipe_without_a_writer_does_not_block() {
    let sandbox = Sandbox::new();
    let made = std::process::Command::new("mkfifo").arg(sandbox.at("pipe.yaml")).status();
    assert!(made.expect("mkfifo is installed").success());
    assert_rejected(&sandbox, "pipe.yaml", "expected a file, found a named pipe");
    std::fs::rename(sandbox.at("pipe.yaml"), sandbox.at("scenarios/pipe.yaml"))
        .expect("the pipe can be renamed");
    let list = sandbox.sim(&["list", "scenarios"]).assert_code(0).out;
    assert!(
        list.contains("scenarios/pipe.yaml         invalid: expected a file, found a named pipe"),
        "{list}"
    );
}

#[test]
#[cfg(unix)]
fn a_scenario_may_come_from_another_program() {
    let sandbox = Sandbox::new();
    let run = "\"$SIM\" run /dev/stdin --seeds 2 --quiet";
    let output = sandbox.shell(&format!("cat scenarios/small/agree.yaml | {run}")).assert_code(0);
    assert!(output.out.starts_with("PASSED: "), "{}", output.out);
}

#[test]
#[cfg(unix)]
fn a_scenario_that_may_not_be_read_says_so() {
    use std::os::unix::fs::PermissionsExt as _;
    let sandbox = Sandbox::new();
    sandbox.write("locked.yaml", RAFT);
    let locked = sandbox.at("locked.yaml");
    std::fs::set_permissions(&locked, std::fs::Permissions::from_mode(0o000))
        .expect("the permissions can be changed");
    // Permissions do not apply to root, so only expect an error if the file really is unreadable.
    if std::fs::read(&locked).is_err() {
        assert_rejected(&sandbox, "locked.yaml", "cannot read this file: permission denied");
    } else {
        let _ = sandbox.sim(&["run", "locked.yaml", "--seeds", "1"]).assert_code(0);
    }
}

/// Asserts that a scenario passes and produces exactly the given warnings.
#[track_caller]
fn assert_warns(scenario: &str, warnings: &[&str]) {
    let sandbox = Sandbox::new();
    sandbox.write("mine.yaml", scenario);
    let output = sandbox.sim(&["run", "mine.yaml", "--seeds", "1", "--quiet"]).assert_code(0);
    let words = output.err.split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(words.matches("warning: ").count(), warnings.len(), "{}", output.err);
    for warning in warnings {
        assert!(words.contains(warning), "{warning}: {}", output.err);
    }
    assert_eq!(output.words().matches("warning: ").count(), warnings.len(), "{}", output.out);
}

#[track_caller]
fn assert_refused(scenario: &str, error: &str) {
    let sandbox = Sandbox::new();
    sandbox.write("mine.yaml", scenario);
    let output = sandbox.sim(&["run", "mine.yaml"]).assert_code(2);
    let words = output.err.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(words.contains(error), "{error}: {}", output.err);
}

#[test]
fn ineffective_settings_cause_a_warning() {
    let until = |until| {
        let when = format!("when: {{ step: Heartbeat, from: 2s, until: {until}, times: 1 }}");
        let old = "  - crash: A\n    at: 1s\n    until: 2s\n";
        assert!(RAFT.contains(old));
        RAFT.replace(old, &format!("  - crash: it\n    {when}\n    lasting: 500ms\n"))
    };
    assert_warns(&until("2500ms"), &[]);
    assert_refused(
        &until("2400ms"),
        "this fault would end at 2400ms, before `lasting` has elapsed",
    );
    let allow_overlap = until("2600ms").replace("lasting:", "allow_overlap: true\n    lasting:");
    assert_warns(&allow_overlap, &["`allow_overlap` has no effect together with `when`"]);
}

/// Naming a node after a role, such as `leader`, causes a warning instead of an error, because earlier releases allowed
/// it.
#[test]
fn a_node_name_shadows_a_role_with_a_warning() {
    let names = |name: &str| RAFT.replace("[A, B, C]", &format!("[{name}, B, C]"));
    let crashes = |name: &str| names(name).replace("crash: A", &format!("crash: {name}"));
    let leader = "mine.yaml:8:12: warning: `leader` is interpreted as the name of a node, not as the node in this role";
    assert_warns(&crashes("leader"), &[leader]);
    assert_warns(&names("leader").replace("crash: A", "crash: B"), &[]);
    assert_warns(
        &crashes("it"),
        &["`it` is interpreted as the name of a node, not as the node that triggers"],
    );
    assert_warns(&crashes("leaders"), &[]);
    assert_warns(&crashes("receiver"), &[]);
    let slow = names("all").replace("crash: A", "link: all\n    loss: 1%");
    assert_warns(&slow, &["`all` means every link here"]);
    // No warning is needed, because the node named `follower` is also the only node in that role.
    assert_warns(
        "protocol: raft\nnodes: [follower]\nfaults: [{ crash: follower, at: 1s }]\n\
         run: { for: 2s, seeds: 1 }\nexpect: { always: [no_panic] }\n",
        &[],
    );
}

#[test]
fn a_fault_names_one_role_and_says_what_to_write_for_two() {
    let sandbox = Sandbox::new();
    let crashes = |names: &str| RAFT.replace("crash: A", &format!("crash: {names}"));
    for names in ["leader,follower", "[leader, follower]", "[A, leader, follower]"] {
        sandbox.write("two.yaml", &crashes(names));
        let output = sandbox.sim(&["run", "two.yaml"]).assert_code(2);
        let what = "a fault can target only one role, and this fault already targets `leader`";
        let words = output.err.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(words.contains(what), "{names}: {}", output.err);
        assert!(
            output.err.contains("or add a separate fault for the follower"),
            "{names}: {}",
            output.err
        );
    }
    for names in ["leader,B", "[leader]", "[leader, B]"] {
        sandbox.write("one.yaml", &crashes(names));
        let _ = sandbox.sim(&["run", "one.yaml", "--seeds", "1"]).assert_code(0);
    }
}

#[test]
fn a_range_may_contain_spaces() {
    let sandbox = Sandbox::new();
    let ranges = RAFT.replace("0..", "0 .. ").replace("1ms..10ms", "1 ms .. 10 ms");
    assert_ne!(ranges, RAFT);
    sandbox.write("wide.yaml", &ranges);
    let output = sandbox.sim(&["run", "wide.yaml", "--seeds", "0 .. 3"]).assert_code(0);
    assert!(output.out.contains(" 3 seeds in "), "{}", output.out);
    let _ = sandbox.sim(&["run", "wide.yaml", "--seeds", "3 .. 0"]).assert_code(2);
}

#[test]
fn a_replaced_setting_is_refused_and_an_ignored_one_causes_a_warning() {
    let scenario = |protocol: &str, nodes: &str, config: &str| {
        format!(
            "protocol: {protocol}\nnodes: {nodes}\nconfig: {config}\nnetwork: {{ latency: 1ms }}\n\
             clients: {{ count: 1, think: 10ms, until: 500ms }}\nrun: {{ for: 1s, seeds: 0..1 }}\n\
             expect: {{ always: [linearizable] }}\n"
        )
    };
    let store = |config| scenario("quorum_store", "5", config);
    assert_warns(&store("{ read_quorum: 1, write_quorum: 5 }"), &[]);
    assert_refused(&store("{ read_quorum: 7 }"), "`read_quorum: 5` would be used instead");
    let weak = store("{ consistency: weak, write_quorum: 2 }").replace("linearizable", "no_panic");
    assert_warns(&weak, &["`write_quorum` has no effect"]);
    let ring = |config| {
        scenario("hash_ring", "[K, A, { name: B, config: { virtual_nodes: 64 } }]", config)
    };
    assert_warns(&ring("{ virtual_nodes: 64 }"), &[]);
    assert_refused(&ring("{ virtual_nodes: 8 }"), "`virtual_nodes: 8` would be used instead");
    let upgrade = |nodes| {
        let faults =
            format!("faults: [{{ upgrade: [{nodes}], at: 900ms, config: {{ shards: 2 }} }}]");
        scenario("transfers", "3", "{ shards: 1 }").replace("[linearizable]", "[no_panic]")
            + &faults
    };
    assert_refused(&upgrade("B"), "`shards: 1` would be used instead");
    assert_warns(&upgrade("A, B, C"), &[]);
}

#[test]
fn a_seed_that_draws_an_impossible_setting_shrinks_to_an_ordinary_scenario() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "code.yaml",
        "protocol: erasure_code\nconfig: { flaw: acknowledges_before_sync }\n\
         swarm: { extends: all, node_count: [3] }\n",
    );
    let seed = sandbox.sim(&["replay", "code.yaml", "--seed=2", "--as-scenario"]).out;
    assert!(seed.contains("parity: 2") || seed.contains("parity: 4"), "{seed}");
    sandbox.sim(&["shrink", "code.yaml", "--seed=2", "--out=small.yaml"]).assert_code(0);
    let small = sandbox.read("small.yaml");
    assert!(!small.contains("parity:") && !small.contains("rules:"), "{small}");
}

#[test]
fn a_fault_that_would_reset_the_latency_of_a_link_is_refused() {
    let fault = |keys| {
        let fault = format!("  - {{ link: leader -> rest, {keys}, at: 1s, until: 2s }}\n");
        RAFT.replace("  - crash: A\n    at: 1s\n    until: 2s\n", &fault)
            .replace("network: {", "network: { links: { A -> B: { latency: 20ms } },")
    };
    assert_refused(&fault("loss: 1%"), "would also reset the link's latency");
    assert_warns(&fault("loss: 1%, latency: 20ms"), &[]);
}
