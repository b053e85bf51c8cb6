//! The `sim merge` command, which combines the shards of a sweep or a grid. It writes the same result files as if the whole sweep
//! had run on one machine.

mod grid;

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::collections::btree_map::Entry;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;

use anyhow::{Context as _, bail};
use clap::Args;
use sim_core::Duration;
use sim_run::catalogue::Catalogue;
use sim_run::files::file_parts::ScenarioIdentity;
use sim_run::process::signals;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::seed_runner::WorkerOptions;
use sim_scenario::ScenarioSource;
use sim_search::conclusion::{Conclusion, Sweep, SweepResult};
use sim_search::shards::{self, Shard, SweepParameters};
use sim_search::sweep::SweepSettings;
use sim_search::verdict::summary::SweepSummary;
use sim_search::verdict::{VerdictKind, VerdictReason, VerdictReasonKind};
use sim_text::words::many;
use sim_view::invocation::{CommandPrefix, quoted};
use sim_view::report::format::ReportFormat;
use sim_view::report::scenario_report::ScenarioReport;
use sim_view::report::{ExecutionDetails, SweepReport, human, no_result};
use sim_view::terminal::ColorMode;

use super::planned::SweepPlan;
use super::reports::ReportWriter;
use crate::args::{FormatArg, FormatArgParser};
use crate::results::{self, ResultsFolder};

#[derive(Args, Debug)]
pub(crate) struct MergeArgs {
    /// The folders that contain the shards' results: their `--out` folders, or copies of them
    #[arg(value_name = "DIR", required = true)]
    pub(crate) folders: Vec<PathBuf>,

    /// The folder to write results to
    #[arg(long, value_name = "DIR", default_value = "results")]
    out: PathBuf,

    /// Delete the failures that earlier sweeps of this scenario saved with the same settings, instead of keeping them
    /// in earlier-failures/
    #[arg(long)]
    prune: bool,

    /// Accept shards from different binaries, provided that all were built from the same source
    #[arg(long)]
    any_build: bool,

    /// Print only failures and the verdict
    #[arg(long, short)]
    quiet: bool,

    /// Also print the totals of faults, messages and requests, and a row for each property
    #[arg(long, short, conflicts_with = "quiet")]
    verbose: bool,

    /// The output format; may be repeated. Without a file name, the result goes to standard output
    /// [default: human]
    #[arg(long = "format", value_name = "FORMAT[=FILE]", value_parser = FormatArgParser::<ReportFormat>::new())]
    pub(crate) formats: Vec<FormatArg<ReportFormat>>,
}

pub(crate) fn merge(
    catalogue: &Catalogue,
    args: &MergeArgs,
    color: ColorMode,
) -> anyhow::Result<u8> {
    let ends = signals::exit_on_signal(String::from("the merge"));
    let reports = ReportWriter::new(&args.formats, args.quiet, color, 1).verbose(args.verbose);
    let (source, mut sweeps) = collect(catalogue, args)?;
    let invocation = CommandPrefix::of_this_process();
    let first = sweeps.first_entry().expect("the scenario was read from a shard");
    let shard = first.get().files.values().next().expect("the sweep was read from a shard");
    let folder = ResultsFolder::of_shard(&args.out, &source, shard);
    results::ensure_writable(&folder)?;
    let merge =
        Merge { catalogue, args, reports: &reports, invocation: &invocation, source: &source };
    if first.get().sweep.cell.is_some() {
        return grid::merge(&merge, (sweeps, folder), ends);
    }
    let Shards { sweep, files } = first.remove();
    let scenario = &crate::input::variations::prepare(catalogue, &source, true)?;
    let merged = merge_shards(catalogue, scenario, &sweep, files.values())?;
    let missing: Vec<u64> = (1..=sweep.of).filter(|number| !files.contains_key(number)).collect();
    if !missing.is_empty() {
        let failures = describe_failures(&sweep.scenario, &merged.summary, &invocation);
        return merge.report_missing(&sweep, &missing, failures, merged.summary.violation_reason());
    }
    let (elapsed, jobs) = (merged.elapsed, merged.jobs);
    let conclusion = merge.conclude((&source, scenario), &sweep, merged, false)?;
    let mut report = SweepReport::new(&sweep.scenario.path, &source, scenario, &conclusion);
    drop(ends);
    let results = results::write(
        catalogue,
        &folder,
        &mut report,
        sweep.max_failures,
        args.prune,
        BTreeSet::new(),
    )?;
    let session = ExecutionDetails { elapsed, jobs, invocation: &invocation, results };
    let seeds = human::seeds_of(report.summary);
    let options = reports.options(catalogue, report.summary);
    reports.add(ScenarioReport::of_sweep(report, &session, &sweep.text, seeds, options)?)?;
    reports.finish()
}

