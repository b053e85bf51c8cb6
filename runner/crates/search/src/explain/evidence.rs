//! The evidence of a violation: the few steps of a run that speak of what the verdict names.
//!
//! A verdict names operations, values, versions, nodes. Steps that mention the same [terms](terms) in messages and
//! records are evidence. That needs no knowledge of the protocol, and finds both writes of one version as well as the
//! step that dropped the last copy of a key. Versions in the best steps count in turn: a read that was told nonsense
//! leads to the version that it read, and that to its writes.
//!
//! Three more kinds of step count: the first that mentions a value, since it computed that value; the direct causes of
//! the violation; and steps near the violation that take a rare line of code, since sweeps leave bugs in rare cases.
//!
//! No message says that a node forgot something, or stopped doing something. So [restarts] and [timers] are looked for
//! apart.

#![expect(
    clippy::float_arithmetic,
    reason = "the weights order the lines of a report, and decide nothing else"
)]

mod focus;
mod restarts;
mod teller;
mod terms;
mod timers;

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use sim_core::Time;
use sim_core::world::Endpoint;

use self::focus::{Focus, caused, handled};
use self::teller::{Teller, Told};
use self::terms::{Term, Terms};
use sim_record::chronicle::lines::{self, Line};
use sim_record::chronicle::{Chronicle, Effect, EventId, Lines, What};

/// A step that is evidence.
#[derive(Clone, Debug, Serialize)]
pub struct Step {
    /// The index of its event in the chronicle.
    pub(crate) event: usize,
    pub(crate) time_ns: u64,
    /// The node or client that took the step.
    pub who: String,
    /// Its place among all evidence, the best first.
    pub rank: usize,
    /// Its input, or one of its effects.
    pub what: String,
    /// For each part of that text between its spaces, how much it says about the verdict.
    #[serde(skip)]
    pub weights: Vec<f64>,
    /// With an input: the changes of the state if they tell more than the effects, the most telling one first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<String>,
    /// The weights of the parts of the first change.
    #[serde(skip)]
    pub weights_of_change: Vec<f64>,
    /// The line of code that caused it: `protocols/crates/raft/src/election.rs:211`.
    pub(crate) line: Option<String>,
    /// The same in short: `election.rs:211`.
    #[serde(skip)]
    pub short: Option<String>,
    /// Whether the nearest run that passes never takes that line.
    pub is_only_here: bool,
}

impl Step {
    /// The simulated time of the step.
    pub const fn time(&self) -> Time {
        Time::from_nanos(self.time_ns)
    }
}

/// Steps behind so many better ones are not evidence.
const MOST_CANDIDATES: usize = 400;
/// The number of steps whose versions count too, and between which a restart matters.
const BEST: usize = 8;
/// The most values of a missed goal that are in the focus.
const MOST_VALUES: usize = 2;
/// The most steps.
const MOST_STEPS: usize = 24;
/// More than any terms weigh.
const IN_ANY_CASE: f64 = 1e6;
/// The weight of a direct cause: as much as a term that one step in 400 mentions.
const DIRECT: f64 = 6.0;

/// The input of a step or one of its effects, and how much it says about the verdict.
#[derive(Clone)]
struct Candidate {
    event: EventId,
    /// Its place among the effects; `None` for the input.
    place: Option<usize>,
    what: String,
    /// Equal for the same effect at several nodes.
    gist: String,
    terms: Vec<Term>,
    /// With an input: the terms of the changes of the state.
    changed: Vec<Term>,
    line: Option<Line>,
    /// A name under which its node wrote another record too.
    conflict: Option<Term>,
    /// How much its terms count.
    factor: f64,
    /// Its weight besides that of its terms.
    extra: f64,
    weight: f64,
}

impl Candidate {
    /// A candidate without terms and without weight.
    fn new(event: EventId, place: Option<usize>, told: Told, line: Option<Line>) -> Self {
        let Told { what, gist, kind: factor } = told;
        let (terms, changed, conflict) = (Vec::new(), Vec::new(), None);
        let (extra, weight) = (0.0, 0.0);
        Self { event, place, what, gist, terms, changed, line, conflict, factor, extra, weight }
    }

