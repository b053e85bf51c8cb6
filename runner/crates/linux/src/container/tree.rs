//! The files of a volume or a bind mount, apart from any container.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::{fmt, fs, io};

use sim_core::internal::hash::content;
use sim_os::{LayerEntry, LayerKind, MountMode, Owner, START_DATE};

use super::root::Contents;

/// How many files and directories one bind mount can have.
const MAX_BOUND_ENTRIES: usize = 100_000;

/// A file, or a directory with all that it contains.
#[derive(Clone)]
pub struct FileTree {
    /// The entries by their paths, which are empty for the root and otherwise start with a slash.
    pub(super) entries: BTreeMap<String, (LayerEntry, Option<Contents>)>,
    /// The paths in the order in which a container numbers them.
    pub(super) order: Vec<String>,
}

impl FileTree {
    /// Creates an empty directory.
    #[must_use]
    pub fn empty() -> Self {
        let mut tree = Self::without_root();
        tree.add(String::new(), LayerKind::Directory, None, 0o755);
        tree
    }

    pub(super) const fn without_root() -> Self {
        Self { entries: BTreeMap::new(), order: Vec::new() }
    }

    /// Reads a file or directory of the host, without the directories for which `is_hidden` holds. Owners, times and most
    /// permission bits differ between checkouts, so they are replaced.
    pub fn of_host(source: &Path, is_hidden: impl Fn(&Path) -> bool) -> io::Result<Self> {
        let mut tree = Self::without_root();
        let mut pending = vec![(String::new(), source.to_owned(), fs::metadata(source)?)];
        let as_text = |name: &Path| {
            name.to_str()
                .map(String::from)
                .ok_or_else(|| io::Error::other(format!("{} is not UTF-8", name.display())))
        };
        while let Some((path, source, metadata)) = pending.pop() {
            let (kind, contents) = if metadata.is_dir() {
                let children = fs::read_dir(&source).and_then(Iterator::collect);
                let mut children: Vec<fs::DirEntry> =
                    children.map_err(|it| naming(&source, &it))?;
                children.sort_by_key(fs::DirEntry::file_name);
                for child in children.iter().filter(|child| !is_hidden(&child.path())) {
                    let name = as_text(child.file_name().as_ref())?;
                    let metadata = child.metadata().map_err(|it| naming(&child.path(), &it))?;
                    pending.push((format!("{path}/{name}"), child.path(), metadata));
                }
                (LayerKind::Directory, None)
            } else if metadata.is_symlink() {
                let target = fs::read_link(&source).map_err(|it| naming(&source, &it))?;
                (LayerKind::Symlink(as_text(&target)?), None)
            } else if metadata.is_file() {
                (LayerKind::File(metadata.len()), Some(Contents::Bound(source)))
            } else {
                return Err(io::Error::other(format!(
                    "{} is a socket, pipe or device",
                    source.display()
                )));
            };
            let usual = if metadata.mode() & 0o100 == 0 { 0o644 } else { 0o755 };
            // Servers refuse a key that others can read.
            let permissions = if metadata.is_file() && metadata.mode() & 0o077 == 0 {
                usual & 0o700
            } else {
                usual
            };
            tree.add(path, kind, contents, permissions);
            if tree.entries.len() > MAX_BOUND_ENTRIES {
                return Err(io::Error::other(format!(
                    "it has more than {MAX_BOUND_ENTRIES} entries"
                )));
            }
        }
        Ok(tree)
    }

    /// Whether this is a directory without entries.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.entries.len() == 1 && self.is_directory("")
    }

    /// Whether the tree has a directory at this path.
    #[must_use]
    pub fn is_directory(&self, path: &str) -> bool {
        self.entries.get(path).is_some_and(|(entry, _)| entry.kind == LayerKind::Directory)
    }

    /// Adds an empty directory and its parents, as Docker does for a mount point. Returns `false` if a file or a symbolic link is
    /// in place of a parent.
    pub fn ensure_entry(&mut self, path: &str) -> bool {
        if self.entries.contains_key(path) {
            return true;
        }
        let parent = path.rsplit_once('/').map_or("", |(parent, _)| parent);
        let has_parent = self.ensure_entry(parent) && self.is_directory(parent);
        if has_parent {
            self.add(path.into(), LayerKind::Directory, None, 0o755);
        }
        has_parent
    }

    /// Returns the part at `path`, or an empty directory if there is none.
    #[must_use]
    pub fn part(&self, path: &str) -> Self {
        let mut part = Self::without_root();
        for known in &self.order {
            if let Some(rest) =
                known.strip_prefix(path).filter(|it| it.is_empty() || it.starts_with('/'))
            {
                part.insert(rest.into(), self.entries[known].clone());
            }
        }
        if part.entries.is_empty() { Self::empty() } else { part }
    }

    fn add(&mut self, path: String, kind: LayerKind, contents: Option<Contents>, permissions: u32) {
        let (owner, modified, mode) = (Owner::ROOT, START_DATE, MountMode::Writable);
        self.insert(
            path,
            (LayerEntry { number: 0, kind, permissions, owner, modified, mode }, contents),
        );
    }

    pub(super) fn insert(&mut self, path: String, entry: (LayerEntry, Option<Contents>)) {
        self.order.push(path.clone());
        self.entries.insert(path, entry);
    }
}

/// Adds the path of an entry to an error. `NotFound` is reserved for a missing root.
fn naming(path: &Path, error: &io::Error) -> io::Error {
    let kind = Some(error.kind()).filter(|it| *it != io::ErrorKind::NotFound);
    io::Error::new(kind.unwrap_or(io::ErrorKind::Other), format!("{}: {error}", path.display()))
}

/// The key of a cached installation includes this text, so it covers all entries.
impl fmt::Debug for FileTree {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("FileTree").field(&content(&self.entries)).finish()
    }
}
