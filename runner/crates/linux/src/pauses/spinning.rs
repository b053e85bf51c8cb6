//! Takes a thread past a trap, and makes it yield if it keeps returning there without a system call.
//!
//! Such a thread may be waiting for one that is suspended, which cannot continue while simulated time stands still. But
//! it may also be computing, so every rule here has a limit after which the trap is disarmed. A thread that still spins
//! then is left to the much slower search for repeating registers.

use sim_core::internal::hash::content;

use super::strategy::LOOP_VISITS;
use super::traps::Trap;
use super::{AfterTrap, Suspension, jumps};
use crate::abi::MICROSECOND;
use crate::code::SiteKind;
use crate::guest::Guest;
use crate::rewriting::HALT;
use crate::termination::Termination;
use crate::tracee::{Registers, Tracee};

const LAPS_PER_YIELD: u64 = 4;

/// A yield lasts a microsecond for each lap so far, up to this limit.
const LONGEST_YIELD: u64 = 256 * MICROSECOND;

/// How often a thread has repeated one trap.
#[derive(Default)]
pub(super) struct Laps {
    count: u64,
    /// A hash of the registers at the last visit.
    registers: u64,
    stack_pointer: u64,
}

impl Laps {
    /// Records a visit, given the registers after the instruction. Returns the number of laps in a row.
    fn record(&mut self, kind: SiteKind, address: u64, registers: &Registers) -> u64 {
        // The other registers are preserved across calls, so they are where a caller would count its attempts.
        let Registers { rax, rcx, rdx, rsi, rdi, rsp, rip, .. } = *registers;
        let hash = content(&[rax, rcx, rdx, rsi, rdi, rsp]);
        let is_lap = match kind {
            SiteKind::Access | SiteKind::Atomic => self.registers == hash,
            // Compiled code often jumps backwards once in each call of a function. Another stack frame shows that the thread has
            // left the loop in between.
            SiteKind::PollingLoop => {
                rip < address && (self.count == 0 || self.stack_pointer == rsp)
            }
            SiteKind::SpinHint => true,
        };
        *self = Self {
            count: if is_lap { self.count + 1 } else { 0 },
            registers: hash,
            stack_pointer: rsp,
        };
        self.count
    }
}

/// Returns for how many visits without a lap a trap stays armed in order to notice spinning.
const fn watched_visits(trap: Trap, is_any_suspended: bool) -> u32 {
    match trap.kind {
        SiteKind::PollingLoop if is_any_suspended => 16,
        SiteKind::Atomic if is_any_suspended && trap.has_caught_spin => 2,
        SiteKind::PollingLoop | SiteKind::SpinHint => 1,
        SiteKind::Access | SiteKind::Atomic => 0,
    }
}

/// Returns after how many laps a trap is disarmed, unless a thread is paused.
const fn patience(kind: SiteKind, is_any_suspended: bool) -> u64 {
    match kind {
        SiteKind::PollingLoop if is_any_suspended => 4_096,
        // The yields of this many laps outlast the longest stall after a system call.
        SiteKind::PollingLoop | SiteKind::SpinHint => 320,
        SiteKind::Access | SiteKind::Atomic if is_any_suspended => 32,
        // A yield here would act like a pause that is not recorded.
        SiteKind::Access | SiteKind::Atomic => 0,
    }
}

/// Executes the instruction under a trap, which stays armed. Returns `false` if the instruction could not complete.
pub(super) fn execute_original(
    tracee: &Tracee,
    trap: Trap,
    registers: &mut Registers,
) -> Result<bool, Termination> {
    let address = registers.rip;
    if let Some(is_taken) = jumps::is_taken(trap.original, registers.eflags)
        && let Ok(displacement) = tracee.read(address + 1, 1)
    {
        registers.rip = jumps::target(address, if is_taken { displacement[0] } else { 0 });
        return Ok(true);
    }
    tracee.patch_code(address, trap.original)?;
    let is_done = tracee.execute_one(registers)?;
    tracee.patch_code(address, HALT)?;
    Ok(is_done)
}

impl Guest {
    /// Lets the current thread execute the instruction under `trap`.
    pub(super) fn pass_trap(&mut self, trap: Trap) -> Result<AfterTrap, Termination> {
        let (address, now) = (self.thread().registers.rip, self.clock.now);
        let strategy = self.pauses.affordable().filter(|_| !trap.is_new);
        let is_any_suspended = !self.pauses.suspended.is_empty();
        let stays_armed = trap.visits < watched_visits(trap, is_any_suspended)
            || trap.visits < LOOP_VISITS.end && self.pauses.budget.allows_loop_search()
            || self.awaits_further_visits(trap)
            || self.pauses.decisions.is_due(self.current, address)
            || strategy.is_some_and(|it| it.stays_armed(now, address, trap.visits));
        let laps = if stays_armed { self.step_over(trap)? } else { None };
        let pause_end = self.pauses.next_pause_end();
        let laps =
            laps.filter(|it| pause_end.is_some() || *it <= patience(trap.kind, is_any_suspended));

        let memory = self.process.memory.clone();
        let mut memory = memory.borrow_mut();
        let traps = &mut memory.traps.pauses;
        match (laps, traps.armed_at(address)) {
            (Some(0), _) => traps.count_visit(address),
            (Some(laps), Some(trap)) if laps.is_multiple_of(LAPS_PER_YIELD) => {
                (trap.visits, trap.has_caught_spin) = (0, true);
                let earliest = now + (laps * MICROSECOND).min(LONGEST_YIELD);
                let length = earliest.max(pause_end.unwrap_or(0)) - now;
                drop(memory);
                self.report_yield(address, length);
                self.suspend(Suspension::Yield, length);
                return Ok(AfterTrap::Suspended);
            }
            (Some(_), _) => {}
            (None, _) => traps.disarm(&self.tracee, address)?,
        }
        Ok(AfterTrap::Continues)
    }

    /// Executes the original instruction, and returns the thread's laps. Returns `None` if the instruction faults, which
    /// it will do again once the trap is disarmed.
    fn step_over(&mut self, trap: Trap) -> Result<Option<u64>, Termination> {
        let thread = self.threads.get_mut(&self.current).expect("the current thread exists");
        let address = thread.registers.rip;
        self.pauses.budget.count_stop(trap.kind);
        let is_done = execute_original(&self.tracee, trap, &mut thread.registers)?;
        let laps = thread.pauses.laps.entry(address).or_default();
        let laps = is_done.then(|| laps.record(trap.kind, address, &thread.registers));
        if is_done {
            self.report_instruction(address);
        }
        Ok(laps)
    }

    /// Sets a trap where the search for repeating registers has stopped the current thread, to save the next search.
    pub(crate) fn remember_spin(&mut self) -> Result<(), Termination> {
        if !self.may_pause() {
            return self.set_loop_trap(self.thread().registers.rip);
        }
        self.pauses.note_suspension(self.current, Suspension::Yield);
        self.thread_mut().pauses.laps.clear();
        let address = self.thread().registers.rip;
        let traps = &mut self.process.memory.borrow_mut().traps;
        if traps.may_have_trap(address) {
            traps.pauses.set_spin_hint(&self.tracee, address)?;
        }
        Ok(())
    }
}
