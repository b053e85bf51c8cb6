//! Declares the operations, properties and fault model that `saga` scenarios can use.

use sim_core::subject::NodeByName;
use sim_protocol_parts::early::{DurabilityChecker, NoMissingTimers};
use sim_protocol_parts::kv::parse_key;
use sim_protocol_parts::operations::{below, parse_node};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::words::parse_word;

use super::flaw::Flaw;
use super::wire::{BookingRequest, Message, Outcome, Timer};
use super::{
    COORDINATOR, Config, NoDuplicateSteps, Reply, Request, ReverseCompensationOrder, SagaAtomicity,
    SagaDefinitionName, SagaIsolation, SagaNode, SagaTermination,
};

/// Sagas with named definitions, each of which lists the services that a trip visits.
#[derive(Clone, Copy, Debug)]
pub struct SagaSubject;

impl Subject for SagaSubject {
    type Protocol = SagaNode;
    type Client = SingleReplyClient<SagaNode>;

    const NAME: &'static str = "saga";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str =
        "a trip is eventually booked at all services or at none, without locks";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["coordinator", "service"];
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &["book", "book as", "define"],
        orders: 2,
        draw,
        parse,
        parse_reply: |text| match text.trim() {
            "defined" => Ok(Reply::Defined),
            "unknown" => Ok(Reply::Unknown),
            _ => parse_outcome(text).map(Reply::Ended),
        },
        ..OperationTable::NONE
    };
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const OPT_IN_PROPERTIES: &'static [&'static str] = &["isolated"];
    const UNCHECKED_REQUESTS: &'static [CoveragePoint] = UNCHECKED_REQUESTS;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // A trip is booked at every service.
        .needs(RequiredNodes::All)
        .cluster_sizes(&[2, 3, 4, 6])
        .varies(&[
            ("retry", &["20ms", "100ms", "500ms"]),
            ("attempts", &["1", "2", "5"]),
            ("seats", &["1", "3", "10"]),
        ])
        .does_not_guarantee(&["isolated"]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        review.stalls_below(2, "the first node is the agency, and it needs a service to book");
        review.at_least(
            "attempts",
            |config| config.attempts,
            1,
            "the first attempt is always made",
        );
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            // The coordinator gives up on a trip if a service has not replied by the end of the last attempt.
            let patience = config.retry.as_nanos().saturating_mul(config.attempts.max(1).into());
            model.times_out_after(Duration::from_nanos(patience)).waits_for(config.retry)
        })
    }

    /// A day that is sold out stays sold out, even though every service works.
    fn is_failure(reply: &Reply) -> bool {
        *reply == Reply::Ended(Outcome::GivenUp)
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// The operations whose replies are not checked by any property, each with an explanation of why.
const UNCHECKED_REQUESTS: &[CoveragePoint] = &[
    point(
        "book",
        "no property compares the outcome returned to a client with the trip's actual outcome",
    ),
    point(
        "book as",
        "no property compares the outcome returned to a client with the trip's actual outcome",
    ),
];

fn trip(scope: ArgumentLimits, draw: &mut KeyedRng) -> BookingRequest {
    BookingRequest(Key(below(scope.keys, draw)))
}

fn name(draw: &mut KeyedRng) -> SagaDefinitionName {
    SagaDefinitionName(format!("kind{}", 1 + draw.below(3)))
}

/// Generates a random request. A request that defines a saga picks one of three names and a random subset of the
/// services, in random order.
fn draw(operation: usize, scope: ArgumentLimits, _: RequestId, draw: &mut KeyedRng) -> Request {
    match SagaSubject::OPERATIONS.names[operation] {
        "book" => Request::Book(trip(scope, draw)),
        "book as" => Request::BookAs(trip(scope, draw), name(draw)),
        _ => {
            let name = name(draw);
            let mut services: Vec<NodeId> = (1..scope.nodes.max(2)).map(NodeId).collect();
            let mut steps = Vec::new();
            let count = 1 + draw.below(services.len() as u64);
            for _ in 0..count {
                let at = draw.below(services.len() as u64);
                steps.push(services.remove(usize::try_from(at).expect("the index fits in usize")));
            }
            Request::Define(name, steps)
        }
    }
}

/// Parses a request in a client script.
fn parse(text: &str, node: NodeByName<'_>) -> Result<Request, String> {
    const HELP: &str = "write `book x`, `book x as sale` or `define sale A,B`";
    match *text.split_whitespace().collect::<Vec<_>>().as_slice() {
        ["book", day] => Ok(Request::Book(BookingRequest(parse_key(day)?))),
        ["book", day, "as", name] => Ok(Request::BookAs(
            BookingRequest(parse_key(day)?),
            SagaDefinitionName(name.to_owned()),
        )),
        ["define", name, steps] => {
            let mut services = Vec::new();
            for step in steps.split(',') {
                match parse_node(step, node)? {
                    COORDINATOR => return Err(format!("`{step}` is the coordinator")),
                    service if services.contains(&service) => {
                        return Err(format!(
                            "`{step}` is listed twice: a service performs only one step of a saga"
                        ));
                    }
                    service => services.push(service),
                }
            }
            Ok(Request::Define(SagaDefinitionName(name.to_owned()), services))
        }
        _ => Err(HELP.into()),
    }
}

fn parse_outcome(text: &str) -> Result<Outcome, String> {
    parse_word(text, &[Outcome::Booked, Outcome::SoldOut, Outcome::GivenUp])
}

const POINTS: &[CoveragePoint] = &[
    point(
        "compensation_started",
        "a trip booking was rolled back because a service was sold out or did not reply",
    ),
    point(
        "step_timed_out",
        "a service did not reply in time, although it may have performed its step",
    ),
    point(
        "compensation_timed_out",
        "a service did not confirm in time that it had compensated its step",
    ),
    point(
        "compensation_before_step",
        "a service was asked to compensate a booking before it had received that booking",
    ),
    point(
        "step_after_compensation",
        "a booking request arrived at a service that had already compensated it",
    ),
    point(
        "duplicate_request",
        "a service received a repeated request for a step that it had already performed",
    ),
    point("saga_resumed", "the coordinator restarted and resumed an unfinished trip booking"),
    point("service_restarted", "a service restarted while it held reservations"),
];

const PROPERTIES: &[Property<SagaSubject>] = &[
    Property::invariant::<SagaAtomicity>(),
    Property::invariant::<NoDuplicateSteps>(),
    Property::invariant::<ReverseCompensationOrder>(),
    Property::invariant::<SagaIsolation>(),
    Property::eventually::<SagaTermination>(
        "sagas_terminate",
        "at some point, every trip has a reservation at either all of the services or \
             none of them",
    ),
    Property::invariant::<DurabilityChecker<SagaNode>>(),
    Property::invariant::<NoMissingTimers<SagaNode>>(),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_trip_is_written_as_in_a_script() {
        let parsed =
            |text| (SagaSubject::OPERATIONS.parse)(text, &|_| None).map(|trip| format!("{trip:?}"));
        assert_eq!(parsed("book k7"), Ok("book k7".into()));
        assert!(parsed("book").is_err() && parsed("cancel x").is_err());
        for outcome in ["booked", "sold_out", "given_up"] {
            let parsed_outcome =
                (SagaSubject::OPERATIONS.parse_reply)(outcome).expect("a valid outcome");
            assert_eq!(format!("{parsed_outcome:?}"), outcome);
        }
    }
}
