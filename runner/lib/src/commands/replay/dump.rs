//! `sim replay --dump`: writes the files, logs, stacks and core files of each node to a folder.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, VecDeque};
use std::fs::{self, File};
use std::io::{self, LineWriter, Write as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context as _, bail};
use sim_core::Time;
use sim_probe::{Listener, Observation, ProcessImage};
use sim_run::report::RunReport;
use sim_run::seed::options::RunOptions;
use sim_text::words::{WIDTH, many, wrapped};
use sim_text::{files, paths};
use sim_view::invocation::quoted;

use super::{ReplayTarget, at, disk_copy};
use crate::args::ReplayArgs;

/// The number of failed processes whose core files are kept for each node. A server can crash at every restart.
const KEPT_FAILURES: usize = 4;

/// Dumps the nodes at the end of the run or at `--until`, and returns a list of what was written, and the run's report.
pub(super) fn write(
    run: &ReplayTarget,
    args: &ReplayArgs,
    folder: &Path,
) -> anyhow::Result<(Vec<String>, RunReport)> {
    let dump = Arc::new(Dump::new(folder, &args.nodes)?);
    let options = RunOptions {
        listener: Some(dump.clone()),
        recording: run.recording(),
        until: args.until.map(at),
        ..RunOptions::default()
    };
    let report = run.scenario.run(run.seed, options).report;
    let mut lines = dump.finish()?;
    if lines.is_empty() {
        bail!(
            "there is nothing to dump, because no selected node has started a program or a server: \
             use --state to see the states of other nodes"
        );
    }
    let is_end = args.until.map(at).is_none_or(|until| report.ended < until);
    let remark = if is_end { ", where the run ends" } else { "" };
    lines.insert(0, format!("seed {} at {}{remark}", run.seed, report.ended));
    Ok((lines, report))
}

/// Writes what the machines report to a folder, with a subfolder for each.
pub(super) struct Dump {
    folder: PathBuf,
    /// The nodes to include, or nothing to include all.
    selected: Vec<String>,
    nodes: Mutex<BTreeMap<String, Vec<NodeDump>>>,
}

impl Dump {
    pub(super) fn new(folder: &Path, selected: &[String]) -> anyhow::Result<Self> {
        if folder.exists() && !folder.read_dir().is_ok_and(|mut it| it.next().is_none()) {
            bail!(
                "{} exists and is not an empty folder: name another, or delete it",
                paths::shown(folder)
            );
        }
        files::ensure_file_writable(&folder.join("node"))?;
        Ok(Self { folder: folder.into(), selected: selected.into(), nodes: Mutex::default() })
    }

    /// Returns a list of what was written, or the first error.
    pub(super) fn finish(&self) -> anyhow::Result<Vec<String>> {
        let nodes = std::mem::take(&mut *self.nodes.lock().unwrap_or_else(PoisonError::into_inner));
        let mut lines = Vec::new();
        for mut node in nodes.into_values().flatten() {
            let flushed = node.logs.values_mut().try_for_each(|(file, _)| file.flush());
            let result = node.error.take().map_or(flushed, Err);
            result.with_context(|| format!("cannot write to {}", paths::shown(&node.folder)))?;
            lines.extend(node.describe());
        }
        Ok(lines)
    }
}

impl Listener for Dump {
    fn observe(&self, node: &str, observation: Observation<'_>) {
        if !self.selected.is_empty() && !self.selected.iter().any(|it| it == node) {
            return;
        }
        let mut nodes = self.nodes.lock().unwrap_or_else(PoisonError::into_inner);
        // A scenario with upgrades has several installations.
        let runs = nodes.entry(node.into()).or_default();
        if matches!(observation, Observation::Step(_)) && runs.last().is_none_or(|it| it.is_over) {
            let suffix =
                if runs.is_empty() { String::new() } else { format!(".{}", runs.len() + 1) };
            let folder = self.folder.join(node.replace(['/', '\\', '.'], "_") + &suffix);
            runs.push(NodeDump { folder, ..NodeDump::default() });
        }
        if let Some(dump) = runs.last_mut().filter(|it| it.error.is_none()) {
            dump.error = dump.record(observation).err();
        }
    }
}

