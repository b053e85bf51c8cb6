//! A workload of lists, one for each key. `append x 7` adds an element to a list, and `read x` reads it. Both return
//! the whole list, such as `[3 7]`. Every list is initially empty.
//!
//! Prefer this workload for a protocol that can replicate any state machine. A write to a register hides the loss of
//! the write before it, whereas here every later reply shows an element that was lost, repeated or reordered.

use sim_core::RequestId;
use sim_core::subject::Property;
use sim_protocol_parts::appends::{self, Lists};
#[doc(inline)]
pub use sim_protocol_parts::appends::{
    Command as Request, List as Reply, OPERATIONS, read_request,
};
pub use sim_protocol_parts::kv::Key;
use sim_protocol_parts::kv::linearizability;
use sim_protocol_parts::machine::StateMachine as _;

use crate::WorkloadSubject;
pub use crate::convergence::converges;

/// `linearizable`: every operation appears to take effect at one instant between its request and
/// its reply.
#[must_use]
pub const fn linearizable<S: WorkloadSubject<Request, Reply>>() -> Property<S> {
    linearizability(appends::linearizable)
}

/// A sequential implementation of the lists, for use as a replicated state machine.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub struct StateMachine(Lists);

impl StateMachine {
    /// Executes a request.
    pub fn apply(&mut self, _: RequestId, request: &Request) -> Reply {
        self.0.apply(request)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{StubReplica, assert_sound, assert_verdicts};

    type TestNode = StubReplica<Request, Reply>;

    #[test]
    fn the_sequential_lists_are_linearizable() {
        assert_sound::<TestNode, _>(&OPERATIONS, StateMachine::apply, &[linearizable()]);
    }

    #[test]
    fn a_later_append_shows_that_an_earlier_one_was_lost() {
        let cases = [
            ("append x 1 => [1]; append x 2 => [1 2]", true),
            ("append x 1 => [1]; append x 2 => [2]", false),
        ];
        assert_verdicts::<TestNode>(&OPERATIONS, &linearizable(), &cases);
    }
}
