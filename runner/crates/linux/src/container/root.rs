//! The files with which a container starts: those of its image, and what is mounted over them.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;
use std::{fmt, fs};

use sim_core::internal::hash::content;
use sim_images::{EntryKind, Image};
use sim_os::{
    FileSystem, LayerEntry, LayerKind, MountMode, Owner, START_DATE, SharedVolume, VolumeMount,
    VolumeView,
};
use sim_text::inputs;

use super::FileTree;
use crate::abi::SECOND;
use crate::guest::GuestOptions;

/// Linux's `MAXSYMLINKS`.
const MAX_LINKS: u32 = 40;

/// What the paths of the files in shared volumes start with. No other path has two slashes in a row.
const VOLUMES: &str = "//";

/// The `resolv.conf` of a container, which names the embedded name server.
const RESOLVER: &str = "nameserver 127.0.0.11\noptions ndots:0 timeout:1 attempts:1\n";

/// Where the bytes of a file are.
#[derive(Clone, Hash)]
pub(crate) enum Contents {
    /// In a file of the host that belongs to the image.
    Unpacked(PathBuf),
    /// In a file of the host that a bind mount names.
    Bound(PathBuf),
    Text(String),
}

/// The initial files of a container. The methods that add files follow the image's symbolic links.
pub struct ContainerRoot {
    /// What a saved failure calls the image.
    input: PathBuf,
    /// The entries by their absolute paths.
    entries: BTreeMap<String, (LayerEntry, Option<Contents>)>,
    last_number: u32,
    mode: MountMode,
    /// The initial entries of each shared volume that is mounted, and the owner that replaces theirs.
    volumes: BTreeMap<u16, (Arc<FileTree>, Option<Owner>)>,
    mounts: Vec<VolumeMount>,
}

/// Returns the range of the paths below a directory. `0` is the character after `/`.
fn below(directory: &str) -> Range<String> {
    let directory = directory.trim_end_matches('/');
    format!("{directory}/")..format!("{directory}0")
}

impl ContainerRoot {
    /// Starts with the files of the image called `name`, and those that a container runtime adds.
    #[must_use]
    pub fn new(name: &str, image: &Image, options: &GuestOptions, mode: MountMode) -> Self {
        let entries = (0..).zip(image.entries()).map(|(number, (path, it))| {
            let (kind, contents) = match it.kind.clone() {
                EntryKind::File { length, contents } => {
                    (LayerKind::File(length), Some(Contents::Unpacked(contents)))
                }
                EntryKind::Directory => (LayerKind::Directory, None),
                EntryKind::Symlink(target) => (LayerKind::Symlink(target), None),
            };
            let (owner, modified) =
                (Owner { user: it.user, group: it.group }, it.modified.saturating_mul(SECOND));
            (
                path.clone(),
                (
                    LayerEntry { number, kind, permissions: it.permissions, owner, modified, mode },
                    contents,
                ),
            )
        });
        let input = PathBuf::from(format!("the image {name}"));
        inputs::declare(&input, image.digest());
        let mut root = Self {
            input,
            entries: entries.collect(),
            last_number: image.entries().len() as u32,
            mode,
            volumes: BTreeMap::new(),
            mounts: Vec::new(),
        };
        for path in ["/proc", "/sys", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf"] {
            root.remove(path);
        }
        root.add_memory("/dev");
        root.add_memory("/dev/shm");
        root.add_text("/etc/hosts", options.hosts_file(), Owner::ROOT);
        root.add_text("/etc/hostname", format!("{}\n", options.hostname()), Owner::ROOT);
        root.add_text("/etc/resolv.conf", RESOLVER.into(), Owner::ROOT);
        root
    }

    /// Creates a directory unless the path exists. Missing parents belong to the superuser.
    pub fn add_directory(&mut self, path: &str, owner: Owner) {
        let path = self.resolve(path);
        if !path.is_empty() && !self.entries.contains_key(&path) {
            self.insert(&path, LayerKind::Directory, None, 0o755, owner);
        }
    }

    /// Adds or replaces a file.
    pub fn add_text(&mut self, path: &str, text: String, owner: Owner) {
        let kind = LayerKind::File(text.len() as u64);
        self.insert(&self.resolve(path), kind, Some(Contents::Text(text)), 0o644, owner);
    }

    /// Mounts an empty `tmpfs`.
    pub fn add_memory(&mut self, path: &str) {
        self.insert(&self.resolve(path), LayerKind::Directory, None, 0o1777, Owner::ROOT);
        self.set_mode(path, MountMode::Memory);
    }

    /// Replaces the entry at `path` with a copy of `tree`. Its entries belong to `owner`, if that is given.
    pub fn add_tree(&mut self, path: &str, tree: &FileTree, owner: Option<Owner>) {
        let root = self.resolve(path);
        for relative in &tree.order {
            let ((entry, contents), path) =
                (tree.entries[relative].clone(), root.clone() + relative);
            let owner = owner.unwrap_or(entry.owner);
            self.insert(&path, entry.kind, contents, entry.permissions, owner);
            self.entries.entry(path).and_modify(|(added, _)| added.modified = entry.modified);
        }
    }

    /// Returns a copy of the directory at `path`, if there is one.
    #[must_use]
    pub fn tree(&self, path: &str) -> Option<FileTree> {
        let root = self.resolve(path);
        let first = self
            .entries
            .get_key_value(&root)
            .filter(|(_, it)| it.0.kind == LayerKind::Directory)?;
        let mut tree = FileTree::without_root();
        for (path, entry) in [first].into_iter().chain(self.entries.range(below(&root))) {
            tree.insert(path[root.len()..].into(), entry.clone());
        }
        Some(tree)
    }

