//! What the [early warnings](sim_protocol_parts::early) must know about this protocol.

use sim_protocol_parts::early::{Durable, Survey, Timers};

use super::{ReplicatedLog, Stored, Timer};

impl Durable for ReplicatedLog {
    fn must_survive(&self, state: &mut Survey) {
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

    /// The leader tells a broker the high watermark again.
    fn may_lose(&self, record: &Stored) -> bool {
        matches!(record, Stored::HighWatermark(_))
    }
}

impl Timers for ReplicatedLog {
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
