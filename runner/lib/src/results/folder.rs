//! Chooses the folders for a scenario's results and shards.
//!
//! A results folder is named after its scenario, and records which scenario file owns it. Another scenario with that
//! name gets `NAME@2`, and so on. The name does not depend on settings, because scripts rely on it.
//!
//! The commands that a table prints name the files of its rows. A table therefore also moves on to the next folder while
//! another command is using other rows in the first one.

use std::fs::File;
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;

use anyhow::Context as _;
use serde::{Deserialize, Serialize};
use sim_core::internal::hash::content;
use sim_run::catalogue::Catalogue;
use sim_run::files::file_parts::ScenarioIdentity;
use sim_scenario::ScenarioSource;
use sim_search::shards;
use sim_text::paths;
use sim_text::stamps::{self, StampFolder};
use sim_text::words::hex;

use super::{MATRIX, SUMMARY, read_report};

/// The name of the record among a folder's stamps that identifies the rows of its table.
const ROWS: &str = "rows";

/// The place for the results of one scenario, or of one cell of its matrix.
#[derive(Clone)]
pub(crate) struct ResultsFolder {
    /// The scenario's folder, unless another scenario owns it.
    usual: PathBuf,
    pub(super) name: String,
    scenario: Owner,
    /// The overrides from the command line, without those of a cell.
    overrides: Vec<String>,
    cell: Option<PathBuf>,
    /// The folders in which other commands are using other rows.
    busy: Vec<PathBuf>,
    /// The folder that has this command's rows, and the lock that keeps other rows out of it.
    held: Option<(PathBuf, Arc<File>)>,
}

impl ResultsFolder {
    pub(crate) fn new(out: &Path, source: &ScenarioSource) -> Self {
        let path = paths::anywhere(&source.path);
        Self {
            usual: out.join(sanitise_name(&source.name)),
            name: source.name.clone(),
            scenario: Owner { path, file: existing_file(&source.path) },
            overrides: source.overrides.clone(),
            cell: None,
            busy: Vec::new(),
            held: None,
        }
    }

    /// Like [`new`](Self::new), for the scenario in a shard file, which may have been run from another directory.
    pub(crate) fn of_shard(out: &Path, source: &ScenarioSource, shard: &Path) -> Self {
        let mut folder = Self::new(out, source);
        let owner = shard.ancestors().nth(2).and_then(Owner::recorded_in);
        let owner = owner.filter(|owner| folder.is_own_path(&owner.path));
        if let Some(file) = owner.and_then(|owner| existing_file(&owner.file?)) {
            folder.scenario.file = Some(file);
        }
        folder
    }

    /// Returns the subfolder for the cell called `SCENARIO/CELL`.
    pub(crate) fn cell(&self, name: &str) -> Self {
        Self { cell: Path::new(name).file_name().map(PathBuf::from), ..self.clone() }
    }

    /// Returns the folder's path, without creating it.
    pub(super) fn find(&self) -> PathBuf {
        self.with_cell(self.choose())
    }

    /// Reserves the folder for this scenario, and returns its path.
    pub(crate) fn claim(&self) -> anyhow::Result<PathBuf> {
        loop {
            let folder = self.choose();
            let cannot = || format!("cannot write results to {}", folder.display());
            let stamps = StampFolder::lock(&folder).with_context(cannot)?;
            // Another scenario may have claimed the folder before the lock was taken.
            if self.choose() != folder {
                continue;
            }
            let is_recorded = Owner::recorded_in(&folder).is_some_and(|owner| {
                owner == self.scenario || (self.scenario.file.is_none() && self.is_owner(&owner))
            });
            if !is_recorded {
                self.scenario.record(&folder, &stamps).with_context(cannot)?;
            }
            return Ok(self.with_cell(folder));
        }
    }

    /// Claims a folder for a table whose rows have these texts. No other rows are written there while the result exists.
    pub(crate) fn hold_for_rows(mut self, rows: &[String]) -> anyhow::Result<Self> {
        let hash = hex(content(&*rows.join("\0")));
        loop {
            let folder = self.claim()?;
            let lock = StampFolder::lock(&folder).and_then(|it| it.hold_record(ROWS, &hash));
            match lock.with_context(|| format!("cannot write results to {}", folder.display()))? {
                Some(lock) => return Ok(Self { held: Some((folder, Arc::new(lock))), ..self }),
                None => self.busy.push(folder),
            }
        }
    }

    /// Calls `write` with a folder that has no shard of another scenario or of other settings.
    pub(crate) fn write_shard(
        &self,
        write: impl FnOnce(&Path) -> anyhow::Result<PathBuf>,
    ) -> anyhow::Result<PathBuf> {
        let folder = self.claim()?;
        // The first shard in a folder reserves it, so simultaneous shards must take turns.
        let _lock = StampFolder::lock(&folder)
            .with_context(|| format!("cannot write results to {}", folder.display()))?;
        write(&choose_numbered(&folder.join("shards"), |candidate| {
            let files = shards::find(candidate).unwrap_or_default();
            let open = |file: &PathBuf| shards::open(&Catalogue::empty(), file).ok();
            match files.iter().find_map(open).map(|(header, _)| header.sweep.scenario) {
                Some(ScenarioIdentity { path, overrides, .. })
                    if self.is_own_path(&path) && overrides == self.overrides =>
                {
                    Occupancy::Own
                }
                Some(_) => Occupancy::Taken,
                None => Occupancy::Free,
            }
        }))
    }

