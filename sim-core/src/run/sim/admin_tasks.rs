//! Records which tasks are administrative, and therefore exempt from the reply deadline.

use std::cell::{Cell, RefCell};

use crate::values::time::Time;

/// The state that a simulation shares with its workload. Only the simulation knows the time, and only the workload knows
/// the kind of a task.
pub struct AdminTasks {
    /// The time from which the workload generates no administrative task.
    until: Time,
    is_over: Cell<bool>,
    /// Whether each line of the script is administrative.
    lines: Vec<bool>,
    /// Whether each task of the workload so far is administrative.
    generated: RefCell<Vec<bool>>,
}

impl AdminTasks {
    pub(crate) fn new(until: Time, lines: Vec<bool>) -> Self {
        Self { until, is_over: Cell::new(false), lines, generated: RefCell::default() }
    }

    /// Must be called before the workload produces a task.
    pub(super) fn advance_to(&self, now: Time) {
        self.is_over.set(now >= self.until);
    }

    pub(crate) fn is_over(&self) -> bool {
        self.is_over.get()
    }

    /// Records the next task of the workload.
    pub(crate) fn push(&self, is_administrative: bool) {
        self.generated.borrow_mut().push(is_administrative);
    }

    /// Whether the task with this index in the script or the workload is administrative. An ending's tasks never are.
    pub(super) fn contains(&self, line: Option<u32>, generated: Option<u32>) -> bool {
        let is_set = |flags: &[bool], index: u32| flags.get(index as usize) == Some(&true);
        line.is_some_and(|line| is_set(&self.lines, line))
            || generated.is_some_and(|task| is_set(&self.generated.borrow(), task))
    }
}
