//! Wraps a broker from `replicated_log`, so that it stores the partition only while the cluster metadata lists it as a
//! replica.

use sim_core::protocol::{EffectAdapter, RecoveredEntry};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::Replica;
use sim_replicated_log::{CONTROLLER, DiskRecord, LeaderAndIsr, ReplicatedLogNode};

use super::metadata::PartitionState;
use super::wire::{Message, Record, Reply, Timer};
use super::{Config, KraftNode};

/// A node that stores the partition while it is assigned as a replica.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Broker {
    me: NodeId,
    controllers: NodeSet,
    /// The controller that sent the latest metadata.
    controller: Option<NodeId>,
    /// The latest metadata received.
    pub(super) partition: PartitionState,
    pub(super) log: ReplicatedLogNode,
}

/// Converts the effects of the embedded `ReplicatedLogNode` into effects of the enclosing broker. Holds a reference to
/// the broker's current metadata.
struct LogEffectAdapter<'a>(&'a PartitionState);

impl EffectAdapter<ReplicatedLogNode> for LogEffectAdapter<'_> {
    type Outer = KraftNode;

    fn message(&mut self, message: sim_replicated_log::Message) -> Message {
        Message::Broker(message)
    }

    fn timer(&mut self, timer: sim_replicated_log::Timer) -> Timer {
        Timer::Broker(timer)
    }

    /// Converts a disk record. The leader and the replica assignment are stored in a single record, so that a crash
    /// cannot preserve one and lose the other.
    fn record(&mut self, record: DiskRecord) -> Record {
        match record {
            DiskRecord::LeaderAndIsr(_) => Record::Partition(self.0.clone()),
            other => Record::Broker(other),
        }
    }

    fn reply(
        &mut self,
        cx: &mut Context<KraftNode>,
        id: RequestId,
        reply: sim_replicated_log::Reply,
    ) {
        cx.reply(id, Reply::Log(reply));
    }
}

impl Broker {
    pub(super) fn new(me: NodeId, nodes: usize, controllers: NodeSet, config: &Config) -> Self {
        let config = sim_replicated_log::Config {
            heartbeat: config.heartbeat,
            replica_lag: config.replica_lag,
            min_insync_replicas: config.min_insync_replicas,
            ..sim_replicated_log::Config::default()
        };
        let log = ReplicatedLogNode::new(me, &Cluster::new(vec![config; nodes]));
        Self { me, controllers, controller: None, partition: PartitionState::default(), log }
    }

    /// Returns whether this broker considers itself the partition leader.
    #[must_use]
    pub fn is_leader(&self) -> bool {
        self.log.is_leader()
    }

    /// Returns whether this broker's metadata lists it as a replica.
    #[must_use]
    pub fn is_replica(&self) -> bool {
        self.partition.replicas.contains(self.me)
    }

    pub(super) const fn controller(&self) -> Option<NodeId> {
        self.controller
    }

    pub(super) fn restore(&mut self, record: Record) {
        match record {
            Record::Partition(partition) => {
                let state = self.adopt(partition);
                self.change_log(DiskRecord::LeaderAndIsr(state));
            }
            Record::Broker(stored) => self.change_log(stored),
            Record::Quorum(_) => {}
        }
    }

    /// Applies a metadata update, unless it is outdated.
    pub(super) fn on_partition(
        &mut self,
        cx: &mut Context<KraftNode>,
        from: NodeId,
        next: PartitionState,
    ) {
        if next.state.version <= self.partition.state.version {
            return;
        }
        self.controller = Some(from);
        let (was_replica, epoch) = (self.is_replica(), self.partition.state.epoch);
        let message = sim_replicated_log::Message::LeaderAndIsr(self.adopt(next));
        self.run(cx, |log, cx| log.on_message(cx, CONTROLLER, message));
        match (was_replica, self.is_replica()) {
            (true, false) => cx.reached("replica_deleted"),
            // This broker has just become a replica, so make it start fetching from the leader. The embedded log only
            // does so automatically when the leader epoch changes, and here it has not changed.
            (false, true) if epoch == self.partition.state.epoch => {
                self.run(cx, |log, cx| log.on_timer(cx, sim_replicated_log::Timer::Fetch));
            }
            _ => {}
        }
    }

