//! Metadata that `sim replay --export` adds to a history to say how it should be checked.
//!
//! A simulated protocol may guarantee less than linearizability, or have properties that cannot be checked from a
//! history alone. Running the default check on its history could then give a different verdict than the simulation did.
//! To prevent this, the first line of the exported file names the check to use, or states that no check applies.

use crate::{
    CheckRequest, CheckSettings, ConsistencyGuarantee, HistoryError, Model, RecordedHistory,
    inapplicable,
};

/// The check name written to an exported history when no history check can reproduce the simulation's verdict.
pub const NO_CHECK: &str = "none";

/// The metadata in an exported history. It is empty for histories from other sources.
#[derive(Default)]
pub(crate) struct ExportMetadata {
    /// The check that should be applied to this history. This is the name of a workload or consistency model, or
    /// [`NO_CHECK`].
    pub(crate) check: Option<String>,
    /// The number of operations that are marked to be skipped.
    pub(crate) skipped: usize,
}

impl RecordedHistory {
    /// Returns the name of the check specified in the file's metadata, if any. The name can be passed to
    /// [`CheckSettings::named`].
    #[must_use]
    pub fn requested_check(&self) -> Option<&str> {
        self.metadata.check.as_deref()
    }
}

impl CheckSettings {
    /// Returns settings for checking a history against the named workload or consistency model.
    ///
    /// # Errors
    ///
    /// Returns an error if `name` is [`NO_CHECK`], is unknown, or names a check that does not apply to this history.
    pub fn named(history: &RecordedHistory, name: &str) -> Result<Self, HistoryError> {
        const HELP: &str = "to check it anyway, choose a check with --consistency or --model, such as \
                            --consistency linearizable for registers";
        if name == NO_CHECK {
            let what = "this history comes from a simulated run whose verdict `sim check` cannot reproduce";
            return Err(HistoryError::whole(what, HELP));
        }
        if let Some(workload) = Model::workload(name) {
            return Ok(CheckRequest::of(history, workload).into());
        }
        let Some(guarantee) =
            ConsistencyGuarantee::all().find(|guarantee| guarantee.name() == name)
        else {
            return Err(HistoryError::whole(
                format!("the file asks for the unknown check `{name}`"),
                HELP,
            ));
        };
        let usual = Self::from(CheckRequest::about(history)?);
        if !guarantee.applies_to(usual.model) {
            return Err(inapplicable(name, usual.model));
        }
        Ok(Self { guarantee, ..usual })
    }
}
