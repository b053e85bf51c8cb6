//! The database, which stores every key on disk and assigns a version to each write.

use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::{Cx, Message, Record, Row};

/// The database node, which stores every key on disk.
#[derive(Clone, Default, Debug)]
pub struct Database {
    pub(super) rows: SortedMap<Key, Row>,
    /// The result of each client's latest write, used to answer retries. It is kept in the database because a retry may
    /// arrive through any cache node.
    pub(super) sessions: Sessions<Row>,
}

impl Database {
    pub(super) fn handle(&mut self, cx: &mut Cx, from: NodeId, message: Message) {
        match message {
            Message::Read(id, key, leases) => {
                cx.send(from, Message::Row(id, key, self.row(key), leases));
            }
            Message::Write(id, command) => {
                self.execute(cx, id, command);
                if let Some(&row) = self.sessions.output(id) {
                    cx.send(from, Message::Row(id, command.key(), row, Rc::default()));
                }
            }
            _ => {}
        }
    }

    fn row(&self, key: Key) -> Row {
        self.rows.get(&key).copied().unwrap_or_default()
    }

    /// Executes a write, ignoring duplicates.
    fn execute(&mut self, cx: &mut Cx, id: RequestId, command: Command) {
        if self.sessions.is_past(id) {
            return cx.reached("duplicate_write");
        }
        let key = command.key();
        let value = if let Command::Put { value, .. } = command { Some(value) } else { None };
        let row = Row { version: self.row(key).version + 1, value };
        cx.persist(Record::Row(id, key, row));
        self.apply(id, key, row);
    }

    pub(super) fn apply(&mut self, id: RequestId, key: Key, row: Row) {
        self.rows.insert(key, row);
        self.sessions.remember(id, row);
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{PUT, X, node};
    use super::*;
    use sim_protocol_parts::testing::request;

    #[test]
    fn a_write_retried_through_another_node_is_executed_once() {
        let mut database = node(0, None);
        let write = || Message::Write(request(1), PUT);
        let executed =
            ["write Row(c1#1, x, 7 (version 1))", "flush", "-> n1 Row(c1#1, x, 7 (version 1), {})"];
        assert_eq!(database.deliver_message(1, write()), executed);
        let again = ["reached duplicate_write", "-> n2 Row(c1#1, x, 7 (version 1), {})"];
        assert_eq!(database.deliver_message(2, write()), again);
        let mut restarted = node(0, None);
        restarted.restart_from([Record::Row(request(1), X, Row { version: 1, value: Some(7) })]);
        assert_eq!(restarted.deliver_message(2, write()), again);
        assert_eq!(
            database.deliver_request(2, PUT),
            ["=> c1#2 ask another"],
            "clients talk to the cache"
        );
    }
}
