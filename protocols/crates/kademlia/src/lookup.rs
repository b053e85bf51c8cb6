//! Iterative lookups, which query successively closer nodes until the closest ones have replied.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::rules::distance;
use super::{Contact, Cx, Document, Id, Kademlia, Message, OperationId, Reply, Timer};

/// A lookup of the nodes that are closest to an identifier.
#[derive(Clone, Debug)]
pub struct Lookup {
    /// The identifier being looked up.
    pub target: Id,
    /// The purpose of the lookup.
    pub purpose: Purpose,
    /// When the lookup started, according to the local clock.
    pub began: Time,
    /// The contacts discovered so far, keyed by their distance to the target.
    heard: SortedMap<u64, Candidate>,
    /// The number of consecutive replies that contained no closer node.
    pub(super) stalled: u32,
}

/// The purpose of a lookup.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Purpose {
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
#[derive(Clone, Copy)]
pub struct Candidate {
    /// The contact.
    pub contact: Contact,
    /// The number of hops needed to reach this contact.
    pub hops: u32,
    /// The state of the query to this contact.
    pub progress: QueryState,
}

/// Keeps the name that appears in the traces of earlier releases.
impl fmt::Debug for Candidate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Heard")
            .field("contact", &self.contact)
            .field("hops", &self.hops)
            .field("progress", &self.progress)
            .finish()
    }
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
    pub fn heard(&self) -> impl Iterator<Item = &Candidate> {
        self.heard.values()
    }

    /// Iterates over the contacts that have replied, closest first.
    pub(super) fn answered(&self) -> impl Iterator<Item = &Candidate> {
        self.heard().filter(|heard| heard.progress == QueryState::Answered)
    }

    fn add(&mut self, contact: Contact, hops: u32, progress: QueryState, flaw: Option<Flaw>) {
        let distance = distance(self.target, contact.id, flaw);
        self.heard.entry(distance).or_insert(Candidate { contact, hops, progress });
    }

    fn find(&mut self, node: NodeId) -> Option<&mut Candidate> {
        self.heard.values_mut().find(|heard| heard.contact.node == node)
    }
}

impl Kademlia {
    /// Starts a lookup from the closest known contacts.
    pub(super) fn look_up(&mut self, cx: &mut Cx, target: Id, purpose: Purpose) {
        let (now, flaw) = (cx.now(), self.flaw);
        let mut lookup =
            Lookup { target, purpose, began: now, heard: SortedMap::new(), stalled: 0 };
        // This node counts as a candidate, except when it looks up its own identifier.
        let is_join = purpose == Purpose::Join;
        let own = if is_join { QueryState::Silent } else { QueryState::Answered };
        lookup.add(self.me, 0, own, flaw);
        // A join starts with only the bootstrap node. After a partition, that node may be in a separate network, which
        // the lookup would never reach if it started from closer contacts.
        let known = if is_join { self.bootstrap_node(cx) } else { None };
        let first =
            known.map_or_else(|| self.table.closest(target, self.config.k()), |peer| vec![peer]);
        for contact in first {
            lookup.add(contact, 1, QueryState::Unasked, flaw);
        }
        self.table.note_lookup(target, now);
        let number = self.number();
        cx.set_timer(Timer::Lookup(number), self.config.patience);
        self.advance(cx, number, lookup);
    }

