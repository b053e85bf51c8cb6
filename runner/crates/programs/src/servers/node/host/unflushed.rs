//! Tells the guest which failures to look for in the buffers of its programs, and reports what it finds.

use std::io;
use std::rc::{Rc, Weak};
use std::sync::Arc;

use regex_lite::Regex;
use serde_json::value::RawValue;
use sim_linux::{Discovery, FailureMatcher, JobId, UnflushedText};
use sim_os::Rule;
use sim_probe::assertions::AssertionOutcome;
use sim_probe::unflushed::BufferCheck;

use super::logs::LogLine;
use super::{Host, LaunchPlan};
use crate::log::{clipped, without_colours};
use crate::reports::SdkAssertion;

/// The failures that a launch plan defines.
struct Failures(Arc<LaunchPlan>);

impl Failures {
    fn forbidden(&self) -> impl Iterator<Item = &Regex> {
        self.0.forbidden.iter().chain(self.0.slashed_forbidden.iter().map(|it| &it.inner))
    }
}

impl FailureMatcher for Failures {
    fn patterns(&self) -> Vec<&str> {
        let assertion = self.0.has_sdk.then_some("assert_type");
        self.forbidden().map(Regex::as_str).chain(assertion).collect()
    }

    fn is_forbidden(&self, line: &str) -> bool {
        let line = LogLine::new(line.trim_end_matches(['\r', '\n']));
        self.forbidden().any(|pattern| line.shows(pattern))
    }

    /// Records need no newlines between them.
    fn is_false_assertion(&self, line: &str) -> bool {
        let records = serde_json::Deserializer::from_str(line).into_iter::<&RawValue>();
        line.starts_with('{')
            && records.map_while(Result::ok).any(|record| {
                let assertion = SdkAssertion::parse(record.get()).ok().flatten();
                assertion.is_some_and(|it| it.outcome() == AssertionOutcome::Violated)
            })
    }
}

impl Host {
    pub(super) fn watch_buffers(&mut self) {
        let plan = &self.plan;
        if (plan.has_sdk || !plan.forbidden.is_empty())
            && plan.machine.revision.has(Rule::LineBuffering)
            && let Some(check) = BufferCheck::current()
        {
            self.buffer_check = Rc::downgrade(&check);
            self.guest.watch_buffers(Box::new(Failures(plan.clone())), plan.cluster.is_driven());
        }
    }

    fn forbids_lines(&self) -> bool {
        !self.plan.forbidden.is_empty() && !self.is_exempt_from_forbid()
    }

    /// Looks for forbidden lines in the buffers of a job from now on, unless `forbid` does not apply in this phase.
    pub(super) fn watch_log_of(&mut self, job: JobId) {
        let is_watched = self.forbids_lines();
        self.guest.watch_log_of(job, is_watched);
    }

    /// `forbid` does not apply to the shutdown of the installation, so a line that is only flushed then would be lost.
    pub(super) fn search_before_exempt_shutdown(&mut self, server: JobId) {
        if self.forbids_lines() {
            self.report_cut_off_line();
            self.guest.search_buffers_of(server);
            self.guest.watch_log_of(server, false);
        }
    }

    /// A line that is forbidden as it stands might have continued harmlessly, so it is neither a violation nor a pass.
    pub(super) fn report_cut_off_line(&mut self) {
        let Some(check) = self.buffer_check.upgrade().filter(|_| !self.is_exempt_from_forbid())
        else {
            return;
        };
        let failures = Failures(self.plan.clone());
        check.search(|| {
            let line = self.incomplete_lines().into_iter().find(|it| failures.is_forbidden(it))?;
            Some(format!(
                "a program on {} logged a failure, but was stopped before it had completed the line; end each line \
                 with a newline: {}",
                self.plan.host(),
                clipped(&without_colours(&line))
            ))
        });
    }

    /// This terminates the programs, so call it only after the run.
    pub(super) fn find_unflushed_line(&mut self) -> Option<String> {
        self.report_cut_off_line();
        let finding = self.guest.find_unflushed_text(&self.tested_jobs());
        // What the programs have written since is not part of the run.
        self.buffer_check = Weak::new();
        self.describe_finding(finding)
    }

    /// Searches the programs of a machine that is going down.
    pub(super) fn search_lost_buffers(&mut self) {
        self.report_cut_off_line();
        let Some(check) = self.buffer_check.upgrade() else { return };
        check.search(|| {
            let finding = self.guest.finish_watching_buffers();
            self.describe_finding(finding)
        });
    }

    fn describe_finding(&self, finding: io::Result<Option<UnflushedText>>) -> Option<String> {
        let phase = if self.is_installing { "during the installation, " } else { "" };
        let host = self.plan.host();
        Some(match finding.transpose()? {
            Ok(found) => format!("{phase}{} on {host} {}", found.executable, describe(&found)),
            Err(error) => format!(
                "{phase}a failure may have stayed in a buffer on {host}, because the memory of a program cannot be \
                 examined ({error}); let the program map less memory, or report its failures with an exit code"
            ),
        })
    }
}

/// Completes a sentence that begins with the name of the program.
fn describe(found: &UnflushedText) -> String {
    let in_memory = |when: &str| {
        format!(
            "may not have flushed a failure that was in its memory {when}; flush each line or, if this text is not \
             output, narrow `forbid`"
        )
    };
    let problem = match found.discovery {
        Discovery::Written => "wrote a failure when it was interrupted after the run; flush each line to make it count \
                               or, if SIGINT caused the line, let the program exit quietly on that signal"
            .into(),
        Discovery::InPipe => "had not read a failure from a pipe; let it pass on each line at once or, if this text is \
                              not output, narrow `forbid`"
            .into(),
        Discovery::HeldBack => "wrote a failure to a pipe whose reader had not passed it on; let the reader log each line at \
                                once or, if this text is not output, narrow `forbid`".into(),
        Discovery::AtKill => in_memory("when a fault or a signal ended it"),
        Discovery::AtExit => in_memory("when it exited"),
        Discovery::AtExec => in_memory("when it executed another program"),
        _ => in_memory("after the run") + " or let the program exit after a `done` line",
    };
    format!("{problem}: {}", clipped(&without_colours(&found.text)))
}
