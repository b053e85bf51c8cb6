//! Limits on a WASI program's computation and memory. The I/O limits are in [`sim_os::Limit`].
//!
//! Every limit is a count, so a seed exceeds it at the same point on every machine. Only instructions and the stack are
//! counted differently by the two runtimes. The manual lists them in `docs/guides/programs.md`.

use std::fmt;

use sim_text::words::grouped;

const MIB: u64 = 1 << 20;

/// A resource whose use is limited.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Limit {
    // These are reset whenever the program waits.
    Instructions,
    Calls,
    Yields,

    // These apply at all times.
    Memory,
    Stack,
}

impl Limit {
    /// Returns the maximum allowed amount.
    pub(crate) const fn most(self) -> u64 {
        match self {
            // Unit tests run unoptimised, and would take minutes to reach the real values.
            Self::Instructions if cfg!(test) => 1_000_000,
            Self::Calls if cfg!(test) => 1_000,
            Self::Yields if cfg!(test) => 100,

            Self::Instructions => 5_000_000_000,
            Self::Calls => 5_000_000,
            Self::Yields => 200_000,
            Self::Memory => 256 * MIB,
            Self::Stack => 8 * MIB,
        }
    }

    /// Fails if this amount is more than is allowed.
    pub(crate) const fn check(self, amount: u64) -> Result<(), Self> {
        if amount <= self.most() { Ok(()) } else { Err(self) }
    }
}

/// Describes the exceeded limit and its usual cause.
impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (count, size) = (grouped(self.most()), format!("{} MiB", grouped(self.most() / MIB)));
        let forever = "it appears to loop forever";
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
            Self::Memory => write!(f, "{size} of memory"),
            Self::Stack => write!(f, "{size} of stack; look for a recursion that never ends"),
        }
    }
}

/// The calls and yields of a process since it last waited.
#[derive(Default)]
pub(crate) struct Usage([u64; Limit::Yields as usize + 1]);

impl Usage {
    /// Counts one use of a resource whose limit is reset when the program waits.
    pub(crate) const fn add(&mut self, limit: Limit) -> Result<(), Limit> {
        self.0[limit as usize] += 1;
        limit.check(self.0[limit as usize])
    }
}

/// The bytes in all the memories and tables of an instance.
#[derive(Default)]
pub(crate) struct MemoryUsage(u64);

impl MemoryUsage {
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
