//! Pairwise shared keys and message authentication codes, using HMAC-SHA-256 (RFC 2104).

use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;
use sim_protocol_parts::prelude::*;

/// A message authentication code (MAC), which authenticates a statement to one node.
pub(super) type Code = [u8; 32];

/// The keys that a node shares with each of its peers. The node also has a key for itself, because its own statements
/// come back to it in other nodes' certificates.
#[derive(Clone, CustomDebug)]
#[debug("the keys of {owner}")]
pub(super) struct Keyring {
    owner: NodeId,
    /// One HMAC instance per node, already initialised with the shared key.
    keys: Rc<[Hmac<Sha256>]>,
}

impl Keyring {
    /// Derives each key from the IDs of the two nodes that share it, so that a run needs no secrets. Byzantine nodes
    /// cannot exploit this, because they are only given their own keyring.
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

    /// Computes the statement's MAC for each node.
    pub(super) fn codes(&self, statement: &impl Hash) -> Rc<[Code]> {
        let code = |key| mac(key, statement).finalize().into_bytes().into();
        self.keys.iter().map(code).collect()
    }

    /// Returns whether the owner's MAC in `codes` proves that `by` made the statement.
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

/// Feeds the fields of a statement to the MAC, with a platform-independent width and byte order.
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

    /// Never called: a MAC does not fit in 64 bits.
    fn finish(&self) -> u64 {
        0
    }
}

/// The keys are derived from the node IDs, so they need not be compared.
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
