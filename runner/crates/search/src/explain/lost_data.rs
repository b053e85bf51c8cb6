//! Relates a violation to the data that the disks of programs and servers have lost.

use std::ops::Range;
use std::sync::{Arc, Mutex, PoisonError};

use serde::Serialize;
use sim_core::Time;
use sim_core::report::PropertyResult;
use sim_probe::{DiskLoss, FileLoss, Listener, LostWrite, Observation};
use sim_run::report::RunReport;
use sim_run::seed::options::RunOptions;
use sim_run::trace::run_trace::{Effect, Event, EventKind, Operation, RunTrace};

use super::ExplainOptions;

/// The number of characters that are quoted from a write.
const QUOTED: usize = 120;

/// What the disks lost before a violation. Times are in nanoseconds.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct LostData {
    /// The losses in chronological order. There is at least one.
    pub losses: Vec<Loss>,
    /// The requests that show the violation.
    pub requests: Vec<OffendingRequest>,
    /// The node on which the violation was detected, if there is one.
    pub failed_node: Option<String>,
    /// How the run ends if all unsynced writes survive.
    pub without_losses: RerunResult,
    /// Whether the nodes are Linux programs, whose steps show neither states nor source lines.
    #[serde(skip)]
    pub is_native: bool,
}

/// How a changed run ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum RerunResult {
    /// The property holds.
    Holds,
    /// It violates the same property.
    Fails,
    /// It ends before the property can be checked.
    Other,
}

impl RerunResult {
    pub(super) fn of(rerun: &RunReport, property: &str) -> Self {
        match rerun.results.iter().find(|(name, _)| *name == property) {
            Some((_, PropertyResult::Violated(_))) => Self::Fails,
            Some((_, PropertyResult::Held)) => Self::Holds,
            // `no_panic` applies even if the scenario does not list it.
            None if rerun.has_passed() => Self::Holds,
            _ => Self::Other,
        }
    }
}

/// A request that shows the violation.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct OffendingRequest {
    /// The identifier, such as `c1#7`.
    pub id: String,
    /// The operation and its arguments.
    pub operation: String,
    /// When the client sent it.
    pub invoked_ns: u64,
    /// When a node sent the reply.
    pub answered_ns: Option<u64>,
    /// When the client got a reply, and that reply.
    pub reply: Option<(u64, String)>,
}

/// What one disk lost in a power cut or a failed sync.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Loss {
    /// The node.
    pub node: String,
    /// The time of the loss.
    pub at_ns: u64,
    /// The model of the disk: `ext4` or `posix`.
    pub model: &'static str,
    /// Whether the cause is a power cut rather than a failed sync.
    pub is_power_cut: bool,
    /// The changes to names, lengths and attributes.
    pub metadata: Vec<LostChange>,
    /// The files that lost data.
    pub files: Vec<LostFile>,
}

/// A lost change to metadata.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct LostChange {
    /// When the change was made.
    pub at_ns: u64,
    /// The change, such as `rename /data/a to /data/b`.
    pub change: String,
    /// Whether an offending request was in progress then, and was answered before the loss.
    pub precedes_reply: bool,
}

/// The data that one file lost.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct LostFile {
    /// The file's last path.
    pub path: String,
    /// The lost offsets, in order and without overlaps.
    pub ranges: Vec<Range<usize>>,
    /// The times of the first and the last lost write.
    pub written_ns: [u64; 2],
    /// When the file's last successful sync began.
    pub last_sync_ns: Option<u64>,
    /// When a later sync began, which did not succeed.
    pub unfinished_sync_ns: Option<u64>,
    /// The lost writes that were made during an offending request, which was answered before the loss.
    pub before_reply: Vec<QuotedWrite>,
}

/// A lost write.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct QuotedWrite {
    /// When it was made.
    pub at_ns: u64,
    /// The offsets that it covers.
    pub range: Range<usize>,
    /// The beginning of the data, with `·` for bytes that are not text.
    pub text: String,
    /// How many words of the offending requests appear in `text`.
    #[serde(skip)]
    pub shared_words: usize,
}

impl LostData {
    /// Runs the seed twice more if its trace shows a loss. Returns `None` unless a program's disk has lost something
    /// before the violation.
    pub(super) fn of(options: &ExplainOptions<'_>, run: &RunTrace) -> Option<Self> {
        let ExplainOptions { scenario, seed, property, .. } = *options;
        let may_lose = |event: &Event| {
            matches!(event.what, EventKind::Disk { .. })
                || event.effects.iter().any(|effect| matches!(effect, Effect::Loses { .. }))
        };
        if !run.events.iter().any(may_lose) {
            return None;
        }
        let recorder = Arc::new(LossRecorder::default());
        scenario.run(seed, RunOptions::listening(recorder.clone()));

        let offending = run.operations.iter().filter(|it| it.is_blamed);
        let requests: Vec<_> = offending.map(|it| OffendingRequest::of(run, it)).collect();
        let ends = requests.iter().map(|it| it.reply.as_ref().map_or(u64::MAX, |(at, _)| *at));
        let end = ends.max().unwrap_or(u64::MAX);
        let recorded =
            std::mem::take(&mut *recorder.0.lock().unwrap_or_else(PoisonError::into_inner));
        let losses = recorded.into_iter().filter_map(|it| Loss::of(it, &requests));
        let losses: Vec<Loss> = losses.filter(|loss| loss.at_ns <= end).collect();
        if losses.is_empty() {
            return None;
        }
        let rerun =
            scenario.run(seed, RunOptions { keeps_writes: true, ..RunOptions::default() }).report;
        let without_losses = RerunResult::of(&rerun, property);
        let failed_node = run.violation.and_then(|id| run.event(id).place).map(|it| run.name(it));
        Some(Self {
            losses,
            requests,
            failed_node,
            without_losses,
            is_native: scenario.runs_natively(),
        })
    }
}

