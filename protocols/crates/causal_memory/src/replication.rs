//! Replication: a write from another node is buffered until all of its dependencies have been applied.

use sim_causal_store::VersionVector;
use sim_protocol_parts::prelude::*;

use super::wire::{Message, Timer, Write};
use super::{CausalMemoryNode, rules};

impl CausalMemoryNode {
    /// Starts an anti-entropy exchange by sending this node's version vector to a random peer.
    pub(super) fn start_anti_entropy(&self, cx: &mut Context<Self>) {
        let another = cx.sample(1);
        cx.multicast(another, Message::Known(self.known.clone()));
        cx.set_timer(Timer::AntiEntropy, self.config.anti_entropy);
    }

    /// Handles a peer's version vector. If it differs from the local vector, replies with the local vector and the
    /// writes that the peer is missing.
    pub(super) fn on_known(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        theirs: &VersionVector,
    ) {
        self.try_finish_retirement(cx, from, theirs);
        if self.known != *theirs {
            let (writes, known) = (self.missing_in(theirs), self.known.clone());
            cx.send(from, Message::Missing { writes, known });
        }
    }

    /// Applies the writes that this node was missing, and sends back any that the peer is missing.
    pub(super) fn on_missing(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        writes: &[Rc<Write>],
        theirs: &VersionVector,
    ) {
        self.receive_writes(cx, writes);
        self.try_finish_retirement(cx, from, theirs);
        let missing = self.missing_in(theirs);
        if !missing.is_empty() {
            cx.send(from, Message::Writes(missing));
        }
    }

    /// Returns the writes in this node's log that are not covered by `theirs`.
    pub(super) fn missing_in(&self, theirs: &VersionVector) -> Rc<[Rc<Write>]> {
        let missing = self.known.iter().filter(|last| !theirs.contains(*last)).flat_map(|last| {
            let first = (last.by, theirs.latest(last.by) + 1);
            self.log.range(first..=(last.by, u64::MAX)).map(|(_, write)| Rc::clone(write))
        });
        missing.collect()
    }

    /// Applies remote writes in causal order, buffering those whose dependencies are missing.
    pub(super) fn receive_writes(&mut self, cx: &mut Context<Self>, writes: &[Rc<Write>]) {
        for write in writes.iter().filter(|write| !self.known.contains(write.dot)) {
            self.early.insert((write.dot.by, write.dot.number), Rc::clone(write));
        }
        let mut has_changed = false;
        while let Some(write) = self.pop_ready_write() {
            let key = write.key;
            cx.write(Rc::clone(&write));
            self.apply(write);
            self.note_conflict(cx, key);
            has_changed = true;
        }
        if writes.iter().any(|write| self.early.contains_key(&(write.dot.by, write.dot.number))) {
            cx.reached("dependency_missing");
        }
        if has_changed {
            cx.flush();
            self.serve_waiting(cx);
        }
    }

    /// Removes and returns a buffered write that is ready to apply. Only the earliest write from each node can be
    /// ready.
    fn pop_ready_write(&mut self) -> Option<Rc<Write>> {
        let mut from = NodeId(0);
        while let Some((&place, write)) = self.early.range((from, 0)..).next() {
            if rules::is_ready(write, &self.known, self.config.flaw) {
                return self.early.remove(&place);
            }
            from = NodeId(place.0.0 + 1);
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::super::Flaw;
    use super::super::testing::{TestClient, node};
    use super::*;

    /// Returns two causally related writes. One client writes `x` on the first node. Another client then reads `x` and
    /// writes `y` on the second node.
    fn question_and_answer() -> [Rc<Write>; 2] {
        let mut nodes = [0, 1].map(|me| node(me, None));
        TestClient::default().execute(&mut nodes[0], "put x 1");
        let question = Rc::clone(&nodes[0].log[&(NodeId(0), 1)]);
        nodes[1].deliver_message(0, Message::Writes([Rc::clone(&question)].into()));
        let mut bob = TestClient::default();
        bob.execute(&mut nodes[1], "get x");
        bob.execute(&mut nodes[1], "put y 2");
        [question, Rc::clone(&nodes[1].log[&(NodeId(1), 1)])]
    }

    #[test]
    fn a_write_waits_for_its_dependencies() {
        let [question, answer] = question_and_answer().map(|write| Message::Writes([write].into()));
        let (mut correct, mut flawed) = (node(2, None), node(2, Some(Flaw::FifoOrderOnly)));
        assert_eq!(correct.deliver_message(1, answer.clone()), ["reached dependency_missing"]);
        let both = ["write x = 1 (1/n0)", "write y = 2 (1/n1) after 1/n0", "flush"];
        assert_eq!(correct.deliver_message(0, question), both);
        assert_eq!(flawed.deliver_message(1, answer), ["write y = 2 (1/n1) after 1/n0", "flush"]);
    }

    #[test]
    fn two_nodes_exchange_what_each_of_them_lacks() {
        let mut nodes = [0, 1].map(|me| node(me, None));
        TestClient::default().execute(&mut nodes[0], "put x 1");
        TestClient::default().execute(&mut nodes[1], "put y 2");
        let known = nodes.each_ref().map(|node| node.known.clone());
        let effects = nodes[1].deliver_message(0, Message::Known(known[0].clone()));
        assert_eq!(effects, ["-> n0 Missing(y = 2 (1/n1); of 1/n1)"]);
        let writes = nodes[1].missing_in(&known[0]);
        let effects =
            nodes[0].deliver_message(1, Message::Missing { writes, known: known[1].clone() });
        assert_eq!(effects, ["write y = 2 (1/n1)", "flush", "-> n1 Writes(x = 1 (1/n0))"]);
        assert!(nodes[0].deliver_message(1, Message::Known(nodes[0].known.clone())).is_empty());
    }
}
