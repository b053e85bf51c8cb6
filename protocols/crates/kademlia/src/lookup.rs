//! Iterative lookups. A lookup queries nodes that are successively closer to a target ID, and ends when the closest
//! known nodes have all replied.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::rules::distance;
use super::{Contact, Cx, Document, KademliaId, KademliaNode, Message, OperationId, Reply, Timer};

/// A lookup of the nodes that are closest to an identifier.
#[derive(Clone, Debug)]
pub struct Lookup {
    /// The identifier being looked up.
    pub target: KademliaId,
    /// Why the lookup was started, which determines what happens when it ends.
    pub purpose: LookupPurpose,
    /// When the lookup started, according to the local clock.
    pub began: Time,
    /// The contacts discovered so far, keyed by their distance to the target.
    candidates: SortedMap<u64, LookupCandidate>,
    /// The number of consecutive replies that did not reveal any node closer to the target.
    pub(super) stalled: u32,
}

/// The reason for which a node starts a lookup.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LookupPurpose {
    /// The node is joining the network, or announcing itself again.
    Join,
    /// The node is refreshing a bucket.
    Refresh,
    /// The node is storing a document for a client, or republishing it.
    Store(Option<RequestId>, Document),
    /// The node is retrieving a document for a client.
    Find(RequestId, Document),
}

/// A contact that a lookup has discovered.
#[derive(Clone, Copy, Debug)]
pub struct LookupCandidate {
    /// The discovered node's address and identifier.
    pub contact: Contact,
    /// The number of hops needed to reach this contact.
    pub hops: u32,
    /// The state of the query to this contact.
    pub progress: QueryState,
}

/// The state of a lookup's query to one contact.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum QueryState {
    /// The contact has not been queried yet.
    Unasked,
    /// The contact was queried at this time.
    Asked(Time),
    /// The contact has replied.
    Answered,
    /// The query has timed out.
    Silent,
}

impl Lookup {
    /// Iterates over the contacts that the lookup has discovered, closest first.
    pub fn heard(&self) -> impl Iterator<Item = &LookupCandidate> {
        self.candidates.values()
    }

    /// Iterates over the contacts that have replied, closest first.
    pub(super) fn answered(&self) -> impl Iterator<Item = &LookupCandidate> {
        self.heard().filter(|candidate| candidate.progress == QueryState::Answered)
    }

    fn add(&mut self, contact: Contact, hops: u32, progress: QueryState, flaw: Option<Flaw>) {
        let distance = distance(self.target, contact.id, flaw);
        self.candidates.entry(distance).or_insert(LookupCandidate { contact, hops, progress });
    }

    fn find(&mut self, node: NodeId) -> Option<&mut LookupCandidate> {
        self.candidates.values_mut().find(|candidate| candidate.contact.node == node)
    }
}

impl KademliaNode {
    /// Starts a lookup from the closest known contacts.
    pub(super) fn look_up(&mut self, cx: &mut Cx, target: KademliaId, purpose: LookupPurpose) {
        let (now, flaw) = (cx.now(), self.config.flaw);
        let mut lookup =
            Lookup { target, purpose, began: now, candidates: SortedMap::new(), stalled: 0 };
        // Include this node among the lookup's possible results, unless it is looking up its own identifier in order to
        // join the network.
        let is_join = purpose == LookupPurpose::Join;
        let own = if is_join { QueryState::Silent } else { QueryState::Answered };
        lookup.add(self.me, 0, own, flaw);
        // When joining, start the lookup from the bootstrap node only. A partition may have split the nodes into
        // separate networks, and starting from the closest known contacts might never reach the bootstrap node's
        // network.
        let known = if is_join { self.bootstrap_node(cx) } else { None };
        let first =
            known.map_or_else(|| self.table.closest(target, self.config.k()), |peer| vec![peer]);
        for contact in first {
            lookup.add(contact, 1, QueryState::Unasked, flaw);
        }
        self.table.note_lookup(target, now);
        let number = self.number();
        cx.set_timer(Timer::Lookup(number), self.config.timeout);
        self.advance(cx, number, lookup);
    }

