//! Requests, replies and disk records, and their syntax in scenario files.

use std::str::FromStr;

use sim_protocol_parts::prelude::*;

/// A client's request.
#[derive(Clone, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Request {
    /// Adds the named server to the ring.
    Add(String, Weight),
    /// Removes the named server from the ring.
    Remove(String),
    /// Looks up the replicas of a key.
    Replicas(String),
    /// Counts the sample keys on each server.
    Distribution,
}

/// The reply to a request.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Reply {
    /// The server was added or removed. The value is the number of sample keys whose replicas changed as a result.
    #[debug("affects {_0} keys")]
    Affects(usize),
    /// The server is already on the ring.
    #[debug("exists")]
    Exists,
    /// The server is not on the ring.
    #[debug("unknown")]
    Unknown,
    /// The ring has no servers.
    #[debug("empty")]
    Empty,
    /// A key's replicas, in clockwise order.
    #[debug("on {}", _0.join(", "))]
    Replicas(Vec<String>),
    /// The number of keys on each server, sorted by server name.
    #[debug("{}", _0.iter().map(|(server, keys)| format!("{server} has {keys}")).join(", "))]
    Distribution(Vec<(String, usize)>),
}

/// A disk record of a request to add or remove a server.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Record(pub(super) RequestId, pub(super) Request);

/// A server's capacity relative to other servers.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Weight {
    pub(super) thousandths: u32,
}

impl Weight {
    /// The default weight.
    pub const ONE: Self = Self { thousandths: 1_000 };
}

impl FromStr for Weight {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
        let thousandths = format!("{whole}{fraction:0<3}").parse().ok();
        match thousandths.filter(|_| fraction.len() <= 3) {
            Some(thousandths @ 1..=100_000) => Ok(Self { thousandths }),
            _ => Err(format!("`{text}` is not a valid weight: write a number from 0.001 to 100")),
        }
    }
}

impl fmt::Debug for Weight {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = format!("{}.{:03}", self.thousandths / 1_000, self.thousandths % 1_000);
        f.write_str(text.trim_end_matches('0').trim_end_matches('.'))
    }
}

impl FromStr for Request {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match *text.split_whitespace().collect::<Vec<_>>() {
            ["add", server] => Ok(Self::Add(server.into(), Weight::ONE)),
            ["add", server, "weight", weight] => Ok(Self::Add(server.into(), weight.parse()?)),
            ["remove", server] => Ok(Self::Remove(server.into())),
            ["replicas", key] => Ok(Self::Replicas(key.into())),
            ["distribution"] => Ok(Self::Distribution),
            _ => Err("write `add server1`, `add server2 weight 0.5`, `remove server1`, \
                      `replicas KEY` or `distribution`"
                .into()),
        }
    }
}

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Add(server, Weight::ONE) => write!(f, "add {server}"),
            Self::Add(server, weight) => write!(f, "add {server} weight {weight:?}"),
            Self::Remove(server) => write!(f, "remove {server}"),
            Self::Replicas(key) => write!(f, "replicas {key}"),
            Self::Distribution => f.write_str("distribution"),
        }
    }
}

impl FromStr for Reply {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let words: Vec<&str> = text.split([' ', ',']).filter(|word| !word.is_empty()).collect();
        let share = |words: &[&str]| match *words {
            [server, "has", keys] => Some((server.to_owned(), keys.parse().ok()?)),
            _ => None,
        };
        let reply = match &words[..] {
            ["exists"] => Some(Self::Exists),
            ["unknown"] => Some(Self::Unknown),
            ["empty"] => Some(Self::Empty),
            ["affects", keys, "keys"] => keys.parse().ok().map(Self::Affects),
            ["on", servers @ ..] if !servers.is_empty() => {
                Some(Self::Replicas(servers.iter().map(|&server| server.into()).collect()))
            }
            [] => None,
            shares => shares.chunks(3).map(share).collect::<Option<_>>().map(Self::Distribution),
        };
        reply.ok_or_else(|| {
            "write `affects 7 keys`, `exists`, `unknown`, `empty`, `on server2, server1` or \
             `server1 has 3, server2 has 7`"
                .into()
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_and_replies_print_as_they_are_parsed() {
        for text in ["add a", "add a weight 0.5", "add a weight 10", "remove a", "replicas user:1"]
        {
            assert_eq!(
                text.parse::<Request>().map(|parsed| format!("{parsed:?}")),
                Ok(text.into())
            );
        }
        for text in ["affects 7 keys", "exists", "unknown", "empty", "on b, a", "a has 3, b has 7"]
        {
            assert_eq!(text.parse::<Reply>().map(|parsed| format!("{parsed:?}")), Ok(text.into()));
        }
        for text in ["0", "-1", "0.0005", "101", "heavy", "."] {
            assert!(text.parse::<Weight>().is_err(), "{text}");
        }
        for text in ["", "on", "a has", "a has many"] {
            assert!(text.parse::<Reply>().is_err(), "{text}");
        }
    }
}
