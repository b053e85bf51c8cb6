//! Runs one thread up to the next point at which another may take over.

use syscalls::Sysno;

use super::CALL_TIME;
use crate::cpu::InstructionCost;
use crate::guest::Guest;
use crate::holes::SEGV_ACCERR;
use crate::pauses::AfterTrap;
use crate::termination::Termination;
use crate::tracee::StopReason;

impl Guest {
    /// If the current thread is blocked in a system call, retries that call. Otherwise, runs the thread until it makes
    /// its next system call or is suspended at a trap.
    pub(super) fn step(&mut self) -> Result<(), Termination> {
        if self.process.signals.is_killed() {
            return Err(Termination::Killed(libc::SIGKILL));
        }
        self.update_holes()?;
        if self.thread().call.wait.is_some() {
            return self.attempt_call();
        }
        self.load_thread()?;
        self.deliver_signals()?;
        self.update_vdso();
        self.prepare_traps()?;
        self.arm_listed_pauses()?;
        self.scheduler.count_call()?;
        loop {
            self.trap_expected_loops()?;
            let start = self.thread().registers;
            self.trace_lines()?;
            let thread = self.threads.get_mut(&self.current).expect("the current thread exists");
            match self
                .tracee
                .run(&mut thread.registers, self.scheduler.spin_choice(self.clock.now))?
            {
                StopReason::Call => {
                    thread.backoff.preemptions = 0;
                    thread.pauses.note_call();
                }
                StopReason::Spin => {
                    thread.not_before = self.clock.now + thread.backoff.preempt()?;
                    return self.remember_spin();
                }
                StopReason::Overdue(why) => {
                    self.report_endless_step(start);
                    return Err(Termination::Unsupported(why));
                }
                StopReason::Fault { signal, code, address } => {
                    match self.handle_fault(signal, code, address)? {
                        AfterTrap::Continues => continue,
                        AfterTrap::Suspended => return Ok(()),
                    }
                }
            }
            // Do not switch threads at memory management calls. How often an allocator makes them depends on incidental
            // details, such as the length of a file path, which must not affect the thread schedule.
            let is_invisible = matches!(
                Sysno::new(thread.registers.orig_rax as usize),
                Some(Sysno::brk | Sysno::mmap | Sysno::munmap | Sysno::mremap | Sysno::mprotect)
            );
            if !is_invisible {
                self.clock.now += CALL_TIME;
                self.examine_call();
                return self.attempt_call();
            }
            let reply = self.dispatch();
            self.finish_call(reply)?;
            self.update_holes()?;
            self.scheduler.count_call()?;
        }
    }

    fn handle_fault(
        &mut self,
        signal: i32,
        code: i32,
        address: u64,
    ) -> Result<AfterTrap, Termination> {
        // Every trap is a general protection fault, which Linux reports in this way.
        let mut cost = None;
        if (signal, code) == (libc::SIGSEGV, libc::SI_KERNEL) {
            if let Some(next) = self.visit_trap()? {
                return Ok(next);
            }
            cost = self.emulate_instruction();
        }
        match cost {
            Some(InstructionCost::Free) => {
                return self.scheduler.count_call().map(|()| AfterTrap::Continues);
            }
            Some(InstructionCost::OneCall) => self.clock.now += CALL_TIME,
            None => {
                self.reject_copied_trap()?;
                self.clock.now += CALL_TIME;
                if (signal, code) == (libc::SIGSEGV, SEGV_ACCERR) && self.refuse_store(address) {
                    self.deliver_fault(libc::SIGBUS, libc::BUS_ADRERR, address)?;
                } else {
                    self.deliver_fault(signal, code, address)?;
                }
            }
        }
        self.delay_thread();
        Ok(AfterTrap::Suspended)
    }
}
