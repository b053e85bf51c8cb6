//! Makes this protocol available to scenarios as `swim`.

use sim_core::client::NoClient;
use sim_protocol_parts::prelude::*;

use super::checks::BoundedGossip;
use super::flaw::Flaw;
use super::predictions::THEORETICAL_VALUES;
use super::quantities::QUANTITIES;
use super::wire::{ProbePayload, Timer};
use super::{
    Config, FailureDetectorAccuracy, FailureDetectorCompleteness, IncarnationValidity,
    MinimumSuspicionPeriod, MonotonicMemberStatus, NoProbesViaDeadPeers, SwimNode,
};

/// Group membership with the SWIM protocol.
#[derive(Clone, Copy, Debug)]
pub struct SwimSubject;

impl Subject for SwimSubject {
    type Protocol = SwimNode;
    type Client = NoClient;

    const NAME: &'static str = "swim";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "all members detect a crashed member, and a running member refutes any claim that it \
         has failed";
    const MESSAGES: &'static [&'static str] = ProbePayload::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const THEORETICAL_VALUES: &'static [TheoreticalValue<Self>] = THEORETICAL_VALUES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .cluster_sizes(&[3, 5, 8, 20])
        .survives(PermanentCrashTolerance::Minority)
        .varies(&[
            ("indirect_probes", &["1", "3"]),
            ("suspicion_timeout", &["500ms", "2s"]),
            ("period", &["200ms", "400ms"]),
            ("timeout", &["50ms", "100ms"]),
        ])
        .recovers_within(Duration::from_secs(6));
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            model.settles_within(60, config.period).settles_within(4, config.suspicion_timeout)
        })
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const POINTS: &[CoveragePoint] = &[
    point(
        "indirect_ping_succeeded",
        "a member answered an indirect ping after the direct ping had failed",
    ),
    point("late_ack", "an acknowledgement arrived after its probe had ended"),
    point("declared_dead", "a suspected member did not refute the suspicion in time"),
    point("refuted", "a member that was suspected or declared dead turned out to be alive"),
    point("stale_update", "a member received an update that it knew to be outdated"),
];

const PROPERTIES: &[Property<SwimSubject>] = &[
    Property::invariant::<IncarnationValidity>(),
    Property::invariant::<MonotonicMemberStatus>(),
    Property::of::<MinimumSuspicionPeriod>(CheckerFactory::Invariant(|cluster| {
        Box::new(MinimumSuspicionPeriod::new(cluster))
    })),
    Property::invariant::<NoProbesViaDeadPeers>(),
    Property::of::<BoundedGossip>(CheckerFactory::Invariant(|cluster| {
        Box::new(BoundedGossip::new(cluster))
    })),
    Property::of::<FailureDetectorCompleteness>(CheckerFactory::Liveness(|cluster| {
        Box::new(FailureDetectorCompleteness::new(cluster))
    })),
    Property::of::<FailureDetectorAccuracy>(CheckerFactory::Liveness(|cluster| {
        Box::new(FailureDetectorAccuracy::new(cluster))
    })),
];
