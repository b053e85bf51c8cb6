//! The lock table, which is the state machine that the managers replicate.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::wire::{FencingToken, Reply};
use super::{Flaw, rules};

/// A command in the managers' log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{id} {change:?}")]
pub struct Command {
    /// The ID of the latest request from the client that this command affects.
    pub id: RequestId,
    /// The change to apply.
    pub change: LockTableChange,
    /// The known bug that is enabled on the proposing leader, if any. It is part of the command because the state
    /// machine has no access to the configuration.
    pub flaw: Option<Flaw>,
}

/// A change to the lock table.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum LockTableChange {
    /// The client requests a lock, which it may already hold.
    Acquire {
        /// The key to lock.
        key: Key,
        /// How long the client is willing to wait for the lock, or `None` if there is no limit.
        within: Option<Duration>,
    },
    /// The client releases a lock. Locks are re-entrant, so this decrements the hold count, and only frees the lock
    /// when the count reaches zero.
    Release(Key),
    /// A waiting request has timed out.
    GiveUp,
    /// The client's lease has expired.
    Expire,
    /// Resets the fencing token counter. Only a leader with the `failover_resets_tokens` bug proposes this.
    Restart,
}

/// The replicated lock table: each lock's holder and wait queue, and each client's latest request.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct LockTable {
    /// The most recently issued fencing token.
    token: FencingToken,
    pub(super) locks: SortedMap<Key, Lock>,
    sessions: SortedMap<ClientId, ClientSession>,
    /// The most recent request to be granted a lock from a wait queue, and whether its client was still waiting at the
    /// time.
    passed: Option<(RequestId, bool)>,
}

/// A lock that is currently held, and the requests that are waiting for it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Lock {
    pub(super) holder: ClientId,
    pub(super) token: FencingToken,
    /// The hold count: how many times the holder has acquired the lock without releasing it.
    times: u32,
    /// The waiting requests, oldest first.
    pub(super) queue: VecDeque<RequestId>,
}

/// A client's latest request, kept so that retries can be recognised and answered.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct ClientSession {
    /// The number of the client's latest request.
    number: u32,
    /// The reply to the client's latest request, or `None` if that request is still waiting for a lock.
    answer: Option<Reply>,
    /// If the client is waiting for a lock, this holds the lock's key and the request's optional timeout.
    waiting_for: Option<(Key, Option<Duration>)>,
}

impl StateMachine for LockTable {
    type Command = Command;
    type Output = ();

    fn apply(&mut self, command: &Command) {
        let Command { id, change, flaw } = *command;
        let last = self.sessions.get(&id.client).map_or(0, |session| session.number);
        match change {
            LockTableChange::Acquire { .. } | LockTableChange::Release(_)
                if Self::is_applied(command, last) => {}
            LockTableChange::Acquire { key, within } => {
                self.begin(id, flaw);
                self.acquire(id, key, within, flaw);
            }
            LockTableChange::Release(key) => {
                self.begin(id, flaw);
                let reply = self.release(id.client, key, flaw);
                self.answer(id.client, reply);
            }
            LockTableChange::GiveUp
                if id.number == last && self.waiting_for(id.client).is_some() =>
            {
                self.stop_waiting(id.client);
                self.answer(id.client, Reply::TimedOut);
            }
            // An expiry is ignored if a later request has renewed the lease.
            LockTableChange::Expire if id.number == last => self.expire(id.client, flaw),
            LockTableChange::Restart => self.token = FencingToken(0),
            LockTableChange::GiveUp | LockTableChange::Expire => {}
        }
    }

    fn read(&self, _: &Command) -> Option<()> {
        None
    }
}

impl LockTable {
    /// Returns the most recently issued fencing token.
    #[must_use]
    pub const fn token(&self) -> FencingToken {
        self.token
    }

    /// Returns the most recent request to be granted a lock from a wait queue, and whether its client was still waiting
    /// at the time.
    #[must_use]
    pub const fn passed(&self) -> Option<(RequestId, bool)> {
        self.passed
    }

    /// Returns a lock's holder, fencing token and hold count.
    pub(super) fn holder(&self, key: Key) -> Option<(ClientId, FencingToken, u32)> {
        self.locks.get(&key).map(|lock| (lock.holder, lock.token, lock.times))
    }

