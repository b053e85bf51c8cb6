//! Runs that are watched: the one place where a run can be told to stop.
//!
//! Every run goes through `run`, which shows its position to the watch of its thread after every thousand events, or
//! sooner if it is watched [`closely`]. A run that is told to stop has no result, and neither has the code that asked for
//! it: it unwinds up to [`watched`].

use std::cell::{Cell, RefCell};
use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::rc::Rc;

use sim_core::engine::Simulator;
use sim_core::process::host::{Caveat, Host};
use sim_core::process::on_own_thread;
use sim_core::{Duration, Time};
use tracing::dispatcher;

use crate::run::stopwatch::Stopwatch;
use crate::run::{panics, signals};

/// The position of a run.
#[derive(Clone, Copy, Debug)]
pub struct Position {
    /// The simulated time that it has reached.
    pub now: Time,
    /// The simulated time at which it ends.
    pub end: Time,
    /// The number of its events so far.
    pub events: u64,
}

type Watch = Rc<dyn Fn(Position) -> ControlFlow<()>>;

thread_local! {
    /// Sees the runs of this thread.
    static WATCH: RefCell<Option<Watch>> = const { RefCell::new(None) };
    /// The pace of the runs of this thread, while they are watched closely.
    static PACE: Cell<Option<Pace>> = const { Cell::new(None) };
}

/// The number of events after which a run shows its position.
const A_PART: u64 = 1_000;

/// The number of events between two looks at a run that is watched [`closely`]. An event of a state machine takes
/// nanoseconds and one of an interpreted program can take a second, so the number adapts to the real time they take.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Pace(u64);

impl Pace {
    /// The pace of runs whose speed is not yet known.
    pub const SLOWEST: Self = Self(1);

    /// The pace after a part of a run that took this long.
    fn after(self, took: Duration) -> Self {
        const LONG: Duration = Duration::from_millis(10);
        if took < LONG { Self((2 * self.0).min(A_PART)) } else { Self::SLOWEST }
    }
}

/// Unwinds from a run that was told to stop.
struct Stopped;

/// What a run has shown besides the state of its simulation.
pub(crate) struct Observed {
    /// The place of its panic, if there was one.
    pub(crate) place: Option<String>,
    pub(crate) caveats: Vec<Caveat>,
}

/// Runs a simulation to its end.
pub(crate) fn run(simulation: &mut dyn Simulator) -> Observed {
    run_until(simulation, || false)
}

/// The same, but only until the caller has seen enough of the run.
pub(crate) fn run_until(simulation: &mut dyn Simulator, is_enough: impl Fn() -> bool) -> Observed {
    let (watch, pace) = (WATCH.with_borrow(Option::clone), Cell::new(PACE.get()));
    let (mut place, mut caveats) = (None, Vec::new());
    if simulation.is_service() {
        // The other thread hears of the run what this one would: notes of the service, and places of panics.
        let notes = dispatcher::get_default(Clone::clone);
        let (seed, note) = (panics::seed(), crate::notes::writer());
        on_own_thread(&mut || {
            let host =
                Host { seed, note, delays_tasks: true, captures_output: true, ..Host::default() };
            caveats = dispatcher::with_default(&notes, || {
                host.run(&mut || place = go(simulation, watch.as_ref(), &pace, &is_enough))
            });
        });
    } else {
        place = go(simulation, watch.as_ref(), &pace, is_enough);
    }
    PACE.set(pace.get());
    Observed { place, caveats }
}

fn go(
    simulation: &mut dyn Simulator,
    watch: Option<&Watch>,
    pace: &Cell<Option<Pace>>,
    is_enough: impl Fn() -> bool,
) -> Option<String> {
    loop {
        let timed = pace.get().map(|pace| (pace, Stopwatch::start()));
        let events = timed.map_or(A_PART, |(pace, _)| pace.0);
        let (goes_on, place) = panics::quietly(|| simulation.run_some(events));
        pace.set(timed.map(|(pace, clock)| pace.after(clock.elapsed())));
        if !goes_on || is_enough() {
            return place;
        }
        let Some(watch) = watch else { continue };
        let (now, end) = (simulation.now(), simulation.world().end);
        if watch(Position { now, end, events: simulation.counters().events }).is_break() {
            resume_unwind(Box::new(Stopped));
        }
    }
}

/// Does some work, and shows the runs in it to `watch`, which may stop them. Then the work has no result. A watch around
/// this one sees the runs too.
pub fn watched<T>(
    watch: impl Fn(Position) -> ControlFlow<()> + 'static,
    work: impl FnOnce() -> T,
) -> Option<T> {
    let outer = WATCH.take();
    let is_stopped_by_outer = Rc::new(Cell::new(false));
    let both: Watch = {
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
        Err(panic) if panic.is::<Stopped>() && !is_stopped_by_outer.get() => None,
        Err(panic) => resume_unwind(panic),
    }
}

/// Like [`watched`], for a watch that must be prompt even if events are slow. `pace` carries over to the next call.
pub fn closely<T>(
    pace: &mut Pace,
    watch: impl Fn(Position) -> ControlFlow<()> + 'static,
    work: impl FnOnce() -> T,
) -> Option<T> {
    /// Restores the pace around this call, also when an outer watch stops the work.
    struct Outer(Option<Pace>);
    impl Drop for Outer {
        fn drop(&mut self) {
            PACE.set(self.0);
        }
    }
    let _outer = Outer(PACE.replace(Some(*pace)));
    let done = watched(watch, work);
    *pace = PACE.get().unwrap_or(Pace::SLOWEST);
    done
}

/// Does some work whose result can be missed; `None` if a signal asked the process to end, and its runs take too long.
pub fn in_time<T>(work: impl FnOnce() -> T) -> Option<T> {
    let watch = |_| match signals::is_late() {
        true => ControlFlow::Break(()),
        false => ControlFlow::Continue(()),
    };
    watched(watch, work)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_pace_grows_while_events_are_fast_and_drops_when_they_are_slow() {
        let fast = |pace: Pace, _| pace.after(Duration::from_micros(1));
        assert_eq!((0..3).fold(Pace::SLOWEST, fast), Pace(8));
        let fastest = (0..100).fold(Pace::SLOWEST, fast);
        assert_eq!(fastest, Pace(A_PART));
        assert_eq!(fastest.after(Duration::from_secs(1)), Pace::SLOWEST);
    }
}
