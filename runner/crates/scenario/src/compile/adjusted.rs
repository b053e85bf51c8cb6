//! Settings that a protocol replaces by others, or does not keep its promises with: accepted, with a warning. A
//! cluster in which it cannot run is refused.
//!
//! Each rule here repeats a rule of the protocol, which is named beside it. The protocol keeps the settings as they are
//! written and applies its rule when it runs.

use sim_core::id::NodeId;
use sim_yaml::Node;

use super::checker::Checker;
use super::config::{list, merged};
use super::topology::Topology;
use crate::remedy::{remove, set, set_at, write};
use sim_text::words::many;

pub(super) fn adjusted(check: &mut Checker<'_>, tree: &Node, protocol: &str, topology: &Topology) {
    match protocol {
        "quorum_store" => quorums(check, tree, topology),
        "hash_ring" => places(check, tree, topology),
        "dynamo" => replicas(check, tree, topology.count),
        // The first node is the database.
        "cache" => replicas(check, tree, topology.count.saturating_sub(1)),
        "regions" => regions(check, tree, topology),
        "saga" if topology.sizes.contains(&1) => {
            let what = "a saga requires at least two nodes: the agency (the first node) and a \
             service";
            let span = &tree.get("nodes").unwrap_or(tree).span;
            check.error(span, what, set_at(["nodes"], "[Agency, Hotel]"));
        }
        _ => {}
    }
    if let Some((_, keys)) = SHARED.iter().find(|(name, _)| *name == protocol) {
        shared(check, tree, keys);
    }
}

/// Settings that the nodes of a cluster share: the protocol's promises are about clusters that agree on them.
const SHARED: [(&str, &[&str]); 3] = [
    ("cache", &["places", "replicas"]),
    ("dynamo", &["random_places", "replicas"]),
    ("lock_manager", &["lease"]),
];

fn shared(check: &mut Checker<'_>, tree: &Node, keys: &[&str]) {
    for config in list(tree, "nodes").iter().filter_map(|node| node.get("config")) {
        for (key, value) in keys.iter().filter_map(|key| Some((key, config.get(key)?))) {
            let of_all = tree.get("config").and_then(|config| config.get(key));
            if of_all.and_then(Node::text) != value.text() {
                let what =
                    format!("`{key}` applies to the whole cluster and cannot be set for one node");
                let own = value.text().unwrap_or("…");
                let help =
                    set_at(["config", key], own).because("all nodes must use the same value");
                check.warn(&value.span, what, help);
            }
        }
    }
}

/// `Config::quorums` of `quorum_store`: each node applies it to its own settings.
fn quorums(check: &mut Checker<'_>, tree: &Node, topology: &Topology) {
    let cluster = tree.get("config");
    let nodes = list(tree, "nodes").iter();
    let own = nodes.filter_map(|node| Some(merged(cluster, node.get("config")?)));
    for config in cluster.cloned().into_iter().chain(own) {
        quorums_of(check, &config, topology);
    }
}

fn quorums_of(check: &mut Checker<'_>, config: &Node, topology: &Topology) {
    let written = |key| {
        let node = config.get(key)?;
        Some((node, node.text()?.replace('_', "").parse::<u64>().ok().filter(|size| *size > 0)?))
    };
    if config.get("level").and_then(Node::text) == Some("weak") {
        for (key, node) in ["read", "write"].iter().filter_map(|key| config.entry(key)) {
            let key = key.text().unwrap_or_default();
            let what = format!("`{key}` has no effect with `level: weak`");
            check.warn(
                &node.span,
                what,
                remove(key).because("each node answers without consulting the others"),
            );
        }
        return;
    }
    // Where clusters have several sizes, each run has quorums of its own.
    let &[nodes] = &topology.sizes[..] else { return };
    let nodes = u64::from(nodes);
    if let Some((node, size)) = written("read").filter(|(_, size)| *size > nodes) {
        let what = format!("`read` is reduced from {size} to {nodes}");
        let help = write(nodes.to_string())
            .because(format!("a quorum cannot exceed the number of nodes ({nodes})"));
        check.warn(&node.span, what, help);
    }
    let read = written("read").map_or(nodes / 2 + 1, |(_, size)| size.min(nodes));
    let Some((node, size)) = written("write") else { return };
    let least = (nodes + 1).saturating_sub(read);
    if size < least {
        let what = format!("`write` is raised from {size} to {least}");
        let help = write(least.to_string()).because(format!(
            "with {nodes} nodes, a read quorum of {read} and a write quorum of {size} need not \
             overlap, so a read could miss a write"
        ));
        check.warn(&node.span, what, help);
    } else if size > nodes {
        let what = format!("`write` is reduced from {size} to {nodes}");
        let help = write(nodes.to_string())
            .because(format!("a quorum cannot exceed the number of nodes ({nodes})"));
        check.warn(&node.span, what, help);
    }
}

