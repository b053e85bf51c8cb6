//! The JSON body of a request, a reply or a message between Maelstrom's nodes.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use serde_json::Value;
use sim_core::RequestId;

use crate::workloads::wide;

/// A message between nodes.
#[derive(Clone, PartialEq, Eq)]
pub struct Message {
    /// The message body, as the text of a JSON object.
    body: Rc<str>,
    /// The message's `src` field, if it does not name the node that actually sent the message. This happens when a node
    /// forwards a request unchanged, so that the receiver replies directly to the client.
    source: Option<Rc<str>>,
}

impl Hash for Message {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.body.hash(state);
        self.source.iter().for_each(|source| source.hash(state));
    }
}

/// The body of a request or a reply.
pub type Request = Message;

impl Message {
    pub(crate) fn new(body: &Value) -> Self {
        Self::from_text(&body.to_string())
    }

    pub(crate) fn from_text(body: &str) -> Self {
        Self::with_source(body, None)
    }

    pub(crate) fn with_source(body: &str, source: Option<Rc<str>>) -> Self {
        Self { body: body.into(), source }
    }

    /// Prepares this request for delivery to a program. Returns the name of the client that sent it, and the body with
    /// a `msg_id` field added.
    pub(crate) fn sent_as(&self, id: RequestId) -> (String, String) {
        let fields = self.body.strip_suffix('}').expect("a request is an object");
        (format!("c{}", id.client.0 + 1), format!("{fields},\"msg_id\":{}}}", id.number))
    }

    pub(crate) fn body(&self) -> &str {
        &self.body
    }

    pub(crate) fn source(&self) -> Option<&str> {
        self.source.as_deref()
    }

    /// Parses the body.
    pub(crate) fn value(&self) -> Value {
        wide::parse(&self.body).unwrap_or_default()
    }
}

/// Shows the message type, followed by the other fields.
impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Ok(Value::Object(mut fields)) = wide::parse(&self.body) else {
            return f.write_str(&self.body);
        };
        if let Some(Value::String(kind)) = fields.remove("type") {
            write!(f, "{kind}")?;
        }
        for (name, value) in &fields {
            write!(f, " {name} {}", wide::print(value))?;
        }
        self.source.iter().try_for_each(|source| write!(f, " (src {source})"))
    }
}
