//! Measures how long a program usually goes without progress, so that a longer pause can be suspected of being a hang.

use sim_core::{Duration, Time};

/// The periods in which a program ran without finishing or showing progress, across its restarts.
#[derive(Clone, Default, Debug)]
pub struct Silences {
    current: Option<Current>,
    /// The longest silence that the program has ended with progress.
    longest: Duration,
}

#[derive(Clone, Copy, Debug)]
struct Current {
    since: Time,
    /// When the program will next run, unless it gets an input.
    wakes: Time,
}

impl Silences {
    /// Records that the program is still running, and when it will next run by itself.
    pub fn extend(&mut self, now: Time, wakes: Option<Time>) {
        let since = self.current.map_or(now, |it| it.since);
        self.current = Some(Current { since, wakes: wakes.unwrap_or(Time::MAX) });
    }

    /// Records that the program has shown progress.
    pub fn end(&mut self, now: Time) {
        if let Some(Current { since, .. }) = self.current.take() {
            self.longest = self.longest.max(now.since(since));
        }
    }

    /// Records that the program is no longer running.
    pub const fn discard(&mut self) {
        self.current = None;
    }

    /// Returns how long the current silence will have lasted by the time that the program next runs.
    pub(super) fn projected(&self) -> Duration {
        self.current.map_or(Duration::ZERO, |it| it.wakes.max(it.since).since(it.since))
    }

    /// Whether `length` exceeds every silence that ended with progress.
    pub(super) fn is_unusual(&self, length: Duration) -> bool {
        length > self.longest
    }
}
