//! Warnings about keys of a scenario that have no effect, or another one than written. They are accepted because
//! released scenarios have them.
//!
//! A warning is printed once for each time that a file is read. One command may compile the same text often, and a
//! search compiles thousands of generated texts.

use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use super::Source;
use super::error::Problem;

/// The files that were read, and not compiled since.
static READ: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

/// Notes that a file was read, so that its warnings are printed.
pub(super) fn expect_of(path: &Path) {
    READ.lock().unwrap_or_else(PoisonError::into_inner).insert(path.to_owned());
}

/// Prints the warnings about a scenario to standard error, unless that was done since its file was read.
pub(super) fn print(source: &Source, warnings: Vec<Problem>) {
    let is_news = READ.lock().unwrap_or_else(PoisonError::into_inner).remove(&source.path);
    if is_news && !warnings.is_empty() {
        // If standard error cannot be written to, the warning is lost.
        let _ = writeln!(io::stderr(), "{}\n", source.errors(warnings));
    }
}
