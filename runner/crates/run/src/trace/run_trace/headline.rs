//! One-line descriptions of events, for exports and explanations.

use sim_core::internal::plan::Endpoint;

use super::{DeliveryStatus, Effect, EventId, EventKind, Message, RunTrace};

impl RunTrace {
    /// Describes an event in one line, without naming its node: `<- A Vote(term 1, granted)`.
    #[must_use]
    pub fn headline(&self, id: EventId) -> String {
        match &self.event(id).what {
            EventKind::Start { found: None } => String::from("starts"),
            EventKind::Start { found: Some(found) } => format!("restarts, {found}"),
            EventKind::Received(id) => {
                let message = self.message(*id);
                format!("{} {} {}", arrow(message), self.name(message.from), self.said(message))
            }
            EventKind::Timer(phase) if self.event(id).place.is_none() => phase.to_string(),
            EventKind::Timer(timer) => format!("timer {timer} fires"),
            EventKind::Disk { text, .. } => format!("disk: {text}"),
            EventKind::Durable => String::from("disk: writes are durable, the step resumes"),
            EventKind::Crash { cut: None } => String::from("crashes"),
            EventKind::Crash { cut: Some((done, of)) } => {
                format!("crashes mid-step, after {done} of {of} effects")
            }
            EventKind::FaultBegins { text, .. } | EventKind::FaultEnds { text, .. } => text.clone(),
            EventKind::Invoked(request) => format!("invokes {request} {}", self.request(id)),
            EventKind::Waited => String::from("times out"),
            EventKind::Violation { property, message } => format!("VIOLATED {property}: {message}"),
        }
    }

    /// Whether an event tells a node that its sync has failed.
    #[must_use]
    pub fn is_failed_sync(&self, id: EventId) -> bool {
        matches!(self.event(id).what, EventKind::Disk { is_failed_sync: true, .. })
    }

    /// Describes an effect in one line: `-> B Vote(term 1, granted)`.
    #[must_use]
    pub fn in_words(&self, effect: &Effect) -> String {
        match effect {
            Effect::Sent(id) => {
                let message = self.message(*id);
                let delivery = message.end.trouble();
                let delivery =
                    delivery.map(|delivery| format!(" ({delivery})")).unwrap_or_default();
                format!("-> {} {}{delivery}", self.name(message.to), self.said(message))
            }
            Effect::SetTimer { timer, delay } => format!("timer {timer} in {delay}"),
            Effect::CancelTimer { timer } => format!("timer {timer} cancelled"),
            Effect::Write { record } => format!("disk: {record}"),
            Effect::Checkpoint { text } | Effect::Sync { text } | Effect::Loses { text } => {
                format!("disk: {text}")
            }
            Effect::Flush => String::from("disk: sync started; the node waits for it"),
            Effect::Reached(point) => format!("reached {point}"),
            Effect::Becomes(role) => format!("becomes {role}"),
            Effect::Completed(id) => format!("{id} completes"),
            Effect::Note(note) => note.clone(),
            Effect::Deviates(said) => format!("deviates: {said}"),
        }
    }

    /// Returns the name of the node or client on which an event happened, or `(plan)` for a global event.
    #[must_use]
    pub fn whose(&self, id: EventId) -> String {
        self.event(id).place.map_or_else(|| String::from(ENVIRONMENT), |place| self.name(place))
    }

    /// Returns the label to display for a node or client name. The placeholder `(plan)` is displayed as `global`, and
    /// all other names are unchanged.
    #[must_use]
    pub fn place_label(whose: &str) -> &str {
        if whose == ENVIRONMENT { "global" } else { whose }
    }

    /// Formats a message, including its request ID and whether it was forged.
    #[must_use]
    pub fn said(&self, message: &Message) -> String {
        let text = &message.text;
        match (message.request, &message.lie) {
            (Some(id), _) => format!("{id} {text}"),
            (None, Some(_)) => format!("{text} (forged)"),
            (None, None) => text.to_string(),
        }
    }

    fn request(&self, invoked: EventId) -> &str {
        let place = self.operations.binary_search_by_key(&invoked, |operation| operation.invoked);
        place.map_or("", |place| &self.operations[place].request)
    }
}

/// The placeholder shown instead of a node name for global events such as faults. No real node can have this name.
pub const ENVIRONMENT: &str = "(world)";

const fn arrow(message: &Message) -> &'static str {
    match (message.from, message.to) {
        (Endpoint::Machine(_), Endpoint::Machine(_)) => "<-",
        _ => "<=",
    }
}

impl DeliveryStatus {
    /// Returns a short description of why the message did not arrive, or `None` if it was delivered.
    #[must_use]
    pub const fn trouble(self) -> Option<&'static str> {
        match self {
            Self::Received(_) => None,
            Self::Lost => Some("lost"),
            Self::Cut(_) => Some("cut"),
            Self::Down(_) => Some("receiver down"),
            Self::Forgotten(_) => Some("receiver crashed before handling it"),
            Self::Held(_) => Some("held"),
            Self::UnderWay => Some("in flight"),
        }
    }
}
