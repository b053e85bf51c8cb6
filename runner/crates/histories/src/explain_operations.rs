//! Explains why the operations on an object are not linearizable.

use sim_core::internal::check::linearizable::Counterexample;

use super::explain_register::{EarlierWrites, precedes};
use super::model::Model;
use super::symbols::Symbol;
use super::verdict::ViolationExplanation;
use super::{Call, CallResult, Outcome, RecordedHistory};

impl ViolationExplanation {
    /// Explains a linearizability violation on one object. If present, `proof` lists a subset of the calls that is
    /// enough to demonstrate the violation.
    pub(crate) fn of_object(
        history: &RecordedHistory,
        (model, name): (Model, Symbol),
        found: &Counterexample,
        proof: Option<Vec<usize>>,
    ) -> Self {
        let window = || found.window.iter().map(|entry| entry.id.number as usize).collect();
        let is_subset = proof.is_some();
        let mut indexes: Vec<usize> = proof.unwrap_or_else(window);
        indexes.dedup();
        let stuck = found.stuck.id.number as usize;
        let mut states: Vec<String> =
            found.states.iter().map(|misfit| history.symbols.expand(&misfit.state)).collect();
        states.sort();
        states.dedup();
        let call = &history.calls[stuck];
        let writes =
            (model == Model::CasRegister).then(|| EarlierWrites::of(history, stuck)).flatten();
        if let Some(source) = writes.as_ref().and_then(EarlierWrites::source)
            && let Err(place) = indexes.binary_search(&source)
        {
            indexes.insert(place, source);
        }
        // The search only reports a sample of the states. A lock has just one state in which a call is impossible.
        let mut is_complete = model == Model::Mutex || history.is_sequential_until(call, name);
        if let Some(values) = writes.as_ref().and_then(EarlierWrites::possible_values)
            && (1..=LISTED_VALUES).contains(&values.len())
        {
            states = values.into_iter().map(|value| history.symbols.show(value)).collect();
            is_complete = true;
        } else if is_subset && model != Model::Mutex {
            // These states lack the elements that were left out of the proof.
            states.clear();
        }
        let is_stale = history.function(call) != "cas" && writes.is_some_and(|it| it.is_stale());
        let anomaly = if is_stale { "stale read" } else { "these operations fit in no order" };
        let because = format!(
            "`{}` ({}) is impossible: {}",
            history.describe(call, &indexes),
            history.returned_at(call),
            history.possible_states(call, (model, name), &states, is_complete)
        );
        let stuck = indexes.iter().position(|it| *it == stuck);
        history.explanation(anomaly, name, indexes, stuck, because)
    }

    /// Explains a read that returned a value which was either never written, or written only by a failed operation.
    pub(crate) fn of_garbage(history: &RecordedHistory, index: usize, value: Symbol) -> Self {
        let call = &history.calls[index];
        let object = history.decode_single(call).map_or(Symbol::NIL, |single| single.object);
        let writer = history.calls.iter().position(|other| {
            other.outcome == Outcome::Failed
                && history.decode_single(other).is_ok_and(|it| {
                    let argument =
                        history.symbols.items(it.argument).filter(|_| it.function == "cas");
                    let written = argument.and_then(|pair| pair.last()).unwrap_or(&it.argument);
                    it.object == object && *written == value && value != Symbol::NIL
                })
        });
        let mut indexes = vec![index];
        indexes.extend(writer);
        indexes.sort_unstable();
        let (words, at) = (history.describe(call, &indexes), history.returned_at(call));
        let shown = match value {
            Symbol::NIL => "that value".to_owned(),
            value => history.symbols.show(value),
        };
        let (anomaly, why) = match writer {
            Some(writer) => {
                let of = history.location(history.calls[writer].lines[0]);
                let why =
                    format!("the operation at {of}, which would have written {shown}, failed");
                ("aborted read (G1a)", why)
            }
            None => ("garbage read", format!("no operation wrote {shown}")),
        };
        let because = format!("`{words}` ({at}) is impossible: {why}");
        let stuck = indexes.iter().position(|it| *it == index);
        history.explanation(anomaly, object, indexes, stuck, because)
    }

    /// Explains a violation in which a read of a set is missing an element that was added earlier.
    pub(crate) fn of_missing(history: &RecordedHistory, read: usize, add: usize) -> Self {
        let indexes = vec![add, read];
        let [added, found] = [add, read].map(|index| &history.calls[index]);
        let single = history.decode_single(added).ok();
        let [object, element] = single.map_or([Symbol::NIL; 2], |it| [it.object, it.argument]);
        let because = format!(
            "`{}` ({}) is missing {}, which {} had added",
            history.describe(found, &indexes),
            history.returned_at(found),
            history.symbols.show(element),
            history.location(added.lines[0])
        );
        history.explanation("stale read", object, indexes, Some(1), because)
    }
}

