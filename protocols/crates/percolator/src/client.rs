//! The client, which coordinates its own transactions (§2.2) and retries them after a conflict.

use sim_core::client::{Client, ClientContext, ClientSetup, NodeResponse};
use sim_core::history::Outcome;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::{List, ReadResults, Transaction};

use super::locks::Lock;
use super::reads::SnapshotRead;
use super::wire::{Reply, Request, Timestamp};
use super::{ORACLE, PercolatorNode, holder};

/// A client that executes one transaction at a time.
#[derive(Clone, Hash, Debug)]
pub struct TransactionClient {
    operations: u32,
    running: Option<ActiveTransaction>,
}

#[derive(Clone, Hash, Debug)]
struct ActiveTransaction {
    id: RequestId,
    transaction: Transaction,
    deadline: Time,
    phase: TransactionPhase,
    /// The nodes that have not answered in this phase.
    awaited: NodeSet,
    start: Timestamp,
    /// The value of each key that the transaction has read so far.
    found: SortedMap<Key, List>,
}

/// The stage of a transaction, which determines the replies that the client is waiting for.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum TransactionPhase {
    Start,
    Reads,
    Locks,
    End,
    Commits(Timestamp),
    /// The client is backing off after a conflict, and will then restart the transaction.
    Pause,
}

impl Client<PercolatorNode> for TransactionClient {
    type Task = Transaction;
    type Request = Transaction;
    type Reply = ReadResults;
    const OVERLAPS: bool = true;

    fn new(_: &ClientSetup) -> Self {
        Self { operations: 0, running: None }
    }

    fn next(&mut self, cx: &mut ClientContext<PercolatorNode, Self>, transaction: Transaction) {
        self.operations += 1;
        let id = RequestId { client: cx.setup().me, number: self.operations };
        let deadline = cx.now().saturating_add(cx.setup().timeout);
        cx.invoke(id, transaction.clone());
        let (phase, awaited) = (TransactionPhase::Start, NodeSet::new());
        let (start, found) = (Timestamp::default(), SortedMap::new());
        let running = ActiveTransaction { id, transaction, deadline, phase, awaited, start, found };
        self.running.insert(running).enter(cx, phase);
    }

