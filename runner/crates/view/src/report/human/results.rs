//! The section of the terminal report that says where the results are.
//!
//! A renamed scenario or property keeps its former name in paths, because scripts rely on them. The user may never have
//! seen that name, so the report explains it.

use std::path::Path;

use super::{INDENT, labelled, paragraph};
use crate::report::{SavedResults, SweepReport};
use sim_scenario::path_under;
use sim_text::words::many;

/// Lists the files that a sweep wrote.
pub(super) fn saved_files(report: &SweepReport<'_>, saved: &SavedResults) -> Vec<String> {
    let mut files = vec![saved.folder.join("summary.json").display().to_string()];
    let mut former_names = Vec::from_iter(former_name(report.path, report.identifier));
    if saved.failures > 0 {
        files.push(format!(
            "{}/ ({})",
            SavedResults::FAILURES,
            many(saved.failures as u64, "file")
        ));
        for former in report.summary.failures.keys() {
            let current = report.summary.renames().property(former);
            former_names.extend((current != *former).then(|| format!("`{former}` for {current}")));
        }
    }
    if saved.earlier_failures > 0 {
        let count = many(saved.earlier_failures as u64, "file");
        files.push(format!(
            "{}/ ({count}, kept until you use --prune)",
            SavedResults::EARLIER_FAILURES
        ));
    }
    [paragraph("results", &files), note(&former_names)].concat()
}

/// Names the results folder of a grid.
pub fn results_folder(folder: &Path) -> String {
    format!("{:INDENT$}{}", "results", folder.display())
}

fn former_name(path: &str, identifier: &str) -> Option<String> {
    let name = identifier.rsplit('/').next()?;
    let path = Path::new(path);
    (path_under(path, identifier) != path).then(|| format!("`{name}` for this scenario"))
}

fn note(former_names: &[String]) -> Vec<String> {
    match former_names {
        [] => Vec::new(),
        names => labelled("", &format!("(paths keep former names: {})", names.join(", "))),
    }
}
