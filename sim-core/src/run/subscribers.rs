//! Decides which checkers observe a step, according to their [subscriptions](Subscription).

use std::ops::BitOrAssign;

use crate::contract::protocol::Protocol;
use crate::observe::subscription::{MAX_ASPECTS, Subscription};

/// What the checkers have yet to observe of one process.
pub(crate) struct UnobservedChanges {
    /// The digests of the process's aspects after its last step.
    digests: [u64; MAX_ASPECTS],
    /// The checkers that must observe the current step even if no aspect changes, such as the subscribers to its effects.
    pub(crate) due: CheckerSet,
}

impl UnobservedChanges {
    /// Every checker observes the first step of a process.
    pub(crate) const NEW_PROCESS: Self = Self { digests: [0; MAX_ASPECTS], due: CheckerSet::EVERY };
}

/// The largest number of invariants, and of liveness checkers, whose subscriptions can be used.
pub(crate) const TRACKED: usize = 32;

/// A set of checkers. The lower half has a bit for each invariant, and the upper half for each liveness checker.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct CheckerSet(u64);

impl CheckerSet {
    const EVERY: Self = Self(u64::MAX);

    pub(crate) const fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub(crate) const fn invariant(position: usize) -> Self {
        Self(if position < TRACKED { 1 << position } else { 0 })
    }

    pub(crate) const fn liveness(position: usize) -> Self {
        Self(Self::invariant(position).0 << TRACKED)
    }

    /// Calls `visit` for each of the `invariants` in this set, in order, until it returns something.
    #[inline(always)]
    pub(crate) fn find_in_invariants<T, R>(
        self,
        invariants: &mut [T],
        mut visit: impl FnMut(&mut T) -> Option<R>,
    ) -> Option<R> {
        // A plain loop is cheaper than a scan of the bits, and is all that a protocol without subscriptions needs.
        let mut bits = self.0 as u32;
        if bits == u32::MAX {
            return invariants.iter_mut().find_map(visit);
        }
        while bits != 0 {
            if let Some(found) = visit(&mut invariants[bits.trailing_zeros() as usize]) {
                return Some(found);
            }
            bits &= bits - 1;
        }
        None
    }

    /// Calls `visit` for each of the `invariants` in this set, in order.
    #[inline(always)]
    pub(crate) fn for_invariants<T>(self, invariants: &mut [T], mut visit: impl FnMut(&mut T)) {
        self.find_in_invariants(invariants, |invariant| {
            visit(invariant);
            None::<()>
        });
    }

    /// Calls `visit` for each of the liveness checkers in this set, in order.
    #[inline(always)]
    pub(crate) fn for_liveness_checks<T>(
        self,
        liveness_checks: &mut [T],
        visit: impl FnMut(&mut T),
    ) {
        Self(self.0 >> TRACKED).for_invariants(liveness_checks, visit);
    }

    /// Returns this set if `condition` holds, and otherwise the empty set.
    #[inline(always)]
    fn only_if(self, condition: bool) -> Self {
        Self(std::hint::select_unpredictable(condition, self.0, 0))
    }
}

impl BitOrAssign for CheckerSet {
    #[inline(always)]
    fn bitor_assign(&mut self, other: Self) {
        self.0 |= other.0;
    }
}

/// For each kind of change, the checkers that must observe it.
#[derive(Default)]
pub(crate) struct Subscribers {
    all: CheckerSet,
    every_step: CheckerSet,
    aspects: [CheckerSet; MAX_ASPECTS],
    pub(crate) writes: CheckerSet,
    pub(crate) replies: CheckerSet,
    pub(crate) requests: CheckerSet,
}

impl Subscribers {
    /// Adds a checker. `bits_of` looks up an aspect of the protocol by its name.
    pub(crate) fn add(
        &mut self,
        checker: CheckerSet,
        subscription: Subscription,
        bits_of: fn(&str) -> Option<u8>,
    ) {
        self.all |= checker;
        self.requests |= checker.only_if(subscription.requests);
        let Some(aspects) = subscription.aspect_bits(bits_of) else {
            self.every_step |= checker;
            return;
        };
        for (position, subscribers) in self.aspects.iter_mut().enumerate() {
            *subscribers |= checker.only_if(aspects >> position & 1 == 1);
        }
        self.writes |= checker.only_if(subscription.writes);
        self.replies |= checker.only_if(subscription.replies);
    }

    /// Makes every checker observe everything for the rest of the run.
    pub(crate) const fn ignore_subscriptions(&mut self) {
        (self.every_step, self.requests) = (self.all, self.all);
    }

    /// Returns the checkers that must observe a step, and marks its `changes` as observed. `state` is `None` if a crash interrupted the step.
    #[inline(always)]
    pub(crate) fn of_step<P: Protocol>(
        &self,
        state: Option<&P>,
        changes: &mut UnobservedChanges,
    ) -> CheckerSet {
        let Some(state) = state.filter(|_| self.every_step != self.all) else {
            return CheckerSet::EVERY;
        };
        let mut due = CheckerSet(std::mem::take(&mut changes.due).0 & self.all.0);
        due |= self.every_step;
        for (position, aspect) in P::ASPECTS.iter().enumerate() {
            let digest = aspect.digest(state);
            due |= self.aspects[position].only_if(digest != changes.digests[position]);
            changes.digests[position] = digest;
        }
        due
    }
}
