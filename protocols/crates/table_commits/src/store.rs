//! The object store, which holds the table's data files. It also removes orphans, which are files that the table does
//! not reference.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::List;

use super::rules::unmarks_used_files;
use super::{AttemptId, CATALOGUE, Config, Cx, FileId, Files, Message, Record, Timer};

/// The node that stores the data files.
#[derive(Clone, Debug)]
pub struct ObjectStore {
    pub(super) config: Config,
    pub(super) files: SortedMap<FileId, List>,
    /// The files that the current snapshot does not reference, each with the time at which the store first found it to
    /// be unused.
    unused: SortedMap<FileId, Time>,
}

impl ObjectStore {
    pub(super) fn new(config: Config) -> Self {
        Self { config, files: SortedMap::new(), unused: SortedMap::new() }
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

    fn remove(&mut self, cx: &mut Cx, file: FileId) {
        self.unused.remove(&file);
        if self.files.remove(&file).is_some() {
            cx.write(Record::Removed(file));
        }
    }

    /// Handles the catalogue's list of the files that are in use. If any stored files appear to be orphans, requests
    /// the current snapshot to confirm that they are.
    fn on_used(&mut self, cx: &mut Cx, used: &Files) {
        self.mark(used, cx.now());
        if self.trusts_undated_lists() {
            self.sweep(cx, cx.now());
        } else if self.orphans_at(cx.now()).next().is_some() {
            cx.send(CATALOGUE, Message::Load(AttemptId::scan(cx.now())));
        }
    }

    /// Marks every file that is not in `used` as unused, and clears that mark from the files that are in `used`.
    fn mark(&mut self, used: &Files, now: Time) {
        if unmarks_used_files(self.config.flaw) {
            for file in used.values() {
                self.unused.remove(file);
            }
        }
        let used: SortedSet<FileId> = used.values().copied().collect();
        // The keys of `unused` are a subset of the keys of `files`, and both are sorted. A single pass over the two
        // maps therefore finds the files that are not marked yet.
        let mut marked = self.unused.keys().peekable();
        let unmarked = self.files.keys().filter(move |file| marked.next_if_eq(file).is_none());
        for file in unmarked.filter(|file| !used.contains(file)).copied().collect_vec() {
            self.unused.insert(file, now);
        }
    }

    /// Returns the files that had been unused for the whole retention period as of `time`.
    fn orphans_at(&self, time: Time) -> impl Iterator<Item = FileId> {
        let is_over = move |since: Time| since.saturating_add(self.retention()) <= time;
        self.unused.iter().filter(move |(_, since)| is_over(**since)).map(|(file, _)| *file)
    }

    /// Removes the files that were orphans as of `time`.
    fn sweep(&mut self, cx: &mut Cx, time: Time) {
        for file in self.orphans_at(time).collect::<Vec<FileId>>() {
            cx.reached("orphan_removed");
            self.remove(cx, file);
        }
    }

    pub(super) fn look_for_orphans(&self, cx: &mut Cx) {
        cx.send(CATALOGUE, Message::ListUsed);
        cx.set_timer(Timer::Clean, self.config.cleanup_interval);
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use sim_core::{Duration, Protocol};

    use super::super::Snapshot;
    use super::super::flaw::Flaw;
    use super::super::testing::{attempt, node};
    use super::*;
    use sim_protocol_parts::kv::Key;

    fn file(number: u64) -> FileId {
        FileId { by: NodeId(2), number }
    }

    fn at(seconds: u64) -> Time {
        Time::ZERO.saturating_add(Duration::from_secs(seconds))
    }

    fn used() -> Rc<Files> {
        Rc::new([(Key(0), file(1))].into())
    }

    /// Builds the catalogue's reply to a scan for orphaned files. `seconds` is the simulated time at which the scan
    /// started.
    fn loaded(seconds: u64) -> Message {
        let snapshot = Snapshot { files: used(), ..Snapshot::default() };
        Message::Loaded(AttemptId::scan(at(seconds)), snapshot, None)
    }

    /// Creates a store with two files, the second of which has never been in use. Delivers `message` to the store at
    /// the simulated time given by `seconds`, and returns the resulting effects.
    fn effects(flaw: Option<Flaw>, seconds: u64, message: Message) -> Vec<String> {
        let mut store = node(1, flaw);
        let files = [1, 2].map(|number| (file(number), List::default())).to_vec();
        let written = store.deliver_message(2, Message::Write(attempt(1), files));
        assert_eq!(written.last().map(String::as_str), Some("-> n2 Written(c1#1 n2.1)"));
        let mut receive = |now: Time, message: Message| {
            store.call_handler(|store, cx| {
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
        let at_once = effects(Some(Flaw::NoOrphanGracePeriod), 9, Message::Used(used()));
        assert!(at_once.is_empty(), "the file was already removed");
    }

    #[test]
    fn a_delayed_snapshot_counts_as_of_the_time_at_which_it_was_requested() {
        assert!(effects(None, 60, loaded(9)).is_empty());
        assert_eq!(
            effects(Some(Flaw::CleanupUsesStaleFileList), 60, Message::Used(used())),
            REMOVED
        );
    }
}
