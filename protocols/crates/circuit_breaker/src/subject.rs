//! Declares the operations, properties and fault model that `circuit_breaker` scenarios can use.

use sim_protocol_parts::early::DurabilityChecker;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::words::parse_word;

use super::flaw::Flaw;
use super::wire::{Message, PaymentOutcome, PaymentRequest, Timer};
use super::{
    Config, EventualRecovery, ExponentialBackoffCheck, FailureThresholdCheck,
    NoCallsDuringCoolDown, NoCloseWithoutProbe, NoDuplicatePayments, PaymentNode,
    ReplyMatchesOutcome,
};

/// Makes the payment service and its circuit breakers available to scenarios as `protocol: circuit_breaker`.
#[derive(Clone, Copy, Debug)]
pub struct CircuitBreakerSubject;

impl Subject for CircuitBreakerSubject {
    type Protocol = PaymentNode;
    type Client = SingleReplyClient<PaymentNode>;

    const NAME: &'static str = "circuit_breaker";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str =
        "an overloaded service recovers quickly, and no payment is made twice";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["service", "caller"];
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const SITES: &'static [CoveragePoint] = &[point(
        "invalid_request",
        "a caller treats a request as invalid and does not call the service",
    )];
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // The service and one caller are enough.
        .needs(RequiredNodes::Nodes(&[0, 1]))
        .cluster_sizes(&[2, 3, 4, 6])
        .varies(&[
            ("attempts", &["1", "2", "5"]),
            ("failure_threshold", &["1", "3", "10"]),
            ("cooldown", &["200ms", "1s"]),
        ])
        .answers_within(Duration::from_secs(5));
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        review.stalls_below(2, "the first node is the service, and the others call it");
        review.at_least(
            "attempts",
            |config| config.attempts,
            1,
            "the first attempt is always made",
        );
        review.at_least(
            "failure_threshold",
            |config| config.failure_threshold,
            1,
            "only a failure opens the circuit",
        );
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            model
                .times_out_after(config.timeout)
                .waits_for(config.service_time)
                .waits_for(config.timeout)
                .waits_for(config.backoff)
                .settles_within(2, config.cooldown)
        })
    }

    fn is_failure(outcome: &PaymentOutcome) -> bool {
        *outcome != PaymentOutcome::Paid
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const QUANTITIES: &[MetricDefinition<CircuitBreakerSubject>] = &[MetricDefinition {
    name: "pause",
    about: "the time from an unanswered call to the next attempt",
    gauge: MeasurementFn::Lengths(retry_delays),
}];

fn retry_delays(run: &RunOf<CircuitBreakerSubject>) -> Vec<Duration> {
    let callers = run.processes().filter_map(|node| match node {
        PaymentNode::Caller(caller) => Some(caller),
        PaymentNode::Service(_) => None,
    });
    callers.flat_map(|caller| caller.retry_delays().iter().copied()).collect()
}

const OPERATIONS: OperationsOf<CircuitBreakerSubject> = OperationTable {
    names: &["pay"],
    draw: |_, _, _, _| PaymentRequest,
    parse: |text, _| match text.trim() {
        "pay" => Ok(PaymentRequest),
        _ => Err("write `pay`; each request is a separate payment".into()),
    },
    parse_reply: |text| {
        parse_word(
            text,
            &[PaymentOutcome::Paid, PaymentOutcome::TurnedAway, PaymentOutcome::Unanswered],
        )
    },
    ..OperationTable::NONE
};

const POINTS: &[CoveragePoint] = &[
    point("opened", "a caller opened its circuit after too many consecutive failures"),
    point("call_short_circuited", "a caller skipped a call because its circuit was open"),
    point("invalid_request_rejected", "a caller skipped a call because the request was invalid"),
    point("half_open_probe", "the cool-down ended and a caller sent a single probe call"),
    point("closed_again", "the service answered a probe call, which closed the circuit"),
    point("late_reply", "an answer arrived after its call had timed out"),
    point(
        "duplicate_payment_request",
        "the service received another call for a payment that it had already made",
    ),
];

const PROPERTIES: &[Property<CircuitBreakerSubject>] = &[
    Property::invariant::<NoDuplicatePayments>(),
    Property::invariant::<NoCallsDuringCoolDown>(),
    Property::invariant::<FailureThresholdCheck>(),
    Property::invariant::<NoCloseWithoutProbe>(),
    Property::invariant::<ExponentialBackoffCheck>(),
    Property::invariant::<ReplyMatchesOutcome>(),
    Property::liveness::<EventualRecovery>(),
    Property::invariant::<DurabilityChecker<PaymentNode>>(),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn payments_are_parsed_from_scenario_syntax() {
        assert_eq!((OPERATIONS.parse)("pay", &|_| None), Ok(PaymentRequest));
        assert!((OPERATIONS.parse)("pay x", &|_| None).is_err());
        for outcome in ["paid", "turned_away", "unanswered"] {
            let told = (OPERATIONS.parse_reply)(outcome).expect("a valid outcome");
            assert_eq!(format!("{told:?}"), outcome);
        }
    }
}
