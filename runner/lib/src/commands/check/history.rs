//! Reads and checks one history within the time and memory limits.

use std::path::Path;

use sim_core::Duration;
use sim_core::check::consistency::Anomaly;
use sim_histories::{
    Assumption, CheckRequest, CheckSettings, ConsistencyGuarantee, HistoryError, Model,
    RecordedHistory, ShouldContinue, Verdict,
};

use super::consistency::ConsistencyArg;
use super::{CheckError, jepsen_folder, model, open};
use crate::commands::args::CheckArgs;
use sim_record::run::catalogue::Catalogue;
use sim_record::run::memory::used;
use sim_record::run::stopwatch::Stopwatch;
use sim_view::check_report::{CheckedHistory, ModelsByVerdict};

/// Checks the history at `path`, which is either a file or a Jepsen test folder.
pub(super) fn check(
    catalogue: &Catalogue,
    args: &CheckArgs,
    path: &Path,
) -> Result<CheckedHistory, CheckError> {
    let file = jepsen_folder::history(path).map_err(|error| CheckError::new(path, error))?;
    let (first, lacks_results) = check_file(catalogue, args, &file)?;
    if lacks_results && path.is_dir() {
        for other in jepsen_folder::alternatives(&file) {
            // Only use the alternative file if it has as many operations as the first file, so that a truncated log is
            // not mistaken for the whole history.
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

/// Checks one history file. The returned flag is true if the verdict is unknown because the file omits the results of
/// some operations.
fn check_file(
    catalogue: &Catalogue,
    args: &CheckArgs,
    path: &Path,
) -> Result<(CheckedHistory, bool), CheckError> {
    let (file, source) = open(path)?;
    let error = |error: HistoryError| CheckError::new(path, error);
    let mut history = sim_histories::read(source, args.format).map_err(error)?;
    let (mut settings, requested) = select_settings(catalogue, args, &history).map_err(error)?;
    settings.initial.clone_from(&args.initial);
    settings.infers_initial = args.infer_initial;
    settings.total = args.total;
    settings.budget = u64::MAX;
    settings.lists_anomalies = args.anomalies;
    let limits = ResourceLimits::new(args);
    let should_continue = || limits.should_continue();
    let mut checked = history.check(&settings, &should_continue).map_err(error)?;
    checked.assumptions.extend(requested);
    let (mut keeps, mut promises) = (None, ModelsByVerdict::default());
    if let Verdict::Violated(found) = &checked.verdict {
        if args.anomalies {
            promises = all(&mut history, &settings, &should_continue);
        }
        // Look for a weaker guarantee that does hold. Skip this if a read returned a value that was never written,
        // because no guarantee allows that.
        if found.anomaly != Anomaly::GarbageRead.to_string() {
            keeps = settings.guarantee.weaker().into_iter().find(|weaker| {
                let limits = limits.for_follow_up();
                verdict(&mut history, &settings, *weaker, &|| limits.should_continue())
                    == Some(Verdict::Holds)
            });
        }
    }
    let why = match &checked.verdict {
        Verdict::Unknown(why) => why.clone(),
        _ => limits.describe_exceeded(),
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

/// Selects the data model and the consistency guarantee to check. If they are taken from the history file rather than
/// the command line, this also returns an `Assumption`, which is a note that tells the user what was chosen.
fn select_settings(
    catalogue: &Catalogue,
    args: &CheckArgs,
    history: &RecordedHistory,
) -> Result<(CheckSettings, Option<Assumption>), HistoryError> {
    let own = || catalogue.models().iter().copied().find(|model| model.describes(history));
    let model = args.model.as_ref().map(|name| model::find(catalogue, name)).transpose()?;
    let model: Model = match (model.or_else(own), args.consistency, history.requested_check()) {
        (Some(model), ..) => model,
        (None, None, Some(name)) => {
            let text = format!(
                "the right check is {name}, as in the simulated run (change this with \
                 --consistency or --model)"
            );
            return Ok((
                CheckSettings::named(history, name)?,
                Some(Assumption::new("check", text)),
            ));
        }
        (None, ..) => CheckRequest::about(history)?.model,
    };
    Ok((ConsistencyArg::settings(args.consistency, history, model)?, None))
}

/// Checks the history against `guarantee` instead of the one in `settings`. Returns `None` if that guarantee does not
/// apply to the history.
fn verdict(
    history: &mut RecordedHistory,
    settings: &CheckSettings,
    guarantee: ConsistencyGuarantee,
    should_continue: ShouldContinue<'_>,
) -> Option<Verdict> {
    let mut settings = settings.clone();
    (settings.guarantee, settings.lists_anomalies) = (guarantee, false);
    history.check(&settings, should_continue).ok().map(|checked| checked.verdict)
}

/// Checks the history against every applicable guarantee, and groups the guarantees by their verdicts.
fn all(
    history: &mut RecordedHistory,
    settings: &CheckSettings,
    should_continue: ShouldContinue<'_>,
) -> ModelsByVerdict {
    let mut promises = ModelsByVerdict::default();
    // Do not check any of these guarantees for a workload such as Jepsen's `bank`, which can only be checked against
    // its own specific guarantee.
    for guarantee in ConsistencyGuarantee::all().filter(|_| settings.model.promise().is_none()) {
        let list = match verdict(history, settings, guarantee, should_continue) {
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
struct ResourceLimits {
    watch: Stopwatch,
    budget: Duration,
    /// The memory limit in bytes. This can be higher than `--memory`, so that the search still has some room when the
    /// parsed history takes up most of the allowed memory.
    memory: usize,
}

impl ResourceLimits {
    fn new(args: &CheckArgs) -> Self {
        let megabytes = usize::try_from(args.memory).unwrap_or(usize::MAX);
        let allowed = megabytes.saturating_mul(1 << 20);
        let memory = allowed.max(used().saturating_add(allowed / 10));
        Self { watch: Stopwatch::start(), budget: args.budget, memory }
    }

    /// Returns tighter limits for an optional follow-up check. The follow-up is allowed as much time as has been spent
    /// so far, or one second if that is longer.
    fn for_follow_up(&self) -> Self {
        let spent = self.watch.elapsed();
        let until = spent.saturating_add(spent.max(Duration::from_secs(1)));
        Self { budget: until.min(self.budget), ..*self }
    }

    /// Describes which limit was reached.
    fn describe_exceeded(&self) -> String {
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

    fn should_continue(&self) -> bool {
        self.watch.elapsed() < self.budget && used() < self.memory
    }
}
