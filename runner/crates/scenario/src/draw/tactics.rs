//! The additional per-seed randomisation that `swarm: all` applies on top of the ranges in a [`SwarmSettings`].
//!
//! Sampling uniformly from the ranges would give every run about the same density of faults, at times unrelated to what
//! the protocol is doing. Bugs that need several events to coincide are found sooner if some runs have very frequent
//! faults, and if faults are triggered by protocol steps. These choices are made independently for each seed.

mod admin;
mod aimed_crashes;
mod calm_runs;
mod collusion;
mod failovers;
mod final_reads;
pub(super) mod generators;
mod load;
mod long_runs;
mod rounds;
mod shifting_partitions;
mod single_faults;
mod sole_loss;
mod substitutes;
mod workload;

use sim_core::chance::{KeyedRng, Probability};
use sim_core::internal::engine::{PropertyKind, ProtocolMetadata, ValueStore};
use sim_core::internal::fault::FaultKind;
use sim_core::internal::hash::content;
use sim_core::internal::plan::Plan;
use sim_core::internal::rng::RootRngKeys;
use sim_core::internal::trigger::{REST, Trigger};
use sim_core::protocol::MessageKindId;
use sim_core::subject::{FaultClass, PermanentCrashTolerance};
use sim_core::{Duration, MachineId, Time};
use sim_yaml::Node;

pub(crate) use self::admin::AdminTactics;
pub(crate) use self::calm_runs::CalmRuns;
use self::final_reads::FinalReads;
use self::load::Load;
pub use self::long_runs::LongOutage;
use self::long_runs::LongPhase;
pub(crate) use self::long_runs::{LONG_RUN, LongRuns};
use self::sole_loss::Losses;
pub(crate) use self::sole_loss::SoleLosses;
use self::substitutes::Substitutes;
use self::workload::WorkloadVariations;
use super::GeneratedRequest;
use super::run_kinds::{RunKinds, SeedPattern};
use crate::draw::{ends, pick};
use crate::model::durations::percent;
use crate::model::preset::weight;
use crate::model::settings::ScenarioSettings;
use crate::model::swarm::{
    ByzantineSettings, DiskFaultSettings, OutageSettings, Span, SwarmSettings,
};
use crate::model::tree::at;

/// The possible lengths of the random-fault phase in runs that only check safety, as percentages of the configured
/// length.
const LENGTHS: [u64; 4] = [100, 50, 50, 25];
/// Scale factors, in percent, for the configured intervals between faults. Each run picks from them at random.
const INTERVALS: [u64; 4] = [100, 100, 30, 10];
/// Scale factors, in percent, for the configured durations of faults. Each run picks from them at random.
const DURATIONS: [u64; 4] = [100, 100, 20, 2];
/// Scale factors, in percent, for the time that clients wait between requests. Each run picks from them at random.
const THINK_TIMES: [u64; 3] = [100, 100, 20];

/// Generates a different mix of fault density, triggered faults and workload for each seed of a `swarm: all` scenario.
#[derive(Clone, Debug)]
pub(crate) struct SwarmRandomizer {
    /// The longest normal message latency in the protocol's fault model. Generated durations are scaled by it.
    latency: Duration,
    /// The time that a node needs to start.
    startup: Duration,
    /// When the faults begin, if the start-up has been measured.
    measured_start: Option<Duration>,
    deaths: PermanentCrashTolerance,
    /// The number of message types.
    messages: usize,
    /// The number of message types, including the message types of embedded protocols. An embedded protocol's message
    /// can trigger a fault when it is sent, but not when it is handled.
    all_messages: usize,
    /// Triggers for role changes and coverage points, which occur much less often than messages.
    milestones: Vec<Trigger>,
    /// The index and weight of each operation that might never get a reply. Runs that check liveness send only those
    /// that `admin` chooses.
    unanswered: Vec<(usize, u32)>,
    pub(crate) admin: Option<AdminTactics>,
    pub(crate) sole_losses: Option<SoleLosses>,
    pub(crate) long_runs: Option<LongRuns>,
    /// Whether a run has something to check besides liveness.
    checks_safety: bool,
    /// Whether a run may be shortened, which is only safe if the scenario schedules nothing for a fixed time.
    may_end_early: bool,
    /// Whether triggered faults are allowed. They can affect any node, so they are disabled if the scenario exempts
    /// some nodes from faults.
    may_trigger_on_nodes: bool,
    /// Whether clients may stop sending requests while faults are still being injected.
    may_silence_clients: bool,
    /// Whether some runs have [`shifting_partitions`].
    may_shift_partitions: bool,
    /// Whether some runs have [`rounds`].
    may_have_rounds: bool,
    workload: WorkloadVariations,
    substitutes: Substitutes,
    /// The role that [`failovers`] disrupt, or `None` if there are no such runs.
    leading_role: Option<&'static str>,
    final_reads: Option<FinalReads>,
    /// This is `None` if there are no calm runs.
    calm_runs: Option<CalmRuns>,
    /// Is set if the nodes are Linux programs whose clients have no written pace.
    load: Option<Load>,
    /// Whether the clients of a busy run could not disturb anything else that the scenario or the swarm schedules.
    may_be_busy: bool,
}

