//! Builds and formats the counterexample for a history that is not linearizable.

use std::fmt;

use super::{Model, RegisterAccess};
use crate::check::rows::{COLUMNS, ColumnWidths, OperationRow, fit};
use crate::observe::history::{HistoryTimestamp, Operation, Outcome};
use crate::values::id::RequestId;

/// An explanation of why a history is not linearizable. It is displayed as a few lines of at most 80 columns.
///
/// ```
/// # use sim_core::internal::check::linearizable::{Checker, Verdict};
/// # use sim_core::internal::example::{asking, MaxRegister};
/// # use sim_core::internal::Simulation;
/// // A client sent 7 to n0, and then another sent 3 to n1.
/// # let mut run = Simulation::new(asking(&[7, 3]));
/// # run.run();
/// # let verdict = Checker::<MaxRegister>::new(1_000).check(run.history());
/// let Verdict::Violated(found) = verdict else { panic!("n1 has not received 7 yet") };
/// let ids: Vec<String> = found.window.iter().map(|entry| entry.id.to_string()).collect();
/// assert_eq!(ids, ["c1#1", "c2#1"]);
/// assert!(found.to_string().starts_with("key () is not linearizable: 2 operations conflict"));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Counterexample {
    /// The key whose operations cannot be ordered. It is empty unless the model [has keys](Model::HAS_KEYS).
    pub key: String,
    /// A small set of conflicting operations, called the window, in order of invocation. These operations cannot be
    /// linearized even if the constraints on all other operations on the key are *relaxed* as follows:
    /// - The window may start in any state that earlier operations can produce from the initial state. Operations that
    ///   returned before the window may be applied any number of times and in any order. Operations that were still
    ///   pending may be applied at most once.
    /// - All remaining operations outside the window may take effect at any time after their invocation, with any
    ///   result, or not at all.
    /// - Operations in the window that returned after [`stuck`](Self::stuck) need not have taken effect yet. If they
    ///   have, they must produce their recorded result.
    ///
    /// Unless shrinking ran out of budget, the window is minimal: it would become linearizable if the constraints on
    /// any one of its own operations were also relaxed.
    ///
    /// If a minimal window would be too large to read, no completed operation is relaxed, and the window contains only
    /// [`stuck`](Self::stuck) and possibly some pending operations. This happens if the state depends on the whole
    /// history, as it does for a counter.
    ///
    /// If a register is too busy for such a window to be found, the window lists operations that would conflict even if
    /// the outcomes of all others were unknown.
    pub window: Vec<FormattedOperation>,
    /// The operation that could not be linearized. No ordering of the operations that were invoked before it returned
    /// produces its recorded result. This operation is also listed in `window`.
    pub stuck: FormattedOperation,
    /// The last few operations of a valid partial linearization that ends just before [`stuck`](Self::stuck).
    pub reached: Vec<LinearizedOperation>,
    /// The total number of operations in the partial linearization, of which `reached` holds only the last few.
    pub length: usize,
    /// A sample of the states that the model can be in after a valid partial linearization. The first entry is the
    /// state after the operations in `reached`.
    pub states: Vec<ConflictingState>,
}

/// An operation in a counterexample, with its request and result formatted as text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FormattedOperation {
    /// The ID of the request.
    pub id: RequestId,
    /// When the operation was invoked.
    pub invoked: HistoryTimestamp,
    /// When the client received the result, or `None` if it never did.
    pub ended: Option<HistoryTimestamp>,
    /// The request, formatted as text.
    pub request: String,
    /// The result that the client received.
    pub reply: String,
}

/// An operation in a partial linearization, with the resulting state.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LinearizedOperation {
    /// The operation that was linearized. An operation with an unknown outcome is only listed if it must have taken
    /// effect.
    pub entry: FormattedOperation,
    /// The state after the operation.
    pub leaves: String,
}

/// A state of the model in which an operation would not have returned its recorded result.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ConflictingState {
    /// The state of the model, formatted as text.
    pub state: String,
    /// The result that the operation would have returned in this state.
    pub expected: String,
}

/// The first point at which the history of a key is known not to be linearizable.
pub(super) struct Conflict<S> {
    /// The operation that returns at this point.
    pub(super) due: u32,
    /// A linearization of the events before this point.
    pub(super) order: Vec<u32>,
    /// Some states that are possible just before this point, starting with the one that `order` leaves.
    pub(super) states: Vec<S>,
}

/// Builds the explanation of a violation.
pub(super) fn explain<M: Model>(
    key: &M::Key,
    operations: &[Operation<M::Operation, M::Result>],
    window: &[u32],
    stuck: &Conflict<M::State>,
) -> Counterexample {
    let get = |position: u32| &operations[position as usize];
    let conflict = |state: &M::State| ConflictingState {
        state: plain(M::format_state(state)),
        expected: format!("{:?}", M::apply(state, &get(stuck.due).request).1),
    };
    let mut state = M::initial(key);
    let mut reached = Vec::new();
    let unseen = stuck.order.len().saturating_sub(REACHED);
    for (index, &position) in stuck.order.iter().enumerate() {
        state = M::apply(&state, &get(position).request).0;
        if index >= unseen {
            reached.push(LinearizedOperation {
                entry: entry(get(position)),
                leaves: plain(M::format_state(&state)),
            });
        }
    }
    Counterexample {
        key: if M::HAS_KEYS { format!("{key:?}") } else { String::new() },
        window: window.iter().map(|&position| entry(get(position))).collect(),
        stuck: entry(get(stuck.due)),
        reached,
        length: stuck.order.len(),
        states: stuck.states.iter().map(conflict).collect(),
    }
}

