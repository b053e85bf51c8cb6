//! Applies the [evidence rule](sim_run::evidence) to a sweep.

use sim_core::check::Verified;
use sim_run::evidence::{EvidenceGap, MessageRule, RequestCounts};
use sim_text::words::listed;

use super::SweepSummary;
use crate::verdict::VerdictReasonKind::MissingEvidence;
use crate::verdict::checklist::{CheckStatus, Checklist};
use crate::verdict::property_results::ExpectationKind;

impl SweepSummary {
    /// Returns the missing evidence that the system worked. A sweep that found a violation needs no further
    /// evidence.
    pub fn evidence_gaps(&self) -> Vec<EvidenceGap> {
        self.message_gap().into_iter().chain(self.request_gaps()).collect()
    }

    /// The distinct gaps of all properties.
    fn request_gaps(&self) -> Vec<EvidenceGap> {
        let mut distinct = Vec::new();
        for gap in self.gaps_by_property().flat_map(|(_, gaps)| gaps) {
            if !distinct.contains(&gap) {
                distinct.push(gap);
            }
        }
        distinct
    }

    fn gaps_by_property(&self) -> impl Iterator<Item = (&'static str, Vec<EvidenceGap>)> {
        let rule = self.conditions.evidence.iter().filter(|_| self.broken_runs() == 0);
        rule.flat_map(move |rule| {
            rule.properties.iter().map(move |&property| match self.evidence.covers(self.ran) {
                true => (property, self.evidence.gaps(rule, property)),
                false => (property, vec![EvidenceGap::NotCollected]),
            })
        })
    }

    /// What the checker of each property verified, in the runs in which the property held.
    pub fn verified(&self) -> impl Iterator<Item = (&'static str, &Verified)> {
        self.checked
            .keys()
            .filter_map(|&property| Some((property, self.evidence.verified.get(property)?)))
    }

    /// The outcomes of each kind of generated request, or nothing if some runs did not record them.
    pub fn requests_by_kind(&self) -> impl Iterator<Item = (&str, &RequestCounts)> {
        self.evidence.requests.kinds().filter(|_| self.evidence.covers(self.ran))
    }

    /// The properties that count as not checked, because the requests do not show that the system worked.
    pub(crate) fn unproven(&self) -> Vec<&'static str> {
        let unproven =
            self.gaps_by_property().filter(|(_, gaps)| gaps.iter().any(EvidenceGap::prevents_pass));
        unproven.map(|(property, _)| property).collect()
    }

    /// Returns a gap if the nodes never communicated. Nodes that serve clients need not try to.
    fn message_gap(&self) -> Option<EvidenceGap> {
        let is_swarm = match self.conditions.messages {
            MessageRule::Exempt => return None,
            MessageRule::Expected => false,
            MessageRule::Required => true,
        };
        let was_sent = self.totals.sent > 0;
        let is_missing = self.totals.delivered == 0
            && !self.evidence.has_message_in_ending
            && self.broken_runs() == 0
            && (was_sent || !self.expectations.has_clients);
        is_missing.then_some(EvidenceGap::NoMessageDelivered { was_sent, is_swarm })
    }

    /// Adds the missing evidence to a checklist that already has the result of each property.
    pub(crate) fn record_evidence(&self, checklist: &mut Checklist) {
        let caveat = |gap: &EvidenceGap| MissingEvidence.with_text(gap.to_string());
        match self.message_gap() {
            Some(gap) if gap.prevents_pass() => {
                checklist.doubt([MissingEvidence.with_text(format!("{gap}; {}", advice(&gap)))])
            }
            gap => checklist.qualify(gap.iter().map(caveat)),
        }
        let (serious, minor): (Vec<_>, Vec<_>) =
            self.request_gaps().into_iter().partition(EvidenceGap::prevents_pass);
        checklist.qualify(minor.iter().map(caveat));
        let Some(advice) = serious.first().map(advice) else { return };
        let unproven = self.unproven();
        let names: Vec<_> = unproven.iter().collect();
        let reasons: Vec<String> = serious.iter().map(ToString::to_string).collect();
        let why = MissingEvidence.with_text(format!(
            "{}, so {} could not be checked; {advice}",
            reasons.join(" and "),
            listed(&names),
        ));
        checklist.doubt([why.clone()]);
        for property in unproven.iter().filter(|property| !self.undecided.contains_key(*property)) {
            checklist
                .record((ExpectationKind::Always, property), CheckStatus::NotChecked(why.clone()));
        }
    }
}

/// Says what to do about a gap that prevents a pass.
fn advice(gap: &EvidenceGap) -> String {
    let remedy = match gap {
        EvidenceGap::StoppedAnswering => "run the shards again with this release",
        EvidenceGap::NothingVerified => "check `clients.mix`",
        EvidenceGap::NoWriteObserved { .. } => "use fewer keys, run more seeds",
        EvidenceGap::NoMessageDelivered { was_sent: true, .. } => "check `network` and `faults`",
        _ => "replay a seed to see why",
    };
    format!("{remedy}, or set `expect.evidence: optional` if this is intended")
}
