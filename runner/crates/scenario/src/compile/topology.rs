//! Defines a scenario's nodes, groups and clients, and resolves references to them.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use sim_core::internal::plan::{ClockDeviation, Endpoint};
use sim_core::internal::trigger;
use sim_core::{ClientId, MachineId, NodeId};

use super::diagnostics::{Diagnostics, SpannedStr, given, section, span};
use crate::error::suggestion::{
    SuggestedFix, choose, cut, did_you_mean, limit, set, set_at, write,
};
use crate::model::vocabulary::ProtocolVocabulary;
use crate::read::de::Spanned;
use crate::read::schema::{
    CommaSeparatedNames, NodeList, NodeSettings, NodeSpec, NodesSpec, ScenarioDocument,
};
use sim_text::names::NodeNames;
use sim_text::suggest;

/// The nodes, groups and clients of a scenario.
#[derive(Clone)]
pub(super) struct Topology {
    pub(super) names: NodeNames,
    /// The number of nodes declared under `nodes`.
    pub(super) count: u32,
    /// The possible sizes of the cluster. These are the values of `swarm.node_count` if it is set, and otherwise just
    /// the number of declared nodes.
    pub(super) sizes: Vec<u32>,
    /// The smallest cluster size that any run can have.
    fewest: u32,
    groups: BTreeMap<String, Vec<NodeId>>,
    /// The total number of clients: the workload's clients, plus one extra client for each node that the script sends
    /// requests through.
    clients: u32,
    /// The number of clients that the scenario's `clients` section defines.
    pub(super) workload: u32,
    pub(super) late: Vec<NodeId>,
    /// The nodes that are exempt from random faults.
    pub(super) spared: Vec<MachineId>,
    /// The region of each node that has one.
    pub(super) regions: Vec<(NodeId, String, Range<usize>)>,
    pub(super) clocks: BTreeMap<MachineId, ClockDeviation>,
    /// The placeholders, such as `it` and `rest`, that may replace node names in the fault being compiled.
    placeholders: Option<PlaceholderContext>,
    /// The roles that the protocol defines.
    pub(super) roles: &'static [&'static str],
}

/// The state needed to resolve placeholders, such as `it` and `another`, in a triggered fault.
#[derive(Clone)]
struct PlaceholderContext {
    has_receiver: bool,
    /// How many times the placeholder `another` has been used. Each use refers to a different node.
    others: Cell<u32>,
    /// The role that the fault targets, if any, such as `leader`. The role's name acts as a placeholder for whichever
    /// node has that role.
    role: Option<&'static str>,
}

impl Topology {
    pub(super) fn new(
        diagnostics: &mut Diagnostics<'_>,
        words: &ProtocolVocabulary,
        document: &ScenarioDocument,
    ) -> Self {
        let mut topology = Self {
            names: NodeNames::new(Vec::new()),
            count: 0,
            sizes: Vec::new(),
            fewest: 0,
            groups: BTreeMap::new(),
            clients: 0,
            workload: workload(document),
            late: Vec::new(),
            spared: Vec::new(),
            regions: Vec::new(),
            clocks: BTreeMap::new(),
            placeholders: None,
            roles: words.roles,
        };
        topology.add_nodes(diagnostics, document);
        let drawn = random_cluster_sizes(diagnostics, document);
        topology.fewest = drawn.iter().copied().min().unwrap_or(topology.count).min(topology.count);
        let most = drawn.iter().copied().max().unwrap_or(0).max(topology.count);
        topology.names = topology.names.continued(most);
        topology.sizes = if drawn.is_empty() { vec![topology.count] } else { drawn };
        topology.clients = clients(document, &topology.names);
        topology.add_groups(diagnostics, document);
        topology
    }

