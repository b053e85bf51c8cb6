//! Runs the cells of a grid on one set of threads, whose unit of work is a cell and a seed.
//!
//! The threads run ahead of the caller, which still gets the result of each cell from that cell's own sweep, in order. That
//! sweep begins with the runs that are finished, and does the others itself. Only an [`EarlyStop`] can therefore change a
//! result. The threads last as long as the grid, so they keep their snapshots of programs from one cell to the next.

use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{self, Receiver, Sender};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;

use sim_core::Duration;
use sim_run::process::stopwatch::{Stopwatch, real};
use sim_run::process::{signals, watch};
use sim_run::scenario::RunnableScenario;
use sim_run::seed::seed_runner::{SeedRunner, WorkerOptions};
use sim_text::host;

use super::{
    AHEAD, FinishedRun, SeedProgress, SetOnDrop, SummaryDetail, SweepEvent, TICK, ThreadStatus,
    describe_slow_seeds, under_way,
};
use crate::budget::TimeBudget;
use crate::conclusion::{Sweep, SweepResult};
use crate::verdict::summary::SweepSummary;

/// A progress notification while the caller waits for a cell.
pub enum GridEvent<'a> {
    /// The cell with this index has failed before its turn. Holds the summary of its first runs.
    Failure(usize, &'a SweepSummary),
    /// The threads have finished this many runs of any cell, and these seeds are still running.
    Waits(u64, &'a [SeedProgress]),
}

/// The threads of a grid.
pub struct GridWorkers<'w> {
    sweeps: &'w [Sweep<'w>],
    shared: &'w Shared<'w>,
    units: Sender<Unit>,
    results: Receiver<(Unit, Option<FinishedRun>)>,
    cells: Vec<CellProgress>,
    /// The number of units that the threads have not answered.
    pending: u64,
    finished: u64,
    /// The last cell that has failed, if that ends the grid.
    last_failure: Option<usize>,
}

/// What ends a grid at once, so that the caller can report the runs that are finished. Only tables end in that way.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum EarlyStop {
    /// Nothing does. After an interruption, the runs of the current cell get some time to finish.
    Never,
    /// An interruption.
    AtInterruption,
    /// An interruption or a failure. The cells before the one that has failed still finish their first seed.
    AtFailure,
}

/// The runs with which the sweep of a cell begins.
pub struct FirstRuns<'w> {
    sweep: &'w Sweep<'w>,
    finished: Vec<FinishedRun>,
    budget: TimeBudget,
}

impl FirstRuns<'_> {
    /// Returns the runs of the cell, as [`Sweep::run`] would.
    pub fn complete(
        self,
        detail: SummaryDetail,
        on_event: impl FnMut(&SweepSummary, SweepEvent<'_>) -> ControlFlow<()>,
    ) -> SweepResult {
        self.sweep.run_after(self.finished, self.budget, detail, on_event)
    }
}

#[derive(Clone, Copy)]
struct Unit {
    cell: usize,
    seed: u64,
}

#[derive(Default)]
struct CellProgress {
    /// The seeds that the threads may run, and have not been given yet.
    unqueued: Range<u64>,
    pending: u64,
    runs: BTreeMap<u64, FinishedRun>,
    has_reported_failure: bool,
}

/// What the threads read.
struct Shared<'w> {
    cells: Vec<SharedCell<'w>>,
    units: Mutex<Receiver<Unit>>,
    running: Vec<ThreadStatus>,
    budget: TimeBudget,
    early_stop: EarlyStop,
    clock: Stopwatch,
    stop: &'w AtomicBool,
    /// Aborts the runs that are in progress.
    is_over: Arc<AtomicBool>,
}

struct SharedCell<'w> {
    scenario: &'w RunnableScenario,
    notes: WorkerOptions,
    /// The first seed that is no longer wanted, even if it is running.
    end: Arc<AtomicU64>,
}

