//! The `sim explore` command, which searches every possible run of a small scenario for property violations.

mod findings;
mod settings;

use std::io::Write as _;
use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;
use std::sync::atomic::Ordering;

use anyhow::{anyhow, bail};
use sim_core::Duration;
use sim_core::explore::Exploration;
use sim_core::internal::explore::{
    Counterexample, LinkOrder, SearchLimits, SearchProgress, SearchReport, SearchResult, StopReason,
};
use sim_core::report::Reason;
use sim_run::catalogue::Catalogue;
use sim_run::process::memory::used;
use sim_run::process::stopwatch::per_second;
use sim_run::process::{panics, signals};
use sim_run::scenario::RunnableScenario;
use sim_run::trace::text_trace_options::TextTraceOptions;
use sim_scenario::ScenarioSource;
use sim_search::explore::ThreadedExecutor;
use sim_search::progress::{Spinner, StatusLine};
use sim_search::shrink::{
    self, FailureOrigin, ReferenceImplementation, ScenarioHeader, SharedBestResult, ShrinkOptions,
};
use sim_text::durations::spent;
use sim_text::words::{WIDTH, grouped, many, wrapped};
use sim_text::{outputs, paths};
use sim_view::invocation::CommandPrefix;
use sim_view::terminal::{BufferedStdout, ColorMode, columns};
use sim_view::text_trace;

use self::findings::ExplorationResults;
use crate::args::{ExploreArgs, threads};
use crate::console::labelled;
use crate::input::{cells, read};
use crate::results;

pub(crate) fn explore(
    catalogue: &Catalogue,
    args: &ExploreArgs,
    color: ColorMode,
) -> anyhow::Result<u8> {
    let source = read(catalogue, &args.scenario)?;
    let (given, mut out) = (source.overrides.len(), BufferedStdout::new(color));
    for (place, cell) in cells(source)?.iter().enumerate() {
        if cell.overrides.len() > given {
            out.print((place > 0).then(String::new))?;
            out.print(labelled("cell", &cell.overrides[given..].join(", ")))?;
        }
        let code = explore_one(catalogue, args, cell, &mut out)?;
        if code != 0 {
            return Ok(code);
        }
    }
    Ok(0)
}

/// Explores a scenario that has no `matrix`. Returns the exit code.
fn explore_one(
    catalogue: &Catalogue,
    args: &ExploreArgs,
    source: &ScenarioSource,
    out: &mut BufferedStdout,
) -> anyhow::Result<u8> {
    let (scenario, jobs) = (catalogue.prepare(source)?, threads(args.jobs));
    let mut findings = ExplorationResults::new(&scenario);
    let mut elapsed = Duration::ZERO;
    // A search stops at the first violation that it finds. If the scenario expects that violation, search again to
    // check the remaining properties.
    let (found, order) = loop {
        let (exploration, depth) =
            scenario.exploration(findings.open()).map_err(|why| anyhow!(why))?;
        let order = exploration.link_order();
        let limits = SearchLimits { depth, memory: args.memory << 20 };
        let (explored, took) = search(exploration, &limits, jobs, args.quiet)?;
        elapsed = elapsed + took;
        if let StopReason::Violated(counterexample) = &explored.found.ending {
            let example =
                CounterexampleWriter { catalogue, args, source, counterexample, order, jobs };
            if let Some(reason) = example.show(&scenario, explored.found.depth, out)? {
                findings.add_undecided(&reason);
                break (explored.found, order);
            }
        }
        if !findings.add(&explored) {
            break (explored.found, order);
        }
    };
    let (verdict, code) = findings.verdict(&found);
    let notes = no_violation_hints(catalogue, source, &scenario, &found.ending);
    out.print(settings::describe(source, order))?;
    out.print(statistics(&found, elapsed, jobs).into_iter().chain(notes).chain(verdict))?;
    Ok(code)
}