    fn add_nodes(&mut self, diagnostics: &mut Diagnostics<'_>, document: &ScenarioDocument) {
        let Some(nodes) = &document.nodes else {
            let help = set_at(["nodes"], "[A, B, C]").or(set_at(["nodes"], "3"));
            return diagnostics.missing("missing required key `nodes`", help);
        };
        match &nodes.value {
            None => {}
            Some(NodesSpec::Count(0)) => {
                diagnostics.error(
                    &nodes.span,
                    "a cluster must contain at least one node",
                    write("3"),
                );
            }
            Some(NodesSpec::Count(count)) if *count > MAX_NODES => {
                diagnostics.error(&nodes.span, format!("too many nodes: {count}"), most_nodes());
            }
            Some(NodesSpec::Count(count)) => {
                self.count = *count;
                self.names = NodeNames::letters(*count);
            }
            Some(NodesSpec::List(list)) if list.is_empty() => {
                diagnostics.error(
                    &nodes.span,
                    "a cluster must contain at least one node",
                    write("[A, B, C]"),
                );
            }
            Some(NodesSpec::List(list)) => self.add_named(diagnostics, list),
        }
    }

    fn add_named(&mut self, diagnostics: &mut Diagnostics<'_>, list: &[Spanned<NodeSpec>]) {
        let mut names: Vec<String> = Vec::new();
        for (node, index) in list.iter().zip(0..) {
            // An invalid node gets an empty name, so that later nodes keep their indices.
            let name = self.add_node(diagnostics, NodeId(index), node, &names);
            names.push(name.unwrap_or_default().to_owned());
        }
        self.count = u32::try_from(names.len()).unwrap_or(u32::MAX);
        self.names = NodeNames::new(names);
    }

