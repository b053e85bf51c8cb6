//! Client sessions for a replicated state machine. They ensure that each request is applied only once, no matter how
//! many times it is sent (Raft dissertation §6.3).

use crate::machine::StateMachine;
use crate::prelude::*;
use crate::rows::grow_to;

/// Stores each client's latest request and its output. This table is replicated along with the state machine.
///
/// It is enough to remember one request per client, because a client runs one operation at a time and never retries a
/// request after it has sent a newer one.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
pub struct Sessions<O> {
    clients: Vec<Option<Session<O>>>,
}

/// The number and output of a client's latest applied request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
struct Session<O> {
    number: u32,
    output: O,
}

impl<O> Default for Sessions<O> {
    fn default() -> Self {
        Self { clients: Vec::new() }
    }
}

impl<O> Sessions<O> {
    /// Returns whether this request, or a later one from the same client, has been applied.
    #[must_use]
    pub fn is_past(&self, id: RequestId) -> bool {
        self.latest(id).is_some_and(|session| session.number >= id.number)
    }

    /// Returns the cached output of request `id`, or `None` if `id` is not the most recently applied request from its
    /// client.
    #[must_use]
    pub fn output(&self, id: RequestId) -> Option<&O> {
        let session = self.latest(id)?;
        (session.number == id.number).then_some(&session.output)
    }

    /// Applies a command and caches its output. Does nothing and returns `None` if the request is [a duplicate or
    /// superseded](Self::is_past).
    pub fn apply<M>(&mut self, machine: &mut M, id: RequestId, command: &M::Command) -> Option<O>
    where
        M: StateMachine<Output = O>,
        O: Clone,
    {
        if self.is_past(id) {
            return None;
        }
        let output = machine.apply(command);
        self.remember(id, output.clone());
        Some(output)
    }

    /// Caches the output of request `id`. Does nothing if this request, or a later request from the same client, has
    /// already been recorded.
    pub fn remember(&mut self, id: RequestId, output: O) {
        if self.is_past(id) {
            return;
        }
        *grow_to(&mut self.clients, id.client.index()) =
            Some(Session { number: id.number, output });
    }

    /// Iterates over each client's latest request and its output.
    pub fn iter(&self) -> impl Iterator<Item = (RequestId, &O)> {
        (0..).map(ClientId).zip(&self.clients).filter_map(|(client, session)| {
            let Session { number, output } = session.as_ref()?;
            Some((RequestId { client, number: *number }, output))
        })
    }

    fn latest(&self, id: RequestId) -> Option<&Session<O>> {
        self.clients.get(id.client.index())?.as_ref()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kv::{Command, Key, Kv, Output};

    #[test]
    fn a_request_is_applied_once_and_its_answer_kept_until_the_next() {
        let (mut kv, mut sessions) = (Kv::default(), Sessions::default());
        let id = |number| RequestId { client: ClientId(2), number };
        let get = Command::Get { key: Key(0) };
        let put = Command::Put { key: Key(0), value: 1 };
        assert_eq!(sessions.apply(&mut kv, id(1), &get), Some(Output::Absent));
        assert_eq!(sessions.apply(&mut kv, id(2), &put), Some(Output::Done));
        assert_eq!(sessions.apply(&mut kv, id(2), &get), None, "a retry is not applied");
        assert_eq!(sessions.output(id(2)), Some(&Output::Done));
        assert!(
            sessions.is_past(id(1)) && sessions.output(id(1)).is_none(),
            "the request is superseded"
        );
        assert!(!sessions.is_past(RequestId { client: ClientId(0), number: 1 }));
    }
}
