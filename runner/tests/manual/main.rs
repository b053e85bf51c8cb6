//! Rules of the house that no compiler knows.

mod examples;
mod links;
mod words;

use std::fs;
use std::path::{Path, PathBuf};

/// Every file below a folder with one of these endings, in order; nothing hidden, and nothing that a build or a sweep
/// wrote.
fn files(folder: &Path, endings: &[&str]) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("the folder is there");
    let mut entries: Vec<PathBuf> =
        entries.map(|entry| entry.expect("it can be read").path()).collect();
    entries.sort();
    let mut files = Vec::new();
    for path in entries {
        let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        if path.is_dir() {
            if !name.starts_with('.') && !["target", "corpus", "failures"].contains(&name) {
                files.extend(self::files(&path, endings));
            }
        } else if path
            .extension()
            .is_some_and(|ending| endings.iter().any(|known| ending == *known))
        {
            files.push(path);
        }
    }
    files
}
