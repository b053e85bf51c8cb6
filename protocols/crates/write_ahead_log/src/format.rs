//! The format of entries and snapshots: a length, a checksum, and words of eight bytes.

use sim_core::files::SECTOR;
use sim_protocol_parts::kv::{Command, Kv, Output};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;
use sim_protocol_parts::state::{Operation, State};

/// A change of the store, with its place in the log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Entry {
    /// The log sequence number, counted from one.
    pub lsn: u64,
    /// The client's request.
    pub operation: Operation<Command>,
}

/// Each entry has a sector to itself, so no durable sector is written again, and no entry is lost
/// with another.
pub(super) const BLOCK: usize = SECTOR;

impl Entry {
    pub(super) fn seal(&self) -> Vec<u8> {
        let Operation { id, command } = &self.operation;
        let (kind, value, expected) = match *command {
            Command::Put { value, .. } => (0, value, 0),
            Command::Get { .. } => (1, 0, 0),
            Command::Delete { .. } => (2, 0, 0),
            Command::CompareAndSet { expected, value, .. } => (3, value, expected),
        };
        let (client, number) = (id.client.0.into(), id.number.into());
        seal(&[self.lsn, client, number, kind, command.key().0.into(), value, expected])
    }

    /// Decodes an entry, if it is whole.
    pub(super) fn open(bytes: &[u8], check: Check) -> Option<Self> {
        let words = open(bytes, check)?;
        let &[lsn, client, number, kind, key, value, expected] = words.as_slice() else {
            return None;
        };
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

/// Encodes the store and the sessions of its clients.
pub(super) fn seal_state(state: &State<Kv>) -> Vec<u8> {
    let values: Vec<_> = state.machine().iter().collect();
    let mut words = vec![state.length(), state.digest(), values.len() as u64];
    words.extend(values.iter().flat_map(|(key, value)| [key.0.into(), *value]));
    words.extend(state.sessions().iter().flat_map(|(id, output)| {
        let (kind, value) = match *output {
            Output::Done => (0, 0),
            Output::Value(value) => (1, value),
            Output::Absent => (2, 0),
            Output::Differs => (3, 0),
        };
        [id.client.0.into(), id.number.into(), kind, value]
    }));
    seal(&words)
}

/// Decodes the bytes of [`seal_state`], if they are whole.
pub(super) fn open_state(bytes: &[u8], check: Check) -> Option<State<Kv>> {
    let words = open(bytes, check)?;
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
    Some(State::restored((length, digest), store, sessions))
}

fn request(client: u64, number: u64) -> Option<RequestId> {
    let client = ClientId(u32::try_from(client).ok()?);
    Some(RequestId { client, number: u32::try_from(number).ok()? })
}

/// Whether decoding compares the checksum.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Check {
    Checksum,
    Nothing,
}

/// The size in bytes of the length and the checksum.
const HEADER: usize = 8;

fn seal(words: &[u64]) -> Vec<u8> {
    let payload: Vec<u8> = words.iter().flat_map(|word| word.to_le_bytes()).collect();
    let length = u32::try_from(payload.len()).expect("no snapshot has four gigabytes");
    let checksum = crc32fast::hash(&payload);
    [&length.to_le_bytes()[..], &checksum.to_le_bytes(), &payload].concat()
}

/// Decodes words. Without the checksum, bytes that are missing at the end count as zeros, as on
/// disk.
fn open(bytes: &[u8], check: Check) -> Option<Vec<u64>> {
    let (header, payload) = bytes.split_first_chunk::<HEADER>()?;
    let [length, checksum] = [0, 4]
        .map(|at| u32::from_le_bytes([header[at], header[at + 1], header[at + 2], header[at + 3]]));
    let length = usize::try_from(length).ok().filter(|length| *length > 0)?;
    let mut payload = payload[..length.min(payload.len())].to_vec();
    if check == Check::Checksum && crc32fast::hash(&payload) != checksum {
        return None;
    }
    payload.resize(length.min(BLOCK.max(payload.len())), 0);
    let word = |bytes: &[u8]| bytes.try_into().ok().map(u64::from_le_bytes);
    payload.chunks(8).map(word).collect()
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
    fn an_entry_is_read_as_it_was_written_and_no_part_of_it() {
        for command in ["put x 1", "cas k7 2 18446744073709551615", "delete y", "get z"] {
            let entry = entry(3, command);
            let bytes = entry.seal();
            assert!(bytes.len() <= BLOCK);
            assert_eq!(Entry::open(&bytes, Check::Checksum), Some(entry));
            for length in 0..bytes.len() {
                assert_eq!(Entry::open(&bytes[..length], Check::Checksum), None, "{length} bytes");
            }
        }
        assert_eq!(Entry::open(&[0; BLOCK], Check::Checksum), None);
        assert_eq!(Entry::open(&[0; BLOCK], Check::Nothing), None);
    }

    #[test]
    fn without_a_checksum_half_an_entry_reads_as_another() {
        let bytes = entry(3, "put y 5").seal();
        let half = &bytes[..bytes.len() / 2];
        assert_eq!(Entry::open(half, Check::Nothing), Some(entry(3, "put x 0")));
    }

    #[test]
    fn a_snapshot_is_read_as_it_was_written() {
        let mut state = State::<Kv>::default();
        for (lsn, command) in (1..).zip(["put x 1", "put k5 2", "delete x"]) {
            let mut operation = entry(lsn, command).operation;
            operation.id.number = u32::try_from(lsn).expect("a small number");
            state.apply(&operation);
        }
        let bytes = seal_state(&state);
        assert_eq!(open_state(&bytes, Check::Checksum), Some(state));
        assert_eq!(open_state(&bytes[..bytes.len() - 1], Check::Checksum), None);
        assert_eq!(open_state(&[], Check::Nothing), None);
    }
}
