//! Tests `sim replay`, which prints the trace of the run with a given seed.

use std::path::Path;

use super::sandbox::{CommandOutput, RAFT, RING, Sandbox, example};

#[test]
#[cfg(unix)]
fn a_replay_line_works_when_it_is_pasted() {
    let sandbox = Sandbox::new();
    sandbox.write("scenarios/it's a ring.yaml", RING);
    let path = "scenarios/it's a ring.yaml";
    let flaw = "config={ flaw: keeps_a_copy }";
    let output =
        sandbox.ring(&["run", path, "--set", flaw, "--for", "2s", "--seeds", "7..9", "-v"]);
    let line = output.assert_code(1).replay_line().to_owned();
    let output =
        CommandOutput::run(&mut sandbox.command(Path::new("sh"), &["-c", &line])).assert_code(1);
    assert!(output.out.contains("VIOLATED: one_holder"), "{}", output.out);
    assert!(output.out.starts_with("seed 7"), "{}", output.out);
}

#[test]
fn under_cargo_the_replay_command_uses_cargo_run() {
    let sandbox = Sandbox::new();
    sandbox.write("Cargo.toml", "");
    let arguments = ["run", "scenarios/ring.yaml", "--set", "config.flaw=keeps_a_copy", "--quiet"];
    let mut command = sandbox.command(&example("own_protocol"), &arguments);
    let folder = sandbox.folder.path().canonicalize().expect("the folder exists");
    command.env("CARGO", "cargo").env("CARGO_PKG_NAME", "own").current_dir(&folder);
    let output = CommandOutput::run(command.env("CARGO_MANIFEST_DIR", &folder)).assert_code(1);
    let line = output.replay_line();
    assert!(line.starts_with("cargo run "), "{line}");
    assert!(
        line.contains(" --example own_protocol -- replay scenarios/ring.yaml --seed 0"),
        "{line}"
    );
}

#[test]
fn a_replay_ends_like_the_run_that_it_shows() {
    let sandbox = Sandbox::new();
    let replay = ["replay", "scenarios/ring.yaml", "--seed", "3"];
    let output = sandbox.ring(&[&replay[..], &["--all"]].concat()).assert_code(0);
    assert!(output.out.starts_with("seed 3"), "{}", output.out);
    assert!(output.out.contains("Token"), "{}", output.out);
    let plot = sandbox.ring(&replay).assert_code(0);
    assert!(plot.out.lines().count() * 2 < output.out.lines().count(), "{}", plot.out);
    assert!(plot.out.contains("passed: "), "{}", plot.out);
    // The only message that is shown is the one that first reaches the expected coverage point.
    let tokens = plot.out.lines().filter(|line| line.contains("Token"));
    assert_eq!(tokens.filter(|line| !line.contains("events omitted")).count(), 1, "{}", plot.out);
    let flaw =
        ["replay", "scenarios/ring.yaml", "--seed", "3", "--set", "config.flaw=keeps_a_copy"];
    let output = sandbox.ring(&flaw).assert_code(1);
    assert!(output.out.contains("VIOLATED: one_holder"), "{}", output.out);
    let output = sandbox.ring(&["replay", "scenarios/ring.yaml", "--seed", "3", "--node", "Z"]);
    let output = output.assert_code(2);
    assert!(output.err.contains("unknown node or client `Z`"), "{}", output.err);
    assert_eq!(output.out, "");
}