/// Calls `work` with the threads for these sweeps, which must have the same number of jobs. `budget` is that of all of them.
///
/// # Panics
/// Panics if there are no sweeps.
pub fn with_workers<T>(
    sweeps: &[Sweep<'_>],
    budget: TimeBudget,
    early_stop: EarlyStop,
    work: impl FnOnce(&mut GridWorkers<'_>) -> T,
) -> T {
    let settings = &sweeps.first().expect("a grid has a cell").settings;
    let ((units, unit_queue), (result_queue, results)) = (mpsc::channel(), mpsc::channel());
    let cells = sweeps.iter().map(|sweep| SharedCell {
        scenario: sweep.scenario,
        notes: sweep.notes(),
        end: Arc::new(AtomicU64::new(u64::MAX)),
    });
    let shared = &Shared {
        cells: cells.collect(),
        units: Mutex::new(unit_queue),
        running: (0..settings.jobs).map(|_| ThreadStatus::idle()).collect(),
        budget,
        early_stop,
        clock: Stopwatch::start(),
        stop: settings.stop,
        is_over: Arc::default(),
    };
    thread::scope(|threads| {
        for status in &shared.running {
            let results = result_queue.clone();
            host::spawn(threads, "worker of a grid", move || shared.serve(status, &results));
        }
        drop(result_queue);
        let _is_over = SetOnDrop(&shared.is_over);
        let cells = sweeps.iter().map(|_| CellProgress::default()).collect();
        let (pending, finished) = (0, 0);
        work(&mut GridWorkers {
            sweeps,
            shared,
            units,
            results,
            cells,
            pending,
            finished,
            last_failure: None,
        })
    })
}

impl<'w> GridWorkers<'w> {
    /// Lets the threads work on these cells. The first seed of each runs before any other.
    pub fn start(&mut self, cells: Range<usize>) {
        for cell in cells {
            let Range { start, end } = self.sweeps[cell].settings.seeds;
            // With more seeds, a cell keeps all threads busy by itself. With a budget, only its sweep knows how many fit.
            let is_small = end - start <= AHEAD && self.shared.budget.left().is_none();
            self.cells[cell].unqueued = start..if is_small { end } else { end.min(start + 1) };
            self.queue(cell, 1);
        }
    }

    /// Takes the runs of a cell, after [waiting for it](Self::wait_for).
    pub fn take(&mut self, cell: usize) -> FirstRuns<'w> {
        let count = self.first_runs(cell).count();
        let finished = std::mem::take(&mut self.cells[cell].runs).into_values().take(count);
        let budget = self.shared.budget.share(self.sweeps.len() - cell);
        FirstRuns { sweep: &self.sweeps[cell], finished: finished.collect(), budget }
    }

    /// Whether an interruption has ended the grid [early](EarlyStop).
    #[must_use]
    pub fn is_interrupted(&self) -> bool {
        self.shared.early_stop != EarlyStop::Never && self.shared.stop.load(Ordering::Relaxed)
    }

    /// Whether the failure of a later cell ends the grid [early](EarlyStop::AtFailure).
    #[must_use]
    pub fn has_failure_after(&self, cell: usize) -> bool {
        self.last_failure > Some(cell)
    }

    /// Aborts the runs in progress, and returns those that have not stopped in time.
    pub fn abort(&mut self, patience: Duration) -> Vec<SeedProgress> {
        self.shared.is_over.store(true, Ordering::Relaxed);
        let deadline = self.shared.clock.elapsed().saturating_add(patience);
        loop {
            while let Ok((unit, run)) = self.results.try_recv() {
                self.add(unit, run, &mut |_| {});
            }
            let now = self.shared.clock.elapsed();
            if self.pending == 0 || now >= deadline {
                return under_way(&self.shared.running, now);
            }
            if let Ok((unit, run)) = self.results.recv_timeout(real(TICK)) {
                self.add(unit, run, &mut |_| {});
            }
        }
    }

    /// Returns the cells from `first` up to the last one that has a finished run.
    #[must_use]
    pub fn begun(&self, first: usize) -> Range<usize> {
        let last = (first..self.cells.len()).rfind(|cell| self.first_runs(*cell).next().is_some());
        first..last.map_or(first, |last| last + 1)
    }

    fn queue(&mut self, cell: usize, most: u64) {
        let progress = &mut self.cells[cell];
        for seed in progress.unqueued.by_ref().take(most as usize) {
            self.units.send(Unit { cell, seed }).expect("the queue outlives the workers");
            progress.pending += 1;
            self.pending += 1;
        }
    }

    /// Waits until the threads are done with a cell. Call this for the cells in order. Returns the seeds that are
    /// [overdue](SweepEvent::Overdue), if there are any.
    pub fn wait_for(
        &mut self,
        cell: usize,
        on_event: &mut dyn FnMut(GridEvent<'_>),
    ) -> Option<Vec<SeedProgress>> {
        // Finished runs wait in memory, so only the next few cells get all their seeds.
        let (mut ahead, most) = (0, AHEAD * self.shared.running.len() as u64);
        for next in cell..self.cells.len() {
            self.queue(next, AHEAD);
            ahead += self.cells[next].pending + self.cells[next].runs.len() as u64;
            if ahead >= most {
                break;
            }
        }
        // A sweep that has seeds left starts threads of its own, which must not compete with these.
        let has_seeds_left = self.cells[cell].unqueued.end < self.sweeps[cell].settings.seeds.end;
        let (mut reported, mut interrupted_at) = (self.shared.clock.elapsed(), None);
        while self.cells[cell].pending > 0 || has_seeds_left && self.pending > 0 {
            if let Ok((unit, run)) = self.results.recv_timeout(real(TICK)) {
                self.add(unit, run, on_event);
            }
            // This is only set here if a thread has panicked. The end of the scope passes that on.
            if self.shared.is_over.load(Ordering::Relaxed) || self.is_interrupted() {
                break;
            }
            let now = self.shared.clock.elapsed();
            if now < reported.saturating_add(TICK) {
                continue;
            }
            reported = now;
            let running = under_way(&self.shared.running, now);
            signals::set_slow_seeds(describe_slow_seeds(&running));
            if !self.shared.stop.load(Ordering::Relaxed) {
                on_event(GridEvent::Waits(self.finished, &running));
            } else if now >= interrupted_at.get_or_insert(now).saturating_add(signals::GRACE) {
                return Some(running);
            }
        }
        signals::set_slow_seeds(String::new());
        None
    }

    fn add(
        &mut self,
        unit: Unit,
        run: Option<FinishedRun>,
        on_event: &mut dyn FnMut(GridEvent<'_>),
    ) {
        let Unit { cell, seed } = unit;
        let progress = &mut self.cells[cell];
        progress.pending -= 1;
        self.pending -= 1;
        self.finished += u64::from(run.is_some());
        progress.runs.extend(run.map(|run| (seed, run)));
        if progress.has_reported_failure
            || !self.first_runs(cell).any(|run| run.report.violated().is_some())
        {
            return;
        }
        // If the violation is expected, a real failure is only reported in the cell's turn.
        self.cells[cell].has_reported_failure = true;
        let summary = self.summary(cell);
        if !summary.has_failed() {
            return;
        }
        if self.sweeps[cell].settings.fail_fast {
            self.shared.cells[cell].end.store(summary.seeds.start + summary.ran, Ordering::Relaxed);
        }
        if self.shared.early_stop == EarlyStop::AtFailure {
            self.last_failure = self.last_failure.max(Some(cell));
            for (other, shared) in self.shared.cells.iter().enumerate() {
                let first = self.sweeps[other].settings.seeds.start;
                shared.end.fetch_min(
                    first.saturating_add((Some(other) < self.last_failure).into()),
                    Ordering::Relaxed,
                );
            }
        }
        on_event(GridEvent::Failure(cell, &summary));
    }

    /// Returns the finished runs of a cell, up to the first seed that is missing.
    fn first_runs(&self, cell: usize) -> impl Iterator<Item = &FinishedRun> {
        let runs = self.cells[cell].runs.iter().zip(self.sweeps[cell].settings.seeds.clone());
        runs.map_while(|((seed, run), expected)| (*seed == expected).then_some(run))
    }

    /// Summarises the finished runs of a cell that have not been taken, up to the first seed that is missing.
    #[must_use]
    pub fn summary(&self, cell: usize) -> SweepSummary {
        let Sweep { scenario, settings, .. } = &self.sweeps[cell];
        let mut summary = SweepSummary::of(scenario, settings.seeds.clone(), settings.remembered);
        self.first_runs(cell).for_each(|run| summary.add(&run.report));
        summary
    }
}

impl<'w> Shared<'w> {
    /// The main loop of a thread.
    fn serve(&self, status: &ThreadStatus, results: &Sender<(Unit, Option<FinishedRun>)>) {
        let stops_others = SetOnDrop(&self.is_over);
        status.output.listen();
        let mut current: Option<(usize, SeedRunner<'w>)> = None;
        let next = || self.units.lock().unwrap_or_else(PoisonError::into_inner).recv();
        while let Ok(unit) = next() {
            let SharedCell { scenario, notes, end } = &self.cells[unit.cell];
            let is_stopped = [self.stop, &self.is_over].iter().any(|it| it.load(Ordering::Relaxed));
            let is_wanted = !is_stopped && unit.seed < end.load(Ordering::Relaxed);
            let run = is_wanted.then(|| {
                current.take_if(|(cell, _)| *cell != unit.cell);
                let (_, worker) = current
                    .get_or_insert_with(|| (unit.cell, scenario.worker().with_options(*notes)));
                self.run(worker, unit, status)
            });
            // The receiver is gone once the grid is over.
            let _ = results.send((unit, run.flatten()));
        }
        std::mem::forget(stops_others);
    }

    /// Returns `None` if the run has been aborted.
    fn run(
        &self,
        worker: &mut SeedRunner<'_>,
        unit: Unit,
        status: &ThreadStatus,
    ) -> Option<FinishedRun> {
        let share = self.budget.share(self.cells.len() - unit.cell);
        // With a budget, this is the first seed of its cell. In a table, some of those take ten times as long as others.
        let budget = if self.early_stop == EarlyStop::Never { share } else { share.extended() };
        let (is_over, position) = (Arc::clone(&self.is_over), Arc::clone(&status.position));
        let end = Arc::clone(&self.cells[unit.cell].end);
        let watch = move |at| {
            position.store(at);
            let is_unwanted = unit.seed >= end.load(Ordering::Relaxed);
            match is_over.load(Ordering::Relaxed) || is_unwanted || budget.ends_after(0) {
                true => ControlFlow::Break(()),
                false => ControlFlow::Continue(()),
            }
        };
        let began = self.clock.elapsed().as_nanos();
        status.since.store(began, Ordering::Relaxed);
        status.seed.store(unit.seed, Ordering::Relaxed);
        let report = watch::watched_adaptively(watch, || worker.run(unit.seed));
        status.seed.store(ThreadStatus::NONE, Ordering::Relaxed);
        let took = Duration::from_nanos(self.clock.elapsed().as_nanos() - began);
        Some(FinishedRun { report: report?, took })
    }
}
