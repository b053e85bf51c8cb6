//! Records the phases of a run's ending.

use sim_core::Time;
use sim_core::internal::events::EndingPhase;

use super::TraceRecorder;
use crate::trace::line::{LineKind, LineStyle, TraceLine};
use crate::trace::run_trace::EventKind;

impl TraceRecorder {
    pub(super) fn ending_phase(&mut self, time: Time, phase: EndingPhase) {
        let text = match phase {
            EndingPhase::Begins => "ending: the load stops, and the system is checked",
            EndingPhase::ReadBack => "ending: acknowledged writes are read back",
            EndingPhase::Probes => "ending: checking that the system still works",
            EndingPhase::Repairs => "ending: the remaining faults are repaired",
            _ => "ending: the next phase begins",
        };
        let line = TraceLine {
            is_detail: !matches!(phase, EndingPhase::Begins | EndingPhase::Repairs),
            ..TraceLine::new("", text, LineKind::Ending, LineStyle::Plain)
        };
        self.trace_buffer.ending_began.get_or_insert(time);
        self.write_cause(time, None, line);
        self.record_event(time, None, EventKind::Timer(text.into()), None);
    }
}
