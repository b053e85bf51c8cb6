//! Decisions of a schedule.

use std::cell::RefCell;

use sim_core::schedule::Schedule;

/// The decision of the schedule, or the drawn one without a schedule.
pub(crate) fn scheduled<T>(
    schedule: Option<&RefCell<Schedule>>,
    drawn: T,
    say: impl FnOnce(&mut Schedule, T) -> T,
) -> T {
    match schedule {
        Some(schedule) => say(&mut schedule.borrow_mut(), drawn),
        None => drawn,
    }
}
