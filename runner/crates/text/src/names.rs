//! The names of the nodes and clients of a run.

use std::fmt;
use std::ops::Range;

use sim_core::internal::id::TextWithNodeIds;
use sim_core::internal::plan::{Endpoint, Plan};
use sim_core::internal::trigger;
use sim_core::protocol::MessageKindId;
use sim_core::{ClientId, MachineId, NodeId};

/// Looks up the name of a message type in the protocol's list of messages.
pub fn message(messages: &[&'static str], kind: MessageKindId) -> &'static str {
    messages.get(usize::from(kind.0)).copied().unwrap_or("message")
}

/// The name of a timer, without its arguments.
pub fn timer(timer: &dyn fmt::Debug) -> String {
    let mut name = format!("{timer:?}");
    let end = name.find(['(', '{', ' ']).unwrap_or(name.len());
    name.truncate(end);
    name
}

/// Placeholder machine IDs, each with the word that a scenario uses for it. A triggered fault uses these to refer to
/// nodes that are not known until its trigger fires.
const PLACEHOLDERS: [(MachineId, &str); 4] = [
    (trigger::IT, "it"),
    (trigger::RECEIVER, "receiver"),
    (trigger::another(0), "another"),
    (trigger::REST, "rest"),
];

/// The display names of a cluster's nodes, as used in traces, errors and results.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NodeNames {
    nodes: Vec<String>,
    /// The indices of `nodes`, sorted by name. The faults of a large cluster can list names by the hundred thousand.
    by_name: Vec<usize>,
    /// The nodes whose ID, such as `n1`, also appears as a data value in the scenario's requests. These IDs are not
    /// replaced with names in plain text.
    in_data: Vec<NodeId>,
}

impl NodeNames {
    /// Creates default names for `nodes` nodes: A, B, …, Z, then n26 and so on.
    #[must_use]
    pub fn letters(nodes: u32) -> Self {
        Self::new(Vec::new()).continued(nodes)
    }

    /// Creates a list from the names given in a scenario.
    #[must_use]
    pub fn new(nodes: Vec<String>) -> Self {
        Self { by_name: sorted_indices(&nodes), nodes, in_data: Vec::new() }
    }

    /// Appends default names until at least `nodes` nodes have a name. This is needed when a randomly chosen cluster
    /// size exceeds the number of nodes that the scenario names.
    #[must_use]
    pub fn continued(mut self, nodes: u32) -> Self {
        for index in u32::try_from(self.nodes.len()).unwrap_or(u32::MAX)..nodes {
            let letter = char::from_u32(u32::from('A') + index).filter(char::is_ascii_uppercase);
            let letter = letter.map(String::from).filter(|letter| !self.nodes.contains(letter));
            self.nodes.push(letter.unwrap_or_else(|| numbered(index)));
        }
        if self.by_name.len() < self.nodes.len() {
            self.by_name = sorted_indices(&self.nodes);
        }
        self
    }

    /// The number of nodes that have a name.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.nodes.len()
    }

    /// Whether no node has a name.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    /// The name of a node.
    #[must_use]
    pub fn node(&self, node: NodeId) -> String {
        self.nodes.get(node.index()).cloned().unwrap_or_else(|| numbered(node.0))
    }

    /// Returns the name of a process, which is normally the name of its node. If a Byzantine node runs as two
    /// processes, the second process has `'` appended, as in `A'`.
    #[must_use]
    pub fn machine(&self, machine: MachineId, plan: &Plan) -> String {
        if let Some((_, name)) =
            PLACEHOLDERS.iter().find(|(placeholder, _)| *placeholder == machine)
        {
            return (*name).into();
        }
        let node = self.node(plan.identity(machine));
        if machine.0 < plan.nodes { node } else { format!("{node}'") }
    }

    /// The name of a client.
    #[must_use]
    pub fn client(&self, client: ClientId) -> String {
        client.to_string()
    }

    /// The name of a network endpoint, which is either a node or a client.
    #[must_use]
    pub fn endpoint(&self, end: Endpoint, plan: &Plan) -> String {
        match end {
            Endpoint::Machine(machine) => self.machine(machine, plan),
            Endpoint::Client(client) => self.client(client),
        }
    }

    /// Returns the ID of the node with the given name, if there is one.
    #[must_use]
    pub fn find(&self, name: &str) -> Option<NodeId> {
        // In a cluster whose names continue with `n26` after `Z`, the lettered nodes can be given by number too.
        let by_number = || {
            self.nodes.get(25..=26).filter(|names| names[0] == "Z" && names[1] == "n26")?;
            (0..26).find(|number| format!("n{number}") == name)
        };
        let first = self.by_name.partition_point(|index| *self.nodes[*index] < *name);
        let position = self.by_name.get(first).copied().filter(|index| self.nodes[*index] == name);
        let position = position.or_else(by_number)?;
        u32::try_from(position).ok().map(NodeId)
    }

    /// Formats `arguments`, printing each [`NodeId`] as the name that the scenario gives that node. Text that merely
    /// looks like a node ID is left unchanged.
    #[must_use]
    pub fn format(&self, arguments: fmt::Arguments<'_>) -> String {
        self.resolve(TextWithNodeIds::new(arguments))
    }

    /// Like [`format`](Self::format), but for values that have already been formatted.
    #[must_use]
    pub fn resolve(&self, text: TextWithNodeIds) -> String {
        text.with_names(|node| self.node(node))
    }

    /// Marks every word in `text` that looks like a node ID as a data value, so that [`rename`](Self::rename) leaves it
    /// unchanged.
    #[must_use]
    pub fn with_data(mut self, text: &str) -> Self {
        self.in_data.extend(node_ids(text).map(|(_, node)| node));
        self.in_data.sort_unstable();
        self.in_data.dedup();
        self
    }

    /// Replaces node IDs such as `n0` with the scenario's names, such as `A`, in a string that the protocol produced
    /// (for example, a violation message).
    ///
    /// In a plain string, a node ID cannot be distinguished from data that looks the same. A word is therefore left
    /// unchanged if it is in double quotes or appears in the scenario's requests. Prefer [`format`](Self::format) if
    /// you have the original values.
    ///
    /// Call this only once per string. A scenario may name its nodes `n1`, `n2` and so on, and a second call would
    /// replace those names again.
    #[must_use]
    pub fn rename(&self, text: &str) -> String {
        let mut renamed = String::with_capacity(text.len());
        let (mut copied, mut scanned, mut is_quoted) = (0, 0, false);
        for (at, node) in node_ids(text) {
            for letter in text[scanned..at.start].chars() {
                is_quoted = letter != '\n' && is_quoted != (letter == '"');
            }
            scanned = at.start;
            let is_data = is_quoted || self.in_data.contains(&node);
            if let Some(name) = self.nodes.get(node.index()).filter(|_| !is_data) {
                renamed.push_str(&text[copied..at.start]);
                renamed.push_str(name);
                copied = at.end;
            }
        }
        renamed.push_str(&text[copied..]);
        renamed
    }

    /// Iterates over the node names, in order of node ID.
    pub fn iter(&self) -> impl Iterator<Item = &str> + Clone {
        self.nodes.iter().map(String::as_str)
    }
}

