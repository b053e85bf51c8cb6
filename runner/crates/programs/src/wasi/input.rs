//! Blocking and non-blocking reads of standard input.

use sim_core::Time;

use super::errno::{AGAIN, Errno};
use super::memory::Memory;
use super::polling::{BUSY_POLL_NS, MAX_EMPTY_POLLS};
use super::{BlockedCall, CallResult, StopReason, System};

/// How a process reads its standard input.
pub(super) struct Input {
    mode: Mode,
    /// The number of non-blocking reads that found nothing since the program last slept or received input.
    pub(super) empty_reads: u32,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Mode {
    /// A read blocks until input arrives.
    Blocking,
    /// A read without input fails with `EAGAIN`, because the program set the non-blocking flag.
    NonBlocking,
    /// A read without input fails with `EAGAIN` regardless of that flag, and the language runtime then calls
    /// `poll_oneoff`.
    Polled,
}

impl Input {
    pub(super) const fn new(is_blocking: bool) -> Self {
        Self { mode: if is_blocking { Mode::Blocking } else { Mode::Polled }, empty_reads: 0 }
    }

    pub(super) fn is_blocking(&self) -> bool {
        self.mode == Mode::Blocking
    }

    pub(super) fn set_blocking(&mut self, is_blocking: bool) {
        if self.mode != Mode::Polled {
            self.mode = if is_blocking { Mode::Blocking } else { Mode::NonBlocking };
        }
    }
}

impl System {
    pub(super) fn input_length(&self) -> u64 {
        self.handle(0).map_or(0, |input| self.machine.available(input))
    }

    pub(super) fn has_input(&self) -> bool {
        self.input_length() > 0
    }

    /// Reads the available input, or returns `None` if there is none.
    pub(super) fn try_read_input(
        &mut self,
        memory: &mut Memory<'_>,
        buffers: [u64; 3],
    ) -> Result<Option<Errno>, StopReason> {
        match self.read(memory, 0, buffers, None) {
            Err(StopReason::Errno(AGAIN)) => Ok(None),
            result => result.map(Some),
        }
    }

    /// Reads standard input. If none is available, blocks or returns `EAGAIN` depending on the mode.
    pub(super) fn read_input(&mut self, memory: &mut Memory<'_>, buffers: [u64; 3]) -> CallResult {
        if let Some(done) = self.try_read_input(memory, buffers)? {
            return Ok(done);
        }
        match self.input.mode {
            Mode::Blocking => Err(StopReason::Blocked(BlockedCall::Input(buffers))),
            // As with a busy loop around `poll_oneoff`, time must pass for input to arrive.
            Mode::NonBlocking if self.input.empty_reads == MAX_EMPTY_POLLS => {
                let at = Time::from_nanos(self.monotonic.saturating_add(BUSY_POLL_NS));
                Err(StopReason::Blocked(BlockedCall::Retry(at)))
            }
            Mode::NonBlocking => {
                self.input.empty_reads += 1;
                Ok(AGAIN)
            }
            Mode::Polled => Ok(AGAIN),
        }
    }
}
