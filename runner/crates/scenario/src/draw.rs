//! Draws the environment, the faults and the actions of a seed, by applying [`GENERATORS`] to what the scenario has written.

pub(crate) mod actions;
mod adjustments;
mod all_links;
pub(crate) mod behaviours;
pub(crate) mod clock_jumps;
mod compiled;
mod exemptions;
mod kills;
mod ranges;
mod rules;
pub(crate) mod run_kinds;
pub(crate) mod seed_settings;
pub(crate) mod startup;
pub(crate) mod tactics;

use std::cell::OnceCell;
use std::ops::Range;
use std::sync::{Arc, LazyLock};

use sim_core::chance::{KeyedRng, Probability};
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::engine::{ProtocolMetadata, ResultId};
use sim_core::internal::fault::{Fault, FaultKind, FaultOrigin};
use sim_core::internal::id::TaskId;
use sim_core::internal::plan::{Endpoint, Plan};
use sim_core::internal::rng::RootRngKeys;
use sim_core::internal::timing::TimingPlan;
use sim_core::{Duration, MachineId, Time};

use self::Generator::{Always, Swarm, SwarmAll};
use self::actions::{Actions, PlannedAction};
use self::behaviours::BehaviourCycle;
use self::clock_jumps::JumpSettings;
pub use self::compiled::CompiledScenario;
use self::tactics::{SwarmRandomizer, Tactics, generators};
use crate::model::swarm::SwarmSettings;

/// The generators, each with the name that its faults have as their origin.
///
/// Each sees what the earlier ones drew, so their order is part of what a seed means. Each has random keys of its own,
/// so a new generator changes no run in which it draws nothing.
const GENERATORS: &[(&str, Generator)] = &[
    ("ranges", Swarm(draw_from_ranges)),
    ("triggers", SwarmAll(generators::add_triggered_faults)),
    ("tampering", SwarmAll(generators::tamper)),
    ("permanent crash", SwarmAll(generators::crash_permanently)),
    ("failovers", SwarmAll(generators::add_failovers)),
    ("shifting partitions", SwarmAll(generators::shift_partitions)),
    ("collusion", SwarmAll(generators::collude)),
    ("rounds", SwarmAll(generators::add_rounds)),
    ("silent clients", SwarmAll(generators::silence_clients)),
    ("administration", SwarmAll(generators::stop_admin_requests)),
    ("startup", SwarmAll(generators::leave_time_to_start)),
    ("final reads", SwarmAll(generators::add_final_reads)),
    ("closed loop", Always(adjustments::close_the_loop)),
    ("written links", Always(adjustments::keep_written_links)),
    ("kills", Always(kills::replace_crashes)),
    ("clock jumps", Swarm(clock_jumps::add)),
    ("actions", Swarm(actions::add)),
    ("recovery from actions", Always(actions::allow_for_recovery)),
    ("sole loss", SwarmAll(generators::lose_one_node)),
    (tactics::LONG_RUN, SwarmAll(generators::lengthen)),
    // Only a calm run gets further faults, and it spares the same nodes.
    ("exemptions", Always(exemptions::apply)),
    ("calm run", SwarmAll(generators::calm_down)),
    ("early end", SwarmAll(generators::end_after_recovery)),
    ("behaviours", Always(behaviours::take_turns)),
    ("clocks of twins", Always(adjustments::keep_twins_on_time)),
    ("all links", Always(all_links::extend)),
];

/// The generators of a scenario without a swarm. Skipping the others each time is a noticeable part of a short run.
static WITHOUT_SWARM: LazyLock<Vec<(&str, Generator)>> =
    LazyLock::new(|| GENERATORS.iter().copied().filter(|it| matches!(it.1, Always(_))).collect());

