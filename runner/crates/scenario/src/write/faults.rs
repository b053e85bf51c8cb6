//! Writes timed and triggered faults as entries of `faults`.

use sim_core::chance::Probability;
use sim_core::internal::adversary::ByzantineBehaviour;
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::internal::fault::{
    AvailabilityChange, ConnectionBreak, DiskFault, Fault, FaultCategory, FaultKind, FaultTargets,
};
use sim_core::internal::plan::{Endpoint, LinkSettings, Plan};
use sim_core::internal::trigger::{MessageTampering, Trigger, TriggeredAction, TriggeredFault};
use sim_core::{MachineId, Time};
use sim_text::names::NodeNames;
use sim_yaml::{Node, map, scalar};

use super::case::{delay, shift};
use super::schedule_entry::step_name;
use crate::model::fault_types::FaultTypeDefinition;

/// Converts the faults of a run into scenario entries. Upgrades are left out, because only the scenario has their configs.
pub fn fault_entries(names: &NodeNames, plan: &Plan, faults: &[Fault]) -> Vec<Node> {
    let writer = FaultWriter { names, plan };
    let spell = |fault: &Fault| {
        let mut node = writer.fault(fault);
        node.set("allow_overlap", fault.kind.category().outage().map(|_| scalar("true")));
        node
    };
    faults
        .iter()
        .filter(|fault| fault.kind.category() != FaultCategory::Upgrade)
        .map(spell)
        .collect()
}

/// Sets `allow_overlap: true` on each fault that starts or ends an outage. This allows the fault to target a node that is
/// already affected by another fault.
pub(super) fn allow_overlapping_outages(faults: &mut [Node]) {
    for fault in faults {
        let mut kinds =
            fault.entries().iter().filter_map(|(key, _)| FaultTypeDefinition::called(key.text()?));
        // A triggered fault (one with a `when` key) does not need it, because it is always allowed to overlap
        // other faults.
        let is_set = ["allow_overlap", "when"].iter().any(|key| fault.get(key).is_some());
        if kinds.any(|kind| kind.category.outage().is_some()) && !is_set {
            fault.set("allow_overlap", Some(scalar("true")));
        }
    }
}

/// Writes the faults of one run.
pub(super) struct FaultWriter<'a> {
    pub(super) names: &'a NodeNames,
    pub(super) plan: &'a Plan,
}

