//! Nodes, messages and proofs for the tests.

use sim_protocol_parts::kv::{Command, Kv};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::request;

use super::authenticator::{Authenticator, SignableStatement, SignedStatement};
use super::flaw::Flaw;
use super::{
    AuthenticationScheme, Batch, Certificate, Config, Message, Pbft, Phase, Proposal, Request,
    SequenceNumber, View, Vote,
};

/// Returns node `me` of a four-node cluster.
pub(super) fn node(me: u32) -> Pbft<Kv> {
    Pbft::new(NodeId(me), &Cluster::new(vec![Config::default(); 4]))
}

/// Returns node `me` of a four-node cluster, with `flaw` enabled.
pub(super) fn flawed(me: u32, flaw: Flaw) -> Pbft<Kv> {
    Pbft::new(NodeId(me), &Cluster::new(vec![Config { flaw: Some(flaw), ..Config::default() }; 4]))
}

/// Delivers `message` to `node` and returns the effects.
pub(super) fn effects(node: &mut Pbft<Kv>, message: Message<Kv>) -> Vec<Effect<Pbft<Kv>>> {
    let mut cx = Context::bare(node.me, 4);
    let from = NodeId((node.me.0 + 1) % 4);
    node.on_message(&mut cx, from, message);
    cx.take_effects()
}

/// Delivers `message` to `node` and returns the effects as text, without their parameters.
pub(super) fn deliver(node: &mut Pbft<Kv>, message: Message<Kv>) -> Vec<String> {
    let brief = |effect: &Effect<_>| {
        let effect = format!("{effect:?}");
        effect.split('(').next().unwrap_or_default().trim_end().to_owned()
    };
    effects(node, message).iter().map(brief).collect()
}

/// Delivers `message` to `node` and returns the messages sent in response.
pub(super) fn sent(node: &mut Pbft<Kv>, message: Message<Kv>) -> Vec<Message<Kv>> {
    let sent = |effect| match effect {
        Effect::Send { message, .. } => Some(message),
        _ => None,
    };
    effects(node, message).into_iter().filter_map(sent).collect()
}

/// Returns `statement` signed by node `by`.
pub(super) fn signed<T: SignableStatement>(by: u32, statement: T) -> SignedStatement<T> {
    let (by, auth) = (NodeId(by), AuthenticationScheme::default());
    Authenticator::new(by, 4, auth, false).seal(&Context::<Pbft<Kv>>::bare(by, 4), statement)
}

/// Returns a batch that contains request `number` of the first client.
pub(super) fn batch_of(number: u32) -> Batch<Command> {
    Batch::new(vec![Request::from_client(request(number), Command::Put { key: Key(0), value: 1 })])
}

fn sealed(
    by: u32,
    phase: Phase,
    view: u64,
    at: u64,
    batch: &Batch<Command>,
) -> SignedStatement<Vote> {
    let (view, sequence, digest) = (View(view), SequenceNumber(at), batch.digest());
    signed(by, Vote { phase, view, sequence, digest })
}

pub(super) fn vote(
    by: u32,
    phase: Phase,
    view: u64,
    at: u64,
    batch: &Batch<Command>,
) -> Message<Kv> {
    Message::Vote(sealed(by, phase, view, at, batch))
}

pub(super) fn pre_prepare(view: u32, at: u64, batch: &Batch<Command>) -> Message<Kv> {
    let vote = sealed(view % 4, Phase::PrePrepare, view.into(), at, batch);
    Message::PrePrepare(Proposal { vote, batch: batch.clone() })
}

/// Returns a prepare certificate signed by the primary and the next two nodes.
pub(super) fn prepared(view: u32, at: u64, batch: &Batch<Command>) -> Rc<Certificate<Command>> {
    let phases = [Phase::PrePrepare, Phase::Prepare, Phase::Prepare];
    let votes = (view..).zip(phases);
    let votes = votes.map(|(by, phase)| sealed(by % 4, phase, view.into(), at, batch)).collect();
    Rc::new(Certificate { batch: batch.clone(), votes })
}
