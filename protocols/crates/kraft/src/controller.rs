//! The controllers, which use Raft to replicate the cluster metadata. The Raft leader is called the active controller,
//! and is the only node that makes changes to the metadata.

use sim_protocol_parts::embed;
use sim_protocol_parts::prelude::*;
use sim_raft::{InitialRole, Raft};
use sim_replicated_log::{Epoch, LeaderAndIsr};

use super::metadata::{Metadata, MetadataChange, PartitionState};
use super::wire::{Message, Record, Reply, Timer};
use super::{Config, KraftNode};

/// A controller, which is one of the nodes that use Raft to replicate the cluster metadata.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Controller {
    pub(super) config: Config,
    pub(super) raft: Raft<Metadata>,
    /// The last known active controller.
    active: Option<NodeId>,
    pub(super) brokers: NodeSet,
    /// The brokers whose sessions have not timed out.
    pub(super) alive: NodeSet,
    /// The metadata version most recently announced to the brokers.
    announced: u64,
    /// If the partition leader has restarted and given up its leadership, the metadata version that was current when it
    /// did so.
    resigned: Option<u64>,
    /// The metadata version and the set of in-sync replicas from the partition leader's latest `AlterIsr` request.
    requested_isr: Option<(u64, NodeSet)>,
    /// Each client's latest reassignment request that still awaits a reply.
    pending_reassignments: SortedMap<ClientId, (RequestId, NodeSet)>,
}

/// Event handlers.
impl Controller {
    pub(super) fn new(me: NodeId, cluster: &Cluster<Config>, config: Config) -> Self {
        let brokers: NodeSet = (config.controllers.get()..cluster.size()).map(NodeId).collect();
        let raft = |node| sim_raft::Config {
            heartbeat: config.heartbeat,
            election_timeout: config.election_timeout,
            // Enabling pre-vote also makes an active controller step down when it loses contact with a majority.
            pre_vote: true,
            snapshot_after: config.snapshot_after,
            membership: if brokers.contains(node) {
                InitialRole::Outsider
            } else {
                InitialRole::Voter
            },
            ..sim_raft::Config::default()
        };
        Self {
            raft: Raft::new(me, &embed::cluster(me, cluster, raft)),
            config,
            active: None,
            alive: brokers.clone(),
            brokers,
            announced: 0,
            resigned: None,
            requested_isr: None,
            pending_reassignments: SortedMap::new(),
        }
    }

    /// Returns whether this node considers itself the active controller.
    #[must_use]
    pub const fn is_active(&self) -> bool {
        self.raft.is_leader()
    }

    /// Returns the latest metadata known to be committed.
    #[must_use]
    pub const fn metadata(&self) -> &Metadata {
        self.raft.machine()
    }

    pub(super) fn restore(&mut self, found: RecoveredRecords<Record>) {
        let disk: Vec<_> = found.into_iter().collect();
        self.raft.restore(embed::records_of::<KraftNode, _>(0, &disk));
    }

    /// Starts the controller. It initially assumes that all brokers are up, and gives each broker a full session
    /// timeout in which to send its first heartbeat.
    pub(super) fn start(&mut self, cx: &mut Context<KraftNode>) {
        for broker in self.brokers.iter() {
            cx.set_timer(Timer::Silence(broker), self.config.session_timeout);
        }
        self.run(cx, Protocol::on_start);
    }

    pub(super) fn on_quorum(
        &mut self,
        cx: &mut Context<KraftNode>,
        from: NodeId,
        message: sim_raft::Message<Metadata>,
    ) {
        if let sim_raft::Message::AppendEntries { term, .. } = &message
            && *term >= self.raft.term()
        {
            self.active = Some(from);
        }
        self.run(cx, |raft, cx| raft.on_message(cx, from, message));
    }

