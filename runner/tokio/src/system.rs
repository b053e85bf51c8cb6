//! The answers of a node to what its program asks the operating system for: time, random bytes and names of hosts.
//!
//! The standard library and other crates ask through `libc`, and know nothing of the node: see [`sim_tokio_system`].

use std::cell::Cell;
use std::net::{IpAddr, Ipv4Addr};
use std::time::{Duration, SystemTime};

use sim_core::Time;
use sim_core::process::give_threads;
use sim_core::rng::Key;
use sim_tokio_system::{Clock, Escape, Fatal, System, answer_with, on_new_thread};

use crate::kernel::{is_in_node, try_with};

/// The wall clock at the beginning of every run: 1 January 2026, 0:00 UTC.
const DATE: Duration = Duration::from_secs(1_767_225_600);
/// The monotonic clock at the beginning of every run. It is that of a machine that has been up for some days, because
/// libraries take moments before the beginning.
const UPTIME: Duration = Duration::from_secs(1_000_000);

/// So many readings in one step mean a loop that waits for a later time.
const PATIENCE: u32 = 100_000;
/// The time that passes then with each reading.
const STEP: Duration = Duration::from_micros(1);

thread_local! {
    /// Whether the clocks show the beginning of the run.
    static IS_BEGINNING: Cell<bool> = const { Cell::new(false) };
}

/// The clocks and the random bytes of a node, as the operating system would give them.
#[derive(Default)]
pub(crate) struct Answers {
    /// Two processes get different bytes.
    salt: u64,
    /// The wall clock at the beginning of the process.
    began: Time,
    /// The monotonic clock and the wall clock.
    now: Cell<(Time, Time)>,
    /// How many random bytes were drawn at this moment, in groups of eight.
    drawn: Cell<u64>,
    readings: Cell<u32>,
    /// The time that passed in loops that waited for it.
    waited: Cell<Duration>,
}

impl Answers {
    pub(crate) fn new(salt: u64, now: (Time, Time)) -> Self {
        answer_with(&Nodes);
        give_threads(on_new_thread);
        Self { salt, began: now.1, now: Cell::new(now), ..Self::default() }
    }

    /// The readings of the monotonic clock and of the wall clock in this step.
    pub(crate) fn set_clocks(&self, now: (Time, Time)) {
        if self.now.replace(now) != now {
            self.drawn.set(0);
            self.readings.set(0);
        }
    }

    /// The wall clock, for the times of files. This does not count as a reading by the program.
    pub(crate) fn date(&self) -> SystemTime {
        SystemTime::UNIX_EPOCH + self.time(Clock::Wall)
    }

    /// The time at which the process began.
    pub(crate) fn first_date(&self) -> SystemTime {
        SystemTime::UNIX_EPOCH + DATE + Duration::from_nanos(self.began.as_nanos())
    }

    pub(crate) fn now(&self) -> Time {
        self.now.get().0
    }

    fn clock(&self, clock: Clock) -> Duration {
        let readings = self.readings.get().saturating_add(1);
        self.readings.set(readings);
        if readings > PATIENCE {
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

    /// They depend on the moment and not on earlier draws, so a run that shrinks keeps the others.
    fn random(&self) -> [u8; 8] {
        let drawn = self.drawn.get();
        self.drawn.set(drawn + 1);
        let moment = self.now.get().0.as_nanos();
        Key::new(self.salt).about_both(moment, drawn).draw().word().to_le_bytes()
    }
}

/// The node that runs on the thread that asks. Outside of a node the real system answers.
struct Nodes;

impl System for Nodes {
    fn clock(&self, clock: Clock) -> Option<Duration> {
        if IS_BEGINNING.get() {
            return Some(UPTIME);
        }
        try_with(|kernel| kernel.answers.clock(clock))
    }

    fn random(&self) -> Option<[u8; 8]> {
        try_with(|kernel| kernel.answers.random())
    }

    fn addresses(&self, host: &str) -> Option<Vec<Ipv4Addr>> {
        try_with(|kernel| {
            // A program that resolves a name has no call to the network under way.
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
        try_with(|kernel| kernel.answers.waited.update(|waited| waited + time.min(UPTIME)));
    }

    fn takes_output(&self, bytes: &[u8]) -> bool {
        try_with(|kernel| kernel.guard.takes_output(bytes)).unwrap_or(false)
    }

    fn exit(&self, code: i32) {
        try_with(|kernel| kernel.guard.exit(code, || kernel.machine.halt()));
    }

    fn fail(&self, call: Fatal) {
        try_with(|kernel| kernel.guard.fail(call));
    }
}

/// The beginning of every run, on the clock of the standard library.
#[expect(clippy::disallowed_methods, reason = "the simulation answers it")]
pub(crate) fn beginning() -> std::time::Instant {
    answer_with(&Nodes);
    IS_BEGINNING.set(true);
    let beginning = std::time::Instant::now();
    IS_BEGINNING.set(false);
    beginning
}
