//! Adapts the checks of `replicated_log` to this protocol, and adds checks for reassignment.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::{LogSummary, Replica};
use sim_protocol_parts::replies::ReplyValidator;
use sim_replicated_log::{Epoch, ReplicatedLogNode};

use super::KraftNode;
use super::metadata::PartitionState;
use super::wire::{Reply, Request};

/// Adapts a `replicated_log` invariant so that it checks the log embedded in each broker, and the brokers' replies.
#[derive(Clone, Default, Hash, Debug)]
pub struct BrokerInvariant<I>(I);

impl<I: Described> Described for BrokerInvariant<I> {
    const NAME: &'static str = I::NAME;
    const ABOUT: &'static str = I::ABOUT;
}

impl<I: Invariant<ReplicatedLogNode>> Invariant<KraftNode> for BrokerInvariant<I> {
    fn observe(&mut self, step: &Step<'_, KraftNode>) -> Result<(), String> {
        let Some(KraftNode::Broker(broker)) = step.state else { return Ok(()) };

        let Step { time, machine, node, incarnation, .. } = *step;
        let state = Some(&broker.log);
        let inner = Step { time, machine, node, incarnation, state, effects: &[] };
        if step.replies().next().is_none() {
            return self.0.observe(&inner);
        }
        self.0.observe(&Step { effects: &log_replies(step), ..inner })
    }
}

#[inline(never)]
fn log_replies(step: &Step<'_, KraftNode>) -> Vec<Effect<ReplicatedLogNode>> {
    let replies = step.replies().filter_map(|(request, reply)| match *reply {
        Reply::Log(reply) => Some(Effect::Reply { request, reply }),
        _ => None,
    });
    replies.collect()
}

/// `removed_replicas_delete_log`: a broker that is no longer a replica has deleted its log.
///
/// The check applies once the broker has learned that it is not a replica.
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct NoLogsOnFormerReplicas;

impl Invariant<KraftNode> for NoLogsOnFormerReplicas {
    fn observe(&mut self, step: &Step<'_, KraftNode>) -> Result<(), String> {
        match step.state {
            Some(KraftNode::Broker(broker))
                if !broker.is_replica() && broker.log.held().last > 0 =>
            {
                Err(format!("{} is not a replica, but has not deleted its log", step.node))
            }
            _ => Ok(()),
        }
    }
}

/// A broker's replies must be consistent with its log. A controller's replies must be consistent with the committed
/// metadata.
impl ReplyValidator for KraftNode {
    fn account(&self, id: RequestId, request: &Request, reply: &Reply) -> Result<(), String> {
        match (self, request, reply) {
            (Self::Broker(broker), Request::Log(request), Reply::Log(reply)) => {
                broker.log.account(id, request, reply)
            }
            (Self::Controller(controller), Request::Reassign(target), _) => {
                let ended = controller.metadata().ended.output(id).copied();
                match if controller.is_valid(target) { ended } else { Some(Reply::Invalid) } {
                    Some(expected) if expected == *reply => Ok(()),
                    Some(expected) => {
                        Err(format!("the result of the reassignment is {expected:?}"))
                    }
                    None => Err("the reassignment has not finished".into()),
                }
            }
            _ => Err("this is not a valid reply to this kind of request".into()),
        }
    }
}

/// Exposes a broker's leadership status and log to the generic checks for the `stable_leader` and `same_log` liveness
/// properties.
impl Replica for KraftNode {
    type Reign = Epoch;

    fn reign(&self) -> Epoch {
        self.partition().state.epoch
    }

    fn is_leader(&self) -> bool {
        matches!(self, Self::Broker(broker) if broker.is_leader())
    }

    fn held(&self) -> LogSummary {
        match self {
            Self::Controller(_) => LogSummary { digest: 0, committed: 0, last: 0 },
            Self::Broker(broker) => broker.log.held(),
        }
    }

    fn members_since(&self) -> u64 {
        self.partition().state.version
    }

    fn members(&self) -> Option<NodeSet> {
        Some(self.partition().replicas.clone())
    }
}

impl KraftNode {
    fn partition(&self) -> &PartitionState {
        match self {
            Self::Controller(controller) => &controller.metadata().partition,
            Self::Broker(broker) => &broker.partition,
        }
    }
}

/// `all_in_sync`: no reassignment is in progress, and all replicas are in sync.
///
/// It is not enough for the replicas to be in sync once. They must stay in sync until the end of the run.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AllReplicasInSync {
    /// The latest committed metadata.
    partition: PartitionState,
    target: Option<NodeSet>,
    since: Option<Time>,
}