/// Returns hints that tell the user why the search may have failed to find a violation.
fn no_violation_hints(
    catalogue: &Catalogue,
    source: &ScenarioSource,
    scenario: &RunnableScenario,
    ending: &StopReason,
) -> Vec<String> {
    if !matches!(ending, StopReason::Complete | StopReason::TooDeep) {
        return Vec::new();
    }
    let timer = scenario.expectations().words.timers.first().copied();
    let timer = timer.filter(|_| !source.has(&["explore", "timers"])).map(|timer| {
        format!(
            "note: no timer fired, because only timers listed under `explore` may fire; try \
             --set explore.timers.{timer}=1"
        )
    });
    let flaw = catalogue.flaw_of(scenario, &source.text);
    let flaw = flaw.filter(|_| scenario.expectations().violated.is_empty()).map(|flaw| {
        format!("note: the flaw {} is switched on, but caused no violation", flaw.name)
    });
    timer.into_iter().chain(flaw).flat_map(|note| wrapped(&note, WIDTH)).collect()
}

/// Runs the search, and returns its result and the elapsed wall-clock time.
fn search(
    exploration: Exploration,
    limits: &SearchLimits,
    jobs: usize,
    is_quiet: bool,
) -> anyhow::Result<(SearchReport, Duration)> {
    let stop = signals::install_handlers();
    let mut line = StatusLine::new(is_quiet);
    // The search's estimate of its memory use leaves out heap allocations inside protocol states, so also monitor how
    // much memory the process is using.
    let (before, mut is_full) = (used(), false);
    let run = || {
        exploration.explore(limits, &ThreadedExecutor(jobs), |at| {
            line.update(|elapsed| progress(at, elapsed));
            is_full = used().saturating_sub(before) as u64 > limits.memory;
            if is_full || stop.load(Ordering::Relaxed) {
                return ControlFlow::Break(());
            }
            ControlFlow::Continue(())
        })
    };
    let (searched, place) = panics::quietly(|| catch_unwind(AssertUnwindSafe(run)));
    let elapsed = line.over();
    let mut explored = searched.map_err(|panic| {
        let (place, message) = (place.unwrap_or_default(), panics::payload_message(&*panic));
        anyhow!("the search panicked at {place}: {message}. This is a bug in sim")
    })??;
    if is_full && explored.found.ending == StopReason::Stopped {
        explored.found.ending = StopReason::OutOfMemory;
    }
    Ok((explored, elapsed))
}

/// Formats the progress line.
fn progress(at: &SearchProgress, elapsed: Duration) -> String {
    let found = format!("{}, depth {}", many(at.states, "state"), at.depth);
    let (next, rate) = (grouped(at.frontier), grouped(per_second(at.states, elapsed)));
    format!("{found}, {next} queued, {rate}/s, {} MB", grouped(at.memory >> 20))
}

/// Saves a counterexample and prints its trace.
struct CounterexampleWriter<'a> {
    catalogue: &'a Catalogue,
    args: &'a ExploreArgs,
    source: &'a ScenarioSource,
    counterexample: &'a Counterexample,
    order: LinkOrder,
    jobs: usize,
}

