//! The entries of a scenario's `expect.may_lose`.

use std::fmt;

/// Something that a correct protocol may lose in a crash.
///
/// ```
/// use sim_core::internal::check::durability::Exemption;
///
/// assert_eq!(Exemption::parse("field commit"), Some(Exemption::Field("commit".into())));
/// assert_eq!(Exemption::parse("commit"), None);
/// ```
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Exemption {
    /// The field with this path may differ after a restart.
    Field(String),
    /// Anything may be sent while a record of this kind is unsynced.
    Record(String),
    /// One kind of message may be sent while one kind of record is unsynced.
    RecordDuring {
        /// The kind of record.
        record: String,
        /// The kind of message, or `reply`.
        message: String,
    },
    /// A record of this kind need not be written again after its sync has failed.
    FailedSync(String),
}

impl Exemption {
    /// Parses the form that `Display` writes.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        Some(match text.split_whitespace().collect::<Vec<_>>()[..] {
            ["field", path] => Self::Field(path.into()),
            ["record", record] => Self::Record(record.into()),
            ["record", record, "when", "sending", message] => {
                Self::RecordDuring { record: record.into(), message: message.into() }
            }
            ["record", record, "after", "failed", "sync"] => Self::FailedSync(record.into()),
            _ => return None,
        })
    }
}

impl fmt::Display for Exemption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Field(path) => write!(f, "field {path}"),
            Self::Record(record) => write!(f, "record {record}"),
            Self::RecordDuring { record, message } => {
                write!(f, "record {record} when sending {message}")
            }
            Self::FailedSync(record) => write!(f, "record {record} after failed sync"),
        }
    }
}
