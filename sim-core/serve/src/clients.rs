//! The pool of clients that send the handle's requests. Each sends one at a time, and retries it with the same ID.
//!
//! A client counts its requests with a 64-bit *serial number*, which never repeats because the disk
//! [reserves](Disk::reserve) it first. When a client has used all numbers of a [`RequestId`], it takes a new
//! [`ClientId`].

use std::cell::{Cell, RefCell};
use std::time::Duration;

use sim_core::client::NodeResponse;
use sim_core::{ClientId, NodeId, RequestId};
use tokio::select;
use tokio::sync::{Notify, Semaphore};
use tokio::time::{sleep, timeout};

use crate::Outcome;
use crate::disk::Disk;

/// The number of clients on each node. It is a part of the disk's format, because IDs are derived from it.
const CLIENTS: u32 = 256;
/// How long a client waits after an attempt that led nowhere, as in the simulation.
const PAUSE: Duration = Duration::from_millis(20);

pub(crate) struct Clients {
    me: NodeId,
    nodes: u32,
    retry_after: Duration,
    clients: Vec<Client>,
    /// A stack, so that a protocol sees no more clients than there have been concurrent requests.
    idle: RefCell<Vec<u32>>,
    permits: Semaphore,
}

#[derive(Default)]
struct Client {
    next_serial: Cell<u64>,
    pending: RefCell<Pending>,
    answered: Notify,
}

/// A client's current request.
#[derive(Default)]
struct Pending {
    id: Option<RequestId>,
    /// The number of attempts without a redirect. Any of them may still take effect.
    unanswered: u32,
    /// The node that has the latest attempt.
    target: Option<NodeId>,
    /// Where that node has redirected it.
    redirect: Option<Option<NodeId>>,
    reply: Option<Vec<u8>>,
}

impl Clients {
    pub(crate) fn new(me: NodeId, nodes: u32, retry_after: Duration, first_serial: u64) -> Self {
        let client = |_| Client { next_serial: Cell::new(first_serial), ..Client::default() };
        Self {
            me,
            nodes,
            retry_after,
            clients: (0..CLIENTS).map(client).collect(),
            idle: RefCell::new((0..CLIENTS).rev().collect()),
            permits: Semaphore::new(CLIENTS as usize),
        }
    }

    /// Returns the node on which the client of a request runs.
    pub(crate) const fn owner(&self, id: RequestId) -> NodeId {
        NodeId(id.client.0 % self.nodes)
    }

    fn id(&self, slot: u32, serial: u64) -> RequestId {
        let (generation, number) = (serial / u64::from(u32::MAX), serial % u64::from(u32::MAX));
        let local = generation * u64::from(CLIENTS) + u64::from(slot);
        let client = u32::try_from(local * u64::from(self.nodes) + u64::from(self.me.0));
        let client = ClientId(client.expect("a client sends fewer than 2⁴⁸ requests"));
        RequestId { client, number: number as u32 + 1 }
    }

    /// Passes a node's response to the client that is waiting for it, if any.
    pub(crate) fn answer(&self, from: NodeId, id: RequestId, response: NodeResponse<&[u8]>) {
        let client = &self.clients[(id.client.0 / self.nodes % CLIENTS) as usize];
        let pending = &mut *client.pending.borrow_mut();
        if pending.id != Some(id) {
            return;
        }
        match response {
            NodeResponse::Reply(reply) => _ = pending.reply.get_or_insert_with(|| reply.to_vec()),
            NodeResponse::Redirect(to) => {
                pending.unanswered = pending.unanswered.saturating_sub(1);
                if pending.target == Some(from) {
                    pending.redirect = Some(to);
                }
            }
        }
        client.answered.notify_waiters();
    }

    /// Carries out one request, until it has a reply or `give_up` completes. `send` returns `false` if it has certainly
    /// not sent the attempt, and sends nothing if it is cancelled.
    pub(crate) async fn request(
        &self,
        disk: &Disk,
        send: impl AsyncFn(NodeId, RequestId) -> bool,
        give_up: impl Future<Output = ()>,
    ) -> Outcome<Vec<u8>> {
        tokio::pin!(give_up);
        let _permit = select! {
            biased;
            () = &mut give_up => return Outcome::Refused,
            permit = self.permits.acquire() => permit,
        };
        let slot = self.idle.borrow_mut().pop().expect("there is a client for each permit");
        let client = &self.clients[slot as usize];
        let ask = async {
            let serial = client.next_serial.replace(client.next_serial.get() + 1);
            disk.reserve(serial).await;
            self.ask(client, self.id(slot, serial), send).await;
        };
        select! { biased; () = give_up => {}, () = ask => {} }
        self.idle.borrow_mut().push(slot);
        match client.pending.take() {
            Pending { reply: Some(reply), .. } => Outcome::Ok(reply),
            Pending { unanswered: 0, .. } => Outcome::Refused,
            _ => Outcome::Unknown,
        }
    }

    /// Tries each node in turn, beginning with this one, and follows their redirects. Returns once there is a reply.
    async fn ask(
        &self,
        client: &Client,
        id: RequestId,
        send: impl AsyncFn(NodeId, RequestId) -> bool,
    ) {
        client.pending.borrow_mut().id = Some(id);
        let has_reply = |pending: &Pending| pending.reply.is_some();
        let attempt = async |target| {
            if !send(target, id).await {
                return None;
            }
            client.record_attempt(target);
            client.until(|pending| pending.redirect.is_some()).await;
            client.pending.borrow().redirect.flatten().filter(|&next| next != target)
        };
        let try_all = async {
            for first in (0..self.nodes).cycle().skip(self.me.index()) {
                let mut target = NodeId(first);
                // The number of hops is limited, because two nodes may redirect to each other.
                for hop in 0..=self.nodes {
                    match timeout(self.retry_after, attempt(target)).await {
                        Ok(Some(next)) if hop < self.nodes => target = next,
                        Ok(_) => {
                            sleep(PAUSE).await;
                            break;
                        }
                        Err(_) => break,
                    }
                }
            }
        };
        select! { biased; () = client.until(has_reply) => {}, () = try_all => {} }
    }
}

impl Client {
    fn record_attempt(&self, target: NodeId) {
        let pending = &mut *self.pending.borrow_mut();
        pending.unanswered += 1;
        (pending.target, pending.redirect) = (Some(target), None);
    }

    async fn until(&self, holds: impl Fn(&Pending) -> bool) {
        while !holds(&self.pending.borrow()) {
            self.answered.notified().await;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn ids_differ_between_nodes_and_clients_and_when_the_numbers_run_out() {
        let last = u64::from(u32::MAX) - 1;
        let mut ids = BTreeSet::new();
        for node in (0..3).map(NodeId) {
            let pool = Clients::new(node, 3, PAUSE, 0);
            for slot in 0..CLIENTS {
                let own = [0, 1, last, last + 1, last + 2].map(|serial| pool.id(slot, serial));
                assert_eq!(own.map(|id| id.number), [1, 2, u32::MAX, 1, 2]);
                assert!(own[0].client.0 < 3 * CLIENTS);
                assert!(own.into_iter().all(|id| ids.insert(id) && pool.owner(id) == node));
            }
        }
    }
}
