//! Signals that end a sweep or a search.

use std::fs;
use std::process::{Child, Command, Stdio};

use super::place::{Place, RAFT, SIM, Said, example, files};

const LONG: [&str; 6] =
    ["run", "scenarios/small/agree.yaml", "--seeds", "1_000_000_000", "--jobs", "2"];

/// Starts a sweep that would run for days, and waits until its threads run.
fn sweeping(place: &Place, arguments: &[&str]) -> Child {
    // The signal handler is installed before the first thread of the sweep starts.
    started(place, arguments, |id| threads(id) >= 4)
}

/// Starts a process, and waits until it is `ready`.
fn started(place: &Place, arguments: &[&str], ready: impl Fn(u32) -> bool) -> Child {
    started_by(&mut place.command(SIM.as_ref(), arguments), ready)
}

fn started_by(command: &mut Command, ready: impl Fn(u32) -> bool) -> Child {
    let mut child =
        command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("it starts");
    let id = child.id();
    while !ready(id) {
        let ended = child.try_wait().expect("it can be asked");
        assert!(ended.is_none(), "it ended before the signal: {ended:?}");
        std::thread::yield_now();
    }
    child
}

/// The number of a process's threads: the first one, the one that waits for signals, and those that run seeds.
#[cfg(target_os = "linux")]
fn threads(id: u32) -> usize {
    fs::read_dir(format!("/proc/{id}/task")).map_or(0, Iterator::count)
}

