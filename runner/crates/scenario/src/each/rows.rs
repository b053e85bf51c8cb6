//! Chooses the rows of a table: which node gets which fault, and when.

use sim_core::id::NodeId;
use sim_core::subject::FaultClass;
use sim_core::time::{Duration, Time};
use sim_text::words::listed;
use sim_yaml::{map, scalar};

use super::selection::RowSelector;
use super::single_fault::SingleFault;
use super::template::{Injection, RowTemplate, System, time};
use crate::error::ScenarioErrors;
use crate::read::matrix::{MAX_CELLS, Matrix, MatrixCell};

/// The action that restarts a Linux program by its stop signal.
const RESTART_ACTION: &str = "graceful_restart";
/// How long that program may take to shut down. `docker compose restart` waits as long by default.
const GRACE: Duration = Duration::from_secs(10);

/// The label of the rows that are not about a single node.
const ALL_NODES: &str = "all";

/// What a run without a fault has shown about a period of time.
#[derive(Clone, Default, Debug)]
pub struct Rehearsal {
    /// The time by which each node had served each kind of request that it served at all.
    pub serving: Time,
    /// Each node, in order.
    pub nodes: Vec<ObservedNode>,
}

/// One node in a [`Rehearsal`].
#[derive(Clone, Copy, Debug)]
pub struct ObservedNode {
    /// A moment at which the node was working on a request, or else the start of the period.
    pub busy_at: Time,
    /// The node's role at that moment.
    pub role: &'static str,
    /// What was running on the node.
    pub presence: NodePresence,
}

/// What is running on a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NodePresence {
    /// The node has not started, or its program has finished for good.
    Nothing,
    /// A process that cannot receive a signal.
    Process,
    /// A Linux program.
    Server,
}

/// The rows into which `faults: each` expands.
pub struct FaultTable {
    /// The node and the fault of each row. The first row has no fault.
    pub matrix: Matrix,
    /// The scenario of each row.
    pub scenarios: Vec<String>,
    /// How long each fault lasts.
    pub length: Duration,
    /// Whether clients send requests.
    pub has_clients: bool,
    /// A description of the cluster, the network and the load.
    pub setup: String,
    /// The faults and nodes that have no rows, each with the reason.
    pub skipped: Vec<String>,
    /// The settings that have no effect, and the properties that are left out.
    pub remarks: Vec<String>,
    /// The settings with which the scenario switches off a check. A row simply lacks some of those checks.
    pub disabled_checks: Vec<String>,
}

impl FaultTable {
    /// Returns the reason why the table cannot pass, if no row has a fault.
    #[must_use]
    pub fn lack_of_faults(&self) -> Option<&'static str> {
        (self.scenarios.len() == 1)
            .then_some("every fault was skipped; to try one anyway, list it under `faults.add`")
    }
}

impl SingleFault {
    /// Whether the fault can have an effect of its own on the target.
    fn applies(self, system: &System, target: &Target) -> bool {
        let has_peers = system.names.len() > 1;
        match self {
            // Without a disk, a kill is the same as a power cut.
            Self::Kill => system.has_disk,
            Self::PowerCut | Self::Pause => true,
            Self::Isolation => has_peers,
            Self::HeldMessages => has_peers || !system.clients.is_empty(),
            Self::Restart => target.presence == NodePresence::Server,
        }
    }
}

/// The nodes that a row's fault hits.
#[derive(Clone)]
struct Target {
    label: String,
    /// A role, or the names of nodes.
    operand: String,
    is_role: bool,
    presence: NodePresence,
    at: Time,
}

impl Target {
    /// Whether an entry selects the row with this target and `fault`. It can name the node, its role, or both.
    fn is_selected(&self, fault: SingleFault, by: &RowSelector) -> bool {
        let is_named =
            |name: &str| self.label == name || self.label.split(' ').any(|it| it == name);
        by.fault == fault && by.node.as_deref().is_none_or(is_named)
    }
}

/// A row that has a fault.
type Row = (Target, SingleFault);

