//! Converts an entry of a scenario's `faults` list into faults for the simulation engine.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::chance::DelayDistribution;
use sim_core::internal::adversary::{ByzantineAttack, ByzantineBehaviour};
use sim_core::internal::fault::{ConnectionBreak, DiskFault, FaultCategory, FaultKind};
use sim_core::internal::plan::{Endpoint, LinkSettings, NetworkSettings};
use sim_core::internal::process::host::PACKET_KINDS;
use sim_core::internal::trigger::{self, MessageTampering, TriggeredAction};
use sim_core::{ClientId, MachineId, NodeId, NodeSet};

use super::diagnostics::{Diagnostics, MAX_DURATION, MAX_DURATION_TEXT, given, section, span};
use super::network::{changed, link_setting, region, sets_nothing, usual};
use super::topology::Topology;
use super::{byzantine, sites, triggers};
use crate::error::suggestion::{SuggestedFix, cut, cut_entry, limit, remove, set, write};
use crate::model::fault_types::FaultOperandKind;
use crate::model::vocabulary::ProtocolVocabulary;
use crate::read::fault_spec::{FaultClause, FaultOperand};
use crate::read::schema::{FaultOptions, LinkEndpoints, LinkSpec, NodeList, OptionalField};

/// A fault entry, together with the parts of the scenario that it can refer to.
pub(super) struct FaultEntryCompiler<'a, 't> {
    pub(super) diagnostics: &'a mut Diagnostics<'t>,
    pub(super) topology: &'a Topology,
    pub(super) network: &'a NetworkSettings,
    pub(super) vocabulary: &'a ProtocolVocabulary,
    pub(super) named: &'a FaultClause,
    pub(super) keys: &'a FaultOptions,
}

const OPERAND: &str = "a fault builder only reads the operand type that its definition declares";

impl FaultEntryCompiler<'_, '_> {
    /// Builds the engine faults for an entry that has a fixed start time.
    pub(super) fn faults(&mut self) -> Vec<FaultKind> {
        let fault = match self.named.kind.category {
            FaultCategory::Partition => match self.named.kind.operand {
                FaultOperandKind::Nodes => self.isolation(),
                _ => self.partition(),
            },
            FaultCategory::Cut => self.link().map(|(from, to)| FaultKind::Cut { from, to }),
            FaultCategory::Clog => self.link().map(|(from, to)| FaultKind::Clog { from, to }),
            FaultCategory::Link => return self.changed_links(),
            FaultCategory::BreakConnections => return self.connection_breaks(),
            FaultCategory::Crash => self.crash(),
            FaultCategory::Kill => return self.per_node(|machines| FaultKind::Kill { machines }),
            FaultCategory::Restart => {
                self.machines().map(|machines| FaultKind::Restart { machines })
            }
            FaultCategory::Upgrade => return self.upgrades(),
            FaultCategory::Pause => self.machines().map(|machines| FaultKind::Pause { machines }),
            FaultCategory::Resume => self.machines().map(|machines| FaultKind::Resume { machines }),
            FaultCategory::Start => self.machines().map(|machines| FaultKind::Start { machines }),
            FaultCategory::Leave => self.machines().map(|machines| FaultKind::Leave { machines }),
            FaultCategory::ClockJump => self.jump(),
            FaultCategory::ClockStops => {
                self.machines().map(|machines| FaultKind::ClockStops { machines })
            }
            FaultCategory::DiskFails => self.disks(|_| Some(DiskFault::Fails)),
            FaultCategory::DiskFull => self.disks(|_| Some(DiskFault::Full)),
            FaultCategory::DiskSlow => self.disks(Self::slow_disk),
            FaultCategory::DiskStalls => {
                return self.per_node(|machines| FaultKind::DiskStalls { machines });
            }
            FaultCategory::DiskCorruption => self.disks(Self::disk_corruption),
            FaultCategory::DiskWipe => self.disks(|_| Some(DiskFault::Forgets)),
            FaultCategory::Buggify => return self.sites(),
            FaultCategory::Byzantine => self.corruption(),
            FaultCategory::Heal => Some(FaultKind::Heal),
            // These only exist as actions on the message that triggers them.
            FaultCategory::Drop | FaultCategory::Delay | FaultCategory::Copy => None,
        };
        Vec::from_iter(fault)
    }

