//! Sequential specifications of your own, for objects that no built-in model describes.

use std::fmt;
use std::hash::Hash;
use std::marker::PhantomData;
use std::rc::Rc;

use sim_core::check::linearizable::{self, Checker, Verdict as Linearized};
pub use sim_core::history::Value;

use super::calls::{Judged, Misfit, Single};
use super::model::Model;
use super::symbols::{Symbol, Symbols};
use super::verdict::{Explanation, GoesOn, Verdict};
use super::workloads::{About, Workload};
use super::{Call, Found, Outcome, Recorded, What, Wrong};

/// An object of your own: its functions, and what each does when no other runs at the same time.
///
/// ```
/// use sim_histories::{Model, Question, Specification, Value, Verdict};
///
/// struct Counter;
///
/// impl Specification for Counter {
///     const NAME: &'static str = "counter";
///     const FUNCTIONS: &'static [&'static str] = &["add", "read"];
///     type State = u64;
///
///     fn apply(count: &u64, function: &str, given: &Value) -> (u64, Value) {
///         match (function, given) {
///             ("add", Value::Number(more)) => (count + more, Value::Nil),
///             _ => (*count, Value::Number(*count)),
///         }
///     }
/// }
///
/// let judge = |read: u64| {
///     let file = format!(
///         "{{:process 0, :type :invoke, :f :add, :value 3}}
///          {{:process 0, :type :ok, :f :add, :value 3}}
///          {{:process 1, :type :invoke, :f :read, :value nil}}
///          {{:process 1, :type :ok, :f :read, :value {read}}}"
///     );
///     let mut history = sim_histories::read(file.as_bytes(), None).expect("a history of Jepsen's");
///     let question = Question::of(&history, Model::specified::<Counter>());
///     history.judge(&question).expect("a counter adds and is read")
/// };
/// assert_eq!(judge(3), Verdict::Holds);
/// assert!(matches!(judge(2), Verdict::Violated(_)));
/// ```
pub trait Specification: 'static {
    /// Its name, for `--model`.
    const NAME: &'static str;
    /// Its functions. A history that calls no others is recognised by them.
    const FUNCTIONS: &'static [&'static str];
    /// The state of an object. It begins with its default.
    type State: Clone + Default + Eq + Hash + fmt::Debug;

    /// The state after a call, and the result.
    ///
    /// A function without a result returns `Nil`: histories may repeat the value given there, as Jepsen's do. The result
    /// of a call that was declined is the name `declined`.
    fn apply(state: &Self::State, function: &str, given: &Value) -> (Self::State, Value);
}

/// A specification without its type.
#[derive(Clone, Copy)]
pub struct Specified {
    pub(crate) name: &'static str,
    functions: &'static [&'static str],
    pub(crate) judge: Judge,
}