    /// Asks the next nodes, or ends the lookup if the closest ones have answered.
    fn advance(&mut self, cx: &mut Cx, number: OperationId, mut lookup: Lookup) {
        let (k, alpha) = (self.config.k(), self.config.alpha.get());
        let (mut in_flight, mut unasked) = (0, 0);
        for heard in lookup.heard().filter(|heard| self.counts(heard)).take(k) {
            match heard.progress {
                QueryState::Unasked => unasked += 1,
                QueryState::Asked(_) => in_flight += 1,
                QueryState::Answered | QueryState::Silent => {}
            }
        }
        let most = if lookup.stalled < alpha { alpha as usize } else { k };
        let next = lookup
            .heard
            .values_mut()
            .filter(|heard| heard.progress == QueryState::Unasked && self.counts(heard));
        let mut have_answered = in_flight == 0;
        for heard in next.take(most.saturating_sub(in_flight).min(unasked)) {
            heard.progress = QueryState::Asked(cx.now());
            have_answered = false;
            let question = match lookup.purpose {
                Purpose::Find(_, document) => Message::FindValue(number, document),
                _ => Message::FindNode(number, lookup.target),
            };
            cx.send(heard.contact.node, question);
        }
        if self.is_over(&lookup, have_answered) {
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
        let closest = lookup.heard.keys().next().copied();
        if let Some(heard) = lookup.find(from) {
            // A reply counts even after its query has timed out.
            heard.progress = QueryState::Answered;
            let hops = heard.hops + 1;
            for contact in contacts {
                lookup.add(*contact, hops, QueryState::Unasked, self.flaw);
            }
        }
        let is_closer = lookup.heard.keys().next().copied() < closest;
        lookup.stalled = if is_closer { 0 } else { lookup.stalled + 1 };
        if lookup.stalled == self.config.alpha.get() {
            cx.reached("stalled");
        }
        self.advance(cx, number, lookup);
    }

    /// Marks overdue queries as timed out, and continues the lookup without those nodes.
    pub(super) fn on_lookup_timeout(&mut self, cx: &mut Cx, number: OperationId) {
        let Some(mut lookup) = self.lookups.remove(&number) else { return };
        for heard in lookup.heard.values_mut() {
            if let QueryState::Asked(at) = heard.progress
                && self.gives_up(at, cx.now())
            {
                heard.progress = QueryState::Silent;
                self.table.mark_silent(heard.contact);
                cx.reached("silent");
            }
        }
        // Replace the unresponsive contacts with others from the routing table.
        for contact in self.table.closest(lookup.target, self.config.k()) {
            lookup.add(contact, 1, QueryState::Unasked, self.flaw);
        }
        cx.set_timer(Timer::Lookup(number), self.config.patience);
        self.advance(cx, number, lookup);
    }

    /// Finishes a lookup once the closest nodes have replied.
    fn end(&mut self, cx: &mut Cx, lookup: Lookup) {
        let others = lookup.answered().filter(|heard| heard.contact != self.me).count();
        if matches!(lookup.purpose, Purpose::Store(Some(_), _) | Purpose::Find(..)) {
            self.hops.extend(lookup.answered().next().map(|closest| closest.hops));
        }
        let is_cut_off = lookup.heard().any(|heard| heard.progress == QueryState::Silent);
        match lookup.purpose {
            Purpose::Join => self.on_joined(cx, others),
            Purpose::Refresh => {}
            Purpose::Store(request, document) => {
                self.store(cx, request, document, self.holders(&lookup));
            }
            // Without a single reply, the node cannot claim that the document does not exist.
            Purpose::Find(request, _) if others == 0 && is_cut_off => {
                cx.redirect(request, None);
            }
            Purpose::Find(request, _) => {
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
        if let Purpose::Find(request, _) = lookup.purpose {
            cx.reply(request, Reply::Found(document));
        }
        // Cache the document on the closest node that lacked it, to shorten later lookups along the same path.
        let mut without = lookup.answered().filter(|heard| heard.contact.node != from);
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

    use super::super::Table;
    use super::super::testing::{asking, joined, names, near, node};
    use super::*;
    use sim_protocol_parts::testing::request;

    /// Returns the nodes to which `effects` send a query.
    fn asked(effects: &[String]) -> Vec<u32> {
        let finds = effects.iter().filter(|effect| effect.contains("Find"));
        finds.map(|effect| effect[4..5].parse().expect("the effect names a node")).collect()
    }

    #[test]
    fn a_lookup_asks_ever_closer_nodes_until_the_closest_have_answered() {
        let (mut node, effects) = asking(None, &[7]);
        assert_eq!(asked(&effects), [7]);
        assert_eq!(asked(&node.deliver_message(7, names(&[2, 3]))), [2, 3]);
        assert_eq!(asked(&node.deliver_message(3, names(&[1, 7]))), [1]);
        assert!(asked(&node.deliver_message(1, names(&[2]))).is_empty());
        assert_eq!((node.lookups.len(), node.ended.len()), (1, 0), "2 may know a closer one");
        node.deliver_message(2, names(&[]));
        let ended = &node.ended[0];
        assert_eq!(
            ended.answered().next().map(|peer| (peer.contact.node.0, peer.hops)),
            Some((1, 3))
        );
    }

    #[test]
    fn a_node_that_is_the_closest_asks_others_and_joins_through_the_known_one() {
        let mut node = node(None);
        (node.config.k, node.me.id) = (NonZeroU32::MIN, Id(1));
        node.table = Table::new(node.me.id, node.config, node.flaw);
        node.table.see(near(2), Time::ZERO);
        let effects = node.call_handler(|node, cx| node.look_up(cx, Id(0), Purpose::Refresh));
        assert_eq!(asked(&effects), [2]);
        let effects = node.call_handler(|node, cx| node.look_up(cx, Id(1), Purpose::Join));
        assert_eq!(asked(&effects), [1], "2 is closer");
    }

    #[test]
    fn a_lookup_goes_on_without_silent_nodes() {
        let goes_on = |flaw| {
            let (mut node, effects) = asking(flaw, &[1, 2]);
            assert_eq!(asked(&effects), [1, 2]);
            node.table.see(Contact { node: NodeId(4), id: Id(3 << 62) }, Time::ZERO);
            let effects = node.call_handler(|node, cx| {
                cx.set_clocks(Time::from_nanos(1_000_000_000), Time::ZERO);
                node.on_lookup_timeout(cx, OperationId(1));
            });
            asked(&effects)
        };
        assert_eq!(goes_on(None), [4]);
        assert!(goes_on(Some(Flaw::WaitsForTheSilent)).is_empty());
        assert!(goes_on(Some(Flaw::CountsTheSilent)).is_empty());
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