/// The shards of one sweep, which may be a cell of a grid.
struct Shards {
    sweep: SweepParameters,
    /// The file of each slice of the seeds.
    files: BTreeMap<u64, PathBuf>,
}

/// A merge in progress.
struct Merge<'a> {
    catalogue: &'a Catalogue,
    args: &'a MergeArgs,
    reports: &'a ReportWriter<'a>,
    invocation: &'a CommandPrefix,
    source: &'a ScenarioSource,
}

impl Merge<'_> {
    /// Reports that there is no verdict without the `missing` shards. The others have these `failures`.
    fn report_missing(
        &self,
        sweep: &SweepParameters,
        missing: &[u64],
        failures: Vec<String>,
        found: Option<VerdictReason>,
    ) -> anyhow::Result<u8> {
        // An argument can also be a shard file, which cannot take the results of further shards.
        let out = self.args.folders.iter().find(|path| path.is_dir()).unwrap_or(&self.args.out);
        let why =
            [describe_missing_shards(sweep, missing, self.invocation, out), failures].concat();
        let (kind, code) =
            (VerdictReasonKind::ShardsMissing, VerdictKind::Inconclusive.exit_code());
        self.reports.add(no_result::report(
            &sweep.scenario.path,
            kind,
            &why.join("\n"),
            found,
            code,
        ))?;
        self.reports.finish()
    }

    /// Decides the verdict of a sweep whose shards are complete.
    fn conclude(
        &self,
        (source, scenario): (&ScenarioSource, &RunnableScenario),
        sweep: &SweepParameters,
        MergedShards { mut summary, first, .. }: MergedShards,
        trusts_determinism: bool,
    ) -> anyhow::Result<Conclusion> {
        let is_own_build = sweep.program == shards::program();
        let first = match is_own_build || trusts_determinism {
            true => first,
            false => first.map(|stored| own_first_fingerprint(scenario, &mut summary, stored)),
        };
        // If this build ran the shards, then a difference is nondeterminism, which the verdict reports.
        let lost = (!is_own_build).then(|| {
            let mut worker = scenario.worker();
            summary.repeat_failures(sweep.max_failures.max(1), |seed| worker.run(seed))
        });
        let settings = SweepSettings {
            seeds: sweep.seeds.clone(),
            jobs: 1,
            fail_fast: false,
            remembered: sweep.remembered,
            notes: WorkerOptions { signatures: true, coverage: sweep.coverage },
            stop: &AtomicBool::new(false),
        };
        let mut merged = Sweep::new(self.catalogue, (source, scenario), settings);
        merged.saved_failures = sweep.max_failures;
        let result = SweepResult::of_shards(summary, first);
        let result = if trusts_determinism { result.trusting_determinism() } else { result };
        let mut conclusion = merged.conclude(result, |_, _| {})?;
        conclusion.verdict.add_remarks(lost.into_iter().flatten());
        Ok(conclusion)
    }
}

/// Runs the first seed of shards that another build wrote. Comparing a repetition with the `stored` fingerprint would be
/// wrong, because two builds may differ, for example by a corrected bug, although each is deterministic.
fn own_first_fingerprint(
    scenario: &RunnableScenario,
    summary: &mut SweepSummary,
    stored: u64,
) -> u64 {
    let seed = summary.seeds.start;
    let own = scenario.worker().run(seed).fingerprint;
    if own != stored {
        summary.add_setting_warnings(vec![format!(
            "these results describe the build that ran the shards; this build runs seed {seed} differently"
        )]);
    }
    own
}

