//! Declares the operations, properties and fault model that `causal_memory` scenarios can use.

use sim_causal_store::CausalStoreSubject;
use sim_core::history::Value;
use sim_core::internal::check::consistency::ConsistencyModel;
use sim_core::subject::NodeByName;
use sim_protocol_parts::client::{ReadWriteRequest as _, StickyClient};
use sim_protocol_parts::copies::ReplicaConvergence;
use sim_protocol_parts::early::DurabilityChecker;
use sim_protocol_parts::kv::{self, Output};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::read_back;
use sim_protocol_parts::replies::ReplyConsistency;
use sim_protocol_parts::weak_stores;

use super::consistency::checker_for;
use super::flaw::Flaw;
use super::quantities::QUANTITIES;
use super::wire::{Message, Timer};
use super::{
    AtMostOnceWrites, CausalMemoryNode, CausalPast, CausalVisibility, Command, Config,
    HandoffCompleteness, NoLostUpdates, NoObsoleteSiblings, OperationResult, Request,
    UniqueWriteIds, WriteDurability,
};

/// Registers the causally consistent store with the simulator, as `protocol: causal_memory`.
#[derive(Clone, Copy, Debug)]
pub struct CausalMemorySubject;

impl Subject for CausalMemorySubject {
    type Protocol = CausalMemoryNode;
    type Client = StickyClient<Command, CausalPast>;

    const NAME: &'static str = "causal_memory";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "causal consistency across keys: no reader sees a write \
         without the writes that it depends on";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &["put", "get", "delete", "retire"],
        orders: 1,
        draw: |operation, scope, id, draw| match operation {
            3 => Command::Retire,
            _ => Command::Store(kv::draw(operation, scope, id, draw)),
        },
        parse,
        parse_reply: |text| {
            let values = (CausalStoreSubject::OPERATIONS.parse_reply)(text)?;
            Ok(OperationResult { values, newest: None })
        },
        reading: |_, request, result| {
            let Command::Store(command) = &request.command else { return None };
            let read = result.filter(|_| command.is_read());
            let output = match read.map(|result| &result.values.values[..]) {
                None => None,
                Some([]) => Some(Output::Absent),
                Some([value]) => Some(Output::Value(*value)),
                // A read of several values cannot be expressed as a register operation.
                Some(_) => return None,
            };
            Some(kv::reading(command, output.as_ref()))
        },
    };
    const USAGE: subject::Usage = crate::usage::USAGE;
    const OPT_IN_PROPERTIES: &'static [&'static str] = weak_stores::OPT_IN;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .needs(RequiredNodes::AtLeast(1))
        .cluster_sizes(&[2, 3, 4, 5])
        .varies(&[("anti_entropy", &["50ms", "1s"]), ("resolve", &["sum", "last_writer"])])
        .may_not_answer(&["retire"])
        // Nothing keeps the last node that accepts writes from retiring.
        .may_stop_serving_after(&["retire"]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    fn quorum(_: &Cluster<Config>) -> usize {
        1
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            model.settles_within(30, config.anti_entropy.longest())
        })
    }

    fn readiness(node: &CausalMemoryNode) -> Readiness {
        if node.accepts_writes() { Readiness::Ready } else { Readiness::Removed }
    }

    fn data_accesses(
        _: RequestId,
        request: &Request,
        result: Option<&OperationResult>,
    ) -> Vec<DataAccess> {
        let Command::Store(command) = &request.command else { return Vec::new() };
        vec![read_back::sibling_access(command, result.map(|result| &result.values.values[..]))]
    }

    fn read_request(object: &Value) -> Option<subject::TaskOf<Self>> {
        read_back::get(object).map(Command::Store)
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// Parses an operation in a scenario's client script.
pub(super) fn parse(text: &str, _: NodeByName<'_>) -> Result<Command, String> {
    match text.split_whitespace().next() {
        Some("put" | "get" | "delete") => kv::parse_command(text).map(Command::Store),
        Some("retire") if text.trim() == "retire" => Ok(Command::Retire),
        _ => Err("write `put x 1`, `get x`, `delete x` or `retire`".into()),
    }
}

const POINTS: &[CoveragePoint] = &[
    point("dependency_missing", "a node received a write before one of its dependencies"),
    point(
        "replica_behind_client",
        "a client contacted a node that had not yet received a write that \
         the client had seen",
    ),
    point("siblings_created", "a key had several values after concurrent writes"),
    point("clock_behind", "a write was assigned a timestamp ahead of its node's clock"),
    point("duplicate_request", "a client retried a write that had already been executed"),
];

const PROPERTIES: &[Property<CausalMemorySubject>] = &[
    Property::invariant::<CausalVisibility>(),
    Property::invariant::<NoLostUpdates>(),
    Property::invariant::<NoObsoleteSiblings>(),
    Property::invariant::<UniqueWriteIds>(),
    Property::invariant::<AtMostOnceWrites>(),
    Property::invariant::<WriteDurability>(),
    Property::invariant::<HandoffCompleteness>(),
    Property::always::<ReplyConsistency<Request>>(
        "reply_matches_state",
        "every reply matches the stored writes of the key: all values, their sum, or the last one",
    ),
    Property::of_the_history(
        "read_your_writes",
        "a client that has written a key reads that write or a later one",
        || checker_for(ConsistencyModel::ReadYourWrites),
    ),
    Property::of_the_history(
        "monotonic_reads",
        "a client that has read a value of a key never reads an older one",
        || checker_for(ConsistencyModel::MonotonicReads),
    ),
    Property::of_the_history(
        "monotonic_writes",
        "a client's writes to a key take effect in the order in which it made them",
        || checker_for(ConsistencyModel::MonotonicWrites),
    ),
    Property::of_the_history(
        "writes_follow_reads",
        "a write takes effect after the writes to the same key that its client had read",
        || checker_for(ConsistencyModel::WritesFollowReads),
    ),
    Property::of_the_history(
        "causal",
        "the history is causally consistent: a read reflects every write \
         that causally precedes it, across all keys",
        || checker_for(ConsistencyModel::Causal),
    ),
    Property::liveness::<ReplicaConvergence<_>>(),
    Property::invariant::<DurabilityChecker<CausalMemoryNode>>(),
    weak_stores::linearizability(|| {
        weak_stores::checker(
            |request: &Request| match request.command {
                Command::Store(command) => Some(command),
                Command::Retire => None,
            },
            |result: &OperationResult| result.values.values.clone(),
        )
    }),
];

#[cfg(test)]
mod tests {
    use sim_core::{ClientId, RequestId};

    use super::super::testing::TestClient;
    use super::*;

    #[test]
    fn operations_print_as_they_are_parsed() {
        for text in ["put x 1", "get k3", "delete y", "retire"] {
            assert_eq!(parse(text, &|_| None).map(|parsed| format!("{parsed:?}")), Ok(text.into()));
        }
        for text in ["cas x 1 2", "retire A", ""] {
            let error = parse(text, &|_| None).expect_err(text);
            assert!(error.ends_with("or `retire`"), "{text}: {error}");
        }
    }

    #[test]
    fn a_write_is_a_register_operation_even_with_siblings() {
        let operations = CausalMemorySubject::OPERATIONS;
        let result = (operations.parse_reply)("1 and 2").expect("two values");
        for (text, is_register) in [("put x 1", true), ("delete x", true), ("get x", false)] {
            let request = TestClient::default().request_for(text);
            let id = RequestId { client: ClientId(0), number: 1 };
            assert_eq!((operations.reading)(id, &request, Some(&result)).is_some(), is_register);
        }
    }
}
