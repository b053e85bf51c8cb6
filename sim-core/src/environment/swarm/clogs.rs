//! Generates clogs. A clog is a fault in which network links hold back messages for a while, and then deliver them all
//! at once.

use super::{Span, SwarmSettings, between, drawn_fault, ends, shuffled};
use crate::environment::fault::{Fault, FaultKind};
use crate::environment::world::EnvironmentSettings;
use crate::values::chance::Probability;
use crate::values::id::MachineId;
use crate::values::rng::KeyedRng;
use crate::values::time::{Duration, Time};

/// Settings for random clogs. A clog holds back all messages to and from half of the nodes, and delivers them when it
/// ends.
///
/// ```
/// use sim_core::chance::Probability;
/// use sim_core::swarm::LinkStallSettings;
/// use sim_core::Duration;
/// # use sim_core::{Time, fault::FaultCategory, rng::RootRngKeys, swarm::SwarmSettings, world::EnvironmentSettings};
///
/// let (ms, secs) = (Duration::from_millis, Duration::from_secs);
/// let clogs = LinkStallSettings {
///     every: (secs(1), secs(2)),
///     lasting: (ms(50), secs(1)),
///     swizzle: Probability::from_percent(50),
/// };
/// # let chaos = Time::ZERO + secs(20);
/// # let swarm = SwarmSettings { clog: Some(clogs), chaos, ..SwarmSettings::calm() };
/// # let world = swarm.draw(&EnvironmentSettings::calm(5, Time::ZERO + secs(30)), &RootRngKeys::new(1));
/// assert!(world.faults.iter().all(|fault| fault.kind.family() == FaultCategory::Clog));
/// assert!(world.faults.len() > 6, "a clog starts every one to three seconds");
/// ```
#[derive(Clone, Debug)]
pub struct LinkStallSettings {
    /// The time from the end of one clog to the beginning of the next.
    pub every: Span<Duration>,
    /// The duration of a clog.
    pub lasting: Span<Duration>,
    /// The probability that a clog is staggered, so that the nodes are clogged one at a time and then unclogged in a
    /// different order (Zhou et al. 2021, "FoundationDB", §4).
    pub swizzle: Probability,
}

impl SwarmSettings {
    pub(super) fn draw_clogs(&self, world: &mut EnvironmentSettings, draw: &mut KeyedRng) {
        let Some(clogs) = &self.clog else { return };
        if world.nodes < 2 {
            return;
        }
        let mut at = Time::ZERO;
        loop {
            at = at.saturating_add(between(draw, clogs.every));
            let until = at.saturating_add(between(draw, clogs.lasting));
            let mut half = shuffled(world.nodes, draw);
            let rest = half.split_off(half.len() / 2);
            let swizzle = !clogs.swizzle.is_never() && draw.chance(clogs.swizzle);
            if until > self.chaos {
                return;
            }
            let middle = Duration::from_nanos(until.since(at).as_nanos() / 2);
            for (place, &seat) in half.iter().enumerate() {
                let (from, to) = if swizzle {
                    let early = between(draw, (Duration::ZERO, middle));
                    let late = between(draw, (middle, until.since(at)));
                    (at.saturating_add(early), at.saturating_add(late))
                } else {
                    (at, until)
                };
                let others: Vec<MachineId> =
                    half[..place].iter().chain(&half[place + 1..]).chain(&rest).copied().collect();
                if from < to {
                    world.faults.extend(clog(seat, &others, from, to));
                }
            }
            at = until;
        }
    }
}

/// Returns two faults that hold back the messages between `seat` and `others`, one for each direction.
fn clog(seat: MachineId, others: &[MachineId], at: Time, until: Time) -> [Fault; 2] {
    let (one, rest) = (ends(&[seat]), ends(others));
    let (out, into) = ((one.clone(), rest.clone()), (rest, one));
    [out, into].map(|(from, to)| drawn_fault(at, Some(until), FaultKind::Clog { from, to }))
}
