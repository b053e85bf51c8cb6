//! Turns the reports of a machine's programs into violations and coverage points.

use sim_core::report::{Evidence, Warning, WarningKind, warn};
use sim_text::intern::intern;

use super::{ConfigError, Host, HostOutput};
use crate::log::clipped;
use crate::servers::node::reports::Report;

/// The names of coverage points are never freed, so a program must not put its data into them.
const MAX_POINTS: usize = 2_000;

impl Host {
    pub(super) fn on_sdk_line(&mut self, line: &str) -> Result<(), ConfigError> {
        if line.is_empty() {
            return Ok(());
        }
        let report = Report::from_sdk(line)
            .map_err(|error| format!("wrote an invalid assertion ({error}): {}", clipped(line)));
        report.and_then(|report| report.map_or(Ok(()), |it| self.on_report(it))).map_err(|what| {
            let what = format!("a program on {} {what}", self.plan.host());
            self.plan.error(
                "antithesis",
                what,
                "write each assertion as one line of JSON, with a constant message",
            )
        })
    }

    /// An error completes a sentence such as "the client on n0 ...".
    pub(super) fn on_report(&mut self, report: Report) -> Result<(), String> {
        match report {
            Report::Reached { point } => {
                let point = self.point(&point)?;
                self.events.push(HostOutput::Reached(point));
            }
            Report::Expected { point } => {
                let point = self.point(&point)?;
                warn_unless_reached(
                    point,
                    format!("the assertion \"{point}\" was never reached and true"),
                );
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
        self.events.push(HostOutput::AssertionFailed(Evidence::anomaly(name.into(), text)));
    }

    fn point(&mut self, name: &str) -> Result<&'static str, String> {
        let point = intern(&clipped(name));
        self.reported_points.insert(point);
        if self.reported_points.len() > MAX_POINTS {
            return Err(format!(
                "reported more than {MAX_POINTS} different coverage points, such as {point:?}"
            ));
        }
        Ok(point)
    }
}

/// Adds a warning to the verdict, unless some run of the sweep reaches `point`.
pub(super) fn warn_unless_reached(point: &str, text: String) {
    warn(Warning::new(point, text).with_kind(WarningKind::UnreachedPoint));
}
