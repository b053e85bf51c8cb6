//! A broker: its log, and its part as leader or follower.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::leader::Leadership;
use super::log::Log;
use super::wire::{LeaderAndIsr, Message, Record, Stored, Timer};
use super::{CONTROLLER, Config, ReplicatedLog};

/// A broker, with a replica of the log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Broker {
    pub(super) me: NodeId,
    /// All brokers.
    replicas: NodeSet,
    pub(super) config: Config,
    /// Its flaw, if any.
    pub(super) flaw: Option<Flaw>,
    /// The latest leader and in-sync replicas that it has heard of. They are on its disk: after a
    /// crash it must not follow the leader of an earlier epoch, and remove committed records.
    pub(super) state: LeaderAndIsr,
    pub(super) log: Log,
    /// The number of its records that are known to be committed.
    pub(super) high_watermark: u64,
    /// Its volatile state as the leader, while it is one.
    pub(super) leadership: Option<Leadership>,
}

impl Broker {
    pub(super) fn new(me: NodeId, replicas: NodeSet, config: Config, flaw: Option<Flaw>) -> Self {
        let (state, log) = (LeaderAndIsr::default(), Log::default());
        Self { me, replicas, config, flaw, state, log, high_watermark: 0, leadership: None }
    }

    /// The latest leader and in-sync replicas that it has heard of.
    #[must_use]
    pub const fn state(&self) -> &LeaderAndIsr {
        &self.state
    }

    /// Its log.
    #[must_use]
    pub const fn log(&self) -> &Log {
        &self.log
    }

    /// The number of its records that are known to be committed: consumers may read these.
    #[must_use]
    pub const fn high_watermark(&self) -> u64 {
        self.high_watermark
    }

    /// All brokers: each has a replica.
    #[must_use]
    pub const fn replicas(&self) -> &NodeSet {
        &self.replicas
    }

    /// Whether it considers itself the leader.
    #[must_use]
    pub const fn is_leader(&self) -> bool {
        self.leadership.is_some()
    }

    pub(super) fn restore(&mut self, stored: Stored) {
        match stored {
            Stored::LeaderAndIsr(state) => self.state = state,
            Stored::Appended(record) => self.log.append(record),
            Stored::Truncated(offset) => self.truncate(offset),
            Stored::HighWatermark(offset) => self.high_watermark = offset,
        }
    }

    /// Starts, after a crash as a follower. If it led, it may lead again, but only in a new epoch:
    /// the controller may still receive a request from before the crash.
    pub(super) fn start(&mut self, cx: &mut Context<ReplicatedLog>) {
        if self.state.leader != Some(self.me) {
            self.follow(cx);
        }
        self.send_heartbeat(cx);
    }

    /// Shows the controller that it is up, and repeats a request that the controller may not have
    /// received.
    pub(super) fn send_heartbeat(&self, cx: &mut Context<ReplicatedLog>) {
        let version = self.state.version;
        let resigns = self.state.leader == Some(self.me) && !self.is_leader();
        cx.send(CONTROLLER, Message::Heartbeat { version, resigns });
        cx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        if let Some(isr) = self.leadership.as_ref().and_then(|leads| leads.asked_for.clone()) {
            cx.send(CONTROLLER, Message::AlterIsr { version, isr });
        }
    }

    /// Takes in the leader and the in-sync replicas, if they are later than the known ones.
    pub(super) fn on_leader_and_isr(
        &mut self,
        cx: &mut Context<ReplicatedLog>,
        next: LeaderAndIsr,
    ) {
        if next.version <= self.state.version {
            return;
        }
        cx.persist(Stored::LeaderAndIsr(next.clone()));
        let before = std::mem::replace(&mut self.state, next);
        if self.state.epoch == before.epoch {
            return self.on_isr(cx);
        }
        if self.leadership.take().is_some() {
            cx.reached("leader_deposed");
        }
        if self.state.leader != Some(self.me) {
            return self.follow(cx);
        }
        if before.leader.is_some_and(|leader| leader != self.me) {
            cx.reached("took_over");
        }
        self.lead(cx);
    }

    /// Appends a record to its log, which is not durable yet.
    pub(super) fn append(&mut self, cx: &mut Context<ReplicatedLog>, record: Record) {
        self.log.append(record);
        cx.write(Stored::Appended(record));
    }

    /// Removes all records from an offset on.
    pub(super) fn truncate(&mut self, offset: u64) {
        self.log.truncate(offset, self.forgets_removed());
        self.high_watermark = self.high_watermark.min(offset);
    }

    /// Raises its high watermark. It need not be durable: the leader's rises again with the next
    /// fetches.
    pub(super) fn commit_up_to(&mut self, cx: &mut Context<ReplicatedLog>, offset: u64) {
        if offset > self.high_watermark {
            self.high_watermark = offset;
            cx.write(Stored::HighWatermark(offset));
        }
    }
}
