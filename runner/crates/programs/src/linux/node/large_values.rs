//! Asks the client program to make a few writes large, so that records span pages, packets and segments of a log.

use std::cell::Cell;
use std::rc::Rc;

use serde_json::Value;
use sim_core::internal::hash::content;
use sim_core::internal::rng::RngKey;

use crate::workloads::message::Request;

/// One write in this many is marked. That spreads five of them over the hundred writes of an ordinary run.
const ONE_IN: u64 = 12;

/// A node's view of the large writes of its run.
pub(super) struct LargeValues {
    limit: u32,
    marked: Rc<Marked>,
}

/// How many writes all nodes have marked.
#[derive(Default)]
pub(super) struct Marked(Cell<u32>);

impl LargeValues {
    pub(super) fn new(limit: u32) -> Self {
        Self { limit, marked: Rc::default() }
    }

    pub(super) fn join_run(&mut self, marked: Rc<Marked>) {
        self.marked = marked;
    }

    /// Returns the request with `large: true`, if it is chosen. The choice depends on the value, which shrinking keeps.
    pub(super) fn mark(&self, mut body: Value, key: RngKey) -> Option<Request> {
        let marked = self.marked.0.get();
        let value = body["value"].as_u64().filter(|_| body["type"] == "write")?;
        if marked >= self.limit || key.about(content(&("large", value))).draw().below(ONE_IN) > 0 {
            return None;
        }
        self.marked.0.set(marked + 1);
        body["large"] = true.into();
        Some(Request::new(&body))
    }
}