impl RecordedHistory {
    /// Builds the explanation of a violation that involves the calls at `indexes`. The explanation gives `because` as
    /// its only reason, and has no dependency cycle.
    pub(crate) fn explanation(
        &self,
        anomaly: &str,
        object: Symbol,
        indexes: Vec<usize>,
        stuck: Option<usize>,
        because: String,
    ) -> ViolationExplanation {
        ViolationExplanation {
            anomaly: anomaly.to_owned(),
            object: (object != Symbol::NIL).then(|| self.symbols.show(object)),
            operations: self.format_operations(indexes),
            because: vec![because],
            stuck,
            cycle: Vec::new(),
        }
    }

    /// Formats the position in the history file at which the call returned.
    fn returned_at(&self, call: &Call) -> String {
        self.location(call.last_line())
    }

    /// Whether the calls on `object` that began before `last` returned have only one possible order and outcome.
    fn is_sequential_until(&self, last: &Call, object: Symbol) -> bool {
        let earlier = self.calls.iter().take_while(|call| call.invoked < last.open().end);
        earlier
            .filter(|call| call.outcome != Outcome::Failed)
            .filter(|call| self.decode_single(call).is_ok_and(|single| single.object == object))
            .is_sorted_by(|first, second| precedes(first, second))
    }

    /// Describes the states that the object could have been in. If a state is too long to print, describes only how it
    /// differs from the call's result. Unless the list of states is complete, the first serves as an example.
    fn possible_states(
        &self,
        call: &Call,
        (model, name): (Model, Symbol),
        states: &[String],
        is_complete: bool,
    ) -> String {
        let (kind, verb) = match model {
            Model::CasRegister => ("register", "held"),
            Model::KeyValue => ("key", "held"),
            Model::Set => ("set", "been"),
            Model::UnorderedQueue | Model::FifoQueue => ("queue", "been"),
            Model::Mutex => ("lock", "been"),
            _ => ("object", "been"),
        };
        let object = match name {
            Symbol::NIL => format!("the {kind}"),
            name => format!("{kind} {}", self.symbols.show(name)),
        };
        let found = match self.decode_single(call).map(|single| single.result) {
            Ok(CallResult::Value(found)) => found,
            _ => Symbol::NIL,
        };
        let no_order = format!("no order of the earlier operations on {object} allows it");
        let (object, states) = match states {
            [] => return no_order,
            _ if is_complete => (object, states),
            _ => (format!("{no_order}; in one such order, the {kind}"), &states[..1]),
        };
        if let [state] = states
            && state.chars().count() > LONG
        {
            let why = match self.symbols.items(found) {
                Some(items) => {
                    let found: Vec<String> =
                        items.iter().map(|item| self.symbols.show(*item)).collect();
                    difference(&found, state)
                }
                None => first_difference(&self.symbols.text(found), state.trim_matches('"')),
            };
            if let Some(why) = why {
                return format!("{object} {why}");
            }
        }
        let states: Vec<String> = states.iter().map(|state| clipped(state)).collect();
        let mood = if is_complete { "must" } else { "would" };
        format!("{object} {mood} have {verb} {} at that point", states.join(" or "))
    }
}

/// The maximum number of possible values of a register to list.
const LISTED_VALUES: usize = 8;

/// Strings up to this length are shown in full.
const LONG: usize = 120;

fn clipped(state: &str) -> String {
    if state.chars().count() <= LONG {
        return state.to_owned();
    }
    format!("{}…", state.chars().take(LONG).collect::<String>())
}

/// Compares the elements that a read returned (`found`) with the set in `state`, and describes one missing or extra
/// element. Returns `None` if the two are equal.
fn difference(found: &[String], state: &str) -> Option<String> {
    let inner = state.trim_start_matches(['#', '{', '[']).trim_end_matches(['}', ']']);
    let there: Vec<&str> = inner.split([' ', ',']).filter(|word| !word.is_empty()).collect();
    let missing = there.iter().find(|element| !found.iter().any(|it| it == *element));
    let more = found.iter().find(|element| !there.contains(&element.as_str()));
    match (missing, more) {
        (Some(missing), _) => Some(format!("must also have contained {missing}")),
        (None, Some(more)) => Some(format!("could not have contained {more}")),
        (None, None) => None,
    }
}

/// Describes where two strings first differ, or returns `None` if they are equal.
fn first_difference(found: &str, state: &str) -> Option<String> {
    let same = found.chars().zip(state.chars()).take_while(|(one, other)| one == other).count();
    let rest = |text: &str| text.chars().skip(same).take(20).collect::<String>();
    let (found, state) = (rest(found), rest(state));
    if found == state {
        return None;
    }
    let ends = |rest: String| match &*rest {
        "" => "end".to_owned(),
        rest => format!("continue with `{rest}`"),
    };
    let (found, state) = (ends(found), ends(state));
    Some(format!("should {state} after {same} characters, not {found}"))
}
