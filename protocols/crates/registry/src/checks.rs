//! The invariants and the goal of service discovery.

use sim_protocol_parts::prelude::*;

use super::wire::{List, key};
use super::{Discovery, REGISTRY, Registry};

/// The registry after its own step.
fn registry<'a>(step: &Step<'a, Discovery>) -> Option<&'a Registry> {
    match step.state {
        Some(Discovery::Registry(registry)) => Some(registry),
        _ => None,
    }
}

/// `leased`: no reply lists a service that has been silent for longer than its lease.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Leased {
    /// When each service was heard last: by the registry's clock, and in simulated time.
    heard: BTreeMap<NodeId, (Time, Time)>,
}

impl Invariant<Discovery> for Leased {
    fn observe(&mut self, step: &Step<'_, Discovery>) -> Result<(), String> {
        let Some(registry) = registry(step) else { return Ok(()) };
        for (service, renewed) in registry.renewed() {
            let heard = self.heard.entry(service).or_insert((renewed, step.time));
            if heard.0 != renewed {
                *heard = (renewed, step.time);
            }
        }
        // The registry measures a lease by its own clock, which may run a little slow.
        let longest = Duration::from_nanos(registry.config.lease.as_nanos() / 100 * 101);
        // A reply that waits for a sync leaves late, which is no different from a slow network. Only the registry's clock
        // shows when it was decided.
        let has_waited = step.effects.iter().any(|effect| matches!(effect, Effect::Flush));
        let silence_since = |(renewed, heard): (Time, Time)| match has_waited {
            true => registry.answered.since(renewed),
            false => step.time.since(heard),
        };
        for (id, list) in step.replies() {
            let listed = self.heard.iter().filter(|(service, _)| list.0.contains(&key(**service)));
            let mut silences = listed.map(|(service, heard)| (service, silence_since(*heard)));
            if let Some((service, silence)) = silences.find(|(_, silence)| *silence > longest) {
                return Err(format!(
                    "the reply to {id} listed service {service}, which had been silent \
                     for {silence}"
                ));
            }
        }
        Ok(())
    }
}

/// `up_to_date`: no client keeps waiting for a change that has already happened.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct UpToDate;

impl Invariant<Discovery> for UpToDate {
    fn observe(&mut self, step: &Step<'_, Discovery>) -> Result<(), String> {
        match registry(step).and_then(Registry::left_behind) {
            Some(client) => Err(format!(
                "client {client} was watching for changes, but was not notified of the latest one"
            )),
            None => Ok(()),
        }
    }
}

/// `remembers`: a change that was reported to a client survives a crash of the registry.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Remembers {
    /// The list of which a client was told last, until the registry writes a change.
    told: Option<List>,
}

impl Invariant<Discovery> for Remembers {
    fn observe(&mut self, step: &Step<'_, Discovery>) -> Result<(), String> {
        for effect in step.effects {
            match effect {
                Effect::Write { .. } => self.told = None,
                Effect::Reply { reply, .. } => self.told = Some(reply.clone()),
                _ => {}
            }
        }
        match registry(step).map(Registry::list).zip(self.told.as_ref()) {
            Some((list, told)) if list != told => Err(format!(
                "the service list on {REGISTRY} was `{list:?}`, although a client had already \
                 received `{told:?}`"
            )),
            _ => Ok(()),
        }
    }
}

/// `discovered`: eventually the list contains exactly the services that are up.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Discovered {
    up: BTreeSet<NodeId>,
    list: List,
    since: Option<Time>,
}

impl Discovered {
    fn update(&mut self, now: Time) {
        let is_met = self.list.0 == self.up.iter().map(|service| key(*service)).collect();
        self.since = is_met.then(|| self.since.unwrap_or(now));
    }
}

impl Goal<Discovery> for Discovered {
    fn observe(&mut self, step: &Step<'_, Discovery>) {
        match registry(step) {
            Some(registry) => self.list.clone_from(registry.list()),
            None if step.node != REGISTRY => drop(self.up.insert(step.node)),
            None => {}
        }
        self.update(step.time);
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
}
