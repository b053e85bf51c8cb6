//! The name server that Docker provides on 127.0.0.11. The messages are those of RFC 1035, section 4.

use std::net::{Ipv4Addr, SocketAddrV4};

/// Where the name server listens, for UDP only.
pub const NAME_SERVER_ADDRESS: SocketAddrV4 = SocketAddrV4::new(Ipv4Addr::new(127, 0, 0, 11), 53);

const HEADER_LENGTH: usize = 12;
/// The flags QR and RA of a reply, and the flag RD, which it copies from its query.
const REPLY: u16 = 0x8080;
const RECURSION_DESIRED: u16 = 0x0100;
const NO_SUCH_NAME: u16 = 3;
const A: u16 = 1;
const PTR: u16 = 12;
const INTERNET: u16 = 1;
/// A pointer to the name in the question, which directly follows the header.
const QUESTION_NAME: u16 = 0xc000 | HEADER_LENGTH as u16;
/// The time to live that Docker gives its records, in seconds.
const TIME_TO_LIVE: u32 = 600;

fn word(bytes: &[u8], at: usize) -> Option<u16> {
    Some(u16::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}

/// Returns the name and the type that a query asks for, and the bytes of its question.
fn question(query: &[u8]) -> Option<(String, u16, &[u8])> {
    let (header, body) = query.split_at_checked(HEADER_LENGTH)?;
    let (mut labels, mut rest) = (Vec::new(), body);
    while let length @ 1.. = *rest.split_off_first()? {
        labels.push(str::from_utf8(rest.split_off(..usize::from(length))?).ok()?);
    }
    let question =
        body.get(..body.len() - rest.len() + 4).filter(|_| word(header, 4) == Some(1))?;
    Some((labels.join("."), word(rest, 0)?, question))
}

/// If a query asks for the address of a name, returns that name and whether it has one.
pub(super) fn lookup(query: &[u8], names: &[(String, Ipv4Addr)]) -> Option<(String, bool)> {
    let (name, ..) = question(query).filter(|(_, kind, _)| *kind == A)?;
    let is_found = names.iter().any(|(known, _)| known.eq_ignore_ascii_case(&name));
    Some((name, is_found))
}

/// If a reply is about the address of a name, returns whether it has one.
pub(super) fn has_address(reply: &[u8]) -> Option<bool> {
    question(reply).filter(|(_, kind, _)| *kind == A)?;
    Some(word(reply, 6)? > 0)
}

/// Returns the reply to a query, or `None` if that is malformed. A name can have several addresses, and the first name of an
/// address answers its reverse lookup.
pub(super) fn reply(query: &[u8], names: &[(String, Ipv4Addr)]) -> Option<Vec<u8>> {
    let (name, kind, question) = question(query)?;
    let is_asked = |(known, address): &&(String, Ipv4Addr)| {
        known.eq_ignore_ascii_case(&name) || reverse_name(*address).eq_ignore_ascii_case(&name)
    };
    let found = Vec::from_iter(names.iter().filter(is_asked));
    let records: Vec<Vec<u8>> = match (kind, found.first()) {
        (A, Some((known, _))) if known.eq_ignore_ascii_case(&name) => {
            found.iter().map(|(_, address)| address.octets().into()).collect()
        }
        (PTR, Some((known, _))) if !known.eq_ignore_ascii_case(&name) => vec![encode_name(known)],
        _ => Vec::new(),
    };
    let status = if found.is_empty() { NO_SUCH_NAME } else { 0 };
    let flags = REPLY | word(query, 2)? & RECURSION_DESIRED | status;
    let counts = [word(query, 0)?, flags, 1, records.len() as u16, 0, 0];
    let mut reply = Vec::from_iter(counts.into_iter().flat_map(u16::to_be_bytes));
    reply.extend(question);
    for data in records {
        reply.extend([QUESTION_NAME, kind, INTERNET].into_iter().flat_map(u16::to_be_bytes));
        reply.extend(TIME_TO_LIVE.to_be_bytes());
        reply.extend((data.len() as u16).to_be_bytes().into_iter().chain(data));
    }
    Some(reply)
}

fn reverse_name(address: Ipv4Addr) -> String {
    let [a, b, c, d] = address.octets();
    format!("{d}.{c}.{b}.{a}.in-addr.arpa")
}

fn encode_name(name: &str) -> Vec<u8> {
    let labels = name.split('.').chain([""]);
    labels.flat_map(|label| [label.len() as u8].into_iter().chain(label.bytes())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn query(name: &str, kind: u8) -> Vec<u8> {
        [&[0, 7, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0][..], &encode_name(name), &[0, kind, 0, 1]].concat()
    }

    /// Returns the status, the number of records, and the end of the last one.
    fn ask(name: &str, kind: u8) -> (u8, u8, Vec<u8>) {
        let names = [("web", 1), ("pool", 1), ("pool", 2)];
        let names = names.map(|(name, last)| (name.into(), Ipv4Addr::new(10, 0, 0, last)));
        let reply = reply(&query(name, kind), &names).unwrap();
        assert_eq!(reply[..3], [0, 7, 0x81]);
        (reply[3] & 15, reply[7], reply[reply.len() - 4..].into())
    }

    #[test]
    fn names_and_addresses_are_found() {
        assert_eq!(ask("WEB", 1), (0, 1, vec![10, 0, 0, 1]));
        assert_eq!(ask("pool", 1), (0, 2, vec![10, 0, 0, 2]));
        assert_eq!(ask("1.0.0.10.in-addr.arpa", 12), (0, 1, b"web\0".into()));
        assert!(matches!(ask("web", 28), (0, 0, _)));
        assert!(matches!(ask("example.org", 1), (3, 0, _)));
    }

    #[test]
    fn only_a_query_for_an_address_is_a_lookup() {
        let names = [("web".into(), Ipv4Addr::new(10, 0, 0, 1))];
        assert_eq!(lookup(&query("WEB", 1), &names), Some(("WEB".into(), true)));
        assert_eq!(lookup(&query("wbe", 1), &names), Some(("wbe".into(), false)));
        assert_eq!(lookup(&query("1.0.0.10.in-addr.arpa", 12), &names), None);
    }

    #[test]
    fn a_truncated_query_gets_no_reply() {
        let query = query("web", 1);
        assert!((0..query.len()).all(|length| reply(&query[..length], &[]).is_none()));
    }
}
