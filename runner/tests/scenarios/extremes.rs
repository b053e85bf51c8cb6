//! Runs every protocol's `swarm: all` far from its defaults: with unusual cluster sizes, with very short and very long
//! timeouts, and with one fault that lasts a minute. A correct protocol must never be blamed.
//!
//! `SIM` names the binary, and `ONLY` selects the cases whose names contain its text.

#![expect(clippy::disallowed_methods, reason = "CI selects the cases through the environment")]
#![expect(clippy::print_stdout, reason = "the log of CI lists the cases that did not pass")]

use std::{env, fs};

use serde::Deserialize;
use sim_core::internal::adversary::ByzantineBehaviour;
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::subject::FaultClass;
use sim_search::verdict::VerdictReasonKind;

use crate::one_step::sim;

struct Case {
    name: String,
    /// The scenario, without its protocol.
    text: String,
    seeds: u32,
    /// The text of the only error that may refuse the case. Any other is a mistake in this test.
    refusal: Option<&'static str>,
}

fn sizes() -> impl Iterator<Item = Case> {
    [(1, 20), (2, 20), (7, 20), (50, 1)].into_iter().map(|(size, seeds)| {
        let run = if seeds == 1 { "run: { chaos: 5s }\n" } else { "" };
        Case {
            name: format!("{size} nodes"),
            text: format!("nodes: {size}\nswarm: {{ extends: all, node_count: [{size}] }}\n{run}"),
            seeds,
            refusal: Some("node"),
        }
    })
}

fn timeouts(metadata: &ProtocolMetadata) -> impl Iterator<Item = Case> {
    ["100ms", "30s"].into_iter().filter(|_| !metadata.operations.is_empty()).map(|timeout| Case {
        name: format!("timeout {timeout}"),
        text: format!("swarm: all\nclients: {{ timeout: {timeout} }}\n"),
        seeds: 20,
        refusal: None,
    })
}

/// Returns each kind of fault that the model tolerates, as an entry of `faults` for `node` without its start.
fn tolerated_faults(metadata: &ProtocolMetadata, node: char, has_peers: bool) -> Vec<String> {
    use FaultClass::*;
    let link = |setting: &str| format!("link: {node} -> rest, {setting}");
    let mut lasting = vec![
        (Restarts, true, format!("crash: {node}")),
        (Restarts, metadata.has_disk, format!("kill: {node}")),
        (Pauses, true, format!("pause: {node}")),
        (StoppedClocks, true, format!("clock_stops: {node}")),
        (Partitions, has_peers, format!("isolate: {node}")),
        (Partitions, has_peers, format!("cut: {node} -> rest")),
        (Partitions, has_peers, format!("cut: rest -> {node}")),
        (LongDelays, has_peers, format!("clog: {node} -> rest")),
        (MessageLoss, has_peers, link("loss: 50%")),
        (Duplication, has_peers, link("duplicate: 50%")),
        (Reordering, has_peers, link("reorder: 50%")),
        (SlowDisks, metadata.has_disk, format!("disk_slow: {node}, fsync: 60s")),
        (SlowDisks, metadata.has_disk, format!("disk_stalls: {node}")),
        (DiskErrors, metadata.has_disk, format!("disk_fails: {node}")),
        (DiskErrors, metadata.has_disk, format!("disk_full: {node}")),
    ];
    let behaviours = ByzantineBehaviour::PLAIN.map(ByzantineBehaviour::name);
    lasting
        .extend(behaviours.map(|how| (Byzantine, true, format!("byzantine: {node}, how: {how}"))));
    let instant = [
        (ClockJumps, true, format!("clock_jump: {node}, by: +60s")),
        (DiskCorruption, metadata.has_disk, format!("disk_corruption: {node}, place: 50%")),
    ];
    let lasting =
        lasting.into_iter().map(|(class, applies, it)| (class, applies, it + ", until: 61s"));
    let all = lasting.chain(instant);
    all.filter(|(class, applies, _)| *applies && metadata.fault_model.tolerates(*class))
        .map(|(.., fault)| fault)
        .collect()
}