    /// Builds the actions for a fault entry that is triggered by a protocol event rather than starting at a fixed time.
    pub(super) fn actions(&mut self) -> Vec<TriggeredAction> {
        let tampering = match self.named.kind.category {
            FaultCategory::Drop => self.is_true().then_some(MessageTampering::Drop),
            FaultCategory::Delay => self.length().map(MessageTampering::Delay),
            FaultCategory::Copy => self.length().map(MessageTampering::Copy),
            _ => return self.faults().into_iter().map(|it| self.triggered_action(it)).collect(),
        };
        Vec::from_iter(tampering.map(TriggeredAction::Tamper))
    }

    /// Converts a fault into the action to perform when its trigger fires. If the fault is a crash with `mid_step` set,
    /// the node crashes partway through the step that fired the trigger.
    fn triggered_action(&mut self, fault: FaultKind) -> TriggeredAction {
        let FaultKind::Crash { machines, mid_step: true } = &fault else {
            return TriggeredAction::Fault(fault);
        };
        if machines[..] != [trigger::IT] {
            let what = "with `mid_step`, only the node that triggers the fault can be crashed";
            self.error(what, set("crash", "it").or(remove("mid_step")));
        }
        if let Some(after) = section(&self.keys.when).and_then(|when| span(&when.after)) {
            let what = "`after` cannot be combined with `mid_step`";
            self.diagnostics.error(&after, what, remove("after").or(remove("mid_step")));
        }
        TriggeredAction::CutStep
    }

    /// Records an error at the entry's operand, such as the `A` in `crash: A`.
    fn error(&mut self, what: impl Into<String>, help: impl Into<SuggestedFix>) {
        self.diagnostics.error(&self.named.span, what, help);
    }

    /// Records an error if a required key is missing.
    fn needs<T>(&mut self, key: &str, field: &OptionalField<T>, help: impl Into<SuggestedFix>) {
        if field.is_none() {
            self.error(
                format!("`{}` is missing the required key `{key}`", self.named.kind.key),
                help,
            );
        }
    }

    fn machines(&mut self) -> Option<Vec<MachineId>> {
        let FaultOperand::Nodes(list) = &self.named.value else { unreachable!("{OPERAND}") };
        let nodes = self.resolve(list, Topology::faulty_nodes)?;
        Some(nodes.into_iter().map(|node| MachineId(node.0)).collect())
    }

    /// Like [`machines`](Self::machines), but also accepts clients.
    fn endpoints(&mut self) -> Option<Vec<Endpoint>> {
        let FaultOperand::Nodes(list) = &self.named.value else { unreachable!("{OPERAND}") };
        self.resolve(list, Topology::nodes_and_clients)
    }

    fn nodes(&mut self, list: &OptionalField<NodeList>) -> Option<Vec<NodeId>> {
        self.resolve(list, Topology::nodes)
    }

