//! Records which files `sim` wrote.
//!
//! A *stamp* consists of a hash of a file's contents and a hash of its origin. Stamps are stored in a hidden folder
//! beside the files, because most formats are read by other tools and have no room for one. A lost stamp only causes an
//! unnecessary backup.

use std::fs::{self, File, TryLockError};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use sim_core::internal::hash::content;

use crate::words::hex;
use crate::{inputs, paths};

/// The name of the hidden folder.
const FOLDER: &str = ".sim-stamps";

/// The name of the [record](read_record) with which a scenario claims a folder for its results.
pub const OWNER: &str = "owner";

/// Returns whether a path is a folder that only exists for results: a scenario has claimed it, it holds stamps, or it contains
/// [outputs](is_output) and nothing else. Symbolic links are not followed.
pub fn is_results_folder(path: &Path) -> bool {
    if !path.symlink_metadata().is_ok_and(|it| it.is_dir()) {
        return false;
    }
    let has_only_results = |entries: fs::ReadDir| {
        let mut entries = entries.peekable();
        entries.peek().is_some() && entries.all(|entry| entry.is_ok_and(|it| is_output(&it.path())))
    };
    path.ends_with(FOLDER)
        || path.join(FOLDER).join(OWNER).exists()
        || fs::read_dir(path).is_ok_and(has_only_results)
}

/// Returns whether a path is a [folder of results](is_results_folder), or a file that `sim` has written, such as a report.
pub fn is_output(path: &Path) -> bool {
    is_results_folder(path) || is_stamped(path)
}

/// Makes an empty folder a [folder of results](is_results_folder), as it will be once it has the first of them.
pub fn reserve_if_empty(folder: &Path) {
    if fs::read_dir(folder).is_ok_and(|mut entries| entries.next().is_none()) {
        // An error will occur again when the results are written.
        let _ = StampFolder::lock(folder);
    }
}

/// Returns whether `sim` has written a file at this path. The file may have changed since.
pub fn is_stamped(file: &Path) -> bool {
    stamps_of(file).is_some()
}

/// Returns whether `file` is exactly what `sim` wrote there for this origin.
pub fn is_unchanged(file: &Path, origin: &str) -> bool {
    stamps_of(file).is_some_and(|known| {
        inputs::hash(file).is_ok_and(|hash| known.contains(&stamp(&hash, origin)))
    })
}

/// Formats a stamp as one line of text.
pub(crate) fn stamp(hash: &str, origin: &str) -> String {
    format!("{hash} {}\n", hex(content(origin)))
}

/// Returns the stamps that are recorded for a file. There are two while it is being replaced.
pub(crate) fn stamps_of(file: &Path) -> Option<String> {
    read_record(paths::folder_of(file), &record_name(file))
}

/// The file's name is hashed so that a search such as `find -name '*.json'` does not find its stamp.
fn record_name(file: &Path) -> String {
    hex(content(&*file.file_name().unwrap_or_default().to_string_lossy()))
}

/// Reads what [`StampFolder::write_record`] stored for `folder`.
pub fn read_record(folder: &Path, name: &str) -> Option<String> {
    fs::read_to_string(folder.join(FOLDER).join(name)).ok()
}

/// Removes a folder if it contains nothing but stamps.
pub fn remove_folder_if_empty(folder: &Path) {
    let is_stamps =
        |entry: io::Result<fs::DirEntry>| entry.is_ok_and(|it| it.file_name() == FOLDER);
    if fs::read_dir(folder).is_ok_and(|mut entries| entries.all(is_stamps)) {
        let _ = fs::remove_dir_all(folder.join(FOLDER));
        let _ = fs::remove_dir(folder);
    }
}

/// Exclusive access to the stamps of one folder. Writing an output to that folder waits until this is dropped.
pub struct StampFolder {
    path: PathBuf,
    _lock: File,
}

impl StampFolder {
    /// Creates `folder` if necessary, and waits for any other writer.
    pub fn lock(folder: &Path) -> io::Result<Self> {
        let path = folder.join(FOLDER);
        // The lock is on a regular file, because only such a lock reaches the other clients of an NFS server.
        let lock = path.join("lock");
        if path.is_symlink() || lock.is_symlink() {
            return Err(io::Error::other(format!("{} has a symbolic link", path.display())));
        }
        fs::create_dir_all(&path)?;
        let lock = File::options().write(true).create(true).truncate(false).open(lock)?;
        // Some file systems have no locks at all, which is no reason to discard a result.
        let _ = lock.lock();
        let stamps = Self { path, _lock: lock };
        if !stamps.path.join(".gitignore").exists() {
            stamps.write_record(".gitignore", "*\n")?;
        }
        Ok(stamps)
    }

    /// Atomically stores a short text about the folder.
    pub fn write_record(&self, name: &str, text: &str) -> io::Result<()> {
        let unfinished = self.path.join(format!("{name}.new"));
        let _ = fs::remove_file(&unfinished);
        File::create_new(&unfinished)?.write_all(text.as_bytes())?;
        fs::rename(unfinished, self.path.join(name))
    }

    /// Stores a [record](Self::write_record), which cannot be held with another text until the returned file is closed.
    /// Returns `None` if it is already held with another text.
    pub fn hold_record(&self, name: &str, text: &str) -> io::Result<Option<File>> {
        let path = self.path.join(name);
        // NFS only grants an exclusive lock on a file that is open for writing.
        let open = || File::options().read(true).write(true).open(&path);
        if !fs::read_to_string(&path).is_ok_and(|old| old == text) {
            if open().is_ok_and(|old| matches!(old.try_lock(), Err(TryLockError::WouldBlock))) {
                return Ok(None);
            }
            self.write_record(name, text)?;
        }
        let record = open()?;
        // Some file systems have no locks at all, which is no reason to refuse to run.
        let _ = record.lock_shared();
        Ok(Some(record))
    }

    /// Replaces or removes the stamps of a file in this folder. Errors are ignored, since they cannot cause a loss.
    pub(crate) fn set(&self, file: &Path, stamps: Option<&str>) {
        let _ = match stamps {
            Some(stamps) => self.write_record(&record_name(file), stamps),
            None => fs::remove_file(self.path.join(record_name(file))),
        };
    }
}
