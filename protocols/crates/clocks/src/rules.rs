//! The rules that the correctness of logical clocks depends on.
//!
//! Each rule gives its reason and the correct behaviour first, followed by the flaws that break it.

use sim_protocol_parts::prelude::*;

use super::{Clocks, Event, Flaw, Hybrid, Lamport, Message, Request, Stamp, Vector};

/// Computes the timestamps of a node's next event from those of its latest event, those of the received message (if
/// any), and the wall clock.
pub(super) fn next(
    flaw: Option<Flaw>,
    me: NodeId,
    latest: &Stamp,
    received: Option<&Stamp>,
    wall: Time,
) -> Stamp {
    Stamp {
        wall,
        lamport: lamport(flaw, latest.lamport, received.map(|sent| sent.lamport), wall),
        vector: vector(flaw, latest.vector.clone(), received.map(|sent| &sent.vector)).next(me),
        hybrid: hybrid(flaw, latest.hybrid, received.map(|sent| sent.hybrid), wall),
    }
}

/// An event is later than the node's previous event, and a receive event is later than the corresponding send (Lamport
/// 1978, IR1 and IR2).
fn lamport(flaw: Option<Flaw>, latest: Lamport, sent: Option<Lamport>, wall: Time) -> Lamport {
    let next = latest.max(sent.unwrap_or_default()).next();
    match (flaw, sent) {
        (Some(Flaw::OrdersByWallClock), _) => Lamport(wall.as_nanos()),
        (Some(Flaw::ReceiptDoesNotTick), Some(sent)) if sent > latest => sent,
        _ => next,
    }
}

/// A receive event merges both vectors in full. The longer one has entries for nodes that joined later.
fn vector(flaw: Option<Flaw>, latest: Vector, sent: Option<&Vector>) -> Vector {
    let Some(sent) = sent else { return latest };
    if flaw != Some(Flaw::StopsAtShorterVector) {
        return latest.merge(sent);
    }
    let known = latest.0.len().min(sent.0.len());
    latest.merge(&Vector(sent.0[..known].to_vec()))
}

/// The time is the latest wall-clock reading in the event's causal history. The counter is reset whenever that reading
/// advances, or it would grow without bound (Kulkarni et al. 2014, Figure 5).
fn hybrid(flaw: Option<Flaw>, latest: Hybrid, sent: Option<Hybrid>, wall: Time) -> Hybrid {
    let greater = latest.max(sent.unwrap_or_default());
    let next = greater.next(wall);
    match (flaw, sent) {
        (Some(Flaw::KeepsSendersCounter), Some(sent)) if next.time > sent.time.max(wall) => {
            Hybrid { counter: sent.counter + 1, ..next }
        }
        (Some(Flaw::CounterNeverReset), _) => Hybrid { counter: greater.counter + 1, ..next },
        _ => next,
    }
}

/// After a restart, the hybrid clock resumes from the last event on disk, because the wall clock may be behind that
/// event.
pub(super) fn restored(flaw: Option<Flaw>, last: Hybrid) -> Hybrid {
    if flaw != Some(Flaw::RestartsFromWallClock) { last } else { Hybrid::default() }
}

/// Persists an event before sending its timestamp. Otherwise, a second event could get the same timestamp after a
/// crash.
#[track_caller]
pub(super) fn persist_and_send(
    flaw: Option<Flaw>,
    cx: &mut Context<Clocks>,
    event: &Rc<Event>,
    request: Request,
) {
    let persists_first = flaw != Some(Flaw::TellsBeforeItWrites);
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

/// A node drops messages from too far in the future. Otherwise, one faulty wall clock would drag every hybrid clock
/// forward.
pub(super) fn refuses_times_far_ahead(flaw: Option<Flaw>) -> bool {
    flaw != Some(Flaw::AcceptsAnyTime)
}

/// A retry gets the event with its original timestamps, even though the clocks have advanced since.
pub(super) fn repeated(flaw: Option<Flaw>, event: &Event, clocks: &Stamp) -> Event {
    let mut event = event.clone();
    if flaw == Some(Flaw::TellsTheLiveClock) {
        event.stamp = clocks.clone();
    }
    event
}
