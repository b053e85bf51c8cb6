//! Tests a protocol's property checkers by replacing a correct reply with a wrong reply, which the checkers should then
//! detect.

use std::any::Any;
use std::fmt::Debug;

use crate::contract::context::Effect;
use crate::contract::protocol::Protocol;
use crate::environment::plan::Plan;
use crate::values::hash::content;
use crate::values::id::{ClientId, RequestId};
use crate::values::rng::{KeyedRng, RootRngKeys};
use crate::values::small_map::SmallMap;
use crate::values::time::{Duration, Time};

/// Injects one wrong reply into a run. It replaces a reply from a non-faulty node with a different reply that was sent
/// earlier for the same kind of request.
pub(super) struct ReplySwapper {
    draw: KeyedRng,
    /// No reply is replaced before this time.
    after: Time,
    /// The sequence number and kind of each client's latest request.
    requests: SmallMap<ClientId, (u32, usize)>,
    kinds: Vec<RecordedReplies>,
    /// The kind of request whose reply will be replaced, as an index into `kinds`.
    chosen: Option<usize>,
    is_done: bool,
}

/// A kind of request, and the distinct replies that requests of this kind have received.
struct RecordedReplies {
    name: String,
    /// The distinct replies seen so far, with their hashes.
    replies: Vec<(u64, Box<dyn Any>)>,
}

/// The maximum number of replies that are remembered for each kind of request.
const MEMORY: usize = 64;

impl ReplySwapper {
    pub(super) fn new(keys: &RootRngKeys, plan: &Plan) -> Self {
        let mut draw = keys.swarm.about(content("a reply is swapped")).draw();
        let served = plan.clients.until.min(plan.end).since(Time::ZERO);
        let after = Time::ZERO + draw.between(Duration::ZERO, served);
        let (requests, kinds) = (SmallMap::default(), Vec::new());
        Self { draw, after, requests, kinds, chosen: None, is_done: false }
    }

    /// Returns the kind of request whose reply was replaced, or `None` if no reply has been replaced yet.
    pub(super) fn done(&self) -> Option<&str> {
        let kind = self.chosen.filter(|_| self.is_done)?;
        Some(&self.kinds[kind].name)
    }

    /// Records the kind of a request that has reached a node.
    pub(super) fn requested(&mut self, id: RequestId, request: &dyn Debug) {
        let name = kind_of(&format!("{request:?}"));
        let known = self.kinds.iter().position(|kind| kind.name == name);
        let kind = known.unwrap_or_else(|| {
            self.kinds.push(RecordedReplies { name, replies: Vec::new() });
            self.kinds.len() - 1
        });
        self.requests.insert(id.client, (id.number, kind));
    }

    /// Records each reply in `effects`. If the time chosen for the swap has been reached, replaces one of them with a
    /// wrong reply.
    pub(super) fn rewrite<P: Protocol>(&mut self, now: Time, effects: &mut [Effect<P>]) {
        for effect in effects {
            let Effect::Reply { request, reply } = effect else { continue };
            let other = self.replied(now, *request, content(reply), Box::new(reply.clone()));
            if let Some(other) = other.and_then(|other| other.downcast_ref::<P::Reply>()) {
                *reply = other.clone();
            }
        }
    }

    /// Records a reply and its hash. If this reply is chosen to be replaced, returns the wrong reply to send instead.
    fn replied(
        &mut self,
        now: Time,
        id: RequestId,
        own: u64,
        reply: Box<dyn Any>,
    ) -> Option<&dyn Any> {
        let &(_, kind) =
            self.requests.get(&id.client).filter(|(number, _)| *number == id.number)?;
        let kinds = self.kinds.len();
        let replies = &mut self.kinds[kind].replies;
        if replies.len() < MEMORY && replies.iter().all(|(other, _)| *other != own) {
            replies.push((own, reply));
        }
        if self.is_done || now < self.after {
            return None;
        }
        let chosen = *self.chosen.get_or_insert_with(|| self.draw.index(kinds));
        let others = replies.iter().filter(|(other, _)| *other != own);
        let others: Vec<&dyn Any> = others.map(|(_, reply)| &**reply).collect();
        self.is_done = chosen == kind && !others.is_empty();
        self.is_done.then(|| others[self.draw.index(others.len())])
    }
}

/// Classifies a request by the words in its `Debug` output, ignoring numbers and the names of keys and nodes.
fn kind_of(request: &str) -> String {
    let words = request.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
    let is_word =
        |word: &&str| word.len() > 1 && !word.contains(|letter: char| letter.is_ascii_digit());
    words.filter(is_word).collect::<Vec<&str>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::kind_of;

    #[test]
    fn requests_of_a_kind_differ_in_keys_and_numbers() {
        let kind = kind_of("Command(CompareAndSet { key: k3, was: 17, value: 2 })");
        assert_eq!(kind, "Command CompareAndSet key was value");
        assert_eq!(kind_of("Request { ask: put x 1, seen: 0.0 }"), "Request ask put seen");
    }
}
