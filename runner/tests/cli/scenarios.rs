//! Paths that lead to no scenario, and scenarios that cannot be read.

use super::place::{Place, RAFT};

/// Checks the error of every command that reads a scenario.
#[track_caller]
fn refused(place: &Place, path: &str, part: &str) {
    for arguments in [&["run", path][..], &["replay", path, "--seed", "0"]] {
        let said = place.sim(arguments).ends_with(2);
        assert!(said.err.starts_with(&format!("{path}: ")), "{}", said.err);
        assert!(said.err.contains(part), "{path}: {}", said.err);
        assert!(said.err.contains("help: "), "{path}: {}", said.err);
        assert_eq!(said.out, "");
    }
    assert!(!place.at("results").exists(), "nothing ran");
}

#[test]
fn a_scenario_that_is_no_file_says_what_it_is() {
    let place = Place::new();
    let folder = place.sim(&["replay", "scenarios", "--seed", "0"]).ends_with(2);
    assert!(folder.err.starts_with("scenarios: expected a scenario file, found a folder"));
    refused(&place, "scenarios/agre.yaml", "no such file");
    refused(&place, "scenario/ring.yaml", "the folder scenario does not exist");
    place.write("empty.yaml", "");
    refused(&place, "empty.yaml", "this file is empty");
}

#[test]
fn a_scenario_as_large_as_a_disk_is_refused_without_being_read() {
    let place = Place::new();
    let large = std::fs::File::create(place.at("large.yaml")).expect("a file");
    // A sparse file takes no space.
    large.set_len(1 << 30).expect("a large one");
    refused(&place, "large.yaml", "this file is too large");
    #[cfg(unix)]
    refused(&place, "/dev/zero", "this file is too large");
}

#[test]
#[cfg(unix)]
fn a_pipe_without_a_writer_does_not_block() {
    let place = Place::new();
    let made = std::process::Command::new("mkfifo").arg(place.at("pipe.yaml")).status();
    assert!(made.expect("there is a mkfifo").success());
    refused(&place, "pipe.yaml", "expected a file, found a named pipe");
    std::fs::rename(place.at("pipe.yaml"), place.at("scenarios/pipe.yaml")).expect("moved");
    let list = place.sim(&["list", "scenarios"]).ends_with(0).out;
    assert!(
        list.contains("scenarios/pipe.yaml         invalid: expected a file, found a named pipe"),
        "{list}"
    );
}

#[test]
#[cfg(unix)]
fn a_scenario_may_come_from_another_program() {
    let place = Place::new();
    let run = "\"$SIM\" run /dev/stdin --seeds 2 --quiet";
    let said = place.shell(&format!("cat scenarios/small/agree.yaml | {run}")).ends_with(0);
    assert!(said.out.starts_with("PASSED: "), "{}", said.out);
}

#[test]
#[cfg(unix)]
fn a_scenario_that_may_not_be_read_says_so() {
    use std::os::unix::fs::PermissionsExt as _;
    let place = Place::new();
    place.write("locked.yaml", RAFT);
    let locked = place.at("locked.yaml");
    std::fs::set_permissions(&locked, std::fs::Permissions::from_mode(0o000)).expect("it is ours");
    // Root may read everything.
    if std::fs::read(&locked).is_err() {
        refused(&place, "locked.yaml", "cannot read this file: permission denied");
    } else {
        let _ = place.sim(&["run", "locked.yaml", "--seeds", "1"]).ends_with(0);
    }
}

/// Checks the warnings about a scenario that is accepted.
#[track_caller]
fn warned(scenario: &str, warnings: &[&str]) {
    let place = Place::new();
    place.write("mine.yaml", scenario);
    let said = place.sim(&["run", "mine.yaml", "--seeds", "1", "--quiet"]).ends_with(0);
    let words = said.err.split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(words.matches("warning: ").count(), warnings.len(), "{}", said.err);
    for warning in warnings {
        assert!(words.contains(warning), "{warning}: {}", said.err);
    }
    assert_eq!(said.words().matches("warning: ").count(), warnings.len(), "{}", said.out);
}

