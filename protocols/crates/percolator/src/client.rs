//! The client, which coordinates its own transactions (§2.2) and retries them after a conflict.

use sim_core::client::{Answer, Client, ClientContext, ClientSetup};
use sim_core::history::Outcome;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::{Found, List, Transaction};

use super::locks::Lock;
use super::reads::Read;
use super::wire::{Reply, Request, Timestamp};
use super::{ORACLE, Percolator, holder};

/// A client that executes one transaction at a time.
#[derive(Clone, Hash, Debug)]
pub struct Transactor {
    operations: u32,
    running: Option<ActiveTransaction>,
}

#[derive(Clone, Hash, Debug)]
struct ActiveTransaction {
    id: RequestId,
    transaction: Transaction,
    deadline: Time,
    phase: Phase,
    /// The nodes that have not answered in this phase.
    awaited: NodeSet,
    start: Timestamp,
    /// The lists read so far.
    found: SortedMap<Key, List>,
}

/// The stage of a transaction, which determines the replies that the client is waiting for.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Phase {
    Start,
    Reads,
    Locks,
    End,
    Commits(Timestamp),
    /// Backing off after a conflict, before starting again.
    Pause,
}

impl Client<Percolator> for Transactor {
    type Task = Transaction;
    type Asked = Transaction;
    type Told = Found;
    const OVERLAPS: bool = true;

    fn new(_: &ClientSetup) -> Self {
        Self { operations: 0, running: None }
    }

    fn next(&mut self, cx: &mut ClientContext<Percolator, Self>, transaction: Transaction) {
        self.operations += 1;
        let id = RequestId { client: cx.setup().me, number: self.operations };
        let deadline = cx.now().saturating_add(cx.setup().timeout);
        cx.invoke(id, transaction.clone());
        let (phase, awaited) = (Phase::Start, NodeSet::new());
        let (start, found) = (Timestamp::default(), SortedMap::new());
        let running = ActiveTransaction { id, transaction, deadline, phase, awaited, start, found };
        self.running.insert(running).enter(cx, phase);
    }

