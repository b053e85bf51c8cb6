//! Writes a sweep's results to `<out>/<scenario>/summary.json` and `failures/<property>-<seed>.json`. See
//! `docs/reference/file-formats.md`.
//!
//! All files are written atomically. Until a sweep finishes, its summary file says that it was interrupted, so that the
//! file is still accurate if the process is killed. Failures from an earlier sweep of the same scenario are removed
//! after the new failures are written.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::fs;
use std::io;
use std::path::{Component, Path, PathBuf};

use anyhow::Context as _;
use serde::Serialize;
use sim_core::Duration;

use sim_record::file_parts::{BuildInfo, StoredViolation};
use sim_record::recording::Recording;
use sim_record::run::file_hashes::FileHashes;
use sim_record::run::prepared::PreparedScenario;
use sim_record::run::saved_failure::{self, SavedFailureFile};
use sim_record::run::signals;
use sim_record::run::stopwatch::Stopwatch;
use sim_record::summary::Failure;
use sim_text::files::{ensure_folder_writable, remove_abandoned, write_atomically};
use sim_text::inputs;
use sim_view::report::SweepReport;
use sim_view::report::json::JsonSweepReport;

/// Checks in advance that the results folder is writable.
pub(crate) fn ensure_writable(out: &Path, name: &str) -> anyhow::Result<()> {
    ensure_folder_writable(&folder_of(out, name))
}

/// Returns the folder in which a scenario's failing runs are saved.
pub(crate) fn failures_folder(out: &Path, name: &str) -> PathBuf {
    folder_of(out, name).join(FAILURES)
}

const FAILURES: &str = "failures";

/// Decides when to write interim results: after the first run, and then every few seconds.
#[derive(Default)]
pub(crate) struct SaveThrottle {
    written: Option<Stopwatch>,
}

/// The interval between interim summaries, which limits how much is lost if the process is killed.
const SUMMARY_INTERVAL: Duration = Duration::from_secs(10);

impl SaveThrottle {
    pub(crate) fn is_due(&mut self) -> bool {
        let is_due = self.written.is_none_or(|last| last.elapsed() >= SUMMARY_INTERVAL);
        if is_due {
            self.written = Some(Stopwatch::start());
        }
        is_due
    }
}

/// Writes an interim summary. Errors are ignored here, because a persistent error will be reported when the final
/// results are written.
pub(crate) fn write_interim(out: &Path, report: &SweepReport<'_>) {
    let _ = write_summary(&folder_of(out, report.name), &report.unfinished());
}

fn write_summary(folder: &Path, report: &SweepReport<'_>) -> anyhow::Result<()> {
    write_json(&folder.join("summary.json"), &JsonSweepReport::new(report))
}

/// Writes a sweep's summary and its failing runs, and returns the results folder and the number of saved failures. If
/// no seed ran, returns `None` and leaves any earlier results untouched.
pub(crate) fn write(
    out: &Path,
    report: &SweepReport<'_>,
    scenario: &dyn PreparedScenario,
    max_failures: usize,
) -> anyhow::Result<Option<(PathBuf, usize)>> {
    if report.summary.ran == 0 {
        return Ok(None);
    }
    let _writes = signals::begin_writing_results();
    let folder = folder_of(out, report.name);
    let failures = folder.join(FAILURES);
    let to_keep = |property: &str| report.summary.to_keep(property, max_failures);
    if report.summary.failures.keys().any(|property| !to_keep(property).is_empty()) {
        // Replace the old summary first, so that the folder never contains new failures together with a stale summary.
        write_summary(&folder, &report.unfinished())?;
    }
    let mut kept = BTreeSet::new();
    for property in report.summary.failures.keys() {
        for failure in to_keep(property) {
            let name = OsString::from(format!("{property}-{}.json", failure.seed));
            // Recording is slow, so failing seeds are rerun here instead of being recorded during the sweep.
            let (run, read) = inputs::collect(|| scenario.record(report.text, failure.seed));
            let file = saved_failure_file(report, property, failure, run, FileHashes::of(&read));
            write_json(&failures.join(&name), &file)?;
            kept.insert(name);
        }
    }
    remove_all_but(&failures, &kept)
        .with_context(|| format!("cannot remove old failures from {}", failures.display()))?;
    write_summary(&folder, report)?;
    Ok(Some((folder, kept.len())))
}

