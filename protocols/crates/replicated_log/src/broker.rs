//! The broker state and handlers that are common to the leader and follower roles.

use sim_protocol_parts::prelude::*;

use super::leader::LeaderState;
use super::log::Log;
use super::wire::{DiskRecord, LeaderAndIsr, Message, Record, Timer};
use super::{CONTROLLER, Config, ReplicatedLogNode};

/// A broker node, which stores one replica of the log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Broker {
    pub(super) me: NodeId,
    /// The IDs of all brokers, including this one.
    replicas: NodeSet,
    pub(super) config: Config,
    /// The latest known leader and in-sync replicas. This is stored on disk. Otherwise, a restarted broker could follow
    /// the leader of an older epoch and truncate committed records.
    pub(super) state: LeaderAndIsr,
    pub(super) log: Log,
    /// The number of records known to be committed.
    pub(super) high_watermark: u64,
    /// The volatile leader state, or `None` on a follower.
    pub(super) leadership: Option<LeaderState>,
}

impl Broker {
    pub(super) fn new(me: NodeId, replicas: NodeSet, config: Config) -> Self {
        let (state, log) = (LeaderAndIsr::default(), Log::default());
        Self { me, replicas, config, state, log, high_watermark: 0, leadership: None }
    }

    /// Returns the latest known leader and in-sync replicas.
    #[must_use]
    pub const fn state(&self) -> &LeaderAndIsr {
        &self.state
    }

    /// Returns this broker's log.
    #[must_use]
    pub const fn log(&self) -> &Log {
        &self.log
    }

    /// Returns the number of records that are known to be committed. Consumers may only read these records.
    #[must_use]
    pub const fn high_watermark(&self) -> u64 {
        self.high_watermark
    }

    /// Returns the IDs of all brokers that store a replica of the log.
    #[must_use]
    pub const fn replicas(&self) -> &NodeSet {
        &self.replicas
    }

    /// Returns whether this broker considers itself the leader.
    #[must_use]
    pub const fn is_leader(&self) -> bool {
        self.leadership.is_some()
    }

    pub(super) fn restore(&mut self, stored: DiskRecord) {
        match stored {
            DiskRecord::LeaderAndIsr(state) => self.state = state,
            DiskRecord::Appended(record) => self.log.append(record),
            DiskRecord::Truncated(offset) => self.truncate(offset),
            DiskRecord::HighWatermark(offset) => self.high_watermark = offset,
        }
    }

    /// Starts the broker as a follower. If it was the leader before it crashed, it must wait for a new epoch before
    /// leading again, because a request that it sent before the crash could still reach the controller.
    pub(super) fn start(&mut self, cx: &mut Context<ReplicatedLogNode>) {
        if self.state.leader != Some(self.me) {
            self.follow(cx);
        }
        self.send_heartbeat(cx);
    }

    /// Sends a heartbeat to the controller, and resends any pending `AlterIsr` request.
    pub(super) fn send_heartbeat(&self, cx: &mut Context<ReplicatedLogNode>) {
        let version = self.state.version;
        let resigns = self.state.leader == Some(self.me) && !self.is_leader();
        cx.send(CONTROLLER, Message::Heartbeat { version, resigns });
        cx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        if let Some(isr) = self.leadership.as_ref().and_then(|leads| leads.requested_isr.clone()) {
            cx.send(CONTROLLER, Message::AlterIsr { version, isr });
        }
    }

    /// Adopts a new leader and set of in-sync replicas, unless the update is outdated.
    pub(super) fn on_leader_and_isr(
        &mut self,
        cx: &mut Context<ReplicatedLogNode>,
        next: LeaderAndIsr,
    ) {
        if next.version <= self.state.version {
            return;
        }
        cx.persist(DiskRecord::LeaderAndIsr(next.clone()));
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
            cx.reached("failover");
        }
        self.lead(cx);
    }

    /// Appends a record to the log without flushing it.
    pub(super) fn append(&mut self, cx: &mut Context<ReplicatedLogNode>, record: Record) {
        self.log.append(record);
        cx.write(DiskRecord::Appended(record));
    }

    /// Removes all records at or after `offset`.
    pub(super) fn truncate(&mut self, offset: u64) {
        self.log.truncate(offset, self.forgets_removed());
        self.high_watermark = self.high_watermark.min(offset);
    }

    /// Advances the high watermark to `offset`. The new value is written but not flushed. If it is lost in a crash,
    /// subsequent fetches will restore it.
    pub(super) fn commit_up_to(&mut self, cx: &mut Context<ReplicatedLogNode>, offset: u64) {
        if offset > self.high_watermark {
            self.high_watermark = offset;
            cx.write(DiskRecord::HighWatermark(offset));
        }
    }
}
