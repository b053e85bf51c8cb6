//! Computes the causal history of an event.

use std::collections::BTreeSet;

use super::{EventId, RunTrace};

impl RunTrace {
    /// Returns the event and all events that it transitively depends on.
    #[must_use]
    pub fn past(&self, id: EventId) -> BTreeSet<EventId> {
        let mut past = BTreeSet::from([id]);
        let mut open = vec![id];
        while let Some(id) = open.pop() {
            open.extend(self.causes(id).filter(|cause| past.insert(*cause)));
        }
        past
    }

    /// Returns all events that may have caused the violation. This includes the causal history of every event that is
    /// [directly involved](Self::suspects) in it. If the violation involves an unanswered operation, it also includes
    /// the causal history of the events that prevented the reply.
    #[must_use]
    pub fn past_of_violation(&self) -> BTreeSet<EventId> {
        let blamed = self.operations.iter().filter(|operation| operation.is_blamed);
        let unanswered = blamed.flat_map(|operation| self.unanswered(operation));
        let suspects = self.suspects().into_iter().map(|(_, suspect)| suspect);
        suspects.chain(unanswered).flat_map(|event| self.past(event)).collect()
    }
}
