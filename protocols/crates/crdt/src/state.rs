//! The replicated state: a counter, a set, a register and their shared causal context.

use sim_protocol_parts::prelude::*;

use super::{Counter, DotSet, Flaw, OrSet, Register};

/// Either the full state of a replica or a *delta*, which is a fragment of such a state. Full states and deltas are
/// merged (*joined*) in the same way.
///
/// States form a semilattice: joining is commutative, associative and idempotent, so deltas can safely be reordered or
/// duplicated.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct CrdtState {
    /// The causal context: the updates that this state reflects.
    pub known: DotSet,
    /// The counter, which supports increments and decrements.
    pub counter: Counter,
    /// The observed-remove set.
    pub set: OrSet,
    /// The last-writer-wins register.
    pub register: Register,
}

impl CrdtState {
    /// Merges another state or delta into this state. Returns a delta that contains only what this state did not
    /// already have, or `None` if nothing changed.
    pub(super) fn join(&mut self, other: &Self, flaw: Option<Flaw>) -> Option<Self> {
        let (set, gone) = self.set.join(&self.known, &other.set, &other.known, flaw);
        let counter = self.counter.join(&other.counter, flaw);
        let register = self.register.join(other.register, flaw);
        // Include the IDs of the removed set entries (`gone`) in the new delta's causal context, even though this
        // replica already knew them. A delta represents a removal by having an ID in its causal context but not in its
        // set.
        let known: DotSet = other.known.missing_in(&self.known).chain(gone).collect();
        self.known.join(&known);
        let unseen = Self { known, counter, set, register };
        (unseen != Self::default()).then_some(unseen)
    }

    /// Merges `other` like [`Self::join`], but is faster because it does not compute which updates were new.
    pub(super) fn absorb(&mut self, other: &Self) {
        self.set.join(&self.known, &other.set, &other.known, None);
        self.counter.absorb(&other.counter);
        self.register.join(other.register, None);
        self.known.join(&other.known);
    }

    /// Returns the total number of counter entries, set elements and register writes.
    #[must_use]
    pub fn len(&self) -> usize {
        self.counter.len() + self.set.len() + usize::from(self.register.0.is_some())
    }

    /// Returns whether the state reflects no updates.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.known.is_empty()
    }
}

/// Formats the counter, set, register and causal context in that order, omitting any data type that is empty. For
/// example: `n0+5 n1+3; x(1/n0); 7 @1200/n1; of ..3/n0 ..1/n1`.
impl fmt::Debug for CrdtState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { known, counter, set, register } = self;
        let parts = [format!("{counter:?}"), format!("{set:?}"), format!("{register:?}")];
        for part in parts.iter().filter(|part| !part.is_empty()) {
            write!(f, "{part}; ")?;
        }
        write!(f, "of {known:?}")
    }
}

#[cfg(test)]
mod tests {
    use sim_core::internal::rng::RngKey as Seed;

    use super::super::testing::{Node, node};
    use super::super::{Command, DataType};
    use super::*;
    use sim_protocol_parts::kv::Key;

    /// Applies random updates and occasional merges to three replicas, and returns all of their intermediate states.
    fn reached(seed: u64) -> Vec<CrdtState> {
        let mut draw = Seed::new(seed).draw();
        let mut nodes: Vec<Node> = (0..3).map(|me| node(me, None)).collect();
        let mut states = vec![CrdtState::default()];
        for number in 1..=12 {
            let (here, there) = (draw.below(3) as usize, draw.below(3) as usize);
            let element = Key(draw.below(2) as u32);
            let command = match draw.below(6) {
                0 => Command::Increment(2),
                1 => Command::Decrement(1),
                2 => Command::Add(element),
                3 => Command::Remove(element),
                4 => Command::Write(number.into()),
                _ => {
                    let state = nodes[there].state().clone();
                    nodes[here].state.join(&state, None);
                    continue;
                }
            };
            nodes[here].deliver_request(number, command);
            states.push(nodes[here].state().clone());
        }
        states
    }

    fn joined(states: &[&CrdtState]) -> CrdtState {
        let mut all = CrdtState::default();
        for state in states {
            all.join(state, None);
        }
        all
    }

    #[test]
    fn joining_is_commutative_associative_and_idempotent() {
        for seed in 0..4 {
            let states = reached(seed);
            for a in &states {
                assert_eq!(joined(&[a, a]), *a);
                for b in &states {
                    let ab = joined(&[a, b]);
                    assert_eq!(ab, joined(&[b, a]), "seed {seed}");
                    for c in &states {
                        assert_eq!(
                            joined(&[&ab, c]),
                            joined(&[a, &joined(&[b, c])]),
                            "seed {seed}"
                        );
                    }
                }
            }
        }
    }

    #[test]
    fn the_returned_delta_has_the_same_effect_as_the_full_state() {
        for seed in 0..4 {
            let states = reached(seed);
            for (a, b) in states.iter().flat_map(|a| states.iter().map(move |b| (a, b))) {
                let (mut whole, mut by_delta) = (a.clone(), a.clone());
                if let Some(unseen) = whole.join(b, None) {
                    by_delta.absorb(&unseen);
                    assert!(unseen.len() <= b.len());
                }
                assert_eq!(whole, by_delta, "seed {seed}");
            }
        }
    }

    #[test]
    fn a_type_has_its_own_operations() {
        assert!(DataType::GCounter.has(&Command::Increment(1)));
        assert!(!DataType::GCounter.has(&Command::Decrement(1)));
        assert!(DataType::PnCounter.has(&Command::Decrement(1)));
        assert!(!DataType::OrSet.has(&Command::Read));
    }
}
