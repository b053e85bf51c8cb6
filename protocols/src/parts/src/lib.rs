//! Building blocks that are shared by several protocols, including stores, clients, sessions, transactions and
//! checkers.

pub mod appends;
pub mod client;
pub mod copies;
pub mod dots;
pub mod early;
pub mod embed;
#[doc(hidden)]
pub mod flaws;
#[doc(hidden)]
pub mod highlight;
pub mod kv;
pub mod machine;
pub mod measured;
#[doc(hidden)]
pub mod operations;
pub mod peers;
#[doc(hidden)]
pub mod prelude;
pub mod queues;
#[doc(hidden)]
pub mod read_back;
pub mod replica;
pub mod replies;
pub mod request;
pub mod ring;
#[doc(hidden)]
pub mod rows;
pub mod sessions;
#[doc(hidden)]
pub mod sorted;
pub mod state;
#[doc(hidden)]
pub mod store;
#[doc(hidden)]
pub mod tables;
#[doc(hidden)]
pub mod testing;
pub mod transactions;
#[doc(hidden)]
pub mod turns;
#[doc(hidden)]
pub mod usage;
pub mod waiting;
#[doc(hidden)]
pub mod weak_stores;
#[doc(hidden)]
pub mod words;
