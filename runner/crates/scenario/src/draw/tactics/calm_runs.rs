//! Runs of Linux programs with few faults.
//!
//! In a storm, a later crash often cures what an earlier fault has broken, and the faults are too short to outlast a
//! timeout or a lease. A calm run has longer ones, and leaves their damage for the ending to find.

use std::collections::BTreeMap;
use std::ops::Range;

use sim_core::chance::{DelayDistribution, KeyedRng, Probability};
use sim_core::internal::fault::{Fault, FaultKind, FaultOrigin};
use sim_core::internal::plan::AffectedNodeLimit;
use sim_core::internal::schedule::StepKind;
use sim_core::internal::trigger::{Trigger, TriggeredAction, TriggeredFault};
use sim_core::{Duration, MachineId, Time};
use sim_yaml::Node;

use super::load::{self, BUSY_REQUESTS};
use super::single_faults::{self, CalmFault};
use super::{INSTANT, LONG_RUN, Tactics, aimed_crashes};
use crate::draw::actions::PlannedAction;
use crate::draw::run_kinds::SeedPattern;
use crate::draw::{Case, pick};
use crate::model::durations::rest_margin;
use crate::model::swarm::{Span, SwarmSettings};
use crate::model::tree::at;

/// Ranges of lengths in milliseconds, which are equally likely.
type Lengths = &'static [Span<u64>];

const SHORT: Lengths = &[(100, 2_000)];
const USUAL: Lengths = &[(100, 2_000), (2_000, 10_000)];
const BUSY: Lengths = &[(100, 1_000), (1_000, 5_000)];
const LONG: Lengths = &[(10_001, 40_000), (40_000, 120_000)];

/// The most time that a busy run gets for its requests.
const LONGEST_LOAD: Duration = Duration::from_secs(60);
/// How long a fault waits for a request, or for a new line in a log after the other fault.
const WAIT: Duration = Duration::from_secs(2);

/// What a scenario allows its calm runs.
#[derive(Clone, Debug)]
pub(crate) struct CalmRuns {
    /// The share of the crashes that only kill the process.
    kill_share: Probability,
    /// How long an aimed crash lasts. This is `None` unless a trigger may crash any node.
    aimed_outage: Option<Span<Duration>>,
    spared: Vec<MachineId>,
    /// The keys under `swarm.faults` whose `lasting` is written.
    written_lengths: Vec<String>,
    /// How long the faults may go on. This is `None` if they have to stay within the chaos phase.
    longest_phase: Option<Duration>,
}

/// What goes with the first fault of a run that is not busy.
#[derive(Clone, Copy)]
enum Shape {
    /// It is the only one, and begins during a request.
    DuringRequest,
    WithAimedCrash,
    WithSecondFault,
    /// A fault that only the storm draws, such as a clock jump.
    WithOtherKind,
}

const SHAPES: [Shape; 6] = [
    Shape::DuringRequest,
    Shape::WithAimedCrash,
    Shape::WithAimedCrash,
    Shape::WithSecondFault,
    Shape::WithSecondFault,
    Shape::WithOtherKind,
];

/// A fault whose moment is still open.
struct Choice {
    kind: CalmFault,
    node: MachineId,
    what: FaultKind,
    /// This is zero for an instantaneous fault.
    length: Duration,
}

/// Something that a storm has drawn.
#[derive(Clone)]
enum Disturbance {
    Fault(Fault),
    Action(PlannedAction),
}

/// Draws the faults of one run.
struct Drawing<'a> {
    runs: &'a CalmRuns,
    tactics: &'a Tactics<'a>,
    nodes: u32,
    /// The nodes that are not spared.
    targets: Vec<MachineId>,
    /// The faults lie within this period.
    room: Range<Time>,
    draw: &'a mut KeyedRng,
}

impl CalmRuns {
    /// `longest_phase` is the limit of the fault model.
    pub(crate) fn new(
        written: &Node,
        (swarm, kill_share): (&SwarmSettings, Probability),
        spared: Vec<MachineId>,
        longest_phase: Duration,
    ) -> Self {
        // Each of these keys has times that rely on the end of the chaos phase.
        let times = [&["run", "chaos"][..], &["script"], &["schedule"], &["clients", "until"]];
        let is_open = times.into_iter().all(|path| at(written, path).is_none());
        let kinds = at(written, &["swarm", "faults"]).map_or(&[][..], Node::entries).iter();
        let kinds = kinds.filter(|(_, settings)| settings.get("lasting").is_some());
        let may_aim = swarm.triggers.is_some() && spared.is_empty();
        Self {
            kill_share,
            aimed_outage: swarm.crash.as_ref().filter(|_| may_aim).map(|crash| crash.lasting),
            spared,
            written_lengths: kinds.filter_map(|(key, _)| Some(key.text()?.into())).collect(),
            longest_phase: is_open.then_some(longest_phase),
        }
    }

