//! The catalogue of built-in protocols. Each one is a pure state machine, with invariants that check its guarantees and
//! known bugs (*flaws*) that violate them.
//!
//! The source of every protocol has the same layout. It starts with an overview (*Guarantees · How it works ·
//! Differences from the paper*), the message and record types, and the node's state. Next is an `impl Protocol` that
//! only dispatches to handlers, followed by those handlers in the order in which they normally run. The checks and
//! tests come last. The crate's `README.md` has the assumptions and references.
//!
//! Protocols act only through their [`Context`](sim_core::Context). They never print or use files, threads, clocks or
//! YAML (rule 10 of the engine's contract). They all export the same names (`Config`, `Message`, `Timer`), so write
//! `raft::Message` instead of using a glob import.

#![forbid(unsafe_code)]

use sim_core::internal::engine::Engine;
#[doc(inline)]
pub use sim_protocol_parts::{
    client, copies, dots, kv, machine, replica, request, ring, sessions, state, transactions,
};

/// Re-exports each protocol's crate under the protocol's name, and defines `READMES` and `engines`.
macro_rules! catalogue {
    (always: $($first:ident as $always:ident),+; all: $($further:ident as $name:ident,)+) => {
        $(
            #[doc(inline)]
            pub use $first as $always;
        )+
        $(
            #[cfg(feature = "all")]
            #[doc(inline)]
            pub use $further as $name;
        )+

        /// The name and the `README.md` of each protocol.
        pub const READMES: &[(&str, &str)] = &[
            $((stringify!($always), $always::README),)+
            $(#[cfg(feature = "all")] (stringify!($name), $name::README),)+
        ];

        /// Returns an engine for each protocol, in catalogue order. Without the `all` feature, only Raft, reliable
        /// broadcast and Nakamoto consensus are included.
        #[must_use]
        pub fn engines() -> Vec<Box<dyn Engine>> {
            vec![$($always::engine(),)+ $(#[cfg(feature = "all")] $name::engine(),)+]
        }
    };
}

catalogue! {
    always:
    sim_raft as raft,
    sim_bracha as bracha,
    sim_nakamoto as nakamoto;
    all:
    sim_multi_paxos as multi_paxos,
    sim_primary_backup as primary_backup,
    sim_replicated_log as replicated_log,
    sim_kraft as kraft,
    sim_quorum_store as quorum_store,
    sim_causal_store as causal_store,
    sim_causal_memory as causal_memory,
    sim_consistent_hashing as consistent_hashing,
    sim_hash_ring as hash_ring,
    sim_dynamo as dynamo,
    sim_cache as cache,
    sim_erasure_code as erasure_code,
    sim_regions as regions,
    sim_transfers as transfers,
    sim_kademlia as kademlia,
    sim_gossip as gossip,
    sim_swim as swim,
    sim_shared_text as shared_text,
    sim_crdt as crdt,
    sim_pbft as pbft,
    sim_paxos as paxos,
    sim_two_phase_commit as two_phase_commit,
    sim_saga as saga,
    sim_circuit_breaker as circuit_breaker,
    sim_retries as retries,
    sim_percolator as percolator,
    sim_mvcc as mvcc,
    sim_lock_manager as lock_manager,
    sim_lock_service as lock_service,
    sim_registry as registry,
    sim_table_commits as table_commits,
    sim_query_tasks as query_tasks,
    sim_write_ahead_log as write_ahead_log,
    sim_ben_or as ben_or,
    sim_byzantine_generals as byzantine_generals,
    sim_clocks as clocks,
}