/// `Places` of `regions`: nodes that have a region are not dealt to regions in turn.
fn regions(check: &mut Checker<'_>, tree: &Node, topology: &Topology) {
    let mut names: Vec<&str> = Vec::new();
    for (_, name, _) in &topology.regions {
        if !names.contains(&name.as_str()) {
            names.push(name);
        }
    }
    if names.is_empty() {
        return;
    }
    let count = names.len().to_string();
    let written = tree.get("config").and_then(|config| config.get("regions"));
    if let Some(other) = written.filter(|other| other.text() != Some(&count)) {
        let what = format!(
            "`regions: {}` is ignored, and `regions: {count}` is used instead",
            other.text().unwrap_or_default()
        );
        let help =
            write(count.as_str()).because(format!("the nodes' regions are {}", names.join(", ")));
        check.warn(&other.span, what, help);
    }
    if let Some(node) = list(tree, "nodes").iter().find(|node| node.get("region").is_none()) {
        let what = "no `region` is specified for this node, although other nodes specify one";
        let help = set("region", names[0]).because(
            "a node without a region cannot be the leaseholder of any row, and its replicas \
             do not count towards any region",
        );
        check.warn(&node.span, what, help);
    }
}

/// A ring has no more replicas of a key than nodes.
fn replicas(check: &mut Checker<'_>, tree: &Node, nodes: u32) {
    let written = tree.get("config").and_then(|config| config.get("replicas"));
    let size =
        written.and_then(Node::text).and_then(|text| text.replace('_', "").parse::<u32>().ok());
    if let Some((written, size)) = written.zip(size).filter(|(_, size)| nodes > 0 && *size > nodes)
    {
        let what = format!("`replicas` is reduced from {size} to {nodes}");
        let help = write(nodes.to_string());
        let help = help.because(format!("the ring contains only {}", many(nodes.into(), "node")));
        check.warn(&written.span, what, help);
    }
}

/// The first node of `hash_ring` keeps the ring: it is not a member, and its `places` count for all nodes.
fn places(check: &mut Checker<'_>, tree: &Node, topology: &Topology) {
    let own = |node: &Node| node.get("config")?.get("places").cloned();
    let nodes = list(tree, "nodes");
    let keepers = nodes.first().and_then(own);
    let keepers = keepers.or_else(|| tree.get("config")?.get("places").cloned());
    let member = nodes.first().and_then(|keeper| keeper.get("config")?.get("member"));
    if let Some(member) = member {
        let what = "`member` has no effect on the first node";
        let help = remove("member").because("that node manages the ring and stores no data");
        check.warn(&member.span, what, help);
    }
    let used = keepers.as_ref().and_then(Node::text);
    for places in nodes.iter().skip(1).filter_map(own).filter(|places| places.text() != used) {
        let keeper = topology.names.node(NodeId(0));
        let what = match used {
            Some(used) => format!("this value is ignored: every node uses `places: {used}`"),
            None => "this value is ignored: every node uses the default value of `places`".into(),
        };
        let help = set_at(["config", "places"], places.text().unwrap_or("…"))
            .because(format!("the first node, {keeper}, manages the ring for the whole cluster"));
        check.warn(&places.span, what, help);
    }
}
