//! Random edits to a scenario that a swarm generated. None of them adds a fault or a request.
//!
//! A swarm draws the times of partitions and of requests independently, so a correct system must cope with any order of
//! them. It does coordinate other faults, for example to keep a majority running, so those are only removed or shortened.

use std::collections::BTreeSet;
use std::ops::Range;

use sim_core::Duration;
use sim_core::chance::KeyedRng;
use sim_yaml::Node;

use super::draft::{CandidateScenario, PAUSE, entry, kind, length};
use super::outages::{OutageLimits, is_outage, span, time};
use super::size::count_faults;
use super::times::{instants, moved};

const MILLI: u64 = 1_000_000;

/// Draws edits. Each method returns `None` if the edit that it drew does not apply.
pub(super) struct Mutator<'a> {
    pub(super) rng: KeyedRng,
    pub(super) limits: &'a OutageLimits,
}

impl Mutator<'_> {
    /// Makes the scenario smaller.
    pub(super) fn reduce(&mut self, draft: &CandidateScenario) -> Option<CandidateScenario> {
        match self.rng.below(10) {
            0..3 => self.drop_range(draft, "faults"),
            3 => self.drop_kind(draft),
            4 => self.drop_range(draft, "schedule"),
            5 | 6 => self.drop_range(draft, "script"),
            7 => self.skip_beginning(draft),
            _ => self.merge_faults(draft),
        }
    }

    /// Changes the scenario without changing its size.
    pub(super) fn rearrange(&mut self, draft: &CandidateScenario) -> Option<CandidateScenario> {
        match self.rng.below(7) {
            0 | 1 => self.move_fault(draft),
            2 | 3 => self.replace_faults(draft, 1),
            4 | 5 => self.move_request(draft),
            _ => self.redirect_request(draft),
        }
    }

    /// Removes and merges faults until at most `target` remain.
    pub(super) fn reduce_faults(
        &mut self,
        draft: &CandidateScenario,
        target: u64,
    ) -> Option<CandidateScenario> {
        const MAX_EDITS: usize = 30;
        let mut draft = draft.clone();
        for _ in 0..MAX_EDITS {
            let edited = match self.rng.below(8) {
                0 | 1 => self.drop_range(&draft, "faults"),
                2 | 3 => self.drop_kind(&draft),
                4 => self.drop_range(&draft, "schedule"),
                5 => self.skip_beginning(&draft),
                _ => self.merge_faults(&draft),
            };
            draft = edited.unwrap_or(draft);
            if count_faults(&draft) <= target {
                return Some(draft);
            }
        }
        None
    }

    /// Removes about half of the faults that `smaller` does without.
    pub(super) fn halfway(
        &mut self,
        draft: &CandidateScenario,
        smaller: &CandidateScenario,
    ) -> CandidateScenario {
        let start = |fault: &Node| length(fault.get("at"));
        let needed: BTreeSet<_> = smaller.list("faults").iter().map(start).collect();
        let mut faults = draft.list("faults").to_vec();
        faults.retain(|fault| needed.contains(&start(fault)) || self.rng.below(2) == 0);
        draft.with_list("faults", faults)
    }

    /// Moves or replaces about a quarter of the faults.
    pub(super) fn shake_faults(&mut self, draft: &CandidateScenario) -> CandidateScenario {
        (0..2 + count_faults(draft) / 4).fold(draft.clone(), |draft, _| {
            let edited = match self.rng.below(3) {
                0 => self.replace_faults(&draft, 1),
                _ => self.move_fault(&draft),
            };
            edited.unwrap_or(draft)
        })
    }

    fn index(&mut self, count: usize) -> Option<usize> {
        (count > 0).then(|| self.rng.below(count as u64))?.try_into().ok()
    }

    fn pick<'t, T>(&mut self, items: &'t [T]) -> Option<&'t T> {
        items.get(self.index(items.len())?)
    }

    /// Draws a number from 1 to `most`, such that each order of magnitude is about equally likely.
    fn magnitude(&mut self, most: usize) -> Option<usize> {
        let halvings = self.rng.below(u64::from(most.checked_ilog2()?) + 1);
        Some(1 + self.index(most >> halvings)?)
    }

    /// Draws `length` consecutive indices of a list with `count` entries.
    fn range(&mut self, count: usize, length: usize) -> Option<Range<usize>> {
        let start = self.index(count.checked_sub(length)? + 1)?;
        Some(start..start + length)
    }

    /// Draws a time near `current` or near another event of the scenario. It precedes any scripted request that
    /// expects a quiet period, such as a final read.
    fn instant(&mut self, draft: &CandidateScenario, current: u64) -> Option<u64> {
        const MAX_MILLIS: usize = 1_000;
        let anchor = if self.rng.below(2) == 0 { current } else { *self.pick(&instants(draft))? };
        let offset = self.magnitude(MAX_MILLIS)? as u64 * MILLI;
        let at = match self.rng.below(2) {
            0 => anchor.saturating_sub(offset),
            _ => anchor.saturating_add(offset),
        };
        let quiet = draft
            .list("script")
            .iter()
            .filter(|line| length(line.get(PAUSE)) > Some(Duration::ZERO));
        let end = quiet.filter_map(|line| length(line.get("at"))).min();
        (at < end.unwrap_or_else(|| draft.duration()).as_nanos()).then_some(at)
    }

    fn drop_range(&mut self, draft: &CandidateScenario, list: &str) -> Option<CandidateScenario> {
        let mut items = chronological(draft, list);
        let length = self.magnitude(items.len().div_ceil(2))?;
        items.drain(self.range(items.len(), length)?);
        Some(draft.with_list(list, items))
    }

    fn drop_kind(&mut self, draft: &CandidateScenario) -> Option<CandidateScenario> {
        let dropped = kind(self.pick(draft.list("faults"))?);
        let others = draft.list("faults").iter().filter(|fault| kind(fault) != dropped);
        Some(draft.with_list("faults", others.cloned().collect()))
    }

    /// Removes what happens between the first fault and a later time, and moves the rest forward.
    fn skip_beginning(&mut self, draft: &CandidateScenario) -> Option<CandidateScenario> {
        let at = |item: &Node| length(item.get("at")).map(Duration::as_nanos);
        let starts: Vec<u64> = draft.list("faults").iter().filter_map(at).collect();
        let skipped = *starts.iter().filter(|at| **at > 0).min()?..*self.pick(&starts)?;
        let saved = skipped.end.checked_sub(skipped.start).filter(|saved| *saved > 0)?;
        let rest = ["faults", "script"].into_iter().fold(draft.clone(), |rest, list| {
            let mut items = draft.list(list).to_vec();
            items.retain(|item| at(item).is_none_or(|at| !skipped.contains(&at)));
            rest.with_list(list, items)
        });
        Some(moved(&rest, |at| if at < skipped.end { at.min(skipped.start) } else { at - saved }))
    }

    fn merge_faults(&mut self, draft: &CandidateScenario) -> Option<CandidateScenario> {
        let count = 1 + self.magnitude(draft.list("faults").len() / 2)?;
        self.replace_faults(draft, count)
    }

    /// Replaces `count` consecutive faults with one partition or cut that lasts as long as they did together.
    fn replace_faults(
        &mut self,
        draft: &CandidateScenario,
        count: usize,
    ) -> Option<CandidateScenario> {
        let mut faults = chronological(draft, "faults");
        let range = self.range(faults.len(), count)?;
        let replaced = &faults[range.clone()];
        let spans = replaced.iter().filter_map(|fault| span(fault, draft));
        let span = spans.reduce(|one, other| one.start..one.end.max(other.end))?;
        let model = self.pick(replaced)?;
        let outage = if count > 1 && is_outage(model) && self.rng.below(3) > 0 {
            self.limits.during(model, span)?
        } else {
            let (one, other): (Vec<_>, Vec<_>) =
                draft.nodes().into_iter().partition(|_| self.rng.below(2) == 0);
            self.limits.between([&one, &other], self.rng.below(2) == 0, span)?
        };
        faults.splice(range, [outage]);
        Some(draft.with_list("faults", faults)).filter(|changed| self.limits.allow(changed))
    }

    /// Moves the start or the end of a fault.
    fn move_fault(&mut self, draft: &CandidateScenario) -> Option<CandidateScenario> {
        let mut faults = draft.list("faults").to_vec();
        let index = self.index(faults.len())?;
        let (old, fault) = (span(&faults[index], draft)?, &mut faults[index]);
        let moves_start = self.rng.below(2) == 0;
        let at = self.instant(draft, if moves_start { old.start } else { old.end })?;
        if is_outage(fault) {
            *fault =
                self.limits.during(fault, if moves_start { at..old.end } else { old.start..at })?;
        } else if fault.get("until").is_some() && old.start < at && at < old.end {
            fault.set(if moves_start { "at" } else { "until" }, Some(time(at)));
        } else {
            return None;
        }
        Some(draft.with_list("faults", faults)).filter(|changed| self.limits.allow(changed))
    }

    /// Picks a request that the workload generated. The user's own requests have a note of their pause.
    fn generated_request(&mut self, draft: &CandidateScenario) -> Option<usize> {
        let script = draft.list("script");
        self.index(script.len()).filter(|line| script[*line].get(PAUSE).is_none())
    }

    fn move_request(&mut self, draft: &CandidateScenario) -> Option<CandidateScenario> {
        let path = entry("script", self.generated_request(draft)?, "at");
        let at = self.instant(draft, length(draft.at(&path))?.as_nanos())?;
        Some(draft.with_at(&path, Some(time(at))))
    }

    /// Sends a request from the same client or through the same node as another one.
    fn redirect_request(&mut self, draft: &CandidateScenario) -> Option<CandidateScenario> {
        let (line, other) = (self.generated_request(draft)?, self.pick(draft.list("script"))?);
        ["by", "through"].into_iter().find_map(|key| {
            let (path, sender) = (entry("script", line, key), other.get(key)?.text()?);
            (draft.text_at(&path)? != sender).then(|| draft.with_text(&path, sender))
        })
    }
}

fn chronological(draft: &CandidateScenario, list: &str) -> Vec<Node> {
    let mut items = draft.list(list).to_vec();
    items.sort_by_key(|item| length(item.get("at")));
    items
}
