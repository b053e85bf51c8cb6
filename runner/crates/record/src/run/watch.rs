//! Runs that are watched: the one place where a run can be told to stop.
//!
//! Every run goes through `run`, which shows its position to the watch of its thread after every thousand events. A
//! run that is told to stop has no result, and neither has the code that asked for it: it unwinds up to [`watched`].

use std::cell::{Cell, RefCell};
use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::rc::Rc;

use sim_core::Time;
use sim_core::engine::Simulator;
use sim_core::process::on_own_thread;
use tracing::dispatcher;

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
}

/// The number of events after which a run shows its position.
const A_PART: u64 = 1_000;

/// Unwinds from a run that was told to stop.
struct Stopped;

/// Runs a simulation to its end; returns the place of its panic, if there was one.
pub(crate) fn run(simulation: &mut dyn Simulator) -> Option<String> {
    run_until(simulation, || false)
}

/// The same, but only until the caller has seen enough of the run.
pub(crate) fn run_until(
    simulation: &mut dyn Simulator,
    is_enough: impl Fn() -> bool,
) -> Option<String> {
    let watch = WATCH.with_borrow(Option::clone);
    if !simulation.is_service() {
        return go(simulation, watch.as_ref(), is_enough);
    }
    // The other thread hears of the run what this one would: notes of the service, and places of panics.
    let (notes, mut place) = (dispatcher::get_default(Clone::clone), None);
    on_own_thread(&mut || {
        dispatcher::with_default(&notes, || place = go(simulation, watch.as_ref(), &is_enough));
    });
    place
}

fn go(
    simulation: &mut dyn Simulator,
    watch: Option<&Watch>,
    is_enough: impl Fn() -> bool,
) -> Option<String> {
    loop {
        let (goes_on, place) = panics::quietly(|| simulation.run_some(A_PART));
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

/// Does some work whose result can be missed; `None` if a signal asked the process to end, and its runs take too long.
pub fn in_time<T>(work: impl FnOnce() -> T) -> Option<T> {
    let watch = |_| match signals::is_late() {
        true => ControlFlow::Break(()),
        false => ControlFlow::Continue(()),
    };
    watched(watch, work)
}
