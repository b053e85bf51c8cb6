//! Static metadata about a protocol.

use std::any::{Any, TypeId};

use super::TraceCodec;
use crate::contract::client::Client;
use crate::contract::protocol::{Never, Protocol};
use crate::environment::adversary::ByzantineBehaviour;
use crate::subject::{
    CheckerFactory, CoveragePoint, FaultModel, Flaw, MeasurementFn, Renames, StateSummaryWriter,
    Subject, Usage,
};
use crate::values::time::Duration;

/// Static metadata about a protocol, including all names that a scenario can use.
#[non_exhaustive]
#[derive(Clone, Debug)]
pub struct ProtocolMetadata {
    /// The protocol's name in scenarios.
    pub name: &'static str,
    /// A one-line summary of what the protocol guarantees.
    pub guarantee: &'static str,
    /// The names of the message kinds.
    pub messages: &'static [&'static str],
    /// The names of the messages of embedded protocols, such as `Quorum.RequestVote`: see
    /// [`Protocol::embedded_kind`].
    pub embedded_messages: Vec<String>,
    /// The names of the timers, or an empty slice if the protocol does not declare them.
    pub timers: &'static [&'static str],
    /// Whether the protocol can write to its disk, which is the case unless its [`Protocol::Record`] is [`Never`].
    pub has_disk: bool,
    /// Whether the nodes are external programs.
    pub runs_programs: bool,
    /// The roles that a process can have.
    pub roles: &'static [&'static str],
    /// The operations that clients can request.
    pub operations: &'static [&'static str],
    /// The number of operations that clients use by default. If the scenario specifies no `mix`, clients choose from
    /// the first `usual_operations` entries of `operations`.
    pub usual_operations: usize,
    /// The names of the [kinds of reply](Subject::REPLY_KINDS).
    pub reply_kinds: Vec<&'static str>,
    /// How to write a scenario for the protocol.
    pub usage: Usage,
    /// The properties that `always: all` leaves out.
    pub opt_in_properties: &'static [&'static str],
    /// The protocol's coverage points.
    pub points: &'static [CoveragePoint],
    /// The coverage points that every swarm must reach.
    pub required_points: Vec<&'static str>,
    /// The protocol's [`buggify`](crate::Context::buggify) sites.
    pub sites: &'static [CoveragePoint],
    /// Whether the protocol supports exhaustively exploring every possible run of a small cluster.
    pub is_explorable: bool,
    /// The conditions under which the protocol keeps its guarantees.
    pub fault_model: FaultModel,
    /// The known bugs that can be switched on, without those of [embedded protocols](Flaw::is_embedded).
    pub flaws: &'static [Flaw],
    /// The names to show in place of the identifiers in the other fields.
    pub renames: Renames,
    /// The request kinds whose replies cannot be checked by any property, each with an explanation of why not.
    pub unchecked_requests: &'static [CoveragePoint],
    /// Those of them that are not [discarded by the client](Subject::CLIENT_DISCARDS_WRONG_REPLIES) if they are wrong.
    pub unchecked_replies: &'static [CoveragePoint],
    /// The properties that can be checked.
    pub properties: Vec<PropertyMetadata>,
    /// The protocol-specific quantities that can be measured.
    pub quantities: Vec<MetricMetadata>,
    /// The name and description of each way to forge a message.
    pub forgeries: Vec<[&'static str; 2]>,
    /// Whether the client [trusts the node that it asks](Client::TRUSTS_NODES).
    pub client_trusts_nodes: bool,
    /// The name and description of each adversarial scheduler.
    pub schedulers: Vec<[&'static str; 2]>,
    /// Creates a checker for the traces of other implementations, if the protocol supports that.
    pub tracer: Option<fn() -> Box<dyn TraceCodec>>,
    /// Calls [`Subject::highlight`] on the state of a process.
    pub highlight: fn(&dyn Any, &mut dyn StateSummaryWriter),
}

/// Metadata about one of a protocol's properties.
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct PropertyMetadata {
    /// The property's name in scenarios.
    pub name: &'static str,
    /// A one-line description.
    pub about: &'static str,
    /// When the property is checked.
    pub kind: PropertyKind,
}

/// The kind of a property, which determines when it is checked.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PropertyKind {
    /// An invariant, checked after every step.
    EachStep,
    /// A liveness property, checked at a deadline after the last fault.
    Eventually,
    /// A property of the client history, checked at the end of the run.
    History,
}

/// A quantity that can be measured in runs of a protocol.
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct MetricMetadata {
    /// The quantity's name in scenarios.
    pub name: &'static str,
    /// A one-line description.
    pub about: &'static str,
    /// How its values are written and shown.
    pub unit: MetricUnit,
}

