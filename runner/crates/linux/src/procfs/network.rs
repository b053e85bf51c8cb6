//! The files of `/proc/net`; see proc_net(5).

use std::net::{Ipv4Addr, SocketAddrV4};

use super::{Entries, file};
use crate::guest::{Guest, USER};
use crate::sockets::SocketProtocol;
use crate::sockets::interfaces::NETMASK;
use crate::sockets::listing::{InternetEntry, TcpState, UnixEntry};

/// The entries of protocols that a kernel can be built without. `lsof` and `netstat` look for each of them.
pub(super) const OPTIONAL: [&str; 16] = [
    "ax25",
    "icmp6",
    "if_inet6",
    "ipv6_route",
    "ipx",
    "nr",
    "packet",
    "raw6",
    "rose",
    "sctp",
    "sctp6",
    "snmp6",
    "sockstat6",
    "udplite",
    "udplite6",
    "x25",
];

const COLUMNS: &str = "st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode";

/// The address `::1`, its interface, prefix, scope and flags. The JVM only uses IPv6 if this file has a line.
const IF_INET6: &str = "00000000000000000000000000000001 01 80 10 80       lo\n";

const DEVICE_HEADER: &str = "\
    Inter-|   Receive                                                |  Transmit\n \
    face |bytes    packets errs drop fifo frame compressed multicast\
    |bytes    packets errs drop fifo colls carrier compressed\n";

/// Linux prints an address as the number that its bytes make in memory.
fn hexadecimal(address: Ipv4Addr) -> String {
    format!("{:08X}", u32::from_le_bytes(address.octets()))
}

/// `statistics` holds the columns after the socket's address in the kernel.
fn internet_table(entries: &[InternetEntry], statistics: &str) -> String {
    let end = |it: SocketAddrV4| format!("{}:{:04X}", hexadecimal(*it.ip()), it.port());
    let rows = entries.iter().enumerate().map(|(index, it)| {
        let InternetEntry { queues: [unread, unsent], state, inode, .. } = *it;
        let unsent = if state == TcpState::Listening { 0 } else { unsent };
        format!(
            "{index:4}: {} {} {:02X} {unsent:08X}:{unread:08X} 00:00000000 00000000 {USER:5}        \
             0 {inode} 1 0000000000000000 {statistics}\n",
            end(it.local), end(it.peer), state as u8
        )
    });
    format!("  sl  local_address rem_address   {COLUMNS}\n{}", rows.collect::<String>())
}

fn unix_table(entries: &[UnixEntry]) -> String {
    let rows = entries.iter().map(|UnixEntry { name, kind, state, inode, .. }| {
        let (accepts_connections, unconnected, connected) = (1 << 16, 1, 3);
        let (flags, state) = match state {
            TcpState::Listening => (accepts_connections, unconnected),
            TcpState::Established => (0, connected),
            _ => (0, unconnected),
        };
        let name = match &name[..] {
            [] => String::new(),
            [0, ..] => format!(" {}", String::from_utf8_lossy(name).replace('\0', "@")),
            [path @ .., _] => format!(" {}", String::from_utf8_lossy(path)),
        };
        format!(
            "0000000000000000: 00000002 00000000 {flags:08X} {kind:04X} {state:02X} {inode}{name}\n"
        )
    });
    format!("Num       RefCount Protocol Flags    Type St Inode Path\n{}", rows.collect::<String>())
}

impl Guest {
    pub(super) fn network_files(&self) -> Entries {
        let [tcp, udp] = [SocketProtocol::Tcp, SocketProtocol::Udp]
            .map(|protocol| self.sockets.list_internet(&self.machine, protocol));
        let unix = self.sockets.list_unix(&self.machine);
        // Scripts read the tables of both versions of IP, which exist even where IPv6 is switched off.
        let ipv6 = format!("  sl  {:38}{:38}{COLUMNS}\n", "local_address", "remote_address");
        let devices =
            self.sockets.interfaces.map(|it| format!("{:>6}:{}\n", it.name, " 0".repeat(16)));
        let [_, ethernet] = self.sockets.interfaces;
        let routes = format!(
            "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n\
             {}\t{}\t00000000\t0001\t0\t0\t0\t{}\t0\t0\t0\n",
            ethernet.name,
            hexadecimal(ethernet.address & NETMASK),
            hexadecimal(NETMASK)
        );
        let counts = format!(
            "sockets: used {}\nTCP: inuse {1} orphan 0 tw 0 alloc {1} mem 0\nUDP: inuse {2} mem 0\n",
            tcp.len() + udp.len() + unix.len(),
            tcp.len(),
            udp.len()
        );
        vec![
            file("proc/net/dev", [DEVICE_HEADER, &devices.concat()].concat()),
            file("proc/net/icmp", internet_table(&[], "")),
            file("proc/net/raw", internet_table(&[], "")),
            file("proc/net/route", routes),
            file("proc/net/sockstat", counts),
            file("proc/net/tcp", internet_table(&tcp, "100 0 0 10 0")),
            file("proc/net/tcp6", &ipv6),
            file("proc/net/udp", internet_table(&udp, "0")),
            file("proc/net/udp6", ipv6),
            file("proc/net/unix", unix_table(&unix)),
            file("proc/net/if_inet6", IF_INET6),
        ]
    }
}