/// A key and value in a YAML map.
type MapEntry = (&'static str, Node);

impl FaultWriter<'_> {
    pub(super) fn trigger(&self, trigger: &TriggeredFault, metadata: &ProtocolMetadata) -> Node {
        let moment = match &trigger.when {
            Trigger::Role(role) => ("role", scalar(*role)),
            Trigger::Reached(point) => ("reached", scalar(*point)),
            Trigger::Message(kind) => {
                let embedded = metadata.embedded_messages.iter().map(String::as_str);
                let name = metadata.messages.iter().copied().chain(embedded).nth(kind.0.into());
                ("message", scalar(name.expect("the trigger is a declared message type")))
            }
            Trigger::Step(step) => ("step", scalar(step_name(step, metadata.messages))),
            Trigger::Persisted => ("step", scalar("persisted")),
            Trigger::Effect => unreachable!("no generator draws a fault that waits for an effect"),
        };
        let (what, extras) = match &trigger.action {
            TriggeredAction::Fault(kind) => self.kind(kind),
            TriggeredAction::CutStep => {
                (("crash", scalar("it")), vec![("mid_step", scalar("true"))])
            }
            TriggeredAction::Tamper(MessageTampering::Copy(after)) => {
                (("copy", delay(*after)), Vec::new())
            }
            TriggeredAction::Tamper(MessageTampering::Delay(by)) => {
                (("delay", delay(*by)), Vec::new())
            }
            TriggeredAction::Tamper(MessageTampering::Drop) => {
                (("drop", scalar("true")), Vec::new())
            }
        };
        let strikes_nodes = matches!(trigger.action, TriggeredAction::Fault(_));
        let when = [
            Some(moment),
            trigger.nth.map(|nth| ("nth", scalar(nth.to_string()))),
            (trigger.chance != Probability::ALWAYS)
                .then(|| ("chance", scalar(trigger.chance.to_string()))),
            strikes_nodes.then(|| ("after", delay(trigger.after))),
            (!trigger.rest.is_zero()).then(|| ("every", scalar(trigger.rest.to_string()))),
            (trigger.from > Time::ZERO)
                .then(|| ("from", scalar(trigger.from.since(Time::ZERO).to_string()))),
            Some(("until", scalar(trigger.until.since(Time::ZERO).to_string()))),
        ];
        let when = ("when", map(when.into_iter().flatten()));
        let lasting = trigger.lasting.map(|lasting| ("lasting", delay(lasting)));
        map([what].into_iter().chain(extras).chain([when]).chain(lasting))
    }

    pub(super) fn fault(&self, fault: &Fault) -> Node {
        let since_start = |time: Time| scalar(time.since(Time::ZERO).to_string());
        let (what, extras) = self.kind(&fault.kind);
        let mut entries = vec![what, ("at", since_start(fault.at))];
        entries.extend(fault.until.map(|until| ("until", since_start(until))));
        entries.extend(extras);
        let meets = self.may_overlap(fault);
        entries.extend(meets.then(|| ("allow_overlap", scalar("true"))));
        map(entries)
    }

    /// Converts a fault to YAML map entries. Returns the entry that gives its type and targets, such as `crash: A`, and
    /// the entries for its other options.
    fn kind(&self, kind: &FaultKind) -> (MapEntry, Vec<MapEntry>) {
        let targets = match kind.targets() {
            FaultTargets::Sides(sides) => {
                let sides: Vec<String> = sides.iter().map(|side| self.ends(side)).collect();
                scalar(sides.join(" | "))
            }
            FaultTargets::Link { from, to } => self.arrow(from, to),
            FaultTargets::Nodes(machines) => self.machines(machines),
            FaultTargets::Site(site) => scalar(site),
            FaultTargets::All => scalar("all"),
        };
        ((kind.name(), targets), self.extra_keys(kind))
    }

    fn extra_keys(&self, kind: &FaultKind) -> Vec<MapEntry> {
        match kind {
            FaultKind::Link { link, .. } => link_entries(link),
            FaultKind::BreakConnections { how: ConnectionBreak::Silent, .. } => {
                vec![("silently", scalar("true"))]
            }
            FaultKind::Crash { mid_step: true, .. } => vec![("mid_step", scalar("true"))],
            FaultKind::ClockJump { by_nanos, .. } => vec![("by", scalar(shift(*by_nanos)))],
            FaultKind::Disk { disk_fault: DiskFault::Slow { fsync }, .. } => {
                vec![("fsync", delay(*fsync))]
            }
            FaultKind::Disk { disk_fault: DiskFault::Rots { place }, .. } => {
                vec![("place", scalar(place.to_string()))]
            }
            FaultKind::Byzantine { attack, .. } => {
                let mut extra_keys = vec![("how", scalar(attack.how.name()))];
                if let ByzantineBehaviour::Late(late) = attack.how {
                    extra_keys.push(("late", scalar(late.to_string())));
                }
                if let Some(nodes) = &attack.towards {
                    let machines: Vec<MachineId> =
                        nodes.iter().map(|node| MachineId(node.0)).collect();
                    extra_keys.push(("towards", self.machines(&machines)));
                }
                extra_keys
            }
            FaultKind::Upgrade { .. } => {
                unreachable!("upgrades are never generated at random")
            }
            FaultKind::Partition { .. }
            | FaultKind::Cut { .. }
            | FaultKind::Clog { .. }
            | FaultKind::BreakConnections { how: ConnectionBreak::Reset, .. }
            | FaultKind::Crash { mid_step: false, .. }
            | FaultKind::Kill { .. }
            | FaultKind::Restart { .. }
            | FaultKind::Pause { .. }
            | FaultKind::Resume { .. }
            | FaultKind::Start { .. }
            | FaultKind::Leave { .. }
            | FaultKind::ClockStops { .. }
            | FaultKind::Disk {
                disk_fault: DiskFault::Fails | DiskFault::Full | DiskFault::Forgets,
                ..
            }
            | FaultKind::DiskStalls { .. }
            | FaultKind::Buggify { .. }
            | FaultKind::Heal => Vec::new(),
        }
    }

    /// Whether any target may already be down, paused, removed or not yet started when this fault occurs.
    fn may_overlap(&self, fault: &Fault) -> bool {
        let end = |fault: &Fault| fault.until.unwrap_or(Time::MAX);
        outages(fault).iter().any(|machine| {
            let meets = |other: &Fault| {
                let overlaps = other.at <= end(fault) && fault.at <= end(other);
                let leaves = other.kind.category() == FaultCategory::Leave;
                (overlaps && outages(other).contains(machine))
                    || (leaves && other.kind.machines().contains(machine))
            };
            let late = self.plan.late.contains(&self.plan.identity(*machine));
            late || self.plan.faults.iter().filter(|other| *other != fault).any(meets)
        })
    }

    fn machines(&self, machines: &[MachineId]) -> Node {
        let ends: Vec<Endpoint> =
            machines.iter().map(|&machine| Endpoint::Machine(machine)).collect();
        scalar(self.ends(&ends))
    }

    fn arrow(&self, from: &[Endpoint], to: &[Endpoint]) -> Node {
        let all = (self.plan.machines() + self.plan.clients.count) as usize;
        if from.len() == all && to.len() == all {
            return scalar("all");
        }
        scalar(format!("{} -> {}", self.ends(from), self.ends(to)))
    }

    fn ends(&self, ends: &[Endpoint]) -> String {
        let names = ends.iter().map(|&end| self.names.endpoint(end, self.plan));
        names.collect::<Vec<_>>().join(",")
    }
}

