//! The causal past of an event: everything that it may depend on.

use std::collections::BTreeSet;

use super::{Chronicle, EventId};

impl Chronicle {
    /// The event, and everything before it that it depends on, directly or not.
    #[must_use]
    pub fn past(&self, id: EventId) -> BTreeSet<EventId> {
        let mut past = BTreeSet::from([id]);
        let mut open = vec![id];
        while let Some(id) = open.pop() {
            open.extend(self.causes(id).filter(|cause| past.insert(*cause)));
        }
        past
    }

    /// Everything that the violation may depend on: the past of each of its [suspects](Self::suspects), and of what kept
    /// an operation without an answer.
    #[must_use]
    pub fn past_of_violation(&self) -> BTreeSet<EventId> {
        let blamed = self.operations.iter().filter(|operation| operation.is_blamed);
        let unanswered = blamed.flat_map(|operation| self.unanswered(operation));
        let suspects = self.suspects().into_iter().map(|(_, suspect)| suspect);
        suspects.chain(unanswered).flat_map(|event| self.past(event)).collect()
    }
}