/// A step that adds to a run or adjusts it. The variant says which scenarios have the step.
#[derive(Clone, Copy)]
enum Generator {
    Always(fn(&Inputs<'_>, &mut Case)),
    Swarm(fn(&Inputs<'_>, &SwarmSettings, &mut Case)),
    SwarmAll(fn(&Tactics<'_>, &mut Case)),
}

/// The settings of the generators, apart from the ranges in [`SwarmSettings`].
pub(crate) struct GeneratorSettings {
    /// The additional randomisation of `swarm: all`.
    pub(crate) tactics: Option<SwarmRandomizer>,
    /// The share of the drawn crashes that only kill the process.
    pub(crate) kill_share: Probability,
    pub(crate) clock_jumps: Option<JumpSettings>,
    pub(crate) actions: Actions,
    /// The written faults that are meant for every link.
    pub(crate) all_links: Vec<FaultKind>,
    pub(crate) behaviours: Vec<BehaviourCycle>,
}

/// What the generators read.
struct Inputs<'a> {
    scenario: &'a CompiledScenario,
    seed: u64,
    keys: OnceCell<RootRngKeys>,
    tactics: Option<Tactics<'a>>,
}

impl Inputs<'_> {
    /// Expands the seed on first use, because that is a noticeable part of a short run that draws nothing.
    fn keys(&self) -> &RootRngKeys {
        self.keys.get_or_init(|| RootRngKeys::new(self.seed))
    }
}

/// A generated line of the script, and the text of its request.
pub(crate) type GeneratedRequest<'a> = (ScriptedTask<TaskId, ResultId>, &'a str);

/// What a seed has drawn: the plan of its run, and how the rules of the scenario apply to it.
pub struct Case {
    /// The settings, with the written and drawn faults.
    pub plan: Plan,
    /// The written and drawn actions of operators.
    pub actions: Vec<PlannedAction>,
    /// The written and drawn periods in which clients and repeated test commands slow down.
    pub slow_load: Vec<Range<Time>>,
    /// Whether the run has an ending, but no liveness properties.
    pub skips_liveness: bool,
    /// The time by which the liveness limits and the limit of the ending grow. A retry that backs off can be as far away as
    /// the faults were long.
    pub grace: Duration,
    /// The origin of the faults that the current generator creates.
    pub(crate) origin: FaultOrigin,
}

impl Case {
    fn drawn_actions(&self) -> impl Iterator<Item = &PlannedAction> {
        self.actions.iter().filter(|action| action.origin.is_drawn())
    }

    fn timing_mut(&mut self) -> &mut TimingPlan {
        Arc::make_mut(self.plan.timing.get_or_insert_default())
    }

    /// Appends a fault of the current generator.
    fn add(&mut self, at: Time, until: Option<Time>, kind: FaultKind) {
        self.plan.faults.push(Fault { at, until, kind, origin: self.origin });
    }
}

/// Whether a run's administrative requests may leave no node to serve clients. It then has neither `reply` nor an ending.
pub fn may_stop_serving(plan: &Plan, metadata: &ProtocolMetadata) -> bool {
    let mut operations = plan.admin.iter().flat_map(|admin| &admin.operations);
    operations.any(|&index| metadata.fault_model.terminal.contains(&metadata.operations[index]))
}

impl CompiledScenario {
    /// Draws the environment and the faults of a seed.
    pub fn draw(&self, seed: u64) -> Case {
        let (base, swarm) = (&self.settings.plan, self.settings.swarm.as_ref());
        let randomizer = self.generators.tactics.as_ref();
        let tactics = randomizer.zip(swarm).map(|(it, swarm)| it.tactics(swarm, base, seed));
        let inputs = Inputs { scenario: self, seed, keys: OnceCell::new(), tactics };
        let mut plan = base.clone();
        plan.add_twin_machines();
        let mut run = Case {
            plan,
            actions: self.written_actions.clone(),
            slow_load: self.settings.slow_load.clone(),
            skips_liveness: false,
            grace: Duration::ZERO,
            origin: FaultOrigin::Written,
        };
        for (name, generator) in if swarm.is_some() { GENERATORS } else { &WITHOUT_SWARM } {
            run.origin = FaultOrigin::Drawn(name);
            match (generator, swarm, &inputs.tactics) {
                (Always(generate), ..) => generate(&inputs, &mut run),
                (Swarm(generate), Some(swarm), _) => generate(&inputs, swarm, &mut run),
                (SwarmAll(generate), _, Some(tactics)) => generate(tactics, &mut run),
                (Swarm(_), None, _) | (SwarmAll(_), _, None) => {}
            }
        }
        run
    }

    /// Returns the requests that `run`, which was drawn from `seed`, adds to the script.
    pub fn generated_requests(&self, run: &Case, seed: u64) -> Vec<GeneratedRequest<'_>> {
        let GeneratorSettings { tactics, actions, .. } = &self.generators;
        let reads = tactics.iter().flat_map(|it| it.script(&self.settings.plan, &run.plan, seed));
        run.drawn_actions().map(|action| actions.request(action)).chain(reads).collect()
    }
}

/// Draws the cluster, its settings and the faults for which [`SwarmSettings`] has ranges. This replaces the environment,
/// so it comes first.
fn draw_from_ranges(inputs: &Inputs<'_>, swarm: &SwarmSettings, run: &mut Case) {
    let base = &inputs.scenario.settings.plan;
    run.plan = match &inputs.tactics {
        Some(tactics) => tactics.draw_from_ranges(),
        None => swarm.draw(base, inputs.keys()),
    };
}

/// Returns an item chosen uniformly at random.
fn pick<T: Clone>(from: &[T], draw: &mut KeyedRng) -> T {
    from[index_below(draw, from.len())].clone()
}

fn index_below(draw: &mut KeyedRng, length: usize) -> usize {
    usize::try_from(draw.below(length as u64)).expect("the index fits in usize")
}

fn ends(machines: &[MachineId]) -> Vec<Endpoint> {
    machines.iter().map(|&machine| Endpoint::Machine(machine)).collect()
}
