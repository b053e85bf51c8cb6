//! Changes the seed in the middle of a run, in order to explore other ways in which the run could have continued.

use super::Simulation;
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::environment::plan::SeedChange;
use crate::values::id::MachineId;
use crate::values::rng::{RngKey, RootRngKeys};

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Adds the seed changes to the event queue. They do not count towards the number of events, and do not consume the
    /// arrival numbers that order simultaneous events.
    pub(super) fn plan_reseeds(&mut self) {
        // Reseeds scheduled for the same instant are applied in the order given. The queue breaks such ties by slot
        // index, and at this point slots are allocated in insertion order.
        for &SeedChange { at, seed } in &self.state.plan.reseeds {
            self.queue.push_before_all(at, super::Event::Reseed { seed });
        }
    }

    #[cold]
    pub(super) fn reseed(&mut self, seed: u64) {
        self.state.keys = RootRngKeys::new(seed);
        let RootRngKeys { network, ties, clients, .. } = self.state.keys;
        self.state.network.draw_from(network);
        self.queue.draw_ties_from(ties);
        for machine in (0..self.state.plan.machines()).map(MachineId) {
            self.reseed_machine(machine);
        }
        for client in &mut self.clients {
            client.draw_from(clients);
        }
    }

    fn reseed_machine(&mut self, machine: MachineId) {
        let key = self.process_key(machine);
        let corrupted = self.adversary_key(machine);
        let node = &mut self.nodes[machine.index()];
        node.key = key;
        node.choices.draw_from(key);
        node.timers.draw_from(key);
        for corruption in &mut node.adversaries {
            corruption.choices.draw_from(corrupted.about(corruption.about));
        }
    }

    /// Returns the key that seeds the random numbers of the process running on `machine`.
    pub(super) fn process_key(&self, machine: MachineId) -> RngKey {
        let incarnation = self.nodes[machine.index()].incarnation;
        self.state.keys.nodes.about(u64::from(machine.0)).about(u64::from(incarnation))
    }

    /// Returns the key that seeds the random choices of any Byzantine behaviour on `machine`.
    pub(super) fn adversary_key(&self, machine: MachineId) -> RngKey {
        self.state.keys.adversary.about(u64::from(machine.0))
    }
}
