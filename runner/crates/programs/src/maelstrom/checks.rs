//! Lists the properties of the `maelstrom` protocol.

use sim_core::subject::{CheckerFactory, Property};

use crate::maelstrom::MaelstromSubject;
use crate::maelstrom::invariants::{
    AgreementInvariant, ElectionSafety, MonotonicityInvariant, ReplicaConvergence, StableLeader,
};
use crate::workloads::checks::with_workloads;

/// The properties that can be checked when nodes run Maelstrom programs, including properties of the state that the
/// programs report to the simulator.
pub(super) const PROPERTIES: &[Property<MaelstromSubject>] = with_workloads![
    Property {
        name: MonotonicityInvariant::NAME,
        about: "the published numbers listed in `config.state` never decrease on a node",
        check: CheckerFactory::Invariant(|cluster| Box::new(MonotonicityInvariant::new(cluster))),
    },
    Property {
        name: AgreementInvariant::NAME,
        about: "the published values listed in `config.state` never differ once they are set",
        check: CheckerFactory::Invariant(|cluster| Box::new(AgreementInvariant::new(cluster))),
    },
    Property::always::<ElectionSafety>(
        "one_leader_per_term",
        "no two programs publish the `role` leader with the same `term`",
    ),
    Property::eventually::<StableLeader>(
        "stable_leader",
        "one program publishes the `role` leader, and remains the only leader",
    ),
    Property {
        name: ReplicaConvergence::NAME,
        about: "the published values listed in `config.state` converge on all nodes and stay equal",
        check: CheckerFactory::Liveness(|cluster| Box::new(ReplicaConvergence::new(cluster))),
    },
];
