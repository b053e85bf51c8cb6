//! The links of `/proc/PID/fd`, which lead to open files even if those have no name; see symlink(7) on "magic links".

use sim_os::{BuiltinFsEntry, DescriptorTable, FileHandle, InodeId};

use crate::guest::Guest;
use crate::termination::{SyscallResult, fail};

/// Linux's `MAXSYMLINKS`.
const MAX_LINKS: usize = 40;

/// A path that the file system can resolve by itself.
pub(crate) struct PreparedPath {
    pub(crate) base: InodeId,
    pub(crate) path: String,
    /// The open file that the path leads to, if it ends in a descriptor's link that is to be followed.
    pub(crate) open_file: Option<FileHandle>,
}

impl Guest {
    /// Installs the links that lead into `/proc`. As in a container, the output of process 1 is the machine's log.
    pub(crate) fn with_descriptor_links(mut self) -> Self {
        self.process.descriptors = DescriptorTable::of_server(&mut self.machine, self.init);
        for (path, target) in [
            ("proc/self", "1"),
            ("dev/fd", "/proc/self/fd"),
            ("dev/stdin", "/proc/self/fd/0"),
            ("dev/stdout", "/proc/self/fd/1"),
            ("dev/stderr", "/proc/self/fd/2"),
        ] {
            // This only fails if the scenario has put a file in the place of the directory.
            let _ = self.machine.fs().install(path, BuiltinFsEntry::Symlink(target.into()));
        }
        self
    }

    /// Generates the entries of `/proc` that a path reaches in any way, and follows the links that lead out of it.
    /// `follows` applies to the last component.
    pub(crate) fn prepare_path(
        &mut self,
        mut base: InodeId,
        mut path: String,
        follows: bool,
    ) -> SyscallResult<PreparedPath> {
        if path.is_empty() {
            self.prepare_lookup(&path)?;
            return Ok(PreparedPath { base, path, open_file: None });
        }
        let proc = self.machine.fs().resolve(InodeId::ROOT, "proc", false)?;
        for _ in 0..MAX_LINKS {
            let inside = self.machine.fs().path_through(base, &path, follows, proc);
            self.prepare_lookup(inside.as_ref().unwrap_or(&path))?;
            match inside.as_ref().and_then(|it| self.first_link(it)) {
                Some((LinkTarget::Open(file), "")) if follows => {
                    return Ok(PreparedPath { base, path, open_file: Some(file) });
                }
                Some((_, "")) | None => return Ok(PreparedPath { base, path, open_file: None }),
                Some((target, rest)) => {
                    base = match target {
                        LinkTarget::Open(file) => {
                            self.machine.ino(file).map_or(fail(libc::ENOTDIR), Ok)?
                        }
                        LinkTarget::Directory(directory) => directory,
                    };
                    path = format!(".{rest}");
                }
            }
        }
        fail(libc::ELOOP)
    }

    /// If a path in `/proc` starts with a link of a process, returns its target and the rest of the path.
    fn first_link<'a>(&self, path: &'a str) -> Option<(LinkTarget, &'a str)> {
        let mut rest = path.strip_prefix("/proc")?;
        let process = match take_name(&mut rest) {
            "self" => &self.process,
            pid => self.find_process(pid.parse().ok()?)?,
        };
        let target = match take_name(&mut rest) {
            "fd" => {
                LinkTarget::Open(process.descriptors.get(take_name(&mut rest).parse().ok()?).ok()?)
            }
            "cwd" => LinkTarget::Directory(process.directory),
            "root" => LinkTarget::Directory(InodeId::ROOT),
            _ => return None,
        };
        Some((target, rest))
    }
}

enum LinkTarget {
    Open(FileHandle),
    Directory(InodeId),
}

/// Removes and returns the first component of a path other than `.`.
fn take_name<'a>(path: &mut &'a str) -> &'a str {
    let mut name = ".";
    while name == "." {
        let rest = path.trim_start_matches('/');
        (name, *path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    }
    name
}
