//! A protocol-independent representation of client operations, used by both built-in and external history checkers.

use std::fmt;

/// A value that all supported history formats can represent.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Value {
    /// No value. A read returns this if nothing is stored.
    Nil,
    /// An unsigned integer.
    Number(u64),
    /// A name without whitespace, such as the name of an object.
    Name(String),
    /// Several values, in order.
    List(Vec<Self>),
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Nil => f.write_str("nil"),
            Self::Number(number) => write!(f, "{number}"),
            Self::Name(name) => f.write_str(name),
            Self::List(values) => {
                let values: Vec<String> = values.iter().map(Self::to_string).collect();
                write!(f, "[{}]", values.join(" "))
            }
        }
    }
}

/// An operation in a protocol-independent form.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct GenericOperation {
    /// The name of the operation. Registers use `read`, `write` and `cas`, as in Knossos.
    pub function: &'static str,
    /// The object that the operation accesses, if it accesses exactly one. The history of each object is checked
    /// separately.
    pub object: Option<Value>,
    /// The arguments of the operation, other than the object.
    pub given: Value,
    /// The value that the operation read, if it returned one.
    pub found: Option<Value>,
    /// Whether the operation reported that its condition was not met, like a failed compare-and-set.
    pub declined: bool,
    /// The reads, writes and appends that make up the operation when it is viewed as a transaction, or `None` if it
    /// cannot be expressed that way.
    pub accesses: Option<Vec<Access>>,
}

/// A single read, write or append within a transaction.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Access {
    /// Reads the current value of an object.
    Read {
        /// The object that is read.
        object: Value,
        /// The value that was read, or `None` if the operation did not return a result.
        found: Option<Value>,
    },
    /// Replaces the value of an object. The value must be unique among the writes to that object.
    Write {
        /// The object that is written.
        object: Value,
        /// The new value.
        value: Value,
    },
    /// Appends a value to a list. The value must be unique within that list.
    Append {
        /// The list that is appended to.
        object: Value,
        /// The value that is appended.
        value: Value,
    },
}
