//! The rules on which the data types rest. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::register::Write;
use super::{Dot, Dots, Flaw, Replica, State, Tally};

/// The tally that is kept of two: the higher of each number is the later one. So it does not matter in which order tallies
/// arrive, nor how often.
pub(super) fn joined(ours: Tally, theirs: Tally, flaw: Option<Flaw>) -> Tally {
    match flaw {
        // A decrement makes the balance smaller, so it loses to what was before it.
        Some(Flaw::MergesBalances) if theirs.value() > ours.value() => theirs,
        Some(Flaw::MergesBalances) => ours,
        Some(Flaw::AddsUpTallies) => Tally {
            up: ours.up.saturating_add(theirs.up),
            down: ours.down.saturating_add(theirs.down),
        },
        _ => ours.join(theirs),
    }
}

/// Whether an addition to the set is new to a replica. One that it knows and does not have was removed.
pub(super) fn is_new(addition: Dot, known: &Dots, flaw: Option<Flaw>) -> bool {
    !known.contains(addition) || flaw == Some(Flaw::RemovedComesBack)
}

/// The time of a write to the register: by the clock, and later than every write that the node has heard of. So it wins over
/// what it is to replace, however wrong the clocks are.
pub(super) fn time_of_write(clock: u64, last: Option<Write>, flaw: Option<Flaw>) -> u64 {
    let earliest = last.map_or(0, |last| last.stamp.millis + 1);
    if flaw == Some(Flaw::StampsByClock) { clock } else { clock.max(earliest) }
}

/// Whether a write replaces the one that a replica has: the later one wins. Of two writes of one millisecond that of the
/// higher node does, so that all replicas keep the same one.
pub(super) fn is_later(theirs: Option<Write>, ours: Option<Write>, flaw: Option<Flaw>) -> bool {
    if flaw == Some(Flaw::TieByArrival)
        && let Some((theirs, ours)) = theirs.zip(ours)
    {
        return theirs.stamp.millis > ours.stamp.millis;
    }
    theirs > ours
}

impl Replica {
    fn has(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }
}

/// Updates.
impl Replica {
    /// The name under which this replica counts. No other one has it.
    pub(super) fn identity(&self) -> NodeId {
        // The second of two neighbours was set up with the settings of the first.
        if self.has(Flaw::SharesAnIdentity) { NodeId(self.me.0 & !1) } else { self.me }
    }

    /// Whether this is the last update of a client, which repeats its request: it counts once.
    pub(super) fn is_done(&self, id: RequestId) -> bool {
        self.done.get(&id.client) == Some(&id.number) && !self.has(Flaw::CountsRetries)
    }

    /// A tally after a decrement. Both of its numbers grow, since the higher one wins.
    pub(super) fn decremented(&self, Tally { up, down }: Tally, amount: i64) -> Tally {
        if self.has(Flaw::DecrementsInPlace) {
            return Tally { up: up - amount, down };
        }
        Tally { up, down: down + amount }
    }

    /// Joins an update with the state, as every other replica does.
    pub(super) fn apply(&mut self, by: NodeId, delta: &State) {
        self.state.join(delta, None);
        if self.has(Flaw::DecrementsInPlace) && !delta.counter.is_empty() {
            self.state.counter.set(by, delta.counter.tally(by));
        }
    }

    /// Whether an element is added. It is if it is there too: a removal elsewhere that has seen only the first addition
    /// spares it then.
    pub(super) fn adds(&self, element: Key) -> bool {
        !(self.has(Flaw::IgnoresAddingAgain) && self.state.set.contains(element))
    }

    /// An update is durable before its client gets the reply: a crash would take it, and give its name to the next one.
    #[track_caller]
    pub(super) fn make_update_durable(&self, cx: &mut Context<Self>) {
        if !self.has(Flaw::AnswersBeforeSync) {
            cx.flush();
        }
    }
}

/// Reads.
impl Replica {
    /// The elements of the set that a client gets: all.
    pub(super) fn listed(&self) -> impl Iterator<Item = Key> + '_ {
        self.state.set.iter().skip(usize::from(self.has(Flaw::SkipsTheFirst)))
    }
}

/// Anti-entropy.
impl Replica {
    /// A change from another replica is durable before it is acknowledged: it is not sent again.
    #[track_caller]
    pub(super) fn make_news_durable(&self, cx: &mut Context<Self>) {
        if !self.has(Flaw::AcknowledgesBeforeSync) {
            cx.flush();
        }
    }

    /// Whether another replica needs the whole state: it lacks more changes than are still there one by one, as after a
    /// crash.
    pub(super) fn needs_everything(&self, lacks: usize, there: usize) -> bool {
        lacks > there && !self.has(Flaw::TellsOnlyTheLatest)
    }

    /// Whether a delta counts as received when it is sent: only if it is empty. A message may be lost.
    pub(super) fn is_received(&self, delta: &State) -> bool {
        delta.is_empty() || self.has(Flaw::CountsSentAsReceived)
    }
}
