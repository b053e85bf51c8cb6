//! Draws a run's settings and faults from the ranges of a [`SwarmSettings`].
//!
//! The fault schedule is generated before the run, from separate random streams. It therefore does not depend on what
//! happens in the run, and can be printed, saved and shrunk.

mod byzantine;
mod clogs;
mod disks;
mod outages;
mod permanent;
mod priorities;
mod shapes;
mod triggers;

use sim_core::chance::{DelayDistribution, KeyedRng, Probability};
use sim_core::internal::fault::{Fault, FaultKind, FaultOrigin};
use sim_core::internal::hash::content;
use sim_core::internal::plan::{Endpoint, LinkSettings, Plan, RequestPacing};
use sim_core::internal::rng::{RngKey, RootRngKeys};
use sim_core::{ClientId, Duration, MachineId, Time};

use crate::draw::pick;
use crate::model::swarm::{Span, SwarmSettings};

/// A function that adds one kind of fault to the environment.
type FaultGenerator = fn(&SwarmSettings, &mut Plan, &mut KeyedRng);

/// A feature that is switched on or off independently in each run. Do not reorder the variants: a feature's
/// discriminant determines which random stream it uses.
#[derive(Clone, Copy)]
enum SwarmFeature {
    NodeCount,
    Latency,
    Loss,
    Duplicate,
    Reorder,
    Fsync,
    Skew,
    Drift,
    Partition,
    Crash,
    Pause,
    Clog,
    Triggers,
    Think,
    Keys,
    PermanentFailures,
    Excess,
    Corrupt,
    DiskFails,
    DiskFull,
    DiskSlow,
    DiskCorruption,
    DiskWipe,
    TornWrite,
    LoseUnsynced,
    ClockStops,
    Site,
    Priorities,
    Operations,
    LateCopies,
    IsolatedResume,
}

impl SwarmSettings {
    /// Generates the environment for one seed by adding random faults to `base`.
    ///
    /// # Panics
    ///
    /// Panics if a range's lower bound exceeds its upper bound, or if the list of partition shapes is empty.
    #[must_use]
    pub fn draw(&self, base: &Plan, keys: &RootRngKeys) -> Plan {
        let mut plan = base.clone();
        plan.chaos = self.chaos;
        if !self.node_count.is_empty() {
            let mut draw = keys.swarm.about(SwarmFeature::NodeCount as u64).draw();
            plan.nodes = pick(&self.node_count, &mut draw);
        }
        if let Some(mut draw) = self.keeps(SwarmFeature::Corrupt, keys) {
            self.draw_byzantine(&mut plan, &mut draw);
        }
        plan.add_twin_machines();
        let link = self.draw_severities(&mut plan, keys.swarm);
        self.draw_workload(&mut plan, keys.swarm);
        plan.safety_only = happens(SwarmFeature::Excess, self.excess, keys.swarm);
        if let Some(mut draw) = self.keeps(SwarmFeature::Priorities, keys) {
            self.draw_priorities(&mut plan, link, &mut draw);
        }
        let schedules: [(SwarmFeature, bool, FaultGenerator); 8] = [
            (SwarmFeature::Partition, self.partition.is_some(), Self::draw_partitions),
            (SwarmFeature::Crash, self.crash.is_some(), Self::draw_crashes),
            (SwarmFeature::Pause, self.pause.is_some(), Self::draw_pauses),
            (SwarmFeature::Clog, self.clog.is_some(), Self::draw_clogs),
            (SwarmFeature::ClockStops, self.clock_stops.is_some(), Self::draw_clock_stops),
            (SwarmFeature::Triggers, self.triggers.is_some(), Self::draw_triggers),
            (SwarmFeature::LateCopies, self.triggers.is_some(), Self::draw_late_copies),
            (SwarmFeature::IsolatedResume, self.pause.is_some(), Self::draw_isolated_resumes),
        ];
        for (feature, is_configured, draw_faults) in schedules {
            if is_configured && let Some(mut draw) = self.keeps(feature, keys) {
                draw_faults(self, &mut plan, &mut draw);
            }
        }
        self.draw_disks(&mut plan, keys);
        self.draw_sites(&mut plan, keys.swarm.about(SwarmFeature::Site as u64));
        if happens(SwarmFeature::PermanentFailures, self.remains, keys.swarm) {
            self.draw_permanent_failures(
                &mut plan,
                &mut keys.nemesis.about(SwarmFeature::PermanentFailures as u64).draw(),
            );
        }
        plan.sort_faults();
        plan
    }

