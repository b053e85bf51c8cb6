//! The files of `/proc` and `/sys`; see proc(5) and sysfs(5).
//!
//! A file is generated when a program looks it up, or a directory that contains it. An open file keeps the
//! contents that it had then. Counters of what is not simulated, such as page faults, are 0.

pub(crate) mod links;
mod machine;
mod network;
mod process;

use sim_os::{BuiltinFsEntry, FileHandle, InodeId, Machine};

use crate::guest::Guest;
use crate::termination::SyscallResult;
use crate::thread::Tid;

/// Paths without a leading slash, each with its contents.
type Entries = Vec<(String, BuiltinFsEntry)>;

fn file(path: impl Into<String>, text: impl Into<String>) -> (String, BuiltinFsEntry) {
    (path.into(), BuiltinFsEntry::File(text.into().into_bytes()))
}

fn is_within(path: &str, directory: &str) -> bool {
    path.strip_prefix(directory).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// The device through which a program gets a pseudo-terminal; see pts(4).
pub(crate) const TERMINAL_MULTIPLEXER: &str = "/dev/ptmx";

/// Returns the inode number of an open file. That of a socket must fit into the 32 bits that sock_diag(7) has for it.
pub(crate) fn inode_number(machine: &Machine, handle: FileHandle) -> u64 {
    /// No file of the file system has a number as high as this.
    const FIRST_UNNAMED: u32 = 3 << 29;
    match machine.metadata(handle).number {
        number if number > u32::MAX.into() => (FIRST_UNNAMED | number as u32).into(),
        number => number,
    }
}

impl Guest {
    /// Brings the generated files at and below `path` up to date.
    pub(crate) fn prepare_lookup(&mut self, path: &str) -> SyscallResult<()> {
        self.note_sdk_lookup(path)?;
        // There are no pseudo-terminals, as in a `chroot` without `devpts`.
        if path == TERMINAL_MULTIPLEXER {
            self.thread_mut().call.missing_file = Some(path.into());
        }
        if !["/proc", "/sys", "/dev/fd"].iter().any(|root| is_within(path, root)) {
            return Ok(());
        }
        let own = self.process.pid.to_string();
        let names: Vec<&str> = path.split('/').filter(|name| !["", "."].contains(name)).collect();
        let names = match &names[..] {
            ["proc", "self", rest @ ..] | ["dev", rest @ ..] => [&["proc", &own], rest].concat(),
            _ => names,
        };
        // All processes are in the same network namespace, so their entries `net` are links.
        if let ["proc", pid, "net", rest @ ..] = &names[..]
            && pid.parse::<Tid>().is_ok()
        {
            self.prepare_lookup(&format!("/proc/net/{}", rest.join("/")))?;
        }
        let wanted = names.join("/");
        let pid = names.get(1).and_then(|name| name.parse::<Tid>().ok());
        let mut entries = match pid {
            Some(pid) => self.process_files(pid, &names[2..]),
            None => self.machine_files(),
        };
        if matches!(names[..], ["proc"] | ["proc", "net", ..]) {
            entries.extend(self.network_files());
        }
        if wanted == "proc" {
            self.remove_reaped_processes();
            let mut pids: Vec<Tid> =
                self.processes().map(|it| it.pid).filter(|pid| *pid > 0).collect();
            pids.extend(self.zombies.keys());
            pids.sort_unstable();
            entries.extend(pids.into_iter().flat_map(|pid| self.process_files(pid, &[])));
        }
        entries.retain(|(path, _)| is_within(path, &wanted) || is_within(&wanted, path));
        if entries.is_empty()
            && let Some(name) = self.missing_name(&names, pid)
        {
            self.thread_mut().call.missing_file = Some(name);
        }
        // Descriptors, threads and the process itself may have gone.
        match pid {
            // What the process had while it lived is gone, but its directory may be open.
            Some(pid) if self.zombies.contains_key(&pid) => {
                if let Some(name) = names.get(2) {
                    self.machine.fs().uninstall(&format!("proc/{pid}/{name}"));
                }
            }
            Some(pid) if self.find_process(pid).is_none() => {
                self.machine.fs().uninstall(&format!("proc/{pid}"))
            }
            // The directory itself must stay, because a program may have it open and look up names in it.
            Some(pid) if matches!(names[2..], [] | ["fd" | "task"]) => {
                let fs = self.machine.fs();
                for name in ["fd", "task"]
                    .into_iter()
                    .filter(|it| names.get(2).is_none_or(|name| name == it))
                {
                    let directory = format!("proc/{pid}/{name}");
                    let listing =
                        fs.resolve(InodeId::ROOT, &directory, false).and_then(|it| fs.list(it));
                    for entry in listing.iter().flatten().skip(2) {
                        fs.uninstall(&format!("{directory}/{}", entry.name));
                    }
                }
            }
            Some(_) if matches!(names[2..], ["fd" | "task", _]) => {
                self.machine.fs().uninstall(&wanted)
            }
            _ => {}
        }
        entries.push(("proc/self".into(), BuiltinFsEntry::Symlink(own.clone())));
        entries.push(("dev/fd".into(), BuiltinFsEntry::Symlink("/proc/self/fd".into())));
        for (path, entry) in entries {
            if !self.options.files.contains_key(&format!("/{path}")) {
                self.machine.fs().install(&path, entry)?;
            }
        }
        Ok(())
    }

    /// Removes the directories of the processes that have gone since they were last looked up.
    fn remove_reaped_processes(&mut self) {
        let fs = self.machine.fs();
        let listing = fs.resolve(InodeId::ROOT, "proc", false).and_then(|it| fs.list(it));
        for pid in listing.iter().flatten().filter_map(|it| it.name.parse::<Tid>().ok()) {
            if self.find_process(pid).is_none() && !self.zombies.contains_key(&pid) {
                self.machine.fs().uninstall(&format!("proc/{pid}"));
            }
        }
    }

    /// Returns the name under which to report a missing file, or `None` if a real machine could well lack it too.
    fn missing_name(&self, names: &[&str], pid: Option<Tid>) -> Option<String> {
        match (names, pid) {
            (["sys", ..] | [_, _, "fd", ..] | [_, _, "task", _], _) => None,
            (["proc", "net", name, ..], _) if network::OPTIONAL.contains(name) => None,
            // Only Ubuntu's kernels have this file.
            (["proc", "version_signature"], _) => None,
            // Only a security module fills this directory.
            ([_, _, "attr", ..], _) => None,
            (_, None) => Some(format!("/{}", names.join("/"))),
            (_, Some(pid)) => {
                let general =
                    names.iter().map(|name| if name.parse::<Tid>().is_ok() { "ID" } else { name });
                self.find_process(pid)
                    .map(|_| format!("/{}", general.collect::<Vec<_>>().join("/")))
            }
        }
    }
}