impl RowTemplate {
    /// Builds the table. `rehearsal` must be that of the [first row](Self::first_row) for the same `serving`.
    ///
    /// # Errors
    /// Fails if there would be more rows than a grid can have, or if the scenario adds or removes a row that cannot exist.
    pub fn table(
        &self,
        serving: Time,
        rehearsal: &Rehearsal,
    ) -> Result<FaultTable, ScenarioErrors> {
        let system = &self.system;
        let nodes = (0..).map(NodeId).zip(rehearsal.nodes.iter().copied());
        let (present, absent): (Vec<_>, Vec<_>) =
            nodes.partition(|(_, it)| it.presence != NodePresence::Nothing);
        let (spared, eligible): (Vec<_>, Vec<_>) =
            present.iter().copied().partition(|(node, _)| system.spared.contains(node));
        let targets = system.targets(&eligible);
        let all = (eligible.len() > 1).then(|| system.all(&eligible));
        let (allowed, mut forbidden): (Vec<_>, Vec<_>) =
            SingleFault::ALL.into_iter().partition(|fault| system.model.tolerates(fault.class()));
        forbidden.retain(|fault| targets.iter().any(|target| fault.applies(system, target)));

        let pairs =
            targets.iter().flat_map(|target| allowed.iter().map(|it| (target.clone(), *it)));
        let mut chosen =
            Vec::from_iter(pairs.filter(|(target, fault)| fault.applies(system, target)));
        let outage = all.clone().filter(|_| allowed.contains(&SingleFault::PowerCut));
        let is_beyond_limit = outage.is_some() && system.has_crash_limit;
        chosen.extend(outage.filter(|_| !is_beyond_limit).map(|all| (all, SingleFault::PowerCut)));
        self.add_rows(&mut chosen, (&targets, all.as_ref()), &present)?;
        forbidden.retain(|fault| {
            !self.selection.added.iter().any(|it| it.fault == *fault && it.node.is_none())
        });
        let lacks_outage =
            is_beyond_limit && chosen.iter().all(|(target, _)| target.label != ALL_NODES);
        let removed = self.remove_rows(&mut chosen)?;
        // The first row has no fault.
        if chosen.len() + 1 > MAX_CELLS {
            return Err(self.too_large.clone());
        }
        let mut rows = vec![([ALL_NODES.into(), "no fault".into()], self.first_row(serving).0)];
        rows.extend(chosen.iter().map(|(target, fault)| self.row(serving, target, *fault)));

        let mut skipped = Vec::new();
        let mut skip = |what: Vec<String>, why: &str| {
            skipped.extend((!what.is_empty()).then(|| format!("{} ({why})", listed(&what))));
        };
        skip(removed, "in `faults.remove`");
        skip(forbidden.iter().map(|it| it.label().into()).collect(), "outside the fault model");
        skip(system.names_of(&spared), "spared from faults");
        skip(system.names_of(&absent), "not running");
        if lacks_outage {
            skip(vec!["the power cut of all nodes".into()], "beyond the limit of `down`");
        }
        let mut missing = vec!["losing a node forever".into()];
        missing.extend(
            system.model.tolerates(FaultClass::Byzantine).then(|| "Byzantine behaviour".into()),
        );
        skip(missing, "not part of the table");

        let (labels, scenarios): (Vec<_>, Vec<_>) = rows.into_iter().unzip();
        let cells = labels.into_iter().map(|labels| MatrixCell::labelled(labels.into()));
        Ok(FaultTable {
            matrix: Matrix { axes: vec!["node".into(), "fault".into()], cells: cells.collect() },
            scenarios,
            length: self.length,
            has_clients: self.has_clients(),
            setup: self.setup.clone(),
            skipped,
            remarks: self.remarks.clone(),
            disabled_checks: self.disabled_checks.clone(),
        })
    }

    /// Appends the rows under `faults.add`. An entry can name one of the usual targets, `all`, or any running node.
    fn add_rows(
        &self,
        rows: &mut Vec<Row>,
        (targets, all): (&[Target], Option<&Target>),
        present: &[(NodeId, ObservedNode)],
    ) -> Result<(), ScenarioErrors> {
        let system = &self.system;
        for entry in &self.selection.added {
            let fault = entry.fault;
            let all = all.filter(|_| entry.node.is_some() && fault == SingleFault::PowerCut);
            let candidates = targets.iter().chain(all);
            let mut selected =
                Vec::from_iter(candidates.filter(|it| it.is_selected(fault, entry)).cloned());
            if selected.is_empty() {
                let nodes = present.iter().map(|(node, observed)| system.single(*node, observed));
                selected.extend(nodes.filter(|it| entry.node.as_ref() == Some(&it.label)));
            }
            selected.retain(|target| fault.applies(system, target));
            if selected.is_empty() {
                return Err(entry.unmatched.clone());
            }
            selected
                .retain(|new| !rows.iter().any(|(old, it)| old.label == new.label && *it == fault));
            rows.extend(selected.into_iter().map(|target| (target, fault)));
        }
        Ok(())
    }