    /// Chooses the severity of network, disk and clock faults, and returns the resulting link settings.
    fn draw_severities(&self, plan: &mut Plan, key: RngKey) -> LinkSettings {
        let mut link = plan.network.link;
        if let Some(longest) =
            self.severity(SwarmFeature::Latency, self.latency, key, KeyedRng::between)
        {
            let from = self.latency.map_or(Duration::ZERO, |span| span.0);
            link.latency = DelayDistribution::Uniform { from, to: longest };
        }
        let chance = |feature, span, usual: Probability| {
            self.severity(feature, span, key, chance_between).unwrap_or(usual)
        };
        link.loss = chance(SwarmFeature::Loss, self.loss, link.loss);
        link.duplicate = chance(SwarmFeature::Duplicate, self.duplicate, link.duplicate);
        link.reorder = chance(SwarmFeature::Reorder, self.reorder, link.reorder);
        if link != plan.network.link {
            self.draw_network(plan, link);
        }
        if let Some(fsync) = self.severity(SwarmFeature::Fsync, self.fsync, key, KeyedRng::between)
        {
            plan.disk.fsync = DelayDistribution::Fixed(fsync);
        }
        let (spans, disk) = (&self.disks, &mut plan.disk);
        disk.torn_write = chance(SwarmFeature::TornWrite, spans.torn_write, disk.torn_write);
        disk.lose_unsynced =
            chance(SwarmFeature::LoseUnsynced, spans.lose_unsynced, disk.lose_unsynced);
        if let Some(skew) = self.severity(SwarmFeature::Skew, self.skew, key, KeyedRng::between) {
            plan.clocks.skew = (Duration::ZERO, skew);
        }
        if let Some(drift) = self.severity(SwarmFeature::Drift, self.drift_ppm, key, ppm_between) {
            plan.clocks.drift_ppm = (0, drift);
        }
        link
    }

    fn draw_workload(&self, plan: &mut Plan, key: RngKey) {
        if let Some(drawn) = self.severity(SwarmFeature::Think, self.think, key, KeyedRng::between)
            && let RequestPacing::Closed { think } = &mut plan.clients.pace
        {
            *think = drawn.into();
        }
        if !self.keys.is_empty() {
            plan.clients.keys = pick(&self.keys, &mut key.about(SwarmFeature::Keys as u64).draw());
        }
        if self.some_operations {
            let key = key.about(SwarmFeature::Operations as u64);
            let is_kept = |operation| key.about(operation).draw().chance(self.enable_chance);
            let mix = (0..).zip(&plan.clients.mix);
            let kept = mix.map(|(operation, &weight)| if is_kept(operation) { weight } else { 0 });
            let kept: Vec<u32> = kept.collect();
            if kept.iter().any(|&weight| weight > 0) {
                plan.clients.mix = kept;
            }
        }
    }

    /// Enables each `buggify` site with probability 1/4, for the whole fault phase.
    fn draw_sites(&self, plan: &mut Plan, key: RngKey) {
        for &site in &self.sites {
            if key.about(content(site)).draw().below(4) == 0 {
                let kind = FaultKind::Buggify { site };
                plan.faults.push(drawn_fault(Time::ZERO, Some(self.chaos), kind));
            }
        }
    }

    /// Adds a fault that applies the degraded link settings. Using a fault ensures that the links return to normal when
    /// the fault phase ends.
    fn draw_network(&self, plan: &mut Plan, link: LinkSettings) {
        let machines = (0..plan.machines()).map(|machine| Endpoint::Machine(MachineId(machine)));
        let clients = (0..plan.clients.count).map(|client| Endpoint::Client(ClientId(client)));
        let all: Vec<Endpoint> = machines.chain(clients).collect();
        let kind = FaultKind::Link { from: all.clone(), to: all, link };
        plan.faults.push(drawn_fault(Time::ZERO, Some(self.chaos), kind));
    }

