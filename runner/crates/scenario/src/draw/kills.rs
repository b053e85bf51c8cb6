//! Draws kills. They take the place of crashes, and thereby obey every limit on crashes.

use sim_core::internal::fault::FaultKind;
use sim_core::internal::hash::content;

use super::{Case, Inputs};

/// Turns a share of the drawn, temporary crashes of single nodes into kills.
pub(super) fn replace_crashes(inputs: &Inputs<'_>, run: &mut Case) {
    if run.plan.drawn_faults().next().is_none() {
        return;
    }
    let mut draw = inputs.keys().nemesis.about(content("kill")).draw();
    for fault in &mut run.plan.faults {
        // A written crash also consumes a random number. Testing the origin first would change the runs of existing seeds.
        if let FaultKind::Crash { machines, .. } = &fault.kind
            && let [machine] = machines[..]
            && fault.until.is_some()
            && draw.chance(inputs.scenario.generators.kill_share)
            && fault.origin.is_drawn()
        {
            fault.kind = FaultKind::Kill { machines: vec![machine] };
            fault.origin = run.origin;
        }
    }
}
