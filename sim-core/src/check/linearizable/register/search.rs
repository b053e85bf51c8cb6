//! Searches the choices that repeated values, mismatches and unknown outcomes leave open.
//!
//! Like the general search, this one advances from deadline to deadline, linearizes a read as soon as it matches, and
//! remembers the configurations that it has visited. Four more rules keep it from trying the orders of concurrent writes:
//!
//! 1. *A unique value is not replaced while a required call has yet to observe it*, because it cannot come back.
//! 2. *A cluster can be hidden.* No other call sees a cluster that directly precedes a write. So instead of guessing
//!    which clusters precede each write, the search waits for a cluster's deadline, and may then insert it before the
//!    most recent write, provided that all its calls had been invoked by then.
//! 3. *A write takes effect before its deadline only if a pending call needs it*: a mismatch with the current value, or
//!    a call outside the write's cluster that observes its value. Any other early write is followed by another write,
//!    which rule 2 covers.
//! 4. *Of several interchangeable calls, only the one with the earliest deadline is tried.* If a solution uses another
//!    one now and that one later, exchanging the two gives another solution. Identical calls are interchangeable, and so
//!    are clusters that have been invoked completely and whose value no later call mentions.

use std::ops::Range;

use super::super::bits::{contains_bit, set, unset};
use super::super::memo::VisitedConfigurations;
use super::values::Register;
use super::zones::{Cluster, Zones};
use super::{Access, Decision, Limits};

/// How many moves the search tries between checks for cancellation.
const POLL_INTERVAL: u64 = 1 << 10;

/// The dead ends that are allowed for each call, in addition to the limit. Without them, a history would reach the
/// limit merely by being long.
const DEAD_ENDS_PER_CALL: u64 = 8;

/// Searches for an order of the relevant calls.
pub(super) fn run(register: &Register, zones: &Zones, limits: Limits<'_>) -> Decision {
    let allowed = limits.dead_ends.saturating_add(DEAD_ENDS_PER_CALL * register.calls.len() as u64);
    let timeline = Timeline::new(register, zones);
    let mut visited = VisitedConfigurations::default();
    let optional_words = timeline.optional.len().div_ceil(64);
    visited.clear(timeline.slot_words, optional_words);
    let mut cursor = Cursor {
        register,
        zones,
        timeline: &timeline,
        event: 0,
        value: 0,
        last_write: 0,
        done: vec![0; timeline.slot_words + optional_words],
        moves: Vec::new(),
    };
    let (mut path, mut untried) = (Vec::<Frame>::new(), Vec::new());
    let (mut dead_ends, mut turns) = (0, 0_u64);
    while cursor.advance() {
        let state = (cursor.value, cursor.last_write);
        if let Some(configuration) = visited.insert(cursor.event, &cursor.done, state) {
            path.push(Frame { configuration, moves: cursor.moves.len(), untried: untried.len() });
            untried.extend(cursor.choices().into_iter().rev());
        }
        while path.pop_if(|frame| frame.untried == untried.len()).is_some() {
            dead_ends += 1;
        }
        let (Some(frame), Some(next)) = (path.last(), untried.pop()) else {
            return Decision::Violated;
        };
        turns += 1;
        if dead_ends > allowed || turns.is_multiple_of(POLL_INTERVAL) && !(limits.should_continue)()
        {
            return Decision::Undecided(dead_ends);
        }
        let (event, &state) = visited.get(frame.configuration);
        (cursor.event, (cursor.value, cursor.last_write)) = (event, state);
        cursor.done.copy_from_slice(visited.bits(frame.configuration));
        cursor.moves.truncate(frame.moves);
        cursor.make(next);
    }
    Decision::Ordered(cursor.order())
}

/// A configuration on the current path, with the lengths that two stacks had when it was reached.
struct Frame {
    configuration: u32,
    moves: usize,
    untried: usize,
}

#[derive(Clone, Copy)]
enum Move<'a> {
    /// Linearizes a call next.
    Append(usize),
    /// Inserts a cluster before the most recent write.
    Hide(&'a Cluster),
}

