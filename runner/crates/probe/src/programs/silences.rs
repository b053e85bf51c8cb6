//! Finds the crashes that may have hidden a hang.

use sim_core::{Duration, Time};

/// The periods in which a program ran without finishing or showing progress, across its restarts.
#[derive(Clone, Default, Debug)]
pub struct Silences {
    current: Option<Current>,
    /// The longest silence that the program has ended with progress.
    longest: Duration,
    interrupted: Vec<Interrupted>,
}

#[derive(Clone, Copy, Debug)]
struct Current {
    since: Time,
    /// The number of the latest step in which the program ran.
    last_step: u64,
    /// When the program will next run, unless it gets an input.
    wakes: Time,
}

#[derive(Clone, Copy, Debug)]
struct Interrupted {
    last_step: u64,
    /// How long the silence would have lasted by the time that the program next ran.
    projected: Duration,
}

impl Silences {
    /// Records that the program has started, or that its machine has. If it was silent until then, it was interrupted.
    pub fn restart(&mut self) {
        let interrupted = self.current.take().map(|it| Interrupted {
            last_step: it.last_step,
            projected: it.wakes.max(it.since).since(it.since),
        });
        self.interrupted.extend(interrupted);
    }

    /// Records that the program is still running after `step`, and when it will next run by itself.
    pub fn extend(&mut self, now: Time, step: u64, wakes: Option<Time>) {
        let since = self.current.map_or(now, |it| it.since);
        self.current = Some(Current { since, last_step: step, wakes: wakes.unwrap_or(Time::MAX) });
    }

    /// Records that the program has shown progress.
    pub fn end(&mut self, now: Time) {
        if let Some(Current { since, .. }) = self.current.take() {
            self.longest = self.longest.max(now.since(since));
        }
    }

    /// Records that the program has finished or failed.
    pub const fn discard(&mut self) {
        self.current = None;
    }

    /// Returns the last step of each interrupted silence, in order. A silence is left out unless it would have exceeded
    /// every silence that ended with progress.
    pub fn suspected_hangs(&self) -> impl Iterator<Item = u64> {
        self.interrupted.iter().filter(|it| it.projected > self.longest).map(|it| it.last_step)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(seconds: u64) -> Time {
        Time::ZERO + Duration::from_secs(seconds)
    }

    #[test]
    fn every_unusual_silence_is_suspected() {
        let mut silences = Silences::default();
        // The program polls from 0 s to 8 s, and is blocked from 10 s until its restart at 13 s.
        silences.extend(at(0), 1, Some(at(7)));
        silences.extend(at(7), 2, Some(at(8)));
        silences.restart();
        silences.extend(at(10), 3, None);
        silences.restart();
        assert_eq!(Vec::from_iter(silences.suspected_hangs()), [2, 3]);
        silences.extend(at(13), 4, Some(at(22)));
        silences.end(at(22));
        assert_eq!(Vec::from_iter(silences.suspected_hangs()), [3]);
    }

    #[test]
    fn a_program_that_has_finished_or_failed_was_not_interrupted() {
        let mut silences = Silences::default();
        silences.extend(at(5), 2, None);
        silences.discard();
        silences.restart();
        assert_eq!(silences.suspected_hangs().next(), None);
    }
}
