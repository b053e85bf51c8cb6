//! Checks that a quorum is up and connected whenever the scenario expects a reply.
//!
//! The check is conservative, so it only rejects expectations that cannot possibly be met. Nodes count as connected
//! even if their link is degraded or they can only communicate through other nodes. The check is skipped if the
//! membership can change, or if random or triggered faults determine which nodes are down.

use std::ops::Range;

use sim_core::internal::check::builtin;
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::internal::fault::{AvailabilityChange, Fault, FaultCategory, FaultTargets};
use sim_core::internal::plan::{Endpoint, Plan};
use sim_core::internal::trigger::TriggeredFault;
use sim_core::{MachineId, NodeId, Time};

use super::diagnostics::{Diagnostics, section};
use super::roles::InitialRoles;
use super::timeline::{FaultEvent, changes};
use crate::model::expect::ExpectedProperties;
use crate::read::de::Spanned;
use crate::read::schema::{ScenarioDocument, ScriptedRequestSpec};
use sim_text::names::NodeNames;
use sim_text::suggest;

/// Checks that at least `needed` nodes are available whenever a reply is required, either by the `reply` property or by
/// an expected result in the script.
pub(super) fn quorum(
    diagnostics: &mut Diagnostics<'_>,
    metadata: &ProtocolMetadata,
    document: &ScenarioDocument,
    names: &NodeNames,
    plan: &Plan,
    expect: &ExpectedProperties,
    (needed, roles): (usize, &dyn Fn() -> InitialRoles),
) {
    let unplanned = document.swarm.is_some() || !plan.triggers.is_empty();
    if needed <= 1 || unplanned || may_change_members(metadata, document, plan) {
        return;
    }
    let checker = QuorumChecker { plan, needed };
    let nodes = plan.nodes;
    let who = metadata.name;
    let help = || {
        let roles = (metadata.roles.len() > 1).then(|| roles().describe(names)).flatten();
        let roles = roles.map_or_else(String::new, |roles| format!(" ({roles})"));
        format!(
            "`{who}` requires {needed} of {nodes} nodes to answer a request{roles}; make \
             sure that enough nodes are up at that time"
        )
    };
    let shown = |group: &[NodeId]| match group {
        [] => String::from("no node is up"),
        [one] => format!("only {} is up and connected", names.node(*one)),
        more => {
            let list: Vec<String> = more.iter().map(|&node| names.node(node)).collect();
            let list = suggest::list(list.iter().map(String::as_str), "and");
            format!("only {list} are up and connected")
        }
    };
    let expects_violation = expect.violated.contains(&builtin::REPLY);
    let calm = plan.last_fault();
    if let Some(span) = reply(document).filter(|_| !expects_violation)
        && let Some(group) = checker.shortfall(calm, plan.end, None)
    {
        let what = format!("no request can be answered: from {calm:?} onwards, {}", shown(&group));
        diagnostics.error(&span, what, help());
    }
    for line in section(&document.script).map_or(&[][..], |lines| lines) {
        let Some((span, at)) = wants_an_answer(line) else { continue };
        let until = at.saturating_add(plan.clients.timeout).min(plan.end);
        let through = line.value.as_ref().and_then(|line| line.through.as_ref()?.value.as_ref());
        let through = through.and_then(|name| names.find(name));
        if let Some(group) = checker.shortfall(at, until, through) {
            let what = format!(
                "this request cannot get the expected reply: from {at:?} to {until:?}, {}",
                shown(&group)
            );
            diagnostics.error(&span, what, help());
        }
    }
}

/// Whether `needed` nodes are up and connected at some time after the last planned fault. They may be if a trigger can
/// bring a node back.
pub(super) fn remains(plan: &Plan, needed: usize) -> bool {
    let repairs = |trigger: &TriggeredFault| {
        trigger.action.category().outage() == Some(AvailabilityChange::Ends)
    };
    plan.triggers.iter().any(repairs)
        || QuorumChecker { plan, needed }.shortfall(plan.last_fault(), plan.end, None).is_none()
}

/// Returns whether the cluster membership may change during a run. This is the case if nodes join or leave, or if the
/// scenario uses an administrative operation.
fn may_change_members(
    metadata: &ProtocolMetadata,
    document: &ScenarioDocument,
    plan: &Plan,
) -> bool {
    let is_order =
        |text: &str| metadata.is_special_operation(text.split(' ').next().unwrap_or_default());
    let lines = section(&document.script).map_or(&[][..], |lines| lines);
    let tasks =
        lines.iter().filter_map(|line| line.value.as_ref()?.task.as_ref()?.value.as_deref());
    let mix = section(&document.clients).and_then(|clients| section(&clients.mix));
    let mix = mix.into_iter().flat_map(|mix| &mix.0).filter_map(|(name, _)| name.value.as_deref());
    let leaves = |fault: &Fault| fault.kind.category() == FaultCategory::Leave;
    !plan.late.is_empty() || plan.faults.iter().any(leaves) || tasks.chain(mix).any(is_order)
}

/// Returns the byte range at which the scenario lists the `reply` property, if it does.
fn reply(document: &ScenarioDocument) -> Option<Range<usize>> {
    let entries = section(&section(&document.expect)?.eventually)?;
    let mut names = entries.0.iter().map(|(name, _)| name);
    names.find(|name| name.value.as_deref() == Some(builtin::REPLY)).map(|name| name.span.clone())
}

