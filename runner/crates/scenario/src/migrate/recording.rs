//! Gives the faults in the recording of a saved failure their current names, so that a replay reports no false difference.

use serde_json::Value;
use sim_core::Duration;
use sim_core::subject::NameKind;
use sim_yaml::Node;

use super::names::{self, KEYS};

/// The faults that were recorded as another kind. They had no triggers, so a plan lists their times.
const RECORDED_AS: [(&str, &str); 2] = [("disk_stalls", "disk_slow"), ("break_connections", "cut")];

/// Migrates the recording of a file whose plan is already current.
pub(super) fn migrate(file: &mut Value) {
    names::in_json(file.pointer_mut("/recording/decisions"), KEYS, NameKind::Setting);
    let misnamed = misnamed_events(file);
    let Some(trail) = file.pointer_mut("/recording/trail") else { return };
    let Some(mut labels) = strings(&trail["labels"]) else { return };
    for label in &mut labels {
        for rename in KEYS.entries() {
            for verb in ["begins", "ends"] {
                *label = replaced(
                    label,
                    &format!("{} {verb}", rename.former),
                    &format!("{} {verb}", rename.current),
                );
            }
        }
    }
    if let Some(lines) = strings(&trail["events"]).filter(|_| !misnamed.is_empty()) {
        trail["events"] = relabelled(&lines, &mut labels, &misnamed).into();
    }
    trail["labels"] = labels.into();
}

/// The beginning or the end of a fault that was recorded as another kind.
struct MisnamedEvent {
    nanos: u64,
    recorded: String,
    current: String,
}

fn misnamed_events(file: &Value) -> Vec<MisnamedEvent> {
    let plan = strings(&file["plan"]).and_then(|lines| sim_yaml::read(&lines.join("\n")).ok());
    let mut events = Vec::new();
    for fault in plan.iter().filter_map(|plan| plan.get("faults")).flat_map(Node::items) {
        let Some((kind, other)) = RECORDED_AS.iter().find(|(kind, _)| fault.get(kind).is_some())
        else {
            continue;
        };
        let nanos = |key| Some(fault.get(key)?.text()?.parse::<Duration>().ok()?.as_nanos());
        let end = nanos("until").or_else(|| nanos("at")?.checked_add(nanos("lasting")?));
        for (time, verb) in [(nanos("at"), "begins"), (end, "ends")] {
            let (recorded, current) = (format!("{other} {verb}"), format!("{kind} {verb}"));
            events.extend(time.map(|nanos| MisnamedEvent { nanos, recorded, current }));
        }
    }
    events
}

/// Points each misnamed event to a new label. An event has the form `NANOS_SINCE_PREVIOUS:LABEL`.
fn relabelled(
    lines: &[String],
    labels: &mut Vec<String>,
    misnamed: &[MisnamedEvent],
) -> Vec<String> {
    let mut now = 0_u64;
    let mut relabel = |event: &str| {
        let (since, index) = event.split_once(':')?;
        now = now.checked_add(since.parse().ok()?)?;
        let label = labels.get(index.parse::<usize>().ok()?)?;
        let found =
            misnamed.iter().find(|it| it.nanos == now && label.starts_with(&it.recorded))?;
        labels.push(replaced(label, &found.recorded, &found.current));
        Some(format!("{since}:{}", labels.len() - 1))
    };
    let line = |line: &String| {
        let events = line.split(' ').map(|event| relabel(event).unwrap_or_else(|| event.into()));
        events.collect::<Vec<_>>().join(" ")
    };
    lines.iter().map(line).collect()
}

/// Replaces a cause of an event. A label lists its causes with semicolons, and each may be followed by its effects.
fn replaced(label: &str, from: &str, to: &str) -> String {
    let cause = |cause: &str| {
        cause.strip_prefix(from).map_or_else(|| cause.into(), |rest| [to, rest].concat())
    };
    label.split("; ").map(cause).collect::<Vec<_>>().join("; ")
}

fn strings(array: &Value) -> Option<Vec<String>> {
    array.as_array()?.iter().map(|it| Some(it.as_str()?.to_owned())).collect()
}