    /// Resolves a list that must not be empty.
    fn resolve<T>(
        &mut self,
        list: &OptionalField<NodeList>,
        resolve: fn(&Topology, &mut Diagnostics<'_>, &NodeList) -> Vec<T>,
    ) -> Option<Vec<T>> {
        let at = list.as_ref()?;
        let list = at.value.as_ref()?;
        if list.0.is_empty() {
            self.diagnostics.error(
                &at.span,
                "expected at least one node name",
                write(self.topology.first()),
            );
        }
        Some(resolve(self.topology, self.diagnostics, list)).filter(|all| !all.is_empty())
    }

    /// Builds a partition that puts each selected node or client on its own side, and all remaining nodes on another.
    fn isolation(&mut self) -> Option<FaultKind> {
        let (ends, topology) = (self.endpoints()?, self.topology);
        let is_placeholder = |end: &Endpoint| matches!(end, Endpoint::Machine(machine) if machine.index() >= topology.names.len());
        let named = ends.iter().filter(|end| !is_placeholder(end)).count();
        let others = match topology.sizes[..] {
            _ if ends.contains(&Endpoint::Machine(trigger::REST)) => {
                Err(("`rest` cannot be used with `isolate`", write("it")))
            }
            // The placeholder `rest` does not include the node that triggered the fault (`it`), so list both placeholders.
            _ if named == 0 => Ok(vec![trigger::IT, trigger::REST]),
            // Reject a list that mixes node names with roles or placeholders, because a role or placeholder could resolve
            // to a node that is also listed by name.
            _ if named < ends.len() => Err((
                "`isolate` cannot combine node names with a role or a placeholder such as `it`",
                "write a separate entry for each".into(),
            )),
            [size] => Ok((0..size).map(MachineId).collect()),
            _ => Err((
                "cannot isolate a node by name when `node_count` randomises the cluster size",
                "specify a role, or use `isolate: it` together with `when`".into(),
            )),
        };
        let others = others.map_err(|(what, help)| self.error(what, help)).ok()?;
        let others =
            others.into_iter().map(Endpoint::Machine).filter(|end| !ends.contains(end)).collect();
        let sides = ends.iter().map(|end| vec![*end]).chain([others]);
        let groups: Vec<Vec<Endpoint>> = sides.filter(|side| !side.is_empty()).collect();
        if groups.len() < 2 {
            self.error(
                "cannot isolate this node: the cluster contains no other nodes",
                cut_entry(),
            );
        }
        Some(FaultKind::Partition { groups })
    }

    fn link(&mut self) -> Option<(Vec<Endpoint>, Vec<Endpoint>)> {
        let FaultOperand::Link(arrow) = &self.named.value else { unreachable!("{OPERAND}") };
        let word = self.diagnostics.word(&self.named.span, &section(arrow)?.0);
        self.topology.arrow(
            self.diagnostics,
            &word,
            self.named.kind.category == FaultCategory::Link,
        )
    }

    /// Builds one fault for each named `buggify` site, which is a place where the protocol can take an unlikely path.
    fn sites(&mut self) -> Vec<FaultKind> {
        let FaultOperand::Sites(names) = &self.named.value else { unreachable!("{OPERAND}") };
        let named = sites::named(self.diagnostics, &self.vocabulary.sites, names, cut_entry());
        named.into_iter().map(|site| FaultKind::Buggify { site }).collect()
    }

    fn is_true(&mut self) -> bool {
        let FaultOperand::Truth(truth) = &self.named.value else { unreachable!("{OPERAND}") };
        if given(truth) == Some(false) {
            self.error(
                "this entry has no effect when set to `false`",
                write("true").or(cut_entry()),
            );
        }
        given(truth) == Some(true)
    }

    fn length(&mut self) -> Option<DelayDistribution> {
        let FaultOperand::Length(length) = &self.named.value else { unreachable!("{OPERAND}") };
        triggers::bounded_delay(self.diagnostics, length)
    }

    fn partition(&mut self) -> Option<FaultKind> {
        let FaultOperand::Sides(sides) = &self.named.value else { unreachable!("{OPERAND}") };
        let (diagnostics, topology) = (&mut *self.diagnostics, self.topology);
        let word = diagnostics.word(&self.named.span, &section(sides)?.0);
        let sides = word.split("|");
        if sides.len() < 2 {
            let what = "a partition must have at least two sides";
            let others = topology.others(&word.split(","));
            let help = match diagnostics.text[..word.span.start].ends_with(['"', '\''])
                || !others.contains(',')
            {
                true => write(format!("{} | {others}", word.text)),
                false => write(format!("\"{} | {others}\"", word.text)),
            };
            diagnostics.error(&word.span, what, help);
            return None;
        }
        let (mut groups, mut listed) = (Vec::new(), BTreeSet::new());
        for side in sides {
            let group = topology.endpoints(diagnostics, &side);
            for end in &group {
                if !listed.insert(*end) {
                    let what = format!(
                        "`{}` cannot be on more than one side of the partition",
                        topology.name(*end)
                    );
                    let rule =
                        "a node that is not listed on any side can still reach all other nodes";
                    let name = topology.name(*end);
                    match side.split(",").into_iter().find(|word| word.text == name) {
                        Some(word) => diagnostics.error(&word.span, what, cut().because(rule)),
                        None => diagnostics.error(
                            &side.span,
                            what,
                            format!("list it on one side only: {rule}"),
                        ),
                    }
                }
            }
            groups.push(group);
        }
        Some(FaultKind::Partition { groups })
    }

    /// Returns the fault that covers every declared node and client, if the entry is `link: all`.
    pub(super) fn on_all_links(&self) -> Option<FaultKind> {
        (self.named.kind.category == FaultCategory::Link && self.names_all_links()).then(|| {
            let (all, link) =
                (all_endpoints(self.topology), changed(self.network.link, &self.link_change()));
            FaultKind::Link { from: all.clone(), to: all, link }
        })
    }

    fn names_all_links(&self) -> bool {
        let is_all = |arrow| section(arrow).is_some_and(|LinkEndpoints(text)| text == "all");
        matches!(&self.named.value, FaultOperand::Link(arrow) if is_all(arrow))
    }

    fn link_change(&self) -> LinkSpec {
        LinkSpec {
            latency: self.keys.latency.clone(),
            loss: self.keys.loss.clone(),
            duplicate: self.keys.duplicate.clone(),
            reorder: self.keys.reorder.clone(),
        }
    }

    /// Builds the faults for an entry that changes network link settings. One fault covers all of the selected links,
    /// and further faults handle the links that override the network's default settings.
    fn changed_links(&mut self) -> Vec<FaultKind> {
        let Self { topology, network, named, .. } = *self;
        let change = self.link_change();
        if sets_nothing(&change) {
            self.error("this fault does not change any setting of the link", link_setting());
        }
        let ends = if self.names_all_links() {
            if topology.has("all") {
                let what = "`all` means every link here, not the links of the node named `all`";
                self.diagnostics.warn(&named.span, what, "write a link as `A -> B`");
            }
            Some((all_endpoints(topology), all_endpoints(topology)))
        } else {
            self.link()
        };
        let Some((from, to)) = ends else { return Vec::new() };
        let link = changed(network.link, &change);
        let is_open = |end: &Endpoint| matches!(end, Endpoint::Machine(machine) if machine.0 >= topology.count);
        let differs = !(network.overrides.is_empty() && network.regions.latency.is_empty());
        if differs && change.latency.is_none() && from.iter().chain(&to).any(is_open) {
            let what = "this fault would also reset the link's latency to `network.latency`";
            let help = "set `latency` here, because the link is only chosen during the run";
            self.diagnostics.refuse_unless_drawn(&named.span, what, help);
        }
        // Add separate faults for regions and links that have their own settings, to preserve the settings that this
        // entry does not change. These faults must come after the fault that covers all links, because the last fault
        // on a link takes precedence.
        let of_region = |ends: &[Endpoint], wanted: u16| -> Vec<Endpoint> {
            ends.iter().copied().filter(|&end| region(network, end) == Some(wanted)).collect()
        };
        let distant = network.regions.latency.iter().map(|(&(here, there), &latency)| {
            let link = changed(LinkSettings { latency, ..network.link }, &change);
            (of_region(&from, here), of_region(&to, there), link)
        });
        let distant = distant
            .filter(|(from, to, becomes)| *becomes != link && !from.is_empty() && !to.is_empty())
            .map(|(from, to, link)| FaultKind::Link { from, to, link });
        let distant: Vec<FaultKind> = distant.collect();
        let within = |ends: &(Endpoint, Endpoint)| from.contains(&ends.0) && to.contains(&ends.1);
        let apart = network.overrides.iter().filter(|(ends, _)| within(ends));
        let apart = apart.map(|(&(from, to), &settings)| (from, to, changed(settings, &change)));
        let apart = apart
            .filter(|&(from, to, becomes)| becomes != changed(usual(network, from, to), &change))
            .map(|(from, to, link)| FaultKind::Link { from: vec![from], to: vec![to], link });
        let apart: Vec<FaultKind> = apart.collect();
        let whole = FaultKind::Link { from, to, link };
        std::iter::once(whole).chain(distant).chain(apart).collect()
    }

    fn crash(&mut self) -> Option<FaultKind> {
        let mid_step = given(&self.keys.mid_step).unwrap_or(false);
        Some(FaultKind::Crash { machines: self.machines()?, mid_step })
    }

    /// Builds one fault for each node. If the entry has a trigger or a role, it builds a single fault for all of them,
    /// because several faults would be triggered independently.
    fn per_node(&mut self, kind: impl Fn(Vec<MachineId>) -> FaultKind) -> Vec<FaultKind> {
        let Some(machines) = self.machines() else { return Vec::new() };
        if self.keys.when.is_some() || machines.iter().copied().any(trigger::is_placeholder) {
            return vec![kind(machines)];
        }
        machines.into_iter().map(|machine| kind(vec![machine])).collect()
    }

    fn connection_breaks(&mut self) -> Vec<FaultKind> {
        if self.vocabulary.messages != PACKET_KINDS {
            let what = format!(
                "`{}` needs TCP, but the nodes of `{}` exchange plain messages",
                self.named.kind.key, self.vocabulary.protocol
            );
            let help = "use `isolate` or `cut` to lose messages; a tokio service that does use TCP must declare \
                        `messages = Packet`";
            self.error(what, help);
        }
        let is_silent = given(&self.keys.silently).unwrap_or(false);
        let how = if is_silent { ConnectionBreak::Silent } else { ConnectionBreak::Reset };
        self.per_node(|machines| FaultKind::BreakConnections { machines, how })
    }

    /// Builds `upgrade` faults without their configs, which the caller adds.
    fn upgrades(&mut self) -> Vec<FaultKind> {
        let faults =
            self.per_node(|machines| FaultKind::Upgrade { machines, configs: BTreeMap::new() });
        self.needs(
            "config",
            &self.keys.config,
            "list the settings that the upgrade changes under `config`",
        );
        faults
    }

    fn jump(&mut self) -> Option<FaultKind> {
        let machines = self.machines();
        self.needs("by", &self.keys.by, set("by", "+2s").or(set("by", "-500ms")));
        let by = self.keys.by.as_ref()?;
        let by_nanos = by.value?.0;
        if by_nanos.unsigned_abs() > MAX_DURATION.as_nanos() {
            let sign = if by_nanos < 0 { "-" } else { "+" };
            let help = limit(format!("{sign}{MAX_DURATION_TEXT}"));
            self.diagnostics.error(&by.span, "this clock jump is too large", help);
        }
        Some(FaultKind::ClockJump { machines: machines?, by_nanos })
    }

    fn disks(&mut self, disk_fault: fn(&mut Self) -> Option<DiskFault>) -> Option<FaultKind> {
        let (machines, disk_fault) = (self.machines(), disk_fault(self));
        Some(FaultKind::Disk { machines: machines?, disk_fault: disk_fault? })
    }

    fn slow_disk(&mut self) -> Option<DiskFault> {
        self.needs("fsync", &self.keys.fsync, set("fsync", "50ms..200ms"));
        let at = self.keys.fsync.as_ref()?;
        let fsync = at.value.filter(|fsync| *fsync != DelayDistribution::NONE);
        if fsync.is_none() {
            self.diagnostics.error(&at.span, "`fsync` must be greater than 0", write("50ms"));
        }
        fsync.map(|fsync| DiskFault::Slow { fsync })
    }

    fn disk_corruption(&mut self) -> Option<DiskFault> {
        let help = set("place", "100%").because("100% is the newest record, and 0% is the oldest");
        self.needs("place", &self.keys.place, help);
        given(&self.keys.place).map(|place| DiskFault::Rots { place })
    }

    /// Resolves the nodes towards which a Byzantine node misbehaves.
    fn towards(&mut self) -> Option<NodeSet> {
        let keys = self.keys;
        let nodes = self.nodes(&keys.towards)?;
        if nodes.iter().any(|node| trigger::is_placeholder(MachineId(node.0))) {
            let what = "`towards` cannot contain a role or a placeholder";
            let help = write(self.topology.first());
            return self.diagnostics.reject(&span(&keys.towards)?, what, help);
        }
        Some(nodes.into_iter().collect())
    }

    /// Builds a `byzantine` fault, which specifies which nodes become Byzantine, how they misbehave, and whom they
    /// target.
    fn corruption(&mut self) -> Option<FaultKind> {
        let (machines, keys) = (self.machines(), self.keys);
        let how =
            byzantine::how(self.diagnostics, &self.vocabulary.forgeries, &self.named.span, keys);
        let towards = self.towards();
        let all = how?;
        if all.contains(&ByzantineBehaviour::Twins)
            && machines.iter().flatten().copied().any(trigger::is_placeholder)
        {
            let help = write(self.topology.first())
                .because("the machine of a twin is added before the run begins");
            self.error("`twins` cannot target a role or a placeholder", help);
        }
        let untargeted = all.iter().find(|how| !how.has_targets());
        if let Some((span, how)) = span(&keys.towards).zip(untargeted) {
            let what = format!("`{}` does not support `towards`", how.name());
            self.diagnostics.error(
                &span,
                what,
                remove("towards").because("this behaviour affects all nodes in the same way"),
            );
        }
        Some(FaultKind::Byzantine {
            machines: machines?,
            attack: ByzantineAttack { how: all[0], towards },
        })
    }
}

/// Returns the network endpoints of all nodes, and of all clients that have their own endpoint.
fn all_endpoints(topology: &Topology) -> Vec<Endpoint> {
    let nodes = (0..topology.count).map(|node| Endpoint::Machine(MachineId(node)));
    let clients = (0..topology.workload).map(|client| Endpoint::Client(ClientId(client)));
    nodes.chain(clients).collect()
}
