//! Describes the inputs and effects of steps, both in the notation of traces and in prose.

use serde::Serialize;
use sim_core::RequestId;
use sim_core::internal::plan::Endpoint;
use sim_run::trace::run_trace::{DeliveryStatus, Effect, EventId, EventKind, Message, RunTrace};

/// The description of a part of a step. JSON contains only the notation.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
#[serde(transparent)]
#[non_exhaustive]
pub struct StepText {
    /// The description as in a trace: `<- A Vote(term 1)`.
    pub notation: String,
    /// The description with a verb: `receives from A: Vote(term 1)`.
    #[serde(skip)]
    pub prose: String,
}

impl From<String> for StepText {
    fn from(text: String) -> Self {
        Self { notation: text.clone(), prose: text }
    }
}

impl StepText {
    pub(super) fn input(run: &RunTrace, id: EventId) -> Self {
        let prose = match &run.event(id).what {
            EventKind::Timer(timer) if run.event(id).place.is_some() => {
                return Self::timer_fires(timer);
            }
            EventKind::Received(message) => {
                let message = run.message(*message);
                match request_of(message, &[message.from]) {
                    Some(request) => format!("receives request {request}: {}", message.text),
                    None => {
                        format!("receives from {}: {}", run.name(message.from), run.said(message))
                    }
                }
            }
            _ => return run.headline(id).into(),
        };
        Self { notation: run.headline(id), prose }
    }

    pub(super) fn timer_fires(timer: &str) -> Self {
        Self { notation: format!("timer {timer} fires"), prose: format!("fires its {timer} timer") }
    }

    /// Describes a single effect. Messages and coverage points are described in groups instead.
    pub(super) fn effect(run: &RunTrace, effect: &Effect) -> Self {
        let notation = run.in_words(effect);
        match effect {
            Effect::SetTimer { timer, delay } => {
                Self { notation, prose: format!("sets its {timer} timer to {delay}") }
            }
            _ => notation.into(),
        }
    }

    pub(super) fn reached(points: &[&str]) -> Self {
        let points = points.join(", ");
        Self {
            notation: format!("reached {points}"),
            prose: format!("reaches coverage point {points}"),
        }
    }

    /// Describes the sending of a message that had the same outcome for all `receivers`.
    pub(super) fn sent(run: &RunTrace, message: &Message, receivers: &[Endpoint]) -> Self {
        let names: Vec<String> = receivers.iter().map(|receiver| run.name(*receiver)).collect();
        let (names, contents) = (names.join(", "), run.said(message));
        let prose = match request_of(message, receivers) {
            Some(request) => format!("replies to {request}: {}", message.text),
            None => format!("sends to {names}: {contents}"),
        };
        let text = Self { notation: format!("-> {names} {contents}"), prose };
        match (message.end, message.end.trouble()) {
            (_, None) => text,
            (DeliveryStatus::Cut(_), Some(why)) => {
                Self { prose: format!("{} (link cut)", text.prose), ..text.with_remark(why) }
            }
            (_, Some(why)) => text.with_remark(why),
        }
    }

    /// Appends a remark in parentheses.
    pub(super) fn with_remark(self, remark: &str) -> Self {
        let [notation, prose] =
            [self.notation, self.prose].map(|text| format!("{text} ({remark})"));
        Self { notation, prose }
    }
}

/// Returns a message's request if its client is the only peer. An ID such as `c1#2` already names that client.
fn request_of(message: &Message, peers: &[Endpoint]) -> Option<RequestId> {
    message.request.filter(|request| peers == [Endpoint::Client(request.client)])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_that_looks_like_notation_is_kept() {
        let text = StepText::timer_fires("Put out fires").with_remark("late");
        assert_eq!(text.prose, "fires its Put out fires timer (late)");
        assert_eq!(text.notation, "timer Put out fires fires (late)");
    }
}
