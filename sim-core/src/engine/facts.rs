//! A description of a protocol that needs no run.

use std::any::Any;

use super::Tracer;
use crate::contract::protocol::Protocol;
use crate::subject::{Check, FaultModel, Flaw, Gauge, Highlights, Point, Subject};

/// A description of a protocol: all names that a scenario can use and a table can list.
///
/// ```
/// use sim_core::engine::Facts;
/// # use sim_core::example::HighestNumber;
///
/// let facts = Facts::of::<HighestNumber>();
/// assert_eq!((facts.name, facts.roles), ("highest", &["node"][..]));
/// ```
#[non_exhaustive]
#[derive(Clone, Debug)]
pub struct Facts {
    /// Its name in scenarios.
    pub name: &'static str,
    /// Its promise, in a line.
    pub promise: &'static str,
    /// The kinds of its messages.
    pub messages: &'static [&'static str],
    /// The names of the messages of embedded protocols, such as `Quorum.RequestVote`: see
    /// [`Protocol::embedded_kind`].
    pub embedded_messages: Vec<String>,
    /// The names of its timers; empty if it does not declare them.
    pub timers: &'static [&'static str],
    /// The roles of its processes.
    pub roles: &'static [&'static str],
    /// The operations that clients can request.
    pub operations: &'static [&'static str],
    /// The number of operations, from the first, that clients use in a scenario without a mix.
    pub usual_operations: usize,
    /// Its coverage points.
    pub points: &'static [Point],
    /// The sites of [`buggify`](crate::Context::buggify).
    pub sites: &'static [Point],
    /// Whether all runs of a small cluster can be searched exhaustively.
    pub is_explorable: bool,
    /// The conditions under which it keeps its guarantees.
    pub fault_model: FaultModel,
    /// Its flaws.
    pub flaws: &'static [Flaw],
    /// The kinds of requests whose replies no property can judge, each with the reason.
    pub unjudged: &'static [Point],
    /// Its properties.
    pub properties: Vec<PropertyFacts>,
    /// Its own quantities.
    pub quantities: Vec<QuantityFacts>,
    /// Its forged messages: name, and a line about each.
    pub forgeries: Vec<[&'static str; 2]>,
    /// Its adversarial schedulers: name, and a line about each.
    pub schedulers: Vec<[&'static str; 2]>,
    /// Judges the traces of other implementations, if it can.
    pub tracer: Option<fn() -> Box<dyn Tracer>>,
    /// Calls [`Subject::highlight`] on the state of a process.
    pub highlight: fn(&dyn Any, &mut dyn Highlights),
}

/// A property that a protocol can be judged by.
///
/// ```
/// use sim_core::engine::{Facts, Tense};
/// # use sim_core::example::HighestNumber;
///
/// let properties = Facts::of::<HighestNumber>().properties;
/// assert!(properties.iter().all(|property| property.tense != Tense::Eventually));
/// ```
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct PropertyFacts {
    /// Its name in scenarios.
    pub name: &'static str,
    /// Its meaning, in a line.
    pub about: &'static str,
    /// When it is judged.
    pub tense: Tense,
}

/// When a property is judged.
///
/// ```
/// use sim_core::engine::Tense;
///
/// let word = |tense| match tense {
///     Tense::EachStep | Tense::History => "always",
///     Tense::Eventually => "eventually",
/// };
/// assert_eq!(word(Tense::History), "always");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tense {
    /// After every step: an invariant.
    EachStep,
    /// Within a time after the last fault: a liveness goal.
    Eventually,
    /// When the run is over, from the history of its clients.
    History,
}

/// A quantity that can be measured in runs of a protocol.
///
/// ```
/// use sim_core::engine::Facts;
/// # use sim_core::example::HighestNumber;
///
/// assert!(Facts::of::<HighestNumber>().quantities.is_empty());
/// ```
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct QuantityFacts {
    /// Its name in scenarios.
    pub name: &'static str,
    /// Its meaning, in a line.
    pub about: &'static str,
    /// Its unit.
    pub unit: Unit,
    /// Whether it is a number, of which a second or a whole is one: see [`Subject::NUMBERS`].
    pub is_number: bool,
}

/// The unit of a quantity.
///
/// ```
/// use sim_core::engine::{Amount, Unit};
///
/// let unit = |amount: &Amount| match amount {
///     Amount::Share(..) => Unit::Share,
///     Amount::Lengths(_) => Unit::Lengths,
/// };
/// assert_eq!(unit(&Amount::Share(1, 3)), Unit::Share);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Unit {
    /// A share of something else.
    Share,
    /// Lengths of time.
    Lengths,
}

impl Facts {
    /// The facts of a subject.
    #[must_use]
    pub fn of<S: Subject>() -> Self {
        let mut properties = Vec::new();
        for property in S::PROPERTIES {
            let tense = match property.check {
                Check::Invariant(_) => Tense::EachStep,
                Check::Goal(_) => Tense::Eventually,
                Check::History(_) => Tense::History,
            };
            properties.push(PropertyFacts { name: property.name, about: property.about, tense });
        }
        let mut quantities = Vec::new();
        for quantity in S::QUANTITIES {
            let unit = match quantity.gauge {
                Gauge::Share(_) => Unit::Share,
                Gauge::Lengths(_) => Unit::Lengths,
            };
            let (name, about) = (quantity.name, quantity.about);
            let is_number = S::NUMBERS.contains(&name);
            quantities.push(QuantityFacts { name, about, unit, is_number });
        }
        let mut embedded_messages = Vec::new();
        for (outer, names) in S::Protocol::EMBEDDED_MESSAGES {
            embedded_messages.extend(names.iter().map(|inner| format!("{outer}.{inner}")));
        }
        Self {
            name: S::NAME,
            promise: S::PROMISE,
            messages: S::MESSAGES,
            embedded_messages,
            timers: S::TIMERS,
            roles: S::ROLES,
            operations: S::OPERATIONS.names,
            usual_operations: S::OPERATIONS.usual(),
            points: S::POINTS,
            sites: S::SITES,
            is_explorable: S::EXPLORE.is_some(),
            fault_model: S::FAULT_MODEL,
            flaws: S::FLAWS,
            unjudged: S::UNJUDGED,
            properties,
            quantities,
            forgeries: S::FORGERIES.iter().map(|forgery| [forgery.name, forgery.about]).collect(),
            schedulers: S::SCHEDULERS.iter().map(|it| [it.name, it.about]).collect(),
            tracer: S::TRACER,
            highlight: |state, highlights| {
                if let Some(process) = state.downcast_ref() {
                    S::highlight(process, highlights);
                }
            },
        }
    }
}
