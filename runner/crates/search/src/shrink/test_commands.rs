//! Removes the test commands that a failure does not need.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use sim_core::Time;
use sim_probe::test_kind::TestKind;
use sim_probe::{Listener, Observation};
use sim_run::seed::options::RunOptions;
use sim_yaml::{Node, list, map, scalar};

use super::batches::BatchSearch;
use super::draft::{CandidateScenario, path};

const LIST: [&str; 2] = ["config", "test_schedule"];

fn listed(draft: &CandidateScenario) -> &[Node] {
    draft.at(&path(&LIST)).map_or(&[], Node::items)
}

/// Counts the commands that a scenario lists.
pub(super) fn count(draft: &CandidateScenario) -> u64 {
    listed(draft).len() as u64
}

/// Replaces the commands that the seed draws with a list of them, which gives the same run.
pub(super) fn write_out(batches: &mut BatchSearch<'_, '_>) {
    let search = &*batches.search;
    if search.keeps_test_commands || !search.best.kind.programs().has_scheduled_tests {
        return;
    }
    let Some(scenario) = search.oracle.load(&search.best).filter(|_| !search.is_over()) else {
        return;
    };
    let recorder = Arc::new(CommandRecorder::default());
    scenario.run(search.best.seed, RunOptions::listening(recorder.clone()));
    if let Some(entries) = recorder.commands().entries()
        && batches.accepts(with_only(&batches.search.best, entries))
    {
        batches.search.before.commands = count(&batches.search.best);
    }
}

/// The first and the final command stay, because the others rely on the one, and the other checks them. One driver
/// stays too, because a corrected system could not pass without it.
pub(super) fn shrink(batches: &mut BatchSearch<'_, '_>) {
    if batches.search.keeps_test_commands {
        return;
    }
    let timed = listed(&batches.search.best).iter().filter(|entry| entry.get("at").is_some());
    // Removing a late command changes less of the run.
    let timed: Vec<Node> = timed.rev().cloned().collect();
    batches.apply(&timed, &|search, dropped| {
        let all = listed(&search.best);
        let is_kept = |entry: &Node| !dropped.iter().any(|it| it.says_the_same_as(entry));
        let driver =
            (0..all.len()).filter(|it| is_driver(&all[*it])).min_by_key(|it| !is_kept(&all[*it]));
        let kept =
            all.iter().enumerate().filter(|(index, it)| is_kept(it) || Some(*index) == driver);
        with_only(&search.best, kept.map(|(_, it)| it.clone()).collect())
    });
}

/// Whether the list of a scenario has an `eventually_` or `finally_` command.
pub(super) fn lists_final_command(draft: &CandidateScenario) -> bool {
    listed(draft).iter().filter_map(kind_of).any(TestKind::is_final)
}

fn is_driver(entry: &Node) -> bool {
    kind_of(entry).is_some_and(TestKind::is_driver)
}

/// The name of a command begins with its kind, after the name of its template if it has one.
fn kind_of(entry: &Node) -> Option<TestKind> {
    TestKind::of(entry.get("run")?.text()?.rsplit('/').next()?)
}

fn with_only(draft: &CandidateScenario, entries: Vec<Node>) -> CandidateScenario {
    let mut config = draft.get(LIST[0]).cloned().unwrap_or_else(|| map([]));
    config.set(LIST[1], Some(list(entries)));
    draft.with(LIST[0], Some(config))
}

/// The test commands of one run.
#[derive(Default)]
struct Commands {
    /// The commands that were due. The first command has no time.
    due: Vec<(Option<Time>, String)>,
    last: Option<String>,
    needs_driver: bool,
}

impl Commands {
    /// Returns the entries for `config.test_schedule`, or `None` if there are none or a required driver is missing.
    fn entries(&self) -> Option<Vec<Node>> {
        let mut commands = self.due.clone();
        // A paused node reports its commands late.
        commands.sort();
        commands.extend(self.last.clone().map(|name| (None, name)));
        let entries = Vec::from_iter(commands.into_iter().map(|(at, name)| {
            let at = at.map(|at| ("at", scalar(at.since(Time::ZERO).to_string())));
            map(at.into_iter().chain([("run", scalar(name))]))
        }));
        entries.iter().any(|it| is_driver(it) || !self.needs_driver).then_some(entries)
    }
}

#[derive(Default)]
struct CommandRecorder(Mutex<Commands>);

impl CommandRecorder {
    fn commands(&self) -> MutexGuard<'_, Commands> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Listener for CommandRecorder {
    fn observe(&self, _: &str, observation: Observation<'_>) {
        match observation {
            Observation::TestCommand(name, at) => self.commands().due.push((at, name.into())),
            Observation::FinalTestCommand(name) => self.commands().last = Some(name.into()),
            Observation::DriverRequired => self.commands().needs_driver = true,
            _ => {}
        }
    }
}
