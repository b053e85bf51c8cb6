//! Pairwise shared keys and message authentication codes, using HMAC-SHA-256 (RFC 2104).

use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;
use sim_protocol_parts::prelude::*;

/// A message authentication code (MAC). It lets one particular receiver verify who made a statement.
pub(super) type Code = [u8; 32];

/// The keys that a node shares with each of its peers. The node also has a key for itself, because it must verify its
/// own statements when they appear in certificates from other nodes.
#[derive(Clone, CustomDebug)]
#[debug("the keys of {owner}")]
pub(super) struct Keyring {
    owner: NodeId,
    /// One HMAC instance per node, already initialised with the shared key.
    keys: Rc<[Hmac<Sha256>]>,
}

impl Keyring {
    /// Creates the keyring for `owner`. Each key is derived from the IDs of the two nodes that share it, so the
    /// simulation needs no real secrets. Byzantine nodes cannot exploit this, because they only have access to their
    /// own keyring.
    pub(super) fn of(owner: NodeId, nodes: usize) -> Self {
        let key = |other: u32| {
            let mut key = [0; 8];
            key[..4].copy_from_slice(&owner.0.min(other).to_le_bytes());
            key[4..].copy_from_slice(&owner.0.max(other).to_le_bytes());
            Hmac::new_from_slice(&key).expect("a key may have any length")
        };
        Self { owner, keys: (0..).take(nodes).map(key).collect() }
    }

    pub(super) const fn owner(&self) -> NodeId {
        self.owner
    }

    /// Computes one MAC of `statement` for each receiving node.
    pub(super) fn codes(&self, statement: &impl Hash) -> Rc<[Code]> {
        let code = |key| mac(key, statement).finalize().into_bytes().into();
        self.keys.iter().map(code).collect()
    }

    /// Verifies that node `by` made `statement`, by checking the MAC in `codes` that is intended for this keyring's
    /// owner.
    pub(super) fn verify(&self, by: NodeId, codes: &[Code], statement: &impl Hash) -> bool {
        let (key, code) = (self.keys.get(by.index()), codes.get(self.owner.index()));
        key.zip(code).is_some_and(|(key, code)| mac(key, statement).verify_slice(code).is_ok())
    }
}

fn mac(key: &Hmac<Sha256>, statement: &impl Hash) -> Hmac<Sha256> {
    let mut fields = MacHasher(key.clone());
    statement.hash(&mut fields);
    fields.0
}

/// A `Hasher` that feeds a statement's fields into an HMAC. Integers are written with the same width and byte order on
/// every platform.
struct MacHasher(Hmac<Sha256>);

impl Hasher for MacHasher {
    fn write(&mut self, bytes: &[u8]) {
        self.0.update(bytes);
    }

    fn write_u16(&mut self, value: u16) {
        self.write(&value.to_le_bytes());
    }

    fn write_u32(&mut self, value: u32) {
        self.write(&value.to_le_bytes());
    }

    fn write_u64(&mut self, value: u64) {
        self.write(&value.to_le_bytes());
    }

    fn write_u128(&mut self, value: u128) {
        self.write(&value.to_le_bytes());
    }

    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }

    /// Required by `Hasher` but never called, because a MAC does not fit in a `u64`.
    fn finish(&self) -> u64 {
        0
    }
}

/// Compares only the owner and the number of nodes, because the keys are derived from the node IDs.
impl PartialEq for Keyring {
    fn eq(&self, other: &Self) -> bool {
        (self.owner, self.keys.len()) == (other.owner, other.keys.len())
    }
}

impl Eq for Keyring {}

impl Hash for Keyring {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.owner, self.keys.len()).hash(state);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected MAC was computed in Python with `hmac.new(b"\1\0\0\0\2\0\0\0", b"\1\3\2\4\0\0\0\5" + bytes(7),
    /// "sha256")`.
    #[test]
    fn a_code_equals_that_of_python() {
        let codes = Keyring::of(NodeId(2), 4).codes(&(1_u8, 0x0203_u16, 4_u32, 5_u64));
        let code: String = codes[1].iter().map(|byte| format!("{byte:02x}")).collect();
        assert_eq!(code, "91111ee4b61f52273a25241947d001d7619424e96b3c2b8b33aa2452265946c3");
    }
}
