//! Captures the log messages that handlers emit through `tracing`, so that they can appear in the trace.

use std::cell::RefCell;
use std::fmt;

use sim_core::internal::events::{Event as EngineEvent, Input};
use sim_core::internal::id::TextWithNodeIds;
use sim_text::names::NodeNames;
use tracing::field::{Field, Visit};
use tracing::subscriber::DefaultGuard;
use tracing::{Event, Level, Metadata, Subscriber};
use tracing_subscriber::layer::{Context, Layer, SubscriberExt as _};

thread_local! {
    static NOTES: RefCell<Vec<LogMessage>> = const { RefCell::new(Vec::new()) };
}

/// A log message from a handler.
pub(crate) struct LogMessage {
    pub(crate) level: Level,
    /// The message followed by its fields, in `tracing`'s usual format.
    parts: Vec<TextWithNodeIds>,
}

impl LogMessage {
    /// Formats the message using the given node names.
    pub(crate) fn text(&self, names: &NodeNames) -> String {
        self.parts.iter().map(|part| names.resolve(part.clone())).collect()
    }
}

/// Captures this thread's log messages until dropped.
#[must_use = "log messages are only captured until the guard is dropped"]
pub struct LogCaptureGuard {
    _subscriber: DefaultGuard,
}

/// Captures log messages of at least this severity on the current thread, until the guard is dropped.
pub fn capture(level: Level) -> LogCaptureGuard {
    clear();
    let subscriber = tracing_subscriber::registry().with(CaptureLayer { level });
    LogCaptureGuard { _subscriber: tracing::subscriber::set_default(subscriber) }
}

/// Returns whether the log messages captured so far belong to this event rather than to the previous event. This is
/// true when a process or client starts, because its code runs, and may log, before the engine reports the event.
pub(crate) const fn logs_precede(what: &EngineEvent<'_>) -> bool {
    matches!(
        what,
        EngineEvent::Input { input: Input::Start { .. }, .. } | EngineEvent::Invoked { .. }
    )
}

impl Drop for LogCaptureGuard {
    fn drop(&mut self) {
        clear();
    }
}

/// Takes the messages captured since the last call.
pub(crate) fn take() -> Vec<LogMessage> {
    NOTES.take()
}

/// Returns a function that records a log message directly, or `None` if logs are not being captured.
///
/// The returned function bypasses `tracing`. Otherwise, a simulated service that has its own subscriber would print the
/// message, and the printed output would be captured as a duplicate.
pub(crate) fn writer() -> Option<fn(fmt::Arguments<'_>)> {
    let is_listening = tracing::dispatcher::get_default(|current| current.is::<CaptureLayer>());
    is_listening.then_some(|text| {
        let note = LogMessage { level: Level::INFO, parts: vec![TextWithNodeIds::new(text)] };
        NOTES.with_borrow_mut(|notes| notes.push(note));
    })
}

/// Discards the captured messages.
pub(crate) fn clear() {
    NOTES.with_borrow_mut(Vec::clear);
}

/// A `tracing` layer that stores log messages of at least the given severity.
struct CaptureLayer {
    level: Level,
}

impl<S: Subscriber> Layer<S> for CaptureLayer {
    fn enabled(&self, about: &Metadata<'_>, _: Context<'_, S>) -> bool {
        about.level() <= &self.level
    }

    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        let mut note = LogMessage { level: *event.metadata().level(), parts: Vec::new() };
        event.record(&mut note);
        NOTES.with_borrow_mut(|notes| notes.push(note));
    }
}

impl Visit for LogMessage {
    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        match field.name() {
            "message" => self.parts.insert(0, TextWithNodeIds::new(format_args!("{value:?}"))),
            // Omit this field, because the trace already shows which node logged the message.
            "node" => {}
            name => self.parts.push(TextWithNodeIds::new(format_args!(" {name}={value:?}"))),
        }
    }

    fn record_str(&mut self, field: &Field, value: &str) {
        if field.name() == "message" {
            self.record_debug(field, &format_args!("{value}"));
        } else {
            self.record_debug(field, &value);
        }
    }
}
