//! Links that deliver their messages in the order in which they were sent.
//!
//! With such links, a state lists its in-flight messages link by link, and in the order of sending within each link.

use super::memo::StepCache;

/// The orders in which a search delivers the messages from one sender to one receiver.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum LinkOrder {
    /// Messages arrive in any order, or never.
    #[default]
    Any,
    /// Messages arrive in the order of sending. A message is only lost if it arrives while its receiver is down.
    Fifo,
    /// Messages arrive in the order of sending, but any of them may be lost.
    LossyFifo,
}

impl StepCache {
    fn link(&self, message: u32) -> u64 {
        self.links[message as usize >> 1]
    }

    /// Splits the in-flight messages into the queue of each link.
    pub(super) fn queues<'a>(&self, in_flight: &'a [u32]) -> impl Iterator<Item = &'a [u32]> {
        in_flight.chunk_by(|&one, &next| self.link(one) == self.link(next))
    }

    /// Appends the messages that are in flight after a step to `words`. The message `taken` is removed together with
    /// those ahead of it on its link, and its `duplicate` takes its place.
    pub(super) fn write_queues(
        &self,
        in_flight: &[u32],
        taken: u32,
        duplicate: Option<u32>,
        sent: impl Iterator<Item = u32>,
        words: &mut Vec<u32>,
    ) {
        let from = words.len();
        words.extend(duplicate);
        for queue in self.queues(in_flight) {
            let gone = queue.iter().position(|&it| it == taken).map_or(0, |index| index + 1);
            words.extend(&queue[gone..]);
        }
        words.extend(sent);
        words[from..].sort_by_key(|&message| self.link(message));
    }
}
