//! Common imports for protocol crates.

pub use std::collections::{BTreeMap, BTreeSet, VecDeque};
pub use std::fmt;
pub use std::hash::{Hash, Hasher};
pub use std::rc::Rc;

// `CustomDebug` derives `Debug` using the format string in a `#[debug("…")]` attribute. This controls how messages and
// records appear in traces, and lets requests and replies be printed in the syntax of scenario scripts. `derive_more`
// is re-exported too, because the generated code refers to it.
pub use derive_more::{self, Debug as CustomDebug, Display};
pub use itertools::Itertools as _;
pub use serde::Deserialize;
pub use sim_core::chance::{Chance, Delay, DelayDistribution, Probability};
pub use sim_core::check::{
    Goal, HistoryChecker, HistoryVerdict, Invariant, Judge, Judgement, LivenessChecker, Step,
};
pub use sim_core::client::{OneReply, SingleReplyClient};
pub use sim_core::context::{Context, Destination, Effect};
pub use sim_core::explore::Exploration;
pub use sim_core::hash::content;
pub use sim_core::history::History;
pub use sim_core::id::{ClientId, MachineId, NodeId, NodeSet, RequestId, Seat};
pub use sim_core::protocol::{
    Cluster, Kind, MessageKindId, Never, Protocol, Recovered, RecoveredRecords,
};
pub use sim_core::rng::{Draw, KeyedRng};
pub use sim_core::subject::{
    self, ArgumentLimits, Check, CheckerFactory, ConfigDiagnostics, CoveragePoint, Described,
    ExploreOf, FaultClass, FaultModel, Flaws, Forgery, Gauge, Law, MeasurementFn, MessageForgery,
    MetricDefinition, Named, OperationTable, Operations, OperationsOf, PermanentCrashTolerance,
    Point, Property, Quantity, RunOf, Scope, Subject, TheoreticalValue,
};
pub use sim_core::time::{Duration, Time};

pub use crate::kv::Key;
pub use crate::sorted::{SortedMap, SortedSet};
pub use crate::tables::point;
