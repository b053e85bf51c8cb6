//! The on-disk format of entries and snapshots: a length, a checksum, and a sequence of 64-bit words.

use std::borrow::Cow;

use sim_core::files::SECTOR;
use sim_protocol_parts::kv::{Command, Kv, Output};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;
use sim_protocol_parts::state::{Operation, ReplicatedStateMachine};

/// A log entry, which records one change to the store.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Entry {
    /// The log sequence number, counted from one.
    pub lsn: u64,
    /// The client's request.
    pub operation: Operation<Command>,
}

/// The number of bytes reserved for each log entry. Each entry gets a whole disk sector, so appending never rewrites a
/// sector that is already durable, and a torn write can only damage one entry.
pub(super) const BLOCK: usize = SECTOR;

impl Entry {
    pub(super) fn encode(&self) -> Vec<u8> {
        let Operation { id, command } = &self.operation;
        let (kind, value, expected) = match *command {
            Command::Put { value, .. } => (0, value, 0),
            Command::Get { .. } => (1, 0, 0),
            Command::Delete { .. } => (2, 0, 0),
            Command::CompareAndSet { expected, value, .. } => (3, value, expected),
        };
        let (client, number) = (id.client.0.into(), id.number.into());
        encode(&[self.lsn, client, number, kind, command.key().0.into(), value, expected])
    }

    /// Decodes an entry, or returns `None` if it is incomplete or corrupt.
    pub(super) fn decode(bytes: &[u8], check: VerificationMode) -> Option<Self> {
        let payload = decode(bytes, check)?;
        let [lsn, client, number, kind, key, value, expected] = words(&payload)?.collect_array()?;
        let key = Key(u32::try_from(key).ok()?);
        let command = match kind {
            0 => Command::Put { key, value },
            1 => Command::Get { key },
            2 => Command::Delete { key },
            3 => Command::CompareAndSet { key, expected, value },
            _ => return None,
        };
        Some(Self { lsn, operation: Operation { id: request(client, number)?, command } })
    }
}

/// Encodes the store and its client sessions.
pub(super) fn encode_state(state: &ReplicatedStateMachine<Kv>) -> Vec<u8> {
    let (keys, clients) = (state.machine().iter().count(), state.sessions().iter().count());
    let mut words = Vec::with_capacity(3 + 2 * keys + 4 * clients);
    words.extend([state.length(), state.digest(), keys as u64]);
    for (key, value) in state.machine().iter() {
        words.extend([key.0.into(), value]);
    }
    words.extend(state.sessions().iter().flat_map(|(id, output)| {
        let (kind, value) = match *output {
            Output::Done => (0, 0),
            Output::Value(value) => (1, value),
            Output::Absent => (2, 0),
            Output::Differs => (3, 0),
        };
        [id.client.0.into(), id.number.into(), kind, value]
    }));
    encode(&words)
}

/// Decodes the output of [`encode_state`], or returns `None` if it is incomplete or corrupt.
pub(super) fn decode_state(
    bytes: &[u8],
    check: VerificationMode,
) -> Option<ReplicatedStateMachine<Kv>> {
    let words = words(&decode(bytes, check)?)?.collect_vec();
    let (&[length, digest, count], rest) = words.split_first_chunk()?;
    let (values, clients) = rest.split_at_checked(usize::try_from(count).ok()?.checked_mul(2)?)?;
    let value = |pair: &[u64]| Some((Key(u32::try_from(pair[0]).ok()?), pair[1]));
    let store = values.chunks_exact(2).map(value).collect::<Option<Kv>>()?;
    let mut sessions = Sessions::default();
    for client in clients.chunks_exact(4) {
        let output = match client[2] {
            0 => Output::Done,
            1 => Output::Value(client[3]),
            2 => Output::Absent,
            _ => Output::Differs,
        };
        sessions.remember(request(client[0], client[1])?, output);
    }
    Some(ReplicatedStateMachine::restored((length, digest), store, sessions))
}

fn request(client: u64, number: u64) -> Option<RequestId> {
    let client = ClientId(u32::try_from(client).ok()?);
    Some(RequestId { client, number: u32::try_from(number).ok()? })
}

