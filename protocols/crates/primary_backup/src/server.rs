//! A server: its role in a view, and its work as the backup.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::Held;
use sim_protocol_parts::state::{Operation, State};

use super::flaw::Flaw;
use super::primary::Primary;
use super::wire::{Message, Record, Timer, View};
use super::{Config, PrimaryBackup, VIEW_SERVICE};

/// A server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Server<M: Machine> {
    pub(super) me: NodeId,
    pub(super) config: Config,
    /// Its flaw, if any.
    pub(super) flaw: Option<Flaw>,
    /// The latest view that it knows.
    pub(super) view: View,
    pub(super) state: State<M>,
    /// The latest view in which it received the state, as the backup.
    state_view: u64,
    /// Its volatile state as the primary, while it is one.
    pub(super) primary: Option<Primary<M>>,
    /// The intervals between pings since it last received a message.
    silent: u32,
}

impl<M: Machine> Server<M> {
    pub(super) fn new(me: NodeId, config: Config, flaw: Option<Flaw>) -> Self {
        let (view, state) = (View::default(), State::default());
        Self { me, config, flaw, view, state, state_view: 0, primary: None, silent: 0 }
    }

    /// The latest view that it knows.
    #[must_use]
    pub const fn view(&self) -> View {
        self.view
    }

    /// The state machine, with all operations applied so far.
    #[must_use]
    pub const fn state(&self) -> &State<M> {
        &self.state
    }

    /// Whether it considers itself the primary.
    #[must_use]
    pub const fn is_primary(&self) -> bool {
        self.primary.is_some()
    }

    pub(super) fn is_backup(&self) -> bool {
        self.view.backup == Some(self.me)
    }

