//! Checks a leader's match indexes against what its followers have acknowledged.

use sim_core::check::Unhashed;
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::LastObservedValues;
use crate::log::{Index, Term};
use crate::progress::FollowerProgress;
use crate::wire::Message;
use crate::{Raft, Role};

/// `no_stale_acks_counted`: a leader considers an entry replicated on a follower only if the follower
/// acknowledged it in the current term.
///
/// A leader's match index for a follower must not exceed the highest index that the follower has acknowledged during
/// that leader's term (Raft, Figure 2).
///
/// An incorrect match index only causes a committed entry to be lost if further faults occur. This invariant detects
/// the incorrect index immediately.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoStaleAcksCounted {
    acknowledged: SortedMap<(Term, NodeId), Index>,
    /// For each node, the term of its most recent acknowledgement and the highest index that it has acknowledged in
    /// that term. This cache avoids most lookups in `acknowledged`.
    latest: Unhashed<LastObservedValues<Option<(Term, Index)>>>,
}

impl<M: StateMachine> Invariant<Raft<M>> for NoStaleAcksCounted {
    #[inline]
    fn observe(&mut self, step: &Step<'_, Raft<M>>) -> Result<(), String> {
        // Record the acknowledgements sent in this step. Checkers only see a step once its disk flushes have completed,
        // so an acknowledgement that was sent before a flush is not recorded until that flush is done.
        for message in step.messages() {
            if let Message::Appended { term, matched } = *message
                && !self.latest.is_last(step.node.index(), Some((term, matched)))
            {
                let highest = self.acknowledged.entry((term, step.node)).or_default();
                *highest = matched.max(*highest);
                self.latest.note(step.node.index(), Some((term, *highest)));
            }
        }
        let Some(Raft { role: Role::Leader(leadership), term, .. }) = step.state else {
            return Ok(());
        };
        let is_justified =
            |(node, progress): (usize, &FollowerProgress)| match self.latest.0.0.get(node) {
                Some(&Some((latest, highest))) if latest == *term => progress.matched <= highest,
                _ => progress.matched == Index(0) || node == step.node.index(),
            };
        if leadership.nodes.iter().enumerate().all(is_justified) {
            return Ok(());
        }
        self.check(step.node, *term, &leadership.nodes)
    }
}

impl NoStaleAcksCounted {
    #[cold]
    fn check(&self, leader: NodeId, term: Term, nodes: &[FollowerProgress]) -> Result<(), String> {
        for (follower, progress) in (0..).map(NodeId).zip(nodes) {
            let acknowledged =
                self.acknowledged.get(&(term, follower)).copied().unwrap_or_default();
            if follower != leader && progress.matched > acknowledged {
                return Err(format!(
                    "{leader} counts {follower} as having entry {}, but the last entry that \
                     {follower} has both written to disk and acknowledged in term {term} is \
                     {acknowledged}",
                    progress.matched
                ));
            }
        }
        Ok(())
    }
}