/// Removes the `Some(..)` around a formatted state, since most models store an `Option`.
fn plain(state: String) -> String {
    match state.strip_prefix("Some(").and_then(|value| value.strip_suffix(')')) {
        Some(value) => value.to_owned(),
        None if state == "None" => NO_VALUE.into(),
        None => state,
    }
}

fn entry<O: fmt::Debug, R: fmt::Debug>(operation: &Operation<O, R>) -> FormattedOperation {
    FormattedOperation {
        id: operation.id,
        invoked: operation.invoked,
        ended: match operation.outcome {
            Outcome::Ok(_) => operation.ended,
            Outcome::Refused | Outcome::Unknown => None,
        },
        request: format!("{:?}", operation.request),
        reply: operation.outcome.to_string(),
    }
}

impl Counterexample {
    /// Adds the write whose value a stale read returned. A minimal window omits it, because a window may start in any
    /// earlier state, but a reader needs it to see that the value was overwritten.
    pub(super) fn add_source<M: Model>(
        &mut self,
        operations: &[Operation<M::Operation, M::Result>],
    ) {
        let access = |operation: &Operation<M::Operation, M::Result>| {
            M::register_access(&operation.request, operation.outcome.result())
        };
        let (earlier, rest) =
            operations.split_at(operations.partition_point(|it| it.invoked < self.stuck.invoked));
        // A read that conflicts with no other operation has no possible source.
        let Some(read) = rest.first().filter(|_| self.window.len() > 1) else { return };
        let Some(RegisterAccess::Read(value)) = access(read) else { return };
        let source = earlier.iter().rfind(|write| {
            write.outcome != Outcome::Refused
                && M::key(&write.request) == M::key(&read.request)
                && matches!(access(write), Some(RegisterAccess::Write(new) | RegisterAccess::Swap { new, .. }) if new == value)
        });
        if let Some(source) = source
            && let Err(place) = self.window.binary_search_by_key(&source.invoked, |it| it.invoked)
        {
            self.window.insert(place, entry(source));
        }
    }

    /// The operations of the window that are displayed.
    pub(super) fn shown(&self) -> &[FormattedOperation] {
        &self.window[self.window.len().saturating_sub(SHOWN)..]
    }
}

impl fmt::Display for Counterexample {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let object = match self.key.is_empty() {
            true => "the history".into(),
            false => format!("key {}", fit(&self.key, 18)),
        };
        let hidden = self.window.len() - self.shown().len();
        match self.window.len() {
            1 => writeln!(f, "{object} is not linearizable: impossible result (times in ms)")?,
            n => {
                writeln!(f, "{object} is not linearizable: {n} operations conflict (times in ms)")?
            }
        }
        if hidden > 0 {
            writeln!(f, "  ({hidden} earlier operations are not shown)")?;
        }
        let row = |entry: &FormattedOperation, end| {
            OperationRow::new(entry.id, entry.invoked, entry.ended, entry.request.clone(), end)
        };
        let reply = |entry: &FormattedOperation| row(entry, format!("returned {}", entry.reply));
        let left = |placed: &LinearizedOperation| {
            row(&placed.entry, format!("state after: {}", placed.leaves))
        };
        let window: Vec<_> = self.shown().iter().map(reply).collect();
        let reached: Vec<_> = self.reached.iter().map(left).collect();
        let columns = ColumnWidths::of(window.iter().chain(&reached));
        for row in &window {
            columns.line(f, row)?;
        }
        match self.length {
            0 => {}
            1 => writeln!(f, "the longest valid order has 1 operation:")?,
            n if n == reached.len() => writeln!(f, "the longest valid order has {n} operations:")?,
            n => writeln!(f, "the longest valid order has {n} operations, and ends with:")?,
        }
        for row in &reached {
            columns.line(f, row)?;
        }
        let reply = fit(&self.stuck.reply, COLUMNS - 38);
        writeln!(f, "no valid order lets {} return `{reply}`:", self.stuck.id)?;
        for ConflictingState { state, expected } in &self.states {
            let expected = fit(expected, 20);
            if state == NO_VALUE {
                writeln!(f, "  with no value stored, the result would be `{expected}`")?;
            } else {
                let state = fit(state, COLUMNS - 38 - expected.chars().count());
                writeln!(f, "  with {state} stored, the result would be `{expected}`")?;
            }
        }
        Ok(())
    }
}

/// How the state `None` is printed.
const NO_VALUE: &str = "no value";

/// The maximum number of conflicting operations to print.
const SHOWN: usize = 16;

/// The maximum number of operations to print from the end of the longest valid order.
const REACHED: usize = 4;
