//! The table of the locks: the state machine that the managers replicate.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;

use super::wire::{Reply, Token};
use super::{Flaw, rules};

/// An entry of the log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{id} {change:?}")]
pub struct Command {
    /// The latest request of the client that it is about.
    pub id: RequestId,
    /// The change.
    pub change: Change,
    /// The flaw of the leader that proposed it, if any: a state machine has no config.
    pub flaw: Option<Flaw>,
}

/// A change of the table.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Change {
    /// The client requests a lock, perhaps once more.
    Acquire {
        /// The key.
        key: Key,
        /// The time that it waits at most.
        within: Option<Duration>,
    },
    /// The client releases a lock, once.
    Release(Key),
    /// The time limit of a waiting request is over.
    GiveUp,
    /// The lease of the client is over.
    Expire,
    /// A new leader counts tokens from one. No correct leader proposes that.
    Restart,
}

/// The locks, and the last request of each client.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Table {
    /// The latest token.
    token: Token,
    locks: BTreeMap<Key, Lock>,
    sessions: BTreeMap<ClientId, Session>,
    /// The last lock that passed to a waiting client: its request, and whether the client still waited.
    passed: Option<(RequestId, bool)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Lock {
    holder: ClientId,
    token: Token,
    /// How often its holder has acquired it without a release.
    times: u32,
    /// The requests that wait for it, the first one first.
    queue: VecDeque<RequestId>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Session {
    /// Its latest request.
    number: u32,
    /// The answer to it; `None` while it waits for a lock.
    answer: Option<Reply>,
    /// The lock that it waits for, and for how long at most.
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
            // A later request has renewed the lease.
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
    /// The latest token.
    #[must_use]
    pub const fn token(&self) -> Token {
        self.token
    }

    /// The last lock that passed to a waiting client: its request, and whether the client still waited.
    #[must_use]
    pub const fn passed(&self) -> Option<(RequestId, bool)> {
        self.passed
    }

    /// The client that holds a lock, with its token and the times that it has acquired the lock.
    pub(super) fn holder(&self, key: Key) -> Option<(ClientId, Token, u32)> {
        self.locks.get(&key).map(|lock| (lock.holder, lock.token, lock.times))
    }

    /// The locks that are held, each with its holder.
    pub(super) fn held(&self) -> impl Iterator<Item = (Key, ClientId)> + '_ {
        self.locks.iter().map(|(key, lock)| (*key, lock.holder))
    }

    /// The requests that wait for each lock, the first one first.
    pub(super) fn queues(&self) -> impl Iterator<Item = (Key, RequestId)> + '_ {
        self.locks.iter().flat_map(|(key, lock)| lock.queue.iter().map(|id| (*key, *id)))
    }

    /// The client that a client waits for, the one that this waits for, and so on. Each waits for one lock at a time, and
    /// each lock has one holder.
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

    /// Whether a request is in the table, or an older one than the latest of its client.
    pub(super) fn knows(&self, id: RequestId) -> bool {
        self.sessions.get(&id.client).is_some_and(|session| session.number >= id.number)
    }

    /// The answer to the latest request of a client.
    pub(super) fn answer_to(&self, id: RequestId) -> Option<Reply> {
        let session = self.sessions.get(&id.client)?;
        if session.number == id.number { session.answer } else { None }
    }

    /// Whether a request may still wait for a lock.
    pub(super) fn is_open(&self, id: RequestId) -> bool {
        !self.knows(id) || (self.latest(id.client) == Some(id) && self.answer_to(id).is_none())
    }

    /// The latest request of a client.
    pub(super) fn latest(&self, client: ClientId) -> Option<RequestId> {
        self.sessions.get(&client).map(|session| RequestId { client, number: session.number })
    }

    /// The clients that hold a lock, or wait for one: those with the time limit of their request.
    pub(super) fn owners(&self) -> impl Iterator<Item = (RequestId, Option<Duration>)> {
        let held = self.locks.values().filter_map(|lock| Some((self.latest(lock.holder)?, None)));
        let waiting = self.locks.values().flat_map(|lock| &lock.queue);
        held.chain(waiting.map(|id| (*id, self.wants(id.client).and_then(|(_, within)| within))))
    }

    fn wants(&self, client: ClientId) -> Option<(Key, Option<Duration>)> {
        self.sessions.get(&client)?.wants
    }

    /// A request replaces the last one of its client.
    fn begin(&mut self, id: RequestId, flaw: Option<Flaw>) {
        self.go_on(id.client, flaw);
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

    /// Releases a lock once.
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

    /// A lock is free: the client that has waited longest gets it.
    fn pass_on(&mut self, key: Key, flaw: Option<Flaw>) {
        let next = |lock: &mut Lock| rules::next_in(&mut lock.queue, flaw);
        let Some(id) = self.locks.get_mut(&key).and_then(next) else {
            self.locks.remove(&key);
            return;
        };
        self.passed = Some((id, self.latest(id.client) == Some(id)));
        self.grant(id, key);
    }

    /// Releases all locks of a client, which has been silent for too long.
    fn expire(&mut self, client: ClientId, flaw: Option<Flaw>) {
        self.stop_waiting(client);
        let held = self.locks.iter().filter(|(_, lock)| lock.holder == client);
        for key in held.map(|(key, _)| *key).collect::<Vec<_>>() {
            self.pass_on(key, flaw);
        }
        self.answer(client, Reply::NotHeld);
    }

    /// Takes a client out of its queue. Its next request, or the answer to this one, ends its wish.
    pub(super) fn stop_waiting(&mut self, client: ClientId) {
        let Some((key, _)) = self.wants(client) else { return };
        if let Some(lock) = self.locks.get_mut(&key) {
            lock.queue.retain(|id| id.client != client);
        }
    }
}