    /// Records a node's settings and returns its name. Returns `None` if the name is missing or is already used by
    /// another node.
    fn add_node<'n>(
        &mut self,
        diagnostics: &mut Diagnostics<'_>,
        id: NodeId,
        node: &'n Spanned<NodeSpec>,
        before: &[String],
    ) -> Option<&'n str> {
        let (name, span) = match node.value.as_ref()? {
            NodeSpec::Name(name) => (name, &node.span),
            NodeSpec::Full(full) => {
                self.add_details(diagnostics, id, full);
                let Some(name) = &full.name else {
                    let help = set("name", unused(before));
                    return diagnostics.reject(
                        &node.span,
                        "this node is missing the required key `name`",
                        help,
                    );
                };
                (name.value.as_ref()?, &name.span)
            }
        };
        if name.is_empty() {
            return None;
        }
        check_name(diagnostics, name, span);
        if before.contains(name) {
            let help = write(unused(before)).because("node names must be unique");
            return diagnostics.reject(span, format!("duplicate node name `{name}`"), help);
        }
        Some(name)
    }

    fn add_details(
        &mut self,
        diagnostics: &mut Diagnostics<'_>,
        node: NodeId,
        full: &NodeSettings,
    ) {
        if let Some(Spanned { span, value: Some(text) }) = &full.start {
            if text == "later" {
                self.late.push(node);
            } else {
                let what = format!("`{text}` is not a valid value for `start`");
                let help = write("later").because("the node then waits for a `start` fault");
                diagnostics.error(span, what, help);
            }
        }
        if let Some(Spanned { span, value: Some(region) }) = &full.region {
            self.regions.push((node, region.clone(), span.clone()));
        }
        if given(&full.no_random_faults) == Some(true) {
            self.spared.push(MachineId(node.0));
        }
        if let Some(clock) = section(&full.clock) {
            let error = ClockDeviation {
                offset_nanos: given(&clock.skew).map_or(0, |skew| skew.0),
                drift_ppm: given(&clock.drift).map_or(0, |drift| drift.0),
            };
            self.clocks.insert(MachineId(node.0), error);
        }
    }

    fn add_groups(&mut self, diagnostics: &mut Diagnostics<'_>, document: &ScenarioDocument) {
        for (name, members) in section(&document.groups).map_or(&[][..], |entries| &entries.0) {
            let Some(text) = name.value.as_deref() else { continue };
            check_name(diagnostics, text, &name.span);
            if self.names.iter().any(|node| node == text) {
                let what = format!("`{text}` is already the name of a node");
                let help = write(format!("group_{text}"))
                    .because("a group cannot have the same name as a node");
                diagnostics.error(&name.span, what, help);
            }
            let nodes = members.value.as_ref().map(|list| self.nodes(diagnostics, list));
            self.groups.insert(text.to_owned(), nodes.unwrap_or_default());
        }
    }

    /// Returns a copy that also resolves the placeholders of a triggered fault: `it` (the triggering node), `receiver`
    /// (the receiver of the message), `another` (one other node) and `rest` (all other nodes).
    pub(super) fn with_placeholders(&self, has_receiver: bool) -> Self {
        let placeholders = PlaceholderContext { has_receiver, others: Cell::new(0), role: None };
        Self { placeholders: Some(placeholders), ..self.clone() }
    }

    /// Checks whether a fault's target mentions a role, as in `leader | rest`. If so, returns a copy of the topology
    /// that can resolve the role's name, together with that name.
    pub(super) fn with_role(&self, named: &str) -> Option<(Self, &'static str)> {
        let role = words(named).find_map(|word| {
            self.roles.iter().copied().find(|role| *role == word && !self.has(word))
        })?;
        let placeholders =
            PlaceholderContext { has_receiver: false, others: Cell::new(0), role: Some(role) };
        Some((Self { placeholders: Some(placeholders), ..self.clone() }, role))
    }

    /// If a network fault at a fixed time mentions `rest`, returns a copy of the topology in which that is the group of
    /// the nodes that the fault does not mention.
    pub(super) fn with_rest(&self, named: &str) -> Option<Self> {
        let [size] = self.sizes[..] else { return None };
        words(named).find(|word| *word == "rest" && !self.has(word))?;
        let members = |word| self.groups.get(word).into_iter().flatten().copied();
        let mentioned: BTreeSet<NodeId> =
            words(named).flat_map(|word| members(word).chain(self.names.find(word))).collect();
        let rest: Vec<NodeId> =
            (0..size).map(NodeId).filter(|it| !mentioned.contains(it)).collect();
        let mut topology = Some(self.clone()).filter(|_| !rest.is_empty())?;
        topology.groups.insert("rest".into(), rest);
        Some(topology)
    }

    /// Whether a node or group has this name.
    pub(super) fn has(&self, name: &str) -> bool {
        self.names.find(name).is_some() || self.groups.contains_key(name)
    }

    /// Resolves a placeholder such as `it`. Returns `None` if a real node has that name, because node names take
    /// precedence.
    fn placeholder(&self, word: &str) -> Option<MachineId> {
        let placeholders =
            self.placeholders.as_ref().filter(|_| self.names.find(word).is_none())?;
        match word {
            "it" => Some(trigger::IT),
            word if placeholders.role == Some(word) => Some(trigger::IT),
            "receiver" if placeholders.has_receiver => Some(trigger::RECEIVER),
            "rest" => Some(trigger::REST),
            "another" => {
                let number = placeholders.others.get();
                placeholders.others.set((number + 1).min(trigger::MOST_OTHERS - 1));
                Some(trigger::another(number))
            }
            _ => None,
        }
    }

    /// Resolves a list of nodes and reports duplicates.
    pub(super) fn nodes(&self, diagnostics: &mut Diagnostics<'_>, list: &NodeList) -> Vec<NodeId> {
        only_nodes(self.list(diagnostics, list, |_| Some(self.known())))
    }

    /// Like [`nodes`](Self::nodes), for a fault that cannot affect a client. The error names the fault that can.
    pub(super) fn faulty_nodes(
        &self,
        diagnostics: &mut Diagnostics<'_>,
        list: &NodeList,
    ) -> Vec<NodeId> {
        only_nodes(self.list(diagnostics, list, |client| {
            let nodes = self.known();
            let help =
                format!("to cut off a client, write `isolate: {client}`. Otherwise, {nodes}");
            Some(nodes.in_words(help))
        }))
    }

    /// Like [`nodes`](Self::nodes), but the list may also contain clients.
    pub(super) fn nodes_and_clients(
        &self,
        diagnostics: &mut Diagnostics<'_>,
        list: &NodeList,
    ) -> Vec<Endpoint> {
        self.list(diagnostics, list, |_| None)
    }

    /// Resolves a list. `reject_client` returns the suggested fix for a client's name, or `None` if clients are allowed.
    fn list(
        &self,
        diagnostics: &mut Diagnostics<'_>,
        list: &NodeList,
        reject_client: impl Fn(&str) -> Option<SuggestedFix>,
    ) -> Vec<Endpoint> {
        let (mut all, mut listed) = (Vec::new(), BTreeSet::new());
        for item in &list.0 {
            let Some(CommaSeparatedNames(text)) = &item.value else { continue };
            for word in diagnostics.word(&item.span, text).split(",") {
                for end in self.ends(diagnostics, &word).unwrap_or_default() {
                    if matches!(end, Endpoint::Client(_))
                        && let Some(help) = reject_client(word.text)
                    {
                        let what = format!("`{}` is a client, not a node", word.text);
                        diagnostics.error(&word.span, what, help);
                    } else if !listed.insert(end) {
                        let what = format!("`{}` is listed twice", self.name(end));
                        diagnostics.error(&word.span, what, cut());
                    } else {
                        all.push(end);
                    }
                }
            }
        }
        all
    }

    /// Resolves a name that must refer to exactly one node.
    pub(super) fn node(
        &self,
        diagnostics: &mut Diagnostics<'_>,
        word: &SpannedStr<'_>,
    ) -> Option<NodeId> {
        let ends = if word.text.contains(',') { Vec::new() } else { self.ends(diagnostics, word)? };
        match ends[..] {
            [Endpoint::Machine(machine)] => Some(NodeId(machine.0)),
            _ => {
                let what = format!("expected a single node, found `{}`", word.text);
                diagnostics.reject(&word.span, what, self.known())
            }
        }
    }

    /// Resolves the name of a workload client.
    pub(super) fn client(
        &self,
        diagnostics: &mut Diagnostics<'_>,
        word: &SpannedStr<'_>,
    ) -> Option<ClientId> {
        let number = client_number(word.text).filter(|number| (1..=self.workload).contains(number));
        if number.is_none() {
            let help = match self.workload {
                0 => set_at(["clients"], "{ count: 1, timeout: 1s }"),
                count => one_client(count),
            };
            diagnostics.error(&word.span, format!("unknown client `{}`", word.text), help);
        }
        number.map(|number| ClientId(number - 1))
    }

    /// Looks up a node by name. If the cluster size varies between runs, only nodes that exist in every run are found.
    pub(super) fn find(&self, name: &str) -> Option<NodeId> {
        self.names.find(name).filter(|node| node.0 < self.fewest)
    }

    /// Resolves a comma-separated list of nodes and clients, and reports duplicates.
    pub(super) fn endpoints(
        &self,
        diagnostics: &mut Diagnostics<'_>,
        list: &SpannedStr<'_>,
    ) -> Vec<Endpoint> {
        let (mut all, mut listed) = (Vec::new(), BTreeSet::new());
        for word in list.split(",") {
            for end in self.ends(diagnostics, &word).unwrap_or_default() {
                if !listed.insert(end) {
                    let what = format!("`{}` is listed twice", self.name(end));
                    diagnostics.error(&word.span, what, cut());
                } else {
                    all.push(end);
                }
            }
        }
        all
    }

    /// Resolves both ends of a link such as `A,B -> C`. With `allows_group`, they may share nodes, so that `A,B -> A,B`
    /// stands for the links within that group.
    pub(super) fn arrow(
        &self,
        diagnostics: &mut Diagnostics<'_>,
        word: &SpannedStr<'_>,
        allows_group: bool,
    ) -> Option<(Vec<Endpoint>, Vec<Endpoint>)> {
        let sides = word.split("->");
        let [from, to] = &sides[..] else {
            let what = format!("`{}` is not a valid link", word.text);
            let ends: Vec<&str> =
                word.text.split(['|', ',', ' ']).filter(|end| !end.is_empty()).collect();
            let help = match ends[..] {
                [from, to] => write(format!("{from} -> {to}")),
                _ => "write a link as `A -> B`, or in quotes `\"A,B -> C\"`".into(),
            };
            return diagnostics.reject(&word.span, what, help);
        };
        if from.text.ends_with('<') {
            let what = "a link can have only one direction";
            let help = write(word.text.replace("<->", "->"));
            return diagnostics.reject(
                &word.span,
                what,
                help.because("use a separate entry for the reverse direction"),
            );
        }
        let (from, to) = (self.endpoints(diagnostics, from), self.endpoints(diagnostics, to));
        let is_group = allows_group && from.iter().any(|one| to.iter().any(|other| one != other));
        let receivers = BTreeSet::from_iter(&to);
        if let Some(both) = from.iter().find(|end| receivers.contains(end) && !is_group) {
            let what = format!("`{}` appears at both ends of the link", self.name(*both));
            return diagnostics.reject(&word.span, what, "a link must connect two different nodes");
        }
        (!from.is_empty() && !to.is_empty()).then_some((from, to))
    }

    fn ends(
        &self,
        diagnostics: &mut Diagnostics<'_>,
        word: &SpannedStr<'_>,
    ) -> Option<Vec<Endpoint>> {
        if word.text.is_empty() {
            return diagnostics.reject(&word.span, "expected a node name here", self.known());
        }
        if let Some(machine) = self.placeholder(word.text) {
            return Some(vec![Endpoint::Machine(machine)]);
        }
        if let Some(first) = self.placeholders.as_ref().and_then(|known| known.role)
            && self.roles.contains(&word.text)
            && !self.has(word.text)
        {
            let what = format!(
                "a fault can target only one role, and this fault already targets `{first}`"
            );
            let help = write("rest").or(format!("add a separate fault for the {}", word.text));
            return diagnostics.reject(&word.span, what, help);
        }
        if let Some(group) = self.groups.get(word.text) {
            let exists = group.iter().all(|&node| self.check_exists(diagnostics, word, node));
            let machines = group.iter().map(|node| Endpoint::Machine(MachineId(node.0)));
            return exists.then(|| machines.collect());
        }
        if let Some(node) = self.names.find(word.text) {
            let exists = self.check_exists(diagnostics, word, node);
            return exists.then(|| vec![Endpoint::Machine(MachineId(node.0))]);
        }
        if let Some(number) = client_number(word.text) {
            if (1..=self.clients).contains(&number) {
                return Some(vec![Endpoint::Client(ClientId(number - 1))]);
            }
            let what = format!("unknown client `{}`", word.text);
            let help = match self.clients {
                0 => set_at(["clients"], "{ count: 1, rate: 10/s }"),
                count => one_client(count),
            };
            return diagnostics.reject(&word.span, what, help);
        }
        // Do not report an unknown node if the scenario has no nodes at all, because that has already been reported as
        // an error.
        if self.count > 0 {
            let what = format!("unknown node `{}`", word.text);
            diagnostics.error(&word.span, what, self.suggest_name(word.text));
        }
        None
    }

    /// Reports an error if the cluster size varies between runs, and the smallest cluster does not include this node.
    fn check_exists(
        &self,
        diagnostics: &mut Diagnostics<'_>,
        word: &SpannedStr<'_>,
        node: NodeId,
    ) -> bool {
        let exists = node.0 < self.fewest;
        if !exists {
            let name = self.names.node(node);
            let what = format!("some runs have no node `{name}`, because the cluster size varies");
            let fewest =
                format!("`node_count` can produce clusters with as few as {} nodes", self.fewest);
            let help = write(self.first()).because(fewest);
            diagnostics.error(&word.span, what, help);
        }
        exists
    }

    /// The name of a node or client.
    pub(super) fn name(&self, end: Endpoint) -> String {
        match end {
            Endpoint::Machine(trigger::IT) => "it".into(),
            Endpoint::Machine(trigger::RECEIVER) => "receiver".into(),
            Endpoint::Machine(trigger::REST) => "rest".into(),
            Endpoint::Machine(machine) => self.names.node(NodeId(machine.0)),
            Endpoint::Client(client) => self.names.client(client),
        }
    }

    /// The names of the nodes, skipping invalid entries, whose names are empty.
    fn named(&self) -> impl Iterator<Item = &str> + Clone {
        self.names.iter().filter(|name| !name.is_empty())
    }

    /// The name of the first node, for use in suggested fixes.
    pub(super) fn first(&self) -> &str {
        self.named().next().unwrap_or("A")
    }

    /// A comma-separated list of all nodes except those in `named`.
    pub(super) fn others(&self, named: &[SpannedStr<'_>]) -> String {
        let is_named = |name: &&str| named.iter().any(|word| word.text == *name);
        let others: Vec<&str> =
            self.named().take(self.count as usize).filter(|name| !is_named(name)).collect();
        if others.is_empty() { self.first().into() } else { others.join(",") }
    }

    fn known(&self) -> SuggestedFix {
        choose(self.named(), format!("the nodes are {}", suggest::list(self.named(), "and")))
    }

    fn suggest_name(&self, word: &str) -> SuggestedFix {
        let words = ["it", "another", "rest", "receiver"];
        if self.roles.contains(&word) && self.placeholders.is_some() {
            let help = format!(
                "`{word}` is a role, which a fault with `when` cannot target. Use `it` (the \
                 node that triggers the fault), `receiver` (the node that receives the \
                 message), `another` (one other node) or `rest` (all other nodes)"
            );
            return choose(words, help);
        }
        if self.roles.contains(&word) {
            let help = format!(
                "`{word}` is a role, but a node name is required here. A role can only be \
                 the target of a fault"
            );
            return choose(self.named(), help);
        }
        if words.contains(&word) {
            return match self.placeholders {
                None if word == "rest" => choose(
                    self.named(),
                    "specify a node: with `at`, `rest` needs a partition or link that leaves out a \
                     node, in a cluster of a fixed size"
                        .into(),
                ),
                None => {
                    let help = format!(
                        "specify a node, or use `when` instead of `at`: `{word}` can only be \
                         used in a fault with `when`"
                    );
                    choose(self.named(), help)
                }
                Some(_) => choose(
                    words,
                    "`receiver` can only be used if the trigger is a message: `when: { \
                     message: … }`"
                        .into(),
                ),
            };
        }
        let groups = self.groups.keys().map(String::as_str);
        match suggest::closest(word, groups) {
            Some(group) => write(group).in_words(format!("did you mean the group `{group}`?")),
            None => did_you_mean(word, self.named(), "The nodes are"),
        }
    }
}