#[derive(Default)]
struct NodeDump {
    folder: PathBuf,
    now: Time,
    is_over: bool,
    /// Each log's file, and its number of lines. Lines are written at once, since the user may interrupt a slow run.
    logs: BTreeMap<&'static str, (LineWriter<File>, u64)>,
    /// The number of regular files, once the disk has been copied.
    files: Option<u64>,
    failure_count: u64,
    failed: VecDeque<CoreFile>,
    running: Vec<CoreFile>,
    error: Option<io::Error>,
}

/// A core file, beside which there is a text file with the stacks.
struct CoreFile {
    path: PathBuf,
    executable: PathBuf,
    description: String,
}

impl NodeDump {
    fn record(&mut self, observation: Observation<'_>) -> io::Result<()> {
        match observation {
            Observation::Step(now) => self.now = now,
            Observation::End => self.is_over = true,
            Observation::Log(name, line) => {
                let (file, lines) = match self.logs.entry(name) {
                    Entry::Occupied(log) => log.into_mut(),
                    Entry::Vacant(log) => {
                        fs::create_dir_all(&self.folder)?;
                        let file = File::create_new(self.folder.join(format!("{name}.log")))?;
                        log.insert((LineWriter::new(file), 0))
                    }
                };
                writeln!(file, "{line}")?;
                *lines += 1;
            }
            Observation::Failed(process, why) => {
                self.failure_count += 1;
                let name = format!("failure-{}", self.failure_count);
                let core = self.write_core(process, &name, &format!(" at {}: {why}", self.now))?;
                self.failed.push_back(core);
                if self.failed.len() > KEPT_FAILURES
                    && let Some(oldest) = self.failed.pop_front()
                {
                    fs::remove_file(oldest.path)?;
                }
            }
            Observation::DroppedProcess(process) if self.is_over => {
                let core = self.write_core(process, &process.id().to_string(), "")?;
                self.running.push(core);
                self.running.sort_by(|a, b| a.path.cmp(&b.path));
            }
            Observation::DroppedDisk(list) if self.is_over => {
                self.files = Some(disk_copy::write(list(), &self.folder.join("files"))?);
            }
            _ => {}
        }
        Ok(())
    }

    fn write_core(
        &self,
        process: &dyn ProcessImage,
        name: &str,
        remark: &str,
    ) -> io::Result<CoreFile> {
        fs::create_dir_all(&self.folder)?;
        let (path, executable) = (self.folder.join(format!("{name}.core")), process.executable());
        let description = format!("process {}{remark}", process.id());
        process.write_core(&File::create_new(&path)?)?;
        let stacks = format!("{}, {description}\n{}", executable.display(), process.stacks());
        fs::write(path.with_extension("stacks"), stacks)?;
        Ok(CoreFile { path, executable, description })
    }

    fn describe(&self) -> Vec<String> {
        let files = self.files.map(|count| format!("files/ ({})", many(count, "file")));
        let logs = self
            .logs
            .iter()
            .map(|(name, (_, lines))| format!("{name}.log ({})", many(*lines, "line")));
        let contents: Vec<String> = files.into_iter().chain(logs).collect();
        if contents.is_empty() && self.failed.is_empty() && self.running.is_empty() {
            return Vec::new();
        }
        let mut lines =
            wrapped(&format!("\n{}: {}", paths::shown(&self.folder), contents.join(", ")), WIDTH);
        for core in self.failed.iter().chain(&self.running) {
            let [program, file] =
                [&core.executable, &core.path].map(|it| quoted(&paths::shown(it)));
            lines.extend(wrapped(&format!("  {}", core.description), WIDTH));
            lines
                .push(format!("    stacks: {}", paths::shown(&core.path.with_extension("stacks"))));
            lines.push(format!("    gdb {program} {file}"));
        }
        if self.running.is_empty() && self.failed.is_empty() {
            lines.push("  no core file, because no Linux process is running".into());
        }
        lines
    }
}
