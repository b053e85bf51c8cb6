//! A new seed for the rest of a run: how it would have gone on if random draws had come out
//! differently from some instant on.

use super::Simulation;
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::values::id::Seat;
use crate::values::rng::{Key, Keys};
use crate::values::time::Time;

/// Derives all draws from another seed, from an instant on.
///
/// Earlier draws stay: the fault schedule, clock errors, the fate of messages in flight, timers
/// that are set, and the draws of a client about an operation in progress. Draws are keyed by their
/// purpose (rule 6), so the seed of the run itself changes nothing.
///
/// ```
/// use sim_core::sim::Reseed;
/// use sim_core::{Duration, Simulation, Time};
/// # use sim_core::world::{Pace, World};
/// # let run = |reseeds: &[Reseed]| {
/// #     let mut setup = sim_core::example::asking(&[7]);
/// #     setup.world.network.link.latency = sim_core::chance::Delay::Uniform {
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
/// assert_eq!(run(&[Reseed { at, seed: 1 }]), as_it_was, "1 is the seed of the run");
/// assert_ne!(run(&[Reseed { at, seed: 2 }]), as_it_was);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Reseed {
    /// The instant of the change, included.
    pub at: Time,
    /// The new seed. If several reseeds have the same instant, the last one counts.
    pub seed: u64,
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Plans the changes of seed. They are not events of the run: they are not counted, and take no
    /// arrival number.
    pub(super) fn plan_reseeds(&mut self, reseeds: &[Reseed]) {
        // Entries of one instant leave the queue in the order of their slots.
        for &Reseed { at, seed } in reseeds {
            self.queue.push_before_all(at, super::Event::Reseed { seed });
        }
    }

    #[cold]
    pub(super) fn reseed(&mut self, seed: u64) {
        self.state.keys = Keys::new(seed);
        let Keys { network, ties, clients, .. } = self.state.keys;
        self.state.network.draw_from(network);
        self.queue.draw_ties_from(ties);
        for seat in (0..self.state.world.seats()).map(Seat) {
            self.reseed_seat(seat);
        }
        for client in &mut self.clients {
            client.draw_from(clients);
        }
    }

    fn reseed_seat(&mut self, seat: Seat) {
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

    /// The key of the draws of the process in a seat.
    pub(super) fn process_key(&self, seat: Seat) -> Key {
        let incarnation = self.nodes[seat.index()].incarnation;
        self.state.keys.nodes.about(u64::from(seat.0)).about(u64::from(incarnation))
    }

    /// The key of the draws of the adversaries in a seat.
    pub(super) fn adversary_key(&self, seat: Seat) -> Key {
        self.state.keys.adversary.about(u64::from(seat.0))
    }
}
