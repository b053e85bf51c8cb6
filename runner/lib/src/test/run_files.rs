//! Writes the timeline and the text trace of a test's run, in as much detail as the budget allows.

use std::io;
use std::path::Path;

use sim_run::scenario::RunnableScenario;
use sim_run::trace::run_trace::{RunTrace, TraceCaptureOptions};
use sim_run::trace::text_trace_options::{StateFilter, TextTraceOptions};
use sim_scenario::ScenarioSource;
use sim_search::budget::Deadline;
use sim_search::explain::Explanation;
use sim_search::verdict::single_run;
use sim_text::{outputs, paths};
use sim_view::page::origin::RunOrigin;
use sim_view::{page, text_trace};

use super::diagnosis::no_time_for;
use super::session::TestSession;

impl TestSession<'_> {
    /// Writes the timeline and the trace of a seed without a violation, and returns lines that name the files.
    pub(super) fn show_passing(
        &self,
        source: &ScenarioSource,
        scenario: &RunnableScenario,
        seed: u64,
    ) -> Vec<String> {
        let deadline = self.report_deadline(seed).with_overtime();
        let mut lines = Vec::new();
        let run =
            deadline.share(30).run(|| single_run::trace(scenario, seed, None)).or_else(|| {
                lines.push(no_time_for("the nodes' states"));
                deadline
                    .share(30)
                    .run(|| {
                        single_run::excerpt(
                            scenario,
                            seed,
                            None,
                            &TraceCaptureOptions::without_states(),
                        )
                    })
                    .flatten()
            });
        lines.extend(self.write_run_files(source, scenario, run.as_ref(), None, deadline));
        lines
    }

    /// Writes a run's timeline and text trace, and returns lines that name the files or say why they are missing.
    pub(super) fn write_run_files(
        &self,
        source: &ScenarioSource,
        scenario: &RunnableScenario,
        run: Option<&RunTrace>,
        explanation: Option<&Explanation>,
        deadline: Deadline<'_>,
    ) -> Vec<String> {
        let Some(run) = run.filter(|_| !deadline.is_over()) else {
            return vec![no_time_for("the timeline and the trace")];
        };
        let (catalogue, excerpt) = (&self.test.catalogue, &TraceCaptureOptions::default());
        let origin = RunOrigin { catalogue, path: &source.path, source, scenario, excerpt };
        let mut about = origin.about(run);
        about.replay = match explanation {
            Some(_) => self.location.command.clone(),
            None => format!("SIM_SEED={} {}", run.outcome.seed, self.location.command),
        };
        let explanation = explanation.map(|it| it as &dyn erased_serde::Serialize);
        let folder = &self.location.outputs;
        let [html, text] = ["timeline.html", "trace.txt"].map(|name| folder.join(name));
        let write = || -> io::Result<Vec<String>> {
            outputs::write_with(&html, outputs::HTML, |out| {
                page::write(run, &about, explanation, out)
            })?;
            let mut lines = vec!["The whole run:".into(), indented(&html)];
            lines.extend(write_trace(&text, scenario, run, deadline)?);
            Ok(lines)
        };
        write().unwrap_or_else(|error| {
            vec![format!("error: cannot write to {}: {error}", folder.display())]
        })
    }
}

fn write_trace(
    path: &Path,
    scenario: &RunnableScenario,
    run: &RunTrace,
    deadline: Deadline<'_>,
) -> io::Result<Vec<String>> {
    let render = |states, deadline: Deadline<'_>| {
        let options = TextTraceOptions { everything: true, states, ..Default::default() };
        let mut out = BufferWithDeadline { bytes: Vec::new(), deadline };
        deadline
            .run(|| text_trace::write(scenario, run.outcome.seed, None, &options, &mut out))?
            .ok()?;
        Some(out.bytes)
    };
    let (mut lines, mut text) = (vec![indented(path)], None);
    // States that were too slow to record for the timeline are too slow here as well.
    if run.events.iter().any(|event| !event.changed.is_empty()) {
        text = render(StateFilter::All, deadline.share(70));
        lines.extend(text.is_none().then(|| no_time_for("the states in the trace")));
    }
    let Some(text) = text.or_else(|| render(StateFilter::None, deadline)) else {
        return Ok(vec![no_time_for("the trace")]);
    };
    outputs::write_with(path, "trace", |out| out.write_all(&text))?;
    Ok(lines)
}

/// Fails after its deadline. A trace compares its states while it is written, which can take longer than the run.
struct BufferWithDeadline<'a> {
    bytes: Vec<u8>,
    deadline: Deadline<'a>,
}

impl io::Write for BufferWithDeadline<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.deadline.is_over() {
            return Err(io::ErrorKind::TimedOut.into());
        }
        self.bytes.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Shows a path in full, because Cargo may have been started in another folder than the test.
pub(super) fn indented(path: &Path) -> String {
    format!("  {}", paths::shown(&paths::absolute(path)))
}
