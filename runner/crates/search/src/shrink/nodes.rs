//! Shrinks a scenario by removing nodes, along with everything that refers to them.

use std::collections::BTreeMap;

use sim_core::Duration;
use sim_core::internal::plan::Endpoint;
use sim_run::seed::options::RunOptions;
use sim_run::trace::run_trace::TraceCaptureOptions;
use sim_scenario::{FaultOperandKind, FaultTypeDefinition};
use sim_text::names::NodeNames;
use sim_yaml::{Node, Value, map, scalar};

use super::draft::CandidateScenario;
use super::oracle::CandidateTester;
use super::search::Shrinker;
use super::times::ending_at;

/// How many nodes are removed at a time.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum NodeRemovalMode {
    Singly,
    /// Also try removing two nodes at once. Removing just one may not help: a majority is three nodes in both a
    /// five-node and a four-node cluster.
    AlsoInPairs,
}

/// Tries to remove nodes from the scenario while preserving the failure. Returns whether any node was removed.
pub(super) fn drop_nodes(search: &mut Shrinker<'_>, removal: NodeRemovalMode) -> bool {
    // Keep all nodes if the property requires the system to make progress. A smaller cluster might have no node for a
    // required role, or too few nodes to tolerate the faults.
    if search.oracle.preconditions.needs_progress() {
        return false;
    }
    if search.oracle.preconditions.are_enforced && has_special_request(search) {
        return false;
    }
    let mut changed = false;
    loop {
        let names = search.best.nodes();
        if names.len() < 2 || names.len() > MAX_NODES || search.is_over() {
            return changed;
        }
        let ones = names.iter().map(|one| vec![one.clone()]);
        let pairs = names.iter().enumerate().flat_map(|(place, one)| {
            names[..place].iter().map(move |other| vec![other.clone(), one.clone()])
        });
        let pairs = pairs.filter(|_| removal == NodeRemovalMode::AlsoInPairs);
        // Try the last node first, because removing it does not renumber the others.
        let mut groups: Vec<Vec<String>> = pairs.rev().chain(ones.rev()).collect();
        let is_allowed = |size: &usize| search.model_limits.allow_size(*size);
        groups.retain(|group| is_allowed(&(names.len() - group.len())));
        if groups.is_empty() {
            // The next allowed size may be several nodes away, as from seven to four.
            let Some(size) = (1..names.len()).rfind(is_allowed) else { return changed };
            groups.extend(names.windows(names.len() - size).rev().map(<[String]>::to_vec));
        }
        let (best, oracle) = (search.best.clone(), search.oracle);
        let roles = first_roles(&oracle, &best);
        let has_distinct_roles = roles.values().any(|role| Some(role) != roles.values().next());
        let without = |group: usize| {
            let less =
                groups[group].iter().try_fold(best.clone(), |draft, name| drop_node(&draft, name));
            // Some protocols assign roles by position in the node list. Reject a removal if it changes the role of any
            // remaining node, because a node name such as `Manager` would then be misleading.
            let keeps_roles = |less: &CandidateScenario| {
                let left = first_roles(&oracle, less);
                left.iter().all(|(name, role)| roles.get(name) == Some(role))
            };
            less.filter(|less| !has_distinct_roles || keeps_roles(less))
        };
        if search.first(groups.len(), without).is_none() {
            return changed;
        }
        changed = true;
    }
}

/// Returns whether the script contains an administrative request, such as a membership change. Such a request may
/// depend on nodes that it does not mention. For example, when a node leaves, another node must take over its work.
fn has_special_request(search: &Shrinker<'_>) -> bool {
    let Some(scenario) = search.oracle.load(&search.best) else { return false };
    let mut requests = search.best.list("script").iter().filter_map(|line| line.get("do")?.text());
    requests.any(|request| {
        scenario.metadata.is_special_operation(request.split(' ').next().unwrap_or_default())
    })
}

