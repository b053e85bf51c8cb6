//! Describes what a power cut or a failed sync has lost, for the trace and for a probe.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::Time;
use sim_core::internal::files::model::{Completion, Losses};
use sim_probe::{DiskLoss, FileLoss, LostWrite, Observation, Probe};

use super::cache::PageCache;
use super::crash::Fate;
use super::journal::Pending;
use super::{Change, Entry, Parent, Sequence};
use crate::InodeId;

/// The last path of each inode.
pub(super) struct Paths(BTreeMap<InodeId, String>);

impl Paths {
    /// Returns the path of an inode, after `root`.
    fn of(&self, ino: InodeId, root: &str) -> String {
        self.0.get(&ino).map_or_else(|| "an unlinked file".into(), |path| format!("{root}{path}"))
    }

    /// Whether a change only concerns a file that has been removed again, and whose name is not on the disk.
    fn is_temporary(&self, change: &Change, surviving: &BTreeSet<InodeId>) -> bool {
        // A rename can replace another file.
        change.entries().count() < 2
            && !self.0.contains_key(&change.ino())
            && !surviving.contains(&change.ino())
    }

    /// Describes a change to metadata. Returns `None` for a write.
    fn describe(&self, change: &Change, root: &str) -> Option<String> {
        let name = |(parent, name): &Entry| match parent {
            Parent::Fixed(directory) => format!("{root}{directory}{name}"),
            Parent::Stored(directory) => format!("{}/{name}", self.of(*directory, root)),
        };
        Some(match change {
            Change::Write { .. } => return None,
            Change::Length { ino, length } => {
                format!("truncate {} to {length} bytes", self.of(*ino, root))
            }
            Change::Attributes { ino, .. } => format!("attributes of {}", self.of(*ino, root)),
            Change::Name { from, to, .. } => {
                let verb = match (from, to) {
                    (None, _) => "create",
                    (_, None) => "remove",
                    _ => "rename",
                };
                format!("{verb} {}", change.entries().map(name).collect::<Vec<_>>().join(" to "))
            }
        })
    }
}

/// When a disk's requests were made. This is only recorded for a probe.
#[derive(Clone)]
pub(super) struct RequestHistory {
    pub(super) probe: Probe,
    /// The time of each request, starting with the first.
    times: Vec<Time>,
    last_syncs: BTreeMap<InodeId, Time>,
    unfinished_syncs: BTreeMap<InodeId, Time>,
}

impl RequestHistory {
    pub(super) const fn new(probe: Probe) -> Self {
        Self {
            probe,
            times: Vec::new(),
            last_syncs: BTreeMap::new(),
            unfinished_syncs: BTreeMap::new(),
        }
    }

    pub(super) fn add_request(&mut self) {
        self.times.push(self.probe.now());
    }

    pub(super) fn add_sync(&mut self, ino: InodeId, sync: Sequence, completion: &Completion<'_>) {
        let began = self.time_of(sync);
        if matches!(completion, Completion::Succeeds) {
            self.last_syncs.insert(ino, began);
            self.unfinished_syncs.remove(&ino);
        } else {
            self.unfinished_syncs.insert(ino, began);
        }
    }

    /// Forgets the syncs of the inodes that a power cut has removed, because their numbers can be used again.
    pub(super) fn reboot(&mut self, exists: impl Fn(&InodeId) -> bool) {
        self.last_syncs.retain(|ino, _| exists(ino));
        self.unfinished_syncs.clear();
    }

    fn time_of(&self, request: Sequence) -> Time {
        self.times[request as usize - 1]
    }

    fn lost_files(&self, lost: &[(&Pending, Fate)], paths: &Paths) -> Vec<FileLoss> {
        let mut files: BTreeMap<InodeId, Vec<LostWrite>> = BTreeMap::new();
        for (pending, fate) in lost {
            let Change::Write { ino, at, bytes } = &pending.change else { continue };
            let kept = if let Fate::Torn { kept } = fate { *kept } else { 0 };
            let (time, offset, bytes) = (self.time_of(pending.sequence), at + kept, &bytes[kept..]);
            let writes = files.entry(*ino).or_default();
            // The cache has split each write into sectors.
            match writes.last_mut().filter(|it| it.time == time && it.range().end == offset) {
                Some(previous) => previous.bytes.extend(bytes),
                None => writes.push(LostWrite { time, offset, bytes: bytes.into() }),
            }
        }
        let file = |(ino, writes)| FileLoss {
            path: paths.of(ino, "/"),
            writes,
            last_sync: self.last_syncs.get(&ino).copied(),
            unfinished_sync: self.unfinished_syncs.get(&ino).copied(),
        };
        files.into_iter().map(file).collect()
    }
}

impl PageCache {
    /// Returns the paths that a description needs, or nothing if the run is not traced.
    pub(super) fn paths(&self, losses: &mut dyn Losses) -> Paths {
        let trees = losses.trace().into_iter().flat_map(|_| [&self.durable, &self.visible]);
        Paths(trees.flat_map(|tree| tree.walk()).map(|(_, ino, path)| (ino, path)).collect())
    }

    /// Notes that changes were lost, and describes them if the run is traced.
    pub(super) fn report_losses<'a>(
        &mut self,
        changes: impl Iterator<Item = (&'a Pending, Fate)>,
        is_power_cut: bool,
        paths: &Paths,
        losses: &mut dyn Losses,
    ) {
        let lost: Vec<_> = changes.filter(|(_, fate)| *fate != Fate::Kept).collect();
        if !lost.is_empty() {
            self.lost_under = Some(self.model);
        }
        let Some(trace) = losses.trace() else { return };
        let model = self.model.name();
        let mut lines = trace_lines(&lost, paths);
        let Some(first) = lines.first_mut() else { return };
        *first = format!("({model}) {first}");
        trace.extend(lines);
        let Some(history) = &self.history else { return };
        let surviving = self.durable.entries.values().copied().collect();
        let lasting =
            lost.iter().filter(|(pending, _)| !paths.is_temporary(&pending.change, &surviving));
        let metadata = lasting.filter_map(|(pending, _)| {
            Some((history.time_of(pending.sequence), paths.describe(&pending.change, "/")?))
        });
        let loss = DiskLoss {
            model,
            is_power_cut,
            metadata: metadata.collect(),
            files: history.lost_files(&lost, paths),
        };
        if !loss.metadata.is_empty() || !loss.files.is_empty() {
            history.probe.report(Observation::Loss(loss));
        }
    }
}

/// Lists the lost metadata first and merges adjacent writes, because a trace shows only the first few losses.
fn trace_lines(lost: &[(&Pending, Fate)], paths: &Paths) -> Vec<String> {
    let writes = lost.iter().filter_map(|(pending, fate)| match &pending.change {
        Change::Write { ino, at, bytes } => {
            Some(((*ino, *fate != Fate::Lost), *at, at + bytes.len()))
        }
        _ => None,
    });
    let mut writes: Vec<_> = writes.collect();
    writes.sort_unstable();
    writes.dedup_by(|(file, start, end), (previous_file, _, previous_end)| {
        let is_adjacent = file == previous_file && start <= previous_end;
        if is_adjacent {
            *previous_end = usize::max(*previous_end, *end);
        }
        is_adjacent
    });
    let writes = writes.into_iter().map(|((ino, is_torn), start, end)| {
        let part = if is_torn { "part of " } else { "" };
        format!("{part}{} at {start}: {} bytes", paths.of(ino, ""), end - start)
    });
    lost.iter().filter_map(|(it, _)| paths.describe(&it.change, "")).chain(writes).collect()
}