    /// Returns the locks that are held, each with its holder.
    pub(super) fn held(&self) -> impl Iterator<Item = (Key, ClientId)> + '_ {
        self.locks.iter().map(|(key, lock)| (*key, lock.holder))
    }

    /// Iterates over the requests waiting for each lock, oldest first.
    pub(super) fn queues(&self) -> impl Iterator<Item = (Key, RequestId)> + '_ {
        self.locks.iter().flat_map(|(key, lock)| lock.queue.iter().map(|id| (*key, *id)))
    }

    /// Iterates over the clients that `client` is waiting for, directly or indirectly. They form a single path in the
    /// wait-for graph, because each client waits for at most one lock and each lock has one holder.
    pub(super) fn waits_for(&self, client: ClientId) -> impl Iterator<Item = ClientId> + '_ {
        let next = |client: &ClientId| Some(self.locks.get(&self.waiting_for(*client)?.0)?.holder);
        // Limit the length of the path, because the graph can contain a cycle if deadlock detection is broken.
        std::iter::successors(next(&client), move |client| next(client)).take(self.sessions.len())
    }

    /// Returns whether any lock is held.
    #[must_use]
    pub fn is_held(&self) -> bool {
        !self.locks.is_empty()
    }

    /// Returns whether this request, or a later one from the same client, has been applied.
    pub(super) fn has_applied(&self, id: RequestId) -> bool {
        self.sessions.get(&id.client).is_some_and(|session| session.number >= id.number)
    }

    /// Returns the reply to request `id`. Returns `None` if `id` is not the client's latest request, or if it is still
    /// waiting for a lock.
    pub(super) fn answer_to(&self, id: RequestId) -> Option<Reply> {
        let session = self.sessions.get(&id.client)?;
        if session.number == id.number { session.answer } else { None }
    }

    /// Returns whether a request is waiting for a lock or has not been applied yet.
    pub(super) fn is_open(&self, id: RequestId) -> bool {
        !self.has_applied(id)
            || (self.latest(id.client) == Some(id) && self.answer_to(id).is_none())
    }

    /// Returns the latest request of a client.
    pub(super) fn latest(&self, client: ClientId) -> Option<RequestId> {
        self.sessions.get(&client).map(|session| RequestId { client, number: session.number })
    }

    /// Iterates over the requests of the clients that hold a lock or are waiting for one. Each waiting request is
    /// paired with its timeout.
    pub(super) fn owners(&self) -> impl Iterator<Item = (RequestId, Option<Duration>)> {
        let held = self.locks.values().filter_map(|lock| Some((self.latest(lock.holder)?, None)));
        let waiting = self.locks.values().flat_map(|lock| &lock.queue);
        held.chain(
            waiting.map(|id| (*id, self.waiting_for(id.client).and_then(|(_, within)| within))),
        )
    }

    fn waiting_for(&self, client: ClientId) -> Option<(Key, Option<Duration>)> {
        self.sessions.get(&client)?.waiting_for
    }

    /// Records `id` as the latest request from its client.
    fn begin(&mut self, id: RequestId, flaw: Option<Flaw>) {
        self.cancel_earlier_wait(id.client, flaw);
        self.sessions.insert(
            id.client,
            ClientSession { number: id.number, answer: None, waiting_for: None },
        );
    }

    fn answer(&mut self, client: ClientId, reply: Reply) {
        if let Some(session) = self.sessions.get_mut(&client) {
            (session.answer, session.waiting_for) = (Some(reply), None);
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
            session.waiting_for = Some((key, within));
        }
    }

    /// Grants a free lock to request `id`, and issues a fencing token that is higher than any previous token.
    fn grant(&mut self, id: RequestId, key: Key) {
        self.token.0 += 1;
        let (token, times, holder) = (self.token, 1, id.client);
        let queue = self.locks.remove(&key).map_or_else(VecDeque::new, |lock| lock.queue);
        self.locks.insert(key, Lock { holder, token, times, queue });
        if self.latest(holder) == Some(id) {
            self.answer(holder, Reply::Held { token, times });
        }
    }

    /// Decrements the lock's hold count, and frees the lock when the count reaches zero.
    fn release(&mut self, client: ClientId, key: Key, flaw: Option<Flaw>) -> Reply {
        let Some(lock) = self.locks.get_mut(&key).filter(|lock| lock.holder == client) else {
            return Reply::NotHeld;
        };
        lock.times -= 1;
        if lock.times > 0 {
            return Reply::Held { token: lock.token, times: lock.times };
        }
        self.grant_to_next(key, flaw);
        Reply::Released
    }

    /// Grants a released lock to the next waiting client, if any.
    fn grant_to_next(&mut self, key: Key, flaw: Option<Flaw>) {
        let next = |lock: &mut Lock| rules::next_waiter(&mut lock.queue, flaw);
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
            self.grant_to_next(key, flaw);
        }
        self.answer(client, Reply::NotHeld);
    }

    /// Removes a client from the wait queue that it is in. The caller must then clear `waiting_for` in the client's
    /// session.
    pub(super) fn stop_waiting(&mut self, client: ClientId) {
        let Some((key, _)) = self.waiting_for(client) else { return };
        if let Some(lock) = self.locks.get_mut(&key) {
            lock.queue.retain(|id| id.client != client);
        }
    }
}
