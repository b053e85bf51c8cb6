//! Repeats a run in which a thread never reached its next system call.
//!
//! Only a watchdog can notice such an *endless step*, and it does so at an arbitrary instruction. The run could not continue
//! deterministically from there. It is therefore abandoned and repeated, and the machine then knows in advance which step will
//! not end. A step that is really endless is noticed on every host, so nothing has to be saved in order to replay the run.

use std::cell::RefCell;

/// How often a run is repeated. Each repetition costs the watchdog's whole limit, and finds one more loop.
const MAX_REPETITIONS: usize = 3;

/// The state in which a thread began to run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct StepStart {
    /// Identifies the machine, its boot and the seed.
    pub boot: u64,
    /// The machine's clock in nanoseconds.
    pub time: u64,
    /// A hash of the thread's registers.
    pub registers: u64,
}

thread_local! {
    /// What the attempts of the innermost call to [`repeat`] have reported, or `None` outside such a call.
    static REPORTED: RefCell<Option<Vec<StepStart>>> = const { RefCell::new(None) };
}

/// Calls `run`, and calls it again whenever it has reported a new endless step, up to three times. Returns the last result.
///
/// A control run begins like the run that it examines, so a nested call starts with the steps that the outer one knows.
pub fn repeat<T>(mut run: impl FnMut() -> T) -> T {
    struct RestoreGuard(Option<Vec<StepStart>>);
    impl Drop for RestoreGuard {
        fn drop(&mut self) {
            REPORTED.set(self.0.take());
        }
    }
    let _outer = RestoreGuard(REPORTED.replace(Some(reported())));
    let count = || REPORTED.with_borrow(|steps| steps.as_ref().map_or(0, Vec::len));
    for _ in 0..MAX_REPETITIONS {
        let known = count();
        let result = run();
        if count() == known {
            return result;
        }
    }
    run()
}

/// Reports that a step has not ended. The caller must then end the run as one that cannot be simulated.
pub fn report(step: StepStart) {
    REPORTED.with_borrow_mut(|steps| {
        if let Some(steps) = steps.as_mut().filter(|it| !it.contains(&step)) {
            steps.push(step);
        }
    });
}

/// Returns the steps that did not end in the earlier attempts at the current run.
#[must_use]
pub fn reported() -> Vec<StepStart> {
    REPORTED.with_borrow(Clone::clone).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn attempts(endless_steps: u64) -> usize {
        let mut attempts = 0;
        repeat(|| {
            attempts += 1;
            let time = reported().len() as u64;
            if time < endless_steps {
                report(StepStart { boot: 0, time, registers: 0 });
            }
        });
        attempts
    }

    #[test]
    fn a_run_is_repeated_for_each_new_step_up_to_a_limit() {
        assert_eq!([0, 1, 3, 100].map(attempts), [1, 2, 4, 4]);
        assert_eq!(reported(), []);
    }

    #[test]
    fn an_inner_run_does_not_repeat_the_outer_one() {
        let mut inner = Vec::new();
        repeat(|| inner.push(attempts(1)));
        assert_eq!(inner, [2]);
    }

    #[test]
    fn an_inner_run_knows_the_steps_of_the_outer_one() {
        let inner = repeat(|| {
            report(StepStart { boot: 0, time: 0, registers: 0 });
            attempts(1)
        });
        assert_eq!(inner, 1);
    }
}
