//! Finds what the requests of a run have not shown by its scheduled end.

use std::collections::BTreeSet;

use sim_core::history::Outcome;
use sim_core::internal::engine::{Continuation, OperationView, ProbeRequest, Simulator};
use sim_core::internal::plan::RequestPacing;
use sim_core::subject::{DataAccess, DataEffect};
use sim_core::{Duration, NodeId, Time};

use super::prober::BACKLOGS;
use super::rule::EndingRule;
use super::stored::{Contents, StoredData, Unread, crash_times};
use crate::measures::service::RequestClass;

/// Only the last of this many parts of a run counts as evidence that the system *still* works. The value only affects how
/// often the ending sends requests of its own.
const PARTS: u64 = 10;

/// How many of the last failed requests are repeated if the protocol does not say which objects they concern.
const REPEATS_WITHOUT_KEYS: usize = 8;

/// How many of the keys that were last written before a crash are written again.
const REWRITES: usize = 16;

/// How many of the last unanswered requests are repeated through the nodes that ignored them.
const REPEATS_BY_NODE: usize = 16;

/// On a network that loses messages, fewer consecutive failures than this can be bad luck.
const FAILURES_BEYOND_CHANCE: usize = 10;

/// This many requests show whether a workload keeps to the number of keys that the scenario gives it.
const MIN_SCANNED: usize = 32;

/// What the ending has to try.
pub(crate) struct Survey {
    /// The time from which a response shows that a node is still alive.
    pub(crate) recent: Time,
    /// The kinds of requests that must succeed.
    pub(crate) kinds: Vec<usize>,
    /// Those of them whose last request failed, or was not recent.
    pub(crate) unproven_kinds: Vec<usize>,
    /// The operations that failed, or that wrote before the last crash, and that no later one has made up for.
    pub(crate) repeats: Vec<usize>,
    /// The operations that a node has left unanswered, although it has had no later one for the same object.
    pub(crate) ignored: Vec<(usize, NodeId)>,
    pub(crate) unread: Vec<Unread>,
    /// Whether the start of the history was skipped, so that a register may allow more values than `unread` lists.
    pub(crate) is_partial: bool,
    /// Whether a write was acknowledged whose loss would be noticed.
    pub(crate) has_writes: bool,
    has_unknown_effects: bool,
    pub(crate) was_silent: bool,
    /// Whether a client that retries may have timed out because a reply was lost.
    pub(crate) has_lost_reply: bool,
}

impl Survey {
    /// With `reads_all`, objects are read back even if the run has read them already.
    pub(crate) fn of(run: &dyn Continuation, rule: &EndingRule, reads_all: bool) -> Self {
        let (end, clients) = (run.now().as_nanos(), &run.plan().clients);
        let recent = Time::from_nanos(end - end / PARTS).max(run.last_fault());
        let mut survey = Self {
            recent,
            kinds: rule.kinds.clone(),
            unproven_kinds: unproven_kinds(run, rule, recent),
            repeats: failed_final_reads(run, rule),
            ignored: Vec::new(),
            unread: Vec::new(),
            is_partial: false,
            has_writes: false,
            has_unknown_effects: false,
            was_silent: !rule.may_be_stuck && was_silent(run, rule),
            has_lost_reply: (run.activity().has_lost_reply || has_timeout_under_loss(run))
                && clients.retry < clients.timeout
                && !rule.runs_programs
                && !rule.kinds.is_empty(),
        };
        if rule.reads_back || !rule.kinds.is_empty() {
            let stored = survey.scan_objects(run, rule);
            survey.has_writes = stored.has_writes(rule.checks_history);
            survey.has_unknown_effects = stored.has_unknown_effects;
            if rule.reads_back {
                survey.unread = stored.into_unread(run, rule, reads_all);
            }
        }
        survey
    }

    /// Stops requiring these kinds of requests to succeed.
    pub(crate) fn exempt(&mut self, kinds: &[usize], run: &dyn Continuation) {
        let is_kept =
            |index: usize| run.operation(index).kind.is_none_or(|it| !kinds.contains(&it));
        self.kinds.retain(|kind| !kinds.contains(kind));
        self.unproven_kinds.retain(|kind| !kinds.contains(kind));
        self.repeats.retain(|index| is_kept(*index));
        self.ignored.retain(|(index, _)| is_kept(*index));
    }

