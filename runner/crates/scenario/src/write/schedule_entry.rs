//! Formats decisions as entries of a scenario's `schedule`.

use sim_core::internal::decide::{PacketHeader, PacketKind, SurvivingWrites};
use sim_core::internal::plan::Endpoint;
use sim_core::internal::schedule::{ScheduledDecision, ScheduledDelivery, StepKind};
use sim_core::{Duration, MachineId, NodeId};
use sim_yaml::{Node, map, scalar};

use sim_text::names::{self, NodeNames};

/// The keys and values of a schedule entry, such as `message: A -> B Vote#3` and `delay: 5ms`.
pub type ScheduleEntryFields = Vec<(&'static str, String)>;

/// Returns the `kept` and `torn` fields of a schedule entry, which describe the disk writes that survived a crash.
fn left(left: &SurvivingWrites) -> ScheduleEntryFields {
    let torn = left.torn.then(|| ("torn", String::from("true")));
    [("kept", left.kept.to_string())].into_iter().chain(torn).collect()
}

/// Converts a decision into a schedule entry.
pub fn entry_of(
    chosen: &ScheduledDecision,
    names: &NodeNames,
    messages: &[&'static str],
) -> ScheduleEntryFields {
    let node = |machine: &MachineId| names.node(NodeId(machine.0));
    let end = |end: Endpoint| match end {
        Endpoint::Machine(machine) => node(&machine),
        Endpoint::Client(client) => client.to_string(),
    };
    match chosen {
        ScheduledDecision::Message { sent: PacketHeader { from, to, what }, nth, delivery } => {
            let what = match what {
                PacketKind::Message(kind) => names::message(messages, *kind),
                PacketKind::Request => "request",
                PacketKind::Reply => "reply",
            };
            let mut entry =
                vec![("message", format!("{} -> {} {what}#{nth}", end(*from), end(*to)))];
            match delivery {
                ScheduledDelivery::Lost => entry.push(("drop", String::from("true"))),
                ScheduledDelivery::Arrives { after, copy } => {
                    entry.extend(after.map(|after| ("delay", after.to_string())));
                    entry.extend(copy.map(|copy| ("copy", copy.to_string())));
                }
            }
            entry
        }
        ScheduledDecision::Timer { machine, timer, nth, is } => {
            vec![("choice", format!("{} {timer}#{nth}", node(machine))), ("is", is.to_string())]
        }
        ScheduledDecision::Choice { machine, nth, is } => {
            vec![("choice", format!("{}#{nth}", node(machine))), ("is", is.to_string())]
        }
        ScheduledDecision::Sync { machine, nth, is } => {
            vec![("sync", format!("{}#{nth}", node(machine))), ("is", is.to_string())]
        }
        ScheduledDecision::Left { machine, nth, is } => {
            let mut entry = vec![("left", format!("{}#{nth}", node(machine)))];
            entry.extend(left(is));
            entry
        }
        ScheduledDecision::Crash { machine, nth, crash, .. } => {
            vec![("crash", node(machine)), ("when", format!("#{nth}, after {}", crash.after))]
        }
        ScheduledDecision::Gap { client, nth, is } => {
            vec![("gap", format!("{client}#{nth}")), ("is", is.to_string())]
        }
    }
}

/// Returns the name of a step as it is written in a scenario file.
pub fn step_name(step: &StepKind, messages: &[&'static str]) -> String {
    match step {
        StepKind::Start => "start".into(),
        StepKind::Message(kind) => names::message(messages, *kind).into(),
        StepKind::Timer(timer) if messages.contains(&timer.as_str()) => format!("timer {timer}"),
        StepKind::Timer(timer) => timer.clone(),
        StepKind::Request => "request".into(),
        StepKind::Disk => "disk".into(),
    }
}

/// Converts key-value pairs into a YAML map.
pub fn as_node(pairs: &[(&str, String)]) -> Node {
    map(pairs.iter().map(|(key, text)| (*key, scalar(text.as_str()))))
}

/// Builds a schedule entry that crashes a node in the middle of a step. `after` is the number of the step's effects
/// that are applied before the crash.
pub fn mid_step_crash(node: &str, step: &str, after: usize, lasting: Option<Duration>) -> Node {
    let when = map([("step", scalar(step)), ("after_effect", scalar(after.to_string()))]);
    let mut crash = map([("crash", scalar(node))]);
    crash.set("when", Some(when));
    crash.set("lasting", lasting.map(|lasting| scalar(lasting.to_string())));
    crash
}
