//! The invariants and the goal of the database.

use sim_protocol_parts::prelude::*;

use super::replica::index;
use super::{Entry, Epoch, Message, Record, Server, Shard, Transaction, Version, Write};

/// `one_home`: a shard has at most one leaseholder (its home node) in each epoch.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OneHome(BTreeMap<(Shard, Epoch), NodeId>);

impl Invariant<Server> for OneHome {
    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        for message in step.messages() {
            let Message::Update(shard, update) = message else { continue };
            let (epoch, node) = (update.part.epoch, step.node);
            let home = *self.0.entry((*shard, epoch)).or_insert(node);
            if home != node {
                return Err(format!(
                    "{home} and {node} both held the lease for {shard:?} in epoch {}",
                    epoch.0
                ));
            }
        }
        Ok(())
    }
}

/// `lease_is_exclusive`: while a node serves reads under its lease, no other node holds the shard's
/// lease in a later epoch.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LeaseIsExclusive(BTreeMap<Shard, (Epoch, NodeId)>);

impl Invariant<Server> for LeaseIsExclusive {
    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        for message in step.messages() {
            if let Message::Update(shard, update) = message {
                let now = (update.part.epoch, step.node);
                let latest = self.0.entry(*shard).or_insert(now);
                *latest = now.max(*latest);
            }
        }
        let Some((shard, epoch)) = step.state.and_then(|server| server.read_in) else {
            return Ok(());
        };
        // A step that waits for the disk is observed when the wait is over (rule 13). Its read took place before the
        // wait, and the lease may rightly have ended since.
        if step.effects.iter().any(|effect| matches!(effect, Effect::Flush)) {
            return Ok(());
        }
        match self.0.get(&shard).filter(|(latest, home)| *latest > epoch && *home != step.node) {
            Some((latest, home)) => Err(format!(
                "node {} was still serving reads of {shard:?} under its lease from \
                 epoch {} after node {home} had acquired the lease in epoch {}",
                step.node, epoch.0, latest.0
            )),
            None => Ok(()),
        }
    }
}

/// The committed entries of each shard, in the order in which nodes take them in.
#[derive(Clone, Default, Hash, Debug)]
struct Committed {
    logs: BTreeMap<Shard, Vec<Entry>>,
    known: BTreeMap<(NodeId, Shard), u64>,
}

impl Committed {
    /// Calls a function with each entry that a node has taken in. The flag says whether it is the first node.
    fn follow(
        &mut self,
        step: &Step<'_, Server>,
        mut see: impl FnMut(Shard, Entry, Entry, bool) -> Result<(), String>,
    ) -> Result<(), String> {
        let Some(server) = step.state else { return Ok(()) };
        for (&shard, replica) in &server.replicas {
            let length = replica.rows.version.length;
            let known = self.known.entry((step.node, shard)).or_default();
            let from = if *known > length { 0 } else { *known }; // It has restarted.
            *known = length;
            for at in index(from)..index(length) {
                let (entry, log) = (replica.log[at], self.logs.entry(shard).or_default());
                let is_new = log.len() <= at;
                if is_new {
                    log.push(entry);
                }
                see(shard, entry, log[at], is_new)?;
            }
        }
        Ok(())
    }
}

/// `committed_is_final`: all replicas apply the same writes in the same order.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct CommittedIsFinal(Committed);

impl Invariant<Server> for CommittedIsFinal {
    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        let node = step.node;
        self.0.follow(step, |shard, entry, first, _| match entry == first {
            true => Ok(()),
            false => Err(format!(
                "node {node} committed `{:?}` in {shard:?}, but another replica committed \
                 `{:?}` at the same log position",
                entry.write, first.write
            )),
        })
    }
}

/// `one_shard`: a row is written in only one shard at a time.
///
/// A shard that was divided writes no row that has left it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OneShard {
    entries: Committed,
    /// The first row that has left each shard.
    left: BTreeMap<Shard, Key>,
}

impl Invariant<Server> for OneShard {
    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        let Self { entries, left } = self;
        entries.follow(step, |shard, entry, _, is_new| {
            if let Write::Split(from, _) = entry.write {
                let left = left.entry(shard).or_insert(from);
                *left = from.min(*left);
            }
            match (entry.write.row(), left.get(&shard)) {
                (Some(row), Some(left)) if is_new && row >= *left => Err(format!(
                    "{shard:?} applied `{:?}` after row {row:?} had moved to another shard",
                    entry.write
                )),
                _ => Ok(()),
            }
        })
    }
}

