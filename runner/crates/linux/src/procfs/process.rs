//! The files of `/proc/PID`.

use sim_os::{BuiltinFsEntry, Device, FileHandle, FileKind, ResourceLimit};

use super::machine::{mount_info, mounts};
use super::{Entries, file, inode_number};
use crate::abi::PAGE;
use crate::address_space::STACK;
use crate::calls::credentials::Credentials;
use crate::cpu::PROCESSORS;
use crate::guest::Guest;
use crate::process::Process;
use crate::thread::Tid;

/// The resident memory that each process reports. The real amount depends on the host.
const RESIDENT: u64 = 32 << 20;

impl Guest {
    /// Returns the files of a process. Of its large directories, only the part at the path `only` is included.
    pub(super) fn process_files(&mut self, pid: Tid, only: &[&str]) -> Entries {
        let Some(process) = self.find_process(pid) else { return self.zombie_files(pid) };
        let wants = |name| only.first().is_none_or(|only| *only == name);
        let only_descriptor = only.get(1).and_then(|it| it.parse::<u32>().ok());
        let threads: Vec<Tid> =
            self.threads.iter().filter(|it| it.1.pid == pid).map(|it| *it.0).collect();
        let terminated =
            |texts: &[String]| texts.iter().map(|it| format!("{it}\0")).collect::<String>();
        let mut entries = vec![
            ("exe".into(), BuiltinFsEntry::Symlink(process.executable.clone())),
            ("root".into(), BuiltinFsEntry::Symlink("/".into())),
            file("cmdline", terminated(&process.arguments)),
            file("cgroup", "0::/\n"),
            file("coredump_filter", "00000033\n"),
            file("oom_score_adj", "0\n"),
            file("limits", limits(process)),
            file("mountinfo", mount_info()),
            file("mounts", mounts()),
            // The C library reads this file to find the bounds of the main thread's stack.
            file(
                "maps",
                format!("{:x}-{:x} rw-p 00000000 00:00 0 [stack]\n", STACK.start, STACK.end),
            ),
        ];
        entries.push(("net".into(), BuiltinFsEntry::Symlink("../net".into())));
        // Sanitizers read their options from this file.
        entries.push(file("environ", terminated(&process.environment)));
        let counters = [
            "rchar",
            "wchar",
            "syscr",
            "syscw",
            "read_bytes",
            "write_bytes",
            "cancelled_write_bytes",
        ];
        entries.push(file("io", counters.map(|it| format!("{it}: 0\n")).concat()));
        entries.extend(self.thread_files(process, pid, threads.len()));
        for tid in threads.iter().filter(|_| wants("task")) {
            entries.extend(
                self.thread_files(process, *tid, threads.len())
                    .map(|(name, entry)| (format!("task/{tid}/{name}"), entry)),
            );
        }
        let (table, directory) = (&process.descriptors, process.directory);
        let open: Vec<_> = table
            .open()
            .filter(|it| wants("fd") && only_descriptor.is_none_or(|only| only == *it))
            .filter_map(|it| Some((it, table.get(it).ok()?)))
            .collect();
        for (descriptor, handle) in open {
            entries.push((
                format!("fd/{descriptor}"),
                BuiltinFsEntry::Symlink(self.name_of_file(handle)),
            ));
        }
        entries.extend(
            self.machine
                .fs()
                .path_of(directory)
                .map(|it| ("cwd".into(), BuiltinFsEntry::Symlink(it))),
        );
        entries.into_iter().map(|(name, entry)| (format!("proc/{pid}/{name}"), entry)).collect()
    }

    fn name_of_file(&mut self, handle: FileHandle) -> String {
        let number = inode_number(&self.machine, handle);
        match (self.machine.named_inode(handle), self.machine.metadata(handle).kind) {
            (Some(ino), _) => {
                self.machine.fs().path_of(ino).unwrap_or_else(|| format!("/#{number} (deleted)"))
            }
            _ if self.machine.device(handle) == Some(Device::Null) => "/dev/null".into(),
            (_, FileKind::Pipe) => format!("pipe:[{number}]"),
            (_, FileKind::Socket) => format!("socket:[{number}]"),
            _ => format!("anon_inode:[{number}]"),
        }
    }

