//! Signals that end a sweep or a search.

use std::fs;
use std::process::{Child, Command, Stdio};

use super::sandbox::{CommandOutput, RAFT, SIM, Sandbox, example, files};

const LONG: [&str; 6] =
    ["run", "scenarios/small/agree.yaml", "--seeds", "1_000_000_000", "--jobs", "2"];

/// Starts a sweep that would run for days, and waits until its threads run.
fn sweeping(sandbox: &Sandbox, arguments: &[&str]) -> Child {
    // The signal handler is installed before the first thread of the sweep starts.
    started(sandbox, arguments, |id| threads(id) >= 4)
}

/// Starts a process, and waits until it is `ready`.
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

/// Whether a process has a thread of this name.
#[cfg(target_os = "linux")]
fn has_thread(id: u32, name: &str) -> bool {
    let names = fs::read_dir(format!("/proc/{id}/task")).into_iter().flatten().flatten();
    names
        .filter_map(|task| fs::read_to_string(task.path().join("comm")).ok())
        .any(|known| known.trim_end() == name)
}

/// Whether a process has installed its signal handler, which happens before the signal thread starts.
#[cfg(target_os = "linux")]
fn handles_signals(id: u32) -> bool {
    has_thread(id, "signals")
}

/// Whether a process has finished its initial run and started its search.
#[cfg(target_os = "linux")]
fn searches(id: u32) -> bool {
    has_thread(id, "search")
}

fn send(signal: &str, child: &Child) {
    let kill = Command::new("kill").args([signal, &child.id().to_string()]).status();
    assert!(kill.expect("kill is installed").success());
}

fn end_of(child: Child) -> CommandOutput {
    CommandOutput::of(&child.wait_with_output().expect("the process exits"))
}

/// Whether child processes receive SIGHUP, which they ignore if the tests run under `nohup`.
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
        let child = sweeping(&sandbox, &LONG);
        send(signal, &child);
        let output = end_of(child).assert_code(code);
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

#[test]
fn the_second_interrupt_ends_it_at_once() {
    let sandbox = Sandbox::new();
    // One seed that would last for hours: the first interrupt waits for it.
    let hours = ["--for", "100_000h", "--set", "limits.events=1_000_000_000_000"];
    let interrupted = || {
        let mut child = sweeping(&sandbox, &[&LONG[..], &hours].concat());
        // Two signals that arrive together count as one, so more than two may be needed.
        while child.try_wait().expect("the process status is available").is_none() {
            send("-INT", &child);
        }
        end_of(child).assert_code(130)
    };
    // If the first signal arrives before the seed begins, there is nothing to wait for.
    let waited = |output: &CommandOutput| !output.out.contains("INTERRUPTED: after 0 ");
    let output = (0..50).map(|_| interrupted()).find(waited).expect("a seed had begun in time");
    assert!(
        output.err.starts_with("INTERRUPTED: stopped immediately by a second signal"),
        "{}",
        output.err
    );
    assert_eq!(output.out, "");
    assert!(!sandbox.at("results").exists(), "nothing is half written");
}

/// When a job times out, CI runners send only one signal.
#[test]
fn a_sweep_does_not_wait_forever_for_a_long_seed_and_names_it() {
    let sandbox = Sandbox::new();
    let hours = ["--for", "100_000h", "--set", "limits.events=1_000_000_000_000", "--seeds=9..20"];
    let arguments = ["run", "scenarios/small/agree.yaml", "--jobs", "2"];
    let interrupted = || {
        let child = sweeping(&sandbox, &[&arguments[..], &hours].concat());
        send("-TERM", &child);
        end_of(child).assert_code(143)
    };
    // If the signal arrives before both threads have a seed, there is less to wait for.
    let waited = |output: &CommandOutput| output.err.contains("(seeds 9 and 17, up to ");
    let output = (0..50).map(|_| interrupted()).find(waited).expect("the seeds had begun in time");
    assert!(output.err.starts_with("INTERRUPTED: waiting for running seeds ("), "{output:?}");
    let verdict = output.words();
    let verdict = verdict
        .find("INTERRUPTED: ")
        .map(|at| &verdict[at..])
        .expect("the output reports the interruption");
    assert!(verdict.starts_with("INTERRUPTED: after 0 of 11 seeds; "), "{verdict}");
    assert!(verdict.contains("still running: seeds 9 and 17, up to "), "{verdict}");
}

/// Both the shell and the kernel send SIGHUP when a terminal closes. The second signal must not force an immediate
/// exit.
#[test]
#[cfg(target_os = "linux")]
fn a_terminal_that_closes_twice_leaves_time_for_the_results() {
    let sandbox = Sandbox::new();
    let mut child = sweeping(&sandbox, &LONG);
    while receives_sighup() && child.try_wait().expect("the process status is available").is_none()
    {
        send("-HUP", &child);
    }
    if !receives_sighup() {
        send("-TERM", &child);
    }
    let output = end_of(child);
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
    // The exit code identifies the first signal that was handled, so SIGHUP was ignored.
    let _ = end_of(child).assert_code(143);
}

