//! Storing, republishing and caching documents.

use sim_protocol_parts::prelude::*;

use super::{
    Contact, Cx, Document, KademliaId, KademliaNode, LookupPurpose, Message, OperationId, Reply,
    Timer,
};

/// A node's copy of a document, which is either a replica or a cache entry.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum DocumentCopy {
    /// A replica, and when it was last stored.
    Replica(Time),
    /// A cached copy, and when it expires.
    Cached(Time),
}

/// A store operation that is waiting for acknowledgements.
#[derive(Clone, Debug)]
pub(super) struct PendingStore {
    request: Option<RequestId>,
    document: Document,
    /// The nodes that have not acknowledged yet.
    waiting: NodeSet,
    /// Whether at least one replica has been stored.
    is_stored: bool,
}

impl KademliaNode {
    fn store_replica(&mut self, document: Document, now: Time) {
        let before = self.copies.insert(document, DocumentCopy::Replica(now));
        if !matches!(before, Some(DocumentCopy::Replica(_))) {
            self.new_replica = Some(document);
        }
    }

    /// Stores `document` on each of the given nodes.
    pub(super) fn store(
        &mut self,
        cx: &mut Cx,
        request: Option<RequestId>,
        document: Document,
        holders: Vec<Contact>,
    ) {
        let is_holder = holders.contains(&self.me);
        if is_holder {
            self.store_replica(document, cx.now());
        }
        let number = self.number();
        let others = holders.into_iter().filter(|holder| *holder != self.me);
        let waiting: NodeSet = others.map(|holder| holder.node).collect();
        let pending_store =
            PendingStore { request, document, waiting: waiting.clone(), is_stored: is_holder };
        if waiting.is_empty() {
            return self.confirm(cx, &pending_store);
        }
        cx.multicast(waiting, Message::Store(number, document));
        cx.set_timer(Timer::Store(number), self.config.timeout);
        self.pending_stores.insert(number, pending_store);
    }

    /// Handles a peer's request to store a replica.
    pub(super) fn on_store(
        &mut self,
        cx: &mut Cx,
        from: NodeId,
        number: OperationId,
        document: Document,
    ) {
        self.store_replica(document, cx.now());
        cx.send(from, Message::Stored(number, document));
    }

    pub(super) fn on_stored(&mut self, cx: &mut Cx, from: NodeId, number: OperationId) {
        let Some(pending_store) = self.pending_stores.get_mut(&number) else { return };
        pending_store.waiting.remove(from);
        pending_store.is_stored = true;
        if pending_store.waiting.is_empty() {
            cx.cancel_timer(Timer::Store(number));
            self.finish_store(cx, number);
        }
    }

    /// Finishes a store operation once every node has acknowledged it or timed out.
    pub(super) fn finish_store(&mut self, cx: &mut Cx, number: OperationId) {
        let Some(pending_store) = self.pending_stores.remove(&number) else { return };
        pending_store.waiting.iter().for_each(|node| self.table.mark_unresponsive(node.into()));
        self.confirm(cx, &pending_store);
    }

    /// Replies to the client if at least one replica was stored. Otherwise, the client will retry.
    fn confirm(&self, cx: &mut Cx, pending_store: &PendingStore) {
        if let Some(request) = pending_store.request.filter(|_| pending_store.is_stored) {
            cx.reply(request, Reply::Stored(pending_store.document));
        }
    }

    /// Sends a document to a newly discovered node if that node is among the `k` closest to the document. To avoid
    /// duplicates, each document is sent only by the node that was previously closest to it.
    pub(super) fn hand_over(&mut self, cx: &mut Cx, newcomer: Contact) {
        for (&document, copy) in &self.copies {
            let key = KademliaId::from(document);
            let is_closer = |peer: &Contact| key.distance(peer.id) < key.distance(self.me.id);
            if matches!(copy, DocumentCopy::Replica(_)) {
                let closest = self.table.closest(key, self.config.k());
                let is_first = !closest.iter().any(|peer| *peer != newcomer && is_closer(peer));
                if is_first && closest.contains(&newcomer) {
                    cx.reached("handed_over");
                    cx.send(newcomer.node, Message::Store(OperationId(0), document));
                }
            }
        }
    }

