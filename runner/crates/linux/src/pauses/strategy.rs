//! What a seed decides about pauses.

use std::ops::Range;

use sim_core::internal::hash::content;
use sim_core::internal::rng::RngKey;
use sim_os::PauseMode;

use crate::abi::{MICROSECOND, MILLISECOND};
use crate::code::{PauseSites, SiteKind};

/// About how many ordinary accesses of each file get a trap. A small sample is tried often, whereas a large one is more
/// likely to contain the right site. The size is absolute, so that a small program is not drowned out by its libraries.
const SAMPLE_SIZES: [usize; 3] = [512, 4_096, LARGEST_SAMPLE];
pub(super) const LARGEST_SAMPLE: usize = 16_384;

/// A thread pauses at a trapped atomic instruction with probability 1/N, for one N from this list.
const PAUSE_ODDS: [u64; 3] = [2, 4, 8];

/// A pause at an ordinary access is this much less likely, because there are far more of them.
const ACCESS_ODDS: u64 = 4;

/// Just after one thread has paused, others are N times less likely to pause, for one N from this list. Most races need them to
/// get ahead. A broken lock needs two pauses at once: one while the lock is taken, and one in the code that it protects.
const OVERLAP_ODDS: [u64; 4] = [64, 64, 64, 1];

/// Each pause is shorter than one of these. A short one lets the ready threads run, and a long one spans a request.
const PAUSE_LIMITS: [u64; 4] = [64 * MICROSECOND, MILLISECOND, 4 * MILLISECOND, 8 * MILLISECOND];

/// One in this many machines with pauses begins with a [search for loops](Strategy::searches_loops).
const LOOP_SEARCH_ODDS: usize = 3;

/// The visits of a trap at which that search offers a pause. Start-up code rarely repeats an instruction so often.
pub(super) const LOOP_VISITS: Range<u32> = 16..20;

/// Keeps the random streams of the decisions apart.
enum Decision {
    Strategy,
    Sample,
    Pause,
    StayArmed,
}

/// Where and how often the threads of one machine pause.
#[derive(Clone, Copy)]
pub(super) struct Strategy {
    key: RngKey,
    sample_size: usize,
    /// `None` if the only traps are those that let a spinning thread yield.
    pause_odds: Option<u64>,
    overlap_odds: u64,
    /// Whether traps stay armed for several visits, and a thread only pauses at one that it repeats without a system call.
    ///
    /// Otherwise, a loop without calls only has one chance of a pause. Its threads may not even overlap, because the many pauses
    /// in their start-up code delay them by different amounts.
    pub(super) searches_loops: bool,
    /// Whether this seed has no pauses under `pauses: true`, whatever the actual mode is.
    pub(super) is_spare_seed: bool,
}

/// Draws about `size` of the sites, spread evenly.
pub(super) fn sample(sites: &[u64], size: usize, key: RngKey) -> impl Iterator<Item = u64> {
    let mut random = key.draw();
    let groups = sites.len().checked_div(size).map(|stride| sites.chunks(stride.max(1)));
    groups.into_iter().flatten().map(move |group| group[random.below(group.len() as u64) as usize])
}

impl Strategy {
    /// Returns `None` if pauses are switched off. If the seed only happens to choose no pauses, threads still yield, so that a
    /// program that spins gets a verdict from every seed.
    pub(super) fn draw(mode: PauseMode, salt: u64) -> Option<Self> {
        use PauseMode::{Atomics, Drawn, Memory, Off};
        let key = RngKey::new(salt).about(content("pauses"));
        let mut random = key.about(Decision::Strategy as u64).draw();
        let mut index = |length: usize| random.below(length as u64) as usize;
        let drawn = [Off, Atomics, Memory, Memory][index(4)];
        let is_spare_seed = drawn == Off;
        let pause_odds = Some(PAUSE_ODDS[index(PAUSE_ODDS.len())]);
        let sample_size = match if mode == Drawn { drawn } else { mode } {
            Atomics => 0,
            Memory => SAMPLE_SIZES[index(SAMPLE_SIZES.len())],
            _ if mode == Drawn => {
                return Some(Self {
                    key,
                    sample_size: 0,
                    pause_odds: None,
                    overlap_odds: 1,
                    searches_loops: false,
                    is_spare_seed,
                });
            }
            _ => return None,
        };
        let searches_loops = index(LOOP_SEARCH_ODDS) == 0;
        let overlap_odds = OVERLAP_ODDS[index(OVERLAP_ODDS.len())];
        Some(Self { key, sample_size, pause_odds, overlap_odds, searches_loops, is_spare_seed })
    }

    /// Selects the sites of a file that get traps. They are the same in each process of the machine.
    pub(super) fn select(self, sites: &PauseSites) -> Vec<(u64, SiteKind)> {
        let mut selected = sites.others.clone();
        selected.retain(|(_, kind)| self.pause_odds.is_some() || kind.suggests_waiting());
        // A short loop has few sites, which a small sample would miss.
        let size = if self.searches_loops && self.sample_size > 0 {
            LARGEST_SAMPLE
        } else {
            self.sample_size
        };
        let accesses = sample(&sites.accesses, size, self.key.about(Decision::Sample as u64));
        selected.extend(accesses.map(|offset| (offset, SiteKind::Access)));
        selected
    }

    /// Returns the length of the pause on the given occasion, if there is one.
    pub(super) fn pause(
        self,
        now: u64,
        occasion: u64,
        kind: SiteKind,
        would_overlap: bool,
    ) -> Option<u64> {
        let mut random = self.key.about(Decision::Pause as u64).about_both(now, occasion).draw();
        let site_odds =
            if kind == SiteKind::Access && !self.searches_loops { ACCESS_ODDS } else { 1 };
        let overlap_odds = if would_overlap { self.overlap_odds } else { 1 };
        (random.below(self.pause_odds? * site_odds * overlap_odds) == 0).then(|| {
            let limit = PAUSE_LIMITS[random.below(PAUSE_LIMITS.len() as u64) as usize];
            (1 + random.below(limit / MICROSECOND)) * MICROSECOND
        })
    }

    /// Whether a trap stays armed after a visit. If none did, a thread could only pause at the first of two calls to a
    /// function, such as the one that locks a mutex.
    pub(super) fn stays_armed(self, now: u64, address: u64, visits: u32) -> bool {
        let key = self.key.about_both(Decision::StayArmed as u64, now);
        key.about_both(address, visits.into()).draw().below(3) == 0
    }
}
