//! Stores a scenario's saved failures.
//!
//! `failures/` holds those of the latest sweep, so that it agrees with `summary.json` and a pattern such as
//! `failures/linearizable-*.json` selects what was just reported. A later build may be unable to find an older failure
//! again, so these are moved to `earlier-failures/`, and only deleted on request, by a sweep of the same
//! scenario with the same settings.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail};
use serde::Deserialize;
use serde::de::IgnoredAny;
use sim_run::files::file_parts::ScenarioIdentity;
use sim_text::words::many;
use sim_text::{files, inputs, outputs, paths, stamps};
use sim_view::report::SavedResults;

use super::ResultsFolder;

/// Exclusive access to the saved failures in one scenario's results folder.
pub(super) struct FailureStore<'a> {
    folder: PathBuf,
    results: &'a ResultsFolder,
    /// The files that this sweep has saved.
    saved: BTreeSet<PathBuf>,
    /// The files that it saved while it was still running, which need not be kept.
    provisional: BTreeSet<PathBuf>,
    _lock: File,
}

impl<'a> FailureStore<'a> {
    /// Opens a scenario's results folder, waiting for any other sweep that is writing to it.
    pub(super) fn lock(folder: &Path, results: &'a ResultsFolder) -> anyhow::Result<Self> {
        let lock = files::lock_folder(folder)
            .with_context(|| format!("cannot write results to {}", folder.display()))?;
        let (saved, provisional) = (BTreeSet::new(), BTreeSet::new());
        Ok(Self { folder: folder.into(), results, saved, provisional, _lock: lock })
    }

    pub(super) fn replacing(self, provisional: BTreeSet<PathBuf>) -> Self {
        Self { provisional, ..self }
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.folder.join(SavedResults::FAILURES).join(name)
    }

    /// Saves a failure of this sweep.
    pub(super) fn save(&mut self, name: &str, text: &str) -> anyhow::Result<()> {
        let file = self.path(name);
        let is_same = || fs::read(&file).is_ok_and(|old| old == text.as_bytes());
        if is_failure(&file) && !self.provisional.contains(&file) && !is_same() {
            self.archive(&file)?;
        }
        outputs::write(&file, &self.results.failure_origin(), text)?;
        self.saved.insert(file);
        Ok(())
    }

    /// Moves the failures of other sweeps to `earlier-failures/`, and then prunes that folder if `prune` is set.
    /// `overrides` are those of the sweep, including any of its matrix cell.
    pub(super) fn finish(&self, prune: bool, overrides: &[String]) -> anyhow::Result<SavedResults> {
        let [latest, earlier] = [SavedResults::FAILURES, SavedResults::EARLIER_FAILURES]
            .map(|name| self.folder.join(name));
        for file in failures_in(&latest)?.difference(&self.saved) {
            match self.provisional.contains(file) {
                true => outputs::remove(file, &self.results.failure_origin())?,
                false => self.archive(file)?,
            }
        }
        if prune {
            self.prune(&earlier, overrides)?;
        }
        let archived = failures_in(&earlier)?;
        for folder in [latest, earlier] {
            stamps::remove_folder_if_empty(&folder);
        }
        Ok(SavedResults {
            folder: self.folder.clone(),
            failures: self.saved.len(),
            earlier_failures: archived.len(),
        })
    }

    /// Deletes the unchanged failures that this scenario saved with these settings.
    fn prune(&self, folder: &Path, overrides: &[String]) -> anyhow::Result<()> {
        let (origin, mut kept) = (self.results.failure_origin(), 0);
        for file in failures_in(folder)? {
            match scenario_of(&file).filter(|scenario| self.results.is_own_path(&scenario.path)) {
                Some(_) if stamps::is_unchanged(&file, &origin) => outputs::remove(&file, &origin)?,
                // Without a stamp, the stored overrides are the only sign of where the file came from.
                Some(scenario) if !stamps::is_stamped(&file) && scenario.overrides == overrides => {
                    fs::remove_file(&file)
                        .with_context(|| format!("cannot remove {}", file.display()))?;
                }
                _ => kept += 1,
            }
        }
        if kept > 0 {
            let _ = writeln!(
                io::stderr(),
                "note: --prune kept {} in {}, because it only deletes the unedited failures of \
                 the same scenario and settings",
                many(kept, "file"),
                paths::shown(folder)
            );
        }
        Ok(())
    }

    /// Moves a file to `earlier-failures/`. If a different file there has its name, a hash is added to the name.
    fn archive(&self, file: &Path) -> anyhow::Result<()> {
        let earlier = self.folder.join(SavedResults::EARLIER_FAILURES);
        let archive = || {
            fs::create_dir_all(&earlier)?;
            let mut target = earlier.join(file.file_name().unwrap_or_default());
            while target.exists() && !outputs::have_same_contents(&target, file) {
                target.set_extension(format!("{}.json", inputs::hash(file)?));
            }
            outputs::rename(file, &target)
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
    Ok(files.into_iter().filter(|file| is_failure(file)).collect())
}

fn is_failure(file: &Path) -> bool {
    has_generated_name(file)
        && file.is_file()
        && (stamps::is_stamped(file) || scenario_of(file).is_some())
}

/// Returns the scenario of a saved failure of any schema, or `None` for another kind of file.
fn scenario_of(file: &Path) -> Option<ScenarioIdentity> {
    #[derive(Deserialize)]
    struct Header {
        scenario: ScenarioIdentity,
        #[serde(rename = "violation")]
        _violation: IgnoredAny,
    }
    Some(serde_json::from_slice::<Header>(&fs::read(file).ok()?).ok()?.scenario)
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