/// The choices of one seed that precede its faults.
pub(crate) struct Tactics<'a> {
    randomizer: &'a SwarmRandomizer,
    seed: u64,
    keys: RootRngKeys,
    kind: RunKind<'a>,
    /// The scenario's ranges, adapted to this run.
    swarm: SwarmSettings,
    /// The written environment, adapted to this run.
    base: Plan,
    /// The end of a run that is not shortened.
    latest_end: Time,
    /// The end of its chaos phase.
    latest_chaos: Time,
    /// The operations that stop with the faults, so that liveness can be checked after them.
    admin_operations: Vec<usize>,
    /// Whether every node must return, because the membership may change or a long outage follows.
    keeps_every_node: bool,
}

/// The kind of run that a seed gets.
struct RunKind<'a> {
    safety_only: bool,
    faults: FaultStrategy,
    final_reads: Option<&'a FinalReads>,
    /// The clusters to draw from, if the run has a [`sole_loss`] instead of any other fault.
    sole_loss: Option<&'a [Losses]>,
    long_phase: Option<LongPhase>,
    is_calm: bool,
    is_busy: bool,
    /// Whether the run is a calm one that consists mostly of [`aimed_crashes`].
    is_aimed: bool,
}

/// How the faults of a run are chosen.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FaultStrategy {
    /// Each kind of fault is drawn independently of the others.
    Mixed,
    /// An otherwise healthy cluster has [`failovers`] of this role.
    Failovers(&'static str),
    /// An otherwise healthy cluster has [`shifting_partitions`].
    ShiftingPartitions,
    /// An otherwise healthy cluster has [`rounds`] of faults.
    Rounds,
}

impl SwarmRandomizer {
    /// Derives the settings from the scenario as its author wrote it, before the defaults of `swarm: all` were added.
    pub(crate) fn new(
        written: &Node,
        metadata: &ProtocolMetadata,
        settings: &ScenarioSettings,
        values: &mut dyn ValueStore,
        (spares_nodes, wants_final_reads): (bool, bool),
    ) -> Self {
        let ScenarioSettings { expect, swarm, plan, .. } = settings;
        let model = &metadata.fault_model;
        let lacks = |path: &[&str]| at(written, path).is_none();
        let roles = metadata.roles.iter().map(|role| Trigger::Role(role));
        let points = metadata.points.iter().map(|point| Trigger::Reached(point.name));
        let operations = metadata.operations.iter().enumerate();
        let unanswered = operations
            .filter(|(_, name)| model.unanswered.contains(name) && lacks(&["clients", "mix"]))
            .map(|(index, _)| (index, weight(metadata, index)));
        let violates_liveness = expect.violated.iter().any(|name| expect.within(name).is_some());
        let has_invariants = !expect.always.is_empty() || !expect.violated.is_empty();
        let startup = at(written, &["swarm", "startup"]).and_then(|node| node.text()?.parse().ok());
        let plans = [&["script"][..], &["faults"], &["schedule"], &["clients", "from"]];
        let may_end_early = plans.into_iter().all(lacks);
        let startup = startup.unwrap_or(model.startup);
        let may_disrupt_anyone = !spares_nodes && startup.is_zero();
        let may_focus = may_disrupt_anyone
            && swarm.as_ref().is_some_and(|swarm| swarm.triggers.is_some())
            && lacks(&["swarm", "faults", "triggered"])
            && lacks(&["swarm", "enable_chance"]);
        let may_partition = may_focus
            && swarm.as_ref().is_some_and(|swarm| swarm.partition.is_some())
            && lacks(&["swarm", "faults", "partition"]);
        // Byzantine protocols gain nothing from failovers and shifting partitions, and get rounds instead.
        let is_byzantine = model.tolerates(FaultClass::Byzantine);
        let checks_history = (metadata.properties.iter())
            .any(|it| it.kind == PropertyKind::History && expect.checks(it.name));
        // The checkers of external programs take the last reads of a run to be those of a settled cluster.
        let may_read = wants_final_reads
            && checks_history
            && may_disrupt_anyone
            && may_end_early
            && !model.needs_workload
            && ["count", "rate", "until"].into_iter().all(|key| lacks(&["clients", key]));
        let substitutes = Substitutes::new(written, metadata);
        Self {
            may_shift_partitions: may_partition && !is_byzantine,
            may_have_rounds: may_partition && is_byzantine,
            workload: WorkloadVariations::new(written, metadata, swarm.as_ref()),
            leading_role: failovers::leading_role(metadata).filter(|_| may_focus && !is_byzantine),
            final_reads: (swarm.as_ref().filter(|_| may_read))
                .and_then(|swarm| FinalReads::new(metadata, swarm, plan, &substitutes, values)),
            substitutes,
            latency: model.latency,
            startup,
            measured_start: None,
            calm_runs: None,
            load: None,
            may_be_busy: false,
            deaths: model.deaths,
            messages: metadata.messages.len(),
            all_messages: metadata.messages.len() + metadata.embedded_messages.len(),
            milestones: roles.chain(points).collect(),
            unanswered: unanswered.collect(),
            admin: None,
            sole_losses: None,
            long_runs: None,
            checks_safety: has_invariants && !violates_liveness,
            may_end_early,
            may_trigger_on_nodes: !spares_nodes,
            may_silence_clients: model.tolerates(FaultClass::SilentClients)
                && lacks(&["clients", "until"])
                && lacks(&["clients", "from"]),
        }
    }

