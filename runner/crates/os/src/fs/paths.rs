//! Path resolution, as path_resolution(7) describes it.

use std::borrow::Cow;

use super::{Access, DirEntry, FileSystem, InodeData, InodeId};
use crate::{Errno, Result};

/// Linux's `PATH_MAX`, `NAME_MAX` and `MAXSYMLINKS`.
pub(super) const LONGEST_PATH: usize = 4_095;
const LONGEST_NAME: usize = 255;
const MAX_SYMLINKS: u32 = 40;

/// A path resolved to its parent directory and last component.
pub(super) struct ResolvedPath {
    pub(super) parent: InodeId,
    /// The last component. This may be `.` or `..`, and is `.` for the root.
    pub(super) name: String,
    /// The inode at this path, if it exists.
    pub(super) ino: Option<InodeId>,
    /// Whether the path ends with a slash.
    pub(super) wants_directory: bool,
}

impl ResolvedPath {
    pub(super) fn link(&self) -> (InodeId, &str) {
        (self.parent, &self.name)
    }

    pub(super) fn is_dot(&self) -> bool {
        matches!(self.name.as_str(), "." | "..")
    }
}

impl FileSystem {
    /// Resolves a path relative to `base`. `follow` controls whether a symbolic link in the last component is followed.
    pub fn resolve(&mut self, base: InodeId, path: &str, follow: bool) -> Result<InodeId> {
        let resolved = self.locate(base, path, follow || path.ends_with('/'))?;
        self.existing(&resolved)
    }

    /// Resolves a path until it is inside `directory`, and returns an absolute path that continues from there. Returns
    /// `None` if it never gets there. This lets a front end generate the entries of that directory on demand.
    pub fn path_through(
        &mut self,
        base: InodeId,
        path: &str,
        follow: bool,
        directory: InodeId,
    ) -> Option<String> {
        let (mut current, mut path) = (base, Cow::Borrowed(path));
        for _ in 0..=MAX_SYMLINKS {
            if path.starts_with('/') {
                current = InodeId::ROOT;
            }
            // What remains starts with the slash that follows the last name.
            let mut rest = &*path;
            path = loop {
                if current == directory || current == base && self.is_within(base, directory) {
                    return Some(format!(
                        "{}/{}",
                        self.path_of(current)?,
                        rest.trim_start_matches('/')
                    ));
                }
                let name;
                rest = Some(rest.trim_start_matches('/')).filter(|it| !it.is_empty())?;
                (name, rest) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
                let next = self.step(current, name, false, &mut 0).ok()?.ino?;
                match self.link_target(next) {
                    Ok(target) if follow || !rest.is_empty() => {
                        break format!("{target}{rest}").into();
                    }
                    _ => current = next,
                }
            };
        }
        None
    }

    /// Returns the absolute path of a file or directory, or `None` if it has been removed.
    #[must_use]
    pub fn path_of(&self, ino: InodeId) -> Option<String> {
        let (mut names, mut current) = (Vec::new(), ino);
        while current != InodeId::ROOT {
            let (parent, name) = self.inodes[&self.mount_point_of(current)].links.first()?;
            // The root of a shared volume is its own parent. It is only reached from a part that is not mounted.
            if *parent == current {
                return None;
            }
            names.push(name.as_str());
            current = *parent;
        }
        names.reverse();
        Some(format!("/{}", names.join("/")))
    }

    /// Lists the entries of a directory. `.` and `..` come first, and the remaining entries are sorted by name.
    pub fn list(&mut self, ino: InodeId) -> Result<Vec<DirEntry>> {
        self.load_children(ino)?;
        let dots = [(".", ino), ("..", self.parent(ino))];
        let entries = self.directory(ino)?.entries.iter().map(|(name, ino)| (name.as_str(), *ino));
        let entry = |(name, ino): (&str, InodeId)| DirEntry {
            name: name.into(),
            kind: self.metadata(ino).kind,
            number: ino.0,
        };
        Ok(dots.into_iter().chain(entries).map(entry).collect())
    }

    pub(super) fn locate(
        &mut self,
        base: InodeId,
        path: &str,
        follow: bool,
    ) -> Result<ResolvedPath> {
        if path.len() > LONGEST_PATH {
            return Err(Errno::NameTooLong.into());
        }
        if path.contains('\0') {
            return Err(Errno::Inval.into());
        }
        self.walk(base, path, follow, &mut 0)
    }

    fn walk(
        &mut self,
        base: InodeId,
        path: &str,
        follow: bool,
        symlinks: &mut u32,
    ) -> Result<ResolvedPath> {
        if path.is_empty() {
            return Err(Errno::NoEnt.into());
        }
        let mut parent = if path.starts_with('/') { InodeId::ROOT } else { base };
        let mut names = path.split('/').filter(|name| !name.is_empty());
        let last = names.next_back().unwrap_or(".");
        for name in names {
            let resolved = self.step(parent, name, true, symlinks)?;
            parent = self.existing(&resolved)?;
        }
        let mut resolved = self.step(parent, last, follow, symlinks)?;
        resolved.wants_directory |= path.ends_with('/');
        Ok(resolved)
    }

    fn step(
        &mut self,
        parent: InodeId,
        name: &str,
        follow: bool,
        symlinks: &mut u32,
    ) -> Result<ResolvedPath> {
        self.directory(parent)?;
        self.check_access(parent, Access::EXECUTE)?;
        let ino = match name {
            "." => Some(parent),
            ".." => Some(self.parent(parent)),
            _ if name.len() > LONGEST_NAME => return Err(Errno::NameTooLong.into()),
            _ => self.child(parent, name)?.map(|ino| self.follow_mount(ino)),
        };
        if follow && let Some(InodeData::Symlink(target)) = ino.map(|ino| &self.inodes[&ino].body) {
            *symlinks += 1;
            if *symlinks > MAX_SYMLINKS {
                return Err(Errno::Loop.into());
            }
            return self.walk(parent, &target.clone(), true, symlinks);
        }
        Ok(ResolvedPath { parent, name: name.into(), ino, wants_directory: false })
    }

    pub(super) fn existing(&self, resolved: &ResolvedPath) -> Result<InodeId> {
        let ino = resolved.ino.ok_or(Errno::NoEnt)?;
        if resolved.wants_directory {
            self.directory(ino)?;
        }
        Ok(ino)
    }

    /// Returns the parent directory of `ino`. For the root, or for a directory that has been removed, returns `ino`
    /// itself.
    pub(super) fn parent(&self, ino: InodeId) -> InodeId {
        self.inodes[&self.mount_point_of(ino)].links.first().map_or(ino, |(parent, _)| *parent)
    }
}
