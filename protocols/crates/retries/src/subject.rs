//! Declares the operations, properties and fault model that `retries` scenarios can use.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::words::parse_word;

use super::flaw::Flaw;
use super::quantities::QUANTITIES;
use super::wire::{CallOutcome, Message, Request, Timer};
use super::{Config, GivesUpAtAttemptLimit, MinimumBackoff, RetryProtocolNode};

/// Retried calls to a service that may be down.
#[derive(Clone, Copy, Debug)]
pub struct RetriesSubject;

impl Subject for RetriesSubject {
    type Protocol = RetryProtocolNode;
    type Client = SingleReplyClient<RetryProtocolNode>;

    const NAME: &'static str = "retries";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "exponential back-off with jitter: callers spread out their retries to a service \
         that was down";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["service", "caller"];
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // The service and one caller are enough.
        .needs(RequiredNodes::Nodes(&[0, 1]))
        .cluster_sizes(&[2, 3, 4, 6])
        .varies(&[
            ("attempts", &["1", "2", "5"]),
            ("base_delay", &["50ms", "200ms"]),
            ("jitter", &["0ms", "300ms"]),
        ])
        .answers_within(Duration::from_secs(10));
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            model
                .times_out_after(config.timeout)
                .waits_for(config.base_delay)
                .waits_for(config.jitter)
                .waits_for(config.timeout)
        })
    }

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        review.stalls_below(2, "the first node is the service, and the others call it");
    }

    fn is_failure(outcome: &CallOutcome) -> bool {
        *outcome == CallOutcome::GaveUp
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const OPERATIONS: OperationsOf<RetriesSubject> = OperationTable {
    names: &["call"],
    draw: |_, _, _, _| Request,
    parse: |text, _| parse_word(text, &[Request]),
    parse_reply: |text| parse_word(text, &[CallOutcome::Answered, CallOutcome::GaveUp]),
    ..OperationTable::NONE
};

const POINTS: &[CoveragePoint] = &[
    point("retried", "a caller retried after a back-off delay"),
    point("gave_up", "a caller received no reply to its final attempt"),
];

const PROPERTIES: &[Property<RetriesSubject>] =
    &[Property::invariant::<MinimumBackoff>(), Property::invariant::<GivesUpAtAttemptLimit>()];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_call_is_written_as_in_a_script() {
        assert_eq!((OPERATIONS.parse)("call", &|_| None), Ok(Request));
        assert!((OPERATIONS.parse)("call x", &|_| None).is_err());
        for outcome in ["answered", "gave up"] {
            let parsed = (OPERATIONS.parse_reply)(outcome).expect("a valid outcome");
            assert_eq!(format!("{parsed:?}"), outcome);
        }
    }
}
