//! Implements `HostProtocol`, so that a node can run an embedded Raft instance for each shard.

use sim_protocol_parts::embed::{GuestRecords, HostProtocol};
use sim_protocol_parts::prelude::*;
use sim_raft::Raft;

use super::wire::ShardWrite;
use super::{BankNode, Ledger, Message, Record, ShardId, Timer};

impl HostProtocol<Raft<Ledger>> for BankNode {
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
        Record(shard(guest), ShardWrite::Record(record))
    }

    /// Writes a shard's checkpoint as an ordinary record. A real checkpoint would replace the whole disk, erasing the
    /// records of the other shards on this node.
    fn wrap_checkpoint(guest: usize, records: Vec<sim_raft::Record<Ledger>>) -> Effect<Self> {
        Effect::Write { record: Record(shard(guest), ShardWrite::Checkpoint(records.into())) }
    }

    fn unwrap_record(
        record: &Record,
    ) -> Option<(usize, GuestRecords<'_, sim_raft::Record<Ledger>>)> {
        let stored = match &record.1 {
            ShardWrite::Record(record) => GuestRecords::Record(record),
            ShardWrite::Checkpoint(records) => GuestRecords::Checkpoint(records),
        };
        Some((record.0.0.into(), stored))
    }
}

fn shard(guest: usize) -> ShardId {
    ShardId(u8::try_from(guest).expect("the number of a shard fits in a u8"))
}
