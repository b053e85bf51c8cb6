//! Declares the operations, properties and fault model that `kademlia` scenarios can use.

use sim_core::subject::NodeByName;
use sim_protocol_parts::prelude::*;

use super::checks::{CorrectLookupReplies, DeadContactReplacement, LookupValidity};
use super::flaw::Flaw;
use super::quantities::{QUANTITIES, THEORETICAL_VALUES};
use super::wire::{Message, Timer};
use super::{
    ClosestNodePlacement, Config, Document, DocumentAvailability, FullReplication, KademliaNode,
    LookupCompleteness, NoLiveContactEviction, Reply, Request, WellFormedBuckets,
};

/// Registers the Kademlia distributed hash table with the simulator, as `protocol: kademlia`.
#[derive(Clone, Copy, Debug)]
pub struct KademliaSubject;

impl Subject for KademliaSubject {
    type Protocol = KademliaNode;
    type Client = SingleReplyClient<KademliaNode>;

    const NAME: &'static str = "kademlia";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str =
        "a distributed hash table in which any node finds a document in O(log n) hops";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &["store", "find"],
        draw,
        parse,
        parse_reply,
        ..OperationTable::NONE
    };
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const UNCHECKED_REQUESTS: &'static [CoveragePoint] = UNCHECKED_REQUESTS;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const THEORETICAL_VALUES: &'static [TheoreticalValue<Self>] = THEORETICAL_VALUES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .cluster_sizes(&[5, 12, 20])
        .survives(PermanentCrashTolerance::Minority)
        .varies(&[
            ("k", &["1", "3", "20"]),
            ("alpha", &["1", "3"]),
            ("cache", &["0s", "1s"]),
            ("timeout", &["200ms", "500ms"]),
        ]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            model
                .times_out_after(config.timeout)
                .waits_for(config.timeout)
                .waits_for(config.join_delay.longest())
                .settles_within(6, config.republish)
                .settles_within(6, config.refresh)
        })
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// Generates a random request. There is one document for each key in the scenario.
fn draw(operation: usize, scope: ArgumentLimits, _: RequestId, draw: &mut KeyedRng) -> Request {
    let document = Document(draw.below(u64::from(scope.keys.max(1))));
    if operation == 0 { Request::Store(document) } else { Request::Find(document) }
}

fn parse(text: &str, _: NodeByName<'_>) -> Result<Request, String> {
    let request = match text.split_once(' ') {
        Some(("store", number)) => document(number).map(Request::Store),
        Some(("find", number)) => document(number).map(Request::Find),
        _ => None,
    };
    request.ok_or_else(|| "write `store 7` or `find 7`, where 7 is any document number".into())
}

fn parse_reply(text: &str) -> Result<Reply, String> {
    let reply = match text.trim().split_once(' ') {
        Some(("stored", number)) => document(number).map(Reply::Stored),
        _ if text.trim() == "nothing" => Some(Reply::Nothing),
        _ => document(text).map(Reply::Found),
    };
    reply.ok_or_else(|| "write `stored 7`, `nothing`, or a document number such as `7`".into())
}

fn document(text: &str) -> Option<Document> {
    text.trim().parse().ok().map(Document)
}

/// The operations whose replies are not checked by any property, each with an explanation.
const UNCHECKED_REQUESTS: &[CoveragePoint] = &[point(
    "store",
    "the reply only echoes the document, and no property compares it with the request",
)];

const POINTS: &[CoveragePoint] = &[
    point("lookup_stalled", "a lookup found no closer node, so it queried all of the k closest"),
    point("contact_timed_out", "a lookup continued without a node that did not answer"),
    point("pinged", "a bucket was full, and its least recently seen contact was pinged"),
    point("contact_evicted", "a newly seen node replaced a contact that had not answered"),
    point(
        "handed_over",
        "a new node received a document because it is among the nodes \
         closest to that document",
    ),
    point("republished", "a document was republished"),
    point("cached", "a document was cached on a node after a lookup"),
    point("not_found", "none of the closest nodes had the requested document"),
];

const PROPERTIES: &[Property<KademliaSubject>] = &[
    Property::invariant::<WellFormedBuckets>(),
    Property::invariant::<NoLiveContactEviction>(),
    Property::invariant::<LookupCompleteness>(),
    Property::invariant::<ClosestNodePlacement>(),
    Property::invariant::<DeadContactReplacement>(),
    Property::invariant::<CorrectLookupReplies>(),
    Property::of_the_history(
        "lookup_returns_stored_value",
        "a lookup returns only the requested document, and only if a client has stored it",
        || Box::new(LookupValidity),
    ),
    Property::liveness::<FullReplication>(),
    Property::liveness::<DocumentAvailability>(),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_and_replies_print_as_they_are_parsed() {
        for text in ["store 7", "find 7"] {
            assert_eq!(
                parse(text, &|_| None).map(|request| format!("{request:?}")),
                Ok(text.into())
            );
        }
        for text in ["stored 7", "7", "nothing"] {
            assert_eq!(parse_reply(text).map(|reply| format!("{reply:?}")), Ok(text.into()));
        }
        for text in ["find", "find x", "put x 1", ""] {
            assert!(parse(text, &|_| None).is_err_and(|help| help.starts_with("write `store 7`")));
        }
        assert!(parse_reply("done").is_err());
    }
}
