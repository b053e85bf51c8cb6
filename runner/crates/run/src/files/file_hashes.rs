//! Records hashes of the files that a run reads from the host, so that a later replay can detect whether those files
//! have changed.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use sim_text::start_folders::join;
use sim_text::words::many;
use sim_text::{inputs, paths, secrets};

/// The maximum number of files to list in a message.
const MAX_LISTED: usize = 5;

/// The hash of each host file that a run read, keyed by the file's path. A relative one starts in the scenario's folder.
#[derive(Default, Debug, Serialize, Deserialize)]
pub struct FileHashes(BTreeMap<String, String>);

impl FileHashes {
    /// Hashes the files that a run of a scenario in `folder` has just read.
    pub fn of(files: &BTreeSet<PathBuf>, folder: &Path) -> Self {
        let entry = |file: &PathBuf| {
            let hash = inputs::hash(file).unwrap_or_else(|_| "unreadable".into());
            let name =
                match file.is_absolute() || folder == Path::new(".") || inputs::is_declared(file) {
                    true => file.clone(),
                    false => paths::relative(&paths::absolute(folder), &paths::absolute(file)),
                };
            (secrets::masked(&name.to_string_lossy()).into_owned(), hash)
        };
        Self(files.iter().map(entry).collect())
    }

    /// Whether no file is recorded.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns a description of the files that have changed since the run was saved, or `None` if there are no changes.
    /// `read` is the set of files that were read during the replay.
    pub fn changes(&self, read: &BTreeSet<PathBuf>, folder: &Path) -> Option<String> {
        let file = |path: &String| {
            let path = secrets::unmasked(path);
            if inputs::is_declared(Path::new(&path)) { path.into() } else { join(folder, &path) }
        };
        let change = |(path, saved): (&String, &String)| match inputs::hash(&file(path)) {
            Ok(hash) => (hash != *saved).then(|| format!("{path} has changed")),
            Err(_) => Some(format!("{path} is missing")),
        };
        let mut changes: Vec<String> = self.0.iter().filter_map(change).collect();
        // Also report files that the replay read but the original run did not. Skip this if any file has changed,
        // because the extra reads would then just be a consequence of that change.
        if changes.is_empty() && !self.is_empty() {
            let known = BTreeSet::from_iter(self.0.keys().map(|it| paths::absolute(&file(it))));
            let new = read.iter().filter(|it| !known.contains(&paths::absolute(it)));
            changes.extend(new.map(|it| format!("{} was not read then", it.display())));
        }
        if changes.len() > MAX_LISTED {
            let more = changes.split_off(MAX_LISTED).len() as u64;
            changes.push(format!("and {}", many(more, "other file")));
        }
        let list = changes.join(", ");
        (!list.is_empty())
            .then(|| format!("The program's files differ from those of the saved run: {list}."))
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn files_that_changed_vanished_or_are_new_are_named() {
        let folder = tempfile::tempdir().unwrap();
        let [a, b, c] = ["a", "b", "c"].map(|name| folder.path().join(name));
        [&a, &b, &c].iter().for_each(|file| fs::write(file, "old").unwrap());
        let ((), read) =
            inputs::collect(|| [&a, &b, &a].iter().for_each(|path| inputs::note(path)));
        let image = FileHashes::of(&read, folder.path());
        assert_eq!(image.changes(&read, folder.path()), None);
        let more = [a.clone(), c.clone()].into();
        assert!(
            image
                .changes(&more, folder.path())
                .unwrap()
                .ends_with(&format!(": {} was not read then.", c.display()))
        );
        assert_eq!(
            FileHashes::default().changes(&more, folder.path()),
            None,
            "an older saved failure has no image"
        );
        fs::write(&a, "new").unwrap();
        fs::remove_file(&b).unwrap();
        let expected = format!(": {} has changed, {} is missing.", a.display(), b.display());
        assert!(image.changes(&more, folder.path()).unwrap().ends_with(&expected));
    }
}
