//! The implementation of `sim check`, which reports every assumption behind its verdict.
//!
//! [`RecordedHistory::verdict`] takes a history at face value. That is fine if the caller recorded the history and
//! knows that it is complete. A file from another tool, however, may leave things unspecified: initial values, a bank's
//! total balance, which reads are final, the order of events with equal timestamps, or the results of some operations.
//!
//! [`RecordedHistory::check`] fills each gap with a conventional assumption, and reports what it assumed. If the
//! history would pass only under some other assumption, the verdict is unknown.
//!
//! - `replies`: checks that each reply matches its request and that the history has at least one checkable reply. It
//!   also decides what a `nil` result means.
//! - `registers`: determines the initial values of registers.
//! - `workloads`: fills in missing details in the histories of the bank, counter, set, queue and log workloads.
//! - `ties`: orders the operations of one process that have equal timestamps.
//! - `uncommitted`: checks the read uncommitted isolation level.

#[cfg(test)]
mod damaged;
mod registers;
mod replies;
#[cfg(test)]
mod tests;
mod ties;
mod uncommitted;
mod workloads;

use clap::ValueEnum;
use sim_core::internal::check::workload::Anomaly;

use crate::{
    Call, CheckRequest, Consistency, FormattedOperation, HistoryError, Model, RecordedHistory,
    ShouldContinue, Verdict, ViolationExplanation,
};

/// A consistency model that [`RecordedHistory::check`] supports.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum ConsistencyGuarantee {
    /// One of the standard consistency models, which are listed in [`Consistency`].
    Consistency(Consistency),
    /// Read uncommitted (Adya's PL-1): there is no cycle of write-write dependencies between transactions.
    ReadUncommitted,
}

impl ConsistencyGuarantee {
    /// Iterates over all guarantees, in the order in which `--help` lists them.
    pub fn all() -> impl Iterator<Item = Self> {
        Consistency::value_variants().iter().flat_map(|&one| {
            let next = (one == Consistency::ReadCommitted).then_some(Self::ReadUncommitted);
            [Self::Consistency(one)].into_iter().chain(next)
        })
    }

    /// Returns the name used on the command line.
    #[must_use]
    pub fn name(self) -> String {
        match self {
            Self::Consistency(consistency) => consistency.name(),
            Self::ReadUncommitted => "read-uncommitted".to_owned(),
        }
    }

    /// Whether this guarantee is defined for the given data type.
    #[must_use]
    pub const fn applies_to(self, model: Model) -> bool {
        match self {
            Self::Consistency(consistency) => consistency.is_about(model),
            Self::ReadUncommitted => model.has_transactions(),
        }
    }

    /// Returns the commonly used guarantees that are weaker than `self`, from strongest to weakest.
    #[must_use]
    pub fn weaker(self) -> Vec<Self> {
        let Self::Consistency(consistency) = self else { return Vec::new() };
        let weaker = consistency.weaker();
        let is_isolation = *weaker.last().unwrap_or(&consistency) == Consistency::ReadCommitted;
        let last = is_isolation.then_some(Self::ReadUncommitted);
        weaker.iter().copied().map(Self::Consistency).chain(last).collect()
    }
}

/// Builds the error for a consistency model that is not defined for the given data type.
#[must_use]
pub fn inapplicable(consistency: &str, model: Model) -> HistoryError {
    let what = format!("{consistency} does not apply to the model {}", model.name());
    let help = match model.promise() {
        Some(guarantee) => format!("omit --consistency to check that {guarantee}"),
        None => {
            let all = ConsistencyGuarantee::all()
                .filter(|one| one.applies_to(model))
                .map(ConsistencyGuarantee::name);
            format!("choose one of {}", all.collect::<Vec<_>>().join(", "))
        }
    };
    HistoryError::whole(what, help)
}

/// The options of a check: the model to check against, and facts that the history does not record, such as initial
/// values.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct CheckSettings {
    /// The data type or workload.
    pub model: Model,
    /// The consistency model to check. A workload, such as `bank`, is checked against its own fixed guarantee instead.
    pub guarantee: ConsistencyGuarantee,
    /// The initial value of every register or counter, in EDN.
    pub initial: Option<String>,
    /// Whether to infer each register's initial value from the first reads of that register.
    pub infers_initial: bool,
    /// For the `bank` workload, the total that the account balances must add up to.
    pub total: Option<i64>,
    /// The maximum amount of work that each search for a valid order of operations may do. See
    /// [`CheckRequest::budget`].
    pub budget: u64,
    /// Whether to list all of the history's anomalies if the check finds a violation.
    pub lists_anomalies: bool,
    /// Whether to list a valid order of the operations if the history is linearizable.
    pub lists_order: bool,
    /// Whether a register that a read reports as `nil` was empty. By Jepsen's convention, the result is unknown instead.
    pub nil_is_empty: bool,
}

