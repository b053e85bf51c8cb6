//! Progress callbacks and cancellation for runs.
//!
//! Each thread can have a progress callback, called its watcher. A run on that thread calls the watcher every 1,000
//! events, or more often inside [`watched_adaptively`]. If the watcher cancels the run, the stack unwinds to
//! [`watched`] and the run produces no result.

use std::cell::{Cell, RefCell};
use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::rc::Rc;

use sim_core::internal::engine::Simulator;
use sim_core::internal::process::host::HostEnvironment;
use sim_core::internal::process::on_own_thread;
use sim_core::internal::report::{Warning, collect_warnings};
use sim_core::{Duration, Time};
use tracing::dispatcher;

use crate::process::stopwatch::Stopwatch;
use crate::process::{panics, signals, std_clocks};

/// The progress of a run.
#[derive(Clone, Copy, Debug)]
pub struct RunProgress {
    /// The current simulated time.
    pub now: Time,
    /// The simulated time at which the run will end.
    pub end: Time,
    /// The number of events so far.
    pub events: u64,
    /// A lower bound on the number of messages that are in flight.
    pub in_flight: u64,
}

impl RunProgress {
    fn of(simulation: &dyn Simulator) -> Self {
        let counters = simulation.counters();
        let gone = counters.delivered + counters.lost + counters.cut + counters.to_the_down;
        let (now, end) = (simulation.now(), simulation.plan().end);
        Self { now, end, events: counters.events, in_flight: counters.sent.saturating_sub(gone) }
    }
}

/// A callback that receives the progress of a run, and can cancel it.
type ProgressCallback = Rc<dyn Fn(RunProgress) -> ControlFlow<()>>;

thread_local! {
    /// The progress callback for runs on this thread.
    static WATCH: RefCell<Option<ProgressCallback>> = const { RefCell::new(None) };
    /// The current number of events between progress callbacks. Only set during a call to [`watched_adaptively`].
    static PACE: Cell<Option<AdaptiveProgressInterval>> = const { Cell::new(None) };
}

/// The maximum number of events between two calls to the progress callback.
const MAX_BATCH: u64 = 1_000;

/// The number of events between progress callbacks. The interval adapts to the speed of the run, because a native state
/// machine handles an event in nanoseconds, whereas an interpreted program can take up to a second.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct AdaptiveProgressInterval {
    events: u64,
    most: u64,
}

impl AdaptiveProgressInterval {
    /// The initial interval, which reports progress after every event. It is used until the speed of the run is known.
    const SLOWEST: Self = Self { events: 1, most: MAX_BATCH };

    /// Returns the number of events to run before the next progress callback, given how long the previous batch of
    /// events took.
    fn after(self, took: Duration) -> Self {
        const LONG: Duration = Duration::from_millis(10);
        Self { events: if took < LONG { (2 * self.events).min(self.most) } else { 1 }, ..self }
    }
}

/// The panic payload used to unwind from a cancelled run.
struct Cancellation;

/// Runs a simulation to its scheduled end, and returns its warnings.
pub(crate) fn run(simulation: &mut dyn Simulator) -> Vec<Warning> {
    session(simulation, resume).1
}

/// Calls `work` on the thread, and with the thread-local state, that the simulation needs. Returns its result and the
/// warnings of the run. All events of a run must be processed in one session.
pub(crate) fn session<T>(
    simulation: &mut dyn Simulator,
    work: impl FnOnce(&mut dyn Simulator) -> T,
) -> (T, Vec<Warning>) {
    /// Restores the thread's watcher when dropped.
    struct WatchGuard(Option<ProgressCallback>);

    impl Drop for WatchGuard {
        fn drop(&mut self) {
            WATCH.set(self.0.take());
        }
    }

    let (watch, seed) = (WATCH.with_borrow(Option::clone), panics::seed());
    // The speed of an earlier run says nothing about this one.
    let pace = PACE.get().map(|pace| AdaptiveProgressInterval { events: 1, ..pace });
    let (mut work, mut done) = (Some(work), None);
    let (is_service, hash_seed) = (simulation.is_service(), simulation.hash_seed());
    let mut run = || {
        let _outer = WatchGuard(WATCH.replace(watch.clone()));
        let _seed_guard = seed.map(panics::enter_seed);
        PACE.set(pace);
        done = work.take().map(|work| collect_warnings(|| std_clocks::simulated(simulation, work)));
    };
    if is_service {
        // A simulated service runs on a separate thread, so copy this thread's log capture settings and current seed to
        // that thread.
        let notes = dispatcher::get_default(Clone::clone);
        let note = crate::process::log_capture::writer();
        on_own_thread(&mut || {
            let host = HostEnvironment { seed, note, delays_tasks: true, captures_output: true };
            dispatcher::with_default(&notes, || host.run(&mut run));
        });
    } else if let Some(seed) = hash_seed {
        with_seeded_hash_maps(seed, &mut run);
    } else {
        run();
    }
    done.expect("the work was called once")
}

