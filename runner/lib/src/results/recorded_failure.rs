//! Records a failing seed from the scenario that is stored for it, so that a replay runs exactly what was recorded.

use std::path::Path;

use sim_run::catalogue::Catalogue;
use sim_run::files::file_hashes::FileHashes;
use sim_run::files::file_parts::BuildInfo;
use sim_run::files::saved_failure::{SavedFailureFile, lines_to_store, stored_scenario};
use sim_run::recording::Recording;
use sim_run::seed::capture::Replayable;
use sim_run::seed::options::{Run, RunOptions};
use sim_run::standalone::{RunIdentity, Standalone, WrongStandalone};
use sim_scenario::migrate::FAILURE_SCHEMA;
use sim_search::verdict::summary::Failure;
use sim_text::inputs;
use sim_view::report::SweepReport;

/// Returns a saved failure for `path` without a recording, whose replay takes every decision from the seed.
pub(super) fn unrecorded(
    report: &SweepReport<'_>,
    property: &str,
    failure: &Failure,
    path: &Path,
) -> SavedFailureFile {
    SavedFailureFile {
        schema: FAILURE_SCHEMA,
        build: BuildInfo::this(),
        property: property.into(),
        expected: report.summary.is_lesson(property),
        violation: failure.stored(),
        scenario: report.scenario(),
        replay: report.replay_anywhere(failure.seed),
        text: lines_to_store(report.text, path),
        plan: lines_to_store(&report.prepared.as_scenario(report.text, failure.seed, None), path),
        image: FileHashes::default(),
        recording: Recording::empty(),
    }
}

/// Runs a failing seed again, and returns the saved failure that belongs at `path`.
///
/// If its standalone scenario is another run, that bug is returned too. The file then stores the original scenario in its
/// place, so that this build can still replay it.
pub(super) fn recorded(
    catalogue: &Catalogue,
    report: &SweepReport<'_>,
    (property, failure): (&str, &Failure),
    path: &Path,
) -> (SavedFailureFile, Option<WrongStandalone>) {
    let (mut file, seed) = (unrecorded(report, property, failure, path), failure.seed);
    let source = stored_scenario(path, &file.plan);
    let recorded =
        Standalone::compile(catalogue, (report.prepared, seed), &source).and_then(|it| {
            let (Run { report: run, captured: recording }, read) =
                inputs::collect(|| it.scenario().run(seed, RunOptions::capturing(Replayable)));
            let original = RunIdentity::new(failure.fingerprint, Some(&failure.violation));
            // The sweep's own check reports nondeterminism.
            it.compare(original, RunIdentity::of(&run))?;
            Ok((recording, read))
        });
    let (recording, read, bug) = match recorded {
        Ok((recording, read)) => (recording, read, None),
        Err(bug) => {
            file.plan.clone_from(&file.text);
            let (recording, read) = inputs::collect(|| report.prepared.record(seed));
            (recording, read, Some(bug))
        }
    };
    let image = FileHashes::of(&read, sim_scenario::paths::of_text(&source.text).main());
    (SavedFailureFile { recording, image, ..file }, bug)
}
