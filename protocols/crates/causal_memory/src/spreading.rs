//! Writes of other nodes: each waits until all writes that led to it are there.

use sim_causal_store::VersionVector;
use sim_protocol_parts::prelude::*;

use super::wire::{Message, Record, Timer, Write};
use super::{CausalMemory, rules};

impl CausalMemory {
    /// Tells a random node which writes this one has.
    pub(super) fn start_comparison(&self, cx: &mut Context<Self>) {
        let another = cx.sample(1);
        cx.multicast(another, Message::Known(self.known.clone()));
        cx.set_timer(Timer::AntiEntropy, self.config.anti_entropy);
    }

    /// Sends another node the writes that it lacks, and asks for those that this node lacks.
    pub(super) fn on_known(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        theirs: &VersionVector,
    ) {
        self.note_known(cx, from, theirs);
        if self.known != *theirs {
            let (writes, known) = (self.missing_in(theirs), self.known.clone());
            cx.send(from, Message::Missing { writes, known });
        }
    }

    /// Takes the writes that this node lacked, and sends the other one those that it lacks.
    pub(super) fn on_missing(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        writes: &[Rc<Write>],
        theirs: &VersionVector,
    ) {
        self.take_in(cx, writes);
        self.note_known(cx, from, theirs);
        let missing = self.missing_in(theirs);
        if !missing.is_empty() {
            cx.send(from, Message::Writes(missing));
        }
    }

    /// The writes of this node that another one has not applied.
    pub(super) fn missing_in(&self, theirs: &VersionVector) -> Rc<[Rc<Write>]> {
        let missing = self.known.iter().flat_map(|last| {
            let first = (last.by, theirs.latest(last.by) + 1);
            self.log.range(first..=(last.by, u64::MAX)).map(|(_, write)| Rc::clone(write))
        });
        missing.collect()
    }

    /// Applies writes from elsewhere, each after those that led to it.
    pub(super) fn take_in(&mut self, cx: &mut Context<Self>, writes: &[Rc<Write>]) {
        for write in writes.iter().filter(|write| !self.known.contains(write.dot)) {
            self.early.insert((write.dot.by, write.dot.number), Rc::clone(write));
        }
        let mut is_news = false;
        while let Some(write) = self.next_due() {
            let key = write.key;
            cx.write(Record::Write(Rc::clone(&write)));
            self.apply(write);
            self.note_conflict(cx, key);
            is_news = true;
        }
        if writes.iter().any(|it| self.early.contains_key(&(it.dot.by, it.dot.number))) {
            cx.reached("early");
        }
        if is_news {
            cx.flush();
            self.serve_waiting(cx);
        }
    }

    /// Takes out a write that can be applied. Only the first one of each node can be.
    fn next_due(&mut self) -> Option<Rc<Write>> {
        let mut from = NodeId(0);
        while let Some((&place, write)) = self.early.range((from, 0)..).next() {
            if rules::is_due(write, &self.known, self.config.flaw) {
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
    use super::super::testing::{Client, node};
    use super::*;

    /// Ann writes `x` at the first node, and Bob, who reads it there, answers in `y` at the second one. Both writes, by
    /// node.
    fn question_and_answer() -> [Rc<Write>; 2] {
        let mut nodes = [0, 1].map(|me| node(me, None));
        Client::default().does(&mut nodes[0], "put x 1");
        let question = Rc::clone(&nodes[0].log[&(NodeId(0), 1)]);
        nodes[1].hears(0, Message::Writes([Rc::clone(&question)].into()));
        let mut bob = Client::default();
        bob.does(&mut nodes[1], "get x");
        bob.does(&mut nodes[1], "put y 2");
        [question, Rc::clone(&nodes[1].log[&(NodeId(1), 1)])]
    }

    #[test]
    fn a_write_waits_for_those_that_led_to_it() {
        let [question, answer] = question_and_answer().map(|write| Message::Writes([write].into()));
        let (mut correct, mut flawed) = (node(2, None), node(2, Some(Flaw::OrdersEachNode)));
        assert_eq!(correct.hears(1, answer.clone()), ["reached early"]);
        let both = ["write x = 1 (1/n0)", "write y = 2 (1/n1) after 1/n0", "flush"];
        assert_eq!(correct.hears(0, question), both);
        assert_eq!(flawed.hears(1, answer), ["write y = 2 (1/n1) after 1/n0", "flush"]);
    }

    #[test]
    fn two_nodes_exchange_what_each_of_them_lacks() {
        let mut nodes = [0, 1].map(|me| node(me, None));
        Client::default().does(&mut nodes[0], "put x 1");
        Client::default().does(&mut nodes[1], "put y 2");
        let known = nodes.each_ref().map(|node| node.known.clone());
        let told = nodes[1].hears(0, Message::Known(known[0].clone()));
        assert_eq!(told, ["-> n0 Missing(y = 2 (1/n1); of 1/n1)"]);
        let writes = nodes[1].missing_in(&known[0]);
        let told = nodes[0].hears(1, Message::Missing { writes, known: known[1].clone() });
        assert_eq!(told, ["write y = 2 (1/n1)", "flush", "-> n1 Writes(x = 1 (1/n0))"]);
        assert!(nodes[0].hears(1, Message::Known(nodes[0].known.clone())).is_empty());
    }
}
