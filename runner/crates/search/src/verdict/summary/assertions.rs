//! Applies the rules of evidence to each assertion of the programs.

use sim_probe::assertions::AssertionKind;
use sim_run::evidence::assertions::AssertionStatus::{
    self, HeldInInstallation, HeldWithoutFaults, Unreached,
};
use sim_run::evidence::assertions::{AssertionTally, list_messages};
use sim_text::words::many;

use super::SweepSummary;
use crate::verdict::VerdictReasonKind::{AssertionUnreached, NotCheckedUnderFaults};
use crate::verdict::checklist::Checklist;

const ADVICE: &str =
    "extend the workload, run more seeds, or accept this with `config.optional_assertions`";

impl SweepSummary {
    /// The result and the tally of each assertion that a program reported, ordered by message.
    pub fn assertions(&self) -> impl Iterator<Item = (AssertionStatus, &AssertionTally)> {
        let tallies = self.evidence.assertions.iter();
        tallies.map(|tally| (tally.status(self.unchecked.has_faulty_runs()), tally))
    }

    /// The message of each `always` assertion and test command that must be reached, and whether some run did that.
    pub fn required_assertions(&self) -> impl Iterator<Item = (&str, bool)> {
        let is_required = |tally: &AssertionTally| {
            self.conditions.requires_assertions
                && tally.kind == AssertionKind::Always
                && !tally.is_optional
        };
        let required = self.assertions().filter(move |(_, tally)| is_required(tally));
        required.map(|(status, tally)| (tally.message.as_str(), status != Unreached))
    }

    /// Adds the assertions that lack evidence to a checklist. A sweep that found a violation needs no evidence.
    pub(crate) fn record_assertions(&self, checklist: &mut Checklist) {
        if self.broken_runs() > 0 || self.conditions.shares_assertions {
            return;
        }
        let with_status =
            |status| self.assertions().filter(move |it| it.0 == status).map(|it| it.1);
        for (status, kind, what) in [
            (Unreached, AssertionUnreached, "never reached and true"),
            (HeldWithoutFaults, NotCheckedUnderFaults, "checked in no run with a fault"),
        ] {
            let (required, accepted): (Vec<_>, Vec<_>) = with_status(status)
                .filter(|tally| tally.kind.must_be_reached())
                .partition(|tally| self.conditions.requires_assertions && !tally.is_optional);
            let required = describe(&required, "assertion", what);
            checklist.doubt(required.map(|text| kind.with_text(format!("{text}; {ADVICE}"))));
            checklist.qualify(
                describe(&accepted, "optional assertion", what).map(|text| kind.with_text(text)),
            );
        }
        // No scenario can repeat a first start, so only `sim` is to blame for these.
        let installed: Vec<_> = with_status(HeldInInstallation)
            .filter(|tally| tally.kind == AssertionKind::Always)
            .collect();
        let installed = describe(&installed, "assertion", "only checked during the installation");
        checklist.qualify(installed.map(|text| NotCheckedUnderFaults.with_text(text)));
    }
}

/// Counts the assertions and names the first few, unless there are none.
fn describe(tallies: &[&AssertionTally], noun: &str, what: &str) -> Option<String> {
    let were = match tallies.len() {
        0 => return None,
        1 => "was",
        _ => "were",
    };
    let names = list_messages(&Vec::from_iter(tallies.iter().map(|it| it.message.as_str())));
    Some(format!("{} {were} {what}: {names}", many(tallies.len() as u64, noun)))
}
