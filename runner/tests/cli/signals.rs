//! Tests how the commands respond to signals such as SIGINT and SIGTERM.

use std::fs;
use std::process::{Child, Command, Stdio};

use super::sandbox::{CommandOutput, RAFT, SIM, Sandbox, example, files};

const LONG: [&str; 6] =
    ["run", "scenarios/small/agree.yaml", "--seeds", "1_000_000_000", "--jobs", "2"];

/// Starts a `sim run` command that would take days, and waits until its worker threads have started.
fn start_sweep(sandbox: &Sandbox, arguments: &[&str]) -> Child {
    // Once the worker threads exist, the signal handler has been installed too.
    started(sandbox, arguments, |id| threads(id) >= 4)
}

/// Starts `sim`, and waits until `ready` returns `true` for its process ID.
fn started(sandbox: &Sandbox, arguments: &[&str], ready: impl Fn(u32) -> bool) -> Child {
    started_by(&mut sandbox.command(SIM.as_ref(), arguments), ready)
}

fn started_by(command: &mut Command, ready: impl Fn(u32) -> bool) -> Child {
    let mut child =
        command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the process starts");
    let id = child.id();
    while !ready(id) {
        let ended = child.try_wait().expect("the process status is available");
        assert!(ended.is_none(), "it ended before the signal: {ended:?}");
        std::thread::yield_now();
    }
    child
}

/// Counts the threads of a process: the main thread, the signal thread, and the workers.
#[cfg(target_os = "linux")]
fn threads(id: u32) -> usize {
    fs::read_dir(format!("/proc/{id}/task")).map_or(0, Iterator::count)
}

#[cfg(not(target_os = "linux"))]
fn threads(id: u32) -> usize {
    let listed =
        Command::new("ps").args(["-M", &id.to_string()]).output().expect("ps is installed");
    String::from_utf8_lossy(&listed.stdout).lines().count().saturating_sub(1)
}

/// Returns whether a process has a thread with the given name.
#[cfg(target_os = "linux")]
fn has_thread(id: u32, name: &str) -> bool {
    let names = fs::read_dir(format!("/proc/{id}/task")).into_iter().flatten().flatten();
    names
        .filter_map(|task| fs::read_to_string(task.path().join("comm")).ok())
        .any(|known| known.trim_end() == name)
}

/// Returns whether a process has installed its signal handler. It is enough to look for the signal thread, because that
/// thread starts after the handler is installed.
#[cfg(target_os = "linux")]
fn handles_signals(id: u32) -> bool {
    has_thread(id, "signals")
}

/// Whether a process has finished its initial run and started its search.
#[cfg(target_os = "linux")]
fn is_searching(id: u32) -> bool {
    has_thread(id, "search")
}

fn send(signal: &str, child: &Child) {
    let kill = Command::new("kill").args([signal, &child.id().to_string()]).status();
    assert!(kill.expect("kill is installed").success());
}

fn wait_for_output(child: Child) -> CommandOutput {
    CommandOutput::of(&child.wait_with_output().expect("the process exits"))
}

/// Returns whether child processes respond to SIGHUP. They ignore it if the tests are running under `nohup`.
fn receives_sighup() -> bool {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    ignored.is_some_and(|mask| !mask.ends_with(['1', '3', '5', '7', '9', 'b', 'd', 'f']))
}

#[test]
fn an_interrupted_sweep_prints_a_summary_of_its_runs() {
    let closed = receives_sighup().then_some(("-HUP", 129));
    for (signal, code) in [("-INT", 130), ("-TERM", 143)].into_iter().chain(closed) {
        let sandbox = Sandbox::new();
        let child = start_sweep(&sandbox, &LONG);
        send(signal, &child);
        let output = wait_for_output(child).assert_code(code);
        assert_eq!(output.err, "");
        let last = output.out.lines().find(|line| line.starts_with("INTERRUPTED: after "));
        let last = last.unwrap_or_else(|| panic!("no INTERRUPTED line: {output:?}"));
        assert!(last.contains(" of 1,000,000,000 seeds; no violation so far"), "{last}");
        let folder = sandbox.at("results/small/agree");
        if folder.exists() {
            let summary = sandbox.json("results/small/agree/summary.json");
            assert_eq!(summary["verdict"], "interrupted");
            assert_eq!(summary["exit_code"], code);
            assert_eq!(files(&folder).len(), 1, "and nothing else is left");
        }
    }
}

