//! The registry: it has the list of the services, and tells clients of changes.

use sim_protocol_parts::prelude::*;

use super::wire::{Change, List, Request, Timer, key};
use super::{Config, Discovery};

/// The registry.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Registry {
    pub(super) config: Config,
    pub(super) list: List,
    /// When each registered service was heard last.
    renewed: BTreeMap<NodeId, Time>,
    /// The last reply to each client.
    pub(super) sessions: BTreeMap<ClientId, Session>,
    /// When it last replied, by its own clock.
    pub(super) answered: Time,
    /// The clients that wait for a change.
    waiting: BTreeMap<ClientId, RequestId>,
}

/// The last reply to a client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Session {
    id: RequestId,
    pub(super) told: List,
}

impl Registry {
    pub(super) fn new(config: Config) -> Self {
        Self { config, ..Self::default() }
    }

    /// The keys of the registered services.
    #[must_use]
    pub const fn list(&self) -> &List {
        &self.list
    }

    /// When each registered service was heard last, by the clock of the registry.
    pub fn renewed(&self) -> impl Iterator<Item = (NodeId, Time)> {
        self.renewed.iter().map(|(service, time)| (*service, *time))
    }

    /// A client that waits for a change, though the list is not the one that it was told.
    #[must_use]
    pub fn left_behind(&self) -> Option<ClientId> {
        let is_behind = |client: &&ClientId| {
            self.sessions.get(client).is_none_or(|session| session.told != self.list)
        };
        self.waiting.keys().find(is_behind).copied()
    }

    /// Makes a change, now or after a restart.
    pub(super) fn apply(&mut self, change: Change, now: Time) {
        match change {
            Change::Added(service) => {
                self.list.0.insert(key(service));
                self.renewed.insert(service, now);
            }
            Change::Removed(service) => {
                self.list.0.remove(&key(service));
                self.renewed.remove(&service);
            }
        }
    }

    /// After a restart, all leases begin anew: the registry does not know when the services were heard.
    pub(super) fn begin_leases(&mut self, cx: &mut Context<Discovery>) {
        for (service, renewed) in &mut self.renewed {
            *renewed = cx.now();
            cx.set_timer(Timer::Lease(*service), self.config.lease);
        }
    }

    /// A service is up.
    pub(super) fn on_renewal(&mut self, cx: &mut Context<Discovery>, service: NodeId) {
        cx.set_timer(Timer::Lease(service), self.config.lease);
        if let Some(renewed) = self.renewed.get_mut(&service) {
            *renewed = cx.now();
        } else {
            cx.reached("registered");
            let mut changes =
                if self.checks_leases_first() { self.expired(cx) } else { Vec::new() };
            changes.push(Change::Added(service));
            self.change(cx, &changes);
        }
    }

    /// Removes the services whose leases are over, all at once: no client is told of a list with some of them.
    pub(super) fn end_leases(&mut self, cx: &mut Context<Discovery>) {
        let over = self.expired(cx);
        if !over.is_empty() {
            self.change(cx, &over);
        }
    }

    /// The removals of the services whose leases are over.
    fn expired(&self, cx: &mut Context<Discovery>) -> Vec<Change> {
        let over = self.renewed.iter().filter(|(_, renewed)| self.is_over(**renewed, cx.now()));
        let over: Vec<Change> = over.map(|(service, _)| Change::Removed(*service)).collect();
        if !over.is_empty() {
            cx.reached("lease_over");
        }
        over
    }

    fn change(&mut self, cx: &mut Context<Discovery>, changes: &[Change]) {
        for change in changes {
            self.apply(*change, cx.now());
        }
        self.write(cx, changes);
        for (_, id) in std::mem::take(&mut self.waiting) {
            cx.reached("told_of_a_change");
            self.answer(cx, id);
        }
    }

    pub(super) fn on_request(
        &mut self,
        cx: &mut Context<Discovery>,
        id: RequestId,
        request: Request,
    ) {
        self.waiting.remove(&id.client);
        self.end_leases(cx);
        let is_repeated = self.sessions.get(&id.client).is_some_and(|session| session.id == id);
        if request == Request::List || is_repeated || self.is_news(id.client) {
            self.answer(cx, id);
        } else {
            self.waiting.insert(id.client, id);
        }
    }

    fn answer(&mut self, cx: &mut Context<Discovery>, id: RequestId) {
        self.sessions.insert(id.client, Session { id, told: self.list.clone() });
        self.answered = cx.now();
        cx.reply(id, self.list.clone());
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Flaw, Message};
    use super::*;
    use sim_protocol_parts::testing::Alone;

    fn registry(flaw: Option<Flaw>) -> Alone<Discovery> {
        let mut node: Alone<Discovery> = Alone::new(0, 3, Config { flaw, ..Config::default() });
        assert_eq!(node.hears(1, Message::Renew).last().map(String::as_str), Some("flush"));
        node
    }

    #[test]
    fn a_client_that_watches_is_told_of_each_change() {
        let mut node = registry(None);
        assert_eq!(node.asked(1, Request::Watch), ["=> c1#1 x"], "it was told nothing yet");
        assert!(node.asked(2, Request::Watch).is_empty());
        assert_eq!(node.hears(2, Message::Renew).last().map(String::as_str), Some("=> c1#2 x,y"));
        assert_eq!(node.asked(2, Request::Watch), ["=> c1#2 x,y"], "the reply was lost");
    }

    #[test]
    fn a_change_before_the_request_is_told_at_once() {
        for (flaw, told) in [(None, 1), (Some(Flaw::WaitsForTheNext), 0)] {
            let mut node = registry(flaw);
            node.asked(1, Request::List);
            node.hears(2, Message::Renew);
            assert_eq!(node.asked(2, Request::Watch).len(), told, "{flaw:?}");
        }
    }
}
