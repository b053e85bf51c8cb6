//! The heading of a causal chain, which the explanation and the timeline share.

use sim_run::trace::run_trace::ChainTarget;

pub(crate) fn chain_title(target: &ChainTarget) -> String {
    match target {
        ChainTarget::State(node) => format!("Crashes, restarts and role changes of {node}"),
        ChainTarget::Violation => String::from("Causal history of the violation"),
        other => format!("Causal history of {}", other.label()),
    }
}