    /// The weightiest first, then the latest.
    fn order(&self, other: &Self) -> Ordering {
        let order = other.weight.total_cmp(&self.weight);
        order.then(other.event.cmp(&self.event)).then(self.place.cmp(&other.place))
    }

    /// Its weight, given that of each term.
    fn weighed(&self, weight: impl Fn(Term) -> f64) -> f64 {
        self.terms.iter().copied().map(weight).sum::<f64>() * self.factor + self.extra
    }

    fn effect<'a>(&self, run: &'a Chronicle) -> Option<&'a Effect> {
        run.event(self.event).effects.get(self.place?)
    }

    /// Whether it is a record or a reply: a node that repeats one may have done something twice.
    fn is_record_or_reply(&self, run: &Chronicle) -> bool {
        match self.effect(run) {
            Some(Effect::Write { .. } | Effect::Checkpoint { .. } | Effect::Loses { .. }) => true,
            Some(Effect::Sent(id)) => matches!(run.message(*id).to, Endpoint::Client(_)),
            _ => false,
        }
    }
}

/// The steps of a failing run that may be evidence.
pub(super) struct Evidence<'a> {
    run: &'a Chronicle,
    teller: Teller<'a>,
    focus: Focus,
    terms: Terms,
    candidates: Vec<Candidate>,
    /// The timers that ended before something failed to happen.
    stopped: Vec<Candidate>,
}

impl<'a> Evidence<'a> {
    /// `None` if the run has no violation.
    pub(super) fn of(run: &'a Chronicle, lines: &Lines, past: &BTreeSet<EventId>) -> Option<Self> {
        let violation = run.violation?;
        let What::Violation { message, .. } = &run.event(violation).what else { return None };
        let (teller, focus) = (Teller::of(run), Focus::of(run, violation, past));
        let (terms, candidates, stopped) = (Terms::default(), Vec::new(), Vec::new());
        let mut evidence = Self { run, teller, focus, terms, candidates, stopped };
        (0..violation.0).for_each(|event| evidence.read(EventId(event), lines));
        evidence.terms.ask(run, message);
        evidence.focus_on_values();
        evidence.weigh_places(lines);
        for best in evidence.ranked(|_| false).iter().take(BEST) {
            evidence.terms.follow_versions(&best.terms);
        }
        evidence.weigh_origins();
        evidence.weigh_conflicts();
        evidence.stopped = evidence.stopped_timers(lines);
        Some(evidence)
    }

    /// Counts the terms of an event, and makes candidates of its input and its effects.
    fn read(&mut self, event: EventId, lines: &Lines) {
        let is_wanted = self.focus.events.binary_search(&event).is_ok();
        let input = self.teller.input(event).map(|told| (None, told));
        let effects = self.teller.effects(event).map(|(place, told)| (Some(place), told));
        let mut mentioned = BTreeSet::new();
        for (place, told) in input.into_iter().chain(effects) {
            let terms = self.terms.read(&told.gist);
            mentioned.extend(&terms);
            if !is_wanted {
                continue;
            }
            let (line, changed) = match place {
                Some(place) => (lines.of(event, place), Vec::new()),
                None => {
                    let changes = self.changes(event).join(" ");
                    (caused(self.run, lines, event), self.terms.read(&changes))
                }
            };
            // The verdict has the requests of clients already.
            let is_request =
                place.is_some() && self.is_at_a_client(event) && !line.is_some_and(lines::is_own);
            let factor = if is_request { told.kind / 2.0 } else { told.kind };
            let candidate = Candidate::new(event, place, told, line);
            self.candidates.push(Candidate { terms, changed, factor, ..candidate });
        }
        self.terms.count(mentioned);
    }