    fn thread_files(
        &self,
        process: &Process,
        tid: Tid,
        threads: usize,
    ) -> [(String, BuiltinFsEntry); 4] {
        let &Process { pid, parent, group, session, umask, ref credentials, .. } = process;
        let status = TaskStatus {
            tid,
            family: [pid, parent, group, session],
            name: self.threads.get(&tid).map_or("", |it| &it.name),
            state: if tid == self.current { ('R', "running") } else { ('S', "sleeping") },
            credentials,
            umask,
            threads,
            memory: [process.memory.borrow().size(), RESIDENT],
        };
        status.files()
    }

    fn zombie_files(&self, pid: Tid) -> Entries {
        let Some(zombie) = self.zombies.get(&pid) else {
            return Vec::new();
        };
        let status = TaskStatus {
            tid: pid,
            family: [pid, zombie.parent, zombie.group, zombie.session],
            name: &zombie.name,
            state: ('Z', "zombie"),
            credentials: &zombie.credentials,
            umask: 0,
            threads: 1,
            memory: [0, 0],
        };
        let entries = status.files().into_iter().chain([file("cmdline", "")]);
        entries.map(|(name, entry)| (format!("proc/{pid}/{name}"), entry)).collect()
    }
}

/// What `/proc` says about a thread or a zombie.
struct TaskStatus<'a> {
    tid: Tid,
    /// The IDs of its process, and of the parent, group and session of that.
    family: [Tid; 4],
    name: &'a str,
    state: (char, &'static str),
    credentials: &'a Credentials,
    umask: u32,
    threads: usize,
    /// The virtual and the resident size in bytes.
    memory: [u64; 2],
}

impl TaskStatus<'_> {
    fn files(&self) -> [(String, BuiltinFsEntry); 4] {
        let Self { tid, state: (state, meaning), credentials, umask, threads, .. } = self;
        let ([pid, parent, group, session], [size, resident]) = (self.family, self.memory);
        let (name, pages) = (String::from_iter(self.name.chars().take(15)), resident / PAGE);
        let zeros = |count| " 0".repeat(count);
        let stat = format!(
            "{tid} ({name}) {state} {parent} {group} {session} 0 -1{} 20 0 {threads} 0 0 {size} \
             {pages} {} 0 0 {}{}\n",
            zeros(9),
            u64::MAX,
            STACK.end - PAGE,
            zeros(24)
        );
        let [users, groups] = [credentials.users, credentials.groups]
            .map(|it| format!("\t{}\t{1}\t{2}\t{1}", it.real, it.effective, it.saved));
        let status = format!(
            "Name:\t{name}\nUmask:\t{umask:04o}\nState:\t{state} ({meaning})\nTgid:\t{pid}\n\
             Pid:\t{tid}\nPPid:\t{parent}\nTracerPid:\t0\nUid:{users}\nGid:{groups}\n\
             VmPeak:\t{0} kB\nVmSize:\t{0} kB\nVmHWM:\t{1} kB\nVmRSS:\t{1} kB\nVmSwap:\t0 kB\n\
             Threads:\t{threads}\nCpus_allowed_list:\t0-{2}\n",
            size >> 10,
            resident >> 10,
            PROCESSORS - 1
        );
        [
            file("comm", name + "\n"),
            file("stat", stat),
            file("statm", format!("{} {pages} 0 0 0 0 0\n", size / PAGE)),
            file("status", status),
        ]
    }
}

fn limits(process: &Process) -> String {
    let row =
        |[name, soft, hard, unit]: [&str; 4]| format!("{name:25} {soft:20} {hard:20} {unit:10}\n");
    let files = process.limits.get(&(libc::RLIMIT_NOFILE as _)).copied();
    let [soft, hard] =
        files.unwrap_or([ResourceLimit::Descriptors.maximum(); 2]).map(|it| it.to_string());
    [
        ["Limit", "Soft Limit", "Hard Limit", "Units"],
        ["Max processes", "unlimited", "unlimited", "processes"],
        ["Max open files", &soft, &hard, "files"],
        ["Max address space", "unlimited", "unlimited", "bytes"],
    ]
    .map(row)
    .concat()
}
