//! Schedules threads by priority, with few pauses, so that a race is found even if the program only has one chance to hit it.
//!
//! This follows PCT (Burckhardt and others 2010, "A Randomized Scheduler with Probabilistic Guarantees of Finding Bugs"). The
//! ready thread with the highest priority runs, and a pause takes the place of a change point. There are two differences:
//!
//! - The length of the run is unknown, so the visits of traps are divided into *rounds*, each with its own pauses. A short test
//!   needs about one round, and in a binary with many tests, each gets its share.
//! - In some seeds, a pause also holds every other thread that reaches the same instruction. Otherwise, one of many identical
//!   workers would nearly always finish what the paused one has begun.

use sim_core::internal::hash::content;
use sim_core::internal::rng::RngKey;
use sim_os::PauseMode;

use super::strategy::{LARGEST_SAMPLE, sample};
use crate::abi::{MICROSECOND, MILLISECOND};
use crate::code::{CodeFile, SiteKind};
use crate::thread::Tid;

/// Priorities take all the seeds that would have no pauses, and one in this many of the others. That makes half of all seeds.
const ODDS: u64 = 3;

/// Each round has between one and this many pauses.
const MOST_PAUSES: u64 = 3;

/// The possible lengths of a round, in visits of traps. A small program only gets those below twice its number of sites.
const ROUND_LENGTHS: [usize; 6] = [4, 8, 16, 32, 64, 128];

/// In one of this many seeds, a pause only stops one thread. In the others, it also stops those that reach the same instruction.
const LONE_PAUSE_ODDS: usize = 4;

/// The number of visits for which a trap stays armed. It is small, because the traps in a loop would otherwise get most of the pauses.
const VISITS_PER_TRAP: [u32; 4] = [1, 1, 4, 16];

/// A pause lasts between one of these and twice as long. That lets the other threads run until they block. The lengths differ
/// widely, so that one pause can outlast several others.
const PAUSE_LENGTHS: [u64; 3] = [250 * MICROSECOND, MILLISECOND, 4 * MILLISECOND];

/// Keeps the random streams of the decisions apart.
enum Decision {
    Settings,
    Priority,
    Sample,
    RoundLength,
    Round,
    Length,
}

/// The priorities and pauses of one machine.
pub(super) struct PrioritySchedule {
    key: RngKey,
    /// Whether threads pause at atomic instructions in any file, instead of in the program's own code.
    uses_only_atomics: bool,
    pub(super) visits_per_trap: u32,
    holds_followers: bool,
    /// The visits that have been counted so far.
    visits: u64,
    /// The visit at which the next round can begin.
    round_end: u64,
    /// The visits of the current round at which a thread pauses.
    change_points: Vec<u64>,
    /// The addresses of the current round's pauses, and when they end, if they hold the threads that follow.
    held: Vec<(u64, u64)>,
}

/// A thread's arrival at a trap.
pub(super) struct Visit<'a> {
    pub(super) now: u64,
    pub(super) address: u64,
    pub(super) kind: SiteKind,
    /// The program's executable and the position of the trap in it, unless the trap is in another file.
    pub(super) in_program: Option<(&'a CodeFile, u64)>,
    pub(super) is_any_paused: bool,
}

impl PrioritySchedule {
    /// Returns the schedule, if the seed uses one. Neither that choice nor the priorities depend on `mode`, because shrinking
    /// changes the mode.
    pub(super) fn draw(mode: PauseMode, salt: u64, is_spare_seed: bool) -> Option<Self> {
        let key = RngKey::new(salt).about(content("priorities"));
        let mut random = key.about(Decision::Settings as u64).draw();
        let is_used = random.below(ODDS) == 0 || is_spare_seed;
        let mut index = |length: usize| random.below(length as u64) as usize;
        is_used.then(|| Self {
            key,
            uses_only_atomics: mode == PauseMode::Atomics,
            visits_per_trap: VISITS_PER_TRAP[index(VISITS_PER_TRAP.len())],
            holds_followers: index(LONE_PAUSE_ODDS) > 0,
            visits: 0,
            round_end: 0,
            change_points: Vec::new(),
            held: Vec::new(),
        })
    }

