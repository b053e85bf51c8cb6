//! The expected verdicts. They follow from the rules in `docs/reference/ending.md`, and are not recorded from runs.

use serde::Deserialize;
use sim_search::verdict::VerdictKind::{self, Failed, Passed};

/// A correct or sabotaged variant of the system.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Deserialize)]
pub(crate) enum Variant {
    /// The system is correct, and its backups forward requests to the leader.
    #[default]
    Intact,
    /// The system is correct, and its backups redirect clients to the leader.
    IntactRedirecting,
    /// The system is correct. As in Viewstamped Replication, backups answer the leader but ignore clients, which their
    /// readiness declares.
    IntactSilentBackups,
    WritesFail,
    ReadsFail,
    ReadsStop,
    StopsHalfway,
    ReadOnlyAfterRestart,
    HangsAfterRestart,
    /// The leader hangs after one restart in twenty.
    HangsRarely,
    /// One backup never responds to anything.
    DeadNode,
    /// One backup hangs after its first requests.
    NodeDies,
    /// Requests for one key are ignored. In a workload without keys, these are all requests.
    DeadKey,
    /// The leader ignores a request ID that it has seen.
    IgnoresRetries,
    /// The leader waits for every backup, although the fault model says that it needs none.
    NeedsEveryNode,
    /// Each request is executed on an empty store.
    StoresNothing,
    /// Recovery drops all commits.
    Forgets,
    /// Recovery drops the last commit that changed the data.
    DropsCommit,
}

/// What must happen for a sabotage to take effect.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Trigger {
    Always,
    HasBackup,
    LeaderRestarts,
    /// The leader restarts, and then has bad luck.
    UnluckyRestart,
    ReplyIsLost,
    BackupIsLost,
}

/// What a sabotage does once it has taken effect.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Harm {
    None,
    Stuck,
    DataLoss,
}

/// The properties that a scenario lists.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Checks {
    /// The workload's strongest consistency model.
    Safety,
    /// That model and `reply`, as under `swarm: all`.
    Liveness,
    /// The workload's weakest model, which may allow stale reads.
    Weak,
    /// The weakest model and `durable`.
    Durable,
}

pub(crate) const VARIANTS: [(Variant, Trigger, Harm); 18] = [
    (Variant::Intact, Trigger::Always, Harm::None),
    (Variant::IntactRedirecting, Trigger::Always, Harm::None),
    (Variant::IntactSilentBackups, Trigger::Always, Harm::None),
    (Variant::WritesFail, Trigger::Always, Harm::Stuck),
    (Variant::ReadsFail, Trigger::Always, Harm::Stuck),
    (Variant::ReadsStop, Trigger::Always, Harm::Stuck),
    (Variant::StopsHalfway, Trigger::Always, Harm::Stuck),
    (Variant::ReadOnlyAfterRestart, Trigger::LeaderRestarts, Harm::Stuck),
    (Variant::HangsAfterRestart, Trigger::LeaderRestarts, Harm::Stuck),
    (Variant::HangsRarely, Trigger::UnluckyRestart, Harm::Stuck),
    (Variant::DeadNode, Trigger::HasBackup, Harm::Stuck),
    (Variant::NodeDies, Trigger::HasBackup, Harm::Stuck),
    (Variant::DeadKey, Trigger::Always, Harm::Stuck),
    (Variant::IgnoresRetries, Trigger::ReplyIsLost, Harm::Stuck),
    (Variant::NeedsEveryNode, Trigger::BackupIsLost, Harm::Stuck),
    (Variant::StoresNothing, Trigger::Always, Harm::DataLoss),
    (Variant::Forgets, Trigger::LeaderRestarts, Harm::DataLoss),
    (Variant::DropsCommit, Trigger::LeaderRestarts, Harm::DataLoss),
];

/// Returns the correct verdict for a sweep in which this harm was done.
pub(crate) const fn verdict(harm: Harm) -> VerdictKind {
    match harm {
        Harm::None => Passed,
        Harm::Stuck | Harm::DataLoss => Failed,
    }
}