/// Whether decoding verifies the checksum.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum VerificationMode {
    Checksum,
    Skipped,
}

/// The size in bytes of a record's header, which holds its length and checksum.
const HEADER: usize = 8;

fn encode(words: &[u64]) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(HEADER + size_of_val(words));
    bytes.extend([0; HEADER]);
    for word in words {
        bytes.extend(word.to_le_bytes());
    }
    let (header, payload) = bytes.split_at_mut(HEADER);
    let length = u32::try_from(payload.len()).expect("a snapshot is smaller than 4 GiB");
    header[..4].copy_from_slice(&length.to_le_bytes());
    header[4..].copy_from_slice(&crc32fast::hash(payload).to_le_bytes());
    bytes
}

/// Returns the payload of a record. If checksum verification is disabled, a truncated payload is padded with zeros,
/// just as unwritten disk space reads as zeros.
fn decode(bytes: &[u8], check: VerificationMode) -> Option<Cow<'_, [u8]>> {
    let (header, payload) = bytes.split_first_chunk::<HEADER>()?;
    let [length, checksum] = [0, 4]
        .map(|at| u32::from_le_bytes([header[at], header[at + 1], header[at + 2], header[at + 3]]));
    let length = usize::try_from(length).ok().filter(|length| *length > 0)?;
    let mut payload = Cow::Borrowed(&payload[..length.min(payload.len())]);
    if check == VerificationMode::Checksum && crc32fast::hash(&payload) != checksum {
        return None;
    }
    let padded = length.min(BLOCK);
    if payload.len() < padded {
        payload.to_mut().resize(padded, 0);
    }
    Some(payload)
}

/// Splits `payload` into little-endian words, or returns `None` if any bytes are left over.
fn words(payload: &[u8]) -> Option<impl Iterator<Item = u64>> {
    let (words, rest) = payload.as_chunks();
    rest.is_empty().then(|| words.iter().copied().map(u64::from_le_bytes))
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim_protocol_parts::kv::parse_command;

    fn entry(lsn: u64, command: &str) -> Entry {
        let id = RequestId { client: ClientId(1), number: 7 };
        let command = parse_command(command).expect("a command");
        Entry { lsn, operation: Operation { id, command } }
    }

    #[test]
    fn entries_round_trip_and_partial_ones_are_rejected() {
        for command in ["put x 1", "cas k7 2 18446744073709551615", "delete y", "get z"] {
            let entry = entry(3, command);
            let bytes = entry.encode();
            assert!(bytes.len() <= BLOCK);
            assert_eq!(Entry::decode(&bytes, VerificationMode::Checksum), Some(entry));
            for length in 0..bytes.len() {
                assert_eq!(
                    Entry::decode(&bytes[..length], VerificationMode::Checksum),
                    None,
                    "{length} bytes"
                );
            }
        }
        assert_eq!(Entry::decode(&[0; BLOCK], VerificationMode::Checksum), None);
        assert_eq!(Entry::decode(&[0; BLOCK], VerificationMode::Skipped), None);
    }

    #[test]
    fn without_a_checksum_half_an_entry_reads_as_another() {
        let bytes = entry(3, "put y 5").encode();
        let half = &bytes[..bytes.len() / 2];
        assert_eq!(Entry::decode(half, VerificationMode::Skipped), Some(entry(3, "put x 0")));
    }

    #[test]
    fn a_snapshot_is_read_as_it_was_written() {
        let mut state = ReplicatedStateMachine::<Kv>::default();
        for (lsn, command) in (1..).zip(["put x 1", "put k5 2", "delete x"]) {
            let mut operation = entry(lsn, command).operation;
            operation.id.number = u32::try_from(lsn).expect("a small number");
            state.apply(&operation);
        }
        let bytes = encode_state(&state);
        assert_eq!(decode_state(&bytes, VerificationMode::Checksum), Some(state));
        assert_eq!(decode_state(&bytes[..bytes.len() - 1], VerificationMode::Checksum), None);
        assert_eq!(decode_state(&[], VerificationMode::Skipped), None);
    }
}
