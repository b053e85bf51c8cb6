//! Tracks the host files that a run reads, such as the shared libraries of a Linux program.
//!
//! A run registers each file that it opens, and the code that records or replays the run collects the list. The list is
//! kept in a thread-local so that it does not have to be passed through the engine, which knows nothing about host
//! files.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use sim_core::internal::hash::content;

use crate::secrets;
use crate::words::hex;

thread_local! {
    /// The files registered so far, or `None` outside a call to [`collect`].
    static NOTED: RefCell<Option<BTreeSet<PathBuf>>> = const { RefCell::new(None) };
}

/// The digests of the inputs that are not files.
static DIGESTS: Mutex<BTreeMap<PathBuf, String>> = Mutex::new(BTreeMap::new());

/// The inputs of all runs in this process.
static ALL_NOTED: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

/// Returns the hashes of the programs, images and other files that the runs of this process have read. Paths in the
/// current folder are relative, so that they are the same in every checkout.
#[must_use]
pub fn of_all_runs() -> BTreeMap<String, String> {
    let folder = std::env::current_dir().unwrap_or_default();
    let entry = |path: &PathBuf| {
        let name = path.strip_prefix(&folder).unwrap_or(path);
        Some((secrets::masked(&name.to_string_lossy()).into_owned(), hash(path).ok()?))
    };
    ALL_NOTED.lock().unwrap_or_else(PoisonError::into_inner).iter().filter_map(entry).collect()
}

/// Declares an input that is not a file, such as a container's image. Its `name` can then be used like a path.
pub fn declare(name: &Path, digest: &str) {
    DIGESTS.lock().unwrap_or_else(PoisonError::into_inner).insert(name.into(), digest.into());
}

/// Whether `name` is a [declared](declare) input, and not a path.
pub fn is_declared(name: &Path) -> bool {
    DIGESTS.lock().unwrap_or_else(PoisonError::into_inner).contains_key(name)
}

/// Records that the run on this thread depends on the contents of a file.
pub fn note(file: &Path) {
    ALL_NOTED.lock().unwrap_or_else(PoisonError::into_inner).insert(file.into());
    NOTED.with_borrow_mut(|noted| noted.as_mut().map(|files| files.insert(file.into())));
}

/// Calls `run` and returns its result, along with the files that it passed to [`note`].
pub fn collect<T>(run: impl FnOnce() -> T) -> (T, BTreeSet<PathBuf>) {
    let outer = NOTED.replace(Some(BTreeSet::new()));
    let result = run();
    (result, NOTED.replace(outer).unwrap_or_default())
}

/// Hashes the contents of a file and returns the hash in hexadecimal.
///
/// # Errors
/// Fails if the path is not a readable regular file.
pub fn hash(path: &Path) -> io::Result<String> {
    if let Some(digest) = DIGESTS.lock().unwrap_or_else(PoisonError::into_inner).get(path) {
        return Ok(digest.clone());
    }
    // Only hash regular files, because reading a pipe or device might never finish.
    if !path.metadata()?.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }
    hash_from(&File::open(path)?)
}

/// Like [`hash`], for the rest of an open file.
pub(crate) fn hash_from(file: &File) -> io::Result<String> {
    const CHUNK: u64 = 1 << 20;
    let (mut chunk, mut hash) = (Vec::new(), 0);
    while file.take(CHUNK).read_to_end(&mut chunk)? > 0 {
        hash = content(&(hash, &chunk));
        chunk.clear();
    }
    Ok(hex(hash))
}