impl LivenessChecker<KraftNode> for AllReplicasInSync {
    fn observe(&mut self, step: &Step<'_, KraftNode>) {
        let Some(KraftNode::Controller(controller)) = step.state else { return };
        let metadata = controller.metadata();
        if metadata.partition.state.version > self.partition.state.version {
            self.partition.clone_from(&metadata.partition);
            self.target = metadata.target.as_ref().map(|(_, target)| target.clone());
            let is_met =
                self.target.is_none() && self.partition.state.isr == self.partition.replicas;
            self.since = is_met.then(|| self.since.unwrap_or(step.time));
        }
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn must_last(&self) -> bool {
        true
    }

    fn waiting_for(&self) -> String {
        let PartitionState { state, replicas, .. } = &self.partition;
        match &self.target {
            _ if state.version == 0 => {
                "the controllers have not assigned the partition to any brokers".into()
            }
            Some(target) => {
                format!(
                    "the reassignment to {target:?} has not finished (in-sync replicas: {:?})",
                    state.isr
                )
            }
            None => format!(
                "not all of the replicas {replicas:?} are in sync (in-sync replicas: {:?})",
                state.isr
            ),
        }
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(match self.target {
            _ if self.partition.state.version == 0 => "no assignment",
            Some(_) => "unfinished reassignment",
            None => "replica out of sync",
        })
    }
}

/// `removed_brokers_stop`: no running broker outside the committed replicas leads or has a log.
///
/// Unlike `removed_replicas_delete_log`, this does not depend on the broker's own view of the replicas.
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct RemovedBrokersStop {
    /// The latest committed metadata.
    partition: PartitionState,
    /// The running brokers that lead or have a log.
    active: NodeSet,
    /// The last time at which one of them was not a replica.
    cleared: Time,
}

impl RemovedBrokersStop {
    fn offender(&self) -> Option<NodeId> {
        self.active.iter().find(|broker| !self.partition.replicas.contains(*broker))
    }

    /// Must be called before each change.
    fn advance(&mut self, time: Time) {
        if self.offender().is_some() {
            self.cleared = time;
        }
    }

    fn set_active(&mut self, time: Time, broker: NodeId, is_active: bool) {
        if self.active.contains(broker) != is_active {
            self.advance(time);
            if is_active {
                self.active.insert(broker);
            } else {
                self.active.remove(broker);
            }
        }
    }

    fn commit(&mut self, time: Time, partition: &PartitionState) {
        if partition.state.version > self.partition.state.version {
            self.advance(time);
            self.partition.clone_from(partition);
        }
    }
}

impl LivenessChecker<KraftNode> for RemovedBrokersStop {
    fn observe(&mut self, step: &Step<'_, KraftNode>) {
        match step.state {
            Some(KraftNode::Controller(controller)) => {
                self.commit(step.time, &controller.metadata().partition);
            }
            Some(KraftNode::Broker(broker)) => {
                let is_active = broker.is_leader() || broker.log.held().last > 0;
                self.set_active(step.time, step.node, is_active);
            }
            None => {}
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.set_active(time, node, false);
    }

    fn met_since(&self) -> Option<Time> {
        self.offender().is_none().then_some(self.cleared)
    }

    fn must_last(&self) -> bool {
        true
    }

    fn waiting_for(&self) -> String {
        match self.offender() {
            Some(broker) => format!(
                "{broker} still leads or has a log, although the replicas are {:?}",
                self.partition.replicas
            ),
            None => format!("a former replica led or had a log until {}", self.cleared),
        }
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("former replica")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_removed_broker_must_stop() {
        let at = |seconds| Time::ZERO + Duration::from_secs(seconds);
        let replicas = |version, broker| {
            let mut partition = PartitionState::default();
            partition.state.version = version;
            partition.replicas.insert(NodeId(broker));
            partition
        };
        let mut check = RemovedBrokersStop::default();
        check.commit(at(1), &replicas(1, 3));
        check.set_active(at(2), NodeId(3), true);
        assert_eq!(check.met_since(), Some(Time::ZERO));
        check.commit(at(3), &replicas(2, 4));
        assert_eq!(check.met_since(), None);
        check.set_active(at(4), NodeId(3), false);
        assert_eq!(check.met_since(), Some(at(4)));
    }
}
