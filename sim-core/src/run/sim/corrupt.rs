//! Starts and ends Byzantine faults, and lets adversaries rewrite the steps of the affected nodes.

use std::rc::Rc;

use super::Simulation;
use crate::contract::choice::ChoiceStream;
use crate::contract::client::Client;
use crate::contract::context::{Context, Effect};
use crate::contract::protocol::Protocol;
use crate::environment::adversary::{
    Adversary, ByzantineAttack, ByzantineBehaviour, GenericAdversary, ReplyForger,
};
use crate::environment::fault::FaultCategory;
use crate::environment::plan::Plan;
use crate::observe::trace::TraceEvent;
use crate::run::fault_causes::FaultCause;
use crate::run::node::{ActiveAdversary, Input, ProcessStatus};
use crate::values::id::Endpoint;
use crate::values::id::{MachineId, NodeId};
use crate::values::rng::RngKey;

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Lets an [`Adversary`] control a machine, from its next step until the end of the run.
    ///
    /// # Panics
    ///
    /// Panics if the machine does not exist.
    pub fn corrupt(&mut self, machine: MachineId, adversary: Box<dyn Adversary<P>>) {
        self.add_adversary(machine, None, adversary, 0);
        self.mark_byzantine(self.state.plan.identity(machine));
    }

    fn add_adversary(
        &mut self,
        machine: MachineId,
        fault: Option<u32>,
        adversary: Box<dyn Adversary<P>>,
        about: u64,
    ) {
        let choices = ChoiceStream::new(self.adversary_key(machine).about(about));
        let corruption = ActiveAdversary { fault, about, adversary, choices };
        self.nodes[machine.index()].adversaries.push(corruption);
        self.state.adversaries += 1;
        self.update_hooks();
    }

    /// Marks a node as Byzantine, so that properties ignore it from now on.
    fn mark_byzantine(&mut self, node: NodeId) {
        let mut known = true;
        for machine in &mut self.nodes {
            if machine.identity == node {
                known &= std::mem::replace(&mut machine.is_byzantine, true);
            }
        }
        if !known {
            self.properties.corrupted(self.state.now, node);
        }
    }

    pub(super) fn begin_corruption(
        &mut self,
        fault: u32,
        machine: MachineId,
        attack: &ByzantineAttack,
    ) {
        if self.nodes[machine.index()].status == ProcessStatus::Left {
            return;
        }
        self.state.counters.fault(FaultCategory::Byzantine);
        let node = self.state.plan.identity(machine);
        self.mark_byzantine(node);
        // Derive an adversary's random key from the behaviour and the current time rather than from the fault's index.
        // That way, removing another fault from the schedule does not change the key.
        let about = RngKey::new(attack.how.word()).about(self.state.now.as_nanos()).word();
        match attack.how {
            ByzantineBehaviour::Late(late) => {
                let (from, to) = links(&self.state.plan, node, attack);
                self.state.network.delay(fault as usize, &from, &to, late);
            }
            ByzantineBehaviour::Twins => {
                if let Some(twin) = twin(&self.state.plan, node) {
                    self.start(twin);
                }
            }
            ByzantineBehaviour::Amnesia => {
                self.nodes[machine.index()].wiped_by.hold(FaultCause::Fault(fault));
                if self.nodes[machine.index()].status.is_alive() {
                    self.crash(machine);
                    self.start(machine);
                }
            }
            ByzantineBehaviour::Mute
            | ByzantineBehaviour::Replay
            | ByzantineBehaviour::Equivocate
            | ByzantineBehaviour::Parrot
            | ByzantineBehaviour::Forge(_) => {
                let adversary = GenericAdversary::new(attack.clone(), self.forgery(attack.how));
                self.add_adversary(machine, Some(fault), Box::new(adversary), about);
            }
            ByzantineBehaviour::FalseReplies => {
                let forger =
                    ReplyForger::new(Rc::clone(self.false_replies.get_or_insert_default()));
                self.add_adversary(machine, Some(fault), Box::new(forger), about);
            }
        }
    }

    pub(super) fn end_corruption(
        &mut self,
        fault: u32,
        machine: MachineId,
        attack: &ByzantineAttack,
    ) {
        match attack.how {
            ByzantineBehaviour::Late(_) => self.state.network.end(fault as usize),
            ByzantineBehaviour::Twins => {
                let node = self.state.plan.identity(machine);
                if let Some(twin) = twin(&self.state.plan, node) {
                    self.crash(twin);
                }
            }
            ByzantineBehaviour::Amnesia => {
                self.nodes[machine.index()].wiped_by.release(FaultCause::Fault(fault));
            }
            ByzantineBehaviour::Mute
            | ByzantineBehaviour::Replay
            | ByzantineBehaviour::Equivocate
            | ByzantineBehaviour::Parrot
            | ByzantineBehaviour::FalseReplies
            | ByzantineBehaviour::Forge(_) => {
                let adversaries = &mut self.nodes[machine.index()].adversaries;
                self.state.adversaries -= adversaries
                    .extract_if(.., |corruption| corruption.fault == Some(fault))
                    .count();
                self.update_hooks();
            }
        }
    }

    /// Looks up the function that the protocol provides to forge messages for the given behaviour. Equivocation uses
    /// the protocol's first forging function.
    fn forgery(
        &self,
        how: ByzantineBehaviour,
    ) -> Option<crate::environment::adversary::ForgeFn<P>> {
        let mut forgeries = self.forgeries.iter();
        let found = match how {
            ByzantineBehaviour::Forge(name) => forgeries.find(|(known, _)| *known == name),
            ByzantineBehaviour::Equivocate => forgeries.next(),
            _ => None,
        };
        found.map(|(_, forge)| *forge)
    }

    /// Shows an incoming message or request to a node's adversaries before the process receives it.
    pub(super) fn show_to_adversaries(&mut self, machine: MachineId, input: &Input<P>) {
        for ActiveAdversary { adversary, .. } in &mut self.nodes[machine.index()].adversaries {
            match input {
                Input::Message { from, message } => {
                    adversary.hears(self.state.plan.identity(*from), message);
                }
                Input::Request { id, .. } => adversary.requested(*id),
                Input::Start | Input::Timer { .. } | Input::Disk { .. } => {}
            }
        }
    }

    /// Lets a machine's adversaries rewrite the effects that its process has just recorded.
    #[cold]
    pub(super) fn rewrite(&mut self, cx: &mut Context<P>, machine: MachineId) {
        let honest: Option<Vec<Effect<P>>> = self.trace.is_some().then(|| cx.effects().to_vec());
        for corruption in &mut self.nodes[machine.index()].adversaries {
            // Detach the run's `DecisionHook` before the adversary runs. The hook may override the random choices of a
            // process, but not the choices of an adversary.
            cx.choices_mut().decided_by(None, machine);
            cx.choices_mut().draw_from(corruption.choices);
            corruption.adversary.rewrite(cx);
            corruption.choices = cx.choices_mut().stream();
            cx.choices_mut().forget();
        }
        if let (Some(trace), Some(honest)) = (&mut self.trace, honest) {
            let forged = cx.effects();
            // Messages need not implement `PartialEq`, so their `Debug` output is compared.
            if format!("{honest:?}") != format!("{forged:?}") {
                trace.happened(
                    self.state.now,
                    &TraceEvent::Deviated { machine, honest: &honest, forged },
                );
            }
        }
    }
}

fn twin(plan: &Plan, node: NodeId) -> Option<MachineId> {
    plan.machines_of(node).nth(1)
}

/// Returns the source and destination endpoints of the links from a Byzantine node to the targets of its attack.
fn links(plan: &Plan, node: NodeId, attack: &ByzantineAttack) -> (Vec<Endpoint>, Vec<Endpoint>) {
    let ends_of = |node| plan.machines_of(node).map(Endpoint::Machine);
    let targets = match &attack.towards {
        Some(nodes) => nodes.iter().flat_map(ends_of).collect(),
        None => (0..plan.machines()).map(|machine| Endpoint::Machine(MachineId(machine))).collect(),
    };
    (ends_of(node).collect(), targets)
}
