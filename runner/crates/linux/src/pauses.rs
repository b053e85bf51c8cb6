//! Pauses threads between system calls, as a real kernel does when it preempts them.
//!
//! The seed selects instructions, whose first bytes are replaced with traps. A thread that reaches one may pause there.
//! If it neither pauses nor spins, the trap takes no simulated time and does not affect the scheduler's random choices.
//!
//! A trap costs about as much as a system call, so most are disarmed when they are reached. They then rest, for longer
//! each time, and are armed again as far as a budget allows. The cost is thus proportional to that of the run without
//! pauses, and a site in a hot loop does not crowd out the rare ones.
//!
//! A seed either draws a pause at each trap, with the odds of its [`Strategy`], or follows a [`PrioritySchedule`].

mod budget;
mod jumps;
mod listed;
mod loops;
mod priorities;
mod spinning;
mod strategy;
mod traps;
mod unsupported;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use sim_os::PauseMode;

use self::budget::Budget;
use self::listed::PauseDecisions;
use self::priorities::{PrioritySchedule, Visit};
use self::spinning::Laps;
use self::strategy::{LOOP_VISITS, Strategy};
pub(crate) use self::traps::PauseTraps;
use self::traps::Trap;
use crate::abi::MILLISECOND;
use crate::guest::{Guest, JobId};
use crate::scheduler::CALL_TIME;
use crate::termination::Termination;
use crate::thread::Tid;

/// A thread spends at most `1 / PAUSED_SHARE` of its time in pauses, so that they do not cause timeouts.
const PAUSED_SHARE: u64 = 4;

/// The time that a thread may spend in pauses beyond that share.
const PAUSED_BURST: u64 = 250 * MILLISECOND;

/// For how many steps a pause makes others unlikely. Without a limit, one pause of an idle thread could shield all the
/// work of a fast program.
const HEAD_START: u64 = 16;

/// Why a thread has stopped between two system calls.
#[derive(Clone, Copy)]
enum Suspension {
    Pause { until: u64 },
    Yield,
}

/// What a thread does after it has reached a trap.
pub(crate) enum AfterTrap {
    Continues,
    Suspended,
}

/// A machine's state for pauses.
pub(crate) struct Pauses {
    strategy: Option<Strategy>,
    /// If there is one, it selects the traps and the pauses instead of `strategy`.
    priorities: Option<PrioritySchedule>,
    decisions: PauseDecisions,
    exempt_jobs: BTreeSet<Tid>,
    budget: Budget,
    suspended: BTreeMap<Tid, Suspension>,
    /// The number of suspensions so far.
    suspensions: u64,
    /// The number of pauses that could have begun in the current step.
    occasions: u64,
    /// The steps that remain of the last pause's [`HEAD_START`].
    head_start: u64,
}

impl Pauses {
    pub(crate) fn new(mode: PauseMode, salt: u64) -> Self {
        let mut strategy = Strategy::draw(mode, salt);
        let priorities =
            strategy.and_then(|it| PrioritySchedule::draw(mode, salt, it.is_spare_seed));
        if let Some(strategy) = &mut strategy {
            strategy.searches_loops &= priorities.is_none();
        }
        Self {
            strategy,
            priorities,
            decisions: PauseDecisions::default(),
            exempt_jobs: BTreeSet::new(),
            budget: Budget::new(strategy.is_some_and(|it| it.searches_loops)),
            suspended: BTreeMap::new(),
            suspensions: 0,
            occasions: 0,
            head_start: 0,
        }
    }

    /// Returns the strategy, unless traps have recently cost too much.
    fn affordable(&self) -> Option<Strategy> {
        let mut strategy = self.strategy.filter(|_| self.budget.allows_pause())?;
        strategy.searches_loops = self.budget.allows_loop_search();
        Some(strategy)
    }

    fn apply_to(&self, job: JobId) -> bool {
        self.strategy.is_some() && !self.exempt_jobs.contains(&job.0)
    }

    pub(crate) const fn has_priorities(&self) -> bool {
        self.priorities.is_some()
    }

    /// Returns the thread with the highest priority, or `None` if the threads have none.
    pub(crate) fn most_urgent(&self, threads: impl Iterator<Item = Tid>) -> Option<Tid> {
        let priorities = self.priorities.as_ref()?;
        threads.max_by_key(|tid| priorities.priority(*tid))
    }

    /// Whether any thread has paused or yielded yet.
    pub(crate) const fn have_begun(&self) -> bool {
        self.suspensions > 0
    }

