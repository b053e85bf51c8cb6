//! Handles client operations, which a replica executes immediately and without coordination. Each update produces a
//! small piece of state, called a delta, which is merged into the replica's state. Almeida et al. (2018) call such
//! updates *delta-mutators*.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replies::ReplyValidator;

use super::register::RegisterWrite;
use super::set::OrSet;
use super::wire::{Command, Record, Reply, Update};
use super::{Counter, CounterEntry, CrdtState, Dot, DotSet, Register, Replica};

impl Replica {
    /// Handles a client's request.
    pub(super) fn on_command(&mut self, cx: &mut Context<Self>, id: RequestId, command: Command) {
        if self.config.data_type.is_some_and(|data_type| !data_type.has(&command)) {
            cx.reached("unsupported_operation");
            return cx.redirect(id, None);
        }
        if let Some(reply) = self.read(&command) {
            return cx.reply(id, reply);
        }
        if self.done.get(&id.client).is_some_and(|done| *done > id.number) {
            return; // Ignore a delayed duplicate of an earlier request.
        }
        if self.is_duplicate(id) {
            cx.reached("duplicate_request");
        } else {
            self.update(cx, id, command);
        }
        cx.reply(id, Reply::Done);
    }

    /// Executes `command` if it is a read. Returns `None` for an update.
    fn read(&self, command: &Command) -> Option<Reply> {
        let CrdtState { counter, set, register, .. } = &self.state;
        match command {
            Command::Count => Some(Reply::Number(counter.value())),
            Command::Members if set.is_empty() => Some(Reply::Nothing),
            Command::Members => Some(Reply::Members(self.listed().collect())),
            Command::Read => {
                Some(register.0.map_or(Reply::Nothing, |write| Reply::Number(write.value)))
            }
            _ => None,
        }
    }

    /// Applies an update and makes it durable. Other replicas receive it through anti-entropy.
    fn update(&mut self, cx: &mut Context<Self>, id: RequestId, command: Command) {
        let by = self.identity();
        let dot = Dot { by, number: self.state.known.up_to(by) + 1 };
        let delta = self.delta(cx, dot, command);
        self.apply(by, &delta);
        self.done.insert(id.client, id.number);
        let (delta, update) = (Rc::new(delta), Some(Update { dot, id, command }));
        cx.write(Record { delta: Rc::clone(&delta), update });
        self.make_update_durable(cx);
        self.buffer_delta(self.me, delta);
        self.metrics.updated(cx.now());
    }

    /// Returns the smallest delta that applies `command` when it is merged into a replica's state.
    fn delta(&self, cx: &mut Context<Self>, dot: Dot, command: Command) -> CrdtState {
        let mut delta = CrdtState { known: DotSet::from_iter([dot]), ..CrdtState::default() };
        match command {
            Command::Increment(amount) => {
                let CounterEntry { up, down } = self.state.counter.tally(dot.by);
                delta.counter =
                    Counter::of(dot.by, CounterEntry { up: up + i64::from(amount), down });
            }
            Command::Decrement(amount) => {
                let tally = self.state.counter.tally(dot.by);
                delta.counter = Counter::of(dot.by, self.decremented(tally, amount.into()));
            }
            Command::Add(element) => {
                if self.state.set.contains(element) {
                    cx.reached("added_again");
                }
                if self.adds(element) {
                    // Replace this node's earlier addition of the element, so that at most one addition per node is
                    // stored.
                    let additions = self.state.set.additions(element);
                    delta.known.extend(additions.filter(|addition| addition.by == dot.by));
                    delta.set = OrSet::of(element, dot);
                }
            }
            // Remove only the additions of this element that the replica has already seen, so that concurrent additions
            // survive.
            Command::Remove(element) => delta.known.extend(self.state.set.additions(element)),
            Command::Write(value) => {
                let stamp = self.state.register.next_stamp(dot.by, cx.wall(), self.config.flaw);
                if stamp.millis > cx.wall().as_nanos() / 1_000_000 {
                    cx.reached("clock_behind");
                }
                delta.register = Register(Some(RegisterWrite { stamp, value }));
            }
            Command::Count | Command::Members | Command::Read => {}
        }
        delta
    }
}

