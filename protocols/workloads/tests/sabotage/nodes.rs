//! Runs the server as a state machine, and as an async node.

use serde::Deserialize;
use sim_core::process::{Either, Node, Process, Program, race};
use sim_core::subject::Readiness;
use sim_workloads::kv;
use sim_workloads::prelude::*;

use crate::expected::Variant;
use crate::server::{Effect, LEADER, Message, Record, Server, Store};

#[derive(Clone, Default, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Config {
    variant: Variant,
}

#[derive(Roles)]
pub(crate) enum Role {
    Backup,
    Leader,
}

#[derive(Points)]
pub(crate) enum Point {
    /// The sabotage made a node ignore a request.
    Ignored,
}

fn role(is_leader: bool) -> &'static str {
    if is_leader { Role::Leader.name() } else { Role::Backup.name() }
}

/// A node that may be a backup which ignores clients.
pub(crate) trait Backup {
    fn ignores_clients(&self) -> bool;

    fn readiness(&self) -> Readiness {
        if self.ignores_clients() { Readiness::TakesNoRequests } else { Readiness::Ready }
    }
}

impl<S: Store> Backup for StateMachineNode<S> {
    fn ignores_clients(&self) -> bool {
        self.0.ignores_clients()
    }
}

impl Backup for Process<AsyncNode> {
    fn ignores_clients(&self) -> bool {
        self.state().1
    }
}

#[derive(Debug)]
pub(crate) struct StateMachineNode<S: Store>(Server<S>);

impl<S: Store> Protocol for StateMachineNode<S> {
    type Config = Config;
    type Message = Message<S>;
    type Timer = Never;
    type Request = S::Request;
    type Reply = S::Reply;
    type Record = Record<S>;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        Self(Server::new(me, cluster.size(), cluster.config(me).variant))
    }

    fn restore(&mut self, disk: RecoveredRecords<Record<S>>) {
        self.0.restore(disk.records().collect());
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        let effects = self.0.on_start(|of| cx.choose(of));
        apply(cx, effects);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: S::Request) {
        apply(cx, self.0.on_request(id, request));
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message<S>) {
        apply(cx, self.0.on_message(from, message));
    }

    fn role(&self) -> &'static str {
        role(self.0.is_leader())
    }
}

fn apply<S: Store>(cx: &mut Context<StateMachineNode<S>>, effects: Vec<Effect<S>>) {
    for effect in effects {
        match effect {
            Effect::Persist(record) => cx.persist(record),
            Effect::Send(to, message) => cx.send(to, message),
            Effect::Reply(id, reply) => cx.reply(id, reply),
            Effect::Redirect(id) => cx.redirect(id, Some(LEADER)),
            Effect::Ignored => cx.reached(Point::Ignored.name()),
        }
    }
}

pub(crate) struct AsyncNode;

impl Program for AsyncNode {
    type Config = Config;
    type Message = Message<kv::StateMachine>;
    type Request = kv::Request;
    type Reply = kv::Reply;
    type Record = Record<kv::StateMachine>;
    /// Whether the node is the leader, and whether it ignores clients.
    type State = (bool, bool);

    async fn run(node: Node<Self>) {
        let nodes = node.peers().len() as u32 + 1;
        let mut server = Server::new(node.me(), nodes, node.config().variant);
        node.publish((server.is_leader(), server.ignores_clients()));
        if node.has_crashed() {
            server.restore(node.recover().records().collect());
        }
        let mut effects = server.on_start(|of| node.choose(of));
        loop {
            for effect in effects {
                match effect {
                    Effect::Persist(record) => node.persist(record).await,
                    Effect::Send(to, message) => node.send(to, message),
                    Effect::Reply(id, reply) => node.reply(id, reply),
                    Effect::Redirect(id) => node.redirect(id, Some(LEADER)),
                    Effect::Ignored => node.reached(Point::Ignored.name()),
                }
            }
            effects = match race(node.receive(), node.request()).await {
                Either::Left((from, message)) => server.on_message(from, message),
                Either::Right((id, request)) => server.on_request(id, request),
            };
        }
    }

    fn role((is_leader, _): &(bool, bool)) -> &'static str {
        role(*is_leader)
    }
}