    /// Chooses a random value from `span` to use for a feature, such as the message loss rate. Returns `None` if the
    /// feature is disabled in this run.
    fn severity<T: Copy>(
        &self,
        feature: SwarmFeature,
        span: Option<Span<T>>,
        key: RngKey,
        between: impl Fn(&mut KeyedRng, T, T) -> T,
    ) -> Option<T> {
        let (from, to) = span?;
        let mut draw = key.about(feature as u64).draw();
        draw.chance(self.enable_chance).then(|| between(&mut draw, from, to))
    }

    /// Returns the random stream for a feature, or `None` if it is disabled in this run.
    fn keeps(&self, feature: SwarmFeature, keys: &RootRngKeys) -> Option<KeyedRng> {
        let kept = keys.swarm.about(feature as u64).draw().chance(self.enable_chance);
        kept.then(|| keys.nemesis.about(feature as u64).draw())
    }
}

/// Decides whether to enable a feature, using the probability `share` instead of the usual `enable_chance`.
fn happens(feature: SwarmFeature, share: Probability, key: RngKey) -> bool {
    !share.is_never() && key.about(feature as u64).draw().chance(share)
}

/// Returns the nodes in a uniformly random order (Fisher–Yates shuffle).
fn shuffled(nodes: u32, draw: &mut KeyedRng) -> Vec<MachineId> {
    let mut order: Vec<MachineId> = (0..nodes).map(MachineId).collect();
    for last in (1..nodes).rev() {
        order.swap(last as usize, u32_below(draw, last + 1) as usize);
    }
    order
}

fn between(draw: &mut KeyedRng, span: Span<Duration>) -> Duration {
    draw.between(span.0, span.1)
}

fn chance_between(draw: &mut KeyedRng, from: Probability, to: Probability) -> Probability {
    Probability::from_ppm(ppm_between(draw, from.ppm(), to.ppm()))
        .expect("a value between two probabilities is a probability")
}

fn ppm_between(draw: &mut KeyedRng, from: u32, to: u32) -> u32 {
    from + u32_below(draw, to - from + 1)
}

fn u32_below(draw: &mut KeyedRng, bound: u32) -> u32 {
    u32::try_from(draw.below(u64::from(bound))).expect("the value is less than a u32 bound")
}

/// Creates a fault that was drawn from the ranges of a [`SwarmSettings`].
const fn drawn_fault(at: Time, until: Option<Time>, kind: FaultKind) -> Fault {
    Fault { at, until, kind, origin: FaultOrigin::Drawn("ranges") }
}

#[cfg(test)]
mod tests {
    use sim_core::internal::fault::FaultCategory;
    use sim_core::internal::plan::AffectedNodeLimit;
    use sim_core::internal::trigger::{MessageTampering, Trigger, TriggeredAction, TriggeredFault};
    use sim_core::protocol::MessageKindId;

    use super::*;
    use crate::draw::ends;
    use crate::model::swarm::{
        OutageSettings, OutageTarget, PartitionSettings, PartitionShape, TriggeredFaultSettings,
    };

    fn swarm() -> SwarmSettings {
        let ms = Duration::from_millis;
        SwarmSettings {
            enable_chance: Probability::from_percent(50),
            node_count: vec![3, 5],
            latency: Some((ms(1), ms(50))),
            loss: Some((Probability::NEVER, Probability::from_percent(10))),
            fsync: Some((ms(0), ms(20))),
            partition: Some(PartitionSettings {
                every: (ms(500), ms(2_000)),
                lasting: (ms(100), ms(1_000)),
                shapes: PartitionShape::ALL.map(|(_, shape)| shape).to_vec(),
            }),
            crash: Some(OutageSettings {
                every: (ms(500), ms(2_000)),
                lasting: (ms(100), ms(1_000)),
                at_most: AffectedNodeLimit::Minority,
                mid_step: Probability::from_percent(50),
                aims: Vec::new(),
                permanent: Probability::NEVER,
            }),
            chaos: Time::ZERO + Duration::from_secs(20),
            ..SwarmSettings::calm()
        }
    }