    fn next_pause_end(&self) -> Option<u64> {
        let ends = self.suspended.values().filter_map(|suspension| match suspension {
            Suspension::Pause { until } => Some(*until),
            Suspension::Yield => None,
        });
        ends.min()
    }

    fn note_suspension(&mut self, tid: Tid, suspension: Suspension) {
        self.suspended.insert(tid, suspension);
        self.suspensions += 1;
    }
}

/// A thread's state for pauses.
#[derive(Default)]
pub(crate) struct ThreadPauses {
    /// The trap at which the thread has paused, and which it reaches again when it continues.
    paused_at: Option<u64>,
    /// The time from which the thread's pauses are within their share.
    repaid_at: u64,
    /// The laps since the last system call, by the address of the trap.
    laps: BTreeMap<u64, Laps>,
    /// The laps since then at the traps of [`loops`].
    loop_laps: u32,
}

impl ThreadPauses {
    pub(crate) fn note_call(&mut self) {
        self.paused_at = None;
        self.laps.clear();
        self.loop_laps = 0;
    }
}

impl Guest {
    /// Makes all threads switch only at system calls. Call this before any program runs.
    pub fn disable_pauses(&mut self) {
        (self.pauses.strategy, self.pauses.priorities) = (None, None);
    }

    /// Leaves out the search for loops and the priorities. A machine that serves requests needs neither, because it repeats its
    /// operations and makes system calls between them. Call this before any program runs.
    pub fn skip_searches_for_rare_races(&mut self) {
        self.pauses.priorities = None;
        if let Some(strategy) = &mut self.pauses.strategy {
            strategy.searches_loops = false;
        }
        self.pauses.budget = Budget::new(false);
    }

    /// Makes the threads of a job switch only at system calls. Call this before the job runs.
    pub fn exempt_from_pauses(&mut self, job: JobId) {
        self.pauses.exempt_jobs.insert(job.0);
    }

    pub(crate) fn job_has_pauses(&self) -> bool {
        self.pauses.apply_to(self.process.job)
    }

    /// Whether the threads of the current process can pause. If nobody else can see its memory, a pause would have the
    /// same effect as a stall at a system call.
    pub(crate) fn may_pause(&self) -> bool {
        self.job_has_pauses() && self.shares_memory()
    }

    /// Whether any other thread can see some memory of the current one.
    pub(crate) fn shares_memory(&self) -> bool {
        self.process.memory.borrow().is_shared()
    }

    /// Sets and arms traps before the current thread runs.
    pub(crate) fn prepare_traps(&mut self) -> Result<(), Termination> {
        let Some(strategy) = self.pauses.strategy else { return Ok(()) };
        self.pauses.occasions = 0;
        self.pauses
            .suspended
            .retain(|tid, _| *tid != self.current && self.threads.contains_key(tid));
        if !self.may_pause() {
            return Ok(());
        }
        let mut memory = self.process.memory.borrow_mut();
        let [entry, loader] = [libc::AT_ENTRY, libc::AT_BASE].map(|it| memory.auxiliary_value(it));
        let (table, pauses) = (&mut memory.traps, &mut self.pauses);
        let mut new_sites = Vec::new();
        for code in table.code.iter_mut().filter(|it| !it.has_pause_traps && !it.was_writable) {
            code.has_pause_traps = true;
            // Lazy binding would use up the pauses, and it has no races of interest.
            if loader.is_some_and(|base| code.is_of_file_at(base))
                && !code.file.pause_sites().implements_threads
            {
                continue;
            }
            let is_program = entry.is_some_and(|it| code.addresses.contains(&it));
            let sites = match &pauses.priorities {
                Some(priorities) => priorities.select(&code.file, is_program),
                None => strategy.select(code.file.pause_sites()),
            };
            let mapped = sites
                .into_iter()
                .filter_map(|(offset, kind)| Some((code.address_of(offset)?, kind)));
            new_sites.extend(mapped);
        }
        table.pauses.add(&self.tracee, new_sites)?;
        if !pauses.suspended.is_empty() {
            table.pauses.watch(&self.tracee, pauses.suspensions)?;
        }
        pauses.head_start = pauses.head_start.saturating_sub(1);
        pauses.budget.count_step();
        table.pauses.arm_rested(&self.tracee, pauses.budget.traps_to_arm())
    }