/// Finds the shard files and checks that they all belong to the same scenario. Returns that, and the shards of each of its
/// cells. A single sweep counts as the first cell.
fn collect(
    catalogue: &Catalogue,
    args: &MergeArgs,
) -> anyhow::Result<(ScenarioSource, BTreeMap<usize, Shards>)> {
    let mut first: Option<(SweepParameters, ScenarioSource, PathBuf)> = None;
    let (mut cells, mut lenient_text) = (BTreeMap::<_, Shards>::new(), None);
    let check = |(one, known): (&Path, &SweepParameters),
                 (other, sweep): (&Path, &SweepParameters)| {
        let Some(why) = known.difference(sweep, args.any_build) else { return Ok(()) };
        let (one, other) = (one.display(), other.display());
        bail!(
            "{one} and {other} are shards of different sweeps; {why}\n\
             help: name only the folders or shard files of one sweep"
        );
    };
    for folder in &args.folders {
        let found = shards::find(folder);
        for path in found.with_context(|| format!("cannot read {}", folder.display()))? {
            let (header, _) = shards::open(catalogue, &path)?;
            let (known, _, first) = first.get_or_insert_with(|| {
                // From here on, any error would leave the result of an earlier merge in place.
                results::withdraw_pass(&ResultsFolder::of_shard(
                    &args.out,
                    &header.source(),
                    &path,
                ));
                (header.sweep.clone(), header.source(), path.clone())
            });
            check((first, known), (&path, &header.sweep))?;
            known.inputs.extend(header.sweep.inputs.clone());
            lenient_text = lenient_text.or(header.lenient_text);
            let index = header.sweep.cell.as_ref().map_or(0, |cell| cell.index);
            let new = || Shards { sweep: header.sweep.clone(), files: BTreeMap::new() };
            let Shards { sweep, files } = cells.entry(index).or_insert_with(new);
            if let Some(sibling) = files.values().next() {
                check((sibling, sweep), (&path, &header.sweep))?;
            }
            match files.entry(header.shard) {
                Entry::Vacant(none) => drop(none.insert(path)),
                Entry::Occupied(known) => compare(catalogue, known.get(), &path)?,
            }
        }
    }
    let Some((_, mut source, _)) = first else {
        bail!("these folders contain no shards; create one with: sim run SCENARIO --shard 1/100");
    };
    // The user cannot correct the scenario of runs that have already happened.
    if let Some(text) = lenient_text
        && SweepPlan::of(catalogue, &source, false).is_err()
    {
        source.text = text;
        cells.values_mut().flat_map(|it| &mut it.sweep.cell).for_each(|cell| cell.text = None);
    }
    Ok((source, cells))
}

/// Compares two result files for the same shard, and returns an error if their runs differ.
fn compare(catalogue: &Catalogue, one: &Path, other: &Path) -> anyhow::Result<()> {
    let ((header, runs), (_, others)) =
        (shards::open(catalogue, one)?, shards::open(catalogue, other)?);
    let shard = Shard { number: header.shard, of: header.sweep.of };
    for (seed, (run, other_run)) in (shard.seeds(&header.sweep.seeds)).zip(runs.zip(others)) {
        if run? != other_run? {
            let (one, other, shard) =
                (one.display(), other.display(), header.sweep.shard_of(shard.number));
            bail!(
                "shard {shard} ran twice, and seed {seed} differs between {one} and {other}: \
                 either the protocol is not deterministic, or the machines behave differently"
            );
        }
    }
    Ok(())
}

