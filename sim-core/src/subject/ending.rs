//! What a protocol tells the *ending* of a run, which checks that the system still works and still has its data.

use crate::observe::history::{Access, GenericOperation, Value};

/// Whether a running node can be expected to respond. See [`Subject::readiness`](super::Subject::readiness).
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Readiness {
    /// The node must respond to requests, if only with a redirect or an error.
    Ready,
    /// The node has to finish something first, and is stuck if it never does. The text follows the node's name in a
    /// report, as in "is still recovering".
    Waiting(String),
    /// The node takes part in the protocol, but ignores clients.
    TakesNoRequests,
    /// The node is not a member of the cluster, or has no vote.
    Removed,
    /// The node has stopped working, as it may, because its disk is damaged.
    Halted,
}

/// The nodes that are enough to serve every request, if they are up and connected to each other.
///
/// ```
/// use sim_core::subject::{FaultModel, RequiredNodes};
///
/// let with_coordinator = FaultModel::CRASH_RECOVERY.needs(RequiredNodes::Nodes(&[0]));
/// assert_eq!(with_coordinator.required, Some(RequiredNodes::Nodes(&[0])));
/// ```
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequiredNodes {
    /// Every node.
    All,
    /// Any set of more than half of the nodes.
    Majority,
    /// Any n − f of the n nodes, where f is [the number that may be Byzantine](super::FaultModel::tolerated_byzantine).
    AllButByzantine,
    /// Any set of this many nodes.
    AtLeast(u32),
    /// The nodes with these indexes.
    Nodes(&'static [u32]),
}

/// What an operation does to one key, table, set or queue. See [`Subject::data_accesses`](super::Subject::data_accesses).
///
/// ```
/// use sim_core::history::Value;
/// use sim_core::subject::{DataAccess, DataEffect};
///
/// let put = DataAccess::new(Value::Name("x".into()), DataEffect::Sets(Value::Number(7)));
/// assert!(!put.is_read());
/// ```
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DataAccess {
    /// Identifies the object.
    pub object: Value,
    /// What the operation does to it.
    pub effect: DataEffect,
}

/// The effect of a [`DataAccess`].
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum DataEffect {
    /// Replaces the value of a register. [`Value::Nil`] deletes it.
    Sets(Value),
    /// Adds an element to a list or a set, which a read returns as a [`Value::List`].
    Adds(Value),
    /// Removes an element from a list or a set.
    Removes(Value),
    /// Adds an amount to a counter that starts at zero. A read returns a negative sum as a [`Value::Name`], such as `-3`.
    Increments(i64),
    /// Changes the object in a way that only the workload's checker can assess, as for a queue.
    Changes,
    /// Reads the whole object. Contains the result, if the operation returned one.
    Reads(Option<Value>),
}

impl DataAccess {
    /// Creates an access.
    #[must_use]
    pub const fn new(object: Value, effect: DataEffect) -> Self {
        Self { object, effect }
    }

    /// Whether the access leaves its object unchanged.
    #[must_use]
    pub const fn is_read(&self) -> bool {
        matches!(self.effect, DataEffect::Reads(_))
    }

    /// Derives the accesses of an operation from those that it lists or, if it lists none, from its name. A declined
    /// operation writes nothing.
    #[must_use]
    pub fn all_of(operation: GenericOperation) -> Vec<Self> {
        let GenericOperation { function, object, given, found, declined, accesses } = operation;
        if let Some(accesses) = accesses {
            let accesses = accesses.into_iter().map(|access| match access {
                Access::Read { object, found } => Self::new(object, DataEffect::Reads(found)),
                Access::Write { object, value } => Self::new(object, DataEffect::Sets(value)),
                Access::Append { object, value } => Self::new(object, DataEffect::Adds(value)),
            });
            return accesses.filter(|access| access.is_read() || !declined).collect();
        }
        let effect = match (function, given) {
            _ if declined => DataEffect::Reads(None),
            ("read", _) => DataEffect::Reads(found),
            ("write", value) => DataEffect::Sets(value),
            ("delete", _) => DataEffect::Sets(Value::Nil),
            ("cas", Value::List(mut pair)) if pair.len() == 2 => DataEffect::Sets(pair.remove(1)),
            _ => DataEffect::Changes,
        };
        vec![Self::new(object.unwrap_or(Value::Nil), effect)]
    }
}
