//! Selects the part of `summary.json` that the ledger records.

use std::collections::BTreeMap;

use serde_json::{Value, json};

/// The recorded keys of the objects under `parent`. The lists are fixed, so that a new key changes no hash. An object
/// without a list, such as a map from names to counts, is recorded in full.
fn recorded_keys(parent: &str) -> Option<&'static str> {
    Some(match parent {
        "" => {
            "schema seeds verdict why warnings exit_code fingerprint simulated_ns properties \
             missing_evidence measured exercised schedule coverage failures undecided determinism \
             scenario"
        }
        ".scenario" => "name path protocol overrides",
        ".properties" => "name tense verdict within_ns runs broken undecided times tally",
        ".missing_evidence" => "kind prevents_pass text",
        ".measured" => "name value low high law lengths_ns",
        ".exercised" => "events steps cut_steps timers syncs faults messages requests points",
        ".exercised.messages" => "sent delivered lost cut duplicated held to_the_down by_kind",
        ".exercised.requests" => "ok refused unknown latency_ns by_kind",
        ".schedule" => "line anchor runs",
        ".failures" => "property expected count seeds signatures anomalies first replay",
        ".failures.signatures" => "shape count cheapest replay",
        ".failures.anomalies" => "name count cheapest replay",
        ".failures.first" | ".failures.signatures.cheapest" | ".failures.anomalies.cheapest" => {
            "seed fingerprint time_ns event node message"
        }
        ".undecided" => "property count seeds why",
        _ => return None,
    })
}

/// Returns the recorded part of a summary, as a text that does not depend on the build or the machine.
pub(super) fn recorded_part(summary: &Value) -> String {
    canonical(summary, "")
}

fn canonical(value: &Value, path: &str) -> String {
    match value {
        Value::Object(fields) => {
            let mut fields: BTreeMap<_, _> = fields.iter().collect();
            if let Some(keys) = recorded_keys(path) {
                fields.retain(|key, _| keys.split(' ').any(|recorded| recorded == key.as_str()));
            }
            let fields = fields.iter().map(|(key, value)| {
                format!("{key}:{}", canonical(value, &format!("{path}.{key}")))
            });
            format!("{{{}}}", fields.collect::<Vec<_>>().join(","))
        }
        Value::Array(items) => {
            let items: Vec<_> = items.iter().map(|item| canonical(item, path)).collect();
            format!("[{}]", items.join(","))
        }
        Value::String(text) => {
            // A command starts with the name of the binary, and the message of a panic has a position in the source.
            let words = text.split(' ').skip(usize::from(path.ends_with(".replay")));
            json!(words.filter(|word| !word.contains(".rs:")).collect::<Vec<_>>()).to_string()
        }
        // The last digits of a logarithm or a power depend on the platform's mathematics library.
        Value::Number(number) if number.is_f64() => {
            format!("{:.9e}", number.as_f64().expect("the number is a float"))
        }
        _ => value.to_string(),
    }
}

#[test]
fn only_a_change_to_a_recorded_key_counts() {
    let recorded = recorded_part(&json!({ "undecided": [{ "why": "a" }] }));
    let extended = json!({ "build": 1, "reasons": [], "undecided": [{ "why": "a", "kind": "b" }] });
    assert_eq!(recorded, recorded_part(&extended));
    assert_ne!(recorded, recorded_part(&json!({ "undecided": [{ "why": "b" }] })));
    assert_ne!(recorded, recorded_part(&json!({ "undecided": [{}] })));
}
