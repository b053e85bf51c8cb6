//! Limits on a WASI program's computation and memory. The I/O limits are in [`sim_os::ResourceLimit`].
//!
//! The limits are measured in operations or bytes rather than real time, so a run exceeds a limit at the same point on
//! every machine. The WebAssembly interpreter and compiler enforce the same limits, but count instructions and stack
//! usage differently. All limits are listed in `docs/guides/programs.md`.

use std::fmt;

use sim_text::words::grouped;

const MIB: u64 = 1 << 20;

/// A resource whose use is limited.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum WasmLimit {
    // The counters for these limits are reset whenever the program blocks.
    Instructions,
    Calls,
    Yields,

    // These limits apply to the amount currently in use, so blocking does not reset them.
    Memory,
    Stack,
}

impl WasmLimit {
    /// Returns the maximum allowed amount.
    pub(crate) const fn maximum(self) -> u64 {
        match self {
            // Unit tests use lower limits, because they run unoptimised and would take minutes to reach the real ones.
            Self::Instructions if cfg!(test) => 1_000_000,
            Self::Calls if cfg!(test) => 1_000,
            Self::Yields if cfg!(test) => 100,

            Self::Instructions => 5_000_000_000,
            Self::Calls => 5_000_000,
            Self::Yields => 200_000,
            Self::Memory => 1_024 * MIB,
            Self::Stack => 8 * MIB,
        }
    }

    /// Fails if `amount` exceeds the limit.
    pub(crate) const fn check(self, amount: u64) -> Result<(), Self> {
        if amount <= self.maximum() { Ok(()) } else { Err(self) }
    }
}

/// Describes the exceeded limit and its usual cause.
impl fmt::Display for WasmLimit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (count, size) =
            (grouped(self.maximum()), format!("{} MiB", grouped(self.maximum() / MIB)));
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

/// Counts the system calls and yields that a program has made since it last blocked.
#[derive(Default)]
pub(crate) struct SyscallCounts([u64; WasmLimit::Yields as usize + 1]);

impl SyscallCounts {
    /// Increments the counter for `limit`, and returns an error if the limit is now exceeded.
    pub(crate) const fn add(&mut self, limit: WasmLimit) -> Result<(), WasmLimit> {
        self.0[limit as usize] += 1;
        limit.check(self.0[limit as usize])
    }
}

/// The total size in bytes of a WebAssembly instance's linear memories and tables.
#[derive(Default)]
pub(crate) struct MemoryUsage(u64);

impl MemoryUsage {
    /// Records that a linear memory is growing to `desired` bytes. Returns an error if this exceeds the simulator's
    /// memory limit.
    ///
    /// Returns `Ok(false)` if `desired` exceeds the module's declared maximum or the address space. In that case,
    /// `memory.grow` fails but the program keeps running.
    pub(crate) fn grow_memory(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
    ) -> Result<bool, WasmLimit> {
        self.grow(current, desired, maximum, 1)
    }

    /// Like `grow_memory`, but for a WebAssembly table that is growing to `desired` elements. Each element counts as 8
    /// bytes.
    pub(crate) fn grow_table(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
    ) -> Result<bool, WasmLimit> {
        self.grow(current, desired, maximum, 8)
    }

    fn grow(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
        bytes_each: u64,
    ) -> Result<bool, WasmLimit> {
        if desired as u64 > maximum.map_or(1 << 32, |maximum| maximum as u64) {
            return Ok(false);
        }
        let more = (desired.saturating_sub(current) as u64).saturating_mul(bytes_each);
        self.0 = self.0.saturating_add(more);
        WasmLimit::Memory.check(self.0).map(|()| true)
    }
}
