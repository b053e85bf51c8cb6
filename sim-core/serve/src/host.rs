//! What the futures of a node's thread share, and the routing of packets between them.

use std::convert::Infallible;
use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Instant;

use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt, StreamExt};
use sim_core::client::NodeResponse;
use sim_core::protocol::{Peers, Tag};
use sim_core::{NodeId, RequestId, Time};
use tokio::net::TcpListener;
use tokio::select;
use tokio::sync::{OwnedSemaphorePermit, mpsc, oneshot};
use tokio::time::sleep_until;

use crate::clients::Clients;
use crate::clock::Clock;
use crate::disk::Disk;
use crate::encoding::decode;
use crate::log::Log;
use crate::network::Network;
use crate::queue::Queue;
use crate::wire::{self, Header};
use crate::{Error, Outcome, Servable, Settings};

/// A function that reads the state of a process.
pub(crate) type Inspection<P> = Box<dyn FnOnce(&P) + Send>;

/// What the handle asks of the node's thread. Each call holds a permit until it is finished, which bounds their number.
pub(crate) enum Call<P> {
    Request(EncodedRequest, OwnedSemaphorePermit),
    Inspect(Inspection<P>),
}

pub(crate) struct EncodedRequest {
    pub(crate) body: Vec<u8>,
    pub(crate) deadline: Instant,
    pub(crate) outcome: oneshot::Sender<Outcome<Vec<u8>>>,
}

/// What can wait for the process, other than a timer.
pub(crate) enum Input<P: Servable> {
    Message(NodeId, P::Message),
    Request(RequestId, P::Request),
    Synced(Tag),
    Inspect(Inspection<P>),
}

pub(crate) struct Host<P: Servable> {
    pub(crate) me: NodeId,
    pub(crate) nodes: u32,
    pub(crate) max_message_size: usize,
    pub(crate) clock: Clock,
    pub(crate) disk: Disk,
    /// The inputs, with the times at which they arrived.
    pub(crate) inbox: Queue<(Time, Input<P>)>,
    network: Network,
    clients: Clients,
}

impl<P: Servable> Host<P> {
    pub(crate) fn new(
        settings: &Settings<P::Config>,
        clock: Clock,
        unused_serial: u64,
        syncs: Arc<AtomicU64>,
    ) -> Self {
        let Settings { identity, addresses, max_message_size, retry_after, .. } = settings;
        Self {
            me: identity.node,
            nodes: identity.size,
            max_message_size: *max_message_size,
            clock,
            disk: Disk::new(unused_serial, syncs),
            inbox: Queue::new(),
            network: Network::new(identity.clone(), addresses.clone(), *max_message_size),
            clients: Clients::new(identity.node, identity.size, *retry_after, unused_serial),
        }
    }

    pub(crate) const fn peers(&self) -> Peers {
        Peers::new(self.me, self.nodes)
    }

    /// Runs `process` and everything that it needs, until one of them fails or the handle is dropped.
    pub(crate) async fn run(
        &self,
        process: impl Future<Output = Result<Infallible, Error>>,
        log: Log,
        listener: TcpListener,
        calls: mpsc::UnboundedReceiver<Call<P>>,
    ) -> Result<(), Error> {
        let receive = async |from, header, body: &[u8]| {
            if matches!(header, Header::Message | Header::Request(_)) {
                self.inbox.room().await;
            }
            self.check(from, &header, body)?;
            self.deliver(from, &header, body).map_err(io::Error::other)
        };
        let disk = self.disk.run(log, self.clock, |tag| self.enqueue(Input::Synced(tag), 0));
        let mut parts = FuturesUnordered::from_iter([
            process.map(|Err(error)| Err(error)).boxed_local(),
            disk.map(|Err(error)| Err(error)).boxed_local(),
            self.network.accept(listener, receive).map(|never| match never {}).boxed_local(),
            self.serve_calls(calls).map(Ok).boxed_local(),
        ]);
        for peer in self.peers() {
            parts.push(self.network.dial(peer).map(|never| match never {}).boxed_local());
        }
        parts.next().await.expect("there are at least four parts")
    }

    /// Sends a packet to each of these nodes, unless its queue is full.
    pub(crate) fn send(
        &self,
        receivers: impl IntoIterator<Item = NodeId>,
        header: &Header,
        body: &[u8],
    ) -> Result<(), Error> {
        let packet = wire::pack(header, body)?;
        for to in receivers {
            assert!(to.0 < self.nodes, "a message was sent to {to}, which is not a node");
            if to != self.me {
                self.network.send(to, &packet);
            } else if self.inbox.has_room() {
                self.deliver(to, header, body)?;
            }
        }
        Ok(())
    }

    /// Sends a reply or a redirect to the client of a request.
    pub(crate) fn respond(&self, id: RequestId, header: &Header, body: &[u8]) -> Result<(), Error> {
        match self.clients.owner(id) {
            owner if owner == self.me => self.deliver(owner, header, body),
            owner => self.send([owner], header, body),
        }
    }

    /// Rejects a packet that no correct peer sends, unless [`deliver`](Self::deliver) would.
    fn check(&self, from: NodeId, header: &Header, body: &[u8]) -> io::Result<()> {
        let is_valid = match *header {
            Header::Hello { .. } => false,
            Header::Message => true,
            Header::Request(id) => self.clients.owner(id) == from,
            Header::Reply(_) => decode::<P::Reply>(body).map_err(io::Error::other).map(|_| true)?,
            Header::Redirect(_, to) => to.is_none_or(|to| to.0 < self.nodes),
        };
        if is_valid { Ok(()) } else { Err(io::Error::other(format!("{from} sent {header:?}"))) }
    }

    fn deliver(&self, from: NodeId, header: &Header, body: &[u8]) -> Result<(), Error> {
        match *header {
            Header::Hello { .. } => unreachable!("only a connection begins with this"),
            Header::Message => self.enqueue(Input::Message(from, decode(body)?), body.len()),
            Header::Request(id) => self.enqueue(Input::Request(id, decode(body)?), body.len()),
            Header::Reply(id) => self.clients.answer(from, id, NodeResponse::Reply(body)),
            Header::Redirect(id, to) => self.clients.answer(from, id, NodeResponse::Redirect(to)),
        }
        Ok(())
    }

    fn enqueue(&self, input: Input<P>, size: usize) {
        self.inbox.push((self.clock.now(), input), size);
    }

    async fn serve_calls(&self, mut calls: mpsc::UnboundedReceiver<Call<P>>) {
        let mut requests = FuturesUnordered::new();
        loop {
            select! {
                call = calls.recv() => match call {
                    Some(Call::Request(request, permit)) => {
                        requests.push(self.request(request).map(|()| drop(permit)));
                    }
                    Some(Call::Inspect(inspect)) => self.enqueue(Input::Inspect(inspect), 0),
                    None => return,
                },
                Some(()) = requests.next() => {}
            }
        }
    }

    async fn request(&self, EncodedRequest { body, deadline, mut outcome }: EncodedRequest) {
        let send = async |to, id| {
            let header = Header::Request(id);
            if to == self.me {
                self.inbox.room().await;
                return self.deliver(to, &header, &body).is_ok();
            }
            self.network.is_connected(to)
                && wire::pack(&header, &body).is_ok_and(|packet| self.network.send(to, &packet))
        };
        let give_up = async {
            if Instant::now() < deadline {
                select! { () = sleep_until(deadline.into()) => {}, () = outcome.closed() => {} }
            }
        };
        let result = self.clients.request(&self.disk, send, give_up).await;
        _ = outcome.send(result);
    }
}