    /// Makes the objects that were written from the operation `first` on the unread ones.
    pub(crate) fn add_writes_from(
        &mut self,
        first: usize,
        run: &dyn Continuation,
        rule: &EndingRule,
    ) {
        let mut unread = StoredData::since(first, run).into_unread(run, rule, true);
        unread.retain(|it| !self.has_unknown_effects && !matches!(it.contents, Contents::Unknown));
        // A sum means nothing without the earlier increments.
        self.is_partial = !unread.iter().any(|it| matches!(it.contents, Contents::Sum { .. }));
        if !self.is_partial {
            let mut stored = StoredData::of(run);
            unread.iter_mut().for_each(|it| it.contents = stored.take_contents(&it.object, rule));
        }
        self.unread = unread;
    }

    /// Goes through the history backwards, so that the first request it meets for each object is the last one sent.
    fn scan_objects(&mut self, run: &dyn Continuation, rule: &EndingRule) -> StoredData {
        let (mut stored, mut requested) = (StoredData::default(), BTreeSet::new());
        let (mut without_keys, mut handled) = (0, BTreeSet::new());
        let last_crash = crash_times(run).pop_last().unwrap_or(Time::ZERO);
        for index in (0..run.operation_count()).rev() {
            let operation = run.operation(index);
            if operation.kind.is_some() && self.is_partial {
                continue;
            }
            let accesses = run.data_accesses(index);
            if is_required(&operation, rule) && !is_in_progress(&operation, self.recent) {
                let mut is_last = false;
                for access in &accesses {
                    is_last |= requested.insert((operation.kind, access.object.clone()));
                }
                let object = accesses.first().map(|access| access.object.clone());
                if let Some(node) = operation.node
                    && handled.insert((node, operation.kind, object))
                    && matches!(RequestClass::of(&operation), None | Some(RequestClass::Unanswered))
                    && self.ignored.len() < REPEATS_BY_NODE
                {
                    self.ignored.push((index, node));
                }
                if !operation.is_success() {
                    without_keys += usize::from(accesses.is_empty());
                    if is_last || accesses.is_empty() && without_keys <= REPEATS_WITHOUT_KEYS {
                        self.repeats.push(index);
                    }
                } else if is_last
                    && operation.invoked.time < last_crash
                    && !accesses.iter().all(DataAccess::is_read)
                    && self.repeats.len() < REWRITES
                {
                    self.repeats.push(index);
                }
            }
            stored.add_earlier(index, &operation, accesses, is_required(&operation, rule));
            // Earlier requests of the workload can only concern the same keys, and their writes have been replaced.
            let scanned = run.operation_count() - index;
            self.is_partial |= !(rule.lists_durable || rule.runs_programs)
                && scanned >= MIN_SCANNED
                && scanned.is_power_of_two()
                && stored.written_registers() == Some(run.plan().clients.keys as usize);
        }
        stored
    }
}

/// A reply can also be lost between nodes, where the engine cannot tell it from other messages.
fn has_timeout_under_loss(run: &dyn Continuation) -> bool {
    run.counters().lost > 0
        && newest_first(run)
            .any(|(_, it)| it.ended.is_some() && matches!(it.outcome, Outcome::Unknown))
}

pub(crate) fn is_required(operation: &OperationView<'_>, rule: &EndingRule) -> bool {
    operation.kind.is_some_and(|kind| rule.kinds.contains(&kind))
}

fn is_in_progress(operation: &OperationView<'_>, recent: Time) -> bool {
    operation.ended.is_none() && operation.invoked.time >= recent
}

pub(super) fn newest_first(
    run: &dyn Continuation,
) -> impl Iterator<Item = (usize, OperationView<'_>)> {
    (0..run.operation_count()).rev().map(|index| (index, run.operation(index)))
}

