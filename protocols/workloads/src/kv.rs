//! A key-value store workload. Requests are written as `put x 1`, `get x`, `delete x` and `cas x 1 2`. The store is
//! initially empty.
//!
//! A reply is `done`, a value, `absent` or `differs`. `differs` means that a compare-and-set did not find the expected
//! value. If your protocol does not support an operation, leave that operation out of the scenario's `clients.mix`.

use sim_core::RequestId;
use sim_core::subject::Property;
pub use sim_protocol_parts::kv::{Command as Request, Key, OPERATIONS, Output as Reply};
use sim_protocol_parts::kv::{Kv, linearizability};
use sim_protocol_parts::machine::StateMachine as _;
#[doc(inline)]
pub use sim_protocol_parts::read_back::get as read_request;

use crate::WorkloadSubject;
pub use crate::convergence::converges;

/// `linearizable`: every operation appears to take effect at one instant between its request and
/// its reply.
#[must_use]
pub const fn linearizable<S: WorkloadSubject<Request, Reply>>() -> Property<S> {
    linearizability(Kv::linearizable)
}

/// A sequential implementation of the key-value store, for use as a replicated state machine.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub struct StateMachine(Kv);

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
    fn the_sequential_store_is_linearizable() {
        assert_sound::<TestNode, _>(&OPERATIONS, StateMachine::apply, &[linearizable()]);
    }

    #[test]
    fn an_acknowledged_put_must_be_read() {
        let cases = [
            ("put x 1 => done; get y => absent", true),
            ("put x 1 => done; get x => absent", false),
        ];
        assert_verdicts::<TestNode>(&OPERATIONS, &linearizable(), &cases);
    }
}