#[test]
fn settings_without_their_written_effect_are_warned_of() {
    let until = |until| {
        let when = format!("when: {{ step: Heartbeat, from: 2s, until: {until}, times: 1 }}");
        let old = "  - crash: A\n    at: 1s\n    until: 2s\n";
        assert!(RAFT.contains(old));
        RAFT.replace(old, &format!("  - crash: it\n    {when}\n    lasting: 500ms\n"))
    };
    warned(&until("2500ms"), &[]);
    let short = "mine.yaml:10:14: warning: this fault ends at 2400ms, before `lasting` has elapsed";
    warned(&until("2400ms"), &[short]);
    let regardless = until("2600ms").replace("lasting:", "regardless: true\n    lasting:");
    warned(&regardless, &["`regardless` has no effect together with `when`"]);
}

/// Released scenarios may have such names, so they are accepted.
#[test]
fn a_node_with_the_name_of_a_role_is_meant_and_warned_of() {
    let names = |name: &str| RAFT.replace("[A, B, C]", &format!("[{name}, B, C]"));
    let crashes = |name: &str| names(name).replace("crash: A", &format!("crash: {name}"));
    let leader = "mine.yaml:8:12: warning: `leader` is interpreted as the name of a node, not as the node in this role";
    warned(&crashes("leader"), &[leader]);
    warned(&names("leader").replace("crash: A", "crash: B"), &[]);
    warned(
        &crashes("it"),
        &["`it` is interpreted as the name of a node, not as the node that triggers"],
    );
    warned(&crashes("leaders"), &[]);
    warned(&crashes("receiver"), &[]);
    let slow = names("all").replace("crash: A", "link: all\n    loss: 1%");
    warned(&slow, &["`all` means every link here"]);
    // It is the only follower at the start: both meanings are the same.
    warned(
        "protocol: raft\nnodes: [follower]\nfaults: [{ crash: follower, at: 1s }]\n\
         run: { for: 2s, seeds: 1 }\nexpect: { always: [no_panic] }\n",
        &[],
    );
}

#[test]
fn a_fault_names_one_role_and_says_what_to_write_for_two() {
    let place = Place::new();
    let crashes = |names: &str| RAFT.replace("crash: A", &format!("crash: {names}"));
    for names in ["leader,follower", "[leader, follower]", "[A, leader, follower]"] {
        place.write("two.yaml", &crashes(names));
        let said = place.sim(&["run", "two.yaml"]).ends_with(2);
        let what = "a fault can target only one role, and this fault already targets `leader`";
        let words = said.err.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(words.contains(what), "{names}: {}", said.err);
        assert!(
            said.err.contains("or add a separate fault for the follower"),
            "{names}: {}",
            said.err
        );
    }
    for names in ["leader,B", "[leader]", "[leader, B]"] {
        place.write("one.yaml", &crashes(names));
        let _ = place.sim(&["run", "one.yaml", "--seeds", "1"]).ends_with(0);
    }
}

#[test]
fn a_range_may_have_blanks() {
    let place = Place::new();
    let ranges = RAFT.replace("0..", "0 .. ").replace("1ms..10ms", "1 ms .. 10 ms");
    assert_ne!(ranges, RAFT);
    place.write("wide.yaml", &ranges);
    let said = place.sim(&["run", "wide.yaml", "--seeds", "0 .. 3"]).ends_with(0);
    assert!(said.out.contains(" 3 seeds in "), "{}", said.out);
    let narrow = place.sim(&["run", "brief.yaml", "--seeds", "0..3"]);
    let _ = (narrow, place.sim(&["run", "wide.yaml", "--seeds", "3 .. 0"]).ends_with(2));
}

#[test]
fn a_setting_that_a_protocol_replaces_is_warned_of() {
    let scenario = |protocol: &str, nodes: &str, config: &str| {
        format!(
            "protocol: {protocol}\nnodes: {nodes}\nconfig: {config}\nnetwork: {{ latency: 1ms }}\n\
             clients: {{ count: 1, think: 10ms, until: 500ms }}\nrun: {{ for: 1s, seeds: 0..1 }}\n\
             expect: {{ always: [linearizable] }}\n"
        )
    };
    let store = |config| scenario("quorum_store", "5", config);
    warned(&store("{ read: 1, write: 5 }"), &[]);
    warned(&store("{ read: 7 }"), &["`read: 5` is used instead of the value given"]);
    warned(&store("{ level: weak, write: 2 }"), &["`write` has no effect"]);
    let ring =
        |config| scenario("hash_ring", "[K, A, { name: B, config: { places: 64 } }]", config);
    warned(&ring("{ places: 64 }"), &[]);
    warned(&ring("{ places: 8 }"), &["`places: 8` is used instead of the value given"]);
}
