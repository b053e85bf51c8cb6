//! Declares the operations, properties and fault model that `causal_store` scenarios can use.

use sim_core::history::{GenericOperation, Value};
use sim_protocol_parts::client::{ReadWriteRequest, StickyClient};
use sim_protocol_parts::early::DurabilityChecker;
use sim_protocol_parts::kv::{self, Command};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::read_back;
use sim_protocol_parts::weak_stores;

use super::convergence::Convergence;
use super::flaw::Flaw;
use super::quantities::QUANTITIES;
use super::wire::{Message, Timer};
use super::{
    AtMostOnceWrites, CausalContext, CausalStore, Config, NoLostUpdates, NoResurrectedValues,
    OperationResult, Request, SessionGuarantees, UniqueWriteIds, VersionVector, WriteDurability,
};

/// Makes the store available to scenarios as `protocol: causal_store`. The store uses dotted version vectors.
#[derive(Clone, Copy, Debug)]
pub struct CausalStoreSubject;

impl Subject for CausalStoreSubject {
    type Protocol = CausalStore;
    type Client = StickyClient<Command, CausalContext>;

    const NAME: &'static str = "causal_store";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "an always-available store in which a write replaces only \
         the values that its client has seen";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: kv::OPERATIONS.names.split_at(3).0,
        draw: kv::OPERATIONS.draw,
        parse: kv::first_operations::<3>().parse,
        parse_reply: values,
        reading: |_, request, result| Some(reading(&request.command, result)),
        ..OperationTable::NONE
    };
    const USAGE: subject::Usage = crate::usage::USAGE;
    const OPT_IN_PROPERTIES: &'static [&'static str] = weak_stores::OPT_IN;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const UNCHECKED_REQUESTS: &'static [CoveragePoint] = UNCHECKED_REQUESTS;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .needs(RequiredNodes::AtLeast(1))
        .cluster_sizes(&[2, 3, 4, 5])
        .varies(&[("anti_entropy", &["50ms", "1s"])]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    fn quorum(_: &Cluster<Config>) -> usize {
        1
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster
            .configs()
            .iter()
            .fold(Self::FAULT_MODEL, |model, config| model.settles_within(30, config.anti_entropy))
    }

    fn data_accesses(
        _: RequestId,
        request: &Request,
        result: Option<&OperationResult>,
    ) -> Vec<DataAccess> {
        vec![read_back::sibling_access(&request.command, result.map(|result| &result.values[..]))]
    }

    fn read_request(object: &Value) -> Option<subject::TaskOf<Self>> {
        read_back::get(object)
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// Parses the list of values in a reply. The values may appear in any order.
fn values(text: &str) -> Result<OperationResult, String> {
    let mut values = match text.trim() {
        "nothing" => Vec::new(),
        text => StoredValue::parse_siblings(text)
            .map_err(|_| "write `nothing`, a value such as `1`, or siblings: `1 and 2`")?,
    };
    values.sort_unstable();
    Ok(OperationResult { values, seen: VersionVector::default() })
}

/// Converts an operation to the generic form that history checkers use. `accesses` is left as `None`, because it models
/// a single-valued register, whereas a read from this store may return several values.
fn reading(command: &Command, result: Option<&OperationResult>) -> GenericOperation {
    let found =
        result.filter(|_| command.is_read()).map(|result| match *result.values.as_slice() {
            [] => Value::Nil,
            [value] => StoredValue::of(value).generic(),
            ref values => {
                Value::List(values.iter().map(|it| StoredValue::of(*it).generic()).collect())
            }
        });
    GenericOperation { found, accesses: None, ..kv::reading(command, None) }
}

/// The operations whose replies are not checked by any property, each with an explanation.
const UNCHECKED_REQUESTS: &[CoveragePoint] = &[
    point("get", "a client that sends no causal context may receive any earlier values"),
    point("put", "the reply lists the values on one replica, which may be missing any other write"),
    point(
        "delete",
        "the reply lists the values on one replica, which may be missing any other write",
    ),
];

const POINTS: &[CoveragePoint] = &[
    point(
        "siblings_created",
        "a write was stored alongside a concurrent value that its client had not seen",
    ),
    point(
        "concurrent_value_received",
        "a node received a value that was written concurrently with its own",
    ),
    point(
        "obsolete_value_received",
        "a node received a value that it had already recorded as overwritten",
    ),
    point(
        "replica_behind_client",
        "a client contacted a node that had not yet received a write that \
         the client had seen",
    ),
    point("duplicate_request", "a client retried a write that had already been executed"),
];

const PROPERTIES: &[Property<CausalStoreSubject>] = &[
    Property::invariant::<NoLostUpdates>(),
    Property::invariant::<NoResurrectedValues>(),
    Property::invariant::<UniqueWriteIds>(),
    Property::invariant::<AtMostOnceWrites>(),
    Property::invariant::<WriteDurability>(),
    Property::of_the_history(
        "session_guarantees",
        "a read at any node reflects every write that its client has previously made or read",
        || Box::new(SessionGuarantees),
    ),
    Property::liveness::<Convergence>(),
    Property::invariant::<DurabilityChecker<CausalStore>>(),
    weak_stores::linearizability(|| {
        weak_stores::checker(
            |request: &Request| Some(request.command),
            |result: &OperationResult| result.values.clone(),
        )
    }),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers_print_as_they_are_parsed() {
        for text in ["nothing", "5", "5 and 7"] {
            assert_eq!(format!("{:?}", values(text).expect(text)), text);
        }
        assert_eq!(values("7 and 5"), values("5 and 7"));
        assert!(values("5 or 7").is_err());
    }
}
