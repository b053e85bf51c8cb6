//! Checks that a waiting process has set a timer, so that it cannot wait forever.

use sim_core::check::{HandlerInput, UpcomingStep};

use crate::prelude::*;
use crate::rows::grow_to;

/// A protocol that declares which timers it needs in order to make progress, so that [`NoMissingTimers`] can check
/// them.
pub trait TimerRequirements: Protocol {
    /// Calls `needs` once for each timer that must be pending in the process's current state. For example, a follower
    /// needs its election timer, and a process that grants leases needs a timer for each lease.
    fn needed_timers(&self, needs: &mut dyn FnMut(Self::Timer));
}

/// `timers_are_set`: a node that waits for something has set the timer that ends the wait.
///
/// Without this check, a forgotten timer goes unnoticed if the handler for a later message happens to set that timer.
#[derive(CustomDebug, Described)]
pub struct NoMissingTimers<P: TimerRequirements> {
    /// The pending timers of each process.
    set: Vec<SortedSet<P::Timer>>,
}

impl<P: TimerRequirements> Invariant<P> for NoMissingTimers<P> {
    fn observes_inputs(&self) -> bool {
        true
    }

    fn before_step(&mut self, step: &UpcomingStep<'_, P>) {
        match &step.cause {
            HandlerInput::Start { .. } => grow_to(&mut self.set, step.machine.index()).clear(),
            HandlerInput::Timer { timer } => {
                grow_to(&mut self.set, step.machine.index()).remove(timer);
            }
            _ => {}
        }
    }

    fn observe(&mut self, step: &Step<'_, P>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let set = grow_to(&mut self.set, step.machine.index());
        for effect in step.effects {
            match effect {
                Effect::SetTimer { timer, .. } => set.insert(*timer),
                Effect::CancelTimer { timer } => set.remove(timer),
                _ => continue,
            };
        }
        let mut missing = None;
        state.needed_timers(&mut |timer| {
            if !set.contains(&timer) {
                missing.get_or_insert(timer);
            }
        });
        missing.map_or(Ok(()), |timer| {
            Err(format!("{} relies on the timer {timer:?}, but that timer is not set", step.node))
        })
    }
}

impl<P: TimerRequirements> Default for NoMissingTimers<P> {
    fn default() -> Self {
        Self { set: Vec::new() }
    }
}

impl<P: TimerRequirements> Clone for NoMissingTimers<P> {
    fn clone(&self) -> Self {
        Self { set: self.set.clone() }
    }
}

impl<P: TimerRequirements> Hash for NoMissingTimers<P> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.set.hash(state);
    }
}
