//! The clients of Maelstrom's workloads: one request at a time, to one node, without a retry.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use sim_core::client::{self, Client, ClientContext, ClientSetup};
use sim_core::history::Outcome;
use sim_core::{NodeId, Protocol, RequestId};

use crate::answer::{Answer, Meaning};
use crate::ask::Ask;
use crate::node::{Node, Request};
use crate::servers::Server;

/// A client. It stays with its node, so that a store which promises something to each session can keep it.
#[derive(Clone, Debug)]
pub struct Caller {
    node: NodeId,
    requests: u32,
    waits: Option<(RequestId, Ask, Request)>,
    /// The next offset of each log that it polls (all from the beginning if empty), and those that it has processed.
    offsets: BTreeMap<u32, u64>,
    processed: BTreeMap<u32, u64>,
    /// The messages of a `drain` so far.
    drained: BTreeMap<String, Vec<Value>>,
    /// The token of its last grant of the lock.
    token: u64,
    /// The context of its last `get` of each key.
    contexts: BTreeMap<u32, Value>,
}

/// The same client for real servers. A second `impl` on the released type would make its users' calls ambiguous.
#[derive(Clone, Debug)]
pub(crate) struct ServerCaller(Caller);

impl From<Caller> for ServerCaller {
    fn from(caller: Caller) -> Self {
        Self(caller)
    }
}

/// A kind of node that serves the workloads.
trait Served: Protocol<Request = Request, Reply = Request> {
    type Client: Client<Self, Asked = Ask, Told = Answer>;
}

/// Makes a type the client of a kind of node, given the field that holds its [`Caller`] unless it is one.
macro_rules! serves {
    ($node:ty, $client:ty $(, $field:tt)?) => {
        impl Served for $node {
            type Client = $client;
        }

        impl Client<$node> for $client {
            type Task = Ask;
            type Asked = Ask;
            type Told = Answer;
            // A client of a log knows how far it has read, so its requests wait for each other.
            const OVERLAPS: bool = false;

            fn new(setup: &ClientSetup) -> Self {
                Caller::at_start(setup).into()
            }

            fn next(&mut self, cx: &mut ClientContext<$node, Self>, ask: Ask) {
                self$(.$field)?.begin(cx, ask);
            }

            fn on_answer(
                &mut self,
                cx: &mut ClientContext<$node, Self>,
                _: NodeId,
                id: RequestId,
                answer: client::Answer<Request>,
            ) {
                self$(.$field)?.receive(cx, id, answer);
            }

            fn on_timer(&mut self, cx: &mut ClientContext<$node, Self>) {
                self$(.$field)?.give_up(cx);
            }
        }
    };
}

serves!(Node, Caller);
serves!(Server, ServerCaller, 0);

impl Caller {
    fn at_start(setup: &ClientSetup) -> Self {
        let node = setup.beside.unwrap_or(NodeId(setup.me.0 % setup.nodes));
        let (offsets, processed, drained, contexts) = Default::default();
        Self { node, requests: 0, waits: None, offsets, processed, drained, token: 0, contexts }
    }

    fn begin<P: Served>(&mut self, cx: &mut ClientContext<P, P::Client>, ask: Ask) {
        let id = RequestId { client: cx.setup().me, number: self.requests + 1 };
        cx.invoke(id, ask.clone());
        self.ask(cx, ask);
    }

    fn receive<P: Served>(
        &mut self,
        cx: &mut ClientContext<P, P::Client>,
        id: RequestId,
        answer: client::Answer<Request>,
    ) {
        let Some((_, ask, request)) = self.waits.take_if(|(waits, ..)| *waits == id) else {
            return;
        };
        match answer {
            // A service takes no requests of clients: the next node does.
            client::Answer::Redirect(_) => {
                self.node = NodeId((self.node.0 + 1) % cx.setup().nodes);
                cx.send(self.node, id, request.clone());
                self.waits = Some((id, ask, request));
            }
            client::Answer::Reply(reply) => {
                cx.cancel_timer();
                cx.complete(match Answer::to(&ask, reply.body()) {
                    Meaning::Done(answer) => {
                        self.learn(&ask, &answer);
                        self.keep(&ask, &answer, &reply);
                        match self.drain(&ask, answer) {
                            Some(answer) => Outcome::Ok(answer),
                            None => return self.ask(cx, ask),
                        }
                    }
                    Meaning::Refused => Outcome::Refused,
                    Meaning::Unknown => Outcome::Unknown,
                });
            }
        }
    }