/// Calls `run` on a new thread, because the standard library draws the keys of hash maps once for each thread.
#[cfg(feature = "seed-hash-maps")]
#[expect(unsafe_code, reason = "a simulation is not `Send`")]
fn with_seeded_hash_maps(seed: u64, run: &mut dyn FnMut()) {
    let notes = dispatcher::get_default(Clone::clone);
    let mut seeded = || {
        let mut random = sim_core::internal::rng::RngKey::new(seed).draw();
        sim_tokio_system::with_random_words(
            move || random.word(),
            || {
                dispatcher::with_default(&notes, &mut *run);
            },
        );
    };
    // SAFETY: no process exists before the first event, and the engine and its observers hold no lock or other value
    // that is tied to a thread.
    unsafe { sim_tokio_system::lend_to_new_thread(&mut seeded) }
}

#[cfg(not(feature = "seed-hash-maps"))]
fn with_seeded_hash_maps(_: u64, _: &mut dyn FnMut()) {
    unreachable!("only `Catalogue::seed_hash_maps` sets a hash seed");
}

/// Within a [`session`], runs a simulation to its current end. Returns the source location of a panic that stopped it.
pub(crate) fn resume(simulation: &mut dyn Simulator) -> Option<String> {
    resume_until(simulation, &|| false, None)
}

/// Like [`resume`], but stops early once `is_enough` returns true. `after_event` gets the time of each event.
pub(crate) fn resume_until(
    simulation: &mut dyn Simulator,
    is_enough: &dyn Fn() -> bool,
    after_event: Option<&dyn Fn(Time)>,
) -> Option<String> {
    loop {
        let timed = PACE.get().map(|pace| (pace, Stopwatch::start()));
        let events = timed.map_or(MAX_BATCH, |(pace, _)| pace.events);
        let (goes_on, place) = panics::quietly(|| match after_event {
            None => simulation.run_some(events),
            Some(after_event) => (0..events).all(|_| {
                let goes_on = simulation.run_some(1);
                after_event(simulation.now());
                goes_on
            }),
        });
        PACE.set(timed.map(|(pace, clock)| pace.after(clock.elapsed())));
        if !goes_on || is_enough() {
            return place;
        }
        report_progress(simulation);
    }
}

/// Within a [`session`], processes one event. Returns whether the run goes on, and the source location of a panic that
/// stopped it.
pub(crate) fn step(simulation: &mut dyn Simulator) -> (bool, Option<String>) {
    panics::quietly(|| simulation.run_some(1))
}

/// Calls this thread's watcher, and unwinds if it cancels the run.
pub(crate) fn report_progress(simulation: &dyn Simulator) {
    notify(|| RunProgress::of(simulation));
}

/// Lets this thread's watcher cancel long work that is not a run, such as the analysis of a trace.
pub fn cancellation_point() {
    notify(|| RunProgress { now: Time::ZERO, end: Time::MAX, events: 0, in_flight: 0 });
}

fn notify(progress: impl FnOnce() -> RunProgress) {
    let Some(watch) = WATCH.with_borrow(Option::clone) else { return };
    if watch(progress()).is_break() {
        resume_unwind(Box::new(Cancellation));
    }
}

