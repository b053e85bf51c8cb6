//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart and
//! which timers must be running.

use sim_protocol_parts::early::{DurableProtocol, DurableStateCollector, TimerRequirements};

use super::{DiskRecord, ReplicatedLogNode, Timer};

impl DurableProtocol for ReplicatedLogNode {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        match self {
            Self::Controller(controller) => {
                state.part("leader and in-sync replicas", &controller.state)
            }
            Self::Broker(broker) => {
                let end = broker.log.end();
                state.part("leader and in-sync replicas", &broker.state);
                state.part("log", &(end, broker.log.digest(end.offset)));
                state.part("high watermark", &broker.high_watermark);
            }
        }
    }

    /// Allows a high watermark record to be lost, because a broker can learn the high watermark again from the leader.
    fn may_lose(&self, record: &DiskRecord) -> bool {
        matches!(record, DiskRecord::HighWatermark(_))
    }
}

impl TimerRequirements for ReplicatedLogNode {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        match self {
            Self::Controller(controller) => {
                controller.alive.iter().map(Timer::Silence).for_each(needs)
            }
            Self::Broker(broker) => {
                needs(Timer::Heartbeat);
                if broker.state.leader.is_some_and(|leader| leader != broker.me) {
                    needs(Timer::Fetch);
                }
            }
        }
    }
}