    /// Removes the rows under `faults.remove`, and returns the entries of that list.
    fn remove_rows(&self, rows: &mut Vec<Row>) -> Result<Vec<String>, ScenarioErrors> {
        let removed = &self.selection.removed;
        let selects =
            |entry: &RowSelector, (target, fault): &Row| target.is_selected(*fault, entry);
        if let Some(entry) =
            removed.iter().find(|entry| !rows.iter().any(|row| selects(entry, row)))
        {
            return Err(entry.unmatched.clone());
        }
        rows.retain(|row| !removed.iter().any(|entry| selects(entry, row)));
        let describe = |entry: &RowSelector| match &entry.node {
            Some(node) => format!("{node} {}", entry.fault.label()),
            None => entry.fault.label().into(),
        };
        Ok(removed.iter().map(describe).collect())
    }

    /// Returns the labels and the scenario of a row.
    fn row(&self, serving: Time, target: &Target, fault: SingleFault) -> ([String; 2], String) {
        let Target { label, operand, at, .. } = target;
        let until = *at + self.length;
        let entry = |key, operand: &str| {
            let entry = map([(key, scalar(operand)), ("at", time(*at)), ("until", time(until))]);
            (Injection::Fault(entry), until)
        };
        let (injection, calm) = match fault {
            SingleFault::Kill => entry("kill", operand),
            SingleFault::PowerCut => entry("crash", operand),
            SingleFault::Pause => entry("pause", operand),
            SingleFault::Isolation => entry("isolate", operand),
            SingleFault::HeldMessages => {
                entry("clog", &format!("{operand} -> {}", self.system.receivers(target)))
            }
            SingleFault::Restart => {
                let [down, grace] = [self.length, GRACE].map(|it| scalar(it.to_string()));
                let line = [
                    ("at", time(*at)),
                    ("through", scalar(operand)),
                    ("do", scalar(RESTART_ACTION)),
                ];
                let definition = map([("restart", down), ("grace", grace)]);
                let action =
                    Injection::Action { name: RESTART_ACTION, definition, line: map(line) };
                (action, until + GRACE)
            }
        };
        let about = format!("The row \"{label}, {}\" of `faults: each`.", fault.label());
        ([label.clone(), fault.label().into()], self.write(&about, Some(injection), serving..calm))
    }
}

impl System {
    /// Returns one target for each role of the nodes that are interchangeable, and one for each other node.
    fn targets(&self, eligible: &[(NodeId, ObservedNode)]) -> Vec<Target> {
        // A fault that names a role could hit any node. An action cannot name a role at all.
        let targets_roles =
            self.special.is_empty() && self.spared.is_empty() && !self.kind.is_linux();
        let (mut targets, mut covered) = (Vec::new(), Vec::new());
        for &(node, ObservedNode { busy_at: at, role, presence }) in eligible {
            let has_role = self.roles.contains(&role);
            if has_role && !self.special.contains(&node) {
                if covered.contains(&role) {
                    continue;
                }
                covered.push(role);
            }
            let name = self.names.node(node);
            let is_role = has_role && targets_roles;
            let (label, operand) = match has_role {
                true if is_role => (role.into(), role.into()),
                true => (format!("{role} {name}"), name),
                false => (name.clone(), name),
            };
            targets.push(Target { label, operand, is_role, presence, at });
        }
        // The order must not depend on which node has won an election.
        if targets_roles {
            targets.sort_by_key(|target| self.roles.iter().position(|it| *it == target.operand));
        }
        targets
    }

    fn single(&self, node: NodeId, observed: &ObservedNode) -> Target {
        let name = self.names.node(node);
        Target {
            label: name.clone(),
            operand: name,
            is_role: false,
            presence: observed.presence,
            at: observed.busy_at,
        }
    }

    fn all(&self, eligible: &[(NodeId, ObservedNode)]) -> Target {
        let moments = eligible.iter().map(|(_, node)| node.busy_at);
        Target {
            label: ALL_NODES.into(),
            operand: self.names_of(eligible).join(","),
            is_role: false,
            presence: NodePresence::Process,
            at: moments.max().expect("there are several nodes"),
        }
    }

    /// Lists the other nodes and the clients, as the end of a link.
    fn receivers(&self, target: &Target) -> String {
        let others: Vec<&str> = match target.is_role {
            true => Vec::from_iter((self.names.len() > 1).then_some("rest")),
            false => self.names.iter().filter(|name| *name != target.operand).collect(),
        };
        Vec::from_iter(others.into_iter().chain(self.clients.iter().map(String::as_str))).join(",")
    }

    fn names_of(&self, nodes: &[(NodeId, ObservedNode)]) -> Vec<String> {
        nodes.iter().map(|(node, _)| self.names.node(*node)).collect()
    }
}
