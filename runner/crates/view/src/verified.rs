//! Formats what a checker verified, for sweeps and `sim check` alike.

use serde::Serialize;
use sim_core::check::Verified;
use sim_text::words::{grouped, many};

/// The counts that reports show.
#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct VerifiedCounts {
    observed_writes: u64,
    covered_elements: u64,
    successful_conditionals: u64,
    other_replies: u64,
}

impl VerifiedCounts {
    pub(crate) const fn new(verified: &Verified) -> Self {
        let Verified {
            observed_writes,
            covered_elements,
            successful_conditionals,
            other_replies,
            ..
        } = *verified;
        Self { observed_writes, covered_elements, successful_conditionals, other_replies }
    }

    /// Describes each count that is not zero. Other replies are only mentioned if there is nothing else.
    pub(crate) fn phrases(self) -> Vec<String> {
        let counts = [
            ("at least ", self.observed_writes, "observed write", ""),
            ("", self.covered_elements, "element", " in final reads"),
            ("", self.successful_conditionals, "successful conditional operation", ""),
        ];
        let phrases: Vec<String> = counts
            .into_iter()
            .filter(|(_, count, ..)| *count > 0)
            .map(|(before, count, noun, after)| format!("{before}{}{after}", many(count, noun)))
            .collect();
        match self.other_replies {
            _ if !phrases.is_empty() => phrases,
            0 => vec!["nothing".into()],
            1 => vec!["1 reply".into()],
            replies => vec![format!("{} replies", grouped(replies))],
        }
    }
}
