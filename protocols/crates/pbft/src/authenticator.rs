//! Authenticates the statements that replicas make, such as votes. The other modules work the same way whether this is
//! done with signatures or with MACs.
//!
//! A proof of authorship covers the whole statement, so that no part of it can be reinterpreted. A vote identifies its
//! batch by digest, and digests are assumed not to collide. There are two kinds of proof (Castro & Liskov 1999 §5.2):
//!
//! * A **signature** can be verified by every node. The engine's signatures cannot be forged and cost nothing.
//! * An **authenticator** holds one message authentication code (MAC) per node, computed with a key that only the
//!   author and that node share. Each node verifies its own MAC, even in a forwarded statement, so no node can
//!   impersonate another.
//!
//! Authenticators have a weakness. A Byzantine node can build an authenticator that is valid for only some nodes, so
//! one replica may accept a proof that another rejects. This never causes a wrong batch to be executed. However, it
//! causes view changes from honest replicas to be rejected, so new views cannot start (see
//! `scenarios/pbft/partial_mac_attack.yaml`). The 1999 paper avoids the problem by signing view changes, and the 2002 paper
//! uses a view change protocol that needs no such proofs. This implementation uses neither remedy.

mod keyring;

use std::ops::Deref;

use sim_core::protocol::Signed;
use sim_protocol_parts::prelude::*;

use self::keyring::{Code, Keyring};
use super::statements::Digest;

/// How nodes authenticate their statements.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AuthenticationScheme {
    /// Signatures, as simulated by the engine.
    #[default]
    Signed,
    /// Authenticators, with one HMAC-SHA-256 code per node.
    Hmac,
}

/// A statement that its author authenticates, and that other nodes can forward as proof.
pub trait SignableStatement: Hash {
    /// Returns the digest of the batch or state that the statement refers to.
    fn digest(&self) -> Digest;
}

/// A statement together with its seal: the signature or authenticator that proves its authorship.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{statement:?} signed {seal}")]
pub struct SignedStatement<T> {
    statement: T,
    seal: AuthenticationTag,
}

/// The proof of who made a statement: either a signature or one MAC per node.
#[derive(Clone, PartialEq, Eq, Display)]
enum AuthenticationTag {
    #[display("{}", _0.by())]
    Signed(Signed<u64>),
    #[display("{by}")]
    Authenticator { by: NodeId, codes: Rc<[Code]> },
}

/// Signs a node's outgoing statements, with a signature or with MACs, and verifies the statements of other nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Authenticator {
    /// The MAC keys, or `None` if the node uses signatures.
    keyring: Option<Keyring>,
    /// Whether signatures cover only a statement's digest instead of the whole statement. This simulates a bug.
    digest_only: bool,
}

/// The part of a statement that its signature or MACs cover.
enum SignedContent<'a, T> {
    All(&'a T),
    Digest(Digest),
}

impl Authenticator {
    pub(super) fn new(
        me: NodeId,
        nodes: usize,
        auth: AuthenticationScheme,
        digest_only: bool,
    ) -> Self {
        let keyring = match auth {
            AuthenticationScheme::Signed => None,
            AuthenticationScheme::Hmac => Some(Keyring::of(me, nodes)),
        };
        Self { keyring, digest_only }
    }

    /// Attaches the current node's signature or MACs to `statement`.
    pub(super) fn seal<P: Protocol, T: SignableStatement>(
        &self,
        cx: &Context<P>,
        statement: T,
    ) -> SignedStatement<T> {
        let covered = self.covered(&statement);
        let seal = match &self.keyring {
            None => AuthenticationTag::Signed(cx.sign(content(&covered))),
            Some(keyring) => AuthenticationTag::Authenticator {
                by: keyring.owner(),
                codes: keyring.codes(&covered),
            },
        };
        SignedStatement { statement, seal }
    }

    /// Verifies the statement's signature or MAC. Returns the statement's author, or `None` if verification fails.
    pub(super) fn author<T: SignableStatement>(
        &self,
        sealed: &SignedStatement<T>,
    ) -> Option<NodeId> {
        let covered = self.covered(&sealed.statement);
        match (&sealed.seal, &self.keyring) {
            (AuthenticationTag::Signed(signed), None) => {
                (**signed == content(&covered)).then(|| signed.by())
            }
            (AuthenticationTag::Authenticator { by, codes }, Some(keyring)) => {
                keyring.verify(*by, codes, &covered).then_some(*by)
            }
            _ => None,
        }
    }

    fn covered<'a, T: SignableStatement>(&self, statement: &'a T) -> SignedContent<'a, T> {
        if self.digest_only {
            return SignedContent::Digest(statement.digest());
        }
        SignedContent::All(statement)
    }
}

/// Helpers for forging messages.
impl<T> SignedStatement<T> {
    /// Signs `statement` as the current node, using the same mechanism (signature or MACs) as `self`. A Byzantine node
    /// has only its own keys, so it cannot sign as the original author.
    pub(super) fn reseal<P: Protocol, U: SignableStatement>(
        &self,
        cx: &Context<P>,
        statement: U,
    ) -> SignedStatement<U> {
        let keyring = match &self.seal {
            AuthenticationTag::Signed(_) => None,
            AuthenticationTag::Authenticator { codes, .. } => {
                Some(Keyring::of(cx.me(), codes.len()))
            }
        };
        Authenticator { keyring, digest_only: false }.seal(cx, statement)
    }