    /// A summary of its state, and the number of operations that would survive it.
    pub(super) fn held(&self) -> Held {
        let (digest, last) = (self.state.digest(), self.state.length());
        Held { digest, committed: self.safe(), last }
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

    /// Starts in the role that the last view on its disk gives it.
    pub(super) fn start(&mut self, cx: &mut Context<PrimaryBackup<M>>) {
        self.assume_role(cx);
        self.ping(cx);
    }

    /// Another node has sent it something.
    pub(super) const fn hears(&mut self) {
        self.silent = 0;
    }

    /// The next ping is due. A server that has received nothing for a while asks the view service for
    /// an answer, which goes to all who know no view. Without one it stops showing itself: it may
    /// still be able to send, but it could not do its work.
    pub(super) fn ping_again(&mut self, cx: &mut Context<PrimaryBackup<M>>) {
        self.silent = self.silent.saturating_add(1);
        let silence = self.config.ping.as_nanos().saturating_mul(u64::from(self.silent));
        let patience = self.config.patience.as_nanos();
        if self.hears_enough(silence) {
            return self.ping(cx);
        }
        cx.send(VIEW_SERVICE, Message::Ping { view: 0, ready: false });
        if silence <= patience.saturating_mul(3) {
            return self.ping(cx);
        }
        cx.reached("hears_no_one");
        cx.set_timer(Timer::Ping, self.config.ping);
    }

    /// Pings the view service.
    pub(super) fn ping(&self, cx: &mut Context<PrimaryBackup<M>>) {
        let ready = self.primary.as_ref().is_some_and(|primary| self.is_replaceable(primary));
        cx.send(VIEW_SERVICE, Message::Ping { view: self.view.number, ready });
        cx.set_timer(Timer::Ping, self.config.ping);
    }

    /// Takes in a view, if it is later than the known one.
    pub(super) fn on_view(&mut self, cx: &mut Context<PrimaryBackup<M>>, view: View) {
        if view.number <= self.view.number {
            return;
        }
        if self.is_backup() && view.primary == Some(self.me) {
            cx.reached("took_over");
        }
        self.view = view;
        // After a crash it must not accept operations from an earlier primary.
        cx.persist(Record::View(view));
        self.assume_role(cx);
        self.ping(cx);
    }

    /// Assumes the role that the view gives it.
    pub(super) fn assume_role(&mut self, cx: &mut Context<PrimaryBackup<M>>) {
        if self.view.primary != Some(self.me) {
            if self.primary.take().is_some() {
                cx.reached("primary_deposed");
                cx.cancel_timer(Timer::Retry);
            }
            return;
        }
        self.become_primary(cx);
    }

    /// Takes over the whole state of the primary.
    pub(super) fn on_state(
        &mut self,
        cx: &mut Context<PrimaryBackup<M>>,
        from: NodeId,
        view: u64,
        state: State<M>,
    ) {
        if !self.accepts_from(cx, from, view) {
            return;
        }
        let has_more = self.state_view == view && self.state.length() > state.length();
        if has_more {
            cx.reached("late_state");
        }
        if self.installs(has_more) {
            self.state_view = view;
            self.state = state;
            let state = Box::new(self.state.clone());
            cx.checkpoint(vec![Record::View(self.view), Record::State { view, state }]);
            cx.flush();
        }
        cx.send(from, Message::Acknowledge { view, length: self.state.length() });
    }

    /// Applies further operations of the primary.
    pub(super) fn on_forward(
        &mut self,
        cx: &mut Context<PrimaryBackup<M>>,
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
        let news = operations.into_iter().skip(usize::try_from(known).unwrap_or(usize::MAX));
        for operation in news {
            self.state.apply(&operation);
            cx.write(Record::Operation(operation));
        }
        self.make_durable(cx);
        cx.send(from, Message::Acknowledge { view, length: self.state.length() });
    }

    /// Whether this is the primary of the present view, and this server its backup. The primary of
    /// an earlier view is told that it was deposed.
    fn accepts_from(&self, cx: &mut Context<PrimaryBackup<M>>, from: NodeId, view: u64) -> bool {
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
    use super::super::testing::{Node, PUT, node, view};
    use super::*;
    use sim_protocol_parts::kv::Kv;
    use sim_protocol_parts::testing::request;

    fn forward(view: u64, after: u64, number: u32) -> Message<Kv> {
        let id = request(number);
        Message::Forward { view, after, operations: vec![Operation { id, command: PUT }] }
    }

    /// The backup of view 1, which has the state.
    fn backup(flaw: Option<Flaw>) -> Node {
        let mut node = node(1, flaw);
        node.hears(0, Message::View(view(1, 2, Some(1))));
        let takes = node.hears(2, Message::State { view: 1, state: Box::default() });
        assert_eq!(takes.last().expect("it says so"), "-> n2 Acknowledge(view 1, 0)");
        node
    }

    #[test]
    fn a_backup_has_what_it_acknowledges_on_its_disk() {
        let mut node = backup(None);
        let acknowledges = "-> n2 Acknowledge(view 1, 1)";
        assert_eq!(
            node.hears(2, forward(1, 0, 1)),
            ["write Operation(c1#1 put x 1)", "flush", acknowledges]
        );
        assert_eq!(node.hears(2, forward(1, 0, 1)).last().expect("again"), acknowledges);
        let late = node.hears(2, Message::State { view: 1, state: Box::default() });
        assert_eq!(late, ["reached late_state", acknowledges]);
    }

    #[test]
    fn a_server_that_knows_a_later_view_refuses_an_old_primary() {
        let mut node = backup(None);
        node.hears(0, Message::View(view(2, 1, None)));
        assert_eq!(
            node.hears(2, forward(1, 0, 1)),
            ["reached old_primary_refused", "-> n2 View(view 2, primary n1)"]
        );
    }

    #[test]
    fn a_server_that_receives_nothing_stops_showing_itself() {
        let mut node = backup(None);
        let (ping, asks) = ("-> n0 Ping(view 1)", "-> n0 Ping(view 0)");
        let timer = "timer Ping in 50ms";
        for _ in 0..4 {
            assert_eq!(node.rings(Timer::Ping), [ping, timer]);
        }
        for _ in 4..12 {
            assert_eq!(node.rings(Timer::Ping), [asks, ping, timer]);
        }
        assert_eq!(node.rings(Timer::Ping), [asks, "reached hears_no_one", timer]);
        assert!(node.hears(0, Message::View(view(1, 2, Some(1)))).is_empty());
        assert_eq!(node.rings(Timer::Ping), [ping, timer]);
    }

    #[test]
    fn a_backup_without_the_state_accepts_no_operations() {
        let mut node = node(1, None);
        node.hears(0, Message::View(view(1, 2, Some(1))));
        assert!(node.hears(2, forward(1, 0, 1)).is_empty());
    }
}