/// Splits the targets of a fault into words. The dash of an arrow is not part of a name.
fn words(named: &str) -> impl Iterator<Item = &str> {
    let is_separator = |letter: char| !letter.is_alphanumeric() && !"_-".contains(letter);
    named.split("->").flat_map(move |side| side.split(is_separator))
}

/// Compiles `swarm.node_count`, a list of cluster sizes. Each run picks one of these sizes at random.
fn random_cluster_sizes(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
) -> Vec<u32> {
    let Some(swarm) = section(&document.swarm) else { return Vec::new() };
    let counts = section(&swarm.node_count).map_or(&[][..], |counts| &counts.0);
    let mut drawn = Vec::new();
    for count in counts {
        match count.value {
            Some(0) => diagnostics.error(
                &count.span,
                "a cluster must contain at least one node",
                write("3"),
            ),
            Some(many) if many > MAX_NODES => {
                diagnostics.error(&count.span, format!("too many nodes: {many}"), most_nodes());
            }
            Some(number) => drawn.push(number),
            None => {}
        }
    }
    if counts.is_empty()
        && let Some(span) = span(&swarm.node_count)
    {
        diagnostics.error(&span, "`node_count` must not be empty", write("[3, 5, 7]"));
    }
    drawn
}

fn workload(document: &ScenarioDocument) -> u32 {
    let count = section(&document.clients).and_then(|clients| given(&clients.count)).unwrap_or(0);
    // Cap the count to avoid a huge allocation. An excessive count is reported as an error when the `clients` section
    // is compiled.
    count.min(MAX_CLIENTS)
}

