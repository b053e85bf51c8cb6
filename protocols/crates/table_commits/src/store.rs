//! The object store: it has the data files, and removes those that no snapshot needs.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::List;

use super::flaw::Flaw;
use super::rules::remains_unused;
use super::{CATALOGUE, Config, Cx, File, Files, Message, Record, Timer};

/// The node that has the data files.
#[derive(Clone, Debug)]
pub struct Store {
    pub(super) config: Config,
    /// Its flaw, if any.
    pub(super) flaw: Option<Flaw>,
    pub(super) files: BTreeMap<File, List>,
    /// The files that the current snapshot does not have, and since when.
    unused: BTreeMap<File, Time>,
}

impl Store {
    pub(super) fn new(config: Config, flaw: Option<Flaw>) -> Self {
        Self { config, flaw, files: BTreeMap::new(), unused: BTreeMap::new() }
    }

    pub(super) fn handle(&mut self, cx: &mut Cx, from: NodeId, message: Message) {
        match message {
            Message::Read(attempt, files) => {
                let contents = files.iter().map(|file| self.files.get(file).cloned()).collect();
                cx.send(from, Message::Contents(attempt, contents));
            }
            Message::Write(attempt, files) => {
                for (file, list) in files {
                    cx.write(Record::File(file, list.clone()));
                    self.files.insert(file, list);
                }
                cx.flush();
                cx.send(from, Message::Written(attempt));
            }
            Message::Delete(files) => files.into_iter().for_each(|file| self.remove(cx, file)),
            Message::Used(files) => self.clean(cx, &files),
            _ => {}
        }
    }

    fn remove(&mut self, cx: &mut Cx, file: File) {
        self.unused.remove(&file);
        if self.files.remove(&file).is_some() {
            cx.write(Record::Removed(file));
        }
    }

    /// Removes the files that no snapshot has had for some time.
    fn clean(&mut self, cx: &mut Cx, used: &Files) {
        let retention = self.retention();
        let used: BTreeSet<&File> = used.values().collect();
        let flaw = self.flaw;
        self.unused.retain(|file, _| remains_unused(used.contains(file), flaw));
        let now = cx.now();
        for file in self.files.keys().filter(|file| !used.contains(file)) {
            self.unused.entry(*file).or_insert(now);
        }
        let is_over =
            |(file, since): (&File, &Time)| (now.since(*since) >= retention).then_some(*file);
        let orphans: Vec<File> = self.unused.iter().filter_map(is_over).collect();
        for file in orphans {
            cx.reached("orphan_removed");
            self.remove(cx, file);
        }
    }

    pub(super) fn look_for_orphans(&self, cx: &mut Cx) {
        cx.send(CATALOGUE, Message::ListUsed);
        cx.set_timer(Timer::Clean, self.config.clean);
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use sim_core::Protocol;
    use sim_core::time::Duration;

    use super::super::testing::{attempt, node};
    use super::*;
    use sim_protocol_parts::kv::Key;

    #[test]
    fn a_file_is_removed_when_no_snapshot_has_had_it_for_some_time() {
        let file = |number| File { by: NodeId(2), number };
        let removes = |flaw, seconds| {
            let mut store = node(1, flaw);
            let files = [1, 2].map(|number| (file(number), List::default())).to_vec();
            let written = store.hears(2, Message::Write(attempt(1), files));
            assert_eq!(written.last().map(String::as_str), Some("-> n2 Written(c1#1 n2.1)"));
            let mut told = Vec::new();
            for at in [0, seconds] {
                let now = Time::ZERO.saturating_add(Duration::from_secs(at));
                told = store.does(|store, cx| {
                    cx.set_clocks(now, now);
                    let used = Message::Used(Rc::new([(Key(0), file(1))].into()));
                    store.on_message(cx, CATALOGUE, used);
                });
            }
            told
        };
        assert!(removes(None, 9).is_empty());
        assert_eq!(removes(None, 10), ["reached orphan_removed", "write Removed(n2.2)"]);
        assert!(removes(Some(Flaw::RemovesOrphansAtOnce), 9).is_empty(), "it was removed before");
    }
}
