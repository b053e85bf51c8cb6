//! Tests that runs reuse snapshots and installations, and that no run depends on them.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::collections::BTreeSet;
use std::os::unix::fs::MetadataExt as _;
use std::path::PathBuf;
use std::process::Command;
use std::sync::{Arc, Mutex};
use std::{env, fs, thread};

use sim_core::Time;
use sim_probe::{Listener, Observation, Probe};
use sim_runner_lib::Catalogue;
use sim_scenario::ScenarioSource;
use sim_search::verdict::summary::SweepSummary;

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/nodes/starts.py");

const NODE: &str = "protocol: maelstrom\nconfig:\n  program: SCRIPT\n  workload: unique-ids";
const CLIENT: &str = "protocol: linux\nconfig:\n  client: SCRIPT\n  command: sleep 1000";

/// The rest of both scenarios. The latency makes the clients start at other times in each run.
const REST: &str = "
  strace: true
nodes: [n0, n1]
network: { latency: 1ms..50ms }
clients: { count: 4, think: 50ms..200ms, timeout: 300ms, mix: { generate: 1 } }
faults: [{ crash: n0, at: 500ms, until: 600ms }]
run: { for: 2s }
expect: { always: [unique_ids] }";

#[derive(Default)]
struct Lines(Mutex<Vec<String>>);

impl Listener for Lines {
    fn observe(&self, _: &str, observation: Observation<'_>) {
        if let Observation::Log(_, line) = observation {
            self.0.lock().expect("no thread has panicked").push(line.into());
        }
    }
}

/// Runs a seed that must pass, and returns its system calls and logs.
fn trace(head: &str, seed: u64) -> Vec<String> {
    let source = ScenarioSource::new("test.yaml", head.replace("SCRIPT", SCRIPT) + REST);
    let catalogue = Catalogue::empty()
        .with_engine(sim_programs::engine())
        .with_engine(sim_programs::server_engine());
    let prepared = catalogue.prepare(&source).unwrap_or_else(|errors| panic!("{errors}"));
    let (lines, mut summary) =
        (Arc::new(Lines::default()), SweepSummary::of(&prepared, seed..seed + 1, 1));
    sim_probe::scope(|| {
        Probe::for_machines(&(lines.clone() as _), ["all"].into_iter())[0].enter(Time::ZERO);
        summary.add(&prepared.worker().run(seed));
    });
    assert_eq!(summary.verdict().kind().name(), "passed");
    let lines = lines.0.lock().expect("no thread has panicked").clone();
    assert!(lines.len() > 1_000, "the calls are traced");
    lines
}

/// Returns the folders in /proc of the processes that this thread traces. Between runs, those are its snapshots.
fn snapshots() -> BTreeSet<PathBuf> {
    let thread = fs::read_link("/proc/thread-self").expect("/proc is mounted");
    let line = format!("TracerPid:\t{}\n", thread.file_name().expect("/proc is mounted").display());
    let all = fs::read_dir("/proc").expect("/proc is mounted").flatten().map(|it| it.path());
    all.filter(|it| fs::read_to_string(it.join("status")).is_ok_and(|it| it.contains(&line)))
        .collect()
}

/// Runs a seed on this worker and on a new one, which must leave no process behind.
fn assert_same_as_cold(head: &str, seed: u64) -> Vec<String> {
    let run_cold = || (trace(head, seed), snapshots());
    let (cold, processes) =
        thread::scope(|scope| scope.spawn(run_cold).join().expect("the cold run passes"));
    assert!(!processes.is_empty() && !processes.iter().any(|it| it.exists()));
    let warm = trace(head, seed);
    assert_eq!(cold.iter().zip(&warm).find(|(cold, warm)| cold != warm), None);
    assert_eq!(cold.len(), warm.len());
    warm
}

