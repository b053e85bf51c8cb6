//! Reads back the acknowledged writes that the run has not read itself.

use std::collections::BTreeMap;

use sim_core::Duration;
use sim_core::history::Value;
use sim_core::internal::engine::{Continuation, ProbeRequest};
use sim_core::internal::events::EndingPhase;
use sim_core::internal::rng::RngKey;
use sim_core::subject::{DataAccess, DataEffect};

use super::Ending;
use super::prober::{Probe, Route, Stopped};
use super::problem::Problem;
use super::stored::{Contents, StoredData, Unread};
use super::survey::Survey;

/// How many requests of each kind are drawn for each key, in search of reads. If a kind reads one key, this misses a given
/// one with a probability of e⁻²⁰.
const DRAWS_PER_KEY: u64 = 20;
const MAX_DRAWS: u64 = 100_000;

impl Ending<'_> {
    pub(super) fn read_back(&mut self) -> Result<Option<Problem>, Stopped> {
        if !self.trusts_data {
            return Ok(None);
        }
        let probes = self.find_reads();
        if probes.is_empty() {
            return Ok(None);
        }
        let run = &*self.prober.run;
        let has_final_reads = self.rule.reads_each_node
            && (self.survey.unread.iter())
                .any(|it| run.preview(&ProbeRequest::FinalRead(it.object.clone())).is_some());
        // Any other read only counts as final if the nodes have had time to converge.
        for pause in [Duration::ZERO, self.prober.limit] {
            self.prober.pause(pause)?;
            let problem = self.read_each(&probes)?;
            if problem.is_some() {
                return Ok(problem);
            }
            if self.results.needs_reads() || self.has_unassessed_reads() {
                self.check_again()?;
            }
            if has_final_reads || !self.results.needs_reads() {
                break;
            }
        }
        self.survey.unread.clear();
        self.outcome.has_read_back = true;
        Ok(None)
    }

    /// Reads back what the ending itself has written.
    pub(super) fn read_back_probes(&mut self) -> Result<Option<Problem>, Stopped> {
        let probes = self.find_reads();
        let problem = if self.trusts_data { self.read_each(&probes)? } else { None };
        if problem.is_none() {
            self.survey.unread.clear();
        }
        Ok(problem)
    }

    /// Whether a checker has to see the reads before later writes can hide what they show.
    fn has_unassessed_reads(&self) -> bool {
        self.survey.unread.iter().any(|unread| matches!(unread.contents, Contents::Unknown))
    }

    fn read_each(&mut self, probes: &[Probe]) -> Result<Option<Problem>, Stopped> {
        let Survey { unread, is_partial, .. } = &mut self.survey;
        // For each object, a write that is missing, and the last read that lacks it.
        let mut missing: Vec<Option<(usize, usize)>> = vec![None; probes.len()];
        let mut is_plain = true;
        let mut accept = |run: &dyn Continuation, probe: usize, read: usize| {
            let found = value_read(run.data_accesses(read), &unread[probe].object);
            is_plain &=
                found.as_ref().is_some_and(|found| unread[probe].contents.is_plainly(found));
            let missing_in = |it: &mut Unread| it.contents.missing_after(found.as_ref()?);
            if missing_in(&mut unread[probe]).is_some() && std::mem::take(is_partial) {
                let mut stored = StoredData::of(run);
                for it in unread.iter_mut().filter(|it| !matches!(it.contents, Contents::Unknown)) {
                    it.contents = stored.take_contents(&it.object, self.rule);
                }
            }
            let write = missing_in(&mut unread[probe]);
            missing[probe] = write.map(|write| (write, read));
            write.is_none()
        };
        let miss = self.prober.send(EndingPhase::ReadBack, probes, &mut accept)?.pop();
        self.prober.has_unchecked_replies |= !is_plain;
        Ok(miss.map(|miss| match missing[miss.probe] {
            Some((write, read)) => {
                let is_sum =
                    matches!(self.survey.unread[miss.probe].contents, Contents::Sum { .. });
                Problem::Loss(self.lost_write(write, read, is_sum))
            }
            None => self.failed_request(&miss, Route::AnyNode).into(),
        }))
    }

    /// Returns a read of each unread object, and forgets the objects that no request reads.
    fn find_reads(&mut self) -> Vec<Probe> {
        let count = self.survey.unread.len();
        let reads = requests_for(&mut self.survey.unread, self.prober.run, &self.survey.kinds);
        self.outcome.has_unreadable_writes |= reads.len() < count;
        reads.into_iter().map(Probe::fixed).collect()
    }
}

/// Returns a read of each of the `objects`, and removes those that no request reads.
pub(super) fn requests_for(
    objects: &mut Vec<Unread>,
    run: &dyn Continuation,
    kinds: &[usize],
) -> Vec<ProbeRequest> {
    let (mut reads, mut sampled) = (Vec::new(), None);
    objects.retain(|Unread { object, reader, .. }| {
        let declared = Some(ProbeRequest::Read(object.clone()));
        let repeated =
            || reader.map(ProbeRequest::Repeat).filter(|it| objects_read(run, it).contains(object));
        let drawn = || sampled.get_or_insert_with(|| sample_reads(run, kinds)).get(object).cloned();
        let read = declared.filter(|it| run.preview(it).is_some()).or_else(repeated).or_else(drawn);
        read.map(|read| reads.push(read)).is_some()
    });
    reads
}

pub(super) fn value_read(accesses: Vec<DataAccess>, object: &Value) -> Option<Value> {
    accesses.into_iter().find_map(|access| match access.effect {
        DataEffect::Reads(found) if access.object == *object => found,
        _ => None,
    })
}

/// Returns the objects that a request reads, or none if it also writes.
fn objects_read(run: &dyn Continuation, request: &ProbeRequest) -> Vec<Value> {
    let accesses = run.preview(request).filter(|all| all.iter().all(DataAccess::is_read));
    accesses.into_iter().flatten().map(|access| access.object).collect()
}

fn sample_reads(run: &dyn Continuation, kinds: &[usize]) -> BTreeMap<Value, ProbeRequest> {
    let draws = (u64::from(run.plan().clients.keys) * DRAWS_PER_KEY).min(MAX_DRAWS);
    let mut reads = BTreeMap::new();
    for &kind in kinds {
        for request in (0..draws).map(|draw| ProbeRequest::Drawn(kind, RngKey::new(0).about(draw)))
        {
            for object in objects_read(run, &request) {
                reads.entry(object).or_insert_with(|| request.clone());
            }
        }
    }
    reads
}
