//! Connects a protocol to a [`RestoreAudit`]. This code is compiled for every protocol, so it makes no decisions.

use std::cell::RefCell;
use std::rc::Rc;

use super::audit::{Outgoing, RestoreAudit, SentInStep, TwinStates};
use super::mirror::DiskMirror;
use crate::check::{Invariant, Step, UpcomingStep};
use crate::contract::context::Effect;
use crate::contract::protocol::Protocol;
use crate::contract::protocol::machine::is_plain_state_machine;
use crate::observe::trace::HandlerInput;

/// The invariant `state_is_restored`.
pub(crate) struct TwinChecker<P: Protocol> {
    audit: Rc<RefCell<RestoreAudit>>,
    disks: Vec<Option<DiskMirror<P>>>,
}

impl<P: Protocol> TwinChecker<P> {
    /// Whether the protocol has records, and turns them into its state in `restore`. An `Option` only has no size if
    /// its content is uninhabited.
    pub(crate) const APPLIES: bool =
        is_plain_state_machine::<P>() && size_of::<Option<P::Record>>() > 0;

    pub(crate) const fn new(audit: Rc<RefCell<RestoreAudit>>) -> Self {
        Self { audit, disks: Vec::new() }
    }
}

impl<P: Protocol> Invariant<P> for TwinChecker<P> {
    fn observes_inputs(&self) -> bool {
        true
    }

    fn before_step(&mut self, step: &UpcomingStep<'_, P>) {
        let machine = step.machine.index();
        match step.cause {
            HandlerInput::Start { found } => {
                while self.disks.len() <= machine {
                    self.disks.push(None);
                }
                self.disks[machine] = Some(DiskMirror::new(step.node, step.cluster, found));
                self.audit.borrow_mut().on_start(machine);
            }
            HandlerInput::Disk { done } => {
                let Some(Some(disk)) = self.disks.get_mut(machine) else { return };
                disk.on_sync(done, &mut |record| {
                    self.audit.borrow_mut().on_lost(machine, record);
                    false
                });
                self.audit.borrow_mut().on_settled(machine, disk.settled());
            }
            _ => {}
        }
    }

    fn observe(&mut self, step: &Step<'_, P>) -> Result<(), String> {
        let machine = step.machine.index();
        let (Some(process), Some(Some(disk))) = (step.state, self.disks.get_mut(machine)) else {
            return Ok(());
        };
        let (mut audit, mut has_sent) = (self.audit.borrow_mut(), false);
        let mut sent = SentInStep::default();
        for effect in step.effects {
            for record in disk.apply(effect) {
                audit.on_write(machine, disk.written(), record);
            }
            let mut outgoing = None;
            match effect {
                Effect::Send { message, .. } => outgoing = Some(Outgoing::Message(message)),
                Effect::Reply { reply, .. } => outgoing = Some(Outgoing::Reply(reply)),
                Effect::Write { record } => audit.check_late_write(step.node, &mut sent, record)?,
                Effect::Checkpoint { .. } => audit.on_checkpoint(machine, disk.written()),
                Effect::Flush => audit.on_settled(machine, disk.settled()),
                _ => {}
            }
            if let Some(outgoing) = outgoing {
                has_sent = true;
                sent.recent.push(outgoing);
                audit.check_send(machine, step.node, outgoing)?;
            }
        }
        if !has_sent || !audit.is_comparison_due(machine) {
            return Ok(());
        }
        let mut twin = disk.new_twin();
        let initial = format!("{twin:#?}");
        let records = disk.restore(&mut twin, 0);
        let states = TwinStates { initial: &initial, restored: &twin, running: process, records };
        audit.compare(machine, step.node, &states)
    }
}