    /// Adds the kinds of runs that only Linux programs get.
    pub(crate) fn adapt_to_linux(
        &mut self,
        written: &Node,
        calm_runs: CalmRuns,
        has_clients: bool,
        has_actions: bool,
    ) {
        self.calm_runs = Some(calm_runs);
        self.load = Load::new(written).filter(|_| has_clients);
        self.may_be_busy = self.load.as_ref().is_some_and(Load::allows_busy_runs)
            && self.checks_safety
            && self.may_end_early
            && !has_actions;
    }

    /// Applies the measurement of the start-up.
    pub(crate) const fn begin_faults_at(&mut self, start: Duration) {
        self.measured_start = Some(start);
    }

    /// Spaces out the crashes for nodes that need this long to start.
    pub(crate) const fn allow_for_restarts_of(&mut self, length: Duration) {
        self.startup = length;
    }

    pub(crate) fn run_kinds(&self, base: &Plan) -> RunKinds {
        let has_busy_runs = self.may_be_busy && self.measured_start.is_some();
        let calm_runs = self.calm_runs.as_ref();
        let has_long_faults = calm_runs.is_some_and(CalmRuns::may_be_long);
        let has_aimed_runs = calm_runs.is_some_and(CalmRuns::may_aim) && self.checks_safety;
        RunKinds {
            liveness: self.checks_safety.then(|| SeedPattern::multiples_of(liveness_period(base))),
            calm: calm_runs.is_some().then_some(SeedPattern::CALM),
            busy: has_busy_runs.then_some(SeedPattern::BUSY),
            long_fault: has_long_faults.then_some(SeedPattern::LONG_FAULT),
            aimed: has_aimed_runs.then_some(SeedPattern::AIMED),
        }
    }

    /// Returns when the faults begin, in a run whose chaos phase ends at `chaos`. A declared start-up is a part of that phase,
    /// of which it takes at most three quarters.
    fn first_fault(&self, chaos: Time) -> Time {
        let declared = || self.startup.min(percent(chaos.since(Time::ZERO), 75));
        Time::ZERO + self.measured_start.unwrap_or_else(declared)
    }

    /// Whether some runs send this operation even though it is not in the scenario's `clients.mix`.
    pub(crate) fn sends(&self, operation: usize) -> bool {
        self.checks_safety && self.unanswered.iter().any(|(index, _)| *index == operation)
            || self.admin.as_ref().is_some_and(|admin| admin.adds(operation))
    }

    /// Whether administrative requests are added to some runs that check liveness.
    pub(crate) fn draws_admin_requests(&self) -> bool {
        self.admin.as_ref().is_some_and(AdminTactics::is_drawn)
    }