    fn on_answer(
        &mut self,
        cx: &mut ClientContext<PercolatorNode, Self>,
        from: NodeId,
        id: RequestId,
        answer: NodeResponse<Reply>,
    ) {
        let Some(running) = self.running.as_mut().filter(|running| running.id == id) else {
            return;
        };
        let NodeResponse::Reply(reply) = answer else { return };
        // Match each reply against the current start timestamp, because a delayed reply may belong to an earlier
        // attempt.
        let this = running.start;
        let is_this = |start| start == this;
        match (running.phase, reply) {
            (TransactionPhase::Start, Reply::Start(start)) if start > running.start => {
                running.start = start;
                running.enter(cx, TransactionPhase::Reads);
            }
            (TransactionPhase::Reads, Reply::Found { at, found }) if is_this(at) => {
                running.found.extend(found.0);
                if running.is_last_answer(from) {
                    match running.transaction.appends.is_empty() {
                        true => self.end(cx),
                        false => running.enter(cx, TransactionPhase::Locks),
                    }
                }
            }
            (TransactionPhase::Locks, Reply::Prewritten { start })
                if is_this(start) && running.is_last_answer(from) =>
            {
                running.enter(cx, TransactionPhase::End);
            }
            (TransactionPhase::End, Reply::End { start, end }) if is_this(start) => {
                running.enter(cx, TransactionPhase::Commits(end));
            }
            (TransactionPhase::Commits(end), Reply::Committed { start }) if is_this(start) => {
                running.announce_outcome(cx, Some(from), &Request::Commit { start, end });
                self.end(cx);
            }
            (TransactionPhase::Reads, Reply::Forgotten { at: start })
            | (TransactionPhase::Locks, Reply::Conflict { start })
            | (TransactionPhase::Commits(_), Reply::TooLate { start })
                if is_this(start) =>
            {
                running.announce_outcome(cx, None, &Request::Undo { start });
                running.enter(cx, TransactionPhase::Pause);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, cx: &mut ClientContext<PercolatorNode, Self>) {
        let Some(running) = &mut self.running else { return };
        if cx.now() >= running.deadline {
            // If the deadline passes before the commit phase, report a definite failure, because only this client could
            // have committed the transaction.
            let may_have_committed = matches!(running.phase, TransactionPhase::Commits(_));
            self.running = None;
            return cx.complete(if may_have_committed {
                Outcome::Unknown
            } else {
                Outcome::Refused
            });
        }
        match running.phase {
            TransactionPhase::Pause => running.enter(cx, TransactionPhase::Start),
            _ => running.send_requests(cx),
        }
    }
}

impl TransactionClient {
    fn end(&mut self, cx: &mut ClientContext<PercolatorNode, Self>) {
        if let Some(running) = self.running.take() {
            cx.cancel_timer();
            cx.complete(Outcome::Ok(ReadResults(running.found.into_iter().collect())));
        }
    }
}

impl ActiveTransaction {
    /// Moves the transaction to `phase`, and sends the requests for that phase.
    fn enter(
        &mut self,
        cx: &mut ClientContext<PercolatorNode, TransactionClient>,
        phase: TransactionPhase,
    ) {
        let nodes = cx.setup().nodes;
        self.phase = phase;
        self.awaited = match phase {
            TransactionPhase::Start | TransactionPhase::End => NodeSet::from_iter([ORACLE]),
            TransactionPhase::Reads => {
                self.transaction.read().map(|key| holder(key, nodes)).collect()
            }
            TransactionPhase::Locks => self.keys_to_lock().map(|key| holder(key, nodes)).collect(),
            TransactionPhase::Commits(_) => NodeSet::from_iter([holder(self.primary(), nodes)]),
            TransactionPhase::Pause => NodeSet::new(),
        };
        self.send_requests(cx);
    }

    /// Sends the current phase's request to each node that has not answered yet.
    fn send_requests(&self, cx: &mut ClientContext<PercolatorNode, TransactionClient>) {
        let start = self.start;
        for node in self.awaited.iter() {
            let is_there = |key: &Key| holder(*key, cx.setup().nodes) == node;
            let request = match self.phase {
                TransactionPhase::Start => Request::Start,
                TransactionPhase::Reads => Request::Read(SnapshotRead {
                    at: start,
                    keys: self.transaction.read().filter(is_there).collect(),
                }),
                TransactionPhase::Locks => {
                    let values =
                        self.keys_to_lock().filter(is_there).map(|key| (key, self.new_list(key)));
                    let lock =
                        Lock { primary: self.primary(), values: ReadResults(values.collect()) };
                    Request::Prewrite { start, lock }
                }
                TransactionPhase::End => Request::End { start },
                TransactionPhase::Commits(end) => Request::Commit { start, end },
                TransactionPhase::Pause => continue,
            };
            cx.send(node, self.id, request);
        }
        let after = match self.phase {
            // Stagger the retries, so that conflicting transactions do not collide again.
            TransactionPhase::Pause => {
                Duration::from_millis(5 * (1 + u64::from(self.id.client.0 % 4)))
            }
            _ => cx.setup().retry,
        };
        cx.set_timer(self.deadline.since(cx.now()).min(after));
    }

    /// Sends the transaction's outcome to every node that may hold its locks, other than `except`. The message is not
    /// retried, because a node that misses it will ask for the outcome later.
    fn announce_outcome(
        &self,
        cx: &mut ClientContext<PercolatorNode, TransactionClient>,
        except: Option<NodeId>,
        request: &Request,
    ) {
        let nodes = cx.setup().nodes;
        let holders: NodeSet = self.keys_to_lock().map(|key| holder(key, nodes)).collect();
        for node in holders.iter().filter(|node| Some(*node) != except) {
            cx.send(node, self.id, request.clone());
        }
    }

    /// Records a reply from node `from`. Returns `true` if all the expected replies have now arrived.
    fn is_last_answer(&mut self, from: NodeId) -> bool {
        self.awaited.remove(from);
        self.awaited.is_empty()
    }

    /// Returns the keys that the transaction must lock. These are the keys that it appends to and, if it uses locking
    /// reads, the keys that it reads. A read-only transaction locks nothing.
    fn keys_to_lock(&self) -> impl Iterator<Item = Key> {
        let Transaction { appends, reads, locks } = &self.transaction;
        appends.iter().chain(reads.iter().filter(|_| *locks && !appends.is_empty())).copied()
    }

    /// Returns the transaction's primary key, which is the first key that it writes. Committing this key commits the
    /// whole transaction.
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
