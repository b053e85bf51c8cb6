//! Reads and checks one history within the time and memory limits.

use std::path::Path;

use sim_histories::{
    Assumption, CheckRequest, CheckSettings, HistoryError, Model, RecordedHistory, Verdict,
};
use sim_run::catalogue::Catalogue;
use sim_view::check_report::{CheckedHistory, ModelsByVerdict};

use super::limits::ResourceLimits;
use super::{CheckError, evidence, jepsen_folder, open, weaker};
use crate::args::CheckArgs;
use crate::args::check::consistency::ConsistencyArg;
use crate::args::check::model;

/// A history that has its verdict, but has not been checked against other consistency models yet.
pub(super) struct DecidedHistory {
    pub(super) report: CheckedHistory,
    settings: CheckSettings,
    limits: ResourceLimits,
    /// Whether the verdict is unknown because the file omits the results of some operations.
    lacks_results: bool,
}

impl DecidedHistory {
    /// Completes the report of a violation with the consistency models that do hold.
    pub(super) fn with_weaker_models(self, args: &CheckArgs) -> CheckedHistory {
        let Self { mut report, settings, limits, .. } = self;
        weaker::search(&mut report, &settings, args.files.len(), &|| limits.should_continue());
        report
    }
}

/// Checks the history at `path`, which is either a file or a Jepsen test folder.
pub(super) fn check(
    catalogue: &Catalogue,
    args: &CheckArgs,
    path: &Path,
) -> Result<DecidedHistory, CheckError> {
    let file = jepsen_folder::history(path).map_err(|error| CheckError::new(path, error))?;
    let first = check_file(catalogue, args, &file)?;
    if first.lacks_results && path.is_dir() {
        for other in jepsen_folder::alternatives(&file) {
            // Only use the alternative file if it has as many operations as the first file, so that a truncated log is
            // not mistaken for the whole history.
            if let Ok(mut checked) = check_file(catalogue, args, &other)
                && !checked.lacks_results
                && checked.report.history.operations() == first.report.history.operations()
            {
                let text = format!(
                    "this file has the same history as {}, which omits some results",
                    first.report.file
                );
                checked.report.assumptions.push(Assumption::new("file", text));
                return Ok(checked);
            }
        }
    }
    Ok(first)
}

/// Checks one history file.
fn check_file(
    catalogue: &Catalogue,
    args: &CheckArgs,
    path: &Path,
) -> Result<DecidedHistory, CheckError> {
    let (file, source) = open(path)?;
    let error = |error: HistoryError| CheckError::new(path, error);
    let mut limits = ResourceLimits::new(args);
    let Some(read) = limits.read(source, |source| sim_histories::read(source, args.format)) else {
        return Err(CheckError::Unread { name: file, why: limits.describe_exceeded() });
    };
    let mut history = read.map_err(error)?;
    let (mut settings, requested) = select_settings(catalogue, args, &history).map_err(error)?;
    settings.initial.clone_from(&args.initial);
    settings.infers_initial = args.infer_initial;
    settings.total = args.total;
    settings.budget = u64::MAX;
    settings.lists_anomalies = args.anomalies;
    settings.lists_order = args.order;
    settings.nil_is_empty = args.nil_is_empty;
    let should_continue = || limits.should_continue();
    let mut checked = history.check(&settings, &should_continue).map_err(error)?;
    checked.assumptions.extend(requested);
    let verified = (checked.verdict == Verdict::Holds).then(|| history.verified(settings.model));
    if let Some(verified) = &verified {
        evidence::review(&history, verified, args.evidence, &mut checked);
    }
    let why = match &checked.verdict {
        Verdict::Unknown(why) => why.clone(),
        Verdict::Exhausted => limits.describe_exceeded(),
        Verdict::Holds | Verdict::Violated(_) => String::new(),
    };
    let report = CheckedHistory {
        file,
        history,
        model: settings.model,
        consistency: settings.guarantee,
        verdict: checked.verdict,
        why,
        verified,
        assumptions: checked.assumptions,
        notes: checked.notes,
        order: checked.order,
        keeps: None,
        weaker_undecided: Vec::new(),
        anomalies: checked.anomalies,
        promises: ModelsByVerdict::default(),
    };
    Ok(DecidedHistory { report, settings, limits, lacks_results: checked.lacks_results })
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
