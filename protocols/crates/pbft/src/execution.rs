//! Execution of committed batches in sequence-number order. Every replica replies to the client.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::Pbft;
use super::statements::{Batch, Digest, SequenceNumber};
use super::wire::Reply;

/// The replicated state. It is identical on all replicas that have executed the same number of batches.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("after {executed}: {machine:?}")]
pub struct ReplicatedState<M: StateMachine> {
    executed: SequenceNumber,
    /// A running digest of all executed batches.
    history: Digest,
    machine: M,
    /// The last reply sent to each client. It is used to answer a retried request without executing it again (§4.1).
    sessions: Sessions<M::Output>,
}

impl<M: StateMachine> Default for ReplicatedState<M> {
    fn default() -> Self {
        let (executed, history) = Default::default();
        Self { executed, history, machine: M::default(), sessions: Sessions::default() }
    }
}

impl<M: StateMachine> ReplicatedState<M> {
    /// The last sequence number that was executed.
    #[must_use]
    pub const fn executed(&self) -> SequenceNumber {
        self.executed
    }

    /// Returns the running digest of all executed batches.
    #[must_use]
    pub const fn history(&self) -> Digest {
        self.history
    }

    /// Returns the state machine that the batches were applied to.
    #[must_use]
    pub const fn machine(&self) -> &M {
        &self.machine
    }

    /// Computes a digest of the whole replicated state.
    #[must_use]
    pub fn digest(&self) -> Digest {
        Digest(content(self))
    }

    pub(super) fn output(&self, id: RequestId) -> Option<&M::Output> {
        self.sessions.output(id)
    }

    pub(super) fn is_past(&self, id: RequestId) -> bool {
        self.sessions.is_past(id)
    }

    fn apply(&mut self, sequence: SequenceNumber, batch: &Batch<M::Command>, once: bool) {
        self.executed = sequence;
        self.history = Digest(content(&(self.history, batch)));
        for request in batch.requests() {
            let output = self.sessions.apply(&mut self.machine, request.id(), request.command());
            if output.is_none() && !once {
                self.machine.apply(request.command());
            }
        }
    }
}

/// The batches that a replica has executed since it last started or adopted a checkpoint. This is only used by the
/// invariant checkers.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct ExecutionHistory {
    /// The sequence number at which this history starts. Batches up to and including this number were already part of
    /// the state when the replica started or adopted a checkpoint.
    pub after: SequenceNumber,
    /// The sequence number and digest of each batch, in the order of execution.
    pub done: Vec<(SequenceNumber, Digest)>,
}

impl<M: StateMachine> Pbft<M> {
    /// Executes committed batches in order, stopping at the first sequence number that is not yet committed.
    pub(super) fn execute(&mut self, cx: &mut Context<Self>) {
        let before = self.state.executed;
        while let Some((sequence, certificate)) = self.next_committed() {
            let batch = &certificate.batch;
            self.state.apply(sequence, batch, self.recognises_retries());
            self.executions.done.push((sequence, batch.digest()));
            for id in batch.requests().iter().map(|request| request.id()) {
                if let Some(output) = self.state.output(id) {
                    cx.reply(id, Reply { view: self.view, output: output.clone() });
                }
            }
            if sequence.0.is_multiple_of(self.config.checkpoint_after.get()) {
                self.take_checkpoint(cx);
            }
        }
        if self.state.executed > before {
            self.made_progress(cx);
        }
    }

    /// Removes executed requests from the queue, updates the view-change timer and proposes further batches.
    pub(super) fn made_progress(&mut self, cx: &mut Context<Self>) {
        let state = &self.state;
        self.waiting.retain(|request| !state.is_past(request.id()));
        self.update_timer(cx);
        self.propose(cx);
    }
}