#[expect(clippy::disallowed_methods, reason = "the other process runs in real time")]
fn wait(delay: std::time::Duration) {
    std::thread::sleep(delay);
}

/// Interrupts `sim` after longer and longer delays, until the output shows that it was in the middle of a run.
fn retry_with_later_signals(
    interrupted: impl Fn(std::time::Duration) -> CommandOutput,
    waited: impl Fn(&CommandOutput) -> bool,
) -> CommandOutput {
    let delays = (0..50).map(|attempt| std::time::Duration::from_millis(20 * attempt));
    delays.map(interrupted).find(waited).expect("a run had begun in time")
}

#[test]
fn the_second_interrupt_ends_it_at_once() {
    let sandbox = Sandbox::new();
    // Make each run take hours, so that `sim` is still waiting for a run to finish after the first interrupt.
    let hours = ["--for", "100_000h", "--set", "limits.events=1_000_000_000_000"];
    let interrupted = |delay| {
        let mut child = start_sweep(&sandbox, &[&LONG[..], &hours].concat());
        wait(delay);
        // Keep sending signals until the process exits. Two may not be enough, because signals that arrive together are
        // merged.
        while child.try_wait().expect("the process status is available").is_none() {
            send("-INT", &child);
        }
        wait_for_output(child).assert_code(130)
    };
    // Retry if the first signal arrived before any seed had started, because `sim` then exits without waiting.
    let waited = |output: &CommandOutput| !output.out.contains("INTERRUPTED: after 0 ");
    let output = retry_with_later_signals(interrupted, waited);
    assert!(
        output.err.starts_with("INTERRUPTED: stopped immediately by a second signal"),
        "{}",
        output.err
    );
    assert_eq!(output.out, "");
    assert!(!sandbox.at("results").exists(), "nothing is half written");
}

/// A single signal must be enough to stop `sim`, because CI systems send only one when a job times out.
#[test]
fn a_sweep_does_not_wait_forever_for_a_long_seed_and_names_it() {
    let sandbox = Sandbox::new();
    let hours = ["--for", "100_000h", "--set", "limits.events=1_000_000_000_000", "--seeds=9..20"];
    let arguments = ["run", "scenarios/small/agree.yaml", "--jobs", "2"];
    let interrupted = |delay| {
        let child = start_sweep(&sandbox, &[&arguments[..], &hours].concat());
        wait(delay);
        send("-TERM", &child);
        wait_for_output(child).assert_code(143)
    };
    // Retry if the signal arrived before both threads had started a seed.
    let waited = |output: &CommandOutput| output.err.contains("(seeds 9 and 10, up to ");
    let output = retry_with_later_signals(interrupted, waited);
    assert!(output.err.starts_with("INTERRUPTED: waiting for running seeds ("), "{output:?}");
    let verdict = output.words();
    let verdict = verdict
        .find("INTERRUPTED: ")
        .map(|at| &verdict[at..])
        .expect("the output reports the interruption");
    assert!(verdict.starts_with("INTERRUPTED: after 0 of 11 seeds; "), "{verdict}");
    assert!(verdict.contains("still running: seeds 9 and 10, up to "), "{verdict}");
}

/// Both the shell and the kernel send SIGHUP when a terminal closes. The second signal must not force an immediate
/// exit.
#[test]
#[cfg(target_os = "linux")]
fn a_terminal_that_closes_twice_leaves_time_for_the_results() {
    let sandbox = Sandbox::new();
    let mut child = start_sweep(&sandbox, &LONG);
    while receives_sighup() && child.try_wait().expect("the process status is available").is_none()
    {
        send("-HUP", &child);
    }
    if !receives_sighup() {
        send("-TERM", &child);
    }
    let output = wait_for_output(child);
    assert!(output.out.contains("INTERRUPTED: after "), "{output:?}");
}

#[test]
#[cfg(target_os = "linux")]
fn a_sweep_that_nohup_started_outlives_its_terminal() {
    let sandbox = Sandbox::new();
    let sweep = format!("trap '' HUP; exec {SIM} {}", LONG.join(" "));
    let mut command = Command::new("sh");
    command.args(["-c", &sweep]).current_dir(sandbox.folder.path());
    let child = started_by(&mut command, |id| threads(id) >= 4);
    send("-HUP", &child);
    send("-TERM", &child);
    // The exit code identifies the first signal that was handled. Code 143 means SIGTERM, which shows that the earlier
    // SIGHUP was ignored.
    let _ = wait_for_output(child).assert_code(143);
}

