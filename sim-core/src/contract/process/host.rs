//! A side channel between a service's async runtime and the code that runs the simulation.
//!
//! Output uses this channel instead of being recorded as an effect of a step, because it must not change the run's
//! fingerprint. The channel is internal to `sim-tokio` and the runner.

use std::cell::RefCell;
use std::fmt;
use std::rc::Rc;

thread_local! {
    static CURRENT: RefCell<Option<Rc<HostEnvironment>>> = const { RefCell::new(None) };
}

/// The settings under which a service is simulated.
///
/// ```
/// use sim_core::internal::process::host::HostEnvironment;
///
/// let host = HostEnvironment { seed: Some(7), ..HostEnvironment::default() };
/// host.run(&mut || assert_eq!(HostEnvironment::current().and_then(|host| host.seed), Some(7)));
/// assert!(HostEnvironment::current().is_none());
/// ```
#[derive(Default, Debug)]
pub struct HostEnvironment {
    /// The seed of the run, for error messages.
    pub seed: Option<u64>,
    /// Whether the runtime may delay tasks.
    pub delays_tasks: bool,
    /// Whether to capture the service's standard output and standard error instead of passing them through.
    pub captures_output: bool,
    /// A callback that adds a line to the trace, if the run is being traced.
    pub note: Option<fn(fmt::Arguments<'_>)>,
}

impl HostEnvironment {
    /// Returns the settings of the simulation that is running on this thread, if there is one.
    #[must_use]
    pub fn current() -> Option<Rc<Self>> {
        CURRENT.with_borrow(Option::clone)
    }

    /// Calls `run` with `self` as this thread's current host.
    pub fn run(self, run: &mut dyn FnMut()) {
        /// Restores the thread's previous host when dropped.
        struct RestoreGuard(Option<Rc<HostEnvironment>>);
        impl Drop for RestoreGuard {
            fn drop(&mut self) {
                CURRENT.set(self.0.take());
            }
        }
        let _outer = RestoreGuard(CURRENT.replace(Some(Rc::new(self))));
        run();
    }
}

/// The timer name under which task delays are recorded and replayed. It counts as a variant of [`Sleep`](super::Sleep),
/// so a protocol does not need to declare it.
pub const TASK_DELAY: &str = "Sleep(TaskDelay)";

/// How a fault breaks the established TCP connections of a machine.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ConnectionBreak {
    /// Both ends get a reset.
    Reset,
    /// All further packets of the connections are lost, as when a NAT has forgotten them. Neither end is told.
    Silent,
}

/// The packet types of the simulated TCP and UDP stack. A service that declares these has no message types of its own.
pub const PACKET_KINDS: &[&str] =
    &["Syn", "SynAck", "Data", "Ack", "Probe", "Fin", "Reset", "Datagram", "Unreachable"];
