//! Assigns sequence numbers to messages that are sent on the same link at the same simulated time.

use std::collections::BTreeMap;

use super::EndpointIndex;
use crate::values::time::Time;

/// Counts the messages sent from each sender to each receiver at the current instant. The count distinguishes
/// simultaneous messages, so that each message gets its own random numbers (rule 6 in the crate docs).
///
/// The counts are in a fixed-size hash table. An entry from an earlier instant counts as free, so the table never has
/// to be cleared and does not grow with the cluster.
pub(crate) struct LinkCounters {
    /// The table is boxed so that moving a simulation does not copy it.
    slots: Box<[LinkCounterSlot; SLOTS]>,
    /// The simulated time at which the entries in `others` were recorded.
    at: Time,
    /// The counters of links whose slot is already taken by another link. Maps the ID of the first message on a link to
    /// the ID of the latest message on it.
    others: BTreeMap<u64, u64>,
}

/// A hash table slot that tracks one link's latest message.
#[derive(Clone, Copy)]
struct LinkCounterSlot {
    at: Time,
    /// The ID of the latest message on the link that uses this slot.
    last: u64,
}

/// The table size. In a cluster of up to this many nodes, the links of one sender never share a slot.
const SLOTS: usize = 128;

/// Packs a message's sender, receiver and position on the link into an ID that is unique within one instant. Each
/// endpoint takes 20 bits and the position takes 24, which is enough for any run that fits in memory.
#[inline(always)]
pub(super) const fn message_id(from: EndpointIndex, to: EndpointIndex, position: u32) -> u64 {
    (from.0 as u64) << 44 ^ (to.0 as u64) << 24 ^ position as u64
}

/// Extracts a message's position on its link from its packed ID.
pub(crate) const fn position(message_id: u64) -> u32 {
    message_id as u32 & ((1 << 24) - 1)
}

impl LinkCounters {
    pub(crate) fn new() -> Self {
        let free = LinkCounterSlot { at: Time::MAX, last: 0 };
        Self { slots: Box::new([free; SLOTS]), at: Time::MAX, others: BTreeMap::new() }
    }

    /// Increments the link's counter and returns the new value. The first message sent on the link at time `now` gets
    /// 1.
    #[inline(always)]
    pub(crate) fn next(&mut self, now: Time, from: EndpointIndex, to: EndpointIndex) -> u32 {
        position(self.next_message_id(now, from, to))
    }

    /// Increments the link's counter and returns an ID for the new message. The ID is unique among the messages sent at
    /// time `now`.
    #[inline(always)]
    pub(crate) fn next_message_id(
        &mut self,
        now: Time,
        from: EndpointIndex,
        to: EndpointIndex,
    ) -> u64 {
        let first = message_id(from, to, 1);
        let slot_index = slot(from, to);
        let slot = &mut self.slots[slot_index];
        if slot.at == now {
            return self.again(now, slot_index, first);
        }
        *slot = LinkCounterSlot { at: now, last: first };
        first
    }

    /// The slow path of [`next_message_id`](Self::next_message_id), for a slot that has already been used at this
    /// instant.
    #[inline(never)]
    fn again(&mut self, now: Time, slot_index: usize, first: u64) -> u64 {
        let LinkCounterSlot { last, .. } = &mut self.slots[slot_index];
        if *last >> 24 == first >> 24 {
            *last += 1;
            return *last;
        }
        if self.at != now {
            self.at = now;
            self.others.clear();
        }
        let last = self.others.entry(first).or_insert(first - 1);
        *last += 1;
        *last
    }
}

/// Maps a link to its slot in the table. The factor is odd, so links with the same receiver get different slots too. It
/// is close to the square root of `SLOTS`, which gives every link among the first eleven endpoints a slot of its own.
#[inline(always)]
const fn slot(from: EndpointIndex, to: EndpointIndex) -> usize {
    from.0.wrapping_mul(11).wrapping_add(to.0) as usize % SLOTS
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::values::time::Duration;

    #[test]
    fn link_counters_restart_at_each_instant() {
        let mut positions = LinkCounters::new();
        for instant in 0..3 {
            let now = Time::ZERO + Duration::from_millis(instant);
            for count in 1..=3 {
                for from in 0..40 {
                    for to in 0..40 {
                        assert_eq!(
                            positions.next(now, EndpointIndex(from), EndpointIndex(to)),
                            count
                        );
                    }
                }
            }
        }
        assert!(positions.others.len() < 1_600, "only the current instant's entries are kept");
    }
}
