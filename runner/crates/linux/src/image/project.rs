//! Shows a test the folder of its project.
//!
//! Nothing is read in advance, so the size of the folder does not matter.

use std::fs;
use std::path::{Path, PathBuf};

use sim_text::stamps;

use super::{HostFileSystemView, below};
use crate::executable::{guest_path, language_includes};

/// What only applies if `/app` shows a whole project.
#[derive(Clone, Default, Debug)]
pub(crate) struct ProjectView {
    /// The programs and scripts that the scenario names. A hidden folder that contains one is visible.
    scripts: Vec<String>,
}

impl HostFileSystemView {
    /// Returns a view in which `/app` shows `folder`, without hidden files and results. Files have their own permissions, and
    /// links among them stay links, because a test may examine both.
    #[must_use]
    pub fn of_project(folder: PathBuf) -> Self {
        let included = language_includes().collect();
        Self { folder, included, project: Some(ProjectView::default()), ..Self::default() }
    }

    /// Adds the files that a program of this project needs.
    pub fn add_to_project(&mut self, mut other: Self) {
        let program = Some(other.program.clone()).filter(|it| !it.is_empty());
        if let Some(project) = &mut self.project {
            project.scripts.extend(program.clone());
        }
        self.included.extend(other.included.drain(..).chain(program.clone()));
        self.other_programs.extend(program);
        self.mounts.append(&mut other.mounts);
        self.extend(other);
    }

    /// Shows all of `path`, which starts in `folder`, at the same path in `/app`.
    pub fn include(&mut self, folder: &Path, path: &Path) {
        let name = guest_path(path);
        if !self.has_program() {
            self.folder = folder.into();
        } else if self.folder.canonicalize().ok() != folder.canonicalize().ok() {
            self.mounts.push((name.clone(), folder.into()));
        }
        self.included.push(name);
    }

    /// Like [`include`](Self::include), for a script that an interpreter runs.
    pub fn include_script(&mut self, folder: &Path, path: &Path) {
        self.include(folder, path);
        if let Some(project) = &mut self.project {
            project.scripts.push(guest_path(path));
        }
    }

    /// Whether `path` is a visible part of the project, provided that its parent can be reached.
    pub(super) fn is_in_project(&self, path: &str) -> bool {
        // A folder that only leads to a listed path must not show its other entries.
        let mut parents = parents(path).filter(|it| self.leads_to_included(it));
        self.project.is_some() && !self.is_left_out(path) && !parents.any(|it| self.is_left_out(it))
    }

    /// Whether the guest can reach `path` in `/app`.
    pub(super) fn is_reachable(&self, path: &str) -> bool {
        self.is_included(path) || !parents(path).chain([path]).any(|it| self.is_left_out(it))
    }

    fn is_left_out(&self, path: &str) -> bool {
        let mut scripts = self.project.iter().flat_map(|it| &it.scripts);
        if path.is_empty() || scripts.any(|script| below(path, script).is_some()) {
            return false;
        }
        if path.rsplit('/').next().is_some_and(|name| name.starts_with('.')) {
            return true;
        }
        // A sweep must not change what later runs see.
        let host = self.app_path(path);
        match fs::symlink_metadata(&host) {
            Ok(it) if it.is_dir() => {
                stamps::is_results_folder(&host) || host.ends_with("results") && is_unused(&host)
            }
            Ok(it) if it.is_symlink() => self.leads_around_project(&host),
            Ok(_) => stamps::is_stamped(&host),
            Err(_) => false,
        }
    }

    /// A link out of the project appears as a folder, so a search through one that contains the project would never end.
    fn leads_around_project(&self, link: &Path) -> bool {
        let real = link.canonicalize().ok().zip(self.folder.canonicalize().ok());
        real.is_some_and(|(target, project)| project != target && project.starts_with(target))
    }
}

fn parents(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').map(|(end, _)| &path[..end])
}

/// Whether a folder has no files other than results. Their folders are created before they are claimed.
fn is_unused(folder: &Path) -> bool {
    fs::read_dir(folder).is_ok_and(|entries| {
        entries.flatten().all(|entry| {
            entry.file_type().is_ok_and(|it| it.is_dir())
                && (stamps::is_results_folder(&entry.path()) || is_unused(&entry.path()))
        })
    })
}
