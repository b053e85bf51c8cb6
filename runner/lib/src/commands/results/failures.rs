//! Stores a scenario's saved failures.
//!
//! `failures/` holds those of the latest sweep, so that it agrees with `summary.json` and a pattern such as
//! `failures/linearizable-*.json` selects what was just reported. A later build may be unable to find an older failure
//! again, so these are moved to `earlier-failures/`, and only deleted on request.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail};

use sim_text::outputs::FileKind;
use sim_text::{files, inputs, paths};
use sim_view::report::SavedResults;

/// Exclusive access to the saved failures in one scenario's results folder.
pub(super) struct FailureStore {
    folder: PathBuf,
    /// The files that this sweep has saved.
    saved: BTreeSet<PathBuf>,
    _lock: File,
}

impl FailureStore {
    /// Opens a scenario's results folder, waiting for any other sweep that is writing to it.
    pub(super) fn lock(folder: &Path) -> anyhow::Result<Self> {
        let lock = files::lock_folder(folder)
            .with_context(|| format!("cannot write results to {}", folder.display()))?;
        Ok(Self { folder: folder.into(), saved: BTreeSet::new(), _lock: lock })
    }

    /// Saves a failure of this sweep.
    pub(super) fn save(&mut self, name: &str, text: &str) -> anyhow::Result<()> {
        let file = self.folder.join(SavedResults::FAILURES).join(name);
        if file.is_file() && !fs::read(&file).is_ok_and(|old| old == text.as_bytes()) {
            self.archive(&file)?;
        }
        files::write_atomically(&file, text)?;
        self.saved.insert(file);
        Ok(())
    }

    /// Moves the failures of other sweeps to `earlier-failures/`, and then empties that folder if `prune` is set.
    pub(super) fn finish(&self, prune: bool) -> anyhow::Result<SavedResults> {
        let [latest, earlier] = [SavedResults::FAILURES, SavedResults::EARLIER_FAILURES]
            .map(|name| self.folder.join(name));
        for file in failures_in(&latest)?.difference(&self.saved) {
            self.archive(file)?;
        }
        let mut archived = failures_in(&earlier)?;
        if prune {
            for file in std::mem::take(&mut archived) {
                fs::remove_file(&file)
                    .with_context(|| format!("cannot remove {}", file.display()))?;
            }
        }
        for folder in [latest, earlier] {
            // This only succeeds if the folder is empty.
            let _ = fs::remove_dir(folder);
        }
        Ok(SavedResults {
            folder: self.folder.clone(),
            failures: self.saved.len(),
            earlier_failures: archived.len(),
        })
    }

    /// Moves a file to `earlier-failures/`. If a different file there has its name, a hash is added to the name.
    fn archive(&self, file: &Path) -> anyhow::Result<()> {
        let earlier = self.folder.join(SavedResults::EARLIER_FAILURES);
        let archive = || {
            fs::create_dir_all(&earlier)?;
            let mut target = earlier.join(file.file_name().unwrap_or_default());
            while target.exists() && fs::read(&target)? != fs::read(file)? {
                target.set_extension(format!("{}.json", inputs::hash(file)?));
            }
            fs::rename(file, target)
        };
        archive()
            .with_context(|| format!("cannot move {} to {}", file.display(), earlier.display()))
    }
}

/// Lists the failures that sweeps have saved in a folder, which need not exist.
fn failures_in(folder: &Path) -> anyhow::Result<BTreeSet<PathBuf>> {
    let list = || -> io::Result<Vec<PathBuf>> {
        files::remove_abandoned(folder)?;
        fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect()
    };
    let files = match list() {
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            Vec::new()
        }
        files => files.with_context(|| format!("cannot read {}", folder.display()))?,
    };
    let is_failure = |file: &PathBuf| {
        has_generated_name(file)
            && file.is_file()
            && FileKind::SavedFailure.matches(file).unwrap_or(false)
    };
    Ok(files.into_iter().filter(is_failure).collect())
}

/// Whether a file is named `PROPERTY-SEED.json` or `PROPERTY-SEED.HASH.json`. A failure that the user has renamed is
/// left alone.
fn has_generated_name(file: &Path) -> bool {
    let seed = || {
        let (_, rest) = file.file_name()?.to_str()?.strip_suffix(".json")?.rsplit_once('-')?;
        rest.split('.').next()?.parse::<u64>().ok()
    };
    seed().is_some()
}

/// Fails with a hint if `file` is missing from a `failures/` folder from which failures have been moved.
pub(crate) fn ensure_not_archived(file: &Path) -> anyhow::Result<()> {
    let folder = paths::folder_of(file);
    let earlier = folder.with_file_name(SavedResults::EARLIER_FAILURES);
    if !file.exists() && folder.ends_with(SavedResults::FAILURES) && earlier.is_dir() {
        bail!(
            "the latest sweep did not save {}\nhelp: the failures of earlier sweeps are in {}",
            paths::shown(file),
            paths::shown(&earlier)
        );
    }
    Ok(())
}
