//! Shows the recovery of a node whose state is not durable.
//!
//! A durability check fails before any crash happens, so the faulty recovery code is not a step of the failing run.
//! To turn it into one, the run is repeated without that check, and the node is restarted right after the violation.

use sim_core::Duration;
use sim_core::internal::check::builtin;
use sim_yaml::{Node, document, list, map, scalar};

use super::ExplainOptions;
use super::evidence::{EvidenceSelector, StepDetails};
use super::recorded::RecordedRun;
use sim_run::choices::variation::RunVariation;
use sim_run::trace::run_trace::{EventId, EventKind};
use sim_scenario::schedule_entry::as_node;
use sim_scenario::{ScenarioSource, tree_of};

const PROPERTIES: [&str; 2] = ["state_is_durable", builtin::STATE_IS_RESTORED];
/// How long the run continues after the restart, since recovery may wait for the disk.
const RECOVERY: Duration = Duration::from_secs(1);

/// Returns the step in which the offending node would restart, or `None` if another property was violated.
pub(super) fn step(options: &ExplainOptions<'_>, failing: &RecordedRun) -> Option<StepDetails> {
    if !PROPERTIES.contains(&options.property) || !failing.has_states {
        return None;
    }
    let violation = failing.run.event(failing.run.violation?);
    let node = violation.place?;
    let text = with_restart(options.text, failing.run.name(node), violation.time.as_nanos())?;
    let scenario = options.catalogue.prepare(&ScenarioSource::new("restart.yaml", text)).ok()?;
    let until = Some(violation.time.saturating_add(RECOVERY));
    let variation = RunVariation { until, ..RunVariation::default() };
    let trial = RecordedRun::new(&scenario, options.seed, &variation, true);

    // The restart says nothing about the failing run unless both runs reach the same state.
    let last_step = violation.cause.or(violation.before)?;
    if trial.states.after(last_step) != failing.states.after(last_step) {
        return None;
    }
    let restart = trial.run.events.iter().position(|event| {
        event.place == Some(node)
            && event.time > violation.time
            && matches!(event.what, EventKind::Start { found: Some(_) })
    })?;
    let (_, evidence) = options.outcome.violated()?;
    Some(EvidenceSelector::describe(&trial, EventId(restart), &evidence.text))
}

/// Adds a restart just after `nanos` to a scenario, and removes its expectations.
fn with_restart(text: &str, node: String, nanos: u64) -> Option<String> {
    let after = |delay| Duration::from_nanos(nanos.saturating_add(delay));
    let mut tree = tree_of(text);
    let mut faults = tree.get("faults").map_or(&[][..], Node::items).to_vec();
    // Unlike a crash, a kill loses no writes, so that any difference is due to the code.
    let [at, until] = [1, 2].map(|delay| after(delay).to_string());
    faults.push(as_node(&[("kill", node), ("at", at), ("until", until)]));
    tree.set("faults", Some(list(faults)));
    tree.set("down", None);
    tree.set("expect", Some(map([("always", list(vec![scalar(builtin::NO_PANIC)]))])));
    let run = tree.get_mut("run")?;
    let length: Duration = run.get("for")?.text()?.parse().ok()?;
    run.set("for", Some(scalar(length.max(after(RECOVERY.as_nanos())).to_string())));
    Some(document(tree.entries()))
}
