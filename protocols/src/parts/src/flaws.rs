//! The shared parts of the flaws of several protocols.

use sim_core::subject::Flaw;

use crate::prelude::*;

/// Takes the second message of a node for that of another one, which has sent none.
pub fn count_silent(counted: &mut NodeSet, all: impl IntoIterator<Item = NodeId>) {
    if let Some(silent) = all.into_iter().find(|node| !counted.contains(*node)) {
        counted.insert(silent);
    }
}

/// Declares the flaws that a released `Config` can hold, `released_flaws! { crate::flaw::Flaw: WaitsForAll, … }`, as an
/// enum `Flaw`. Programs match it exhaustively, so it takes no new variant.
///
/// The enum of that path declares all flaws, the released ones first. A node finds the later ones, `MUTANTS`, in its
/// cluster, and `flaw_of` looks in both places.
#[macro_export]
macro_rules! released_flaws {
    ($all:path: $($(#[$attribute:meta])* $flaw:ident),+ $(,)?) => {
        /// A flaw that a config can hold. The enum in [`flaw`](crate::flaw) describes them, and has later ones too.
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

        /// The names of the flaws that no config can hold.
        pub(super) const MUTANTS: &[&str] =
            &$crate::flaws::names::<{ <$all>::TABLE.len() - RELEASED }>(<$all>::TABLE);

        /// The flaw of a node: the one that its cluster names, or that of its config.
        pub(super) fn flaw_of(mutant: Option<&str>, configured: Option<Flaw>) -> Option<$all> {
            mutant.map_or(configured.map(Into::into), <$all>::named)
        }
    };
}

/// The names of the last flaws of a table.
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
