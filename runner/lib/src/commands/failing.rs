//! The failing run of a seed or of a kept failure, for commands that need one.

use std::sync::atomic::AtomicBool;

use sim_core::Duration;
use sim_core::subject::Flaw;

use super::{INCONCLUSIVE, change, prepare, seed_or_only};
use crate::commands::args;
use sim_record::outcome::{Outcome, Verdict};
use sim_record::run::catalogue::Catalogue;
use sim_record::run::kept::{self, Kept};
use sim_record::run::prepared::Notes;
use sim_record::run::signals;
use sim_scenario::Source;
use sim_search::progress::Spinner;
use sim_search::shrink::{Control, Known, ShrinkOptions};
use sim_text::paths;
use sim_text::words::{WIDTH, wrapped};
use sim_view::terminal::{Color, complain};

/// A run that failed.
pub(super) struct Run {
    pub(super) source: Source,
    pub(super) seed: u64,
    /// The scenario of that run alone.
    pub(super) text: String,
    /// With its signature.
    pub(super) outcome: Outcome,
    pub(super) property: &'static str,
    pub(super) message: String,
    /// Whether the scenario expects the violation.
    pub(super) is_lesson: bool,
    /// Whether the seed drew its faults.
    pub(super) has_drawn_faults: bool,
    /// The flaw that the scenario switches on.
    pub(super) flaw: Option<&'static Flaw>,
}

/// The run of a seed or of a kept failure; `None` if it does not fail.
pub(super) fn find_run(
    catalogue: &Catalogue,
    scenario: &args::Scenario,
    seed: Option<u64>,
) -> anyhow::Result<Option<Run>> {
    let path = scenario.path();
    if !kept::is_one(path) {
        let (source, prepared) = prepare(catalogue, scenario)?;
        let seed = seed_or_only(seed, &*prepared)?;
        let _ends = signals::without_result(format!("seed {seed}"));
        let text = prepared.as_scenario(&source.text, seed, None);
        return Run::of(catalogue, source, seed, text);
    }
    let kept = kept::read(path)?;
    let changed = change(kept.source.clone(), &scenario.changes)?;
    let seed = seed.unwrap_or(kept.seed);
    let _ends = signals::without_result(format!("seed {seed}"));
    if seed != kept.seed || !changed.overrides.is_empty() {
        let prepared = catalogue.prepare(&changed)?;
        let text = prepared.as_scenario(&changed.text, seed, None);
        return Run::of(catalogue, changed, seed, text);
    }
    // The saved run has its faults written out.
    let has_drawn_faults = kept.source.has_swarm();
    Ok(as_kept(catalogue, &kept)?.map(|run| Run { has_drawn_faults, ..run }))
}

/// The run of a kept failure as this build draws it or, if that run is another one, with the recorded decisions.
fn as_kept(catalogue: &Catalogue, kept: &Kept) -> anyhow::Result<Option<Run>> {
    let plan = kept.run.as_ref().map_or(&kept.source, |(plan, _)| plan);
    let scenario = catalogue.prepare(plan)?;
    let is_it = |run: &Run| kept.property.as_deref().is_none_or(|was| was == run.property);
    let text = scenario.as_scenario(&plan.text, kept.seed, None);
    let drawn = Run::of(catalogue, plan.clone(), kept.seed, text)?.filter(is_it);
    let Some((_, recording)) = kept.run.as_ref().filter(|_| drawn.is_none()) else {
        return Ok(drawn);
    };
    let retraced = scenario.retrace(kept.seed, recording).map_err(anyhow::Error::msg)?;
    let text = scenario.as_scenario(&plan.text, kept.seed, Some(&retraced));
    Ok(Run::of(catalogue, plan.clone(), kept.seed, text)?.filter(is_it))
}

/// Reports that a run does not fail; returns the exit code.
pub(super) fn report_none(
    scenario: &args::Scenario,
    seed: Option<u64>,
    to_do: &str,
    color: Color,
) -> u8 {
    let path = paths::shown(scenario.path());
    let text = match seed {
        Some(seed) if kept::is_one(scenario.path()) => format!(
            "seed {seed} of {path} does not fail; omit --seed to use the seed of the saved \
             failure"
        ),
        Some(seed) => {
            format!("seed {seed} of {path} does not fail, so there is nothing to {to_do}")
        }
        None => {
            format!(
                "{path} no longer fails in the same way with this build, so there is nothing to \
                 {to_do}"
            )
        }
    };
    complain(color, &wrapped(&text, WIDTH).join("\n"));
    INCONCLUSIVE
}

impl Run {
    /// The control that the command line selects for this run.
    ///
    /// # Errors
    /// If the scenario is invalid with the control that the user named.
    pub(super) fn control(
        &self,
        catalogue: &Catalogue,
        args: &args::ControlArgs,
    ) -> anyhow::Result<Control> {
        let control = args.of(&self.text);
        if let Control::Overrides(overrides) = &control {
            let source = Source::new(self.source.path.clone(), self.text.clone());
            let prepared = source.with_overrides(overrides).and_then(|it| catalogue.prepare(&it));
            if let Err(errors) = prepared {
                anyhow::ensure!(
                    !args.names_a_program() || self.source.has(&["config", "program"]),
                    "--control-program replaces `config.program`, which this scenario does not \
                     set. To compare with a corrected Rust protocol, give it a setting that \
                     switches the bug off, and pass that with --control-set"
                );
                anyhow::bail!("the scenario is invalid with the control:\n{errors}");
            }
        }
        Ok(control)
    }

    /// The options for shrinking this run on one thread, without a limit.
    pub(super) fn shrink_options<'a>(
        &self,
        catalogue: &'a Catalogue,
        control: &'a Control,
        stop: &'a AtomicBool,
        progress: &'a Spinner,
        known: &'a Known,
    ) -> ShrinkOptions<'a> {
        ShrinkOptions {
            catalogue,
            text: self.text.clone(),
            seed: self.seed,
            outcome: self.outcome.clone(),
            property: self.property,
            has_drawn_faults: self.has_drawn_faults,
            control,
            jobs: 1,
            needs_faults: false,
            time: Duration::MAX,
            runs: u64::MAX,
            stop,
            progress,
            known,
        }
    }

    /// The run of a seed in the scenario with this text; `None` if it does not fail.
    pub(super) fn of(
        catalogue: &Catalogue,
        source: Source,
        seed: u64,
        text: String,
    ) -> anyhow::Result<Option<Self>> {
        let explicit = Source::new(source.path.clone(), text);
        let scenario = catalogue.prepare(&explicit)?;
        let notes = Notes { signatures: true, ..Notes::default() };
        let outcome = scenario.worker_noting(notes).run(seed);
        let Verdict::Violated(violation) = &outcome.verdict else { return Ok(None) };
        let property = violation.property;
        let message = violation.message.clone();
        let is_lesson = scenario.expectations().violated.contains(&property);
        let flaw = catalogue.flaw_of(&*scenario, &explicit.text);
        let text = explicit.text;
        let has_drawn_faults = source.has_swarm();
        Ok(Some(Self {
            source,
            seed,
            text,
            outcome,
            property,
            message,
            is_lesson,
            has_drawn_faults,
            flaw,
        }))
    }
}
