//! Converts values to and from bytes, in postcard's format.

use std::any::type_name;
use std::fmt::Display;

use serde::Serialize;
use serde::de::DeserializeOwned;
use sim_core::Protocol;

use crate::Error;

/// A protocol whose messages, requests, replies and records have serde's traits. It is implemented automatically.
///
/// [`Signed`](sim_core::protocol::Signed) lacks them, because its signatures only exist in a simulation.
pub trait Servable:
    Protocol<
        Config: Send,
        Message: Serialize + DeserializeOwned,
        Request: Serialize + DeserializeOwned,
        Reply: Serialize + DeserializeOwned,
        Record: Serialize + DeserializeOwned,
    >
{
}

impl<P> Servable for P where
    P: Protocol<
            Config: Send,
            Message: Serialize + DeserializeOwned,
            Request: Serialize + DeserializeOwned,
            Reply: Serialize + DeserializeOwned,
            Record: Serialize + DeserializeOwned,
        >
{
}

pub(crate) fn encode<T: Serialize>(value: &T) -> Result<Vec<u8>, Error> {
    postcard::to_extend(value, Vec::with_capacity(64)).map_err(failure::<T>)
}

/// Encodes a message, request or reply, as `what` says, in at most `limit` bytes.
pub(crate) fn encode_within<T: Serialize>(
    what: &'static str,
    value: &T,
    limit: usize,
) -> Result<Vec<u8>, Error> {
    let bytes = encode(value)?;
    let size = bytes.len();
    if size <= limit { Ok(bytes) } else { Err(Error::TooLarge { what, size, limit }) }
}

/// Decodes a value that takes up all of `bytes`.
pub(crate) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Error> {
    match decode_first(bytes)? {
        (value, []) => Ok(value),
        (_, rest) => Err(failure::<T>(format_args!("{} bytes are left over", rest.len()))),
    }
}

/// Decodes the value at the start of `bytes`, and also returns the rest.
pub(crate) fn decode_first<T: DeserializeOwned>(bytes: &[u8]) -> Result<(T, &[u8]), Error> {
    postcard::take_from_bytes(bytes).map_err(failure::<T>)
}

/// Appends a record to a sequence of them. Each has its length, so that an empty one counts and a changed type is noticed.
pub(crate) fn append_record<R: Serialize + DeserializeOwned>(
    records: &mut Vec<u8>,
    record: &R,
) -> Result<(), Error> {
    let bytes = encode(record)?;
    // Some types can be written but not read. The next restart would be too late to learn that.
    decode::<R>(&bytes)?;
    *records = postcard::to_extend(&bytes.len(), std::mem::take(records)).map_err(failure::<R>)?;
    records.extend_from_slice(&bytes);
    Ok(())
}

/// Decodes what [`append_record`] has written.
pub(crate) fn decode_records<R: DeserializeOwned>(mut bytes: &[u8]) -> Result<Vec<R>, Error> {
    let mut records = Vec::new();
    while !bytes.is_empty() {
        let (record, rest) = postcard::take_from_bytes::<&[u8]>(bytes).map_err(failure::<R>)?;
        records.push(decode(record)?);
        bytes = rest;
    }
    Ok(records)
}

fn failure<T>(problem: impl Display) -> Error {
    Error::Encoding { type_name: type_name::<T>(), problem: problem.to_string() }
}

#[cfg(test)]
mod tests {
    use sim_core::chance::{DelayDistribution, Probability};
    use sim_core::protocol::{Never, Tag};
    use sim_core::{ClientId, Duration, NodeId, NodeSet, RequestId, Time};

    use super::*;

    #[test]
    fn the_values_of_the_engine_are_read_back() {
        let nanos = Duration::from_nanos;
        let values = (
            (NodeId(7), RequestId { client: ClientId(3), number: u32::MAX }, Tag(9), None::<Never>),
            (Time::MAX, [Duration::ZERO, nanos(1_500), Duration::MAX]),
            [NodeSet::new(), [0, 63, 64, 700].map(NodeId).into_iter().collect()],
            [Probability::NEVER, Probability::from_ppm(15).unwrap(), Probability::ALWAYS],
            [
                DelayDistribution::NONE,
                DelayDistribution::Uniform { from: nanos(1), to: nanos(2_000) },
                DelayDistribution::Exponential { mean: nanos(5), max: Duration::MAX },
                DelayDistribution::LogNormal { median: nanos(5), p99: nanos(9), max: nanos(99) },
            ],
        );
        assert_eq!(decode(&encode(&values).unwrap()).ok(), Some(values));
    }

    #[test]
    fn a_set_with_an_absurd_node_is_rejected() {
        assert!(decode::<NodeSet>(&encode(&vec![NodeId(u32::MAX)]).unwrap()).is_err());
    }

    #[test]
    fn records_keep_their_boundaries() {
        let (mut units, mut pair) = (Vec::new(), Vec::new());
        append_record(&mut units, &()).unwrap();
        append_record(&mut units, &()).unwrap();
        assert_eq!(decode_records::<()>(&units).unwrap().len(), 2);
        append_record(&mut pair, &(1u8, 2u8)).unwrap();
        assert!(matches!(decode_records::<u8>(&pair), Err(Error::Encoding { .. })));
    }

    #[test]
    fn a_record_that_could_not_be_read_is_not_written() {
        #[derive(Serialize, serde::Deserialize)]
        #[serde(untagged)]
        enum Untagged {
            Number(u8),
        }
        let mut records = Vec::new();
        let error = append_record(&mut records, &Untagged::Number(1)).unwrap_err();
        assert!(error.to_string().contains("Untagged") && records.is_empty(), "{error}");
    }
}
