//! The arguments of `sim check`.

pub(crate) mod consistency;
pub(crate) mod model;

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use sim_core::Duration;
use sim_histories::Format as HistoryFormat;

use super::duration;
use crate::args::check::consistency::ConsistencyArg;
use crate::args::check::model::ModelNameParser;

#[derive(Args, Debug)]
pub(crate) struct CheckArgs {
    /// History files or Jepsen test folders; `-` reads standard input
    #[arg(value_name = "FILE", required = true)]
    pub(crate) files: Vec<PathBuf>,

    /// The format of the files [default: detected automatically]
    #[arg(long, value_name = "FORMAT")]
    pub(crate) format: Option<HistoryFormat>,

    /// The data type or workload [default: detected from the operations]
    #[arg(long, value_name = "MODEL", value_parser = ModelNameParser)]
    pub(crate) model: Option<String>,

    /// The consistency model to check. Jepsen and Maelstrom workloads are checked against their own
    /// guarantees by default [default for other histories: strict-serializable for transactions,
    /// otherwise linearizable]
    #[arg(long, value_name = "GUARANTEE")]
    pub(crate) consistency: Option<ConsistencyArg>,

    /// The initial value of every register or counter, in EDN [default: nil or 0]
    #[arg(long, value_name = "VALUE", allow_negative_numbers = true)]
    pub(crate) initial: Option<String>,

    /// Infer the initial value of each register from its first reads
    #[arg(long, conflicts_with_all = ["initial", "trace"])]
    pub(crate) infer_initial: bool,

    /// Check a register read that returns nil as a read of an empty register, so that a lost key is found
    #[arg(long, conflicts_with = "trace")]
    pub(crate) nil_is_empty: bool,

    /// The amount that a bank's balances must add up to [default: 100, as in Jepsen]
    #[arg(long, value_name = "AMOUNT", allow_negative_numbers = true, conflicts_with = "trace")]
    pub(crate) total: Option<i64>,

    /// Whether a pass needs evidence that writes succeeded and that reads saw them
    #[arg(long, value_name = "RULE", default_value = "required", conflicts_with = "trace")]
    pub(crate) evidence: EvidenceArg,

    /// The wall-clock time limit for each file
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "60s")]
    pub(crate) budget: Duration,

    /// The memory limit for the search, in megabytes
    #[arg(long, value_name = "MB", value_parser = clap::value_parser!(u64).range(1..=1 << 24),
          default_value_t = 4_096)]
    pub(crate) memory: u64,

    /// Check events logged by real nodes against this protocol's invariants
    ///
    /// With this option, each file must be an event log instead of a history, with one JSON object
    /// per line, such as {"node": "n1", "event": "leader", "term": 3}. For raft, the events and
    /// their fields are: restart, follower (term), leader (term), vote (term, for), append (index,
    /// term, optional value), truncate (index), commit (index) and snapshot (index, term).
    #[arg(long, value_name = "PROTOCOL",
          conflicts_with_all = ["format", "model", "consistency", "initial", "html"])]
    pub(crate) trace: Option<String>,

    /// After a violation, list all anomalies and show which consistency models the history satisfies
    #[arg(long, conflicts_with = "trace")]
    pub(crate) anomalies: bool,

    /// If the history is linearizable, list its operations in a valid order
    #[arg(long, conflicts_with = "trace")]
    pub(crate) order: bool,

    /// Also write the verdict as an HTML report
    #[arg(long, value_name = "FILE")]
    pub(crate) html: Option<PathBuf>,

    /// Print one line of JSON for each file
    #[arg(long)]
    pub(crate) json: bool,
}

/// The value of `--evidence`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(crate) enum EvidenceArg {
    Required,
    Optional,
}
