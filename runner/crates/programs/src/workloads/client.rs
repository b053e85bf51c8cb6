//! The client for Maelstrom's workloads. It sends one request at a time to one node, and never retries.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use sim_core::client::{self, Client, ClientContext, ClientSetup};
use sim_core::history::Outcome;
use sim_core::{NodeId, Protocol, RequestId};

use crate::workloads::answer::{OperationResult, ReplyContext, ReplyOutcome};
use crate::workloads::message::Request;
use crate::workloads::operation::Operation;

/// A client that sends a workload's requests. It sticks to one node, so that the store under test can provide session
/// guarantees such as read-your-writes.
#[derive(Clone, Debug)]
pub struct WorkloadClient {
    node: NodeId,
    requests: u32,
    pending: Option<(RequestId, Operation, Request)>,
    /// The next offset to poll in each log. If this is empty, all logs are polled from the start.
    offsets: BTreeMap<u32, u64>,
    processed: BTreeMap<u32, u64>,
    /// The messages collected so far by the current `drain`.
    drained: BTreeMap<String, Vec<Value>>,
    /// The fencing token from the most recent `acquire`.
    token: Option<u64>,
    /// Whether the client has acquired the lock, and not tried to release it since.
    holds_lock: bool,
    /// The causal context returned by the most recent `get` of each key. It is sent with later `put` requests for that
    /// key.
    contexts: BTreeMap<u32, Value>,
}

/// A node type that can serve the requests of Maelstrom's workloads.
pub(crate) trait WorkloadNode: Protocol<Request = Request, Reply = Request> {
    /// Whether a client program replies on behalf of the system under test.
    const HAS_ADAPTER: bool;
}

impl<P: WorkloadNode> Client<P> for WorkloadClient {
    type Task = Operation;
    type Request = Operation;
    type Reply = OperationResult;
    // This depends on the operation.
    const OVERLAPS: bool = false;

    fn is_independent(operation: &Operation) -> bool {
        !uses_client_state(operation)
    }

    fn new(setup: &ClientSetup) -> Self {
        Self::at_start(setup)
    }

    fn next(&mut self, cx: &mut ClientContext<P, Self>, operation: Operation) {
        let id = RequestId { client: cx.setup().me, number: self.requests + 1 };
        cx.invoke(id, operation.clone());
        self.holds_lock &= operation != Operation::Release;
        self.prepare_offsets(&operation);
        self.send_request(cx, operation);
    }

    fn on_answer(
        &mut self,
        cx: &mut ClientContext<P, Self>,
        _: NodeId,
        id: RequestId,
        answer: client::NodeResponse<Request>,
    ) {
        let Some((_, operation, request)) = self.pending.take_if(|(pending, ..)| *pending == id)
        else {
            return;
        };
        match answer {
            // Built-in services do not accept client requests, so try the next node.
            client::NodeResponse::Redirect(_) => {
                self.node = NodeId((self.node.0 + 1) % cx.setup().nodes);
                cx.send(self.node, id, request.clone());
                self.pending = Some((id, operation, request));
            }
            client::NodeResponse::Reply(reply) => {
                cx.cancel_timer();
                let context = ReplyContext {
                    is_from_adapter: P::HAS_ADAPTER,
                    has_token: self.token.is_some(),
                };
                match OperationResult::parse_reply(&operation, reply.body(), context) {
                    ReplyOutcome::Done(answer) => {
                        self.update_offsets(&operation, &answer);
                        self.save_reply_state(&operation, &answer, &reply);
                        match self.drain(&operation, answer) {
                            Some(answer) => cx.complete(Outcome::Ok(answer)),
                            None => self.send_request(cx, operation),
                        }
                    }
                    ReplyOutcome::Refused(error) => cx.complete_with_error(Outcome::Refused, error),
                    ReplyOutcome::Unknown(error) => cx.complete_with_error(Outcome::Unknown, error),
                }
            }
        }
    }

    fn on_timer(&mut self, cx: &mut ClientContext<P, Self>) {
        if let Some((_, operation, _)) = self.pending.take() {
            cx.complete(if operation.is_read() { Outcome::Refused } else { Outcome::Unknown });
        }
    }

    fn closing_task(&self) -> Option<Operation> {
        self.holds_lock.then_some(Operation::Release)
    }
}

/// Whether an operation reads or changes the offsets, the lock or the causal contexts of its client.
const fn uses_client_state(operation: &Operation) -> bool {
    use Operation::{Acquire, Assign, Commit, Drain, Get, Poll, Put, Release};
    matches!(
        operation,
        Poll(_) | Drain(_) | Commit | Assign(_) | Acquire | Release | Get(..) | Put(..)
    )
}

impl WorkloadClient {
    fn at_start(setup: &ClientSetup) -> Self {
        let node =
            setup.beside.unwrap_or_else(|| sim_probe::programs::home_node(setup.me, setup.nodes));
        let (offsets, processed, drained, contexts) = Default::default();
        Self {
            node,
            requests: 0,
            pending: None,
            offsets,
            processed,
            drained,
            token: None,
            holds_lock: false,
            contexts,
        }
    }

