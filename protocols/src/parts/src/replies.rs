//! Replies that follow from the request and from the state of the node that sends them.

use crate::prelude::*;

/// A protocol in which the state of a node says whether its replies are right.
pub trait Accountable: Protocol {
    /// Whether one step may serve several requests, each of which changes the state. Then only its last reply is judged.
    const SERVES_SEVERAL: bool = false;

    /// Compares a reply with the state after the step that sent it.
    ///
    /// # Errors
    /// The state, in the form `the log has 7 there`, if the reply contradicts it.
    fn account(
        &self,
        id: RequestId,
        request: &Self::Request,
        reply: &Self::Reply,
    ) -> Result<(), String>;
}

/// `reply_fits`: a reply is what the request asks for, by the state of the node that sends it.
#[derive(Clone, Hash, Debug)]
pub struct ReplyFits<R> {
    /// The latest request of each client, by its number.
    asked: BTreeMap<ClientId, (u32, R)>,
}

impl<R> Default for ReplyFits<R> {
    fn default() -> Self {
        Self { asked: BTreeMap::new() }
    }
}

impl<P: Accountable> Invariant<P> for ReplyFits<P::Request> {
    fn requested(&mut self, _: Time, _: NodeId, id: RequestId, request: &P::Request) {
        let latest = self.asked.get(&id.client).map_or(0, |(number, _)| *number);
        // A delayed duplicate: its client has gone on.
        if id.number >= latest {
            self.asked.insert(id.client, (id.number, request.clone()));
        }
    }

    fn observe(&mut self, step: &Step<'_, P>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let earlier = if P::SERVES_SEVERAL { step.replies().count().saturating_sub(1) } else { 0 };
        for (id, reply) in step.replies().skip(earlier) {
            let asked = self.asked.get(&id.client).filter(|(number, _)| *number == id.number);
            let Some((_, request)) = asked else { continue };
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
    use sim_core::context::Effect;
    use sim_core::example::Highest;
    use sim_core::protocol::Cluster;
    use sim_core::time::Duration;

    use super::*;
    use crate::testing::{request, step};

    impl Accountable for Highest {
        fn account(&self, _: RequestId, _: &u64, reply: &u64) -> Result<(), String> {
            if *reply == self.seen { Ok(()) } else { Err(format!("it has seen {}", self.seen)) }
        }
    }

    #[test]
    fn a_reply_is_compared_with_the_latest_request_of_its_client() {
        let node = Highest::new(NodeId(0), &Cluster::new(vec![Duration::ZERO; 3]));
        let mut check = ReplyFits::default();
        let tells = |number| [Effect::Reply { request: request(number), reply: 7 }];
        assert_eq!(check.observe(&step(0, &node, &tells(1))), Ok(()), "an unknown request");
        for number in [2, 1] {
            Invariant::<Highest>::requested(&mut check, Time::ZERO, NodeId(0), request(number), &7);
        }
        let wrong = "n0 replied `7` to request c1#2 (`7`), but it has seen 0";
        assert_eq!(check.observe(&step(0, &node, &tells(2))), Err(wrong.into()));
        assert_eq!(check.observe(&step(0, &node, &tells(1))), Ok(()), "its client has gone on");
    }
}
