//! Describes a protocol to the runner: its clients, operations, properties and known flaws.
//!
//! Messages, timers and flaws are declared once, as enums, and [`Named`] and [`Flaws`] derive their names. A property
//! is declared by its checker, through [`Described`](trait@Described).

mod fault_model;
mod highlights;
mod operations;
mod quantity;
mod review;

use std::hash::Hash;

/// ```
/// use sim_core::subject::Described;
///
/// /// `never_falls`: no node's number falls.
/// ///
/// /// Only the first paragraph is used.
/// #[derive(Described)]
/// struct NeverFalls(Vec<u64>);
///
/// assert_eq!((NeverFalls::NAME, NeverFalls::ABOUT), ("never_falls", "no node's number falls"));
/// ```
///
#[cfg(feature = "derive")]
pub use sim_derive::Described;
/// ```
/// use sim_core::subject::Flaws;
///
/// #[derive(Flaws)]
/// #[flaw(swarm = "highest/swarm")]
/// enum Flaw {
///     /// A lower number takes the place of a higher one.
///     #[breaks(never_falls)]
///     #[flaw(trigger = "overtaken", scenario = "highest/late_news")]
///     KeepsTheLatest,
/// }
///
/// let [flaw] = Flaw::TABLE else { panic!("there is exactly one flaw") };
/// assert_eq!(flaw.name, "keeps_the_latest");
/// assert_eq!(flaw.about, "a lower number takes the place of a higher one");
/// assert_eq!((flaw.breaks, flaw.swarm), ("never_falls", Some("highest/swarm")));
/// ```
///
#[cfg(feature = "derive")]
pub use sim_derive::Flaws;
/// ```
/// use sim_core::protocol::MessageKindId;
/// use sim_core::subject::Named;
///
/// #[derive(Named)]
/// enum Message {
///     Ask,
///     Answer(u64),
/// }
///
/// assert_eq!(Message::NAMES, ["Ask", "Answer"]);
/// assert_eq!((Message::Ask.kind(), Message::Answer(7).name()), (MessageKindId(0), "Answer"));
/// ```
///
#[cfg(feature = "derive")]
pub use sim_derive::Named;
/// ```
/// use sim_core::subject::Points;
///
/// #[derive(Points)]
/// enum Point {
///     /// A request was sent again.
///     SentAgain,
/// }
///
/// assert_eq!(Point::SentAgain.name(), "sent_again");
/// assert_eq!(Point::TABLE[0].about, "a request was sent again");
/// ```
///
#[cfg(feature = "derive")]
pub use sim_derive::Points;
/// ```
/// use sim_core::subject::Roles;
///
/// #[derive(Roles)]
/// enum Role {
///     Follower,
///     PreCandidate { votes: u32 },
/// }
///
/// assert_eq!(Role::NAMES, ["follower", "pre_candidate"]);
/// assert_eq!(Role::PreCandidate { votes: 1 }.name(), "pre_candidate");
/// ```
///
#[cfg(feature = "derive")]
pub use sim_derive::Roles;
/// ```
/// use sim_core::protocol::Never;
/// use sim_core::subject::{FaultModel, Subject};
/// use sim_core::{Cluster, Context, NodeId, Protocol};
///
/// /// Ignores every message.
/// #[derive(Clone, PartialEq, Eq, Hash, Debug, Subject)]
/// #[subject(explore, fault_model = FaultModel::CRASH_RECOVERY.cluster_sizes(&[2, 3]))]
/// struct IdleNode;
///
/// impl Protocol for IdleNode {
///     // …
/// #     type Config = ();
/// #     type Message = ();
/// #     type Timer = Never;
/// #     type Request = Never;
/// #     type Reply = Never;
/// #     type Record = Never;
/// #     fn new(_: NodeId, _: &Cluster<()>) -> Self {
/// #         Self
/// #     }
/// #     fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
/// }
///
/// assert_eq!((IdleNode::NAME, IdleNode::PROMISE), ("idle_node", "ignores every message"));
/// assert!(IdleNode::EXPLORE.is_some() && IdleNode::FAULT_MODEL.sizes == [2, 3]);
/// ```
///
#[cfg(feature = "derive")]
pub use sim_derive::Subject;

