//! Failure signatures, which group failures that probably come from the same bug.
//!
//! Most of the steps just before a violation have nothing to do with it. A signature therefore follows only the causal
//! chain: the violating step, the step that sent the message that it handled, and so on. The signature records the type
//! of each step's input, and the node's role in the final step. It leaves out times, names and unrelated events,
//! because including them would produce many different signatures for the same bug.

use std::collections::BTreeMap;
use std::fmt;

use sim_core::internal::ProcessStatus;
use sim_core::internal::events::{Effect, Event, Input, Observer};
use sim_core::{MachineId, Time};
use sim_text::words::listed;

use crate::measures::coverage::input_name;

/// A key for grouping failures of one property. Failures with equal signatures probably come from the same bug.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum FailureGroupKey {
    /// The property was violated during one node's step. The list holds the inputs of the steps that led up to the
    /// violation. Its last element holds the node's role and input in the violating step.
    Steps(Vec<String>),
    /// The violation cannot be attributed to a single step. The list holds the distinct roles that the nodes had at the
    /// end of the run.
    Roles(Vec<&'static str>),
    /// A panic at this source location, such as `runner/examples/lock.rs:80`.
    Panic(String),
}

impl fmt::Display for FailureGroupKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Steps(steps) if steps.is_empty() => f.write_str("not reproduced by a second run"),
            Self::Steps(steps) => write!(f, "by {}", steps.join(" > ")),
            Self::Roles(roles) => write!(f, "with {} at the end", listed(roles)),
            Self::Panic(place) => write!(f, "at {place}"),
        }
    }
}

impl FailureGroupKey {
    /// Describes the signature as a phrase: `triggered by the sequence: Election, then RequestVote, then Vote at the
    /// candidate`.
    pub fn in_words(&self) -> String {
        match self {
            Self::Steps(steps) if !steps.is_empty() => {
                let mut steps = steps.clone();
                if let Some((role, handled)) = self.last_step() {
                    let last = format!("{handled} at the {role}");
                    steps.pop();
                    steps.push(last);
                }
                format!("triggered by the sequence: {}", steps.join(", then "))
            }
            Self::Steps(_) => self.to_string(),
            // `node` is the default role for protocols that do not define any.
            Self::Roles(roles) if *roles == ["node"] => {
                String::from("detected between the steps of the nodes")
            }
            Self::Roles(roles) => format!("final node states: {}", roles.join(", ")),
            Self::Panic(place) => format!("panic at {place}"),
        }
    }

    /// If the violation occurred in a particular step, returns the node's role and the input that it was handling.
    pub fn last_step(&self) -> Option<(&str, &str)> {
        let Self::Steps(steps) = self else { return None };
        steps.last()?.rsplit_once(' ')
    }

    /// Creates a signature from the sorted, distinct roles at the end of a run.
    pub(crate) fn of_the_end(
        machines: impl Iterator<Item = (ProcessStatus, Option<&'static str>)>,
    ) -> Self {
        let role = |(status, role): (ProcessStatus, Option<&'static str>)| match status {
            ProcessStatus::Paused => "paused",
            _ => role.unwrap_or("down"),
        };
        let mut roles: Vec<&'static str> = machines.map(role).collect();
        roles.sort_unstable();
        roles.dedup();
        Self::Roles(roles)
    }
}

/// The maximum number of steps in a signature. With longer signatures, failures caused by the same bug would just be
/// spread over more groups.
const STEPS: usize = 3;

/// Records the causal links between steps.
pub(crate) struct CausalStepRecorder {
    messages: &'static [&'static str],
    steps: Vec<CausalStep>,
    /// The most recent step of each process.
    last: BTreeMap<MachineId, usize>,
    /// The step that sent each message, keyed by sender and content hash.
    sent: BTreeMap<(MachineId, u64), usize>,
    /// The process whose step violated a property.
    culprit: Option<MachineId>,
}

/// One handler call, with the index of the step that caused it.
struct CausalStep {
    role: &'static str,
    handled: String,
    caused_by_step: Option<usize>,
}

impl CausalStepRecorder {
    pub(crate) const fn new(messages: &'static [&'static str]) -> Self {
        Self {
            messages,
            steps: Vec::new(),
            last: BTreeMap::new(),
            sent: BTreeMap::new(),
            culprit: None,
        }
    }

    /// Builds the signature from the steps that led to the violation. It is empty if there was no violation.
    pub(crate) fn signature(&self) -> FailureGroupKey {
        let last = self.culprit.and_then(|machine| self.last.get(&machine).copied());
        let back = std::iter::successors(last, |step| self.steps[*step].caused_by_step);
        let mut steps: Vec<String> =
            back.take(STEPS).map(|step| self.steps[step].handled.clone()).collect();
        if let (Some(step), Some(last)) = (steps.first_mut(), last) {
            *step = format!("{} {step}", self.steps[last].role);
        }
        steps.reverse();
        FailureGroupKey::Steps(steps)
    }

    fn begin(&mut self, machine: MachineId, role: &'static str, input: &Input<'_>) {
        let handled = input_name(self.messages, input);
        let caused_by_step = match input {
            Input::Message { from, message } => {
                self.sent.get(&(*from, message.payload.content())).copied()
            }
            Input::Disk { .. } => self.last.get(&machine).copied(),
            _ => None,
        };
        self.last.insert(machine, self.steps.len());
        self.steps.push(CausalStep { role, handled, caused_by_step });
    }
}

impl Observer for CausalStepRecorder {
    fn happened(&mut self, _: Time, event: &Event<'_>) {
        match event {
            Event::Input { machine, input, process } => self.begin(*machine, process.role, input),
            Event::Effect { machine, effect: Effect::Send { message, .. } } => {
                if let Some(&step) = self.last.get(machine) {
                    self.sent.insert((*machine, message.payload.content()), step);
                }
            }
            Event::Violated { violation } => self.culprit = violation.machine,
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_signature_names_roles_and_inputs() {
        let steps = ["Election", "follower RequestVote"].map(String::from).to_vec();
        let shown = |signature: FailureGroupKey| signature.to_string();
        let steps = FailureGroupKey::Steps(steps);
        assert_eq!(
            steps.in_words(),
            "triggered by the sequence: Election, then RequestVote at the follower"
        );
        assert_eq!(shown(steps), "by Election > follower RequestVote");
        assert_eq!(shown(FailureGroupKey::Steps(Vec::new())), "not reproduced by a second run");
        let (up, down) = (ProcessStatus::Up, ProcessStatus::Down);
        let machines = [(up, Some("leader")), (up, Some("follower")), (down, None), (down, None)];
        let end = FailureGroupKey::of_the_end(machines.into_iter());
        assert_eq!(end.in_words(), "final node states: down, follower, leader");
        assert_eq!(shown(end), "with down, follower and leader at the end");
    }
}