#[test]
fn a_killed_sweep_leaves_what_it_had_and_says_that_it_did_not_end() {
    let sandbox = Sandbox::new();
    let _ = sandbox.sim(&["run", "scenarios/small/agree.yaml", "--seeds", "10"]).assert_code(0);
    let summary = || sandbox.json("results/small/agree/summary.json");
    assert_eq!(summary()["verdict"], "passed");
    let flaw = ["--set", "config.flaw=acknowledged_before_committed"];
    let child = sweeping(&sandbox, &[&LONG[..], &flaw].concat());
    while summary()["verdict"] == "passed" {
        std::thread::yield_now();
    }
    send("-KILL", &child);
    assert_eq!(end_of(child).code, None, "it had no time for an exit code");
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
        let child = started_by(&mut command, searches);
        // Polling acts as a delay, which gives more searches time to finish.
        (0..looks).for_each(|_| assert!(searches(child.id())));
        send("-TERM", &child);
        end_of(child).assert_code(143)
    };
    let has_results =
        |output: &CommandOutput| output.last_line().contains("these are partial results");
    let output = (0..20).map(|doubled| interrupted(1 << doubled)).find(has_results);
    let output = output.expect("a search had ended in time");
    assert!(output.out.contains("violates `one_holder` in scenario lock"), "{output:?}");
}

/// The file is read once, before the first seed, so later changes have no effect.
#[test]
fn a_scenario_that_vanishes_meanwhile_is_swept_to_the_end() {
    let sandbox = Sandbox::new();
    sandbox.write("brief.yaml", RAFT);
    let child = sweeping(&sandbox, &["run", "brief.yaml", "--seeds", "1_000_000_000", "--quiet"]);
    fs::remove_file(sandbox.at("brief.yaml")).expect("the path can be removed");
    send("-TERM", &child);
    let output = end_of(child).assert_code(143);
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
    let child = started(&sandbox, &[&arguments[..], &flaw].concat(), searches);
    send("-INT", &child);
    let output = end_of(child).assert_code(130);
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
    // The violation occurs after a simulated minute, so the hundreds of reruns take long enough to interrupt.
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
    let output = end_of(child).assert_code(130);
    assert_eq!(output.last_line(), "INTERRUPTED: the results above are incomplete", "{output:?}");
    assert!(output.out.contains("VIOLATED: acknowledged_is_committed"), "{output:?}");
    assert!(sandbox.read("page.html").contains("\"is_complete\":false"));
}

/// A replay, the first run of a search and a check have no partial result, so one signal ends them.
#[test]
#[cfg(target_os = "linux")]
fn a_signal_ends_work_without_partial_results_at_once_and_names_it() {
    let sandbox = Sandbox::new();
    let hours = ["--for", "100_000h", "--set", "limits.events=1_000_000_000_000", "--seed", "7"];
    for command in ["replay", "shrink", "explain"] {
        let arguments = [&[command, "scenarios/small/agree.yaml"][..], &hours].concat();
        let child = started(&sandbox, &arguments, handles_signals);
        send("-TERM", &child);
        let output = end_of(child).assert_code(143);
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
    // A pipe without a writer: reading it never ends.
    let made = Command::new("mkfifo").arg(sandbox.at("history.json")).status();
    assert!(made.expect("mkfifo is installed").success());
    let child = started(&sandbox, &["check", "history.json"], handles_signals);
    send("-INT", &child);
    let output = end_of(child).assert_code(130);
    let line = "INTERRUPTED: no result; still running: the check of history.json, for ";
    assert!(output.err.starts_with(line), "{output:?}");
}

/// A single run within a search can take hours. A few seconds after the signal, the search ends with its partial
/// result.
#[test]
#[cfg(target_os = "linux")]
fn a_search_does_not_wait_forever_for_a_long_run() {
    let sandbox = Sandbox::new();
    // The script fails after a second, and each run without its fault lasts for hours.
    sandbox.write(
        "late.yaml",
        "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms..10ms }\n\
         limits: { events: 1_000_000_000_000 }\n\
         script: [{ at: 1s, through: A, do: put x 1, expect: ok }]\n\
         faults: [{ partition: 'A | B,C', at: 0s }]\n\
         run: { for: 100_000h, seeds: 7..8 }\nexpect: { always: [one_leader_per_term] }\n",
    );
    let arguments = ["shrink", "late.yaml", "--jobs", "1", "--out", "small.yaml"];
    let interrupted = || {
        let child = started(&sandbox, &arguments, searches);
        send("-TERM", &child);
        end_of(child).assert_code(143)
    };
    // If the signal arrives before such a run begins, there is nothing to wait for.
    let waited = |output: &CommandOutput| output.err.contains("(seed 7, for ");
    let output = (0..50).map(|_| interrupted()).find(waited).expect("a run had begun in time");
    assert!(output.err.starts_with("INTERRUPTED: waiting for running seeds ("), "{output:?}");
    assert_eq!(
        output.last_line(),
        "INTERRUPTED: this is the smallest scenario found so far",
        "{output:?}"
    );
    assert!(sandbox.read("small.yaml").contains("put x 1"), "{output:?}");
}
