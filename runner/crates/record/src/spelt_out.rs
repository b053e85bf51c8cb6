//! Records the draws of a run that a script or a schedule can express: the operations of clients, with their times, and
//! the steps within which a fault crashed a process.

use std::collections::BTreeMap;

use sim_core::decide::{Decider, MidStepCrash, Sent, StepBegun, StepCause};
use sim_core::events::{Event, Follower};
use sim_core::fault::Fault;
use sim_core::id::{ClientId, NodeId, RequestId, Seat};
use sim_core::schedule::StepName;
use sim_core::{Duration, Fate, Time};
use sim_yaml::Node;

use crate::variation::{chosen_fate, next};
use sim_scenario::schedule_entry::{entry_of, step_name};
use sim_text::names::{self, Names};

/// The draws of a run that a script or a schedule can express.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct SpeltOut {
    /// The operations that the workload drew, in order of time; `None` if a script cannot express all of them.
    pub asked: Option<Vec<Asked>>,
    /// Every step, in order of time.
    pub steps: Vec<Begun>,
    /// The crashes within a step that faults caused, in order of time.
    pub cuts: Vec<Cut>,
    /// The faults that traps caused, as a scenario lists them.
    #[doc(hidden)]
    pub sprung: Vec<Node>,
    /// The fates that traps gave to messages, as entries of a schedule.
    pub tampered: Vec<Vec<(&'static str, String)>>,
    /// The crashes within a step that traps caused, and how long each lasted.
    pub trapped: Vec<(Cut, Option<Duration>)>,
}

/// An operation that the workload gave to a client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Asked {
    /// The time.
    pub at: Time,
    /// The client.
    pub by: String,
    /// The operation, as a script writes it.
    pub what: String,
}

/// The beginning of a step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Begun {
    /// The node.
    pub node: String,
    /// The name of the step: `AppendEntries#3`.
    pub step: String,
    /// The time.
    pub at: Time,
}

/// A crash within a step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Cut {
    /// The node.
    pub node: String,
    /// The name of the step: `AppendEntries#3`.
    pub step: String,
    /// The number of its effects that took place.
    pub after: usize,
    /// The time.
    pub at: Time,
}

/// Records the draws of a run, before its schedule changes them.
pub(crate) struct DrawRecorder {
    names: Names,
    messages: &'static [&'static str],
    /// The operations that clients got in the current event, as they print themselves.
    given: Vec<(ClientId, String)>,
    /// The steps that began in the current event: node and name.
    begun: Vec<(String, String)>,
    /// The number of steps of each name, by seat.
    steps: BTreeMap<(Seat, String), u64>,
    /// The number of messages, by sender, receiver and kind.
    sent: BTreeMap<Sent, u64>,
    /// Whether a trap tampers with the next message.
    is_tampered: bool,
    /// The step that is about to begin crashes after this many of its effects.
    crash_after: Option<usize>,
    /// The crashes that are about to happen within a step.
    cuts: BTreeMap<Seat, Cut>,
    /// The faults that traps caused.
    pub(crate) sprung: Vec<Fault>,
    spelt: SpeltOut,
}

impl DrawRecorder {
    pub(crate) fn new(names: &Names, messages: &'static [&'static str]) -> Self {
        Self {
            names: names.clone(),
            messages,
            given: Vec::new(),
            begun: Vec::new(),
            steps: BTreeMap::new(),
            sent: BTreeMap::new(),
            is_tampered: false,
            crash_after: None,
            cuts: BTreeMap::new(),
            sprung: Vec::new(),
            spelt: SpeltOut { asked: Some(Vec::new()), ..SpeltOut::default() },
        }
    }

    /// The workload gave a client an operation that prints itself like this.
    pub(crate) fn gave(&mut self, id: RequestId, task: String) {
        self.given.push((id.client, task));
    }

    /// Takes what was recorded.
    pub(crate) fn spelt_out(&mut self) -> SpeltOut {
        std::mem::take(&mut self.spelt)
    }

    /// A step as a schedule names it.
    fn name(&self, cause: &StepCause<'_>) -> String {
        match cause {
            StepCause::Start => "start".into(),
            StepCause::Message(kind) => names::message(self.messages, *kind).into(),
            StepCause::Timer(timer) => {
                step_name(&StepName::Timer(format!("{timer:?}")), self.messages)
            }
            StepCause::Request => "request".into(),
            StepCause::Disk => "disk".into(),
        }
    }
}

