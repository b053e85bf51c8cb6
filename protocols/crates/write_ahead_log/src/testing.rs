//! Helpers that let the unit tests run a single node and inspect its files.

use sim_core::files::RecoveredFiles;
use sim_core::protocol::{SyncOutcome, Tag};
use sim_protocol_parts::kv::parse_command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::formatted_effects;

use super::{Config, WriteAheadLog};

/// A test node whose disk never loses data.
pub(super) struct TestStore {
    pub(super) process: WriteAheadLog,
    pub(super) files: RecoveredFiles,
}

impl TestStore {
    /// Starts a node with `files` on its disk. Returns the node and the effects that it produced during recovery.
    pub(super) fn starting(checkpoint_every: u32, files: RecoveredFiles) -> (Self, Vec<String>) {
        let checkpoint_every = checkpoint_every.try_into().expect("the interval is not zero");
        let cluster = Cluster::new(vec![Config { checkpoint_every, flaw: None }]);
        let process = WriteAheadLog::new(NodeId(0), &cluster);
        let mut node = Self { process, files: files.clone() };
        node.process.found = files;
        let effects = node.call_handler(WriteAheadLog::on_start);
        (node, effects)
    }

    fn call_handler(
        &mut self,
        run: impl FnOnce(&mut WriteAheadLog, &mut Context<WriteAheadLog>),
    ) -> Vec<String> {
        let mut cx = Context::bare(NodeId(0), 1);
        run(&mut self.process, &mut cx);
        for effect in cx.effects() {
            if let Effect::Write { record } = effect {
                self.files.apply(record);
            }
        }
        formatted_effects(&cx)
    }

    /// Delivers `command` as the first request of `client`.
    pub(super) fn deliver_request(&mut self, client: u32, command: &str) -> Vec<String> {
        let id = RequestId { client: ClientId(client), number: 1 };
        let command = parse_command(command).expect("a command");
        self.call_handler(|process, cx| process.on_request(cx, id, command))
    }

    pub(super) fn synced(&mut self, lsn: u64) -> Vec<String> {
        self.call_handler(|process, cx| process.on_disk(cx, SyncOutcome::Synced(Tag(lsn))))
    }

    pub(super) fn sync_fails(&mut self, lsn: u64) -> Vec<String> {
        self.call_handler(|process, cx| process.on_disk(cx, SyncOutcome::Failed(Tag(lsn))))
    }
}
