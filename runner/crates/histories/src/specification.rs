//! User-defined sequential specifications, for data types that no built-in model describes.

use std::fmt;
use std::hash::Hash;
use std::marker::PhantomData;
use std::rc::Rc;

use sim_core::check::linearizable;
pub use sim_core::history::Value;
use sim_core::internal::check::linearizable::{Checker, Verdict as CheckerVerdict};

use super::calls::{self, CallError, SingleObjectCall};
use super::model::Model;
use super::symbols::{Symbol, SymbolTable};
use super::verdict::{ShouldContinue, Verdict, ViolationExplanation};
use super::workloads::{Workload, WorkloadInfo};
use super::{Call, CallBody, CallResult, HistoryError, Outcome, RecordedHistory};

/// A user-defined data type: its functions, and what each one does when run in isolation.
///
/// ```
/// use sim_histories::{Model, CheckRequest, Specification, Value, Verdict};
///
/// struct Counter;
///
/// impl Specification for Counter {
///     const NAME: &'static str = "counter";
///     const FUNCTIONS: &'static [&'static str] = &["add", "read"];
///     type State = u64;
///
///     fn apply(count: &u64, function: &str, argument: &Value) -> (u64, Value) {
///         match (function, argument) {
///             ("add", Value::Number(more)) => (count + more, Value::Nil),
///             _ => (*count, Value::Number(*count)),
///         }
///     }
/// }
///
/// let check = |read: u64| {
///     let file = format!(
///         "{{:process 0, :type :invoke, :f :add, :value 3}}
///          {{:process 0, :type :ok, :f :add, :value 3}}
///          {{:process 1, :type :invoke, :f :read, :value nil}}
///          {{:process 1, :type :ok, :f :read, :value {read}}}"
///     );
///     let mut history = sim_histories::read(file.as_bytes(), None).expect("a valid Jepsen history");
///     let request = CheckRequest::of(&history, Model::specified::<Counter>());
///     history.verdict(&request).expect("the history only calls add and read")
/// };
/// assert_eq!(check(3), Verdict::Holds);
/// assert!(matches!(check(2), Verdict::Violated(_)));
/// ```
pub trait Specification: 'static {
    /// The name to pass to `--model`.
    const NAME: &'static str;
    /// The names of the data type's functions. This model is selected automatically for a history that calls no other
    /// functions.
    const FUNCTIONS: &'static [&'static str];
    /// The state of one object. The initial state is the default value.
    type State: Clone + Default + Eq + Hash + fmt::Debug;

    /// Applies a call, and returns the new state and the result.
    ///
    /// A function that has no result should return `Nil`. Jepsen records the argument as the result of such a call, so
    /// `Nil` also matches a recorded result that equals the argument. A call whose condition fails, such as an
    /// unsuccessful compare-and-set, should return `Value::Name("declined")`.
    fn apply(state: &Self::State, function: &str, argument: &Value) -> (Self::State, Value);
}

/// A type-erased [`Specification`], or a built-in workload.
#[derive(Clone, Copy)]
pub struct ErasedSpecification {
    pub(crate) name: &'static str,
    functions: &'static [&'static str],
    pub(crate) method: CheckMethod,
}

