//! Finds the files that a scenario names by relative paths.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};

use crate::paths::shown;
use crate::suggest;

thread_local! {
    /// The folders of the scenario that this thread is compiling. Serde cannot pass them on to a protocol's config.
    static CURRENT: RefCell<StartFolders> = RefCell::default();
}

/// The folders in which the relative paths of a scenario start. They are themselves relative to the working directory.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StartFolders {
    /// The scenario's folder, and then the others. This is never empty.
    folders: Vec<PathBuf>,
    /// The folder in which each path from a command line was typed.
    pub typed: BTreeMap<String, PathBuf>,
}

impl Default for StartFolders {
    fn default() -> Self {
        Self::new([])
    }
}

impl StartFolders {
    /// Lists the folders without duplicates. If there are none, paths start in the working directory.
    pub fn new(listed: impl IntoIterator<Item = PathBuf>) -> Self {
        let mut folders = Vec::new();
        for folder in listed {
            if !folders.contains(&folder) {
                folders.push(folder);
            }
        }
        if folders.is_empty() {
            folders.push(".".into());
        }
        Self { folders, typed: BTreeMap::new() }
    }

    /// Returns the folders of the enclosing [`scope`](Self::scope), or else the working directory.
    #[must_use]
    pub fn current() -> Self {
        CURRENT.with_borrow(Self::clone)
    }

    /// Makes these the [`current`](Self::current) folders of this thread while `work` runs.
    pub fn scope<T>(self, work: impl FnOnce() -> T) -> T {
        struct Restore(StartFolders);
        impl Drop for Restore {
            fn drop(&mut self) {
                CURRENT.set(std::mem::take(&mut self.0));
            }
        }
        let _restore = Restore(CURRENT.replace(self));
        work()
    }

    /// The scenario's folder, and then the others.
    #[must_use]
    pub fn folders(&self) -> &[PathBuf] {
        &self.folders
    }

    /// The scenario's folder.
    #[must_use]
    pub fn main(&self) -> &Path {
        &self.folders[0]
    }

    /// Returns the same paths with other folders. A folder for which `convert` returns `None` is left out.
    #[must_use]
    pub fn map(&self, convert: impl Fn(&Path) -> Option<PathBuf>) -> Self {
        let typed = self.typed.iter().filter_map(|(path, it)| Some((path.clone(), convert(it)?)));
        Self {
            typed: typed.collect(),
            ..Self::new(self.folders.iter().filter_map(|it| convert(it)))
        }
    }

    /// Returns the folder in which `path` starts. `find` returns the file that it names from a given folder, if there is one.
    ///
    /// # Errors
    /// Fails if that can be two different files. The message has the form `problem; suggested fix`.
    pub fn start_of(
        &self,
        path: &str,
        find: impl Fn(&Path) -> Option<PathBuf>,
    ) -> Result<Option<&Path>, String> {
        let folders = self.folders_of(path).iter();
        let mut found = folders.filter_map(|folder| Some((folder.as_path(), find(folder)?)));
        let Some((folder, file)) = found.next() else {
            // A stored file does not list today's working directory, which must not make its paths ambiguous.
            return Ok(Some(Path::new(".")).filter(|here| find(here).is_some()));
        };
        match found.find(|(_, other)| other.canonicalize().ok() != file.canonicalize().ok()) {
            None => Ok(Some(folder)),
            Some((_, other)) => Err(format!(
                "`{path}` could be {} or {}; rename one of them, or run `sim` in the scenario's folder",
                shown(&file),
                shown(&other)
            )),
        }
    }

    /// Returns the folder in which `path` starts, if it names an entry for which `is_wanted` holds.
    ///
    /// # Errors
    /// As for [`start_of`](Self::start_of).
    pub fn folder_with(
        &self,
        path: &str,
        is_wanted: fn(&Path) -> bool,
    ) -> Result<Option<&Path>, String> {
        self.start_of(path, |folder| Some(join(folder, path)).filter(|it| is_wanted(it)))
    }

    /// Returns `path` as seen from the working directory. If there is no such entry, returns where it is expected.
    ///
    /// # Errors
    /// As for [`start_of`](Self::start_of).
    pub fn resolve(&self, path: &str, is_wanted: fn(&Path) -> bool) -> Result<PathBuf, String> {
        let folder = self.folder_with(path, is_wanted)?;
        Ok(join(folder.unwrap_or_else(|| &self.folders_of(path)[0]), path))
    }

    /// Says where `path` was looked for.
    #[must_use]
    pub fn advice(&self, path: &str) -> String {
        if Path::new(path).is_absolute() {
            return "check the path".into();
        }
        let others = self.folders_of(path).iter().filter(|it| *it != Path::new("."));
        let mut places = Vec::from_iter(others.map(|folder| format!("in {}", shown(folder))));
        places.push("in the working directory".into());
        format!("this path starts {}", suggest::list(places.iter().map(String::as_str), "or"))
    }

    fn folders_of(&self, path: &str) -> &[PathBuf] {
        self.typed.get(path).map_or(&self.folders, std::slice::from_ref)
    }
}

/// Returns the path that starts in `folder`. One that starts in the working directory stays as it was written.
pub fn join(folder: &Path, path: impl AsRef<Path>) -> PathBuf {
    match folder == Path::new(".") {
        true => path.as_ref().into(),
        false => folder.join(path).components().filter(|it| *it != Component::CurDir).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_names_one_file_or_is_refused() {
        let root = tempfile::tempdir().unwrap();
        let [api, top] = [root.path().join("api"), root.path().into()];
        std::fs::create_dir(&api).unwrap();
        for file in [api.join("own"), top.join("other"), api.join("both"), top.join("both")] {
            std::fs::write(file, "").unwrap();
        }
        let mut folders = StartFolders::new([api.clone(), top.clone()]);
        let resolve = |folders: &StartFolders, path| folders.resolve(path, Path::is_file);
        assert_eq!(resolve(&folders, "./own"), Ok(api.join("own")));
        assert_eq!(resolve(&folders, "other"), Ok(top.join("other")));
        assert_eq!(resolve(&folders, "absent"), Ok(api.join("absent")));
        let both = format!("{} or {};", shown(&api.join("both")), shown(&top.join("both")));
        assert!(resolve(&folders, "both").unwrap_err().contains(&both));
        folders.typed.insert("both".into(), top.clone());
        assert_eq!(resolve(&folders, "both"), Ok(top.join("both")));

        let twice = StartFolders::new([top.clone(), api.join("..")]);
        assert_eq!(resolve(&twice, "both"), Ok(top.join("both")), "it is the same file");
    }
}