fn unproven_kinds(run: &dyn Continuation, rule: &EndingRule, recent: Time) -> Vec<usize> {
    let is_proven = |kind: usize| {
        let operations = newest_first(run).map(|(_, operation)| operation);
        let mut operations = operations.take_while(|it| it.invoked.time >= recent);
        let last = operations.find(|it| it.kind == Some(kind) && it.ended.is_some());
        last.is_some_and(|last| last.is_success())
    };
    rule.kinds.iter().copied().filter(|kind| !is_proven(*kind)).collect()
}

/// Returns the scripted reads that follow all faults and generated requests, expect no particular outcome, and failed.
fn failed_final_reads(run: &dyn Continuation, rule: &EndingRule) -> Vec<usize> {
    let is_read = |accesses: Vec<DataAccess>| {
        // A drain changes its queue. Any other write would not be unique if it were repeated.
        let can_repeat = |it: &DataAccess| it.is_read() || it.effect == DataEffect::Changes;
        accesses.iter().any(DataAccess::is_read) && accesses.iter().all(can_repeat)
    };
    let last = newest_first(run).take_while(|(_, operation)| {
        rule.checks_history
            && operation.kind.is_none()
            && operation.invoked.time >= run.last_fault()
    });
    let failed = last.filter(|(_, operation)| !operation.is_success()).map(|(index, _)| index);
    failed.filter(|index| run.preview(&ProbeRequest::Repeat(*index)).is_some_and(is_read)).collect()
}

/// Whether a request that the workload sent after `time` has succeeded.
pub(crate) fn served_after(time: Time, run: &dyn Continuation) -> bool {
    let mut later = newest_first(run).take_while(|(_, it)| it.invoked.time > time);
    later.any(|(_, it)| it.kind.is_some() && it.is_success())
}

/// Estimates how long the system may need for the requests that an open-loop workload has given up on. They can wait in
/// queues of its own, which the engine does not see. The estimate has it serve them one by one, at its median latency.
pub(crate) fn abandoned_work(run: &dyn Continuation, rule: &EndingRule) -> Duration {
    if !matches!(run.plan().clients.pace, RequestPacing::Open { .. }) || rule.runs_programs {
        return Duration::ZERO;
    }
    let required = newest_first(run).filter(|(_, it)| is_required(it, rule));
    let abandoned = required.filter(|(_, it)| !it.is_success()).count() as u64;
    let each = median_latency(run, rule).unwrap_or(rule.timeout).as_nanos();
    Duration::from_nanos(
        each.saturating_mul(abandoned).min(rule.end.as_nanos().saturating_mul(BACKLOGS)),
    )
}

/// Returns the median latency of the workload's successful requests.
pub(crate) fn median_latency(run: &dyn Simulator, rule: &EndingRule) -> Option<Duration> {
    let mut latencies = Vec::new();
    run.operations(&mut |operation| {
        if is_required(operation, rule) && operation.is_success() {
            latencies.extend(operation.ended.map(|it| it.time.since(operation.invoked.time)));
        }
    });
    latencies.sort_unstable();
    latencies.get(latencies.len() / 2).copied()
}

/// Whether the workload, after the last fault, ended with nothing but failures for longer than a recovery may take.
pub(crate) fn was_silent(run: &dyn Continuation, rule: &EndingRule) -> bool {
    let (mut failures, mut first, mut last) = (0, Time::MAX, Time::ZERO);
    for (_, operation) in newest_first(run).filter(|(_, it)| is_required(it, rule)) {
        if operation.is_success() || operation.invoked.time < run.last_fault() {
            break;
        }
        if let Some(ended) = operation.ended {
            (failures, first, last) = (failures + 1, operation.invoked.time, last.max(ended.time));
        }
    }
    // Without a fault, there is nothing to recover from.
    if run.last_fault() == Time::ZERO && failures >= FAILURES_BEYOND_CHANCE {
        return true;
    }
    let needed = if run.counters().lost > 0 { FAILURES_BEYOND_CHANCE } else { 1 };
    failures >= needed && last >= first.saturating_add(rule.limit).saturating_add(rule.extra_time)
}
