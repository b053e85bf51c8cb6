//! `poll_oneoff`: how a program waits for a time, or for input.

use sim_core::Time;
use sim_os::START_DATE;

use super::errno::{BADF, Errno, INVAL, OK};
use super::memory::Memory;
use super::{Returned, Stop, System, Waits};

/// How often a program may look for input in vain, and without a timeout, before it counts as busy-waiting.
pub(super) const MOST_LOOKS: u32 = 64;

/// The time that each further look takes, unless input arrives. Computing takes no simulated time, so such a loop would
/// never let the next event happen.
pub(super) const A_LOOK_NS: u64 = 1_000_000;

/// A `poll_oneoff` that waits.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Poll {
    subscriptions: Vec<Subscription>,
    /// The address of the events, and that of their number.
    events: u64,
    count: u64,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Subscription {
    user: u64,
    to: Event,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Event {
    /// A time of the monotonic clock.
    Clock {
        at: u64,
    },
    /// Input of a file, or room for output.
    Read {
        file: u64,
    },
    Write,
    /// A subscription that is wrong.
    Wrong(Errno),
}

impl Event {
    /// Its number in the interface.
    const fn kind(self) -> u8 {
        match self {
            Self::Clock { .. } | Self::Wrong(_) => 0,
            Self::Read { .. } => 1,
            Self::Write => 2,
        }
    }
}

impl Poll {
    /// Whether it waits for standard input, among other things.
    pub(super) fn is_for_input(&self) -> bool {
        self.subscriptions.iter().any(|it| it.to == Event::Read { file: 0 })
    }

    /// The first time that it waits for.
    pub(super) fn deadline(&self) -> Option<Time> {
        let times = self.subscriptions.iter().filter_map(|subscription| match subscription.to {
            Event::Clock { at } => Some(Time::from_nanos(at)),
            _ => None,
        });
        times.min()
    }
}

impl System {
    pub(super) fn poll_oneoff(&mut self, memory: &mut Memory<'_>, args: &[u64]) -> Returned {
        let [list, events, number, count] = args else { return Ok(INVAL) };
        if *number == 0 {
            return Ok(INVAL);
        }
        const SIZE: u64 = 48;
        let subscriptions =
            (0..*number).map(|place| self.subscription(memory, list + SIZE * place));
        let subscriptions = subscriptions.collect::<Result<_, _>>()?;
        let mut poll = Poll { subscriptions, events: *events, count: *count };
        self.slow_down_busy_waiting(&mut poll);
        match self.ready(memory, &poll)? {
            Some(done) => Ok(done),
            None => Err(Stop::Waits(Waits::Poll(poll))),
        }
    }

    fn slow_down_busy_waiting(&mut self, poll: &mut Poll) {
        let is_in_vain = poll.is_for_input()
            && !self.has_input()
            && poll.deadline().is_some_and(|due| due.as_nanos() <= self.monotonic);
        self.looks = if is_in_vain { self.looks.saturating_add(1) } else { 0 };
        if self.looks > MOST_LOOKS {
            for subscription in &mut poll.subscriptions {
                if let Event::Clock { at } = &mut subscription.to {
                    *at = self.monotonic.saturating_add(A_LOOK_NS).max(*at);
                }
            }
        }
    }

    fn subscription(&self, memory: &Memory<'_>, at: u64) -> Result<Subscription, Stop> {
        let to = match memory.u8(at + 8)? {
            0 => {
                let (clock, timeout) = (memory.u32(at + 16)?, memory.u64(at + 24)?);
                let is_absolute = memory.u16(at + 40)? & 1 == 1;
                match (clock, is_absolute) {
                    (_, false) => Event::Clock { at: self.monotonic.saturating_add(timeout) },
                    // Until the wall clock shows a time: as long as that is ahead of it.
                    (0, true) => {
                        let ahead = timeout.saturating_sub(START_DATE + self.wall);
                        Event::Clock { at: self.monotonic.saturating_add(ahead) }
                    }
                    (1, true) => Event::Clock { at: timeout },
                    _ => Event::Wrong(INVAL),
                }
            }
            1 => Event::Read { file: u64::from(memory.u32(at + 16)?) },
            2 => Event::Write,
            _ => Event::Wrong(INVAL),
        };
        Ok(Subscription { user: memory.u64(at)?, to })
    }

    /// Writes the events that have happened; `None` if there are none.
    pub(super) fn ready(
        &mut self,
        memory: &mut Memory<'_>,
        poll: &Poll,
    ) -> Result<Option<Errno>, Stop> {
        const SIZE: u64 = 32;
        let mut count = 0;
        for Subscription { user, to } in &poll.subscriptions {
            let (error, bytes) = match to {
                Event::Clock { at } if *at <= self.monotonic => (OK, 0),
                Event::Clock { .. } => continue,
                Event::Read { file: 0 } if self.has_input() => (OK, self.input_length()),
                Event::Read { file: 0 } => continue,
                // A file is always ready.
                Event::Read { file } if self.handle(*file).is_ok() => (OK, 1),
                Event::Read { .. } => (BADF, 0),
                Event::Write => (OK, 1),
                Event::Wrong(error) => (*error, 0),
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
