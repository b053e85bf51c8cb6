//! How the calls that a service makes outside the simulation affect the verdict.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use sim_core::check::builtin;
use sim_core::process::host::Caveat;

use crate::outcome::Verdict;

/// The message prefix for runs that are inconclusive because a service made an unsimulated call.
pub(crate) const ESCAPED: &str = "sim cannot simulate this service, because ";

/// The part of a caveat's text that is the same for similar calls.
pub(crate) fn subject(text: &str) -> &str {
    text.split_once(": ").map_or(text, |(subject, _)| subject)
}

/// Returns an inconclusive verdict if an unsimulated call could have invalidated `verdict`.
pub(super) fn overrule(verdict: &Verdict, caveats: &[Caveat]) -> Option<Verdict> {
    let caveat = caveats.iter().find(|caveat| match verdict {
        Verdict::Passed => caveat.can_hide_violation,
        Verdict::Violated(violation) => {
            // The engine reports this when a real thread wakes a task.
            let is_stray = violation.message.contains("was woken while that node was not running");
            caveat.can_cause_violation
                || is_stray && subject(&caveat.text).ends_with("starts a thread")
        }
        Verdict::Inconclusive { .. } => false,
    })?;
    let why = format!("{ESCAPED}{}", caveat.text);
    Some(Verdict::Inconclusive { property: builtin::NO_PANIC, why })
}

/// Holds each seed's warnings until they are added to the summary, because the released `Outcome` type cannot gain a
/// field.
#[derive(Clone, Default, Debug)]
pub(crate) struct Warnings(Arc<Mutex<BTreeMap<u64, Vec<String>>>>);

impl Warnings {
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
