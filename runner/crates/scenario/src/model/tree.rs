//! Looks up values in a scenario's YAML tree.

use sim_core::NodeId;
use sim_yaml::{Node, Value};

/// Follows the keys in `path` through nested YAML maps, and returns the value that they lead to.
pub(crate) fn at<'t>(tree: &'t Node, path: &[&str]) -> Option<&'t Node> {
    path.iter().try_fold(tree, |node, key| node.get(key))
}

/// Returns every `config` section of a scenario, with its node if it is listed under `nodes`.
pub(crate) fn configs(tree: &Node) -> impl Iterator<Item = (Option<NodeId>, &Node)> {
    let list = |key| tree.get(key).into_iter().flat_map(Node::items);
    let shared = [tree].into_iter().chain(tree.get("swarm")).chain(list("faults"));
    let own = (0..).map(|index| Some(NodeId(index))).zip(list("nodes"));
    shared
        .map(|section| (None, section))
        .chain(own)
        .filter_map(|(node, section)| Some((node, section.get("config")?)))
}

/// Whether some `config` has a value for `key` that meets the condition.
pub(crate) fn has_config(tree: &Node, key: &str, condition: impl Fn(&Node) -> bool) -> bool {
    holds_anywhere(tree, &|node| {
        node.get("config").and_then(|it| it.get(key)).is_some_and(&condition)
    })
}

/// Whether the config of the cluster, of a group or of a node has `key`.
pub(crate) fn has_config_key(tree: &Node, key: &str) -> bool {
    has_config(tree, key, |it| it.value != Value::Null)
}

/// Whether `condition` holds for `node`, or for any value below it.
fn holds_anywhere(node: &Node, condition: &impl Fn(&Node) -> bool) -> bool {
    let mut children = node.items().iter().chain(node.entries().iter().map(|(_, value)| value));
    condition(node) || children.any(|child| holds_anywhere(child, condition))
}