    /// Handles a heartbeat or an `AlterIsr` request. Brokers resend both periodically.
    pub(super) fn on_broker(
        &mut self,
        cx: &mut Context<KraftNode>,
        from: NodeId,
        message: sim_replicated_log::Message,
    ) {
        let partition = &self.raft.machine().partition;
        let latest = partition.state.version;
        match message {
            sim_replicated_log::Message::Heartbeat { version, resigns } => {
                cx.set_timer(Timer::Silence(from), self.config.session_timeout);
                self.alive.insert(from);
                if resigns && version == latest {
                    self.resigned = Some(version);
                } else if version < latest && self.is_active() {
                    cx.send(from, Message::Partition(partition.clone()));
                }
            }
            sim_replicated_log::Message::AlterIsr { version, isr } if version == latest => {
                self.requested_isr = Some((version, isr));
            }
            _ => {}
        }
        self.drive_metadata(cx);
    }

    pub(super) fn on_session_timeout(&mut self, cx: &mut Context<KraftNode>, broker: NodeId) {
        self.alive.remove(broker);
        self.drive_metadata(cx);
    }

    /// Handles a request to move the partition to the brokers in `target`.
    pub(super) fn on_reassign(
        &mut self,
        cx: &mut Context<KraftNode>,
        id: RequestId,
        target: NodeSet,
    ) {
        if !self.is_valid(&target) {
            return cx.reply(id, Reply::Invalid);
        }
        if !self.is_active() {
            return cx.redirect(id, self.active);
        }
        if self
            .pending_reassignments
            .get(&id.client)
            .is_none_or(|(known, _)| known.number < id.number)
        {
            self.pending_reassignments.insert(id.client, (id, target));
        }
        self.drive_metadata(cx);
    }

    /// Returns whether `target` is a valid set of replicas. Every node in it must be a broker, and there must be enough
    /// of them to commit a record.
    pub(super) fn is_valid(&self, target: &NodeSet) -> bool {
        target.overlap(&self.brokers) == target.len()
            && target.len() >= self.config.min_insync_replicas.get()
    }

    /// Calls `run` on this controller's Raft instance, and then processes any log entries that were applied as a
    /// result.
    pub(super) fn run(
        &mut self,
        cx: &mut Context<KraftNode>,
        run: impl FnOnce(&mut Raft<Metadata>, &mut Context<Raft<Metadata>>),
    ) {
        embed::run(cx, 0, |inner| run(&mut self.raft, inner));
        self.drive_metadata(cx);
    }
}

/// Decisions made by the active controller.
impl Controller {
    /// Performs the active controller's duties, if this node is the active controller. It announces the committed
    /// metadata to the brokers, replies to clients whose reassignments have finished, and proposes the next metadata
    /// change.
    fn drive_metadata(&mut self, cx: &mut Context<KraftNode>) {
        if !self.is_active() {
            return self.pending_reassignments.clear();
        }
        let metadata = self.raft.machine();
        let version = metadata.partition.state.version;
        if std::mem::replace(&mut self.announced, version) != version {
            cx.multicast(self.brokers.clone(), Message::Partition(metadata.partition.clone()));
        }
        self.pending_reassignments.retain(|_, (id, _)| {
            let reply = metadata.ended.output(*id);
            reply.into_iter().for_each(|reply| cx.reply(*id, *reply));
            reply.is_none()
        });
        // Only propose a change when the whole log is committed, because each change builds on the previous change. A
        // new Raft leader begins by appending a no-op entry, so this condition also makes it wait for changes that
        // earlier leaders proposed.
        if self.raft.log().last().index == self.raft.commit()
            && let Some(change) = self.next_change(cx)
        {
            self.before_commit(cx, &change.partition);
            self.run(cx, |raft, cx| {
                raft.propose(cx, change);
            });
        }
    }

    /// Returns the most urgent metadata change, or `None` if no change is needed.
    fn next_change(&self, cx: &mut Context<KraftNode>) -> Option<MetadataChange> {
        let keeps_target = |partition| MetadataChange {
            partition,
            target: self.metadata().target.clone(),
            ends: None,
        };
        if let Some(partition) = self.create() {
            return Some(keeps_target(partition));
        }
        if let Some(partition) = self.elect(cx) {
            return Some(keeps_target(partition));
        }
        if let Some(change) = self.finish_reassignment(cx) {
            return Some(change);
        }
        if let Some(change) = self.begin_reassignment() {
            return Some(change);
        }
        self.alter_isr().map(keeps_target)
    }

