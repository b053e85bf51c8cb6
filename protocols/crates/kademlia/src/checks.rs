//! The invariants and liveness properties of Kademlia.

use sim_core::history::Outcome;
use sim_core::report::{Evidence, PropertyResult};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::rows::grow_to;

use super::flaw::Flaw;
use super::{
    Bucket, BucketEntry, Contact, Document, KademliaId, KademliaNode, Lookup, LookupCandidate,
    LookupPurpose, Message, OperationId, QueryState, Reply, Request, Timer,
};

/// `buckets_in_lru_order`: a bucket holds at most k contacts, least recently seen first, and never the
/// node itself.
#[derive(Clone, Copy, Default, Hash, Debug, Described)]
pub struct WellFormedBuckets;

impl Invariant<KademliaNode> for WellFormedBuckets {
    fn observe(&mut self, step: &Step<'_, KademliaNode>) -> Result<(), String> {
        let Some(node) = step.state else { return Ok(()) };
        let is_wrong = |bucket: &&Bucket| {
            let contacts = &bucket.contacts;
            let mut previous = Time::ZERO;
            for seen in contacts {
                if seen.at < previous || seen.contact == node.me {
                    return true;
                }
                previous = seen.at;
            }
            let k = node.config.k();
            contacts.len() > k && contacts.iter().filter(|seen| !seen.is_neighbor).count() > k
        };
        let Some(bucket) = node.table.used_buckets().iter().find(is_wrong) else { return Ok(()) };
        let mut list = bucket
            .contacts
            .iter()
            .map(|entry| format!("{} seen at {}", entry.contact.node, entry.at));
        Err(format!(
            "{} has a bucket that is overfull, out of order or contains the \
             node itself: {}",
            step.node,
            list.join(", ")
        ))
    }
}

/// `live_contacts_not_evicted`: a contact is evicted from its bucket only if it has failed to answer a request.
#[derive(Clone, Copy, Default, Hash, Debug, Described)]
pub struct NoLiveContactEviction;

impl Invariant<KademliaNode> for NoLiveContactEviction {
    fn observe(&mut self, step: &Step<'_, KademliaNode>) -> Result<(), String> {
        match step.state.and_then(|node| node.table.removed).filter(|removed| !removed.silent) {
            Some(removed) => {
                let (node, contact) = (step.node, removed.contact.node);
                Err(format!("{node} evicted {contact}, which had answered every request"))
            }
            None => Ok(()),
        }
    }
}

/// Returns the entries of the routing table bucket to which `contact` belongs.
fn bucket(node: &KademliaNode, contact: Contact) -> &[BucketEntry] {
    let index = node.table.bucket_index(contact.id);
    index.map_or(&[], |index| &node.table.buckets()[usize::from(index)].contacts)
}

/// `dead_contacts_evicted`: a contact that does not answer is replaced by a newly seen node.
///
/// A contact that failed to answer a lookup may be replaced. A contact that failed to answer a ping must be replaced by
/// the new contact that triggered the ping (Maymounkov and Mazières 2002, §2.2).
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct DeadContactReplacement {
    /// The outstanding pings, keyed by node, incarnation (restart count) and bucket. Each holds the new contact that is
    /// waiting for a slot, and the contact that was pinged.
    pings: SortedMap<(NodeId, u32, u8), (Contact, BucketEntry)>,
}

