//! Raft as a guest of this protocol.

use sim_protocol_parts::embed::{Host, Stored};
use sim_protocol_parts::prelude::*;
use sim_raft::Raft;

use super::wire::Written;
use super::{Bank, Ledger, Message, Record, Shard, Timer};

impl Host<Raft<Ledger>> for Bank {
    fn guests(&self) -> impl Iterator<Item = &Raft<Ledger>> {
        self.replicas.iter().map(|replica| &replica.raft)
    }

    fn wrap_message(guest: usize, message: sim_raft::Message<Ledger>) -> Self::Message {
        Message::Raft(shard(guest), message)
    }

    fn unwrap_message(message: &Self::Message) -> Option<(usize, &sim_raft::Message<Ledger>)> {
        match message {
            Message::Raft(shard, message) => Some((shard.0.into(), message)),
            _ => None,
        }
    }

    fn wrap_timer(guest: usize, timer: sim_raft::Timer) -> Timer {
        Timer::Raft(shard(guest), timer)
    }

    fn wrap_record(guest: usize, record: sim_raft::Record<Ledger>) -> Record {
        Record(shard(guest), Written::Record(record))
    }

    /// The shards share one disk, so a checkpoint of one must leave the records of the others.
    fn wrap_checkpoint(guest: usize, records: Vec<sim_raft::Record<Ledger>>) -> Effect<Self> {
        Effect::Write { record: Record(shard(guest), Written::Checkpoint(records.into())) }
    }

    fn unwrap_record(record: &Record) -> Option<(usize, Stored<'_, sim_raft::Record<Ledger>>)> {
        let stored = match &record.1 {
            Written::Record(record) => Stored::Record(record),
            Written::Checkpoint(records) => Stored::Checkpoint(records),
        };
        Some((record.0.0.into(), stored))
    }
}

fn shard(guest: usize) -> Shard {
    Shard(u8::try_from(guest).expect("the number of a shard fits in a u8"))
}
