//! The registry, which maintains the service list and notifies clients of changes.

use std::sync::Arc;

use sim_protocol_parts::prelude::*;

use super::wire::{RegistryChange, Request, ServiceList, Timer, key};
use super::{Config, DiscoveryNode};

/// The node that maintains the service list and notifies clients of changes.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Registry {
    pub(super) config: Config,
    pub(super) list: SharedServiceList,
    /// The time of each registered service's last renewal.
    renewed: SortedMap<NodeId, Time>,
    /// The last reply to each client.
    pub(super) sessions: SortedMap<ClientId, ClientSession>,
    /// The time of the last reply, on the registry's clock.
    pub(super) last_reply_at: Time,
    /// The pending watch request of each client.
    pub(super) waiting: SortedMap<ClientId, RequestId>,
}

/// Records a client's most recently answered request, and the service list that was sent in reply.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct ClientSession {
    id: RequestId,
    pub(super) last_sent: Arc<ServiceList>,
}

/// Holds the service list together with a reference-counted copy. Client sessions and invariant checkers use that copy,
/// because it is cheap to store and compare.
#[derive(Clone, Default, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{owned:?}")]
pub(super) struct SharedServiceList {
    /// An unshared copy of the list. [`Registry::list`] needs it because a `const fn` cannot dereference an `Arc`.
    owned: ServiceList,
    pub(super) shared: Arc<ServiceList>,
}

impl Registry {
    pub(super) fn new(config: Config) -> Self {
        Self { config, ..Self::default() }
    }

    /// The keys of the registered services.
    #[must_use]
    pub const fn list(&self) -> &ServiceList {
        &self.list.owned
    }

    /// Returns the time of each registered service's last renewal, on the registry's clock.
    pub fn renewed(&self) -> impl Iterator<Item = (NodeId, Time)> {
        self.renewed.iter().map(|(service, time)| (*service, *time))
    }

    /// Returns a client that has missed a notification, if any: its watch request is still pending, although the list
    /// has changed since the last reply to that client.
    #[must_use]
    pub fn left_behind(&self) -> Option<ClientId> {
        let is_behind = |client: &&ClientId| {
            self.sessions.get(client).is_none_or(|session| session.last_sent != self.list.shared)
        };
        self.waiting.keys().find(is_behind).copied()
    }

    /// Applies a change to the service list. This is used both for new changes and for changes recovered from disk.
    pub(super) fn apply(&mut self, change: RegistryChange, now: Time) {
        match change {
            RegistryChange::Added(service) => {
                self.list.owned.0.insert(key(service));
                self.renewed.insert(service, now);
            }
            RegistryChange::Removed(service) => {
                self.list.owned.0.remove(&key(service));
                self.renewed.remove(&service);
            }
        }
        self.list.shared = Arc::new(self.list.owned.clone());
    }

    /// Restarts all leases after a crash, because renewal times are not persisted.
    pub(super) fn begin_leases(&mut self, cx: &mut Context<DiscoveryNode>) {
        for (service, renewed) in &mut self.renewed {
            *renewed = cx.now();
            cx.set_timer(Timer::Lease(*service), self.config.lease);
        }
    }

    /// Renews a service's lease, or registers the service if it is not listed.
    pub(super) fn on_renewal(&mut self, cx: &mut Context<DiscoveryNode>, service: NodeId) {
        cx.set_timer(Timer::Lease(service), self.config.lease);
        if let Some(renewed) = self.renewed.get_mut(&service) {
            *renewed = cx.now();
        } else {
            cx.reached("registered");
            let mut changes =
                if self.checks_leases_first() { self.expired(cx) } else { Vec::new() };
            changes.push(RegistryChange::Added(service));
            self.change(cx, &changes);
        }
    }

    /// Removes all expired services in a single update. If they were removed one by one, a client could receive a list
    /// that still contains an expired service.
    pub(super) fn end_leases(&mut self, cx: &mut Context<DiscoveryNode>) {
        let over = self.expired(cx);
        if !over.is_empty() {
            self.change(cx, &over);
        }
    }

    /// Returns a `RegistryChange::Removed` for each service whose lease has expired, without applying the changes.
    fn expired(&self, cx: &mut Context<DiscoveryNode>) -> Vec<RegistryChange> {
        let over = self.renewed.iter().filter(|(_, renewed)| self.has_expired(**renewed, cx.now()));
        let over: Vec<RegistryChange> =
            over.map(|(service, _)| RegistryChange::Removed(*service)).collect();
        if !over.is_empty() {
            cx.reached("lease_expired");
        }
        over
    }

    fn change(&mut self, cx: &mut Context<DiscoveryNode>, changes: &[RegistryChange]) {
        for change in changes {
            self.apply(*change, cx.now());
        }
        self.write(cx, changes);
        for (_, id) in std::mem::take(&mut self.waiting) {
            cx.reached("watcher_notified");
            self.answer(cx, id);
        }
    }

    pub(super) fn on_request(
        &mut self,
        cx: &mut Context<DiscoveryNode>,
        id: RequestId,
        request: Request,
    ) {
        self.waiting.remove(&id.client);
        self.end_leases(cx);
        let is_repeated = self.sessions.get(&id.client).is_some_and(|session| session.id == id);
        if request == Request::List || is_repeated || self.has_update_for(id.client) {
            self.answer(cx, id);
        } else {
            self.waiting.insert(id.client, id);
        }
    }

    fn answer(&mut self, cx: &mut Context<DiscoveryNode>, id: RequestId) {
        self.sessions
            .insert(id.client, ClientSession { id, last_sent: Arc::clone(&self.list.shared) });
        self.last_reply_at = cx.now();
        cx.reply(id, self.list.owned.clone());
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Flaw, Message};
    use super::*;
    use sim_protocol_parts::testing::TestNode;

    fn registry(flaw: Option<Flaw>) -> TestNode<DiscoveryNode> {
        let mut node: TestNode<DiscoveryNode> =
            TestNode::new(0, 3, Config { flaw, ..Config::default() });
        assert_eq!(
            node.deliver_message(1, Message::Renew).last().map(String::as_str),
            Some("flush")
        );
        node
    }

    #[test]
    fn a_watcher_is_notified_of_each_change() {
        let mut node = registry(None);
        assert_eq!(
            node.deliver_request(1, Request::Watch),
            ["=> c1#1 x"],
            "the first watch returns at once"
        );
        assert!(node.deliver_request(2, Request::Watch).is_empty());
        assert_eq!(
            node.deliver_message(2, Message::Renew).last().map(String::as_str),
            Some("=> c1#2 x,y")
        );
        assert_eq!(node.deliver_request(2, Request::Watch), ["=> c1#2 x,y"], "the reply was lost");
    }

    #[test]
    fn an_earlier_change_is_reported_immediately() {
        for (flaw, last_sent) in [(None, 1), (Some(Flaw::WatchMissesChanges), 0)] {
            let mut node = registry(flaw);
            node.deliver_request(1, Request::List);
            node.deliver_message(2, Message::Renew);
            assert_eq!(node.deliver_request(2, Request::Watch).len(), last_sent, "{flaw:?}");
        }
    }
}
