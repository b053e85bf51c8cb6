//! Applies the [evidence rule](crate::evidence) to a sweep.

use super::SweepSummary;
use crate::checklist::{CheckStatus, Checklist};
use crate::evidence::{EvidenceGap, MessageRule, RequestCounts};
use crate::property_results::ExpectationKind;
use sim_text::words::listed;

const OPT_OUT: &str = "set `expect.evidence: optional` if this is intended";

impl SweepSummary {
    /// Returns everything that the sweep's requests have failed to show. A sweep that found a violation needs no further
    /// evidence.
    #[doc(hidden)]
    pub fn evidence_gaps(&self) -> Vec<EvidenceGap> {
        match self.conditions.evidence.as_ref().filter(|_| self.broken_runs() == 0) {
            Some(rule) if self.evidence.covers(self.ran) => {
                self.evidence.gaps(rule, |quantile| self.latencies.permille(quantile))
            }
            Some(_) => vec![EvidenceGap::NotCollected],
            None => Vec::new(),
        }
    }

    /// The outcomes of each kind of generated request, or nothing if some runs did not record them.
    #[doc(hidden)]
    pub fn requests_by_kind(&self) -> impl Iterator<Item = (&str, &RequestCounts)> {
        self.evidence.requests.kinds().filter(|_| self.evidence.covers(self.ran))
    }

    /// The properties that count as not checked, because the requests do not show that the system worked.
    pub(crate) fn unproven(&self) -> &[&'static str] {
        match &self.conditions.evidence {
            Some(rule) if self.evidence_gaps().iter().any(EvidenceGap::prevents_pass) => {
                &rule.properties
            }
            _ => &[],
        }
    }

    /// Reports a sweep in which the nodes never communicated. Nodes that serve clients need not try to.
    fn record_silence(&self, checklist: &mut Checklist) {
        let (what, advice) = match self.totals.sent {
            _ if self.totals.delivered > 0 || self.broken_runs() > 0 => return,
            0 if self.expectations.has_clients => return,
            0 => ("no node sent a message", "replay a seed to see why"),
            _ => ("no message was delivered", "check `network` and `faults`"),
        };
        match self.conditions.messages {
            MessageRule::Exempt => {}
            MessageRule::Expected => checklist.qualify([what.to_owned()]),
            MessageRule::Required => checklist.doubt([format!("{what}; {advice}, or {OPT_OUT}")]),
        }
    }

    /// Adds the missing evidence to a checklist that already has the result of each property.
    pub(crate) fn record_evidence(&self, checklist: &mut Checklist) {
        self.record_silence(checklist);
        let (serious, minor): (Vec<_>, Vec<_>) =
            self.evidence_gaps().into_iter().partition(EvidenceGap::prevents_pass);
        checklist.qualify(minor.iter().map(ToString::to_string));
        let advice = match serious.first() {
            None => return,
            Some(EvidenceGap::StoppedAnswering { .. }) => {
                "replay that seed to see why, allow more time"
            }
            Some(EvidenceGap::NoWriteObserved { .. }) => "use fewer keys, run more seeds",
            Some(_) => "replay a seed to see why",
        };
        let unproven = self.unproven();
        let names: Vec<_> = unproven.iter().map(|name| self.renames().property(name)).collect();
        let reasons: Vec<String> = serious.iter().map(ToString::to_string).collect();
        let why = format!(
            "{}, so {} could not be checked; {advice}, or {OPT_OUT}",
            reasons.join(" and "),
            listed(&names),
        );
        checklist.doubt([why.clone()]);
        for property in unproven.iter().filter(|property| !self.undecided.contains_key(*property)) {
            checklist
                .record((ExpectationKind::Always, property), CheckStatus::NotChecked(why.clone()));
        }
    }
}
