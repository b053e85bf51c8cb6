//! The requests that a leader has to answer.

use std::fmt::Write as _;

use crate::prelude::*;
use crate::rows::grow_to;

/// Tracks the latest request that a leader has received from each client. The leader does not reply to any other
/// request.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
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

/// Prints what a derive would. A timeline prints this list after every step of a leader, and an outage can add hundreds
/// of clients. Each enclosing struct indents every piece that is written, so the lines are joined first.
impl fmt::Debug for RequestsAwaitingReply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !f.alternate() || self.clients.is_empty() {
            return f
                .debug_struct("RequestsAwaitingReply")
                .field("clients", &self.clients)
                .finish();
        }
        let mut text = String::from("RequestsAwaitingReply {\n    clients: [\n");
        for number in &self.clients {
            writeln!(text, "        {number},")?;
        }
        text.push_str("    ],\n}");
        f.write_str(&text)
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

    #[test]
    fn the_text_is_that_of_a_derive() {
        #[derive(Debug)]
        struct RequestsAwaitingReply {
            clients: Vec<u32>,
        }
        for clients in [vec![], vec![0, 12]] {
            let derived = RequestsAwaitingReply { clients };
            let own = super::RequestsAwaitingReply { clients: derived.clients.clone() };
            assert_eq!(format!("{:#?}", [&own]), format!("{:#?}", [&derived]));
            assert_eq!(format!("{own:?}"), format!("{derived:?}"));
        }
    }
}