    /// Stores new metadata, and returns the leader and in-sync replicas to pass to the embedded log. If this broker is
    /// not listed as a replica, it deletes its records and stops following the leader.
    fn adopt(&mut self, partition: PartitionState) -> LeaderAndIsr {
        self.partition = partition;
        let state = self.partition.state.clone();
        if self.is_replica() {
            return state;
        }
        self.change_log(DiskRecord::Truncated(0));
        LeaderAndIsr { leader: None, ..state }
    }

    fn change_log(&mut self, stored: DiskRecord) {
        self.log.restore(RecoveredRecords::new(vec![RecoveredEntry::Record(stored)]));
    }

    /// Runs a handler of the embedded `ReplicatedLogNode`. That protocol assumes that there is only one controller, so
    /// any message that it addresses to the controller is sent to all the controllers here.
    pub(super) fn run(
        &mut self,
        cx: &mut Context<KraftNode>,
        run: impl FnOnce(&mut ReplicatedLogNode, &mut Context<ReplicatedLogNode>),
    ) {
        cx.within(&mut LogEffectAdapter(&self.partition), |inner| {
            run(&mut self.log, inner);
            for effect in inner.effects_mut() {
                if let Effect::Send { to: to @ Destination::One(CONTROLLER), .. } = effect {
                    *to = Destination::Many(self.controllers.clone());
                }
            }
        });
    }
}

#[cfg(test)]
mod tests {
    use sim_core::check::Invariant;
    use sim_replicated_log::Epoch;

    use super::super::checks::NoLogsOnFormerReplicas;
    use super::*;
    use sim_protocol_parts::testing::{TestNode, step};

    /// Returns metadata with n3 as the leader and the given replicas.
    fn partition(version: u64, epoch: u64, replicas: &[u32]) -> PartitionState {
        let (leader, isr) = (Some(NodeId(3)), [NodeId(3)].into_iter().collect());
        let state = LeaderAndIsr { version, epoch: Epoch(epoch), leader, isr };
        let replicas = replicas.iter().copied().map(NodeId).collect();
        PartitionState { state, replicas, eligible: NodeSet::new() }
    }

    #[test]
    fn a_broker_fetches_only_while_it_is_a_replica() {
        let mut node: TestNode<KraftNode> = TestNode::new(4, 5, Config::default());
        let mut fetches = |partition| {
            let effects = node.deliver_message(0, Message::Partition(partition));
            effects.iter().any(|effect| effect.starts_with("-> n3 Broker(Fetch("))
        };
        assert!(!fetches(partition(1, 1, &[3])));
        assert!(fetches(partition(2, 1, &[3, 4])));
        assert!(!fetches(partition(3, 2, &[3])));
    }

    #[test]
    fn a_deleted_log_stays_deleted_after_a_restart() {
        let id = sim_protocol_parts::testing::request(1);
        let record = sim_replicated_log::Record { offset: 0, epoch: Epoch(1), id, value: 7 };
        let mut node: TestNode<KraftNode> = TestNode::new(4, 5, Config::default());
        let appended = Record::Broker(DiskRecord::Appended(record));
        node.restart_from([Record::Partition(partition(1, 1, &[3, 4])), appended]);
        assert_eq!(node.held().last, 1);
        node.restart_from([Record::Partition(partition(2, 2, &[3]))]);
        assert_eq!(node.held().last, 0);
    }

    #[test]
    fn only_a_replica_has_records() {
        let id = sim_protocol_parts::testing::request(1);
        let record = sim_replicated_log::Record { offset: 0, epoch: Epoch(1), id, value: 7 };
        let appended = Record::Broker(DiskRecord::Appended(record));
        let mut node: TestNode<KraftNode> = TestNode::new(4, 5, Config::default());
        let mut check_after = |record| {
            node.restart_from([record]);
            NoLogsOnFormerReplicas.observe(&step(4, &node, &[]))
        };
        assert_eq!(check_after(Record::Partition(partition(1, 1, &[3, 4]))), Ok(()));
        assert_eq!(check_after(appended.clone()), Ok(()));
        assert_eq!(check_after(Record::Partition(partition(2, 2, &[3]))), Ok(()));
        assert_eq!(
            check_after(appended),
            Err("n4 is not a replica, but has not deleted its log".into())
        );
    }
}
