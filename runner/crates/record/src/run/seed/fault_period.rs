//! Finds the period from a run's first fault to the end of its last, and counts the requests that ended in it.
//!
//! A client that waits for a reply sends nothing else, so a system that hangs receives few requests. Among those of a whole
//! run, they would hardly show.

use sim_core::Time;
use sim_core::engine::Simulator;

use crate::measures::service::{ClassCounts, RequestClass};
use crate::run::programs::Machines;

/// Returns the time at which the last fault ended, or a server that an action had stopped started again.
pub(super) fn end(run: &dyn Simulator, machines: &Machines) -> Option<Time> {
    let restarts = machines.reports().filter_map(|(_, report)| report.server.restarted);
    Some(restarts.fold(run.world().last_fault(), Time::max)).filter(|end| *end > Time::ZERO)
}

/// Returns the time of the first fault. In a row of a table, a line of the script is an action that stops a server.
fn start(run: &dyn Simulator) -> Option<Time> {
    let mut first = run.world().faults.iter().map(|fault| fault.at).min();
    run.operations(&mut |operation| {
        if operation.script_line.is_some() {
            first = first.into_iter().chain([operation.invoked.time]).min();
        }
    });
    first
}

/// Counts the clients' requests that ended during the faults. A fault that has no end lasts as long as the run. Returns
/// `None` if the run had no fault.
pub(super) fn requests(run: &dyn Simulator, machines: &Machines) -> Option<ClassCounts> {
    let start = start(run)?;
    let period = start..end(run, machines).filter(|end| *end > start).unwrap_or(Time::MAX);
    let mut counts = ClassCounts::default();
    run.operations(&mut |operation| {
        let is_counted = operation.script_line.is_none()
            && operation.ended.is_some_and(|ended| period.contains(&ended.time));
        if let Some(class) = RequestClass::of(operation).filter(|_| is_counted) {
            counts.add(class);
        }
    });
    Some(counts)
}
