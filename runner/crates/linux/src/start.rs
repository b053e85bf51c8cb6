//! Makes the start of a program the same in many runs, so that its tracee can skip it.
//!
//! A start lasts until the first call that does more than load code. This file decides what the program sees until then,
//! from the scenario and the seed alone. It never learns whether the tracee has a recording of the start.
//!
//! Only some programs may share a start that runs their own code among seeds. A machine's main program shares it among the
//! runs of one seed. All others share the work of their dynamic loader, which is much of the cost of a command such as `curl`.

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{Rng as _, SeedableRng as _};
use sim_core::internal::hash::content;
use sim_os::START_DATE;
use syscalls::Sysno;

use crate::abi::{MILLISECOND, SECOND, int};
use crate::guest::{Command, FIRST_PID, Guest, JobId};
use crate::termination::{SyscallResult, Termination};

/// How many starts of a node's client are repeatable in one run. Few runs have more.
const CLIENT_STARTS: u32 = 8;

/// One node in this many starts with fresh entropy, so that a long sweep keeps trying new orders of Python's sets.
const FRESH_ODDS: u64 = 8;

/// The sizes of the seeds of Python's hash function and of its module `random`.
const HASH_SEED_BYTES: u64 = 24;
const RANDOM_SEED_BYTES: u64 = 2_496;

/// A start that many runs have in common. A run must use each value at most once for each host name, because the two
/// select the start's entropy.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum StartKind {
    /// The first start of a node's program. It is under test, so its clocks are true, and it only repeats its hash seed.
    FirstOfNode,
    /// A start of a server's client. If its source allows that, it behaves as if it had been loaded before the run.
    Client {
        /// How often the client has been started on this node before.
        earlier_starts: u32,
    },
}

/// The request of `arch_prctl` that sets the thread pointer.
const ARCH_SET_FS: u64 = 0x1002;

/// A start that is in progress.
pub(crate) enum RepeatableStart {
    Program(Box<ProgramStart>),
    /// The start of a machine's main program, which sees its true clocks and entropy. It is only the same in runs that
    /// have the same seed and have not yet diverged, such as the rows of a table.
    OfSeed,
    /// The dynamic loader is mapping libraries. The code of the program and its libraries needs a thread pointer, so none
    /// of it runs before the loader sets one. Until then, the clocks stand still, and the stack lacks the random bytes
    /// and the arguments.
    Libraries {
        /// Where `withheld` belongs.
        address: u64,
        withheld: Vec<u8>,
    },
}

/// A start that includes the program's own code; see [`StartKind`].
pub(crate) struct ProgramStart {
    entropy: ChaCha8Rng,
    /// A request for more entropy than this ends the start.
    longest_seed: u64,
    /// The date at which a client believes that it was started.
    date: Option<u64>,
}

impl Guest {
    /// Like [`spawn`](Self::spawn), but lets a suitable program start as in other runs, which is much cheaper.
    pub fn spawn_repeatably(
        &mut self,
        command: &Command,
        kind: StartKind,
    ) -> Result<JobId, Termination> {
        let (pid, number, longest_seed, date) = match kind {
            StartKind::FirstOfNode
                if command.executable.is_python && !self.boot_id.is_multiple_of(FRESH_ODDS) =>
            {
                (self.next_tid(), None, HASH_SEED_BYTES, None)
            }
            StartKind::Client { earlier_starts: number @ ..CLIENT_STARTS }
                if command.executable.allows_prestart =>
            {
                // The next free ID depends on what the server has done. The date differs for each start of a run.
                let delay = u64::from(number) * SECOND + u64::from(self.options.node) * MILLISECOND;
                let pid = FIRST_PID - CLIENT_STARTS + number;
                (pid, Some(number), RANDOM_SEED_BYTES, Some(START_DATE + delay))
            }
            _ => return self.spawn(command),
        };
        let entry = content(&(self.options.hostname(), number));
        let entropy = ChaCha8Rng::seed_from_u64(entry);
        self.create_job(pid, command)?;
        self.process.start =
            Some(RepeatableStart::Program(ProgramStart { entropy, longest_seed, date }.into()));
        self.tracee.begin_start(self.key_of_start(entry, command));
        self.load_job(command)
    }

    /// Like [`load_job`](Self::load_job), for the machine's main program.
    pub(crate) fn load_main(&mut self, command: &Command) -> Result<JobId, Termination> {
        self.process.start = Some(RepeatableStart::OfSeed);
        let entry = content(&(self.boot_id, self.process.pid, self.clock.now));
        self.tracee.begin_start_if_repeated(self.key_of_start(entry, command));
        self.load_job(command)
    }

    fn key_of_start(&self, entry: u64, command: &Command) -> u64 {
        let Command { executable, arguments, environment, .. } = command;
        content(&(
            entry,
            executable.command(),
            arguments,
            environment,
            self.options.is_line_buffered,
        ))
    }

    /// Lets the tracee record or skip the work of the dynamic loader, and returns `true`, unless a longer start is in progress.
    pub(crate) fn begin_loading_libraries(
        &self,
        [arguments, environment, path]: [&[String]; 3],
    ) -> bool {
        if self.process.start.is_some() {
            return false;
        }
        let lengths: Vec<usize> = arguments.iter().map(String::len).collect();
        self.tracee.begin_start(content(&(self.options.hostname(), path, lengths, environment)));
        true
    }