/// Builds the contents of a saved failure.
fn saved_failure_file(
    report: &SweepReport<'_>,
    property: &str,
    failure: &Failure,
    (plan, recording): (String, Recording),
    image: FileHashes,
) -> SavedFailureFile {
    let lines = |text: &str| text.lines().map(String::from).collect();
    SavedFailureFile {
        schema: saved_failure::SCHEMA,
        build: BuildInfo::this(),
        property: property.into(),
        expected: report.summary.is_lesson(property),
        violation: StoredViolation::new(failure),
        scenario: report.scenario(),
        replay: report.replay_anywhere(failure.seed),
        text: lines(&sim_scenario::pinned(report.text)),
        plan: lines(&sim_scenario::pinned(&plan)),
        image,
        recording,
    }
}

/// Writes the result tables of a matrix run and returns the folder that contains them. Each item in `files` is a file
/// name and its contents.
pub(crate) fn write_matrix_files(
    out: &Path,
    name: &str,
    files: &[(String, String)],
) -> anyhow::Result<PathBuf> {
    let folder = folder_of(out, name);
    files.iter().try_for_each(|(name, text)| write_atomically(&folder.join(name), text))?;
    Ok(folder)
}

/// Returns the folder in which a scenario's results are saved.
fn folder_of(out: &Path, name: &str) -> PathBuf {
    out.join(sanitise_name(name))
}

/// Converts a scenario name into a path that cannot escape the results folder.
fn sanitise_name(name: &str) -> PathBuf {
    let parts = Path::new(name).components();
    let folder: PathBuf = parts.filter(|part| matches!(part, Component::Normal(_))).collect();
    if folder.as_os_str().is_empty() { PathBuf::from("scenario") } else { folder }
}

/// Writes an object as JSON.
fn write_json(path: &Path, content: &impl Serialize) -> anyhow::Result<()> {
    let text = serde_json::to_string_pretty(content)?;
    write_atomically(path, &format!("{text}\n"))
}

/// Removes the saved failures that are not in `kept`, leaving all other files alone.
fn remove_all_but(folder: &Path, kept: &BTreeSet<OsString>) -> io::Result<()> {
    let entries = match remove_abandoned(folder).and_then(|()| fs::read_dir(folder)) {
        Ok(entries) => entries,
        Err(error)
            if matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory) =>
        {
            return Ok(());
        }
        Err(error) => return Err(error),
    };
    let mut is_empty = true;
    for entry in entries {
        let entry = entry?;
        let name = entry.file_name();
        if !kept.contains(&name) && name.to_str().is_some_and(is_a_failure) {
            fs::remove_file(entry.path())?;
        } else {
            is_empty = false;
        }
    }
    if is_empty { fs::remove_dir(folder) } else { Ok(()) }
}

/// Whether a file name looks like a saved failure, such as `linearizable-48213.json`.
fn is_a_failure(name: &str) -> bool {
    let parts = name.strip_suffix(".json").and_then(|stem| stem.rsplit_once('-'));
    parts.is_some_and(|(property, seed)| !property.is_empty() && seed.parse::<u64>().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_cannot_escape_the_folder() {
        assert_eq!(sanitise_name("raft/swarm"), Path::new("raft/swarm"));
        assert_eq!(sanitise_name("/etc/../x"), Path::new("etc/x"));
        assert_eq!(sanitise_name("../.."), Path::new("scenario"));
    }

    #[test]
    fn only_old_failures_are_removed() {
        let folder = tempfile::tempdir().unwrap();
        let names =
            ["linearizable-1.json", "linearizable-2.json", "notes.json", ".sim-b.tmp", "x-3.txt"];
        for name in names {
            fs::write(folder.path().join(name), "").unwrap();
        }
        remove_all_but(folder.path(), &BTreeSet::from([OsString::from(names[1])])).unwrap();
        let left = names.map(|name| folder.path().join(name).exists());
        assert_eq!(left, [false, true, true, false, true]);
    }
}