    fn is_at_a_client(&self, event: EventId) -> bool {
        matches!(self.run.event(event).place, Some(Endpoint::Client(_)))
    }

    fn changes(&self, event: EventId) -> Vec<String> {
        self.teller.changes(event).collect()
    }

    /// A cluster that misses a goal was stuck long before that is judged. If the verdict names values, the focus is where
    /// these first and last appear.
    fn focus_on_values(&mut self) {
        if !self.focus.is_of_a_goal {
            return;
        }
        let ends = |value: Term| {
            let mentions =
                |it: &&Candidate| it.terms.contains(&value) || it.changed.contains(&value);
            [self.candidates.iter().find(mentions), self.candidates.iter().rfind(mentions)]
        };
        let values = self.terms.rarest_values(MOST_VALUES);
        let events: Vec<EventId> =
            values.into_iter().flat_map(ends).flatten().map(|it| it.event).collect();
        self.focus.move_to(&events);
    }

    /// Weighs each candidate by its place in the run, and by the rarity of its line.
    fn weigh_places(&mut self, lines: &Lines) {
        let Self { run, focus, terms, candidates, .. } = self;
        let mut steps: BTreeMap<Line, BTreeSet<EventId>> = BTreeMap::new();
        lines.iter().for_each(|(event, line)| _ = steps.entry(line).or_default().insert(event));
        let rarity = |line: Line| {
            terms.rarity(steps.get(line).map_or(0, BTreeSet::len).try_into().unwrap_or(u32::MAX))
        };
        let seen = focus.seen.map(|seen| handled(run, seen));
        for candidate in candidates {
            let (step, closeness) =
                (handled(run, candidate.event), focus.closeness(candidate.event));
            let (effect, kind) = (candidate.effect(run), candidate.factor);
            let own =
                |line: Option<Line>| line.filter(|line| lines::is_own(line)).map_or(0.0, rarity);
            let rarity = own(candidate.line);
            let directness = focus.directness(step);
            if seen.is_some_and(|seen| run.event(seen).place == run.event(step).place) {
                candidate.factor *= 1.3;
            }
            if Some(step) == seen {
                // Even a timer counts in the step that violated the property.
                candidate.factor = candidate.factor.max(1.3);
            }
            candidate.factor *= 0.4 + 0.6 * closeness.max(directness);
            candidate.extra = match effect {
                // A point marks a branch that its author took for special.
                Some(Effect::Reached(_)) => {
                    let effects = run.event(candidate.event).effects.iter().enumerate();
                    let points = effects.filter(|(_, it)| matches!(it, Effect::Reached(_)));
                    let points = points.map(|(place, _)| lines.of(candidate.event, place));
                    candidate.line =
                        points.max_by(|one, other| own(*one).total_cmp(&own(*other))).flatten();
                    own(candidate.line) * (closeness + directness)
                }
                Some(_) => rarity * (0.2 * closeness + 0.5 * directness) * kind.min(1.0),
                None => DIRECT * directness * kind,
            };
            let is_of_blamed = |effect: &Effect| {
                let Effect::Sent(id) = effect else { return false };
                let is_it =
                    |request| run.operations.iter().any(|it| it.id == request && it.is_blamed);
                run.message(*id).request.is_some_and(is_it)
            };
            let is_end = focus.ends.contains(&candidate.event) && effect.is_some_and(is_of_blamed);
            if is_end || (effect.is_none() && Some(candidate.event) == seen) {
                candidate.extra += IN_ANY_CASE;
            }
        }
    }