    /// Queries the closest candidates that have not been queried yet. If the closest candidates have all replied,
    /// finishes the lookup instead.
    fn advance(&mut self, cx: &mut Cx, number: OperationId, mut lookup: Lookup) {
        let (k, alpha) = (self.config.k(), self.config.alpha.get());
        let (mut in_flight, mut unasked) = (0, 0);
        for candidate in lookup.heard().filter(|candidate| self.counts_towards_k(candidate)).take(k)
        {
            match candidate.progress {
                QueryState::Unasked => unasked += 1,
                QueryState::Asked(_) => in_flight += 1,
                QueryState::Answered | QueryState::Silent => {}
            }
        }
        let most = if lookup.stalled < alpha { alpha as usize } else { k };
        let next = lookup.candidates.values_mut().filter(|candidate| {
            candidate.progress == QueryState::Unasked && self.counts_towards_k(candidate)
        });
        let mut have_answered = in_flight == 0;
        for candidate in next.take(most.saturating_sub(in_flight).min(unasked)) {
            candidate.progress = QueryState::Asked(cx.now());
            have_answered = false;
            let query = match lookup.purpose {
                LookupPurpose::Find(_, document) => Message::FindValue(number, document),
                _ => Message::FindNode(number, lookup.target),
            };
            cx.send(candidate.contact.node, query);
        }
        if self.is_finished(&lookup, have_answered) {
            cx.cancel_timer(Timer::Lookup(number));
            self.end(cx, lookup);
        } else {
            self.lookups.insert(number, lookup);
        }
    }

    /// Handles a reply that lists the sender's closest contacts.
    pub(super) fn on_nodes(
        &mut self,
        cx: &mut Cx,
        from: NodeId,
        number: OperationId,
        contacts: &[Contact],
    ) {
        let Some(mut lookup) = self.lookups.remove(&number) else { return };
        let closest = lookup.candidates.keys().next().copied();
        if let Some(candidate) = lookup.find(from) {
            // Accept the reply even if the query has already timed out.
            candidate.progress = QueryState::Answered;
            let hops = candidate.hops + 1;
            for contact in contacts {
                lookup.add(*contact, hops, QueryState::Unasked, self.config.flaw);
            }
        }
        let is_closer = lookup.candidates.keys().next().copied() < closest;
        lookup.stalled = if is_closer { 0 } else { lookup.stalled + 1 };
        if lookup.stalled == self.config.alpha.get() {
            cx.reached("lookup_stalled");
        }
        self.advance(cx, number, lookup);
    }

    /// Marks overdue queries as timed out, and continues the lookup without those nodes.
    pub(super) fn on_lookup_timeout(&mut self, cx: &mut Cx, number: OperationId) {
        let Some(mut lookup) = self.lookups.remove(&number) else { return };
        for candidate in lookup.candidates.values_mut() {
            if let QueryState::Asked(at) = candidate.progress
                && self.has_timed_out(at, cx.now())
            {
                candidate.progress = QueryState::Silent;
                self.table.mark_unresponsive(candidate.contact);
                cx.reached("contact_timed_out");
            }
        }
        // Replace the unresponsive contacts with others from the routing table.
        for contact in self.table.closest(lookup.target, self.config.k()) {
            lookup.add(contact, 1, QueryState::Unasked, self.config.flaw);
        }
        cx.set_timer(Timer::Lookup(number), self.config.timeout);
        self.advance(cx, number, lookup);
    }

    /// Finishes a lookup once the closest nodes have replied.
    fn end(&mut self, cx: &mut Cx, lookup: Lookup) {
        let others = lookup.answered().filter(|candidate| candidate.contact != self.me).count();
        if matches!(lookup.purpose, LookupPurpose::Store(Some(_), _) | LookupPurpose::Find(..)) {
            self.hops.extend(lookup.answered().next().map(|closest| closest.hops));
        }
        let is_cut_off = lookup.heard().any(|candidate| candidate.progress == QueryState::Silent);
        match lookup.purpose {
            LookupPurpose::Join => self.on_joined(cx, others),
            LookupPurpose::Refresh => {}
            LookupPurpose::Store(request, document) => {
                self.store(cx, request, document, self.holders(&lookup));
            }
            // No other node replied, so this node cannot conclude that the document does not exist. Tell the client to
            // try another node.
            LookupPurpose::Find(request, _) if others == 0 && is_cut_off => {
                cx.redirect(request, None);
            }
            LookupPurpose::Find(request, _) => {
                cx.reached("not_found");
                cx.reply(request, Reply::Nothing);
            }
        }
        self.ended.push(lookup);
    }

