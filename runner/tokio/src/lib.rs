//! The API of tokio on the simulated network, disk and clock of [`sim_core`].
//!
//! An unmodified tokio service can run as a node: [`run`] starts it, and all its calls to tokio go to this crate
//! instead. Network traffic is sent as [`Packet`]s, so partitions, loss, crashes, schedules, shrinking and traces work
//! as for any other protocol.
//!
//! ```
//! use sim_core::files::Call;
//! use sim_core::process::{Node, Process, Program};
//! use sim_core::protocol::{StorageFormat, Never};
//! use sim_core::{Cluster, NodeId, MachineId, Setup, Simulation, Time, world::World};
//! use sim_tokio::Packet;
//! use sim_tokio as tokio; // in a service of your own `[patch.crates-io]` does this
//! use tokio::io::{AsyncReadExt, AsyncWriteExt, copy, split};
//! use tokio::net::{TcpListener, TcpStream};
//!
//! async fn serve() -> std::io::Result<()> {
//!     let listener = TcpListener::bind("0.0.0.0:7").await?;
//!     loop {
//!         let (stream, _) = listener.accept().await?;
//!         tokio::spawn(async move {
//!             let (mut input, mut output) = split(stream);
//!             copy(&mut input, &mut output).await
//!         });
//!     }
//! }
//!
//! struct Echo;
//!
//! impl Program for Echo {
//!     type Config = ();
//!     type Message = Packet;
//!     type Request = Never;
//!     type Reply = Never;
//!     type Record = Call;
//!     type State = String;
//!     const DISK: StorageFormat<Call> = StorageFormat::FILES;
//!
//!     async fn run(node: Node<Self>) {
//!         let program = async {
//!             if node.me() == NodeId(0) {
//!                 return serve().await;
//!             }
//!             let mut stream = TcpStream::connect("server:7").await?;
//!             stream.write_all(b"hello").await?;
//!             let mut answer = [0; 5];
//!             stream.read_exact(&mut answer).await?;
//!             node.publish(String::from_utf8_lossy(&answer).into());
//!             Ok(())
//!         };
//!         sim_tokio::run(node.clone(), &["server", "client"], program).await.expect("the run has no faults");
//!     }
//! }
//!
//! let calm = World::calm(2, Time::from_nanos(1_000_000_000));
//! let mut run = Simulation::<Process<Echo>>::new(Setup::new(1, calm, Cluster::new(vec![(); 2])));
//! run.run();
//! assert_eq!(*run.process(MachineId(1)).expect("the node is running").state(), "hello");
//! ```
//!
//! # Real and simulated parts
//!
//! | module | |
//! |---|---|
//! | [`io`], [`sync`] | tokio's own, because they need no runtime; the seed may delay a task at a lock or a channel |
//! | [`time`], [`task`], [`select!`] | simulated time and tasks on the executor of [`sim_core::process`]; the seed decides which branch of `select!` is tried first |
//! | [`net`] | TCP and UDP in packets between the nodes; addresses are `10.0.0.1` for the first node, and so on |
//! | [`fs`] | the node's simulated disk, which loses what was not synced |
//! | [`signal`] | no signal ever arrives |
//! | [`escape`] | detects calls that leave the simulation |
//! | [`hosts`] | simulations that a test writes as closures, without a protocol or a scenario |
//!
//! A panic in a task is a violation that ends the run, and does not become a `JoinError`.

pub mod clients;
mod error;
pub mod escape;
pub mod fs;
pub mod hosts;
pub mod io;
mod kernel;
mod macros;
pub mod net;
#[cfg(unix)]
pub mod process;
pub mod runtime;
pub mod signal;
pub mod sync;
mod system;
pub mod task;
pub mod time;

#[doc(no_inline)]
pub use tokio::pin;
pub use tokio_macros::{main, test};

pub use self::kernel::run;
pub use self::net::{Packet, address};
pub use self::task::spawn;

#[doc(hidden)]
pub mod private {
    //! Items used by macro expansions.
    pub use std::future::{Future, IntoFuture, poll_fn};
    pub use std::pin::pin;
    pub use std::task::Poll;

    pub use futures_util::{join, try_join};
    pub use tokio_macros::select_priv_clean_pattern;

    pub use crate::kernel::first_branch;
    pub use crate::task::delay::is_delayed;
}