pub use self::fault_model::{FaultModel, Hazard, PermanentFailures};
pub use self::highlights::Highlights;
pub use self::operations::{NodeByName, OperationBounds, Operations, Scope};
pub use self::quantity::{Gauge, Law, Quantity, RunOf, TheoreticalValue};
pub use self::review::{ConfigDiagnostic, Finding, Review};
use crate::check::{ExplorableInvariant, HistoryChecker, Invariant, LivenessChecker};
use crate::contract::client::Client;
use crate::contract::protocol::{Cluster, Protocol};
use crate::environment::adversary::ForgeFn;
use crate::explore::{Exploration, Model};
#[cfg(feature = "serde")]
use crate::observe::tracer::Tracer;
use crate::run::scheduler::DelayPredicate;
use crate::values::id::NodeId;

/// The former name of [`InvocationOf`], kept for backward compatibility.
#[doc(no_inline)]
pub use InvocationOf as AskedOf;
/// The former name of [`ResultOf`], kept for backward compatibility.
#[doc(no_inline)]
pub use ResultOf as ToldOf;

/// The node configuration type of the [`Subject`] `S`.
pub type ConfigOf<S> = <<S as Subject>::Protocol as Protocol>::Config;
/// The client task type of the [`Subject`] `S`.
pub type TaskOf<S> = <<S as Subject>::Client as Client<<S as Subject>::Protocol>>::Task;
/// The type of the operations in the client history of `S`.
pub type InvocationOf<S> = <<S as Subject>::Client as Client<<S as Subject>::Protocol>>::Asked;
/// The type of the results in the client history of `S`.
pub type ResultOf<S> = <<S as Subject>::Client as Client<<S as Subject>::Protocol>>::Told;
/// The [`Operations`] table for the clients of `S`.
pub type OperationsOf<S> = Operations<TaskOf<S>, InvocationOf<S>, ResultOf<S>>;

/// A function that prepares an exhaustive search of the protocol `S`.
pub type ExploreOf<S> = fn(Model<<S as Subject>::Protocol, <S as Subject>::Client>) -> Exploration;

/// A boxed invariant checker for the protocol `S`.
pub type InvariantOf<S> = Box<dyn ExplorableInvariant<<S as Subject>::Protocol>>;
/// A boxed liveness checker for the protocol `S`.
pub type LivenessCheckerOf<S> = Box<dyn LivenessChecker<<S as Subject>::Protocol>>;

/// The former name of [`LivenessCheckerOf`], kept for backward compatibility.
pub use self::LivenessCheckerOf as GoalOf;
/// A boxed checker for the client histories of the protocol `S`.
pub type HistoryCheckerOf<S> = Box<dyn HistoryChecker<InvocationOf<S>, ResultOf<S>>>;

/// The former name of [`HistoryCheckerOf`], kept for backward compatibility.
pub use self::HistoryCheckerOf as JudgeOf;

