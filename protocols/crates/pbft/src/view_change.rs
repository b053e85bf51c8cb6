//! View changes, which replace the primary without losing any batch that may have been executed (§4.4).

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::Pbft;
use super::authenticator::SignedStatement;
use super::statements::{Batch, NewView, Phase, Proposal, SequenceNumber, View, ViewChange, Vote};
use super::wire::{Message, Record, Timer};

/// The event that the view-change timer is waiting for.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum AwaitedEvent {
    /// The replica is waiting for this request to be executed.
    Execution(RequestId),
    /// The replica is waiting for the view it requested to start.
    NewView,
}

impl<M: StateMachine> Pbft<M> {
    /// On a backup, keeps the view-change timer running until the oldest pending request is executed. Executing other
    /// requests, including null requests, does not restart the timer (§4.5.2).
    pub(super) fn update_timer(&mut self, cx: &mut Context<Self>) {
        if !self.times_requests() {
            return;
        }
        if let Some(AwaitedEvent::Execution(id)) = self.awaited {
            // Keep the timer running even if the client has given up and sent a new request, because the primary has
            // still not served the original request.
            if !self.state.is_past(id) {
                return;
            }
            self.stop_timer(cx);
            self.timeouts = self.timeouts_after_execution();
        }
        if let Some(oldest) = self.waiting.first().filter(|_| !self.is_primary()) {
            self.start_timer(cx, AwaitedEvent::Execution(oldest.id()));
        }
    }

    fn stop_timer(&mut self, cx: &mut Context<Self>) {
        if self.awaited.take().is_some() {
            cx.cancel_timer(Timer::Patience);
        }
    }

    pub(super) fn start_timer(&mut self, cx: &mut Context<Self>, awaited: AwaitedEvent) {
        if self.awaited.replace(awaited) != Some(awaited) {
            let times = 1 << self.timeouts.min(16);
            let nanos = self.config.view_change_timeout.as_nanos().saturating_mul(times);
            cx.set_timer(Timer::Patience, Duration::from_nanos(nanos));
        }
    }

    /// Handles expiry of the view-change timer by requesting the next view.
    pub(super) fn on_timeout(&mut self, cx: &mut Context<Self>) {
        cx.reached("primary_timed_out");
        self.awaited = None;
        // The timeout grows with this counter, so increment it only when this replica's own timer expires. Otherwise, a
        // replica that merely joins a view change could end up with a longer timeout than its peers.
        self.timeouts += 1;
        self.change_view(cx, self.view.next());
    }

    /// Leaves the current view and requests `view`.
    fn change_view(&mut self, cx: &mut Context<Self>, view: View) {
        (self.view, self.entered) = (view, false);
        self.stop_timer(cx);
        // Persist the requested view. Otherwise, the replica could vote in the old view again after a crash.
        cx.persist(Record::Wanted(view));
        self.announce_change(cx);
    }

    /// Broadcasts a view-change message with this replica's checkpoint and prepared batches.
    pub(super) fn announce_change(&mut self, cx: &mut Context<Self>) {
        let prepared = self.slots.values().filter_map(|slot| slot.prepared.clone()).collect();
        let (view, stable) = (self.view, Rc::clone(&self.stable.proof));
        let change = self.authenticator.seal(cx, ViewChange { view, stable, prepared });
        let change = Rc::new(change);
        self.changes.insert(self.me, Rc::clone(&change));
        cx.broadcast(Message::ViewChange(change));
        self.count_view_changes(cx);
    }

    pub(super) fn on_view_change(
        &mut self,
        cx: &mut Context<Self>,
        change: Rc<SignedStatement<ViewChange<M::Command>>>,
    ) {
        let Some(author) = self.authenticator.author(&change) else { return };
        let known = self.changes.get(&author).map(|known| known.view);
        let is_new = (change.view, true) > (self.view, self.entered) && known < Some(change.view);
        if !is_new {
            return;
        }
        if !self.is_valid_view_change(&change) {
            return cx.reached("invalid_view_change");
        }
        self.changes.insert(author, change);
        self.count_view_changes(cx);
    }

    fn count_view_changes(&mut self, cx: &mut Context<Self>) {
        let wanted = || self.changes.values().map(|change| change.view);
        let ahead = || wanted().filter(|view| *view > self.view);
        // If f + 1 replicas have requested a later view, at least one of them is honest. Join the view change even if
        // the local timer has not expired.
        if ahead().count() >= self.weak_quorum()
            && let Some(first) = ahead().min()
        {
            cx.reached("joined_view_change");
            return self.change_view(cx, first);
        }
        let supporters = wanted().filter(|view| *view >= self.view).count();
        if self.entered || supporters < self.quorum() {
            return;
        }
        if self.view.primary(self.nodes) == self.me
            && wanted().filter(|view| *view == self.view).count() >= self.quorum()
        {
            return self.begin_view(cx);
        }
        // Start the timer only after a quorum has requested the view, so that an isolated replica cannot keep advancing
        // to higher views on its own (§4.5.2).
        self.start_timer(cx, AwaitedEvent::NewView);
    }

