//! Implements the WASI `poll_oneoff` call, which waits for a timeout or for input.

use sim_core::Time;

use super::errno::{BADF, Errno, INVAL, OK};
use super::memory::Memory;
use super::{BlockedCall, CallResult, WasiCallError, WasiState};

/// A program is considered to be busy-waiting after this many consecutive polls that have a zero timeout and find no
/// input.
pub(super) const MAX_EMPTY_POLLS: u32 = 64;

/// How long to block each poll once a program is busy-waiting, unless input arrives first. Computation takes no
/// simulated time, so without this delay a busy loop would stop simulated time from advancing.
pub(super) const BUSY_POLL_NS: u64 = 1_000_000;

/// A blocked `poll_oneoff` call.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct PendingPoll {
    subscriptions: Vec<Subscription>,
    /// The address in the program's memory at which to write the ready events. Their number is written to the address
    /// `count`.
    events: u64,
    count: u64,
}

/// An event that a `poll_oneoff` call waits for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Subscription {
    user: u64,
    to: SubscriptionKind,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum SubscriptionKind {
    /// A deadline on the monotonic clock.
    Clock {
        at: u64,
    },
    /// A file becoming readable.
    Read {
        file: u64,
    },
    Write,
    /// An invalid subscription.
    Invalid(Errno),
}

impl SubscriptionKind {
    /// Returns the WASI `eventtype`.
    const fn kind(self) -> u8 {
        match self {
            Self::Clock { .. } | Self::Invalid(_) => 0,
            Self::Read { .. } => 1,
            Self::Write => 2,
        }
    }
}

impl PendingPoll {
    /// Returns whether any subscription is for standard input.
    pub(super) fn is_for_input(&self) -> bool {
        self.subscriptions.iter().any(|it| it.to == SubscriptionKind::Read { file: 0 })
    }

    /// Returns the earliest deadline among the subscriptions.
    pub(super) fn deadline(&self) -> Option<Time> {
        let times = self.subscriptions.iter().filter_map(|subscription| match subscription.to {
            SubscriptionKind::Clock { at } => Some(Time::from_nanos(at)),
            _ => None,
        });
        times.min()
    }
}

impl WasiState {
    pub(super) fn poll_oneoff(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> CallResult {
        let [list, events, number, count] = args else { return Ok(INVAL) };
        if *number == 0 {
            return Ok(INVAL);
        }
        const SIZE: u64 = 48;
        let subscriptions =
            (0..*number).map(|index| self.subscription(memory, list + SIZE * index));
        let subscriptions = subscriptions.collect::<Result<_, _>>()?;
        let mut poll = PendingPoll { subscriptions, events: *events, count: *count };
        self.slow_down_busy_waiting(&mut poll);
        match self.ready(memory, &poll)? {
            Some(done) => Ok(done),
            None => Err(WasiCallError::Blocked(BlockedCall::Poll(poll))),
        }
    }

    fn slow_down_busy_waiting(&mut self, poll: &mut PendingPoll) {
        let is_empty = poll.is_for_input()
            && !self.has_input()
            && poll.deadline().is_some_and(|due| due.as_nanos() <= self.monotonic);
        self.empty_polls = if is_empty { self.empty_polls.saturating_add(1) } else { 0 };
        if self.empty_polls > MAX_EMPTY_POLLS {
            for subscription in &mut poll.subscriptions {
                if let SubscriptionKind::Clock { at } = &mut subscription.to {
                    *at = self.monotonic.saturating_add(BUSY_POLL_NS).max(*at);
                }
            }
        }
    }

    fn subscription(&self, memory: &Memory<'_>, at: u64) -> Result<Subscription, WasiCallError> {
        let to = match memory.u8(at + 8)? {
            0 => {
                let (clock, timeout) = (memory.u32(at + 16)?, memory.u64(at + 24)?);
                let is_absolute = memory.u16(at + 40)? & 1 == 1;
                match (clock, is_absolute) {
                    (_, false) => {
                        SubscriptionKind::Clock { at: self.monotonic.saturating_add(timeout) }
                    }
                    // Convert an absolute wall-clock deadline to the monotonic clock.
                    (0, true) => {
                        let ahead = timeout.saturating_sub(self.date);
                        SubscriptionKind::Clock { at: self.monotonic.saturating_add(ahead) }
                    }
                    (1, true) => SubscriptionKind::Clock { at: timeout },
                    _ => SubscriptionKind::Invalid(INVAL),
                }
            }
            1 => SubscriptionKind::Read { file: u64::from(memory.u32(at + 16)?) },
            2 => SubscriptionKind::Write,
            _ => SubscriptionKind::Invalid(INVAL),
        };
        Ok(Subscription { user: memory.u64(at)?, to })
    }

    /// Writes the events that are ready to the program's memory. Returns `None` if there are none.
    pub(super) fn ready(
        &mut self,
        memory: &mut Memory<'_>,
        poll: &PendingPoll,
    ) -> Result<Option<Errno>, WasiCallError> {
        const SIZE: u64 = 32;
        let mut count = 0;
        for Subscription { user, to } in &poll.subscriptions {
            let (error, bytes) = match to {
                SubscriptionKind::Clock { at } if *at <= self.monotonic => (OK, 0),
                SubscriptionKind::Clock { .. } => continue,
                SubscriptionKind::Read { file: 0 } if self.has_input() => (OK, self.input_length()),
                SubscriptionKind::Read { file: 0 } => continue,
                // Any open file other than standard input is always ready for reading.
                SubscriptionKind::Read { file } if self.handle(*file).is_ok() => (OK, 1),
                SubscriptionKind::Read { .. } => (BADF, 0),
                SubscriptionKind::Write => (OK, 1),
                SubscriptionKind::Invalid(error) => (*error, 0),
            };
            let at = poll.events + SIZE * u64::from(count);
            memory.put(at, &[0; SIZE as usize])?;
            memory.put_u64(at, *user)?;
            memory.put(at + 8, &error.to_le_bytes())?;
            memory.put(at + 10, &[to.kind()])?;
            memory.put_u64(at + 16, bytes)?;
            count += 1;
        }
        if count == 0 {
            return Ok(None);
        }
        memory.put_u32(poll.count, count)?;
        Ok(Some(OK))
    }
}
