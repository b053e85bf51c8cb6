//! Simulates Byzantine nodes by letting an adversary rewrite the effects of a correct process. Also provides attacks
//! that work on any protocol.
//!
//! A Byzantine node runs the normal protocol code to produce plausible messages, and an adversary then rewrites the
//! effects of each step. The adversary has its own random stream, so corrupting a node does not affect any other random
//! decision (rule 6 in the crate docs). Properties only apply to correct nodes, so checkers ignore a node once it has
//! become Byzantine.

mod false_replies;

use std::collections::VecDeque;
use std::fmt;

pub(crate) use self::false_replies::{FalseReplies, ReplyForger};
use crate::contract::choice::ChoiceGenerator;
use crate::contract::context::{Context, Destination, Effect};
use crate::contract::protocol::Protocol;
use crate::values::chance::Probability;
use crate::values::id::{NodeId, NodeSet, Peers, RequestId};
use crate::values::time::Duration;

/// Makes a node Byzantine by rewriting the effects of its otherwise correct process.
///
/// An adversary may change, drop, repeat or add effects, or hold them back until a later step. It has its own state and
/// random stream, so it does not affect the random choices of correct nodes. It cannot sign as another node (rule 9 in
/// the crate docs).
///
/// ```
/// use sim_core::internal::adversary::Adversary;
/// use sim_core::internal::Simulation;
/// use sim_core::protocol::Effect;
/// use sim_core::{Context, MachineId};
/// # use sim_core::internal::example::{asking, MaxGossipNode};
///
/// /// Sends a number that no client requested.
/// struct InflatingAdversary;
///
/// impl Adversary<MaxGossipNode> for InflatingAdversary {
///     fn rewrite(&mut self, cx: &mut Context<MaxGossipNode>) {
///         for effect in cx.effects_mut() {
///             if let Effect::Send { message, .. } = effect {
///                 *message = 1_000;
///             }
///         }
///     }
/// }
///
/// # let setup = asking(&[7]);
/// let mut run = Simulation::new(setup);
/// run.corrupt(MachineId(2), Box::new(InflatingAdversary));
/// run.run();
/// assert_eq!(run.process(MachineId(0)).map(|node| node.seen), Some(1_000));
/// ```
pub trait Adversary<P: Protocol> {
    /// Rewrites the effects of one step, through [`Context::effects_mut`].
    fn rewrite(&mut self, cx: &mut Context<P>);

    /// Observes an incoming message before the process handles it.
    fn hears(&mut self, from: NodeId, message: &P::Message) {
        let _ = (from, message);
    }

    /// Observes a client's request before the process handles it.
    fn requested(&mut self, request: RequestId) {
        let _ = request;
    }
}

/// A function that forges a replacement for an outgoing message, or returns `None` to send the original. It may sign
/// values, but only with the Byzantine node's own identity.
pub type ForgeFn<P> =
    fn(&mut Context<P>, &<P as Protocol>::Message) -> Option<<P as Protocol>::Message>;

/// Describes how a Byzantine node misbehaves and which nodes it targets.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ByzantineAttack {
    /// How the node misbehaves.
    pub how: ByzantineBehaviour,
    /// The nodes to attack, or `None` for all of them. Only some behaviours
    /// [have targets](ByzantineBehaviour::has_targets).
    pub towards: Option<NodeSet>,
}

/// The behaviour of a Byzantine node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ByzantineBehaviour {
    /// The node sends nothing.
    Mute,
    /// The node delays all its messages by this duration.
    Late(Duration),
    /// The node resends old messages along with new ones.
    Replay,
    /// The node sends conflicting messages to different peers. It creates them with the protocol's [`ForgeFn`] if there
    /// is one, and otherwise reuses messages that it sent earlier.
    Equivocate,
    /// The node sends other nodes' messages as its own.
    Parrot,
    /// Two processes run with the node's identity, and each behaves correctly (Bano et al. 2021).
    Twins,
    /// The node crashes and restarts with an empty disk. The disk is wiped again on every restart during the fault.
    Amnesia,
    /// The node answers each request with the reply to an earlier one, at once and twice. All nodes with this behaviour
    /// choose the same reply.
    FalseReplies,
    /// The node forges messages. The string names one of the forgery functions that the protocol provides.
    Forge(&'static str),
}

