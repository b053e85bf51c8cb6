//! The server code that handles view changes, pings the view service, and processes messages when acting as the backup.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::LogSummary;
use sim_protocol_parts::state::{Operation, ReplicatedStateMachine};

use super::primary::PrimaryState;
use super::wire::{Message, Record, Timer, View};
use super::{Config, PrimaryBackupNode, VIEW_SERVICE};

/// A server, which acts as the primary, the backup or an idle spare.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Server<M: StateMachine> {
    pub(super) me: NodeId,
    pub(super) config: Config,
    /// The latest view known to this server.
    pub(super) view: View,
    pub(super) state: ReplicatedStateMachine<M>,
    /// The latest view in which this server received a state transfer.
    state_view: u64,
    /// The in-memory state that only a primary needs, or `None` if this server is not the primary.
    pub(super) primary: Option<PrimaryState<M>>,
    /// The number of ping intervals since the last message arrived.
    silent: u32,
}

impl<M: StateMachine> Server<M> {
    pub(super) fn new(me: NodeId, config: Config) -> Self {
        let (view, state) = (View::default(), ReplicatedStateMachine::default());
        Self { me, config, view, state, state_view: 0, primary: None, silent: 0 }
    }

    /// Returns the latest view known to this server.
    #[must_use]
    pub const fn view(&self) -> View {
        self.view
    }

    /// The state machine, with all operations applied so far.
    #[must_use]
    pub const fn state(&self) -> &ReplicatedStateMachine<M> {
        &self.state
    }

    /// Returns whether this server believes that it is the primary.
    #[must_use]
    pub const fn is_primary(&self) -> bool {
        self.primary.is_some()
    }

    pub(super) fn is_backup(&self) -> bool {
        self.view.backup == Some(self.me)
    }

    /// Summarises the state, including how many operations would survive a failure of this server.
    pub(super) fn held(&self) -> LogSummary {
        let (digest, last) = (self.state.digest(), self.state.length());
        LogSummary { digest, committed: self.replicated_length(), last }
    }