/// `atomic`: both rows of a transaction are written, or neither.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Atomic {
    entries: Committed,
    /// The latest home of each shard. No earlier one commits anything after it.
    homes: BTreeMap<Shard, Epoch>,
    committed: BTreeSet<Transaction>,
    aborted: BTreeSet<Transaction>,
    /// The transactions whose second row is written, and the first one not yet.
    halves: BTreeSet<Transaction>,
}

impl Invariant<Server> for Atomic {
    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        let Self { entries, homes, committed, aborted, halves } = self;
        let Some(server) = step.state else { return Ok(()) };
        entries.follow(step, |shard, entry, _, is_new| {
            let half = match entry.write {
                _ if !is_new => None,
                Write::Commit(it) => {
                    committed.insert(it);
                    halves.remove(&it);
                    Some(it).filter(|it| aborted.contains(it))
                }
                Write::Finish(it, false) => {
                    aborted.insert(it);
                    Some(it).filter(|it| committed.contains(it))
                }
                Write::Finish(it, true) if !committed.contains(&it) => {
                    halves.insert(it);
                    let home = homes.get(&server.shard(it.keys.0));
                    Some(it).filter(|it| home.is_some_and(|home| *home > it.epoch))
                }
                Write::Home(..) => {
                    homes.insert(shard, entry.epoch);
                    let is_over = |it: &&Transaction| {
                        server.shard(it.keys.0) == shard && it.epoch < entry.epoch
                    };
                    halves.iter().find(is_over).copied()
                }
                Write::Finish(..) | Write::Put(..) | Write::Prepare(_) | Write::Split(..) => None,
            };
            match half {
                Some(it) => Err(format!("transaction `{it:?}` wrote only one of its two rows")),
                None => Ok(()),
            }
        })
    }
}

/// `survives`: an acknowledged write is on disk in two regions, unless its row is pinned to one.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Survives(BTreeMap<(Shard, NodeId), Version>);

impl Invariant<Server> for Survives {
    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        for record in step.records() {
            if let Record::Log(shard, part) = record {
                let has = self.0.entry((*shard, step.node)).or_default();
                *has = part.version().max(*has);
            }
        }
        let Some(server) = step.state else { return Ok(()) };
        // After a restart, it may have more than it was seen to write.
        for (shard, replica) in &server.replicas {
            let has = self.0.entry((*shard, step.node)).or_default();
            *has = replica.version().max(*has);
        }
        let Some((shard, version)) = server.acknowledged else { return Ok(()) };
        if server.truth.is_pinned(shard) {
            return Ok(());
        }
        // The reply to a retry may have the version of the shard from which this one was divided.
        let log = &server.replicas[&shard].log;
        let entry = version.length.checked_sub(1).and_then(|last| log.get(index(last)));
        if entry.is_none_or(|entry| entry.epoch != version.epoch) {
            return Ok(());
        }
        let copies = self.0.range((shard, NodeId(0))..=(shard, NodeId(u32::MAX)));
        let with = copies.map(|((_, node), has)| (*node, u64::from(*has >= version)));
        if server.truth.in_two(with) == 0 {
            return Err(format!(
                "node {} acknowledged version {version:?} of {shard:?} when it was stored \
                 in only one region",
                step.node
            ));
        }
        Ok(())
    }
}

/// `promises_are_kept`: a node never accepts an epoch older than the one it promised, and keeps its
/// promises and logs across a crash.
///
/// After a restart it has each of its shards, with that epoch and its log.
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct PromisesAreKept(BTreeMap<NodeId, (u32, Vec<Promise>)>);

type Promise = (Shard, Epoch, Version);

impl Invariant<Server> for PromisesAreKept {
    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        let (Some(server), node) = (step.state, step.node) else { return Ok(()) };
        for message in step.messages() {
            let (shard, epoch, is_home) = match message {
                Message::Promise(shard, epoch, _) => (shard, *epoch, false),
                Message::Update(shard, update) => (shard, update.part.epoch, true),
                _ => continue,
            };
            let replica = &server.replicas[shard];
            if replica.promised < epoch || !is_home && replica.duty.is_some() {
                return Err(format!(
                    "{node} promised epoch {} of {shard:?}, but accepted an older epoch",
                    epoch.0
                ));
            }
        }
        let (incarnation, had) = self.0.entry(node).or_default();
        if std::mem::replace(incarnation, step.incarnation) != step.incarnation {
            for (shard, epoch, version) in had.iter() {
                let replica = server.replicas.get(shard);
                if replica.is_none_or(|it| it.promised < *epoch || it.version() < *version) {
                    return Err(format!(
                        "node {node} lost state in a crash: it had promised epoch {} and \
                         stored version {version:?} of {shard:?}",
                        epoch.0
                    ));
                }
            }
        }
        had.clear();
        had.extend(server.replicas.iter().map(|(shard, it)| (*shard, it.promised, it.version())));
        Ok(())
    }
}