impl From<CheckRequest> for CheckSettings {
    fn from(CheckRequest { model, consistency, initial, budget }: CheckRequest) -> Self {
        Self {
            model,
            guarantee: ConsistencyGuarantee::Consistency(consistency),
            initial,
            infers_initial: false,
            total: None,
            budget,
            lists_anomalies: false,
            lists_order: false,
            nil_is_empty: false,
        }
    }
}

/// The result of [`RecordedHistory::check`]: a verdict, together with the assumptions behind it and any anomalies.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct CheckReport {
    /// Whether the history satisfies the guarantee.
    pub verdict: Verdict,
    /// The assumptions that the checker made.
    pub assumptions: Vec<Assumption>,
    /// Anomalies that the guarantee allows, such as stale reads of an eventually consistent set.
    pub notes: Vec<ViolationExplanation>,
    /// If the history violates the guarantee and [`CheckSettings::lists_anomalies`] is set, this lists all of its
    /// anomalies.
    pub anomalies: Vec<ViolationExplanation>,
    /// Whether the check was inconclusive because the file does not record the results of operations. Another file from
    /// the same test may contain those results.
    pub lacks_results: bool,
    /// If the history is linearizable and [`CheckSettings::lists_order`] is set, the operations that took effect, in a
    /// valid order.
    pub order: Vec<FormattedOperation>,
    /// The kind of each anomaly, if they were found by the checker of a workload.
    kinds: Vec<Anomaly>,
}

impl CheckReport {
    fn new(verdict: Verdict) -> Self {
        let (assumptions, notes, anomalies) = (Vec::new(), Vec::new(), Vec::new());
        Self {
            verdict,
            assumptions,
            notes,
            anomalies,
            lacks_results: false,
            order: Vec::new(),
            kinds: Vec::new(),
        }
    }

    /// Returns the first violation, skipping the anomalies of a workload that `is_proven` rejects. Later ones are only
    /// known if [`CheckSettings::lists_anomalies`] is set.
    pub fn first_violation(
        &self,
        is_proven: &dyn Fn(Anomaly) -> bool,
    ) -> Option<&ViolationExplanation> {
        let Verdict::Violated(first) = &self.verdict else { return None };
        if self.kinds.first().is_none_or(|kind| is_proven(*kind)) {
            return Some(first);
        }
        self.anomalies.get(self.kinds.iter().position(|kind| is_proven(*kind))?)
    }

    fn assuming(mut self, name: &'static str, text: impl Into<String>) -> Self {
        self.assumptions.push(Assumption::new(name, text));
        self
    }

    const fn is_violated(&self) -> bool {
        matches!(self.verdict, Verdict::Violated(_))
    }
}

/// A fact that the checker had to assume because the history does not record it, such as a register's initial value.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Assumption {
    /// A machine-readable name, such as `initial`, `total` or `final_reads`.
    pub name: &'static str,
    /// A human-readable description.
    pub text: String,
}

impl Assumption {
    /// Creates an assumption from a machine-readable name and a human-readable description.
    pub fn new(name: &'static str, text: impl Into<String>) -> Self {
        Self { name, text: text.into() }
    }
}