    /// Whether some runs end with reads through every node.
    pub(crate) const fn has_final_reads(&self) -> bool {
        self.final_reads.is_some()
    }

    /// Returns the scripted requests for `plan`, which this seed has drawn from `base`.
    pub(crate) fn script(&self, base: &Plan, plan: &Plan, seed: u64) -> Vec<GeneratedRequest<'_>> {
        self.run_kind(base, seed).final_reads.map_or_else(Vec::new, |reads| reads.script(plan))
    }

    /// Chooses the kind of run. Where the scenario allows them, a quarter of the safety runs have [`failovers`], and a
    /// third have [`shifting_partitions`]. Three quarters of these focused runs end with [`final_reads`], as do a
    /// quarter of the other safety runs. Half of the safety runs of a Byzantine protocol have [`rounds`].
    fn run_kind(&self, base: &Plan, seed: u64) -> RunKind<'_> {
        let mut draw = RootRngKeys::new(seed).swarm.about(content("kind")).draw();
        let sole_loss = self.sole_losses.as_ref().and_then(|losses| losses.of(seed));
        let RunKinds { liveness, calm, busy, aimed, .. } = self.run_kinds(base);
        let has_seed = |kind: Option<SeedPattern>| kind.is_some_and(|it| it.has(seed));
        let long_phase = self.long_runs.as_ref().and_then(|runs| runs.of(seed));
        let safety_only = self.checks_safety
            && !has_seed(liveness)
            && sole_loss.is_none()
            && long_phase.is_none();
        let is_aimed = has_seed(aimed) && safety_only;
        let is_calm = has_seed(calm) && sole_loss.is_none() || is_aimed;
        let is_busy = has_seed(busy) && is_calm && safety_only;
        let faults = match (draw.below(12), self.leading_role) {
            _ if !safety_only || is_calm => FaultStrategy::Mixed,
            (6.., _) if self.may_have_rounds => FaultStrategy::Rounds,
            (0..3, Some(role)) => FaultStrategy::Failovers(role),
            (8.., _) if self.may_shift_partitions => FaultStrategy::ShiftingPartitions,
            _ => FaultStrategy::Mixed,
        };
        let quarters = match faults {
            FaultStrategy::Mixed | FaultStrategy::Rounds => 1,
            FaultStrategy::Failovers(_) | FaultStrategy::ShiftingPartitions => 3,
        };
        let reads = safety_only && draw.below(4) < quarters;
        let final_reads = self.final_reads.as_ref().filter(|_| reads);
        RunKind {
            safety_only,
            faults,
            final_reads,
            sole_loss,
            long_phase,
            is_calm,
            is_busy,
            is_aimed,
        }
    }

    /// Chooses the kind of run for a seed, and adapts the scenario's ranges and environment to it. Crashes are at least
    /// a fifth of the startup time apart.
    pub(super) fn tactics(&self, swarm: &SwarmSettings, base: &Plan, seed: u64) -> Tactics<'_> {
        let keys = RootRngKeys::new(seed);
        let about = |purpose: &str| keys.swarm.about(content(purpose)).draw();
        let (mut swarm, mut base) = (swarm.clone(), base.clone());
        let kind = self.run_kind(&base, seed);
        let RunKind {
            safety_only,
            faults,
            final_reads,
            sole_loss,
            long_phase,
            is_calm,
            is_busy,
            ..
        } = kind;
        let (latest_end, latest_chaos) = (base.end, swarm.chaos);
        if safety_only {
            self.drop_liveness(faults, &mut swarm, &mut base, &mut about("length"));
        }
        let admin_operations = match self.sole_losses.as_ref().zip(sole_loss) {
            Some((losses, clusters)) => {
                losses.restrict(clusters, &mut swarm, &mut base);
                Vec::new()
            }
            None => self.administer(seed, safety_only, &mut base, &mut about("admin")),
        };
        // The ending requires progress even if the requests of a written mix never stop.
        let keeps_every_node = !admin_operations.is_empty()
            || long_phase == Some(LongPhase::Outage)
            || !safety_only && self.admin.as_ref().is_some_and(|it| it.is_in(&base.clients.mix));
        if keeps_every_node {
            admin::keep_every_node(&mut swarm);
        }
        // Restrict the workload to a subset of the operations in only a few runs, and never when checking liveness.
        // Most bugs, and most liveness properties, need both reads and writes.
        swarm.some_operations &= safety_only && about("operations").below(3) == 0;
        if let Some(reads) = final_reads {
            let draw = &mut about("weights");
            self.workload.preserve_damage(reads.operation, &mut swarm, &mut base.clients, draw);
        } else if safety_only {
            self.workload.reweigh(&mut base.clients.mix, &mut about("weights"));
        }
        if is_calm {
            // Few faults must be long ones, and a loss forever would be one more.
            swarm.remains = Probability::NEVER;
        } else {
            set_pace(&mut swarm, &mut about("pace"));
        }
        match &self.load {
            Some(load) if is_busy => load.speed_up(&mut swarm, &mut base.clients, base.nodes),
            Some(_) => Load::slow_down(&mut swarm, &mut base.clients),
            None => {}
        }
        if let Some(OutageSettings { every, .. }) = &mut swarm.crash {
            *every = (every.0.max(percent(self.startup, 20)), every.1.max(self.startup));
        }
        if faults == FaultStrategy::ShiftingPartitions {
            prefer_odd_clusters(&mut swarm, &mut about("parity"));
        }
        prefer_small_clusters(&mut swarm, &mut about("size"));
        if !self.may_trigger_on_nodes {
            swarm.triggers = None;
        }
        Tactics {
            randomizer: self,
            seed,
            keys,
            kind,
            swarm,
            base,
            latest_end,
            latest_chaos,
            admin_operations,
            keeps_every_node,
        }
    }

    /// Draws the weights of the administrative operations, and returns those that must stop with the faults.
    fn administer(
        &self,
        seed: u64,
        safety_only: bool,
        base: &mut Plan,
        draw: &mut KeyedRng,
    ) -> Vec<usize> {
        let Some(admin) = &self.admin else { return Vec::new() };
        if safety_only {
            let operations = self.unanswered.iter().map(|(index, _)| *index);
            admin.reweigh(operations, &mut base.clients.mix, draw);
            return Vec::new();
        }
        let period = if self.checks_safety { liveness_period(base) } else { 1 };
        admin.choose((seed, seed / period), &mut base.clients.mix, draw)
    }

    /// Shortens a run that checks only safety. In two thirds of these runs, the clients may send any operation.
    fn drop_liveness(
        &self,
        faults: FaultStrategy,
        swarm: &mut SwarmSettings,
        base: &mut Plan,
        draw: &mut KeyedRng,
    ) {
        swarm.remains = Probability::NEVER;
        if self.may_end_early {
            let whole = swarm.chaos.since(Time::ZERO);
            let startup = self.measured_start.unwrap_or(self.startup).min(whole);
            let length = match faults {
                FaultStrategy::Mixed => pick(&LENGTHS, draw),
                // In longer runs of a healthy cluster, later writes hide as much damage as the additional faults cause.
                FaultStrategy::Failovers(_) | FaultStrategy::ShiftingPartitions => {
                    pick(&LENGTHS, draw).min(50)
                }
                // A single round can take half of the phase.
                FaultStrategy::Rounds => 100,
            };
            let chaos = (startup + percent(whole - startup, length)).max(INSTANT);
            swarm.chaos = Time::ZERO + chaos;
            // Keep a short fault-free period at the end, so that damage from the last faults can be observed.
            base.end = base.end.min(swarm.chaos + self.startup + percent(chaos, 15).max(INSTANT));
        }
        if base.clients.count > 0 && draw.below(3) > 0 {
            for &(operation, weight) in &self.unanswered {
                base.clients.mix[operation] = weight;
            }
        }
    }
}

