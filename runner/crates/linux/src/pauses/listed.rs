//! Reports the pauses of a run, and replaces the seed's pauses with those of a list.
//!
//! The list of all reported pauses repeats the run exactly. Each of them becomes due in the step in which it happened,
//! so its trap is armed already, and nothing here changes the traps.

use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};

use sim_core::internal::report::{Warning, warn};
use sim_core::{Duration, Time};
use sim_probe::{CodeSite, Observation, Pause};

use crate::guest::Guest;
use crate::termination::Termination;
use crate::thread::Tid;

/// The decisions about pauses on one machine.
#[derive(Default)]
pub(super) struct PauseDecisions {
    listed: Option<BTreeMap<Tid, ListedPauses>>,
    /// How often each trap has been visited in the current step. This is only counted for a probe.
    visits: BTreeMap<u64, u32>,
}

/// The listed pauses that one thread has yet to take.
#[derive(Default)]
struct ListedPauses {
    /// Those whose time has not come, the earliest last.
    later: Vec<Pause>,
    /// The others, by their address. No queue is empty.
    due: BTreeMap<u64, VecDeque<Pause>>,
}

impl ListedPauses {
    /// Counts a visit of a trap, and returns the length of the pause there.
    fn visit(&mut self, address: u64) -> Option<u64> {
        let queue = self.due.get_mut(&address)?;
        if queue[0].skip > 0 {
            queue[0].skip -= 1;
            return None;
        }
        let pause = queue.pop_front()?;
        if queue.is_empty() {
            self.due.remove(&address);
        }
        Some(pause.length.as_nanos())
    }
}

impl PauseDecisions {
    /// Whether a listed pause is waiting for a thread to visit `address`.
    pub(super) fn is_due(&self, thread: Tid, address: u64) -> bool {
        let listed = self.listed.as_ref().and_then(|threads| threads.get(&thread));
        listed.is_some_and(|it| it.due.contains_key(&address))
    }
}

impl Guest {
    /// Makes threads take these pauses instead of those that the seed draws. Call this before any program runs.
    pub fn pause_only(&mut self, pauses: &[Pause]) {
        let threads = self.pauses.decisions.listed.insert(BTreeMap::new());
        for pause in pauses {
            threads.entry(pause.thread).or_default().later.push(pause.clone());
        }
        threads.values_mut().for_each(|it| it.later.sort_by_key(|pause| Reverse(pause.after)));
    }

    /// Arms the traps of the current thread's due pauses, whether or not the seed has selected them.
    pub(crate) fn arm_listed_pauses(&mut self) -> Result<(), Termination> {
        self.pauses.decisions.visits.clear();
        // A process can begin to share memory within a step, so `may_pause` would be too strict.
        if !self.job_has_pauses() {
            return Ok(());
        }
        let listed = &mut self.pauses.decisions.listed;
        let Some(listed) = listed.as_mut().and_then(|it| it.get_mut(&self.current)) else {
            return Ok(());
        };
        let table = &mut self.process.memory.borrow_mut().traps;
        while let Some(pause) = listed.later.pop_if(|it| it.after.as_nanos() <= self.clock.now) {
            // Thread IDs are used again after a power cut.
            if Some(pause.after.as_nanos()) < self.clock.booted_at {
                continue;
            }
            let CodeSite { file, offset } = &pause.site;
            let mut mappings =
                table.code.iter().filter(|it| *it.name == **file && !it.was_writable);
            let found = mappings.find_map(|code| {
                Some((code.address_of(*offset)?, code.file.site_kind_at(*offset)?))
            });
            let Some((address, kind)) = found else {
                let text = "`pause_only` lists a place at which its thread cannot pause, probably because the \
                            program has changed; only the variations under `regression` can find the race then";
                warn(Warning::new("unknown pause", text));
                continue;
            };
            if table.pauses.armed_at(address).is_none() {
                table.pauses.add(&self.tracee, vec![(address, kind)])?;
            }
            listed.due.entry(address).or_default().push_back(pause);
        }
        listed.due.keys().try_for_each(|address| table.pauses.arm(&self.tracee, *address))
    }

    /// Returns for how many nanoseconds the current thread pauses at the trap that it has reached.
    pub(super) fn decide_pause(&mut self, drawn: Option<u64>) -> Option<u64> {
        let address = self.thread().registers.rip;
        let length = match &mut self.pauses.decisions.listed {
            Some(threads) => threads.get_mut(&self.current).and_then(|it| it.visit(address)),
            None => drawn,
        };
        if self.probe.is_some() {
            let visits = self.pauses.decisions.visits.entry(address).or_default();
            let skip = std::mem::replace(visits, *visits + 1);
            if let Some(pause) = length.and_then(|it| self.describe_pause(address, skip, it)) {
                self.report_pause(&pause);
            }
        }
        length
    }

    /// Reports the pauses that could replace a yield of the current thread, which has just passed the trap at `address`.
    pub(super) fn report_yield(&self, address: u64, length: u64) {
        let Some(probe) = &self.probe else { return };
        // The next instruction is only a site for pauses if this one is atomic.
        let sites = [self.thread().registers.rip, address].into_iter();
        for pause in sites.filter_map(|it| self.describe_pause(it, 0, length)) {
            probe.report(Observation::Yielded(&pause));
        }
    }

    fn describe_pause(&self, address: u64, skip: u32, length: u64) -> Option<Pause> {
        let memory = self.process.memory.borrow();
        let (file, offset) = memory.traps.locate(address)?;
        Some(Pause {
            thread: self.current,
            site: CodeSite { file: file.into(), offset },
            after: Time::from_nanos(self.clock.now),
            skip,
            length: Duration::from_nanos(length),
        })
    }
}
