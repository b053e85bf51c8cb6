//! The explanation of a violation.

use std::fmt;

use super::Model;
use super::search::DeadEnd;
use crate::check::rows::{COLUMNS, Columns, Row, fit};
use crate::observe::history::{Moment, Operation, Outcome};
use crate::values::id::RequestId;

/// Why a history is not linearizable. Prints as a few lines of at most 80 columns.
///
/// ```
/// # use sim_core::check::linearizable::{Checker, Verdict};
/// # use sim_core::{Simulation, example::{MaxRegister, asking}};
/// // A client sent 7 to n0, and then another sent 3 to n1.
/// # let mut run = Simulation::new(asking(&[7, 3]));
/// # run.run();
/// # let verdict = Checker::<MaxRegister>::new(1_000).check(run.history());
/// let Verdict::Violated(found) = verdict else { panic!("n1 has not heard of 7") };
/// let ids: Vec<String> = found.window.iter().map(|entry| entry.id.to_string()).collect();
/// assert_eq!(ids, ["c1#1", "c2#1"]);
/// assert!(found.to_string().starts_with("key () is not linearizable: 2 operations conflict"));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Counterexample {
    /// The key whose operations cannot be ordered.
    pub key: String,
    /// The operations that cannot be linearized, in order of invocation, even if all other operations on the key are
    /// *excused*, which relaxes their constraints as follows:
    /// - The window may begin in any state that the operations invoked before its first can produce
    ///   from the initial one. Operations that had returned by then may be applied any number of
    ///   times and in any order, the others at most once.
    /// - The others that were not applied, and all operations invoked later, may take effect at any
    ///   time from their invocation on, with any result, or never.
    /// - Operations of the window that returned after [`stuck`](Self::stuck) need not have taken
    ///   effect, but if they did, they returned their result.
    ///
    /// Even so no order exists. One exists as soon as any operation of the window is excused as
    /// well, unless the search for a smaller window was cut short.
    ///
    /// If such a window would be too large to read, it holds only [`stuck`](Self::stuck) and possibly operations that
    /// were still pending, and no completed operation is excused. This happens if the state depends on the whole
    /// history, as a counter's does.
    pub window: Vec<Entry>,
    /// The operation that could not be linearized: it would have returned a different result in every order of the
    /// operations invoked before it returned. It is part of the window.
    pub stuck: Entry,
    /// The last operations of one order that reaches [`stuck`](Self::stuck).
    pub reached: Vec<LinearizedOperation>,
    /// The length of that order.
    pub length: usize,
    /// The states in which such orders end, at most a handful. The first is that of `reached`.
    pub states: Vec<ConflictingState>,
}

/// An operation of a counterexample.
///
/// ```
/// # use sim_core::check::linearizable::{Checker, Verdict};
/// # use sim_core::{Simulation, example::{MaxRegister, asking}};
/// # let mut run = Simulation::new(asking(&[7, 3]));
/// # run.run();
/// # let verdict = Checker::<MaxRegister>::new(1_000).check(run.history());
/// # let Verdict::Violated(found) = verdict else { panic!("n1 has not heard of 7") };
/// let entry = &found.window[0];
/// assert_eq!(format!("{}: {} told {}", entry.id, entry.asked, entry.told), "c1#1: 7 told 7");
/// assert!(entry.ended.is_some_and(|ended| ended < found.stuck.invoked), "one after the other");
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Entry {
    /// The ID of the request.
    pub id: RequestId,
    /// When it was invoked.
    pub invoked: Moment,
    /// When its client got the result; `None` if it never did, so that the operation has no end.
    pub ended: Option<Moment>,
    /// The request.
    pub asked: String,
    /// The result that the client received.
    pub told: String,
}

/// An operation in a partial linearization, with the resulting state.
///
/// ```
/// # use sim_core::check::linearizable::{Checker, Verdict};
/// # use sim_core::{Simulation, example::{MaxRegister, asking}};
/// # let mut run = Simulation::new(asking(&[7, 3]));
/// # run.run();
/// # let verdict = Checker::<MaxRegister>::new(1_000).check(run.history());
/// # let Verdict::Violated(found) = verdict else { panic!("n1 has not heard of 7") };
/// let last = found.reached.last().expect("the first operation fits");
/// assert_eq!((&*last.entry.asked, &*last.leaves), ("7", "7"));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LinearizedOperation {
    /// The operation. One of unknown outcome appears here only if it must have taken effect.
    pub entry: Entry,
    /// The state after the operation.
    pub leaves: String,
}

