//! The section of the terminal report that says where the results are.

use std::path::Path;

use super::{INDENT, paragraph};
use crate::report::SavedResults;
use sim_text::words::many;

/// Lists the files that a sweep wrote.
pub(super) fn saved_files(saved: &SavedResults) -> Vec<String> {
    let mut files = vec![saved.folder.join("summary.json").display().to_string()];
    if saved.failures > 0 {
        files.push(format!(
            "{}/ ({})",
            SavedResults::FAILURES,
            many(saved.failures as u64, "file")
        ));
    }
    if saved.earlier_failures > 0 {
        let count = many(saved.earlier_failures as u64, "file");
        files.push(format!(
            "{}/ ({count}, kept until you use --prune)",
            SavedResults::EARLIER_FAILURES
        ));
    }
    paragraph("results", &files)
}

/// Names the results folder of a grid.
pub fn results_folder(folder: &Path) -> String {
    format!("{:INDENT$}{}", "results", folder.display())
}