/// Formats a message that lists the missing shards and the commands to run them.
fn describe_missing_shards(
    sweep: &SweepParameters,
    missing: &[u64],
    sim: &CommandPrefix,
    folder: &Path,
) -> Vec<String> {
    let scenario = &sweep.scenario;
    let command = |&number: &u64| {
        let seeds = sweep.cell.as_ref().map_or(Some(&sweep.seeds), |cell| cell.seeds.as_ref());
        let mut options =
            Vec::from_iter(seeds.map(|it| format!("--seeds {}..{}", it.start, it.end)));
        options.extend([
            format!("--shard {}", Shard { number, of: sweep.of }),
            format!("--max-failures {}", sweep.max_failures),
            format!("--out {}", quoted(&folder.display().to_string())),
        ]);
        options.extend(sweep.coverage.then(|| String::from("--coverage")));
        format!("  {}", sim.run(&scenario.path, &options, &scenario.overrides))
    };
    let mut lines: Vec<String> = missing.iter().map(command).collect();
    let (shards, are) = if missing.len() == 1 { ("shard", "is") } else { ("shards", "are") };
    lines.insert(0, String::from("Run the missing shards with:"));
    lines.insert(0, format!("{shards} {} of {} {are} missing", ranges(missing), sweep.of));
    lines
}

/// Lists the unexpected failures in an incomplete set of shards, each with a command that replays it.
fn describe_failures(
    scenario: &ScenarioIdentity,
    summary: &SweepSummary,
    sim: &CommandPrefix,
) -> Vec<String> {
    let mut lines = Vec::new();
    for (property, failures) in &summary.failures {
        if let Some(failure) = summary.shown(property).filter(|_| !summary.is_lesson(property)) {
            let runs = many(failures.count, "run");
            let replay = sim.replay(&scenario.path, failure.seed, &scenario.overrides);
            lines.push(format!("The other shards violate {property} in {runs}:\n  {replay}"));
        }
    }
    for (seed, reason) in summary.system_failures() {
        let replay = sim.replay(&scenario.path, seed, &scenario.overrides);
        lines.push(format!("In the other shards, {}\n  {replay}", reason.text));
    }
    lines
}

/// Formats sorted numbers in the syntax of Slurm's `--array`: `3,7-9`.
fn ranges(numbers: &[u64]) -> String {
    let runs = numbers.chunk_by(|one, next| one + 1 == *next);
    let run = |run: &[u64]| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run.iter().map(u64::to_string).collect(),
    };
    runs.map(run).collect::<Vec<_>>().join(",")
}

/// The combined result of all shards.
struct MergedShards {
    summary: SweepSummary,
    /// The fingerprint of the first seed's run, which is used for the determinism check. This is `None` until a run has
    /// been merged.
    first: Option<u64>,
    /// The total wall-clock time of all shards.
    elapsed: Duration,
    /// The highest thread count of any shard.
    jobs: usize,
}

/// Merges the shard files, which must be sorted by shard number.
fn merge_shards<'a>(
    catalogue: &Catalogue,
    scenario: &RunnableScenario,
    sweep: &SweepParameters,
    files: impl Iterator<Item = &'a PathBuf>,
) -> anyhow::Result<MergedShards> {
    let summary = SweepSummary::of(scenario, sweep.seeds.clone(), sweep.remembered);
    let mut merged = MergedShards { summary, first: None, elapsed: Duration::ZERO, jobs: 0 };
    for path in files {
        let (header, runs) = shards::open(catalogue, path)?;
        let runs = runs.inspect(|run| {
            let fingerprint = run.as_ref().ok().map(|run| run.fingerprint);
            merged.first = merged.first.or(fingerprint);
        });
        let added = header.sums.add_to(&mut merged.summary, runs);
        added.with_context(|| format!("cannot read {}", path.display()))?;
        merged.elapsed = merged.elapsed.saturating_add(Duration::from_millis(header.elapsed_ms));
        merged.jobs = merged.jobs.max(header.jobs);
    }
    Ok(merged)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_shards_use_slurm_array_syntax() {
        assert_eq!(ranges(&[3]), "3");
        assert_eq!(ranges(&[1, 2, 4, 7, 8, 9]), "1-2,4,7-9");
    }
}
