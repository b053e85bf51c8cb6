//! Makes this protocol available to scenarios as `pbft`.

use sim_core::history::Value;
use sim_protocol_parts::kv::linearizability;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::LogConvergence;
use sim_protocol_parts::store::{self, Store};

use super::checks::{NoStaleViewVotes, ViewChangeTimerCheck, VoteDurability};
use super::flaw::Flaw;
use super::forge::FORGERIES;
use super::statements::View;
use super::wire::{MESSAGES, Timer};
use super::{
    Agreement, Config, InOrderExecution, NoEquivocation, Pbft, PbftClient, TimeoutResetCheck,
    UniquePreparedBatch, VotesWithinWatermarks, quorum,
};

/// A key-value store, replicated by practical Byzantine fault tolerance.
#[derive(Clone, Copy, Debug)]
pub struct PbftSubject;

impl Subject for PbftSubject {
    type Protocol = Pbft<Store>;
    type Client = PbftClient<Store>;

    const NAME: &'static str = "pbft";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "a linearizable replicated state machine, as long as fewer than a third of the \
         nodes are Byzantine";
    const MESSAGES: &'static [&'static str] = MESSAGES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["backup", "primary"];
    const OPERATIONS: OperationsOf<Self> = store::OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const UNCHECKED_REQUESTS: &'static [CoveragePoint] = UNCHECKED_REQUESTS;
    const CLIENT_DISCARDS_WRONG_REPLIES: bool = true;
    const FORGERIES: &'static [MessageForgery<Self>] = FORGERIES;
    const FAULT_MODEL: FaultModel = FaultModel::BYZANTINE
        .with_substitutes(store::LIST_SUBSTITUTES)
        // Clients must keep sending requests after the faults end, because empty logs do not count as converged.
        .without(&[FaultClass::SilentClients])
        .with(&[FaultClass::ClockJumps])
        .varies(&[
            ("view_change_timeout", &["200ms", "400ms"]),
            ("max_batch", &["1", "64"]),
            ("max_in_flight", &["1", "8"]),
            ("checkpoint_after", &["2", "16"]),
        ])
        .latency_up_to(Duration::from_millis(50))
        .recovers_within(Duration::from_secs(25))
        .answers_within(Duration::from_secs(2));
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        review.shared("checkpoint_after", |config| config.checkpoint_after);
        review.shared("auth", |config| config.auth);
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        // A quorum is enough, even where it is smaller than n − f.
        let quorum =
            u32::try_from(quorum(cluster.len())).expect("a quorum is a part of the cluster");
        let model = Self::FAULT_MODEL.needs(RequiredNodes::AtLeast(quorum));
        cluster.configs().iter().fold(model, |model, config| {
            model.waits_for(config.view_change_timeout).waits_for(config.status_interval)
        })
    }

    /// A replica that has asked for a view change on its own serves no client until the others join it, which they
    /// need never do. If too many replicas are in that state, the ending's requests fail.
    fn readiness(node: &Pbft<Store>) -> Readiness {
        if node.entered { Readiness::Ready } else { Readiness::TakesNoRequests }
    }

    fn read_request(object: &Value) -> Option<subject::TaskOf<Self>> {
        store::read_request(object)
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// The operations whose replies are not checked by any property, each with an explanation of why.
const UNCHECKED_REQUESTS: &[CoveragePoint] = &[
    point("get", OUTVOTED),
    point("put", OUTVOTED),
    point("delete", OUTVOTED),
    point("cas", OUTVOTED),
    point("append", OUTVOTED),
    point("read", OUTVOTED),
];

const OUTVOTED: &str =
    "a client waits for f + 1 matching replies, so one swapped reply has no effect";

const POINTS: &[CoveragePoint] = &[
    point(
        "duplicate_request_answered",
        "a replica answered a retried request with the reply cached in the client's session",
    ),
    point("window_full", "a primary had no sequence number left between the water marks"),
    point("beyond_water_marks", "a backup refused a sequence number beyond its water marks"),
    point(
        "conflicting_proposals",
        "a backup received two batches for one sequence number in one view",
    ),
    point("checkpoint_stable", "a checkpoint became stable: a quorum vouched for it"),
    point(
        "committed_out_of_order",
        "a batch was committed before a batch with a lower sequence number",
    ),
    point("proof_refused", "a replica rejected a certificate whose commits had no valid proof"),
    point("commit_certificate_received", "a lagging replica received a commit certificate"),
    point("state_transferred", "a replica adopted another replica's checkpoint"),
    point("primary_timed_out", "a backup timed out waiting for the primary"),
    point(
        "joined_view_change",
        "a replica joined a view change because f + 1 other replicas had requested it",
    ),
    point("invalid_view_change", "a replica rejected a view change with an invalid proof"),
    point("new_view", "a replica entered a new view"),
    point("new_view_refused", "a replica rejected a new view with invalid proofs or proposals"),
    point("batch_reproposed", "a new view proposed a batch that was prepared in an earlier view"),
];

const PROPERTIES: &[Property<PbftSubject>] = &[
    Property::invariant::<Agreement>(),
    Property::invariant::<InOrderExecution>(),
    Property::invariant::<UniquePreparedBatch>(),
    Property::invariant::<NoEquivocation>(),
    Property::invariant::<VotesWithinWatermarks>(),
    Property::invariant::<TimeoutResetCheck>(),
    Property::invariant::<ViewChangeTimerCheck>(),
    Property::invariant::<NoStaleViewVotes>(),
    Property::invariant::<VoteDurability<Store>>(),
    linearizability(Store::checker),
    Property::eventually::<LogConvergence<View>>(
        "same_log",
        "all honest replicas that are up have executed the same batches",
    ),
];
