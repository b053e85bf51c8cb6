//! A client that retries reads on any node, but retries a write only on the node that first received it.

use std::fmt::Debug;

use sim_core::client::{Client, ClientContext, ClientSetup, NodeResponse};
use sim_core::history::Outcome;

use crate::prelude::*;

/// A request that may be read-only.
pub trait ReadWriteRequest: Clone + Hash + Debug + 'static {
    /// Returns whether the request is read-only, and therefore safe to execute on several nodes.
    fn is_read(&self) -> bool;
}

/// State that a client carries from one operation to the next, such as a causal context. Use `()` for a stateless
/// client.
pub trait Session<P: Protocol, C>: Clone + Default + Hash + Debug + 'static {
    /// The result type recorded in the history.
    type Reply: Clone + Debug + Hash + PartialEq;

    /// Builds the request for `command`.
    fn ask(&self, command: &C) -> P::Request;

    /// Updates the session with the reply to `command`, and returns the result to record in the history.
    fn hear(&mut self, command: &C, reply: P::Reply) -> Self::Reply;
}

impl<P: Protocol<Request = C, Reply: PartialEq>, C: ReadWriteRequest> Session<P, C> for () {
    type Reply = P::Reply;

    fn ask(&self, command: &C) -> C {
        command.clone()
    }

    fn hear(&mut self, _: &C, reply: P::Reply) -> P::Reply {
        reply
    }
}

/// A client that sends each write to a single node.
///
/// Reads are retried on the next node. Writes are retried on the same node, because only that node knows whether it has
/// executed the write and which version it assigned. A different node would execute the write again, overwriting newer
/// writes by other clients. If a node refuses a request, the client does not retry that request, and sends its next
/// request to another node.
#[derive(Clone, Hash, Debug)]
pub struct StickyClient<C, S = ()> {
    /// The node that gets the next request.
    target: NodeId,
    operations: u32,
    waiting: Option<PendingRequest<C>>,
    session: S,
}

#[derive(Clone, Hash, Debug)]
struct PendingRequest<C> {
    id: RequestId,
    command: C,
    deadline: Time,
}

impl<P: Protocol, C: ReadWriteRequest, S: Session<P, C>> Client<P> for StickyClient<C, S> {
    type Task = C;
    type Request = P::Request;
    type Reply = S::Reply;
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
        self.waiting = Some(PendingRequest { id, command, deadline });
        self.ask(cx);
    }

    fn on_answer(
        &mut self,
        cx: &mut ClientContext<P, Self>,
        _: NodeId,
        id: RequestId,
        answer: NodeResponse<P::Reply>,
    ) {
        let Some(PendingRequest { command, .. }) = self.waiting.take_if(|waiting| waiting.id == id)
        else {
            return;
        };
        cx.cancel_timer();
        cx.complete(match answer {
            NodeResponse::Reply(reply) => Outcome::Ok(self.session.hear(&command, reply)),
            NodeResponse::Redirect(_) => {
                // The node did not execute the request. Send the next request to another node, because this one may be
                // about to leave the cluster.
                self.target = NodeId((self.target.0 + 1) % cx.setup().nodes);
                Outcome::Refused
            }
        });
    }

    fn on_timer(&mut self, cx: &mut ClientContext<P, Self>) {
        let Some(PendingRequest { command, deadline, .. }) = &self.waiting else { return };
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

impl<C: ReadWriteRequest, S> StickyClient<C, S> {
    fn ask<P: Protocol>(&self, cx: &mut ClientContext<P, Self>)
    where
        S: Session<P, C>,
    {
        let Some(PendingRequest { id, command, deadline }) = &self.waiting else { return };
        cx.send(self.target, *id, self.session.ask(command));
        cx.set_timer(deadline.since(cx.now()).min(cx.setup().retry));
    }
}
