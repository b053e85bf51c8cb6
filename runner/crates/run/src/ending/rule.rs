//! Applies the rules of an ending to the cluster, the workload and the fault model of one run.

use sim_core::internal::check::builtin;
use sim_core::internal::engine::{PropertyKind, RunInputs};
use sim_core::subject::{FaultClass, FaultModel, PermanentCrashTolerance, RequiredNodes};
use sim_core::{Duration, NodeId, Time};
use sim_scenario::ending::{EndingRules, NeededNodes, ServedBy, Strictness};

use crate::report::ending::{Needs, NeedsOrigin};
use crate::scenario::{RunSetup, RunnableScenario};

/// Programs are expected to cope with messages and syncs that take this long. It is the slowest sync that a swarm draws by
/// default.
const ORDINARY_DELAY: Duration = Duration::from_millis(20);
/// If a program fails with delays above [`ORDINARY_DELAY`], the ending tries again with this delay.
const FALLBACK_DELAY: Duration = Duration::from_millis(1);

/// The settings of one run's ending.
pub(crate) struct EndingRule {
    pub(crate) seed: u64,
    /// The scheduled end, which `run.after_recovery` and `run.load_limit` can move.
    /// A run that `run.until` stops earlier is short by design.
    pub(crate) end: Time,
    /// Whether the script has an operator's action.
    pub(crate) has_actions: bool,
    /// The time after which a command is no longer interested in the run.
    pub(crate) cutoff: Time,
    /// How long a request that fails is sent again.
    pub(crate) limit: Duration,
    /// What the last attempt gets in addition, if the protocol's timers are too slow for the limit.
    pub(crate) extra_time: Duration,
    /// The delay of messages and syncs, if the run's own are too slow for the protocol's timeouts.
    pub(crate) delay: Option<Duration>,
    /// The delay of messages and syncs once an attempt has failed, if the run's own may be too slow for its programs.
    pub(crate) fallback_delay: Option<Duration>,
    /// The timeout of the ending's clients.
    pub(crate) timeout: Duration,
    /// The kinds of requests that must succeed, as indexes into the protocol's operations.
    pub(crate) kinds: Vec<usize>,
    pub(crate) ignored: Vec<NodeId>,
    pub(crate) needs: Needs,
    /// The losses that the system survives although `needs` says otherwise.
    pub(crate) sole_loss: Option<SoleLoss>,
    nodes: u32,
    /// With fewer nodes than this, no request has to succeed.
    pub(crate) quorum: usize,
    pub(crate) tolerates_restarts: bool,
    pub(crate) runs_programs: bool,
    pub(crate) checks_history: bool,
    pub(crate) reads_back: bool,
    /// Whether the data is read through every node that serves reads.
    pub(crate) reads_each_node: bool,
    /// Whether a write can never replace one that began after it was acknowledged. Under "last writer wins", it can.
    pub(crate) orders_by_real_time: bool,
    pub(crate) lists_durable: bool,
    pub(crate) lists_still_works: bool,
    /// Whether the run only has an ending because `durable` is listed, or in order to wait for a test.
    pub(crate) may_be_stuck: bool,
    pub(crate) strictness: Strictness,
    /// Whether the nodes are programs without requests, whose hangs only the ending can detect.
    pub(crate) awaits_programs: bool,
    pub(crate) served_by: Option<ServedBy>,
}

/// The nodes whose loss is survived as the only fault of a run.
pub(crate) struct SoleLoss {
    pub(crate) nodes: Vec<NodeId>,
    /// The earliest time of such a loss.
    pub(crate) from: Time,
    /// The kinds of requests that need not succeed after it.
    pub(crate) exempt: Vec<usize>,
}

