//! A replica of a shard: a log, and the rows after its committed entries.

use sim_protocol_parts::prelude::*;

use super::home::Home;
use super::{Claim, Cx, Entry, Epoch, Part, Record, Rows, Server, Shard, Update, Version, rules};

/// A replica of a shard.
#[derive(Clone, Debug)]
pub struct Replica {
    /// It obeys no older epoch.
    pub(super) promised: Epoch,
    /// The latest epoch that another replica has told it of. The next claim is for a later one.
    pub(super) heard: Epoch,
    /// The epoch of the home that its log came from.
    pub(super) accepted: Epoch,
    pub(super) log: Vec<Entry>,
    /// The rows after the committed entries.
    pub(super) rows: Rows,
    /// The home, if it is known.
    pub(super) home: Option<NodeId>,
    /// Until then, it promises nothing to another home.
    pub(super) lease: Time,
    /// Without a home, it claims the shard then.
    pub(super) turn: Time,
    /// At that time, by the clock of this node, its rows had every committed write.
    pub(super) fresh: Time,
    /// The claim of this node, with the promises for it.
    pub(super) claim: Option<(Claim, BTreeMap<NodeId, Rc<Part>>)>,
    /// The part of the state that only the home has.
    pub(super) duty: Option<Home>,
}

impl Replica {
    /// A replica of a new shard, in its first epoch.
    pub(super) const fn new(home: Option<NodeId>, epoch: Epoch, rows: Rows) -> Self {
        Self {
            promised: epoch,
            heard: epoch,
            accepted: epoch,
            log: Vec::new(),
            rows,
            home,
            lease: Time::ZERO,
            turn: Time::ZERO,
            fresh: Time::ZERO,
            claim: None,
            duty: None,
        }
    }

    pub(super) fn length(&self) -> u64 {
        self.log.len() as u64
    }

    /// The log with the greatest one has everything that was committed.
    pub(super) fn version(&self) -> Version {
        Version { epoch: self.accepted, length: self.length() }
    }

    /// The log from an entry on.
    pub(super) fn part(&self, from: u64) -> Part {
        let entries = self.log.get(index(from)..).unwrap_or_default().to_vec();
        Part { epoch: self.accepted, from, entries }
    }

    /// The length of its log, as far as it equals that of the home of an epoch: what is committed does, and anything
    /// else only if it came from there.
    pub(super) fn common(&self, epoch: Epoch) -> u64 {
        if self.accepted == epoch { self.length() } else { self.rows.version.length }
    }

    /// Replaces the log from an entry on. The log of one home only grows, so a delayed part may be shorter.
    pub(super) fn take_in(&mut self, part: &Part) {
        let known = if self.accepted == part.epoch { self.length() - part.from } else { 0 };
        self.log.truncate(index(part.from + known));
        self.log.extend(part.entries.iter().skip(index(known)));
        self.accepted = part.epoch;
        self.promised = self.promised.max(part.epoch);
    }
}

/// A length of a log as an index.
pub(super) fn index(length: u64) -> usize {
    usize::try_from(length).expect("a log fits into memory")
}

impl Server {
    /// The home appends to the log of this replica. An older home learns that there is a newer epoch.
    pub(super) fn on_update(&mut self, cx: &mut Cx, from: NodeId, shard: Shard, update: &Update) {
        let (part, until) = (&update.part, cx.now().saturating_add(self.config.lease));
        let Some(replica) = self.replicas.get_mut(&shard) else { return };
        if matches!(&replica.claim, Some((claim, _)) if claim.given_up == Some(part.epoch)) {
            return; // That home has given the shard up since.
        }
        if rules::obeys(part.epoch, replica.promised, self.flaw) {
            if replica.home != Some(from) {
                (replica.home, replica.duty) = (Some(from), None);
            }
            if part.epoch > replica.promised {
                // After a restart, it still knows whose lease it has promised to respect.
                cx.persist(Record::Promised(shard, part.epoch));
            }
            (replica.promised, replica.lease, replica.claim) = (part.epoch, until, None);
            if part.from <= replica.common(part.epoch) {
                if part.epoch > replica.accepted || part.version().length > replica.length() {
                    replica.take_in(part);
                    cx.persist(Record::Log(shard, part.clone()));
                }
                self.commit(cx, shard, update.committed);
                self.replica(shard).fresh = self.replica(shard).fresh.max(update.fresh);
            }
            self.wait_for_turn(cx, shard);
        }
        self.answer_update(cx, from, shard, update);
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{log, node, put, update};
    use super::*;

    fn lengths(node: &Server) -> (u64, u64) {
        let replica = &node.replicas[&Shard(0)];
        (replica.length(), replica.rows.version.length)
    }

    #[test]
    fn a_replica_keeps_what_is_committed_and_replaces_the_rest() {
        let mut node = node(1, None);
        node.hears(0, update(log(1, &[put(1, 1), put(1, 2), put(1, 3)]), 1));
        assert_eq!(lengths(&node), (3, 1));
        node.hears(0, update(log(1, &[put(1, 1)]), 1));
        assert_eq!(lengths(&node), (3, 1), "a delayed update of the same home is shorter");
        node.hears(2, update(log(2, &[put(1, 1), put(2, 4)]), 2));
        assert_eq!(lengths(&node), (2, 2));
    }

    #[test]
    fn an_older_home_is_refused() {
        let refuses = |flaw| {
            let mut node = node(1, flaw);
            node.hears(2, update(log(2, &[put(2, 1)]), 0));
            node.hears(0, update(log(1, &[put(1, 1), put(1, 2)]), 0));
            lengths(&node).0 == 1
        };
        assert!(refuses(None));
        assert!(!refuses(Some(Flaw::ObeysOldHomes)));
    }
}
