//! The shaded bands on the timeline, which show when faults are active and when nodes are down or paused.

use std::collections::BTreeSet;

use serde::Serialize;
use sim_core::internal::fault::{Fault, FaultKind, FaultTargets};
use sim_core::internal::plan::Endpoint;
use sim_run::measures::faults::is_ended_by;
use sim_run::trace::run_trace::{EventId, EventKind, RunTrace};

/// The period during which a fault or outage is active.
#[derive(Serialize)]
pub(super) struct FaultInterval {
    /// The fault's name as written in a scenario, or `down` for a crashed node.
    kind: &'static str,
    text: String,
    /// The affected endpoints. Each side of a partition is a separate list.
    groups: Vec<Vec<usize>>,
    /// The senders and receivers, for a one-way link fault.
    direction: Option<[Vec<usize>; 2]>,
    /// The indices of the start and end events. `until` is `None` if the band lasts to the end of the run.
    from: usize,
    until: Option<usize>,
}

/// Returns the periods during which a fault is active or a node is down, ordered by start time.
pub(super) fn bands(run: &RunTrace) -> Vec<FaultInterval> {
    let events = (0..).map(EventId).zip(&run.events);
    let bands = events.filter_map(|(id, event)| match &event.what {
        EventKind::Crash { .. } => Some(FaultInterval {
            kind: "down",
            text: "down".into(),
            groups: vec![run.index(event.place?).into_iter().collect()],
            direction: None,
            from: id.0,
            until: first(run, id, |_, later, what| {
                later == event.place && matches!(what, EventKind::Start { .. })
            }),
        }),
        EventKind::FaultBegins { fault, text } if is_drawn(&fault.kind) => Some(FaultInterval {
            kind: fault.kind.category().name(),
            text: text.clone(),
            groups: groups(run, fault),
            direction: match fault.kind.targets() {
                FaultTargets::Link { from, to } => Some([from, to].map(|ends| places(run, ends))),
                _ => None,
            },
            from: id.0,
            until: first(run, id, |_, _, what| ends(fault, what)),
        }),
        _ => None,
    });
    bands.collect()
}

/// Returns the event index, the kind and the targets of each instantaneous fault, such as a clock jump. Events that merely end
/// another fault, such as a restart, are omitted.
pub(super) fn instants(run: &RunTrace) -> Vec<(usize, &'static str, Vec<usize>)> {
    let is_instant = |kind: &FaultKind| match kind {
        FaultKind::Restart { .. } | FaultKind::Resume { .. } | FaultKind::Heal => false,
        kind => !kind.has_an_end(),
    };
    let instants = run.events.iter().enumerate().filter_map(|(id, event)| match &event.what {
        EventKind::FaultBegins { fault, .. } if is_instant(&fault.kind) => {
            Some((id, fault.kind.category().name(), groups(run, fault).concat()))
        }
        _ => None,
    });
    instants.collect()
}

/// Returns whether a fault gets its own band on the timeline. Only faults with a duration do. Crashes, kills and upgrades
/// are excluded, because they are already shown by the band that marks the node as `down`.
const fn is_drawn(kind: &FaultKind) -> bool {
    kind.has_an_end()
        && !matches!(
            kind,
            FaultKind::Crash { .. } | FaultKind::Kill { .. } | FaultKind::Upgrade { .. }
        )
}

fn ends(fault: &Fault, what: &EventKind) -> bool {
    match what {
        EventKind::FaultEnds { fault: over, .. } => **over == *fault,
        EventKind::FaultBegins { fault: later, .. } => is_ended_by(&fault.kind, &later.kind),
        _ => false,
    }
}

/// Finds the first matching event after `id`.
fn first(
    run: &RunTrace,
    id: EventId,
    is: impl Fn(EventId, Option<Endpoint>, &EventKind) -> bool,
) -> Option<usize> {
    let later = (id.0 + 1..).zip(&run.events[id.0 + 1..]);
    later
        .into_iter()
        .find(|(id, event)| is(EventId(*id), event.place, &event.what))
        .map(|pair| pair.0)
}

fn groups(run: &RunTrace, fault: &Fault) -> Vec<Vec<usize>> {
    let groups: Vec<Vec<Endpoint>> = match fault.kind.targets() {
        FaultTargets::Sides(sides) => sides.to_vec(),
        FaultTargets::Link { from, to } => {
            let both: BTreeSet<Endpoint> = from.iter().chain(to).copied().collect();
            vec![both.into_iter().collect()]
        }
        FaultTargets::Nodes(machines) => {
            vec![machines.iter().copied().map(Endpoint::Machine).collect()]
        }
        FaultTargets::Site(_) | FaultTargets::All => Vec::new(),
    };
    groups.iter().map(|group| places(run, group)).collect()
}

fn places(run: &RunTrace, ends: &[Endpoint]) -> Vec<usize> {
    ends.iter().filter_map(|end| run.index(*end)).collect()
}
