//! Checks each reply against its request and the state of the replying node.

use crate::prelude::*;

/// A protocol whose replies can be validated against the state of the replying node.
pub trait ReplyValidator: Protocol {
    /// Whether one step may serve several requests that each change the state. If so, only the step's last reply is
    /// checked.
    const SERVES_SEVERAL: bool = false;

    /// Checks that a reply is consistent with the node's state at the end of the step that sent the reply.
    ///
    /// # Errors
    /// If the reply contradicts the state, returns a description of that state, such as `the log has 7 there`.
    fn account(
        &self,
        id: RequestId,
        request: &Self::Request,
        reply: &Self::Reply,
    ) -> Result<(), String>;
}

/// `reply_matches_state`: each reply is consistent with its request and with the state of the replying node.
#[derive(Clone, Hash, Debug)]
pub struct ReplyConsistency<R> {
    /// Each client's latest request, together with its sequence number.
    latest_requests: SortedMap<ClientId, (u32, R)>,
}

impl<R> Default for ReplyConsistency<R> {
    fn default() -> Self {
        Self { latest_requests: SortedMap::new() }
    }
}

impl<P: ReplyValidator> Invariant<P> for ReplyConsistency<P::Request> {
    fn requested(&mut self, _: Time, _: NodeId, id: RequestId, request: &P::Request) {
        let latest = self.latest_requests.entry(id.client).and_modify(|latest| {
            // Ignore delayed duplicates of older requests.
            if id.number >= latest.0 {
                *latest = (id.number, request.clone());
            }
        });
        latest.or_insert_with(|| (id.number, request.clone()));
    }

    fn observe(&mut self, step: &Step<'_, P>) -> Result<(), String> {
        if step.replies().next().is_none() { Ok(()) } else { self.check(step) }
    }
}

impl<R: fmt::Debug> ReplyConsistency<R> {
    #[inline(never)]
    fn check<P: ReplyValidator<Request = R>>(&self, step: &Step<'_, P>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let earlier = if P::SERVES_SEVERAL { step.replies().count().saturating_sub(1) } else { 0 };
        for (id, reply) in step.replies().skip(earlier) {
            let latest_requests =
                self.latest_requests.get(&id.client).filter(|(number, _)| *number == id.number);
            let Some((_, request)) = latest_requests else { continue };
            state.account(id, request, reply).map_err(|state| {
                let (node, reply) = (step.node, format!("{reply:?}"));
                let reply = if reply.is_empty() {
                    "with an empty result".to_owned()
                } else {
                    format!("`{reply}`")
                };
                format!("{node} replied {reply} to request {id} (`{request:?}`), but {state}")
            })?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Duration;
    use sim_core::internal::example::MaxGossipNode;
    use sim_core::protocol::{Cluster, Effect};

    use super::*;
    use crate::testing::{request, step};

    impl ReplyValidator for MaxGossipNode {
        fn account(&self, _: RequestId, _: &u64, reply: &u64) -> Result<(), String> {
            if *reply == self.seen { Ok(()) } else { Err(format!("it has seen {}", self.seen)) }
        }
    }

    #[test]
    fn a_reply_is_compared_with_the_latest_request_of_its_client() {
        let node = MaxGossipNode::new(NodeId(0), &Cluster::new(vec![Duration::ZERO; 3]));
        let mut check = ReplyConsistency::default();
        let reply_to = |number| [Effect::Reply { request: request(number), reply: 7 }];
        assert_eq!(check.observe(&step(0, &node, &reply_to(1))), Ok(()), "an unknown request");
        for number in [2, 1] {
            Invariant::<MaxGossipNode>::requested(
                &mut check,
                Time::ZERO,
                NodeId(0),
                request(number),
                &7,
            );
        }
        let wrong = "n0 replied `7` to request c1#2 (`7`), but it has seen 0";
        assert_eq!(check.observe(&step(0, &node, &reply_to(2))), Err(wrong.into()));
        assert_eq!(
            check.observe(&step(0, &node, &reply_to(1))),
            Ok(()),
            "the request is superseded"
        );
    }
}