/// How the histories of an object are judged.
#[derive(Clone, Copy)]
pub(crate) enum Judge {
    /// By its specification: they are linearizable. The second argument is a budget.
    Linearizable(fn(&Recorded, u64, GoesOn<'_>) -> Result<Verdict, Wrong>),
    /// By a checker of its own.
    Workload(Workload),
}

impl Specified {
    pub(crate) const fn by<S: Specification>() -> Self {
        Self { name: S::NAME, functions: S::FUNCTIONS, judge: Judge::Linearizable(judge::<S>) }
    }

    pub(crate) const fn of(about: &About) -> Self {
        let About { workload, name, functions, .. } = *about;
        Self { name, functions, judge: Judge::Workload(workload) }
    }

    /// Whether a history calls its functions alone.
    pub(crate) fn describes(&self, history: &Recorded) -> bool {
        let mut known: Vec<Symbol> = Vec::new();
        history.calls.iter().all(|call| match call.what {
            What::Transaction { .. } => false,
            What::One { function, .. } => {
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

impl PartialEq for Specified {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Eq for Specified {}

impl fmt::Debug for Specified {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

/// A call.
#[derive(Clone, PartialEq, Debug)]
struct Asked {
    object: Symbol,
    function: &'static str,
    given: Rc<Value>,
    /// Whether its result is known.
    tells: bool,
    /// Whether the recorded result is the value given.
    repeats: bool,
}

/// A call with its result; none if that is unknown.
type Called = (Asked, Option<Value>);

/// A specification as the checker takes it.
struct Objects<S>(PhantomData<S>);

impl<S: Specification> linearizable::Model for Objects<S> {
    type Operation = Asked;
    type Result = Value;
    type Key = Symbol;
    type State = S::State;

    fn key(asked: &Asked) -> Symbol {
        asked.object
    }

    fn initial(_: &Symbol) -> S::State {
        S::State::default()
    }

    fn apply(state: &S::State, asked: &Asked) -> (S::State, Value) {
        let (state, told) = S::apply(state, asked.function, &asked.given);
        let told = match told {
            Value::Nil if asked.repeats => Value::clone(&asked.given),
            told => told,
        };
        (state, if asked.tells { told } else { Value::Nil })
    }
}

fn judge<S: Specification>(
    recorded: &Recorded,
    budget: u64,
    goes_on: GoesOn<'_>,
) -> Result<Verdict, Wrong> {
    let judged = Judged::read(&recorded.calls, |call, into| {
        into.extend(asked::<S>(recorded, call)?);
        Ok(())
    })?;
    let history = judged.in_order(&recorded.calls);
    Ok(match Checker::<Objects<S>>::new(budget).check_while(&history, goes_on) {
        Linearized::Linearizable => Verdict::Holds,
        Linearized::Unknown { .. } => Verdict::Exhausted,
        Linearized::Violated(found) => {
            let stuck = history.operations().iter().find(|it| it.id == found.stuck.id);
            let object = stuck.map_or(Symbol::NIL, |operation| operation.asked.object);
            let about = (Model::specified::<S>(), object);
            Verdict::Violated(Explanation::of_object(recorded, about, &found, None))
        }
    })
}

/// A call with its result, as far as that is known; none if it had no effect.
fn asked<S: Specification>(recorded: &Recorded, call: &Call) -> Result<Option<Called>, Misfit> {
    let Single { function: name, object, given, found } = recorded.single(call)?;
    let symbols = &recorded.symbols;
    let Some(function) = S::FUNCTIONS.iter().copied().find(|known| *known == name) else {
        let help = format!("its functions are {}", S::FUNCTIONS.join(", "));
        return Err((format!("the model {} has no function `{name}`", S::NAME), help));
    };
    if call.outcome == Outcome::Failed {
        return Ok(None);
    }
    let (told, repeats) = match found {
        Found::Declined => (Some(Value::Name("declined".to_owned())), false),
        // A counter that was never written reads as nil in many stores.
        Found::Value(Symbol::NIL)
            if name == "read" && Model::specified::<S>().is_built_in_counter() =>
        {
            (Some(Value::Number(0)), false)
        }
        Found::Value(found) => (Some(value(symbols, found)), found == given),
        Found::Unknown => (None, false),
    };
    let tells = call.outcome == Outcome::Ok && told.is_some();
    let told = (call.outcome == Outcome::Ok).then(|| told.unwrap_or(Value::Nil));
    let given = Rc::new(value(symbols, given));
    Ok(Some((Asked { object, function, given, tells, repeats }, told)))
}

/// A value as a specification gets it.
fn value(symbols: &Symbols, symbol: Symbol) -> Value {
    if symbol == Symbol::NIL {
        return Value::Nil;
    }
    if let Some(items) = symbols.items(symbol) {
        return Value::List(items.iter().map(|item| value(symbols, *item)).collect());
    }
    let text = symbols.text(symbol);
    text.parse().map_or(Value::Name(text), Value::Number)
}