    pub(super) fn priority(&self, thread: Tid) -> u64 {
        self.key.about_both(Decision::Priority as u64, thread.into()).draw().below(u64::MAX)
    }

    /// Selects the sites of a file that get traps. Those of libraries only serve to notice spinning.
    pub(super) fn select(&self, file: &CodeFile, is_program: bool) -> Vec<(u64, SiteKind)> {
        let mut selected = file.pause_sites().others.clone();
        if is_program && !self.uses_only_atomics {
            let key = self.key.about(Decision::Sample as u64);
            let own = sample(file.own_sites(), LARGEST_SAMPLE, key);
            selected.extend(own.map(|offset| (offset, SiteKind::Access)));
            // The sort is stable, so an atomic instruction keeps its kind.
            selected.sort_by_key(|(offset, _)| *offset);
            selected.dedup_by_key(|(offset, _)| *offset);
        }
        selected
    }

    /// Returns the number of sites from which the pauses are chosen, or `None` if the visited trap is not among them.
    pub(super) fn candidates(&self, visit: &Visit<'_>) -> Option<usize> {
        if self.uses_only_atomics {
            return (visit.kind == SiteKind::Atomic).then_some(usize::MAX);
        }
        let (file, offset) = visit.in_program?;
        file.own_sites().binary_search(&offset).ok().map(|_| file.own_sites().len())
    }

    /// Counts a visit, and returns the length of the pause there, if there is one.
    pub(super) fn pause(&mut self, visit: &Visit<'_>) -> Option<u64> {
        let candidates = self.candidates(visit)?;
        if self.visits >= self.round_end && !visit.is_any_paused {
            self.begin_round(candidates);
        }
        let number = self.visits;
        self.visits += 1;
        let mut random = self.key.about_both(Decision::Length as u64, number).draw();
        let shortest = PAUSE_LENGTHS[random.below(PAUSE_LENGTHS.len() as u64) as usize];
        let length = shortest + random.below(shortest / MICROSECOND) * MICROSECOND;
        let held = self.held.iter().find(|(at, until)| *at == visit.address && visit.now < *until);
        if let Some((_, until)) = held {
            return Some(length.max(until - visit.now));
        }
        self.change_points.contains(&number).then(|| {
            self.held.extend(self.holds_followers.then_some((visit.address, visit.now + length)));
            length
        })
    }

    fn begin_round(&mut self, candidates: usize) {
        let choices = ROUND_LENGTHS.partition_point(|length| length / 2 < candidates).max(1);
        let index = self.key.about(Decision::RoundLength as u64).draw().below(choices as u64);
        let length = ROUND_LENGTHS[index as usize] as u64;
        let mut random = self.key.about_both(Decision::Round as u64, self.visits).draw();
        let pauses = 1 + random.below(MOST_PAUSES);
        self.change_points = (0..pauses).map(|_| self.visits + random.below(length)).collect();
        self.round_end = self.visits + length;
        self.held.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn visit(address: u64, is_any_paused: bool) -> Visit<'static> {
        Visit { now: 0, address, kind: SiteKind::Atomic, in_program: None, is_any_paused }
    }

    #[test]
    fn a_round_has_one_to_three_pauses_and_the_next_waits_until_they_are_over() {
        let mut counts = std::collections::BTreeSet::new();
        for salt in 0..100 {
            let mut schedule = PrioritySchedule::draw(PauseMode::Atomics, salt, true).unwrap();
            let pauses = (0..1_000).filter_map(|site| schedule.pause(&visit(site, site > 0)));
            counts.insert(pauses.count());
            assert!((0..128).any(|site| schedule.pause(&visit(1_000 + site, false)).is_some()));
        }
        assert_eq!(Vec::from_iter(counts), [1, 2, 3]);
    }

    #[test]
    fn the_priorities_do_not_depend_on_the_mode() {
        for salt in 0..100 {
            let priorities = |mode| {
                let schedule = PrioritySchedule::draw(mode, salt, false);
                schedule.map(|it| [2, 3, 4].map(|thread| it.priority(thread)))
            };
            assert_eq!(priorities(PauseMode::Drawn), priorities(PauseMode::Atomics));
        }
    }
}
