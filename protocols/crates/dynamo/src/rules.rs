//! The rules on which the ring rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::dots::{Dot, Dots};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::Places;

use super::wire::{Copies, Message, Reply};
use super::{Config, Dynamo, Flaw, Level, Membership, Siblings};

/// The number of places of a node on the ring: at least one, so that every member has keys.
pub(super) fn places_by_weight(thousandths: u64, flaw: Option<Flaw>) -> u64 {
    let places = thousandths.div_ceil(1_000);
    if flaw == Some(Flaw::RoundsPlacesDown) { thousandths / 1_000 } else { places }
}

/// The salt of all places on the ring: the same for all nodes, so that they send a key to the same replicas.
pub(super) fn salt(me: NodeId, salt: u64, flaw: Option<Flaw>) -> u64 {
    // String hashes of some languages differ from process to process.
    let by_process = flaw == Some(Flaw::HashesByProcess);
    if by_process { salt ^ u64::from(me.0 + 1) } else { salt }
}

/// The ring with these places. Places are of 64 bits, so that no two nodes get the same one.
pub(super) fn ring(places: impl Iterator<Item = (u64, NodeId)>, flaw: Option<Flaw>) -> Places {
    if flaw == Some(Flaw::SharesPlaces) {
        let places: BTreeMap<u64, NodeId> =
            places.map(|(at, node)| (at >> 48 << 48, node)).collect();
        return places.into_iter().collect();
    }
    places.collect()
}

/// The replicas of a place: the next nodes, each counted once. Two copies on one disk are lost together.
pub(super) fn replicas(ring: &Places, at: u64, count: usize, flaw: Option<Flaw>) -> Vec<NodeId> {
    if flaw == Some(Flaw::RepeatsNodes) {
        return ring.clockwise(at).take(count).collect();
    }
    ring.replicas(at, count)
}

/// The number of nodes that count for the consistency level. Only replicas do, unless the config is sloppy: later reads ask
/// no others.
pub(super) fn counted(
    replicas: &[NodeId],
    nodes: &NodeSet,
    sloppy: bool,
    flaw: Option<Flaw>,
) -> usize {
    let counts_all = sloppy || flaw == Some(Flaw::CountsSubstitutes);
    if counts_all {
        nodes.len()
    } else {
        replicas.iter().filter(|node| nodes.contains(**node)).count()
    }
}

/// Both copies in one. Concurrent values stay side by side, since no client has seen both of them.
pub(super) fn merged(one: &Rc<Siblings>, other: &Rc<Siblings>, flaw: Option<Flaw>) -> Rc<Siblings> {
    if one == other {
        return one.clone();
    }
    let mut copy = (**one).clone();
    copy.merge(other);
    if flaw == Some(Flaw::LastWriteWins) {
        copy.keep_the_last();
    }
    Rc::new(copy)
}

/// The number of old replicas of a key from which a new one needs their copies: each write that a quorum has acknowledged is
/// on one of them.
pub(super) fn needed_sources(old: &NodeSet, flaw: Option<Flaw>) -> usize {
    if flaw == Some(Flaw::FetchesFromOne) { 1 } else { Level::Quorum.of(old.len()) }
}

impl Config {
    /// The silence after which the keeper takes a member off the ring, so that other nodes make up its copies.
    pub(super) fn patience_with_members(&self) -> Option<Duration> {
        self.failover.filter(|_| self.flaw != Some(Flaw::NeverFailsOver))
    }
}

/// Coordinators.
impl Dynamo {
    fn has(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }

    /// Whether the client's latest request has come again. It is not executed twice: a second write would bring back a value
    /// that was replaced in the meantime.
    pub(super) fn is_retry(&self, id: RequestId, latest: u32) -> bool {
        id.number == latest && !self.has(Flaw::WritesAgain)
    }

    /// Reads a key from its replicas: the disk of another node says nothing about it.
    #[track_caller]
    pub(super) fn read(&mut self, cx: &mut Context<Self>, id: RequestId, key: Key, level: Level) {
        if self.has(Flaw::AnswersForOthers) && !self.placement.is_replica(self.me, key) {
            return cx.reply(id, Reply::Values(self.copy_of(key)));
        }
        self.read_replicas(cx, id, key, level);
    }

    /// The writes that a new one replaces: those that its client had seen.
    pub(super) fn replaced(&self, seen: Dots) -> Dots {
        if self.has(Flaw::IgnoresContext) { Dots::default() } else { seen }
    }