    /// The first step of a node that mentions a value of the verdict has computed or stored it.
    fn weigh_origins(&mut self) {
        let Self { run, focus, terms, candidates, .. } = self;
        let mut known: BTreeSet<Term> = BTreeSet::new();
        for step in candidates.chunk_by_mut(|one, other| one.event == other.event) {
            if !matches!(run.event(step[0].event).place, Some(Endpoint::Seat(_))) {
                continue;
            }
            // An effect shows the value with its line, so it is preferred to a change of the state.
            step.rotate_left(usize::from(step[0].place.is_none()));
            for candidate in step {
                let mentioned = match candidate.effect(run) {
                    Some(Effect::SetTimer { .. }) => continue,
                    Some(_) => &candidate.terms,
                    None => &candidate.changed,
                };
                let values =
                    mentioned.iter().filter(|it| terms.is_value(**it) && known.insert(**it));
                let new: f64 = values.map(|it| terms.weight(*it)).sum();
                candidate.extra += 2.0 * new * focus.closeness(candidate.event).sqrt();
            }
        }
    }

    /// Records that a node wrote twice under one name weigh more: two values of one version, two outcomes of one request.
    fn weigh_conflicts(&mut self) {
        let mut written: BTreeMap<_, BTreeMap<&str, usize>> = BTreeMap::new();
        for (number, candidate) in self.candidates.iter().enumerate() {
            if !matches!(candidate.effect(self.run), Some(Effect::Write { .. })) {
                continue;
            }
            let is_name =
                |it: &&Term| self.terms.weight(**it) > 0.0 && self.terms.is_identifier(**it);
            for name in candidate.terms.iter().filter(is_name) {
                let key = (self.run.event(candidate.event).place, candidate.line, *name);
                written.entry(key).or_default().insert(&candidate.gist, number);
            }
        }
        written.retain(|_, records| records.len() == 2);
        let named = written
            .into_iter()
            .flat_map(|((.., name), it)| it.into_values().map(move |it| (it, name)));
        for (number, name) in named.collect::<BTreeMap<usize, Term>>() {
            self.candidates[number].factor *= 2.0;
            self.candidates[number].conflict = Some(name);
        }
    }

    /// The weightiest candidates, the best first. Those on a suspect line count twice.
    fn ranked(&self, is_suspect: impl Fn(Line) -> bool) -> Vec<Candidate> {
        let times = |it: &Candidate| if it.line.is_some_and(&is_suspect) { 2.0 } else { 1.0 };
        let weight = |it: &Candidate| times(it) * it.weighed(|term| self.terms.weight(term));
        let mut ranked: Vec<(f64, &Candidate)> =
            self.candidates.iter().map(|it| (weight(it), it)).collect();
        ranked.sort_by(|one, other| other.0.total_cmp(&one.0).then_with(|| one.1.order(other.1)));
        let best = ranked.into_iter().take(MOST_CANDIDATES);
        best.map(|(weight, it)| {
            let (factor, extra) = (times(it) * it.factor, times(it) * it.extra);
            Candidate { factor, extra, weight, ..it.clone() }
        })
        .collect()
    }

    /// The evidence, in order of time. `passing` has the lines of code of the nearest run that passes.
    pub(super) fn steps(&self, passing: Option<&BTreeSet<Line>>) -> Vec<Step> {
        let is_only_here = |line: Line| {
            lines::is_own(line) && passing.is_some_and(|passing| !passing.contains(&line))
        };
        let mut chosen = self.choose(self.ranked(is_only_here));
        let ends = chosen.iter().take_while(|it| it.extra >= IN_ANY_CASE).count();
        let mut silent = self.stopped.clone();
        silent.extend(self.restarts(&chosen[..chosen.len().min(BEST)]).into_iter().cloned());
        chosen.retain(|it| {
            silent.iter().all(|other| (it.event, it.place) != (other.event, other.place))
        });
        let ends = ends.min(chosen.len());
        chosen.splice(ends..ends, silent);
        let mut chosen: Vec<(usize, Candidate)> = chosen.into_iter().enumerate().collect();
        chosen.sort_by_key(|(_, candidate)| (candidate.event, candidate.place));
        let step = |(rank, candidate): (usize, Candidate)| {
            let changes = self.telling_changes(&candidate);
            let Candidate { event, what, line, .. } = candidate;
            let own = line.filter(|line| lines::is_own(line));
            Step {
                event: event.0,
                time_ns: self.run.event(event).time.as_nanos(),
                who: self.run.whose(event),
                rank,
                weights: self.terms.of_parts(&what),
                what,
                weights_of_change: self.terms.of_parts(changes.first().map_or("", String::as_str)),
                changes,
                line: own.map(|line| format!("{}:{}", line.file(), line.line())),
                short: own.map(lines::short),
                is_only_here: line.is_some_and(is_only_here),
            }
        };
        chosen.into_iter().map(step).collect()
    }

