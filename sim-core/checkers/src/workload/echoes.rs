//! The echo workload.

use super::{Anomaly, Finding, Report};

/// Checks that each reply contains the same value as its request, as in Maelstrom's `echo` workload.
///
/// ```
/// use sim_core::internal::check::workload::{Anomaly, EchoReplyChecker};
///
/// let mut echoes = EchoReplyChecker::default();
/// echoes.add(7, 7);
/// echoes.add(7, 8);
/// let anomaly = Anomaly::WrongEcho { request: 7, reply: 8 };
/// assert_eq!(echoes.report().violations[0].anomaly, anomaly);
/// ```
#[derive(Debug, Default)]
pub struct EchoReplyChecker {
    operations: u32,
    wrong: Vec<Finding>,
}

impl EchoReplyChecker {
    /// Records a request and its reply.
    pub fn add(&mut self, request: u32, reply: u32) {
        if request != reply {
            let anomaly = Anomaly::WrongEcho { request, reply };
            self.wrong.push(Finding::new(anomaly, [self.operations]));
        }
        self.operations += 1;
    }

    /// Reports every reply that differs from its request.
    #[must_use]
    pub fn report(&self) -> Report {
        let untested = (self.operations == 0).then_some("no request succeeded");
        Report { violations: self.wrong.clone(), notes: Vec::new(), untested }
    }
}