/// Calls `check` with a function that it can poll to learn whether the finished run is still wanted. If the watcher
/// cancels the run, the result is discarded, so that no verdict depends on the wall clock.
pub(crate) fn check<T>(
    simulation: &mut dyn Simulator,
    check: impl FnOnce(&mut dyn Simulator, &dyn Fn() -> bool) -> T,
) -> T {
    let progress = RunProgress::of(simulation);
    let is_cancelled = Cell::new(false);
    let result = check(simulation, &|| {
        let watch = WATCH.with_borrow(Option::clone);
        is_cancelled.set(is_cancelled.get() || watch.is_some_and(|it| it(progress).is_break()));
        !is_cancelled.get()
    });
    if is_cancelled.get() {
        resume_unwind(Box::new(Cancellation));
    }
    result
}

/// Calls `work`, and reports the progress of any simulations that it runs to the `watch` callback. Returns `None` if
/// `watch` cancels a run. If calls to this function are nested, the outer callbacks are invoked as well.
pub fn watched<T>(
    watch: impl Fn(RunProgress) -> ControlFlow<()> + 'static,
    work: impl FnOnce() -> T,
) -> Option<T> {
    let outer = WATCH.take();
    let is_stopped_by_outer = Rc::new(Cell::new(false));
    let both: ProgressCallback = {
        let (outer, by_outer) = (outer.clone(), Rc::clone(&is_stopped_by_outer));
        Rc::new(move |at| {
            by_outer.set(outer.as_ref().is_some_and(|outer| outer(at).is_break()));
            if by_outer.get() { ControlFlow::Break(()) } else { watch(at) }
        })
    };
    WATCH.set(Some(both));
    let done = catch_unwind(AssertUnwindSafe(work));
    WATCH.set(outer);
    match done {
        Ok(done) => Some(done),
        Err(panic) if panic.is::<Cancellation>() && !is_stopped_by_outer.get() => None,
        Err(panic) => resume_unwind(panic),
    }
}

/// Like [`watched`], but calls `watch` more often when events are slow.
pub fn watched_adaptively<T>(
    watch: impl Fn(RunProgress) -> ControlFlow<()> + 'static,
    work: impl FnOnce() -> T,
) -> Option<T> {
    with_pace(Some(AdaptiveProgressInterval::SLOWEST), || watched(watch, work))
}

/// Within [`watched_adaptively`], calls the watcher after every event of `work`. A recorded run needs this, because all
/// of its events become slow at once when a node's state becomes large.
pub(crate) fn event_by_event<T>(work: impl FnOnce() -> T) -> T {
    with_pace(PACE.get().map(|_| AdaptiveProgressInterval { events: 1, most: 1 }), work)
}

fn with_pace<T>(pace: Option<AdaptiveProgressInterval>, work: impl FnOnce() -> T) -> T {
    /// Restores the previous progress interval when dropped, so that it is restored even if an outer callback cancels
    /// the run.
    struct BatchSizeGuard(Option<AdaptiveProgressInterval>);
    impl Drop for BatchSizeGuard {
        fn drop(&mut self) {
            PACE.set(self.0);
        }
    }
    let _outer = BatchSizeGuard(PACE.replace(pace));
    work()
}

/// Runs `work`, which may be abandoned if the process receives a termination signal. If `work` is still running when
/// the process must write its results in order to exit in time, it is cancelled and this function returns `None`.
pub fn unless_interrupted<T>(work: impl FnOnce() -> T) -> Option<T> {
    let watch = |_| match signals::is_late() {
        true => ControlFlow::Break(()),
        false => ControlFlow::Continue(()),
    };
    if signals::is_late() { None } else { watched_adaptively(watch, work) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_pace_grows_while_events_are_fast_and_drops_when_they_are_slow() {
        let fast = |pace: AdaptiveProgressInterval, _| pace.after(Duration::from_micros(1));
        assert_eq!((0..3).fold(AdaptiveProgressInterval::SLOWEST, fast).events, 8);
        let fastest = (0..100).fold(AdaptiveProgressInterval::SLOWEST, fast);
        assert_eq!(fastest.events, MAX_BATCH);
        assert_eq!(fastest.after(Duration::from_secs(1)), AdaptiveProgressInterval::SLOWEST);
    }
}
