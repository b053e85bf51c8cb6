//! Records when a crash, a kill or an action ends the programs of a machine.

use sim_core::{Duration, NodeId, Time};

use super::Role;
use crate::machine::MachineReport;

/// The forced end of the programs of one machine, or an error of its disk after which they may give up.
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct Interruption {
    /// The node of the machine.
    pub node: NodeId,
    /// The time of the interruption, or `None` if it came after the scheduled end.
    pub time: Option<Time>,
    /// The number of the last step before it; see [`Program::steps`](super::Program::steps).
    pub last_step: u64,
    /// What a control run has to look for.
    pub suspicion: Suspicion,
    /// How long the pause in the program's progress would have lasted at least.
    silence: Duration,
}

/// What an interruption may have hidden. Each variant includes the earlier ones.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Suspicion {
    /// Nothing looked wrong.
    None,
    /// A program may have hung.
    Hang,
    /// A program may have known of a failure that it had not reported yet.
    UnreportedFailure,
}

impl MachineReport {
    /// Records that the current event interrupts the programs of the machine, which is that of `node`.
    pub fn interrupt(&mut self, node: NodeId, suspicion: Suspicion) {
        let (last_step, silence) =
            self.program.as_ref().map(|it| (it.steps, it.silences.projected())).unwrap_or_default();
        self.interruptions.push(Interruption { node, time: None, last_step, suspicion, silence });
    }

    /// Records the time of the latest event, its interruptions and its action. A machine cannot do that, because it only knows its own clock, and
    /// executes no step when it crashes.
    pub fn finish_event(&mut self, now: Time) {
        for interruption in self.interruptions.iter_mut().rev().take_while(|it| it.time.is_none()) {
            interruption.time = Some(now);
        }
        if std::mem::take(&mut self.has_new_action) {
            self.action_times.push(now);
        }
        if let Some(program) = self.program.as_mut().filter(|it| it.state.is_running()) {
            program.last_running = now;
        }
        self.server.finish_event(now, self.boot.as_ref().is_some_and(|it| it.strong_count() > 0));
    }

    /// Whether an interrupted test had gone without progress for longer than it ever did otherwise.
    #[must_use]
    pub fn looked_stuck(&self, interruption: &Interruption) -> bool {
        let test = self.program.as_ref().filter(|program| program.role != Role::Server);
        test.is_some_and(|test| test.silences.is_unusual(interruption.silence))
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Silences, State};
    use super::*;

    fn at(seconds: u64) -> Time {
        Time::ZERO + Duration::from_secs(seconds)
    }

    fn step(report: &mut MachineReport) -> &mut Silences {
        &mut report.step(Role::Driver, State::Unfinished, false).silences
    }

    fn crash(report: &mut MachineReport, seconds: u64) {
        report.interrupt(NodeId(0), Suspicion::None);
        report.finish_event(at(seconds));
        step(report).discard();
    }

    fn suspected(report: &MachineReport) -> Vec<Time> {
        report
            .interruptions
            .iter()
            .filter(|it| report.looked_stuck(it))
            .map(|it| it.time.unwrap())
            .collect()
    }

    #[test]
    fn every_unusual_silence_is_suspected() {
        let report = &mut MachineReport::default();
        // The program polls from 0 s to 8 s, and is blocked from 10 s until a crash at 12 s.
        step(report).extend(at(0), Some(at(7)));
        step(report).extend(at(7), Some(at(8)));
        crash(report, 7);
        step(report).extend(at(10), None);
        crash(report, 12);
        assert_eq!(suspected(report), [at(7), at(12)]);
        step(report).extend(at(13), Some(at(22)));
        step(report).end(at(22));
        assert_eq!(suspected(report), [at(12)]);
    }

    #[test]
    fn a_program_that_has_finished_is_not_silent() {
        let report = &mut MachineReport::default();
        step(report).extend(at(5), None);
        step(report).discard();
        crash(report, 6);
        assert_eq!(suspected(report), []);
    }
}