impl ByzantineBehaviour {
    /// The behaviours that every protocol has, and that take no parameter.
    pub const PLAIN: [Self; 6] =
        [Self::Mute, Self::Replay, Self::Equivocate, Self::Parrot, Self::Twins, Self::Amnesia];

    /// Returns the name used for this behaviour in scenarios and traces.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Mute => "mute",
            Self::Late(_) => "late",
            Self::Replay => "replay",
            Self::Equivocate => "equivocate",
            Self::Parrot => "parrot",
            Self::Twins => "twins",
            Self::Amnesia => "amnesia",
            Self::FalseReplies => "false_replies",
            Self::Forge(name) => name,
        }
    }

    /// Returns a one-line description. Each protocol describes its own forgeries in more detail.
    #[must_use]
    pub const fn about(self) -> &'static str {
        match self {
            Self::Mute => "sends nothing",
            Self::Late(_) => "delays all its messages (for example, late: 500ms)",
            Self::Replay => "also resends old messages",
            Self::Equivocate => "sends conflicting messages to different nodes",
            Self::Parrot => "sends other nodes' messages as its own",
            Self::Twins => "runs as two processes with one identity",
            Self::Amnesia => "crashes, and restarts with an empty disk",
            Self::FalseReplies => "answers clients with earlier replies (not the default client)",
            Self::Forge(_) => "sends forged protocol messages",
        }
    }

    /// Returns whether this behaviour only drops or delays messages, as a lossy or slow link could.
    #[must_use]
    pub const fn is_omission(self) -> bool {
        matches!(self, Self::Mute | Self::Late(_))
    }

    /// Returns whether this behaviour can be restricted to some of the other nodes.
    #[must_use]
    pub const fn has_targets(self) -> bool {
        !matches!(self, Self::Twins | Self::Amnesia | Self::FalseReplies)
    }

    /// Returns a number that identifies the behaviour when deriving random streams.
    pub(crate) const fn word(self) -> u64 {
        match self {
            Self::Mute => 1,
            Self::Late(_) => 2,
            Self::Replay => 3,
            Self::Equivocate => 4,
            Self::Parrot => 5,
            Self::Twins => 6,
            Self::Amnesia => 7,
            Self::Forge(_) => 8,
            Self::FalseReplies => 9,
        }
    }
}

/// An adversary that works with any protocol. Its only protocol-specific part is an optional forgery function.
pub(crate) struct GenericAdversary<P: Protocol> {
    attack: ByzantineAttack,
    forge: Option<ForgeFn<P>>,
    /// Recently sent or received messages.
    remembered: VecDeque<P::Message>,
    /// The effects that the correct process produced in the current step, before they were rewritten.
    honest: Vec<Effect<P>>,
}

/// The number of recent messages or replies that an adversary keeps.
const MEMORY: usize = 32;

/// The probability of attacking at each opportunity.
const HALF: Probability = Probability::from_percent(50);

impl ByzantineAttack {
    /// Splits the receivers of a message into two sets: the targets of the attack and all other receivers.
    fn divide(
        &self,
        to: &Destination,
        peers: Peers,
        choices: &mut ChoiceGenerator,
    ) -> (NodeSet, NodeSet) {
        let receivers: NodeSet = match to {
            Destination::One(node) => [*node].into_iter().collect(),
            Destination::Many(nodes) => nodes.clone(),
            Destination::Others => peers.into_iter().collect(),
        };
        let (mut targets, mut others) = (NodeSet::new(), NodeSet::new());
        for node in receivers.iter() {
            let is_target = match &self.towards {
                Some(towards) => towards.contains(node),
                // Target only a random subset of the receivers when equivocating, so that different receivers get
                // different messages.
                None => self.how != ByzantineBehaviour::Equivocate || choices.chance(HALF),
            };
            let side = if is_target { &mut targets } else { &mut others };
            side.insert(node);
        }
        (targets, others)
    }
}

impl<P: Protocol> GenericAdversary<P> {
    pub(crate) const fn new(attack: ByzantineAttack, forge: Option<ForgeFn<P>>) -> Self {
        Self { attack, forge, remembered: VecDeque::new(), honest: Vec::new() }
    }

