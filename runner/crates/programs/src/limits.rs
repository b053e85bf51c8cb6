//! The limits on what one program may use. A program that exceeds one fails, with a message that names the limit.
//!
//! Every limit is a count, so a seed exceeds it at the same point on every machine. Only instructions and the stack are
//! counted differently by the two runtimes. Limits on activity apply to each second of simulated time, so a long scenario
//! needs no higher ones. The manual lists them in `docs/guides/programs.md`.

use std::fmt;

use sim_text::words::grouped;

const MIB: u64 = 1 << 20;

/// Something that a program may use only so much of.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Limit {
    // Between two waits.
    Instructions,
    Calls,
    Yields,

    // In each second of simulated time. `Usage` has a counter for each limit up to the last of these.
    Messages,
    MessageBytes,
    LogLines,
    LogBytes,
    ReadBytes,
    WrittenBytes,
    WakeUps,

    // At any time.
    Memory,
    Stack,
    DiskBytes,
    UnsyncedBytes,
    Files,
    Descriptors,
}

impl Limit {
    /// The most that is allowed.
    pub(crate) const fn most(self) -> u64 {
        match self {
            // Unit tests run unoptimised, and would take minutes to reach the real values.
            Self::Instructions if cfg!(test) => 1_000_000,
            Self::Calls if cfg!(test) => 1_000,
            Self::Yields if cfg!(test) => 100,

            Self::Instructions => 5_000_000_000,
            Self::Calls => 5_000_000,
            Self::Yields => 200_000,
            Self::Messages => 100_000,
            // Maelstrom's libraries log each message that they send or receive.
            Self::LogLines => 2 * Self::Messages.most(),
            Self::WakeUps => 200_000,
            Self::MessageBytes | Self::LogBytes | Self::WrittenBytes => 64 * MIB,
            Self::ReadBytes => 1_024 * MIB,
            Self::Memory => 256 * MIB,
            Self::Stack => 8 * MIB,
            Self::DiskBytes | Self::UnsyncedBytes => 64 * MIB,
            Self::Files | Self::Descriptors => 10_000,
        }
    }

    /// Fails if this amount is more than is allowed.
    pub(crate) const fn check(self, amount: u64) -> Result<(), Self> {
        if amount <= self.most() { Ok(()) } else { Err(self) }
    }
}

/// What a program that exceeds the limit did, and the usual cause.
impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (count, size) = (grouped(self.most()), format!("{} MiB", grouped(self.most() / MIB)));
        let (second, forever) = ("per simulated second", "it appears to loop forever");
        f.write_str("it exceeded the limit of ")?;
        match self {
            Self::Instructions => {
                write!(f, "about {count} instructions without waiting; {forever}")
            }
            Self::Calls => write!(f, "{count} system calls without waiting; {forever}"),
            Self::Yields => write!(
                f,
                "{count} calls of `sched_yield` without waiting; in Go, remove `signal.Notify` and \
                 `signal.NotifyContext`, which yield forever under WASI"
            ),
            Self::Messages => write!(
                f,
                "{count} messages {second}; look for a loop that sends, or for messages that are \
                 forwarded forever"
            ),
            Self::MessageBytes => write!(f, "{size} of standard output {second}"),
            Self::LogLines => write!(f, "{count} log lines {second}"),
            Self::LogBytes => write!(f, "{size} of log output {second}"),
            Self::ReadBytes => write!(f, "{size} of file reads and random bytes {second}"),
            Self::WrittenBytes => write!(f, "{size} of disk writes {second}"),
            Self::WakeUps => write!(
                f,
                "{count} wake-ups from a sleep or `fsync` {second}; sleep longer, or wait for input"
            ),
            Self::Memory => write!(f, "{size} of memory"),
            Self::Stack => write!(f, "{size} of stack; look for a recursion that never ends"),
            Self::DiskBytes => write!(f, "{size} of disk space"),
            Self::UnsyncedBytes => {
                write!(f, "{size} of disk writes that are not yet durable; call `fsync`")
            }
            Self::Files => write!(f, "{count} files and directories"),
            Self::Descriptors => {
                write!(f, "{count} open files; close those that it has finished with")
            }
        }
    }
}

/// What a process has used since it last waited, and in the current second of simulated time.
#[derive(Default)]
pub(crate) struct Usage {
    second: u64,
    used: [u64; Limit::WakeUps as usize + 1],
}

impl Usage {
    /// Counts towards a limit that applies between two waits, or in each second.
    pub(crate) const fn add(&mut self, limit: Limit, amount: u64) -> Result<(), Limit> {
        let used = &mut self.used[limit as usize];
        *used = used.saturating_add(amount);
        limit.check(*used)
    }

    /// Starts a step at this time of the node's monotonic clock.
    pub(crate) fn begin_step(&mut self, nanos: u64) {
        let second = nanos / 1_000_000_000;
        if second != self.second {
            *self = Self { second, ..Self::default() };
        }
        self.used[Limit::Calls as usize] = 0;
        self.used[Limit::Yields as usize] = 0;
    }
}

/// The bytes in all the memories and tables of an instance.
#[derive(Default)]
pub(crate) struct Allocated(u64);

impl Allocated {
    /// Whether a memory may grow to `desired` bytes. WebAssembly itself refuses growth beyond the declared maximum or
    /// the address space, and lets the program continue.
    pub(crate) fn grow_memory(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
    ) -> Result<bool, Limit> {
        self.grow(current, desired, maximum, 1)
    }

    /// Whether a table may grow to `desired` elements.
    pub(crate) fn grow_table(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
    ) -> Result<bool, Limit> {
        self.grow(current, desired, maximum, 8)
    }

    fn grow(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
        bytes_each: u64,
    ) -> Result<bool, Limit> {
        if desired as u64 > maximum.map_or(1 << 32, |maximum| maximum as u64) {
            return Ok(false);
        }
        let more = (desired.saturating_sub(current) as u64).saturating_mul(bytes_each);
        self.0 = self.0.saturating_add(more);
        Limit::Memory.check(self.0).map(|()| true)
    }
}