    /// Returns random bytes for the current process.
    pub(crate) fn entropy(&mut self, length: usize) -> SyscallResult<Vec<u8>> {
        let Some(RepeatableStart::Program(start)) = &mut self.process.start else {
            return Ok(self.machine.random_bytes(length)?);
        };
        let mut bytes = vec![0; length];
        start.entropy.fill_bytes(&mut bytes);
        Ok(bytes)
    }

    /// Runs a step of the current process with the clocks that it is meant to see.
    pub(crate) fn with_own_clocks<T>(&mut self, step: impl FnOnce(&mut Self) -> T) -> T {
        match &self.process.start {
            // Unlike the time since the start, the processor time does not depend on other processes. It is never more
            // than the uptime, so the monotonic clock jumps forwards when the start ends.
            Some(RepeatableStart::Program(start)) => {
                if let Some(date) = start.date {
                    self.clock.set_back(date, self.process.cpu_time);
                }
            }
            // glibc's loader reads the time stamp counter, but only for the statistics of `LD_DEBUG`.
            Some(RepeatableStart::Libraries { .. }) => self.clock.set_back(START_DATE, 0),
            Some(RepeatableStart::OfSeed) | None => {}
        }
        let result = step(self);
        self.clock.catch_up();
        result
    }

    /// Ends the start of the current process, unless this call is one with which programs load their code.
    pub(crate) fn end_start_before(
        &mut self,
        call: Sysno,
        arguments: [u64; 6],
    ) -> SyscallResult<()> {
        let Some(start) = self.process.start.take_if(|start| !start.includes(call, arguments))
        else {
            return Ok(());
        };
        self.clock.catch_up();
        self.tracee.complete_start()?;
        match start {
            RepeatableStart::Program(_) | RepeatableStart::OfSeed => Ok(()),
            RepeatableStart::Libraries { address, withheld } => {
                self.tracee.write(address, &withheld)
            }
        }
    }
}

impl RepeatableStart {
    #[rustfmt::skip]
    fn includes(&self, call: Sysno, arguments: [u64; 6]) -> bool {
        match (self, call) {
            // Runtimes seed themselves without blocking. `os.urandom` and `uuid4` block, and so get fresh entropy.
            (Self::Program(start), Sysno::getrandom) => {
                arguments[2] as u32 == libc::GRND_NONBLOCK && arguments[1] <= start.longest_seed
            }
            (Self::OfSeed, Sysno::getrandom) => true,
            (Self::Program(_) | Self::OfSeed, _) => loads_code(call, arguments),
            (Self::Libraries { .. }, Sysno::arch_prctl) => arguments[0] != ARCH_SET_FS,
            (Self::Libraries { .. }, _) => matches!(
                call,
                Sysno::brk | Sysno::mmap | Sysno::munmap | Sysno::mprotect
                    | Sysno::open | Sysno::openat | Sysno::close | Sysno::read | Sysno::pread64
                    | Sysno::stat | Sysno::fstat | Sysno::newfstatat
                    | Sysno::access | Sysno::readlink | Sysno::readlinkat | Sysno::getcwd | Sysno::uname
            ),
        }
    }
}

/// Whether programs make this call while they load their modules.
///
/// No call in this list sets a timeout, which would be measured with a clock that was set back.
#[rustfmt::skip]
fn loads_code(call: Sysno, [first, second, ..]: [u64; 6]) -> bool {
    match call {
        Sysno::read => int(first) != libc::STDIN_FILENO,
        Sysno::futex => int(second) == libc::FUTEX_WAKE | libc::FUTEX_PRIVATE_FLAG,
        Sysno::execve | Sysno::brk | Sysno::mmap | Sysno::munmap | Sysno::mremap | Sysno::mprotect
        | Sysno::open | Sysno::openat | Sysno::close | Sysno::pread64 | Sysno::lseek | Sysno::getdents64
        | Sysno::stat | Sysno::lstat | Sysno::fstat | Sysno::newfstatat | Sysno::statx
        | Sysno::access | Sysno::readlink | Sysno::getcwd | Sysno::ioctl | Sysno::fcntl | Sysno::dup
        | Sysno::arch_prctl | Sysno::set_tid_address | Sysno::set_robust_list | Sysno::rseq
        | Sysno::rt_sigaction | Sysno::rt_sigprocmask | Sysno::sigaltstack
        | Sysno::getpid | Sysno::gettid | Sysno::getuid | Sysno::geteuid | Sysno::getgid | Sysno::getegid
        | Sysno::prlimit64 | Sysno::uname | Sysno::sysinfo | Sysno::sched_getaffinity
        | Sysno::clock_gettime | Sysno::clock_getres | Sysno::gettimeofday | Sysno::time
        // Python tries to create `__pycache__`, and libraries test whether `epoll` and IPv6 work.
        | Sysno::mkdir | Sysno::epoll_create1 | Sysno::socket => true,
        _ => false,
    }
}
