//! Records the fingerprint after each event, to find where two runs of the same seed diverge.

use sim_core::Time;
use sim_core::internal::events::{Event, Observer};

use crate::trace::descriptions::headline;

/// Records the run's fingerprint (a running hash) after every event, together with a description of the event and its
/// effects.
#[derive(Default)]
pub(crate) struct FingerprintRecorder {
    entries: Vec<(u64, String)>,
    current: String,
}

impl FingerprintRecorder {
    pub(crate) fn into_entries(self) -> Vec<(u64, String)> {
        self.entries
    }
}

impl Observer for FingerprintRecorder {
    fn happened(&mut self, time: Time, event: &Event<'_>) {
        let line = headline(event);
        if self.current.is_empty() {
            self.current = format!("{time} {}", line.trim_end());
        } else {
            self.current.push('\n');
            self.current.push_str(line.trim_end());
        }
    }

    fn event_over(&mut self, _: u64, _: Time, fingerprint: u64) {
        let what = std::mem::take(&mut self.current);
        self.entries.push((fingerprint, what));
    }
}
