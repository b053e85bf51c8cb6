//! Properties that are checked against the nodes' disk records and the request history.

mod goals;
mod history;
mod last_seen;
mod ring;
mod writes;

pub use self::goals::{FullyReplicated, MembersAreUp, Replicated};
pub use self::history::{RefusedHasNoEffect, UpToDate};
pub use self::ring::{PlacesByWeight, SameRing, WeightedPlacement};
pub use self::writes::{
    AcknowledgedIsHeld, AcknowledgedWritesAreStored, NoLostUpdates, NothingIsForgotten,
    NothingUnseenIsLost, OneVersionPerWrite,
};
