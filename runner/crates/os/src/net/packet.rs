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
    pub const KINDS: &'static [&'static str] = sim_core::internal::process::host::PACKET_KINDS;

    /// [`KINDS`](Self::KINDS), under the name that `#[subject(messages = Packet)]` uses.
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
            return write!(
                f,
                " \"{}\"",
                sim_text::secrets::masked(&bytes.escape_ascii().to_string())
            );
        }
        if let Some((line, body)) = http_parts(bytes) {
            write!(f, " {line:?}")?;
            printable_text(body).into_iter().try_for_each(|body| write!(f, " {body}"))?;
            f.write_str(",")?;
        } else if let Some(text) = printable_text(bytes) {
            write!(f, " {text:?},")?;
        }
        if self.bytes.is_some() { write!(f, " {} bytes", bytes.len()) } else { Ok(()) }
    }
}

/// Returns the first line and the body of an HTTP/1 message.
fn http_parts(bytes: &[u8]) -> Option<(String, &[u8])> {
    let line = bytes.split(|byte| matches!(byte, b'\r' | b'\n')).next()?;
    let is_http = line.windows(7).any(|window| window == b"HTTP/1.");
    let head = bytes.windows(4).position(|window| window == b"\r\n\r\n");
    let body = head.map_or(&[][..], |end| &bytes[end + 4..]);
    Some((printable_text(line).filter(|_| is_http)?, body))
}

/// Returns the text at the start of a payload, with a space in place of anything else, as `strings` does. This shows the
/// statements and commands of most protocols without decoding them. Returns `None` for compressed or encrypted data.
fn printable_text(bytes: &[u8]) -> Option<String> {
    const EXAMINED: usize = 512;
    const SHOWN: usize = 160;
    /// Among binary data, a shorter run of printable characters is probably a number.
    const SHORTEST_RUN: usize = 4;
    let start = String::from_utf8_lossy(&bytes[..bytes.len().min(EXAMINED)]);
    let is_binary = |it: char| it == char::REPLACEMENT_CHARACTER || it.is_control();
    let is_text = !start
        .trim_end_matches(is_binary)
        .contains(|it| is_binary(it) && !it.is_ascii_whitespace());
    let runs =
        start.split(is_binary).filter(|run| run.len() >= if is_text { 1 } else { SHORTEST_RUN });
    let text = Vec::from_iter(runs).join(" ");
    // Such runs make up about a twentieth of random bytes.
    let is_mostly_text = text.len() > 1 && 6 * text.len() >= bytes.len().min(EXAMINED);
    is_mostly_text.then(|| sim_text::secrets::masked(&text).chars().take(SHOWN).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_text_of_any_protocol_is_shown() {
        let text = |bytes: &[u8]| printable_text(bytes).unwrap_or_default();
        assert_eq!(text(b"*2\r\n$3\r\nGET\r\n$1\r\nk\r\n"), "*2 $3 GET $1 k");
        assert_eq!(text(b"Q\0\0\0\x1bDELETE FROM orders\0"), "DELETE FROM orders");
        assert_eq!(text("grüße\n".as_bytes()), "grüße");
        let noise = (0..400_u64).map(|index| sim_core::internal::hash::content(&index) as u8);
        assert_eq!(text(&Vec::from_iter(noise)), "");
    }
}
