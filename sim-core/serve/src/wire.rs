//! The format of a connection. Each packet is a length, a [`Header`], a body and a checksum.

use std::io;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use sim_core::{NodeId, RequestId};
use tokio_util::codec::LengthDelimitedCodec;

use crate::Error;
use crate::encoding::{decode_first, encode};
use crate::identity::Identity;

pub(crate) const FORMAT: u32 = 1;
/// The most that a packet adds to its body. It also limits the first packet, which has no body.
const OVERHEAD: usize = 512;

#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Header {
    /// The first packet. `to` is the node that the sender expects to have reached.
    Hello {
        format: u32,
        from: NodeId,
        to: Identity,
    },
    Message,
    Request(RequestId),
    Reply(RequestId),
    Redirect(RequestId, Option<NodeId>),
}

/// Returns the framing of packets whose bodies have at most `limit` bytes.
pub(crate) fn codec(limit: usize) -> LengthDelimitedCodec {
    LengthDelimitedCodec::builder().max_frame_length(limit + OVERHEAD).new_codec()
}

pub(crate) fn pack(header: &Header, body: &[u8]) -> Result<Bytes, Error> {
    let mut packet = encode(header)?;
    packet.reserve(body.len() + size_of::<u32>());
    packet.extend_from_slice(body);
    packet.extend_from_slice(&crc32fast::hash(&packet).to_le_bytes());
    Ok(packet.into())
}

/// Returns the header and the body. TCP's own checksum is too weak for rule 9 of the engine's contract, by which a message
/// is never altered (Stone and Partridge 2000, "When the CRC and TCP Checksum Disagree").
pub(crate) fn unpack(packet: &[u8]) -> io::Result<(Header, &[u8])> {
    match packet.split_last_chunk() {
        Some((contents, checksum)) if crc32fast::hash(contents).to_le_bytes() == *checksum => {
            decode_first(contents).map_err(io::Error::other)
        }
        _ => Err(io::Error::other("a packet has a wrong checksum")),
    }
}
