//! The report of a violated property.

use crate::values::id::MachineId;
use crate::values::time::Time;

/// A violated property.
///
/// ```
/// use sim_core::internal::check::builtin;
/// use sim_core::internal::Simulation;
/// use sim_core::Time;
/// # let mut setup = sim_core::internal::example::asking(&[7]);
///
/// setup.plan.limits.events = 10;
/// let mut run = Simulation::new(setup);
/// run.run();
/// let violation = run.violation().expect("the run would go on for longer");
/// assert_eq!((violation.property, violation.event), (builtin::NO_RUNAWAY, 11));
/// assert!(violation.message.starts_with("more than 10 events in one run"));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Violation {
    /// The property's name.
    pub property: &'static str,
    /// The simulated time at which the violation was detected.
    pub time: Time,
    /// The number of the event at which the violation was detected.
    pub event: u64,
    /// The machine whose step caused the violation, if any.
    pub machine: Option<MachineId>,
    /// A human-readable explanation of what went wrong.
    pub message: String,
}
