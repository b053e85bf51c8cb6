//! The JSON envelope (`src`, `dest` and `body`) around each message. Envelopes are validated by the same rules as in
//! Maelstrom's `net.clj`.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::value::RawValue;
use sim_core::ClientId;

const FIELDS: [&str; 4] = ["src", "dest", "body", "id"];

/// A message parsed from one line of a program's standard output.
#[derive(Deserialize)]
pub(crate) struct Envelope<'a> {
    pub(crate) src: Option<String>,
    pub(crate) dest: String,
    #[serde(borrow)]
    pub(crate) body: &'a RawValue,
}

impl Envelope<'_> {
    /// Returns the `msg_id` of the request that this message replies to.
    pub(crate) fn in_reply_to(&self) -> Option<u32> {
        #[derive(Deserialize)]
        struct Reply {
            in_reply_to: u32,
        }
        serde_json::from_str::<Reply>(self.body.get()).ok().map(|reply| reply.in_reply_to)
    }
}

/// Validates the envelope of a message. A missing `src` defaults to the sender.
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

/// Parses a client name such as `c1`.
pub(crate) fn client(name: &str) -> Option<ClientId> {
    name.strip_prefix('c')?.parse::<u32>().ok()?.checked_sub(1).map(ClientId)
}

/// Wraps a body in an envelope, for delivery to a program.
pub(crate) fn envelope(from: &str, to: &str, body: &str) -> String {
    format!("{{\"src\":\"{from}\",\"dest\":\"{to}\",\"body\":{body}}}")
}
