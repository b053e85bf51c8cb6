//! The catalogue: distributed protocols as pure state machines, each with its guarantees, the
//! invariants that check them, and known mistakes that violate them.
//!
//! All protocols have the same layout: a header (*Guarantees · How it works · Assumptions ·
//! Differences from the paper · Read first*), the types of messages and records, the state,
//! `impl Protocol` (which only dispatches), the handlers in the order of a normal run, the checks,
//! the tests.
//!
//! No protocol uses files, threads, clocks or YAML (rule 10), and none prints: each acts only
//! through its [`Context`](sim_core::Context). Protocols export equal names (`Config`,
//! `Message`, `Timer`), so they are never imported with a glob: write `raft::Message`.

#![forbid(unsafe_code)]

#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_ben_or as ben_or;
#[doc(inline)]
pub use sim_bracha as bracha;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_byzantine_generals as byzantine_generals;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_cache as cache;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_causal_memory as causal_memory;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_causal_store as causal_store;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_circuit_breaker as circuit_breaker;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_clocks as clocks;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_consistent_hashing as consistent_hashing;
use sim_core::engine::Engine;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_crdt as crdt;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_dynamo as dynamo;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_erasure_code as erasure_code;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_gossip as gossip;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_hash_ring as hash_ring;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_kademlia as kademlia;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_kraft as kraft;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_lock_manager as lock_manager;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_lock_service as lock_service;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_multi_paxos as multi_paxos;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_mvcc as mvcc;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_nakamoto as nakamoto;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_paxos as paxos;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_pbft as pbft;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_percolator as percolator;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_primary_backup as primary_backup;
#[doc(inline)]
pub use sim_protocol_parts::{
    client, copies, dots, kv, machine, replica, request, ring, sessions, state, transactions,
};
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_query_tasks as query_tasks;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_quorum_store as quorum_store;
#[doc(inline)]
pub use sim_raft as raft;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_regions as regions;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_registry as registry;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_replicated_log as replicated_log;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_retries as retries;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_saga as saga;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_shared_text as shared_text;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_swim as swim;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_table_commits as table_commits;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_transfers as transfers;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_two_phase_commit as two_phase_commit;
#[cfg(feature = "all")]
#[doc(inline)]
pub use sim_write_ahead_log as write_ahead_log;

/// The engine for each protocol of the catalogue, in the order of its table. Without the feature
/// `all`, Raft and reliable broadcast.
#[must_use]
pub fn engines() -> Vec<Box<dyn Engine>> {
    vec![
        raft::engine(),
        bracha::engine(),
        #[cfg(feature = "all")]
        multi_paxos::engine(),
        #[cfg(feature = "all")]
        primary_backup::engine(),
        #[cfg(feature = "all")]
        replicated_log::engine(),
        #[cfg(feature = "all")]
        kraft::engine(),
        #[cfg(feature = "all")]
        quorum_store::engine(),
        #[cfg(feature = "all")]
        causal_store::engine(),
        #[cfg(feature = "all")]
        causal_memory::engine(),
        #[cfg(feature = "all")]
        consistent_hashing::engine(),
        #[cfg(feature = "all")]
        hash_ring::engine(),
        #[cfg(feature = "all")]
        dynamo::engine(),
        #[cfg(feature = "all")]
        cache::engine(),
        #[cfg(feature = "all")]
        erasure_code::engine(),
        #[cfg(feature = "all")]
        regions::engine(),
        #[cfg(feature = "all")]
        transfers::engine(),
        #[cfg(feature = "all")]
        kademlia::engine(),
        #[cfg(feature = "all")]
        gossip::engine(),
        #[cfg(feature = "all")]
        swim::engine(),
        #[cfg(feature = "all")]
        shared_text::engine(),
        #[cfg(feature = "all")]
        crdt::engine(),
        #[cfg(feature = "all")]
        pbft::engine(),
        #[cfg(feature = "all")]
        paxos::engine(),
        #[cfg(feature = "all")]
        two_phase_commit::engine(),
        #[cfg(feature = "all")]
        saga::engine(),
        #[cfg(feature = "all")]
        circuit_breaker::engine(),
        #[cfg(feature = "all")]
        retries::engine(),
        #[cfg(feature = "all")]
        percolator::engine(),
        #[cfg(feature = "all")]
        mvcc::engine(),
        #[cfg(feature = "all")]
        lock_manager::engine(),
        #[cfg(feature = "all")]
        lock_service::engine(),
        #[cfg(feature = "all")]
        registry::engine(),
        #[cfg(feature = "all")]
        table_commits::engine(),
        #[cfg(feature = "all")]
        query_tasks::engine(),
        #[cfg(feature = "all")]
        write_ahead_log::engine(),
        #[cfg(feature = "all")]
        ben_or::engine(),
        #[cfg(feature = "all")]
        byzantine_generals::engine(),
        #[cfg(feature = "all")]
        nakamoto::engine(),
        #[cfg(feature = "all")]
        clocks::engine(),
    ]
}