impl Invariant<KademliaNode> for DeadContactReplacement {
    fn observe(&mut self, step: &Step<'_, KademliaNode>) -> Result<(), String> {
        let (Some(node), me) = (step.state, step.node) else { return Ok(()) };
        for lookup in &node.ended {
            for LookupCandidate { contact, .. } in
                lookup.heard().filter(|peer| peer.progress == QueryState::Silent)
            {
                let is_trusted = |entry: &BucketEntry| {
                    entry.contact == *contact && entry.at < lookup.began && !entry.silent
                };
                if bucket(node, *contact).iter().any(is_trusted) {
                    return Err(format!(
                        "{me} treated {} as alive, although that node had not answered",
                        contact.node
                    ));
                }
            }
        }
        let (key, of) = (
            |index| (me, step.incarnation, index),
            |index| &node.table.buckets()[usize::from(index)],
        );
        let over =
            self.pings.range(key(0)..=key(u8::MAX)).find(|(key, _)| of(key.2).waiting.is_none());
        if let Some((&over, &(newcomer, pinged))) = over {
            self.pings.remove(&over);
            let (contacts, other) = (&of(over.2).contacts, pinged.contact.node);
            let is_pinged =
                |entry: &BucketEntry| (entry.contact, entry.at) == (pinged.contact, pinged.at);
            if let Some(removed) = node.table.removed.filter(|entry| !is_pinged(entry)) {
                return Err(format!(
                    "{me} pinged {other} and then evicted {}, which was alive",
                    removed.contact.node
                ));
            }
            let is_due = node.table.removed.is_some() || contacts.iter().any(is_pinged);
            if is_due && contacts.iter().all(|entry| entry.contact != newcomer) {
                return Err(format!(
                    "{me} did not add {} to its bucket, although its ping to {other} \
                     went unanswered",
                    newcomer.node
                ));
            }
        }
        let timer = step.effects.iter().find_map(|effect| match effect {
            Effect::SetTimer { timer: Timer::Ping(index), .. } => Some(*index),
            _ => None,
        });
        let pings = step.messages().any(|message| *message == Message::Ping);
        match timer.and_then(|index| Some((index, of(index).waiting?.0, of(index).contacts[0]))) {
            // Allow the extra ping that a node with the `NoSelfLookupOnJoin` flaw sends to its bootstrap node.
            None if !pings || node.config.flaw == Some(Flaw::NoSelfLookupOnJoin) => Ok(()),
            Some((index, newcomer, first))
                if pings
                    && newcomer.at.since(first.at) >= node.config.refresh
                    && !self.pings.contains_key(&key(index)) =>
            {
                self.pings.insert(key(index), (newcomer.contact, first));
                Ok(())
            }
            _ => {
                Err(format!("{me} should ping one stale contact at a time and wait for its answer"))
            }
        }
    }
}

/// `replies_list_k_closest`: a node answers a lookup with its k closest live contacts, and adds the
/// sender to its bucket if there is room.
///
/// The reply must not list the sender. Afterwards, the sender must be the most recently seen contact in its bucket. The
/// exception is when that bucket is full of live contacts and the node already knows `k` closer contacts (Maymounkov
/// and Mazières 2002, §2.2 to §2.4).
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct CorrectLookupReplies {
    /// For each node, maps a lookup's ID to its target. A node whose clock has stopped can reuse a lookup ID. The
    /// target is then ambiguous, and is recorded as `None`.
    targets: Vec<SortedMap<OperationId, Option<KademliaId>>>,
}

impl Invariant<KademliaNode> for CorrectLookupReplies {
    fn observe(&mut self, step: &Step<'_, KademliaNode>) -> Result<(), String> {
        let me = step.node;
        for effect in step.effects {
            let Effect::Send { to: Destination::One(to), message } = effect else { continue };
            let (number, target) = match (message, step.state) {
                (Message::FindNode(number, target), _) => (*number, *target),
                (Message::FindValue(number, document), _) => (*number, KademliaId::from(*document)),
                (Message::Nodes(number, named), Some(node)) => {
                    let targets = grow_to(&mut self.targets, to.index());
                    let Some(&Some(target)) = targets.get(number) else { continue };
                    let all =
                        || node.table.used_buckets().iter().flat_map(|bucket| &bucket.contacts);
                    let live = all().filter(|entry| !entry.silent && entry.contact.node != *to);
                    let mut due = Vec::with_capacity(all().count());
                    live.for_each(|entry| due.push(entry.contact));
                    due.sort_unstable_by_key(|contact| contact.id.distance(target));
                    due.truncate(node.config.k());
                    if **named != *due {
                        return Err(format!(
                            "{me} returned the contacts {named:?} to {to}, but its closest \
                             contacts were {due:?}"
                        ));
                    }
                    let (sender, k) = (Contact::from(*to), node.config.k());
                    let contacts = bucket(node, sender);
                    let is_closer = |entry: &&BucketEntry| {
                        node.table.bucket_index(entry.contact.id)
                            < node.table.bucket_index(sender.id)
                    };
                    let is_noted = match contacts.iter().find(|entry| entry.contact == sender) {
                        Some(seen) => {
                            !seen.silent && contacts.iter().all(|entry| entry.at <= seen.at)
                        }
                        None => {
                            contacts.len() >= k
                                && contacts.iter().all(|entry| !entry.silent)
                                && all().take_while(is_closer).count() >= k
                        }
                    };
                    if !is_noted {
                        return Err(format!(
                            "{me} received a message from {to}, but did not update its bucket"
                        ));
                    }
                    continue;
                }
                _ => continue,
            };
            let known =
                grow_to(&mut self.targets, me.index()).entry(number).or_insert(Some(target));
            *known = known.filter(|known| *known == target);
        }
        Ok(())
    }
}

