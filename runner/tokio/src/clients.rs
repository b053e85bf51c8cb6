//! Forwards the requests of a scenario's clients to the service, using the service's own protocol.
//!
//! The service's replies are recorded in the run's history, where properties such as
//! [`linearizable`](sim_core::check::linearizable) check them.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::future::Future;
use std::rc::Rc;

use sim_core::process::{Node, Program};
use sim_core::{ClientId, NodeId, RequestId};

use crate::task::spawn_local;

/// Holds the reply to a request once it has arrived.
type ReplySlot<R> = Rc<RefCell<Option<R>>>;

/// The number of each client's last request. The forwarding node is a part of the test, so this table survives its crashes.
#[derive(Default)]
struct LastForwarded(RefCell<BTreeMap<ClientId, u32>>);

/// Forwards client requests to the service. Every node must call this function. The `at` closure chooses which node
/// forwards a given request, and must choose the same node for all requests from the same client.
///
/// The `send` closure sends a request to the service, and its result is returned to the client. A result of `None`
/// means that the outcome is unknown, for example after a timeout, and the client then gets no reply. Client retries
/// are deduplicated, so `send` is called at most once per request, even if this node crashes.
///
/// ```
/// # use sim_core::NodeId;
/// # use sim_core::files::FileOperation;
/// # use sim_core::process::{Node, Program};
/// # use sim_core::protocol::StorageFormat;
/// # use sim_tokio::{Packet, clients};
/// # use sim_tokio as tokio;
/// use tokio::io::{AsyncReadExt, AsyncWriteExt};
/// use tokio::net::{TcpListener, TcpStream};
///
/// async fn serve() -> std::io::Result<()> {
///     let listener = TcpListener::bind("0.0.0.0:80").await?;
///     loop {
///         let (mut stream, _) = listener.accept().await?;
///         let number = stream.read_u64().await?;
///         stream.write_u64(2 * number).await?;
///     }
/// }
///
/// async fn double(number: u64) -> std::io::Result<u64> {
///     let mut stream = TcpStream::connect("service:80").await?;
///     stream.write_u64(number).await?;
///     stream.read_u64().await
/// }
///
/// const CLIENT: NodeId = NodeId(1);
/// # struct Doubles;
/// # impl Program for Doubles {
/// #     type Config = ();
/// #     type Message = Packet;
/// #     type Request = u64;
/// #     type Reply = u64;
/// #     type Record = FileOperation;
/// #     type State = ();
/// #     const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;
///
/// async fn run(node: Node<Self>) {
///     let program = async {
///         clients::answer(&node, |_| CLIENT, |_, number| async move { double(number).await.ok() });
///         if node.me() == CLIENT { std::future::pending().await } else { serve().await }
///     };
///     sim_tokio::run(node.clone(), &["service", "client"], program).await.expect("the server is listening");
/// }
/// # }
/// ```
pub fn answer<A, F>(
    node: &Node<A>,
    at: impl Fn(RequestId) -> NodeId + 'static,
    send: impl Fn(RequestId, A::Request) -> F + 'static,
) where
    A: Program,
    F: Future<Output = Option<A::Reply>> + 'static,
{
    let node = node.clone();
    spawn_local(async move {
        let last: Rc<LastForwarded> = node.supervision().of_machine();
        // The replies must not survive a crash. A step runs to its end before the engine applies its effects, so a reply may
        // be stored here although the crash has cancelled the writes that preceded it.
        let mut replies: BTreeMap<ClientId, ReplySlot<A::Reply>> = BTreeMap::new();
        loop {
            let (id, request) = node.request().await;
            if at(id) != node.me() {
                node.redirect(id, Some(at(id)));
                continue;
            }
            if let Some(&number) = last.0.borrow().get(&id.client)
                && id.number <= number
            {
                // This is a retry, so resend the stored reply if there is one. Skip this if the client has since sent a
                // newer request, because it no longer needs the reply.
                if let Some(reply) = replies.get(&id.client).filter(|_| id.number == number) {
                    reply.borrow().iter().for_each(|reply| node.reply(id, reply.clone()));
                }
                continue;
            }
            let reply = Rc::default();
            last.0.borrow_mut().insert(id.client, id.number);
            replies.insert(id.client, Rc::clone(&reply));
            let (node, output) = (node.clone(), send(id, request));
            spawn_local(async move {
                if let Some(output) = output.await {
                    node.reply(id, output.clone());
                    reply.replace(Some(output));
                }
            });
        }
    });
}