    pub(super) const fn may_aim(&self) -> bool {
        self.aimed_outage.is_some()
    }

    /// Whether the scenario leaves room for a fault of over ten seconds.
    pub(super) fn may_be_long(&self) -> bool {
        let has_room = |phase| phase >= Duration::from_millis(LONG[0].0);
        self.longest_phase.is_some_and(has_room) && self.written_lengths.is_empty()
    }

    /// Replaces the faults that a storm would have with a few that begin after `start`.
    pub(super) fn replace_faults(
        &self,
        tactics: &Tactics<'_>,
        start: Time,
        run: &mut Case,
        draw: &mut KeyedRng,
    ) {
        let others = take_storm(run, start);
        let latest = self.longest_phase.map_or(start, |longest| start.saturating_add(longest));
        let nodes = (0..run.plan.nodes).map(MachineId);
        let mut drawing = Drawing {
            runs: self,
            tactics,
            nodes: run.plan.nodes,
            targets: nodes.filter(|node| !self.spared.contains(node)).collect(),
            room: start..latest.max(tactics.latest_chaos),
            draw,
        };
        if tactics.kind.is_busy {
            drawing.fill_busy_run(run);
        } else if tactics.kind.is_aimed {
            drawing.fill_aimed_run(run);
        } else {
            drawing.fill_run(run, &others);
        }
        run.plan.sort_faults();
    }
}

