//! Simulates the system clock, random bytes and name resolution for the running node.
//!
//! The standard library and other crates get these from `libc`, where [`sim_tokio_system`] intercepts the calls.

use std::cell::Cell;
use std::net::{IpAddr, Ipv4Addr};
use std::time::{Duration, SystemTime};

use sim_core::Time;
use sim_core::process::give_threads;
use sim_core::rng::Key;
use sim_tokio_system::{Clock, Escape, FatalCall, System, answer_with, on_new_thread};

use crate::kernel::{is_in_node, try_with};

/// The wall clock at the beginning of every run: 1 January 2026, 0:00 UTC.
const DATE: Duration = Duration::from_secs(1_767_225_600);
/// The monotonic clock at the start of every run. It is several days, because libraries subtract durations from the
/// current instant.
const UPTIME: Duration = Duration::from_secs(1_000_000);

/// A program that reads the clock this many times in one step is assumed to be busy-waiting.
const BUSY_WAIT_READS: u32 = 100_000;
/// How far each further clock read advances the time while a program is busy-waiting.
const STEP: Duration = Duration::from_micros(1);

thread_local! {
    /// Makes clock reads return the start of the run; see [`beginning`].
    static IS_BEGINNING: Cell<bool> = const { Cell::new(false) };
}

/// The clocks and the random number source that a node's program sees through `libc`.
#[derive(Default)]
pub(crate) struct LibcState {
    /// Gives each process different random bytes.
    salt: u64,
    /// The wall clock at the beginning of the process.
    began: Time,
    /// The monotonic clock and the wall clock.
    now: Cell<(Time, Time)>,
    /// The number of 8-byte words drawn at the current time.
    drawn: Cell<u64>,
    readings: Cell<u32>,
    /// The extra time added by busy-waiting and by skipped sleeps.
    waited: Cell<Duration>,
}

impl LibcState {
    pub(crate) fn new(salt: u64, now: (Time, Time)) -> Self {
        answer_with(&Interceptor);
        give_threads(on_new_thread);
        Self { salt, began: now.1, now: Cell::new(now), ..Self::default() }
    }

    /// Sets the monotonic clock and the wall clock for this step.
    pub(crate) fn set_clocks(&self, now: (Time, Time)) {
        if self.now.replace(now) != now {
            self.drawn.set(0);
            self.readings.set(0);
        }
    }

    /// Returns the wall clock for file timestamps, without counting as a clock read by the program.
    pub(crate) fn date(&self) -> SystemTime {
        SystemTime::UNIX_EPOCH + self.time(Clock::Wall)
    }

    /// Returns the wall-clock time at which the process started.
    pub(crate) fn first_date(&self) -> SystemTime {
        SystemTime::UNIX_EPOCH + DATE + Duration::from_nanos(self.began.as_nanos())
    }

    pub(crate) fn now(&self) -> Time {
        self.now.get().0
    }

    fn clock(&self, clock: Clock) -> Duration {
        let readings = self.readings.get().saturating_add(1);
        self.readings.set(readings);
        if readings > BUSY_WAIT_READS {
            self.waited.set(self.waited.get() + STEP);
        }
        self.time(clock)
    }

    fn time(&self, clock: Clock) -> Duration {
        let (monotonic, wall) = self.now.get();
        let (began, since) = match clock {
            Clock::Monotonic => (UPTIME, monotonic),
            Clock::Wall => (DATE, wall),
        };
        began + Duration::from_nanos(since.as_nanos()) + self.waited.get()
    }

    /// Returns random bytes. They do not depend on draws at earlier times, so shrinking a run leaves later values
    /// unchanged.
    fn random(&self) -> [u8; 8] {
        let drawn = self.drawn.get();
        self.drawn.set(drawn + 1);
        let moment = self.now.get().0.as_nanos();
        Key::new(self.salt).about_both(moment, drawn).draw().word().to_le_bytes()
    }
}

/// Routes intercepted calls to the node running on the calling thread. Outside a node, calls go to the real system.
struct Interceptor;

impl System for Interceptor {
    fn clock(&self, clock: Clock) -> Option<Duration> {
        if IS_BEGINNING.get() {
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

    fn allows(&self, function: &'static str, escape: Escape<'_>) -> bool {
        try_with(|kernel| kernel.guard.allows(function, escape)).unwrap_or(true)
    }

    fn skip(&self, time: Duration) {
        try_with(|kernel| kernel.libc_state.waited.update(|waited| waited + time.min(UPTIME)));
    }

    fn takes_output(&self, bytes: &[u8]) -> bool {
        try_with(|kernel| kernel.guard.takes_output(bytes)).unwrap_or(false)
    }

    fn exit(&self, code: i32) {
        try_with(|kernel| kernel.guard.exit(code, || kernel.machine.halt()));
    }

    fn fail(&self, call: FatalCall) {
        try_with(|kernel| kernel.guard.fail(call));
    }
}

/// Returns the `std` instant at which every run starts.
#[expect(clippy::disallowed_methods, reason = "the simulation intercepts this call")]
pub(crate) fn beginning() -> std::time::Instant {
    answer_with(&Interceptor);
    IS_BEGINNING.set(true);
    let beginning = std::time::Instant::now();
    IS_BEGINNING.set(false);
    beginning
}
