//! The object store: it has the data files, and removes those that no snapshot needs.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::List;

use super::flaw::Flaw;
use super::rules::remains_unused;
use super::{Attempt, CATALOGUE, Config, Cx, File, Files, Message, Record, Timer};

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
            Message::Used(files) => self.on_used(cx, &files),
            Message::Loaded(scan, snapshot, _) => {
                self.mark(&snapshot.files, cx.now());
                self.sweep(cx, Time::from_nanos(scan.number));
            }
            _ => {}
        }
    }

    fn remove(&mut self, cx: &mut Cx, file: File) {
        self.unused.remove(&file);
        if self.files.remove(&file).is_some() {
            cx.write(Record::Removed(file));
        }
    }

    /// Takes in a list of the files in use. If some seem to be orphans, loads the snapshot to confirm that.
    fn on_used(&mut self, cx: &mut Cx, used: &Files) {
        self.mark(used, cx.now());
        if self.trusts_undated_lists() {
            self.sweep(cx, cx.now());
        } else if self.orphans_at(cx.now()).next().is_some() {
            cx.send(CATALOGUE, Message::Load(Attempt::scan(cx.now())));
        }
    }

    /// Notes which files a snapshot does not have.
    fn mark(&mut self, used: &Files, now: Time) {
        let used: BTreeSet<&File> = used.values().collect();
        let flaw = self.flaw;
        self.unused.retain(|file, _| remains_unused(used.contains(file), flaw));
        for file in self.files.keys().filter(|file| !used.contains(file)) {
            self.unused.entry(*file).or_insert(now);
        }
    }

    /// The files that had been unused for the whole retention period at this time.
    fn orphans_at(&self, time: Time) -> impl Iterator<Item = File> {
        let is_over = move |since: Time| since.saturating_add(self.retention()) <= time;
        self.unused.iter().filter(move |(_, since)| is_over(**since)).map(|(file, _)| *file)
    }

    /// Removes the files that were orphans at this time.
    fn sweep(&mut self, cx: &mut Cx, time: Time) {
        for file in self.orphans_at(time).collect::<Vec<File>>() {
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

    use super::super::Snapshot;
    use super::super::testing::{attempt, node};
    use super::*;
    use sim_protocol_parts::kv::Key;

    fn file(number: u64) -> File {
        File { by: NodeId(2), number }
    }

    fn at(seconds: u64) -> Time {
        Time::ZERO.saturating_add(Duration::from_secs(seconds))
    }

    fn used() -> Rc<Files> {
        Rc::new([(Key(0), file(1))].into())
    }

    /// The reply to the scan that began at this time.
    fn loaded(seconds: u64) -> Message {
        let snapshot = Snapshot { files: used(), ..Snapshot::default() };
        Message::Loaded(Attempt::scan(at(seconds)), snapshot, None)
    }

    /// The effects of a message at this time, on a store whose second file has been unused from the start.
    fn effects(flaw: Option<Flaw>, seconds: u64, message: Message) -> Vec<String> {
        let mut store = node(1, flaw);
        let files = [1, 2].map(|number| (file(number), List::default())).to_vec();
        let written = store.hears(2, Message::Write(attempt(1), files));
        assert_eq!(written.last().map(String::as_str), Some("-> n2 Written(c1#1 n2.1)"));
        let mut receive = |now: Time, message: Message| {
            store.does(|store, cx| {
                cx.set_clocks(now, now);
                store.on_message(cx, CATALOGUE, message);
            })
        };
        receive(at(0), Message::Used(used()));
        receive(at(seconds), message)
    }

    const REMOVED: [&str; 2] = ["reached orphan_removed", "write Removed(n2.2)"];

    #[test]
    fn a_file_is_removed_when_no_snapshot_has_had_it_for_some_time() {
        assert!(effects(None, 9, Message::Used(used())).is_empty());
        assert_eq!(effects(None, 10, Message::Used(used())), ["-> n0 Load(scan at 10s)"]);
        assert_eq!(effects(None, 11, loaded(10)), REMOVED);
        let at_once = effects(Some(Flaw::RemovesOrphansAtOnce), 9, Message::Used(used()));
        assert!(at_once.is_empty(), "it was removed before");
    }

    #[test]
    fn a_delayed_snapshot_counts_as_of_the_time_at_which_it_was_requested() {
        assert!(effects(None, 60, loaded(9)).is_empty());
        assert_eq!(effects(Some(Flaw::TrustsLateLists), 60, Message::Used(used())), REMOVED);
    }
}