#[cfg(not(target_os = "linux"))]
fn threads(id: u32) -> usize {
    let listed = Command::new("ps").args(["-M", &id.to_string()]).output().expect("there is a ps");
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

/// Whether a process has its signal handler: that is installed before the thread that waits for signals starts.
#[cfg(target_os = "linux")]
fn heeds_signals(id: u32) -> bool {
    has_thread(id, "signals")
}

/// Whether a process has run its seed, and searches for something about it.
#[cfg(target_os = "linux")]
fn searches(id: u32) -> bool {
    has_thread(id, "search")
}

fn send(signal: &str, child: &Child) {
    let kill = Command::new("kill").args([signal, &child.id().to_string()]).status();
    assert!(kill.expect("there is a kill").success());
}

fn end_of(child: Child) -> Said {
    Said::of(&child.wait_with_output().expect("it ends"))
}

/// Whether a process that these tests start ends when its terminal is closed: not under `nohup`.
fn hears_hangups() -> bool {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    ignored.is_some_and(|mask| !mask.ends_with(['1', '3', '5', '7', '9', 'b', 'd', 'f']))
}

#[test]
fn an_interrupted_sweep_prints_a_summary_of_its_runs() {
    let closed = hears_hangups().then_some(("-HUP", 129));
    for (signal, code) in [("-INT", 130), ("-TERM", 143)].into_iter().chain(closed) {
        let place = Place::new();
        let child = sweeping(&place, &LONG);
        send(signal, &child);
        let said = end_of(child).ends_with(code);
        assert_eq!(said.err, "");
        let last = said.out.lines().find(|line| line.starts_with("INTERRUPTED: after "));
        let last = last.unwrap_or_else(|| panic!("it says why: {said:?}"));
        assert!(last.contains(" of 1,000,000,000 seeds; no violation so far"), "{last}");
        let folder = place.at("results/small/agree");
        if folder.exists() {
            let summary = place.json("results/small/agree/summary.json");
            assert_eq!(summary["verdict"], "interrupted");
            assert_eq!(summary["exit_code"], code);
            assert_eq!(files(&folder).len(), 1, "and nothing else is left");
        }
    }
}

#[test]
fn the_second_interrupt_ends_it_at_once() {
    let place = Place::new();
    // One seed that would last for hours: the first interrupt waits for it.
    let hours = ["--for", "100_000h", "--set", "limits.events=1_000_000_000_000"];
    let interrupted = || {
        let mut child = sweeping(&place, &[&LONG[..], &hours].concat());
        // Two signals that arrive together count as one, so more than two may be needed.
        while child.try_wait().expect("it can be asked").is_none() {
            send("-INT", &child);
        }
        end_of(child).ends_with(130)
    };
    // If the first signal arrives before the seed begins, there is nothing to wait for.
    let waited = |said: &Said| !said.out.contains("INTERRUPTED: after 0 ");
    let said = (0..50).map(|_| interrupted()).find(waited).expect("a seed had begun in time");
    assert!(
        said.err.starts_with("INTERRUPTED: stopped immediately by a second signal"),
        "{}",
        said.err
    );
    assert_eq!(said.out, "");
    assert!(!place.at("results").exists(), "nothing is half written");
}

/// CI runners send one signal, and no second one, when a job takes too long.
#[test]
fn a_sweep_does_not_wait_for_ever_for_a_long_seed_and_names_it() {
    let place = Place::new();
    let hours = ["--for", "100_000h", "--set", "limits.events=1_000_000_000_000", "--seeds=9..20"];
    let arguments = ["run", "scenarios/small/agree.yaml", "--jobs", "2"];
    let interrupted = || {
        let child = sweeping(&place, &[&arguments[..], &hours].concat());
        send("-TERM", &child);
        end_of(child).ends_with(143)
    };
    // If the signal arrives before both threads have a seed, there is less to wait for.
    let waited = |said: &Said| said.err.contains("(seeds 9 and 17, up to ");
    let said = (0..50).map(|_| interrupted()).find(waited).expect("the seeds had begun in time");
    assert!(said.err.starts_with("INTERRUPTED: waiting for running seeds ("), "{said:?}");
    let verdict = said.words();
    let verdict = verdict.find("INTERRUPTED: ").map(|at| &verdict[at..]).expect("it says why");
    assert!(verdict.starts_with("INTERRUPTED: after 0 of 11 seeds; "), "{verdict}");
    assert!(verdict.contains("still running: seeds 9 and 17, up to "), "{verdict}");
}

/// The shell and the system both say that a terminal is closed. The second one is not a user who is impatient.
#[test]
#[cfg(target_os = "linux")]
fn a_terminal_that_closes_twice_leaves_time_for_the_results() {
    let place = Place::new();
    let mut child = sweeping(&place, &LONG);
    while hears_hangups() && child.try_wait().expect("it can be asked").is_none() {
        send("-HUP", &child);
    }
    if !hears_hangups() {
        send("-TERM", &child);
    }
    let said = end_of(child);
    assert!(said.out.contains("INTERRUPTED: after "), "{said:?}");
}

#[test]
#[cfg(target_os = "linux")]
fn a_sweep_that_nohup_started_outlives_its_terminal() {
    let place = Place::new();
    let sweep = format!("trap '' HUP; exec {SIM} {}", LONG.join(" "));
    let mut command = Command::new("sh");
    command.args(["-c", &sweep]).current_dir(place.folder.path());
    let child = started_by(&mut command, |id| threads(id) >= 4);
    send("-HUP", &child);
    send("-TERM", &child);
    // The exit code names the first signal that it hears.
    let _ = end_of(child).ends_with(143);
}

#[test]
fn a_killed_sweep_leaves_what_it_had_and_says_that_it_did_not_end() {
    let place = Place::new();
    let _ = place.sim(&["run", "scenarios/small/agree.yaml", "--seeds", "10"]).ends_with(0);
    let summary = || place.json("results/small/agree/summary.json");
    assert_eq!(summary()["verdict"], "passed");
    let flaw = ["--set", "config.flaw=acknowledged_before_committed"];
    let child = sweeping(&place, &[&LONG[..], &flaw].concat());
    while summary()["verdict"] == "passed" {
        std::thread::yield_now();
    }
    send("-KILL", &child);
    assert_eq!(end_of(child).code, None, "it had no time for an exit code");
    assert_eq!(summary()["verdict"], "interrupted");
    assert_eq!(summary()["scenario"]["overrides"][0], flaw[1], "it is about the later sweep");
    let _ = place.sim(&["run", "scenarios/small/agree.yaml", "--seeds", "11"]).ends_with(0);
    assert_eq!(summary()["seeds"]["ran"], "11", "the next one takes its place");
    assert_eq!(files(&place.at("results")).len(), 1, "and nothing else is left");
}

#[test]
#[cfg(target_os = "linux")]
fn an_interrupted_zoo_prints_the_flaws_so_far() {
    let place = Place::new();
    let examples = concat!(env!("CARGO_MANIFEST_DIR"), "/examples");
    let arguments = ["zoo", "lease", "--scenarios", examples, "--searches", "10000"];
    let interrupted = |looks: u32| {
        let mut command = place.command(&example("lock"), &arguments);
        let child = started_by(&mut command, searches);
        // The more often it is looked at, the more searches have ended.
        (0..looks).for_each(|_| assert!(searches(child.id())));
        send("-TERM", &child);
        end_of(child).ends_with(143)
    };
    let has_results = |said: &Said| said.last_line().contains("these are partial results");
    let said = (0..20).map(|doubled| interrupted(1 << doubled)).find(has_results);
    let said = said.expect("a search had ended in time");
    assert!(said.out.contains("violates `one_holder` in scenario lock"), "{said:?}");
}

/// The file is read once, before the first seed, so later changes have no effect.
#[test]
fn a_scenario_that_vanishes_meanwhile_is_swept_to_the_end() {
    let place = Place::new();
    place.write("brief.yaml", RAFT);
    let child = sweeping(&place, &["run", "brief.yaml", "--seeds", "1_000_000_000", "--quiet"]);
    fs::remove_file(place.at("brief.yaml")).expect("it was there");
    send("-TERM", &child);
    let said = end_of(child).ends_with(143);
    assert!(said.out.starts_with("INTERRUPTED: after "), "{}", said.out);
    let said = place.sim(&["run", "brief.yaml"]).ends_with(2);
    assert!(said.err.starts_with("brief.yaml: no such file"), "{}", said.err);
}

#[test]
#[cfg(target_os = "linux")]
fn an_interrupted_search_writes_the_smallest_scenario_so_far() {
    let place = Place::new();
    let arguments = ["shrink", "scenarios/small/agree.yaml", "--seed", "0", "--out", "small.yaml"];
    let flaw = ["--set", "config.flaw=acknowledged_before_committed"];
    let child = started(&place, &[&arguments[..], &flaw].concat(), searches);
    send("-INT", &child);
    let said = end_of(child).ends_with(130);
    assert_eq!(
        said.last_line(),
        "INTERRUPTED: this is the smallest scenario found so far",
        "{said:?}"
    );
    let text = place.read("small.yaml");
    assert!(text.contains("# Shrunk (stopped early) from seed 0 of "), "{text}");
    let _ = place.sim(&["run", "small.yaml"]).ends_with(1);
}

#[test]
#[cfg(target_os = "linux")]
fn an_interrupted_explanation_prints_what_is_known_so_far() {
    let place = Place::new();
    // It fails after a minute, so each of the hundreds of runs with other seeds takes a while.
    place.write(
        "late.yaml",
        "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms..10ms }\n\
         script: [{ at: 60s, through: A, do: put x 1 }]\n\
         run: { for: 62s, seeds: 0..1 }\nexpect: { always: [acknowledged_is_committed] }\n",
    );
    let arguments = ["explain", "late.yaml", "--no-shrink", "--seed=0", "--html", "page.html"];
    let flaw = ["--set", "config.flaw=acknowledged_before_committed"];
    let page = place.at("page.html");
    let child = started(&place, &[&arguments[..], &flaw].concat(), |_| page.exists());
    send("-INT", &child);
    let said = end_of(child).ends_with(130);
    assert_eq!(said.last_line(), "INTERRUPTED: the results above are incomplete", "{said:?}");
    assert!(said.out.contains("VIOLATED: acknowledged_is_committed"), "{said:?}");
    assert!(place.read("page.html").contains("\"is_complete\":false"));
}

/// A replay, the first run of a search and a check have no partial result, so one signal ends them.
#[test]
#[cfg(target_os = "linux")]
fn a_signal_ends_work_without_partial_results_at_once_and_names_it() {
    let place = Place::new();
    let hours = ["--for", "100_000h", "--set", "limits.events=1_000_000_000_000", "--seed", "7"];
    for command in ["replay", "shrink", "explain"] {
        let arguments = [&[command, "scenarios/small/agree.yaml"][..], &hours].concat();
        let child = started(&place, &arguments, heeds_signals);
        send("-TERM", &child);
        let said = end_of(child).ends_with(143);
        let line = "INTERRUPTED: no result; still running: seed 7, for ";
        assert!(said.err.starts_with(line), "{command}: {said:?}");
        assert_eq!((said.out.as_str(), said.err.lines().count()), ("", 1), "{command}: {said:?}");
    }
    assert!(!place.at("results").exists(), "nothing is half written");
}

#[test]
#[cfg(target_os = "linux")]
fn an_interrupted_check_names_its_file() {
    let place = Place::new();
    // A pipe without a writer: reading it never ends.
    let made = Command::new("mkfifo").arg(place.at("history.json")).status();
    assert!(made.expect("there is a mkfifo").success());
    let child = started(&place, &["check", "history.json"], heeds_signals);
    send("-INT", &child);
    let said = end_of(child).ends_with(130);
    let line = "INTERRUPTED: no result; still running: the check of history.json, for ";
    assert!(said.err.starts_with(line), "{said:?}");
}

/// One run of a search may last for hours too. After some seconds the search ends with what it has.
#[test]
#[cfg(target_os = "linux")]
fn a_search_does_not_wait_for_ever_for_a_long_run() {
    let place = Place::new();
    // The script fails after a second, and each run without its fault lasts for hours.
    place.write(
        "late.yaml",
        "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms..10ms }\n\
         limits: { events: 1_000_000_000_000 }\n\
         script: [{ at: 1s, through: A, do: put x 1, expect: ok }]\n\
         faults: [{ partition: 'A | B,C', at: 0s }]\n\
         run: { for: 100_000h, seeds: 7..8 }\nexpect: { always: [one_leader_per_term] }\n",
    );
    let arguments = ["shrink", "late.yaml", "--jobs", "1", "--out", "small.yaml"];
    let interrupted = || {
        let child = started(&place, &arguments, searches);
        send("-TERM", &child);
        end_of(child).ends_with(143)
    };
    // If the signal arrives before such a run begins, there is nothing to wait for.
    let waited = |said: &Said| said.err.contains("(seed 7, for ");
    let said = (0..50).map(|_| interrupted()).find(waited).expect("a run had begun in time");
    assert!(said.err.starts_with("INTERRUPTED: waiting for running seeds ("), "{said:?}");
    assert_eq!(
        said.last_line(),
        "INTERRUPTED: this is the smallest scenario found so far",
        "{said:?}"
    );
    assert!(place.read("small.yaml").contains("put x 1"), "{said:?}");
}
