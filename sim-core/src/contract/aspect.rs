//! The parts of a node's state whose changes the engine tracks.

use std::fmt;

/// A named part of a node's state, to which checkers can [subscribe](crate::check::Subscription). A protocol lists its
/// aspects in [`Protocol::ASPECTS`](crate::Protocol::ASPECTS).
///
/// ```
/// use sim_core::check::Aspect;
///
/// struct Voter {
///     term: u64,
/// }
///
/// const TERM: Aspect<Voter> = Aspect::new("term", |voter| voter.term);
/// assert_ne!(TERM.digest(&Voter { term: 1 }), TERM.digest(&Voter { term: 2 }));
/// ```
pub struct Aspect<P> {
    pub(crate) name: &'static str,
    digest: fn(&P) -> u64,
}

impl<P> Aspect<P> {
    /// Declares an aspect. `digest` is called after every step, so it should be cheap. Its result must change whenever
    /// the aspect does: return the value itself, or its hash.
    #[must_use]
    pub const fn new(name: &'static str, digest: fn(&P) -> u64) -> Self {
        Self { name, digest }
    }

    /// Returns the digest of this aspect of `state`.
    #[inline(always)]
    pub fn digest(&self, state: &P) -> u64 {
        (self.digest)(state)
    }
}

impl<P> fmt::Debug for Aspect<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Aspect").field(&self.name).finish()
    }
}