    /// Keeps earlier operations of this client from hiding messages, which the checker would report as lost.
    fn prepare_offsets(&mut self, operation: &Operation) {
        // A drain that failed halfway has no result in the history, so its messages must be polled again.
        let unreported = std::mem::take(&mut self.drained).into_iter();
        self.offsets.extend(unreported.filter_map(|(key, messages)| {
            Some((key.parse::<u32>().ok()?, messages.first()?[0].as_u64()?))
        }));
        if let Operation::Drain(keys) = *operation
            && !self.offsets.is_empty()
        {
            for key in 0..keys {
                self.offsets.entry(key).or_default();
            }
        }
    }

    fn send_request<P: WorkloadNode>(
        &mut self,
        cx: &mut ClientContext<P, Self>,
        operation: Operation,
    ) {
        self.requests += 1;
        let id = RequestId { client: cx.setup().me, number: self.requests };
        let request = Request::new(&self.body(&operation));
        cx.send(self.node, id, request.clone());
        cx.set_timer(cx.setup().timeout);
        self.pending = Some((id, operation, request));
    }

    /// If `operation` is a `drain`, collects the messages in `answer`, and returns `None` if the client must poll
    /// again. For any other operation, returns `answer` unchanged.
    fn drain(&mut self, operation: &Operation, answer: OperationResult) -> Option<OperationResult> {
        let (Operation::Drain(_), OperationResult::Value(Value::Object(logs))) =
            (operation, &answer)
        else {
            return Some(answer);
        };
        let mut is_over = true;
        for (key, messages) in logs {
            let messages = messages.as_array().map(Vec::as_slice).unwrap_or_default();
            is_over &= messages.is_empty();
            self.drained.entry(key.clone()).or_default().extend_from_slice(messages);
        }
        is_over.then(|| OperationResult::Value(json!(std::mem::take(&mut self.drained))))
    }

    /// Builds the JSON body of a request. Depending on the operation, this includes the client's log offsets, fencing
    /// token or causal context.
    fn body(&self, operation: &Operation) -> Value {
        let mut body = Value::from(operation);
        match operation {
            Operation::Poll(keys) | Operation::Drain(keys) => {
                let all: BTreeMap<u32, u64> = (0..*keys).map(|key| (key, 0)).collect();
                let offsets = if self.offsets.is_empty() { &all } else { &self.offsets };
                let named = offsets.iter().map(|(key, offset)| (key.to_string(), *offset));
                body["offsets"] = json!(named.collect::<BTreeMap<_, _>>());
            }
            Operation::Commit => {
                let names = self.processed.iter().map(|(key, offset)| (key.to_string(), *offset));
                body["offsets"] = json!(names.collect::<BTreeMap<_, _>>());
            }
            Operation::Release => body["token"] = self.token.unwrap_or(0).into(),
            Operation::Put(key, _) => body["context"] = json!(self.contexts.get(key)),
            _ => {}
        }
        body
    }

    /// Saves the fencing token or causal context from a reply, so that it can be sent in a later request.
    fn save_reply_state(
        &mut self,
        operation: &Operation,
        answer: &OperationResult,
        reply: &Request,
    ) {
        match (operation, answer) {
            (Operation::Acquire, OperationResult::Value(token)) => {
                self.token = token.as_u64();
                self.holds_lock = true;
            }
            (Operation::Get(key, _), OperationResult::Value(_)) => {
                self.contexts.insert(*key, reply.value()["context"].take());
            }
            _ => {}
        }
    }

    /// Updates the client's log offsets from a reply.
    fn update_offsets(&mut self, operation: &Operation, answer: &OperationResult) {
        let OperationResult::Value(Value::Object(logs)) = answer else { return };
        let logs = logs.iter().filter_map(|(key, value)| Some((key.parse::<u32>().ok()?, value)));
        match operation {
            Operation::Poll(_) | Operation::Drain(_) => {
                for (key, messages) in logs {
                    let last = messages.as_array().and_then(|all| all.last()?[0].as_u64());
                    let Some(last) = last else { continue };
                    self.offsets.insert(key, last + 1);
                    self.processed.insert(key, last);
                }
            }
            Operation::Assign(keys) => {
                // Keys that were already assigned keep their current offsets. Newly assigned keys start at their
                // committed offsets.
                let committed: BTreeMap<u32, u64> =
                    logs.filter_map(|(key, offset)| Some((key, offset.as_u64()?))).collect();
                let known =
                    |key: &u32| self.offsets.get(key).or_else(|| committed.get(key)).copied();
                self.offsets = (0..*keys).map(|key| (key, known(&key).unwrap_or(0))).collect();
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::{ClientId, Duration};

    use super::*;

    #[test]
    fn a_drain_covers_further_logs_and_the_messages_of_a_failed_drain() {
        let (timeout, retry) = (Duration::ZERO, Duration::ZERO);
        let setup = ClientSetup {
            me: ClientId(0),
            nodes: 1,
            tolerated_byzantine: 0,
            beside: None,
            timeout,
            retry,
        };
        let mut client = WorkloadClient::at_start(&setup);
        let polled = OperationResult::Value(json!({ "0": [[4, 7], [5, 8]] }));
        client.update_offsets(&Operation::Drain(1), &polled);
        assert_eq!(client.drain(&Operation::Drain(1), polled), None);
        client.prepare_offsets(&Operation::Drain(2));
        assert_eq!(client.body(&Operation::Drain(2))["offsets"], json!({ "0": 4, "1": 0 }));
    }
}
