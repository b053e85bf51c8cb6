//! Converts a counterexample from an exhaustive search into a scenario that reproduces it on every seed.

use sim_core::internal::check::builtin;
use sim_core::internal::explore::Counterexample;
use sim_core::internal::fault::Fault;
use sim_core::internal::schedule::ScheduledDecision;
use sim_core::{Duration, MachineId, NodeId, Time};
use sim_yaml::{Node, document, list, map, scalar};

use crate::read::yaml::tree_of;
use crate::write::case::key_order;
use crate::write::schedule_entry::{as_node, entry_of, mid_step_crash, step_name};
use sim_text::names::NodeNames;

/// Builds a scenario that reproduces the counterexample. It is a modified copy of `text`, the scenario in which the
/// search found the counterexample.
///
/// # Panics
/// If the text is not a valid scenario.
pub fn counterexample_scenario(
    text: &str,
    names: &NodeNames,
    messages: &[&'static str],
    found: &Counterexample,
) -> String {
    let mut tree = tree_of(text);
    for key in ["explore", "matrix", "measure", "disk", "clock", "ties", "resume", "down", "limits"]
    {
        tree.set(key, None);
    }
    if tree.get("nodes").is_some_and(|nodes| nodes.items().is_empty()) {
        // The schedule refers to nodes by name, so if the original scenario only gives a node count, replace it with a
        // list of names.
        tree.set("nodes", Some(list(names.iter().map(scalar).collect())));
    }
    let beat = scalar(Counterexample::BEAT.to_string());
    let ordered = tree.get("network").and_then(|it| Some(("ordered", it.get("ordered")?.clone())));
    tree.set("network", Some(map([("latency", beat)].into_iter().chain(ordered))));
    tree.set("script", entries(script(&tree, found)));
    tree.set("faults", entries(found.crashes.iter().map(|entry| crash(entry, names)).collect()));
    let decisions = found.decisions.iter().map(|entry| decision(entry, names, messages));
    tree.set("schedule", entries(decisions.collect()));
    let run = [("for", since_start(found.end)), ("seeds", scalar("0..1"))];
    tree.set("run", Some(map(run)));
    let broken = list(vec![scalar(found.property)]);
    tree.set("expect", Some(map([("always", broken)])));
    let mut entries = tree.entries().to_vec();
    entries.sort_by_key(|(key, _)| key_order(key));
    document(&entries)
}

fn entries(items: Vec<Node>) -> Option<Node> {
    (!items.is_empty()).then(|| list(items))
}

fn since_start(time: Time) -> Node {
    scalar(time.since(Time::ZERO).to_string())
}

/// Returns the lines of the scenario's `script` that the counterexample uses, with their times changed to match the
/// counterexample. The counterexample identifies each line by its index after the script is sorted by time.
fn script(tree: &Node, found: &Counterexample) -> Vec<Node> {
    let mut lines = tree.get("script").map_or(&[][..], Node::items).to_vec();
    lines.sort_by_key(|line| {
        line.get("at").and_then(Node::text).and_then(|at| at.parse::<Duration>().ok())
    });
    let begun = found.requests.iter().map(|&(line, at)| {
        let mut line = lines[line].clone();
        line.set("at", Some(since_start(at)));
        if found.property != builtin::SCRIPT {
            line.set("expect", None);
        }
        line
    });
    begun.collect()
}

fn crash(fault: &Fault, names: &NodeNames) -> Node {
    let machines = fault.kind.machines();
    let node =
        machines.iter().map(|machine| names.node(NodeId(machine.0))).collect::<Vec<_>>().join(",");
    let until = fault.until.map(|until| ("until", since_start(until)));
    map([("crash", scalar(node)), ("at", since_start(fault.at))].into_iter().chain(until))
}

fn decision(chosen: &ScheduledDecision, names: &NodeNames, messages: &[&'static str]) -> Node {
    if let ScheduledDecision::Crash { machine: MachineId(machine), step, nth, crash } = chosen {
        let step = format!("{}#{nth}", step_name(step, messages));
        let node = names.node(NodeId(*machine));
        return mid_step_crash(&node, &step, crash.after, crash.lasting);
    }
    as_node(&entry_of(chosen, names, messages))
}