    /// Starts the view that a quorum has requested. Only the primary of that view calls this.
    fn begin_view(&mut self, cx: &mut Context<Self>) {
        let view = self.view;
        let changes = self.changes.values().filter(|change| change.view == view);
        let changes: Vec<_> = changes.cloned().collect();
        let carried = self.carried_over(&changes);
        let propose = |(sequence, batch): (SequenceNumber, Batch<M::Command>)| {
            let vote = Vote { phase: Phase::PrePrepare, view, sequence, digest: batch.digest() };
            Proposal { vote: self.authenticator.seal(cx, vote), batch }
        };
        let proposals = carried.into_iter().map(propose).collect();
        let new_view = NewView { view, changes, proposals };
        let new_view = Rc::new(self.authenticator.seal(cx, new_view));
        self.enter(cx, &new_view);
    }

    pub(super) fn on_new_view(
        &mut self,
        cx: &mut Context<Self>,
        new_view: Rc<SignedStatement<NewView<M::Command>>>,
    ) {
        if (new_view.view, true) <= (self.view, self.entered) {
            return;
        }
        if self.is_valid_new_view(&new_view) {
            self.enter(cx, &new_view);
        } else {
            cx.reached("new_view_refused");
        }
    }

    fn enter(
        &mut self,
        cx: &mut Context<Self>,
        new_view: &Rc<SignedStatement<NewView<M::Command>>>,
    ) {
        (self.view, self.entered) = (new_view.view, true);
        self.new_view = Some(Rc::clone(new_view));
        self.changes.retain(|_, change| change.view > new_view.view);
        self.stop_timer(cx);
        cx.reached("new_view");
        cx.persist(Record::Entered(Rc::clone(new_view)));
        if self.is_primary() {
            cx.broadcast(Message::NewView(Rc::clone(new_view)));
        }
        // Vote even for batches that have already been executed here, because other replicas may still need them.
        for proposal in &new_view.proposals {
            if !proposal.batch.requests().is_empty() {
                cx.reached("batch_reproposed");
            }
            if self.is_in_window(proposal.vote.sequence) {
                self.accept(cx, proposal.clone());
            }
        }
        if !self.is_primary() {
            for request in &self.waiting {
                cx.send(self.view.primary(self.nodes), Message::Request(request.clone()));
            }
        }
        self.propose(cx);
        self.update_timer(cx);
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{batch_of, deliver, node, prepared, sent, signed};
    use super::*;
    use sim_protocol_parts::kv::Kv;

    fn change(by: u32, proven: bool) -> Message<Kv> {
        let prepared = if proven { vec![prepared(0, 1, &batch_of(1))] } else { Vec::new() };
        let change = ViewChange { view: View(1), stable: [].into(), prepared };
        Message::ViewChange(Rc::new(signed(by, change)))
    }

    #[test]
    fn f_plus_1_view_changes_make_others_join_and_the_new_view_proposes_what_was_prepared() {
        let mut primary = node(1);
        assert!(deliver(&mut primary, change(2, true)).is_empty(), "one may be Byzantine");
        let effects = sent(&mut primary, change(3, false));
        let proven = effects.iter().find_map(|message| match message {
            Message::NewView(new_view) => Some(new_view),
            _ => None,
        });
        let proven = proven.expect("a quorum has requested the view");
        let new_view = Message::NewView(Rc::clone(proven));
        assert_eq!(proven.proposals.len(), 1);

        let mut backup = node(2);
        let (view, changes) = (proven.view, proven.changes.clone());
        let concealed = signed(1, NewView { view, changes, proposals: Vec::new() });
        let refused = deliver(&mut backup, Message::NewView(Rc::new(concealed)));
        assert_eq!(refused, ["reached new_view_refused"]);
        let effects = deliver(&mut backup, new_view);
        assert!(effects.contains(&"-> * Prepare".to_owned()), "{effects:?}");
    }

    #[test]
    fn joining_a_view_change_does_not_lengthen_the_timeout() {
        let mut backup = node(2);
        deliver(&mut backup, change(1, false));
        let effects = deliver(&mut backup, change(3, false));
        assert!(effects.contains(&"timer Patience in 400ms".to_owned()), "{effects:?}");
    }

    #[test]
    fn a_request_that_its_client_gave_up_does_not_extend_the_timer() {
        let mut backup = node(2);
        let mut asks = |number| {
            let request = batch_of(number).requests()[0].clone();
            deliver(&mut backup, Message::Request(request))
        };
        assert!(asks(1).contains(&"timer Patience in 400ms".to_owned()));
        assert!(!asks(2).iter().any(|effect| effect.starts_with("timer Patience")));
    }

    #[test]
    fn a_view_change_needs_proofs() {
        let mut certificate = (*prepared(0, 1, &batch_of(1))).clone();
        certificate.votes.pop();
        let prepared = vec![Rc::new(certificate)];
        let change = signed(2, ViewChange { view: View(1), stable: [].into(), prepared });
        let effects = deliver(&mut node(1), Message::ViewChange(Rc::new(change)));
        assert_eq!(effects, ["reached invalid_view_change"]);
    }
}