/// The role in which each node starts.
fn first_roles(
    oracle: &CandidateTester<'_>,
    draft: &CandidateScenario,
) -> BTreeMap<String, &'static str> {
    let start = ending_at(&draft.without_faults(), Duration::from_nanos(1))
        .with("clients", None)
        .with("expect", Some(map([("always", scalar("all"))])));
    let Some(scenario) = oracle.load(&start) else { return BTreeMap::new() };
    let run = scenario
        .run(draft.seed, RunOptions::capturing(TraceCaptureOptions::without_states()))
        .captured;
    let names = draft.nodes();
    let started = run.events.iter().filter_map(|event| match event.place {
        Some(Endpoint::Machine(machine)) => Some((names.get(machine.index())?.clone(), event.role)),
        _ => None,
    });
    started.collect()
}

/// If the nodes have single-letter names, tries to rename them to A, B, C and so on, closing the gaps left by removed
/// nodes.
pub(super) fn rename_nodes(search: &mut Shrinker<'_>) -> bool {
    let names = search.best.nodes();
    let letters = NodeNames::letters(u32::try_from(names.len()).unwrap_or(u32::MAX));
    let letters: Vec<String> = letters.iter().map(str::to_owned).collect();
    let is_letter = |name: &String| name.len() == 1 && name.starts_with(char::is_uppercase);
    if names == letters || !names.iter().all(is_letter) {
        return false;
    }
    search.try_candidate(search.best.renamed(&names.into_iter().zip(letters).collect()))
}

/// The maximum cluster size for which the shrinker tries to remove nodes. Larger clusters have too many pairs of nodes
/// to try.
const MAX_NODES: usize = 20;

/// Returns a copy of the scenario with the named node removed. Entries that apply only to that node are removed too.
fn drop_node(draft: &CandidateScenario, name: &str) -> Option<CandidateScenario> {
    let place = draft.nodes().iter().position(|known| known == name)?;
    let mut nodes = draft.list("nodes").to_vec();
    nodes.remove(place);
    let kept = |key: &str, keep: &dyn Fn(&Node) -> Option<Node>| {
        draft.list(key).iter().filter_map(keep).collect::<Vec<_>>()
    };
    let faults = kept("faults", &|fault| without(fault, name, true));
    let script = kept("script", &|line| {
        let words = line.get("do").and_then(Node::text).unwrap_or_default();
        let names_it = words.split([' ', ',']).any(|word| word == name);
        let through = line.get("through").and_then(Node::text);
        (through != Some(name) && !names_it).then(|| line.clone())
    });
    let schedule = kept("schedule", &|entry| without(entry, name, false));
    let links = draft.get("network").and_then(|network| network.get("links")).map(|links| {
        let mut left = links.clone();
        for (key, _) in links.entries() {
            let key = key.text().unwrap_or_default();
            let value = left.get(key).cloned();
            left.set(key, None);
            if let Some(key) = arrow(key, name) {
                left.set(&key, value);
            }
        }
        left
    });
    let mut draft = draft.with_list("nodes", nodes);
    draft = draft.with_list("faults", faults).with_list("script", script);
    draft = draft.with_list("schedule", schedule).without_served_by();
    if let Some(links) = links {
        let is_empty = links.entries().is_empty();
        let path = super::draft::path(&["network", "links"]);
        draft = draft.with_at(&path, (!is_empty).then_some(links));
    }
    Some(draft)
}

/// Removes a node from a fault or decision. Returns `None` if the entry makes no sense without that node.
fn without(entry: &Node, name: &str, is_fault: bool) -> Option<Node> {
    let mut left = entry.clone();
    let Value::Map(entries) = &mut left.value else { return Some(left) };
    for (key, value) in entries {
        let Some(text) = value.text() else { continue };
        let key = key.text().unwrap_or_default();
        let operand =
            FaultTypeDefinition::called(key).filter(|_| is_fault).map(|kind| kind.operand);
        let changed = match (operand, key) {
            (Some(FaultOperandKind::Sides), _) => sides(text, name),
            (Some(FaultOperandKind::Link), _) if text != "all" => arrow(text, name),
            (Some(FaultOperandKind::Nodes), _) | (_, "towards") => names(text, name),
            (_, "message" | "choice" | "sync" | "left" | "crash") if mentions(text, name) => None,
            _ => continue,
        };
        *value = scalar(changed?);
    }
    Some(left)
}

