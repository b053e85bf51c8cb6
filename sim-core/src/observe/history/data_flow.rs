//! Classifies operations by what they wrote and read, which shows whether a history exercised the system.

use super::{Access, GenericOperation, Value};

/// What one operation wrote and read.
///
/// A history in which nothing was written, or in which no read returned written data, satisfies every consistency
/// model. The runner uses this type to detect such histories if a checker does not report what it
/// [verified](crate::check::HistoryChecker::verified).
///
/// ```
/// use sim_core::history::DataFlow;
///
/// // A transaction that read a missing key, and then committed a write.
/// let flow = DataFlow::read(false) | DataFlow::write(true);
/// assert!(flow.is_read && flow.wrote_data && !flow.found_data);
/// ```
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DataFlow {
    /// Whether the operation tried to write.
    pub is_write: bool,
    /// Whether a write is known to have taken effect.
    pub wrote_data: bool,
    /// Whether the operation tried to read.
    pub is_read: bool,
    /// Whether a read returned data that another operation wrote.
    pub found_data: bool,
}

impl DataFlow {
    /// An operation that is not known to read or write, such as a membership change.
    pub const OTHER: Self =
        Self { is_write: false, wrote_data: false, is_read: false, found_data: false };

    /// An attempt to write.
    #[must_use]
    pub const fn write(took_effect: bool) -> Self {
        Self { is_write: true, wrote_data: took_effect, ..Self::OTHER }
    }

    /// An attempt to read.
    #[must_use]
    pub const fn read(found_data: bool) -> Self {
        Self { is_read: true, found_data, ..Self::OTHER }
    }

    /// Classifies an operation by its accesses or, if it lists none, by its name and result.
    pub(crate) fn of(operation: &GenericOperation, is_answered: bool) -> Self {
        let write = Self::write(is_answered && !operation.declined);
        let read = |found: &Option<Value>| Self::read(found.as_ref().is_some_and(is_data));
        match (&operation.accesses, operation.function) {
            // A compare-and-set whose condition is not met does not return what it read.
            (_, "cas") if !write.wrote_data => write,
            (Some(accesses), _) => accesses.iter().enumerate().fold(
                Self::OTHER,
                |flow, (index, access)| match access {
                    Access::Read { object, found } => {
                        let is_observed = |found| is_from_others(object, found, &accesses[..index]);
                        flow | Self::read(found.as_ref().is_some_and(is_observed))
                    }
                    Access::Write { .. } | Access::Append { .. } => flow | write,
                },
            ),
            (None, "write" | "cas") => write,
            (None, "read") => read(&operation.found),
            (None, _) if operation.found.as_ref().is_some_and(is_data) => Self::read(true),
            (None, _) => Self::OTHER,
        }
    }
}

impl std::ops::BitOr for DataFlow {
    type Output = Self;

    fn bitor(self, other: Self) -> Self {
        Self {
            is_write: self.is_write || other.is_write,
            wrote_data: self.wrote_data || other.wrote_data,
            is_read: self.is_read || other.is_read,
            found_data: self.found_data || other.found_data,
        }
    }
}

/// Whether a value differs from the usual initial values: nothing, zero and the empty list.
fn is_data(value: &Value) -> bool {
    match value {
        Value::Nil | Value::Number(0) => false,
        Value::List(values) => !values.is_empty(),
        Value::Number(_) | Value::Name(_) => true,
    }
}

/// Whether a read found data that the `earlier` accesses of its own transaction do not account for.
fn is_from_others(read: &Value, found: &Value, earlier: &[Access]) -> bool {
    let mut appended = 0;
    for access in earlier {
        match access {
            Access::Write { object, .. } if object == read => return false,
            Access::Append { object, .. } if object == read => appended += 1,
            _ => {}
        }
    }
    match found {
        Value::List(values) => values.len() > appended,
        other => is_data(other),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_transaction_does_not_observe_itself() {
        let [x, y, value] = [1, 2, 7].map(Value::Number);
        let write = [Access::Write { object: x.clone(), value: value.clone() }];
        assert!(!is_from_others(&x, &value, &write));
        assert!(is_from_others(&y, &value, &write));
        let append = [Access::Append { object: x.clone(), value: value.clone() }];
        assert!(!is_from_others(&x, &Value::List(vec![value.clone()]), &append));
        assert!(is_from_others(&x, &Value::List(vec![Value::Number(6), value]), &append));
    }
}
