//! The rules on which the clocks rest. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::{Clocks, Event, Flaw, Hybrid, Lamport, Message, Request, Stamp, Vector};

/// The stamp of a node's next event, given that of its latest one, that of the message which it
/// receives, if any, and the reading of its wall clock.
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

/// An event is later than the node's latest one and than the sending of its message (Lamport 1978, IR1 and IR2).
fn lamport(flaw: Option<Flaw>, latest: Lamport, sent: Option<Lamport>, wall: Time) -> Lamport {
    let next = latest.max(sent.unwrap_or_default()).next();
    match (flaw, sent) {
        (Some(Flaw::OrdersByWallClock), _) => Lamport(wall.as_nanos()),
        (Some(Flaw::ReceiptDoesNotTick), Some(sent)) if sent > latest => sent,
        _ => next,
    }
}

/// The causes of a receipt are those of both vectors. The longer one has the events of nodes that joined later.
fn vector(flaw: Option<Flaw>, latest: Vector, sent: Option<&Vector>) -> Vector {
    let Some(sent) = sent else { return latest };
    if flaw != Some(Flaw::StopsAtShorterVector) {
        return latest.merge(sent);
    }
    let known = latest.0.len().min(sent.0.len());
    latest.merge(&Vector(sent.0[..known].to_vec()))
}

/// The time is the latest reading of a wall clock among the event and its causes. The counter belongs to that reading,
/// and begins again with the next one, or it would grow without a bound (Kulkarni et al. 2014, Figure 5).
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

/// After a restart the hybrid clock goes on from the last event on disk, because the wall clock may be behind that event.
pub(super) fn restored(flaw: Option<Flaw>, last: Hybrid) -> Hybrid {
    if flaw != Some(Flaw::RestartsFromWallClock) { last } else { Hybrid::default() }
}

/// An event is durable before another node gets its stamp. Otherwise a crash gives that stamp to a second event.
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

/// A node drops a message from too far in the future, or one wrong wall clock would take all hybrid clocks with it.
pub(super) fn refuses_times_far_ahead(flaw: Option<Flaw>) -> bool {
    flaw != Some(Flaw::AcceptsAnyTime)
}

/// The reply to a retry is the event as it was stamped. The clocks have gone on since.
pub(super) fn repeated(flaw: Option<Flaw>, event: &Event, clocks: &Stamp) -> Event {
    let mut event = event.clone();
    if flaw == Some(Flaw::TellsTheLiveClock) {
        event.stamp = clocks.clone();
    }
    event
}
