//! Finds the faults, messages and coverage points that never occurred in any run, and so were not tested.

use sim_core::fault::FaultCategory;
use sim_record::summary::SweepSummary;

/// The categories of faults that most protocols should survive, with the fault kinds in each.
const FAULTS: [(&str, &[FaultCategory]); 4] = [
    ("partitions", &[FaultCategory::Partition, FaultCategory::Cut]),
    ("crashes", &[FaultCategory::Crash]),
    ("pauses", &[FaultCategory::Pause]),
    (
        "disk faults",
        &[
            FaultCategory::DiskFails,
            FaultCategory::DiskFull,
            FaultCategory::DiskSlow,
            FaultCategory::DiskRots,
            FaultCategory::DiskForgets,
        ],
    ),
];

/// Returns the faults, messages and coverage points that never occurred in any run, grouped by category. Empty
/// categories are omitted.
pub(super) fn never_seen(summary: &SweepSummary) -> Vec<(&'static str, Vec<&'static str>)> {
    let (totals, words) = (&summary.totals, &summary.expectations.words);
    let injected = |families: &[FaultCategory]| {
        families.iter().map(|family| totals.faults[*family as usize]).sum::<u64>()
    };
    let faults = [
        ("message loss", totals.lost + injected(&[FaultCategory::Drop])),
        ("duplicated messages", totals.duplicated + injected(&[FaultCategory::Copy])),
    ];
    let faults =
        faults.into_iter().chain(FAULTS.map(|(name, families)| (name, injected(families))));
    let faults = faults.filter(|(_, count)| *count == 0).map(|(name, _)| name);
    let is_unsent =
        |(kind, _): &(usize, &&str)| totals.kinds.get(*kind).is_none_or(|count| *count == 0);
    let messages = words.messages.iter().enumerate().filter(is_unsent).map(|(_, name)| *name);
    let points = words.points.iter().copied().filter(|point| !summary.reached.contains_key(point));
    let sorts: [(&str, Vec<&str>); 3] = [
        ("faults", faults.collect()),
        ("messages", messages.collect()),
        ("coverage points", points.map(|point| summary.renames().point(point)).collect()),
    ];
    sorts.into_iter().filter(|(_, names)| !names.is_empty()).collect()
}