    #[test]
    fn fault_kinds_are_enabled_independently() {
        let base = Plan::calm(3, Time::ZERO + Duration::from_secs(30));
        let (mut both, mut crashes, mut none) = (0, 0, 0);
        for seed in 0..1_000 {
            let plan = swarm().draw(&base, &RootRngKeys::new(seed));
            let has = |category| plan.faults.iter().any(|fault| fault.kind.category() == category);
            let crash = has(FaultCategory::Crash);
            let parted = has(FaultCategory::Partition) || has(FaultCategory::Cut);
            crashes += u32::from(crash);
            both += u32::from(crash && parted);
            none += u32::from(!crash && !parted);
        }
        // The expected counts are 500 and 250, with standard deviations of 16 and 14. Allow four standard deviations.
        assert!((436..564).contains(&crashes), "{crashes} of 1,000 seeds crash nodes");
        assert!((194..306).contains(&both), "{both} of 1,000 seeds do both");
        assert!((194..306).contains(&none), "{none} of 1,000 seeds do neither");
    }

    #[test]
    fn faults_end_in_time_and_respect_the_node_limit() {
        let base = Plan::calm(3, Time::ZERO + Duration::from_secs(30));
        for seed in 0..200 {
            let plan = swarm().draw(&base, &RootRngKeys::new(seed));
            let mut out: Vec<(Time, Time)> = Vec::new();
            for fault in &plan.faults {
                let until = fault.until.expect("every fault of a swarm ends");
                assert!(until <= swarm().chaos);
                if let FaultKind::Crash { .. } = fault.kind {
                    let at_once = out.iter().filter(|(_, back)| *back > fault.at).count();
                    assert!(at_once < AffectedNodeLimit::Minority.of(plan.nodes));
                    out.push((fault.at, until));
                }
            }
        }
    }

    #[test]
    fn disabling_one_category_does_not_affect_the_others() {
        let base = Plan::calm(3, Time::ZERO + Duration::from_secs(30));
        let crashes_of = |plan: &Plan| -> Vec<Fault> {
            let crash = |fault: &&Fault| matches!(fault.kind, FaultKind::Crash { .. });
            plan.faults.iter().filter(crash).cloned().collect()
        };
        for seed in 0..100 {
            let keys = RootRngKeys::new(seed);
            let without = SwarmSettings { partition: None, loss: None, ..swarm() };
            let (all, fewer) = (swarm().draw(&base, &keys), without.draw(&base, &keys));
            assert_eq!(crashes_of(&all), crashes_of(&fewer), "seed {seed}");
            let latency = |plan: &Plan| {
                plan.faults.iter().find_map(|fault| match &fault.kind {
                    FaultKind::Link { link, .. } => Some(link.latency),
                    _ => None,
                })
            };
            assert!(latency(&fewer).is_none() || latency(&all) == latency(&fewer), "seed {seed}");
        }
    }

    #[test]
    fn late_duplicates_and_isolated_resumes_are_generated() {
        let base = Plan::calm(3, Time::ZERO + Duration::from_secs(30));
        let pause = swarm().crash;
        let at = vec![Trigger::Message(MessageKindId(0)), Trigger::Role("leader")];
        let span = (Duration::ZERO, Duration::from_secs(1));
        let triggers = Some(TriggeredFaultSettings { at, count: 1, after: span, lasting: span });
        let duplicate = Some((Probability::NEVER, Probability::from_percent(10)));
        let swarm = SwarmSettings { pause, triggers, duplicate, crash: None, ..swarm() };
        let (mut alone, mut copies) = (0, 0);
        for seed in 0..1_000 {
            let plan = swarm.draw(&base, &RootRngKeys::new(seed));
            let wakes_alone = |pause: &Fault| {
                let FaultKind::Pause { machines } = &pause.kind else { return false };
                let it = ends(machines);
                plan.faults.iter().any(|fault| {
                    let is_cut = matches!(&fault.kind, FaultKind::Cut { to, .. } if *to == it);
                    is_cut
                        && pause.at < fault.at
                        && Some(fault.at) < pause.until
                        && fault.until > pause.until
                })
            };
            alone += u32::from(plan.faults.iter().any(wakes_alone));
            let is_copy = |trigger: &TriggeredFault| {
                matches!(trigger.action, TriggeredAction::Tamper(MessageTampering::Copy(_)))
            };
            copies += u32::from(plan.triggers.iter().any(is_copy));
        }
        assert!(alone > 150 && copies > 150, "{alone} and {copies} of 1,000 seeds");
    }

