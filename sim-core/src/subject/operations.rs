//! Client operations, and their syntax in scenarios and histories.

use crate::observe::history::GenericOperation;
use crate::values::id::{NodeId, RequestId};
use crate::values::rng::KeyedRng;

/// A callback that looks up a node's ID by its name in the scenario.
pub type NodeByName<'a> = &'a dyn Fn(&str) -> Option<NodeId>;

/// Describes how to generate and parse client operations. Protocols that replicate the same state machine share this
/// table.
///
/// ```
/// use sim_core::subject::OperationTable;
///
/// /// A counter: an operation adds to it and returns the new value.
/// const OPERATIONS: OperationTable<u64, u64, u64> = OperationTable {
///     names: &["add"],
///     draw: |_, _, _, draw| draw.below(10),
///     parse: |text, _| {
///         let number = text.strip_prefix("add ").and_then(|number| number.parse().ok());
///         number.ok_or_else(|| "write `add 7`".into())
///     },
///     parse_reply: |text| text.parse().map_err(|_| "write a number".into()),
///     ..OperationTable::NONE
/// };
/// assert_eq!((OPERATIONS.parse)("add 7", &|_| None), Ok(7));
/// assert!((OPERATIONS.parse)("add x", &|_| None).is_err());
/// ```
pub struct OperationTable<Task, Request, Reply> {
    /// The operation names that a scenario can use in its `mix` setting.
    pub names: &'static [&'static str],
    /// The number of administrative operations, which must come last in `names`. Clients only use them if the scenario
    /// has a `mix` setting.
    pub orders: usize,
    /// Generates a random operation of the given kind, which is an index into `names`.
    pub draw: fn(usize, ArgumentLimits, RequestId, &mut KeyedRng) -> Task,
    /// Parses an operation in a script. The error message describes the expected syntax.
    pub parse: fn(&str, NodeByName<'_>) -> Result<Task, String>,
    /// Parses an expected result in a script. The error message describes the expected syntax.
    pub parse_reply: fn(&str) -> Result<Reply, String>,
    /// Converts an operation and its result, if any, to a protocol-independent form for generic checkers. Returns
    /// `None` if there is no such form.
    pub reading: fn(RequestId, &Request, Option<&Reply>) -> Option<GenericOperation>,
}

impl<Task, Request, Reply> OperationTable<Task, Request, Reply> {
    /// The table for a protocol that has no client operations.
    pub const NONE: Self = Self {
        names: &[],
        orders: 0,
        draw: |_, _, _, _| {
            unreachable!("cannot generate an operation: the protocol has no client operations")
        },
        parse: |_, _| Err("this protocol has no client operations".into()),
        parse_reply: |_| Err("this protocol cannot parse expected results".into()),
        reading: |_, _, _| None,
    };

    /// Returns the number of non-administrative operations. Clients choose among these operations when the scenario has
    /// no `mix` setting.
    #[must_use]
    pub const fn usual(&self) -> usize {
        self.names.len() - self.orders
    }
}

/// The ranges of keys and nodes that a random operation may use.
#[derive(Clone, Copy, Debug)]
pub struct ArgumentLimits {
    /// The number of keys.
    pub keys: u32,
    /// The number of nodes, including those that are down.
    pub nodes: u32,
}