    fn on_answer(
        &mut self,
        cx: &mut ClientContext<Percolator, Self>,
        from: NodeId,
        id: RequestId,
        answer: Answer<Reply>,
    ) {
        let Some(running) = self.running.as_mut().filter(|running| running.id == id) else {
            return;
        };
        let Answer::Reply(reply) = answer else { return };
        // Delayed replies may belong to an earlier attempt, which had a different start timestamp.
        let this = running.start;
        let is_this = |start| start == this;
        match (running.phase, reply) {
            (Phase::Start, Reply::Start(start)) if start > running.start => {
                running.start = start;
                running.enter(cx, Phase::Reads);
            }
            (Phase::Reads, Reply::Found { at, found }) if is_this(at) => {
                running.found.extend(found.0);
                if running.is_last_answer(from) {
                    match running.transaction.appends.is_empty() {
                        true => self.end(cx),
                        false => running.enter(cx, Phase::Locks),
                    }
                }
            }
            (Phase::Locks, Reply::Prewritten { start })
                if is_this(start) && running.is_last_answer(from) =>
            {
                running.enter(cx, Phase::End);
            }
            (Phase::End, Reply::End { start, end }) if is_this(start) => {
                running.enter(cx, Phase::Commits(end));
            }
            (Phase::Commits(end), Reply::Committed { start }) if is_this(start) => {
                running.announce_outcome(cx, Some(from), &Request::Commit { start, end });
                self.end(cx);
            }
            (Phase::Reads, Reply::Forgotten { at: start })
            | (Phase::Locks, Reply::Conflict { start })
            | (Phase::Commits(_), Reply::TooLate { start })
                if is_this(start) =>
            {
                running.announce_outcome(cx, None, &Request::Undo { start });
                running.enter(cx, Phase::Pause);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, cx: &mut ClientContext<Percolator, Self>) {
        let Some(running) = &mut self.running else { return };
        if cx.now() >= running.deadline {
            // Only this client can commit the transaction, so a timeout before the commit phase is a definite failure.
            let may_have_committed = matches!(running.phase, Phase::Commits(_));
            self.running = None;
            return cx.complete(if may_have_committed {
                Outcome::Unknown
            } else {
                Outcome::Refused
            });
        }
        match running.phase {
            Phase::Pause => running.enter(cx, Phase::Start),
            _ => running.send_requests(cx),
        }
    }
}

impl Transactor {
    fn end(&mut self, cx: &mut ClientContext<Percolator, Self>) {
        if let Some(running) = self.running.take() {
            cx.cancel_timer();
            cx.complete(Outcome::Ok(Found(running.found.into_iter().collect())));
        }
    }
}

impl ActiveTransaction {
    /// Enters a phase, and sends its requests.
    fn enter(&mut self, cx: &mut ClientContext<Percolator, Transactor>, phase: Phase) {
        let nodes = cx.setup().nodes;
        self.phase = phase;
        self.awaited = match phase {
            Phase::Start | Phase::End => NodeSet::from_iter([ORACLE]),
            Phase::Reads => self.transaction.read().map(|key| holder(key, nodes)).collect(),
            Phase::Locks => self.keys_to_lock().map(|key| holder(key, nodes)).collect(),
            Phase::Commits(_) => NodeSet::from_iter([holder(self.primary(), nodes)]),
            Phase::Pause => NodeSet::new(),
        };
        self.send_requests(cx);
    }

    /// Sends the request of this phase to the nodes that have not answered.
    fn send_requests(&self, cx: &mut ClientContext<Percolator, Transactor>) {
        let start = self.start;
        for node in self.awaited.iter() {
            let is_there = |key: &Key| holder(*key, cx.setup().nodes) == node;
            let request = match self.phase {
                Phase::Start => Request::Start,
                Phase::Reads => Request::Read(Read {
                    at: start,
                    keys: self.transaction.read().filter(is_there).collect(),
                }),
                Phase::Locks => {
                    let values =
                        self.keys_to_lock().filter(is_there).map(|key| (key, self.new_list(key)));
                    let lock = Lock { primary: self.primary(), values: Found(values.collect()) };
                    Request::Prewrite { start, lock }
                }
                Phase::End => Request::End { start },
                Phase::Commits(end) => Request::Commit { start, end },
                Phase::Pause => continue,
            };
            cx.send(node, self.id, request);
        }
        let after = match self.phase {
            // Stagger the retries, so that conflicting transactions do not collide again.
            Phase::Pause => Duration::from_millis(5 * (1 + u64::from(self.id.client.0 % 4))),
            _ => cx.setup().retry,
        };
        cx.set_timer(self.deadline.since(cx.now()).min(after));
    }

    /// Sends the outcome to every node that may hold locks, apart from `except`. It is sent only once, because a node
    /// that misses it will ask.
    fn announce_outcome(
        &self,
        cx: &mut ClientContext<Percolator, Transactor>,
        except: Option<NodeId>,
        request: &Request,
    ) {
        let nodes = cx.setup().nodes;
        let holders: NodeSet = self.keys_to_lock().map(|key| holder(key, nodes)).collect();
        for node in holders.iter().filter(|node| Some(*node) != except) {
            cx.send(node, self.id, request.clone());
        }
    }

    /// Notes that a node has answered, and returns whether it was the last one.
    fn is_last_answer(&mut self, from: NodeId) -> bool {
        self.awaited.remove(from);
        self.awaited.is_empty()
    }

    /// The keys to lock.
    fn keys_to_lock(&self) -> impl Iterator<Item = Key> {
        let Transaction { appends, reads, locks } = &self.transaction;
        appends.iter().chain(reads.iter().filter(|_| *locks && !appends.is_empty())).copied()
    }

    /// The primary key, which decides the outcome.
    fn primary(&self) -> Key {
        self.transaction.appends[0]
    }

    /// Returns the list that the transaction writes to `key`.
    fn new_list(&self, key: Key) -> List {
        let before = &self.found[&key];
        match self.transaction.appends.contains(&key) {
            true => before.with(self.id),
            false => before.clone(),
        }
    }
}
