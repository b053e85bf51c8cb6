//! A simulated Linux machine, and the interface through which the simulation runs programs on it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::net::{IpAddr, Ipv4Addr, SocketAddrV4};
use std::rc::Rc;
use std::sync::Arc;

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::Rng as _;
use sim_core::files::FileOperation;
use sim_core::{NodeId, Time};
use sim_os::net::{NetworkStack, Packet};
use sim_os::{
    DescriptorTable, Disk, FileHandle, FileSystem, FileSystemSettings, InodeId, Machine, Owner,
};
use sim_probe::Probe;

use crate::calls::event_files::SignalOrTimerFd;
use crate::calls::io_signals::IoSignal;
use crate::calls::semaphores::Semaphores;
use crate::calls::time::GuestClock;
use crate::children::{ChildWait, Leftover};
use crate::container;
use crate::debug::DebugInfoCache;
use crate::executable::Executable;
use crate::image::{self, HostFileSystemView};
use crate::notices::Notices;
use crate::pauses::Pauses;
use crate::process::{INIT, Process, Zombie};
use crate::scheduler::{EndlessSteps, Scheduler, ThreadTable};
use crate::sdk::{self, RecordAssembler};
use crate::shared_memory::SharedMemory;
use crate::sockets::SocketTable;
use crate::termination::{SyscallError, Termination};
use crate::thread::{Thread, Tid};
use crate::tracee::Tracee;

/// The process ID of the first program that is started.
pub(crate) const FIRST_PID: Tid = 100;

/// The user ID and group ID under which guest programs run, except in a container.
pub(crate) const USER: u32 = 1_000;
pub(crate) const USUAL_OWNER: Owner = Owner { user: USER, group: USER };

/// The configuration of a simulated Linux machine.
#[derive(Clone, Default, Debug)]
pub struct GuestOptions {
    /// The host names of all nodes, in order.
    pub hosts: Vec<String>,
    /// The addresses of all nodes, or nothing if they have their usual ones.
    pub addresses: Vec<Ipv4Addr>,
    /// The indices of the hosts that are left out of `/etc/hosts`, because only the name server knows whether they exist.
    pub unlisted_hosts: BTreeSet<u32>,
    /// Further entries of `/etc/hosts`.
    pub aliases: Vec<(String, Ipv4Addr)>,
    /// The machine's name for itself, if other machines know it by another.
    pub own_name: Option<String>,
    /// The records of a container's name server, besides the entries of `/etc/hosts`.
    pub further_names: Vec<(String, Ipv4Addr)>,
    /// The TCP ports of `localhost` that lead to other machines.
    pub forwarded_ports: BTreeMap<u16, SocketAddrV4>,
    /// Whether [`Guest::spawn_main`] starts process 1.
    pub is_main_init: bool,
    /// This machine's index in `hosts`.
    pub node: u32,
    /// Where threads can be paused between system calls.
    pub pauses: sim_os::PauseMode,
    /// Additional read-only files, by absolute path.
    pub files: BTreeMap<String, String>,
    /// If set, the machine has `libvoidstar.so`. Each JSON record that a program passes to it, or writes to a device of
    /// this [channel](sim_os::Device::Channel), becomes one effect of the channel.
    pub sdk_channel: Option<u8>,
    /// What `sdk_channel` becomes as soon as a program looks for the library or for a path in [`SDK_VARIABLES`](crate::SDK_VARIABLES).
    pub sdk_channel_on_demand: Option<u8>,
    /// Whether the machine runs a server. If so, it gets a larger disk and lower-resolution timers.
    pub is_server: bool,
    /// What the disk keeps through a power cut.
    pub disk_model: sim_os::CrashModel,
    /// Whether to log each system call through `tracing`.
    pub trace_calls: bool,
    /// Whether runtimes are made to flush each line of a program's output, as they do for a terminal.
    pub is_line_buffered: bool,
}

impl GuestOptions {
    /// Returns the address of the node with this index.
    #[must_use]
    pub fn address_of(&self, node: u32) -> Ipv4Addr {
        match (self.addresses.get(node as usize), sim_os::net::address(NodeId(node))) {
            (Some(&address), _) | (None, IpAddr::V4(address)) => address,
            (None, IpAddr::V6(_)) => unreachable!("nodes only have IPv4 addresses"),
        }
    }

