//! The behaviour `false_replies`, in which Byzantine nodes collude against the clients.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use super::{Adversary, MEMORY};
use crate::contract::context::{Context, Effect};
use crate::contract::protocol::Protocol;
use crate::values::id::RequestId;

/// What all colluding nodes know. A reply is opaque, so the only false ones available are those to other requests.
pub(crate) struct FalseReplies<P: Protocol> {
    /// A true reply to each of the latest requests.
    earlier: VecDeque<(RequestId, P::Reply)>,
    chosen: BTreeMap<RequestId, P::Reply>,
}

impl<P: Protocol> Default for FalseReplies<P> {
    fn default() -> Self {
        Self { earlier: VecDeque::new(), chosen: BTreeMap::new() }
    }
}

impl<P: Protocol> FalseReplies<P> {
    /// Remembers the replies in a step of any node. In some protocols, a Byzantine node never has one of its own.
    pub(crate) fn overhear(&mut self, effects: &[Effect<P>]) {
        for effect in effects {
            if let Effect::Reply { request, reply } = effect
                && self.earlier.iter().all(|(known, _)| known != request)
            {
                if self.earlier.len() == MEMORY {
                    self.earlier.pop_front();
                }
                self.earlier.push_back((*request, reply.clone()));
            }
        }
    }

    /// Returns the reply that every colluding node gives to a request, or `None` until another request has had one.
    fn reply_to(&mut self, cx: &mut Context<P>, request: RequestId) -> Option<P::Reply> {
        if !self.chosen.contains_key(&request) {
            let mut others = self.earlier.iter().filter(|(other, _)| *other != request);
            let count = Some(others.clone().count() as u64).filter(|count| *count > 0)?;
            let (_, reply) = others.nth(usize::try_from(cx.choose(count)).ok()?)?;
            self.chosen.insert(request, reply.clone());
        }
        self.chosen.get(&request).cloned()
    }
}

/// Sends the agreed false reply as soon as a request arrives, and in place of each true reply.
pub(crate) struct ReplyForger<P: Protocol> {
    shared: Rc<RefCell<FalseReplies<P>>>,
    /// The request that the current step handles.
    arrived: Option<RequestId>,
}

impl<P: Protocol> ReplyForger<P> {
    pub(crate) const fn new(shared: Rc<RefCell<FalseReplies<P>>>) -> Self {
        Self { shared, arrived: None }
    }

    /// Returns whether there was a false reply to send.
    fn forge(&self, cx: &mut Context<P>, request: RequestId) -> bool {
        let Some(reply) = self.shared.borrow_mut().reply_to(cx, request) else { return false };
        // The copy convinces a client that counts replies instead of nodes.
        cx.reply(request, reply.clone());
        cx.reply(request, reply);
        true
    }
}

impl<P: Protocol> Adversary<P> for ReplyForger<P> {
    fn rewrite(&mut self, cx: &mut Context<P>) {
        let honest = std::mem::take(cx.effects_mut());
        let answered = self.arrived.take().filter(|request| self.forge(cx, *request));
        for effect in honest {
            let is_replaced = matches!(effect, Effect::Reply { request, .. }
                if answered == Some(request) || self.forge(cx, request));
            if !is_replaced {
                cx.effects_mut().push(effect);
            }
        }
    }

    fn requested(&mut self, request: RequestId) {
        self.arrived = Some(request);
    }
}
