//! Finds the faults, messages and coverage points that never occurred in any run, and so were not tested.

use sim_core::internal::fault::FaultCategory;
use sim_core::internal::process::host::PACKET_KINDS;

use super::SweepReport;

/// The categories of faults that most protocols should survive, with the fault kinds in each.
const FAULTS: [(&str, &[FaultCategory]); 4] = [
    (
        "partitions",
        &[FaultCategory::Partition, FaultCategory::Cut, FaultCategory::BreakConnections],
    ),
    ("crashes", &[FaultCategory::Crash, FaultCategory::Kill]),
    ("pauses", &[FaultCategory::Pause]),
    (
        "disk faults",
        &[
            FaultCategory::DiskFails,
            FaultCategory::DiskFull,
            FaultCategory::DiskSlow,
            FaultCategory::DiskStalls,
            FaultCategory::DiskCorruption,
            FaultCategory::DiskWipe,
        ],
    ),
];

/// Returns the faults, messages and coverage points that never occurred in any run, grouped by category. Empty
/// categories are omitted.
pub(super) fn never_seen(report: &SweepReport<'_>) -> Vec<(&'static str, Vec<&'static str>)> {
    let totals = &report.summary.totals;
    let injected = |categories: &[FaultCategory]| {
        categories.iter().map(|category| totals.faults[*category as usize]).sum::<u64>()
    };
    let faults = [
        ("message loss", totals.lost + injected(&[FaultCategory::Drop])),
        ("duplicated messages", totals.duplicated + injected(&[FaultCategory::Copy])),
    ];
    let faults =
        faults.into_iter().chain(FAULTS.map(|(name, categories)| (name, injected(categories))));
    let faults = faults.filter(|(_, count)| *count == 0).map(|(name, _)| name);
    let sorts: [(&str, Vec<&str>); 3] = [
        ("faults", faults.collect()),
        ("messages", unsent_messages(report)),
        ("coverage points", unreached_points(report)),
    ];
    sorts.into_iter().filter(|(_, names)| !names.is_empty()).collect()
}

/// Returns the message types that the system under test declares, but never sent.
pub(super) fn unsent_messages(report: &SweepReport<'_>) -> Vec<&'static str> {
    let messages = report.summary.expectations.words.messages;
    if report.prepared.metadata.runs_programs || messages == PACKET_KINDS {
        return Vec::new();
    }
    let counts = report.summary.totals.kinds.iter().chain(std::iter::repeat(&0));
    messages.iter().zip(counts).filter(|(_, count)| **count == 0).map(|(name, _)| *name).collect()
}

/// Returns the coverage points that the system under test declares, but never reached. A program declares a point by
/// giving it a log pattern.
pub(super) fn unreached_points(report: &SweepReport<'_>) -> Vec<&'static str> {
    let summary = report.summary;
    let declared = match report.prepared.metadata.runs_programs {
        true => report.prepared.compiled().config_usage.point_patterns.iter().cloned().collect(),
        false => summary.expectations.words.points.clone(),
    };
    let unreached = declared.into_iter().filter(|point| !summary.reached.contains_key(point));
    unreached.collect()
}
