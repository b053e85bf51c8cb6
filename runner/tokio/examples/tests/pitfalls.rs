//! Tests what the simulator reports for services that bypass the simulated environment or have races between their
//! tasks.

#![cfg(all(target_os = "linux", target_env = "gnu"))]

use std::fs;
use std::process::Command;

use tempfile::TempDir;

const CRASH: &str = "--set faults=[{\"crash\":store,\"at\":500ms,\"until\":600ms}]";

/// A temporary working directory that contains the test scenario, named `s.yaml`.
struct Sandbox(TempDir);

impl Sandbox {
    fn new() -> Self {
        let folder = TempDir::new().unwrap();
        fs::write(folder.path().join("s.yaml"), include_str!("../scenarios/pitfalls.yaml"))
            .unwrap();
        Self(folder)
    }

    /// Runs a command, and asserts that it exits with `code` and prints `expected`. Returns the output with its
    /// whitespace collapsed.
    #[track_caller]
    fn sim(&self, arguments: &str, code: i32, expected: &str) -> String {
        let mut command = Command::new(env!("CARGO_BIN_EXE_pitfalls"));
        let output =
            command.args(arguments.split_whitespace()).current_dir(&self.0).output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(
            output.status.code() == Some(code) && line.contains(expected),
            "{}: {text}",
            output.status
        );
        line
    }

    #[track_caller]
    fn sweep(&self, pitfall: &str, more: &str, code: i32, expected: &str) -> String {
        self.sim(
            &format!("run s.yaml --seeds 10 --set config.pitfall={pitfall} {more}"),
            code,
            expected,
        )
    }

    fn has(&self, file: &str) -> bool {
        self.0.path().join(file).exists()
    }
}

#[test]
fn a_real_file_is_refused_even_if_the_error_is_ignored_unless_it_is_allowed() {
    let folder = Sandbox::new();
    let why = "the crate `pitfalls` writes to the real disk: node `store` called `open64` for \"store.log\"";
    folder.sweep("log", "", 3, why);
    assert!(!folder.has("store.log"));
    let output = folder.sweep("log", "--set config.allow=store.log", 0, "PASSED");
    assert!(folder.has("store.log") && !output.contains("warning"), "{output}");
}

#[test]
fn without_strict_an_escape_is_a_warning_that_survives_sharding() {
    let (folder, warning) =
        (Sandbox::new(), "warning: the crate `pitfalls` writes to the real disk");
    let output = folder.sweep("log", "--set config.lenient=true", 0, warning);
    assert_eq!(output.matches(warning).count(), 1, "{output}");
    for shard in 1..=2 {
        folder.sweep(
            "log",
            &format!("--set config.lenient=true --shard {shard}/2 --out part{shard}"),
            0,
            "",
        );
    }
    folder.sim("merge part1 part2", 0, warning);
}

#[test]
fn without_strict_real_files_cause_neither_a_false_pass_nor_a_false_violation() {
    let crash = format!("--set config.lenient=true --jobs 1 {CRASH}");
    Sandbox::new().sweep("std_fs", &crash, 3, "INCONCLUSIVE");
    let reads_only = format!("--set config.lenient=true {CRASH} --set clients.mix={{\"get\":1}}");
    Sandbox::new().sweep("log", &reads_only, 3, "a crash could not affect a node's files");
    Sandbox::new().sweep("std_fs", "--set config.lenient=true --jobs 1", 3, "other runs write too");
}

#[test]
fn a_thread_that_only_the_warm_up_starts_is_reported() {
    Sandbox::new().sweep("global_thread", "", 3, "starts a thread");
    Sandbox::new().sweep("global_thread", "--set config.lenient=true", 0, "starts a thread");
}

#[test]
fn an_endless_loop_of_sleeps_does_not_hang() {
    for more in ["", "--set config.lenient=true"] {
        Sandbox::new().sweep(
            "sleeping_worker",
            more,
            3,
            "in seed 0, because the crate `pitfalls` blocks",
        );
    }
}

#[test]
#[ignore = "waits for ten seconds: `.ci/run nightly tokio`"]
fn a_deadlock_does_not_hang() {
    Sandbox::new().sweep(
        "deadlock",
        "",
        3,
        "blocks the thread that runs all nodes: node `store` called `futex`",
    );
}

#[test]
#[cfg(target_arch = "x86_64")]
fn exit_ends_only_the_node_and_output_goes_into_the_trace() {
    let folder = Sandbox::new();
    // The node stays down, so the sweep has no evidence of a working store.
    let output = folder.sweep("exit", "--jobs 2", 3, "exits: node `store` called `exit(0)`");
    assert!(!output.contains("shutting down"), "{output}");
    let trace =
        folder.sim("replay s.yaml --seed 1 --set config.pitfall=exit", 0, "exits with code 0");
    assert_eq!(trace.matches("shutting down").count(), 1, "{trace}");
}

#[test]
fn a_race_is_found_only_with_delays() {
    let (folder, race) = (Sandbox::new(), "run s.yaml --set config.pitfall=check_then_act");
    folder.sim("run s.yaml", 0, "PASSED");
    folder.sim(&format!("{race} --set config.no_delays=true"), 0, "PASSED");
    folder.sim(race, 1, "linearizable was violated");
}

#[test]
fn a_race_shrinks_to_one_delay() {
    let scenario = "{ protocol: pitfalls, nodes: [store], config: { pitfall: check_then_act },
        network: { latency: 1ms }, clients: { count: 2, timeout: 2s }, script: [
            { at: 300ms, by: c1, do: put x 1 },
            { at: 600ms, by: c1, do: cas x 1 2 },
            { at: 600ms, by: c2, do: cas x 1 3 } ],
        run: { for: 1s, seeds: 0..20 }, expect: { always: [linearizable] } }";
    let folder = Sandbox::new();
    fs::write(folder.0.path().join("s.yaml"), scenario).unwrap();
    folder.sim("run s.yaml", 1, "linearizable was violated");
    let failures = fs::read_dir(folder.0.path().join("results/s/failures")).unwrap();
    let names = failures.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let failure =
        format!("results/s/failures/{}", names.filter(|it| it.ends_with(".json")).min().unwrap());
    folder.sim(&format!("replay {failure}"), 1, "VIOLATED: linearizable");
    folder.sim(&format!("shrink {failure} --budget 1h --jobs 1 --out small.yaml"), 0, "SHRUNK");
    let small = fs::read_to_string(folder.0.path().join("small.yaml")).unwrap();
    assert_eq!(small.matches("Sleep(TaskDelay)").count(), 1, "{small}");
    folder.sim("replay small.yaml --seed 0", 1, "at Mutex::lock");
}