    /// The origin with which this scenario's saved failures are stamped.
    pub(super) fn failure_origin(&self) -> String {
        format!("saved failure\0{}", self.overrides.join("\0"))
    }

    /// Returns whether a path from a result file names this scenario.
    pub(super) fn is_own_path(&self, path: &str) -> bool {
        self.full_path(path) == self.full_path(&self.scenario.path)
    }

    /// Expands the name of a built-in scenario, so that `partition` equals `scenarios/partition.yaml`.
    fn full_path(&self, path: &str) -> String {
        let path = paths::anywhere(Path::new(path));
        let is_name = path.strip_suffix(".yaml").unwrap_or(&path) == self.name;
        match is_name && !Path::new(&path).is_file() {
            true => format!("scenarios/{}.yaml", self.name),
            false => path,
        }
    }

    fn is_owner(&self, owner: &Owner) -> bool {
        match (owner.file.as_deref().and_then(existing_file), &self.scenario.file) {
            (Some(file), Some(own)) => file == *own,
            _ => self.is_own_path(&owner.path),
        }
    }

    fn choose(&self) -> PathBuf {
        if let Some((folder, _)) = &self.held {
            return folder.clone();
        }
        choose_numbered(&self.usual, |folder| {
            match Owner::recorded_in(folder).or_else(|| Owner::reported_in(folder)) {
                _ if self.busy.iter().any(|busy| busy == folder) => Occupancy::Taken,
                Some(owner) if self.is_owner(&owner) => Occupancy::Own,
                Some(owner) if owner.file.as_deref().is_none_or(Path::is_file) => Occupancy::Taken,
                // If the owner's file is gone, the scenario has probably moved, and should keep its folder.
                _ => Occupancy::Free,
            }
        })
    }

    fn with_cell(&self, mut folder: PathBuf) -> PathBuf {
        folder.extend(&self.cell);
        folder
    }
}

/// The scenario to which a results folder belongs.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Owner {
    /// The path as it appears in result files. Two scenarios can share it, since it depends on the working directory.
    path: String,
    /// The scenario's file, unless it is built in. It is stored relative to the folder, so that a project can move.
    file: Option<PathBuf>,
}

impl Owner {
    fn recorded_in(folder: &Path) -> Option<Self> {
        let owner: Self =
            serde_json::from_str(&stamps::read_record(folder, stamps::OWNER)?).ok()?;
        let folder = folder.canonicalize().ok()?;
        Some(Self { file: owner.file.map(|file| paths::absolute(&folder.join(file))), ..owner })
    }

    /// Finds the owner of a folder without stamps, such as one that was copied without its hidden files.
    fn reported_in(folder: &Path) -> Option<Self> {
        let reports = [(SUMMARY, "/scenario/path"), (MATRIX, "/scenario")];
        let path = reports.into_iter().find_map(|(file, key)| {
            Some(read_report(&folder.join(file))?.pointer(key)?.as_str()?.to_owned())
        })?;
        let file = Some(PathBuf::from(&path)).filter(|file| file.extension().is_some());
        Some(Self { path, file })
    }

    fn record(&self, folder: &Path, stamps: &StampFolder) -> anyhow::Result<()> {
        let folder = folder.canonicalize()?;
        let file = self.file.as_ref().map(|file| paths::relative(&folder, file));
        // JSON cannot hold a path that is not Unicode.
        let owner = Self { path: self.path.clone(), file: file.filter(|it| it.to_str().is_some()) };
        Ok(stamps.write_record(stamps::OWNER, &serde_json::to_string(&owner)?)?)
    }
}

fn existing_file(path: &Path) -> Option<PathBuf> {
    path.canonicalize().ok().filter(|file| file.is_file())
}

/// Whose results a folder contains.
enum Occupancy {
    Own,
    Taken,
    Free,
}

/// Of `usual`, `usual@2` and so on, returns the caller's own folder, or else the first free one.
fn choose_numbered(usual: &Path, occupancy: impl Fn(&Path) -> Occupancy) -> PathBuf {
    let (mut folder, mut number, mut free) = (usual.to_owned(), 1_u64, None);
    while folder.is_dir() {
        match occupancy(&folder) {
            Occupancy::Own => return folder,
            Occupancy::Free => free = free.or(Some(folder)),
            Occupancy::Taken => {}
        }
        number += 1;
        folder = paths::with_suffix(usual, &format!("@{number}"));
    }
    free.unwrap_or(folder)
}

/// Converts a scenario name into a path that cannot escape the results folder.
pub(super) fn sanitise_name(name: &str) -> PathBuf {
    let parts = Path::new(name).components();
    let folder: PathBuf = parts.filter(|part| matches!(part, Component::Normal(_))).collect();
    if folder.as_os_str().is_empty() { PathBuf::from("scenario") } else { folder }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_cannot_escape_the_folder() {
        assert_eq!(sanitise_name("raft/swarm"), Path::new("raft/swarm"));
        assert_eq!(sanitise_name("/etc/../x"), Path::new("etc/x"));
        assert_eq!(sanitise_name("../.."), Path::new("scenario"));
    }
}
