//! Assigns nodes their initial roles. Many protocols derive a node's role from its position in the node list: for
//! example, the first node in `cache` is the database. If a scenario specifies a `role` for a node, the node is moved
//! to a position that has that role.

use sim_core::internal::engine::{ConfigId, RunInputs, ValueStore};
use sim_core::internal::plan::Plan;
use sim_core::protocol::Cluster;
use sim_core::{Duration, MachineId, NodeId, Time};
use sim_yaml::{Node, Value};

use super::config::{ConfigReader, list};
use super::diagnostics::Diagnostics;
use crate::error::suggestion::{did_you_mean, remove};
use crate::model::vocabulary::ProtocolVocabulary;
use crate::read::written_text::WrittenText;
use sim_text::names::NodeNames;
use sim_text::words::{grouped, listed};

/// The role of each node at the start of a run.
pub struct InitialRoles(Vec<Option<&'static str>>);

impl InitialRoles {
    /// Starts the cluster's nodes and queries their roles before any message arrives.
    pub fn of(values: &dyn ValueStore, cluster: &Cluster<ConfigId>) -> Self {
        Self::at(Time::from_nanos(1), Duration::from_secs(1), values, cluster)
    }

    /// Like [`of`](Self::of), but if the nodes start in different roles, first delivers the messages that they send on
    /// starting. The members of a ring, for example, only learn from its keeper that they are not spares.
    pub fn announced(values: &dyn ValueStore, cluster: &Cluster<ConfigId>) -> Self {
        let roles = Self::of(values, cluster);
        if roles.distinct().len() < 2 {
            return roles;
        }
        // The replies must not arrive, because what they decide can depend on the seed.
        Self::at(Time::from_nanos(3), Duration::from_nanos(2), values, cluster)
    }

    fn at(
        time: Time,
        latency: Duration,
        values: &dyn ValueStore,
        cluster: &Cluster<ConfigId>,
    ) -> Self {
        let mut plan = Plan::calm(cluster.size(), time);
        plan.network.link.latency = latency.into();
        let mut start = values.simulator();
        start.begin(RunInputs::new(0, plan, cluster.clone()));
        start.run();
        Self((0..cluster.size()).map(|node| start.role(MachineId(node))).collect())
    }

    fn holders(&self, role: &str) -> Vec<NodeId> {
        let nodes = (0..).map(NodeId).zip(&self.0);
        nodes.filter(|(_, own)| **own == Some(role)).map(|(node, _)| node).collect()
    }

    /// Returns the roles without duplicates, in order of first appearance.
    fn distinct(&self) -> Vec<&'static str> {
        let mut distinct = Vec::new();
        for role in self.0.iter().flatten() {
            if !distinct.contains(role) {
                distinct.push(*role);
            }
        }
        distinct
    }

    /// Describes the roles, as in `A as database; B and C as cache`. Returns `None` if all nodes have the same role.
    pub fn describe(&self, names: &NodeNames) -> Option<String> {
        let told = |role: &&str| {
            let holders = self.holders(role);
            let shown = if holders.len() > NAMED { 1 } else { NAMED };
            let mut who: Vec<String> =
                holders.iter().take(shown).map(|node| names.node(*node)).collect();
            let more = (holders.len() - who.len()) as u64;
            who.extend((more > 0).then(|| format!("{} more", grouped(more))));
            format!("{} as {role}", listed(&who))
        };
        let roles = self.distinct();
        (roles.len() > 1).then(|| roles.iter().map(told).collect::<Vec<_>>().join("; "))
    }
}

/// If more than this many nodes share a role, the description gives a count instead of naming them all.
const NAMED: usize = 4;

/// Returns the `role` field, if any, of each entry in the scenario's `nodes` list.
fn named(tree: &Node) -> Vec<Option<&Node>> {
    list(tree, "nodes").iter().map(|node| node.get("role")).collect()
}

