//! The messages between nodes.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use sim_core::protocol::MessageKindId;

/// A message between two nodes: a TCP segment or a UDP datagram.
#[derive(Clone)]
pub struct Packet {
    pub(super) packet_type: PacketType,
    /// The port of the sender.
    pub(super) from: u16,
    /// The port of the receiver.
    pub(super) to: u16,
    /// A connection ID, chosen by the side that initiates the connection. It distinguishes connections that use the
    /// same pair of ports.
    pub(super) connection: u32,
    /// The sequence number of the first byte.
    pub(super) at: u64,
    /// The sequence number that the sender expects next.
    pub(super) ack_number: u64,
    /// The sender's receive window in bytes.
    pub(super) window: u32,
    pub(super) bytes: Payload,
}

/// The payload, for packet types that have one.
pub(super) type Payload = Option<Rc<[u8]>>;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[repr(u8)]
pub(super) enum PacketType {
    Syn,
    SynAck,
    Data,
    Ack,
    /// A window or keepalive probe, which requests an `Ack`.
    Probe,
    Fin,
    Reset,
    Datagram,
    /// ICMP "port unreachable".
    Unreachable,
}

impl Packet {
    /// The names of the packet types, for use as [`Subject::MESSAGES`](sim_core::subject::Subject::MESSAGES).
    pub const KINDS: &'static [&'static str] = sim_core::process::host::PACKET_KINDS;

    /// [`KINDS`](Self::KINDS), under the name that `#[subject(messages = Packet)]` uses.
    #[doc(hidden)]
    pub const NAMES: &'static [&'static str] = Self::KINDS;

    /// Returns the packet's type as an index into [`KINDS`](Self::KINDS).
    #[must_use]
    pub const fn kind(&self) -> MessageKindId {
        MessageKindId(self.packet_type as u8)
    }

    /// Returns the payload.
    #[must_use]
    pub fn bytes(&self) -> &[u8] {
        self.bytes.as_deref().unwrap_or_default()
    }

    /// The port of the receiver.
    #[must_use]
    pub const fn port(&self) -> u16 {
        self.to
    }

    /// Returns the reply of a machine that has no socket for this packet. A refusal is never answered.
    #[must_use]
    pub const fn refusal(&self) -> Option<Self> {
        let packet_type = match self.packet_type {
            PacketType::Reset | PacketType::Unreachable => return None,
            PacketType::Datagram => PacketType::Unreachable,
            _ => PacketType::Reset,
        };
        Some(Self { packet_type, from: self.to, to: self.from, bytes: None, ..*self })
    }

    /// Like [`refusal`](Self::refusal), for a machine whose processes were killed. Linux finishes closing their
    /// connections, so acknowledging the last data or closing the other end must not cause a reset.
    #[must_use]
    pub const fn refusal_after_kill(&self) -> Option<Self> {
        match self.packet_type {
            PacketType::Ack | PacketType::Fin => None,
            _ => self.refusal(),
        }
    }
}

impl Hash for Packet {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let ports = u64::from(self.from) | u64::from(self.to) << 16;
        state.write_u64(ports | u64::from(self.connection) << 32);
        state.write_u64(u64::from(self.packet_type as u8) | u64::from(self.window) << 8);
        state.write_u64(self.at);
        state.write_u64(self.ack_number);
        if let Some(bytes) = &self.bytes {
            state.write(bytes);
        }
    }
}

/// Formats a summary such as `:50000 > :80 Data 1 "PUT /accounts/7 HTTP/1.1" {"by":1}, 213 bytes`. `{:#?}` shows the
/// whole payload.
impl fmt::Debug for Packet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, ":{} > :{} {:?}", self.from, self.to, self.packet_type)?;
        match self.packet_type {
            PacketType::Syn | PacketType::Reset | PacketType::Unreachable => return Ok(()),
            PacketType::Ack | PacketType::SynAck => return write!(f, " {}", self.ack_number),
            PacketType::Data | PacketType::Probe | PacketType::Fin => write!(f, " {}", self.at)?,
            PacketType::Datagram => {}
        }
        let bytes = self.bytes();
        if f.alternate() {
            return write!(f, " \"{}\"", bytes.escape_ascii());
        }
        let (line, body) = parts(bytes);
        if let Some(line) = excerpt(line) {
            write!(f, " {line:?}")?;
            if let Some(body) = excerpt(body) {
                write!(f, " {body}")?;
            }
            f.write_str(",")?;
        }
        if self.bytes.is_some() { write!(f, " {} bytes", bytes.len()) } else { Ok(()) }
    }
}

/// Returns the payload's first line, and its body if it is an HTTP/1 message.
fn parts(bytes: &[u8]) -> (&[u8], &[u8]) {
    let line = bytes.split(|byte| matches!(byte, b'\r' | b'\n')).next().unwrap_or_default();
    let head = bytes.windows(4).position(|window| window == b"\r\n\r\n");
    (line, head.map_or(&[][..], |end| &bytes[end + 4..]))
}

/// Returns the first 60 bytes, if they look like text.
fn excerpt(bytes: &[u8]) -> Option<String> {
    let start = &bytes[..bytes.len().min(60)];
    let is_text = start.len() > 1 && !start.iter().any(u8::is_ascii_control);
    is_text.then(|| String::from_utf8_lossy(start).into_owned())
}
