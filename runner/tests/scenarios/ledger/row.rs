//! The scenarios of the ledger, and how each column is computed.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use serde_json::Value;
use sim_core::internal::hash::content;
use sim_run::scenario::RunnableScenario;
use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;
use sim_search::verdict::VerdictKind;

use super::summary::recorded_part;
use crate::fingerprints::{run, scenarios};
use crate::{files_below, root, scenarios_in};

const SUMMARY_SEEDS: u64 = 10;
const SCHEDULE_SEEDS: u64 = 200;
const NOT_APPLICABLE: &str = "-";

/// The name under which every scenario is run, so that no result depends on its path.
const FILE: &str = "scenario.yaml";

pub(super) struct Row {
    name: String,
    pub(super) protocol: String,
    pub(super) text: String,
}

impl Row {
    /// The shipped scenarios, each protocol's `swarm: all`, and the scenarios in `tests/ledger`, by name.
    pub(super) fn all() -> BTreeMap<String, Self> {
        let mut texts: Vec<_> =
            scenarios().into_iter().map(|(name, path)| (name, read(&path))).collect();
        for protocol in Catalogue::standard().entries().map(|entry| entry.metadata.name) {
            // Two lines are not enough for these, which need a program or a workload.
            if !["linux", "maelstrom"].contains(&protocol) {
                let text = format!("protocol: {protocol}\nswarm: all\n");
                texts.push((format!("{protocol}/swarm:all"), text));
            }
        }
        for path in scenarios_in(&root().join("runner/tests/ledger")) {
            let name = path.file_stem().expect("a file has a name").to_string_lossy();
            texts.push((format!("ledger/{name}"), read(&path)));
        }
        texts.into_iter().map(|(name, text)| (name.clone(), Self::new(name, text))).collect()
    }

    fn new(name: String, text: String) -> Self {
        let line = text.lines().find_map(|line| line.strip_prefix("protocol:"));
        let protocol = line.and_then(|rest| rest.split_whitespace().next());
        let protocol = protocol.unwrap_or_else(|| panic!("{name} names no protocol")).into();
        Self { name, protocol, text }
    }

    /// The fingerprint of the first seeds, none of which may have an unexpected violation.
    pub(super) fn runs(&self) -> String {
        if self.depends_on_host() {
            return NOT_APPLICABLE.into();
        }
        // The shrunk scenario of a flaw has almost no randomness.
        let seeds = if self.name.contains("/flaws/") { 1 } else { 2 };
        if env::var_os("SIM").is_some() {
            let summaries = self.sweep(seeds, self.without_grid());
            return summaries[0]["fingerprint"].as_str().expect("a fingerprint").into();
        }
        let summary = run(&self.prepare(), 0..seeds, 1, false);
        assert_ne!(
            summary.verdict().kind(),
            VerdictKind::Failed,
            "{}: {:?}",
            self.name,
            summary.failures
        );
        format!("{:016x}", summary.fingerprint)
    }

    pub(super) fn summary(&self) -> String {
        if self.depends_on_host() {
            return NOT_APPLICABLE.into();
        }
        // The cells of the shipped grids would take longer than everything else together.
        let flags = if self.name.starts_with("ledger/") { &[] } else { self.without_grid() };
        hash(self.sweep(SUMMARY_SEEDS, flags).iter().map(recorded_part))
    }

    /// Hashes each seed as an explicit scenario. Saved failures store that form, so it is independent of internal types.
    pub(super) fn schedules(&self) -> String {
        // Without a swarm, all seeds have the same faults.
        let seeds = if self.has("swarm:") { SCHEDULE_SEEDS } else { 1 };
        let scenario = self.prepare();
        hash((0..seeds).map(|seed| without_ending(scenario.as_scenario(&self.text, seed, None))))
    }

    pub(super) fn depends_on_host(&self) -> bool {
        self.protocol == "linux"
    }

    pub(super) fn has(&self, key: &str) -> bool {
        self.text.lines().any(|line| line.starts_with(key))
    }

    fn without_grid(&self) -> &'static [&'static str] {
        if self.has("matrix:") { &["--set", "matrix=~"] } else { &[] }
    }

    pub(super) fn prepare(&self) -> RunnableScenario {
        let prepared = Catalogue::standard().prepare(&ScenarioSource::new(FILE, &self.text));
        prepared.unwrap_or_else(|errors| panic!("{}: {errors}", self.name))
    }

    /// Runs `sim run`, and returns the summary of the sweep or of each cell.
    fn sweep(&self, seeds: u64, flags: &[&str]) -> Vec<Value> {
        let folder = tempfile::tempdir().expect("a temporary folder");
        fs::write(folder.path().join(FILE), &self.text).expect("the scenario can be written");
        let sim = env::var_os("SIM").unwrap_or_else(|| env!("CARGO_BIN_EXE_sim").into());
        let output = Command::new(root().join(sim))
            .args(["run", FILE, "--quiet", "--jobs=1", "--max-failures=0"])
            .arg(format!("--seeds=0..{seeds}"))
            .args(flags)
            .current_dir(&folder)
            .output()
            .expect("sim starts");
        let mut files = files_below(folder.path(), "json");
        files.retain(|file| file.ends_with("summary.json"));
        let has_verdict = matches!(output.status.code(), Some(0 | 1 | 3));
        assert!(has_verdict && !files.is_empty(), "{}: {output:?}", self.name);
        files.iter().map(|file| read(file).parse().expect("a summary is JSON")).collect()
    }
}

/// Removes `run.ending` from an explicit scenario, because the ledger covers runs up to their scheduled end.
fn without_ending(mut text: String) -> String {
    let start = text.find("\nrun:").expect("a scenario has `run`") + 1;
    let mut line_starts = text[start..].match_indices('\n').map(|(offset, _)| start + offset + 1);
    let end = line_starts.find(|line| !text[*line..].starts_with(' ')).expect("a final newline");
    let mut tree = sim_yaml::read(&text[start..end]).expect("the section is valid YAML");
    tree.get_mut("run").expect("the key was found").set("ending", None);
    text.replace_range(start..end, &sim_yaml::document(tree.entries()));
    text
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{path:?}: {error}"))
}

fn hash(texts: impl Iterator<Item = String>) -> String {
    format!("{:016x}", texts.fold(0_u64, |hash, text| content(&(hash, text))))
}
