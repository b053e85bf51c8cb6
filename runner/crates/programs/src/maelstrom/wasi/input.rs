//! Blocking and non-blocking reads of standard input.

use sim_core::Time;

use super::errno::{AGAIN, Errno};
use super::memory::Memory;
use super::polling::{BUSY_POLL_NS, MAX_EMPTY_POLLS};
use super::{BlockedCall, CallResult, WasiCallError, WasiState};

/// How a process reads its standard input.
pub(super) struct StdinState {
    mode: StdinMode,
    /// The number of non-blocking reads that found nothing since the program last slept or received input.
    pub(super) empty_reads: u32,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum StdinMode {
    /// A read blocks until input arrives.
    Blocking,
    /// The program has set the non-blocking flag, so a read fails with `EAGAIN` if no input is available.
    NonBlocking,
    /// A read fails with `EAGAIN` if no input is available, even if the non-blocking flag is not set. The language
    /// runtime then waits for input by calling `poll_oneoff`.
    Polled,
}

impl StdinState {
    pub(super) const fn new(is_blocking: bool) -> Self {
        Self {
            mode: if is_blocking { StdinMode::Blocking } else { StdinMode::Polled },
            empty_reads: 0,
        }
    }

    pub(super) fn is_blocking(&self) -> bool {
        self.mode == StdinMode::Blocking
    }

    pub(super) fn set_blocking(&mut self, is_blocking: bool) {
        if self.mode != StdinMode::Polled {
            self.mode = if is_blocking { StdinMode::Blocking } else { StdinMode::NonBlocking };
        }
    }
}

impl WasiState {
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
    ) -> Result<Option<Errno>, WasiCallError> {
        match self.read(memory, 0, buffers, None) {
            Err(WasiCallError::Errno(AGAIN)) => Ok(None),
            result => result.map(Some),
        }
    }

    /// Reads standard input. If none is available, blocks or returns `EAGAIN` depending on the mode.
    pub(super) fn read_input(&mut self, memory: &mut Memory<'_>, buffers: [u64; 3]) -> CallResult {
        if let Some(done) = self.try_read_input(memory, buffers)? {
            return Ok(done);
        }
        match self.input.mode {
            StdinMode::Blocking => Err(WasiCallError::Blocked(BlockedCall::Input(buffers))),
            // The program is busy-waiting, so block it briefly. Otherwise simulated time would never advance, and no
            // input could arrive.
            StdinMode::NonBlocking if self.input.empty_reads == MAX_EMPTY_POLLS => {
                let at = Time::from_nanos(self.monotonic.saturating_add(BUSY_POLL_NS));
                Err(WasiCallError::Blocked(BlockedCall::Retry(at)))
            }
            StdinMode::NonBlocking => {
                self.input.empty_reads += 1;
                Ok(AGAIN)
            }
            StdinMode::Polled => Ok(AGAIN),
        }
    }
}
