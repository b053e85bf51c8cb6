//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::prelude::*;

use super::caller::Caller;
use super::flaw::Flaw;

impl Caller {
    /// Returns whether a request has used all its attempts. The first call counts as an attempt.
    pub(super) fn is_last(&self, attempts: u32) -> bool {
        let retries = attempts - 1;
        let counted =
            if self.config.flaw != Some(Flaw::AttemptLimitOffByOne) { attempts } else { retries };
        counted >= self.config.attempts.get()
    }

    /// Returns the minimum back-off after `attempts` failed calls. The back-off doubles after each failure, because
    /// repeated failures suggest a longer outage. It is measured from when the call timed out, since the service may
    /// still be working on the call until then.
    pub(super) fn min_back_off(&self, attempts: u32) -> Duration {
        let doubled =
            if self.config.flaw != Some(Flaw::ConstantBackoff) { attempts - 1 } else { 0 };
        let pause = self.config.pause_after(doubled + 1);
        if self.config.flaw != Some(Flaw::BackoffTimedFromSend) {
            return pause;
        }
        Duration::from_nanos(pause.as_nanos().saturating_sub(self.config.timeout.as_nanos()))
    }
}