/// How a model's histories are checked.
#[derive(Clone, Copy)]
pub(crate) enum CheckMethod {
    /// Check linearizability against a specification by calling this function. Its second argument is the search
    /// budget.
    Linearizable(fn(&RecordedHistory, u64, ShouldContinue<'_>) -> Result<Verdict, HistoryError>),
    /// Use the workload's dedicated checker.
    Workload(Workload),
}

impl ErasedSpecification {
    pub(crate) const fn by<S: Specification>() -> Self {
        Self {
            name: S::NAME,
            functions: S::FUNCTIONS,
            method: CheckMethod::Linearizable(check::<S>),
        }
    }

    pub(crate) const fn of(info: &WorkloadInfo) -> Self {
        let WorkloadInfo { workload, name, functions, .. } = *info;
        Self { name, functions, method: CheckMethod::Workload(workload) }
    }

    /// Whether this model has every function that the history calls.
    pub(crate) fn describes(&self, history: &RecordedHistory) -> bool {
        let mut known: Vec<Symbol> = Vec::new();
        history.calls.iter().all(|call| match call.body {
            CallBody::Transaction { .. } => false,
            CallBody::One { function, .. } => {
                if !known.contains(&function) {
                    if !self.functions.contains(&history.symbols.show(function).as_str()) {
                        return false;
                    }
                    known.push(function);
                }
                true
            }
        })
    }
}

impl PartialEq for ErasedSpecification {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Eq for ErasedSpecification {}

impl fmt::Debug for ErasedSpecification {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

/// An operation on a user-defined object.
#[derive(Clone, PartialEq, Debug)]
struct Invocation {
    object: Symbol,
    function: &'static str,
    argument: Rc<Value>,
    /// Whether the operation succeeded and the history records its result.
    has_result: bool,
    /// Whether the recorded result just repeats the argument.
    repeats: bool,
}

/// An operation and its result, if known.
type InvocationAndResult = (Invocation, Option<Value>);

/// Adapts a specification for the linearizability checker.
struct SpecificationAdapter<S>(PhantomData<S>);

impl<S: Specification> linearizable::Model for SpecificationAdapter<S> {
    type Operation = Invocation;
    type Result = Value;
    type Key = Symbol;
    type State = S::State;

    fn key(request: &Invocation) -> Symbol {
        request.object
    }

    fn initial(_: &Symbol) -> S::State {
        S::State::default()
    }

    fn apply(state: &S::State, request: &Invocation) -> (S::State, Value) {
        let (state, response) = S::apply(state, request.function, &request.argument);
        let response = match response {
            Value::Nil if request.repeats => Value::clone(&request.argument),
            response => response,
        };
        (state, if request.has_result { response } else { Value::Nil })
    }
}

fn check<S: Specification>(
    recorded: &RecordedHistory,
    budget: u64,
    should_continue: ShouldContinue<'_>,
) -> Result<Verdict, HistoryError> {
    let history = calls::history(recorded, &recorded.calls, |call, into| {
        into.extend(translate::<S>(recorded, call)?);
        Ok(())
    })?;
    Ok(
        match Checker::<SpecificationAdapter<S>>::new(budget).check_while(&history, should_continue)
        {
            CheckerVerdict::Linearizable => Verdict::Holds,
            CheckerVerdict::Unknown { .. } => Verdict::Exhausted,
            CheckerVerdict::Violated(found) => {
                let stuck = history.operations().iter().find(|it| it.id == found.stuck.id);
                let object = stuck.map_or(Symbol::NIL, |operation| operation.request.object);
                let info = (Model::specified::<S>(), object);
                Verdict::Violated(ViolationExplanation::of_object(recorded, info, &found, None))
            }
        },
    )
}

/// Converts a recorded call and its result into the form that the linearizability checker uses. Returns `None` if the
/// call had no effect.
fn translate<S: Specification>(
    recorded: &RecordedHistory,
    call: &Call,
) -> Result<Option<InvocationAndResult>, CallError> {
    let SingleObjectCall { function: name, object, argument, result } =
        recorded.decode_single(call)?;
    let symbols = &recorded.symbols;
    let Some(function) = S::FUNCTIONS.iter().copied().find(|known| *known == name) else {
        let help = format!("its functions are {}", S::FUNCTIONS.join(", "));
        return Err((format!("the model {} has no function `{name}`", S::NAME), help));
    };
    if call.outcome == Outcome::Failed {
        return Ok(None);
    }
    let (response, repeats) = match result {
        CallResult::Declined => (Some(Value::Name("declined".to_owned())), false),
        // Many stores return nil for a counter that has never been written, so treat nil as zero.
        CallResult::Value(Symbol::NIL)
            if name == "read" && Model::specified::<S>().is_built_in_counter() =>
        {
            (Some(Value::Number(0)), false)
        }
        CallResult::Value(result) => (Some(value(symbols, result)), result == argument),
        CallResult::Unknown => (None, false),
    };
    let has_result = call.outcome == Outcome::Ok && response.is_some();
    let response = (call.outcome == Outcome::Ok).then(|| response.unwrap_or(Value::Nil));
    let argument = Rc::new(value(symbols, argument));
    Ok(Some((Invocation { object, function, argument, has_result, repeats }, response)))
}

/// Converts a symbol to the value type that specifications use.
fn value(symbols: &SymbolTable, symbol: Symbol) -> Value {
    if symbol == Symbol::NIL {
        return Value::Nil;
    }
    if let Some(items) = symbols.items(symbol) {
        return Value::List(items.iter().map(|item| value(symbols, *item)).collect());
    }
    let text = symbols.text(symbol);
    text.parse().map_or(Value::Name(text), Value::Number)
}
