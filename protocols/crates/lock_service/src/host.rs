//! Embeds Raft in the lock managers.

use sim_protocol_parts::embed::{self, GuestRecords, Host};
use sim_protocol_parts::prelude::*;
use sim_raft::Raft;

use super::{LockService, Record, Table, Timer};

impl Host<Raft<Table>> for LockService {
    fn guests(&self) -> impl Iterator<Item = &Raft<Table>> {
        match self {
            Self::Manager(manager) => Some(&manager.raft),
            Self::Store(_) => None,
        }
        .into_iter()
    }

    fn wrap_message(_: usize, message: sim_raft::Message<Table>) -> Self::Message {
        message
    }

    fn unwrap_message(message: &Self::Message) -> Option<(usize, &sim_raft::Message<Table>)> {
        Some((0, message))
    }

    fn wrap_timer(_: usize, timer: sim_raft::Timer) -> Timer {
        Timer::Raft(timer)
    }

    fn wrap_record(_: usize, record: sim_raft::Record<Table>) -> Record {
        Record::Raft(record)
    }

    /// A manager's disk holds only Raft's records.
    fn wrap_checkpoint(guest: usize, records: Vec<sim_raft::Record<Table>>) -> Effect<Self> {
        embed::whole_disk(guest, records)
    }

    fn unwrap_record(
        record: &Record,
    ) -> Option<(usize, GuestRecords<'_, sim_raft::Record<Table>>)> {
        match record {
            Record::Raft(record) => Some((0, GuestRecords::Record(record))),
            Record::Written { .. } => None,
        }
    }
}
