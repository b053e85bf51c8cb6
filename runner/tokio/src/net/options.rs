//! Socket options that the simulated network does not model.

use std::io;
use std::net::{Ipv4Addr, Ipv6Addr};
use std::time::Duration;

use super::{TcpSocket, TcpStream, UdpSocket};

macro_rules! options {
    ($socket:ty: $($name:ident $set:ident: $type:ty = $value:expr),+ $(,)?) => {
        impl $socket {
            $(
                /// Returns a fixed default. This option is not simulated.
                pub const fn $name(&self) -> io::Result<$type> {
                    Ok($value)
                }

                /// Has no effect, because this socket option is not simulated.
                pub const fn $set(&self, _: $type) -> io::Result<()> {
                    Ok(())
                }
            )+
        }
    };
}
options!(TcpStream: quickack set_quickack: bool = true);
options!(TcpSocket:
    keepalive set_keepalive: bool = false,
    nodelay set_nodelay: bool = true,
    reuseaddr set_reuseaddr: bool = true,
    reuseport set_reuseport: bool = false,
    recv_buffer_size set_recv_buffer_size: u32 = 64 << 10,
    send_buffer_size set_send_buffer_size: u32 = 64 << 10,
    linger set_linger: Option<Duration> = None,
    tos_v4 set_tos_v4: u32 = 0,
    tclass_v6 set_tclass_v6: u32 = 0,
);
options!(UdpSocket:
    broadcast set_broadcast: bool = false,
    multicast_loop_v4 set_multicast_loop_v4: bool = true,
    multicast_loop_v6 set_multicast_loop_v6: bool = true,
    multicast_ttl_v4 set_multicast_ttl_v4: u32 = 1,
    ttl set_ttl: u32 = 64,
    tos set_tos: u32 = 0,
    tos_v4 set_tos_v4: u32 = 0,
    tclass_v6 set_tclass_v6: u32 = 0,
);

impl TcpSocket {
    /// Has no effect in a simulation, unlike [`TcpStream::set_zero_linger`].
    pub const fn set_zero_linger(&self) -> io::Result<()> {
        self.set_linger(Some(Duration::ZERO))
    }
}

macro_rules! devices {
    ($($socket:ty),+) => {
        $(impl $socket {
            /// Always returns `None`, because sockets are never bound to a device.
            pub const fn device(&self) -> io::Result<Option<Vec<u8>>> {
                Ok(None)
            }

            /// Has no effect, because a simulated node has only one network interface.
            pub const fn bind_device(&self, _: Option<&[u8]>) -> io::Result<()> {
                Ok(())
            }
        })+
    };
}
devices!(TcpSocket, UdpSocket);

macro_rules! multicast {
    ($($name:ident($group:ty, $interface:ty)),+) => {
        impl UdpSocket {
            $(
                /// Fails with `Unsupported`, because multicast is not simulated.
                pub fn $name(&self, _: $group, _: $interface) -> io::Result<()> {
                    let text = "the simulation does not support multicast: send to each node separately";
                    Err(io::Error::new(io::ErrorKind::Unsupported, text))
                }
            )+
        }
    };
}
multicast!(
    join_multicast_v4(Ipv4Addr, Ipv4Addr),
    leave_multicast_v4(Ipv4Addr, Ipv4Addr),
    join_multicast_v6(&Ipv6Addr, u32),
    leave_multicast_v6(&Ipv6Addr, u32)
);
