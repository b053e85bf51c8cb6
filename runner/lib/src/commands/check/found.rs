//! Which file of a folder has the history of a test.

use std::path::{Path, PathBuf};
use std::{fs, io};

use sim_histories::Wrong;

use sim_text::paths::shown;

/// The files that Jepsen writes into the folder of a test, the best first.
const HISTORIES: [&str; 3] = ["history.edn", "history.txt", "jepsen.log"];

/// The history in a folder such as `store/etcd/20240302T100000`, or in that of the latest test, if these are many. A file
/// is itself.
pub(super) fn history(path: &Path) -> Result<PathBuf, Wrong> {
    let mut folder = path.to_owned();
    // Links may lead in a circle.
    for _ in 0..DEEPEST {
        if !folder.is_dir() {
            return Ok(folder);
        }
        let is_there =
            |file: &PathBuf| fs::metadata(file).is_ok_and(|it| it.is_file() && it.len() > 0);
        if let Some(history) = HISTORIES.iter().map(|name| folder.join(name)).find(is_there) {
            return Ok(history);
        }
        let latest = folder.join("latest");
        folder = match &folders_in(&folder).map_err(Wrong::File)?[..] {
            _ if latest.is_dir() => latest,
            [only] => only.clone(),
            folders => return Err(nothing_in(&folder, folders)),
        };
    }
    Err(nothing_in(&folder, &[]))
}

/// The other files in the folder of a test that have the same history, in case this one omits results.
pub(super) fn alternatives(history: &Path) -> impl Iterator<Item = PathBuf> {
    let later = HISTORIES.iter().skip_while(|name| !history.ends_with(name)).skip(1);
    later.map(|name| history.with_file_name(name)).filter(|file| file.is_file())
}

/// How deep a test lies in its folder: `store/latest`, or `store/etcd/latest`.
const DEEPEST: usize = 5;

/// The folders in a folder, in order.
fn folders_in(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let paths = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut folders = paths.collect::<io::Result<Vec<PathBuf>>>()?;
    folders.retain(|path| path.is_dir());
    folders.sort();
    Ok(folders)
}

fn nothing_in(folder: &Path, folders: &[PathBuf]) -> Wrong {
    let what = format!("there is no history in the folder {}", shown(folder));
    let help = match folders {
        [] => "pass a test folder that contains history.edn or jepsen.log, or the file itself"
            .to_owned(),
        [first, ..] => {
            format!("pass one of the {} folders in it, such as {}", folders.len(), shown(first))
        }
    };
    Wrong::Whole { what, help }
}