impl EndingRule {
    /// Returns the rule for a run, or `None` if it has no ending or the command has no interest in that.
    pub(crate) fn of(
        scenario: &RunnableScenario,
        setup: &RunSetup,
        cutoff: Time,
    ) -> Option<Box<Self>> {
        let (inputs, rules) = (&setup.inputs, setup.ending.as_ref()?);
        let may_end_early = inputs
            .plan
            .timing
            .as_ref()
            .is_some_and(|it| it.early_end.is_some() || it.load_limit.is_some());
        if cutoff <= inputs.plan.end && !may_end_early {
            return None;
        }
        let metadata = &scenario.metadata;
        let EndingRules { limit, lists_durable, lists_still_works, .. } = *rules;
        let model = scenario.values.fault_model(&inputs.cluster).unwrap_or(metadata.fault_model);
        let slowest = model.slowest_timer.saturating_add(model.slowest_timer).max(model.settling);
        let checks_history = scenario.checked_properties(PropertyKind::History).next().is_some();
        let may_lose_data = rules.allows_data_loss
            || model.unguaranteed.contains(&builtin::DURABLE)
            || metadata.properties.iter().any(|own| own.name == builtin::DURABLE);
        let generates = inputs.plan.clients.count > 0 && rules.generates_requests;
        // After a membership change, a majority of the nodes need not be a majority of the members.
        let (needs, origin) = match rules.needs.as_ref() {
            Some(written) => (Some(written), NeedsOrigin::Scenario),
            None if rules.scripts_membership_change || mix_changes_members(scenario, inputs) => {
                (Some(&NeededNodes::All), NeedsOrigin::MembershipChange)
            }
            None => (None, NeedsOrigin::FaultModel),
        };
        let delay = workable_delay(inputs, &model);
        let is_wanted = !rules.is_only_listed || rules.is_listed();
        let keeps_data = is_wanted && generates && !may_lose_data;
        let reads_back = lists_durable || keeps_data && checks_history;
        Some(Box::new(Self {
            seed: inputs.seed,
            end: inputs.plan.end,
            has_actions: !setup.actions.is_empty(),
            cutoff,
            limit,
            extra_time: if slowest > limit { slowest } else { Duration::ZERO },
            delay,
            fallback_delay: (metadata.runs_programs && has_long_delays(inputs))
                .then_some(FALLBACK_DELAY),
            timeout: inputs.plan.clients.timeout.max(model.timeout_or_default()),
            kinds: if generates { required_kinds(scenario, inputs, &model) } else { Vec::new() },
            ignored: rules.ignore.clone(),
            needs: Needs::of(needs, origin, &model, inputs.plan.nodes),
            // With such delays, the system may have been changing roles all along.
            sole_loss: (needs.is_none() && delay.is_none())
                .then(|| SoleLoss::of(scenario, inputs, &model))
                .flatten(),
            nodes: inputs.plan.nodes,
            quorum: if rules.needs.is_some() { 0 } else { scenario.values.quorum(&inputs.cluster) },
            tolerates_restarts: model.tolerates(FaultClass::Restarts),
            runs_programs: metadata.runs_programs,
            checks_history,
            reads_back,
            // A program need not implement reads unless its history is checked.
            reads_each_node: keeps_data && (reads_back || !metadata.runs_programs),
            orders_by_real_time: lists_durable || inputs.plan.nodes == 1,
            lists_durable,
            lists_still_works,
            may_be_stuck: rules.is_only_listed && !lists_still_works,
            strictness: rules.strictness,
            awaits_programs: rules.awaits_programs,
            served_by: rules.served_by.clone(),
        }))
    }

    /// Returns the time from which the ending requires the system to survive the loss of a node, if it ever does.
    pub(crate) fn earliest_loss(&self, node: NodeId) -> Option<Time> {
        let left = self.nodes as usize - 1;
        let are_enough = matches!(&self.needs, Needs::Nodes { count, named, .. }
            if left >= (*count).max(self.quorum).max(1) && !named.contains(&node));
        let declared = self.sole_loss.as_ref().filter(|loss| loss.nodes.contains(&node));
        let from = if are_enough { Some(Time::ZERO) } else { declared.map(|loss| loss.from) };
        from.filter(|_| !self.may_be_stuck)
    }
}

