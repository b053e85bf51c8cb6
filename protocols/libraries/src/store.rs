//! Code that is shared by the adapters for replicated log libraries. It provides a key-value store built on the log,
//! and the Raft invariants that are used to check the log.

use std::collections::BTreeSet;

use sim_core::subject::{Property, Subject};
use sim_core::{Context, Protocol, RequestId};
use sim_protocol_parts::kv::{Command, Kv, Output};
use sim_protocol_parts::replica::{LogConvergence, Replica, StableLeader};
use sim_protocol_parts::sessions::Sessions;
use sim_raft::{
    CommitMonotonicity, LeaderAppendOnly, LeaderCompleteness, LogMatching, NoReplyBeforeCommit,
    OneLeaderPerTerm, OneVotePerTerm, RaftNode, StateMachineSafety, Term,
};

/// One replica's key-value store and pending requests.
#[derive(Default)]
pub(crate) struct KvStore {
    machine: Kv,
    sessions: Sessions<Output>,
    /// The requests that this process has proposed and not answered.
    pending: BTreeSet<RequestId>,
}

impl KvStore {
    /// If request `id` has already been applied, resends its cached reply. Returns whether it did so.
    pub(crate) fn reply_if_applied<P: Protocol<Reply = Output>>(
        &self,
        cx: &mut Context<P>,
        id: RequestId,
    ) -> bool {
        let Some(output) = self.sessions.output(id) else { return false };
        cx.reached("retry_deduplicated");
        cx.reply(id, *output);
        true
    }

    /// Marks a request as pending. This process is about to propose it, and must reply to the client once it is
    /// applied.
    pub(crate) fn expect(&mut self, id: RequestId) {
        self.pending.insert(id);
    }

    /// Removes a request from the pending set, after the library has refused to propose it.
    pub(crate) fn forget(&mut self, id: RequestId) {
        self.pending.remove(&id);
    }

    /// Applies a committed command. If this process proposed the command, also replies to the client.
    pub(crate) fn apply<P: Protocol<Reply = Output>>(
        &mut self,
        cx: &mut Context<P>,
        id: RequestId,
        command: &Command,
    ) {
        self.sessions.apply(&mut self.machine, id, command);
        if self.pending.remove(&id)
            && let Some(output) = self.sessions.output(id)
        {
            cx.reply(id, *output);
        }
    }
}

/// Returns the properties of a key-value store built on a replicated log.
pub(crate) const fn properties<S>() -> [Property<S>; 11]
where
    S: Subject<Protocol: RaftNode<Request = Command, Reply = Output> + Replica<Reign = Term>>,
    S::Client: sim_core::client::Client<S::Protocol, Request = Command, Reply = Output>,
{
    [
        Property::always::<OneLeaderPerTerm>(
            "one_leader_per_term",
            "a term has at most one leader",
        ),
        Property::always::<OneVotePerTerm>(
            "one_vote_per_term",
            "a node votes for at most one candidate per term",
        ),
        Property::always::<LeaderAppendOnly>(
            "leader_append_only",
            "a leader never rewrites its own log",
        ),
        Property::always::<LogMatching>(
            "log_matching",
            "if two logs share an entry, they also share all earlier entries",
        ),
        Property::always::<LeaderCompleteness>(
            "leader_completeness",
            "a leader's log contains every entry that was committed in an earlier term",
        ),
        Property::always::<StateMachineSafety>(
            "state_machine_safety",
            "no two nodes commit different entries at the same index",
        ),
        Property::always::<CommitMonotonicity>(
            "commit_monotone",
            "commit indexes and terms never decrease",
        ),
        Property::always::<NoReplyBeforeCommit>(
            "acknowledged_is_committed",
            "a client gets a reply only when its command is committed",
        ),
        Property::of_the_history(
            "linearizable",
            "every operation appears to take effect at a single instant between its request and \
             its reply",
            Kv::linearizable,
        ),
        Property::eventually::<StableLeader<Term>>(
            "stable_leader",
            "there is exactly one leader, and it does not change",
        ),
        Property::eventually::<LogConvergence<Term>>(
            "same_log",
            "all members that are up have the same log and commit index",
        ),
    ]
}