    /// Caches a document at a peer's request. The peer chose this node because it was the closest node in the peer's
    /// lookup that did not have a copy.
    pub(super) fn on_cache(&mut self, cx: &mut Cx, document: Document) {
        let key = KademliaId::from(document);
        let is_closer = |peer: &&Contact| key.distance(peer.id) < key.distance(self.me.id);
        let closer = self.table.closest(key, self.config.k()).iter().filter(is_closer).count();
        // Halve the cache lifetime for each known node that is closer to the key, because a copy far from the key is
        // less useful.
        let length = self.config.cache.as_nanos() >> closer.min(63);
        let until = cx.now().saturating_add(Duration::from_nanos(length));
        let copy = self.copies.entry(document).or_insert(DocumentCopy::Cached(until));
        if let DocumentCopy::Cached(end) = copy {
            *end = until;
            cx.reached("cached");
        }
    }

    /// Republishes replicas that no other node has republished recently, and drops expired cached copies.
    pub(super) fn republish(&mut self, cx: &mut Cx) {
        let now = cx.now();
        cx.set_timer(Timer::Republish, self.config.republish);
        self.copies.retain(|_, copy| !matches!(copy, DocumentCopy::Cached(until) if *until <= now));
        for document in self.copies.keys().copied().collect::<Vec<_>>() {
            let Some(&DocumentCopy::Replica(at)) = self.copies.get(&document) else { continue };
            if self.needs_republishing(at, now) {
                self.copies.insert(document, DocumentCopy::Replica(now));
                cx.reached("republished");
                self.look_up(cx, document.into(), LookupPurpose::Store(None, document));
            }
        }
    }
}

/// The replicas and cached copies that a node holds.
pub(super) type DocumentCopies = BTreeMap<Document, DocumentCopy>;

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{Node, joined, node};
    use super::*;

    const SEVEN: Document = Document(7);

    /// Returns the other nodes, ordered by their distance to the document.
    fn by_distance() -> Vec<u32> {
        let mut others: Vec<u32> = (1..8).collect();
        others.sort_by_key(|other| KademliaId::of(NodeId(*other)).distance(SEVEN.into()));
        others
    }

    fn stores(node: &mut Node, effects: &[String]) -> usize {
        node.begin_step();
        effects.iter().filter(|effect| effect.contains("Store(")).count()
    }

    #[test]
    fn a_store_ends_when_all_nodes_acknowledge_or_time_out() {
        let request = sim_protocol_parts::testing::request(1);
        let holders = || vec![Contact::from(NodeId(1)), Contact::from(NodeId(2))];
        let mut node = joined(None);
        node.call_handler(|node, cx| node.store(cx, Some(request), SEVEN, holders()));
        let mut silent = node.clone();
        assert!(node.deliver_message(1, Message::Stored(OperationId(1), SEVEN)).is_empty());
        let effects = node.deliver_message(2, Message::Stored(OperationId(1), SEVEN));
        assert_eq!(effects, ["cancel Store(#1)", "=> c1#1 stored 7"]);
        assert!(silent.fire_timer(Timer::Store(OperationId(1))).is_empty(), "no node has it");
    }

    #[test]
    fn a_newcomer_gets_a_document_from_the_closest_node_alone() {
        for flaw in [None, Some(Flaw::NoHandoffOnJoin)] {
            let mut node = node(flaw);
            node.deliver_message(7, Message::Store(OperationId(1), SEVEN));
            let newcomer =
                by_distance().into_iter().find(|other| *other != 7).expect("there are other nodes");
            let effects = node.deliver_message(newcomer, Message::Ping);
            let me_first = KademliaId::of(NodeId(0)).distance(SEVEN.into());
            let others_first = KademliaId::of(NodeId(7)).distance(SEVEN.into());
            let expected = usize::from(flaw.is_none() && me_first < others_first);
            assert_eq!(stores(&mut node, &effects), expected);
        }
    }

    #[test]
    fn a_cached_copy_expires_but_a_replica_does_not() {
        let second = |count: u64| Time::from_nanos(count * 1_000_000_000);
        let mut node = joined(None);
        node.config.cache = Duration::from_secs(8);
        node.deliver_message(1, Message::Cache(SEVEN));
        let DocumentCopy::Cached(until) = node.copies[&SEVEN] else {
            panic!("the copy should be cached")
        };
        assert!(until > Time::ZERO && until <= second(8));
        assert_eq!(
            (node.local_copy(SEVEN, Time::ZERO), node.local_copy(SEVEN, until)),
            (Some(SEVEN), None)
        );
        node.deliver_message(1, Message::Store(OperationId(1), SEVEN));
        node.deliver_message(1, Message::Cache(SEVEN));
        assert_eq!(node.local_copy(SEVEN, second(9)), Some(SEVEN));
        assert_eq!(node.local_copy(Document(8), second(9)), None);
        node.config.flaw = Some(Flaw::ReturnsWrongKey);
        assert_eq!(node.local_copy(Document(8), second(9)), Some(SEVEN));
    }
}
