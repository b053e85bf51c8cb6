//! The invariants of consistent hashing, which are checked against a sample of keys whenever the ring changes.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replies::ReplyValidator;

use super::ring::{HashRing, SampleKey, SharedServerName};
use super::wire::{Record, Reply, Request};
use super::{KEEPER, RingManager};

/// Returns the hash ring as it is after `step`, if it differs from `last`. Returns `None` if the ring is unchanged, or
/// if the step did not run on the node that stores the ring.
fn changed(step: &Step<'_, RingManager>, last: Option<&Rc<HashRing>>) -> Option<Rc<HashRing>> {
    let ring = &step.state.filter(|_| step.node == KEEPER)?.ring;
    last.is_none_or(|last| !Rc::ptr_eq(last, ring)).then(|| Rc::clone(ring))
}

/// Returns the lowest number of a key in any of the groups, together with what is known about its group.
fn lowest_key<'a, T>(groups: impl Iterator<Item = (&'a [SampleKey], T)>) -> Option<(u32, T)> {
    let lowest = |keys: &[SampleKey]| keys.iter().map(|key| key.number).min();
    groups.filter_map(|(keys, fact)| Some((lowest(keys)?, fact))).min_by_key(|(key, _)| *key)
}

/// `replicas_on_distinct_servers`: the replicas of a key are on distinct servers, or on all servers if there are
/// too few.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct DistinctReplicas(Option<Rc<HashRing>>);

impl Invariant<RingManager> for DistinctReplicas {
    fn observe(&mut self, step: &Step<'_, RingManager>) -> Result<(), String> {
        let Some(ring) = changed(step, self.0.as_ref()) else { return Ok(()) };
        let ring = self.0.insert(ring);
        let replica_count = ring.replica_count();
        let wrong = ring.placement().filter(|(_, servers)| {
            let different = (0..servers.len()).filter(|&at| !servers[..at].contains(&servers[at]));
            different.count() != replica_count
        });
        let Some((key, servers)) = lowest_key(wrong) else { return Ok(()) };
        let servers = servers.iter().join(", ");
        Err(format!(
            "the replicas of key_{key} are on [{servers}], but should be on {replica_count} \
             distinct servers"
        ))
    }
}

/// `minimal_key_movement`: adding or removing a server never moves a key between two other servers.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct MinimalKeyMovement(Option<Rc<HashRing>>);

impl Invariant<RingManager> for MinimalKeyMovement {
    fn observe(&mut self, step: &Step<'_, RingManager>) -> Result<(), String> {
        let Some(now) = changed(step, self.0.as_ref()) else { return Ok(()) };
        let Some(before) = self.0.replace(Rc::clone(&now)) else { return Ok(()) };
        let changes = before.placement_with(&now).filter(|(_, was, is)| was != is);
        let needless = changes.filter_map(|(keys, was, is)| {
            let from = was.iter().find(|server| !is.contains(server) && now.contains(server))?;
            let to = is.iter().find(|server| !was.contains(server) && before.contains(server))?;
            Some((keys, (from, to)))
        });
        let Some((key, (from, to))) = lowest_key(needless) else { return Ok(()) };
        Err(format!(
            "key_{key} moved from {from} to {to}, although neither server was added or removed"
        ))
    }
}

/// `moved_key_count_correct`: the reply to a membership change reports how many keys changed servers.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AccurateMovedKeyCount(Option<Rc<HashRing>>);

impl Invariant<RingManager> for AccurateMovedKeyCount {
    fn observe(&mut self, step: &Step<'_, RingManager>) -> Result<(), String> {
        let Some(now) = changed(step, self.0.as_ref()) else { return Ok(()) };
        let Some(before) = self.0.replace(Rc::clone(&now)) else { return Ok(()) };
        let Some((id, Reply::Affects(reported))) = step.replies().next() else { return Ok(()) };
        let is_subset = |one: &[SharedServerName], other: &[SharedServerName]| {
            one.iter().all(|server| other.contains(server))
        };
        let changes = before
            .placement_with(&now)
            .filter(|(_, was, is)| !is_subset(was, is) || !is_subset(is, was));
        let affected: usize = changes.map(|(keys, ..)| keys.len()).sum();
        if affected == *reported {
            return Ok(());
        }
        Err(format!(
            "{id} changed the placement of {affected} keys, but {KEEPER} reported {reported}"
        ))
    }
}

/// `at_most_once_ring_changes`: a change is executed once, even if its request is duplicated or delayed.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AtMostOnceMembershipChanges(BTreeSet<RequestId>);

impl Invariant<RingManager> for AtMostOnceMembershipChanges {
    fn observe(&mut self, step: &Step<'_, RingManager>) -> Result<(), String> {
        step.records()
            .find(|Record(id, _)| !self.0.insert(*id))
            .map_or(Ok(()), |Record(id, request)| {
                Err(format!("{KEEPER} executed {id} {request:?} a second time"))
            })
    }
}

/// `ring_changes_durable`: an acknowledged change survives a restart of the node that stores the ring.
///
/// A change may be lost if the node crashed while executing it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct MembershipDurability {
    ring: Option<Rc<HashRing>>,
    incarnation: u32,
    /// The number of steps that were interrupted by a crash since `ring` was last updated. Each of these steps may have
    /// added or removed one server.
    in_doubt: usize,
}

impl Invariant<RingManager> for MembershipDurability {
    fn observe(&mut self, step: &Step<'_, RingManager>) -> Result<(), String> {
        if step.node != KEEPER {
            return Ok(());
        }
        let Some(RingManager { ring: now, .. }) = step.state else {
            self.in_doubt += 1;
            return Ok(());
        };
        let in_doubt = std::mem::take(&mut self.in_doubt);
        let restarted =
            std::mem::replace(&mut self.incarnation, step.incarnation) != step.incarnation;
        let Some(before) = self.ring.replace(Rc::clone(now)).filter(|_| restarted) else {
            return Ok(());
        };
        let [was, is] = [&before, now].map(|ring| BTreeSet::from_iter(ring.servers().keys()));
        if was.symmetric_difference(&is).count() <= in_doubt {
            return Ok(());
        }
        Err(format!(
            "{KEEPER} listed the servers {before:?} before its restart, but \
             {now:?} afterwards"
        ))
    }
}

/// Checks that queries are answered from the current ring, and that a retried change gets its original reply.
impl ReplyValidator for RingManager {
    fn account(&self, id: RequestId, request: &Request, reply: &Reply) -> Result<(), String> {
        let expected = match request {
            Request::Add(..) | Request::Remove(_) => self.sessions.output(id).cloned(),
            Request::Replicas(key) => Some(self.ring.replicas_of(key)),
            Request::Distribution => Some(self.ring.distribution()),
        };
        match expected {
            Some(expected) if expected == *reply => Ok(()),
            Some(expected) => {
                Err(format!("according to the ring, the reply should be {expected:?}"))
            }
            None => Err("the node that stores the ring has not executed this request".into()),
        }
    }
}