    /// Returns the contents of `/etc/hosts`.
    pub(crate) fn hosts_file(&self) -> String {
        let own = self.own_name.iter().map(|name| (name.clone(), self.address_of(self.node)));
        let lines: String =
            own.chain(self.names()).map(|(name, address)| format!("{address} {name}\n")).collect();
        format!("127.0.0.1 localhost\n{lines}")
    }

    fn names(&self) -> impl Iterator<Item = (String, Ipv4Addr)> {
        let hosts = (0..).zip(&self.hosts).filter(|(node, _)| !self.unlisted_hosts.contains(node));
        let hosts = hosts.map(|(node, name)| (name.clone(), self.address_of(node)));
        hosts.chain(self.aliases.iter().cloned())
    }

    /// Returns the machine's name for itself.
    #[must_use]
    pub fn hostname(&self) -> &str {
        let name = self.own_name.as_ref().or_else(|| self.hosts.get(self.node as usize));
        name.map_or("localhost", String::as_str)
    }
}

/// A program with its arguments and environment.
#[derive(Clone, Debug)]
pub struct Command {
    /// The executable or script to run.
    pub executable: Executable,
    /// The arguments after the program's name.
    pub arguments: Vec<String>,
    /// Additional environment variables, in the form `NAME=value`.
    pub environment: Vec<String>,
    /// Whether standard input is empty and all output goes to the server log; see [`DescriptorTable::of_server`].
    pub is_server: bool,
}

/// Identifies a job, which consists of a program started by the simulation and all of its descendant processes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct JobId(pub(crate) Tid);

/// Reports that a job's main process has exited. The job's other processes have been killed, as under systemd.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JobExit {
    /// The job that ended.
    pub job: JobId,
    /// How the job's main process ended: its exit code, or the signal that killed it.
    pub status: Termination,
    /// The same, or [`Termination::Unsupported`] if a declined call may have caused it.
    pub end: Termination,
    /// Another process of the job that was still running or, after [`Guest::await_children`], has failed.
    pub leftover: Option<Leftover>,
}

/// A simulated Linux machine and the processes running on it. Dropping it kills the processes.
pub struct Guest {
    pub(crate) machine: Machine,
    pub(crate) image: Arc<HostFileSystemView>,
    pub(crate) options: GuestOptions,
    pub(crate) boot_id: u64,
    pub(crate) clock: GuestClock,
    pub(crate) scheduler: Scheduler,
    pub(crate) pauses: Pauses,
    pub(crate) endless_steps: EndlessSteps,
    /// The thread that has done the first part of a write. No other runs until it has done the rest.
    pub(crate) divided_write: Option<Tid>,
    pub(crate) sockets: SocketTable,
    pub(crate) shared_memory: SharedMemory,
    pub(crate) semaphores: Semaphores,
    pub(crate) event_files: BTreeMap<FileHandle, SignalOrTimerFd>,
    pub(crate) io_signals: BTreeMap<FileHandle, IoSignal>,
    pub(crate) notices: Notices,
    pub(crate) sdk_records: RecordAssembler,
    /// The unfinished records of the other files in the SDKs' directory.
    pub(crate) other_sdk_records: BTreeMap<InodeId, RecordAssembler>,
    pub(crate) probe: Option<Probe>,
    /// This stays empty unless the probe asks where a thread is.
    pub(crate) debug_info: DebugInfoCache,
    /// See [`Self::take_stack`].
    pub(crate) last_stack: String,
    /// The stacks of the first cycle of locks that a process has left behind; see [`Self::find_lock_cycle`].
    pub(crate) past_lock_cycle: Option<String>,
    /// The current process, to which system calls apply; see [`Self::switch_to`].
    pub(crate) process: Process,
    pub(crate) tracee: Rc<Tracee>,
    pub(crate) other_processes: BTreeMap<Tid, Process>,
    pub(crate) zombies: BTreeMap<Tid, Zombie>,
    /// The threads of all processes.
    pub(crate) threads: ThreadTable,
    /// The thread that is running or that ran most recently. It may already have exited.
    pub(crate) current: Tid,
    pub(crate) last_tid: Tid,
    /// The ID of the [init process](INIT).
    pub(crate) init: Tid,
    /// The main program, if it is a child of that process.
    pub(crate) main_job: Option<JobId>,
    pub(crate) listening_jobs: BTreeSet<JobId>,
    pub(crate) child_waits: BTreeMap<JobId, ChildWait>,
    /// The file of [`Self::watch_file`], until a program reads it.
    pub(crate) unread_file: Option<InodeId>,
}

