//! The read-only files that a guest sees: selected host files, and synthetic system files.

mod lookups;
mod project;

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::{FileExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use sim_os::{
    BuiltinFsEntry, Device, Errno, FileSystem, ImageEntry, LayerEntry, ReadOnlyImage, START_DATE,
};
use sim_text::host::HostFailure;
use sim_text::inputs;

pub use self::lookups::HostLookups;
use self::lookups::Lookup;
pub(crate) use self::lookups::LookupLog;
use self::project::ProjectView;
use crate::abi::SECOND;
use crate::container::{ContainerRoot, Contents};
use crate::executable::guest_path;
use crate::guest::{GuestOptions, USER};

/// The path at which the guest sees the program's folder. It is fixed so that a run does not depend on where the folder
/// is on the host.
pub(crate) const APP: &str = "app";

/// The guest's home and working directory.
pub(crate) const HOME: &str = "data";

/// The entries of `/etc/passwd` that programs take for granted.
const OTHER_USERS: &str = "root:x:0:0::/root:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n";

/// The host files and directories that a guest can read. Guest paths are stored without a leading slash.
#[derive(Clone, Default, Debug)]
pub struct HostFileSystemView {
    /// Files and directories that appear at the same path as on the host.
    pub(crate) system: Vec<String>,
    /// The host path of the program's folder or package. `program` is relative to this path. A relative path is not
    /// made absolute, so that a saved failure can be replayed in another checkout. If the program is installed on the system,
    /// `program` is empty, and so is `folder` unless files are `included`.
    pub(crate) folder: PathBuf,
    pub(crate) program: String,
    /// Further programs in `folder`. Like `program`, they need no permission to execute on the host.
    pub(crate) other_programs: Vec<String>,
    /// The files and directories in `folder` that the guest can see in full, regardless of file extension.
    pub(crate) included: Vec<String>,
    /// The file extensions that make a file in `folder` visible to the guest even if it is not listed in `included`.
    pub(crate) extensions: &'static [&'static str],
    /// The entries of `/app` that are not in `folder`, each with the folder in which its path starts on the host.
    pub(crate) mounts: Vec<(String, PathBuf)>,
    /// Is set if `folder` is [the project of a test](Self::of_project).
    pub(crate) project: Option<ProjectView>,
    pub(crate) log: LookupLog,
    /// The files of a container, whose paths have a leading slash. Only programs of the host then see the other files.
    pub(crate) container: Option<Arc<ContainerRoot>>,
}

/// Returns `path` relative to `directory`, or `None` if `path` is outside that directory. Returns an empty string if
/// the two are equal.
fn below<'a>(directory: &str, path: &'a str) -> Option<&'a str> {
    let rest = path.strip_prefix(directory)?;
    if directory.is_empty() || rest.is_empty() { Some(rest) } else { rest.strip_prefix('/') }
}

/// Lists the names of the entries in a host directory.
pub(crate) fn names_in(directory: &Path) -> impl Iterator<Item = String> + use<> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().into_string().ok())
}

/// Ends the process if this user may not look at a path of the host. The guest would take it for missing or empty.
fn exit_if_denied(path: &Path, error: io::Error) {
    if error.kind() == io::ErrorKind::PermissionDenied {
        HostFailure::of(format_args!("read {}", path.display()), error).exit()
    }
}

impl HostFileSystemView {
    /// Adds the system files of another image, so that a machine can run the programs of both.
    pub fn extend(&mut self, other: Self) {
        self.system.extend(other.system);
        self.system.sort_unstable();
        self.system.dedup();
    }

    /// Adds the program of another image to `/app`. Returns `false` if that already shows another folder.
    pub fn add_program(&mut self, other: &Self) -> bool {
        if other.program.is_empty() || self.folder != other.folder {
            return other.program.is_empty();
        }
        self.included.extend(other.included.iter().chain([&other.program]).cloned());
        self.other_programs.push(other.program.clone());
        if self.extensions.is_empty() {
            self.extensions = other.extensions;
        }
        true
    }

    /// Whether `/app` shows a folder.
    #[must_use]
    pub const fn has_program(&self) -> bool {
        self.project.is_some() || !self.program.is_empty() || !self.included.is_empty()
    }

    /// Makes the machine a container, in which the programs of this view can still run.
    #[must_use]
    pub fn in_container(self, mut root: ContainerRoot) -> Self {
        for (parent, _) in self.system.iter().filter_map(|path| path.rsplit_once('/')) {
            root.add_directory(parent, sim_os::Owner::ROOT);
        }
        Self { container: Some(Arc::new(root)), ..self }
    }

    fn container_file(&self, path: &str) -> Option<&Contents> {
        self.container.as_ref()?.contents(path)
    }

    /// Maps a guest path to a host path.
    pub(crate) fn host_path(&self, path: &str) -> Option<PathBuf> {
        if let Some(Contents::Unpacked(file) | Contents::Bound(file)) = self.container_file(path) {
            return Some(file.clone());
        }
        match below(APP, path) {
            Some(rest) => Some(self.app_path(rest)),
            None => self.is_system(path).then(|| Path::new("/").join(path)),
        }
    }

