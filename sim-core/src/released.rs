//! `Debug` implementations for structs that were renamed after a release. They print the released name, so that the
//! output does not change.

use std::fmt::{Debug, Formatter, Result};

use crate::check::Unhashed;
#[cfg(feature = "serde")]
use crate::engine::RequiredProperty;
use crate::environment::adversary::Attack;
use crate::environment::swarm::{ByzantineNodes, DataLoss};
use crate::explore::{SearchResult, SingleThread};

macro_rules! debug_as {
    ($type:ty, $name:literal, [$($field:ident),*]) => {
        impl Debug for $type {
            fn fmt(&self, f: &mut Formatter<'_>) -> Result {
                let Self { $($field),* } = self;
                f.debug_struct($name)$(.field(stringify!($field), $field))*.finish()
            }
        }
    };
}

debug_as!(Attack, "Lie", [how, towards]);
debug_as!(ByzantineNodes, "Liars", [at_most, at_least, how, late]);
debug_as!(DataLoss, "Decay", [every, at_most]);
#[cfg(feature = "serde")]
debug_as!(RequiredProperty, "Demand", [property, within]);
debug_as!(
    SearchResult,
    "Found",
    [states, stand_for, namings, transitions, depth, points, memory, ending]
);
debug_as!(SingleThread, "Alone", []);

impl<T: Debug> Debug for Unhashed<T> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.debug_tuple("Shortcut").field(&self.0).finish()
    }
}
