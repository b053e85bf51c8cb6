//! Compiles `rules`, which overrides what the other sections imply for a verdict.

use std::collections::BTreeSet;

use sim_core::Time;

use sim_core::internal::fault::FaultCategory;
use sim_core::internal::trigger::TriggeredAction;

use super::diagnostics::{Diagnostics, given, section};
use super::faults::CompiledFaults;
use crate::model::rules::{EvidenceRules, RequiredFaults};
use crate::read::schema::{OptionalField, RulesSpec, ScenarioDocument};

/// Returns the faults that must occur.
pub(super) fn required_faults(
    document: &ScenarioDocument,
    plan: &CompiledFaults,
    actions: BTreeSet<&'static str>,
    are_optional: bool,
) -> RequiredFaults {
    let entries = required_entries(document, &document.faults, |it| &it.required_faults);
    let timed = plan.faults.iter().filter(|placed| placed.entry < entries);
    // These do nothing to a running node, so it is not enough that their trigger fires.
    let is_revival = |kind: &FaultCategory| {
        matches!(kind, FaultCategory::Restart | FaultCategory::Resume | FaultCategory::Start)
    };
    let triggered = plan.triggers.iter().zip(&plan.entries).filter(|(_, it)| it.number < entries);
    let triggered = triggered.filter_map(|(trigger, _)| match &trigger.action {
        TriggeredAction::Fault(kind) => Some(kind.category()).filter(is_revival),
        _ => None,
    });
    RequiredFaults {
        entries,
        kinds: timed.map(|placed| placed.fault.kind.category()).chain(triggered).collect(),
        triggers: plan.entries.iter().filter(|trigger| trigger.number < entries).count(),
        script_lines: required_script_lines(document),
        actions,
        are_optional,
    }
}

/// Whether the scenario stands for a seed of a swarm. The checks that catch mistakes in written values and faults
/// are then skipped, because it must accept whatever that seed has drawn.
pub(super) fn is_drawn(document: &ScenarioDocument) -> bool {
    section(&document.rules).is_some_and(|rules| rules.required_faults.is_some())
}

/// Returns how many lines of the script must take effect, counted from the first.
pub(super) fn required_script_lines(document: &ScenarioDocument) -> usize {
    required_entries(document, &document.script, |it| &it.required_script_lines)
}

fn required_entries<T>(
    document: &ScenarioDocument,
    list: &OptionalField<Vec<T>>,
    key: fn(&RulesSpec) -> &OptionalField<usize>,
) -> usize {
    let written = section(list).map_or(0, Vec::len);
    let stated = section(&document.rules).and_then(|rules| given(key(rules)));
    // The user may have deleted entries since `sim` wrote the number.
    stated.map_or(written, |stated| stated.min(written))
}

/// Replaces the `derived` rules about evidence with those that the scenario states.
pub(super) fn evidence(derived: EvidenceRules, document: &ScenarioDocument) -> EvidenceRules {
    let Some(spec) = section(&document.rules) else { return derived };
    EvidenceRules {
        needs_messages: given(&spec.needs_messages).unwrap_or(derived.needs_messages),
        needs_coverage: given(&spec.needs_coverage).unwrap_or(derived.needs_coverage),
        samples_control_runs: given(&spec.sample_control_runs)
            .unwrap_or(derived.samples_control_runs),
        ..derived
    }
}

/// Returns the time from which the facts count.
pub(super) fn facts_from(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
) -> Option<Time> {
    diagnostics.instant(&section(&document.rules)?.facts_from)
}
