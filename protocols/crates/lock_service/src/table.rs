//! The lock table, which is the state machine that the managers replicate.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;

use super::wire::{Reply, Token};
use super::{Flaw, rules};

/// A command in the managers' log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{id} {change:?}")]
pub struct Command {
    /// The affected client's latest request.
    pub id: RequestId,
    /// The change to apply.
    pub change: Change,
    /// The proposing leader's flaw, if any. It travels in the command because state machines have no config.
    pub flaw: Option<Flaw>,
}

/// A change to the lock table.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Change {
    /// The client requests a lock, which it may already hold.
    Acquire {
        /// The key.
        key: Key,
        /// The maximum time to wait.
        within: Option<Duration>,
    },
    /// The client undoes one acquisition of a lock.
    Release(Key),
    /// A waiting request has timed out.
    GiveUp,
    /// The client's lease has expired.
    Expire,
    /// Resets the token counter. Only a flawed leader proposes this.
    Restart,
}

/// The locks, and the last request of each client.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Table {
    /// The most recently issued fencing token.
    token: Token,
    locks: SortedMap<Key, Lock>,
    sessions: SortedMap<ClientId, Session>,
    /// The last queued request that was granted a lock, and whether its client was still waiting.
    passed: Option<(RequestId, bool)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Lock {
    holder: ClientId,
    token: Token,
    /// The holder's acquisitions minus its releases.
    times: u32,
    /// The waiting requests, oldest first.
    queue: VecDeque<RequestId>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Session {
    /// The number of the client's latest request.
    number: u32,
    /// The reply to that request, or `None` while it is waiting for a lock.
    answer: Option<Reply>,
    /// The lock that the client is waiting for, and its timeout.
    wants: Option<(Key, Option<Duration>)>,
}

impl Machine for Table {
    type Command = Command;
    type Output = ();

    fn apply(&mut self, command: &Command) {
        let Command { id, change, flaw } = *command;
        let last = self.sessions.get(&id.client).map_or(0, |session| session.number);
        match change {
            Change::Acquire { .. } | Change::Release(_) if Self::is_applied(command, last) => {}
            Change::Acquire { key, within } => {
                self.begin(id, flaw);
                self.acquire(id, key, within, flaw);
            }
            Change::Release(key) => {
                self.begin(id, flaw);
                let reply = self.release(id.client, key, flaw);
                self.answer(id.client, reply);
            }
            Change::GiveUp if id.number == last && self.wants(id.client).is_some() => {
                self.stop_waiting(id.client);
                self.answer(id.client, Reply::TimedOut);
            }
            // An expiry is ignored if a later request has renewed the lease.
            Change::Expire if id.number == last => self.expire(id.client, flaw),
            Change::Restart => self.token = Token(0),
            Change::GiveUp | Change::Expire => {}
        }
    }

    fn read(&self, _: &Command) -> Option<()> {
        None
    }
}

impl Table {
    /// Returns the most recently issued fencing token.
    #[must_use]
    pub const fn token(&self) -> Token {
        self.token
    }

    /// Returns the last queued request that was granted a lock, and whether its client was still waiting.
    #[must_use]
    pub const fn passed(&self) -> Option<(RequestId, bool)> {
        self.passed
    }

    /// Returns a lock's holder, fencing token and hold count.
    pub(super) fn holder(&self, key: Key) -> Option<(ClientId, Token, u32)> {
        self.locks.get(&key).map(|lock| (lock.holder, lock.token, lock.times))
    }

    /// The locks that are held, each with its holder.
    pub(super) fn held(&self) -> impl Iterator<Item = (Key, ClientId)> + '_ {
        self.locks.iter().map(|(key, lock)| (*key, lock.holder))
    }

    /// Iterates over the requests waiting for each lock, oldest first.
    pub(super) fn queues(&self) -> impl Iterator<Item = (Key, RequestId)> + '_ {
        self.locks.iter().flat_map(|(key, lock)| lock.queue.iter().map(|id| (*key, *id)))
    }

    /// Follows the wait-for graph from `client`. The path is unique, because a client waits for at most one lock and a
    /// lock has one holder.
    pub(super) fn waits_for(&self, client: ClientId) -> impl Iterator<Item = ClientId> + '_ {
        let next = |client: &ClientId| Some(self.locks.get(&self.wants(*client)?.0)?.holder);
        // A flawed table may have a cycle.
        std::iter::successors(next(&client), move |client| next(client)).take(self.sessions.len())
    }

    /// Whether any lock is held.
    #[must_use]
    pub fn is_held(&self) -> bool {
        !self.locks.is_empty()
    }

    /// Returns whether this request, or a later one from the same client, has been applied.
    pub(super) fn knows(&self, id: RequestId) -> bool {
        self.sessions.get(&id.client).is_some_and(|session| session.number >= id.number)
    }

    /// Returns the reply to `id`, if it is its client's latest request and is no longer waiting.
    pub(super) fn answer_to(&self, id: RequestId) -> Option<Reply> {
        let session = self.sessions.get(&id.client)?;
        if session.number == id.number { session.answer } else { None }
    }

    /// Returns whether a request is waiting for a lock or has not been applied yet.
    pub(super) fn is_open(&self, id: RequestId) -> bool {
        !self.knows(id) || (self.latest(id.client) == Some(id) && self.answer_to(id).is_none())
    }

    /// The latest request of a client.
    pub(super) fn latest(&self, client: ClientId) -> Option<RequestId> {
        self.sessions.get(&client).map(|session| RequestId { client, number: session.number })
    }

    /// Iterates over the requests of clients that hold or await a lock. Waiting requests come with their timeout.
    pub(super) fn owners(&self) -> impl Iterator<Item = (RequestId, Option<Duration>)> {
        let held = self.locks.values().filter_map(|lock| Some((self.latest(lock.holder)?, None)));
        let waiting = self.locks.values().flat_map(|lock| &lock.queue);
        held.chain(waiting.map(|id| (*id, self.wants(id.client).and_then(|(_, within)| within))))
    }

    fn wants(&self, client: ClientId) -> Option<(Key, Option<Duration>)> {
        self.sessions.get(&client)?.wants
    }

    /// Makes `id` its client's current request.
    fn begin(&mut self, id: RequestId, flaw: Option<Flaw>) {
        self.cancel_earlier_wait(id.client, flaw);
        self.sessions.insert(id.client, Session { number: id.number, answer: None, wants: None });
    }

    fn answer(&mut self, client: ClientId, reply: Reply) {
        if let Some(session) = self.sessions.get_mut(&client) {
            (session.answer, session.wants) = (Some(reply), None);
        }
    }

    fn acquire(&mut self, id: RequestId, key: Key, within: Option<Duration>, flaw: Option<Flaw>) {
        let Some(lock) = self.locks.get_mut(&key) else { return self.grant(id, key) };
        if lock.holder == id.client {
            lock.times += 1;
            let reply = Reply::Held { token: lock.token, times: lock.times };
            return self.answer(id.client, reply);
        }
        let holder = lock.holder;
        if self.would_deadlock(id.client, holder, flaw) {
            return self.answer(id.client, Reply::Deadlock);
        }
        if let Some(lock) = self.locks.get_mut(&key) {
            lock.queue.push_back(id);
        }
        if let Some(session) = self.sessions.get_mut(&id.client) {
            session.wants = Some((key, within));
        }
    }

    /// Grants a free lock, with a token that is higher than all before it.
    fn grant(&mut self, id: RequestId, key: Key) {
        self.token.0 += 1;
        let (token, times, holder) = (self.token, 1, id.client);
        let queue = self.locks.remove(&key).map_or_else(VecDeque::new, |lock| lock.queue);
        self.locks.insert(key, Lock { holder, token, times, queue });
        if self.latest(holder) == Some(id) {
            self.answer(holder, Reply::Held { token, times });
        }
    }

    /// Undoes one acquisition, and frees the lock if it was the last.
    fn release(&mut self, client: ClientId, key: Key, flaw: Option<Flaw>) -> Reply {
        let Some(lock) = self.locks.get_mut(&key).filter(|lock| lock.holder == client) else {
            return Reply::NotHeld;
        };
        lock.times -= 1;
        if lock.times > 0 {
            return Reply::Held { token: lock.token, times: lock.times };
        }
        self.pass_on(key, flaw);
        Reply::Released
    }

    /// Grants a released lock to the next waiting client, if any.
    fn pass_on(&mut self, key: Key, flaw: Option<Flaw>) {
        let next = |lock: &mut Lock| rules::next_in(&mut lock.queue, flaw);
        let Some(id) = self.locks.get_mut(&key).and_then(next) else {
            self.locks.remove(&key);
            return;
        };
        self.passed = Some((id, self.latest(id.client) == Some(id)));
        self.grant(id, key);
    }

    /// Releases all locks of a client whose lease has expired.
    fn expire(&mut self, client: ClientId, flaw: Option<Flaw>) {
        self.stop_waiting(client);
        let held = self.locks.iter().filter(|(_, lock)| lock.holder == client);
        for key in held.map(|(key, _)| *key).collect::<Vec<_>>() {
            self.pass_on(key, flaw);
        }
        self.answer(client, Reply::NotHeld);
    }

    /// Removes a client from the queue it is waiting in. The caller must then clear the session's `wants`.
    pub(super) fn stop_waiting(&mut self, client: ClientId) {
        let Some((key, _)) = self.wants(client) else { return };
        if let Some(lock) = self.locks.get_mut(&key) {
            lock.queue.retain(|id| id.client != client);
        }
    }
}
