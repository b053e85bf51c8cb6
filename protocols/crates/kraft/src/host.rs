//! Implements `HostProtocol`, so that each controller can run an embedded Raft node.

use sim_protocol_parts::embed::{self, GuestRecords, HostProtocol};
use sim_protocol_parts::prelude::*;
use sim_raft::Raft;

use super::{KraftNode, Message, Metadata, Record, Timer};

impl HostProtocol<Raft<Metadata>> for KraftNode {
    fn guests(&self) -> impl Iterator<Item = &Raft<Metadata>> {
        match self {
            Self::Controller(controller) => Some(&controller.raft),
            Self::Broker(_) => None,
        }
        .into_iter()
    }

    fn wrap_message(_: usize, message: sim_raft::Message<Metadata>) -> Self::Message {
        Message::Quorum(message)
    }

    fn unwrap_message(message: &Self::Message) -> Option<(usize, &sim_raft::Message<Metadata>)> {
        match message {
            Message::Quorum(message) => Some((0, message)),
            _ => None,
        }
    }

    fn wrap_timer(_: usize, timer: sim_raft::Timer) -> Timer {
        Timer::Quorum(timer)
    }

    fn wrap_record(_: usize, record: sim_raft::Record<Metadata>) -> Record {
        Record::Quorum(record)
    }

    /// Lets a Raft checkpoint replace the whole disk, because a controller stores nothing else there.
    fn wrap_checkpoint(guest: usize, records: Vec<sim_raft::Record<Metadata>>) -> Effect<Self> {
        embed::whole_disk(guest, records)
    }

    fn unwrap_record(
        record: &Record,
    ) -> Option<(usize, GuestRecords<'_, sim_raft::Record<Metadata>>)> {
        match record {
            Record::Quorum(record) => Some((0, GuestRecords::Record(record))),
            _ => None,
        }
    }
}