impl SoleLoss {
    fn of(scenario: &RunnableScenario, inputs: &RunInputs, model: &FaultModel) -> Option<Self> {
        let nodes = (0..inputs.plan.nodes).map(NodeId).filter(|node| model.can_lose(*node));
        let nodes = Some(Vec::from_iter(nodes)).filter(|nodes| !nodes.is_empty())?;
        let operations = scenario.metadata.operations.iter().enumerate();
        let exempt = operations.filter(|(_, name)| model.needing_every_node.contains(name));
        let exempt = exempt.map(|(kind, _)| kind).collect();
        Some(Self { nodes, from: Time::ZERO + model.settled_after(), exempt })
    }
}

fn mix_changes_members(scenario: &RunnableScenario, inputs: &RunInputs) -> bool {
    let (metadata, clients) = (&scenario.metadata, &inputs.plan.clients);
    let mut mix = metadata.operations.iter().zip(&clients.mix);
    clients.count > 0
        && mix.any(|(name, weight)| *weight > 0 && metadata.fault_model.changes_members(name))
}

/// If a round trip with a sync at each end can exceed the protocol's shortest timeout, returns a delay that is well below
/// it. A correct system need not make progress otherwise, so the ending could not tell it from a stuck one.
fn workable_delay(inputs: &RunInputs, model: &FaultModel) -> Option<Duration> {
    let one_way =
        inputs.plan.network.link.latency.longest().saturating_add(inputs.plan.disk.fsync.longest());
    (one_way.saturating_add(one_way) > model.shortest_timeout)
        .then(|| Duration::from_nanos(model.shortest_timeout.as_nanos() / 16))
}

fn has_long_delays(inputs: &RunInputs) -> bool {
    inputs.plan.network.link.latency.longest().max(inputs.plan.disk.fsync.longest())
        > ORDINARY_DELAY
}

/// Returns the kinds of requests in a run's workload, except those that are administrative or may go unanswered.
fn required_kinds(
    scenario: &RunnableScenario,
    inputs: &RunInputs,
    model: &FaultModel,
) -> Vec<usize> {
    let metadata = &scenario.metadata;
    // Without a default workload, the operations that are not in it are ordinary ones.
    let ordinary = if model.needs_workload { usize::MAX } else { metadata.usual_operations };
    let mix = metadata.operations.iter().zip(&inputs.plan.clients.mix).enumerate();
    let mix = mix.filter(|(kind, (name, _))| *kind < ordinary || model.is_substitute(name));
    let required = mix.filter(|(_, (name, weight))| {
        **weight > 0 && !model.unanswered.contains(name) && !model.unsupported.contains(name)
    });
    required.map(|(kind, _)| kind).collect()
}

impl Needs {
    fn of(
        written: Option<&NeededNodes>,
        origin: NeedsOrigin,
        model: &FaultModel,
        nodes: u32,
    ) -> Self {
        let any = |count: u32| Self::Nodes { count: count as usize, named: Vec::new(), origin };
        let named = |named: Vec<NodeId>| Self::Nodes { count: 0, named, origin };
        let majority = nodes / 2 + 1;
        match (written, model.required, model.deaths) {
            (Some(NeededNodes::Majority), ..)
            | (None, Some(RequiredNodes::Majority), _)
            | (None, None, PermanentCrashTolerance::Minority) => any(majority),
            (Some(&NeededNodes::AtLeast(count)), ..)
            | (None, Some(RequiredNodes::AtLeast(count)), _) => any(count),
            (None, Some(RequiredNodes::AllButByzantine), _) => {
                any(nodes - model.tolerated_byzantine(nodes))
            }
            (Some(NeededNodes::Nodes(nodes)), ..) => named(nodes.clone()),
            (None, Some(RequiredNodes::Nodes(nodes)), _) => {
                named(nodes.iter().copied().map(NodeId).collect())
            }
            (None, None, PermanentCrashTolerance::OneAfter(first)) if nodes >= first + 2 => {
                Self::Nodes {
                    count: nodes as usize - 1,
                    named: (0..first).map(NodeId).collect(),
                    origin,
                }
            }
            (None, None, _) if !model.declares_deaths => Self::Undeclared,
            _ => any(nodes),
        }
    }
}
