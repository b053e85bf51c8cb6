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
pub use sim_core::chance::{DelayDistribution, KeyedRng, Probability};
pub use sim_core::check::{CheckLimits, HistoryChecker, Invariant, LivenessChecker, Step};
pub use sim_core::client::SingleReplyClient;
pub use sim_core::explore::Exploration;
pub use sim_core::history::History;
pub use sim_core::internal::hash::content;
pub use sim_core::protocol::{
    Cluster, Destination, Effect, MessageKindId, Never, RecoveredRecords,
};
pub use sim_core::report::PropertyResult;
pub use sim_core::subject::{
    self, ArgumentLimits, CheckerFactory, ConfigDiagnostics, CoveragePoint, DataAccess, DataEffect,
    Described, ExploreOf, FaultClass, FaultModel, Flaws, MeasurementFn, MessageForgery,
    MetricDefinition, Named, OperationTable, OperationsOf, PermanentCrashTolerance, Property,
    Readiness, RequiredNodes, RunOf, Subject, TheoreticalValue,
};
pub use sim_core::{
    ClientId, Context, Duration, MachineId, NodeId, NodeSet, Protocol, RequestId, Time,
};

pub use crate::kv::{Key, StoredValue};
pub use crate::sorted::{SortedMap, SortedSet};
pub use crate::tables::point;
