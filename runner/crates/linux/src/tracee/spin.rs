//! Preempts a thread that waits for another in a loop without system calls, and does so deterministically.
//!
//! The watchdog interrupts a long computation at an arbitrary instruction, and we single-step from there. If the
//! registers and all writable memory return to the same values, the thread is in a cycle of states that it can never
//! leave by itself. The cycle is the same wherever we entered it, so a state that is chosen from its *sorted* states
//! does not depend on the host's timing. If there is no cycle, the thread continues, and has noticed nothing.
//!
//! A loop whose state does not repeat has no such cycle. It can only be [found](Tracee::find_loop) from a known starting point.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::Range;

use nix::sys::ptrace;
use nix::sys::signal::Signal;
use nix::sys::wait::WaitStatus;

use sim_core::internal::hash::content;

use super::{RESUME_FLAG, Registers, Tracee};
use crate::calls::signals::saved;
use crate::termination::Termination;

/// The maximum number of instructions in a cycle.
const LONGEST_CYCLE: usize = 4_096;

/// An instruction belongs to a loop if it runs this often while the thread is watched. The thread is watched for long enough to
/// find a loop of [`LONGEST_CYCLE`] instructions, after the same number of instructions has been skipped.
const WATCHED_LAPS: usize = 4;

/// The general registers, the instruction pointer and the flags.
type State = [u64; 18];

impl Tracee {
    /// If the thread is in a cycle, advances it to the state that `choice` selects, and returns `true`.
    pub(super) fn stop_in_cycle(&self, choice: u64) -> Result<bool, Termination> {
        // Copying memory is expensive, so first see whether the registers repeat.
        if self.lap()?.is_none() {
            return Ok(false);
        }
        let before = (self.writable_memory(), self.extended_state()?);
        let Some(cycle) = self.lap()? else { return Ok(false) };
        if before.0.is_none() || before != (self.writable_memory(), self.extended_state()?) {
            return Ok(false);
        }
        // Registers that occur twice in the cycle do not identify a state, because memory may differ. Those at the start
        // of the lap occur once.
        let mut sorted: Vec<(State, usize)> = cycle.into_iter().zip(0..).collect();
        sorted.sort_unstable();
        let unique: Vec<usize> = sorted
            .chunk_by(|a, b| a.0 == b.0)
            .filter(|same| same.len() == 1)
            .map(|same| same[0].1)
            .collect();
        for _ in 0..unique[choice as usize % unique.len()] {
            if !self.single_step()? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Advances a thread by a fixed number of instructions, and returns the addresses that it keeps repeating. Returns `None` if
    /// the thread reaches a system call or a fault first.
    ///
    /// Those of the outermost function come first. The functions that a loop calls have other callers too, and a runtime may not
    /// be able to preempt them.
    pub(crate) fn find_loop(
        &self,
        registers: &mut Registers,
    ) -> Result<Option<Vec<u64>>, Termination> {
        registers.orig_rax = u64::MAX;
        self.load_registers(registers)?;
        let skipped = WATCHED_LAPS * LONGEST_CYCLE;
        let mut visits = BTreeMap::<_, usize>::new();
        for step in 0..2 * skipped {
            let previous = registers.rip;
            if !self.execute_one(registers)? {
                return Ok(None);
            }
            // An instruction with the prefix `rep` takes a step for each element.
            if step >= skipped && registers.rip != previous {
                *visits.entry((Reverse(registers.rsp), registers.rip)).or_default() += 1;
            }
        }
        visits.retain(|_, count| *count >= WATCHED_LAPS);
        Ok(Some(visits.into_keys().map(|(_, address)| address).collect()))
    }

    /// Returns a hash of the process's writable memory and vector registers.
    pub(crate) fn memory_hash(&self) -> Option<u64> {
        Some(content(&(self.writable_memory()?, self.extended_state().ok()?)))
    }

    /// Steps until the registers have their current values again, and returns their values before each step.
    fn lap(&self) -> Result<Option<Vec<State>>, Termination> {
        let mut states = vec![self.state()?];
        while states.len() <= LONGEST_CYCLE && self.single_step()? {
            match self.state()? {
                state if state == states[0] => return Ok(Some(states)),
                state => states.push(state),
            }
        }
        Ok(None)
    }

    fn state(&self) -> Result<State, Termination> {
        let mut registers = ptrace::getregs(self.pid()?).map_err(|error| self.lost(error))?;
        registers.eflags &= !RESUME_FLAG;
        Ok(saved(&mut registers).map(|register| *register))
    }

    /// Executes one instruction. Returns `false`, without executing it, if it needs the simulator or would reveal the
    /// trap flag.
    pub(super) fn single_step(&self) -> Result<bool, Termination> {
        let address = match self.known_registers.get() {
            Some(registers) => registers.rip,
            None => ptrace::getregs(self.pid()?).map_err(|error| self.lost(error))?.rip,
        };
        let Ok(code) = self.read(address, 15) else { return Ok(false) };
        let is_prefix = |byte: &&u8| matches!(byte, 0x26 | 0x2e | 0x36 | 0x3e | 0x40..=0x4f | 0x64..=0x67 | 0xf2 | 0xf3);
        // These are `syscall`, `sysenter`, `pushf`, `popf`, and the forms of `int` and `iret`.
        if let [0x0f, 0x05 | 0x34, ..] | [0x9c | 0x9d | 0xcc..=0xcf | 0xf1, ..] =
            code[code.iter().take_while(is_prefix).count()..]
        {
            return Ok(false);
        }
        loop {
            ptrace::sysemu_step(self.pid()?, None).map_err(|error| self.lost(error))?;
            match self.wait()? {
                WaitStatus::Stopped(_, super::watchdog::INTERRUPT) => {}
                // An instruction that has faulted does so again when the thread continues.
                status => return Ok(matches!(status, WaitStatus::Stopped(_, Signal::SIGTRAP))),
            }
        }
    }

    /// Returns the writable pages that have been touched, with their addresses.
    fn writable_memory(&self) -> Option<Vec<(u64, Vec<u8>)>> {
        let mut contents = Vec::new();
        for mapping in self.mappings().ok()?.iter().filter(|it| it.is_writable) {
            for Range { start, end } in self.touched_pages(mapping).ok()? {
                contents.push((start, self.read(start, (end - start) as usize).ok()?));
            }
        }
        Some(contents)
    }
}
