//! Adjusts the verdict when a simulated service makes calls that bypass the simulator, such as starting a real thread.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use sim_core::check::builtin;
use sim_core::process::host::Caveat;

use crate::outcome::Verdict;

/// The message prefix for runs that are inconclusive because a service made an unsimulated call.
pub(crate) const UNSIMULATED_CALL_PREFIX: &str = "sim cannot simulate this service, because ";

/// Returns the text of a warning up to its first colon. Warnings about similar calls share this prefix.
pub(crate) fn warning_topic(text: &str) -> &str {
    text.split_once(": ").map_or(text, |(subject, _)| subject)
}

/// Returns an inconclusive verdict to use instead of `verdict` if a call that bypassed the simulator could have caused
/// or hidden a violation. Returns `None` if `verdict` stands.
pub(super) fn overrule(verdict: &Verdict, caveats: &[Caveat]) -> Option<Verdict> {
    let caveat = caveats.iter().find(|caveat| match verdict {
        Verdict::Passed => caveat.can_hide_violation,
        Verdict::Violated(violation) => {
            // Recognise the violation that the engine reports when a real OS thread wakes a simulated task.
            let is_stray = violation.message.contains("was woken while that node was not running");
            caveat.can_cause_violation
                || is_stray && warning_topic(&caveat.text).ends_with("starts a thread")
        }
        Verdict::Inconclusive { .. } => false,
    })?;
    let why = format!("{UNSIMULATED_CALL_PREFIX}{}", caveat.text);
    Some(Verdict::Inconclusive { property: builtin::NO_PANIC, why })
}

/// Holds each seed's warnings until they are added to the summary. They cannot be stored in `RunOutcome`, because
/// adding a field to that public struct would be a breaking change.
#[derive(Clone, Default, Debug)]
pub(crate) struct WarningsBySeed(Arc<Mutex<BTreeMap<u64, Vec<String>>>>);

impl WarningsBySeed {
    pub(super) fn put(&self, seed: u64, caveats: Vec<Caveat>) {
        if !caveats.is_empty() {
            let texts = caveats.into_iter().map(|caveat| caveat.text).collect();
            self.0.lock().unwrap_or_else(PoisonError::into_inner).insert(seed, texts);
        }
    }

    pub(crate) fn take(&self, seed: u64) -> Vec<String> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).remove(&seed).unwrap_or_default()
    }
}
