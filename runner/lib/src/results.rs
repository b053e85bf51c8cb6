//! Writes a sweep's results to `<out>/<scenario>/summary.json` and `failures/<property>-<seed>.json`. See
//! `docs/reference/file-formats.md`.
//!
//! All files are written atomically. Until a sweep finishes, its summary file says that it was interrupted, so that the
//! file is still accurate if the process is killed.

mod failures;
mod first_failures;
mod folder;
mod recorded_failure;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use serde::Serialize;
use serde_json::Value;
use sim_core::Duration;

use self::failures::FailureStore;
pub(crate) use self::failures::ensure_not_archived;
pub(crate) use self::first_failures::FirstFailures;
pub(crate) use self::folder::ResultsFolder;
use self::folder::sanitise_name;
use sim_run::catalogue::Catalogue;
use sim_run::process::stopwatch::Stopwatch;
use sim_run::process::{signals, watch};
use sim_scenario::ScenarioSource;
use sim_search::verdict::summary::Failure;
use sim_search::verdict::{VerdictKind, VerdictReasonKind};
use sim_text::files::ensure_folder_writable;
use sim_text::stamps::StampFolder;
use sim_text::{outputs, paths, stamps};
use sim_view::report::format::ReportFormat;
use sim_view::report::json::JsonSweepReport;
use sim_view::report::{SavedResults, SweepReport, grid, plot};

/// Checks in advance that the results folder is writable.
pub(crate) fn ensure_writable(folder: &ResultsFolder) -> anyhow::Result<()> {
    ensure_folder_writable(&folder.find())
}

/// Removes the earlier results that say that the scenario or one of its cells passed, because the current command may end
/// without replacing them. Other summaries stay, since they list failing seeds.
pub(crate) fn withdraw_pass(results: &ResultsFolder) {
    let folder = results.find();
    let has_passed = |file: &Path| {
        read_report(file).is_some_and(|it| it["verdict"] == VerdictKind::Passed.name())
    };
    let matrix = previous_matrix(&folder);
    if has_passed(&folder.join(MATRIX)) {
        let record = |stamps: StampFolder| stamps.write_record(WITHDRAWN, &matrix.to_string());
        let _ = StampFolder::lock(&folder).and_then(record);
    }
    let cells = cells_of(&matrix, &results.name);
    let summaries = cells.map(|(name, _)| results.cell(&name).find().join(SUMMARY));
    let reports = [SUMMARY, MATRIX].map(|file| folder.join(file)).into_iter().chain(summaries);
    for file in reports.filter(|file| has_passed(file)).chain([folder.join(MATRIX_TABLE)]) {
        // An error will occur again when the new results are written.
        let _ = outputs::remove(&file, ORIGIN);
    }
}

/// Returns the last report of a matrix, even if it has been withdrawn, because it lists the other files of that run.
fn previous_matrix(folder: &Path) -> Value {
    let withdrawn = || serde_json::from_str(&stamps::read_record(folder, WITHDRAWN)?).ok();
    read_report(&folder.join(MATRIX)).or_else(withdrawn).unwrap_or_default()
}

/// Returns the name and the report of each cell in the report of a matrix.
fn cells_of<'a>(matrix: &'a Value, name: &'a str) -> impl Iterator<Item = (String, &'a Value)> {
    matrix["cells"].as_array().into_iter().flatten().enumerate().map(move |(place, cell)| {
        let labels: Vec<String> =
            serde_json::from_value(cell["values"].clone()).unwrap_or_default();
        (grid::folder(name, place, &labels), cell)
    })
}

fn read_report(file: &Path) -> Option<Value> {
    file.is_file().then(|| serde_json::from_slice(&fs::read(file).ok()?).ok())?
}

/// Returns the folder in which a scenario's failing runs are saved if there is no `--out`.
pub(crate) fn default_failures_folder(source: &ScenarioSource) -> PathBuf {
    default_folder(source).find().join(SavedResults::FAILURES)
}

fn default_folder(source: &ScenarioSource) -> ResultsFolder {
    ResultsFolder::new(Path::new("results"), source)
}

/// Writes a scenario that was derived from `source`, and claims the results folder of `source` if it goes there.
pub(crate) fn write_scenario(
    source: &ScenarioSource,
    path: &Path,
    origin: &str,
    text: &str,
) -> anyhow::Result<()> {
    if path.starts_with(default_failures_folder(source)) {
        default_folder(source).claim()?;
    }
    outputs::write(path, origin, &sim_scenario::paths::to_store(text, path))
}

/// The origin of summaries, tables and charts. It is that of `--format json`, which may name the summary as its file.
const ORIGIN: &str = ReportFormat::Json.origin();

const SUMMARY: &str = "summary.json";

/// The name of the JSON report of a scenario that has a `matrix`.
pub(crate) const MATRIX: &str = "matrix.json";

const MATRIX_TABLE: &str = "matrix.csv";