fn mentions(text: &str, name: &str) -> bool {
    text.split([' ', '#']).any(|word| word == name)
}

fn names(text: &str, name: &str) -> Option<String> {
    let left: Vec<&str> = text.split(',').map(str::trim).filter(|known| *known != name).collect();
    (!left.is_empty()).then(|| left.join(","))
}

fn sides(text: &str, name: &str) -> Option<String> {
    let left: Vec<String> = text.split('|').filter_map(|side| names(side, name)).collect();
    (left.len() > 1).then(|| left.join(" | "))
}

fn arrow(text: &str, name: &str) -> Option<String> {
    let (from, to) = text.split_once("->")?;
    Some(format!("{} -> {}", names(from, name)?, names(to, name)?))
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicBool;

    use super::*;
    use crate::budget::Deadline;
    use crate::shrink::control::ReferenceImplementation;
    use crate::shrink::preconditions::ShrinkConstraints;
    use crate::shrink::signature::FailureFingerprint;
    use sim_run::catalogue::Catalogue;

    const TEXT: &str = "\
nodes: [A, { name: B, config: { membership: learner } }, C, D]
network: { latency: 1ms, links: { 'B,C -> A': { loss: 1% }, B -> D: { loss: 2% } } }
script:
  - { at: 1s, through: B, do: put x 1 }
  - { at: 1s, through: A, do: remove B }
  - { at: 1s, through: A, do: put x 1 }
faults:
  - partition: A,B | C,D
  - partition: B | A,C
  - cut: A -> B
  - crash: B,C
  - { link: all, loss: 1% }
  - crash: B
schedule:
  - { message: A -> B Vote#1, drop: true }
  - { choice: A Election#1, is: 1ms }
  - { crash: B, when: { step: start#1, after_effect: 0 } }
";

    const LEFT: &str = "\
nodes: [A, C, D]
network: { latency: 1ms, links: { C -> A: { loss: 1% } } }
script:
  - { at: 1s, through: A, do: put x 1 }
faults:
  - partition: A | C,D
  - crash: C
  - link: all
    loss: 1%
schedule:
  - choice: A Election#1
    is: 1ms
";

    #[test]
    fn removing_a_node_removes_references_to_it() {
        let draft = CandidateScenario::new(TEXT, 0);
        assert_eq!(drop_node(&draft, "B").expect("the node exists").text(), LEFT);
        assert!(drop_node(&draft, "E").is_none());
    }

    #[test]
    fn without_its_first_node_a_cluster_has_other_roles() {
        let catalogue = Catalogue::from_iter(sim_protocols::engines());
        let stop = AtomicBool::new(false);
        let oracle = CandidateTester {
            catalogue: &catalogue,
            property: "no_deadlock",
            signature: FailureFingerprint::NONE,
            control: &ReferenceImplementation::None,
            preconditions: ShrinkConstraints::waived("no_deadlock"),
            fault_free_attempts: 0,
            needs_faults: false,
            needs_a_reply: false,
            original_length: Duration::ZERO,
            max_events: 1_000,
            deadline: Deadline::new(Duration::MAX, &stop),
        };
        let text = "{ protocol: lock_manager, nodes: [M, S, W, X], run: { for: 1s, seeds: 1 } }";
        let whole = CandidateScenario::new(text, 0);
        let roles = |draft: &CandidateScenario| {
            first_roles(&oracle, draft).into_values().collect::<Vec<_>>()
        };
        assert_eq!(roles(&whole), ["manager", "store", "worker", "worker"]);
        assert_eq!(
            roles(&drop_node(&whole, "M").expect("the node exists")),
            ["manager", "store", "worker"]
        );
    }
}