impl Guest {
    /// Boots a machine with the given disk contents. Use [`spawn`](Self::spawn) to start a program on it.
    pub fn boot(
        image: HostFileSystemView,
        options: GuestOptions,
        disk: &[FileOperation],
        random: ChaCha8Rng,
    ) -> Result<Self, Termination> {
        Self::on_disk(image, options, &Disk::with_files(None, disk.into()), random)
    }

    /// Like [`boot`](Self::boot), with a disk that outlives the guest.
    pub fn on_disk(
        image: HostFileSystemView,
        options: GuestOptions,
        disk: &Disk,
        mut random: ChaCha8Rng,
    ) -> Result<Self, Termination> {
        let image = Arc::new(image);
        let settings = FileSystemSettings {
            model: options.disk_model,
            stores_directories: true,
            is_limited: true,
        };
        let mut fs = FileSystem::new(image.clone(), settings);
        let home = match &image.container {
            Some(root) => container::mount(&mut fs, root, &options, disk),
            None => mount(&mut fs, &options, disk),
        };
        let home = home.map_err(|error| {
            SyscallError::from(error)
                .into_termination(|error| format!("its files cannot be set up ({error})"))
        })?;
        let salt = random.next_u64();
        let hosts: Vec<&str> = options.hosts.iter().map(String::as_str).collect();
        let mut network =
            NetworkStack::new(NodeId(options.node), hosts.len().max(1) as u32, &hosts, salt)
                .with_failure_throttle();
        if image.container.is_some() {
            let further = options.further_names.iter().cloned();
            network = network.with_name_server(options.names().chain(further).collect());
        }
        let mut machine = Machine::new(fs, random);
        if options.is_line_buffered {
            machine.separate_server_streams();
        }
        machine.enable_wait_queues();
        let tracee = Rc::new(Tracee::spawn());
        let init = if options.is_main_init { 0 } else { INIT };
        Ok(Self {
            process: Process::init(init, &mut machine, tracee.clone(), home),
            tracee,
            machine,
            image,
            boot_id: salt,
            clock: GuestClock::default(),
            scheduler: Scheduler::new(salt, options.is_server),
            pauses: Pauses::new(options.pauses, salt),
            endless_steps: EndlessSteps::of_boot(salt),
            divided_write: None,
            sockets: SocketTable::new(
                network
                    .with_ordinary_loopback()
                    .with_fast_recovery()
                    .with_addresses(options.addresses.clone()),
                options.address_of(options.node),
            )
            .forwarding(options.forwarded_ports.clone()),
            options,
            shared_memory: SharedMemory::default(),
            semaphores: Semaphores::default(),
            event_files: BTreeMap::new(),
            io_signals: BTreeMap::new(),
            notices: Notices::default(),
            sdk_records: RecordAssembler::default(),
            other_sdk_records: BTreeMap::new(),
            probe: Probe::current(),
            debug_info: DebugInfoCache::default(),
            last_stack: String::new(),
            past_lock_cycle: None,
            other_processes: BTreeMap::new(),
            zombies: BTreeMap::new(),
            threads: ThreadTable::default(),
            current: init,
            init,
            main_job: None,
            listening_jobs: BTreeSet::new(),
            child_waits: BTreeMap::new(),
            unread_file: None,
            last_tid: FIRST_PID - 1,
        }
        .with_descriptor_links()
        .resume(disk))
    }

    /// Loads a program into a new process in its own session, without running it yet.
    pub fn spawn(&mut self, command: &Command) -> Result<JobId, Termination> {
        let pid = self.next_tid();
        self.create_job(pid, command)?;
        self.load_job(command)
    }

    /// Like [`spawn`](Self::spawn), for the machine's main program, of which only one may run at a time.
    pub fn spawn_main(&mut self, command: &Command) -> Result<JobId, Termination> {
        self.renew_process_ids();
        if !self.options.is_main_init {
            let pid = self.next_tid();
            self.create_job(pid, command)?;
            return self.load_main(command).inspect(|job| self.main_job = Some(*job));
        }
        self.create_job(INIT, command)?;
        self.process.signals.is_init = true;
        self.load_main(command)
    }

    /// Like [`spawn`](Self::spawn), but the input is empty, and all output goes to a [channel](sim_os::Device::Channel).
    pub fn spawn_logged(&mut self, command: &Command, channel: u8) -> Result<JobId, Termination> {
        let job = self.spawn(command)?;
        self.process.descriptors.close_all(&mut self.machine);
        self.process.descriptors = DescriptorTable::of_channel(&mut self.machine, job.0, channel);
        Ok(job)
    }

