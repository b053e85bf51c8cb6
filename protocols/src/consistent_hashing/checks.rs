//! The invariants of consistent hashing, checked on the sample of keys whenever the ring changes.

use std::rc::Rc;

use sim_core::check::{Invariant, Step};
use sim_core::id::RequestId;

use super::ring::Ring;
use super::wire::{Reply, Request};
use super::{KEEPER, Keeper};
use sim_protocol_parts::replies::Accountable;

/// The keeper's ring after this step, unless it is the one seen last.
fn changed(step: &Step<'_, Keeper>, last: Option<&Rc<Ring>>) -> Option<Rc<Ring>> {
    let ring = &step.state.filter(|_| step.node == KEEPER)?.ring;
    last.is_none_or(|last| !Rc::ptr_eq(last, ring)).then(|| Rc::clone(ring))
}

/// `replicas_differ`: each key has as many different servers as there are to be replicas, or all servers.
#[derive(Clone, Default, Hash, Debug)]
pub struct ReplicasDiffer(Option<Rc<Ring>>);

impl Invariant<Keeper> for ReplicasDiffer {
    fn observe(&mut self, step: &Step<'_, Keeper>) -> Result<(), String> {
        let Some(ring) = changed(step, self.0.as_ref()) else { return Ok(()) };
        let ring = self.0.insert(ring);
        for (key, servers) in ring.placement.iter().enumerate() {
            let different = (0..servers.len()).filter(|&at| !servers[..at].contains(&servers[at]));
            if different.count() != ring.copies() {
                let (servers, copies) = (servers.join(", "), ring.copies());
                return Err(format!(
                    "key_{key} is on {servers}, not on {copies} different servers"
                ));
            }
        }
        Ok(())
    }
}

/// `moves_little`: when a server is added or removed, no copy moves between two others.
#[derive(Clone, Default, Hash, Debug)]
pub struct MovesLittle(Option<Rc<Ring>>);

impl Invariant<Keeper> for MovesLittle {
    fn observe(&mut self, step: &Step<'_, Keeper>) -> Result<(), String> {
        let Some(now) = changed(step, self.0.as_ref()) else { return Ok(()) };
        let Some(before) = self.0.replace(Rc::clone(&now)) else { return Ok(()) };
        for (key, (was, is)) in before.placement.iter().zip(&now.placement).enumerate() {
            let from = was.iter().find(|it| !is.contains(it) && now.servers().contains_key(*it));
            let to = is.iter().find(|it| !was.contains(it) && before.servers().contains_key(*it));
            if let Some((from, to)) = from.zip(to) {
                return Err(format!("key_{key} moves from {from} to {to}, which both stay"));
            }
        }
        Ok(())
    }
}

/// The keeper replies by its ring, and to a change as it did the first time.
impl Accountable for Keeper {
    fn account(&self, id: RequestId, request: &Request, reply: &Reply) -> Result<(), String> {
        let due = match request {
            Request::Add(..) | Request::Remove(_) => self.sessions.output(id).cloned(),
            Request::Replicas(key) => Some(self.ring.replicas_of(key)),
            Request::Distribution => Some(self.ring.distribution()),
        };
        match due {
            Some(due) if due == *reply => Ok(()),
            Some(due) => Err(format!("the ring says {due:?}")),
            None => Err("the keeper has not served it".into()),
        }
    }
}