impl Tactics<'_> {
    /// Draws from this seed's ranges.
    pub(super) fn draw_from_ranges(&self) -> Plan {
        let healthy = (self.kind.faults != FaultStrategy::Mixed).then(|| {
            let mut swarm = healthy(&self.swarm, &mut self.stream("network"));
            if self.kind.faults == FaultStrategy::Rounds {
                rounds::simplify(&mut swarm, &mut self.stream("simplicity"));
            }
            swarm.corrupt.take_if(|_| self.collusion().is_some());
            swarm
        });
        let mut plan = healthy.as_ref().unwrap_or(&self.swarm).draw(&self.base, &self.keys);
        // Set this flag only after generating the faults, because `SwarmSettings::draw` would take it as permission to
        // inject more faults than the protocol tolerates.
        plan.safety_only |= self.kind.safety_only;
        self.randomizer.substitutes.apply(&mut plan, &mut self.stream("substitutes"));
        plan
    }

    /// Returns the settings of the run's [`collusion`], which replaces the usual Byzantine nodes in seven of eight runs with
    /// [`rounds`].
    fn collusion(&self) -> Option<&ByzantineSettings> {
        self.swarm.corrupt.as_ref().filter(|settings| {
            self.kind.faults == FaultStrategy::Rounds
                && collusion::is_possible(settings)
                && self.stream("has collusion").below(8) > 0
        })
    }

    fn stream(&self, purpose: &str) -> KeyedRng {
        self.keys.swarm.about(content(purpose)).draw()
    }
}