impl RecordedHistory {
    /// Checks a history from an outside source, and reports the assumptions behind the verdict. The search gives up
    /// soon after `should_continue` returns `false`.
    ///
    /// ```
    /// use sim_histories::{CheckRequest, CheckSettings, Verdict};
    ///
    /// // Nothing wrote the 3, so the verdict depends on the initial value.
    /// let file = "{:process 0, :type :invoke, :f :read, :value nil}
    ///             {:process 0, :type :ok, :f :read, :value 3}";
    /// let mut history = sim_histories::read(file.as_bytes(), None).expect("a Jepsen history");
    /// let mut settings = CheckSettings::from(CheckRequest::about(&history).expect("a register"));
    /// let checked = history.check(&settings, &|| true).expect("the settings apply");
    /// assert!(matches!(checked.verdict, Verdict::Unknown(_)));
    /// settings.initial = Some("3".into());
    /// let checked = history.check(&settings, &|| true).expect("the settings apply");
    /// assert_eq!(checked.verdict, Verdict::Holds);
    /// ```
    ///
    /// # Errors
    ///
    /// Returns an error if the history contains operations that the model does not support, or if the settings do not
    /// apply to the model.
    pub fn check(
        &mut self,
        settings: &CheckSettings,
        should_continue: ShouldContinue<'_>,
    ) -> Result<CheckReport, HistoryError> {
        let model = settings.model;
        match settings.guarantee {
            ConsistencyGuarantee::Consistency(consistency) => self.supports(model, consistency)?,
            other if other.applies_to(model) => {}
            other => return Err(inapplicable(&other.name(), model)),
        }
        if settings.total.is_some() && !workloads::is_bank(model) {
            let what = format!("--total does not apply to the model {}", model.name());
            return Err(HistoryError::whole(what, "omit it, or pass --model bank"));
        }
        let has_order = settings.guarantee
            == ConsistencyGuarantee::Consistency(Consistency::Linearizable)
            && !matches!(model, Model::Specified(_));
        if settings.lists_order && !has_order {
            let what = "--order only applies to the linearizability of a register, key-value store, set, queue or lock";
            return Err(HistoryError::whole(what, "omit it"));
        }
        let (calls, nil) = replies::with_nil_resolved(self, model, settings.nil_is_empty);
        let mut checked = self.with_calls(calls, |history| {
            let checked =
                ties::check(history, &|history| history.check_model(settings, should_continue))?;
            Ok::<_, HistoryError>(replies::review(history, model, checked))
        })?;
        checked.assumptions.extend(nil);
        checked.assumptions.extend(replies::failed_timeout(self, &checked.verdict));
        if self.metadata.skipped > 0 {
            let text = format!(
                "the operations marked `sim_skip` ({} in total) have no effect on the others",
                self.metadata.skipped
            );
            checked = checked.assuming("skipped", text);
        }
        let is_used = registers::has_registers(model) || workloads::is_counter(model);
        if settings.initial.is_some() && !is_used {
            let text = "--initial is ignored, because this check always starts from an empty state";
            checked = checked.assuming("initial", text);
        }
        match &checked.verdict {
            Verdict::Violated(first) if settings.lists_anomalies => {
                if checked.anomalies.is_empty() {
                    checked.anomalies.push(first.clone());
                }
                if model.promise().is_none() && !should_continue() {
                    let text = "there are no further anomalies, although the search for them reached its limit";
                    checked = checked.assuming("anomalies", text);
                }
            }
            _ => checked.anomalies.clear(),
        }
        Ok(checked)
    }

    /// Dispatches to the checker for the selected model.
    fn check_model(
        &mut self,
        settings: &CheckSettings,
        should_continue: ShouldContinue<'_>,
    ) -> Result<CheckReport, HistoryError> {
        match (settings.model, settings.model.workload_info()) {
            (_, Some(info)) => workloads::check(self, info.workload, settings),
            (Model::Specified(_), None) => {
                let request = CheckRequest::of(self, settings.model);
                let request = CheckRequest { budget: settings.budget, ..request };
                Ok(CheckReport::new(self.verdict_while(&request, should_continue)?))
            }
            _ => registers::check(self, settings, should_continue),
        }
    }

    /// Runs the closure `run`. If `calls` is `Some`, it replaces the history's calls for the duration of the closure.
    fn with_calls<T>(&mut self, calls: Option<Vec<Call>>, run: impl FnOnce(&mut Self) -> T) -> T {
        let Some(calls) = calls else { return run(self) };
        let recorded = std::mem::replace(&mut self.calls, calls);
        let result = run(self);
        self.calls = recorded;
        result
    }
}

/// Joins the first few items into an English list, ending with "and N more" if there are others.
fn abbreviated_list(items: impl ExactSizeIterator<Item = String>) -> String {
    const SHOWN: usize = 5;
    let hidden = items.len().saturating_sub(SHOWN);
    let mut shown: Vec<String> = items.take(SHOWN).collect();
    let last = if hidden > 0 { Some(format!("{hidden} more")) } else { shown.pop() };
    let last = last.unwrap_or_default();
    if shown.is_empty() { last } else { format!("{} and {last}", shown.join(", ")) }
}
