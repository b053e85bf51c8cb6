//! Declares the operations, properties and fault model that `write_ahead_log` scenarios can use.

use sim_core::history::Value;
use sim_protocol_parts::kv::{self, Kv};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::read_back;

use super::checks::NoObsoleteSegments;
use super::flaw::Flaw;
use super::{BoundedLogLength, Config, NoLostWrites, PrefixConsistentRecovery, WriteAheadLog};

/// A [`Kv`] store with a write-ahead log.
#[derive(Clone, Copy, Debug)]
pub struct WriteAheadLogSubject;

impl Subject for WriteAheadLogSubject {
    type Protocol = WriteAheadLog;
    type Client = SingleReplyClient<WriteAheadLog>;

    const NAME: &'static str = "write_ahead_log";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str =
        "confirmed changes survive every crash, on a disk that loses unsynced data";
    const OPERATIONS: OperationsOf<Self> = kv::OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .needs(RequiredNodes::AtLeast(1))
        .cluster_sizes(&[1])
        .varies(&[("checkpoint_every", &["1", "3", "30"])]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    fn quorum(_: &Cluster<Config>) -> usize {
        1
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        match cluster.size() {
            1 => Self::FAULT_MODEL,
            // Each node is an independent store, so a read need not find what was written through another.
            _ => Self::FAULT_MODEL.does_not_guarantee(&["linearizable", "durable"]),
        }
    }

    fn read_request(object: &Value) -> Option<subject::TaskOf<Self>> {
        read_back::get(object)
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const POINTS: &[CoveragePoint] = &[
    point("segment_begun", "a new log segment was started"),
    point("checkpoint", "a snapshot replaced the previous one"),
    point(
        "checkpoint_amid_changes",
        "a checkpoint was taken while entries were waiting to be synced",
    ),
    point("sync_failed", "a sync failed, and the entries were written again"),
    point("entry_replayed", "recovery replayed a log entry"),
    point("entry_torn", "recovery found a partially written entry"),
    point("entry_behind_a_gap", "recovery found an entry after a missing one"),
    point("tail_found", "recovery found data after the last complete entry"),
    point("covered_segment_found", "recovery found a segment that the snapshot covers"),
    point("duplicate_request_answered", "a client retried a request that had already completed"),
];

const PROPERTIES: &[Property<WriteAheadLogSubject>] = &[
    Property::invariant::<NoLostWrites>(),
    Property::invariant::<PrefixConsistentRecovery>(),
    Property::invariant::<BoundedLogLength>(),
    Property::invariant::<NoObsoleteSegments>(),
    kv::linearizability(Kv::linearizable),
];
