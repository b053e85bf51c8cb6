//! Generates the steps from a protocol's JSON schema, its page in the manual and its fault model.

use std::fs;

use serde_json::Value;
use sim_core::engine::ProtocolMetadata;
use sim_core::subject::{FaultClass, NameKind};
use sim_core::time::Duration;

/// Returns each step as an override of the form `key=value`.
pub(super) fn of(facts: &ProtocolMetadata, schema: &Value) -> Vec<String> {
    let sizes = [1, 2, 4, 9].map(|size| format!("nodes={size}"));
    sizes.into_iter().chain(settings(facts, schema)).chain(common_keys(facts)).collect()
}

fn scaled(time: Duration, percent: u64) -> Duration {
    Duration::from_nanos(time.as_nanos() / 100 * percent)
}

fn settings(facts: &ProtocolMetadata, schema: &Value) -> Vec<String> {
    let protocol = facts.name;
    let page = crate::root().join(format!("docs/reference/protocols/{protocol}.md"));
    let page = fs::read_to_string(page).expect("every protocol has a page");
    let mut parts = schema["allOf"].as_array().into_iter().flatten();
    let part = parts.find(|part| part["if"]["properties"]["protocol"]["const"] == protocol);
    let config = &part.expect("every protocol has a schema")["then"]["properties"]["config"];
    let mut steps = Vec::new();
    for (key, shape) in config["properties"].as_object().into_iter().flatten() {
        // The schema has a renamed setting twice. The manual has its current name, and the step its identifier.
        if facts.renames.setting(key) != key {
            continue;
        }
        let row = page.lines().find_map(|line| line.strip_prefix(&format!("| `{key}` ")));
        let key = facts.renames.identifier(NameKind::Setting, key);
        let default = row.and_then(|row| row.split('|').nth(1)).unwrap_or_default();
        let default = default.trim_matches([' ', '`']);
        let is_per_node = row.is_some_and(|row| row.starts_with("(per node)"));
        for value in values(key, shape, default).iter().filter(|value| *value != default) {
            steps.push(match is_per_node {
                true => format!("nodes=[A, B, C, {{ name: D, config: {{ {key}: {value} }} }}]"),
                false => format!("config.{key}={value}"),
            });
        }
    }
    steps
}

/// Returns every value of a choice, or a small and a large value of a quantity.
fn values(key: &str, shape: &Value, default: &str) -> Vec<String> {
    let words = |shape: &Value| -> Vec<String> {
        let words = shape["enum"].as_array().into_iter().flatten();
        words.filter_map(Value::as_str).map(String::from).collect()
    };
    let about = shape["description"].as_str().unwrap_or_default();
    let pair = match shape["type"][0].as_str() {
        _ if key == "flaw" => return Vec::new(),
        _ if shape["enum"].is_array() => return words(shape),
        Some("array") => {
            return words(&shape["items"]).iter().map(|it| format!("[{it}]")).collect();
        }
        Some("boolean") => ["false", "true"],
        _ if about.contains('%') => ["1%", "90%"],
        _ if about.contains("ppm") => ["1ppm", "10000ppm"],
        Some("number" | "integer") => ["1", "20"],
        _ => {
            let usual = |end: &str| end.parse().ok().filter(|time: &Duration| !time.is_zero());
            let ends = default.split("..").map(|end| usual(end).unwrap_or(Duration::from_secs(1)));
            let range =
                |by| ends.clone().map(|end| scaled(end, by).to_string()).collect::<Vec<_>>();
            return [50, 2_000].map(|percent| range(percent).join("..")).into();
        }
    };
    pair.map(String::from).into()
}

/// Returns the steps that apply to any protocol, without the faults that this one does not claim to tolerate.
fn common_keys(facts: &ProtocolMetadata) -> Vec<String> {
    let model = &facts.fault_model;
    // These are milliseconds under the default fault model.
    let time = |percent| scaled(model.latency, percent);
    let mut steps = vec![
        format!("network.latency={}", time(1)),
        format!("network.latency={}..{}", time(20), time(40)),
        format!("network.latency={}..{}", time(200), time(400)),
        format!("run.chaos={}", time(2_000)),
        format!("run.chaos={}", time(20_000)),
        format!("run.calm={}", time(1_000)),
        format!("run.calm={}", scaled(model.recovery_or_default(), 800)),
    ];
    let fixed = [
        "network.loss=0%",
        "network.duplicate=0%",
        "network.reorder=0%",
        "network.ordered=true",
        "disk.fsync=0s",
        "disk.fsync=15ms",
        "disk.fsync=300ms",
        "disk.lose_unsynced=100%",
        "disk.torn_write=0%",
        "clock.skew=0s",
        "clock.drift=0ppm",
        "expect.always=all",
    ];
    steps.extend(fixed.map(String::from));
    let faults = [
        (FaultClass::MessageLoss, "network.loss=1%"),
        (FaultClass::Duplication, "network.duplicate=10%"),
        (FaultClass::Reordering, "network.reorder=30%"),
        (FaultClass::Restarts, "disk.torn_write=100%"),
    ];
    steps.extend(faults.iter().filter(|it| model.tolerates(it.0)).map(|it| it.1.to_owned()));
    if facts.operations.is_empty() {
        return steps;
    }
    let rate = if model.latency > Duration::from_secs(1) { "20/h" } else { "20/s" };
    steps.extend(["count=1", "count=12", "keys=1", "keys=100"].map(|it| format!("clients.{it}")));
    steps.extend([
        format!("clients.rate={rate}"),
        format!("clients.think={}", time(10)),
        format!("clients.think={}", time(500)),
        format!("clients.timeout={}", scaled(model.timeout_or_default(), 400)),
        format!("clients.retry={}", time(600)),
        format!("clients.from={}", time(2_000)),
        format!("clients.until={}", time(28_000)),
    ]);
    if !model.unguaranteed.contains(&"reply") {
        steps.push(format!("expect.eventually.reply={}", scaled(model.recovery_or_default(), 500)));
    }
    steps
}