/// Gives each fault to the first node and to the last, which often have different roles.
fn long_faults(metadata: &ProtocolMetadata) -> impl Iterator<Item = Case> {
    let sizes = metadata.fault_model.sizes;
    let size =
        sizes.iter().find(|size| **size >= 3).or_else(|| sizes.last()).map_or(3, |size| *size);
    let mut nodes = vec!['A', ('A'..='Z').nth(size as usize - 1).expect("the usual size is small")];
    nodes.dedup();
    let faults = nodes.into_iter().flat_map(move |node| tolerated_faults(metadata, node, size > 1));
    faults.map(move |fault| Case {
        text: format!(
            "nodes: {size}\nswarm: {{ extends: all, node_count: ~, faults: ~ }}\n\
             faults: [{{ {fault}, at: 1s }}]\nrun: {{ chaos: 62s }}\n"
        ),
        name: fault,
        seeds: 20,
        refusal: Some("assumes that faults end within"),
    })
}

#[derive(Deserialize)]
struct Report {
    reasons: Vec<Reason>,
}

#[derive(Deserialize)]
struct Reason {
    kind: VerdictReasonKind,
    text: String,
}

impl Reason {
    /// Whether the reason accuses the protocol, or shows that `sim` itself has failed.
    const fn is_wrong(&self) -> bool {
        use VerdictReasonKind::*;
        self.kind.is_system_failure()
            || matches!(self.kind, CheckerPanic | Nondeterministic | Error)
    }
}

/// Runs a case. Returns why it is refused or inconclusive, unless it passes.
fn check(protocol: &str, case: &Case) -> Result<Option<String>, String> {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let text = format!("protocol: {protocol}\n{}", case.text);
    fs::write(folder.path().join("case.yaml"), text).expect("the folder is writable");
    let mut command = sim();
    command.current_dir(&folder).args(["run", "case.yaml", "--jobs=1", "--format=json", "--seeds"]);
    let output = command.arg(case.seeds.to_string()).output().expect("sim runs");
    let errors = String::from_utf8_lossy(&output.stderr);
    let errors = Vec::from_iter(errors.split_whitespace()).join(" ");
    match output.status.code() {
        Some(0) => Ok(None),
        Some(2) if case.refusal.is_some_and(|it| errors.contains(it)) => {
            Ok(Some(format!("refused: {errors}")))
        }
        Some(code @ (1 | 3)) => {
            let Report { mut reasons } = serde_json::from_slice(&output.stdout).expect("a report");
            reasons.retain(|reason| reason.kind != VerdictReasonKind::Warning);
            let text = Vec::from_iter(reasons.iter().map(|it| it.text.as_str())).join("; ");
            let is_wrong = code == 1 || reasons.iter().any(Reason::is_wrong);
            if is_wrong { Err(text) } else { Ok(Some(format!("inconclusive: {text}"))) }
        }
        _ => Err(format!("{}: {errors}", output.status)),
    }
}

fn check_all(cases_of: impl Fn(&ProtocolMetadata) -> Vec<Case>) {
    let only = env::var("ONLY").unwrap_or_default();
    let (mut passed, mut undecided, mut wrong) = (0, 0, 0);
    for metadata in sim_protocols::engines().iter().map(|engine| engine.metadata()) {
        for case in cases_of(&metadata) {
            let name = format!("{} with {}", metadata.name, case.name);
            if metadata.fault_model.needs_workload || !name.contains(&only) {
                continue;
            }
            match check(metadata.name, &case) {
                Ok(None) => passed += 1,
                Ok(Some(reason)) => {
                    println!("{name}: {reason}");
                    undecided += 1;
                }
                Err(problem) => {
                    println!("{name}: WRONG: {problem}");
                    wrong += 1;
                }
            }
        }
    }
    println!("{passed} cases pass, {undecided} are refused or inconclusive, and {wrong} are wrong");
    assert!(wrong == 0 && (passed > undecided || !only.is_empty()));
}

#[test]
#[ignore = "needs a release build: `.ci/run nightly extremes`"]
fn no_cluster_size_blames_a_protocol() {
    check_all(|_| sizes().collect());
}

#[test]
#[ignore = "needs a release build: `.ci/run nightly extremes`"]
fn no_timeout_blames_a_protocol() {
    check_all(|metadata| timeouts(metadata).collect());
}

#[test]
#[ignore = "needs a release build: `.ci/run nightly extremes`"]
fn no_long_fault_blames_a_protocol() {
    check_all(|metadata| long_faults(metadata).collect());
}