    /// Maps a guest path to a host path, and records the file as an input of the run.
    pub(crate) fn use_file(&self, path: &str) -> Option<PathBuf> {
        self.note(Lookup::Contents, path);
        match self.container_file(path) {
            // The image's digest stands for all of its files.
            Some(Contents::Unpacked(file)) => Some(file.clone()),
            _ => self.host_path(path).inspect(|file| inputs::note(file)),
        }
    }

    fn is_system(&self, path: &str) -> bool {
        self.system.iter().any(|root| below(root, path).is_some())
    }

    fn is_included(&self, path: &str) -> bool {
        path == self.program || self.included.iter().any(|root| below(root, path).is_some())
    }

    fn leads_to_included(&self, path: &str) -> bool {
        self.included.iter().any(|root| below(path, root).is_some())
    }

    /// Returns the folder of the host in which a path below `/app` starts.
    fn folder_of(&self, path: &str) -> &Path {
        let mount = self.mounts.iter().find(|(root, _)| below(root, path).is_some());
        mount.map_or(&self.folder, |(_, folder)| folder)
    }

    fn app_path(&self, path: &str) -> PathBuf {
        self.folder_of(path).join(path)
    }

    /// Returns the names in a directory below `/app` that lead to other folders of the host.
    fn mounts_in<'a>(&'a self, path: &'a str) -> impl Iterator<Item = &'a str> {
        let names =
            self.mounts.iter().filter_map(move |(root, _)| below(path, root)?.split('/').next());
        names.filter(|name| !name.is_empty())
    }

    fn is_source(&self, name: &str) -> bool {
        name.rsplit_once('.').is_some_and(|(_, extension)| self.extensions.contains(&extension))
    }

    /// Looks up an entry in the program's folder, following symbolic links. Timestamps are fixed, because they differ
    /// between checkouts.
    fn app_entry(&self, path: &str) -> Option<ImageEntry> {
        let host = Some(self.app_path(path)).filter(|_| self.has_program())?;
        if self.mounts_in(path).next().is_some() {
            return Some(ImageEntry::Directory { is_writable: false });
        }
        if self.project.is_some() && !self.is_listed(path) {
            return None;
        }
        if let Some(target) = self.kept_link(path) {
            return Some(ImageEntry::Symlink(target));
        }
        let metadata = match fs::metadata(&host) {
            Ok(metadata) => metadata,
            Err(error) if self.is_included(path) || self.is_source(path) => {
                exit_if_denied(&host, error);
                return None;
            }
            Err(_) => return None,
        };
        if metadata.is_dir() {
            return Some(ImageEntry::Directory { is_writable: false });
        }
        let is_visible = metadata.is_file()
            && (self.project.is_some() || self.is_included(path) || self.is_source(path));
        is_visible.then(|| ImageEntry::File {
            length: metadata.len(),
            modified: START_DATE,
            is_executable: self.is_program(path) || metadata.mode() & 0o111 != 0,
        })
    }

    fn is_program(&self, path: &str) -> bool {
        path == self.program || self.other_programs.iter().any(|it| it == path)
    }

    /// Returns the target of a link in the program's folder, if the guest can follow it as far as the host could.
    fn kept_link(&self, path: &str) -> Option<String> {
        self.project.as_ref()?;
        let folder = self.folder_of(path);
        let host = folder.join(path);
        let target = fs::read_link(&host).ok()?.into_os_string().into_string().ok()?;
        let Ok(real) = host.canonicalize() else { return Some(target) };
        let inside = real.strip_prefix(folder.canonicalize().ok()?).ok()?.to_str()?;
        let spelt = guest_path(&Path::new(path).with_file_name(&target));
        let is_visible =
            [&spelt, inside].iter().all(|it| self.is_reachable(it) && self.folder_of(it) == folder);
        (is_visible && Path::new(&target).is_relative() && folder.join(spelt).exists())
            .then_some(target)
    }

    /// Returns whether an entry in the program's folder appears in directory listings. Directories without source files
    /// are hidden, so that creating an output directory such as `results` does not change how a run behaves.
    fn is_listed(&self, path: &str) -> bool {
        self.is_included(path)
            || self.leads_to_included(path)
            || match self.project {
                Some(_) => self.is_in_project(path),
                None => {
                    self.is_source(path)
                        || names_in(&self.app_path(path)).any(|name| self.is_source(&name))
                }
            }
    }
}

