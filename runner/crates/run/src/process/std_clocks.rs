//! With the feature `seed-hash-maps`, makes `Instant::now()` and `SystemTime::now()` read a node's simulated clocks.

use sim_core::internal::engine::Simulator;

/// Whether this build simulates the standard library's clocks for state machines and async nodes.
pub const ARE_SIMULATED: bool = cfg!(all(
    feature = "seed-hash-maps",
    any(all(target_os = "linux", target_env = "gnu"), target_os = "macos")
));

/// Calls `work`, during which `Instant::now()` equals `cx.now().into()`, and `SystemTime::now()` equals
/// `cx.wall().into()`. An adapter can therefore pass a library's deadline to `set_timer_at`.
#[cfg(feature = "seed-hash-maps")]
#[expect(clippy::disallowed_methods, reason = "`Instant` has no other constructor")]
pub(crate) fn simulated<T>(
    simulation: &mut dyn Simulator,
    work: impl FnOnce(&mut dyn Simulator) -> T,
) -> T {
    use std::time::{Duration, Instant, SystemTime};

    use sim_core::Time;
    use sim_tokio_system::{ClockKind, with_clocks};

    let Some(readings) = simulation.share_clocks() else { return work(simulation) };
    // The first conversion of a `Time` reads the clock to choose an origin. With the clock at zero, every process
    // chooses the same one.
    let origin = with_clocks(|_| Duration::ZERO, || Instant::from(Time::ZERO) - Instant::now());
    let start_date = SystemTime::from(Time::ZERO).duration_since(SystemTime::UNIX_EPOCH);
    let start_date = start_date.expect("runs start after 1970");
    let read = move |kind| {
        let (now, wall) = readings.get();
        match kind {
            ClockKind::Monotonic => origin + Duration::from_nanos(now.as_nanos()),
            ClockKind::Wall => start_date + Duration::from_nanos(wall.as_nanos()),
        }
    };
    with_clocks(read, || work(simulation))
}

#[cfg(not(feature = "seed-hash-maps"))]
pub(crate) fn simulated<T>(
    simulation: &mut dyn Simulator,
    work: impl FnOnce(&mut dyn Simulator) -> T,
) -> T {
    work(simulation)
}

/// Calls `read` with the real clocks, even during a run.
pub(crate) fn real<T>(read: impl FnOnce() -> T) -> T {
    #[cfg(feature = "seed-hash-maps")]
    let read = || sim_tokio_system::unobserved(read);
    read()
}
