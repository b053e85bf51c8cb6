//! The operations of clients, and their notation in scenarios and histories.

use crate::observe::history::Reading;
use crate::values::id::{NodeId, RequestId};
use crate::values::rng::Draw;

/// Finds a node by its name.
pub type NodeByName<'a> = &'a dyn Fn(&str) -> Option<NodeId>;

/// The operations of clients, as text. Protocols that replicate the same state machine share one.
///
/// ```
/// use sim_core::subject::Operations;
///
/// /// A counter: an operation adds to it and returns the new value.
/// const OPERATIONS: Operations<u64, u64, u64> = Operations {
///     names: &["add"],
///     draw: |_, _, _, draw| draw.below(10),
///     parse: |text, _| {
///         let number = text.strip_prefix("add ").and_then(|number| number.parse().ok());
///         number.ok_or_else(|| "write `add 7`".into())
///     },
///     parse_told: |text| text.parse().map_err(|_| "write a number".into()),
///     ..Operations::NONE
/// };
/// assert_eq!((OPERATIONS.parse)("add 7", &|_| None), Ok(7));
/// assert!((OPERATIONS.parse)("add x", &|_| None).is_err());
/// ```
pub struct Operations<Task, Asked, Told> {
    /// The names of the operations, for the `mix` of a scenario.
    pub names: &'static [&'static str],
    /// The number of operations, the last ones, that are for administrators. Clients use the others
    /// in a scenario without a `mix`.
    pub orders: usize,
    /// Draws an operation of a kind, given as an index into the names.
    pub draw: fn(usize, Scope, RequestId, &mut Draw) -> Task,
    /// Parses an operation of a script. The error is the correct notation.
    pub parse: fn(&str, NodeByName<'_>) -> Result<Task, String>,
    /// Parses the expected result in a script. The error is the correct notation.
    pub parse_told: fn(&str) -> Result<Told, String>,
    /// An operation in a neutral form, for checkers that know no protocol, with its result if there
    /// is one. `None` if it only has its printed form.
    pub reading: fn(RequestId, &Asked, Option<&Told>) -> Option<Reading>,
}

impl<Task, Asked, Told> Operations<Task, Asked, Told> {
    /// No operations.
    pub const NONE: Self = Self {
        names: &[],
        orders: 0,
        draw: |_, _, _, _| {
            unreachable!("cannot generate an operation: the protocol has no client operations")
        },
        parse: |_, _| Err("this protocol has no client operations".into()),
        parse_told: |_| Err("this protocol cannot parse expected results".into()),
        reading: |_, _, _| None,
    };

    /// The number of operations, from the first, that clients use in a scenario without a `mix`.
    #[must_use]
    pub const fn usual(&self) -> usize {
        self.names.len() - self.orders
    }
}

/// The bounds of a random operation.
///
/// ```
/// use sim_core::rng::Key;
/// use sim_core::subject::Scope;
///
/// // A task for one of the keys, each equally likely.
/// let scope = Scope { keys: 5, nodes: 3 };
/// let key = Key::new(1).draw().below(u64::from(scope.keys));
/// assert!(key < 5);
/// ```
#[derive(Clone, Copy, Debug)]
pub struct Scope {
    /// The number of keys.
    pub keys: u32,
    /// The number of nodes, up or not.
    pub nodes: u32,
}