#[test]
fn a_saved_failure_is_replayed_as_it_is() {
    let sandbox = Sandbox::new();
    let flaw = ["run", "scenarios/ring.yaml", "--set", "config.flaw=keeps_a_copy"];
    let _ = sandbox.ring(&[&flaw[..], &["--seed", "7"]].concat()).assert_code(1);
    let path = "results/ring/failures/one_holder-7.json";
    let swept = sandbox.ring(&["run", path]).assert_code(1);
    assert!(swept.out.contains("one_holder violated on seed 7"), "{}", swept.out);
    let output = sandbox.ring(&["replay", path]).assert_code(1);
    assert!(output.out.starts_with("seed 7"), "{}", output.out);
    assert!(output.out.contains("VIOLATED: one_holder"), "{}", output.out);
    // The recording is ignored when `--set` or a different seed is passed, because that asks for a different run.
    let _ = sandbox.ring(&["replay", path, "--set", "config.flaw=~"]).assert_code(0);
    let _ = sandbox.ring(&["replay", path, "--seed", "8"]).assert_code(1);
    // Edit the saved failure so that it appears to come from a build with different hashes and random numbers. The
    // recording must still reproduce the run.
    let kept = sandbox.json(path);
    let fingerprint = kept["violation"]["fingerprint"].as_str().expect("the value is a string");
    let old = sandbox.read(path).replace(fingerprint, "0123456789abcdef");
    sandbox.write("old.json", &old.replace(r#""seed": "7""#, r#""seed": "8""#));
    let output = sandbox.ring(&["replay", "old.json"]).assert_code(1);
    assert!(output.out.contains("VIOLATED: one_holder"), "{}", output.out);
    assert!(
        output.words().contains("that this build would have made differently"),
        "{}",
        output.out
    );
    let output = sandbox.ring(&["replay", "results/ring/summary.json"]).assert_code(2);
    assert!(output.err.contains("the summary of a sweep"), "{}", output.err);
}

#[test]
fn around_violation_reports_a_run_without_one() {
    let sandbox = Sandbox::new();
    let arguments = ["replay", "scenarios/ring.yaml", "--seed", "3", "--around-violation", "1s"];
    let output = sandbox.ring(&arguments).assert_code(0);
    assert!(output.out.starts_with("(no violation in this run)\npassed: "), "{}", output.out);
    assert!(output.out.lines().count() <= 3, "{}", output.out);
}

#[test]
fn a_client_that_is_not_there_is_refused() {
    let sandbox = Sandbox::new();
    let node = |name: &str| {
        let replay = ["replay", "scenarios/small/agree.yaml", "--seed", "0", "--node", name];
        let fixed_clients = ["--set=clients.queue=true", "--set=run.ending={ enabled: false }"];
        sandbox.sim(&[&replay[..], &fixed_clients].concat())
    };
    let _ = node("c2").assert_code(0);
    let output = node("c3").assert_code(2);
    assert!(output.err.contains("the clients are c1 to c2"), "{}", output.err);
    let kinds = ["--kind", "start", "--kind", "violation"];
    let replay = ["replay", "scenarios/ring.yaml", "--seed", "0"];
    let _ = sandbox.ring(&[&replay[..], &kinds].concat()).assert_code(0);
}

#[test]
fn states_are_shown_of_all_nodes_or_of_named_ones() {
    let sandbox = Sandbox::new();
    let tell = |state: &str| {
        let replay = ["replay", "scenarios/small/agree.yaml", "--seed", "0", "--until", "300ms"];
        sandbox.sim(&[&replay[..], &[state]].concat())
    };
    let all = tell("--state").assert_code(0).out;
    assert_eq!(all.matches("  state  ").count(), 3, "once for each node: {all}");
    assert!(all.contains("  changed   role Follower -> Candidate"), "{all}");
    assert!(all.contains(" term 0 -> 1\n"), "{all}");
    let two = [&["--state=A"][..], &["--state=A", "--state=B"]].map(|states| {
        let replay = ["replay", "scenarios/small/agree.yaml", "--seed", "0", "--until", "300ms"];
        sandbox.sim(&[&replay[..], states].concat()).assert_code(0).out.matches("  state  ").count()
    });
    assert_eq!(two, [1, 2]);
    assert!(!tell("--all").assert_code(0).out.contains("  state  "));
    let output = tell("--state=D").assert_code(2);
    assert!(output.err.contains("unknown node `D`: the nodes are A, B and C"), "{}", output.err);
}

#[test]
fn the_state_after_a_restart_is_compared_with_that_before_the_crash() {
    let replay = ["replay", "raft/flaws/vote_not_durable", "--seed", "0", "--state=B", "--all"];
    let trace = Sandbox::new().sim(&replay).assert_code(0).words();
    let (_, restart) = trace.split_once("finds on disk").expect("B restarts");
    let (restart, _) = restart.split_once("RequestVote").expect("B is asked for its vote");
    assert!(restart.contains("vote B -> "), "{trace}");
}

#[test]
fn conflicting_trace_options_are_rejected() {
    let sandbox = Sandbox::new();
    let replay = ["replay", "scenarios/ring.yaml", "--seed", "0", "--plot"];
    for other in [&["--all"][..], &["--kind", "timer"], &["--around-violation", "1s"]] {
        let output = sandbox.ring(&[&replay[..], other].concat()).assert_code(2);
        assert!(output.err.contains("--plot"), "{}", output.err);
    }
    let _ = sandbox.ring(&[&replay[..], &["--node", "A", "--from", "1s"]].concat()).assert_code(0);
}

/// Node names that are too long for their column must stay distinguishable, even if they differ only in the last
/// character.
#[test]
fn nodes_do_not_look_alike_in_a_narrow_column() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "zones.yaml",
        &RAFT
            .replace("[A, B, C]", "[us-east-1a, us-east-1b, us-east-1c]")
            .replace("crash: A", "crash: us-east-1a"),
    );
    let replay = ["replay", "zones.yaml", "--seed", "0", "--all"];
    let output = sandbox.sim(&replay).assert_code(0);
    for part in ["us-east-1b follower ", "  <- us-east-1a  ", "  -> us-east-1"] {
        assert!(output.out.contains(part), "{part}: {}", output.out);
    }
    let voting = ["--set", "config={ pre_vote: true }"];
    let output = sandbox.sim(&[&replay[..], &voting].concat()).assert_code(0);
    let names = ["…st-1a pre-candidate", "…st-1b pre-candidate", "…st-1c pre-candidate"];
    assert!(names.iter().any(|name| output.out.contains(name)), "{}", output.out);
    for part in ["…st-1a follower ", "…st-1b follower ", "…st-1c follower ", "  <- …st-1"] {
        assert!(output.out.contains(part), "{part}: {}", output.out);
    }
    assert!(output.out.lines().all(|line| line.chars().count() <= 80), "{}", output.out);
}