impl Drawing<'_> {
    /// Adds faults that wait for a number of requests, because only the run can tell how long its load lasts.
    fn fill_busy_run(&mut self, run: &mut Case) {
        let start = self.room.start;
        let latest = self.room.end.min(self.tactics.latest_chaos.max(start + LONGEST_LOAD));
        load::count_requests(run, start, latest);
        let Some(first) = self.choose(BUSY, CalmFault::is_aimed_at_requests, None) else { return };
        // The first fault has something to lose, and a third of the load follows the last one.
        let third = u64::from(BUSY_REQUESTS.0) / 3;
        let nth = third / 5 + self.draw.below(third);
        self.after_request(run, &first, nth, start..latest);
        match self.draw.below(3) {
            0 if self.may_overlap() => {
                if let Some(second) =
                    self.choose(BUSY, CalmFault::is_aimed_at_requests, Some(&first))
                {
                    let nth = nth + 1 + self.draw.below(third);
                    self.after_request(run, &second, nth, start..latest);
                }
            }
            1 => self.aim_crash(run, start..latest),
            _ => {}
        }
    }

    /// Aims a crash at each range of new lines, during the whole chaos phase. Many rare steps are responses to a fault, so
    /// there is also a short one, unless the scenario has its own.
    fn fill_aimed_run(&mut self, run: &mut Case) {
        if run.plan.faults.is_empty()
            && run.actions.is_empty()
            && run.plan.triggers.is_empty()
            && let Some(fault) = self.choose(SHORT, |_| true, None)
        {
            let at = self.moment(run);
            self.add(run, fault, at);
        }
        for lines in aimed_crashes::LINES {
            self.aim_crash_at(lines, run, self.room.start..self.tactics.latest_chaos);
        }
        self.make_room(run);
    }

    fn fill_run(&mut self, run: &mut Case, others: &[Vec<Disturbance>]) {
        let (start, chaos, at) = (self.room.start, run.plan.chaos, self.moment(run));
        let is_long = SeedPattern::LONG_FAULT.has(self.tactics.seed);
        let lengths = if is_long { LONG } else { USUAL };
        let first = self.choose(lengths, |it| !is_long || it != CalmFault::ConnectionReset, None);
        let Some(first) = first else { return self.keep_one(run, others) };
        // A scenario that has actions is about them, so they take the place of aimed crashes.
        let actions = others.iter().filter(|it| matches!(it[0], Disturbance::Action(_)));
        let actions = Vec::from_iter(actions.cloned());
        let may_wait = run.plan.clients.count > 0 && first.kind.is_aimed_at_requests() && !is_long;
        match pick(&SHAPES, self.draw) {
            Shape::DuringRequest if may_wait => {
                let period = self.fit(at, WAIT + first.length);
                self.after_request(run, &first, 1, period);
            }
            Shape::WithAimedCrash if actions.is_empty() => {
                let period = self.add(run, first, at);
                let until = self.room.end.min(period.end.max(chaos).saturating_add(WAIT));
                self.aim_crash(run, start..until);
            }
            Shape::WithSecondFault => {
                let second = self.choose(USUAL, |_| true, Some(&first));
                let period = self.add(run, first, at);
                if let Some(second) = second {
                    self.add_near(run, second, period);
                }
            }
            Shape::WithOtherKind => {
                self.add(run, first, at);
                self.keep_one(run, others);
            }
            Shape::DuringRequest | Shape::WithAimedCrash => {
                self.add(run, first, at);
                self.keep_one(run, &actions);
            }
        }
        self.make_room(run);
    }

    /// Draws a time in the chaos phase.
    fn moment(&mut self, run: &Case) -> Time {
        let phase = run.plan.chaos.since(self.room.start);
        self.room.start + rounded_down(self.draw.between(Duration::ZERO, phase))
    }

    /// Adds one of these faults. The kind is chosen first, so that a rare one is as likely as a frequent one.
    fn keep_one(&mut self, run: &mut Case, kinds: &[Vec<Disturbance>]) {
        if kinds.is_empty() {
            return;
        }
        match pick(&pick(kinds, self.draw), self.draw) {
            Disturbance::Fault(fault) => run.plan.faults.push(fault),
            Disturbance::Action(action) => run.actions.push(action),
        }
    }

    /// Chooses a fault. Half of the second faults affect the same node as the `earlier` one.
    fn choose(
        &mut self,
        lengths: Lengths,
        is_wanted: impl Fn(CalmFault) -> bool,
        earlier: Option<&Choice>,
    ) -> Option<Choice> {
        let (swarm, draw) = (&self.tactics.swarm, &mut *self.draw);
        let size = (self.targets.len(), self.nodes);
        let mut kinds = CalmFault::WEIGHTED.to_vec();
        kinds.retain(|kind| {
            kind.is_allowed((swarm, self.runs.kill_share), size) && is_wanted(*kind)
        });
        let kind = (!kinds.is_empty() && !self.room.is_empty()).then(|| pick(&kinds, draw))?;
        let node = pick(&self.targets, draw);
        let node = earlier.filter(|_| draw.below(2) == 0).map_or(node, |it| it.node);
        let (from, to) = pick(lengths, draw);
        let length = match kind.lengths(swarm) {
            None => Duration::ZERO,
            Some((key, (from, to))) if self.runs.written_lengths.iter().any(|it| it == key) => {
                draw.between(from, to).max(INSTANT)
            }
            Some(_) => Duration::from_millis(from + draw.below(to - from + 1)),
        };
        Some(Choice { kind, node, what: kind.fault_kind(node, &self.targets), length })
    }

    /// Whether the swarm allows any number of nodes to be affected at once.
    fn may_overlap(&self) -> bool {
        let swarm = &self.tactics.swarm;
        let outages = [&swarm.crash, &swarm.pause, &swarm.disks.slow];
        outages.into_iter().flatten().all(|it| it.at_most == AffectedNodeLimit::Any)
    }

    /// Returns a period of this length from `at`. If that does not fit, it begins earlier, and only then is shortened.
    fn fit(&self, at: Time, length: Duration) -> Range<Time> {
        let length = length.min(self.room.end.since(self.room.start));
        let at = at.min(self.room.end - length);
        at..at + length
    }

    /// Adds a fault at a fixed time, and returns its period.
    fn add(&self, run: &mut Case, fault: Choice, at: Time) -> Range<Time> {
        let period = self.fit(at, fault.length);
        let length = period.end.since(period.start);
        let is_long = length >= Duration::from_millis(LONG[0].0);
        let origin = if is_long { FaultOrigin::Drawn(LONG_RUN) } else { run.origin };
        let until = (!length.is_zero()).then_some(period.end);
        run.plan.faults.push(Fault { at: period.start, until, kind: fault.what, origin });
        run.grace = run.grace.saturating_add(length);
        let margin = rest_margin(run.plan.clients.timeout);
        if is_long && length > margin + margin {
            run.slow_load.push(period.start + margin..period.end - margin);
        }
        period
    }

    /// Adds a fault just before the end of `period`, or during the recovery from it.
    fn add_near(&mut self, run: &mut Case, fault: Choice, period: Range<Time>) {
        let distance = rounded_down(self.draw.between(Duration::ZERO, WAIT));
        if self.may_overlap() && self.draw.below(2) == 0 {
            self.add(run, fault, period.end - distance.min(period.end.since(period.start)));
        } else {
            let at = period.end + distance + INSTANT;
            let length = fault.length.min(self.room.end.since(at));
            if at < self.room.end {
                self.add(run, Choice { length, ..fault }, at);
            }
        }
    }

    /// Adds a fault that begins while a node handles the `nth` request of `period`.
    fn after_request(&self, run: &mut Case, fault: &Choice, nth: u64, period: Range<Time>) {
        let kind = fault.what.clone();
        let (when, action) = (Trigger::Step(StepKind::Request), TriggeredAction::Fault(kind));
        run.plan.triggers.push(TriggeredFault {
            nth: Some(nth),
            from: period.start,
            after: single_faults::a_few_syncs(&run.plan),
            lasting: Some(DelayDistribution::Fixed(fault.length)),
            ..TriggeredFault::set(when, action, period.end)
        });
        run.grace = run.grace.saturating_add(fault.length.min(period.end.since(period.start)));
    }

    fn aim_crash(&mut self, run: &mut Case, period: Range<Time>) {
        let lines = pick(&aimed_crashes::LINES, self.draw);
        self.aim_crash_at(lines, run, period);
    }

    fn aim_crash_at(&mut self, lines: Span<u64>, run: &mut Case, period: Range<Time>) {
        let Some(outage) = self.runs.aimed_outage else { return };
        let settings = (outage, self.runs.kill_share);
        let trigger = aimed_crashes::trigger(settings, lines, (period, &run.plan), self.draw);
        run.plan.triggers.extend(trigger);
    }

    /// Lengthens the chaos phase to the end of the last fault, and gives the recovery its additional time.
    fn make_room(&self, run: &mut Case) {
        let faults = run.plan.drawn_faults().map(|fault| fault.until.unwrap_or(fault.at));
        let actions = run.drawn_actions().map(|action| action.at);
        let triggers = run.plan.triggers[self.tactics.base.triggers.len()..]
            .iter()
            .map(|trigger| trigger.until);
        let chaos = faults.chain(actions).chain(triggers).fold(run.plan.chaos, Time::max);
        let (margin, plan) = (rest_margin(run.plan.clients.timeout), &mut run.plan);
        // The ending repeats the requests of clients, but a deadline or a final command does not wait.
        let has_clients = plan.clients.count > 0;
        let wait = if has_clients && plan.safety_only { Duration::ZERO } else { run.grace };
        let end = plan.end.saturating_add(chaos.since(plan.chaos));
        (plan.chaos, plan.end) = (chaos, end.saturating_add(wait));
        if self.runs.longest_phase.is_some() {
            let overrun = chaos.since(self.tactics.latest_chaos).saturating_add(wait);
            plan.clients.until = plan.clients.until.saturating_add(overrun);
        }
        if !has_clients && wait > margin {
            let rest = end + margin..plan.end;
            run.timing_mut().rests.push(rest);
        }
    }
}

/// Removes the faults and actions of a storm from `run`. Returns those that a calm run does not draw itself, such as clock
/// jumps, grouped by kind. Those that were postponed until `start` are left out, because they would all begin at that same
/// instant.
fn take_storm(run: &mut Case, start: Time) -> Vec<Vec<Disturbance>> {
    let mut by_kind = BTreeMap::<&str, Vec<Disturbance>>::new();
    for fault in run.plan.faults.extract_if(.., |it| it.origin.is_drawn()) {
        if fault.at > start && !single_faults::is_replaced(&fault.kind) {
            by_kind.entry(fault.kind.name()).or_default().push(Disturbance::Fault(fault));
        }
    }
    for action in run.actions.extract_if(.., |it| it.origin.is_drawn()) {
        if action.at > start {
            by_kind.entry(action.name).or_default().push(Disturbance::Action(action));
        }
    }
    by_kind.into_values().collect()
}

/// Rounds to whole milliseconds, which are easier to read in a saved scenario.
const fn rounded_down(length: Duration) -> Duration {
    Duration::from_millis(length.as_millis())
}
