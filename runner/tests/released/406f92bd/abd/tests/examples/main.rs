//! The Rust examples of the manual, other than the tutorial.

mod counter;
mod echo;
mod gossip;
mod lock;
mod paxos;
mod stack;
