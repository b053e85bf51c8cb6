//! Builds the default `swarm` section: the ranges of everything that the scenario does not pin, and the faults.

use sim_core::adversary::ByzantineBehaviour;
use sim_core::chance::Probability;
use sim_core::engine::ProtocolMetadata;
use sim_core::subject::{FaultClass, FaultModel, PermanentCrashTolerance};
use sim_core::swarm::{OutageTarget, PartitionShape};
use sim_core::time::Duration;
use sim_yaml::{Node, map, scalar};

use super::timing::{Timing, slow_case};
use super::{ALL, Inputs, at, map_of, percent, range, words};
use crate::ConfigVariations;
use crate::compile::{MAX_COMBINATIONS, given, section};
use crate::schema::{NetworkSpec, OptionalField};

pub(super) struct DefaultRanges<'a> {
    inputs: &'a Inputs<'a>,
    facts: &'a ProtocolMetadata,
    model: &'a FaultModel,
    timing: &'a Timing,
    pinned: Vec<String>,
}

/// A key under `swarm`, its default range if the model allows one, and what the top-level section says about it.
type Parameter = (&'static str, Option<Node>, Pin);

/// The effect of a top-level value on the default range of its key.
enum Pin {
    /// The scenario has no value.
    Free,
    /// There is no range.
    Fixed,
    /// The range holds only this probability. Unlike no range, that keeps the faults that target single kinds of
    /// messages.
    At(Probability),
}

impl Pin {
    fn by<S, T>(within: &OptionalField<S>, field: impl Fn(&S) -> &OptionalField<T>) -> Self {
        if section(within).is_some_and(|it| field(it).is_some()) { Self::Fixed } else { Self::Free }
    }
}

impl<'a> DefaultRanges<'a> {
    /// Returns the section, and the keys that the scenario pins.
    pub(super) fn build(inputs: &'a Inputs<'a>, timing: &'a Timing) -> (Node, Vec<String>) {
        let (facts, model) = (inputs.facts, &inputs.model.faults);
        let mut ranges = Self { inputs, facts, model, timing, pinned: Vec::new() };
        let swarm = map_of([
            ("keep_each", Some(scalar("70%"))),
            ("node_count", Some(words(&inputs.model.sizes))),
            ("network", Some(ranges.network())),
            ("disk", Some(ranges.disk())),
            ("clock", Some(ranges.clock())),
            ("clients", inputs.has_clients().then(|| ranges.workloads())),
            ("config", Some(ranges.settings())),
            ("majority_remains", ranges.may_disable_minority().then(|| scalar("25%"))),
            ("faults", Some(ranges.faults())),
        ]);
        (swarm, ranges.pinned)
    }

    /// Builds the ranges of one section, and records which of them are pinned.
    fn vary(&mut self, section: &str, parameters: impl IntoIterator<Item = Parameter>) -> Node {
        map(parameters.into_iter().filter_map(|(key, range, pin)| {
            let range = range?;
            let name = self.inputs.facts.renames.setting(key);
            let pinned = match pin {
                Pin::Free => return Some((key, range)),
                // The scenario's own range, or its `~`, replaces the default later.
                _ if self.inputs.removes(&["swarm", section, key]) => return Some((key, range)),
                _ if at(self.inputs.written, &["swarm", section, key]).is_some() => {
                    let calm = if section == "network" { "in the calm phase and " } else { "" };
                    self.pinned.push(format!("{section}.{name} ({calm}in runs that draw none)"));
                    return Some((key, range));
                }
                Pin::Fixed => None,
                Pin::At(chance) => Some((key, scalar(format!("{chance}..{chance}")))),
            };
            self.pinned.push(format!("{section}.{name}"));
            pinned
        }))
    }

    fn range(&self, from: u64, to: u64) -> Node {
        range(self.timing.fault_unit, from, to)
    }

    /// Returns `value` if the protocol tolerates this kind of fault.
    fn if_tolerated(&self, hazard: FaultClass, value: Node) -> Option<Node> {
        self.model.tolerates(hazard).then_some(value)
    }

    fn network(&mut self) -> Node {
        let written = &self.inputs.document.network;
        let chance = |key, class, range, field: fn(&NetworkSpec) -> &OptionalField<Probability>| {
            let pin = match section(written).and_then(|network| given(field(network))) {
                None => Pin::Free,
                Some(chance) if chance.is_never() => Pin::Fixed,
                Some(chance) => Pin::At(chance),
            };
            (key, self.if_tolerated(class, scalar(range)), pin)
        };
        let parameters = [
            (
                "latency",
                Some(range(self.model.latency, 1, 100)),
                Pin::by(written, |it| &it.latency),
            ),
            chance("loss", FaultClass::MessageLoss, "0%..20%", |it| &it.loss),
            chance("duplicate", FaultClass::Duplication, "0%..20%", |it| &it.duplicate),
            chance("reorder", FaultClass::Reordering, "0%..30%", |it| &it.reorder),
        ];
        self.vary("network", parameters)
    }

    fn disk(&mut self) -> Node {
        let written = &self.inputs.document.disk;
        let fsync = scalar(format!("0s..{}", self.inputs.disk_time(20)));
        let on_restart = |range| self.if_tolerated(FaultClass::Restarts, scalar(range));
        let parameters = [
            ("fsync", Some(fsync), Pin::by(written, |it| &it.fsync)),
            ("lose_unsynced", on_restart("0%..100%"), Pin::by(written, |it| &it.lose_unsynced)),
            ("torn_write", on_restart("0%..50%"), Pin::by(written, |it| &it.torn_write)),
        ];
        self.vary("disk", parameters)
    }

    fn clock(&mut self) -> Node {
        let written = &self.inputs.document.clock;
        let skew = self.if_tolerated(FaultClass::ClockSkew, self.range(0, 2_000));
        let drift = self.if_tolerated(FaultClass::ClockDrift, scalar("0ppm..200ppm"));
        let parameters = [
            ("skew", skew, Pin::by(written, |it| &it.skew)),
            ("drift", drift, Pin::by(written, |it| &it.drift)),
        ];
        self.vary("clock", parameters)
    }

    fn workloads(&mut self) -> Node {
        let written = &self.inputs.document.clients;
        let is_closed = section(written).is_none_or(|clients| clients.rate.is_none());
        let think = is_closed.then(|| range(self.timing.unit, 5, 200));
        let parameters = [
            ("think", think, Pin::by(written, |it| &it.think)),
            ("keys", Some(words([1, 2, 3, 10, 30])), Pin::by(written, |it| &it.keys)),
            // Restrict each run to a random subset of the operations only if nodes start quickly. Some subsets test
            // very little, such as writes without any reads, and runs with a slow startup are too expensive to waste on
            // them.
            ("mix", self.model.startup.is_zero().then(|| scalar("some")), Pin::Free),
            ("final_reads", Some(scalar("true")), Pin::Free),
        ];
        self.vary("clients", parameters)
    }

    fn settings(&mut self) -> Node {
        let written = self.inputs.written;
        let mut combinations = ConfigVariations::of(written).combinations();
        let mut parameters = Vec::new();
        for &(key, values) in self.model.settings {
            let pin = at(written, &["config", key]).map_or(Pin::Free, |_| Pin::Fixed);
            if matches!(pin, Pin::Free) && at(written, &["swarm", "config", key]).is_none() {
                // The scenario's own variations take precedence if there is not room for all.
                let more = combinations.saturating_mul(values.len() + 1);
                if more > MAX_COMBINATIONS {
                    let key = self.inputs.facts.renames.setting(key);
                    self.pinned.push(format!("config.{key} (too many combinations)"));
                    continue;
                }
                combinations = more;
            }
            parameters.push((key, Some(words(values)), pin));
        }
        self.vary("config", parameters)
    }

    /// Whether a run can have this kind of fault, because the protocol tolerates it and the scenario has not removed it.
    fn keeps(&self, kind: &str, class: FaultClass) -> bool {
        let path = ["swarm", "faults", kind];
        (self.model.tolerates(class) || at(self.inputs.written, &path).is_some())
            && !self.inputs.removes(&path)
    }

    /// `majority_remains` disables nodes by crashing, pausing or isolating them, so it needs all three kinds of faults.
    fn may_disable_minority(&self) -> bool {
        self.model.deaths == PermanentCrashTolerance::Minority
            && self.keeps("partition", FaultClass::Partitions)
            && self.keeps("pause", FaultClass::Pauses)
            && !self.inputs.removes(&["swarm", "faults", "crash"])
    }

    /// Traps can crash, pause or isolate any number of nodes, so they are left out if those faults are restricted.
    fn has_traps(&self) -> bool {
        let faults = section(&self.inputs.document.swarm).and_then(|swarm| section(&swarm.faults));
        let limits = [
            faults.and_then(|faults| section(&section(&faults.crash)?.at_most)),
            faults.and_then(|faults| section(&section(&faults.pause)?.at_most)),
        ];
        let is_unrestricted = limits.into_iter().flatten().all(|limit| limit == "any")
            && (self.model.tolerates(FaultClass::Restarts) || limits[0].is_some())
            && self.keeps("crash", FaultClass::Restarts)
            && self.keeps("pause", FaultClass::Pauses)
            && self.keeps("partition", FaultClass::Partitions);
        !self.facts.messages.is_empty()
            && (is_unrestricted || faults.is_some_and(|faults| faults.traps.is_some()))
    }

    /// Whether the scenario has its own entry for this kind of fault.
    fn mentions(&self, kind: &str) -> bool {
        at(self.inputs.written, &["swarm", "faults", kind]).is_some()
    }

    /// A jump would break any bound that the scenario sets on the skew, so there are then none by default.
    fn has_jumps(&self) -> bool {
        let range = ["swarm", "clock", "skew"];
        let bounds_skew = section(&self.inputs.document.clock).is_some_and(|it| it.skew.is_some())
            || at(self.inputs.written, &range).is_some()
            || self.inputs.removes(&range);
        self.mentions("jump") || self.model.tolerates(FaultClass::ClockJumps) && !bounds_skew
    }

    /// Returns the duration of a sync on a slow disk, which adds to a written `disk.fsync`.
    fn slow_fsync(&self) -> Node {
        let written = section(&self.inputs.document.disk).and_then(|disk| given(&disk.fsync));
        let usual = written.map_or(Duration::ZERO, slow_case);
        let [from, to] = [20, 200].map(|it| usual.saturating_add(percent(self.model.latency, it)));
        scalar(format!("{from}..{to}"))
    }

    fn faults(&self) -> Node {
        let fault = |every: (u64, u64), lasting: (u64, u64), more: Vec<(&str, Node)>| {
            let every = ("every", self.range(every.0, every.1));
            map([every, ("lasting", self.range(lasting.0, lasting.1))].into_iter().chain(more))
        };
        let any = || ("at_most", scalar("any"));
        let (often, seldom) = ((500, 4_000), (1_000, 5_000));
        let shapes = ("shape", words(PartitionShape::ALL.map(|(name, _)| name)));
        let swizzle = ("swizzle", scalar("50%"));
        let slow = ("fsync", self.slow_fsync());
        let rots = map([("every", self.range(500, 5_000)), ("at_most", scalar("minority"))]);
        let traps = map([
            ("at", scalar("messages")),
            ("count", scalar("3")),
            ("after", self.range(0, 50)),
            ("lasting", self.range(10, 400)),
        ]);
        let jump = fault(often, (10, 2_000), vec![("by", self.range(10, 2_000))]);
        let on_disk = |kind, class, value| {
            let applies = self.facts.has_disk || self.mentions(kind);
            (kind, self.if_tolerated(class, value).filter(|_| applies))
        };
        map_of([
            (
                "partition",
                self.if_tolerated(FaultClass::Partitions, fault(often, (50, 3_000), vec![shapes])),
            ),
            ("crash", self.crashes()),
            (
                "pause",
                self.if_tolerated(FaultClass::Pauses, fault(often, (10, 1_500), vec![any()])),
            ),
            (
                "clog",
                self.if_tolerated(
                    FaultClass::LongDelays,
                    fault(seldom, (50, 2_000), vec![swizzle]),
                ),
            ),
            (
                "clock_stops",
                self.if_tolerated(
                    FaultClass::StoppedClocks,
                    fault(seldom, (10, 1_000), vec![any()]),
                ),
            ),
            ("jump", self.has_jumps().then_some(jump)),
            on_disk("disk_fails", FaultClass::DiskErrors, fault(seldom, (1, 500), vec![any()])),
            on_disk("disk_full", FaultClass::DiskErrors, fault(seldom, (1, 500), vec![any()])),
            on_disk(
                "disk_slow",
                FaultClass::SlowDisks,
                fault(seldom, (100, 1_000), vec![any(), slow]),
            ),
            on_disk("disk_rots", FaultClass::DiskCorruption, rots),
            ("corrupt", self.if_tolerated(FaultClass::Byzantine, self.byzantine())),
            ("buggify", (!self.facts.sites.is_empty()).then(|| scalar(ALL))),
            ("traps", self.has_traps().then_some(traps)),
        ])
    }

    fn crashes(&self) -> Option<Node> {
        let minority_may_die = self.model.deaths == PermanentCrashTolerance::Minority;
        let (at_most, for_ever) =
            match (self.model.tolerates(FaultClass::Restarts), minority_may_die) {
                (true, true) => ("any", "5%"),
                (true, false) => ("any", "0%"),
                (false, true) => ("minority", "100%"),
                (false, false) => return None,
            };
        Some(map([
            ("every", self.range(300, 4_000)),
            ("lasting", self.range(10, 2_000)),
            ("at_most", scalar(at_most)),
            ("aim", words(OutageTarget::ALL.map(|(name, _)| name))),
            ("mid_step", scalar("50%")),
            ("for_ever", scalar(for_ever)),
            // Without a disk, a kill is the same as a crash.
            (
                "kill",
                scalar(if self.facts.has_disk && self.model.tolerates(FaultClass::Restarts) {
                    "25%"
                } else {
                    "0%"
                }),
            ),
        ]))
    }

    fn byzantine(&self) -> Node {
        let forgeries = self.facts.forgeries.iter().map(|[name, _]| *name);
        let how = ByzantineBehaviour::PLAIN
            .map(ByzantineBehaviour::name)
            .into_iter()
            .chain(["late"])
            .chain(forgeries);
        map([("at_most", scalar("f")), ("how", words(how)), ("late", self.range(10, 2_000))])
    }
}