    #[test]
    fn clients_use_a_non_empty_subset_of_their_operations() {
        let mut base = Plan::calm(3, Time::ZERO + Duration::from_secs(30));
        base.clients.mix = vec![40, 0, 60];
        let some = SwarmSettings { some_operations: true, ..swarm() };
        let mixes = (0..1_000).map(|seed| some.draw(&base, &RootRngKeys::new(seed)).clients.mix);
        let mut count = [0; 3];
        for mix in mixes {
            let which = [[40, 0, 60], [40, 0, 0], [0, 0, 60]].iter().position(|one| *one == *mix);
            count[which.expect("the mix is one of the listed subsets")] += 1;
        }
        // Expect counts of 500, 250 and 250, within four standard deviations. Using both operations is twice as likely
        // as using either alone, because both are also used when neither is selected.
        assert!((437..563).contains(&count[0]), "{count:?}");
        assert!(count[1..].iter().all(|count| (195..305).contains(count)), "{count:?}");
    }

    #[test]
    fn nodes_outside_the_surviving_majority_fail_permanently() {
        let base = Plan::calm(3, Time::ZERO + Duration::from_secs(30));
        let remaining = SwarmSettings { remains: Probability::from_percent(30), ..swarm() };
        let mut seeds = 0;
        for seed in 0..1_000 {
            let plan = remaining.draw(&base, &RootRngKeys::new(seed));
            let whole = swarm().draw(&base, &RootRngKeys::new(seed));
            let late = |fault: &&Fault| fault.at == remaining.chaos;
            let broken = plan.faults.iter().filter(late).count();
            if plan.core.is_empty() {
                assert_eq!((broken, &plan.faults), (0, &whole.faults));
                continue;
            }
            seeds += 1;
            assert_eq!((broken, plan.core.len()), (plan.nodes as usize / 2, broken + 1));
            assert!(plan.faults.iter().filter(late).all(|fault| fault.until.is_none()));
            let early: Vec<&Fault> = plan.faults.iter().filter(|fault| !late(fault)).collect();
            assert_eq!(early, whole.faults.iter().collect::<Vec<_>>(), "nothing else changes");
        }
        // The expected count is 300, with a standard deviation of 14.
        assert!((240..360).contains(&seeds), "{seeds} of 1,000 seeds");
    }

    #[test]
    fn crashes_can_coincide_but_at_most_a_minority_is_permanent() {
        let base = Plan::calm(5, Time::ZERO + Duration::from_secs(30));
        let crash = swarm().crash.map(|crash| OutageSettings {
            at_most: AffectedNodeLimit::Any,
            aims: OutageTarget::ALL.map(|(_, aim)| aim).to_vec(),
            permanent: Probability::from_percent(30),
            ..crash
        });
        let crashing = SwarmSettings { crash, node_count: vec![5], partition: None, ..swarm() };
        let (mut gone, mut at_once) = (0, 0);
        for seed in 0..300 {
            let plan = crashing.draw(&base, &RootRngKeys::new(seed));
            let crashes =
                plan.faults.iter().filter(|it| matches!(it.kind, FaultKind::Crash { .. }));
            let permanent = crashes.clone().filter(|fault| fault.until.is_none()).count();
            assert!(permanent <= 2);
            gone += usize::from(permanent > 0);
            let crashes: Vec<&Fault> = crashes.collect();
            at_once += usize::from(crashes.windows(3).any(|few| few[0].at == few[2].at));
        }
        assert!(gone > 50 && at_once > 50, "{gone} {at_once}");
    }

    #[test]
    fn excess_runs_exceed_the_node_limit_and_check_only_safety() {
        let base = Plan::calm(3, Time::ZERO + Duration::from_secs(30));
        let beyond = SwarmSettings { excess: Probability::ALWAYS, node_count: vec![3], ..swarm() };
        let mut most = 0;
        for seed in 0..200 {
            let plan = beyond.draw(&base, &RootRngKeys::new(seed));
            assert!(plan.safety_only);
            let crashes: Vec<&Fault> = plan
                .faults
                .iter()
                .filter(|it| matches!(it.kind, FaultKind::Crash { .. }))
                .collect();
            for fault in &crashes {
                let out =
                    crashes.iter().filter(|it| it.at <= fault.at && it.until > Some(fault.at));
                most = most.max(out.count());
            }
        }
        assert!(most > AffectedNodeLimit::Minority.of(3), "no more than {most} were ever out");
    }
}
