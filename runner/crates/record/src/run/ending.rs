//! The ending of a run.

mod report;

pub use self::report::{EndingRemark, EndingReport};
