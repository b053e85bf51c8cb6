//! The payment service, which processes calls one at a time.

use sim_protocol_parts::prelude::*;

use super::wire::{Message, PaymentAttempt, Timer};
use super::{Config, PaymentNode};

/// The node that processes payments.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct PaymentService {
    pub(super) config: Config,
    /// The pending calls in arrival order. The first one is in progress.
    pub(super) queue: VecDeque<(NodeId, PaymentAttempt)>,
    /// The payments that were made.
    pub(super) paid: BTreeSet<RequestId>,
}

impl PaymentService {
    pub(super) const fn new(config: Config) -> Self {
        Self { config, queue: VecDeque::new(), paid: BTreeSet::new() }
    }

    /// Returns whether a call that arrives now would time out in the queue.
    #[must_use]
    pub fn is_overloaded(&self) -> bool {
        let wait = self.config.service_time.as_nanos().saturating_mul(self.queue.len() as u64);
        Duration::from_nanos(wait) > self.config.timeout
    }

    pub(super) fn on_pay(
        &mut self,
        cx: &mut Context<PaymentNode>,
        from: NodeId,
        attempt: PaymentAttempt,
    ) {
        self.queue.push_back((from, attempt));
        if self.queue.len() == 1 {
            cx.set_timer(Timer::Work, self.config.service_time);
        }
    }

    /// Finishes processing the call at the head of the queue. The requested payment is made unless an earlier call has
    /// already made it.
    pub(super) fn on_work(&mut self, cx: &mut Context<PaymentNode>) {
        let Some((caller, attempt)) = self.queue.pop_front() else { return };
        self.pay(cx, attempt.id);
        cx.send(caller, Message::Paid(attempt));
        if !self.queue.is_empty() {
            cx.set_timer(Timer::Work, self.config.service_time);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{self, ID};
    use super::super::wire::Record;
    use super::*;
    use sim_protocol_parts::testing::{TestNode, request};

    const WORK: &str = "timer Work in 10ms";

    fn service(flaw: Option<Flaw>) -> TestNode<PaymentNode> {
        testing::node(0, flaw)
    }

    fn call(id: RequestId, number: u32) -> Message {
        Message::Pay(PaymentAttempt { id, number })
    }

    #[test]
    fn payments_are_processed_one_at_a_time() {
        let mut node = service(None);
        assert_eq!(node.deliver_message(1, call(ID, 1)), [WORK]);
        assert!(node.deliver_message(2, call(request(2), 1)).is_empty(), "the service is busy");
        let first = ["write Paid(c1#1)", "flush", "-> n1 Paid(c1#1, 1)", WORK];
        assert_eq!(node.fire_timer(Timer::Work), first);
        let second = ["write Paid(c1#2)", "flush", "-> n2 Paid(c1#2, 1)"];
        assert_eq!(node.fire_timer(Timer::Work), second);
    }

    #[test]
    fn a_payment_is_made_once() {
        let again = ["reached duplicate_payment_request", "-> n1 Paid(c1#1, 2)"];
        let mut node = service(None);
        node.restart_from([Record::Paid(ID)]);
        node.deliver_message(1, call(ID, 2));
        assert_eq!(node.fire_timer(Timer::Work), again);
        let mut flawed = service(Some(Flaw::RetryNotDeduplicated));
        flawed.restart_from([Record::Paid(ID)]);
        flawed.deliver_message(1, call(ID, 2));
        assert_eq!(flawed.fire_timer(Timer::Work)[1], "write Paid(c1#1)");
    }

    #[test]
    fn it_is_overloaded_when_its_queue_outlasts_the_timeout() {
        let mut node = service(None);
        for number in 1..=21 {
            let PaymentNode::Service(service) = &*node else { panic!("node 0 is the service") };
            assert!(!service.is_overloaded(), "{number}");
            node.deliver_message(1, call(request(number), 1));
        }
        let PaymentNode::Service(service) = &*node else { panic!("node 0 is the service") };
        assert!(service.is_overloaded());
    }
}
