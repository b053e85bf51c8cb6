//! A client for protocols with Byzantine nodes.

use std::collections::BTreeMap;

use super::{Client, ClientContext, ClientSetup, NodeResponse};
use crate::contract::protocol::Protocol;
use crate::values::id::{NodeId, RequestId};
use crate::values::outcome::Outcome;
use crate::values::time::Time;

/// A client that sends each request to every node, and waits for equal replies from f + 1 distinct nodes, of which at
/// least one is honest. It takes f from [the fault model](crate::subject::FaultModel::tolerated_byzantine).
///
/// It repeats the request with the same [`RequestId`] until its timeout, so a node must repeat its reply too. Redirects are
/// ignored.
#[derive(Clone, Hash, Debug)]
pub struct VotingClient<P: Protocol> {
    operations: u32,
    waiting: Option<PendingRequest<P>>,
}

#[derive(Clone, Hash, Debug)]
struct PendingRequest<P: Protocol> {
    id: RequestId,
    request: P::Request,
    gives_up: Time,
    /// The latest reply of each node.
    replies: BTreeMap<NodeId, P::Reply>,
}

impl<P: Protocol<Reply: PartialEq>> Client<P> for VotingClient<P> {
    type Task = P::Request;
    type Request = P::Request;
    type Reply = P::Reply;
    const OVERLAPS: bool = true;

    fn new(_: &ClientSetup) -> Self {
        Self { operations: 0, waiting: None }
    }

    fn next(&mut self, cx: &mut ClientContext<P, Self>, request: P::Request) {
        self.operations += 1;
        let id = RequestId { client: cx.setup().me, number: self.operations };
        let gives_up = cx.now().saturating_add(cx.setup().timeout);
        cx.invoke(id, request.clone());
        self.waiting = Some(PendingRequest { id, request, gives_up, replies: BTreeMap::new() });
        self.send(cx);
    }

    fn on_answer(
        &mut self,
        cx: &mut ClientContext<P, Self>,
        from: NodeId,
        request: RequestId,
        answer: NodeResponse<P::Reply>,
    ) {
        let Some(waiting) = self.waiting.as_mut().filter(|waiting| waiting.id == request) else {
            return;
        };
        let NodeResponse::Reply(reply) = answer else { return };
        waiting.replies.insert(from, reply.clone());
        let votes = waiting.replies.values().filter(|other| **other == reply).count();
        if votes > cx.setup().tolerated_byzantine as usize {
            self.waiting = None;
            cx.cancel_timer();
            cx.complete(Outcome::Ok(reply));
        }
    }

    fn on_timer(&mut self, cx: &mut ClientContext<P, Self>) {
        match self.waiting.take_if(|waiting| cx.now() >= waiting.gives_up) {
            Some(_) => cx.complete(Outcome::Unknown),
            None => self.send(cx),
        }
    }
}

impl<P: Protocol<Reply: PartialEq>> VotingClient<P> {
    fn send(&self, cx: &mut ClientContext<P, Self>) {
        let Some(waiting) = &self.waiting else { return };
        cx.send_to_all(waiting.id, &waiting.request);
        cx.set_timer(waiting.gives_up.since(cx.now()).min(cx.setup().retry));
    }
}