    /// The version of a new write. It names this node, since another coordinator may give the same number. The number is one
    /// more than the last that this node gave, whether it still has the key or not.
    pub(super) fn next_version(&mut self, key: Key) -> Dot {
        let given = self.given.entry(key).or_insert(0);
        *given += 1;
        let dot = Dot { by: self.me, number: *given };
        let last = |by| self.copies.get(&key).map_or(0, |copy| copy.seen().up_to(by));
        match self.config.flaw {
            Some(Flaw::VersionsWithoutNode) => Dot { by: NodeId(0), number: last(NodeId(0)) + 1 },
            Some(Flaw::CountsFromOne) => Dot { number: last(self.me) + 1, ..dot },
            _ => dot,
        }
    }

    /// Whether the client gets its reply, now that these nodes have the result on disk: enough of them to show it to later
    /// reads. A read at `one` promises nothing to these.
    pub(super) fn may_reply(
        &self,
        key: Key,
        level: Level,
        is_read: bool,
        holders: &NodeSet,
    ) -> bool {
        self.placement.suffice(level, key, holders)
            || is_read && level == Level::One
            || is_read && self.has(Flaw::NoReadRepair)
            || self.has(Flaw::AnswersAlone)
    }

    /// The nodes that are sent the result of a read: all that lack a part of it, so that no later read shows less.
    pub(super) fn to_repair(&self, behind: NodeSet) -> NodeSet {
        if self.has(Flaw::NoReadRepair) { NodeSet::new() } else { behind }
    }

    /// The nodes that were asked for a key: its replicas, and those that were to stand in for silent ones. These may be silent
    /// too, and then the next ones are asked.
    pub(super) fn asked(&self, key: Key, substitutes: usize) -> NodeSet {
        let mut asked = self.placement.replicas(key);
        if !self.has(Flaw::AsksTheNextOnly) {
            asked.extend(&self.placement.substitutes(key, substitutes));
        }
        asked
    }

    /// Whether the coordinator gives up a write that too few replicas have acknowledged in time. It never does: those that
    /// have the write show it to clients. It goes on asking the others.
    #[track_caller]
    pub(super) fn gives_up(&mut self, cx: &mut Context<Self>, id: RequestId, key: Key) -> bool {
        match self.config.flaw {
            Some(Flaw::RefusesAfterWriting) => {}
            // The value that the write replaced is dropped too.
            Some(Flaw::RollsBack) => self.drop_copy(cx, key),
            _ => return false,
        }
        self.open.remove(&id);
        cx.redirect(id, None);
        true
    }
}

/// Replicas.
impl Dynamo {
    /// Whether a coordinator with this epoch is refused: on its older ring, other nodes make a quorum.
    pub(super) fn is_behind(&self, epoch: u64) -> bool {
        epoch < self.placement.epoch() && !self.has(Flaw::ServesOldRings)
    }

    /// Makes the copies that it wrote durable, before it acknowledges them: a crash must not undo them.
    #[track_caller]
    pub(super) fn sync(&self, cx: &mut Context<Self>) {
        if !self.has(Flaw::AcknowledgesBeforeSync) {
            cx.flush();
        }
    }

    /// Replaces the copy of a key in memory. That of a deleted key has no value, but knows the writes that it covers: without
    /// it, an outdated replica would bring their values back.
    pub(super) fn keep(&mut self, key: Key, copy: Rc<Siblings>) {
        if self.has(Flaw::ForgetsTheDeleted) && copy.values().is_empty() {
            self.copies.remove(&key);
            return;
        }
        self.insert(key, copy);
    }

    /// Hands copies to a replica of their keys. This node keeps its own until the replica has acknowledged them.
    #[track_caller]
    pub(super) fn hand(&mut self, cx: &mut Context<Self>, node: NodeId, parcel: Copies) {
        let sent: Vec<Key> = parcel.keys().copied().collect();
        cx.send(node, Message::Copies(Rc::new(parcel)));
        if self.has(Flaw::DropsUnacknowledged) {
            sent.into_iter().for_each(|key| self.drop_copy(cx, key));
        }
    }

    /// Whether a new ring holds at once: only the first one. The others wait until their nodes have their keys.
    pub(super) fn holds_at_once(&self, now: &Membership) -> bool {
        now.members.is_empty() || self.has(Flaw::SwitchesAtOnce)
    }
}
