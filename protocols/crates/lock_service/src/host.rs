//! The glue code that runs a Raft instance inside each lock manager.

use sim_protocol_parts::embed::{self, GuestRecords, HostProtocol};
use sim_protocol_parts::prelude::*;
use sim_raft::Raft;

use super::{LockServiceNode, LockTable, Record, Timer};

impl HostProtocol<Raft<LockTable>> for LockServiceNode {
    fn guests(&self) -> impl Iterator<Item = &Raft<LockTable>> {
        match self {
            Self::Manager(manager) => Some(&manager.raft),
            Self::Store(_) => None,
        }
        .into_iter()
    }

    fn wrap_message(_: usize, message: sim_raft::Message<LockTable>) -> Self::Message {
        message
    }

    fn unwrap_message(message: &Self::Message) -> Option<(usize, &sim_raft::Message<LockTable>)> {
        Some((0, message))
    }

    fn wrap_timer(_: usize, timer: sim_raft::Timer) -> Timer {
        Timer::Raft(timer)
    }

    fn wrap_record(_: usize, record: sim_raft::Record<LockTable>) -> Record {
        Record::Raft(record)
    }

    /// Converts a Raft checkpoint into an effect that replaces the entire contents of the disk. This is safe because a
    /// lock manager stores only Raft's records on its disk.
    fn wrap_checkpoint(guest: usize, records: Vec<sim_raft::Record<LockTable>>) -> Effect<Self> {
        embed::whole_disk(guest, records)
    }

    fn unwrap_record(
        record: &Record,
    ) -> Option<(usize, GuestRecords<'_, sim_raft::Record<LockTable>>)> {
        match record {
            Record::Raft(record) => Some((0, GuestRecords::Record(record))),
            Record::Written { .. } => None,
        }
    }
}