    /// Creates the first process of a job, with an empty tracee, and makes it the current process.
    pub(crate) fn create_job(&mut self, pid: Tid, command: &Command) -> Result<(), Termination> {
        self.forget_job(JobId(pid));
        self.switch_to(self.init);
        let streams =
            if command.is_server { DescriptorTable::of_server } else { DescriptorTable::standard };
        let child = self.process.vfork(&mut self.machine, pid);
        let descriptors = streams(&mut self.machine, pid);
        self.other_processes.insert(
            pid,
            Process { job: JobId(pid), group: pid, session: pid, descriptors, ..child },
        );
        self.threads.insert(pid, Thread::new(pid, self.tracee.blank_registers(), String::new()));
        self.current = pid;
        self.switch_to(pid);
        self.stop_borrowing_memory()
    }

    /// Loads the program of the job that has just been created.
    pub(crate) fn load_job(&mut self, command: &Command) -> Result<JobId, Termination> {
        let arguments = [command.executable.command(), &command.arguments].concat();
        let environment = command.executable.environment(&command.environment);
        if let Some(settings) = &command.executable.container {
            return self.load_in_container(settings, arguments, &environment);
        }
        self.join_container_from_host();
        self.execute(&arguments[0].clone(), arguments, &environment).map_err(|abort| {
            abort.into_termination(|error| {
                format!(
                    "it cannot be started ({error}); check that its interpreter or dynamic loader is \
                     installed, and add that to `config.image` if it is outside /usr"
                )
            })
        })?;
        Ok(self.process.job)
    }

    /// Freezes the processes of a job. The kernel still accepts their connections and data.
    pub fn pause(&mut self, job: JobId, until: Time) {
        let members: Vec<Tid> = self.members(job).map(|process| process.pid).collect();
        for thread in self.threads.select_mut(|_, thread| members.contains(&thread.pid)) {
            thread.paused_until = thread.paused_until.max(until.as_nanos());
        }
    }

    /// Returns the guest's simulated operating system, through which the caller supplies input and collects output.
    pub const fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    /// Watches for an attempt to read the file at `path`; see [`Self::is_watched_file_unread`].
    pub fn watch_file(&mut self, path: &str) {
        self.unread_file = self.machine.fs().resolve(InodeId::ROOT, path, true).ok();
    }

    /// Returns whether a file is being watched, and no program has tried to read it since.
    #[must_use]
    pub const fn is_watched_file_unread(&self) -> bool {
        self.unread_file.is_some()
    }

    /// Sets the node's clocks at the start of a step.
    pub fn set_clocks(&mut self, monotonic: Time, wall: Time) {
        self.machine.set_clocks(monotonic, wall);
        let earlier = self.clock.now;
        if self.clock.set(monotonic, wall) {
            self.follow_clock_step(earlier);
        }
        self.sockets.network.set_time(Time::from_nanos(self.clock.now));
        self.scheduler.begin_step(monotonic.as_nanos());
    }

    /// Handles a packet from another machine.
    pub fn on_packet(&mut self, from: NodeId, packet: Packet) {
        self.sockets.network.on_packet(from, packet);
    }

    /// Removes and returns the packets that are waiting to be sent to other machines.
    pub fn take_packets(&mut self) -> Vec<(NodeId, Packet)> {
        std::mem::take(&mut self.sockets.outgoing)
    }

    pub(crate) fn thread(&self) -> &Thread {
        &self.threads[&self.current]
    }

    pub(crate) fn thread_mut(&mut self) -> &mut Thread {
        self.threads.get_mut(&self.current).expect("the current thread exists during its call")
    }
}

/// Populates a new file system with its initial files, and returns the inode of the home directory.
fn mount(fs: &mut FileSystem, options: &GuestOptions, disk: &Disk) -> sim_os::Result<InodeId> {
    fs.use_stable_numbers();
    image::install_builtins(fs, options)?;
    sdk::install(fs, options)?;
    let home = fs.resolve(InodeId::ROOT, image::HOME, true)?;
    if options.is_server {
        fs.equip_for_server();
        fs.set_permissions(home, 0o700)?;
    }
    fs.mount_disk(disk)?;
    Ok(home)
}

impl fmt::Debug for Guest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Guest").field("threads", &self.threads.len()).finish_non_exhaustive()
    }
}