/// Returns the machines whose processes stop running because of `fault`.
pub(super) fn outages(fault: &Fault) -> &[MachineId] {
    if fault.kind.category().outage() == Some(AvailabilityChange::Begins) {
        fault.kind.machines()
    } else {
        &[]
    }
}

fn link_entries(link: &LinkSettings) -> Vec<(&'static str, Node)> {
    vec![
        ("latency", delay(link.latency)),
        ("loss", scalar(link.loss.to_string())),
        ("duplicate", scalar(link.duplicate.to_string())),
        ("reorder", scalar(link.reorder.to_string())),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kills_stalls_and_broken_connections_keep_their_names_and_keys() {
        let machines = || vec![MachineId(1)];
        let (at, until) = (Time::from_nanos(1_000_000_000), Some(Time::from_nanos(2_000_000_000)));
        let broken =
            |how| Fault::new(at, None, FaultKind::BreakConnections { machines: machines(), how });
        let faults = [
            Fault::new(at, until, FaultKind::Kill { machines: machines() }),
            Fault::new(at, until, FaultKind::DiskStalls { machines: machines() }),
            broken(ConnectionBreak::Reset),
            broken(ConnectionBreak::Silent),
        ];
        let plan = Plan::calm(2, Time::MAX);
        let entries = fault_entries(&NodeNames::letters(2), &plan, &faults);
        assert_eq!(
            Vec::from_iter(entries.iter().map(sim_yaml::in_brackets)),
            [
                "{ kill: B, at: 1s, until: 2s, allow_overlap: true }",
                "{ disk_stalls: B, at: 1s, until: 2s }",
                "{ break_connections: B, at: 1s }",
                "{ break_connections: B, at: 1s, silently: true }",
            ]
        );
    }
}
