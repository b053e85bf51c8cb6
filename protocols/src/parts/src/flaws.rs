//! Helpers for declaring and implementing flaws, which are deliberate bugs that a scenario can enable.

use sim_core::subject::Flaw;

use crate::prelude::*;

/// Simulates a bug in which a duplicate reply is counted twice. A set cannot contain the sender twice, so this instead
/// adds a node that has not replied yet.
pub fn count_silent(counted: &mut NodeSet, all: impl IntoIterator<Item = NodeId>) {
    if let Some(silent) = all.into_iter().find(|node| !counted.contains(*node)) {
        counted.insert(silent);
    }
}

/// Declares the `Flaw` enum of a protocol's public `Config`, as in
/// `released_flaws! { crate::flaw::Flaw: WaitsForAll, … }`. That enum was published in an earlier release and users may
/// match it exhaustively, so it cannot gain variants.
///
/// The first argument is the path to the enum of all the protocol's flaws, which must begin with the listed variants.
/// The macro puts the names of the remaining, newer flaws in a `MUTANTS` constant. These flaws are enabled through the
/// `Cluster` instead of the `Config`. The macro also generates a `flaw_of` function, which returns a node's flaw
/// regardless of how it was enabled.
#[macro_export]
macro_rules! released_flaws {
    ($all:path: $($(#[$attribute:meta])* $flaw:ident),+ $(,)?) => {
        /// A flaw that can be set in `Config`. See [`flaw`](crate::flaw) for descriptions and for newer flaws.
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, ::serde::Deserialize)]
        #[serde(rename_all = "snake_case")]
        pub enum Flaw {
            $(
                #[doc = concat!("[`flaw::Flaw::", stringify!($flaw), "`](crate::flaw::Flaw::", stringify!($flaw), ")")]
                $(#[$attribute])*
                $flaw,
            )+
        }

        impl From<Flaw> for $all {
            fn from(flaw: Flaw) -> Self {
                match flaw {
                    $(Flaw::$flaw => Self::$flaw,)+
                }
            }
        }

        const RELEASED: usize = [$(stringify!($flaw)),+].len();
        $(const _: () = assert!(<$all>::$flaw as usize == Flaw::$flaw as usize, "released flaws come first");)+

        /// The names of the flaws that `Config` cannot represent.
        pub(super) const MUTANTS: &[&str] =
            &$crate::flaws::names::<{ <$all>::TABLE.len() - RELEASED }>(<$all>::TABLE);

        /// Returns the flaw that is enabled on a node. A flaw set through the `Cluster` (`mutant`) takes precedence
        /// over a flaw set in the `Config` (`configured`).
        pub(super) fn flaw_of(mutant: Option<&str>, configured: Option<Flaw>) -> Option<$all> {
            mutant.map_or(configured.map(Into::into), <$all>::named)
        }
    };
}

/// Returns the names of the last `N` flaws.
#[must_use]
pub const fn names<const N: usize>(flaws: &[Flaw]) -> [&'static str; N] {
    let mut names = [""; N];
    let mut at = 0;
    while at < N {
        names[at] = flaws[flaws.len() - N + at].name;
        at += 1;
    }
    names
}
