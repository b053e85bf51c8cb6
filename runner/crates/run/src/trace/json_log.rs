//! Records a run as a JSON event log, in the same format that `sim check` reads when it checks an external
//! implementation.

use std::collections::BTreeSet;

use serde_json::json;
use sim_core::internal::engine::TraceCodec;
use sim_core::internal::events::{Event, Input, Observer};
use sim_core::{MachineId, NodeId, Time};
use sim_text::names::NodeNames;

/// Writes the trace of a run as JSON, with one event per line.
pub(crate) struct JsonLogRecorder {
    tracer: Box<dyn TraceCodec>,
    names: NodeNames,
    restarted: BTreeSet<MachineId>,
    text: String,
}

impl JsonLogRecorder {
    pub(crate) fn new(tracer: Box<dyn TraceCodec>, names: &NodeNames) -> Self {
        let (restarted, text) = (BTreeSet::new(), String::new());
        Self { tracer, names: names.clone(), restarted, text }
    }

    pub(crate) fn finish(self) -> String {
        self.text
    }
}

impl Observer for JsonLogRecorder {
    fn happened(&mut self, time: Time, event: &Event<'_>) {
        match event {
            Event::Input { machine, input: Input::Start { found: Some(_) }, .. } => {
                self.restarted.insert(*machine);
            }
            Event::Stepped { machine, process } => {
                let node = NodeId(machine.0);
                let (names, text) = (&self.names, &mut self.text);
                let begins = json!(names.node(node));
                let begins = format!("{{\"time_ns\":{},\"node\":{begins},", time.as_nanos());
                let name = |node| names.node(node);
                self.tracer.write(
                    node,
                    process,
                    self.restarted.remove(machine),
                    &name,
                    &mut |event| {
                        let event = serde_json::to_string(event).expect("an event can be written");
                        text.push_str(&begins);
                        text.push_str(event.strip_prefix('{').unwrap_or(&event));
                        text.push('\n');
                    },
                );
            }
            _ => {}
        }
    }
}
