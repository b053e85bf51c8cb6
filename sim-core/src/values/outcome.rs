//! The outcome of a client operation.

use std::fmt;

/// The outcome of an operation, from the client's point of view.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Outcome<R> {
    /// The client got this result.
    Ok(R),
    /// The operation definitely did not take effect, and never will.
    Refused,
    /// The client does not know the outcome, as happens after a timeout. The operation may take effect at any time
    /// after it was invoked, or not at all.
    Unknown,
}

impl<R: fmt::Debug> Outcome<R> {
    /// Returns the result, if the operation has one.
    pub(crate) const fn result(&self) -> Option<&R> {
        match self {
            Self::Ok(result) => Some(result),
            Self::Refused | Self::Unknown => None,
        }
    }

    /// Borrows the result as a trait object.
    pub(crate) fn untyped(&self) -> Outcome<&dyn fmt::Debug> {
        match self {
            Self::Ok(result) => Outcome::Ok(result),
            Self::Refused => Outcome::Refused,
            Self::Unknown => Outcome::Unknown,
        }
    }
}

impl<R: fmt::Debug> fmt::Display for Outcome<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ok(result) => write!(f, "{result:?}"),
            Self::Refused => f.write_str("refused"),
            Self::Unknown => f.write_str("no reply"),
        }
    }
}
