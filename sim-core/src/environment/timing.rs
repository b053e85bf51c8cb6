//! The times that only a run can decide: the moment of a fault within a request, and the end of the load.
//! This interface is internal to `sim`.

use crate::contract::protocol::MessageKindId;
use crate::values::id::{MachineId, NodeId};
use crate::values::time::{Duration, Time};

/// What a run decides about its own times.
#[non_exhaustive]
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct TimingPlan {
    /// The faults and actions that wait for an effect.
    pub triggers: Vec<EffectTrigger>,
    /// The kinds of messages that a kernel exchanges by itself, and that therefore do not count as effects.
    pub kernel_messages: Vec<MessageKindId>,
    /// If set, the run lists its requests and effects from this time on.
    pub survey_from: Option<Time>,
    /// If set, the run ends early once its service has resumed.
    pub early_end: Option<EarlyEnd>,
    /// If set, the load ends after a number of requests.
    pub load_limit: Option<LoadLimit>,
    /// The periods in which no generated request begins.
    pub rests: Vec<std::ops::Range<Time>>,
}

/// Starts a fault or an action after a number of a node's effects, which are counted from the beginning of a request.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EffectTrigger {
    /// The node whose effects count.
    pub node: CountedNode,
    /// The numbers that seeds take in turn. With 0, the request has had no effect yet.
    pub numbers: Vec<u32>,
    /// The request is the first one from this time on.
    pub from: Time,
    /// The latest time of the effect.
    pub until: Time,
    /// What the trigger starts.
    pub starts: Triggered,
}

impl EffectTrigger {
    /// Creates a trigger that is active during `period`.
    ///
    /// # Panics
    ///
    /// Panics if there are no numbers.
    #[must_use]
    pub fn new(
        node: CountedNode,
        numbers: Vec<u32>,
        period: std::ops::Range<Time>,
        starts: Triggered,
    ) -> Self {
        assert!(!numbers.is_empty(), "each seed needs a number");
        Self { node, numbers, from: period.start, until: period.end, starts }
    }
}

/// The node whose effects an [`EffectTrigger`] counts.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CountedNode {
    /// This node.
    Named(NodeId),
    /// The first node with this role that has an effect during the request.
    Role(&'static str),
}

/// What an [`EffectTrigger`] starts.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Triggered {
    /// The [triggered fault](crate::internal::trigger::TriggeredFault) with this index, whose trigger is
    /// [`Effect`](crate::internal::trigger::Trigger::Effect).
    Fault(usize),
    /// The line of the script that goes through the node at the trigger's latest time.
    ScriptLine,
}

/// Ends the load after the last fault, once each client has succeeded again.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct EarlyEnd {
    /// How long the load continues after that.
    pub load: Duration,
    /// How long the run continues after the load.
    pub tail: Duration,
}

impl EarlyEnd {
    /// Creates the setting.
    #[must_use]
    pub const fn new(load: Duration, tail: Duration) -> Self {
        Self { load, tail }
    }
}

/// Ends the load and the triggers after a number of generated requests, and the run once its faults are over too.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LoadLimit {
    /// The load ends when this many requests have succeeded.
    pub successes: u32,
    /// It also ends when this many have ended in any way.
    pub attempts: u32,
    /// How long a client waits after a failure. Otherwise, a short outage could use up all attempts.
    pub back_off: Duration,
    /// How long the run continues after the load and the faults.
    pub tail: Duration,
}

impl LoadLimit {
    /// Creates the setting.
    #[must_use]
    pub const fn new(
        (successes, attempts): (u32, u32),
        back_off: Duration,
        tail: Duration,
    ) -> Self {
        Self { successes, attempts, back_off, tail }
    }
}

/// What became of a [`TimingPlan`].
#[non_exhaustive]
#[derive(Clone, Default, Debug)]
pub struct TimingLog {
    /// For each trigger, the number of its effect, if the run has reached that.
    pub reached: Vec<Option<u32>>,
    /// The new end of the run, if that has moved.
    pub early_end: Option<Time>,
    /// The periods in which no request began, because the load rested.
    pub rests: Vec<std::ops::Range<Time>>,
    /// When each request of the survey began.
    pub requests: Vec<Time>,
    /// The role of each running node when the first of them began.
    pub roles: Vec<Option<&'static str>>,
    /// The effects since then, in order.
    pub effects: Vec<(Time, MachineId, EffectClass)>,
}

/// A kind of effect that an [`EffectTrigger`] counts.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EffectClass {
    /// The node receives a request, or replies to one.
    Request,
    /// The node receives or sends a message.
    Message,
    /// The node changes a file, or writes a record.
    Write,
    /// The node syncs its disk.
    Sync,
}