    /// Returns the partition's initial state, or `None` if the partition already exists. The replicas are placed on the
    /// lowest-numbered brokers. Their logs are all empty, so they all start in sync.
    fn create(&self) -> Option<PartitionState> {
        if self.metadata().partition.state.version > 0 {
            return None;
        }
        let replicas: NodeSet = self.brokers.iter().take(self.config.replicas.get()).collect();
        let leader = replicas.iter().next()?;
        Some(PartitionState { replicas: replicas.clone(), ..self.led_by(leader, replicas) })
    }

    /// Elects a new partition leader if the current leader has crashed or restarted. An in-sync replica is preferred.
    /// If none is up, an *eligible* replica is chosen instead, meaning a replica that has left the in-sync set but
    /// still has every committed record.
    fn elect(&self, cx: &mut Context<KraftNode>) -> Option<PartitionState> {
        let PartitionState { state, eligible, .. } = &self.metadata().partition;
        if self.alive.contains(state.leader?) && self.resigned != Some(state.version) {
            return None;
        }
        let mut isr: NodeSet = self.alive_among(&state.isr).collect();
        if isr.is_empty() {
            isr.insert(self.alive_among(eligible).next()?);
            cx.reached("eligible_elected");
        }
        let leader = isr.iter().next()?;
        Some(self.led_by(leader, isr))
    }

    /// Starts a reassignment by adding the new replicas. If this supersedes an unfinished reassignment, the replicas
    /// that were added for that reassignment are kept until the new reassignment ends.
    fn begin_reassignment(&self) -> Option<MetadataChange> {
        let metadata = self.metadata();
        let (id, target) =
            self.pending_reassignments.values().find(|(id, _)| !metadata.has_begun(*id))?;
        let mut partition = self.with_isr(metadata.partition.state.isr.clone());
        partition.replicas.extend(target);
        let ends = metadata.target.as_ref().map(|(earlier, _)| (*earlier, Reply::Superseded));
        Some(MetadataChange { partition, target: Some((*id, target.clone())), ends })
    }

    /// Completes a reassignment by removing the old replicas.
    ///
    /// The epoch is incremented even if the leader does not change. A removed replica may later be added back with an
    /// empty log, and the new epoch prevents its old fetch requests from counting as acknowledgements.
    fn finish_reassignment(&self, cx: &mut Context<KraftNode>) -> Option<MetadataChange> {
        let Metadata { partition, target, .. } = self.metadata();
        let (id, target) = target.as_ref().filter(|(_, target)| self.may_finish(target))?;
        let stays = partition.state.leader.filter(|leader| target.contains(*leader));
        let leader = stays.or_else(|| self.alive_among(target).next())?;
        cx.reached("reassigned");
        let state = self.led_by(leader, target.clone()).state;
        let partition =
            PartitionState { state, replicas: target.clone(), eligible: NodeSet::new() };
        Some(MetadataChange { partition, target: None, ends: Some((*id, Reply::Moved)) })
    }

    /// Applies the leader's request to change the in-sync replicas (`AlterIsr`), unless the metadata has changed since
    /// it was sent.
    fn alter_isr(&self) -> Option<PartitionState> {
        let (version, isr) = self.requested_isr.as_ref()?;
        (*version == self.metadata().partition.state.version).then(|| self.with_isr(isr.clone()))
    }

    fn alive_among(&self, brokers: &NodeSet) -> impl Iterator<Item = NodeId> {
        brokers.iter().filter(|broker| self.alive.contains(*broker))
    }

    /// Returns the next version of the partition's state, in which `leader` is the leader and the epoch is incremented.
    fn led_by(&self, leader: NodeId, isr: NodeSet) -> PartitionState {
        let mut next = self.with_isr(isr);
        next.state.epoch = Epoch(next.state.epoch.0 + 1);
        next.state.leader = Some(leader);
        next
    }

    /// Returns a copy of the partition's state with the version incremented and the in-sync replicas set to `isr`.
    fn with_isr(&self, isr: NodeSet) -> PartitionState {
        let PartitionState { state, replicas, .. } = &self.metadata().partition;
        let eligible = self.eligible_replicas(&isr);
        let state = LeaderAndIsr { version: state.version + 1, isr, ..*state };
        PartitionState { state, replicas: replicas.clone(), eligible }
    }
}
