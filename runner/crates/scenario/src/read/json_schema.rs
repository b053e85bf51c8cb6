//! Generates a JSON schema for scenario files, which text editors can use for completion and validation.
//!
//! The keys and value types are derived from the `Deserialize` implementations, and the valid names come from each
//! protocol's metadata, so the schema cannot go out of date. Rules that a schema cannot express are checked when the
//! scenario is compiled.

use serde_json::{Map, Value, json};
use sim_core::internal::check::builtin;
use sim_core::internal::engine::{PropertyKind, ProtocolMetadata, ValueStore};

use crate::model::table::{ADD, EACH, EXPECT, ONLY, REMOVE};
use crate::model::vocabulary::{ALWAYS_CHECKED, COMMON, FACTS, STATE_IS_RESTORED};
use crate::model::{ending, preset};
use crate::read::schema::ScenarioDocument;
use crate::read::shape::{InferredSchema, config_shape, shape_of};

/// A name and its description.
type NameAndDescription = [&'static str; 2];

/// The keys that all protocols share. This is not generic, so that callers do not compile the whole schema again.
fn of_document() -> Value {
    of_shape(&shape_of::<ScenarioDocument>())
}

/// Builds the complete scenario schema. `protocols` lists the available protocols, and `parts` yields the subschema for
/// each protocol.
pub fn of_scenarios(protocols: &[NameAndDescription], parts: impl Iterator<Item = Value>) -> Value {
    let mut schema = of_document();
    schema["$schema"] = "http://json-schema.org/draft-07/schema#".into();
    schema["title"] = "A sim scenario".into();
    schema["properties"]["protocol"] = one_of(protocols);
    let ending = &mut schema["properties"]["run"]["properties"]["ending"]["properties"];
    ending["needs"] = json!({
        "type": ["string", "number", "array"],
        "items": { "type": "string" },
        "description": "the nodes that are enough to serve requests: `all`, `majority`, a number or a list",
    });
    let everything = one_of(&[[preset::ALL, "every fault that the protocol tolerates"]]);
    let mut swarm = schema["properties"]["swarm"].take();
    swarm["properties"][preset::EXTENDS] = everything.clone();
    // Allow null for every key under `swarm`, because a scenario can set a key to null (`~`) to remove a default
    // inherited from `extends: all`.
    schema["properties"]["swarm"] = json!({ "anyOf": [everything, or_null(swarm)] });
    let each = one_of(&[[EACH, "a table of single faults"]]);
    let length =
        json!({ "type": "string", "description": "how long each fault lasts, or `default`" });
    let rows = |description| json!({ "type": ["string", "array", "null"], "items": { "type": "string" }, "description": description });
    let range = |about| json!({ "type": ["string", "null"], "description": about });
    let columns = Map::from_iter(FACTS.map(|[name, about]| (name.to_owned(), range(about))));
    let keys = json!({
        EACH: length,
        ADD: rows("further rows, such as `isolation` or `db kill`"),
        REMOVE: rows("the rows to leave out"),
        ONLY: rows("the only rows to run, such as `db` or `pause`"),
        EXPECT: {
            "type": ["object", "null"],
            "description": "for a node, a fault or both, the ranges of the columns of those rows",
            "additionalProperties": { "type": ["object", "null"], "properties": columns, "additionalProperties": false },
        },
    });
    let each_with_length =
        json!({ "type": "object", "properties": keys, "additionalProperties": false });
    let list = schema["properties"]["faults"].take();
    schema["properties"]["faults"] = json!({ "anyOf": [list, each, each_with_length] });
    let (mut all, mut definitions) = (Vec::new(), Map::new());
    for mut part in parts {
        if let Some(Value::Object(own)) = part.as_object_mut().and_then(|part| part.remove(NAMED)) {
            definitions.extend(own);
        }
        all.push(part);
    }
    schema["allOf"] = all.into();
    schema[NAMED] = definitions.into();
    schema
}

/// The JSON Schema keyword under which reusable subschemas are stored.
const NAMED: &str = "definitions";

/// Builds the schema for the parts of a scenario that are specific to the given protocol.
pub fn of_protocol(metadata: &ProtocolMetadata, values: &mut dyn ValueStore) -> Value {
    let mut config = of_shape(&config_shape(values));
    let flaws = metadata.flaws.iter().map(|flaw| [flaw.name, flaw.about]);
    let flaws: Vec<NameAndDescription> = flaws.chain([["none", "the correct protocol"]]).collect();
    config["properties"]["flaw"] = one_of(&flaws);
    // `swarm.config` has the same keys as `config`, but each holds a list or range, so accept any value there.
    let mut varied = config.clone();
    for (_, value) in varied["properties"].as_object_mut().into_iter().flatten() {
        *value = Value::Bool(true);
    }
    let properties = |are_liveness_properties: bool| -> Vec<NameAndDescription> {
        let properties = metadata.properties.iter();
        let some = properties.filter(|property| {
            (property.kind == PropertyKind::Eventually) == are_liveness_properties
        });
        some.map(|property| [property.name, property.about]).collect()
    };
    let (invariants, liveness_checks) = (properties(false), properties(true));
    let checked = ALWAYS_CHECKED.map(|name| [name, "checked in every run"]);
    let always = [&invariants[..], &checked, &ending::PROPERTIES, &[STATE_IS_RESTORED]].concat();
    let eventually =
        [&liveness_checks[..], &[[builtin::REPLY, "every request is answered"]]].concat();
    let points: Vec<NameAndDescription> =
        metadata.points.iter().map(|point| [point.name, point.about]).collect();
    let quantities = metadata.quantities.iter().map(|quantity| [quantity.name, quantity.about]);
    let quantities: Vec<NameAndDescription> = quantities.chain(COMMON).chain(FACTS).collect();
    let measured = [&quantities[..], &points].concat();
    let named = |what: &str| format!("{}.{what}", metadata.name);
    let one = |what: &str| json!({ "$ref": format!("#/{NAMED}/{}", named(what)) });
    // A config with the key `points` declares names of its own.
    let is_open = config["properties"].get("points").is_some() && metadata.runs_programs;
    let point_keys = |names: &[NameAndDescription]| if is_open { json!({}) } else { keys(names) };
    let timed = json!({ "const": builtin::ANSWERED_WITHIN });
    let all = json!({ "const": "all", "description": "every invariant of the protocol" });
    let but = json!({ "type": "string", "pattern": "^not " });
    json!({
        NAMED: {
            named("always"): one_of(&always),
            named("eventually"): one_of(&eventually),
            named("points"): if is_open { json!({ "type": "string" }) } else { one_of(&points) },
            named("quantities"): one_of(&quantities),
        },
        "if": { "properties": { "protocol": { "const": metadata.name } }, "required": ["protocol"] },
        "then": { "properties": {
            "config": config,
            "swarm": { "properties": { "config": varied } },
            "measure": one_or_more(&[one("quantities"), one("points")]),
            "run": { "properties": { "until": one_or_more(&[one("points")]) } },
            "expect": { "properties": {
                "always": one_or_more(&[one("always"), all, but]),
                "eventually": keys(&eventually),
                "sometimes": one_or_more(&[one("points")]),
                "often": point_keys(&points),
                "measured": point_keys(&measured),
                "violated": one_or_more(&[one("always"), one("eventually"), timed]),
            } },
        } },
    })
}

fn one_of(words: &[NameAndDescription]) -> Value {
    let words = words.iter().map(|[name, about]| json!({ "const": name, "description": about }));
    json!({ "anyOf": words.collect::<Vec<_>>() })
}

/// Extends a schema so that every key, at any depth, also accepts null (`~`).
fn or_null(mut schema: Value) -> Value {
    let keys = schema.get_mut("properties").and_then(Value::as_object_mut);
    for value in keys.into_iter().flat_map(Map::values_mut) {
        *value = or_null(value.take());
        if let Some(kinds) = value.get_mut("type").and_then(Value::as_array_mut) {
            kinds.push("null".into());
        }
    }
    schema
}

/// Builds a schema that accepts one of `values`, or a list of them.
fn one_or_more(values: &[Value]) -> Value {
    let list = json!({ "type": "array", "items": { "anyOf": values } });
    let either = [values, &[list]].concat();
    json!({ "anyOf": either })
}

/// Builds the schema of a map that accepts only these keys.
fn keys(words: &[NameAndDescription]) -> Value {
    let keys = words.iter().map(|[name, about]| ((*name).into(), json!({ "description": about })));
    json!({ "properties": keys.collect::<Map<_, _>>(), "additionalProperties": false })
}

fn of_shape(shape: &InferredSchema) -> Value {
    if shape.is_any {
        return Value::Bool(true);
    }
    let mut schema = Map::new();
    let mut kinds = Vec::new();
    if shape.is_scalar {
        kinds.extend(["string", "number", "boolean"]);
    } else if shape.is_text {
        kinds.push("string");
        kinds.extend(shape.is_whole_number.then_some("number"));
    } else if shape.is_whole_number || shape.is_number {
        kinds.extend(["number", "string"]);
        // Also accept numeric strings, because other YAML parsers read `1_000` as a string.
        schema.insert("pattern".into(), "^[0-9][0-9_]*([.][0-9]+)?$".into());
    } else if shape.is_bool {
        kinds.extend(["boolean", "string"]);
        schema.insert("pattern".into(), "^([Yy]es|[Nn]o|[Oo]n|[Oo]ff|YES|NO|ON|OFF)$".into());
    }
    if let Some(items) = &shape.items {
        kinds.push("array");
        schema.insert("items".into(), of_shape(items));
    }
    if let Some(value) = &shape.any_key {
        kinds.push("object");
        schema.insert("additionalProperties".into(), of_shape(value));
    } else if !shape.keys.is_empty() {
        kinds.push("object");
        let keys = shape.keys.iter().map(|(key, value)| ((*key).into(), of_shape(value)));
        schema.insert("properties".into(), keys.collect::<Map<_, _>>().into());
        schema.insert("additionalProperties".into(), false.into());
    }
    if !shape.words.is_empty() {
        schema.insert("enum".into(), shape.words.clone().into());
    } else if !kinds.is_empty() {
        schema.insert("type".into(), kinds.into());
    }
    if let Some(about) = &shape.about {
        schema.insert("description".into(), about.as_str().into());
    }
    schema.into()
}
