//! The files of the host that a run reads, such as the libraries of a Linux program.
//!
//! The run notes them as it goes, and whoever records or replays it collects the notes. The two are
//! on the same thread, but are separated by the engine, which knows nothing about files.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use sim_core::hash::content;

use crate::words::hex;

thread_local! {
    /// The files that have been noted, while someone collects them.
    static NOTED: RefCell<Option<BTreeSet<PathBuf>>> = const { RefCell::new(None) };
}

/// Notes that the run on this thread depends on the contents of a file.
pub fn note(file: &Path) {
    NOTED.with_borrow_mut(|noted| noted.as_mut().map(|files| files.insert(file.into())));
}

/// Calls `run`, and also returns the files that it has noted.
pub fn collect<T>(run: impl FnOnce() -> T) -> (T, BTreeSet<PathBuf>) {
    let outer = NOTED.replace(Some(BTreeSet::new()));
    let result = run();
    (result, NOTED.replace(outer).unwrap_or_default())
}

/// A hash of the contents of a file, in hexadecimal.
///
/// # Errors
/// If it is not a regular file, or cannot be read.
pub fn hash(path: &Path) -> io::Result<String> {
    const CHUNK: u64 = 1 << 20;
    // A pipe or a device might never end.
    if !path.metadata()?.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }
    let (file, mut chunk, mut hash) = (File::open(path)?, Vec::new(), 0);
    while (&file).take(CHUNK).read_to_end(&mut chunk)? > 0 {
        hash = content(&(hash, &chunk));
        chunk.clear();
    }
    Ok(hex(hash))
}