/// The unit of a quantity.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MetricUnit {
    /// A ratio of two counts, such as the fraction of requests that succeeded.
    Share,
    /// A plain number, such as the hops of a lookup.
    Number,
    /// A set of durations.
    Lengths,
}

impl ProtocolMetadata {
    /// Whether an operation is neither in the default workload nor a substitute for one that is, and so may change the
    /// cluster itself.
    #[must_use]
    pub fn is_special_operation(&self, name: &str) -> bool {
        self.operations.iter().skip(self.usual_operations).any(|it| *it == name)
            && !self.fault_model.is_substitute(name)
    }

    /// Returns the Byzantine behaviours that forge this protocol's messages or replies.
    #[must_use]
    pub fn forging_behaviours(&self) -> Vec<ByzantineBehaviour> {
        let messages = self.forgeries.iter().map(|[name, _]| ByzantineBehaviour::Forge(name));
        let replies = (!self.client_trusts_nodes).then_some(ByzantineBehaviour::FalseReplies);
        messages.chain(replies).collect()
    }

    /// Collects the metadata that the protocol `S` declares.
    ///
    /// # Panics
    ///
    /// Panics if one of the protocol's own flaws follows an embedded one, or if a forgery has the name of a generic
    /// Byzantine behaviour.
    #[must_use]
    pub fn of<S: Subject>() -> Self {
        S::FORGERIES.iter().for_each(|forgery| assert_is_own_behaviour(forgery.name));
        let mut properties = Vec::new();
        for property in S::PROPERTIES {
            let kind = match property.check {
                CheckerFactory::Invariant(_) => PropertyKind::EachStep,
                CheckerFactory::Liveness(_) => PropertyKind::Eventually,
                CheckerFactory::History(_) => PropertyKind::History,
            };
            properties.push(PropertyMetadata { name: property.name, about: property.about, kind });
        }
        let mut quantities = Vec::new();
        for quantity in S::QUANTITIES {
            let unit = match quantity.gauge {
                MeasurementFn::Share(_) => MetricUnit::Share,
                MeasurementFn::Mean(_) | MeasurementFn::Numbers(_) => MetricUnit::Number,
                MeasurementFn::Lengths(_) => MetricUnit::Lengths,
            };
            quantities.push(MetricMetadata { name: quantity.name, about: quantity.about, unit });
        }
        let mut embedded_messages = Vec::new();
        for (outer, names) in S::Protocol::EMBEDDED_MESSAGES {
            embedded_messages.extend(names.iter().map(|inner| format!("{outer}.{inner}")));
        }
        Self {
            name: S::NAME,
            guarantee: S::GUARANTEE,
            messages: S::MESSAGES,
            embedded_messages,
            timers: S::TIMERS,
            has_disk: TypeId::of::<<S::Protocol as Protocol>::Record>() != TypeId::of::<Never>(),
            runs_programs: S::RUNS_PROGRAMS,
            roles: S::ROLES,
            operations: S::OPERATIONS.names,
            usual_operations: S::OPERATIONS.usual(),
            reply_kinds: S::REPLY_KINDS.iter().map(|(name, _)| *name).collect(),
            usage: S::USAGE,
            opt_in_properties: S::OPT_IN_PROPERTIES,
            points: S::POINTS,
            required_points: S::SOMETIMES.iter().map(|(name, _)| *name).collect(),
            sites: S::SITES,
            is_explorable: S::EXPLORE.is_some(),
            fault_model: S::FAULT_MODEL,
            flaws: own_flaws(S::FLAWS),
            renames: S::RENAMES,
            unchecked_requests: S::UNCHECKED_REQUESTS,
            unchecked_replies: if S::CLIENT_DISCARDS_WRONG_REPLIES {
                &[]
            } else {
                S::UNCHECKED_REQUESTS
            },
            properties,
            quantities,
            forgeries: S::FORGERIES.iter().map(|forgery| [forgery.name, forgery.about]).collect(),
            client_trusts_nodes: S::Client::TRUSTS_NODES,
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

fn assert_is_own_behaviour(name: &str) {
    let others = [ByzantineBehaviour::Late(Duration::ZERO), ByzantineBehaviour::FalseReplies];
    let is_free = ByzantineBehaviour::PLAIN.iter().chain(&others).all(|how| how.name() != name);
    assert!(is_free, "rename the forgery `{name}`: a generic Byzantine behaviour has that name");
}

fn own_flaws(all: &[Flaw]) -> &[Flaw] {
    assert!(all.is_sorted_by_key(|flaw| flaw.is_embedded), "list embedded flaws last in `FLAWS`");
    &all[..all.partition_point(|flaw| !flaw.is_embedded)]
}
