//! The traps at which the threads of one address space may pause or yield.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use sim_core::internal::rng::RngKey;

use crate::code::SiteKind;
use crate::rewriting::HALT;
use crate::termination::Termination;
use crate::tracee::Tracee;

/// By how many steps the limit of a trap's rest grows each time, and its maximum.
const REST_INCREMENT: u16 = 4;
const LONGEST_REST: u16 = 256;

#[derive(Clone, Copy)]
pub(super) struct Trap {
    pub(super) kind: SiteKind,
    /// The byte that the trap replaces while it is armed.
    pub(super) original: u8,
    /// The number of visits since the trap was armed or a thread yielded at it, without the laps of spinning threads.
    pub(super) visits: u32,
    /// The trap's last rest was shorter than this many steps.
    rest_limit: u16,
    pub(super) has_caught_spin: bool,
    /// Whether no thread has passed the trap yet.
    pub(super) is_new: bool,
    /// If the trap [lets time pass in a loop](super::loops), the total length of the laps so far.
    pub(super) loop_time: Option<u64>,
    is_armed: bool,
    is_queued: bool,
}

#[derive(Clone, Default)]
pub(crate) struct PauseTraps {
    /// Whether several threads use this address space.
    pub(crate) has_threads: bool,
    by_address: BTreeMap<u64, Trap>,
    /// The number of steps that threads have taken in this address space.
    steps: u64,
    /// The step at which each resting trap can be armed again, and its address.
    queue: BTreeSet<(u64, u64)>,
    /// The traps at which a thread could spin, and that have been visited since they were last watched.
    unwatched: BTreeSet<u64>,
    /// The number of the last suspension for which those were armed.
    watched_suspension: u64,
}

impl PauseTraps {
    /// Sets traps at those of the sites that have none. This rebuilds the table, so add many at once.
    pub(super) fn add(
        &mut self,
        tracee: &Tracee,
        mut sites: Vec<(u64, SiteKind)>,
    ) -> Result<(), Termination> {
        sites.sort();
        sites.dedup_by_key(|(address, _)| *address);
        sites.retain(|(address, _)| !self.by_address.contains_key(address));
        if sites.is_empty() {
            return Ok(());
        }
        let addresses: Vec<u64> = sites.iter().map(|(address, _)| *address).collect();
        let originals = tracee.patch_all(&addresses, HALT)?;
        let traps = sites.into_iter().zip(originals).map(|((address, kind), original)| {
            let trap = Trap {
                kind,
                original,
                visits: 0,
                rest_limit: 0,
                has_caught_spin: false,
                is_new: true,
                loop_time: None,
                is_armed: true,
                is_queued: false,
            };
            (address, trap)
        });
        self.by_address.append(&mut traps.collect());
        Ok(())
    }

    /// Sets a new trap at an instruction at which a thread has been found spinning, in place of any that is there.
    pub(super) fn set_spin_hint(
        &mut self,
        tracee: &Tracee,
        address: u64,
    ) -> Result<(), Termination> {
        self.remove(tracee, &(address..address + 1))?;
        self.add(tracee, vec![(address, SiteKind::SpinHint)])
    }

    pub(super) fn armed_at(&mut self, address: u64) -> Option<&mut Trap> {
        self.by_address.get_mut(&address).filter(|trap| trap.is_armed)
    }

    pub(super) fn disarm(&mut self, tracee: &Tracee, address: u64) -> Result<(), Termination> {
        let Some(trap) = self.by_address.get_mut(&address) else { return Ok(()) };
        trap.is_armed = false;
        if !std::mem::replace(&mut trap.is_queued, true) {
            trap.rest_limit = LONGEST_REST.min(trap.rest_limit + REST_INCREMENT);
            // Equal rests would always arm neighbouring traps together, so that a pause at the first hid the second.
            let rest = RngKey::new(address).about(self.steps).draw().below(trap.rest_limit.into());
            self.queue.insert((self.steps + rest, address));
        }
        tracee.patch_code(address, trap.original)?;
        self.count_visit(address);
        Ok(())
    }

    pub(super) fn count_visit(&mut self, address: u64) {
        let Some(trap) = self.by_address.get_mut(&address) else { return };
        (trap.visits, trap.is_new) = (trap.visits + 1, false);
        if trap.kind.suggests_waiting() || trap.has_caught_spin {
            self.unwatched.insert(address);
        }
    }

    pub(super) fn arm(&mut self, tracee: &Tracee, address: u64) -> Result<(), Termination> {
        if let Some(trap) = self.by_address.get_mut(&address).filter(|trap| !trap.is_armed) {
            (trap.is_armed, trap.visits) = (true, 0);
            tracee.patch_code(address, HALT)?;
        }
        Ok(())
    }

    /// Counts a step, and arms up to `limit` of the traps whose rest is over, oldest first.
    pub(super) fn arm_rested(&mut self, tracee: &Tracee, limit: i64) -> Result<(), Termination> {
        self.steps += 1;
        for _ in 0..limit {
            let Some(&(_, address)) = self.queue.first().filter(|(due, _)| *due <= self.steps)
            else {
                break;
            };
            self.queue.pop_first();
            self.by_address.entry(address).and_modify(|trap| trap.is_queued = false);
            self.arm(tracee, address)?;
        }
        Ok(())
    }

    /// Arms the traps at which a thread could spin, once for each suspension.
    pub(super) fn watch(&mut self, tracee: &Tracee, suspension: u64) -> Result<(), Termination> {
        if std::mem::replace(&mut self.watched_suspension, suspension) == suspension {
            return Ok(());
        }
        let addresses = std::mem::take(&mut self.unwatched);
        for address in &addresses {
            self.arm(tracee, *address)?;
            self.by_address.entry(*address).and_modify(|trap| trap.visits = 0);
        }
        Ok(())
    }

    /// Restores the original code in a range, and forgets its traps.
    pub(super) fn remove(
        &mut self,
        tracee: &Tracee,
        range: &Range<u64>,
    ) -> Result<(), Termination> {
        for (address, trap) in self.by_address.range(range.clone()) {
            tracee.patch_code(*address, trap.original)?;
        }
        self.forget(range);
        Ok(())
    }

    pub(crate) fn forget(&mut self, range: &Range<u64>) {
        while let Some((&address, _)) = self.by_address.range(range.clone()).next() {
            self.by_address.remove(&address);
        }
    }
}
