//! A client that retries reads at any node, but a write only at the node that got it first.

use std::fmt::Debug;

use sim_core::client::{Answer, Client, ClientContext, ClientSetup};
use sim_core::history::Outcome;

use crate::prelude::*;

/// A request that may be read-only.
pub trait MayBeRead: Clone + Hash + Debug + 'static {
    /// Whether it changes nothing, so that several nodes may execute it.
    fn is_read(&self) -> bool;
}

/// The state that a client keeps between its operations, and sends along with the next one: a
/// causal context, for example. `()` keeps nothing.
pub trait Session<P: Protocol, C>: Clone + Default + Hash + Debug + 'static {
    /// The result as the history records it.
    type Told: Clone + Debug + Hash + PartialEq;

    /// The request that carries a command.
    fn ask(&self, command: &C) -> P::Request;

    /// Takes in the reply to a command, and returns the result for the history.
    fn hear(&mut self, command: &C, reply: P::Reply) -> Self::Told;
}

impl<P: Protocol<Request = C, Reply: PartialEq>, C: MayBeRead> Session<P, C> for () {
    type Told = P::Reply;

    fn ask(&self, command: &C) -> C {
        command.clone()
    }

    fn hear(&mut self, _: &C, reply: P::Reply) -> P::Reply {
        reply
    }
}

/// Sends to one node, and retries a read at the next one. It retries a write only at the same node:
/// that one alone knows whether it has executed it, and with which version. A second node would
/// execute it again, and overwrite what other clients have written since. A request that a node refuses is not
/// retried, and the next one goes to another node.
#[derive(Clone, Hash, Debug)]
pub struct StaysWithIt<C, S = ()> {
    /// The node that gets the next request.
    target: NodeId,
    operations: u32,
    waiting: Option<Waiting<C>>,
    session: S,
}

#[derive(Clone, Hash, Debug)]
struct Waiting<C> {
    id: RequestId,
    command: C,
    deadline: Time,
}

impl<P: Protocol, C: MayBeRead, S: Session<P, C>> Client<P> for StaysWithIt<C, S> {
    type Task = C;
    type Asked = P::Request;
    type Told = S::Told;
    const OVERLAPS: bool = true;

    fn new(setup: &ClientSetup) -> Self {
        let target = setup.beside.unwrap_or(NodeId(setup.me.0 % setup.nodes));
        Self { target, operations: 0, waiting: None, session: S::default() }
    }

    fn next(&mut self, cx: &mut ClientContext<P, Self>, command: C) {
        self.operations += 1;
        let id = RequestId { client: cx.setup().me, number: self.operations };
        let deadline = cx.now().saturating_add(cx.setup().timeout);
        cx.invoke(id, self.session.ask(&command));
        self.target = cx.setup().beside.unwrap_or(self.target);
        self.waiting = Some(Waiting { id, command, deadline });
        self.ask(cx);
    }

    fn on_answer(
        &mut self,
        cx: &mut ClientContext<P, Self>,
        _: NodeId,
        id: RequestId,
        answer: Answer<P::Reply>,
    ) {
        let Some(Waiting { command, .. }) = self.waiting.take_if(|waiting| waiting.id == id) else {
            return;
        };
        cx.cancel_timer();
        cx.complete(match answer {
            Answer::Reply(reply) => Outcome::Ok(self.session.hear(&command, reply)),
            Answer::Redirect(_) => {
                // The node executed nothing, and may be about to leave.
                self.target = NodeId((self.target.0 + 1) % cx.setup().nodes);
                Outcome::Refused
            }
        });
    }

    fn on_timer(&mut self, cx: &mut ClientContext<P, Self>) {
        let Some(Waiting { command, deadline, .. }) = &self.waiting else { return };
        let is_over = cx.now() >= *deadline;
        if is_over || command.is_read() {
            self.target = NodeId((self.target.0 + 1) % cx.setup().nodes);
        }
        if is_over {
            self.waiting = None;
            return cx.complete(Outcome::Unknown);
        }
        self.ask(cx);
    }
}

impl<C: MayBeRead, S> StaysWithIt<C, S> {
    fn ask<P: Protocol>(&self, cx: &mut ClientContext<P, Self>)
    where
        S: Session<P, C>,
    {
        let Some(Waiting { id, command, deadline }) = &self.waiting else { return };
        cx.send(self.target, *id, self.session.ask(command));
        cx.set_timer(deadline.since(cx.now()).min(cx.setup().retry));
    }
}