    /// Handles a reply that contains the requested document.
    pub(super) fn on_value(
        &mut self,
        cx: &mut Cx,
        from: NodeId,
        number: OperationId,
        document: Document,
    ) {
        let Some(lookup) = self.lookups.remove(&number) else { return };
        cx.cancel_timer(Timer::Lookup(number));
        if let LookupPurpose::Find(request, _) = lookup.purpose {
            cx.reply(request, Reply::Found(document));
        }
        // Cache the document on the closest queried node that did not have it, so that later lookups along the same
        // path finish sooner.
        let mut without = lookup.answered().filter(|candidate| candidate.contact.node != from);
        if !self.config.cache.is_zero()
            && let Some(closest) = without.next().filter(|closest| closest.contact != self.me)
        {
            cx.send(closest.contact.node, Message::Cache(document));
        }
    }
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroU32;

    use super::super::RoutingTable;
    use super::super::testing::{joined, near, node, nodes_reply, start_lookup};
    use super::*;
    use sim_protocol_parts::testing::request;

    /// Returns the nodes to which `effects` send a query.
    fn asked(effects: &[String]) -> Vec<u32> {
        let finds = effects.iter().filter(|effect| effect.contains("Find"));
        finds.map(|effect| effect[4..5].parse().expect("the effect names a node")).collect()
    }

    #[test]
    fn a_lookup_asks_ever_closer_nodes_until_the_closest_have_answered() {
        let (mut node, effects) = start_lookup(None, &[7]);
        assert_eq!(asked(&effects), [7]);
        assert_eq!(asked(&node.deliver_message(7, nodes_reply(&[2, 3]))), [2, 3]);
        assert_eq!(asked(&node.deliver_message(3, nodes_reply(&[1, 7]))), [1]);
        assert!(asked(&node.deliver_message(1, nodes_reply(&[2]))).is_empty());
        assert_eq!((node.lookups.len(), node.ended.len()), (1, 0), "2 may know a closer one");
        node.deliver_message(2, nodes_reply(&[]));
        let ended = &node.ended[0];
        assert_eq!(
            ended.answered().next().map(|peer| (peer.contact.node.0, peer.hops)),
            Some((1, 3))
        );
    }

    #[test]
    fn the_closest_node_still_queries_peers_and_joins_through_a_bootstrap_node() {
        let mut node = node(None);
        (node.config.k, node.me.id) = (NonZeroU32::MIN, KademliaId(1));
        node.table = RoutingTable::new(node.me.id, node.config);
        node.table.record_contact(near(2), Time::ZERO);
        let effects =
            node.call_handler(|node, cx| node.look_up(cx, KademliaId(0), LookupPurpose::Refresh));
        assert_eq!(asked(&effects), [2]);
        let effects =
            node.call_handler(|node, cx| node.look_up(cx, KademliaId(1), LookupPurpose::Join));
        assert_eq!(asked(&effects), [1], "2 is closer");
    }

    #[test]
    fn a_lookup_goes_on_without_silent_nodes() {
        let goes_on = |flaw| {
            let (mut node, effects) = start_lookup(flaw, &[1, 2]);
            assert_eq!(asked(&effects), [1, 2]);
            node.table
                .record_contact(Contact { node: NodeId(4), id: KademliaId(3 << 62) }, Time::ZERO);
            let effects = node.call_handler(|node, cx| {
                cx.set_clocks(Time::from_nanos(1_000_000_000), Time::ZERO);
                node.on_lookup_timeout(cx, OperationId(1));
            });
            asked(&effects)
        };
        assert_eq!(goes_on(None), [4]);
        assert!(goes_on(Some(Flaw::NoLookupTimeout)).is_empty());
        assert!(goes_on(Some(Flaw::CountsUnresponsiveNodes)).is_empty());
    }

    #[test]
    fn a_client_gets_the_document_or_nothing() {
        let mut node = joined(None);
        let document = Document(7);
        node.deliver_request(1, super::super::Request::Find(document));
        let effects = node.deliver_message(3, Message::Value(OperationId(1), document));
        assert!(effects.contains(&format!("=> {} 7", request(1))), "{effects:?}");
        assert!(
            node.deliver_message(3, Message::Value(OperationId(1), document)).is_empty(),
            "the client already has its reply"
        );
    }
}