/// Reorders the scenario's nodes so that each node with a `role` field is in a position that has that role. The
/// remaining nodes keep their relative order. Returns `None` if no node has a `role` field, or if a node's config is
/// invalid.
pub(super) fn arranged(
    text: &WrittenText<'_>,
    tree: &Node,
    vocabulary: &ProtocolVocabulary,
    values: &mut dyn ValueStore,
) -> Option<Node> {
    let wanted: Vec<Option<&str>> = named(tree).iter().map(|role| (*role)?.text()).collect();
    wanted.iter().flatten().next()?;
    // Discard errors here. They are reported later, when the reordered scenario is compiled.
    let mut diagnostics = Diagnostics::discarded(text);
    let mut reader = ConfigReader { values: &mut *values, flaws: &vocabulary.flaws };
    let configs = reader.configs(&mut diagnostics, tree, &[])?;
    let InitialRoles(given) =
        InitialRoles::of(values, &configs.cluster(u32::try_from(wanted.len()).ok()?));
    let mut arranged = tree.clone();
    let Value::List(nodes) = &mut arranged.get_mut("nodes")?.value else { return None };
    *nodes = order(&wanted, &given).into_iter().map(|node| nodes[node].clone()).collect();
    Some(arranged)
}

/// Returns the index of the node to put in each position. `wanted` holds the role specified for each node, and `given`
/// holds the role that the protocol assigns to each position. A node that is already in a suitable position is not
/// moved.
fn order(wanted: &[Option<&str>], given: &[Option<&str>]) -> Vec<usize> {
    let stays = |node: usize| wanted[node].is_some() && wanted[node] == given[node];
    let mut order: Vec<Option<usize>> =
        (0..wanted.len()).map(|node| stays(node).then_some(node)).collect();
    let mut others = Vec::new();
    for node in (0..wanted.len()).filter(|node| !stays(*node)) {
        let free =
            |role| (0..order.len()).find(|at| order[*at].is_none() && given[*at] == Some(role));
        match wanted[node].and_then(free) {
            Some(position) => order[position] = Some(node),
            None => others.push(node),
        }
    }
    let mut others = others.into_iter();
    order.into_iter().filter_map(|node| node.or_else(|| others.next())).collect()
}

/// Checks that each node starts in the role that the scenario specifies for it.
pub(super) fn check(
    diagnostics: &mut Diagnostics<'_>,
    tree: &Node,
    (vocabulary, names): (&ProtocolVocabulary, &NodeNames),
    roles: impl Fn() -> InitialRoles,
) {
    let named = named(tree);
    if named.iter().all(Option::is_none) {
        return;
    }
    let roles = roles();
    for (written, given) in named.into_iter().zip(&roles.0) {
        let Some((span, role)) = written.and_then(|value| Some((&value.span, value.text()?)))
        else {
            continue;
        };
        let (protocol, distinct) = (vocabulary.protocol, roles.distinct());
        if !distinct.contains(&role) {
            let what = format!("`{role}` is not an initial role in protocol `{protocol}`");
            diagnostics.error(
                span,
                what,
                did_you_mean(role, distinct.iter().copied(), "The initial roles are"),
            );
        } else if *given != Some(role) {
            let what = format!("too many nodes are assigned the initial role `{role}`");
            let starts = roles.describe(names).unwrap_or_default();
            diagnostics.error(
                span,
                what,
                remove("role").because(format!("`{protocol}` starts with {starts}")),
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_moves_to_its_role_and_the_others_keep_their_order() {
        let given = ["manager", "store", "worker", "worker"].map(Some);
        assert_eq!(order(&[None, None, None, Some("manager")], &given), [3, 0, 1, 2]);
        assert_eq!(order(&[Some("store"), Some("manager"), None, None], &given), [1, 0, 2, 3]);
        assert_eq!(order(&[Some("worker"), None, Some("worker"), None], &given), [1, 3, 2, 0]);
        assert_eq!(order(&[Some("store"), Some("store"), None, None], &given), [0, 1, 2, 3]);
    }

    #[test]
    fn roles_are_described_if_they_differ() {
        let told = |caches| {
            let roles = [vec![Some("database")], vec![Some("cache"); caches]].concat();
            InitialRoles(roles).describe(&NodeNames::letters(10))
        };
        assert_eq!(told(0), None);
        assert_eq!(told(2).as_deref(), Some("A as database; B and C as cache"));
        assert_eq!(told(9).as_deref(), Some("A as database; B and 8 more as cache"));
    }
}
