//! Locates the history file in a Jepsen test folder.

use std::path::{Path, PathBuf};
use std::{fs, io};

use sim_histories::HistoryError;
use sim_text::paths::shown;

/// The history files that Jepsen writes, in order of preference.
const HISTORIES: [&str; 3] = ["history.edn", "history.txt", "jepsen.log"];

/// Finds the history file in a Jepsen folder such as `store/etcd/20240302T100000`. If the folder contains several
/// tests, follows Jepsen's `latest` link. If `path` is already a file, it is returned unchanged.
pub(super) fn history(path: &Path) -> Result<PathBuf, HistoryError> {
    let mut folder = path.to_owned();
    // Limit the depth, because symbolic links can form a cycle.
    for _ in 0..MAX_DEPTH {
        if !folder.is_dir() {
            return Ok(folder);
        }
        let is_there = |file: &PathBuf| {
            fs::metadata(file).is_ok_and(|metadata| metadata.is_file() && metadata.len() > 0)
        };
        if let Some(history) = HISTORIES.iter().map(|name| folder.join(name)).find(is_there) {
            return Ok(history);
        }
        let latest = folder.join("latest");
        folder = match &folders_in(&folder).map_err(HistoryError::File)?[..] {
            _ if latest.is_dir() => latest,
            [only] => only.clone(),
            folders => return Err(nothing_in(&folder, folders)),
        };
    }
    Err(nothing_in(&folder, &[]))
}

/// Returns the other history files in the same Jepsen test folder. They serve as fallbacks if `history` omits the
/// results of some operations.
pub(super) fn alternatives(history: &Path) -> impl Iterator<Item = PathBuf> {
    let later = HISTORIES.iter().skip_while(|name| !history.ends_with(name)).skip(1);
    later.map(|name| history.with_file_name(name)).filter(|file| file.is_file())
}

/// The maximum folder depth to search. Typical paths are `store/latest` and `store/etcd/latest`.
const MAX_DEPTH: usize = 5;

/// Lists the subfolders in sorted order.
fn folders_in(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let paths = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut folders = paths.collect::<io::Result<Vec<PathBuf>>>()?;
    folders.retain(|path| path.is_dir());
    folders.sort();
    Ok(folders)
}

fn nothing_in(folder: &Path, folders: &[PathBuf]) -> HistoryError {
    let what = format!("there is no history in the folder {}", shown(folder));
    let help = match folders {
        [] => "pass a test folder that contains history.edn or jepsen.log, or the file itself"
            .to_owned(),
        [first, ..] => {
            format!("pass one of the {} folders in it, such as {}", folders.len(), shown(first))
        }
    };
    HistoryError::Whole { what, help }
}
