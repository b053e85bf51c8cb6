//! Examines the programs that are still running when a run is over.

use std::cell::RefCell;
use std::ops::Deref;

use serde_json::value::RawValue;
use sim_linux::{JobId, UnflushedSearch, UnflushedText};
use sim_os::Rule;
use sim_probe::assertions::AssertionOutcome;
use sim_probe::programs::RunningMachine;
use tracing::Dispatch;

use super::Host;
use super::logs::LogLine;
use crate::log::{clipped, without_colours};
use crate::reports::SdkAssertion;

/// A host that its node shares with the start-up of the cluster, and with the code that checks the run.
pub(in crate::servers::node) struct SharedHost(RefCell<Host>);

impl From<Host> for SharedHost {
    fn from(host: Host) -> Self {
        Self(host.into())
    }
}

impl Deref for SharedHost {
    type Target = RefCell<Host>;

    fn deref(&self) -> &RefCell<Host> {
        &self.0
    }
}

impl RunningMachine for SharedHost {
    fn stacks(&self) -> String {
        let host = self.borrow();
        let job = host.crash_test.job().or_else(|| host.phase.job());
        job.map(|job| host.guest.stacks(job)).unwrap_or_default()
    }

    fn find_unflushed_line(&self) -> Option<String> {
        // What the programs do now is not part of the run, so it must not appear in its log.
        tracing::dispatcher::with_default(&Dispatch::none(), || {
            self.borrow_mut().find_unflushed_line()
        })
    }
}

impl Host {
    fn find_unflushed_line(&mut self) -> Option<String> {
        let plan = self.plan.clone();
        let jobs = [self.phase.job(), self.actions.stopping_server(), self.crash_test.job()];
        let jobs: Vec<JobId> = jobs.into_iter().flatten().collect();
        let has_sdk_file = jobs.iter().any(|job| self.guest.has_open_sdk_file(*job));
        if plan.forbidden.is_empty() && !has_sdk_file
            || !plan.machine.revision.has(Rule::LineBuffering)
        {
            return None;
        }
        // A heap can have millions of lines, and a regular expression is slow.
        let patterns: Vec<_> =
            plan.forbidden.iter().map(|it| (it, leading_literal(it.as_str()))).collect();
        let is_forbidden = |text: &str| {
            patterns.iter().any(|(pattern, literal)| {
                (text.contains(literal) || text.contains('\x1b'))
                    && LogLine::new(text.trim_end()).shows(pattern)
            })
        };
        let is_wanted =
            &|text: &str| is_forbidden(text) || has_sdk_file && has_false_assertion(text);
        // A large server has many buffers that are not for its log, and it may never finish its shutdown without its peers.
        let search = UnflushedSearch { is_wanted, trusts_shutdowns: plan.cluster.is_driven() };
        match self.guest.find_unflushed_text(&jobs, search) {
            Ok(found) => found.map(|it| describe(&it, plan.host())),
            Err(error) => Some(format!(
                "a failure may still be in a buffer on {}, because the memory of a program cannot be examined \
                 ({error}); let the program exit",
                plan.host()
            )),
        }
    }
}

/// Returns a text, possibly an empty one, that each match of a regular expression contains.
fn leading_literal(pattern: &str) -> &str {
    if pattern.contains('|') {
        return "";
    }
    let pattern = pattern.strip_prefix('^').unwrap_or(pattern);
    let rest =
        pattern.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || " _:-".contains(c));
    let is_last_optional = rest.starts_with(['?', '*', '{']);
    &pattern[..(pattern.len() - rest.len()).saturating_sub(is_last_optional.into())]
}

/// Records need no newlines between them.
fn has_false_assertion(text: &str) -> bool {
    let records = serde_json::Deserializer::from_str(text).into_iter::<&RawValue>();
    text.starts_with('{')
        && records.map_while(Result::ok).any(|record| {
            let assertion = SdkAssertion::parse(record.get()).ok().flatten();
            assertion.is_some_and(|it| it.outcome() == AssertionOutcome::Violated)
        })
}

fn describe(found: &UnflushedText, host: &str) -> String {
    let (program, text) = (&found.executable, clipped(&without_colours(&found.text)));
    if found.was_written {
        format!(
            "{program} on {host} wrote a failure when it was interrupted after the run; flush each line to make \
             it count or, if SIGINT caused the line, let the program exit quietly on that signal: {text}"
        )
    } else {
        format!(
            "{program} on {host} may not have flushed a failure that was in its memory after the run; flush it to the \
             log or, if this text is not output, narrow `forbid` or let the program exit after a `done` line: {text}"
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leading_literal_is_part_of_every_match() {
        let patterns = ["lost rows", r"^WRONG: \d+", "errors?", "a|b", "(?i)wrong", "ab{0,2}"];
        assert_eq!(patterns.map(leading_literal), ["lost rows", "WRONG: ", "error", "", "", "a"]);
    }
}
