//! The rules on which the ring rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::ring::{Ring, Server};
use super::{Flaw, Keeper, Record};

impl Ring {
    /// The search for a key begins at the first virtual node from its place on. That does not depend on the number of virtual
    /// nodes, so a new server takes keys and moves no others.
    pub(super) fn first_of(&self, place: u128) -> usize {
        if self.config.flaw == Some(Flaw::HashesModulo) {
            let remainder = place.checked_rem(self.virtual_nodes.len() as u128).unwrap_or(0);
            return usize::try_from(remainder).expect("below a length");
        }
        self.virtual_nodes.partition_point(|(other, _)| *other < place)
    }

    /// A second virtual node of a server is no further replica: both copies would be lost together.
    pub(super) fn is_further(&self, server: &Server, replicas: &[Server]) -> bool {
        !replicas.contains(server) || self.config.flaw == Some(Flaw::CountsVirtualNodes)
    }

    /// A key is affected if it loses a server, and also if it only gains one: a copy has to be made.
    pub(super) fn differ(&self, was: &[Server], is: &[Server]) -> bool {
        let gains = was.len() < is.len() && self.config.flaw != Some(Flaw::OverlooksNewCopies);
        gains || was.iter().any(|server| !is.contains(server))
    }
}

impl Keeper {
    /// A change is durable before its reply: the client relies on it after a crash too.
    #[track_caller]
    pub(super) fn keep(&self, cx: &mut Context<Self>, change: Record) {
        cx.write(change);
        if self.ring.config.flaw != Some(Flaw::AnswersBeforeSync) {
            cx.flush();
        }
    }

    /// A request is a retry if its client's last change is this one or a later one: a copy may be delayed for any time.
    pub(super) fn is_retry(&self, id: RequestId) -> bool {
        match self.ring.config.flaw {
            Some(Flaw::RepeatsOldChanges) => self.sessions.output(id).is_some(),
            _ => self.sessions.is_past(id),
        }
    }
}
