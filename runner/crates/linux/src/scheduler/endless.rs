//! Finds the loop of a step that is [known to be endless](sim_probe::endless), and sets a trap there.
//!
//! The search begins with the first instruction of the step, so its result does not depend on the watchdog.

use std::sync::{Mutex, MutexGuard, PoisonError};

use sim_core::internal::hash::content;
use sim_probe::endless::{self, StepStart};

use crate::calls::signals::saved;
use crate::guest::Guest;
use crate::termination::Termination;
use crate::tracee::Registers;

/// The endless steps of all runs so far, each with a hash of the process's memory.
///
/// With the same registers and memory, a step is endless again. This list therefore never changes a run. It only saves the
/// watchdog's time when a seed is run again in order to save, shrink or explain its failure.
fn proven() -> MutexGuard<'static, Vec<(StepStart, u64)>> {
    static PROVEN: Mutex<Vec<(StepStart, u64)>> = Mutex::new(Vec::new());
    PROVEN.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The steps of one boot that are expected to be endless.
pub(crate) struct EndlessSteps {
    boot: u64,
    /// Each step, with the hash that the memory must have. A step from an earlier attempt at this very run needs none.
    expected: Vec<(StepStart, Option<u64>)>,
}

impl EndlessSteps {
    pub(crate) fn of_boot(boot: u64) -> Self {
        let mut expected: Vec<_> = endless::reported().into_iter().map(|it| (it, None)).collect();
        expected.extend(proven().iter().map(|(step, memory)| (*step, Some(*memory))));
        expected.retain(|(step, _)| step.boot == boot);
        Self { boot, expected }
    }
}

impl Guest {
    fn step_start(&self, mut registers: Registers) -> StepStart {
        let general = saved(&mut registers).map(|register| *register);
        StepStart {
            boot: self.endless_steps.boot,
            time: self.clock.now,
            registers: content(&general),
        }
    }

    /// Reports that the current thread has not stopped since it had these registers.
    pub(super) fn report_endless_step(&self, registers: Registers) {
        endless::report(self.step_start(registers));
    }

    /// If the current thread is about to run forever, advances it into its loop, and sets a trap there.
    pub(super) fn trap_expected_loops(&mut self) -> Result<(), Termination> {
        // A step can begin with a long loop that ends. The rest of that step has then been reported too.
        while let Some(proof) = self.expected_endless_step() {
            let thread = self.threads.get_mut(&self.current).expect("the current thread exists");
            let Some(repeated) = self.tracee.find_loop(&mut thread.registers)? else { break };
            let mut proven = proven();
            if !proven.contains(&proof) {
                proven.push(proof);
            }
            drop(proven);
            let may_have_trap = |it: &u64| self.process.memory.borrow().traps.may_have_trap(*it);
            if let Some(address) = repeated.into_iter().find(may_have_trap) {
                self.set_loop_trap(address)?;
            }
            self.endless_steps.expected.retain(|(step, _)| *step != proof.0);
        }
        Ok(())
    }

    /// Returns the start of the current thread's next step and the hash of its memory, if that step is endless.
    fn expected_endless_step(&self) -> Option<(StepStart, u64)> {
        let expected = &self.endless_steps.expected;
        expected.iter().find(|(step, _)| step.time == self.clock.now)?;
        let start = self.step_start(self.thread().registers);
        expected.iter().find(|(step, _)| *step == start)?;
        let memory = self.tracee.memory_hash()?;
        [None, Some(memory)]
            .iter()
            .any(|it| expected.contains(&(start, *it)))
            .then_some((start, memory))
    }
}
