//! Finds out where the threads of Linux programs were paused, and what the other threads did meanwhile.

mod lines;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Mutex, PoisonError};

use serde::Serialize;
use sim_probe::{Listener, Observation, SystemCall, ThreadImage};
use sim_run::seed::options::RunOptions;
use sim_scenario::ScenarioSource;

pub use self::lines::ThreadLines;
use super::ExplainOptions;
use super::lost_data::RerunResult;
use crate::shrink::{FEW_PAUSES, without_pauses};

/// Of more pauses than this, only the last few are described. Shrinking removes those after the decisive one first.
const MAX_DESCRIBED: usize = FEW_PAUSES;
const LAST_DESCRIBED: usize = 3;

/// How many calls are described during a pause, and after it. Each takes a walk of the stack.
const MAX_CALLS_MEANWHILE: usize = 200;
const MAX_CALLS_AFTERWARDS: usize = 12;

/// For how many threads the function that has started them is looked up.
const MAX_ORIGINS: usize = 64;

/// The pauses of a failing run.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Pauses {
    /// How many there were. There was at least one.
    pub count: usize,
    /// Those during which another thread ran, in chronological order.
    pub described: Vec<PausedThread>,
    /// How many of the first were left out because there were too many.
    pub earlier: usize,
    /// How many others were left out because no other thread ran.
    pub idle: usize,
    /// How the run ends if no thread pauses.
    pub without_pauses: RerunResult,
}

/// A thread that stopped between two system calls. Times are in nanoseconds.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct PausedThread {
    /// The node.
    pub node: String,
    /// The thread's ID.
    pub thread: u32,
    /// The thread's name.
    pub name: String,
    /// When it stopped.
    pub at_ns: u64,
    /// For how long it stopped.
    pub length_ns: u64,
    /// The instruction before which it stopped, as a file and an offset.
    pub site: String,
    /// Its functions, innermost first, with their lines if the program has debug information.
    pub stack: Vec<String>,
    /// The program's function that has started the thread, if the stack has none of the program's own.
    pub started_by: Option<String>,
    /// The lines that the machine's other threads passed during the pause. This omits programs without debug information.
    pub lines_meanwhile: Vec<ThreadLines>,
    /// The first calls that the machine's other threads made during the pause.
    pub meanwhile: Vec<ThreadCall>,
    /// How many more calls they made.
    pub omitted_calls: usize,
    /// The thread's own next calls, until it waits.
    pub afterwards: Vec<ThreadCall>,
    /// How many pauses precede this one in the run.
    #[serde(skip)]
    number: usize,
    #[serde(skip)]
    has_continued: bool,
    #[serde(skip)]
    is_overtaken: bool,
}

/// A system call.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct ThreadCall {
    /// The thread that made it.
    pub thread: u32,
    /// The program's function that made it.
    pub caller: Option<String>,
    /// The call's name.
    pub name: String,
    /// The path of its file.
    pub file: Option<String>,
    /// The offsets that it read or wrote.
    pub bytes: Option<Range<u64>>,
    /// Whether the thread began to wait.
    pub blocks: bool,
    /// Whether the thread woke up.
    pub was_blocked: bool,
}

impl Pauses {
    /// Runs the seed with and without its pauses. Returns `None` if it has none.
    pub(super) fn of(options: &ExplainOptions<'_>) -> Option<Self> {
        let ExplainOptions { scenario, seed, property, text, catalogue, .. } = *options;
        let plain = scenario.runs_natively().then(|| without_pauses(text, seed))??;
        let record = |earlier| {
            let recorder =
                Arc::new(PauseRecorder(Recorded { earlier, ..Recorded::default() }.into()));
            let options = RunOptions::listening(recorder.clone());
            let fingerprint = scenario.run(seed, options).report.fingerprint;
            let mut recorded = recorder.0.lock().unwrap_or_else(PoisonError::into_inner);
            (std::mem::take(&mut *recorded), fingerprint)
        };
        let (mut recorded, fingerprint) = record(0);
        if recorded.count > MAX_DESCRIBED {
            (recorded, _) = record(recorded.count - LAST_DESCRIBED);
        }
        let Recorded { count, earlier, mut described, .. } = recorded;
        if count == 0 {
            return None;
        }
        let plain = catalogue.prepare(&ScenarioSource::new("explained.yaml", plain)).ok()?;
        let without_pauses = RerunResult::of(&plain.worker().run(seed), property);
        let idle = described.extract_if(.., |it| !it.is_overtaken).count();
        lines::add(&mut described, scenario, seed, fingerprint);
        Some(Self { count, described, earlier, idle, without_pauses })
    }
}