/// Returns a lookup's contacts that have not timed out, closest first. The distances are recomputed here, because the
/// node being checked may have got them wrong.
fn by_distance(lookup: &Lookup) -> Vec<&LookupCandidate> {
    let mut candidate: Vec<&LookupCandidate> =
        lookup.heard().filter(|candidate| candidate.progress != QueryState::Silent).collect();
    candidate.sort_by_key(|candidate| candidate.contact.id.distance(lookup.target));
    candidate
}

/// `lookup_queries_k_closest`: a lookup ends only when the k closest known nodes have answered
/// or timed out.
#[derive(Clone, Copy, Default, Hash, Debug, Described)]
pub struct LookupCompleteness;

impl Invariant<KademliaNode> for LookupCompleteness {
    fn observe(&mut self, step: &Step<'_, KademliaNode>) -> Result<(), String> {
        let Some(node) = step.state else { return Ok(()) };
        for lookup in &node.ended {
            let mut closest = by_distance(lookup).into_iter().take(node.config.k());
            if let Some(open) = closest.find(|peer| peer.progress != QueryState::Answered) {
                let (me, target, other) = (step.node, lookup.target, open.contact.node);
                return Err(format!(
                    "{me} ended its lookup of {target:?} without waiting for {other}"
                ));
            }
        }
        Ok(())
    }
}

/// `stored_at_closest`: a document is stored on the k closest nodes that have answered.
#[derive(Clone, Copy, Default, Hash, Debug, Described)]
pub struct ClosestNodePlacement;

impl Invariant<KademliaNode> for ClosestNodePlacement {
    fn observe(&mut self, step: &Step<'_, KademliaNode>) -> Result<(), String> {
        let Some(node) = step.state else { return Ok(()) };
        for lookup in &node.ended {
            let LookupPurpose::Store(_, document) = lookup.purpose else { continue };
            let answered = by_distance(lookup)
                .into_iter()
                .filter(|peer| peer.progress == QueryState::Answered);
            let closest = answered.take(node.config.k()).map(|candidate| candidate.contact.node);
            let others: NodeSet = closest.filter(|holder| *holder != step.node).collect();
            let asked = step.effects.iter().find_map(|effect| match effect {
                Effect::Send { to: Destination::Many(to), message: Message::Store(_, sent) } => {
                    (*sent == document).then_some(to)
                }
                _ => None,
            });
            if asked.map_or(!others.is_empty(), |asked| *asked != others) {
                let (me, asked) = (step.node, asked.cloned().unwrap_or_default());
                return Err(format!(
                    "{me} stored document {document:?} on the set of nodes {asked:?}, but the \
                     closest nodes were {others:?}"
                ));
            }
        }
        Ok(())
    }
}

/// `lookup_returns_stored_value`: a lookup returns only the requested document, and only if a client has stored it.
pub(super) struct LookupValidity;

