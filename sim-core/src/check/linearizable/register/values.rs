//! Indexes the calls on a register by value, and draws the conclusions that need no search.

use super::Access;

/// The deadline of a call that need not take effect.
pub(super) const NEVER: u64 = u64::MAX;

/// An access, and the interval in which it takes effect.
#[derive(Clone, Copy, Debug)]
pub(super) struct Call {
    pub(super) access: Access,
    pub(super) invoked: u64,
    /// When the call returned, or an earlier time by which it is known to have taken effect.
    pub(super) deadline: u64,
}

impl Call {
    pub(super) const fn is_required(&self) -> bool {
        self.deadline != NEVER
    }

    /// The value that the register must hold before the call.
    pub(super) const fn observed(&self) -> Option<usize> {
        match self.access {
            Access::Read(value) | Access::Swap { expected: value, .. } => Some(value),
            Access::Write(_) | Access::Mismatch(_) => None,
        }
    }

    pub(super) const fn written(&self) -> Option<usize> {
        match self.access {
            Access::Write(value) | Access::Swap { new: value, .. } => Some(value),
            Access::Read(_) | Access::Mismatch(_) => None,
        }
    }
}

/// The calls that involve one value. The lists are in order of invocation.
#[derive(Clone, Default)]
pub(super) struct Value {
    pub(super) writers: Vec<usize>,
    pub(super) reads: Vec<usize>,
    /// The number of swaps that expect this value.
    pub(super) swaps: usize,
    /// If the value is unique, the required swap that replaces it.
    pub(super) successor: Option<usize>,
    /// When the last read of this value was invoked, or 0 if there is none.
    pub(super) last_read: u64,
    /// When the last mismatch with this value was invoked, or 0 if there is none.
    pub(super) last_mismatch: u64,
}

impl Value {
    /// Whether the value has one writer, so that it never comes back once it has been replaced.
    pub(super) const fn is_unique(&self) -> bool {
        self.writers.len() == 1
    }
}

/// The calls on a register and the values that they involve.
pub(super) struct Register {
    pub(super) calls: Vec<Call>,
    pub(super) values: Vec<Value>,
    /// The calls that can affect the verdict, in order of invocation.
    pub(super) relevant: Vec<usize>,
    /// The mismatches with values that are never stored. They are valid at any point.
    unconstrained: Vec<usize>,
}

impl Register {
    /// Returns `None` if a call observes a value that nothing wrote, or if two swaps replace the same unique value.
    pub(super) fn new(calls: Vec<Call>, values: usize) -> Option<Self> {
        let mut values = vec![Value::default(); values];
        for (index, call) in calls.iter().enumerate() {
            match call.access {
                Access::Write(value) => values[value].writers.push(index),
                Access::Swap { expected, new } => {
                    values[expected].swaps += 1;
                    values[new].writers.push(index);
                }
                _ if !call.is_required() => {}
                Access::Read(value) => {
                    values[value].reads.push(index);
                    values[value].last_read = call.invoked;
                }
                Access::Mismatch(value) => values[value].last_mismatch = call.invoked,
            }
        }
        let mut register = Self { calls, values, relevant: Vec::new(), unconstrained: Vec::new() };
        register.tighten_deadlines()?;
        register.link_successors()?;
        register.select_relevant();
        Some(register)
    }

    /// Whether the values leave open which write a call observed, or whether a call took effect.
    pub(super) fn has_choices(&self) -> bool {
        self.relevant.iter().map(|&call| &self.calls[call]).any(|call| {
            !call.is_required()
                || matches!(call.access, Access::Mismatch(_))
                || call.observed().is_some_and(|value| !self.values[value].is_unique())
        })
    }

    /// Inserts the unconstrained calls into an order of the relevant calls, each at the time of its invocation.
    pub(super) fn complete(&self, order: &[usize]) -> Vec<usize> {
        let mut others = self.unconstrained.iter().copied().peekable();
        let mut all = Vec::with_capacity(order.len() + others.len());
        for &call in order {
            // Calls are numbered in order of invocation.
            all.extend(std::iter::from_fn(|| others.next_if(|&other| other < call)));
            all.push(call);
        }
        all.extend(others);
        all
    }

    /// The only writer of a value took effect before any call that observed the value returned, even if the writer's
    /// own outcome is unknown. Taking the observers in order of return changes each deadline at most once.
    fn tighten_deadlines(&mut self) -> Option<()> {
        let mut observers: Vec<Call> =
            self.calls.iter().copied().filter(Call::is_required).collect();
        observers.sort_unstable_by_key(|call| call.deadline);
        for mut observer in observers {
            while let Some(value) = observer.observed() {
                match self.values[value].writers[..] {
                    [] => return None,
                    [writer] if self.calls[writer].deadline > observer.deadline => {
                        self.calls[writer].deadline = observer.deadline;
                        observer = self.calls[writer];
                    }
                    _ => break,
                }
            }
        }
        Some(())
    }

    fn link_successors(&mut self) -> Option<()> {
        for (index, call) in self.calls.iter().enumerate() {
            if let Access::Swap { expected, .. } = call.access
                && call.is_required()
                && self.values[expected].is_unique()
                && self.values[expected].successor.replace(index).is_some()
            {
                return None;
            }
        }
        Some(())
    }

    /// An optional call only matters if its value may be observed, or if it can explain a mismatch.
    fn select_relevant(&mut self) {
        let is_stored = |value: &Value| !value.writers.is_empty();
        let is_observed = |value: &Value| !value.reads.is_empty() || value.swaps > 0;
        let has_mismatches = self.values.iter().any(|it| is_stored(it) && it.last_mismatch > 0);
        // Go backwards, because dropping a swap can leave an earlier write without observers.
        for (index, call) in self.calls.iter().enumerate().rev() {
            match call.access {
                Access::Read(_) | Access::Mismatch(_) if !call.is_required() => {}
                Access::Mismatch(value) if !is_stored(&self.values[value]) => {
                    self.unconstrained.push(index);
                }
                Access::Write(value)
                    if !(call.is_required()
                        || has_mismatches
                        || is_observed(&self.values[value])) => {}
                Access::Swap { expected, new } if !call.is_required() => {
                    let old = &self.values[expected];
                    let is_possible = is_stored(old) && old.successor.is_none();
                    if is_possible && (old.last_mismatch > 0 || is_observed(&self.values[new])) {
                        self.relevant.push(index);
                    } else {
                        self.values[expected].swaps -= 1;
                    }
                }
                _ => self.relevant.push(index),
            }
        }
        self.relevant.reverse();
        self.unconstrained.reverse();
    }
}
