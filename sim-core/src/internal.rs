//! What the other crates of this repository need from the engine, besides the public API. It can change in any release.
//!
//! Most of it concerns a [`Simulation`]: the plan that it runs, the events that it reports, and the type-erased `engine`
//! through which the runner drives it.

pub use crate::contract::decide;
pub use crate::environment::{fault, plan, schedule, timing, trigger};
pub use crate::run::counters;
pub use crate::run::node::ProcessStatus;
pub use crate::run::sim::{
    Activity, AdminTasks, EndingStep, Simulation, SimulationSetup, Workload,
};
pub use crate::values::debug_tree;
pub use crate::values::delivery::DeliveryOutcome;

pub mod adversary {
    pub use crate::environment::adversary::{Adversary, ByzantineAttack, ByzantineBehaviour};
}

pub mod check {
    pub use sim_checkers::{minimal, workload};

    pub use crate::check::failure::{fail_assertion, fail_node};
    pub use crate::observe::violation::Violation;

    pub mod builtin {
        pub use crate::check::builtin::*;
    }

    pub mod consistency {
        pub use crate::check::consistency::*;
    }

    pub mod durability {
        pub use crate::check::durability::*;
    }

    pub mod linearizable {
        pub use crate::check::linearizable::checker::{Checker, Verdict};
        pub use crate::check::linearizable::counterexample::{
            ConflictingState, Counterexample, FormattedOperation, LinearizedOperation,
        };
    }
}

pub mod client {
    pub use crate::contract::client::{Expectation, RetryRound, ScriptPosition, ScriptedTask};
}

#[cfg(feature = "driver")]
pub mod driver {
    pub use crate::contract::driver::Driver;
}

#[cfg(feature = "serde")]
pub mod engine {
    pub use crate::engine::*;
}

pub mod events {
    pub use crate::observe::events::{
        Effect, EndingPhase, ErasedRecords, ErasedState, Event, Input, Message, NonDeliveryReason,
        Observer, ObserverAdapter, ProcessView,
    };
}

#[cfg(feature = "testing")]
pub mod example {
    pub use crate::example::*;
}

pub mod explore {
    pub use crate::explore::budget::StateSpaceBounds;
    pub use crate::explore::counterexample::Counterexample;
    pub use crate::explore::limits::SearchLimits;
    pub use crate::explore::links::LinkOrder;
    pub use crate::explore::model::ExplorationModel;
    pub use crate::explore::pool::{SingleThreadedPool, WorkerPool};
    pub use crate::explore::report::{
        ExplorationError, SearchProgress, SearchReport, SearchResult, StopReason,
    };
}

pub mod files {
    pub use crate::contract::files::contents::SparseFileContents;

    pub mod model {
        pub use crate::contract::files::model::*;
    }
}

pub mod hash {
    pub use crate::values::hash::{Fingerprint, content, size};
}

pub mod history {
    pub use crate::observe::history::deliveries::RequestDelivery;
}

pub mod id {
    pub use crate::values::id::{TaskId, TextWithNodeIds};
}

pub mod process {
    pub use crate::contract::process::thread::{give_threads, on_own_thread};

    pub mod host {
        pub use crate::contract::process::host::*;
    }
}

pub mod protocol {
    pub use crate::contract::protocol::machine;
}

pub mod report {
    pub use crate::values::report::{Warning, WarningKind, collect_warnings, stop_run, warn};
}

pub mod rng {
    pub use crate::values::rng::{RngKey, RootRngKeys};
}

pub mod subject {
    pub use crate::subject::extension::{Declarations, Disruption, Extension, RequestSlot};
    pub use crate::subject::review::MachinePrograms;
}

pub mod trace {
    pub use crate::observe::trace::{TraceEvent, TraceObserver};
}

pub mod units {
    pub use crate::values::units::{
        Bandwidth, ClockDrift, ClockJump, InclusiveRange, PartsPerMillion, Rate,
    };
}
