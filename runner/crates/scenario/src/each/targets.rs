//! Groups the nodes into the targets of rows, and decides which faults each target can have.

use sim_core::internal::timing::EffectClass;
use sim_core::{NodeId, Time};

use super::rehearsal::{NodePresence, NodeTraits, ObservedNode};
use super::single_fault::SingleFault;
use super::template::System;
use crate::model::node_kind::NodeKind;

/// The label of the rows that are not about a single node.
pub(super) const ALL_NODES: &str = "all";

/// A node, and what the rehearsal has seen of it.
pub(super) type Observation<'r> = (NodeId, &'r ObservedNode);

/// A row that has a fault.
pub(super) type Row = (Target, SingleFault);

/// The nodes that a row's fault hits.
#[derive(Clone)]
pub(super) struct Target {
    pub(super) label: String,
    /// The node whose effects count, or the first that has the role.
    pub(super) node: NodeId,
    pub(super) nodes: TargetNodes,
    pub(super) presence: NodePresence,
    /// The effects of such a node during one request.
    pub(super) effects: Vec<EffectClass>,
    /// When the first message among them was sent or received.
    pub(super) first_message: Option<Time>,
    pub(super) traits: NodeTraits,
    pub(super) loss: Option<Loss>,
}

/// A loss that the system has to survive.
#[derive(Clone, Copy)]
pub(super) struct Loss {
    /// The earliest time of the loss.
    pub(super) from: Time,
    /// The node to take away, if the target's role could fall to one that must not be lost.
    pub(super) only: Option<NodeId>,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) enum TargetNodes {
    /// Only the observed node.
    One,
    /// Whichever node has this role.
    Role(&'static str),
    /// All of these nodes.
    Several(Vec<NodeId>),
}

impl Target {
    /// Whether `name` is the target's node, its role, or both.
    pub(super) fn is_named(&self, name: &str) -> bool {
        self.label == name || self.label.split(' ').any(|it| it == name)
    }

    /// Whether the row with this target and `fault` also stops other services.
    pub(super) const fn stops_others(&self, fault: SingleFault) -> bool {
        match fault {
            SingleFault::SlowStart => !self.traits.early_dependants.is_empty(),
            SingleFault::RestartAlone => !self.traits.skipped_dependencies.is_empty(),
            _ => false,
        }
    }

    /// Returns why the row with this target and `fault` is only run if the scenario adds it.
    pub(super) const fn why_optional(&self, fault: SingleFault) -> Option<&'static str> {
        match fault {
            // A correct program without keepalive never notices it.
            SingleFault::SilentDrop => Some("only with `faults.add`"),
            SingleFault::ConnectionReset if self.first_message.is_none() => {
                Some("no connection was in use")
            }
            SingleFault::FullDisk if self.traits.has_drivers => Some("its drivers use that disk"),
            _ => None,
        }
    }
}

impl System {
    /// Whether the fault can have an effect of its own on the target.
    pub(super) fn can_have(&self, target: &Target, fault: SingleFault) -> bool {
        let has_peers = self.names.len() > 1;
        let is_server = target.presence == NodePresence::Server;
        let is_program = is_server || self.kind == NodeKind::Program;
        match fault {
            // Without a disk, a kill is the same as a power cut.
            SingleFault::Kill => self.has_disk,
            SingleFault::PowerCut | SingleFault::Pause => true,
            SingleFault::Isolation | SingleFault::Loss => has_peers,
            SingleFault::HeldMessages => has_peers || !self.clients.is_empty(),
            SingleFault::LongOutage | SingleFault::LongPause => is_program,
            SingleFault::LongIsolation => is_program && has_peers,
            SingleFault::Restart | SingleFault::FullDisk | SingleFault::KillInRestart => is_server,
            SingleFault::RestartAlone => !target.traits.skipped_dependencies.is_empty(),
            SingleFault::Byzantine => self.tolerates_byzantine_node,
            SingleFault::ConnectionReset | SingleFault::SilentDrop => is_server && has_peers,
            SingleFault::NewAddress => has_peers && target.traits.spare_address.is_some(),
            SingleFault::SlowStart => target.traits.has_dependants,
            // These have targets of their own.
            SingleFault::ClockForwards | SingleFault::ClockBack | SingleFault::KilledTest => false,
        }
    }

    /// Whether the system is declared to survive the fault on the target.
    pub(super) fn tolerates(&self, target: &Target, fault: SingleFault) -> bool {
        match fault.class() {
            // It takes several nodes down at once.
            _ if fault == SingleFault::RestartAlone && self.has_crash_limit => false,
            Some(class) => self.model.tolerates(class),
            None => target.loss.is_some(),
        }
    }

    /// Returns one target for each role of the nodes that are interchangeable, and one for each other node.
    pub(super) fn targets(&self, eligible: &[Observation<'_>]) -> Vec<Target> {
        // A fault that names a role could hit any node. An action cannot name a role at all.
        let targets_roles =
            self.special.is_empty() && self.spared.is_empty() && !self.kind.is_linux();
        let (mut targets, mut covered) = (Vec::new(), Vec::new());
        for &(node, observed) in eligible {
            let (mut target, role) = (self.single((node, observed)), observed.role);
            if !self.roles.contains(&role) {
                targets.push(target);
                continue;
            }
            if !self.special.contains(&node) {
                if covered.contains(&role) {
                    continue;
                }
                covered.push(role);
            }
            if targets_roles {
                // In another seed, any node may have the role.
                let holders = eligible.iter().filter(|(_, other)| other.role == role);
                let busiest = holders.clone().max_by_key(|(_, it)| it.of_first_request);
                target.effects = self.single(*busiest.expect("this node has the role")).effects;
                let losses = holders.filter_map(|(node, it)| Some((it.may_be_lost_from?, *node)));
                let are_all_expendable = eligible.iter().all(|it| it.1.may_be_lost_from.is_some());
                target.loss = losses
                    .max()
                    .map(|(from, node)| Loss { from, only: (!are_all_expendable).then_some(node) });
                (target.label, target.nodes) = (role.into(), TargetNodes::Role(role));
            } else {
                target.label = format!("{role} {}", target.label);
            }
            targets.push(target);
        }
        // The order must not depend on which node has won an election.
        targets.sort_by_key(|it| {
            self.roles.iter().position(|role| it.nodes == TargetNodes::Role(role))
        });
        targets
    }

    pub(super) fn single(&self, (node, observed): Observation<'_>) -> Target {
        Target {
            label: self.names.node(node),
            node,
            nodes: TargetNodes::One,
            presence: observed.presence,
            effects: observed.effects[..observed.of_first_request].to_vec(),
            first_message: observed.first_message,
            traits: observed.traits.clone(),
            loss: observed.may_be_lost_from.map(|from| Loss { from, only: None }),
        }
    }

    /// Returns the target with all nodes. Its moments are those of the node that writes the most.
    pub(super) fn all(&self, eligible: &[Observation<'_>]) -> Target {
        let work = |target: &Target| {
            let writes = target.effects.iter().filter(|class| **class == EffectClass::Write);
            (writes.count(), target.effects.len())
        };
        let busiest = eligible.iter().map(|it| self.single(*it)).max_by_key(work);
        Target {
            label: ALL_NODES.into(),
            nodes: TargetNodes::Several(eligible.iter().map(|(node, _)| *node).collect()),
            presence: NodePresence::Process,
            ..busiest.expect("there is a node")
        }
    }
}
