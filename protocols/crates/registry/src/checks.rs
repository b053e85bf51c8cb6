//! The invariants and liveness property of service discovery.

use std::sync::Arc;

use sim_protocol_parts::prelude::*;

use super::wire::{ServiceList, key};
use super::{DiscoveryNode, REGISTRY, Registry};

/// Returns the registry's state after `step`. Returns `None` if the step ran on another node or was interrupted by a
/// crash.
fn registry<'a>(step: &Step<'a, DiscoveryNode>) -> Option<&'a Registry> {
    match step.state {
        Some(DiscoveryNode::Registry(registry)) => Some(registry),
        _ => None,
    }
}

/// `no_expired_services_listed`: no reply lists a service that has been silent for longer than its lease.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoExpiredServices {
    /// The time of each service's last renewal, on the registry's clock and in simulated time.
    last_renewal: SortedMap<NodeId, (Time, Time)>,
}

impl Invariant<DiscoveryNode> for NoExpiredServices {
    fn observe(&mut self, step: &Step<'_, DiscoveryNode>) -> Result<(), String> {
        let Some(registry) = registry(step) else { return Ok(()) };
        for (service, renewed) in registry.renewed() {
            let last_renewal = self.last_renewal.entry(service).or_insert((renewed, step.time));
            if last_renewal.0 != renewed {
                *last_renewal = (renewed, step.time);
            }
        }
        // Allow 1 % of slack, because the registry measures leases with its own clock, which may run slightly slow.
        let longest = Duration::from_nanos(registry.config.lease.as_nanos() / 100 * 101);
        // If the step waited for a disk sync, measure the time since the last renewal as of the moment when the reply
        // was computed, using the registry's clock. A lease may legitimately expire during the sync, just as it may
        // while the reply is in transit.
        let has_waited = step.effects.iter().any(|effect| matches!(effect, Effect::Flush));
        let silence_since = |(renewed, last_renewal): (Time, Time)| match has_waited {
            true => registry.last_reply_at.since(renewed),
            false => step.time.since(last_renewal),
        };
        for (id, list) in step.replies() {
            let silences = self
                .last_renewal
                .iter()
                .map(|(&service, last_renewal)| (service, silence_since(*last_renewal)));
            let mut expired = silences.filter(|(_, silence)| *silence > longest);
            if let Some((service, silence)) =
                expired.find(|(service, _)| list.0.contains(&key(*service)))
            {
                return Err(format!(
                    "the reply to {id} listed service {service}, which had been silent \
                     for {silence}"
                ));
            }
        }
        Ok(())
    }
}

/// `no_missed_notifications`: no client keeps waiting for a change that has already happened.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoMissedNotifications;

impl Invariant<DiscoveryNode> for NoMissedNotifications {
    fn observe(&mut self, step: &Step<'_, DiscoveryNode>) -> Result<(), String> {
        match registry(step).and_then(Registry::left_behind) {
            Some(client) => Err(format!(
                "client {client} was watching for changes, but was not notified of the latest one"
            )),
            None => Ok(()),
        }
    }
}

/// `notified_changes_durable`: a change that was reported to a client survives a crash of the registry.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct RegistryDurability {
    /// The list most recently sent to a client, or `None` if the registry has written a change since.
    last_sent: Option<Arc<ServiceList>>,
}

impl Invariant<DiscoveryNode> for RegistryDurability {
    fn observe(&mut self, step: &Step<'_, DiscoveryNode>) -> Result<(), String> {
        let current = registry(step).map(|registry| &registry.list.shared);
        for effect in step.effects {
            match effect {
                Effect::Write { .. } => self.last_sent = None,
                Effect::Reply { reply, .. } => {
                    // Reuse the registry's `Arc` if possible, so that later equality checks only have to compare
                    // pointers.
                    let shared = current.filter(|list| list.as_ref() == reply).cloned();
                    self.last_sent = shared.or_else(|| Some(Arc::new(reply.clone())));
                }
                _ => {}
            }
        }
        match current.zip(self.last_sent.as_ref()) {
            Some((list, last_sent)) if list != last_sent => Err(format!(
                "the service list on {REGISTRY} was `{list:?}`, although a client had already \
                 received `{last_sent:?}`"
            )),
            _ => Ok(()),
        }
    }
}

/// `lists_exactly_live_services`: eventually the list contains exactly the services that are up.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct EventualDiscovery {
    up: SortedSet<NodeId>,
    list: Arc<ServiceList>,
    since: Option<Time>,
}

impl EventualDiscovery {
    fn update(&mut self, now: Time) {
        let is_met = self.list.0.len() == self.up.len()
            && self.up.iter().all(|service| self.list.0.contains(&key(*service)));
        self.since = is_met.then(|| self.since.unwrap_or(now));
    }
}

impl LivenessChecker<DiscoveryNode> for EventualDiscovery {
    fn observe(&mut self, step: &Step<'_, DiscoveryNode>) {
        let has_changed = match registry(step).map(|registry| &registry.list.shared) {
            Some(list) if Arc::ptr_eq(list, &self.list) => false,
            Some(list) => {
                self.list = Arc::clone(list);
                true
            }
            None => step.node != REGISTRY && self.up.insert(step.node),
        };
        if has_changed || self.since.is_none() {
            self.update(step.time);
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.up.remove(&node);
        self.update(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        format!("{REGISTRY} lists {:?}, but the services that are up are {:?}", self.list, self.up)
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("wrong list")
    }
}
