//! Embeds one protocol in another by converting the inner protocol's effects into effects of the outer protocol.

use super::{Context, Effect, SourceLocation};
use crate::contract::protocol::{Protocol, Tag};
use crate::values::id::{NodeId, RequestId};

/// Methods for running one protocol inside another.
impl<P: Protocol> Context<P> {
    /// Calls `run` with a separate context for an embedded protocol. The effects that it produces are converted by an
    /// [`EffectAdapter`] and added to this context in order.
    pub fn within<Q: Protocol, L: EffectAdapter<Q, Outer = P>, T>(
        &mut self,
        lift: &mut L,
        run: impl FnOnce(&mut Context<Q>) -> T,
    ) -> T {
        let kept = self.inner.iter().position(|inner| inner.is::<Context<Q>>());
        let mut inner = match kept {
            Some(place) => {
                self.inner.swap_remove(place).downcast().expect("a context of this type")
            }
            None => Box::new(Context::<Q>::new(self.me, self.nodes)),
        };
        inner.load(self.me, (self.now, self.wall));
        inner.nodes = self.nodes;
        inner.should_stop_workload = self.should_stop_workload;
        if Q::DISK.files.is_some() {
            inner.machine.mount_point.clone_from(&self.machine.mount_point);
        }
        inner.lines = self.lines.is_some().then(Vec::new);
        std::mem::swap(&mut inner.choices, &mut self.choices);
        std::mem::swap(&mut inner.armed, &mut self.armed);
        let result = run(&mut inner);
        std::mem::swap(&mut inner.choices, &mut self.choices);
        std::mem::swap(&mut inner.armed, &mut self.armed);
        self.disk_error |= inner.take_disk_error();
        let mut lines = inner.take_lines().into_iter();
        for effect in inner.effects.drain(..) {
            self.lift(lift, effect, lines.next());
        }
        self.inner.push(inner);
        result
    }

    /// Converts one effect of the inner protocol and adds it to this context. The effect's source location is only
    /// available when the run is being traced.
    fn lift<Q: Protocol, L: EffectAdapter<Q, Outer = P>>(
        &mut self,
        lift: &mut L,
        effect: Effect<Q>,
        line: Option<SourceLocation>,
    ) {
        let lifted = match effect {
            Effect::Send { to, message } => Effect::Send { to, message: lift.message(message) },
            Effect::SetTimer { timer, delay } => {
                Effect::SetTimer { timer: lift.timer(timer), delay }
            }
            Effect::CancelTimer { timer } => Effect::CancelTimer { timer: lift.timer(timer) },
            Effect::Write { record } => Effect::Write { record: lift.record(record) },
            Effect::Checkpoint { records } => lift.checkpoint(records),
            Effect::Sync { tag } => Effect::Sync { tag: lift.tag(tag) },
            Effect::Flush => Effect::Flush,
            Effect::Reply { request, reply } => return lift.reply(self, request, reply),
            Effect::Redirect { request, to } => return lift.redirect(self, request, to),
            Effect::Reached { point } => Effect::Reached { point },
            Effect::Halt => {
                self.halts = true;
                Effect::Halt
            }
        };
        if let Some(line) = line {
            self.note(line);
        }
        self.effects.push(lifted);
    }
}

/// Converts the effects of an embedded (inner) protocol into effects of the enclosing (outer) protocol.
///
/// ```
/// use sim_core::protocol::{Cluster, EffectAdapter};
/// use sim_core::{Context, Duration, NodeId, Protocol, RequestId};
/// # use sim_core::internal::example::{MaxGossipNode, Tell};
///
/// /// Embeds `MaxGossipNode`, and adds a greeting to each of its broadcasts.
/// #[derive(Debug)]
/// struct Greeter {
///     highest: MaxGossipNode,
/// }
///
/// #[derive(Clone, Hash, Debug)]
/// enum Message {
///     Hello,
///     Highest(u64),
/// }
///
/// struct GreeterLift;
///
/// impl EffectAdapter<MaxGossipNode> for GreeterLift {
///     type Outer = Greeter;
///
///     fn message(&mut self, number: u64) -> Message {
///         Message::Highest(number)
///     }
///     fn timer(&mut self, timer: Tell) -> Tell {
///         timer
///     }
///     fn record(&mut self, number: u64) -> u64 {
///         number
///     }
///     fn reply(&mut self, cx: &mut Context<Greeter>, request: RequestId, reply: u64) {
///         cx.reply(request, reply);
///     }
/// }
///
/// impl Protocol for Greeter {
/// #     type Config = Duration;
/// #     type Message = Message;
/// #     type Timer = Tell;
/// #     type Request = u64;
/// #     type Reply = u64;
/// #     type Record = u64;
/// #     fn new(me: NodeId, cluster: &Cluster<Duration>) -> Self {
/// #         Self { highest: MaxGossipNode::new(me, cluster) }
/// #     }
/// #     fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: Message) {}
///     // …
///     fn on_timer(&mut self, cx: &mut Context<Self>, timer: Tell) {
///         cx.within(&mut GreeterLift, |inner| self.highest.on_timer(inner, timer));
///         cx.broadcast(Message::Hello);
///     }
/// }
///
/// let mut cx = Context::bare(NodeId(0), 3);
/// let cluster = Cluster::new(vec![Duration::from_millis(10); 3]);
/// Greeter::new(NodeId(0), &cluster).on_timer(&mut cx, Tell);
/// assert_eq!(cx.effects(), ["-> * Highest(0)", "timer Tell in 10ms", "-> * Hello"]);
/// ```
pub trait EffectAdapter<Q: Protocol> {
    /// The outer protocol.
    type Outer: Protocol;

    /// Converts a message of the inner protocol into one of the outer protocol.
    fn message(&mut self, message: Q::Message) -> <Self::Outer as Protocol>::Message;
    /// Converts a timer of the inner protocol into one of the outer protocol.
    fn timer(&mut self, timer: Q::Timer) -> <Self::Outer as Protocol>::Timer;
    /// Converts a disk record of the inner protocol into one of the outer protocol.
    fn record(&mut self, record: Q::Record) -> <Self::Outer as Protocol>::Record;
    /// Converts a checkpoint of the inner protocol. By default, the checkpoint replaces the *whole* disk, which is only
    /// correct if the inner protocol wrote every record on the disk. Otherwise, override this method to include the
    /// other records in the checkpoint, or to write the inner checkpoint as a single ordinary record.
    fn checkpoint(&mut self, records: Vec<Q::Record>) -> Effect<Self::Outer> {
        Effect::Checkpoint {
            records: records.into_iter().map(|record| self.record(record)).collect(),
        }
    }

    /// Converts the tag of a sync, so that the outer protocol can tell which inner protocol requested it.
    fn tag(&mut self, tag: Tag) -> Tag {
        tag
    }
    /// Handles a reply from the inner protocol. The outer protocol can consume it, or forward it to the client.
    fn reply(&mut self, cx: &mut Context<Self::Outer>, request: RequestId, reply: Q::Reply);
    /// Handles a redirect from the inner protocol. By default, it is forwarded to the client.
    fn redirect(&mut self, cx: &mut Context<Self::Outer>, request: RequestId, to: Option<NodeId>) {
        cx.redirect(request, to);
    }
}
