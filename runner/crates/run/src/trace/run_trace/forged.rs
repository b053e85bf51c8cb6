//! Matches forged messages with the honest messages that they replace.

use std::rc::Rc;

use sim_core::NodeId;
use sim_core::protocol::Destination;

/// The messages that a Byzantine node would have sent in this step if it were honest, as (receivers, type, text).
#[derive(Default)]
pub(super) struct HonestMessages(Vec<(Destination, &'static str, Rc<str>)>);

impl HonestMessages {
    pub(super) fn would_send(&mut self, to: Destination, kind: &'static str, text: Rc<str>) {
        self.0.push((to, kind, text));
    }

    /// Finds the honest message that a forged message replaced, by looking for a message with the same type and
    /// receiver. Returns an empty string if there is no match, or `None` if the given message is not forged.
    pub(super) fn replaced_message(&self, to: NodeId, kind: &str, text: &str) -> Option<Rc<str>> {
        let is_for = |destination: &Destination| match destination {
            Destination::One(node) => *node == to,
            Destination::Many(nodes) => nodes.contains(to),
            Destination::Others => true,
        };
        let mut to_receiver = self.0.iter().filter(|(destination, ..)| is_for(destination));
        if to_receiver.clone().any(|(.., honest)| **honest == *text) {
            return None;
        }
        let same = to_receiver.find(|(_, of, _)| *of == kind);
        Some(same.map_or_else(|| Rc::from(""), |(.., honest)| Rc::clone(honest)))
    }
}
