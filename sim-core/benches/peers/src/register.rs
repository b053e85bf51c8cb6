//! A replicated register under crashes and partitions (Attiya, Bar-Noy and Dolev 1995).
//!
//! This module contains the protocol, its storage, its correctness check and its fault schedule, and does no I/O. Each
//! simulator only supplies the network, the timers and the faults, so all of them execute the same protocol code.

use std::cell::RefCell;
use std::process::ExitCode;

pub use crate::w3::{MAX_LATENCY, MIN_LATENCY, NODES};
use crate::{ChaCha8Rng, EventCounts, MS, Message, SEC, SeedableRng, other_node, uniform};

/// The duration of a run.
pub const LENGTH: u64 = 10 * SEC;
/// How often each node starts a new operation. If the node's previous operation has not finished, it is abandoned.
pub const PERIOD: u64 = 100 * MS;

const QUERY: u64 = 0;
const VERSION: u64 = 1;
const STORE: u64 = 2;
const STORED: u64 = 3;

/// An interval in which one node is down and another is cut off from the rest.
#[derive(Clone, Copy, Debug)]
pub struct Outage {
    /// When both faults begin.
    pub from: u64,
    /// When both faults end.
    pub until: u64,
    /// The node that crashes and later restarts.
    pub crashed: usize,
    /// The node that is partitioned.
    pub isolated: usize,
}

/// Generates the fault schedule for a seed, with one half-second outage in every simulated second.
pub fn outages(seed: u64) -> impl Iterator<Item = Outage> {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    (0..LENGTH / SEC).map(move |second| {
        let from = second * SEC + uniform(&mut rng, 100, 400) * MS;
        let crashed = uniform(&mut rng, 0, NODES as u64) as usize;
        Outage {
            from,
            until: from + SEC / 2,
            crashed,
            isolated: other_node(&mut rng, crashed, NODES),
        }
    })
}

/// The state of a run that survives crashes.
#[derive(Default)]
struct RunState {
    /// The version number stored on each node's disk. The version number doubles as the register's value.
    disks: [u64; NODES],
    /// The highest version that a completed operation has read or written.
    latest: u64,
    started: u64,
    completed: u64,
    delivered: u64,
}

thread_local! {
    static RUN: RefCell<RunState> = RefCell::default();
}

/// The in-memory state of a node, which tracks the operation in progress and is lost in a crash.
#[derive(Default, Debug)]
pub struct Replica {
    me: usize,
    operation: u64,
    /// The kind of reply that the current phase waits for.
    awaited: u64,
    replies: usize,
    version: u64,
    /// The highest version that any completed operation had read or written when this operation began. Returning an
    /// older version would violate linearizability.
    oldest_allowed: u64,
}

/// Messages to send, each with its receiver.
pub type Outbox = Vec<(usize, Message)>;

impl Replica {
    /// Creates the state of a node that has just started.
    pub fn new(me: usize) -> Self {
        Self { me, ..Self::default() }
    }

    /// Starts a new operation. Even-numbered operations are writes, and the others are reads.
    pub fn on_tick(&mut self, outbox: &mut Outbox) {
        RUN.with_borrow_mut(|run| {
            run.started += 1;
            (self.operation, self.oldest_allowed) = (run.started, run.latest);
            self.version = run.disks[self.me];
        });
        self.start_phase(QUERY, VERSION, outbox);
    }

    /// Handles a message.
    ///
    /// # Panics
    /// Panics if an operation completes with a stale version.
    pub fn on_message(&mut self, message: Message, outbox: &mut Outbox) {
        let Message { kind, term: version, seq, body: sender } = message;
        RUN.with_borrow_mut(|run| {
            run.delivered += 1;
            let disk = &mut run.disks[self.me];
            match kind {
                QUERY => outbox
                    .push((sender as usize, Message { kind: VERSION, term: *disk, ..message })),
                STORE => {
                    *disk = version.max(*disk);
                    outbox.push((sender as usize, Message { kind: STORED, ..message }));
                }
                _ if (kind, seq) == (self.awaited, self.operation) => {
                    self.version = self.version.max(version);
                    self.replies += 1;
                    // `NODES / 2` replies are enough, because this node also counts towards the majority.
                    if self.replies == NODES / 2 {
                        self.end_phase(run, outbox);
                    }
                }
                _ => {}
            }
        });
    }

    fn start_phase(&mut self, kind: u64, awaited: u64, outbox: &mut Outbox) {
        (self.awaited, self.replies) = (awaited, 0);
        let message =
            Message { kind, term: self.version, seq: self.operation, body: self.me as u64 };
        outbox.extend(others(self.me).map(|node| (node, message)));
    }

    fn end_phase(&mut self, run: &mut RunState, outbox: &mut Outbox) {
        if self.awaited == STORED {
            assert!(self.version >= self.oldest_allowed, "an operation saw a stale version");
            run.latest = run.latest.max(self.version);
            run.completed += 1;
            return;
        }
        if self.operation.is_multiple_of(2) {
            // Choose a higher version whose remainder modulo `NODES` is this node's index, so that concurrent writers
            // never pick the same version.
            self.version = (self.version + 1).next_multiple_of(NODES as u64) + self.me as u64;
        }
        run.disks[self.me] = run.disks[self.me].max(self.version);
        self.start_phase(STORE, STORED, outbox);
    }
}

/// Returns the indices of all nodes except `me`.
pub fn others(me: usize) -> impl Iterator<Item = usize> {
    (0..NODES).filter(move |node| *node != me)
}

/// The entry point for this workload. `simulate` must run one simulation with the given seed.
///
/// # Panics
///
/// Panics if the percentage of operations that complete is outside the expected range. That would mean that the network
/// or the faults were not simulated.
pub fn run(simulate: impl Fn(u64)) -> ExitCode {
    crate::measure("register", |_, runs, seed| {
        crate::sweep(runs, seed, |seed| {
            simulate(seed);
            let RunState { started, completed, delivered, .. } = RUN.take();
            // Expect about 89% of the operations to complete, because about a ninth of them start on an isolated node.
            let percent = completed * 100 / started;
            assert!((80..95).contains(&percent), "{completed} of {started} operations completed");
            EventCounts { delivered, fired: started, resets: 0, sim_ns: LENGTH }
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn execute_operation() {
        let mut replicas: Vec<_> = (0..NODES).map(Replica::new).collect();
        let mut outbox = Outbox::new();
        replicas[0].on_tick(&mut outbox);
        while let Some((to, message)) = outbox.pop() {
            replicas[to].on_message(message, &mut outbox);
        }
    }

    #[test]
    fn a_read_is_stale_only_after_the_disks_are_lost() {
        (0..4).for_each(|_| execute_operation());
        assert_eq!(RUN.with_borrow(|run| (run.completed, run.latest)), (4, 10));
        RUN.with_borrow_mut(|run| run.disks.fill(0));
        assert!(std::panic::catch_unwind(execute_operation).is_err());
    }
}
