//! Declares the operations, properties and fault model that `table_commits` scenarios can use.

use sim_core::history::Value;
use sim_core::internal::check::consistency::{ConsistencyModel, RequiredOrder};
use sim_protocol_parts::early::DurabilityChecker;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::read_back;
use sim_protocol_parts::transactions::{self, consistent};

use super::checks::UniqueFileAndAttemptIds;
use super::flaw::Flaw;
use super::wire::{Message, Timer};
use super::{Config, LinearHistory, NoMissingFiles, Node, STORE};

/// A table with optimistic commits.
#[derive(Clone, Copy, Debug)]
pub struct TableCommitsSubject;

impl Subject for TableCommitsSubject {
    type Protocol = Node;
    type Client = SingleReplyClient<Node>;

    const NAME: &'static str = "table_commits";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "serializable transactions on a table of files, using compare-and-swap on its \
         current snapshot";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["catalogue", "store", "engine"];
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: transactions::OPERATIONS.names.split_at(2).0,
        ..transactions::OPERATIONS_WITH_SORTED_RESULTS
    };
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const QUANTITIES: &'static [MetricDefinition<Self>] = &[MetricDefinition {
        name: "files",
        about: "the number of files in the store at the end of the run",
        gauge: MeasurementFn::Numbers(|run| match run.process(MachineId(STORE.0)) {
            Some(Node::Store(store)) => vec![store.files.len() as u64],
            _ => Vec::new(),
        }),
    }];
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // Never stop clocks, because a query engine uses the current time to generate unique file names.
        .without(&[FaultClass::StoppedClocks])
        .cluster_sizes(&[3, 4, 5, 7])
        .survives(PermanentCrashTolerance::OneAfter(2))
        // The protocol assumes that a commit takes less than half the retention period. Make the period long enough
        // that no injected fault can break this assumption.
        .configured(&[("retention", "24s")])
        .varies(&[("cleanup_interval", &["10ms"])]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            // The faults must end well within half of the retention period.
            model.faults_end_within(Duration::from_nanos(config.retention.as_nanos() / 3))
        })
    }

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        review.stalls_below(3, "a query engine needs a catalogue and a store");
    }

    fn read_request(object: &Value) -> Option<subject::TaskOf<Self>> {
        read_back::transaction(object)
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const POINTS: &[CoveragePoint] = &[
    point("conflict", "a commit was based on a snapshot that was no longer current"),
    point("already_committed", "a query engine learned that a request had already been committed"),
    point("orphan_removed", "the store removed a file that no snapshot needed"),
    point("snapshot_expired", "a reader found that a file had been removed, and started again"),
];

const PROPERTIES: &[Property<TableCommitsSubject>] = &[
    Property::invariant::<LinearHistory>(),
    Property::invariant::<NoMissingFiles>(),
    Property::invariant::<UniqueFileAndAttemptIds>(),
    Property::of_the_history(
        "serializable",
        "transactions appear to run one at a time, each between its request and its reply",
        || consistent(ConsistencyModel::Serializable, RequiredOrder::Time),
    ),
    Property::invariant::<DurabilityChecker<Node>>(),
];
