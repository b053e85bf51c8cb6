//! Keeps the former names of renamed scenario files working.
//!
//! A `scenarios` folder may contain `renamed.txt`, in which each line has a former name and a current name. As with the
//! names inside a scenario, both are accepted, and the former one remains the identifier in results.

use std::path::{Path, PathBuf};

use sim_text::paths;

/// The contents of a `renamed.txt`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RenamedFiles<'t>(pub(crate) &'t str);

impl<'t> RenamedFiles<'t> {
    /// Returns the identifier and the current name of the scenario that has `name` as either.
    pub(crate) fn names(self, name: &'t str) -> (&'t str, &'t str) {
        let mut pairs = self.0.lines().filter_map(|line| line.split_once(' '));
        pairs.find(|&(former, current)| name == former || name == current).unwrap_or((name, name))
    }
}

/// Returns the identifier of the scenario called `name` at `path`, and the file that contains it now.
pub(crate) fn locate(path: &Path, name: &str) -> (String, PathBuf) {
    let absolute = paths::absolute(path);
    let folder = absolute.ancestors().skip(1).find(|folder| folder.ends_with("scenarios"));
    let table = folder.and_then(|folder| std::fs::read_to_string(folder.join("renamed.txt")).ok());
    let (identifier, current) = RenamedFiles(table.as_deref().unwrap_or_default()).names(name);
    let has_moved = current != name && !path.exists();
    (identifier.into(), if has_moved { path_under(path, current) } else { path.into() })
}

/// Returns the path that the scenario at `path` has under another of its names.
pub fn path_under(path: &Path, name: &str) -> PathBuf {
    let stem = name.rsplit('/').next().unwrap_or(name);
    if path.file_stem().is_none_or(|own| own == stem) || path.ends_with(stem) {
        return path.into();
    }
    path.with_file_name(stem).with_extension(path.extension().unwrap_or_default())
}
