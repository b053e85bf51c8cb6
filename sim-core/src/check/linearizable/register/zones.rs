//! The test of Gibbons & Korach, extended to compare-and-set.
//!
//! The writer of a unique value is followed by the reads of that value, then by the swap that replaces it, then by the
//! reads of the swap's value, and so on. These calls form a *cluster*, and only mismatches can come between them. A
//! required call that belongs to no other cluster starts its own.
//!
//! A cluster starts before the earliest deadline of its calls, and ends after their latest invocation. If that deadline
//! comes first, the cluster occupies the register between the two times, which is its *forward zone*. Otherwise, the
//! whole cluster can take effect at any one instant between them, which is its *backward zone*. The clusters can be
//! ordered if and only if no forward zones overlap, and no backward zone lies within a forward zone.

use std::ops::Range;

use super::Access;
use super::values::Register;

/// Calls that are consecutive in every linearization, apart from mismatches.
pub(super) struct Cluster {
    /// The position of the calls in `Zones::members`.
    members: Range<usize>,
    first_deadline: u64,
    pub(super) last_invoked: u64,
    /// The value that the cluster leaves in the register.
    pub(super) value: usize,
}

impl Cluster {
    const fn is_forward(&self) -> bool {
        self.first_deadline < self.last_invoked
    }
}

/// The clusters of a register's required calls.
pub(super) struct Zones {
    /// Sorted by their first deadline.
    pub(super) clusters: Vec<Cluster>,
    members: Vec<usize>,
    /// The forward zones, in order.
    forward: Vec<Range<u64>>,
}

impl Zones {
    /// Returns `None` if the clusters prove that the history is not linearizable.
    pub(super) fn of(register: &Register) -> Option<Self> {
        let mut zones = Self { clusters: Vec::new(), members: Vec::new(), forward: Vec::new() };
        let mut required = 0;
        for &index in &register.relevant {
            let call = &register.calls[index];
            if call.is_required() && !matches!(call.access, Access::Mismatch(_)) {
                required += 1;
                if call.observed().is_none_or(|value| !register.values[value].is_unique()) {
                    zones.add_cluster(register, index)?;
                }
            }
        }
        zones.clusters.sort_unstable_by_key(|cluster| cluster.first_deadline);
        let forward = zones.clusters.iter().filter(|cluster| cluster.is_forward());
        zones.forward = forward.map(|it| it.first_deadline..it.last_invoked).collect();
        // Swaps that expect each other's values in a cycle are in no cluster.
        let is_possible = zones.members.len() == required
            && zones.forward.windows(2).all(|pair| pair[0].end < pair[1].start)
            && zones.clusters.iter().all(|it| zones.start(it) <= it.first_deadline)
            && !zones.has_stale_read(register)
            && !has_impossible_mismatch(register);
        is_possible.then_some(zones)
    }

    /// The calls of a cluster, in order.
    pub(super) fn members(&self, cluster: &Cluster) -> &[usize] {
        &self.members[cluster.members.clone()]
    }

    /// Returns a linearization of a register that [has no choices](Register::has_choices).
    pub(super) fn order(&self) -> Vec<usize> {
        let mut clusters: Vec<&Cluster> = self.clusters.iter().collect();
        clusters.sort_by_cached_key(|cluster| self.start(cluster));
        clusters.into_iter().flat_map(|cluster| self.members(cluster)).copied().collect()
    }

    /// Adds the cluster that starts with `first`. Returns `None` if the order of its calls contradicts real time.
    fn add_cluster(&mut self, register: &Register, first: usize) -> Option<()> {
        let start = self.members.len();
        let mut last = first;
        loop {
            self.members.push(last);
            let written = register.calls[last].written().map(|value| &register.values[value]);
            let Some(value) = written.filter(|value| value.is_unique()) else { break };
            self.members.extend(&value.reads);
            let Some(successor) = value.successor else { break };
            last = successor;
        }
        let mut last_invoked = 0;
        for call in self.members[start..].iter().map(|&call| &register.calls[call]) {
            last_invoked = last_invoked.max(call.invoked);
            if call.deadline < last_invoked {
                return None;
            }
        }
        let last = &register.calls[last];
        self.clusters.push(Cluster {
            members: start..self.members.len(),
            first_deadline: register.calls[first].deadline,
            last_invoked,
            value: last.written().or_else(|| last.observed()).expect("a mismatch is in no cluster"),
        });
        Some(())
    }

    /// Returns the start of a forward zone, or else the first time after the cluster's invocations that is in none.
    fn start(&self, cluster: &Cluster) -> u64 {
        if cluster.is_forward() {
            return cluster.first_deadline;
        }
        let earlier = self.forward.partition_point(|zone| zone.start < cluster.last_invoked);
        self.forward[..earlier].last().map_or(0, |zone| zone.end).max(cluster.last_invoked)
    }

    /// Whether a call observes a repeated value although each write of that value is too late, or has been replaced by
    /// a unique value. The search would find this too, but only after trying every choice in the history before it.
    fn has_stale_read(&self, register: &Register) -> bool {
        let Register { calls, values, .. } = register;
        let latest_deadlines: Vec<Vec<u64>> = (values.iter())
            .map(|value| if value.is_unique() { &[][..] } else { &value.writers })
            .map(|writers| running_maximum(writers.iter().map(|&call| calls[call].deadline)))
            .collect();
        let end = |it: &Cluster| if values[it.value].is_unique() { it.last_invoked } else { 0 };
        let latest_ends = running_maximum(self.clusters.iter().map(end));
        self.clusters.iter().any(|cluster| {
            let call = &calls[self.members(cluster)[0]];
            let Some(value) = call.observed() else { return false };
            let earlier = self.clusters.partition_point(|it| it.first_deadline < call.invoked);
            let in_time =
                values[value].writers.partition_point(|&it| calls[it].invoked < call.deadline);
            latest_deadlines[value][..in_time].last() < latest_ends[..earlier].last()
        })
    }
}

/// Whether the register holds a unique value for the whole duration of a mismatch with that value.
fn has_impossible_mismatch(Register { calls, values, relevant, .. }: &Register) -> bool {
    relevant.iter().map(|&call| &calls[call]).any(|call| {
        let Access::Mismatch(value) = call.access else { return false };
        let value = &values[value];
        let held_until = value.successor.map_or(0, |it| calls[it].invoked).max(value.last_read);
        value.is_unique()
            && calls[value.writers[0]].deadline < call.invoked
            && call.deadline < held_until
    })
}

fn running_maximum(times: impl Iterator<Item = u64>) -> Vec<u64> {
    let mut maximum = 0;
    times
        .map(|time| {
            maximum = time.max(maximum);
            maximum
        })
        .collect()
}