/// The former name of [`LinearizedOperation`], kept for backward compatibility.
pub use self::LinearizedOperation as Placed;

/// A state in which an operation would have returned a different result.
///
/// ```
/// # use sim_core::check::linearizable::{Checker, Verdict};
/// # use sim_core::{Simulation, example::{MaxRegister, asking}};
/// # let mut run = Simulation::new(asking(&[7, 3]));
/// # run.run();
/// # let verdict = Checker::<MaxRegister>::new(1_000).check(run.history());
/// # let Verdict::Violated(found) = verdict else { panic!("n1 has not heard of 7") };
/// let misfit = &found.states[0];
/// assert_eq!((&*misfit.state, &*misfit.expected), ("7", "7"));
/// assert_eq!(found.stuck.told, "3");
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ConflictingState {
    /// The state.
    pub state: String,
    /// The result that the operation would have returned in this state.
    pub expected: String,
}

/// The former name of [`ConflictingState`], kept for backward compatibility.
pub use self::ConflictingState as Misfit;

/// Builds the explanation of a violation.
pub(super) fn explain<M: Model>(
    key: &M::Key,
    operations: &[Operation<M::Operation, M::Result>],
    window: &[u32],
    due: u32,
    stuck: &DeadEnd<M::State>,
) -> Counterexample {
    let get = |position: u32| &operations[position as usize];
    let misfit = |state: &M::State| ConflictingState {
        state: plain(state),
        expected: format!("{:?}", M::apply(state, &get(due).asked).1),
    };
    let mut state = M::initial(key);
    let mut reached = Vec::new();
    let unseen = stuck.order.len().saturating_sub(REACHED);
    for (place, &position) in stuck.order.iter().enumerate() {
        state = M::apply(&state, &get(position).asked).0;
        if place >= unseen {
            reached
                .push(LinearizedOperation { entry: entry(get(position)), leaves: plain(&state) });
        }
    }
    Counterexample {
        key: format!("{key:?}"),
        window: window.iter().map(|&position| entry(get(position))).collect(),
        stuck: entry(get(due)),
        reached,
        length: stuck.order.len(),
        states: stuck.states.iter().map(misfit).collect(),
    }
}

/// Formats a state for people. Most models use an `Option`, so that wrapper is removed.
fn plain(state: &impl fmt::Debug) -> String {
    let state = format!("{state:?}");
    match state.strip_prefix("Some(").and_then(|value| value.strip_suffix(')')) {
        Some(value) => value.to_owned(),
        None if state == "None" => NO_VALUE.into(),
        None => state,
    }
}

fn entry<O: fmt::Debug, R: fmt::Debug>(operation: &Operation<O, R>) -> Entry {
    Entry {
        id: operation.id,
        invoked: operation.invoked,
        ended: match operation.outcome {
            Outcome::Ok(_) => operation.ended,
            Outcome::Refused | Outcome::Unknown => None,
        },
        asked: format!("{:?}", operation.asked),
        told: operation.outcome.to_string(),
    }
}

impl fmt::Display for Counterexample {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key = fit(&self.key, 18);
        let hidden = self.window.len().saturating_sub(SHOWN);
        match self.window.len() {
            1 => writeln!(f, "key {key} is not linearizable: impossible result (times in ms)")?,
            n => {
                writeln!(f, "key {key} is not linearizable: {n} operations conflict (times in ms)")?
            }
        }
        if hidden > 0 {
            writeln!(f, "  ({hidden} earlier operations are not shown)")?;
        }
        let row = |entry: &Entry, end| {
            Row::new(entry.id, entry.invoked, entry.ended, entry.asked.clone(), end)
        };
        let told = |entry: &Entry| row(entry, format!("returned {}", entry.told));
        let left = |placed: &LinearizedOperation| {
            row(&placed.entry, format!("state after: {}", placed.leaves))
        };
        let window: Vec<_> = self.window[hidden..].iter().map(told).collect();
        let reached: Vec<_> = self.reached.iter().map(left).collect();
        let columns = Columns::of(window.iter().chain(&reached));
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
        let told = fit(&self.stuck.told, COLUMNS - 38);
        writeln!(f, "no valid order lets {} return `{told}`:", self.stuck.id)?;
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

/// The number of operations of a window that are printed.
const SHOWN: usize = 16;

/// The number of operations of the longest order that are printed.
const REACHED: usize = 4;
