//! A small protocol and helpers that the documentation examples share. They are not part of the public API.

mod highest;
mod highest_number;
mod max_register;

pub use self::highest::{MaxGossipNode, Tell};
pub use self::highest_number::MaxGossipSubject;
pub use self::max_register::MaxRegister;
use sim_core::client::SingleReplyClient;
use sim_core::internal::SimulationSetup;
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::plan::Plan;
use sim_core::protocol::Cluster;
use sim_core::{Duration, NodeId, Time};

/// Sets up a 100 ms run with three nodes, no faults and a message latency of 1 ms. A client sends each of `numbers` as
/// a request: the first to `n0` at the start of the run, the second to `n1` 1 ms later, and so on.
#[must_use]
pub fn asking(numbers: &[u64]) -> SimulationSetup<MaxGossipNode, SingleReplyClient<MaxGossipNode>> {
    let ms = Duration::from_millis;
    let mut plan = Plan::calm(3, Time::ZERO + ms(100));
    plan.network.link.latency = ms(1).into();
    let mut setup = SimulationSetup::new(1, plan, Cluster::new(vec![ms(10); 3]));
    for (turn, &task) in (0..).zip(numbers) {
        let (at, through) = (Time::ZERO + ms(u64::from(turn)), NodeId(turn % 3));
        setup.script.push(ScriptedTask { at, through, task, expect: None });
    }
    setup
}
