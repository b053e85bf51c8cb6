//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::{
    ClockNode, Event, EventTimestamps, Flaw, HybridTimestamp, LamportTimestamp, Message, Request,
    VectorTimestamp,
};

/// Computes the timestamps of a node's next event. They depend on the timestamps of the node's previous event, the
/// timestamps in the received message (if any), and the wall clock.
pub(super) fn next(
    flaw: Option<Flaw>,
    me: NodeId,
    latest: &EventTimestamps,
    received: Option<&EventTimestamps>,
    wall: Time,
) -> EventTimestamps {
    EventTimestamps {
        wall,
        lamport: lamport(flaw, latest.lamport, received.map(|sent| sent.lamport), wall),
        vector: vector(flaw, latest.vector.clone(), received.map(|sent| &sent.vector)).next(me),
        hybrid: hybrid(flaw, latest.hybrid, received.map(|sent| sent.hybrid), wall),
    }
}

/// Computes an event's Lamport timestamp, which must be greater than the timestamp of the node's previous event. If the
/// event receives a message, it must also be greater than the message's timestamp (Lamport 1978, IR1 and IR2).
fn lamport(
    flaw: Option<Flaw>,
    latest: LamportTimestamp,
    sent: Option<LamportTimestamp>,
    wall: Time,
) -> LamportTimestamp {
    let next = latest.max(sent.unwrap_or_default()).next();
    match (flaw, sent) {
        (Some(Flaw::OrdersByWallClock), _) => LamportTimestamp(wall.as_nanos()),
        (Some(Flaw::ReceiptDoesNotTick), Some(sent)) if sent > latest => sent,
        _ => next,
    }
}

/// Merges a received vector clock into the local one. Every entry must be merged even if the lengths differ, because
/// the longer vector has entries for nodes that joined later.
fn vector(
    flaw: Option<Flaw>,
    latest: VectorTimestamp,
    sent: Option<&VectorTimestamp>,
) -> VectorTimestamp {
    let Some(sent) = sent else { return latest };
    if flaw != Some(Flaw::MergeTruncatesVector) {
        return latest.merge(sent);
    }
    let known = latest.entries.len().min(sent.entries.len());
    latest.merge(&VectorTimestamp::with_entries(sent.entries[..known].to_vec()))
}

/// Computes an event's hybrid timestamp. The time component is the highest wall-clock reading in the event's causal
/// history. The counter is reset when the local wall clock is ahead of both `latest` and `sent`. Without this reset, it
/// would grow without bound (Kulkarni et al. 2014, Figure 5).
fn hybrid(
    flaw: Option<Flaw>,
    latest: HybridTimestamp,
    sent: Option<HybridTimestamp>,
    wall: Time,
) -> HybridTimestamp {
    let greater = latest.max(sent.unwrap_or_default());
    let next = greater.next(wall);
    match (flaw, sent) {
        (Some(Flaw::HybridIgnoresLocalCounter), Some(sent)) if next.time > sent.time.max(wall) => {
            HybridTimestamp { counter: sent.counter + 1, ..next }
        }
        (Some(Flaw::CounterNeverReset), _) => {
            HybridTimestamp { counter: greater.counter + 1, ..next }
        }
        _ => next,
    }
}

/// Returns the value of the hybrid clock after a restart. The clock resumes from the timestamp of the last event on
/// disk, because the wall clock may show an earlier time.
pub(super) fn restored(flaw: Option<Flaw>, last: HybridTimestamp) -> HybridTimestamp {
    if flaw != Some(Flaw::RestartsFromWallClock) { last } else { HybridTimestamp::default() }
}

/// Persists an event before sending its timestamp. Otherwise, a second event could get the same timestamp after a
/// crash.
#[track_caller]
pub(super) fn persist_and_send(
    flaw: Option<Flaw>,
    cx: &mut Context<ClockNode>,
    event: &Rc<Event>,
    request: Request,
) {
    let persists_first = flaw != Some(Flaw::SendsBeforeSync);
    if persists_first {
        cx.persist(event.clone());
    }
    if let Request::Send(to) = request {
        cx.send(to, Message(event.clone()));
    }
    if !persists_first {
        cx.persist(event.clone());
    }
}

/// Returns whether a node drops messages whose timestamps are too far in the future. If it accepted them, one faulty
/// wall clock would drag every node's hybrid clock forward.
pub(super) fn refuses_times_far_ahead(flaw: Option<Flaw>) -> bool {
    flaw != Some(Flaw::NoMaxOffsetCheck)
}

/// Returns the event to send in reply to a retried request. The event keeps its original timestamps, even if the clocks
/// have advanced in the meantime.
pub(super) fn retry_reply(flaw: Option<Flaw>, event: &Event, clocks: &EventTimestamps) -> Event {
    let mut event = event.clone();
    if flaw == Some(Flaw::RetryGetsNewTimestamp) {
        event.stamp = clocks.clone();
    }
    event
}
