//! The parts of tokio's API that give access to the underlying OS socket. A simulated socket is not backed by an OS
//! socket.
//!
//! Libraries mostly use these functions to set socket options, so they are given a real but unconnected placeholder
//! socket. Sending data through it bypasses the simulation, and is reported as an [escape](crate::escape).

use std::io;

use tokio::io::Interest;

use super::{TcpListener, TcpStream, UdpSocket};

fn unsupported<T>() -> io::Result<T> {
    let text =
        "a socket of the standard library is outside the simulation: use only those of tokio::net";
    Err(io::Error::new(io::ErrorKind::Unsupported, text))
}

impl UdpSocket {
    /// Always fails with `Unsupported`, because a `std` socket would bypass the simulation.
    pub fn into_std(self) -> io::Result<std::net::UdpSocket> {
        unsupported()
    }
}

macro_rules! conversions {
    ($($real:ty => $socket:ty),+) => {
        $(impl TryFrom<$real> for $socket {
            type Error = io::Error;

            fn try_from(socket: $real) -> io::Result<Self> {
                Self::from_std(socket)
            }
        })+
    };
}
conversions!(std::net::TcpListener => TcpListener, std::net::UdpSocket => UdpSocket);

macro_rules! direct_io {
    ($($socket:ty),+) => {
        $(impl $socket {
            /// Calls the closure immediately. The closure cannot do simulated I/O through the raw descriptor, which
            /// refers to an unconnected placeholder socket.
            pub fn try_io<R>(&self, _: Interest, act: impl FnOnce() -> io::Result<R>) -> io::Result<R> {
                act()
            }

            /// Calls the closure once the socket is ready. Fails with `Unsupported` if the closure returns
            /// `WouldBlock`.
            pub async fn async_io<R>(
                &self,
                interest: Interest,
                mut act: impl FnMut() -> io::Result<R>,
            ) -> io::Result<R> {
                self.ready(interest).await?;
                match act() {
                    Err(error) if error.kind() == io::ErrorKind::WouldBlock => unsupported(),
                    result => result,
                }
            }
        })+
    };
}
direct_io!(TcpStream, UdpSocket);

#[cfg(unix)]
mod unix {
    use std::os::fd::{AsFd, AsRawFd, BorrowedFd, RawFd};
    use std::os::unix::net;
    use std::sync::LazyLock;

    use socket2::{Domain, Socket, Type};

    use super::{Interest, TcpListener, TcpStream, UdpSocket, io, unsupported};
    use crate::net::{TcpSocket, UnixListener, UnixSocket, UnixStream};

    direct_io!(UnixStream);
    conversions!(std::net::TcpStream => TcpStream, net::UnixStream => UnixStream, net::UnixListener => UnixListener);

    macro_rules! refusals {
        ($($socket:ident),+) => {
            $(impl $socket {
                /// Always fails with `Unsupported`, because a `std` socket would bypass the simulation.
                pub fn from_std(_: net::$socket) -> io::Result<Self> {
                    unsupported()
                }

                /// Always fails with `Unsupported`, because a `std` socket would bypass the simulation.
                pub fn into_std(self) -> io::Result<net::$socket> {
                    unsupported()
                }
            })+
        };
    }
    refusals!(UnixStream, UnixListener);

    fn placeholder(domain: Domain, kind: Type) -> Socket {
        let socket =
            Socket::new(domain, kind, None).expect("the operating system can create a socket");
        socket.set_nonblocking(true).expect("the socket is open");
        socket
    }

    macro_rules! descriptors {
        ($domain:ident $kind:ident: $($socket:ty),+) => {$(
            impl AsFd for $socket {
                fn as_fd(&self) -> BorrowedFd<'_> {
                    static SOCKET: LazyLock<Socket> = LazyLock::new(|| placeholder(Domain::$domain, Type::$kind));
                    SOCKET.as_fd()
                }
            }

            impl AsRawFd for $socket {
                fn as_raw_fd(&self) -> RawFd {
                    self.as_fd().as_raw_fd()
                }
            }
        )+};
    }
    descriptors!(IPV4 STREAM: TcpStream, TcpListener, TcpSocket);
    descriptors!(IPV4 DGRAM: UdpSocket);
    descriptors!(UNIX STREAM: UnixStream, UnixListener, UnixSocket);
}
