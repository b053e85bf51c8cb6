//! Postpones the delivery of messages and requests. This happens when an adversarial scheduler chooses to delay a
//! message, or when the receiver is still busy with earlier input.

use super::{Event, FingerprintTag, Simulation};
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::environment::network::EndpointIndex;
use crate::environment::plan::Plan;
use crate::observe::trace::{NonDeliveryReason, TraceEvent};
use crate::run::node::Input;
use crate::run::scheduler::{DelayPredicate, DueMessage};
use crate::values::id::{ClientId, Endpoint, MachineId, RequestId};
use crate::values::time::{Duration, Time};

/// Looks up the adversarial scheduler named in the network settings. Returns its predicate for selecting messages, and
/// how long it delays them.
pub(super) fn scheduler_of<P: Protocol>(
    plan: &Plan,
    known: &[(&'static str, DelayPredicate<P>)],
) -> Option<(DelayPredicate<P>, Duration)> {
    let (wanted, late) = plan.network.scheduler?;
    let found = known.iter().find(|(name, _)| *name == wanted);
    let (_, puts_off) = found.unwrap_or_else(|| panic!("there is no scheduler `{wanted}`"));
    Some((*puts_off, late))
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Decides whether a message that has just arrived should be delivered now or postponed, and acts accordingly.
    #[inline(never)]
    pub(super) fn postpone_or_deliver(
        &mut self,
        from: MachineId,
        to: MachineId,
        hash: u64,
        message: P::Message,
    ) {
        let put_off = self.postponed_until(from, to, &message);
        self.state.counters.held += u64::from(put_off.is_some());
        let turn = put_off.or_else(|| {
            self.state.network.enqueue_at_node(EndpointIndex(to.0), hash, self.state.now)
        });
        let Some(until) = turn else { return self.dispatch_message(from, to, hash, message) };
        self.absorb(FingerprintTag::PutOff, to.0, hash.wrapping_add(u64::from(from.0)));
        self.emit_turn((Endpoint::Machine(from), Endpoint::Machine(to)), until);
        // Queue it as an ordinary `Event::Message`, so that it cannot be postponed a second time.
        self.queue.push_rare(until, Event::Message { from, to, hash, message });
    }

    /// Returns the new delivery time if the scheduler decides to delay this message.
    fn postponed_until(
        &self,
        from: MachineId,
        to: MachineId,
        message: &P::Message,
    ) -> Option<Time> {
        let (puts_off, late) = self.scheduler?;
        let (sender, receiver) = (self.state.plan.identity(from), self.state.plan.identity(to));
        let due = DueMessage { from: sender, to: receiver, message, nodes: &self.nodes };
        puts_off(&due).then(|| self.state.now.saturating_add(late))
    }

    /// Delivers a request that has reached a node, or queues it if the node needs processing time.
    pub(super) fn request_reaches(
        &mut self,
        from: ClientId,
        to: MachineId,
        id: RequestId,
        hash: u64,
        request: P::Request,
    ) {
        match self.state.network.enqueue_at_node(
            EndpointIndex(to.0),
            hash ^ u64::from(id.number),
            self.state.now,
        ) {
            None => self.take_request(from, to, id, request),
            Some(until) => {
                self.emit_turn((Endpoint::Client(from), Endpoint::Machine(to)), until);
                self.queue.push_rare(until, Event::Turn { from, to, id, request });
            }
        }
    }

    /// Passes a request to the node's process.
    #[inline(always)]
    pub(super) fn take_request(
        &mut self,
        from: ClientId,
        to: MachineId,
        id: RequestId,
        request: P::Request,
    ) {
        self.properties.requested(self.state.now, &self.nodes[to.index()], id, &request);
        if let Some(swap) = &mut self.state.swap {
            swap.requested(id, &request);
        }
        // A node with files has to note the request first.
        if const { P::DISK.files.is_none() } && self.takes_plain_step(to) {
            self.plain_step(
                to,
                #[inline(always)]
                |process, cx| process.on_request(cx, id, request),
            );
        } else if !self.observe_or_queue(to, || Input::Request { id, request }) {
            self.receiver_down((Endpoint::Client(from), Endpoint::Machine(to)));
        }
    }

    fn emit_turn(&mut self, (from, to): (Endpoint, Endpoint), until: Time) {
        self.emit(|| TraceEvent::Undelivered {
            to,
            from,
            why: NonDeliveryReason::PutOff { until },
        });
    }
}
