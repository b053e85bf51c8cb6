//! The timestamp oracle (§2.3), which issues strictly increasing timestamps, even across crashes.

use sim_protocol_parts::prelude::*;

use super::wire::{Record, Reply, Timestamp};
use super::{ORACLE, PercolatorNode};

/// The number of timestamps that the oracle reserves with each disk write. Up to this many timestamps may be skipped
/// after a crash.
const RESERVED: u64 = 100;

/// The state of the oracle.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct TimestampOracle {
    latest: Timestamp,
    /// The last timestamp that is reserved on disk.
    pub(super) limit: Timestamp,
}

impl TimestampOracle {
    /// Restores the oracle after a crash. It skips all timestamps up to `limit`, because there is no record of which
    /// reserved timestamps were already issued.
    pub(super) const fn restored(limit: Timestamp) -> Self {
        Self { latest: limit, limit }
    }
}

impl PercolatorNode {
    /// Replies with the next timestamp.
    pub(super) fn issue_timestamp(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        reply: impl FnOnce(Timestamp) -> Reply,
    ) {
        if self.me != ORACLE {
            return cx.redirect(id, Some(ORACLE));
        }
        let TimestampOracle { latest, limit } = self.oracle;
        if latest == limit {
            self.oracle.limit = Timestamp(limit.0 + RESERVED);
            cx.persist(Record::Limit(self.limit_to_persist(latest, self.oracle.limit)));
        }
        self.oracle.latest = Timestamp(latest.0 + 1);
        cx.reply(id, reply(self.oracle.latest));
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::node;
    use super::super::wire::Request;
    use super::*;

    #[test]
    fn no_timestamp_is_handed_out_twice_even_after_a_crash() {
        let mut oracle = node(0, None);
        let first = ["write Limit(@100)", "flush", "=> c1#1 Start(@1)"];
        assert_eq!(oracle.deliver_request(1, Request::Start), first);
        let end = Request::End { start: Timestamp(1) };
        assert_eq!(oracle.deliver_request(1, end), ["=> c1#1 End(@1, @2)"]);
        let mut restarted = node(0, None);
        restarted.restart_from([Record::Limit(Timestamp(100))]);
        let next = ["write Limit(@200)", "flush", "=> c1#2 Start(@101)"];
        assert_eq!(restarted.deliver_request(2, Request::Start), next);
        assert_eq!(node(1, None).deliver_request(1, Request::Start), ["=> c1#1 ask n0"]);
    }
}
