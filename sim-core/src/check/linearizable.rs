//! Linearizability: does every operation of a history seem to take effect at one instant between
//! its invocation and its return (Herlihy & Wing, TOPLAS 1990)?
//!
//! The problem is NP-complete (Gibbons & Korach, SIAM J. Comput. 1997), so a usable checker must prune its search. This
//! one uses six techniques:
//!
//! * *Each key is checked separately* (see `partition`). Linearizability is a local property (Herlihy & Wing, theorem
//!   1): a history of independent objects is linearizable if and only if the history of each object is. Horn & Kroening
//!   (FORTE 2015) call this P-compositionality.
//! * *Operations are linearized just in time* (see `search`). A depth-first search (Wing & Gong, JPDC 1993) advances
//!   from one return event to the next, and memoises the search states, or *configurations*, that it has visited (Lowe,
//!   CCPE 2017).
//! * *A read is linearized as soon as its result matches the state* (see `search`). This never rules out a valid order,
//!   so reads cause no branching, and a typical history is checked in a single pass.
//! * *An operation with an unknown outcome is only linearized where it affects another operation* (see `search`, `memo`
//!   and `relevant`), and configurations that use fewer such operations are preferred. The search therefore does not
//!   need to know which writes were observed, and written values need not be unique.
//! * *Writes that no operation can distinguish are interchangeable* (see `twins`), so only one of them is tried.
//! * *A violation is reduced to a few operations.* `trial` tests whether a subset of the operations proves the
//!   violation, and `shrink` looks for a small subset that does. This often finds a violation long before all orders
//!   have been tried.
//!
//! The search is still exponential in the number of concurrent writes. If a key needs more than a short search, and the
//! model [describes it as a register](Model::register_access), the order is derived from the values instead (see
//! `register`).
//!
//! A refused operation definitely had no effect, and is ignored. An operation with an unknown outcome (one that timed
//! out, or was still pending at the end) may take effect at any time after its invocation, or never.
//!
//! The checker is independent of the protocol, and uses neither clocks nor randomness. The verdict, the counterexample
//! and the number of configurations explored therefore depend only on the history.

mod anomaly;
mod bits;
pub(crate) mod checker;
pub(crate) mod counterexample;
mod memo;
mod observed;
mod partition;
mod plan;
mod problem;
mod register;
mod relevant;
mod search;
mod shrink;
mod trial;
mod twins;

use std::fmt;
use std::hash::Hash;

use self::checker::Checker;
pub use self::register::RegisterAccess;
use crate::check::HistoryChecker;

/// A sequential specification, which defines what each operation does when operations run one at a time.
///
/// The model must be deterministic, and each operation must access exactly one key.
///
/// ```
#[doc = include_str!("../example/max_register.rs")]
///
/// assert_eq!(MaxRegister::apply(&7, &3), (7, 7));
/// assert_eq!(MaxRegister::apply(&7, &9), (9, 9));
/// ```
pub trait Model {
    /// A client's request. Equal operations must have the same effect.
    type Operation: PartialEq + fmt::Debug;
    /// The reply to a client.
    type Result: PartialEq + fmt::Debug;
    /// The object that an operation accesses. The histories of different keys are checked independently.
    type Key: Ord + Clone + fmt::Debug;
    /// The state of one key.
    type State: Clone + Eq + Hash + fmt::Debug;

    /// Whether requests name a key. If not, there is a single object, and counterexamples do not mention its key.
    const HAS_KEYS: bool = true;

    /// Returns the key that an operation accesses.
    fn key(operation: &Self::Operation) -> Self::Key;

    /// The initial state of a key.
    fn initial(key: &Self::Key) -> Self::State;

    /// Applies an operation to `state`, and returns the new state and the operation's result.
    fn apply(state: &Self::State, operation: &Self::Operation) -> (Self::State, Self::Result);

    /// Formats a state for a counterexample. By default, this is its `Debug` output.
    fn format_state(state: &Self::State) -> String {
        format!("{state:?}")
    }

    /// Whether an operation is read-only. Returning `false` for a read only slows down the search, but returning `true`
    /// for a write can make the verdict wrong.
    fn is_read(operation: &Self::Operation) -> bool {
        let _ = operation;
        false
    }

    /// Whether an operation is a blind write, meaning that neither the new state nor the result depends on the previous
    /// state. A put is a blind write, but a compare-and-set is not. The search can ignore the order of the writes
    /// immediately before such an operation.
    ///
    /// Wrongly returning `false` only slows down the search, but wrongly returning `true` can make the verdict wrong.
    fn overwrites(operation: &Self::Operation) -> bool {
        let _ = operation;
        false
    }

    /// Describes an operation as an access to a register, which lets the checker decide histories with hundreds of
    /// concurrent operations. `result` is `None` if the outcome is unknown.
    ///
    /// Return `None` for any other kind of operation, and for a result that the operation can never have. That only
    /// slows down the search, but an access that disagrees with [`apply`](Self::apply) can make the verdict wrong.
    fn register_access(
        operation: &Self::Operation,
        result: Option<&Self::Result>,
    ) -> Option<RegisterAccess<Self::State>> {
        let _ = (operation, result);
        None
    }
}

/// Creates a linearizability check against the model `M`, for use as a property of a
/// [`Subject`](crate::subject::Subject).
///
/// ```
/// use sim_core::check::linearizable;
/// use sim_core::subject::Property;
/// # use sim_core::internal::example::{MaxGossipSubject, MaxRegister};
///
/// const LINEARIZABLE: Property<MaxGossipSubject> = Property::of_the_history(
///     "linearizable",
///     "every operation takes effect at one instant while it runs",
///     linearizable::judge::<MaxRegister>,
/// );
/// ```
#[must_use]
pub fn judge<M: Model + 'static>() -> Box<dyn HistoryChecker<M::Operation, M::Result>> {
    Box::new(Checker::<M>::new(BUDGET))
}

/// The number of configurations that [`judge`] may visit per key by default. A search of this size takes tens of
/// milliseconds if the state is a number, and seconds if it is a collection.
const BUDGET: u64 = 200_000;