/// The deadlines in order, and the calls that are pending at each.
struct Timeline<'a> {
    /// Each required call, with the range of `pending` that lists the required calls in progress at its deadline.
    events: Vec<(usize, Range<usize>)>,
    pending: Vec<usize>,
    optional: Vec<usize>,
    /// For each call, its bit in a configuration. Required calls that do not overlap can share one.
    bits: Vec<usize>,
    /// The number of words that hold the bits of required calls.
    slot_words: usize,
    /// For each call, the cluster that it starts.
    clusters: Vec<Option<&'a Cluster>>,
}

impl<'a> Timeline<'a> {
    fn new(Register { calls, relevant, .. }: &Register, zones: &'a Zones) -> Self {
        let mut clusters = vec![None; calls.len()];
        for cluster in &zones.clusters {
            clusters[zones.members(cluster)[0]] = Some(cluster);
        }
        let (required, optional): (Vec<usize>, Vec<usize>) =
            relevant.iter().partition(|&&call| calls[call].is_required());
        let mut by_deadline = required.clone();
        // Calls with the same deadline are in one cluster, and its first call must be due first.
        by_deadline.sort_by_key(|&call| (calls[call].deadline, clusters[call].is_none()));
        let mut invocations = required.into_iter().peekable();
        let (mut events, mut pending) = (Vec::new(), Vec::new());
        let (mut bits, mut running, mut free) = (vec![0; calls.len()], Vec::new(), Vec::new());
        for due in by_deadline {
            let now = calls[due].deadline;
            while let Some(call) = invocations.next_if(|&call| calls[call].invoked < now) {
                bits[call] = free.pop().unwrap_or(running.len());
                running.push(call);
            }
            events.push((due, pending.len()..pending.len() + running.len()));
            pending.extend(&running);
            running.retain(|&call| call != due);
            free.push(bits[due]);
        }
        let slot_words = free.len().div_ceil(64);
        for (bit, &call) in (slot_words * 64..).zip(&optional) {
            bits[call] = bit;
        }
        Self { events, pending, optional, bits, slot_words, clusters }
    }

    fn pending_at(&self, event: usize) -> &[usize] {
        &self.pending[self.events[event].1.clone()]
    }
}

/// The current configuration, and the moves that led to it.
struct Cursor<'a> {
    register: &'a Register,
    zones: &'a Zones,
    timeline: &'a Timeline<'a>,
    event: usize,
    value: usize,
    /// When the most recent write took effect. Swaps do not count.
    last_write: u64,
    /// The pending and optional calls that have been linearized.
    done: Vec<u64>,
    moves: Vec<Move<'a>>,
}

impl<'a> Cursor<'a> {
    fn due(&self) -> usize {
        self.timeline.events[self.event].0
    }

    fn now(&self) -> u64 {
        self.register.calls[self.due()].deadline
    }

    fn is_done(&self, call: usize) -> bool {
        contains_bit(&self.done, self.timeline.bits[call])
    }

    /// Advances to the next deadline that requires a change of the value. Returns `false` at the end of the history.
    fn advance(&mut self) -> bool {
        while self.event < self.timeline.events.len() {
            for &call in self.timeline.pending_at(self.event) {
                let matches = match self.register.calls[call].access {
                    Access::Read(value) => value == self.value,
                    Access::Mismatch(value) => value != self.value,
                    Access::Write(_) | Access::Swap { .. } => false,
                };
                if matches && !self.is_done(call) {
                    self.make(Move::Append(call));
                }
            }
            let due = self.due();
            if !self.is_done(due) {
                return true;
            }
            unset(&mut self.done, self.timeline.bits[due]);
            self.event += 1;
        }
        false
    }

    fn make(&mut self, next: Move<'a>) {
        self.moves.push(next);
        match next {
            Move::Append(index) => {
                let call = &self.register.calls[index];
                set(&mut self.done, self.timeline.bits[index]);
                self.value = call.written().unwrap_or(self.value);
                if matches!(call.access, Access::Write(_)) {
                    self.last_write = self.now();
                }
            }
            Move::Hide(cluster) => {
                for &call in self.zones.members(cluster) {
                    set(&mut self.done, self.timeline.bits[call]);
                }
            }
        }
    }

