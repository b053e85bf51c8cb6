//! Reads and checks one history within the time and memory limits.

use std::path::Path;

use sim_core::Duration;
use sim_core::check::consistency::Anomaly;
use sim_histories::{
    Assumption, CheckRequest, Guarantee, HistoryError, Model, RecordedHistory, Settings,
    ShouldContinue, Verdict,
};

use super::promise::ConsistencyArg;
use super::{CheckError, found, model, open};
use crate::commands::args::CheckArgs;
use sim_record::run::catalogue::Catalogue;
use sim_record::run::memory::used;
use sim_record::run::stopwatch::Stopwatch;
use sim_view::judged::{CheckedHistory, ModelsByVerdict};

/// Checks a file, or the history in the folder of a test.
pub(super) fn judge(
    catalogue: &Catalogue,
    args: &CheckArgs,
    path: &Path,
) -> Result<CheckedHistory, CheckError> {
    let file = found::history(path).map_err(|wrong| CheckError::new(path, wrong))?;
    let (first, lacks_results) = check_file(catalogue, args, &file)?;
    if lacks_results && path.is_dir() {
        for other in found::alternatives(&file) {
            // Compare the operation counts, so that a truncated log is not mistaken for the whole history.
            if let Ok((mut judged, false)) = check_file(catalogue, args, &other)
                && judged.history.operations() == first.history.operations()
            {
                let text = format!(
                    "this file has the same history as {}, which omits some results",
                    first.file
                );
                judged.assumptions.push(Assumption::new("file", text));
                return Ok(judged);
            }
        }
    }
    Ok(first)
}

/// The verdict on a file, and whether it is unknown because the file omits results.
fn check_file(
    catalogue: &Catalogue,
    args: &CheckArgs,
    path: &Path,
) -> Result<(CheckedHistory, bool), CheckError> {
    let (file, source) = open(path)?;
    let wrong = |wrong: HistoryError| CheckError::new(path, wrong);
    let mut history = sim_histories::read(source, args.format).map_err(wrong)?;
    let (mut settings, requested) = chosen(catalogue, args, &history).map_err(wrong)?;
    settings.initial.clone_from(&args.initial);
    settings.infers_initial = args.infer_initial;
    settings.total = args.total;
    settings.budget = u64::MAX;
    settings.lists_anomalies = args.anomalies;
    let limits = Limits::new(args);
    let goes_on = || limits.goes_on();
    let mut checked = history.check(&settings, &goes_on).map_err(wrong)?;
    checked.assumptions.extend(requested);
    let (mut keeps, mut promises) = (None, ModelsByVerdict::default());
    if let Verdict::Violated(found) = &checked.verdict {
        if args.anomalies {
            promises = all(&mut history, &settings, &goes_on);
        }
        // No guarantee allows a read of a value that nothing wrote.
        if found.anomaly != Anomaly::GarbageRead.to_string() {
            keeps = settings.guarantee.weaker().into_iter().find(|weaker| {
                let limits = limits.beside();
                verdict(&mut history, &settings, *weaker, &|| limits.goes_on())
                    == Some(Verdict::Holds)
            });
        }
    }
    let why = match &checked.verdict {
        Verdict::Unknown(why) => why.clone(),
        _ => limits.reached(),
    };
    let judged = CheckedHistory {
        file,
        history,
        model: settings.model,
        consistency: settings.guarantee,
        verdict: checked.verdict,
        why,
        assumptions: checked.assumptions,
        notes: checked.notes,
        keeps,
        anomalies: checked.anomalies,
        promises,
    };
    Ok((judged, checked.lacks_results))
}

/// The model and the guarantee to check. If the file chose them, also returns the assumption that says so.
fn chosen(
    catalogue: &Catalogue,
    args: &CheckArgs,
    history: &RecordedHistory,
) -> Result<(Settings, Option<Assumption>), HistoryError> {
    let own = || catalogue.models().iter().copied().find(|model| model.describes(history));
    let model = args.model.as_ref().map(|name| model::find(catalogue, name)).transpose()?;
    let model: Model = match (model.or_else(own), args.consistency, history.requested_check()) {
        (Some(model), ..) => model,
        (None, None, Some(name)) => {
            let text = format!(
                "the right check is {name}, as in the simulated run (change this with \
                 --consistency or --model)"
            );
            return Ok((Settings::named(history, name)?, Some(Assumption::new("check", text))));
        }
        (None, ..) => CheckRequest::about(history)?.model,
    };
    Ok((ConsistencyArg::settings(args.consistency, history, model)?, None))
}

/// The verdict for another guarantee; `None` if that does not apply to the history.
fn verdict(
    history: &mut RecordedHistory,
    settings: &Settings,
    guarantee: Guarantee,
    goes_on: ShouldContinue<'_>,
) -> Option<Verdict> {
    let mut settings = settings.clone();
    (settings.guarantee, settings.lists_anomalies) = (guarantee, false);
    history.check(&settings, goes_on).ok().map(|checked| checked.verdict)
}

/// All guarantees that apply to the history, grouped by their verdicts.
fn all(
    history: &mut RecordedHistory,
    settings: &Settings,
    goes_on: ShouldContinue<'_>,
) -> ModelsByVerdict {
    let mut promises = ModelsByVerdict::default();
    // A workload has only its own guarantee.
    for guarantee in Guarantee::all().filter(|_| settings.model.promise().is_none()) {
        let list = match verdict(history, settings, guarantee, goes_on) {
            Some(Verdict::Holds) => &mut promises.kept,
            Some(Verdict::Violated(_)) => &mut promises.ruled_out,
            Some(Verdict::Exhausted | Verdict::Unknown(_)) => &mut promises.unknown,
            None => continue,
        };
        list.push(guarantee.name());
    }
    promises
}

/// The time and memory limits for checking a history.
struct Limits {
    watch: Stopwatch,
    budget: Duration,
    /// The memory limit in bytes. It is raised if the parsed history alone would exceed it.
    memory: usize,
}

impl Limits {
    fn new(args: &CheckArgs) -> Self {
        let megabytes = usize::try_from(args.memory).unwrap_or(usize::MAX);
        let allowed = megabytes.saturating_mul(1 << 20);
        let memory = allowed.max(used().saturating_add(allowed / 10));
        Self { watch: Stopwatch::start(), budget: args.budget, memory }
    }

    /// Tighter limits for an optional follow-up check, which may take as long as the work so far, or at least a second.
    fn beside(&self) -> Self {
        let spent = self.watch.elapsed();
        let until = spent.saturating_add(spent.max(Duration::from_secs(1)));
        Self { budget: until.min(self.budget), ..*self }
    }

    /// Describes which limit was reached.
    fn reached(&self) -> String {
        if self.watch.elapsed() < self.budget {
            let megabytes = self.memory >> 20;
            format!(
                "the search reached its memory limit of {megabytes} MB; raise it, for example with --memory {}",
                4 * megabytes
            )
        } else {
            format!("the search reached its time limit of {}; raise it with --budget", self.budget)
        }
    }

    fn goes_on(&self) -> bool {
        self.watch.elapsed() < self.budget && used() < self.memory
    }
}
