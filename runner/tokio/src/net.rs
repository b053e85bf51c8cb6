//! TCP and UDP between the nodes of a simulation.
//!
//! Each node has an [`address`] (`10.0.0.1`, `10.0.0.2` and so on) and the host name passed to [`run`](crate::run).
//! Streams behave like real TCP connections. Packet loss and reordering only cause delays, and during a partition data
//! simply stops arriving. A restarted node resets its old connections, and a slow reader eventually blocks the writer.

mod driver;
mod options;
mod raw;
mod resolve;
mod socket;
mod stream;
mod udp;
#[cfg(unix)]
pub mod unix;

/// ```
/// use sim_core::process::{Node, Program};
/// use sim_core::protocol::{MessageKindId, StorageFormat};
/// use sim_tokio::Packet;
/// # use sim_core::files::FileOperation;
/// # use sim_core::protocol::Never;
///
/// struct Shop;
///
/// impl Program for Shop {
///     type Message = Packet;
///     // …
/// #   type Config = ();
/// #   type Request = Never;
/// #   type Reply = Never;
/// #   type Record = FileOperation;
/// #   type State = ();
/// #   const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;
/// #   async fn run(node: Node<Self>) {}
///
///     // For `Subject::MESSAGES = Packet::KINDS`: fault triggers and counters can then refer to these kinds.
///     fn kind(packet: &Packet) -> MessageKindId {
///         packet.kind()
///     }
/// }
/// ```
#[doc(inline)]
pub use sim_os::net::Packet;
#[doc(inline)]
pub use sim_os::net::address;

pub(crate) use self::driver::{NetworkDriver, network_task};
pub use self::resolve::{ToSocketAddrs, lookup_host};
pub use self::socket::{TcpListener, TcpSocket};
pub use self::stream::TcpStream;
pub use self::udp::UdpSocket;
#[cfg(unix)]
pub use self::unix::{UnixListener, UnixSocket, UnixStream};
/// Re-exported from the real tokio so that libraries that refer to it still compile. It panics if used in a simulation.
#[cfg(unix)]
#[doc(no_inline)]
pub use tokio::net::UnixDatagram;

pub mod tcp {
    //! The read and write halves of a [`TcpStream`](super::TcpStream).
    pub use super::stream::{OwnedReadHalf, OwnedWriteHalf, ReadHalf, ReuniteError, WriteHalf};
}
