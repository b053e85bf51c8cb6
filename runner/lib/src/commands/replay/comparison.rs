//! Compares a replay with the saved failure whose decisions it follows.
//!
//! A saved failure promises its violation. Other events are a fact to report, and do not change the verdict.

use std::collections::BTreeSet;
use std::path::PathBuf;

use anyhow::Context as _;
use sim_core::{Duration, Time};
use sim_run::files::saved_failure::SavedFailure;
use sim_run::recording::{EventLogEntry, ReplayDivergence, ReplayResult};
use sim_run::trace::text_trace_options::TextTraceOptions;
use sim_search::conclusion::NondeterministicSeed;
use sim_text::words::{grouped, many, wrapped};

use super::ReplayTarget;
use crate::input::stored_plan;

/// How much of the trace to show before the point where a replay diverges from the saved run, in simulated time.
const CONTEXT_BEFORE_DIVERGENCE: Duration = Duration::from_millis(50);

/// A saved failure, and the run that its decisions give in this build.
pub(super) struct Comparison<'a> {
    run: &'a ReplayTarget,
    pub(super) saved: &'a SavedFailure,
    pub(super) retraced: ReplayResult,
}

/// A replay that does not violate the saved property.
pub(super) struct LostViolation {
    description: String,
    /// The command that looks for the violation on other seeds.
    sweep: String,
}

impl<'a> Comparison<'a> {
    /// Replays the saved failure, if the run has one.
    pub(super) fn of(run: &'a ReplayTarget) -> anyhow::Result<Option<Self>> {
        let Some(saved) = &run.saved else { return Ok(None) };
        let retraced = run.scenario.retrace(run.seed, &saved.recording);
        let retraced = retraced.map_err(anyhow::Error::msg).context("the file is corrupt")?;
        Ok(Some(Self { run, saved, retraced }))
    }

    fn is_lost(&self) -> bool {
        self.run.is_unchanged()
            && self
                .retraced
                .outcome
                .violated()
                .is_none_or(|(property, _)| property != self.saved.property)
    }

    /// Returns the first difference of a run that was meant to be the saved one.
    fn divergence(&self) -> Option<&ReplayDivergence> {
        self.retraced.departure.as_ref().filter(|_| self.run.is_unchanged())
    }

    /// If the violation is lost, restricts the default trace to the events just before the runs diverge.
    pub(super) fn focus(&self, mut options: TextTraceOptions) -> TextTraceOptions {
        if let Some(divergence) =
            self.divergence().filter(|_| self.is_lost() && options.is_default())
        {
            let until = divergence.time();
            let from = until.as_nanos().saturating_sub(CONTEXT_BEFORE_DIVERGENCE.as_nanos());
            // The next event of the saved run may come long after the end of this one.
            let from = Time::from_nanos(from).min(self.retraced.outcome.detected.time);
            (options.from, options.until) = (Some(from), Some(until));
        }
        options
    }

    /// Describes how the replay differs from the saved run. `read` are the files of the host that it has read.
    pub(super) fn notes(&self, read: &BTreeSet<PathBuf>) -> Vec<String> {
        let SavedFailure { build, image, plan, .. } = self.saved;
        let changes = image.changes(read, sim_scenario::paths::of_text(&plan.text).main());
        let mut notes = Vec::new();
        if let Some(divergence) = self.divergence() {
            let has_hint = changes.is_none() && self.is_lost() && self.run.scenario.runs_natively();
            notes.push(format!(
                "This is not exactly the run that {build} saved. {}",
                describe(divergence)
            ));
            notes.extend(has_hint.then(|| NondeterministicSeed::PROCESSOR_HINT.to_owned()));
        } else if self.retraced.changed > 0 {
            notes.push(format!(
                "This replay took {} from the recording that this build would have made differently.",
                many(self.retraced.changed, "decision")
            ));
        }
        notes.extend(changes);
        notes
    }

    pub(super) fn lost_violation(&self) -> Option<LostViolation> {
        let SavedFailure { property, message, plan, .. } = self.saved;
        let first_line = |text: &str| text.lines().next().unwrap_or_default().to_owned();
        let now = match (self.retraced.outcome.violated(), self.retraced.outcome.undecided()) {
            (Some((other, evidence)), _) => {
                format!("violates {other}: {}", first_line(&evidence.text))
            }
            (None, Some((other, _))) => format!("leaves {other} undecided"),
            (None, None) => "violates nothing".into(),
        };
        self.is_lost().then(|| LostViolation {
            description: format!(
                "NOT REPRODUCED: the saved run violated {property} ({}), whereas this run {now}. That does not show that \
                 the bug is gone. To look for it on other seeds of the same plan, run:",
                first_line(message)
            ),
            sweep: stored_plan::sweep_command(plan),
        })
    }
}

impl LostViolation {
    /// Wraps the description, but not the command.
    pub(super) fn text(&self, width: usize) -> String {
        format!("{}\n  {}", wrapped(&self.description, width).join("\n"), self.sweep)
    }
}

/// Describes a divergence: `The runs diverge at event 17. Saved: at 21.3ms, A timer Election. Now: the run had ended.`
fn describe(divergence: &ReplayDivergence) -> String {
    let describe = |event: &Option<EventLogEntry>| match event {
        Some(event) => format!("at {}, {}.", event.time, event.label),
        None => String::from("the run had ended."),
    };
    format!(
        "The runs diverge at event {}. Saved: {} Now: {}",
        grouped(divergence.event as u64),
        describe(&divergence.then),
        describe(&divergence.now)
    )
}
