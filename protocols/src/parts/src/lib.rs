//! Building blocks that are shared by several protocols, including stores, clients, sessions, transactions and
//! checkers.
//!
//! Only what the manual shows of [`early`] and [`embed`] is stable. The rest serves the shipped protocols, and can
//! change in any release.

pub mod appends;
pub mod client;
pub mod copies;
pub mod dots;
pub mod early;
pub mod embed;
pub mod flaws;
pub mod highlight;
pub mod incidental;
pub mod kv;
pub mod machine;
pub mod measured;
pub mod operations;
pub mod peers;
pub mod prelude;
pub mod queues;
pub mod read_back;
pub mod replica;
pub mod replies;
pub mod request;
pub mod ring;
pub mod rows;
pub mod sessions;
pub mod sorted;
pub mod state;
pub mod store;
pub mod tables;
pub mod testing;
pub mod transactions;
pub mod turns;
pub mod usage;
pub mod waiting;
pub mod weak_stores;
pub mod words;