#[test]
fn a_summary_has_the_scripted_requests_of_all_clients() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "asked.yaml",
        "protocol: raft\nnodes: [A, B, C]\nclients: { count: 1 }\nscript:\n\
         - { at: 1s, by: c1, do: put x 1 }\n- { at: 2s, through: A, do: get x }\n\
         run: { for: 3s, seeds: 0..1 }\nexpect: { always: [linearizable] }\n",
    );
    let output = sandbox.sim(&["replay", "asked.yaml", "--seed", "0", "--plot"]).assert_code(0);
    for part in ["c1#1 put x 1\n", "c1#1 put x 1 = done", "c2#1 get x\n", "c2#1 get x = 1"] {
        assert!(output.out.contains(part), "{part}: {}", output.out);
    }
    let drawn = sandbox.sim(&["replay", "scenarios/small/agree.yaml", "--seed", "0", "--plot"]);
    assert!(!drawn.assert_code(0).out.contains(" after "), "random requests are not a part of it");
}

#[test]
fn a_long_summary_is_truncated_and_mentions_added_clients() {
    let sandbox = Sandbox::new();
    let replay = ["replay", "raft/lost_vote", "--seed", "0"];
    let short = sandbox.sim(&replay).assert_code(0).out;
    let whole = sandbox.sim(&[&replay[..], &["--plot"]].concat()).assert_code(0).out;
    assert!(
        short.contains("(the summary is truncated: --plot")
            && !whole.contains("is truncated: --plot")
    );
    assert!(short.lines().count() * 2 < whole.lines().count(), "{short}");
    assert!(short.contains("\nclients from c3 on were added"), "{short}");
    let queued = sandbox.sim(&[&replay[..], &["--set", "clients.queue=true"]].concat()).out;
    assert!(queued.contains("2 clients") && !queued.contains("were added"), "{queued}");
}
