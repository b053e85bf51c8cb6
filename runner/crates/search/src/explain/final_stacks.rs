//! Finds out where the threads of Linux programs are waiting at the end of a run.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use sim_probe::{Listener, Observation};
use sim_run::seed::options::RunOptions;

use super::ExplainOptions;

/// Runs the seed again if it has Linux programs, and returns a summary of the stacks on each node.
pub(super) fn final_stacks(options: &ExplainOptions<'_>) -> BTreeMap<String, String> {
    let recorder = Arc::new(StackRecorder::default());
    if options.scenario.runs_natively() {
        options.scenario.run(options.seed, RunOptions::listening(recorder.clone()));
    }
    std::mem::take(&mut *recorder.0.lock().unwrap_or_else(PoisonError::into_inner))
}

/// A node gets its entry when the run ends, so that the processes of earlier crashes are ignored.
#[derive(Default)]
struct StackRecorder(Mutex<BTreeMap<String, String>>);

impl Listener for StackRecorder {
    fn observe(&self, node: &str, observation: Observation<'_>) {
        let mut nodes = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        match (observation, nodes.get_mut(node)) {
            (Observation::End, None) => drop(nodes.insert(node.into(), String::new())),
            (Observation::DroppedProcess(process), Some(stacks)) => {
                *stacks += &process.brief_stacks()
            }
            _ => {}
        }
    }
}
