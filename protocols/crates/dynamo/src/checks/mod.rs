//! The properties, checked on the records that nodes write to disk, and on the history.

mod goals;
mod history;
mod ring;
mod writes;

pub use self::goals::{MembersAreUp, Replicated};
pub use self::history::{RefusedHasNoEffect, UpToDate};
pub use self::ring::{PlacesByWeight, SameRing};
pub use self::writes::{
    AcknowledgedIsHeld, NothingIsForgotten, NothingUnseenIsLost, OneVersionPerWrite,
};
