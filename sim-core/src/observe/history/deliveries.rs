//! Records when requests reached a process, which bounds what a request without a reply can have done.

use std::collections::BTreeMap;

use crate::values::id::{MachineId, RequestId};
use crate::values::time::Time;

/// When a process received a request, and when crashes erased it from memory.
#[non_exhaustive]
#[derive(Clone, Copy, Default, Debug)]
pub struct RequestDelivery {
    /// The last time at which a process received the request.
    pub received: Time,
    /// When that process crashed or was killed.
    pub node_crashed: Option<Time>,
    /// The next time at which no process was left, to which the request could have been forwarded.
    pub cluster_crashed: Option<Time>,
}

#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub(crate) struct DeliveryLog {
    requests: BTreeMap<RequestId, Receipt>,
    node_crashes: BTreeMap<MachineId, Vec<Time>>,
    cluster_crashes: Vec<Time>,
}

/// Counts the earlier crashes, because times cannot order a request and a crash in the same instant.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Receipt {
    time: Time,
    machine: MachineId,
    node_crashes: usize,
    cluster_crashes: usize,
}

impl DeliveryLog {
    pub(crate) fn add_request(&mut self, id: RequestId, machine: MachineId, time: Time) {
        let node_crashes = self.crashes_of(machine).len();
        let cluster_crashes = self.cluster_crashes.len();
        self.requests.insert(id, Receipt { time, machine, node_crashes, cluster_crashes });
    }

    pub(crate) fn add_crash(&mut self, machine: MachineId, time: Time, are_all_down: bool) {
        self.node_crashes.entry(machine).or_default().push(time);
        self.cluster_crashes.extend(are_all_down.then_some(time));
    }

    pub(super) fn get(&self, id: RequestId) -> Option<RequestDelivery> {
        let receipt = self.requests.get(&id)?;
        Some(RequestDelivery {
            received: receipt.time,
            node_crashed: self.crashes_of(receipt.machine).get(receipt.node_crashes).copied(),
            cluster_crashed: self.cluster_crashes.get(receipt.cluster_crashes).copied(),
        })
    }

    fn crashes_of(&self, machine: MachineId) -> &[Time] {
        self.node_crashes.get(&machine).map_or(&[], Vec::as_slice)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::values::id::ClientId;

    #[test]
    fn only_later_crashes_erase_a_request() {
        let (id, at) = (RequestId { client: ClientId(0), number: 1 }, Time::from_nanos);
        let mut log = DeliveryLog::default();
        log.add_crash(MachineId(0), at(1), true);
        assert!(log.get(id).is_none());
        log.add_request(id, MachineId(0), at(1));
        log.add_crash(MachineId(1), at(2), false);
        log.add_crash(MachineId(0), at(3), false);
        log.add_crash(MachineId(1), at(4), true);
        let found = log.get(id).unwrap();
        assert_eq!((found.node_crashed, found.cluster_crashed), (Some(at(3)), Some(at(4))));
    }
}
