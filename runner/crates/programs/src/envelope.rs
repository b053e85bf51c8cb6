//! The fields around the body of a message, checked as in Maelstrom's `net.clj`.

use std::collections::BTreeMap;

use serde_json::value::RawValue;

const FIELDS: [&str; 4] = ["src", "dest", "body", "id"];

/// Says what is wrong with the envelope of a message. A missing `src` stands for the sender.
pub(crate) fn check(line: &str, exists: impl Fn(&str) -> bool) -> Result<(), String> {
    let fields: BTreeMap<String, &RawValue> =
        serde_json::from_str(line).map_err(|_| "a message must be a JSON object")?;
    if let Some(other) = fields.keys().find(|name| !FIELDS.contains(&name.as_str())) {
        return Err(format!("the field `{other}` belongs inside `body`"));
    }
    let is_known =
        |source: &str| serde_json::from_str::<String>(source).is_ok_and(|it| exists(&it));
    match fields.get("src").map(|source| source.get()) {
        Some(source) if !is_known(source) => {
            Err(format!("`src` is {source}, but must be the `node_id` from the `init` message"))
        }
        _ => Ok(()),
    }
}