impl Decider for DrawRecorder {
    fn fate(&mut self, sent: &Sent, drawn: Fate) -> Fate {
        let nth = next(&mut self.sent, *sent);
        if std::mem::take(&mut self.is_tampered)
            && let Some(chosen) = chosen_fate(sent, nth, drawn)
        {
            self.spelt.tampered.push(entry_of(&chosen, &self.names, self.messages));
        }
        drawn
    }

    /// Called just before [`crash`](Self::crash), for the same step.
    fn crash_point(&mut self, _: Seat, _: usize, drawn: usize) -> usize {
        self.crash_after = Some(drawn);
        drawn
    }

    fn crash(&mut self, step: &StepBegun<'_>, drawn: Option<MidStepCrash>) -> Option<MidStepCrash> {
        let name = self.name(&step.cause);
        let nth = next(&mut self.steps, (step.seat, name.clone()));
        let node = self.names.node(NodeId(step.seat.0));
        let step_name = format!("{name}#{nth}");
        self.begun.push((node.clone(), step_name.clone()));
        let cut = |after| Cut { node, step: step_name, after, at: Time::ZERO };
        if let Some(MidStepCrash { after, lasting }) = drawn {
            self.spelt.trapped.push((cut(after), lasting));
        } else if let Some(after) = self.crash_after.take() {
            self.cuts.insert(step.seat, cut(after));
        }
        drawn
    }
}

impl Follower for DrawRecorder {
    fn happened(&mut self, at: Time, event: &Event<'_>) {
        match event {
            Event::Sprung { fault, .. } => self.sprung.push((*fault).clone()),
            Event::Tampered => self.is_tampered = true,
            _ => {}
        }
        if let Event::Crashed { seat, .. } = event
            && let Some(cut) = self.cuts.remove(seat)
        {
            self.spelt.cuts.push(Cut { at, ..cut });
        }
    }

    fn event_over(&mut self, _: u64, at: Time, _: u64) {
        let begun = self.begun.drain(..).map(|(node, step)| Begun { node, step, at });
        self.spelt.steps.extend(begun);
        for (client, what) in self.given.drain(..) {
            let asked = Asked { at, by: client.to_string(), what };
            self.spelt.asked.get_or_insert_default().push(asked);
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Time;

    use crate::run::catalogue::Catalogue;
    use sim_scenario::Source;

    /// Only with the torn write is the restart the last step: the violation comes before the second request.
    #[test]
    fn the_schedule_decides_what_a_crash_leaves_in_a_run_that_is_spelt_out() {
        let scenario = "\
            { protocol: write_ahead_log, nodes: [A], config: { flaw: no_checksum }, disk: { fsync: 1ms }, \
            script: [{ at: 0s, through: A, do: delete x }, { at: 2s, through: A, do: delete y }], \
            faults: [{ crash: A, at: 2ms, until: 2500us }], schedule: [{ left: 'A#1', kept: 0, torn: true }], \
            run: { for: 3s, seeds: 0..8 }, expect: { violated: [recovers_the_past] } }";
        let scenario = Catalogue::from_iter(sim_protocols::engines())
            .prepare(&Source::new("torn.yaml", scenario));
        let scenario = scenario.unwrap_or_else(|wrong| panic!("{wrong}"));
        for seed in scenario.seeds() {
            let last_step = scenario.spell_out(seed).steps.last().map(|step| step.at);
            assert_eq!(last_step, Some(Time::from_nanos(2_500_000)), "seed {seed}");
        }
    }
}
