//! The revisions of the simulated kernel.
//!
//! A saved failure must replay under the rules with which it was found. Every change that can alter a run is therefore
//! a [`Rule`], and the code that implements it asks whether the machine's [`KernelRevision`] has that rule.

/// A version of the kernel's timing, wake-ups, entropy and disk rules.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct KernelRevision(u32);

/// A way in which a later revision differs from the first.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Rule {
    /// The disk model `ext4` has the default options of ext4. Before, it meant `ext4-strict`.
    Ext4Defaults,

    /// An asynchronous direct read or write happens after a delay. Before, it happened when it was submitted.
    DelayedAio,

    /// The kernel implements calls and files that it declined before, such as the list of sockets. What was
    /// unsupported needs no rule, because it ended the run before that could fail.
    MoreCalls,

    /// A node that is stuck while it repeats a declined call makes the run inconclusive. Before, it was a violation.
    RepeatedDeclines,

    /// `cpuid` takes no time, and instructions are also rewritten on the simulated disk and in stripped Go programs.
    /// Before, `cpuid` took a microsecond if the processor trapped it.
    UniformInstructions,

    /// A thread that keeps reading the clock is charged for its computation. Before, it only paid for its calls.
    ChargedComputation,

    /// A thread that shares no memory may yield many times in a row without being slowed down. Before, each yield took longer.
    FreeYields,

    /// Antithesis's SDKs find `libvoidstar.so` and an output directory, and their records are assembled for each thread.
    /// Before, they shared one line buffer, and no assertion had to be reached.
    SdkLibrary,

    /// A deadlock is reported in a program that takes no requests. Before, it needed a pending request.
    DeadlocksWithoutRequests,

    /// A program that takes no requests must finish or show progress in the ending, and a crash test's check verifies
    /// nothing if it reads an empty input. Before, such runs passed.
    Completion,

    /// Runtimes flush each line of output if the verdict depends on it, and standard output and error have separate lines.
    /// A forbidden line needs no newline, and buffers are examined after a run. Before, a line could stay in a buffer, and
    /// Python had no buffer at all.
    LineBuffering,

    /// The output of a crash test reaches coverage points, which can trigger faults. Before, only a server's log did.
    CrashTestPoints,

    /// A change of a file wakes only the threads that wait for it. Before, it woke all blocked threads.
    WaitQueues,

    /// The vDSO has `gettimeofday` and `time`. Before, they were system calls.
    VdsoTime,

    /// Python starts in the same way in many runs, with entropy from a pool. Before, each start had fresh entropy, and
    /// inode numbers depended on what other programs had opened.
    PooledStarts,

    /// A volume is filled from an image before other mounts apply, and services see each other's changes to it. Before,
    /// each mount had its own copy.
    ProjectVolumes,

    /// Containers have a name server and IPv6 sockets, and published ports are forwarded. Before, none of those existed.
    ProjectNetwork,

    /// A container is stopped with its own stop signal. Before, any signal but `SIGINT` became `SIGTERM`.
    StopSignals,

    /// Every `.jsonl` file in the SDKs' directory is read, and `ANTITHESIS_STOP_FAULTS` is set. Before, only `sdk.jsonl` was.
    SdkConventions,

    /// Some seeds give threads priorities and few pauses, and the dynamic loader has no traps. Before, each trap drew its own
    /// pauses.
    PrioritySchedules,

    /// A thread that stays in a loop lets time pass. Before, that needed a state that repeats, or else pauses and a short loop.
    LoopTraps,

    /// A buffered write of more than a page happens in two parts, between which a fault can fall. Before, it was atomic.
    DividedWrites,

    /// Servers are installed without the settings that only apply to runs. Before, each such variant had its own installation.
    SharedInstallation,

    /// Only running services have names, and a service can return with a new address. Before, every name always resolved.
    RunningNames,

    /// Each address in 127.0.0.0/8 has its own ports, and every machine has IPv6 sockets and `::1`. Before, those addresses
    /// were one, and only containers had such sockets.
    OrdinaryLoopback,

    /// The owner's permission bits also apply outside a container, and `chdir` checks them. Before, they had no effect there.
    OwnerPermissions,

    /// The files of `config.test` are copied on write, and include a script among its arguments. Before, they were read-only,
    /// and its working directory had symbolic links to them.
    TestFiles,

    /// `epoll` reports files in the order in which they became ready. Before, the seed shuffled them.
    OrderedEvents,

    /// A process that has not been reaped has a directory in `/proc`. Before, that went with its exit.
    VisibleZombies,

    /// A test that was denied `inotify` or a terminal only fails if another seed passes. Before, reading data was enough.
    MissingFeatures,

    /// A container restarts through its stop signal, its grace period and a kill that empties its tmpfs, and a restart
    /// policy backs off. Before, the delay was fixed and a tmpfs survived.
    ContainerLifeCycle,

    /// A pause freezes the processes, while their kernel still accepts connections and data. Before, it froze both.
    FrozenProcesses,

    /// Compose files are merged by all of Compose's rules. Before, an entry of `depends_on` was replaced as a whole, and a
    /// repeated `env_file` was read again.
    ComposeMerging,

    /// `F_GETLK` on a shared file that another machine has locked makes the run inconclusive. Before, it found no lock.
    LockQueries,

    /// An entry of `known_failures` must match a whole message. Before, it could match any part.
    WholeKnownFailures,

    /// Bind mounts hide every folder of results. Before, they only hid `results`.
    HiddenResults,

    /// The wall clock of a program can show a date before the start of the run. Before, it stood still until it reached that.
    EarlyDates,
}