impl HistoryChecker<Request, Reply> for LookupValidity {
    fn check(&mut self, history: &History<Request, Reply>, _: CheckLimits<'_>) -> PropertyResult {
        let mut stored = BTreeMap::new();
        for operation in history.operations() {
            if let Request::Store(document) = operation.request {
                stored.entry(document).or_insert(operation.invoked);
            }
        }
        for operation in history.operations() {
            let (Request::Find(asked), Outcome::Ok(Reply::Found(document))) =
                (operation.request, &operation.outcome)
            else {
                continue;
            };
            let was_stored =
                stored.get(document).is_some_and(|at| operation.ended.is_some_and(|end| *at < end));
            if asked != *document || !was_stored {
                let id = operation.id;
                let why = if was_stored { "" } else { ", which no client had stored" };
                return Evidence::wrong_reply(
                    id,
                    format!(
                        "{id} looked up document {asked:?} and received document {document:?}{why}"
                    ),
                )
                .into();
            }
        }
        PropertyResult::Held
    }
}

/// The running nodes and the replicas that they hold.
#[derive(Clone, Default, Debug)]
struct ReplicaTracker {
    /// The identifier of each node, or `None` if the node is down.
    up: Vec<Option<KademliaId>>,
    replicas: BTreeMap<Document, NodeSet>,
}

impl ReplicaTracker {
    /// Records a step. Returns `true` if the node that took the step has just started.
    fn observe(&mut self, step: &Step<'_, KademliaNode>) -> bool {
        let Some(node) = step.state else { return false };
        if let Some(document) = node.new_replica {
            self.replicas.entry(document).or_default().insert(step.node);
        }
        grow_to(&mut self.up, step.node.index()).replace(node.me.id).is_none()
    }

    fn crashed(&mut self, node: NodeId) {
        *grow_to(&mut self.up, node.index()) = None;
        self.replicas.values_mut().for_each(|nodes| {
            nodes.remove(node);
        });
    }

    /// Returns whether any running node has a replica of `document`.
    fn exists(&self, document: Document) -> bool {
        self.replicas.get(&document).is_some_and(|nodes| !nodes.is_empty())
    }

    /// Looks among the `k` nodes closest to `document` for a node that has no replica of it.
    fn lacking(&self, document: Document, k: usize) -> Option<NodeId> {
        let key = KademliaId::from(document);
        let mut nodes: Vec<(u64, NodeId)> = (0..)
            .zip(&self.up)
            .filter_map(|(node, &id)| Some((id?.distance(key), NodeId(node))))
            .collect();
        if k < nodes.len() {
            nodes.select_nth_unstable(k);
            nodes.truncate(k);
        }
        let replicas = &self.replicas[&document];
        nodes.into_iter().map(|(_, node)| node).find(|node| !replicas.contains(*node))
    }
}

/// `fully_replicated`: every surviving document is stored on the k nodes closest to it.
#[derive(Clone, Default, Debug, Described)]
pub struct FullReplication {
    network: ReplicaTracker,
    k: usize,
    /// The under-replicated documents, each with a node that is missing it.
    lacking: BTreeMap<Document, NodeId>,
    since: Option<Time>,
}

impl FullReplication {
    fn update(&mut self, time: Time, documents: impl IntoIterator<Item = Document>) {
        for document in documents {
            let lacking = self.network.lacking(document, self.k);
            match lacking.filter(|_| self.network.exists(document)) {
                Some(node) => drop(self.lacking.insert(document, node)),
                None => drop(self.lacking.remove(&document)),
            }
        }
        self.since = self.lacking.is_empty().then(|| self.since.unwrap_or(time));
    }

    fn update_all(&mut self, time: Time) {
        let all: BTreeSet<Document> = self.network.replicas.keys().copied().collect();
        self.update(time, all);
    }
}

