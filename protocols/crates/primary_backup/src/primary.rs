//! The primary, which replies to a request once the backup has acknowledged it.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::state::Operation;

use super::PrimaryBackupNode;
use super::server::Server;
use super::wire::{Message, Record, Timer};

/// The volatile state of a primary.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct PrimaryState<M: StateMachine> {
    /// The number of operations that the backup has acknowledged, or `None` until the state transfer completes.
    acknowledged: Option<u64>,
    /// The operations that the backup has not acknowledged yet.
    pub(super) unacknowledged: VecDeque<Operation<M::Command>>,
    /// Replies that are held back until the backup acknowledges their operations.
    waiting: VecDeque<PendingReply<M::Output>>,
}

/// A reply that may be sent once the backup has acknowledged the first `after` operations.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct PendingReply<O> {
    after: u64,
    id: RequestId,
    output: O,
}

impl<M: StateMachine> PrimaryState<M> {
    /// Returns whether the backup has acknowledged the state transfer, and could therefore take over.
    pub(super) const fn is_backed_up(&self) -> bool {
        self.acknowledged.is_some()
    }
}

impl<M: StateMachine> Server<M> {
    /// Makes this server the primary and starts a state transfer to the backup. This is called on entering a new view
    /// and after a restart. Pending replies from an earlier view are kept, because the clients are still waiting for
    /// them.
    pub(super) fn become_primary(&mut self, cx: &mut Context<PrimaryBackupNode<M>>) {
        let waiting = self.primary.take().map(|before| before.waiting);
        let (waiting, unacknowledged) = (waiting.unwrap_or_default(), VecDeque::new());
        self.primary = Some(PrimaryState { acknowledged: None, unacknowledged, waiting });
        self.answer(cx);
        self.update_backup(cx);
    }

    /// Executes a client's request, or redirects the client to the primary.
    pub(super) fn on_request(
        &mut self,
        cx: &mut Context<PrimaryBackupNode<M>>,
        id: RequestId,
        command: M::Command,
    ) {
        if !self.is_primary() {
            let primary = self.view.primary.filter(|primary| *primary != self.me);
            return cx.redirect(id, primary);
        }
        let output = if self.state.sessions().is_past(id) {
            cx.reached("duplicate_request_answered");
            self.state.sessions().output(id).cloned()
        } else {
            let operation = Operation { id, command };
            // Persist the operation before forwarding it. Otherwise, after a crash, the backup could have an operation
            // that the primary has lost.
            cx.persist(Record::Operation(operation.clone()));
            let output = self.state.apply(&operation);
            if let Some(primary) = self.primary.as_mut().filter(|_| self.view.backup.is_some()) {
                primary.unacknowledged.push_back(operation);
            }
            output
        };
        let after = self.state.length();
        if let (Some(primary), Some(output)) = (&mut self.primary, output) {
            primary.waiting.push_back(PendingReply { after, id, output });
        }
        self.answer(cx);
        if self.primary.as_ref().is_some_and(PrimaryState::is_backed_up) {
            self.update_backup(cx);
        }
    }

    /// Sends the backup everything that it has not acknowledged, and sets a retransmission timer.
    pub(super) fn update_backup(&self, cx: &mut Context<PrimaryBackupNode<M>>) {
        let (Some(primary), Some(backup)) = (&self.primary, self.view.backup) else { return };
        let view = self.view.number;
        let message = match primary.acknowledged {
            None => Message::State { view, state: Box::new(self.state.clone()) },
            Some(_) if self.is_up_to_date(primary) => return,
            Some(after) => {
                let operations = primary.unacknowledged.iter().cloned().collect();
                Message::Forward { view, after, operations }
            }
        };
        cx.send(backup, message);
        cx.set_timer(Timer::Retry, self.config.retry);
    }

    /// Handles the backup's acknowledgement of the first `length` operations.
    pub(super) fn on_acknowledge(
        &mut self,
        cx: &mut Context<PrimaryBackupNode<M>>,
        from: NodeId,
        view: u64,
        length: u64,
    ) {
        if view != self.view.number || self.view.backup != Some(from) {
            return;
        }
        let Some(primary) = &mut self.primary else { return };
        let is_first = primary.acknowledged.is_none();
        if primary.acknowledged.is_some_and(|before| length <= before) {
            return;
        }
        let missing =
            usize::try_from(self.state.length().saturating_sub(length)).unwrap_or(usize::MAX);
        // Ignore a stale acknowledgement that was sent before this server crashed. The operations that the backup would
        // need next are no longer buffered, so they could not be forwarded.
        let Some(confirmed) = primary.unacknowledged.len().checked_sub(missing) else { return };
        primary.acknowledged = Some(length);
        primary.unacknowledged.drain(..confirmed);
        self.answer(cx);
        if is_first {
            // The state transfer is complete, so tell the view service that the backup is ready to take over.
            self.ping(cx);
            self.update_backup(cx);
        }
    }