    pub(super) fn role(&self) -> &'static str {
        match (self.is_primary(), self.is_backup()) {
            (true, _) => "primary",
            (_, true) => "backup",
            _ => "idle",
        }
    }

    pub(super) fn restore(&mut self, record: Record<M>) {
        match record {
            Record::View(view) => self.view = view,
            Record::Operation(operation) => drop(self.state.apply(&operation)),
            Record::State { view, state } => {
                self.state_view = view;
                self.state = *state;
            }
        }
    }

    /// Starts the server in the role that it has in the most recent view on its disk.
    pub(super) fn start(&mut self, cx: &mut Context<PrimaryBackupNode<M>>) {
        self.assume_role(cx);
        self.ping(cx);
    }

    /// Records that a message has arrived.
    pub(super) const fn reset_silence(&mut self) {
        self.silent = 0;
    }

    /// Handles the ping timer.
    ///
    /// If the server has not received any messages for a while, it tests its connection by pinging the view service
    /// with view number 0. The view service always answers such a ping. If there is still no reply, the server stops
    /// sending regular pings, so that the view service will replace it.
    pub(super) fn on_ping_timer(&mut self, cx: &mut Context<PrimaryBackupNode<M>>) {
        self.silent = self.silent.saturating_add(1);
        let silence = self.config.ping_interval.as_nanos().saturating_mul(u64::from(self.silent));
        let timeout = self.config.timeout.as_nanos();
        if self.is_receiving(silence) {
            return self.ping(cx);
        }
        cx.send(VIEW_SERVICE, Message::Ping { view: 0, ready: false });
        if silence <= timeout.saturating_mul(3) {
            return self.ping(cx);
        }
        cx.reached("isolation_detected");
        cx.set_timer(Timer::Ping, self.config.ping_interval);
    }

    /// Pings the view service.
    pub(super) fn ping(&self, cx: &mut Context<PrimaryBackupNode<M>>) {
        let ready = self.primary.as_ref().is_some_and(|primary| self.is_replaceable(primary));
        cx.send(VIEW_SERVICE, Message::Ping { view: self.view.number, ready });
        cx.set_timer(Timer::Ping, self.config.ping_interval);
    }

    /// Adopts `view` if it is newer than the current one.
    pub(super) fn on_view(&mut self, cx: &mut Context<PrimaryBackupNode<M>>, view: View) {
        if view.number <= self.view.number {
            return;
        }
        if self.is_backup() && view.primary == Some(self.me) {
            cx.reached("failover");
        }
        self.view = view;
        // Persist the view, so that this server still rejects messages from former primaries after it crashes and
        // restarts.
        cx.persist(Record::View(view));
        self.assume_role(cx);
        self.ping(cx);
    }

    /// Takes on the role that the current view assigns to this server.
    pub(super) fn assume_role(&mut self, cx: &mut Context<PrimaryBackupNode<M>>) {
        if self.view.primary != Some(self.me) {
            if self.primary.take().is_some() {
                cx.reached("primary_deposed");
                cx.cancel_timer(Timer::Retry);
            }
            return;
        }
        self.become_primary(cx);
    }

    /// Handles a state transfer from the primary.
    pub(super) fn on_state(
        &mut self,
        cx: &mut Context<PrimaryBackupNode<M>>,
        from: NodeId,
        view: u64,
        state: ReplicatedStateMachine<M>,
    ) {
        if !self.accepts_from(cx, from, view) {
            return;
        }
        let has_more = self.state_view == view && self.state.length() > state.length();
        if has_more {
            cx.reached("stale_state_transfer");
        }
        if self.should_install(has_more) {
            self.state_view = view;
            self.state = state;
            let state = Box::new(self.state.clone());
            cx.checkpoint(vec![Record::View(self.view), Record::State { view, state }]);
            cx.flush();
        }
        cx.send(from, Message::Acknowledge { view, length: self.state.length() });
    }

    /// Applies and acknowledges the operations that the primary has forwarded.
    pub(super) fn on_forward(
        &mut self,
        cx: &mut Context<PrimaryBackupNode<M>>,
        from: NodeId,
        view: u64,
        after: u64,
        operations: Vec<Operation<M::Command>>,
    ) {
        if !self.accepts_from(cx, from, view)
            || self.state_view < view
            || self.state.length() < after
        {
            return;
        }
        let known = self.state.length() - after;
        let new_operations =
            operations.into_iter().skip(usize::try_from(known).unwrap_or(usize::MAX));
        for operation in new_operations {
            self.state.apply(&operation);
            cx.write(Record::Operation(operation));
        }
        self.make_durable(cx);
        cx.send(from, Message::Acknowledge { view, length: self.state.length() });
    }

    /// Returns `true` if `view` is the current view and this server is its backup. If `view` is out of date, this also
    /// tells the sender that it is no longer the primary.
    fn accepts_from(
        &self,
        cx: &mut Context<PrimaryBackupNode<M>>,
        from: NodeId,
        view: u64,
    ) -> bool {
        if view < self.view.number {
            cx.reached("old_primary_refused");
            cx.send(from, self.answer_to_deposed(view));
        }
        self.watch(cx, from);
        view == self.view.number && self.is_backup()
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{Node, PUT, node, view};
    use super::*;
    use sim_protocol_parts::kv::Kv;
    use sim_protocol_parts::testing::request;

    fn forward(view: u64, after: u64, number: u32) -> Message<Kv> {
        let id = request(number);
        Message::Forward { view, after, operations: vec![Operation { id, command: PUT }] }
    }

    /// Returns the backup of view 1, after it has received the primary's state.
    fn backup(flaw: Option<Flaw>) -> Node {
        let mut node = node(1, flaw);
        node.deliver_message(0, Message::View(view(1, 2, Some(1))));
        let takes = node.deliver_message(2, Message::State { view: 1, state: Box::default() });
        assert_eq!(takes.last().expect("an acknowledgement"), "-> n2 Acknowledge(view 1, 0)");
        node
    }

    #[test]
    fn a_backup_has_what_it_acknowledges_on_its_disk() {
        let mut node = backup(None);
        let acknowledges = "-> n2 Acknowledge(view 1, 1)";
        assert_eq!(
            node.deliver_message(2, forward(1, 0, 1)),
            ["write Operation(c1#1 put x 1)", "flush", acknowledges]
        );
        assert_eq!(
            node.deliver_message(2, forward(1, 0, 1)).last().expect("a reply"),
            acknowledges
        );
        let late = node.deliver_message(2, Message::State { view: 1, state: Box::default() });
        assert_eq!(late, ["reached stale_state_transfer", acknowledges]);
    }

    #[test]
    fn a_server_that_knows_a_later_view_refuses_an_old_primary() {
        let mut node = backup(None);
        node.deliver_message(0, Message::View(view(2, 1, None)));
        assert_eq!(
            node.deliver_message(2, forward(1, 0, 1)),
            ["reached old_primary_refused", "-> n2 View(view 2, primary n1)"]
        );
    }

    #[test]
    fn a_server_that_receives_nothing_stops_pinging() {
        let mut node = backup(None);
        let (ping, asks) = ("-> n0 Ping(view 1)", "-> n0 Ping(view 0)");
        let timer = "timer Ping in 50ms";
        for _ in 0..4 {
            assert_eq!(node.fire_timer(Timer::Ping), [ping, timer]);
        }
        for _ in 4..12 {
            assert_eq!(node.fire_timer(Timer::Ping), [asks, ping, timer]);
        }
        assert_eq!(node.fire_timer(Timer::Ping), [asks, "reached isolation_detected", timer]);
        assert!(node.deliver_message(0, Message::View(view(1, 2, Some(1)))).is_empty());
        assert_eq!(node.fire_timer(Timer::Ping), [ping, timer]);
    }

    #[test]
    fn a_backup_without_the_state_accepts_no_operations() {
        let mut node = node(1, None);
        node.deliver_message(0, Message::View(view(1, 2, Some(1))));
        assert!(node.deliver_message(2, forward(1, 0, 1)).is_empty());
    }
}
