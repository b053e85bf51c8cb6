//! What a read of standard input does when there is none.

use sim_core::Time;

use super::errno::{AGAIN, Errno};
use super::memory::Memory;
use super::polling::{A_LOOK_NS, MOST_LOOKS};
use super::{Returned, Stop, System, Waits};

/// How a process reads its standard input.
pub(super) struct Input {
    mode: Mode,
    /// The number of non-blocking reads that found nothing since the program last slept or received input.
    pub(super) empty_reads: u32,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Mode {
    /// It waits.
    Blocking,
    /// It fails with `EAGAIN`, because the program asked for that.
    NonBlocking,
    /// It always fails with `EAGAIN`, and the program's runtime then waits with `poll_oneoff`.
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

    /// Reads what there is; `None` if there is nothing.
    pub(super) fn try_read_input(
        &mut self,
        memory: &mut Memory<'_>,
        buffers: [u64; 3],
    ) -> Result<Option<Errno>, Stop> {
        match self.read(memory, 0, buffers, None) {
            Err(Stop::Errno(AGAIN)) => Ok(None),
            result => result.map(Some),
        }
    }

    /// Without input, it waits or tells the program to try again.
    pub(super) fn read_input(&mut self, memory: &mut Memory<'_>, buffers: [u64; 3]) -> Returned {
        if let Some(done) = self.try_read_input(memory, buffers)? {
            return Ok(done);
        }
        match self.input.mode {
            Mode::Blocking => Err(Stop::Waits(Waits::Input(buffers))),
            // As with a busy loop around `poll_oneoff`, time must pass for input to arrive.
            Mode::NonBlocking if self.input.empty_reads == MOST_LOOKS => {
                let at = Time::from_nanos(self.monotonic.saturating_add(A_LOOK_NS));
                Err(Stop::Waits(Waits::Retry(at)))
            }
            Mode::NonBlocking => {
                self.input.empty_reads += 1;
                Ok(AGAIN)
            }
            Mode::Polled => Ok(AGAIN),
        }
    }
}