    /// Removes the traps from code that the program is about to make writable.
    pub(crate) fn release_code(&self, range: &Range<u64>) -> Result<(), Termination> {
        let table = &mut self.process.memory.borrow_mut().traps;
        for code in table.code.iter_mut().filter(|it| it.overlaps(range)) {
            code.was_writable = true;
            table.pauses.remove(&self.tracee, &code.addresses)?;
        }
        Ok(())
    }

    /// Handles a fault of the current thread, or returns `None` if no trap for pauses has caused it.
    pub(crate) fn visit_trap(&mut self) -> Result<Option<AfterTrap>, Termination> {
        let address = self.thread().registers.rip;
        let trap = self.process.memory.borrow_mut().traps.pauses.armed_at(address).copied();
        let Some(trap) = trap else { return Ok(None) };
        if trap.loop_time.is_some() {
            return self.pass_loop_trap(trap).map(Some);
        }
        // The size of the sample already limits the first visits.
        if !trap.is_new {
            self.pauses.budget.count_stop(trap.kind);
        }
        let has_paused_here = self.thread_mut().pauses.paused_at.take() == Some(address);
        if !has_paused_here && !trap.kind.suggests_waiting() {
            let drawn = self.draw_pause(trap);
            if self.offer_pause(drawn) {
                self.thread_mut().pauses.paused_at = Some(address);
                return Ok(Some(AfterTrap::Suspended));
            }
        }
        self.pass_trap(trap).map(Some)
    }

    /// Returns for how many nanoseconds the seed pauses the current thread here, if it does.
    fn draw_pause(&mut self, trap: Trap) -> Option<u64> {
        let now = self.clock.now;
        self.pauses.occasions += 1;
        let has_time = self.thread().pauses.repaid_at <= now + PAUSED_SHARE * PAUSED_BURST;
        let strategy = self.pauses.affordable().filter(|_| has_time && self.may_pause())?;
        if self.pauses.has_priorities() {
            return self.with_visit(trap, PrioritySchedule::pause);
        }
        let thread = self.thread();
        let is_in_loop = trap.visits >= LOOP_VISITS.start
            && thread.pauses.laps.contains_key(&thread.registers.rip);
        if strategy.searches_loops && !is_in_loop {
            return None;
        }
        let would_overlap =
            self.pauses.head_start > 0 && self.pauses.next_pause_end().is_some_and(|end| end > now);
        strategy.pause(now, self.pauses.occasions, trap.kind, would_overlap)
    }

    /// Shows the current thread's visit of a trap to the priority schedule, if there is one.
    fn with_visit<T>(
        &mut self,
        trap: Trap,
        examine: impl FnOnce(&mut PrioritySchedule, &Visit<'_>) -> Option<T>,
    ) -> Option<T> {
        let (now, address) = (self.clock.now, self.thread().registers.rip);
        let is_any_paused = self.pauses.next_pause_end().is_some_and(|end| end > now);
        let priorities = self.pauses.priorities.as_mut()?;
        let memory = self.process.memory.borrow();
        let program = memory.program_code().filter(|it| it.addresses.contains(&address));
        let in_program = program.map(|it| (&*it.file, it.offset_of(address)));
        examine(priorities, &Visit { now, address, kind: trap.kind, in_program, is_any_paused })
    }

    /// Whether the priority schedule counts further visits of a trap.
    fn awaits_further_visits(&mut self, trap: Trap) -> bool {
        let wanted = |it: &mut PrioritySchedule, visit: &Visit<'_>| {
            it.candidates(visit).map(|_| it.visits_per_trap)
        };
        self.pauses.has_priorities()
            && self.pauses.budget.traps_to_arm() > 0
            && self.with_visit(trap, wanted).is_some_and(|visits| trap.visits + 1 < visits)
    }

    /// Pauses the current thread if a pause was drawn, and returns whether its step has ended.
    pub(crate) fn offer_pause(&mut self, drawn: Option<u64>) -> bool {
        let Some(length) = self.decide_pause(drawn) else { return false };
        let now = self.clock.now;
        let repaid_at = &mut self.thread_mut().pauses.repaid_at;
        *repaid_at = now.max(*repaid_at).saturating_add(length.saturating_mul(PAUSED_SHARE));
        self.pauses.head_start = HEAD_START;
        self.suspend(Suspension::Pause { until: now.saturating_add(length) }, length);
        true
    }

    fn suspend(&mut self, suspension: Suspension, length: u64) {
        // The thread may have read the clock through the vDSO, which runs ahead by less than the time of a call.
        self.clock.now += CALL_TIME;
        self.thread_mut().not_before = self.clock.now.saturating_add(length);
        self.pauses.note_suspension(self.current, suspension);
    }
}