/// Sorts the indices of `names` by name. Equal names keep their order.
fn sorted_indices(names: &[String]) -> Vec<usize> {
    let mut indices: Vec<usize> = (0..names.len()).collect();
    indices.sort_by_key(|index| &names[*index]);
    indices
}

/// Finds the words in `text` that look like node IDs, with their byte ranges.
fn node_ids(text: &str) -> impl Iterator<Item = (Range<usize>, NodeId)> {
    let is_word = |letter: char| letter.is_alphanumeric() || letter == '_';
    text.match_indices('n').filter_map(move |(at, _)| {
        let end = at + 1 + text[at + 1..].bytes().take_while(u8::is_ascii_digit).count();
        let number: u32 = text[at + 1..end].parse().ok()?;
        let is_whole = !text[..at].ends_with(is_word) && !text[end..].starts_with(is_word);
        (is_whole && text[at..end] == numbered(number)).then_some((at..end, NodeId(number)))
    })
}

fn numbered(index: u32) -> String {
    format!("n{index}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim_core::Time;

    #[test]
    fn letters_then_numbers() {
        let names = NodeNames::letters(28);
        assert_eq!(names.node(NodeId(0)), "A");
        assert_eq!(names.node(NodeId(25)), "Z");
        assert_eq!(names.node(NodeId(26)), "n26");
        assert_eq!(names.node(NodeId(99)), "n99", "nodes without a name are numbered");
        assert_eq!(names.find("C"), Some(NodeId(2)));
    }

    #[test]
    fn every_name_is_found_and_a_repeated_one_is_its_first_node() {
        let names = NodeNames::new(["z", "m", "z"].map(String::from).into()).continued(500);
        for node in (0..500).filter(|node| *node != 2).map(NodeId) {
            assert_eq!(names.find(&names.node(node)), Some(node));
        }
        assert_eq!(["", "n500", "zz"].map(|name| names.find(name)), [None; 3]);
    }

    #[test]
    fn default_names_avoid_duplicates() {
        let names = NodeNames::new(vec!["D".into(), "pool1".into()]).continued(5);
        assert_eq!(names.iter().collect::<Vec<_>>(), ["D", "pool1", "C", "n3", "E"]);
    }

    #[test]
    fn node_ids_are_replaced_with_scenario_names() {
        let names = NodeNames::letters(3);
        assert_eq!(names.rename("n0 and n2 both lead; {n1}"), "A and C both lead; {B}");
        assert_eq!(names.rename("n7, n01, in0, n0x and others"), "n7, n01, in0, n0x and others");
        let numbered = NodeNames::new(vec!["n1".into(), "n0".into()]);
        assert_eq!(numbered.rename("n0 leads, not n1"), "n1 leads, not n0");
    }

    #[test]
    fn data_that_looks_like_a_node_is_left_alone() {
        let names = NodeNames::letters(3);
        assert_eq!(names.format(format_args!("{} types n1", NodeId(1))), "B types n1");
        assert_eq!(names.rename("n0 read \"n1\" from n2"), "A read \"n1\" from C");
        assert_eq!(names.with_data("type n1 at 0").rename("n0 shows n1"), "A shows n1");
    }

    #[test]
    fn a_twin_has_a_prime() {
        let plan = Plan { twins: vec![NodeId(1)], ..Plan::calm(3, Time::ZERO) };
        assert_eq!(NodeNames::letters(3).machine(MachineId(3), &plan), "B'");
        assert_eq!(NodeNames::letters(3).client(ClientId(0)), "c1");
    }
}
