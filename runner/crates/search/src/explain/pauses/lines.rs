//! Finds the lines of the program that other threads pass while one is paused.
//!
//! Tracing is slow, so it has a run of its own, which takes place once it is known which pauses are described.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use serde::Serialize;
use sim_probe::{Listener, Observation, SourceLine};
use sim_run::scenario::RunnableScenario;
use sim_run::seed::options::RunOptions;

use super::PausedThread;

/// How many instructions of one thread are traced during a pause. One that only computes or spins leaves some for the others.
const MAX_PER_THREAD: u64 = 100_000;

/// How many instructions are traced in a run. The pauses get equal shares. No deadline applies, so this bounds the wait.
const MAX_PER_RUN: u64 = 300_000;

/// The program's own lines that a thread passed during the pause of another.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct ThreadLines {
    /// The thread's ID.
    pub thread: u32,
    /// Each line once, in the order in which the thread first passed them.
    pub lines: Vec<SourceLine>,
    /// Whether the thread was traced until the pause ended. If not, it may have passed further lines.
    pub is_complete: bool,
}

/// Runs the seed again, and adds the lines to its pauses. `fingerprint` is that of the run in which they were found.
pub(super) fn add(
    pauses: &mut [PausedThread],
    scenario: &RunnableScenario,
    seed: u64,
    fingerprint: u64,
) {
    let Some(share) = MAX_PER_RUN.checked_div(pauses.len() as u64) else { return };
    let windows = pauses.iter().map(|it| Window::new(it.number, share)).collect();
    let recorder = Arc::new(LineRecorder(Recorded { count: 0, windows }.into()));
    let options = RunOptions::listening(recorder.clone());
    // The lines of a different run would be misleading.
    if scenario.run(seed, options).report.fingerprint != fingerprint {
        return;
    }
    for (pause, window) in pauses.iter_mut().zip(&mut recorder.recorded().windows) {
        pause.lines_meanwhile = std::mem::take(&mut window.threads);
    }
}

/// The time for which one thread is paused, and what has been traced in it.
struct Window {
    /// How many pauses precede this one in the run.
    number: usize,
    /// The node and the thread, from the start of the pause until that thread runs again.
    paused: Option<(String, u32)>,
    instructions_left: u64,
    /// The number of instructions that have been traced, by thread.
    traced: BTreeMap<u32, u64>,
    seen: BTreeSet<(u32, SourceLine)>,
    /// In the order in which they were first traced.
    threads: Vec<ThreadLines>,
}

impl Window {
    const fn new(number: usize, instructions: u64) -> Self {
        Self {
            number,
            paused: None,
            instructions_left: instructions,
            traced: BTreeMap::new(),
            seen: BTreeSet::new(),
            threads: Vec::new(),
        }
    }

    fn is_open_on(&self, node: &str) -> bool {
        self.paused.as_ref().is_some_and(|(own, _)| own == node)
    }

    fn allowance(&self, thread: u32) -> u64 {
        let traced = self.traced.get(&thread).copied().unwrap_or(0);
        MAX_PER_THREAD.saturating_sub(traced).min(self.instructions_left)
    }

    fn lines_of(&mut self, thread: u32) -> &mut ThreadLines {
        let index = self.threads.iter().position(|it| it.thread == thread).unwrap_or_else(|| {
            self.threads.push(ThreadLines { thread, lines: Vec::new(), is_complete: true });
            self.threads.len() - 1
        });
        &mut self.threads[index]
    }

    /// Notes that a thread of the node is about to run, and returns how many of its instructions to trace.
    fn admit(&mut self, thread: u32) -> u64 {
        if self.paused.take_if(|(_, paused)| *paused == thread).is_some() {
            return 0;
        }
        let allowance = self.allowance(thread);
        if allowance == 0 {
            self.lines_of(thread).is_complete = false;
        }
        allowance
    }

    fn add(&mut self, thread: u32, instructions: u64, lines: &[SourceLine]) {
        // The thread may be traced for an overlapping pause. After a gap, its lines would seem to follow each other.
        let allowance = self.allowance(thread);
        if allowance == 0 {
            return;
        }
        *self.traced.entry(thread).or_default() += instructions;
        self.instructions_left = self.instructions_left.saturating_sub(instructions);
        let new = lines.iter().filter(|it| self.seen.insert((thread, (*it).clone()))).cloned();
        let new = Vec::from_iter(new);
        let passed = self.lines_of(thread);
        passed.lines.extend(new);
        passed.is_complete &= instructions < allowance;
    }
}

struct Recorded {
    /// The number of pauses so far.
    count: usize,
    windows: Vec<Window>,
}

impl Recorded {
    fn open_on(&mut self, node: &str) -> impl Iterator<Item = &mut Window> {
        self.windows.iter_mut().filter(move |it| it.is_open_on(node))
    }
}

struct LineRecorder(Mutex<Recorded>);

impl LineRecorder {
    fn recorded(&self) -> MutexGuard<'_, Recorded> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Listener for LineRecorder {
    fn observe(&self, node: &str, observation: Observation<'_>) {
        let recorded = &mut *self.recorded();
        match observation {
            Observation::Paused(_, pause) => {
                let number = recorded.count;
                recorded.count += 1;
                if let Some(window) = recorded.windows.iter_mut().find(|it| it.number == number) {
                    window.paused = Some((node.into(), pause.thread));
                }
            }
            Observation::Passed { thread, instructions, lines } => {
                recorded.open_on(node).for_each(|it| it.add(thread, instructions, lines));
            }
            _ => {}
        }
    }

    fn instructions_to_trace(&self, node: &str, thread: u32) -> u64 {
        self.recorded().open_on(node).map(|it| it.admit(thread)).max().unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn open_window(instructions: u64) -> Window {
        Window { paused: Some(("n0".into(), 100)), ..Window::new(0, instructions) }
    }

    fn lines(numbers: &[u32]) -> Vec<SourceLine> {
        let line = |line: &u32| SourceLine::new("f".into(), "a.c".into(), *line);
        numbers.iter().map(line).collect()
    }

    fn summary(window: &Window) -> Vec<(u32, Vec<u32>, bool)> {
        let numbers = |it: &ThreadLines| it.lines.iter().map(|it| it.line).collect();
        window.threads.iter().map(|it| (it.thread, numbers(it), it.is_complete)).collect()
    }

    #[test]
    fn each_thread_lists_a_line_once_until_the_paused_one_continues() {
        let mut window = open_window(MAX_PER_RUN);
        window.add(102, 10, &lines(&[7, 3, 7]));
        window.add(101, 10, &lines(&[3]));
        window.add(102, 10, &lines(&[3, 5]));
        assert_eq!(summary(&window), [(102, vec![7, 3, 5], true), (101, vec![3], true)]);
        assert!(window.is_open_on("n0") && !window.is_open_on("n1"));
        assert_eq!(window.admit(100), 0);
        assert!(!window.is_open_on("n0"));
    }

    #[test]
    fn a_thread_beyond_either_limit_is_incomplete() {
        let mut window = open_window(MAX_PER_THREAD + 5);
        assert_eq!(window.admit(101), MAX_PER_THREAD);
        window.add(101, MAX_PER_THREAD, &lines(&[1]));
        window.add(101, 1, &lines(&[2]));
        assert_eq!([101, 102].map(|it| window.admit(it)), [0, 5]);
        window.add(102, 5, &lines(&[3]));
        assert_eq!(window.admit(103), 0);
        let expected = [(101, vec![1], false), (102, vec![3], false), (103, vec![], false)];
        assert_eq!(summary(&window), expected);
    }
}
