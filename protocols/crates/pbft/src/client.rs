//! The PBFT client. It accepts a result once f + 1 replicas report it, because at least one of them is honest (§4.1).

use sim_core::client::{Client, ClientContext, ClientSetup, NodeResponse};
use sim_core::history::Outcome;
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::statements::View;
use super::wire::Reply;
use super::{Pbft, tolerated};

/// A client that waits for f + 1 matching replies. It first sends each request to the primary. If it has to retry, it
/// sends the request to every replica.
#[derive(Clone, Debug)]
pub struct PbftClient<M: StateMachine> {
    /// The view number in the last accepted reply. The client uses it to work out which replica is the primary.
    view: View,
    operations: u32,
    waiting: Option<PendingRequest<M>>,
}

#[derive(Clone, Debug)]
struct PendingRequest<M: StateMachine> {
    id: RequestId,
    command: M::Command,
    replies: SortedMap<NodeId, M::Output>,
    deadline: Time,
}

impl<M: StateMachine> Client<Pbft<M>> for PbftClient<M> {
    type Task = M::Command;
    type Request = M::Command;
    type Reply = M::Output;
    const OVERLAPS: bool = true;

    fn new(_: &ClientSetup) -> Self {
        Self { view: View(0), operations: 0, waiting: None }
    }

    fn next(&mut self, cx: &mut ClientContext<Pbft<M>, Self>, command: M::Command) {
        self.operations += 1;
        let id = RequestId { client: cx.setup().me, number: self.operations };
        let deadline = cx.now().saturating_add(cx.setup().timeout);
        cx.invoke(id, command.clone());
        let primary = self.view.primary(cx.setup().nodes as usize);
        cx.send(cx.setup().beside.unwrap_or(primary), id, command.clone());
        cx.set_timer(cx.setup().timeout.min(cx.setup().retry));
        self.waiting = Some(PendingRequest { id, command, replies: SortedMap::new(), deadline });
    }

    fn on_answer(
        &mut self,
        cx: &mut ClientContext<Pbft<M>, Self>,
        from: NodeId,
        request: RequestId,
        answer: NodeResponse<Reply<M::Output>>,
    ) {
        let Some(waiting) = self.waiting.as_mut().filter(|waiting| waiting.id == request) else {
            return;
        };
        let NodeResponse::Reply(Reply { view, output }) = answer else { return };
        waiting.replies.insert(from, output.clone());
        let same = waiting.replies.values().filter(|other| **other == output).count();
        if same > tolerated(cx.setup().nodes as usize) {
            // Adopt the reported view even though a Byzantine node may have lied about it. At worst, the next request
            // goes to the wrong replica, which forwards it to the primary.
            self.view = view;
            self.waiting = None;
            cx.cancel_timer();
            cx.complete(Outcome::Ok(output));
        }
    }

    fn on_timer(&mut self, cx: &mut ClientContext<Pbft<M>, Self>) {
        let Some(waiting) = &self.waiting else { return };
        if cx.now() >= waiting.deadline {
            self.waiting = None;
            return cx.complete(Outcome::Unknown);
        }
        let left = waiting.deadline.since(cx.now());
        cx.send_to_all(waiting.id, &waiting.command);
        cx.set_timer(left.min(cx.setup().retry));
    }
}