impl ReplyValidator for Replica {
    fn account(&self, id: RequestId, command: &Command, reply: &Reply) -> Result<(), String> {
        let CrdtState { counter, set, register, .. } = &self.state;
        let is_right = match (command, reply) {
            (Command::Count, Reply::Number(value)) => *value == counter.value(),
            (Command::Members, Reply::Members(elements)) => {
                !set.is_empty() && set.iter().eq(elements.iter().copied())
            }
            (Command::Members, Reply::Nothing) => set.is_empty(),
            (Command::Read, Reply::Number(value)) => {
                register.0.is_some_and(|write| write.value == *value)
            }
            (Command::Read, Reply::Nothing) => register.0.is_none(),
            (Command::Count | Command::Members | Command::Read, _) => false,
            (_, reply) => {
                let done = self.done.get(&id.client);
                *reply == Reply::Done && done.is_some_and(|done| *done >= id.number)
            }
        };
        if is_right { Ok(()) } else { Err(format!("the replica's state is `{:?}`", self.state)) }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::NodeId;

    use super::super::testing::{X, node, typed};
    use super::super::{Config, DataType};
    use super::*;
    use sim_protocol_parts::testing::TestNode;

    #[test]
    fn an_update_is_durable_before_the_reply() {
        let mut node = node(0, None);
        assert_eq!(
            node.deliver_request(1, Command::Increment(5)),
            ["write increment 5 as 1/n0", "flush", "=> c1#1 done"]
        );
        assert_eq!(
            node.deliver_request(1, Command::Increment(5)),
            ["reached duplicate_request", "=> c1#1 done"]
        );
        node.deliver_request(2, Command::Decrement(7));
        assert_eq!(node.deliver_request(3, Command::Count), ["=> c1#3 -2"]);
        assert!(
            node.deliver_request(1, Command::Increment(5)).is_empty(),
            "the request is delayed"
        );
    }

    #[test]
    fn a_removal_names_the_additions_that_it_has_seen() {
        let mut node = node(0, None);
        node.deliver_request(1, Command::Add(X));
        node.deliver_request(2, Command::Add(X));
        assert_eq!(format!("{:?}", node.state()), "x(2/n0); of ..2/n0");
        assert_eq!(node.deliver_request(3, Command::Members), ["=> c1#3 x"]);
        node.deliver_request(4, Command::Remove(X));
        assert_eq!(node.deliver_request(5, Command::Members), ["=> c1#5 nothing"]);
    }

    #[test]
    fn a_grow_only_counter_refuses_decrements() {
        let mut node = typed(DataType::GCounter);
        assert_eq!(
            node.deliver_request(1, Command::Decrement(2)),
            ["reached unsupported_operation", "=> c1#1 ask another"]
        );
    }

    #[test]
    fn a_restarted_replica_goes_on_counting() {
        let mut before = node(0, None);
        before.deliver_request(1, Command::Increment(5));
        let delta = Rc::new(before.state().clone());
        let id = sim_protocol_parts::testing::request(1);
        let dot = Dot { by: NodeId(0), number: 1 };
        let update = Some(Update { dot, id, command: Command::Increment(5) });
        let mut after: TestNode<Replica> = TestNode::new(0, 3, Config::default());
        after.restart_from([Record { delta, update }]);
        assert_eq!(after.deliver_request(1, Command::Increment(5))[0], "reached duplicate_request");
        assert_eq!(after.deliver_request(2, Command::Increment(3))[0], "write increment 3 as 2/n0");
        assert_eq!(after.deliver_request(3, Command::Count), ["=> c1#3 8"]);
    }
}
