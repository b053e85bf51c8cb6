//! `sim replay`: replays one seed.

use std::path::Path;

use super::place::{Place, RAFT, RING, Said, example};

#[test]
#[cfg(unix)]
fn a_replay_line_works_when_it_is_pasted() {
    let place = Place::new();
    place.write("scenarios/it's a ring.yaml", RING);
    let path = "scenarios/it's a ring.yaml";
    let flaw = "config={ flaw: keeps_a_copy }";
    let said = place.ring(&["run", path, "--set", flaw, "--for", "2s", "--seeds", "7..9"]);
    let line = said.ends_with(1).replay_line().to_owned();
    let said = Said::by(&mut place.command(Path::new("sh"), &["-c", &line])).ends_with(1);
    assert!(said.out.contains("VIOLATED: one_holder"), "{}", said.out);
    assert!(said.out.starts_with("seed 7"), "{}", said.out);
}

#[test]
fn under_cargo_the_replay_line_is_cargos() {
    let place = Place::new();
    place.write("Cargo.toml", "");
    let arguments = ["run", "scenarios/ring.yaml", "--set", "config.flaw=keeps_a_copy", "--quiet"];
    let mut command = place.command(&example("own_protocol"), &arguments);
    let folder = place.folder.path().canonicalize().expect("it exists");
    command.env("CARGO", "cargo").env("CARGO_PKG_NAME", "own").current_dir(&folder);
    let said = Said::by(command.env("CARGO_MANIFEST_DIR", &folder)).ends_with(1);
    let line = said.replay_line();
    assert!(line.starts_with("cargo run "), "{line}");
    assert!(
        line.contains(" --example own_protocol -- replay scenarios/ring.yaml --seed 0"),
        "{line}"
    );
}

#[test]
fn a_replay_ends_like_the_run_that_it_shows() {
    let place = Place::new();
    let replay = ["replay", "scenarios/ring.yaml", "--seed", "3"];
    let said = place.ring(&[&replay[..], &["--all"]].concat()).ends_with(0);
    assert!(said.out.starts_with("seed 3"), "{}", said.out);
    assert!(said.out.contains("Token"), "{}", said.out);
    let plot = place.ring(&replay).ends_with(0);
    assert!(plot.out.lines().count() * 2 < said.out.lines().count(), "{}", plot.out);
    assert!(plot.out.contains("passed: ") && !plot.out.contains("Token"), "{}", plot.out);
    let flaw =
        ["replay", "scenarios/ring.yaml", "--seed", "3", "--set", "config.flaw=keeps_a_copy"];
    let said = place.ring(&flaw).ends_with(1);
    assert!(said.out.contains("VIOLATED: one_holder"), "{}", said.out);
    let said = place.ring(&["replay", "scenarios/ring.yaml", "--seed", "3", "--node", "Z"]);
    let said = said.ends_with(2);
    assert!(said.err.contains("unknown node or client `Z`"), "{}", said.err);
    assert_eq!(said.out, "");
}