    /// Sends the pending replies for all operations that can no longer be lost if this server fails.
    fn answer(&mut self, cx: &mut Context<PrimaryBackupNode<M>>) {
        let replicated_length = self.replyable_length();
        let Some(primary) = &mut self.primary else { return };
        let ready =
            primary.waiting.iter().take_while(|answer| answer.after <= replicated_length).count();
        for answer in primary.waiting.drain(..ready) {
            cx.reply(answer.id, answer.output);
        }
    }

    /// Returns the number of operations that would survive a failure of this server. Normally, this is the number that
    /// the backup has acknowledged. If there is no backup, all operations count, because the primary cannot be replaced
    /// and will recover them from its own disk.
    pub(super) fn replicated_length(&self) -> u64 {
        match (&self.primary, self.view.backup) {
            (Some(primary), Some(_)) => primary.acknowledged.unwrap_or(0),
            _ => self.state.length(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{GET, Node, PUT, node, view};
    use super::*;
    use sim_protocol_parts::kv::Kv;
    use sim_protocol_parts::testing::request;

    const fn ack(view: u64, length: u64) -> Message<Kv> {
        Message::Acknowledge { view, length }
    }

    /// Returns the primary of view 1, after its backup (node 2) has acknowledged the state transfer.
    fn primary(flaw: Option<Flaw>) -> Node {
        let mut node = node(1, flaw);
        node.deliver_message(0, Message::View(view(1, 1, Some(2))));
        node.deliver_message(2, ack(1, 0));
        node
    }

    #[test]
    fn reads_and_writes_wait_for_the_backup() {
        let mut node = primary(None);
        let forward = "-> n2 Forward(view 1, after 0, [c1#1 put x 1])";
        assert_eq!(
            node.deliver_request(1, PUT),
            ["write Operation(c1#1 put x 1)", "flush", forward, "timer Retry in 50ms"]
        );
        assert_eq!(node.deliver_message(2, ack(1, 1)), ["=> c1#1 done"]);
        assert!(node.deliver_message(2, ack(1, 1)).is_empty(), "a duplicate");
        let reads = node.deliver_request(2, GET);
        assert_eq!(reads[2], "-> n2 Forward(view 1, after 1, [c1#2 get x])");
        assert_eq!(node.deliver_message(2, ack(1, 2)), ["=> c1#2 1"]);
        assert_eq!(
            node.deliver_request(2, GET),
            ["reached duplicate_request_answered", "=> c1#2 1"]
        );
    }

    #[test]
    fn it_acknowledges_a_view_when_the_backup_has_the_state() {
        let mut node = node(1, None);
        let begins = node.deliver_message(0, Message::View(view(1, 1, Some(2))));
        assert_eq!(begins[2..4], ["-> n2 State(view 1, after 0)", "timer Retry in 50ms"]);
        assert_eq!(begins[4], "-> n0 Ping(view 1)");
        assert_eq!(node.deliver_request(1, PUT).len(), 2, "the backup must have the state first");
        assert_eq!(
            node.deliver_message(2, ack(1, 0)),
            [
                "-> n0 Ping(view 1, ready)",
                "timer Ping in 50ms",
                "-> n2 Forward(view 1, after 0, [c1#1 put x 1])",
                "timer Retry in 50ms",
            ]
        );
    }

    #[test]
    fn a_primary_without_a_backup_replies_immediately() {
        let mut node = primary(None);
        node.deliver_request(1, PUT);
        let alone = node.deliver_message(0, Message::View(view(2, 1, None)));
        assert_eq!(alone[2], "=> c1#1 done");
        assert_eq!(node.deliver_request(2, GET).last().expect("an answer"), "=> c1#2 1");
    }

    #[test]
    fn an_acknowledgement_from_before_a_crash_is_ignored() {
        let mut node = node(1, None);
        let operation = Operation { id: request(1), command: PUT };
        let records = [Record::View(view(1, 1, Some(2))), Record::Operation(operation)];
        assert_eq!(node.restart_from(records)[0], "-> n2 State(view 1, after 1)");
        assert!(node.deliver_message(2, ack(1, 0)).is_empty());
        assert_eq!(node.deliver_message(2, ack(1, 1))[0], "-> n0 Ping(view 1, ready)");
    }

    #[test]
    fn a_flawed_primary_replies_without_its_backup() {
        let mut flawed = primary(Some(Flaw::RepliesWithoutReplicating));
        assert_eq!(flawed.deliver_request(1, PUT)[2], "=> c1#1 done");
        let mut flawed = primary(Some(Flaw::ReadsWithoutBackup));
        assert_eq!(flawed.deliver_request(1, GET), ["=> c1#1 absent"]);
    }
}
