//! What a run has found besides the results of its checkers.

pub(crate) mod assertions;
pub(crate) mod caveats;
pub(crate) mod work;