impl OffendingRequest {
    fn of(run: &RunTrace, operation: &Operation) -> Self {
        let time = |event| run.event(event).time.as_nanos();
        let end = operation.completed.filter(|_| operation.is_ok);
        // The message says more than the result, which is `ok` for a read of a missing key.
        let (sent, text) = match end.map(|end| &run.event(end).what) {
            Some(&EventKind::Received(id)) => {
                (Some(run.message(id).sent), Some(run.message(id).text.to_string()))
            }
            _ => (end, operation.reply.clone()),
        };
        Self {
            id: operation.id.to_string(),
            operation: operation.request.clone(),
            invoked_ns: time(operation.invoked),
            answered_ns: sent.map(time),
            reply: end.map(time).zip(text),
        }
    }

    /// Returns whether a change was made while this request was in progress, and the reply was sent before its loss.
    pub fn acknowledges(&self, changed_ns: u64, lost_ns: u64) -> bool {
        self.invoked_ns <= changed_ns
            && self.answered_ns.is_some_and(|at| (changed_ns..=lost_ns).contains(&at))
    }
}

impl Loss {
    fn of(
        RecordedLoss { node, time, loss }: RecordedLoss,
        requests: &[OffendingRequest],
    ) -> Option<Self> {
        let at_ns = time?.as_nanos();
        let precedes_reply =
            |time: Time| requests.iter().any(|it| it.acknowledges(time.as_nanos(), at_ns));
        let metadata = loss.metadata.into_iter().map(|(time, change)| LostChange {
            at_ns: time.as_nanos(),
            change,
            precedes_reply: precedes_reply(time),
        });
        Some(Self {
            node,
            at_ns,
            model: loss.model,
            is_power_cut: loss.is_power_cut,
            metadata: metadata.collect(),
            files: loss
                .files
                .into_iter()
                .map(|it| LostFile::of(it, requests, precedes_reply))
                .collect(),
        })
    }

    /// Returns the times of the lost changes that precede the reply to an offending request.
    pub fn acknowledged(&self) -> impl Iterator<Item = u64> {
        let writes = self.files.iter().flat_map(|it| &it.before_reply).map(|it| it.at_ns);
        writes.chain(self.metadata.iter().filter(|it| it.precedes_reply).map(|it| it.at_ns))
    }
}

impl LostFile {
    fn of(
        file: FileLoss,
        requests: &[OffendingRequest],
        precedes_reply: impl Fn(Time) -> bool,
    ) -> Self {
        let mut ranges: Vec<_> = file.writes.iter().map(LostWrite::range).collect();
        ranges.sort_by_key(|range| range.start);
        ranges.dedup_by(|range, previous| {
            let is_adjacent = range.start <= previous.end;
            if is_adjacent {
                previous.end = previous.end.max(range.end);
            }
            is_adjacent
        });
        let quoted = file.writes.iter().filter(|it| precedes_reply(it.time)).map(|it| {
            let text = printable(&it.bytes);
            // Shorter words, such as the key 0, also occur by chance.
            let words =
                requests.iter().flat_map(|it| it.operation.split(' ')).filter(|it| it.len() > 2);
            let shared_words = words.filter(|word| text.contains(word)).count();
            QuotedWrite { at_ns: it.time.as_nanos(), range: it.range(), text, shared_words }
        });
        Self {
            ranges,
            written_ns: [0, file.writes.len() - 1].map(|index| file.writes[index].time.as_nanos()),
            last_sync_ns: file.last_sync.map(Time::as_nanos),
            unfinished_sync_ns: file.unfinished_sync.map(Time::as_nanos),
            before_reply: quoted.collect(),
            path: file.path,
        }
    }
}

/// Returns the beginning of the text in `bytes`, with `·` for each sequence of other bytes.
fn printable(bytes: &[u8]) -> String {
    let is_text = |byte: &u8| matches!(byte, b' '..=b'~');
    let parts = bytes.chunk_by(|a, b| !is_text(a) && !is_text(b));
    let mut text = parts.map(|part| if is_text(&part[0]) { char::from(part[0]) } else { '·' });
    let quoted: String = text.by_ref().take(QUOTED).collect();
    quoted + text.next().map_or("", |_| "…")
}

struct RecordedLoss {
    node: String,
    /// The disk does not know the time, which arrives with the next step.
    time: Option<Time>,
    loss: DiskLoss,
}

#[derive(Default)]
struct LossRecorder(Mutex<Vec<RecordedLoss>>);

impl Listener for LossRecorder {
    fn observe(&self, node: &str, observation: Observation<'_>) {
        let mut losses = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        match observation {
            Observation::Loss(loss) => {
                losses.push(RecordedLoss { node: node.into(), time: None, loss })
            }
            Observation::Step(now) => {
                let undated = losses.iter_mut().rev().take_while(|it| it.time.is_none());
                undated.for_each(|loss| loss.time = Some(now));
            }
            _ => {}
        }
    }
}