    /// The changes of the state after an input, those that say most about the verdict first: for the step that violated
    /// the property, and for a step whose state has a value of the verdict that none of its effects shows.
    fn telling_changes(&self, input: &Candidate) -> Vec<String> {
        let is_of_the_step =
            |it: &&Candidate| it.event >= input.event && handled(self.run, it.event) == input.event;
        let shown: BTreeSet<&Term> =
            self.candidates.iter().filter(is_of_the_step).flat_map(|it| &it.terms).collect();
        let is_hidden = |it: &Term| {
            self.terms.weight(*it) > 0.0 && self.terms.is_value(*it) && !shown.contains(it)
        };
        if input.place.is_some()
            || !(input.extra >= IN_ANY_CASE || input.changed.iter().any(is_hidden))
        {
            return Vec::new();
        }
        let mut changes = self.changes(input.event);
        let weight = |text: &str| self.terms.of_parts(text).into_iter().sum::<f64>();
        changes.sort_by(|one, other| weight(other).total_cmp(&weight(one)));
        changes
    }

    /// The candidates to show, the best first. The terms, the line and the kind of a chosen step count less from then on, so
    /// that the next one tells something new; but of two conflicting records, both are shown.
    ///
    /// A message is shown once, and so is an effect that several nodes have in common; a
    /// record or a reply that a node repeats is shown twice.
    fn choose(&self, mut found: Vec<Candidate>) -> Vec<Candidate> {
        let is_point = |it: &Candidate| matches!(it.effect(self.run), Some(Effect::Reached(_)));
        let mut told: BTreeMap<Term, i32> = BTreeMap::new();
        let mut chosen: Vec<Candidate> = Vec::new();
        let usual =
            found.iter().map(|it| it.weight).find(|it| *it < IN_ANY_CASE).unwrap_or_default();
        while chosen.len() < MOST_STEPS && found.first().is_some_and(|it| it.weight > usual / 20.0)
        {
            let candidate = found.remove(0);
            let place = |it: &Candidate| self.run.event(it.event).place;
            let may_repeat = candidate.is_record_or_reply(self.run);
            let alike: Vec<_> = chosen.iter().filter(|it| it.gist == candidate.gist).collect();
            let is_new = match alike[..] {
                [] => true,
                [first] => {
                    let is_passed_on = first.place.is_none() != candidate.place.is_none();
                    (may_repeat || is_passed_on) && place(first) == place(&candidate)
                }
                _ => false,
            };
            if !is_new && candidate.extra < IN_ANY_CASE {
                continue;
            }
            candidate.terms.iter().for_each(|term| *told.entry(*term).or_default() += 1);
            for other in &mut found {
                let is_same_line = other.line.is_some() && other.line == candidate.line;
                if other.extra >= IN_ANY_CASE {
                    continue;
                } else if is_same_line
                    && other.conflict.is_some()
                    && other.conflict == candidate.conflict
                {
                    other.extra += candidate.weight;
                } else if is_same_line {
                    (other.factor, other.extra) = (0.7 * other.factor, 0.3 * other.extra);
                } else if is_point(&candidate) && is_point(other) {
                    other.extra *= 0.7;
                }
                let times = |term| told.get(&term).copied().unwrap_or_default();
                other.weight =
                    other.weighed(|term| self.terms.weight(term) * 0.7_f64.powi(times(term)));
            }
            found.sort_by(Candidate::order);
            chosen.push(candidate);
        }
        chosen
    }
}