impl CounterexampleWriter<'_> {
    /// Saves the counterexample as a scenario, then runs it and prints the trace.
    ///
    /// The search stops at any panic. If the run shows that the simulator is to blame for it, this returns the reason and
    /// saves nothing.
    fn show(
        &self,
        scenario: &RunnableScenario,
        steps: u32,
        out: &mut BufferedStdout,
    ) -> anyhow::Result<Option<Reason>> {
        let Counterexample { property, message, .. } = self.counterexample;
        let text = scenario.retell(&self.source.text, self.counterexample);
        let path = self.place();
        outputs::check(&path, &[&self.source.path])?;
        let retold = self.catalogue.prepare(&ScenarioSource::new(path.clone(), text.clone()))?;
        let outcome = retold.worker().run(0);
        if let Some((_, reason)) = outcome.undecided() {
            return Ok(Some(reason.clone()));
        }
        if outcome.violated().is_none_or(|(violated, _)| violated != *property) {
            bail!(
                "the search found a violation of {property} ({message}), but the generated \
                 scenario does not reproduce it. This is a bug in sim:\n{text}"
            );
        }
        let flaw = self.catalogue.flaw_of(&retold, &text);
        // Removing an entry from the schedule could let a message overtake another on an ordered link.
        let finish = if self.order == LinkOrder::Any { shrink::tidy } else { shrink::unchanged };
        let tidied = finish(&ShrinkOptions {
            catalogue: self.catalogue,
            has_drawn_faults: false,
            drawn_sizes: None,
            is_regression: false,
            control: &ReferenceImplementation::of_scenario(&text),
            text,
            seed: 0,
            outcome,
            property,
            jobs: self.jobs,
            needs_faults: false,
            time: Duration::from_secs(20),
            runs: u64::MAX,
            stop: signals::install_handlers(),
            progress: &Spinner::new(self.args.quiet, "initial run"),
            known: &SharedBestResult::default(),
        });
        let Some(violation) = tidied.outcome().violation() else {
            unreachable!("the shrinker only keeps runs that violate the property")
        };
        let (shown, seed) = (paths::shown(&path), tidied.seed());
        let opening = ScenarioHeader {
            property,
            message: &violation.message,
            flaw,
            from: &paths::anywhere(&self.source.path),
            overrides: &self.source.overrides,
            origin: FailureOrigin::Search { steps },
            replay: &CommandPrefix::portable().replay(&paths::anywhere(&path), seed, &[]),
        };
        let is_lesson = self.args.lesson || scenario.expectations().violated.contains(property);
        let text = tidied.text(&opening.about(), is_lesson);
        let origin = super::shrink::file_origin(self.source, property);
        results::write_scenario(
            self.source,
            &path,
            &origin,
            &format!("{}{text}", opening.comment(&tidied)),
        )?;
        let written = self.catalogue.prepare(&ScenarioSource::read(&path)?.located())?;
        let width = columns().unwrap_or(WIDTH);
        let options = TextTraceOptions {
            everything: true,
            color: out.is_colored(),
            width,
            ..TextTraceOptions::default()
        };
        text_trace::write(&written, seed, None, &options, out)?;
        let replay = CommandPrefix::of_this_process().replay(&shown, seed, &[]);
        writeln!(out, "\nfile        {shown}\nto replay it:\n  {replay}\n")?;
        Ok(None)
    }

    /// Returns the path of the file to save the counterexample in.
    fn place(&self) -> PathBuf {
        let name = format!("{}-explored.yaml", self.counterexample.property);
        let usual = || results::default_failures_folder(self.source).join(name);
        self.args.out.clone().unwrap_or_else(usual)
    }
}

/// Formats the size and cost of the search.
fn statistics(found: &SearchResult, elapsed: Duration, jobs: usize) -> Vec<String> {
    let stand_for = match found.namings {
        1 => String::new(),
        ways => format!(
            ", representing {} (interchangeable nodes can be permuted in {ways} ways)",
            grouped(found.stand_for)
        ),
    };
    let mut lines = vec![
        format!("states      {}{stand_for}", grouped(found.states)),
        format!("steps       {}, maximum depth {}", grouped(found.transitions), found.depth),
    ];
    let reached: Vec<&str> = found.points.iter().copied().collect();
    if !reached.is_empty() {
        lines.extend(labelled("coverage", &format!("points reached: {}", reached.join(", "))));
    }
    let rate = grouped(per_second(found.states, elapsed));
    let (threads, memory) = (many(jobs as u64, "thread"), grouped((found.memory >> 20).max(1)));
    lines.push(format!("took        {}, {threads}, {rate} states/s, {memory} MB", spent(elapsed)));
    lines.push(String::new());
    lines
}