impl LivenessChecker<KademliaNode> for FullReplication {
    fn observe(&mut self, step: &Step<'_, KademliaNode>) {
        let Some(node) = step.state else { return };
        self.k = node.config.k();
        if self.network.observe(step) {
            self.update_all(step.time);
        } else if node.new_replica.is_some() {
            self.update(step.time, node.new_replica);
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.network.crashed(node);
        self.update_all(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        let missing = self
            .lacking
            .iter()
            .map(|(document, node)| format!("{node} is missing document {document:?}"));
        missing.take(10).join("; ")
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("missing replica")
    }
}

/// `stored_values_found`: a lookup finds every document that was stored earlier and that some node still has.
#[derive(Clone, Default, Debug, Described)]
pub struct DocumentAvailability {
    network: ReplicaTracker,
    /// When each document was first acknowledged as stored. The entry is removed if the document is lost.
    stored: BTreeMap<Document, Time>,
    /// The most recent lookup that failed to find a document even though it was stored, given as the time of the
    /// failure and the document.
    missed: Option<(Time, Document)>,
}

impl LivenessChecker<KademliaNode> for DocumentAvailability {
    fn observe(&mut self, step: &Step<'_, KademliaNode>) {
        self.network.observe(step);
        let Some(node) = step.state else { return };
        for (request, reply) in step.replies() {
            if let Reply::Stored(document) = *reply
                && self.network.exists(document)
            {
                self.stored.entry(document).or_insert(step.time);
            }
            let lookup = node.ended.iter().find_map(|lookup| match lookup.purpose {
                LookupPurpose::Find(id, document) if id == request => {
                    Some((lookup.began, document))
                }
                _ => None,
            });
            if let (Reply::Nothing, Some((began, document))) = (reply, lookup)
                && let Some(stored) = self.stored.get(&document)
                // Allow for the node's clock running up to 0.1% fast.
                && stored.saturating_add(Duration::from_nanos(began.as_nanos() / 1_000)) < began
                && self.network.exists(document)
            {
                self.missed = Some((step.time, document));
            }
        }
    }

    fn crashed(&mut self, _: Time, node: NodeId) {
        self.network.crashed(node);
        self.stored.retain(|document, _| self.network.exists(*document));
    }

    fn met_since(&self) -> Option<Time> {
        Some(self.missed.map_or(Time::ZERO, |(time, _)| time))
    }

    fn must_last(&self) -> bool {
        true
    }

    fn waiting_for(&self) -> String {
        self.missed.map_or_else(String::new, |(time, document)| {
            format!("document {document:?} was stored, but a lookup at {time} did not find it")
        })
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("failed lookup")
    }
}

#[cfg(test)]
mod tests {
    use sim_core::{ClientId, RequestId};

    use super::super::testing::{near, node, nodes_reply, start_lookup};
    use super::super::{OperationId, RoutingTable};
    use super::*;
    use sim_protocol_parts::testing::{request, step};

    #[test]
    fn a_client_gets_only_what_was_stored() {
        let verdict = |script: &[(Request, Reply)]| {
            let mut history = History::default();
            for (number, (request, reply)) in (1..).zip(script) {
                let id = RequestId { client: ClientId(0), number };
                history.invoke(id, *request, Time::ZERO);
                history.complete(id.client, Outcome::Ok(*reply), Time::ZERO);
            }
            LookupValidity.check(&history, CheckLimits::default())
        };
        let [seven, eight] = [7, 8].map(Document);
        let store = (Request::Store(seven), Reply::Stored(seven));
        assert_eq!(
            verdict(&[store, (Request::Find(seven), Reply::Found(seven))]),
            PropertyResult::Held
        );
        assert_eq!(verdict(&[store, (Request::Find(eight), Reply::Nothing)]), PropertyResult::Held);
        let wrong_reply = |number, text: &str| {
            let id = RequestId { client: ClientId(0), number };
            PropertyResult::Violated(Evidence::wrong_reply(id, text))
        };
        let other = verdict(&[store, (Request::Find(eight), Reply::Found(seven))]);
        assert_eq!(other, wrong_reply(2, "c1#2 looked up document 8 and received document 7"));
        let early = verdict(&[(Request::Find(seven), Reply::Found(seven)), store]);
        let why = "c1#1 looked up document 7 and received document 7, which no client had stored";
        assert_eq!(early, wrong_reply(1, why));
    }

    #[test]
    fn a_document_is_replicated_when_the_closest_live_nodes_have_it() {
        let liveness: &mut dyn LivenessChecker<KademliaNode> = &mut FullReplication::default();
        let (mut first, other) = (node(None), node(None));
        liveness.observe(&step(1, &other, &[]));
        assert!(liveness.met_since().is_some(), "there is no document");
        first.deliver_message(1, Message::Store(OperationId(1), Document(7)));
        liveness.observe(&step(0, &first, &[]));
        assert_eq!(liveness.waiting_for(), "n1 is missing document 7");
        liveness.crashed(Time::from_nanos(2), NodeId(1));
        assert!(liveness.met_since().is_some(), "no other node is up");
    }

    #[test]
    fn a_lost_document_is_not_expected_until_it_is_stored_again() {
        let liveness = &mut DocumentAvailability::default();
        let document = Document(7);
        let stored = [Effect::Reply { request: request(1), reply: Reply::Stored(document) }];
        let mut holder = node(None);
        holder.deliver_message(1, Message::Store(OperationId(1), document));
        liveness.observe(&step(0, &*holder, &stored));
        assert!(liveness.stored.contains_key(&document));
        LivenessChecker::<KademliaNode>::crashed(liveness, Time::from_nanos(2), NodeId(0));
        assert!(liveness.stored.is_empty(), "no node has it");
        liveness.observe(&step(1, &*node(None), &stored));
        assert!(liveness.stored.is_empty(), "its holder crashed before the client was told");
    }

    #[test]
    fn a_lookup_that_ends_too_early_is_a_violation() {
        let ends = |flaw| {
            let (mut node, _) = start_lookup(flaw, &[1, 2]);
            node.deliver_message(1, nodes_reply(&[]));
            LookupCompleteness.observe(&step(0, &*node, &[]))
        };
        assert_eq!(ends(None), Ok(()));
        assert!(ends(Some(Flaw::LookupStopsEarly)).is_err_and(|error| error.contains("without")));
    }

    #[test]
    fn a_live_contact_is_not_replaced() {
        let replaces = |flaw| {
            let mut node = node(flaw);
            let replaces_by = |other: &u32| {
                node.deliver_message(*other, Message::Pong);
                NoLiveContactEviction.observe(&step(0, &*node, &[])).is_err()
            };
            (1..8).filter(replaces_by).count()
        };
        assert_eq!(replaces(None), 0);
        assert!(replaces(Some(Flaw::EvictsLiveContacts)) > 0);
    }

    fn sends(to: u32, message: Message) -> Effect<KademliaNode> {
        Effect::Send { to: Destination::One(NodeId(to)), message }
    }

    #[test]
    fn a_contact_that_leaves_a_ping_unanswered_is_replaced() {
        let (mut check, mut node) = (DeadContactReplacement::default(), node(None));
        let config = node.config;
        node.table = RoutingTable::new(KademliaId(0), config);
        for other in [1, 2, 4, 5] {
            node.table.record_contact(near(other), Time::ZERO);
        }
        let unchanged = node.clone();
        node.table.record_contact(near(6), Time::ZERO + config.refresh);
        let waits = Effect::SetTimer { timer: Timer::Ping(2), delay: config.timeout.into() };
        assert_eq!(check.observe(&step(0, &node, &[sends(4, Message::Ping), waits])), Ok(()));
        let error = check.clone().observe(&step(0, &unchanged, &[]));
        assert_eq!(
            error,
            Err("n0 did not add n6 to its bucket, although its ping to n4 went unanswered".into())
        );
        node.fire_timer(Timer::Ping(2));
        assert_eq!(check.observe(&step(0, &node, &[])), Ok(()));
    }

    #[test]
    fn a_queried_node_returns_the_closest_contacts_and_records_the_sender() {
        let (mut check, mut node) = (CorrectLookupReplies::default(), node(None));
        let query = Message::FindNode(OperationId(1), KademliaId(0));
        assert_eq!(check.observe(&step(1, &node, &[sends(0, query.clone())])), Ok(()));
        node.deliver_message(2, Message::Pong);
        let answer = [sends(1, Message::Nodes(OperationId(1), [NodeId(2).into()].into()))];
        let error = check.observe(&step(0, &node, &answer));
        assert_eq!(
            error,
            Err("n0 received a message from n1, but did not update its bucket".into())
        );
        node.deliver_message(1, query);
        assert_eq!(check.observe(&step(0, &node, &answer)), Ok(()));
        let error = check.observe(&step(0, &node, &[sends(1, nodes_reply(&[]))]));
        assert_eq!(
            error,
            Err("n0 returned the contacts [] to n1, but its closest contacts were [n2]".into())
        );
    }
}