#[test]
fn a_killed_sweep_leaves_what_it_had_and_says_that_it_did_not_end() {
    let sandbox = Sandbox::new();
    let _ = sandbox.sim(&["run", "scenarios/small/agree.yaml", "--seeds", "10"]).assert_code(0);
    let summary = || sandbox.json("results/small/agree/summary.json");
    assert_eq!(summary()["verdict"], "passed");
    let flaw = ["--set", "config.flaw=acknowledged_before_committed"];
    let child = start_sweep(&sandbox, &[&LONG[..], &flaw].concat());
    // The earlier pass has been withdrawn before the workers started.
    while !sandbox.at("results/small/agree/summary.json").exists() {
        std::thread::yield_now();
    }
    send("-KILL", &child);
    assert_eq!(wait_for_output(child).code, None, "it had no time for an exit code");
    assert_eq!(summary()["verdict"], "interrupted");
    assert_eq!(summary()["scenario"]["overrides"][0], flaw[1], "it is about the later sweep");
    let _ = sandbox.sim(&["run", "scenarios/small/agree.yaml", "--seeds", "11"]).assert_code(0);
    assert_eq!(summary()["seeds"]["ran"], "11", "the next one takes its place");
    assert_eq!(files(&sandbox.at("results")).len(), 1, "and nothing else is left");
}

#[test]
#[cfg(target_os = "linux")]
fn an_interrupted_zoo_prints_the_flaws_so_far() {
    let sandbox = Sandbox::new();
    let examples = concat!(env!("CARGO_MANIFEST_DIR"), "/examples");
    let arguments = ["zoo", "lease", "--scenarios", examples, "--searches", "10000"];
    let interrupted = |looks: u32| {
        let mut command = sandbox.command(&example("lock"), &arguments);
        let child = started_by(&mut command, is_searching);
        // Poll repeatedly just to pass time, so that more searches can finish before the signal is sent.
        (0..looks).for_each(|_| assert!(is_searching(child.id())));
        send("-TERM", &child);
        wait_for_output(child).assert_code(143)
    };
    let has_results =
        |output: &CommandOutput| output.last_line().contains("these are partial results");
    let output = (0..20).map(|doubled| interrupted(1 << doubled)).find(has_results);
    let output = output.expect("a search had ended in time");
    assert!(output.out.contains("violates `one_holder` in scenario lock"), "{output:?}");
}

/// The scenario file is only read at startup, so deleting it must not affect a running command.
#[test]
fn a_scenario_that_vanishes_meanwhile_is_swept_to_the_end() {
    let sandbox = Sandbox::new();
    sandbox.write("brief.yaml", RAFT);
    let child =
        start_sweep(&sandbox, &["run", "brief.yaml", "--seeds", "1_000_000_000", "--quiet"]);
    fs::remove_file(sandbox.at("brief.yaml")).expect("the path can be removed");
    send("-TERM", &child);
    let output = wait_for_output(child).assert_code(143);
    assert!(output.out.starts_with("INTERRUPTED: after "), "{}", output.out);
    let output = sandbox.sim(&["run", "brief.yaml"]).assert_code(2);
    assert!(output.err.starts_with("brief.yaml: no such file"), "{}", output.err);
}

#[test]
#[cfg(target_os = "linux")]
fn an_interrupted_search_writes_the_smallest_scenario_so_far() {
    let sandbox = Sandbox::new();
    let arguments = ["shrink", "scenarios/small/agree.yaml", "--seed", "0", "--out", "small.yaml"];
    let flaw = ["--set", "config.flaw=acknowledged_before_committed"];
    let child = started(&sandbox, &[&arguments[..], &flaw].concat(), is_searching);
    send("-INT", &child);
    let output = wait_for_output(child).assert_code(130);
    assert_eq!(
        output.last_line(),
        "INTERRUPTED: this is the smallest scenario found so far",
        "{output:?}"
    );
    let text = sandbox.read("small.yaml");
    assert!(text.contains("# Shrunk (stopped early) from seed 0 of "), "{text}");
    let _ = sandbox.sim(&["run", "small.yaml"]).assert_code(1);
}

