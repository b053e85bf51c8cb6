//! A running program with its machine, and its interface to the simulation.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use nix::errno::Errno;
use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::Rng as _;
use sim_core::Time;
use sim_core::files::Call;
use sim_os::{Descriptors, FileSystem, Ino, Machine, Settings};

use crate::address_space::AddressSpace;
use crate::calls::signals::ProcessSignals;
use crate::calls::time::Clock;
use crate::calls::timers::Timers;
use crate::end::{Abort, End, Reply};
use crate::executable::Executable;
use crate::image::{self, HostImage};
use crate::scheduler::Scheduler;
use crate::thread::{Thread, Tid};
use crate::tracee::Tracee;

/// The id of the guest's process, and of its user and group.
pub(crate) const PID: Tid = 100;
pub(crate) const USER: u32 = 1_000;

/// How a guest is started.
#[derive(Clone, Default, Debug)]
pub struct Options {
    /// The arguments after the program's name.
    pub arguments: Vec<String>,
    /// Further environment variables, each as `NAME=value`.
    pub environment: Vec<String>,
    /// Further files and directories of the host that it can read; see [`Executable::check_image`].
    pub image: Vec<String>,
    /// The name of its machine.
    pub hostname: String,
    /// Syncing a file does not make its name durable.
    pub strict_fsync: bool,
    /// Each system call is logged through `tracing`.
    pub trace_calls: bool,
}

/// A running program. Dropping it kills its process.
pub struct Guest {
    pub(crate) machine: Machine,
    pub(crate) image: Arc<HostImage>,
    pub(crate) options: Options,
    pub(crate) clock: Clock,
    pub(crate) scheduler: Scheduler,
    pub(crate) tracee: Tracee,
    pub(crate) process: Process,
    pub(crate) threads: BTreeMap<Tid, Thread>,
    /// The thread that runs, or ran last. It may have exited since.
    pub(crate) current: Tid,
    pub(crate) last_tid: Tid,
}

/// What the threads of a process share.
pub(crate) struct Process {
    pub(crate) descriptors: Descriptors,
    pub(crate) directory: Ino,
    pub(crate) umask: u32,
    pub(crate) memory: AddressSpace,
    pub(crate) signals: ProcessSignals,
    pub(crate) timers: Timers,
    /// The resource limits that it has changed, each as its soft and its hard value.
    pub(crate) limits: BTreeMap<u32, [u64; 2]>,
    /// The thread whose extended registers are in the processor.
    pub(crate) loaded: Tid,
}

impl Guest {
    /// Loads a program on a machine with this disk. It has not run yet.
    pub fn start(
        executable: &Executable,
        options: Options,
        disk: &[Call],
        mut random: ChaCha8Rng,
    ) -> Result<Self, End> {
        let image = Arc::new(executable.image(&options.image).map_err(End::Unsupported)?);
        let settings = Settings {
            sync_covers_names: !options.strict_fsync,
            stores_directories: true,
            is_limited: true,
        };
        let scheduler = Scheduler::new(random.next_u64());
        let mut machine = Machine::new(FileSystem::new(image.clone(), settings), random);
        let process = Process {
            descriptors: Descriptors::standard(&mut machine),
            directory: Ino::ROOT,
            umask: 0o022,
            memory: AddressSpace::default(),
            signals: ProcessSignals::default(),
            timers: Timers::default(),
            limits: BTreeMap::new(),
            loaded: PID,
        };
        let tracee = Tracee::spawn()?;
        let thread = Thread::new(tracee.blank_registers(), String::new());
        let mut guest = Self {
            machine,
            image,
            options,
            clock: Clock::default(),
            scheduler,
            tracee,
            process,
            threads: BTreeMap::from([(PID, thread)]),
            current: PID,
            last_tid: PID,
        };
        guest.boot(executable, disk).map_err(|abort| match abort {
            Abort::End(end) => end,
            Abort::Errno(errno) => End::Unsupported(format!(
                "it cannot be started ({}); check that its interpreter or dynamic loader is \
                 installed, and add that to `config.image` if it is outside /usr",
                Errno::from_raw(errno).desc()
            )),
            Abort::Unsupported(option) => {
                End::Unsupported(format!("it cannot be started {option}"))
            }
            other => unreachable!("starting a program cannot end with {other:?}"),
        })?;
        Ok(guest)
    }

    fn boot(&mut self, executable: &Executable, disk: &[Call]) -> Reply<()> {
        let fs = self.machine.fs();
        image::install_builtins(fs, &self.options.hostname)?;
        fs.mount(disk)?;
        self.process.directory = fs.resolve(Ino::ROOT, image::HOME, true)?;
        fs.retain(self.process.directory);
        let arguments = [executable.command(), &self.options.arguments].concat();
        let environment = executable.environment(&self.options.environment);
        self.execute(&arguments[0].clone(), arguments, &environment)
    }

    /// The guest's machine, which receives its input and records its effects.
    pub const fn machine(&mut self) -> &mut Machine {
        &mut self.machine
    }

    /// Sets the node's clocks at the start of a step.
    pub fn set_clocks(&mut self, monotonic: Time, wall: Time) {
        self.machine.set_clocks(monotonic, wall);
        self.clock.set(monotonic, wall);
        self.scheduler.begin_step(monotonic.as_nanos());
    }

    pub(crate) fn thread(&self) -> &Thread {
        &self.threads[&self.current]
    }

    pub(crate) fn thread_mut(&mut self) -> &mut Thread {
        self.threads.get_mut(&self.current).expect("the current thread exists during its call")
    }
}

impl fmt::Debug for Guest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Guest").field("threads", &self.threads.len()).finish_non_exhaustive()
    }
}
