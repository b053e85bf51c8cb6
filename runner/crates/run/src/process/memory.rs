//! Measures the memory use of the current process. The measurement is only used to limit work, and is never written to
//! result files.

use std::fs;
use std::io::{self, Write as _};
use std::path::Path;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use sim_text::host;
use sim_text::words::grouped;

use crate::process::signals;

/// The resident memory of the process in bytes, or 0 if the system does not report it.
pub fn used() -> usize {
    memory_stats::memory_stats().map_or(0, |stats| stats.physical_mem)
}

/// Calls `work`, but exits with an explanation and `exit_code` if the process is about to run out of memory. Only Linux
/// reports the limits.
///
/// The scenario alone does not tell how much memory it needs: 10,000 nodes are fine for gossip, but not for a protocol
/// in which each node tracks all others. Once memory has run out, the process is aborted or killed without a useful message.
pub fn exit_before_exhaustion<T>(exit_code: u8, work: impl FnOnce() -> T) -> T {
    /// A generous estimate of how fast memory can be filled, which decides when to measure again.
    const BYTES_PER_MILLISECOND: u64 = 8 << 20;

    let Some(limits) = MemoryLimits::of_this_process() else { return work() };
    thread::scope(|threads| {
        let (_working, finished) = mpsc::channel::<()>();
        host::spawn(threads, "memory", move || {
            while let Some(headroom) = limits.headroom() {
                let pause = Duration::from_millis(5 + headroom / BYTES_PER_MILLISECOND);
                if finished.recv_timeout(pause) != Err(RecvTimeoutError::Timeout) {
                    return;
                }
            }
            let _ = writeln!(
                io::stderr(),
                "INCONCLUSIVE: memory is about to run out, with {} MiB in use\n\
                 help: use fewer `nodes`, a lower `clients.rate`, a shorter run or fewer --jobs{}",
                grouped(used() as u64 >> 20),
                if limits.address_space < limits.resident {
                    ",\nor raise the limit on address space (`ulimit -v`)"
                } else {
                    ""
                }
            );
            signals::exit(exit_code);
        });
        work()
    })
}

/// The limits on the memory of a process, in bytes.
struct MemoryLimits {
    /// The memory of the machine or of the control group, plus swap.
    resident: u64,
    /// The limit set by `ulimit -v`.
    address_space: u64,
}

impl MemoryLimits {
    fn of_this_process() -> Option<Self> {
        let machine = |label| Some(number_after("/proc/meminfo", label)? << 10);
        let groups = fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
        let group = groups.lines().find_map(|line| line.strip_prefix("0::/")).unwrap_or_default();
        let of_group =
            |group| number_after(Path::new("/sys/fs/cgroup").join(group).join("memory.max"), "");
        let memory =
            Path::new(group).ancestors().filter_map(of_group).fold(machine("MemTotal:")?, u64::min);
        Some(Self {
            resident: memory + machine("SwapTotal:")?,
            address_space: number_after("/proc/self/limits", "Max address space")
                .unwrap_or(u64::MAX),
        })
    }

    /// Returns how much more memory the process can use, or `None` if it is within a tenth of a limit.
    fn headroom(&self) -> Option<u64> {
        let (resident, reserved) = memory_stats::memory_stats()
            .map_or((0, 0), |stats| (stats.physical_mem as u64, stats.virtual_mem as u64));
        // The allocator reserves address space for each thread, and manages without if there is none left. A process
        // that has filled little of what it reserved is therefore not in danger.
        let reserved = reserved.min(3 * resident);
        let left = |limit: u64, used| (limit / 10 * 9).checked_sub(used);
        Some(left(self.resident, resident)?.min(left(self.address_space, reserved)?))
    }
}

/// Reads the number that follows `label` at the start of a line.
fn number_after(file: impl AsRef<Path>, label: &str) -> Option<u64> {
    let text = fs::read_to_string(file).ok()?;
    text.lines().find_map(|line| line.strip_prefix(label))?.split_whitespace().next()?.parse().ok()
}