impl ReadOnlyImage for HostFileSystemView {
    fn entry(&self, path: &str) -> Option<ImageEntry> {
        self.note(Lookup::Entry, path);
        if let Some(rest) = below(APP, path) {
            return self.app_entry(rest);
        }
        let Some(host) = self.host_path(path) else {
            let is_ancestor = self.system.iter().any(|root| below(path, root).is_some());
            return is_ancestor.then_some(ImageEntry::Directory { is_writable: true });
        };
        let metadata =
            fs::symlink_metadata(&host).map_err(|error| exit_if_denied(&host, error)).ok()?;
        if metadata.is_symlink() {
            return Some(ImageEntry::Symlink(fs::read_link(host).ok()?.to_str()?.into()));
        }
        if metadata.is_dir() {
            return Some(ImageEntry::Directory { is_writable: false });
        }
        // Keep the real modification time, because Python and Java use it to validate their caches of compiled code.
        let seconds = u64::try_from(metadata.mtime()).unwrap_or(0);
        metadata.is_file().then(|| ImageEntry::File {
            length: metadata.len(),
            modified: seconds.saturating_mul(SECOND),
            is_executable: metadata.mode() & 0o111 != 0,
        })
    }

    fn list(&self, path: &str) -> Vec<String> {
        self.note(Lookup::Listing, path);
        if let Some(root) = self.container.as_ref().filter(|_| path.starts_with('/')) {
            return root.list(path);
        }
        let (host, in_app) = (self.host_path(path), below(APP, path));
        // The program's folder may hold other users' folders, which the scenario has not asked for.
        if let Some(host) = host.as_ref().filter(|_| in_app.is_none_or(|it| self.is_included(it)))
            && let Err(error) = fs::read_dir(host)
        {
            exit_if_denied(host, error);
        }
        match (host, in_app) {
            (Some(host), Some(rest)) => {
                let is_listed = |name: &String| {
                    self.is_listed(format!("{rest}/{name}").trim_start_matches('/'))
                };
                let mut names = Vec::from_iter(names_in(&host).filter(is_listed));
                for name in self.mounts_in(rest) {
                    if !names.iter().any(|it| it == name) {
                        names.push(name.into());
                    }
                }
                names
            }
            (Some(host), None) => names_in(&host).collect(),
            (None, _) => {
                let roots = self.system.iter().map(String::as_str).chain([APP]);
                let names = roots.filter_map(|root| below(path, root)?.split('/').next());
                names.map(String::from).collect()
            }
        }
    }

    fn read(&self, path: &str, offset: u64, length: usize) -> sim_os::Result<Vec<u8>> {
        if let Some(Contents::Text(text)) = self.container_file(path) {
            return Ok(text.as_bytes()[offset as usize..][..length].into());
        }
        let mut bytes = vec![0; length];
        let host = self.use_file(path).ok_or(Errno::Io)?;
        if let Err(error) =
            File::open(&host).and_then(|file| file.read_exact_at(&mut bytes, offset))
        {
            HostFailure::of(format_args!("read {}", host.display()), error).exit()
        }
        Ok(bytes)
    }

    fn layer_entry(&self, path: &str) -> Option<LayerEntry> {
        self.container.as_ref()?.entry(path).cloned()
    }

    fn permissions(&self, path: &str) -> Option<u32> {
        let path = below(APP, path).filter(|it| self.project.is_some() && !self.is_program(it))?;
        let metadata = fs::metadata(self.app_path(path)).ok();
        // Whether others may write depends on the umask with which the project was checked out.
        Some(metadata.filter(|_| self.kept_link(path).is_none())?.mode() & 0o755)
    }

    fn is_host_mount(&self, path: &str) -> bool {
        path == APP && self.has_program() || self.system.iter().any(|root| root == path)
    }
}

pub(crate) const DEVICES: [(&str, BuiltinFsEntry); 4] = [
    ("dev/null", BuiltinFsEntry::Device(Device::Null)),
    ("dev/zero", BuiltinFsEntry::Device(Device::Zero)),
    ("dev/random", BuiltinFsEntry::Device(Device::Random)),
    ("dev/urandom", BuiltinFsEntry::Device(Device::Random)),
];

/// Installs the devices, and the few files of `/etc` that runtimes look for.
pub(crate) fn install_builtins(fs: &mut FileSystem, options: &GuestOptions) -> sim_os::Result<()> {
    let file = |text: String| BuiltinFsEntry::File(text.into_bytes());
    let directories = [(HOME, BuiltinFsEntry::Directory), ("tmp", BuiltinFsEntry::Directory)];
    let builtins = [
        ("dev/shm", BuiltinFsEntry::Directory),
        ("etc/passwd", file(format!("sim:x:{USER}:{USER}::/{HOME}:/bin/sh\n{OTHER_USERS}"))),
        ("etc/group", file(format!("sim:x:{USER}:\nroot:x:0:\nnogroup:x:65534:\n"))),
        ("etc/hosts", file(options.hosts_file())),
        ("etc/nsswitch.conf", file("passwd: files\ngroup: files\nhosts: files\n".into())),
    ];
    let own =
        options.files.iter().map(|(path, text)| (path.trim_start_matches('/'), file(text.clone())));
    directories
        .into_iter()
        .chain(DEVICES)
        .chain(builtins)
        .chain(own)
        .try_for_each(|(path, builtin)| fs.install(path, builtin))
}