/// If a script line expects a reply, returns the byte range of its `expect` value and the time of the
/// request.
fn wants_an_answer(line: &Spanned<ScriptedRequestSpec>) -> Option<(Range<usize>, Time)> {
    let spec = line.value.as_ref()?;
    let expect = spec.expect.as_ref()?;
    let end = expect.value.as_deref()?;
    let at = spec.at.as_ref()?.value?;
    super::outcomes::needs_reply(end).then(|| (expect.span.clone(), Time::ZERO + at))
}

/// Determines whether the planned faults leave `needed` nodes up and connected.
struct QuorumChecker<'a> {
    plan: &'a Plan,
    needed: usize,
}

impl QuorumChecker<'_> {
    /// Checks whether a quorum is available at any time between `from` and `until`, and returns `None` if so.
    ///
    /// If there is never a quorum, returns the largest group of connected nodes for use in the error message. A group
    /// that contains the node `of` is preferred, because a client on that node cannot reach any other group.
    fn shortfall(&self, from: Time, until: Time, of: Option<NodeId>) -> Option<Vec<NodeId>> {
        let changes = self.plan.faults.iter().flat_map(|fault| [Some(fault.at), fault.until]);
        let changes = changes.flatten().filter(|&change| from < change && change < until);
        let groups: Vec<_> = changes.chain([from]).flat_map(|time| self.groups(time)).collect();
        if groups.iter().any(|group| group.len() >= self.needed) {
            return None;
        }
        let largest = |groups: &mut dyn Iterator<Item = &Vec<NodeId>>| {
            groups.max_by_key(|group| group.len()).cloned()
        };
        let own =
            of.and_then(|node| largest(&mut groups.iter().filter(|group| group.contains(&node))));
        own.or_else(|| largest(&mut groups.iter())).or_else(|| Some(Vec::new()))
    }

    /// Returns the groups of nodes that are up and connected at `time`, including the effects of any faults at exactly
    /// that time.
    fn groups(&self, time: Time) -> Vec<Vec<NodeId>> {
        let mut state =
            Connectivity { up: vec![true; self.plan.nodes as usize], apart: Vec::new() };
        for change in changes(&self.plan.faults).iter().take_while(|change| change.time <= time) {
            state.apply(change);
        }
        state.groups()
    }
}

/// Which nodes are up, and which links are blocked (with the index of the fault that blocks them).
struct Connectivity<'a> {
    up: Vec<bool>,
    apart: Vec<(usize, FaultTargets<'a>)>,
}

impl<'a> Connectivity<'a> {
    fn apply(&mut self, change: &FaultEvent<'a>) {
        let FaultEvent { begins, number, fault: Fault { until, kind, .. }, .. } = *change;
        match (kind.category(), kind.targets()) {
            (FaultCategory::Heal, _) => self.apart.clear(),
            // A degraded link still counts as connected.
            (FaultCategory::Link, _) => {}
            (_, links @ (FaultTargets::Sides(_) | FaultTargets::Link { .. })) => {
                self.apart.retain(|(known, _)| *known != number);
                self.apart.extend(begins.then_some((number, links)));
            }
            (category, _) => {
                let Some(outage) = category.outage() else { return };
                let is_over_at_once = category == FaultCategory::Upgrade && until.is_none();
                for machine in kind.machines() {
                    if let Some(up) = self.up.get_mut(machine.index()) {
                        *up = outage == AvailabilityChange::Ends || !begins || is_over_at_once;
                    }
                }
            }
        }
    }

    /// Splits the running nodes into groups that can communicate, either directly or through other nodes.
    fn groups(&self) -> Vec<Vec<NodeId>> {
        let mut left: Vec<MachineId> = (0..).map(MachineId).take(self.up.len()).collect();
        left.retain(|machine| self.up[machine.index()]);
        if self.apart.is_empty() {
            return vec![left.into_iter().map(|machine| NodeId(machine.0)).collect()];
        }
        let mut groups = Vec::new();
        while let Some(&first) = left.first() {
            let there = self.reached(first, &left, |from, to| self.passes(from, to));
            let back = self.reached(first, &left, |from, to| self.passes(to, from));
            let both = |machine: &MachineId| there.contains(machine) && back.contains(machine);
            groups.push(
                left.iter()
                    .filter(|machine| both(machine))
                    .map(|machine| NodeId(machine.0))
                    .collect(),
            );
            left.retain(|machine| !both(machine));
        }
        groups
    }

    /// Returns the nodes that are reachable from `first`, either directly or through other nodes.
    fn reached(
        &self,
        first: MachineId,
        among: &[MachineId],
        passes: impl Fn(MachineId, MachineId) -> bool,
    ) -> Vec<MachineId> {
        let mut reached = vec![first];
        let mut left: Vec<MachineId> =
            among.iter().copied().filter(|machine| *machine != first).collect();
        let mut next = 0;
        while let Some(&from) = reached.get(next) {
            let (new, rest) = left.into_iter().partition(|to| passes(from, *to));
            let new: Vec<MachineId> = new;
            reached.extend(new);
            left = rest;
            next += 1;
        }
        reached
    }

    fn passes(&self, from: MachineId, to: MachineId) -> bool {
        let (from, to) = (Endpoint::Machine(from), Endpoint::Machine(to));
        !self.apart.iter().any(|(_, links)| match links {
            FaultTargets::Sides(sides) => {
                let side = |end| sides.iter().position(|side| side.contains(end));
                side(&from).zip(side(&to)).is_some_and(|(one, other)| one != other)
            }
            FaultTargets::Link { from: senders, to: receivers } => {
                senders.contains(&from) && receivers.contains(&to)
            }
            _ => false,
        })
    }
}
