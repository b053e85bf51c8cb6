//! The values of registers before a history began.
//!
//! Few tests say so, and most databases are not empty when one begins. A value that was read must have been there at first
//! if no operation that writes it had been invoked when the read returned. A write that failed counts, because its value
//! may have been read all the same; a cas that failed found another value, as a rule. Where several values are possible,
//! each is tried.

#[expect(
    clippy::disallowed_types,
    reason = "registers are looked up in them, and nothing walks through them"
)]
use std::collections::HashMap;
use std::collections::{BTreeMap, BTreeSet};

use super::model::Model;
use super::symbols::{Quick, Symbol};
use super::{Access, AccessKind, Call, Format, Found, Outcome, Recorded, What};

/// The first value of each register.
#[expect(clippy::disallowed_types, reason = "nothing walks through it")]
#[derive(Default)]
pub(crate) struct Initial {
    /// The value that all begin with, if the user named it.
    named: Option<Symbol>,
    /// The value that stands for nothing in this format.
    common: Option<Symbol>,
    known: HashMap<Symbol, Symbol, Quick>,
    /// Other values that a register may have held, where nothing is known.
    pub(crate) possible: BTreeMap<Symbol, Vec<Symbol>>,
}

/// A value that was read early.
struct Early {
    register: Symbol,
    value: Symbol,
    returned: u64,
}

impl Initial {
    /// The value that the user named, or those that the reads of a history tell.
    pub(crate) fn of(recorded: &Recorded, model: Model, named: Option<Symbol>) -> Self {
        let initial = Self { named, ..Self::default() };
        let is_open = match recorded.format {
            Format::Jepsen | Format::Log => named.is_none() && recorded.has_times,
            // The numbers of Plume begin with 0.
            Format::Plume => {
                return Self { common: Some(Symbol::ZERO), ..initial };
            }
            // Our own exports say where nothing was found.
            Format::History | Format::Awdit => false,
        };
        let has_registers = matches!(model, Model::CasRegister | Model::RwRegister);
        if is_open && has_registers { initial.found(recorded) } else { initial }
    }

    /// The values that the first reads imply, whatever the format.
    pub(crate) fn inferred(recorded: &Recorded) -> Self {
        let common = (recorded.format == Format::Plume).then_some(Symbol::ZERO);
        let initial = Self { common, ..Self::default() };
        if recorded.has_times { initial.found(recorded) } else { initial }
    }

    /// The registers that are taken to start with something, and their values. Where no value is known, the checker of
    /// transactions takes one that was read and never written.
    pub(crate) fn guesses(&self, recorded: &Recorded) -> BTreeMap<Symbol, Symbol> {
        let mut written: BTreeSet<(Symbol, Symbol)> = BTreeSet::new();
        each(recorded, |_, access| {
            written.extend(is_write(access).then_some((access.key, access.value)))
        });
        let mut guesses = BTreeMap::new();
        each(recorded, |call, access| {
            let Access { key, value, .. } = *access;
            let is_guess =
                self.told(key).map_or_else(|| !written.contains(&(key, value)), |it| it == value);
            if is_guess && call.is_ok() && value != self.common.unwrap_or(Symbol::NIL) {
                guesses.entry(key).or_insert(value);
            }
        });
        guesses
    }

    /// The value of a register at first.
    pub(crate) fn get(&self, register: Symbol) -> Symbol {
        self.told(register).or(self.common).unwrap_or(Symbol::NIL)
    }

    /// The same, unless it is unknown.
    pub(crate) fn told(&self, register: Symbol) -> Option<Symbol> {
        self.named.or_else(|| self.known.get(&register).copied())
    }

    pub(crate) fn set(&mut self, register: Symbol, value: Symbol) {
        self.known.insert(register, value);
    }

    #[expect(clippy::disallowed_types, reason = "nothing walks through it")]
    fn found(mut self, recorded: &Recorded) -> Self {
        // When the first write to each register had returned. Only what was invoked before can have found the first value.
        let mut overwritten: HashMap<Symbol, u64, Quick> = HashMap::default();
        each(recorded, |call, access| {
            if let (true, Some(ended), true) = (is_write(access), call.ended, call.is_ok()) {
                let first = overwritten.entry(access.key).or_insert(ended);
                *first = ended.min(*first);
            }
        });
        let mut early: Vec<Early> = Vec::new();
        each(recorded, |call, access| {
            let until = overwritten.get(&access.key).copied().unwrap_or(u64::MAX);
            let is_early = !is_write(access) && call.is_ok() && call.invoked < until;
            if let (true, Some(returned)) = (is_early, call.ended) {
                let Access { key: register, value, .. } = *access;
                early.push(Early { register, value, returned });
            }
        });
        let read: BTreeSet<(Symbol, Symbol)> =
            early.iter().map(|it| (it.register, it.value)).collect();
        let mut written: BTreeMap<(Symbol, Symbol), u64> = BTreeMap::new();
        each(recorded, |call, access| {
            let what = (access.key, access.value);
            if is_write(access) && read.contains(&what) {
                // Calls are in order of invocation.
                written.entry(what).or_insert(call.invoked);
            }
        });
        for Early { register, value, returned } in &early {
            if written.get(&(*register, *value)).is_none_or(|invoked| returned < invoked) {
                let known = self.known.entry(*register).or_insert(*value);
                // Of two such values, one is garbage. If nothing was found there once, that is how it began.
                if *value == Symbol::NIL {
                    *known = *value;
                }
            }
        }
        for (register, value) in read {
            if !self.known.contains_key(&register) && value != Symbol::NIL {
                self.possible.entry(register).or_default().push(value);
            }
        }
        self
    }
}

/// Whether every register may have started as 0: some read found 0, and nothing found a register empty.
///
/// Jepsen's test of independent registers, which Maelstrom's `lin-kv` uses, starts from `nil` and writes small numbers. If
/// such a history writes 0, an initial 0 is as likely to be left from an earlier run as any other value.
pub(crate) fn may_be_zero(recorded: &Recorded) -> bool {
    let (mut has_zero, mut has_nil) = (false, recorded.has_missing_keys);
    let mut may_be_left = false;
    each(recorded, |call, access| {
        let is_read = call.is_ok() && !is_write(access);
        may_be_left |= recorded.has_tuples && is_write(access) && access.value == Symbol::ZERO;
        has_zero |= is_read && access.value == Symbol::ZERO;
        has_nil |= is_read && access.value == Symbol::NIL;
    });
    let is_nil_read = |call: &Call| {
        recorded.single(call).is_ok_and(|it| it.function == "read" && it.found == Found::Unknown)
    };
    has_zero
        && !has_nil
        && !may_be_left
        && !recorded.calls.iter().filter(|call| call.is_ok()).any(is_nil_read)
}

fn is_write(access: &Access) -> bool {
    access.kind != AccessKind::Read
}

/// Calls a function with all reads and writes of registers. Those that cannot be read are judged elsewhere.
fn each(recorded: &Recorded, mut see: impl FnMut(&Call, &Access)) {
    let mut accesses = Vec::new();
    let is_cas = |call: &Call| match call.what {
        What::One { function, .. } => recorded.symbols.written(function) == "cas",
        What::Transaction { .. } => false,
    };
    for call in &recorded.calls {
        if call.outcome == Outcome::Failed && is_cas(call) {
            continue;
        }
        accesses.clear();
        if recorded.accesses_of(call, &mut accesses).is_ok() {
            accesses.iter().for_each(|access| see(call, access));
        }
    }
}
