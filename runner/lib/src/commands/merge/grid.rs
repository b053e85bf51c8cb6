//! Merges the shards of a matrix or a table, cell by cell.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::bail;
use sim_core::Duration;
use sim_run::process::signals;
use sim_run::process::stopwatch::Stopwatch;
use sim_search::shards::GridCell;
use sim_text::paths;
use sim_view::report::SweepReport;

use super::{Merge, Shards, describe_failures, merge_shards};
use crate::commands::fault_table::SavedTable;
use crate::commands::matrix::{Grid, GridOptions, GridResults};
use crate::commands::planned::SweepPlan;
use crate::results::ResultsFolder;

/// Merges the shards of each cell, and writes the results to `out`. Until `ends` is dropped, a signal ends the process.
pub(super) fn merge(
    merge: &Merge<'_>,
    (cells, mut out): (BTreeMap<usize, Shards>, ResultsFolder),
    ends: impl Sized,
) -> anyhow::Result<u8> {
    let Merge { catalogue, args, reports, invocation, source } = *merge;
    let sample = &cells.values().next().expect("the grid was read from a shard").sweep;
    let GridCell { of, seeds, .. } = sample.cell.clone().expect("the sweep is a cell");
    let (plan, table) = (SweepPlan::of(catalogue, source, true)?, &mut None);
    let grid = match &plan {
        SweepPlan::Grid(matrix, cells) => Some(Grid { matrix, cells, faults: None }),
        SweepPlan::EachFault(plan) => {
            let progress = (args.quiet, signals::install_handlers());
            let saved = SavedTable::new(catalogue, (source, plan), (seeds, &out), progress)?;
            out = saved.folder().clone();
            Some(table.insert(saved).grid())
        }
        SweepPlan::Sweep(_) => None,
    };
    let is_same = |grid: &Grid<'_>| {
        let mut stored = cells.values().filter_map(|it| it.sweep.cell.as_ref());
        grid.cells.len() == of
            && stored.all(|it| {
                it.text.as_ref().is_none_or(|hash| *hash == GridCell::hash(&grid.cells[it.index].0))
            })
    };
    let Some(grid) = grid.filter(is_same) else {
        bail!(
            "{} has other cells here than in its shards\n\
             help: merge with the build and the programs that ran them",
            sample.scenario.path
        );
    };

    // A shard is only complete if it has written a file for every cell.
    let (mut merged, mut missing) = (Vec::new(), BTreeSet::new());
    for (index, (_, scenario)) in grid.cells.iter().enumerate() {
        let Some(Shards { sweep, files }) = cells.get(&index) else {
            missing.extend(1..=sample.of);
            continue;
        };
        let absent = (1..=sweep.of).filter(|slice| !files.contains_key(slice));
        missing.extend(absent.map(|slice| sweep.shard_of(slice).number));
        merged.push((index, sweep, merge_shards(catalogue, scenario, sweep, files.values())?));
    }
    if !missing.is_empty() {
        let failures = merged.iter().flat_map(|(index, _, shards)| {
            let ((source, scenario), summary) = (&grid.cells[*index], &shards.summary);
            let path = paths::shown(&source.path);
            let cell = SweepReport::interim(&path, source, scenario, summary).scenario();
            describe_failures(&cell, summary, invocation)
        });
        let found = merged.iter().find_map(|(.., shards)| shards.summary.violation_reason());
        return merge.report_missing(sample, &Vec::from_iter(missing), failures.collect(), found);
    }

    let options = GridOptions {
        catalogue,
        scenario: (source, &source.text),
        out,
        max_failures: sample.max_failures,
        prune: args.prune,
        fail_fast: false,
        is_verbose: args.verbose,
        jobs: merged.iter().map(|(.., shards)| shards.jobs).max().unwrap_or(1),
        budget: None,
        reports,
        invocation,
    };
    let (mut results, mut total) =
        (GridResults::new(grid, options, Stopwatch::start())?, Duration::ZERO);
    for (index, sweep, shards) in merged {
        let ((source, scenario), elapsed) = (&grid.cells[index], shards.elapsed);
        let conclusion =
            merge.conclude((source, scenario), sweep, shards, grid.trusts_determinism(index))?;
        let _writes = signals::begin_writing_results();
        results.add(&conclusion, elapsed)?;
        total = total.saturating_add(elapsed);
        if results.is_over() {
            break;
        }
    }
    drop(ends);
    reports.add(results.report(total)?)?;
    reports.finish()
}