#[test]
#[cfg(target_os = "linux")]
fn an_interrupted_explanation_prints_what_is_known_so_far() {
    let sandbox = Sandbox::new();
    // The violation occurs only after a simulated minute. This makes the hundreds of reruns slow enough for the test to
    // interrupt them.
    sandbox.write(
        "late.yaml",
        "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms..10ms }\n\
         script: [{ at: 60s, through: A, do: put x 1 }]\n\
         run: { for: 62s, seeds: 0..1 }\nexpect: { always: [acknowledged_is_committed] }\n",
    );
    let arguments = ["explain", "late.yaml", "--no-shrink", "--seed=0", "--html", "page.html"];
    let flaw = ["--set", "config.flaw=acknowledged_before_committed"];
    let page = sandbox.at("page.html");
    let child = started(&sandbox, &[&arguments[..], &flaw].concat(), |_| page.exists());
    send("-INT", &child);
    let output = wait_for_output(child).assert_code(130);
    assert_eq!(output.last_line(), "INTERRUPTED: the results above are incomplete", "{output:?}");
    assert!(output.out.contains("VIOLATED: acknowledged_is_committed"), "{output:?}");
    assert!(sandbox.read("page.html").contains("\"is_complete\":false"));
}

/// A replay has no partial result to report, and neither does the initial run of `shrink` or `explain`. A single signal
/// must therefore stop them immediately.
#[test]
#[cfg(target_os = "linux")]
fn a_signal_ends_work_without_partial_results_at_once_and_names_it() {
    let sandbox = Sandbox::new();
    let hours = ["--for", "100_000h", "--set", "limits.events=1_000_000_000_000", "--seed", "7"];
    for command in ["replay", "shrink", "explain"] {
        let arguments = [&[command, "scenarios/small/agree.yaml"][..], &hours].concat();
        let child = started(&sandbox, &arguments, handles_signals);
        send("-TERM", &child);
        let output = wait_for_output(child).assert_code(143);
        let line = "INTERRUPTED: no result; still running: seed 7, for ";
        assert!(output.err.starts_with(line), "{command}: {output:?}");
        assert_eq!(
            (output.out.as_str(), output.err.lines().count()),
            ("", 1),
            "{command}: {output:?}"
        );
    }
    assert!(!sandbox.at("results").exists(), "nothing is half written");
}

#[test]
#[cfg(target_os = "linux")]
fn an_interrupted_check_names_its_file() {
    let sandbox = Sandbox::new();
    // Use a named pipe without a writer, so that `sim check` blocks forever on it.
    let made = Command::new("mkfifo").arg(sandbox.at("history.json")).status();
    assert!(made.expect("mkfifo is installed").success());
    let child = started(&sandbox, &["check", "history.json"], handles_signals);
    send("-INT", &child);
    let output = wait_for_output(child).assert_code(130);
    let line = "INTERRUPTED: no result; still running: the check of history.json, for ";
    assert!(output.err.starts_with(line), "{output:?}");
}

/// After a signal, the shrinker must report its best result so far within a few seconds. It must not wait for the
/// current run, which could take hours.
#[test]
#[cfg(target_os = "linux")]
fn a_search_does_not_wait_forever_for_a_long_run() {
    let sandbox = Sandbox::new();
    // This scenario fails early because of its partition. When the shrinker tries removing the partition, the run takes
    // hours.
    sandbox.write(
        "late.yaml",
        "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms..10ms }\n\
         limits: { events: 1_000_000_000_000 }\n\
         script: [{ at: 1s, through: A, do: put x 1, expect: ok }]\n\
         faults: [{ partition: 'A | B,C', at: 0s }]\n\
         run: { for: 100_000h, seeds: 7..8 }\nexpect: { always: [one_leader_per_term] }\n",
    );
    let arguments = ["shrink", "late.yaml", "--jobs", "1", "--out", "small.yaml"];
    let interrupted = |delay| {
        let child = started(&sandbox, &arguments, is_searching);
        wait(delay);
        send("-TERM", &child);
        wait_for_output(child).assert_code(143)
    };
    // Retry if the signal arrived before the shrinker had started one of the long runs.
    let waited = |output: &CommandOutput| output.err.contains("(seed 7, for ");
    let output = retry_with_later_signals(interrupted, waited);
    assert!(output.err.starts_with("INTERRUPTED: waiting for running seeds ("), "{output:?}");
    assert_eq!(
        output.last_line(),
        "INTERRUPTED: this is the smallest scenario found so far",
        "{output:?}"
    );
    assert!(sandbox.read("small.yaml").contains("put x 1"), "{output:?}");
}

