//! Limits the time and the memory that the check of one history may use.

use std::cell::{Cell, OnceCell};
use std::io::{self, Read};

use sim_core::Duration;
use sim_run::process::memory::used;
use sim_run::process::stopwatch::Stopwatch;

use crate::args::CheckArgs;

/// The least time between measurements of the memory. One takes longer than checking a small history.
const MEASUREMENT_INTERVAL: Duration = Duration::from_millis(2);

/// The time and memory limits for checking a history.
pub(super) struct ResourceLimits {
    watch: Stopwatch,
    /// The time spent waiting for input. It does not count, because a pipe may come from a test that is still running.
    waited: Duration,
    budget: Duration,
    /// The value of `--memory`, in bytes.
    allowed: usize,
    /// The memory limit in bytes. This can be higher than `--memory`, so that the search still has some room when the
    /// parsed history takes up most of the allowed memory. It is set by the first measurement.
    memory: OnceCell<usize>,
    /// When the memory was last measured, and whether it was within the limit.
    measured: Cell<(Duration, bool)>,
}

impl ResourceLimits {
    pub(super) fn new(args: &CheckArgs) -> Self {
        let megabytes = usize::try_from(args.memory).unwrap_or(usize::MAX);
        Self {
            watch: Stopwatch::start(),
            waited: Duration::ZERO,
            budget: args.budget,
            allowed: megabytes.saturating_mul(1 << 20),
            memory: OnceCell::new(),
            measured: Cell::new((Duration::ZERO, true)),
        }
    }

    /// Calls `parse` with a reader that fails at the time limit. Returns `None` if it did.
    pub(super) fn read<T>(
        &mut self,
        source: impl Read,
        parse: impl FnOnce(&mut dyn Read) -> T,
    ) -> Option<T> {
        let mut reader = LimitedReader { source, limits: self, is_cut_off: false };
        let parsed = parse(&mut reader);
        (!reader.is_cut_off).then_some(parsed)
    }

    /// Describes which limit was reached.
    pub(super) fn describe_exceeded(&self) -> String {
        if self.spent() < self.budget {
            let megabytes = self.memory() >> 20;
            format!(
                "the search reached its memory limit of {megabytes} MB; raise it, for example with --memory {}",
                4 * megabytes
            )
        } else {
            format!("the check reached its time limit of {}; raise it with --budget", self.budget)
        }
    }

    pub(super) fn should_continue(&self) -> bool {
        let spent = self.spent();
        if spent >= self.measured.get().0.saturating_add(MEASUREMENT_INTERVAL) {
            self.measured.set((spent, used() < self.memory()));
        }
        spent < self.budget && self.measured.get().1
    }

    fn spent(&self) -> Duration {
        self.watch.elapsed() - self.waited
    }

    fn memory(&self) -> usize {
        *self.memory.get_or_init(|| self.allowed.max(used().saturating_add(self.allowed / 10)))
    }
}

/// A reader that fails once the time limit is reached.
struct LimitedReader<'a, R> {
    source: R,
    limits: &'a mut ResourceLimits,
    is_cut_off: bool,
}

impl<R: Read> Read for LimitedReader<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.limits.spent() >= self.limits.budget {
            self.is_cut_off = true;
            return Err(io::ErrorKind::TimedOut.into());
        }
        let wait = Stopwatch::start();
        let read = self.source.read(buffer);
        self.limits.waited = self.limits.waited.saturating_add(wait.elapsed());
        read
    }
}
