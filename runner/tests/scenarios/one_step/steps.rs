//! Generates the steps from a protocol's JSON schema, its declared settings and its fault model.

use serde_json::Value;
use sim_core::Duration;
use sim_core::internal::engine::ProtocolMetadata;

use super::common_steps::{self, scaled};

/// Returns each step as an override of the form `key=value`.
pub(super) fn of(metadata: &ProtocolMetadata, schema: &Value) -> Vec<String> {
    [common_steps::of(metadata), settings(metadata, schema)].concat()
}

fn settings(metadata: &ProtocolMetadata, schema: &Value) -> Vec<String> {
    let protocol = metadata.name;
    let mut parts = schema["allOf"].as_array().into_iter().flatten();
    let part = parts.find(|part| part["if"]["properties"]["protocol"]["const"] == protocol);
    let config = &part.expect("every protocol has a schema")["then"]["properties"]["config"];
    let mut steps = Vec::new();
    for (key, shape) in config["properties"].as_object().into_iter().flatten() {
        let declared = metadata.usage.settings.iter().find(|setting| setting.name == key);
        let (default, is_per_node) =
            declared.map_or(("", false), |it| (it.default, it.is_per_node));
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
