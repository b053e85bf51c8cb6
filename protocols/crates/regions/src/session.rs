//! The session of a client: it reads its own writes, and nothing older than it has read before.

use sim_protocol_parts::client::Session;
use sim_protocol_parts::prelude::*;

use super::{Ask, Epoch, Reply, Request, Server, Version};

/// For each row, the version that a client has written or read.
#[derive(Clone, Default, Hash, Debug)]
pub struct HasSeen(BTreeMap<Key, Version>);

/// No copy has this version, so the row is read at its home.
const AT_HOME: Version = Version { epoch: Epoch(u64::MAX), length: 0 };

impl Session<Server, Ask> for HasSeen {
    type Told = Reply;

    fn ask(&self, ask: &Ask) -> Request {
        Request { ask: *ask, seen: self.0.get(&ask.key()).copied().unwrap_or_default() }
    }

    fn hear(&mut self, ask: &Ask, reply: Reply) -> Reply {
        if let Ask::Move(..) | Ask::Split(_) = ask {
            return reply;
        }
        self.0.insert(ask.key(), reply.version);
        if let Ask::PutBoth(_, other, _) = ask {
            // The reply has the version of the first row only.
            self.0.insert(*other, AT_HOME);
        }
        reply
    }
}

/// Scripts express only the result.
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
