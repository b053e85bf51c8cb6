//! State that is left out when nodes are compared.

use std::ops::{Deref, DerefMut};

use crate::prelude::*;

/// A part of a node's state that never affects its behaviour, such as statistics or a cache. `Eq` and `Hash` ignore it.
#[derive(Clone, Copy, Default, CustomDebug)]
#[debug("{_0:?}")]
pub struct Incidental<T>(pub T);

impl<T> PartialEq for Incidental<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Incidental<T> {}

impl<T> Hash for Incidental<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl<T> Deref for Incidental<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T> DerefMut for Incidental<T> {
    fn deref_mut(&mut self) -> &mut T {
        &mut self.0
    }
}

#[cfg(test)]
mod tests {
    use sim_core::internal::hash::content;

    use super::*;

    #[test]
    fn nodes_that_differ_only_in_incidental_state_are_equal() {
        let (one, mut other) = (Incidental(1), Incidental(1));
        *other += 1;
        assert_eq!((one, content(&one)), (other, content(&other)));
        assert_eq!(format!("{other:?}"), "2");
    }
}