/// The system under test: a protocol, plus everything about it that a scenario can refer to. This trait can usually be
/// derived.
///
/// ```
#[doc = include_str!("example/highest_number.rs")]
///
/// assert_eq!((HighestNumber::OPERATIONS.parse)("offer 7", &|_| None), Ok(7));
/// # use sim_core::id::{ClientId, RequestId};
/// # use sim_core::rng::Key;
/// # use sim_core::subject::OperationBounds;
/// # let id = RequestId { client: ClientId(0), number: 1 };
/// # let scope = OperationBounds { keys: 10, nodes: 3 };
/// # assert!((HighestNumber::OPERATIONS.draw)(0, scope, id, &mut Key::new(1).draw()) < 10);
/// ```
pub trait Subject: 'static {
    /// The state machine that runs on each node.
    type Protocol: Protocol;
    /// The client that sends requests to the protocol.
    type Client: Client<Self::Protocol>;

    /// The protocol's name in scenarios.
    const NAME: &'static str;
    /// A one-line summary of what the protocol guarantees.
    const PROMISE: &'static str;
    /// The names of the message kinds, indexed by [`Protocol::kind`]. Usually [`Message::NAMES`](Named).
    const MESSAGES: &'static [&'static str] = &["message"];
    /// The `Debug` names of the timers, without any fields. Usually [`Timer::NAMES`](Named). A schedule may only refer
    /// to these timers, unless the list is empty.
    const TIMERS: &'static [&'static str] = &[];
    /// The possible values of [`Protocol::role`].
    const ROLES: &'static [&'static str] = &["node"];
    /// The operations that clients can request.
    const OPERATIONS: OperationsOf<Self> = Operations::NONE;
    /// The coverage points that the protocol passes to [`Context::reached`](crate::Context::reached).
    const POINTS: &'static [Point] = &[];
    /// The [`Context::buggify`](crate::Context::buggify) sites, where the protocol can take a legal but unusual code
    /// path.
    const SITES: &'static [Point] = &[];
    /// The properties that can be checked.
    const PROPERTIES: &'static [Property<Self>];
    /// The faults that the protocol tolerates, and the settings and cluster sizes to test. `swarm: all` is derived from
    /// this.
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY;
    /// The quantities that a sweep can measure, in addition to coverage points and the built-in quantities.
    const QUANTITIES: &'static [Quantity<Self>] = &[];
    /// The names of the quantities that are plain numbers, such as the hop count of a lookup. Their [gauges](Gauge)
    /// encode 1 as one second or as 100%.
    const NUMBERS: &'static [&'static str] = &[];
    /// Theoretical values for the protocol's coverage points and quantities.
    const LAWS: &'static [TheoreticalValue<Self>] = &[];
    /// The forged messages that a Byzantine node can send. Equivocation sends the correct message
    /// to some nodes, and the first of these forgeries to others.
    const FORGERIES: &'static [Forgery<Self>] = &[];
    /// Adversarial schedulers, which use knowledge of the protocol to delay its messages.
    const SCHEDULERS: &'static [Scheduler<Self>] = &[];
    /// The known bugs that a config can switch on. Usually [`Flaw::TABLE`](Flaws).
    const FLAWS: &'static [Flaw] = &[];
    /// The names of the flaws that a node reads from [`Cluster::mutant`] rather than from its config. This lets a
    /// protocol add flaws without changing a public config type.
    const MUTANTS: &'static [&'static str] = &[];

    /// The kinds of requests whose replies are deliberately not checked, each with the reason. `sim zoo` reports any
    /// other kind whose replies no property checks.
    const UNJUDGED: &'static [Point] = &[];

    /// Enables exhaustive search. Set this to [`Exploration::of`] if the protocol is
    /// [`Explorable`](crate::explore::Explorable) and its client can also be cloned and hashed.
    const EXPLORE: Option<ExploreOf<Self>> = None;

    /// Enables checking the traces of other implementations against the protocol's invariants. Set this to
    /// [`engine::tracer`](crate::engine::tracer).
    #[cfg(feature = "serde")]
    const TRACER: Option<fn() -> Box<dyn Tracer>> = None;

    /// Selects the important fields of a process, and its replicated log, for the HTML cluster view. By default, the
    /// view picks fields from the `Debug` output. Sweeps never call this.
    fn highlight(process: &Self::Protocol, highlights: &mut dyn Highlights) {
        let _ = (process, highlights);
    }

    /// Whether two nodes are interchangeable, meaning that swapping their names would change nothing else about any
    /// run. [`EXPLORE`](Self::EXPLORE) uses this for symmetry reduction. By default no nodes are interchangeable. The
    /// relation must be transitive.
    ///
    /// An implementation must ensure that:
    /// - these nodes have equal configs;
    /// - no handler, client or invariant compares their names or depends on their order, not even for the order of
    ///   sends, because a crash may happen between two messages;
    /// - names are stored as [`NodeId`] or [`NodeSet`](crate::id::NodeSet), not as indexes into a
    ///   table, and as keys only in an [`Unordered`](crate::hash::Unordered) collection.
    ///
    /// To test this, search without symmetry reduction. The number of states should equal the
    /// [`SearchResult::stand_for`](crate::explore::SearchResult::stand_for) of the reduced search.
    #[must_use]
    fn alike(cluster: &Cluster<ConfigOf<Self>>, one: NodeId, other: NodeId) -> bool {
        let _ = (cluster, one, other);
        false
    }

    /// Validates the configuration: warns about settings that the protocol adjusts or ignores, and rejects clusters
    /// that it cannot run in. By default, every config is accepted.
    fn review(review: &mut Review<'_, ConfigOf<Self>>) {
        let _ = review;
    }

    /// The number of nodes that must be up and connected to serve requests, or zero if unknown. The runner rejects a
    /// scenario that expects a reply with fewer nodes.
    #[must_use]
    fn quorum(cluster: &Cluster<ConfigOf<Self>>) -> usize {
        let _ = cluster;
        0
    }

    /// The number of Byzantine nodes that the protocol tolerates. A scenario with more of them must
    /// say which properties they break. Zero unless the protocol is Byzantine fault tolerant.
    #[must_use]
    fn liars(cluster: &Cluster<ConfigOf<Self>>) -> usize {
        let _ = cluster;
        0
    }
}

