//! The table's invariants. Serializability is checked separately, against the history of client operations.

use sim_protocol_parts::prelude::*;

use super::{FileId, Files, Message, Node, Record, Snapshot};

/// Returns the snapshots that the catalogue wrote to disk during `step`.
fn committed<'a>(step: &Step<'a, Node>) -> impl Iterator<Item = &'a Snapshot> {
    step.records().filter_map(|record| match record {
        Record::Snapshot(_, snapshot) => Some(snapshot),
        _ => None,
    })
}

/// `linear_history`: each snapshot replaces the one that its writer had read.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LinearHistory;

impl Invariant<Node> for LinearHistory {
    fn observe(&mut self, step: &Step<'_, Node>) -> Result<(), String> {
        let lost = committed(step).find(|snapshot| snapshot.parent + 1 != snapshot.number);
        lost.map_or(Ok(()), |Snapshot { number, parent, .. }| {
            let (node, before) = (step.node, number - 1);
            Err(format!(
                "{node} replaced snapshot {before} with snapshot {number}, which was \
                 based on snapshot {parent}"
            ))
        })
    }
}

/// `snapshot_files_exist`: every file in the current snapshot exists in the store.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoMissingFiles {
    current: Rc<Files>,
    removed: BTreeSet<FileId>,
}

impl Invariant<Node> for NoMissingFiles {
    fn observe(&mut self, step: &Step<'_, Node>) -> Result<(), String> {
        let removed = step.records().filter_map(|record| match record {
            Record::Removed(file) => Some(*file),
            _ => None,
        });
        let (known, mut changed) = (self.removed.len(), false);
        self.removed.extend(removed);
        for snapshot in committed(step) {
            (self.current, changed) = (snapshot.files.clone(), true);
        }
        if !changed && self.removed.len() == known {
            return Ok(());
        }
        let missing = self.current.iter().find(|(_, file)| self.removed.contains(file));
        missing.map_or(Ok(()), |(key, file)| {
            Err(format!(
                "file {file:?} of partition {key:?} was removed, although the current \
                 snapshot referred to it"
            ))
        })
    }
}

/// `unique_file_names`: a query engine never uses the same attempt or file number for two requests, even
/// after a restart.
///
/// If a number were reused, a delayed reply could be matched to the wrong attempt, or a file could be overwritten.
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct UniqueFileAndAttemptIds(SortedMap<NodeId, SortedMap<u64, RequestId>>);

impl Invariant<Node> for UniqueFileAndAttemptIds {
    fn observe(&mut self, step: &Step<'_, Node>) -> Result<(), String> {
        for message in step.messages() {
            let (attempt, files) = match message {
                Message::Load(attempt) => (attempt, &[][..]),
                Message::Write(attempt, files) => (attempt, &files[..]),
                _ => continue,
            };
            for number in files.iter().map(|(file, _)| file.number).chain([attempt.number]) {
                let (node, id) = (step.node, attempt.id);
                let first = *self.0.entry(node).or_default().entry(number).or_insert(id);
                if first != id {
                    return Err(format!(
                        "{node} used the number {number} for both {first} and {id}"
                    ));
                }
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::{Destination, Effect};

    use super::super::AttemptId;
    use super::super::testing::{attempt, node};
    use super::*;
    use sim_protocol_parts::kv::Key;
    use sim_protocol_parts::testing::{request, step};
    use sim_protocol_parts::transactions::List;

    const FILE: FileId = FileId { by: NodeId(2), number: 5 };

    fn commits(number: u64, parent: u64) -> [Effect<Node>; 1] {
        let files = Rc::new([(Key(0), FILE)].into());
        let record = Record::Snapshot(attempt(1), Snapshot { number, parent, files });
        [Effect::Write { record }]
    }

    #[test]
    fn a_snapshot_replaces_its_parent() {
        let catalogue = node(0, None);
        let mut check = LinearHistory;
        assert_eq!(check.observe(&step(0, &catalogue, &commits(3, 2))), Ok(()));
        let error = check.observe(&step(0, &catalogue, &commits(3, 1))).expect_err("a lost update");
        assert_eq!(error, "n0 replaced snapshot 2 with snapshot 3, which was based on snapshot 1");
    }

    #[test]
    fn no_file_of_the_current_snapshot_is_removed() {
        let (catalogue, store) = (node(0, None), node(1, None));
        let removes = [Effect::Write { record: Record::Removed(FILE) }];
        let mut check = NoMissingFiles::default();
        assert_eq!(check.clone().observe(&step(1, &store, &removes)), Ok(()));
        assert_eq!(check.observe(&step(0, &catalogue, &commits(1, 0))), Ok(()));
        let error = check.observe(&step(1, &store, &removes)).expect_err("the file is in use");
        assert_eq!(
            error,
            "file n2.5 of partition x was removed, although the current snapshot referred to it"
        );
    }

    #[test]
    fn a_number_serves_one_request() {
        let (mut check, engine) = (UniqueFileAndAttemptIds::default(), node(2, None));
        let mut sends = |message| {
            check.observe(&step(2, &engine, &[Effect::Send { to: Destination::Others, message }]))
        };
        let writes = |attempt| Message::Write(attempt, vec![(FILE, List([].into()))]);
        let next = |number| AttemptId { id: request(2), ..attempt(number) };
        assert_eq!(sends(Message::Load(attempt(1))), Ok(()));
        assert_eq!(sends(writes(attempt(1))), Ok(()));
        assert_eq!(sends(Message::Load(next(6))), Ok(()));
        let error = |number| Err(format!("n2 used the number {number} for both c1#1 and c1#2"));
        assert_eq!(sends(Message::Load(next(1))), error(1));
        assert_eq!(sends(writes(next(6))), error(5));
    }
}