/// The smallest non-zero duration.
const INSTANT: Duration = Duration::from_nanos(1);

/// Returns how often liveness is checked: a result of `n` means on every `n`th seed.
///
/// Checking liveness needs a long fault-free phase, which is expensive to simulate and finds few safety bugs. `n`
/// therefore ranges from 8 to 32, and is larger the longer that phase is. The seeds are evenly spaced rather than
/// chosen at random, so that a short sweep cannot miss the liveness checks by chance.
fn liveness_period(plan: &Plan) -> u64 {
    let times_the_chaos = plan.end.as_nanos() / plan.chaos.as_nanos().max(1);
    times_the_chaos.saturating_mul(2).clamp(8, 32)
}

/// In half of the runs, removes the larger half of the candidate cluster sizes. Large clusters are slower to simulate,
/// and most bugs also occur in small clusters.
fn prefer_small_clusters(swarm: &mut SwarmSettings, draw: &mut KeyedRng) {
    if draw.below(2) == 0 {
        swarm.node_count.sort_unstable();
        swarm.node_count.truncate(swarm.node_count.len().div_ceil(2));
    }
}

/// In three quarters of the runs, removes the even cluster sizes. Two majorities of an even cluster share at least two
/// nodes, so that one of them usually makes up for a mistake by the other.
fn prefer_odd_clusters(swarm: &mut SwarmSettings, draw: &mut KeyedRng) {
    let is_odd = |size: &u32| size % 2 == 1;
    if draw.below(4) > 0 && swarm.node_count.iter().any(is_odd) {
        swarm.node_count.retain(is_odd);
    }
}

/// Randomly scales down the configured ranges, so that some runs have more frequent or shorter faults, or busier
/// clients.
fn set_pace(swarm: &mut SwarmSettings, draw: &mut KeyedRng) {
    let scale = |span: &mut Span<Duration>, by: u64| {
        if by < 100 {
            *span = (percent(span.0, by).max(INSTANT), percent(span.1, by).max(INSTANT));
        }
    };
    // When faults become more frequent, shorten them too, so that they fit in the random-fault phase.
    let mut pace = |every: &mut Span<Duration>, lasting: &mut Span<Duration>| {
        let interval = pick(&INTERVALS, draw);
        scale(every, interval);
        scale(lasting, pick(&DURATIONS, draw).min(interval * 2));
    };
    let SwarmSettings { partition, clog, crash, pause, clock_stops, disks, .. } = swarm;
    partition.iter_mut().for_each(|spec| pace(&mut spec.every, &mut spec.lasting));
    clog.iter_mut().for_each(|spec| pace(&mut spec.every, &mut spec.lasting));
    let outages = [crash, pause, clock_stops, &mut disks.fails, &mut disks.full, &mut disks.slow];
    for OutageSettings { every, lasting, .. } in outages.into_iter().flatten() {
        pace(every, lasting);
    }
    let think = pick(&THINK_TIMES, draw);
    swarm.think.iter_mut().for_each(|span| scale(span, think));
}

/// Returns `swarm` without its faults. The network stays unreliable in half of the runs.
fn healthy(swarm: &SwarmSettings, draw: &mut KeyedRng) -> SwarmSettings {
    let swarm = SwarmSettings {
        partition: None,
        crash: None,
        pause: None,
        clog: None,
        clock_stops: None,
        disks: DiskFaultSettings::healthy(),
        triggers: None,
        ..swarm.clone()
    };
    if draw.below(2) == 0 {
        return swarm;
    }
    SwarmSettings { latency: None, loss: None, duplicate: None, reorder: None, ..swarm }
}

fn message_kind(index: usize) -> MessageKindId {
    MessageKindId(u8::try_from(index).unwrap_or(u8::MAX))
}

/// Builds a triggered partition between `machines` and the other nodes.
fn apart(machines: &[MachineId]) -> FaultKind {
    FaultKind::Partition { groups: vec![ends(machines), ends(&[REST])] }
}