/// A named property of a protocol, which scenarios can ask to have checked.
///
/// ```
/// use sim_core::check::{Invariant, Step};
/// use sim_core::subject::{Check, Property, Subject};
/// # use sim_core::{client::SingleReplyClient, example::Highest};
///
/// #[derive(Clone, Default, Hash)]
/// struct NeverFalls(Vec<u64>);
///
/// impl Invariant<Highest> for NeverFalls {
///     // …
/// #     fn observe(&mut self, _: &Step<'_, Highest>) -> Result<(), String> {
/// #         Ok(())
/// #     }
/// }
///
/// struct HighestNumber;
///
/// impl Subject for HighestNumber {
/// #     type Protocol = Highest;
/// #     type Client = SingleReplyClient<Highest>;
/// #     const NAME: &'static str = "highest";
/// #     const PROMISE: &'static str = "every node gets to know the highest number";
///     const PROPERTIES: &'static [Property<Self>] =
///         &[Property::always::<NeverFalls>("never_falls", "no node's number falls")];
///     // …
/// }
/// assert!(matches!(HighestNumber::PROPERTIES[0].check, Check::Invariant(_)));
/// ```
pub struct Property<S: Subject + ?Sized> {
    /// The property's name in scenarios.
    pub name: &'static str,
    /// A one-line description.
    pub about: &'static str,
    /// How the property is checked.
    pub check: Check<S>,
}

/// A checker that names its property. The derive macro reads both constants from the checker's documentation.
///
/// ```
/// use sim_core::subject::Described;
///
/// struct NeverFalls;
///
/// impl Described for NeverFalls {
///     const NAME: &'static str = "never_falls";
///     const ABOUT: &'static str = "no node's number falls";
/// }
/// ```
pub trait Described {
    /// The name of the property in scenarios.
    const NAME: &'static str;
    /// A one-line description of the property.
    const ABOUT: &'static str;
}

impl<S: Subject + ?Sized> Property<S> {
    /// Declares an invariant that is checked by `I::default()`.
    #[must_use]
    pub const fn invariant<I>() -> Self
    where
        I: Described + Invariant<S::Protocol> + Clone + Default + Hash + 'static,
    {
        Self::always::<I>(I::NAME, I::ABOUT)
    }

