//! Client sessions, which provide read-your-writes and monotonic reads.

use sim_protocol_parts::client::Session;
use sim_protocol_parts::prelude::*;

use super::{ClientOperation, Epoch, Reply, Request, Server, Version};

/// The latest version of each row that a client has written or read.
#[derive(Clone, Default, Hash, Debug)]
pub struct ClientSession(SortedMap<Key, Version>);

/// A sentinel version that is higher than any real version. No replica can satisfy a read that requires it, so the read
/// goes to the leaseholder.
const LEASEHOLDER_ONLY: Version = Version { epoch: Epoch(u64::MAX), length: 0 };

impl Session<Server, ClientOperation> for ClientSession {
    type Reply = Reply;

    fn ask(&self, ask: &ClientOperation) -> Request {
        Request { ask: *ask, seen: self.0.get(&ask.key()).copied().unwrap_or_default() }
    }

    fn hear(&mut self, ask: &ClientOperation, reply: Reply) -> Reply {
        if let ClientOperation::Move(..) | ClientOperation::Split(_) = ask {
            return reply;
        }
        self.0.insert(ask.key(), reply.version);
        if let ClientOperation::PutBoth(_, other, _) = ask {
            // The reply includes the new version of the first row but not of the second. To make sure that the client
            // sees its own write, send the next read of the second row to that row's leaseholder.
            self.0.insert(*other, LEASEHOLDER_ONLY);
        }
        reply
    }
}

/// Compares only the outputs and ignores the versions, because the expected replies in a scenario's script do not
/// include a version.
impl PartialEq for Reply {
    fn eq(&self, other: &Self) -> bool {
        self.output == other.output
    }
}

impl Hash for Reply {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.output.hash(state);
    }
}
