//! Matches the lines that a machine's programs log with the patterns of its config.

use std::borrow::Cow;

use regex_lite::Regex;
use sim_linux::{JobExit, Termination};

use super::{Host, HostOutput, ServerPhase};
use crate::common::log::{clipped, without_colours};

/// How much of an incomplete line is examined after each step.
const EXAMINED_BYTES: usize = 4096;

impl Host {
    /// Reports a line in the log called `name`, if a tool is listening.
    pub(in crate::linux::node) fn report_log(&self, name: &'static str, line: &str) {
        self.probe.iter().for_each(|probe| probe.log(name, &sim_text::secrets::masked(line)));
    }

    pub(super) fn on_server_log(&mut self, line: &str) {
        self.server_log.add(line);
        let line = LogLine::new(line);
        self.report_log("server", &line.plain);
        self.events.push(HostOutput::ServerLog(line.plain.to_string()));
        let is_new = self.supervisor().logged.insert(kind_of(&line.plain));
        self.supervisor().has_new_log_line |= is_new;
        let matches = |pattern: &Regex| line.matches(pattern);
        if let ServerPhase::Starting(job) = self.phase
            && self.plan.ready.as_ref().is_some_and(matches)
        {
            self.become_ready(Some(job));
        }
        self.progress.has_logged = true;
        if self.plan.progress.as_ref().is_some_and(matches) {
            self.progress.note();
        }
        self.is_done |= self.plan.done.as_ref().is_some_and(matches);
        self.fail_if_forbidden("server", &line);
        self.events.extend(line.matching(&self.plan.roles).map(HostOutput::Role));
        self.events.extend(line.matching(&self.plan.points).map(HostOutput::Reached));
    }

    /// Whether the server has logged a new kind of line since the last call.
    pub(in crate::linux::node) fn take_new_log_line(&self) -> bool {
        std::mem::take(&mut self.supervisor().has_new_log_line)
    }

    /// A server's first start often logs errors that later ones must not, so the installation is exempt. A program without
    /// clients begins its test as soon as it is ready, however.
    fn is_exempt_from_forbid(&self) -> bool {
        let is_testing =
            matches!(self.phase, ServerPhase::Ready(Some(_))) && !self.plan.cluster.is_driven();
        self.is_installing && !is_testing
    }

    /// Returns whether the line has failed the run.
    pub(super) fn fail_if_forbidden(&mut self, program: &str, line: &LogLine<'_>) -> bool {
        if self.is_exempt_from_forbid() {
            return false;
        }
        if let Some(pattern) = self.plan.forbidden.iter().find(|it| line.shows(it)) {
            let text = format!(
                "the {program} on {} logged a forbidden line: {}",
                self.plan.host(),
                clipped(&line.plain)
            );
            self.fail(format!("forbidden line /{pattern}/"), text);
            return true;
        }
        if let Some(pattern) = self.plan.slashed_forbidden.iter().find(|it| line.shows(&it.inner)) {
            // The line is neither a violation nor harmless until the user says what the slashes mean.
            let text = format!(
                "the {program} on {} logged a line that only matches `{}` without its slashes; forbid `{}` or, if you \
                 mean the slashes, `\\{1}`: {}",
                self.plan.host(),
                pattern.written,
                pattern.inner,
                clipped(&line.plain)
            );
            self.link.report().ambiguous_line.get_or_insert(text);
        }
        false
    }

    /// A line may never get its newline, because a machine has no step when it crashes or when its run ends. It therefore counts
    /// as soon as it matches however it continues. `^error$` must not match the beginning of `errors: 0`.
    pub(super) fn check_incomplete_lines(&mut self) {
        if self.plan.forbidden.is_empty() {
            return;
        }
        for line in self.incomplete_lines() {
            let is_forbidden = |pattern: &Regex| {
                let mut continued = (0..128).map(|byte| format!("{line}{}", char::from(byte)));
                LogLine::new(&line).matches(pattern)
                    && continued.all(|it| LogLine::new(&it).matches(pattern))
            };
            if self.plan.forbidden.iter().any(is_forbidden) {
                self.fail_if_forbidden("program", &LogLine::new(&line));
            }
        }
    }

    /// Call this when the programs are stopped.
    pub(super) fn report_cut_off_line(&mut self) {
        if let Some(text) = self.find_cut_off_line() {
            self.link.report().ambiguous_line.get_or_insert(text);
        }
    }

