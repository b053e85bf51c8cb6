//! Messages in flight, and which of them arrives.
//!
//! A run does not number its messages, and need not: between two ends, messages are handled in the order in which they
//! are due, and of several that are due at one instant, those with equal content are interchangeable.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::Time;
use sim_core::world::Endpoint;

use super::MessageId;

/// All messages in flight.
#[derive(Default)]
pub(super) struct InFlight {
    links: BTreeMap<(Endpoint, Endpoint), Link>,
}

/// The messages in flight from one end to another.
#[derive(Default)]
struct Link {
    /// In the order of sending, each with the time at which it is due.
    flying: Vec<(Time, MessageId)>,
    /// Messages that a clogged link holds, in the order in which they reached it.
    held: Vec<MessageId>,
    /// Messages that it has ever held.
    was_held: BTreeSet<MessageId>,
}

impl InFlight {
    pub(super) fn sends(&mut self, from: Endpoint, to: Endpoint, due: Time, id: MessageId) {
        self.links.entry((to, from)).or_default().flying.push((due, id));
    }

    /// A message arrives: of those that are due, the first for which `is_it` holds, or else the first. If some messages
    /// were sent before the recording began, there is no such else.
    pub(super) fn arrives(
        &mut self,
        from: Endpoint,
        to: Endpoint,
        now: Time,
        are_all_known: bool,
        is_it: impl Fn(MessageId) -> bool,
    ) -> Option<MessageId> {
        let flying = &mut self.links.get_mut(&(to, from))?.flying;
        let due = flying.iter().enumerate();
        let due = due.filter(|(_, (due, id))| *due <= now && (are_all_known || is_it(*id)));
        let first = due.min_by_key(|(place, (due, id))| (!is_it(*id), *due, *place));
        let place = first?.0;
        Some(flying.remove(place).1)
    }

    /// A message that is due now does not arrive.
    pub(super) fn fails(&mut self, from: Endpoint, to: Endpoint, now: Time) -> Option<MessageId> {
        let flying = &mut self.links.get_mut(&(to, from))?.flying;
        let place = flying.iter().position(|(due, _)| *due == now)?;
        Some(flying.remove(place).1)
    }

    /// A clogged link holds a message.
    pub(super) fn holds(&mut self, from: Endpoint, to: Endpoint, id: MessageId) {
        let link = self.links.entry((to, from)).or_default();
        link.held.push(id);
        link.was_held.insert(id);
    }

    /// All held messages may arrive from now on. A link that is still clogged keeps them, and no event says so.
    pub(super) fn releases(&mut self, now: Time) {
        for link in self.links.values_mut() {
            link.flying.extend(link.held.drain(..).map(|id| (now, id)));
        }
    }

    /// A process crashed: removes and returns the messages that waited for it, which were due before this time.
    ///
    /// A message that was held may be in its clog still, where it outlasts the crash. So it stays known.
    pub(super) fn forgets(&mut self, to: Endpoint, before: Time) -> Vec<(Time, MessageId)> {
        let to_it = (to, Endpoint::Seat(sim_core::Seat(0)))..;
        let links = self.links.range_mut(to_it).take_while(|((end, _), _)| *end == to);
        let mut forgotten = Vec::new();
        for (_, Link { flying, held, was_held }) in links {
            for (due, id) in flying.extract_if(.., |(due, _)| *due < before) {
                held.extend(was_held.get(&id));
                forgotten.push((due, id));
            }
        }
        forgotten
    }
}