/// Interrupts a failing sweep that cannot save its results, because the returned lock on its folder is held.
fn interrupted_before_saving(sandbox: &Sandbox) -> (Child, fs::File) {
    let folder = sandbox.at("results/raft/lost_vote");
    fs::create_dir_all(&folder).expect("the sandbox is writable");
    let lock = fs::File::open(&folder).expect("the folder exists");
    lock.lock().expect("the file system has locks");
    let arguments = ["run", "raft/lost_vote", "--seed=0", "--set=config.flaw=vote_not_durable"];
    let has_run = |_| folder.join("summary.json").exists();
    let child = started(sandbox, &arguments, has_run);
    send("-TERM", &child);
    (child, lock)
}

#[test]
fn a_signal_ends_a_sweep_that_waits_for_another_one_to_save() {
    let sandbox = Sandbox::new();
    let (child, _lock) = interrupted_before_saving(&sandbox);
    let output = wait_for_output(child).assert_code(143);
    assert!(output.err.contains("INTERRUPTED: no result"), "{output:?}");
}

#[test]
fn a_failure_is_saved_without_a_recording_if_a_signal_leaves_no_time() {
    const FILE: &str = "results/raft/lost_vote/failures/one_vote_per_term-0.json";
    let attempt = |_| {
        let sandbox = Sandbox::new();
        let (child, lock) = interrupted_before_saving(&sandbox);
        wait(std::time::Duration::from_millis(3_700));
        drop(lock);
        let has_reported =
            wait_for_output(child).out.contains("one_vote_per_term violated on seed 0");
        (has_reported && sandbox.json(FILE)["recording"]["is_complete"] == false).then_some(sandbox)
    };
    // A busy machine can miss the second between the deadline for recording and that for exiting.
    let sandbox = (0..20).find_map(attempt).expect("the failure was reported, but not recorded");
    assert!(sandbox.read("results/raft/lost_vote/summary.json").contains("one_vote_per_term"));
    let replay = sandbox.sim(&["replay", FILE]).assert_code(1);
    assert!(replay.out.contains("VIOLATED: one_vote_per_term"), "{replay:?}");
}

#[test]
fn a_running_table_keeps_the_files_of_its_rows() {
    let sandbox = Sandbox::new();
    sandbox.write("table.yaml", "protocol: bracha\nfaults: each\n");
    let endless = "protocol: raft\nnodes: 3\nrun: { for: 100_000h }\n\
                   limits: { events: 1_000_000_000_000 }\nexpect: { always: [log_matching] }\n";
    sandbox.write("endless.yaml", endless);
    let has_finished_table = |_| {
        let report = fs::read(sandbox.at("results/table/matrix.json")).unwrap_or_default();
        serde_json::from_slice::<serde_json::Value>(&report).is_ok_and(|it| it["exit_code"] == 0)
    };
    let both = ["run", "table.yaml", "endless.yaml", "--seeds=1", "--jobs=1"];
    let mut child = started(&sandbox, &both, has_finished_table);
    let rows = || {
        let all = files(&sandbox.at("results/table")).into_iter();
        Vec::from_iter(all.filter(|(path, _)| path.extension().is_some_and(|it| it == "yaml")))
    };
    let before = rows();
    let other = ["run", "table.yaml", "--seeds=1", "--set=network.latency=7ms"];
    let (meanwhile, after) = (sandbox.sim(&other), rows());
    let same = sandbox.sim(&["run", "table.yaml", "--seeds=1"]);
    child.kill().expect("the process is ours");
    child.wait().expect("the process exits");

    assert!(!before.is_empty() && before == after, "{before:?} {after:?}");
    assert!(meanwhile.out.contains("results/table@2"), "{meanwhile:?}");
    assert!(sandbox.read("results/table@2/001-all-no-fault.yaml").contains("7ms"));
    assert!(same.out.contains("results/table") && !same.out.contains("table@"), "{same:?}");
    sandbox.sim(&other);
    assert!(
        sandbox.read("results/table/001-all-no-fault.yaml").contains("7ms"),
        "it is free again"
    );
}