    /// Declares a liveness property that is checked by `G::default()`.
    #[must_use]
    pub const fn goal<G: Described + LivenessChecker<S::Protocol> + Default + 'static>() -> Self {
        Self::eventually::<G>(G::NAME, G::ABOUT)
    }

    /// Declares a property whose checker needs a custom constructor, for example to read the cluster's configuration.
    #[must_use]
    pub const fn of<D: Described>(check: Check<S>) -> Self {
        Self { name: D::NAME, about: D::ABOUT, check }
    }

    /// Declares an invariant with an explicit name and description. It is checked by `I::default()`.
    #[must_use]
    pub const fn always<I: Invariant<S::Protocol> + Clone + Default + Hash + 'static>(
        name: &'static str,
        about: &'static str,
    ) -> Self {
        Self { name, about, check: Check::Invariant(|_| Box::new(I::default())) }
    }

    /// Declares a liveness property with an explicit name and description. It is checked by `G::default()`.
    #[must_use]
    pub const fn eventually<G: LivenessChecker<S::Protocol> + Default + 'static>(
        name: &'static str,
        about: &'static str,
    ) -> Self {
        Self { name, about, check: Check::Goal(|_| Box::new(G::default())) }
    }

    /// Declares a property that is checked against the client history at the end of the run.
    ///
    /// ```
    /// use sim_core::check::{HistoryChecker, HistoryVerdict};
    /// use sim_core::history::History;
    /// use sim_core::subject::{Check, Property, Subject};
    /// # use sim_core::{client::SingleReplyClient, example::Highest};
    ///
    /// struct Answered;
    ///
    /// impl HistoryChecker<u64, u64> for Answered {
    ///     // …
    /// #     fn judge(&mut self, _: &History<u64, u64>) -> HistoryVerdict {
    /// #         HistoryVerdict::Holds
    /// #     }
    /// }
    ///
    /// struct HighestNumber;
    ///
    /// impl Subject for HighestNumber {
    /// #     type Protocol = Highest;
    /// #     type Client = SingleReplyClient<Highest>;
    /// #     const NAME: &'static str = "highest";
    /// #     const PROMISE: &'static str = "every node gets to know the highest number";
    ///     const PROPERTIES: &'static [Property<Self>] = &[Property::of_the_history(
    ///         "answered",
    ///         "every operation is answered",
    ///         || Box::new(Answered),
    ///     )];
    ///     // …
    /// }
    /// assert!(matches!(HighestNumber::PROPERTIES[0].check, Check::History(_)));
    /// ```
    #[must_use]
    pub const fn of_the_history(
        name: &'static str,
        about: &'static str,
        judge: fn() -> HistoryCheckerOf<S>,
    ) -> Self {
        Self { name, about, check: Check::History(judge) }
    }
}

/// The kind of a property, with a constructor for its checker.
///
/// ```
/// use sim_core::subject::{Check, Subject};
///
/// /// The keyword of a property in a scenario.
/// fn word<S: Subject>(check: &Check<S>) -> &'static str {
///     match check {
///         Check::Invariant(_) | Check::History(_) => "always",
///         Check::Goal(_) => "eventually",
///     }
/// }
/// # use sim_core::check::{LivenessChecker, Step};
/// # use sim_core::subject::Property;
/// # use sim_core::{Time, example::{Highest, HighestNumber}};
/// # #[derive(Default)]
/// # struct Everywhere;
/// # impl LivenessChecker<Highest> for Everywhere {
/// #     fn observe(&mut self, _: &Step<'_, Highest>) {}
/// #     fn met_since(&self) -> Option<Time> {
/// #         None
/// #     }
/// #     fn waiting_for(&self) -> String {
/// #         String::new()
/// #     }
/// # }
///
/// type Promise = Property<HighestNumber>;
/// let everywhere = Promise::eventually::<Everywhere>("everywhere", "all nodes know it");
/// assert_eq!(word(&everywhere.check), "eventually");
/// ```
pub enum Check<S: Subject + ?Sized> {
    /// Checked after every step. Scenarios list it under `always`.
    Invariant(fn(&Cluster<ConfigOf<S>>) -> InvariantOf<S>),
    /// Must be met within a given time after the last fault. Scenarios list it under `eventually`.
    Goal(fn(&Cluster<ConfigOf<S>>) -> LivenessCheckerOf<S>),
    /// Checked against the client history at the end of the run. Scenarios list it under `always`.
    History(fn() -> HistoryCheckerOf<S>),
}

