//! An implementation of tokio's API on top of the simulated network, disk and clock in [`sim_core`].
//!
//! This crate lets an unmodified tokio service run as a simulated node. [`run`] starts the service, and all its calls
//! to tokio go to this crate instead. Network traffic is sent as [`Packet`]s, so partitions, message loss, crashes,
//! schedules, shrinking and traces all work as they do for any other protocol.
//!
//! To test a service, derive `Subject` for its [`Program`](sim_core::process::Program), and pass that to
//! `sim_runner::Test`. `docs/guides/tokio.md` in the repository has the two files to copy. In this program, one node is
//! an echo server and the other its client:
//!
//! ```
//! use sim_core::files::FileOperation;
//! # use sim_core::internal::plan::Plan;
//! # use sim_core::internal::{Simulation, SimulationSetup};
//! use sim_core::process::{Node, Process, Program};
//! # use sim_core::protocol::Cluster;
//! use sim_core::protocol::{Never, StorageFormat};
//! use sim_core::NodeId;
//! # use sim_core::{MachineId, Time};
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
//!     type Record = FileOperation;
//!     type State = String;
//!     const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;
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
//! #
//! # let calm = Plan::calm(2, Time::from_nanos(1_000_000_000));
//! # let mut run = Simulation::<Process<Echo>>::new(SimulationSetup::new(1, calm, Cluster::new(vec![(); 2])));
//! # run.run();
//! # assert_eq!(*run.process(MachineId(1)).expect("the node is running").state(), "hello");
//! ```
//!
//! # Real and simulated parts
//!
//! | module | |
//! |---|---|
//! | [`io`], [`sync`] | tokio's real implementations, which need no runtime; reads and writes record their caller's position, and the simulator may randomly delay a task when it uses a lock or channel |
//! | [`time`], [`task`], [`select!`] | simulated time and tasks on the executor of [`sim_core::process`]; the seed decides which branch of `select!` is tried first |
//! | [`net`] | TCP and UDP, sent as packets over the simulated network; the first node's address is `10.0.0.1`, and so on |
//! | [`fs`] | the node's simulated disk, on which a crash can lose unsynced writes |
//! | [`signal`] | signals can be awaited, but are never delivered |
//! | [`escape`] | detects calls that bypass the simulator and reach the real system |
//! | [`hosts`] | lets a test define a simulation with closures, without writing a protocol or a scenario |
//!
//! If a task panics, the run ends and the panic is reported as a violation. Unlike in tokio, it is not returned as a
//! `JoinError`. [`run`] describes the one exception.

mod caller;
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