#[test]
fn a_kept_failure_is_replayed_as_it_is() {
    let place = Place::new();
    let flaw = ["run", "scenarios/ring.yaml", "--set", "config.flaw=keeps_a_copy"];
    let _ = place.ring(&[&flaw[..], &["--seed", "7"]].concat()).ends_with(1);
    let path = "results/ring/failures/one_holder-7.json";
    let said = place.ring(&["replay", path]).ends_with(1);
    assert!(said.out.starts_with("seed 7"), "{}", said.out);
    assert!(said.out.contains("VIOLATED: one_holder"), "{}", said.out);
    // With other values or another seed it is another run, which has no recording.
    let _ = place.ring(&["replay", path, "--set", "config.flaw=~"]).ends_with(0);
    let _ = place.ring(&["replay", path, "--seed", "8"]).ends_with(1);
    // Another build hashes and draws differently, but it is still the same run.
    let kept = place.json(path);
    let fingerprint = kept["violation"]["fingerprint"].as_str().expect("a text");
    let old = place.read(path).replace(fingerprint, "0123456789abcdef");
    place.write("old.json", &old.replace(r#""seed": "7""#, r#""seed": "8""#));
    let said = place.ring(&["replay", "old.json"]).ends_with(1);
    assert!(said.out.contains("VIOLATED: one_holder"), "{}", said.out);
    assert!(said.words().contains("that this build would have made differently"), "{}", said.out);
    let said = place.ring(&["replay", "results/ring/summary.json"]).ends_with(2);
    assert!(said.err.contains("the summary of a sweep"), "{}", said.err);
}

#[test]
fn a_story_around_a_violation_needs_one() {
    let place = Place::new();
    let arguments = ["replay", "scenarios/ring.yaml", "--seed", "3", "--around-violation", "1s"];
    let said = place.ring(&arguments).ends_with(0);
    assert!(said.out.starts_with("(no violation in this run)\npassed: "), "{}", said.out);
    assert!(said.out.lines().count() <= 3, "{}", said.out);
}

#[test]
fn a_client_that_is_not_there_is_refused() {
    let place = Place::new();
    let node = |name: &str| {
        let replay = ["replay", "scenarios/small/agree.yaml", "--seed", "0", "--node", name];
        place.sim(&[&replay[..], &["--set", "clients.queue=true"]].concat())
    };
    let _ = node("c2").ends_with(0);
    let said = node("c3").ends_with(2);
    assert!(said.err.contains("the clients are c1 to c2"), "{}", said.err);
    let kinds = ["--kind", "start", "--kind", "violation"];
    let replay = ["replay", "scenarios/ring.yaml", "--seed", "0"];
    let _ = place.ring(&[&replay[..], &kinds].concat()).ends_with(0);
}

#[test]
fn states_are_shown_of_all_nodes_or_of_named_ones() {
    let place = Place::new();
    let tell = |state: &str| {
        let replay = ["replay", "scenarios/small/agree.yaml", "--seed", "0", "--until", "300ms"];
        place.sim(&[&replay[..], &[state]].concat())
    };
    let all = tell("--state").ends_with(0).out;
    assert_eq!(all.matches("  state  ").count(), 3, "once for each node: {all}");
    assert!(all.contains("  changed   role Follower -> Candidate"), "{all}");
    assert!(all.contains(" term 0 -> 1\n"), "{all}");
    let two = [&["--state=A"][..], &["--state=A", "--state=B"]].map(|states| {
        let replay = ["replay", "scenarios/small/agree.yaml", "--seed", "0", "--until", "300ms"];
        place.sim(&[&replay[..], states].concat()).ends_with(0).out.matches("  state  ").count()
    });
    assert_eq!(two, [1, 2]);
    assert!(!tell("--all").ends_with(0).out.contains("  state  "));
    let said = tell("--state=D").ends_with(2);
    assert!(said.err.contains("unknown node `D`: the nodes are A, B and C"), "{}", said.err);
}

#[test]
fn parts_of_a_story_that_exclude_each_other_are_refused() {
    let place = Place::new();
    let replay = ["replay", "scenarios/ring.yaml", "--seed", "0", "--plot"];
    for other in [&["--all"][..], &["--kind", "timer"], &["--around-violation", "1s"]] {
        let said = place.ring(&[&replay[..], other].concat()).ends_with(2);
        assert!(said.err.contains("--plot"), "{}", said.err);
    }
    let _ = place.ring(&[&replay[..], &["--node", "A", "--from", "1s"]].concat()).ends_with(0);
}

/// Names that differ only at their end, in a column that has no room for all of them.
#[test]
fn nodes_do_not_look_alike_in_a_narrow_column() {
    let place = Place::new();
    place.write(
        "zones.yaml",
        &RAFT
            .replace("[A, B, C]", "[us-east-1a, us-east-1b, us-east-1c]")
            .replace("crash: A", "crash: us-east-1a"),
    );
    let replay = ["replay", "zones.yaml", "--seed", "0", "--all"];
    let said = place.sim(&replay).ends_with(0);
    for part in ["us-east-1b follower ", "  <- us-east-1a  ", "  -> us-east-1"] {
        assert!(said.out.contains(part), "{part}: {}", said.out);
    }
    let voting = ["--set", "config={ pre_vote: true }"];
    let said = place.sim(&[&replay[..], &voting].concat()).ends_with(0);
    let names = ["…st-1a pre-candidate", "…st-1b pre-candidate", "…st-1c pre-candidate"];
    assert!(names.iter().any(|name| said.out.contains(name)), "{}", said.out);
    for part in ["…st-1a follower ", "…st-1b follower ", "…st-1c follower ", "  <- …st-1"] {
        assert!(said.out.contains(part), "{part}: {}", said.out);
    }
    assert!(said.out.lines().all(|line| line.chars().count() <= 80), "{}", said.out);
}

#[test]
fn a_plot_has_the_scripted_requests_of_all_clients() {
    let place = Place::new();
    place.write(
        "asked.yaml",
        "protocol: raft\nnodes: [A, B, C]\nclients: { count: 1 }\nscript:\n\
         - { at: 1s, by: c1, do: put x 1 }\n- { at: 2s, through: A, do: get x }\n\
         run: { for: 3s, seeds: 0..1 }\nexpect: { always: [linearizable] }\n",
    );
    let said = place.sim(&["replay", "asked.yaml", "--seed", "0", "--plot"]).ends_with(0);
    for part in ["c1#1 put x 1\n", "c1#1 put x 1 = done", "c2#1 get x\n", "c2#1 get x = 1"] {
        assert!(said.out.contains(part), "{part}: {}", said.out);
    }
    let drawn = place.sim(&["replay", "scenarios/small/agree.yaml", "--seed", "0", "--plot"]);
    assert!(!drawn.ends_with(0).out.contains(" after "), "random requests are not a part of it");
}

#[test]
fn a_long_plot_is_cut_and_further_clients_are_mentioned() {
    let place = Place::new();
    let replay = ["replay", "raft/lost_vote", "--seed", "0"];
    let short = place.sim(&replay).ends_with(0).out;
    let whole = place.sim(&[&replay[..], &["--plot"]].concat()).ends_with(0).out;
    assert!(
        short.contains("(the summary is truncated: --plot")
            && !whole.contains("is truncated: --plot")
    );
    assert!(short.lines().count() * 2 < whole.lines().count(), "{short}");
    assert!(short.contains("\nclients from c3 on were added"), "{short}");
    let queued = place.sim(&[&replay[..], &["--set", "clients.queue=true"]].concat()).out;
    assert!(queued.contains("2 clients") && !queued.contains("were added"), "{queued}");
}
