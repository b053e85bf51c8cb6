//! Lets time pass in a loop in which a thread has been found spinning. Unlike the other traps, these do not need pauses.
//!
//! Each lap takes a little longer than the one before, so a runtime such as Go's soon preempts the thread, and a thread that
//! sleeps soon wakes up. The trap stays for the next time, until one of the limits shows that it is in the wrong place.

use super::AfterTrap;
use super::spinning::execute_original;
use super::traps::Trap;
use crate::abi::{MICROSECOND, SECOND};
use crate::guest::Guest;
use crate::scheduler::{CALL_TIME, endless_loop};
use crate::termination::Termination;

/// After each system call, this many laps take no time, because the same code also runs when nothing has to be waited for.
const FREE_LAPS: u32 = 16;

/// A trap is removed after this many free laps in a row, because it then only slows down the simulation.
const MOST_FREE_LAPS: u32 = 4_096;

/// A lap takes the shortest time plus `1 / GROWTH` of the time in the loop so far, up to the longest time.
const SHORTEST_LAP: u64 = 5 * MICROSECOND;
const GROWTH: u64 = 32;
const LONGEST_LAP: u64 = 250 * MICROSECOND;

/// For how long a thread may spin without blocking or transferring data. The calls with which a runtime preempts it do neither.
const LONGEST_SPIN: u64 = 2 * SECOND;

/// The total time of all laps at one trap. It is less than the processor time after which the watchdog reports a loop. If that
/// loop is really a long computation, it therefore never seems to take longer than it does on the host.
const TIME_PER_TRAP: u64 = 4 * SECOND;

/// Returns how long a lap takes, if the thread has already spun for this long.
fn lap_time(spun: u64) -> u64 {
    (SHORTEST_LAP + spun / GROWTH).min(LONGEST_LAP)
}

impl Guest {
    /// Sets a trap at an instruction that the current thread keeps repeating, unless that is in generated code.
    pub(crate) fn set_loop_trap(&self, address: u64) -> Result<(), Termination> {
        let table = &mut self.process.memory.borrow_mut().traps;
        if !table.may_have_trap(address) {
            return Ok(());
        }
        table.pauses.set_spin_hint(&self.tracee, address)?;
        table.pauses.armed_at(address).expect("a new trap is armed").loop_time = Some(0);
        Ok(())
    }

    /// Takes the current thread past the trap of a loop.
    pub(super) fn pass_loop_trap(&mut self, mut trap: Trap) -> Result<AfterTrap, Termination> {
        let thread = self.threads.get_mut(&self.current).expect("the current thread exists");
        let address = thread.registers.rip;
        let is_done = execute_original(&self.tracee, trap, &mut thread.registers)?;
        thread.pauses.loop_laps += 1;
        let is_free = thread.pauses.loop_laps <= FREE_LAPS;
        let length = if is_free { 0 } else { lap_time(thread.backoff.loop_time) };
        thread.backoff.loop_time += length;
        if thread.backoff.loop_time > LONGEST_SPIN {
            return Err(endless_loop());
        }
        trap.visits = if is_free { trap.visits + 1 } else { 0 };
        trap.loop_time = trap.loop_time.map(|total| total + length);

        let traps = &mut self.process.memory.borrow_mut().traps.pauses;
        let is_useful =
            is_done && trap.visits <= MOST_FREE_LAPS && trap.loop_time < Some(TIME_PER_TRAP);
        match traps.armed_at(address).filter(|_| is_useful) {
            Some(stored) => *stored = trap,
            None => traps.remove(&self.tracee, &(address..address + 1))?,
        }
        if is_free {
            return Ok(AfterTrap::Continues);
        }
        self.clock.now += CALL_TIME;
        thread.not_before = self.clock.now + length;
        Ok(AfterTrap::Suspended)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::abi::MILLISECOND;

    #[test]
    fn a_short_loop_is_quick_and_a_long_one_soon_uses_up_a_time_slice() {
        let time_of = |laps| (0..laps).fold(0, |spun, _| spun + lap_time(spun));
        assert!(time_of(50) < MILLISECOND);
        assert!(time_of(150) > 10 * MILLISECOND);
    }
}
