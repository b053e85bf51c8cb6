//! Declares the operations, properties and fault model that `query_tasks` scenarios can use.

use sim_core::subject::NodeByName;
use sim_protocol_parts::early::DurabilityChecker;
use sim_protocol_parts::operations::below;
use sim_protocol_parts::prelude::*;

use super::checks::ExactlyOnceChecker;
use super::flaw::Flaw;
use super::wire::{Message, Timer};
use super::{Config, NoMissingOutputs, Node, QueryResult, RetryPolicy, SumQuery};

/// A query engine that reruns lost tasks.
#[derive(Clone, Copy, Debug)]
pub struct QueryTasksSubject;

impl Subject for QueryTasksSubject {
    type Protocol = Node;
    type Client = SingleReplyClient<Node>;

    const NAME: &'static str = "query_tasks";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "a query engine that survives worker failures: a task that is executed twice is \
         counted once";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["coordinator", "exchange", "worker"];
    const OPERATIONS: OperationsOf<Self> =
        OperationTable { names: &["sum"], draw, parse, parse_reply, ..OperationTable::NONE };
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // Clocks must keep running, because the coordinator has no disk and derives unique execution IDs from its
        // clock.
        .without(&[FaultClass::StoppedClocks])
        .cluster_sizes(&[3, 4, 5, 7])
        .survives(PermanentCrashTolerance::OneAfter(2))
        // Use a long task timeout and few tasks. Otherwise, retries overload the exchange node when its disk is slow.
        .configured(&[("timeout", "1s")])
        .varies(&[("tasks", &["1", "4"]), ("task_duration", &["10ms"])])
        .answers_within(Duration::from_secs(10));
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    /// Returns the number of nodes needed to make progress: the coordinator, the exchange node and one worker.
    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        review.stalls_below(3, "a worker needs a coordinator and an exchange");
    }

    fn quorum(_: &Cluster<Config>) -> usize {
        3
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            // A task needs several round trips, and queues behind the other tasks at the exchange.
            let timeout = Duration::from_nanos(config.timeout.as_nanos() / 4);
            let model = model.times_out_after(timeout).waits_for(config.timeout);
            match config.retry {
                RetryPolicy::Task => model,
                // The coordinator has no failure detector, so every new execution assigns a task to the dead worker again.
                RetryPolicy::Query => model.survives(PermanentCrashTolerance::None),
            }
        })
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// Generates a random query that sums at most 1,000 rows.
fn draw(_: usize, _: ArgumentLimits, _: RequestId, draw: &mut KeyedRng) -> SumQuery {
    SumQuery(below(1_000, draw) + 1)
}

fn parse(text: &str, _: NodeByName<'_>) -> Result<SumQuery, String> {
    let rows = text.trim().strip_prefix("sum ").and_then(|rows| rows.trim().parse().ok());
    rows.map(SumQuery).ok_or_else(|| "write `sum 100`, to add the rows 1 to 100".into())
}

fn parse_reply(text: &str) -> Result<QueryResult, String> {
    text.trim().parse().map(QueryResult).map_err(|_| "write the sum: `5050`".into())
}

const POINTS: &[CoveragePoint] = &[
    point("retried", "a worker stopped responding, and its task was executed again"),
    point("executed_twice", "two workers executed the same task"),
    point(
        "exchange_restarted",
        "the exchange node restarted while it was storing task outputs for a query",
    ),
    point("coordinator_restarted", "the coordinator restarted and lost its queries"),
];

const PROPERTIES: &[Property<QueryTasksSubject>] = &[
    Property::invariant::<NoMissingOutputs>(),
    Property::of_the_history(
        "rows_counted_once",
        "a result counts each row of its query exactly once",
        || Box::new(ExactlyOnceChecker),
    ),
    Property::invariant::<DurabilityChecker<Node>>(),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn queries_and_answers_print_as_they_are_parsed() {
        assert_eq!(
            parse("sum 100", &|_| None).map(|query| format!("{query:?}")),
            Ok("sum 100".into())
        );
        assert_eq!(parse_reply("5050").map(|total| format!("{total:?}")), Ok("5050".into()));
        for text in ["sum", "sum x", "sum -1", ""] {
            assert!(parse(text, &|_| None).is_err(), "{text}");
        }
        assert!(parse_reply("many").is_err());
    }
}
