//! Requests that are to be echoed.

use super::{Anomaly, Finding, Report};

/// Judges replies that should repeat their requests, as Maelstrom's `echo`.
///
/// ```
/// use sim_core::check::workload::{Anomaly, Echoes};
///
/// let mut echoes = Echoes::default();
/// echoes.add(7, 7);
/// echoes.add(7, 8);
/// let anomaly = Anomaly::WrongEcho { request: 7, reply: 8 };
/// assert_eq!(echoes.report().violations[0].anomaly, anomaly);
/// ```
#[derive(Debug, Default)]
pub struct Echoes {
    operations: u32,
    wrong: Vec<Finding>,
}

impl Echoes {
    /// Adds a request that was answered.
    pub fn add(&mut self, request: u32, reply: u32) {
        if request != reply {
            let anomaly = Anomaly::WrongEcho { request, reply };
            self.wrong.push(Finding::new(anomaly, [self.operations]));
        }
        self.operations += 1;
    }

    /// Whether all replies repeat their requests.
    #[must_use]
    pub fn report(&self) -> Report {
        let untested = (self.operations == 0).then_some("no request succeeded");
        Report { violations: self.wrong.clone(), notes: Vec::new(), untested }
    }
}