    /// Returns a copy of this statement whose MACs are only valid for the nodes that `can_verify` selects. Returns
    /// `None` if the statement has a signature instead of MACs, because every node can verify a signature.
    pub(super) fn verifiable_only_by(&self, can_verify: impl Fn(NodeId) -> bool) -> Option<Self>
    where
        T: Clone,
    {
        let AuthenticationTag::Authenticator { by, codes } = &self.seal else { return None };
        let nodes = (0..).map(NodeId);
        let code =
            |(node, code): (_, &Code)| if can_verify(node) { *code } else { Code::default() };
        let codes = nodes.zip(&**codes).map(code).collect();
        let (statement, by) = (self.statement.clone(), *by);
        Some(Self { statement, seal: AuthenticationTag::Authenticator { by, codes } })
    }

    /// Returns `statement` with the signature or MACs copied unchanged from `self`.
    pub(super) fn with_statement<U>(&self, statement: U) -> SignedStatement<U> {
        SignedStatement { statement, seal: self.seal.clone() }
    }
}

impl<T> Deref for SignedStatement<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.statement
    }
}

/// Leaves the enum discriminant out of the hash, because all nodes in a cluster use the same variant.
impl Hash for AuthenticationTag {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Self::Signed(signed) => signed.hash(state),
            Self::Authenticator { by, codes } => (by, codes).hash(state),
        }
    }
}

impl<T: Hash> Hash for SignedContent<'_, T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Self::All(statement) => statement.hash(state),
            Self::Digest(digest) => digest.hash(state),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Pbft, Phase, SequenceNumber, View, Vote};
    use super::*;
    use sim_protocol_parts::kv::Kv;

    const BOTH: [AuthenticationScheme; 2] =
        [AuthenticationScheme::Signed, AuthenticationScheme::Hmac];

    fn of_four(me: u32, auth: AuthenticationScheme) -> (Authenticator, Context<Pbft<Kv>>) {
        (Authenticator::new(NodeId(me), 4, auth, false), Context::bare(NodeId(me), 4))
    }

    fn prepare() -> Vote {
        let (view, sequence, digest) = (View(0), SequenceNumber(1), Digest(7));
        Vote { phase: Phase::Prepare, view, sequence, digest }
    }

    #[test]
    fn a_proof_convinces_every_node_of_one_statement_only() {
        for auth in BOTH {
            let (author, cx) = of_four(2, auth);
            let signed = author.seal(&cx, prepare());
            let others = [
                Vote { phase: Phase::Commit, ..prepare() },
                Vote { view: View(1), ..prepare() },
                Vote { sequence: SequenceNumber(2), ..prepare() },
                Vote { digest: Digest(8), ..prepare() },
            ];
            for verifier in 0..4 {
                let verifier = of_four(verifier, auth).0;
                assert_eq!(verifier.author(&signed), Some(NodeId(2)), "{auth:?}");
                for other in others {
                    assert_eq!(
                        verifier.author(&signed.with_statement(other)),
                        None,
                        "{auth:?}: {other:?}"
                    );
                }
            }
        }
    }

    #[test]
    fn a_byzantine_node_has_no_keys_but_its_own() {
        for auth in BOTH {
            let (verifier, (author, cx)) = (of_four(0, auth).0, of_four(2, auth));
            let signed = author.seal(&cx, prepare());
            let commit = Vote { phase: Phase::Commit, ..prepare() };
            let resealed = signed.reseal(&of_four(3, auth).1, commit);
            assert_eq!(verifier.author(&resealed), Some(NodeId(3)), "{auth:?}");
        }

        let codes = Keyring::of(NodeId(3), 4).codes(&prepare());
        let forged = SignedStatement {
            statement: prepare(),
            seal: AuthenticationTag::Authenticator { by: NodeId(2), codes },
        };
        for verifier in 0..3 {
            assert_eq!(of_four(verifier, AuthenticationScheme::Hmac).0.author(&forged), None);
        }
    }

    #[test]
    fn an_authenticator_may_convince_only_some_nodes_and_a_signature_convinces_all() {
        let (author, cx) = of_four(3, AuthenticationScheme::Hmac);
        let signed = author
            .seal(&cx, prepare())
            .verifiable_only_by(|node| node == NodeId(0))
            .expect("the seal is an authenticator");
        assert_eq!(of_four(0, AuthenticationScheme::Hmac).0.author(&signed), Some(NodeId(3)));
        assert_eq!(of_four(1, AuthenticationScheme::Hmac).0.author(&signed), None);
        let (author, cx) = of_four(3, AuthenticationScheme::Signed);
        assert!(author.seal(&cx, prepare()).verifiable_only_by(|node| node == NodeId(0)).is_none());
    }

    #[test]
    fn a_proof_of_the_digest_alone_is_valid_for_every_statement_about_it() {
        for auth in BOTH {
            let flawed = Authenticator::new(NodeId(2), 4, auth, true);
            let signed = flawed.seal(&of_four(2, auth).1, prepare());
            let commit = signed.with_statement(Vote { phase: Phase::Commit, ..prepare() });
            assert_eq!(flawed.author(&commit), Some(NodeId(2)), "{auth:?}");
        }
    }
}
