//! Changes the seed in the middle of a run, in order to explore other ways in which the run could have continued.

use super::Simulation;
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::values::id::MachineId;
use crate::values::rng::{RngKey, RootRngKeys};
use crate::values::time::Time;

/// Switches to another seed at a given time.
///
/// Reseeding does not affect decisions that have already been made. These include the fault schedule, clock errors, the
/// delivery of messages in flight, pending timers, and a client's choices for an operation in progress.
///
/// Each random number is derived from the seed and from what the number is used for (rule 6 in the crate docs), so
/// switching to the seed that is already in use has no effect.
///
/// ```
/// use sim_core::sim::SeedChange;
/// use sim_core::{Duration, Simulation, Time};
/// # use sim_core::world::{RequestPacing, EnvironmentSettings};
/// # let run = |reseeds: &[SeedChange]| {
/// #     let mut setup = sim_core::example::asking(&[7]);
/// #     setup.world.network.link.latency = sim_core::chance::DelayDistribution::Uniform {
/// #         from: Duration::from_millis(1),
/// #         to: Duration::from_millis(9),
/// #     };
/// #     setup.reseeds = reseeds.to_vec();
/// #     let mut run = Simulation::new(setup);
/// #     run.run();
/// #     run.fingerprint()
/// # };
///
/// let at = Time::ZERO + Duration::from_millis(50);
/// let as_it_was = run(&[]);
/// assert_eq!(run(&[SeedChange { at, seed: 1 }]), as_it_was, "1 is the seed of the run");
/// assert_ne!(run(&[SeedChange { at, seed: 2 }]), as_it_was);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SeedChange {
    /// The first instant at which the new seed applies.
    pub at: Time,
    /// The new seed. If several reseeds are scheduled for the same instant, the last one wins.
    pub seed: u64,
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Adds the seed changes to the event queue. They do not count towards the number of events, and do not consume the
    /// arrival numbers that order simultaneous events.
    pub(super) fn plan_reseeds(&mut self, reseeds: &[SeedChange]) {
        // Reseeds scheduled for the same instant are applied in the order given. The queue breaks such ties by slot
        // index, and at this point slots are allocated in insertion order.
        for &SeedChange { at, seed } in reseeds {
            self.queue.push_before_all(at, super::Event::Reseed { seed });
        }
    }

    #[cold]
    pub(super) fn reseed(&mut self, seed: u64) {
        self.state.keys = RootRngKeys::new(seed);
        let RootRngKeys { network, ties, clients, .. } = self.state.keys;
        self.state.network.draw_from(network);
        self.queue.draw_ties_from(ties);
        for seat in (0..self.state.world.seats()).map(MachineId) {
            self.reseed_seat(seat);
        }
        for client in &mut self.clients {
            client.draw_from(clients);
        }
    }

    fn reseed_seat(&mut self, seat: MachineId) {
        let key = self.process_key(seat);
        let corrupted = self.adversary_key(seat);
        let node = &mut self.nodes[seat.index()];
        node.key = key;
        node.choices.draw_from(key);
        node.timers.draw_from(key);
        for corruption in &mut node.adversaries {
            corruption.choices.draw_from(corrupted.about(corruption.about));
        }
    }

    /// Returns the key that seeds the random numbers of the process running on machine `seat`.
    pub(super) fn process_key(&self, seat: MachineId) -> RngKey {
        let incarnation = self.nodes[seat.index()].incarnation;
        self.state.keys.nodes.about(u64::from(seat.0)).about(u64::from(incarnation))
    }

    /// Returns the key that seeds the random choices of any Byzantine behaviour on machine `seat`.
    pub(super) fn adversary_key(&self, seat: MachineId) -> RngKey {
        self.state.keys.adversary.about(u64::from(seat.0))
    }
}
