//! Helpers for the unit tests.

use sim_causal_store::Dot;
use sim_core::Protocol as _;
use sim_protocol_parts::client::Session as _;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::TestNode;

use super::{CausalMemoryNode, CausalPast, Command, Config, Flaw, Request, Write};

pub(super) type Node = TestNode<CausalMemoryNode>;

/// Creates one node of a three-node cluster.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    with(me, Config { flaw, ..Config::default() })
}

pub(super) fn with(me: u32, config: Config) -> Node {
    Node::new(me, 3, config)
}

pub(super) fn parsed(command: &str) -> Command {
    super::subject::parse(command, &|_| None).expect("the command is valid")
}

/// Builds a write to `x` with timestamp 1 and no dependencies.
pub(super) fn write(by: u32, number: u64, value: Option<u64>) -> Rc<Write> {
    let dot = Dot { number, by: NodeId(by) };
    let (after, over) = Default::default();
    let id = RequestId { client: ClientId(by), number: 1 };
    Rc::new(Write { dot, id, key: Key(0), value, after, over, at: 1 })
}

/// A test client that keeps track of its session's causal past. It calls a node directly and expects an immediate
/// reply.
#[derive(Default)]
pub(super) struct TestClient {
    pub(super) id: u32,
    pub(super) past: CausalPast,
}

impl TestClient {
    /// Builds the request for `command`.
    pub(super) fn request_for(&self, command: &str) -> Request {
        self.past.ask(&parsed(command))
    }

    /// Executes `command` on `node` and returns the resulting effects. Test clients that leave `id` at its default
    /// value all appear to the node as the same client.
    pub(super) fn effects(
        &mut self,
        node: &mut Node,
        command: &str,
    ) -> Vec<Effect<CausalMemoryNode>> {
        let number = u32::try_from(node.known.len()).expect("the number is small") + 1;
        let id = RequestId { client: ClientId(9 + self.id), number };
        let mut cx = Context::bare(node.me, 3);
        node.on_request(&mut cx, id, self.request_for(command));
        let effects = cx.take_effects();
        for effect in &effects {
            if let Effect::Reply { reply, .. } = effect {
                self.past.hear(&parsed(command), reply.clone());
            }
        }
        effects
    }

    /// Executes `command` and returns the formatted reply.
    pub(super) fn execute(&mut self, node: &mut Node, command: &str) -> String {
        let effects = self.effects(node, command);
        let reply = effects.iter().find_map(|effect| match effect {
            Effect::Reply { reply, .. } => Some(format!("{reply:?}")),
            _ => None,
        });
        reply.expect("the node replies immediately")
    }
}