impl Rule {
    const fn since(self) -> u32 {
        match self {
            Self::Ext4Defaults
            | Self::DelayedAio
            | Self::MoreCalls
            | Self::RepeatedDeclines
            | Self::UniformInstructions
            | Self::ChargedComputation
            | Self::FreeYields
            | Self::SdkLibrary
            | Self::DeadlocksWithoutRequests
            | Self::Completion
            | Self::LineBuffering
            | Self::CrashTestPoints
            | Self::WaitQueues
            | Self::VdsoTime
            | Self::PooledStarts => 2,
            Self::ProjectVolumes
            | Self::ProjectNetwork
            | Self::StopSignals
            | Self::SdkConventions
            | Self::PrioritySchedules
            | Self::LoopTraps
            | Self::DividedWrites => 3,
            Self::SharedInstallation
            | Self::ComposeMerging
            | Self::LockQueries
            | Self::WholeKnownFailures
            | Self::HiddenResults
            | Self::EarlyDates
            | Self::RunningNames
            | Self::OrdinaryLoopback
            | Self::OwnerPermissions
            | Self::TestFiles
            | Self::VisibleZombies
            | Self::OrderedEvents
            | Self::MissingFeatures
            | Self::ContainerLifeCycle
            | Self::FrozenProcesses => 4,
        }
    }
}

impl KernelRevision {
    /// The revision of saved failures that record none.
    pub const FIRST: Self = Self(1);

    /// The revision of scenarios that name none.
    pub const LATEST: Self = Self(4);

    /// Whether the rule applies in this revision.
    #[must_use]
    pub const fn has(self, rule: Rule) -> bool {
        self.0 >= rule.since()
    }
}

impl Default for KernelRevision {
    fn default() -> Self {
        Self::LATEST
    }
}

impl TryFrom<u32> for KernelRevision {
    type Error = String;

    fn try_from(number: u32) -> Result<Self, String> {
        if (Self::FIRST..=Self::LATEST).contains(&Self(number)) {
            return Ok(Self(number));
        }
        Err(format!(
            "this build has the kernel revisions 1 to {}, but not {number}; remove the key, or use a newer build",
            Self::LATEST.0
        ))
    }
}
