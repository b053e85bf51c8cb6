//! Bounds that keep the number of states finite.

/// Limits that keep the explored state space finite. Message loss and delay need no limit, because a lost or delayed
/// message is modelled as a message that is still in flight.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct StateSpaceBounds {
    /// The maximum number of crashes, during or between steps. Crashed processes always restart.
    pub crashes: u8,
    /// The number of messages that the network may duplicate.
    pub copies: u8,
    /// How many times each timer may fire. Timers are identified by their `Debug` name without any fields. Timers that
    /// are not listed never fire.
    pub timers: Vec<(String, u8)>,
}

/// A mask of the top bit of each byte. The remaining budget is packed into a `u64` with one byte per counter, and these
/// bits are used to detect when a counter underflows.
const GUARDS: u64 = 0x8080_8080_8080_8080;

const fn one(thing: usize) -> u64 {
    1 << (8 * thing)
}

impl StateSpaceBounds {
    /// The maximum value of each bound.
    pub const MOST: u8 = 127;
    /// The maximum number of entries in `timers`.
    pub const MOST_TIMERS: usize = 6;

    /// Packs all the limits into a `u64`, one byte each. The result is the budget with which the search starts.
    pub(super) fn whole(&self) -> u64 {
        let timers = self.timers.iter().map(|(_, times)| *times);
        let things = [self.crashes, self.copies].into_iter().chain(timers);
        let parts = things.enumerate().map(|(thing, times)| {
            assert!(
                thing < 8 && times <= Self::MOST,
                "a budget can have at most 8 limits, and each must be at most 127"
            );
            u64::from(times) * one(thing)
        });
        parts.sum()
    }

    /// Returns the amount that a crash subtracts from the packed budget, or `None` if crashes are not allowed.
    pub(super) fn crash(&self) -> Option<u64> {
        (self.crashes > 0).then_some(one(0))
    }

    /// The amount that duplicating a message subtracts from the packed budget.
    pub(super) const COPY: u64 = one(1);

    /// Returns the amount that firing a timer subtracts from the packed budget, or `None` if the timer is not allowed
    /// to fire. `printed` is the timer's `Debug` output.
    pub(super) fn timer(&self, printed: &str) -> Option<u64> {
        let is_it = |name: &str| {
            let rest = printed.strip_prefix(name);
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['(', '{', ' ']))
        };
        let named = self.timers.iter().position(|(name, times)| is_it(name) && *times > 0);
        named.map(|place| one(2 + place))
    }

    /// Returns the timers that may fire, but whose cost is not among the bits of `costs`.
    pub(super) fn unfired_timers(&self, costs: u64) -> Vec<String> {
        let is_unfired = |name: &&String| self.timer(name).is_some_and(|cost| costs & cost == 0);
        self.timers.iter().map(|(name, _)| name).filter(is_unfired).cloned().collect()
    }
}

/// Subtracts `cost` from a packed budget. Returns `None` if any counter would go negative.
#[inline]
pub(super) const fn spend(left: u64, cost: u64) -> Option<u64> {
    let left = (left | GUARDS) - cost;
    if left & GUARDS == GUARDS { Some(left ^ GUARDS) } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_budget_cannot_be_overspent() {
        let timers = vec![("Election".into(), 2), ("Beat".into(), 0)];
        let budget = StateSpaceBounds { crashes: 1, copies: 0, timers };
        let (crash, election) = (budget.crash().unwrap(), budget.timer("Election").unwrap());
        let left = spend(budget.whole(), crash + election).unwrap();
        assert_eq!(spend(left, crash), None);
        assert_eq!(spend(left, StateSpaceBounds::COPY), None);
        assert_eq!(spend(left, election), Some(0));
    }

    #[test]
    fn timers_match_by_name_ignoring_fields() {
        let budget =
            StateSpaceBounds { timers: vec![("Retry".into(), 1)], ..StateSpaceBounds::default() };
        assert!(budget.timer("Retry(7)").is_some() && budget.timer("Retry").is_some());
        assert!(budget.timer("Retrying").is_none() && budget.timer("Beat").is_none());
    }
}