/// A coverage point: a place in the protocol that a sweep can require to be reached (`sometimes`).
///
/// ```
/// use sim_core::subject::Point;
/// # use sim_core::{Context, NodeId, example::Highest};
/// # let mut cx = Context::<Highest>::bare(NodeId(0), 3);
///
/// const POINTS: [Point; 1] =
///     [Point { name: "overtaken", about: "a node received a higher number than its own" }];
///
/// cx.reached(POINTS[0].name);
/// assert_eq!(cx.effects(), ["reached overtaken"]);
/// ```
#[derive(Clone, Copy, Debug)]
pub struct Point {
    /// The point's name in scenarios.
    pub name: &'static str,
    /// A one-line description of when the point is reached.
    pub about: &'static str,
}

/// A forged message that a Byzantine node can send.
///
/// ```
/// use sim_core::subject::Forgery;
/// # use sim_core::{Context, NodeId, example::{Highest, HighestNumber}};
///
/// const BOASTS: Forgery<HighestNumber> = Forgery {
///     name: "boast",
///     about: "sends a higher number than all requests have",
///     forge: |_, number| Some(number + 1_000),
/// };
/// # let mut cx = Context::<Highest>::bare(NodeId(0), 3);
/// assert_eq!((BOASTS.forge)(&mut cx, &7), Some(1_007));
/// ```
pub struct Forgery<S: Subject + ?Sized> {
    /// The name that scenarios use in `how: NAME`.
    pub name: &'static str,
    /// A one-line description of the forged message.
    pub about: &'static str,
    /// Forges a message.
    pub forge: ForgeFn<S::Protocol>,
}

/// An adversarial scheduler: see [`scheduler`](crate::scheduler).
///
/// ```
/// use sim_core::subject::Scheduler;
/// # use sim_core::example::HighestNumber;
///
/// const FIRST_COMES_LAST: Scheduler<HighestNumber> = Scheduler {
///     name: "first_comes_last",
///     about: "delays the messages of the first node",
///     puts_off: |due| due.from.0 == 0,
/// };
/// assert_eq!(FIRST_COMES_LAST.name, "first_comes_last");
/// ```
pub struct Scheduler<S: Subject + ?Sized> {
    /// The name that scenarios use in `network: { scheduler: { NAME: 10ms } }`.
    pub name: &'static str,
    /// A one-line description of the scheduler's strategy.
    pub about: &'static str,
    /// Decides whether to delay a message that is about to be delivered.
    pub puts_off: DelayPredicate<S::Protocol>,
}

/// A known bug that a config can switch on.
///
/// ```
/// use sim_core::subject::Flaw;
///
/// const FLAWS: [Flaw; 1] = [Flaw {
///     name: "keeps_the_latest",
///     about: "A lower number takes the place of a higher one",
///     breaks: "never_falls",
///     or_breaks: &[],
///     trigger: "overtaken",
///     scenario: "highest/late_news",
///     swarm: Some("highest/swarm"),
/// }];
/// let of = |name: &str| FLAWS.iter().find(|flaw| flaw.name == name);
/// assert_eq!(of("keeps_the_latest").map(|flaw| flaw.breaks), Some("never_falls"));
/// ```
#[derive(Clone, Copy, Debug)]
pub struct Flaw {
    /// The name that scenarios use in `config: { flaw: NAME }`.
    pub name: &'static str,
    /// A one-line description of the bug.
    pub about: &'static str,
    /// The main property that the flaw violates. In most failing runs, this one fails first.
    pub breaks: &'static str,
    /// Other properties that may fail first. A violation of any unlisted property is not attributed to this flaw.
    pub or_breaks: &'static [&'static str],
    /// A coverage point or message kind that shows whether a correct run reached the code that the flaw changes.
    pub trigger: &'static str,
    /// A scenario that exposes the flaw.
    pub scenario: &'static str,
    /// A swarm scenario that may also find the flaw.
    pub swarm: Option<&'static str>,
}