    /// Covers the entry at `path` with the part `source` of a shared volume, whose initial entries are `tree`. They belong to
    /// `owner`, if that is given.
    pub fn add_shared(
        &mut self,
        path: &str,
        (volume, source): (u16, &str),
        (tree, owner): (&Arc<FileTree>, Option<Owner>),
        is_read_only: bool,
    ) {
        self.volumes.insert(volume, (tree.clone(), owner));
        let (target, source) = (self.resolve(path), source.into());
        self.mounts.push(VolumeMount::Shared { target, volume, source, is_read_only });
    }

    /// Keeps the entry at `path` visible, although it is inside a shared volume.
    pub fn keep_private(&mut self, path: &str) {
        self.mounts.push(VolumeMount::Private(self.resolve(path)));
    }

    /// Mounts the shared volumes. `volumes` are those of the whole project, by their numbers.
    pub(super) fn mount_volumes(
        &self,
        fs: &mut FileSystem,
        name: &str,
        volumes: &[SharedVolume],
    ) -> sim_os::Result<()> {
        let views = self.volumes.iter().map(|(number, (tree, owner))| {
            let entries = tree.entries.iter().map(|(path, (entry, _))| (path.as_str(), entry));
            let (volume, prefix) = (&volumes[usize::from(*number)], format!("{VOLUMES}{number}:"));
            let mut view = VolumeView::new(volume, entries.collect(), prefix);
            view.owner = *owner;
            view
        });
        fs.mount_volumes(name, &Vec::from_iter(views), &self.mounts)
    }

    /// Sets what happens to changes at and below a path.
    pub fn set_mode(&mut self, path: &str, mode: MountMode) {
        let path = self.resolve(path);
        self.entries.range_mut(below(&path)).for_each(|(_, (entry, _))| entry.mode = mode);
        self.entries.entry(path).and_modify(|(entry, _)| entry.mode = mode);
    }

    /// Returns the names in a directory, in order.
    #[must_use]
    pub fn list(&self, path: &str) -> Vec<String> {
        let range = below(&self.resolve(path));
        let start = range.start.len();
        let names = self.entries.range(range).map(|(path, _)| &path[start..]);
        names.filter(|name| !name.contains('/')).map(String::from).collect()
    }

    /// Returns the entry that a path leads to.
    #[must_use]
    pub fn find(&self, path: &str) -> Option<&LayerEntry> {
        self.entry(&self.resolve(path))
    }

    pub(crate) fn entry(&self, path: &str) -> Option<&LayerEntry> {
        Some(&self.entries.get(path)?.0)
    }

    pub(crate) fn contents(&self, path: &str) -> Option<&Contents> {
        let Some(shared) = path.strip_prefix(VOLUMES) else {
            return self.entries.get(path)?.1.as_ref();
        };
        let (number, path) = shared.split_once(':')?;
        self.volumes.get(&number.parse().ok()?)?.0.entries.get(path)?.1.as_ref()
    }

    pub(super) fn text(&self, path: &str) -> Option<String> {
        match self.contents(&self.resolve(path))? {
            Contents::Unpacked(file) | Contents::Bound(file) => {
                Some(String::from_utf8_lossy(&fs::read(file).ok()?).into())
            }
            Contents::Text(text) => Some(text.clone()),
        }
    }

    pub(super) fn is_writable(&self) -> bool {
        self.mode == MountMode::Writable
    }

    /// Records the image as an input of the run.
    pub(super) fn note_use(&self) {
        inputs::note(&self.input);
    }

    /// Returns an absolute path without symbolic links, which need not exist. That of the root is empty.
    fn resolve(&self, path: &str) -> String {
        let (mut resolved, mut links) = (String::new(), 0);
        let mut names: Vec<&str> = path.rsplit('/').collect();
        while let Some(name) = names.pop() {
            let next = format!("{resolved}/{name}");
            match (name, self.entry(&next).map(|it| &it.kind)) {
                ("" | ".", _) => {}
                ("..", _) => resolved.truncate(resolved.rfind('/').unwrap_or(0)),
                (_, Some(LayerKind::Symlink(target))) if links < MAX_LINKS => {
                    links += 1;
                    names.extend(target.rsplit('/'));
                    if target.starts_with('/') {
                        resolved.clear();
                    }
                }
                _ => resolved = next,
            }
        }
        resolved
    }

    fn insert(
        &mut self,
        path: &str,
        kind: LayerKind,
        contents: Option<Contents>,
        permissions: u32,
        owner: Owner,
    ) {
        let Some((parent, _)) = path.rsplit_once('/') else { return };
        if self.entry(parent).is_none_or(|it| it.kind != LayerKind::Directory) {
            self.insert(parent, LayerKind::Directory, None, 0o755, Owner::ROOT);
        }
        self.remove(path);
        self.last_number += 1;
        let entry = LayerEntry {
            number: self.last_number,
            kind,
            permissions,
            owner,
            modified: START_DATE,
            mode: self.mode,
        };
        self.entries.insert(path.into(), (entry, contents));
    }

    fn remove(&mut self, path: &str) {
        let children: Vec<String> =
            self.entries.range(below(path)).map(|(path, _)| path.clone()).collect();
        for path in children.iter().map(String::as_str).chain([path]) {
            self.entries.remove(path);
        }
    }
}

/// The key of a cached installation includes this text, so it covers all entries.
impl fmt::Debug for ContainerRoot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("ContainerRoot")
            .field(&self.input)
            .field(&content(&self.entries))
            .field(&self.volumes)
            .field(&self.mounts)
            .finish()
    }
}