impl PausedThread {
    /// Notes that a thread of the same machine has taken a step.
    fn add_step(&mut self, thread: u32) {
        self.has_continued |= thread == self.thread;
        self.is_overtaken |= !self.has_continued;
    }

    fn add_call(&mut self, thread: &dyn ThreadImage, call: &SystemCall) {
        let describe = || ThreadCall {
            thread: thread.id(),
            caller: thread.caller(),
            name: call.name.clone(),
            file: call.file.clone(),
            bytes: call.bytes.clone(),
            blocks: call.blocks,
            was_blocked: call.was_blocked,
        };
        self.add_step(thread.id());
        if thread.id() == self.thread {
            let has_waited = self.afterwards.last().is_some_and(|it| it.blocks);
            if !has_waited && self.afterwards.len() < MAX_CALLS_AFTERWARDS {
                self.afterwards.push(describe());
            }
        } else if !self.has_continued {
            match self.meanwhile.len() < MAX_CALLS_MEANWHILE {
                true => self.meanwhile.push(describe()),
                false => self.omitted_calls += 1,
            }
        }
    }
}

#[derive(Default)]
struct Recorded {
    now_ns: u64,
    /// How many pauses pass before any is described.
    earlier: usize,
    count: usize,
    described: Vec<PausedThread>,
    /// The function that has started each thread, by its node and ID.
    origins: BTreeMap<(String, u32), Option<String>>,
}

struct PauseRecorder(Mutex<Recorded>);

impl Listener for PauseRecorder {
    fn observe(&self, node: &str, observation: Observation<'_>) {
        let Recorded { now_ns, earlier, count, described, origins } =
            &mut *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let on_node = described.iter_mut().filter(|it| it.node == node);
        match observation {
            Observation::Step(time) => *now_ns = time.as_nanos(),
            Observation::Called(thread, call) => on_node.for_each(|it| it.add_call(thread, &call)),
            Observation::Started(parent, child) if origins.len() < MAX_ORIGINS => {
                origins.insert((node.into(), child), parent.caller());
            }
            Observation::Yielded(pause) => on_node.for_each(|it| it.add_step(pause.thread)),
            Observation::Failed(..) => on_node.for_each(|it| it.is_overtaken |= !it.has_continued),
            Observation::Paused(..) if !(*earlier..*earlier + MAX_DESCRIBED).contains(count) => {
                *count += 1;
                described.clear();
            }
            Observation::Paused(thread, pause) => {
                on_node.for_each(|it| it.add_step(pause.thread));
                let origin = origins.get(&(node.into(), pause.thread)).cloned().flatten();
                described.push(PausedThread {
                    node: node.into(),
                    thread: pause.thread,
                    name: thread.name().into(),
                    at_ns: *now_ns,
                    length_ns: pause.length.as_nanos(),
                    site: pause.site.to_string(),
                    stack: thread.brief_stack(),
                    started_by: origin.filter(|_| thread.caller().is_none()),
                    lines_meanwhile: Vec::new(),
                    meanwhile: Vec::new(),
                    omitted_calls: 0,
                    afterwards: Vec::new(),
                    number: *count,
                    has_continued: false,
                    is_overtaken: false,
                });
                *count += 1;
            }
            _ => {}
        }
    }
}