    fn give_up<P: Served>(&mut self, cx: &mut ClientContext<P, P::Client>) {
        if let Some((_, ask, _)) = self.waits.take() {
            cx.complete(if ask.is_read() { Outcome::Refused } else { Outcome::Unknown });
        }
    }

    fn ask<P: Served>(&mut self, cx: &mut ClientContext<P, P::Client>, ask: Ask) {
        self.requests += 1;
        let id = RequestId { client: cx.setup().me, number: self.requests };
        let request = Request::new(&self.body(&ask));
        cx.send(self.node, id, request.clone());
        cx.set_timer(cx.setup().timeout);
        self.waits = Some((id, ask, request));
    }

    /// The answer to an operation, with all messages of a `drain`; `None` if more may be left.
    fn drain(&mut self, ask: &Ask, answer: Answer) -> Option<Answer> {
        let (Ask::Drain(_), Answer::Value(Value::Object(logs))) = (ask, &answer) else {
            return Some(answer);
        };
        let mut is_over = true;
        for (key, messages) in logs {
            let messages = messages.as_array().map(Vec::as_slice).unwrap_or_default();
            is_over &= messages.is_empty();
            self.drained.entry(key.clone()).or_default().extend_from_slice(messages);
        }
        is_over.then(|| Answer::Value(json!(std::mem::take(&mut self.drained))))
    }

    /// The request, with the offsets, the token or the context that the client has for it.
    fn body(&self, ask: &Ask) -> Value {
        let mut body = Value::from(ask);
        match ask {
            Ask::Poll(keys) | Ask::Drain(keys) => {
                let all: BTreeMap<u32, u64> = (0..*keys).map(|key| (key, 0)).collect();
                let offsets = if self.offsets.is_empty() { &all } else { &self.offsets };
                let named = offsets.iter().map(|(key, offset)| (key.to_string(), *offset));
                body["offsets"] = json!(named.collect::<BTreeMap<_, _>>());
            }
            Ask::Commit => {
                let names = self.processed.iter().map(|(key, offset)| (key.to_string(), *offset));
                body["offsets"] = json!(names.collect::<BTreeMap<_, _>>());
            }
            Ask::Release => body["token"] = self.token.into(),
            Ask::Put(key, _) => body["context"] = json!(self.contexts.get(key)),
            _ => {}
        }
        body
    }

    /// Keeps the part of a reply that a later request returns to the node.
    fn keep(&mut self, ask: &Ask, answer: &Answer, reply: &Request) {
        match (ask, answer) {
            (Ask::Acquire, Answer::Value(token)) => self.token = token.as_u64().unwrap_or_default(),
            (Ask::Get(key, _), Answer::Value(_)) => {
                self.contexts.insert(*key, reply.value()["context"].take());
            }
            _ => {}
        }
    }

    /// Notes how far it has read.
    fn learn(&mut self, ask: &Ask, answer: &Answer) {
        let Answer::Value(Value::Object(logs)) = answer else { return };
        let logs = logs.iter().filter_map(|(key, value)| Some((key.parse::<u32>().ok()?, value)));
        match ask {
            Ask::Poll(_) | Ask::Drain(_) => {
                for (key, messages) in logs {
                    let last = messages.as_array().and_then(|all| all.last()?[0].as_u64());
                    let Some(last) = last else { continue };
                    self.offsets.insert(key, last + 1);
                    self.processed.insert(key, last);
                }
            }
            Ask::Assign(keys) => {
                // It goes on where it is, and begins with further keys where others have got to.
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