    /// Returns the moves to try from this configuration, starting with the most promising.
    fn choices(&self) -> Vec<Move<'a>> {
        let Register { calls, values, .. } = self.register;
        let (due, now, current) = (self.due(), self.now(), &values[self.value]);
        let hidden = self.timeline.clusters[due].filter(|cluster| {
            // Hiding gains nothing if no later call needs the current value or objects to the new one.
            let is_useful = current.last_read > now
                || current.swaps > 0
                || values[cluster.value].last_mismatch > now;
            matches!(calls[due].access, Access::Write(_))
                && cluster.last_invoked < self.last_write
                && is_useful
        });
        let is_held = self.event > 0 && current.is_unique();
        let next = match current.successor {
            _ if is_held && current.last_read > now => Vec::new(),
            Some(swap) if is_held => Vec::from_iter((calls[swap].invoked < now).then_some(swap)),
            _ => self.replacements(),
        };
        hidden.map(Move::Hide).into_iter().chain(next.into_iter().map(Move::Append)).collect()
    }

    /// Returns the calls with which to try replacing the current value (rules 3 and 4).
    fn replacements(&self) -> Vec<usize> {
        let Register { calls, values, .. } = self.register;
        let (due, now) = (self.due(), self.now());
        let optional = self.timeline.optional.iter().take_while(|&&it| calls[it].invoked < now);
        let pending = self.timeline.pending_at(self.event).iter().chain(optional);
        let mut waiting: Vec<usize> = pending.copied().filter(|&it| !self.is_done(it)).collect();
        let mut wanted: Vec<usize> =
            waiting.iter().filter_map(|&call| calls[call].observed()).collect();
        wanted.sort_unstable();
        let is_wanted = |value: usize| wanted.binary_search(&value).is_ok();
        // Any change satisfies a waiting mismatch. The due call makes one anyway, unless it restores the current value.
        let is_mismatch = |&call: &usize| matches!(calls[call].access, Access::Mismatch(_));
        let needs_change =
            is_mismatch(&due) || !values[self.value].is_unique() && waiting.iter().any(is_mismatch);
        waiting.retain(|&call| match calls[call].access {
            Access::Read(_) | Access::Mismatch(_) => false,
            Access::Swap { expected, new } => {
                expected == self.value
                    && (calls[call].is_required() || needs_change || is_wanted(new))
            }
            Access::Write(_) if call == due => true,
            Access::Write(value) => {
                let (last_invoked, last_value) = self.cluster_end(call, value);
                let is_shared = !values[last_value].is_unique() || values[last_value].swaps > 0;
                let is_needed = is_shared && last_invoked < now && is_wanted(last_value);
                is_needed || needs_change && value != self.value
            }
        });
        let kind = |call: usize| (!self.is_inert(call)).then_some(calls[call].access);
        waiting.sort_by_key(|&call| (kind(call), calls[call].deadline));
        waiting.dedup_by_key(|call| kind(*call));
        let serves_due =
            |call: usize| call == due || calls[call].written() == calls[due].observed();
        waiting.sort_by_key(|&call| (!serves_due(call), calls[call].deadline));
        waiting
    }

    /// Returns the last invocation and the last value of the cluster that starts with a write of `value`.
    fn cluster_end(&self, write: usize, value: usize) -> (u64, usize) {
        let alone = (self.register.calls[write].invoked, value);
        self.timeline.clusters[write].map_or(alone, |it| (it.last_invoked, it.value))
    }

    /// Whether a call is a write whose whole cluster can take effect now, leaving a value that no later call mentions.
    fn is_inert(&self, call: usize) -> bool {
        let Access::Write(value) = self.register.calls[call].access else { return false };
        let (last_invoked, value) = self.cluster_end(call, value);
        let value = &self.register.values[value];
        value.is_unique() && value.swaps == 0 && last_invoked.max(value.last_mismatch) < self.now()
    }

    /// Converts the moves to an order of calls.
    fn order(&self) -> Vec<usize> {
        let (mut order, mut since_write) = (Vec::new(), Vec::new());
        for &next in &self.moves {
            match next {
                Move::Hide(cluster) => order.extend(self.zones.members(cluster)),
                Move::Append(call) => {
                    if matches!(self.register.calls[call].access, Access::Write(_)) {
                        order.append(&mut since_write);
                    }
                    since_write.push(call);
                }
            }
        }
        order.append(&mut since_write);
        order
    }
}
