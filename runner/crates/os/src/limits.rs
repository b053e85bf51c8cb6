//! Resource limits for a node.
//!
//! Limits count events or bytes rather than real time, so a run exceeds them at the same point on every host. Rate
//! limits apply per second of simulated time, so they do not need to be raised for long scenarios. All limits are
//! listed in `docs/guides/programs.md`.

use std::fmt;

use sim_text::words::grouped;

const MIB: u64 = 1 << 20;

/// A resource whose use is limited.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ResourceLimit {
    /// Lines of standard output per second.
    Messages,
    /// Bytes of standard output per second.
    MessageBytes,
    /// Lines of standard error per second.
    LogLines,
    /// Bytes of standard error per second.
    LogBytes,
    /// The number of bytes per second that are read from files or from the random number generator.
    ReadBytes,
    /// Bytes written to the disk per second.
    WrittenBytes,
    /// The number of times per second that the program wakes up from a sleep or a disk sync.
    WakeUps,
    /// The total size of all files in bytes, excluding sparse holes.
    DiskBytes,
    /// Bytes written to the disk that are not yet durable.
    UnsyncedBytes,
    /// The number of files and directories.
    Files,
    /// The number of open file descriptors in a process.
    Descriptors,
    /// The larger limit that replaces `DiskBytes`, `UnsyncedBytes` and `WrittenBytes` on machines that run a real
    /// server.
    ServerDiskBytes,
}

impl ResourceLimit {
    /// Returns the maximum allowed amount.
    #[must_use]
    pub const fn maximum(self) -> u64 {
        match self {
            Self::Messages => 100_000,
            // Allow two log lines per message, because Maelstrom's libraries log every message that they send or
            // receive.
            Self::LogLines => 2 * Self::Messages.maximum(),
            Self::WakeUps => 200_000,
            Self::MessageBytes | Self::LogBytes | Self::WrittenBytes => 64 * MIB,
            Self::ReadBytes | Self::ServerDiskBytes => 1_024 * MIB,
            Self::DiskBytes | Self::UnsyncedBytes => 64 * MIB,
            Self::Files | Self::Descriptors => 10_000,
        }
    }

    /// Fails if `amount` exceeds the limit.
    pub const fn check(self, amount: u64) -> Result<(), Self> {
        if amount <= self.maximum() { Ok(()) } else { Err(self) }
    }
}

/// Describes the exceeded limit and its usual cause.
impl fmt::Display for ResourceLimit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (count, size) =
            (grouped(self.maximum()), format!("{} MiB", grouped(self.maximum() / MIB)));
        let second = "per simulated second";
        f.write_str("it exceeded the limit of ")?;
        match self {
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
            Self::DiskBytes => write!(f, "{size} of disk space"),
            Self::UnsyncedBytes => {
                write!(f, "{size} of disk writes that are not yet durable; call `fsync`")
            }
            Self::ServerDiskBytes => {
                write!(f, "{size} of files, of unsynced writes, or of writes {second}")
            }
            Self::Files => write!(f, "{count} files and directories"),
            Self::Descriptors => {
                write!(f, "{count} open files; close those that it has finished with")
            }
        }
    }
}

/// Resource usage in the current second of simulated time.
pub(crate) struct ResourceUsage {
    is_limited: bool,
    pub(crate) is_server: bool,
    second: u64,
    used: [u64; ResourceLimit::WakeUps as usize + 1],
}

impl ResourceUsage {
    pub(crate) fn new(is_limited: bool) -> Self {
        Self { is_limited, is_server: false, second: 0, used: Default::default() }
    }

    /// Fails if limits are enabled and `amount` exceeds `limit`.
    pub(crate) const fn check(
        &self,
        limit: ResourceLimit,
        amount: u64,
    ) -> Result<(), ResourceLimit> {
        if self.is_limited { self.applicable(limit).check(amount) } else { Ok(()) }
    }

    /// Returns the limit to enforce in place of `limit` on this machine. Machines that run a real server have a larger
    /// disk limit.
    pub(crate) const fn applicable(&self, limit: ResourceLimit) -> ResourceLimit {
        match limit {
            ResourceLimit::DiskBytes
            | ResourceLimit::UnsyncedBytes
            | ResourceLimit::WrittenBytes
                if self.is_server =>
            {
                ResourceLimit::ServerDiskBytes
            }
            _ => limit,
        }
    }

    /// Adds `amount` to the usage in the current second, and returns an error if the total exceeds `limit`.
    pub(crate) const fn add(
        &mut self,
        limit: ResourceLimit,
        amount: u64,
    ) -> Result<(), ResourceLimit> {
        let used = self.used[limit as usize].saturating_add(amount);
        self.used[limit as usize] = used;
        self.check(limit, used)
    }

    /// Resets the counters if the monotonic clock has entered a new second.
    pub(crate) fn advance(&mut self, nanos: u64) {
        let second = nanos / 1_000_000_000;
        if second != self.second {
            (self.second, self.used) = (second, Default::default());
        }
    }
}