/// The name of the record among a folder's stamps that holds its withdrawn [`MATRIX`].
const WITHDRAWN: &str = "withdrawn-matrix";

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
pub(crate) fn write_interim(folder: &ResultsFolder, report: &SweepReport<'_>) {
    let _ = folder.claim().and_then(|folder| write_summary(&folder, report));
}

fn write_summary(folder: &Path, report: &SweepReport<'_>) -> anyhow::Result<()> {
    outputs::write(&folder.join(SUMMARY), ORIGIN, &json(&JsonSweepReport::new(report))?)
}

/// Writes a sweep's summary and its failing runs. If no seed ran, writes nothing and returns `None`. The `provisional` files
/// of [`FirstFailures`] are replaced or removed. If saving a failure reveals a bug in `sim`, the verdict gets a warning.
pub(crate) fn write(
    catalogue: &Catalogue,
    results: &ResultsFolder,
    report: &mut SweepReport<'_>,
    max_failures: usize,
    prune: bool,
    provisional: BTreeSet<PathBuf>,
) -> anyhow::Result<Option<SavedResults>> {
    if report.summary.ran == 0 {
        return Ok(None);
    }
    let folder = results.claim()?;
    let mut failures = FailureStore::lock(&folder, results)?.replacing(provisional);
    let summary = report.summary;
    let to_save = |property: &str| summary.to_save(property, max_failures);
    if summary.failures.keys().any(|property| !to_save(property).is_empty()) {
        // Replace the old summary first, so that the folder never contains new failures together with a stale summary.
        write_summary(&folder, &report.unfinished())?;
    }
    let mut first_bug = None;
    for property in summary.failures.keys() {
        for failure in to_save(property) {
            // Recording is slow, so failing seeds are rerun here instead of being recorded during the sweep.
            let name = failure_name(property, failure);
            let path = failures.path(&name);
            let record =
                || recorded_failure::recorded(catalogue, report, (property, failure), &path);
            let recorded = watch::unless_interrupted(record);
            let _writes = signals::begin_writing_results();
            let (file, bug) = recorded.unwrap_or_else(|| {
                (recorded_failure::unrecorded(report, property, failure, &path), None)
            });
            failures.save(&name, &json(&file)?)?;
            first_bug = first_bug.or(bug);
        }
    }
    let _writes = signals::begin_writing_results();
    report
        .verdict
        .add_remarks(first_bug.map(|bug| VerdictReasonKind::Warning.with_text(bug.to_string())));
    // Do not prune after Ctrl-C, which may mean that the user has changed their mind.
    let prune = prune && report.verdict.kind() != VerdictKind::Interrupted;
    let saved = failures.finish(prune, report.overrides)?;
    write_summary(&folder, report)?;
    Ok(Some(saved))
}

fn failure_name(property: &str, failure: &Failure) -> String {
    format!("{property}-{}.json", failure.seed)
}

/// Writes the result tables of a matrix run and returns the folder that contains them. Each item in `files` is a file
/// name and its contents.
pub(crate) fn write_matrix_files(
    results: &ResultsFolder,
    files: &[(String, String)],
) -> anyhow::Result<PathBuf> {
    let folder = results.claim()?;
    files.iter().try_for_each(|(name, text)| outputs::write(&folder.join(name), ORIGIN, text))?;
    Ok(folder)
}

/// Writes the scenario of a row of `faults: each` beside the folder of that row, and returns its path.
pub(crate) fn write_row_scenario(row: &ResultsFolder, text: &str) -> anyhow::Result<PathBuf> {
    let path = row_scenario(&row.claim()?);
    outputs::write(&path, ORIGIN, &sim_scenario::paths::to_store(text, &path))?;
    Ok(path)
}

fn row_scenario(folder: &Path) -> PathBuf {
    paths::with_suffix(folder, ".yaml")
}

/// Removes the charts that the previous run of a matrix wrote, and the files of its cells other than `cells`. Saved
/// failures are kept unless `prune` is set.
pub(crate) fn clear_previous_matrix(
    results: &ResultsFolder,
    source: &ScenarioSource,
    cells: &[String],
    prune: bool,
) -> anyhow::Result<()> {
    let folder = results.find();
    let previous = previous_matrix(&folder);
    let remove = |file: PathBuf| outputs::remove(&file, ORIGIN);
    for (name, cell) in cells_of(&previous, &source.name) {
        let measured = cell["measured"].as_array().into_iter().flatten();
        for chart in
            measured.filter_map(|measure| measure["name"].as_str()).flat_map(plot::file_names)
        {
            remove(folder.join(sanitise_name(&chart)))?;
        }
        if !cells.contains(&name) {
            let folder = results.cell(&name).find();
            FailureStore::lock(&folder, results)?.finish(prune, &source.overrides)?;
            remove(folder.join(SUMMARY))?;
            if cell["scenario"].is_string() {
                remove(row_scenario(&folder))?;
            }
            stamps::remove_folder_if_empty(&folder);
        }
    }
    Ok(())
}

fn json(content: &impl Serialize) -> serde_json::Result<String> {
    Ok(serde_json::to_string_pretty(content)? + "\n")
}
