//! The rules on which retries rest. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::caller::Caller;
use super::flaw::Flaw;

impl Caller {
    /// Whether a request has had its last call: the first one is an attempt too.
    pub(super) fn is_last(&self, attempts: u32) -> bool {
        let retries = attempts - 1;
        let counted =
            if self.config.flaw == Some(Flaw::CountsRetries) { retries } else { attempts };
        counted >= self.config.attempts.get()
    }

    /// The least pause after so many failed calls. It doubles, because a service that is still down needs longer than
    /// expected. It begins when the call has failed: until then the service may be working on it.
    pub(super) fn least_pause(&self, attempts: u32) -> Duration {
        let doubled = if self.config.flaw == Some(Flaw::NeverDoubles) { 0 } else { attempts - 1 };
        let pause = self.config.pause_after(doubled + 1);
        if self.config.flaw != Some(Flaw::PausesFromTheCall) {
            return pause;
        }
        Duration::from_nanos(pause.as_nanos().saturating_sub(self.config.timeout.as_nanos()))
    }
}
