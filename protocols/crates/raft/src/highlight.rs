//! Selects what the HTML view shows: each node's term, vote and log.

use sim_protocol_parts::highlight::StateSummaryWriter;
use sim_protocol_parts::machine::StateMachine;

use super::{Index, Raft};

impl<M: StateMachine> Raft<M> {
    /// Displays this node. Protocols that embed Raft call this too.
    pub fn highlight(&self, highlights: &mut dyn StateSummaryWriter) {
        highlights.number("term", self.term.0);
        highlights.field("voted for", &self.vote);
        highlights.field("leader", &self.leader);
        highlights.field("commit", &self.commit);
        let indexes = self.log.base().index.0 + 1..=self.log.last().index.0;
        highlights.log(indexes, Some(self.commit.0), &|index| {
            self.log.entry(Index(index)).map(|entry| (entry.term.0, entry as _))
        });
    }
}