    /// A line that is forbidden as it stands might have continued harmlessly, so it is neither a violation nor a pass.
    pub(super) fn find_cut_off_line(&mut self) -> Option<String> {
        let plan = self.plan.clone();
        if plan.forbidden.is_empty() || self.is_exempt_from_forbid() {
            return None;
        }
        let is_forbidden = |line: &String| {
            let slashed = plan.slashed_forbidden.iter().map(|it| &it.inner);
            let line = LogLine::new(line.trim_end_matches('\r'));
            plan.forbidden.iter().chain(slashed).any(|pattern| line.shows(pattern))
        };
        let line = self.incomplete_lines().into_iter().find(is_forbidden)?;
        Some(format!(
            "a program on {} logged a failure, but was stopped before it had completed the line; end each line with a \
             newline: {}",
            plan.host(),
            clipped(&without_colours(&line))
        ))
    }

    fn incomplete_lines(&mut self) -> Vec<String> {
        self.guest.machine().incomplete_lines(self.plan.crash_test.is_some(), EXAMINED_BYTES)
    }

    /// Whether the server has died of the signal that was to stop it, possibly in the middle of a line.
    pub(super) fn is_cut_short(&self, exit: &JobExit) -> bool {
        self.stopping_server() == Some(exit.job) && matches!(exit.end, Termination::Killed(_))
    }

    /// Logs the lines that a stopped server has not completed, without matching them as whole lines.
    pub(super) fn drop_incomplete_lines(&mut self) {
        self.report_cut_off_line();
        for line in self.guest.machine().take_incomplete_server_lines() {
            self.server_log.add(&line);
            self.report_log("server", &line);
            self.events.push(HostOutput::ServerLog(line));
        }
    }

    pub(super) fn on_client_log(&mut self, line: String) {
        if let Some(test) = &self.plan.crash_test {
            let line = LogLine::new(&line);
            if self.crash_test.workload().is_some()
                && test.done.as_ref().is_some_and(|it| line.matches(it))
            {
                self.progress.is_workload_done = true;
            }
            self.fail_if_forbidden("crash test", &line);
            self.events.extend(line.matching(&self.plan.points).map(HostOutput::Reached));
        }
        self.report_log("client", &line);
        self.client_log.add(&line);
        self.events.push(HostOutput::ClientLog(line));
    }
}

/// Hashes the words of a line that have no digit. The others are times, counters and identifiers.
fn kind_of(line: &str) -> u64 {
    let words = line.split(|it: char| !it.is_alphanumeric());
    let words = words.filter(|word| !word.is_empty() && !word.contains(char::is_numeric));
    words.fold(0, |kind, word| sim_core::internal::hash::content(&(kind, word)))
}

/// A line of a log, as it was written and without its colour codes.
pub(super) struct LogLine<'a> {
    written: &'a str,
    plain: Cow<'a, str>,
}

impl<'a> LogLine<'a> {
    pub(super) fn new(written: &'a str) -> Self {
        Self { written, plain: without_colours(written) }
    }

    /// Returns the names of the patterns that match.
    pub(super) fn matching(
        &self,
        patterns: &[(&'static str, Regex)],
    ) -> impl Iterator<Item = &'static str> {
        patterns.iter().filter(|(_, pattern)| self.matches(pattern)).map(|(name, _)| *name)
    }

    /// Like [`matches`](Self::matches), but also tries each text with which a carriage return overwrites the line.
    fn shows(&self, pattern: &Regex) -> bool {
        self.matches(pattern)
            || self.written.contains('\r')
                && self.written.split('\r').any(|it| LogLine::new(it).matches(pattern))
    }

    /// Whether `pattern` matches either form.
    pub(super) fn matches(&self, pattern: &Regex) -> bool {
        pattern.is_match(&self.plain)
            || self.plain != self.written && pattern.is_match(self.written)
    }
}

#[cfg(test)]
mod tests {
    use super::kind_of;

    #[test]
    fn lines_that_differ_only_in_their_numbers_are_of_one_kind() {
        let kind = kind_of("10:00:01.5 saved snapshot at index 7 of 8e9e05c5");
        assert_eq!(kind, kind_of("9:59:00 saved snapshot at index  1200 of 91bc3c39"));
        assert_ne!(kind, kind_of("10:00:01.5 restored snapshot at index 7 of 8e9e05c5"));
    }
}
