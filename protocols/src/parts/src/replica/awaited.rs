//! The requests that a leader has to answer.

use crate::prelude::*;
use crate::rows::grow_to;

/// Tracks the latest request that a leader has received from each client. The leader does not reply to any other
/// request.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct RequestsAwaitingReply {
    clients: Vec<u32>,
}

impl RequestsAwaitingReply {
    /// Records that a client is waiting for this leader to reply to `id`.
    pub fn expect(&mut self, id: RequestId) {
        let latest = grow_to(&mut self.clients, id.client.index());
        *latest = id.number.max(*latest);
    }

    /// Returns whether the client is still waiting for a reply to `id`.
    pub fn is_awaited(&self, id: RequestId) -> bool {
        self.clients.get(id.client.index()) == Some(&id.number)
    }
}

#[cfg(test)]
mod tests {
    use sim_core::ClientId;

    use super::*;

    const fn request(client: u32, number: u32) -> RequestId {
        RequestId { client: ClientId(client), number }
    }

    #[test]
    fn a_client_waits_for_its_latest_request_alone() {
        let mut awaited = RequestsAwaitingReply::default();
        awaited.expect(request(1, 2));
        awaited.expect(request(1, 1));
        assert!(awaited.is_awaited(request(1, 2)));
        assert!(!awaited.is_awaited(request(1, 1)));
        assert!(!awaited.is_awaited(request(0, 1)));
    }
}