#[test]
#[ignore = "needs ptrace and python3"]
fn a_skipped_start_makes_the_same_calls_and_ids_stay_unique() {
    for head in [NODE, CLIENT] {
        let (first, kept) = (trace(head, 0), snapshots());
        let second = assert_same_as_cold(head, 1);
        // A start that differed would have replaced its snapshot.
        assert!(!kept.is_empty() && kept.is_subset(&snapshots()));
        assert_eq!(second.iter().filter(|it| it.starts_with("consumed")).count(), 3);
        let repeats_ids = first.iter().any(|it| it.starts_with("drew") && second.contains(it));
        assert_eq!(repeats_ids, head == CLIENT);
    }
}

#[test]
#[ignore = "needs ptrace and python3"]
fn a_start_that_reads_something_else_is_executed() {
    let head = format!("{CLIENT}\n  env: {{ READS: /dev/urandom }}");
    trace(&head, 0);
    // A snapshot that only holds the work of a loader has read nothing else. Unlike a running Python, it has written few pages.
    let has_run = |process: &PathBuf| {
        let status = fs::read_to_string(process.join("status")).unwrap();
        let mut words = status.split_whitespace().skip_while(|word| *word != "RssAnon:");
        words.nth(1).unwrap().parse::<u64>().unwrap() > 1_024
    };
    let clients = || BTreeSet::from_iter(snapshots().into_iter().filter(has_run));
    let kept = clients();
    assert_same_as_cold(&head, 1);
    let now = clients();
    assert!(!kept.is_empty() && kept.is_disjoint(&now), "{kept:?} {now:?}");
    assert_eq!(now.len(), kept.len());
}

#[test]
#[ignore = "needs ptrace and python3"]
fn a_snapshot_that_was_killed_is_not_missed() {
    let (before, kept) = (trace(CLIENT, 0), snapshots());
    let mut kill = Command::new("sh");
    kill.args(["-c", r#"kill -9 "$@""#, "sh"]).args(kept.iter().filter_map(|it| it.file_name()));
    assert!(kill.status().unwrap().success());
    assert!(trace(CLIENT, 0) == before);
}

#[test]
#[ignore = "needs ptrace and python3"]
fn an_installation_is_reused_until_something_that_it_read_changes() {
    // A process remembers its installations, so this test starts itself once for each command.
    if let Some(head) = env::var_os("SCENARIO_OF_CHILD") {
        return fs::write("trace", trace(&head.to_string_lossy(), 0).join("\n")).unwrap();
    }
    let folder = tempfile::tempdir().unwrap();
    let [input, cache] = ["input", "cache"].map(|name| folder.path().join(name));
    let head = format!(
        "{CLIENT}\n  env: {{ READS: link }}\n  image: [{0}]\n  \
         setup: mkdir d; ln -s d/copy link; cat {0}/listed/* {0}/optional > d/copy || true",
        input.display()
    );
    let run = || {
        let mut child = Command::new(env::current_exe().unwrap());
        child.args(["--ignored", "an_installation_is_reused"]).current_dir(&folder);
        let output = child.env("SCENARIO_OF_CHILD", &head).env("SIM_CACHE_DIR", &cache).output();
        assert!(output.as_ref().unwrap().status.success(), "{output:?}");
        let entry = fs::read_dir(&cache).unwrap().next().unwrap().unwrap().metadata().unwrap();
        (fs::read_to_string(folder.path().join("trace")).unwrap(), entry.ino())
    };
    // With a fixed date, only the contents reveal an edit.
    let write = |name, text| {
        fs::write(input.join(name), text).unwrap();
        fs::File::open(input.join(name)).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
    };
    fs::create_dir_all(input.join("listed")).unwrap();
    write("listed/a", "1");
    let cold = run();
    assert!(cold.0.contains("b'1'") && run() == cold);
    for (name, text, copy) in
        [("listed/a", "2", "b'2'"), ("listed/b", "3", "b'23'"), ("optional", "4", "b'234'")]
    {
        write(name, text);
        assert!(run().0.contains(copy), "{name}");
    }
}
