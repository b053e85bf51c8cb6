//! Turns the reports of a machine's programs into violations, coverage points and tallies.

use regex_lite::Regex;
use sim_core::internal::report::{Warning, WarningKind, warn};
use sim_core::report::Evidence;
use sim_os::{BuiltinFsEntry, Device};
use sim_probe::Observation;
use sim_probe::assertions::{AssertionKind, AssertionOutcome};
use sim_text::intern::intern;

use super::{ConfigError, Host, HostOutput};
use crate::common::log::{clipped, truncated};
use crate::common::reports::{Report, SdkAssertion, is_setup_complete};
use crate::linux::node::plan::{SDK_CHANNEL, SDK_OUTPUT, TestCommand};

/// The names of coverage points are never freed, so a program must not put its data into them.
const MAX_POINTS: usize = 10_000;

impl Host {
    /// Installs the file for SDKs that cannot load a library, and makes the run expect assertions.
    pub(super) fn listen_to_sdks(&mut self) -> Result<(), ConfigError> {
        self.link.report().assertions.are_expected |= self.plan.needs_sdk;
        self.install(SDK_OUTPUT, BuiltinFsEntry::Device(Device::Channel(SDK_CHANNEL)))
    }

    pub(super) fn on_sdk_line(&mut self, line: &str) -> Result<(), ConfigError> {
        if line.is_empty() {
            return Ok(());
        }
        self.link.report().assertions.has_output = true;
        self.is_setup_complete |= self.is_starting_up && is_setup_complete(line);
        let assertion = SdkAssertion::parse(line)
            .map_err(|error| format!("wrote an invalid assertion ({error}): {}", clipped(line)));
        assertion.and_then(|it| it.map_or(Ok(()), |it| self.on_sdk_assertion(it))).map_err(|what| {
            let what = format!("a program on {} {what}", self.plan.host());
            self.plan.error(
                "antithesis",
                what,
                "write each assertion as one line of JSON, with a constant message",
            )
        })
    }

    fn on_sdk_assertion(&mut self, assertion: SdkAssertion) -> Result<(), String> {
        let (message, outcome) = (&assertion.message, assertion.outcome());
        self.tally((message.clone(), assertion.kind()), outcome, false);
        match outcome {
            AssertionOutcome::Violated
                if self.accept_known_failure((message.clone(), assertion.kind()), None) =>
            {
                self.point(message).map(drop)
            }
            AssertionOutcome::Violated => self.on_report(assertion.violation()),
            AssertionOutcome::Held => {
                self.note_assertion();
                self.on_report(Report::Reached { point: assertion.message })
            }
            // This bounds the number of tallies too.
            _ => self.point(message).map(drop),
        }
    }

    pub(super) fn tally(
        &self,
        key: (String, AssertionKind),
        outcome: AssertionOutcome,
        is_optional: bool,
    ) {
        let is_optional = is_optional
            || is_listed(&self.plan.optional_assertions, &key.0)
            || is_listed(&self.plan.known_failures, &key.0);
        self.link.report().assertions.add(key, outcome, is_optional);
    }

    /// Whether `known_failures` has one of the names of a test command.
    pub(super) fn is_known_test(&self, test: &TestCommand) -> bool {
        let mut names = test.short_names.iter().chain([&test.name]);
        names.any(|name| is_listed(&self.plan.known_failures, name))
    }

    /// Counts the failure of an assertion if the config lists it as known, and returns whether it does. `test` is the test
    /// command whose success it asserts.
    pub(super) fn accept_known_failure(
        &self,
        key: (String, AssertionKind),
        test: Option<&TestCommand>,
    ) -> bool {
        let is_known = is_listed(&self.plan.known_failures, &key.0)
            || test.is_some_and(|test| self.is_known_test(test));
        if is_known {
            let text = format!("a known failure occurred: {:?}", clipped(&key.0));
            warn(Warning::new(&text, &text));
            self.tally(key.clone(), AssertionOutcome::Violated, true);
            self.link.report().assertions.mark_known_failure(&key);
        }
        is_known
    }

    /// An error completes a sentence such as "the client on n0 ...".
    pub(super) fn on_report(&mut self, report: Report) -> Result<(), String> {
        match report {
            Report::Reached { point } => {
                let point = self.point(&point)?;
                self.events.push(HostOutput::Reached(point));
            }
            Report::Violation { name, text } => {
                let details = text.map(|text| format!(": {text}")).unwrap_or_default();
                let text = format!("an assertion failed on {}: {name}{details}", self.plan.host());
                self.fail(name, text);
            }
        }
        Ok(())
    }

    /// Reports that the assertion called `name` has failed.
    pub(super) fn fail(&mut self, name: impl Into<String>, text: String) {
        let [name, text] =
            [name.into(), text].map(|it| sim_text::secrets::masked(&it).into_owned());
        self.events.push(HostOutput::AssertionFailed(Evidence::anomaly(name, text)));
    }

    /// Returns the error with which every run reports an assertion that failed during the installation.
    pub(in crate::linux::node) fn failed_installation(
        &self,
        mut evidence: Evidence,
    ) -> ConfigError {
        self.probe
            .iter()
            .for_each(|probe| probe.report(Observation::FailedInstallation(&evidence.text)));
        let error = self.plan.error("command", evidence.text.clone(), "correct the program");
        evidence.text += "\nthis happened during the installation, which has no faults; `sim replay` with \
                          --installation shows its log";
        ConfigError { violation: Some(Box::new(evidence)), ..error }
    }

    fn point(&mut self, name: &str) -> Result<&'static str, String> {
        let point = intern(&truncated(name));
        self.reported_points.insert(point);
        if self.reported_points.len() > MAX_POINTS {
            return Err(format!(
                "reported more than {MAX_POINTS} different coverage points, such as {point:?}"
            ));
        }
        Ok(point)
    }
}

/// Whether one of the patterns is the message of an assertion, or matches it.
fn is_listed(patterns: &[Regex], message: &str) -> bool {
    patterns.iter().any(|it| it.as_str() == message || it.is_match(message))
}

/// Adds a warning to the verdict, unless some run of the sweep reaches `point`.
pub(super) fn warn_unless_reached(point: &str, text: String) {
    warn(Warning::new(point, text).with_kind(WarningKind::UnreachedPoint));
}
