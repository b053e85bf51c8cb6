//! Everything that a typical protocol and its test need. Import it with `use sim_runner::prelude::*`.
//!
//! This includes the name `sim_core`, through which the rest of the engine is available. The derives need it in
//! scope if the dependency is called neither `sim-runner` nor `sim-runner-lib`.

pub use sim_core;
#[doc(no_inline)]
pub use std::collections::{BTreeMap, BTreeSet, VecDeque};

pub use sim_core::check::{Invariant, LivenessChecker, RunningNodes, Step, Unhashed};
pub use sim_core::client::VotingClient;
pub use sim_core::protocol::{
    Cluster, MessageKindId, Never, RecoveredRecords, Signed, SyncOutcome, Tag,
};
pub use sim_core::subject::{
    Described, FaultClass, FaultModel, Flaws, Named, OperationTable, PermanentCrashTolerance,
    Points, Property, Readiness, RequiredNodes, Roles, Subject,
};
pub use sim_core::{ClientId, Context, Duration, NodeId, NodeSet, Protocol, RequestId, Time};
pub use sim_workloads::{Replica, StickyClient};

#[doc(no_inline)]
pub use crate::{encoded::Encoded, test::Test};
