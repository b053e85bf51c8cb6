//! `sim run --shard K/N`: runs one slice of a sweep, and writes a shard file for `sim merge`.

use std::ops::ControlFlow;

use super::exit_code;
use super::run::{install_panic_hint, plan};
use crate::commands::args::RunArgs;
use crate::commands::results::ResultsFolder;
use sim_record::run::files::file_parts::BuildInfo;
use sim_record::run::files::shards::{Shard, ShardWriter, SweepParameters, program};
use sim_record::run::process::signals;
use sim_record::run::scenario::catalogue::Catalogue;
use sim_record::run::scenario::prepared::PreparedScenario;
use sim_record::verdict::VerdictReasonKind;
use sim_record::verdict::summary::SweepSummary;
use sim_record::verdict::summary::shard::ShardSummary;
use sim_scenario::ScenarioSource;
use sim_search::budget::TimeBudget;
use sim_search::conclusion::Conclusion;
use sim_search::progress::SweepProgress;
use sim_search::sweep::{SeedProgress, SummaryDetail, SweepEvent};
use sim_text::durations::spent;
use sim_text::paths;
use sim_text::words::many;
use sim_view::invocation::CommandPrefix;
use sim_view::report::{ExecutionDetails, SweepReport, human};
use sim_view::terminal::{BufferedStdout, ColorMode};

/// Runs one shard of a sweep. The exit code only indicates whether the shard ran to completion. Whether the scenario
/// passed is decided later, by `sim merge`.
pub(super) fn run(
    catalogue: &Catalogue,
    args: &RunArgs,
    shard: Shard,
    (source, scenario): (&ScenarioSource, &dyn PreparedScenario),
    color: ColorMode,
) -> anyhow::Result<u8> {
    let mut sweep = plan(catalogue, args, (source, scenario), signals::install_handlers());
    let path = paths::shown(&source.path);
    let invocation = CommandPrefix::of_this_process();
    install_panic_hint(&invocation, source);
    let all_seeds = sweep.settings.seeds.clone();
    sweep.settings.seeds = shard.seeds(&all_seeds);
    let (plan, budget) = (&sweep.settings, TimeBudget::new(None));
    let results = ResultsFolder::new(&args.out, source);
    let mut writer = ShardWriter::new(&results.claim()?)?;
    let program = program();
    let interrupted = |summary: &SweepSummary, overdue: &[SeedProgress]| {
        let mut verdict = Conclusion::abandoned(summary, overdue).verdict;
        let advice = format!("shard {shard} is incomplete and must be run again");
        verdict.add_reasons([VerdictReasonKind::Interrupted.with_text(advice)]);
        BufferedStdout::new(color).print(human::verdict(&verdict, args.verbose))?;
        Ok(verdict.kind().exit_code())
    };
    let seeds = plan.seeds.end - plan.seeds.start;
    let mut progress = SweepProgress::new("run", seeds, args.quiet, budget);
    // Always collect time series, because `sim merge` may later be asked for an HTML report, which needs them.
    let result = sweep.run(budget, SummaryDetail::OverTime, |summary, event| {
        progress.update(summary, &event);
        match event {
            SweepEvent::Counted(outcome) if !writer.add(outcome) => return ControlFlow::Break(()),
            SweepEvent::Overdue(overdue) => {
                progress.over();
                signals::exit(exit_code(interrupted(summary, overdue), color));
            }
            SweepEvent::Counted(_) | SweepEvent::Waits(_) => {}
        }
        ControlFlow::Continue(())
    });
    let (elapsed, summary) = (progress.over(), result.summary());
    if !summary.is_complete() && writer.works() {
        return interrupted(summary, &[]);
    }
    let mut report = SweepReport::interim(&path, source, scenario, summary);
    let parameters = SweepParameters {
        build: BuildInfo::this(),
        program,
        scenario: report.scenario(),
        text: source.text.clone(),
        seeds: all_seeds,
        of: shard.of,
        max_failures: args.max_failures,
        remembered: plan.remembered,
        inputs: sim_text::inputs::of_all_runs(),
        coverage: args.coverage,
    };
    let took = (elapsed.as_nanos() / 1_000_000, plan.jobs);
    let file = results.write_shard(|folder| {
        writer.finish(folder, (shard, parameters, ShardSummary::of(summary)), took)
    })?;
    let mut lines = Vec::new();
    if summary.has_failed() {
        report.verdict = summary.conclusion().with_warnings(summary.warnings());
        let session =
            ExecutionDetails { elapsed, jobs: plan.jobs, invocation: &invocation, results: None };
        lines.extend(human::brief(&report, &session, args.verbose).lines().map(String::from));
    }
    let seeds = format!("{} ({}..{})", many(summary.ran, "seed"), plan.seeds.start, plan.seeds.end);
    lines.push(format!("shard {shard}: {seeds} in {}, {}", spent(elapsed), file.display()));
    BufferedStdout::new(color).print(lines)?;
    Ok(0)
}
