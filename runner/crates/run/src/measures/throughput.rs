//! Measures throughput: the replies that arrive while the clients are sending, divided by the length of that period.
//!
//! Later replies do not count. Otherwise an overloaded system that works off its backlog after the clients have stopped
//! would appear to have kept up with them.

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};
use sim_core::Time;
use sim_core::internal::plan::ClientSettings;

/// The totals from which the throughput of one or more runs is computed.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Throughput {
    /// The number of replies that arrived while the clients were sending.
    pub replies: u64,
    /// The time in which the clients were sending, in nanoseconds.
    pub sending_ns: u128,
}

impl Throughput {
    /// Adds the totals of other runs.
    pub const fn merge(&mut self, other: Self) {
        self.replies += other.replies;
        self.sending_ns += other.sending_ns;
    }
}

/// Measures the throughput of one run.
pub(crate) struct ThroughputMeter {
    /// The period in which the clients send, as far as it is known.
    period: Option<RangeInclusive<Time>>,
    /// Whether the run has no generated load, so that the period spans its scripted requests.
    is_scripted: bool,
    end: Time,
    replies: u64,
}

impl ThroughputMeter {
    /// Creates a meter for a run that ended at `end`.
    pub(crate) fn new(clients: &ClientSettings, end: Time) -> Self {
        let has_load = clients.count > 0 && clients.from < clients.until;
        let period = has_load.then(|| clients.from..=clients.until.min(end).max(clients.from));
        Self { period, is_scripted: !has_load, end, replies: 0 }
    }

    /// Adds a request. Requests must be added in the order in which they were sent.
    #[inline]
    pub(crate) fn add(&mut self, sent: Time, ended: Option<Time>, is_answered: bool) {
        let ended = ended.unwrap_or(self.end);
        let period = self.period.get_or_insert(sent..=ended);
        if self.is_scripted {
            *period = *period.start()..=ended.max(*period.end());
        }
        self.replies += u64::from(is_answered && period.contains(&ended));
    }

    pub(crate) fn finish(self) -> Throughput {
        let nanos = self.period.map_or(0, |period| period.end().since(*period.start()).as_nanos());
        Throughput { replies: self.replies, sending_ns: nanos.into() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: u64 = 1_000_000_000;

    fn at(seconds: u64) -> Time {
        Time::from_nanos(seconds * SECOND)
    }

    fn load(from: u64, until: u64) -> ClientSettings {
        ClientSettings { count: 1, from: at(from), until: at(until), ..ClientSettings::none() }
    }

    /// Returns the replies and the seconds of sending in a run of ten seconds.
    fn measure(clients: &ClientSettings, requests: &[(u64, Option<u64>)]) -> (u64, u128) {
        let mut meter = ThroughputMeter::new(clients, at(10));
        for &(sent, answered) in requests {
            meter.add(at(sent), answered.map(at), answered.is_some());
        }
        let throughput = meter.finish();
        (throughput.replies, throughput.sending_ns / u128::from(SECOND))
    }

    #[test]
    fn only_the_replies_and_the_time_under_load_count() {
        assert_eq!(measure(&load(4, 6), &[(0, Some(1)), (4, Some(5)), (5, Some(9))]), (1, 2));
        assert_eq!(measure(&load(20, 30), &[(0, Some(1))]), (0, 0));
    }

    #[test]
    fn an_outage_does_not_shorten_the_period() {
        assert_eq!(measure(&load(4, 99), &[(4, Some(5)), (5, None)]), (1, 6));
    }

    #[test]
    fn a_script_lasts_until_all_its_requests_have_ended() {
        let none = ClientSettings::none();
        assert_eq!(measure(&none, &[]), (0, 0));
        assert_eq!(measure(&none, &[(2, Some(6)), (3, Some(4))]), (2, 4));
        assert_eq!(measure(&none, &[(2, Some(3)), (3, None)]), (1, 8));
    }
}
