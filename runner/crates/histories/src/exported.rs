//! What a history from `sim replay --export` says about how to check it.
//!
//! A simulated run may guarantee less than linearizability, or have properties that no history shows. The default check
//! would then contradict the run. Such an export names the right check on its first line, or states that there is none.

use crate::{Guarantee, Model, Question, Recorded, Settings, Wrong, inapplicable};

/// The name with which an export states that no check reproduces the verdict of its run.
pub const NO_CHECK: &str = "none";

/// The remarks of an export. Histories from other sources have none.
#[derive(Default)]
pub(crate) struct Remarks {
    /// A workload, a consistency model, or [`NO_CHECK`].
    pub(crate) check: Option<String>,
    /// The number of operations that are marked to be skipped.
    pub(crate) skipped: usize,
}

impl Recorded {
    /// The check that the file asks for: a name for [`Settings::named`].
    #[must_use]
    pub fn requested_check(&self) -> Option<&str> {
        self.remarks.check.as_deref()
    }
}

impl Settings {
    /// The settings that check a history against the workload or the consistency model with this name.
    ///
    /// # Errors
    /// If the name is [`NO_CHECK`], is unknown, or does not apply to the history.
    pub fn named(history: &Recorded, name: &str) -> Result<Self, Wrong> {
        const HELP: &str = "to check it anyway, choose a check with --consistency or --model, such as \
                            --consistency linearizable for registers";
        if name == NO_CHECK {
            let what = "this history comes from a simulated run whose verdict `sim check` cannot reproduce";
            return Err(Wrong::whole(what, HELP));
        }
        if let Some(workload) = Model::workload(name) {
            return Ok(Question::of(history, workload).into());
        }
        let Some(guarantee) = Guarantee::all().find(|guarantee| guarantee.name() == name) else {
            return Err(Wrong::whole(
                format!("the file asks for the unknown check `{name}`"),
                HELP,
            ));
        };
        let usual = Self::from(Question::about(history)?);
        if !guarantee.applies_to(usual.model) {
            return Err(inapplicable(name, usual.model));
        }
        Ok(Self { guarantee, ..usual })
    }
}