    fn remember(&mut self, message: &P::Message) {
        if self.remembered.len() == MEMORY {
            self.remembered.pop_front();
        }
        self.remembered.push_back(message.clone());
    }

    /// Picks a random recent message that satisfies `fits`.
    fn recall(
        &self,
        cx: &mut Context<P>,
        fits: &dyn Fn(&P::Message) -> bool,
    ) -> Option<P::Message> {
        let fitting = self.remembered.iter().filter(|message| fits(message)).count() as u64;
        if fitting == 0 {
            return None;
        }
        let picked = usize::try_from(cx.choose(fitting))
            .expect("the index is less than the number of stored messages");
        self.remembered.iter().filter(|message| fits(message)).nth(picked).cloned()
    }

    /// Returns the message to send to the targets instead of `message`, if any.
    fn forged(&self, cx: &mut Context<P>, message: &P::Message) -> Option<P::Message> {
        match self.attack.how {
            ByzantineBehaviour::Forge(_) => self.forge.and_then(|forge| forge(cx, message)),
            ByzantineBehaviour::Equivocate => match self.forge {
                Some(forge) => forge(cx, message),
                None => {
                    let (kind, said) = (P::kind(message), crate::values::hash::content(message));
                    let differs = |old: &P::Message| {
                        P::kind(old) == kind && crate::values::hash::content(old) != said
                    };
                    self.recall(cx, &differs)
                }
            },
            ByzantineBehaviour::Parrot => {
                cx.chance(HALF).then(|| self.recall(cx, &|_| true)).flatten()
            }
            ByzantineBehaviour::Mute
            | ByzantineBehaviour::Late(_)
            | ByzantineBehaviour::Replay
            | ByzantineBehaviour::Twins
            | ByzantineBehaviour::Amnesia
            | ByzantineBehaviour::FalseReplies => None,
        }
    }

    /// Sends a message, applying the attack to the targeted receivers.
    fn send(&mut self, cx: &mut Context<P>, to: Destination, message: P::Message) {
        let (targets, others) = self.attack.divide(&to, cx.peers(), cx.choices_mut());
        if self.attack.how == ByzantineBehaviour::Replay {
            if cx.chance(HALF)
                && let Some(old) = self.recall(cx, &|_| true)
            {
                send_to(cx, targets, old);
            }
            self.remember(&message);
            return cx.effects_mut().push(Effect::Send { to, message });
        }
        let forged = if targets.is_empty() { None } else { self.forged(cx, &message) };
        if self.attack.how == ByzantineBehaviour::Equivocate && self.forge.is_none() {
            self.remember(&message);
        }
        if targets.is_empty() || (forged.is_none() && self.attack.how != ByzantineBehaviour::Mute) {
            return cx.effects_mut().push(Effect::Send { to, message });
        }
        send_to(cx, others, message);
        if let Some(forged) = forged {
            send_to(cx, targets, forged);
        }
    }
}

fn send_to<P: Protocol>(cx: &mut Context<P>, to: NodeSet, message: P::Message) {
    let first = to.iter().next();
    match first {
        None => {}
        Some(node) if to.len() == 1 => cx.send(node, message),
        Some(_) => cx.multicast(to, message),
    }
}

impl<P: Protocol> Adversary<P> for GenericAdversary<P> {
    fn rewrite(&mut self, cx: &mut Context<P>) {
        std::mem::swap(&mut self.honest, cx.effects_mut());
        let mut honest = std::mem::take(&mut self.honest);
        for effect in honest.drain(..) {
            match effect {
                Effect::Send { to, message } => self.send(cx, to, message),
                Effect::Reply { .. } | Effect::Redirect { .. }
                    if self.attack.how == ByzantineBehaviour::Mute
                        && self.attack.towards.is_none() => {}
                effect => cx.effects_mut().push(effect),
            }
        }
        self.honest = honest;
    }

    fn hears(&mut self, _: NodeId, message: &P::Message) {
        if self.attack.how == ByzantineBehaviour::Parrot {
            self.remember(message);
        }
    }
}

impl<P: Protocol> fmt::Debug for GenericAdversary<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("GenericAdversary").field("attack", &self.attack).finish_non_exhaustive()
    }
}