/// `stays_in_region`: a pinned row is never stored outside its region.
#[derive(Clone, Copy, Default, Hash, Debug, Described)]
pub struct StaysInRegion;

impl Invariant<Server> for StaysInRegion {
    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        let Some(server) = step.state else { return Ok(()) };
        let is_away = |shard: &Shard| {
            server.truth.is_pinned(*shard) && !server.truth.is_near(step.node, *shard)
        };
        for record in step.records() {
            if let Record::Log(shard, _) | Record::Divided(shard, _) = record
                && is_away(shard)
            {
                return Err(format!(
                    "node {} stored {shard:?}, which was pinned to another region",
                    step.node
                ));
            }
        }
        Ok(())
    }
}

/// `replicated`: every running replica has received all committed writes.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Replicated {
    shards: BTreeMap<Shard, BTreeMap<NodeId, u64>>,
    /// The replicas that lack something.
    behind: BTreeSet<(Shard, NodeId)>,
    since: Option<Time>,
}

impl Replicated {
    fn look(&mut self, time: Time, shard: Shard) {
        let Some(lengths) = self.shards.get(&shard) else { return };
        let most = lengths.values().max().copied().unwrap_or(0);
        for (node, length) in lengths {
            if *length < most {
                self.behind.insert((shard, *node));
            } else {
                self.behind.remove(&(shard, *node));
            }
        }
        self.since = if self.behind.is_empty() { self.since.or(Some(time)) } else { None };
    }
}

impl Goal<Server> for Replicated {
    fn observe(&mut self, step: &Step<'_, Server>) {
        let Some(server) = step.state else { return };
        for (&shard, replica) in &server.replicas {
            let length = replica.rows.version.length;
            if self.shards.entry(shard).or_default().insert(step.node, length) != Some(length) {
                self.look(step.time, shard);
            }
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.behind.retain(|(_, other)| *other != node);
        for shard in self.shards.keys().copied().collect::<Vec<_>>() {
            self.shards.entry(shard).or_default().remove(&node);
            self.look(time, shard);
        }
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        let mut told = self
            .behind
            .iter()
            .map(|(shard, node)| format!("{node}'s replica of {shard:?} is behind"));
        told.join("; ")
    }
}

#[cfg(test)]
mod tests {
    use sim_core::context::{Destination, Effect};

    use super::super::testing::{X, ask, has, home, log, node, put};
    use super::super::{Ask, Write};
    use super::*;
    use sim_protocol_parts::testing::step;

    #[test]
    fn a_record_counts_that_a_restarted_replica_has_found() {
        let mut home = home(0, None);
        home.asked(1, ask(Ask::Put(X, 7)));
        home.hears(1, has(Shard(0), 2));
        let mut check = Survives::default();
        assert!(check.observe(&step(0, &*home, &[])).is_err());
        let mut replica = node(1, None);
        let first = Entry { epoch: Epoch(1), write: Write::Home(NodeId(0), None) };
        replica.finds([Record::Log(Shard(0), log(1, &[first, put(1, 1)]))]);
        assert!(check.observe(&step(1, &*replica, &[])).is_ok());
        assert!(check.observe(&step(0, &*home, &[])).is_ok());
    }

    #[test]
    fn a_promise_binds_a_replica_and_survives_a_crash() {
        let message = Message::Promise(Shard(0), Epoch(2), log(1, &[]).into());
        let promises = [Effect::Send { to: Destination::One(NodeId(2)), message }];
        let (mut check, unbound, mut bound) =
            (PromisesAreKept::default(), node(1, None), node(1, None));
        bound.finds([Record::Promised(Shard(0), Epoch(2))]);
        let error = check.observe(&step(1, &unbound, &promises));
        assert_eq!(
            error,
            Err("n1 promised epoch 2 of shard 1, but accepted an older epoch".into())
        );
        assert_eq!(check.observe(&step(1, &bound, &promises)), Ok(()));
        let restarts =
            |node: &Server| check.clone().observe(&Step { incarnation: 1, ..step(1, node, &[]) });
        assert_eq!(restarts(&bound), Ok(()));
        let error = "node n1 lost state in a crash: it had promised epoch 2 and stored version 1.0 \
             of shard 1";
        assert_eq!(restarts(&unbound), Err(error.into()));
    }
}
