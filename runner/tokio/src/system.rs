//! Simulates the system clock, random bytes and name resolution for the running node.
//!
//! The standard library and other crates get these from `libc`, where [`sim_tokio_system`] intercepts the calls.

use std::cell::Cell;
use std::net::{IpAddr, Ipv4Addr};
use std::time::{Duration, SystemTime};

use sim_core::Time;
use sim_core::internal::process::give_threads;
use sim_core::internal::rng::RngKey;
use sim_tokio_system::{
    ClockKind, FatalCall, LibcCallHandler, SimulationEscape, answer_with, lend_to_new_thread,
};

use crate::kernel::{is_in_node, try_with};

/// The wall clock at the beginning of every run: 1 January 2026, 0:00 UTC.
const DATE: Duration = Duration::from_secs(1_767_225_600);
/// The value of the monotonic clock at the start of every run. It is several days instead of zero, so that libraries
/// can subtract a duration from the current instant without underflow.
const UPTIME: Duration = Duration::from_secs(1_000_000);

/// A program that reads the clock this many times in one step is assumed to be busy-waiting.
const BUSY_WAIT_READS: u32 = 100_000;
/// Once a program is considered to be busy-waiting, each further clock read advances the time by this amount.
const STEP: Duration = Duration::from_micros(1);

thread_local! {
    /// While this is set, reading the clock returns the time at which every run starts; see [`beginning`].
    static READS_START_TIME: Cell<bool> = const { Cell::new(false) };
}

/// The clocks and the random number source that a node's program sees through `libc`.
#[derive(Default)]
pub(crate) struct LibcState {
    /// A seed that gives each simulated process different random bytes.
    salt: u64,
    /// The wall-clock time at which the process started.
    start: Time,
    /// The current time on the monotonic clock and on the wall clock.
    now: Cell<(Time, Time)>,
    /// The number of random 8-byte words generated since the simulated time last advanced.
    drawn: Cell<u64>,
    clock_reads: Cell<u32>,
    /// An offset that is added to every clock reading. It accounts for the time that the program would have spent
    /// busy-waiting, or in blocking waits that the simulator skipped.
    waited: Cell<Duration>,
}

impl LibcState {
    pub(crate) fn new(salt: u64, now: (Time, Time)) -> Self {
        answer_with(&LibcInterceptor);
        give_threads(run_on_new_thread);
        Self { salt, start: now.1, now: Cell::new(now), ..Self::default() }
    }

    /// Sets the monotonic clock and the wall clock for this step.
    pub(crate) fn set_clocks(&self, now: (Time, Time)) {
        if self.now.replace(now) != now {
            self.drawn.set(0);
            self.clock_reads.set(0);
        }
    }

    /// Returns the wall-clock time to use for file timestamps. This call does not count towards the clock reads that
    /// are used to detect busy-waiting.
    pub(crate) fn date(&self) -> SystemTime {
        SystemTime::UNIX_EPOCH + self.time(ClockKind::Wall)
    }

    /// Returns the wall-clock time at which the process started.
    pub(crate) fn start_date(&self) -> SystemTime {
        SystemTime::UNIX_EPOCH + DATE + Duration::from_nanos(self.start.as_nanos())
    }

    pub(crate) fn now(&self) -> Time {
        self.now.get().0
    }

    fn clock(&self, clock: ClockKind) -> Duration {
        let clock_reads = self.clock_reads.get().saturating_add(1);
        self.clock_reads.set(clock_reads);
        if clock_reads > BUSY_WAIT_READS {
            self.waited.set(self.waited.get() + STEP);
        }
        self.time(clock)
    }

    fn time(&self, clock: ClockKind) -> Duration {
        let (monotonic, wall) = self.now.get();
        let (start, since) = match clock {
            ClockKind::Monotonic => (UPTIME, monotonic),
            ClockKind::Wall => (DATE, wall),
        };
        start + Duration::from_nanos(since.as_nanos()) + self.waited.get()
    }

    /// Returns eight random bytes. They are derived from the current time instead of a sequential generator, so
    /// removing earlier events while shrinking a run does not change them.
    fn random(&self) -> [u8; 8] {
        let drawn = self.drawn.get();
        self.drawn.set(drawn + 1);
        let moment = self.now.get().0.as_nanos();
        RngKey::new(self.salt).about_both(moment, drawn).draw().word().to_le_bytes()
    }
}

/// Routes intercepted `libc` calls to the simulated node that is running on the calling thread. If no node is running,
/// the calls go to the real operating system.
struct LibcInterceptor;

impl LibcCallHandler for LibcInterceptor {
    fn clock(&self, clock: ClockKind) -> Option<Duration> {
        if READS_START_TIME.get() {
            return Some(UPTIME);
        }
        try_with(|kernel| kernel.libc_state.clock(clock))
    }

    fn random(&self) -> Option<[u8; 8]> {
        try_with(|kernel| kernel.libc_state.random())
    }

    fn addresses(&self, host: &str) -> Option<Vec<Ipv4Addr>> {
        try_with(|kernel| {
            // The borrow should succeed, because names are never resolved during a network operation.
            let network = kernel.driver.network.try_borrow();
            let addresses = network.ok().and_then(|network| network.lookup(host)).into_iter();
            let v4 = |address| match address {
                IpAddr::V4(address) => Some(address),
                IpAddr::V6(_) => None,
            };
            addresses.filter_map(v4).collect()
        })
    }

    fn is_simulating(&self) -> bool {
        is_in_node()
    }

    fn allows(&self, function: &'static str, escape: SimulationEscape<'_>) -> bool {
        try_with(|kernel| {
            kernel.escape_monitor.allows(function, escape, |path| kernel.stores(path))
        })
        .unwrap_or(true)
    }

    fn skip(&self, time: Duration) {
        try_with(|kernel| kernel.libc_state.waited.update(|waited| waited + time.min(UPTIME)));
    }

    fn takes_output(&self, bytes: &[u8]) -> bool {
        try_with(|kernel| kernel.escape_monitor.takes_output(bytes)).unwrap_or(false)
    }

    fn exit(&self, code: i32) {
        try_with(|kernel| kernel.escape_monitor.exit(code, || kernel.machine.halt()));
    }

    fn fail(&self, call: FatalCall) {
        try_with(|kernel| kernel.escape_monitor.fail(call));
    }
}

/// Runs a whole simulation with fresh thread-local state.
#[expect(unsafe_code, reason = "a simulation is not `Send`")]
pub(crate) fn run_on_new_thread(simulation: &mut dyn FnMut()) {
    // SAFETY: the engine holds no value that is tied to a thread, and the nodes' programs only start on the new one.
    unsafe { lend_to_new_thread(simulation) }
}

/// Returns the `std` instant at which every run starts.
#[expect(clippy::disallowed_methods, reason = "the simulation intercepts this call")]
pub(crate) fn beginning() -> std::time::Instant {
    answer_with(&LibcInterceptor);
    READS_START_TIME.set(true);
    let beginning = std::time::Instant::now();
    READS_START_TIME.set(false);
    beginning
}