fn clients(document: &ScenarioDocument, names: &NodeNames) -> u32 {
    let lines = section(&document.script).map_or(&[][..], |lines| lines);
    let through: BTreeSet<&String> =
        lines.iter().filter_map(|line| section(&line.value.as_ref()?.through)).collect();
    // A node of a large cluster has two names, but only one client.
    let through: BTreeSet<_> =
        through.into_iter().map(|name| names.find(name).ok_or(name)).collect();
    workload(document).saturating_add(u32::try_from(through.len()).unwrap_or(u32::MAX))
}

fn check_name(diagnostics: &mut Diagnostics<'_>, name: &str, span: &Range<usize>) {
    let letter = |c: char| c.is_alphanumeric() || c == '_' || c == '-';
    if name.is_empty() || !name.chars().all(letter) || name.starts_with('-') {
        let parts: Vec<&str> = name.split(|c| !letter(c)).filter(|part| !part.is_empty()).collect();
        let near = parts.join("_");
        let near = near.trim_start_matches('-');
        let near = if near.is_empty() { "A" } else { near };
        let help =
            write(near).because("a name may contain only letters, digits, underscores and hyphens");
        diagnostics.error(span, format!("`{name}` is not a valid name"), help);
    } else if client_number(name).is_some() {
        let help = write(format!("node{}", &name[1..]));
        diagnostics.error(span, format!("the name `{name}` is reserved for a client"), help);
    } else if name.chars().count() > LONGEST_NAME {
        let help = write(name.chars().take(LONGEST_NAME).collect::<String>());
        let help = help.because("names must fit in the columns of a trace");
        diagnostics.error(span, "this name is too long", help);
    }
}

/// Returns a node name that is not taken yet.
fn unused(names: &[String]) -> String {
    let letter = ('A'..='Z').map(String::from).find(|letter| !names.contains(letter));
    letter.unwrap_or_else(|| format!("node{}", names.len()))
}

fn one_client(count: u32) -> SuggestedFix {
    let known = if count == 1 {
        "the only client is c1".into()
    } else {
        format!("the clients are c1 to c{count}")
    };
    choose(["c1"], known)
}

fn most_nodes() -> SuggestedFix {
    limit("100_000")
}

fn client_number(word: &str) -> Option<u32> {
    let digits = word.strip_prefix('c')?;
    let number = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    number.then(|| digits.parse().unwrap_or(u32::MAX))
}

pub(crate) const MAX_NODES: u32 = 100_000;
pub(super) const MAX_CLIENTS: u32 = 10_000;
const LONGEST_NAME: usize = 20;

fn only_nodes(endpoints: Vec<Endpoint>) -> Vec<NodeId> {
    let node = |end| match end {
        Endpoint::Machine(machine) => Some(NodeId(machine.0)),
        Endpoint::Client(_) => None,
    };
    endpoints.into_iter().filter_map(node).collect()
}
