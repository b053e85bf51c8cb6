//! Runs in which an otherwise healthy cluster loses each new leader.
//!
//! Under many kinds of faults at once, a cluster has few leaders and commits little. Replicas diverge when successive
//! leaders each get some work half done, which these runs produce about ten times as often.

use sim_core::Duration;
use sim_core::chance::{DelayDistribution, KeyedRng};
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::Plan;
use sim_core::internal::trigger::{IT, REST, Trigger, TriggeredAction, TriggeredFault, another};

use super::apart;
use crate::draw::{ends, pick};
use crate::model::durations::percent;
use crate::model::swarm::SwarmSettings;

/// Returns the role to disrupt, if the protocol has one.
pub(super) fn leading_role(metadata: &ProtocolMetadata) -> Option<&'static str> {
    ["leader", "primary"].into_iter().find(|role| metadata.roles.contains(role))
}

/// Builds a fault that disrupts every node soon after it takes on `role`. Times are multiples of `latency`.
pub(super) fn trigger(
    role: &'static str,
    swarm: &SwarmSettings,
    plan: &Plan,
    latency: Duration,
    draw: &mut KeyedRng,
) -> TriggeredFault {
    let kind = match draw.below(4) {
        0 if plan.nodes > 1 => apart(&[IT]),
        1 if plan.nodes > 2 => apart(&[IT, another(0)]),
        2 if plan.nodes > 1 && swarm.clog.is_some() => {
            FaultKind::Clog { from: ends(&[IT]), to: ends(&[REST]) }
        }
        _ => FaultKind::Pause { machines: vec![IT] },
    };
    let range = |from, to| DelayDistribution::Uniform {
        from: percent(latency, from),
        to: percent(latency, to),
    };
    TriggeredFault {
        after: range(0, pick(&[200, 500], draw)),
        lasting: Some(range(200, pick(&[700, 1_200], draw))),
        ..TriggeredFault::set(Trigger::Role(role), TriggeredAction::Fault(kind), plan.chaos)
    }
}
