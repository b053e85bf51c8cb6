//! The catalogue, which stores the current snapshot and replaces it by compare-and-swap.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::flaw::Flaw;
use super::{AttemptId, Cx, Message, Record, Snapshot};

/// The node that stores the table's current snapshot.
#[derive(Clone, Debug)]
pub struct Catalogue {
    pub(super) flaw: Option<Flaw>,
    pub(super) snapshot: Snapshot,
    /// Each client's last committed request, and the attempt that committed it.
    pub(super) committed: Sessions<AttemptId>,
}

impl Catalogue {
    pub(super) fn new(flaw: Option<Flaw>) -> Self {
        Self { flaw, snapshot: Snapshot::default(), committed: Sessions::default() }
    }

    pub(super) fn handle(&mut self, cx: &mut Cx, from: NodeId, message: Message) {
        match message {
            Message::Load(attempt) => {
                let committed = self.committed.output(attempt.id).copied();
                cx.send(from, Message::Loaded(attempt, self.snapshot.clone(), committed));
            }
            Message::Commit(attempt, snapshot) => self.swap(cx, from, attempt, snapshot),
            Message::ListUsed => cx.send(from, Message::Used(self.snapshot.files.clone())),
            _ => {}
        }
    }

    fn swap(&mut self, cx: &mut Cx, from: NodeId, attempt: AttemptId, mut snapshot: Snapshot) {
        match self.committed.output(attempt.id) {
            // This is a duplicate of a commit request that already succeeded, so send the confirmation again.
            Some(committed) if *committed == attempt => {
                return cx.send(from, Message::Committed(attempt));
            }
            // Ignore the request. The client has since committed a newer request, so the outcome of this attempt is no
            // longer stored.
            None if self.committed.is_past(attempt.id) => return,
            _ => {}
        }
        if !self.may_replace(&snapshot) {
            cx.reached("conflict");
            return cx.send(from, Message::Conflict(attempt));
        }
        snapshot.number = self.snapshot.number + 1;
        cx.persist(Record::Snapshot(attempt, snapshot.clone()));
        self.install(attempt, snapshot);
        cx.send(from, Message::Committed(attempt));
    }

    pub(super) fn install(&mut self, attempt: AttemptId, snapshot: Snapshot) {
        self.snapshot = snapshot;
        self.committed.remember(attempt.id, attempt);
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{attempt, node};
    use super::*;

    #[test]
    fn a_snapshot_replaces_only_its_parent() {
        let commit = |number, parent| {
            Message::Commit(attempt(number), Snapshot { parent, ..Snapshot::default() })
        };
        let second = |flaw| {
            let mut catalogue = node(0, flaw);
            let done = catalogue.deliver_message(2, commit(1, 0));
            assert_eq!(done.last().map(String::as_str), Some("-> n2 Committed(c1#1 n2.1)"));
            assert_eq!(
                catalogue.deliver_message(2, commit(1, 0)),
                ["-> n2 Committed(c1#1 n2.1)"],
                "a duplicate"
            );
            catalogue.deliver_message(3, commit(2, 0))
        };
        assert_eq!(second(None), ["reached conflict", "-> n3 Conflict(c1#1 n2.2)"]);
        assert_eq!(
            second(Some(Flaw::NoCompareAndSwap)).last().map(String::as_str),
            Some("-> n3 Committed(c1#1 n2.2)")
        );
    }
}
