//! Counts what a check verified in a history that it accepted.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::check::Verified;
use sim_core::history::DataFlow;

use crate::calls::SingleObjectCall;
use crate::symbols::Symbol;
use crate::workloads::{self, Workload};
use crate::{AccessKind, Call, CallResult, Model, Outcome, RecordedHistory, TransactionAccess};

impl RecordedHistory {
    /// Returns what a check against `model` verified. The counts are only meaningful if the history passed that check.
    #[must_use]
    pub fn verified(&self, model: Model) -> Verified {
        let mut counter = ObservationCounter::new(self, model);
        for call in &self.calls {
            counter.add(call);
        }
        counter.finish()
    }
}

/// How the results of a model reveal writes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum DataType {
    /// Registers and lists, with or without transactions.
    Accesses,
    WriteOnceRegisters,
    Strings,
    Set {
        is_eventual: bool,
    },
    Counter,
    Bank,
    Queue,
    Log,
    Lock,
    /// Identifiers, echoes, and a user's own model, whose functions can mean anything.
    Other,
}

impl DataType {
    fn of(model: Model) -> Self {
        match model {
            Model::CasRegister | Model::RwRegister | Model::ListAppend => Self::Accesses,
            Model::KeyValue => Self::Strings,
            Model::Set => Self::Set { is_eventual: false },
            Model::UnorderedQueue | Model::FifoQueue => Self::Queue,
            Model::Mutex => Self::Lock,
            Model::Specified(_) => match model.workload_info().map(|info| info.workload) {
                Some(Workload::GrowOnlySet | Workload::Comments) => {
                    Self::Set { is_eventual: model.is_eventual() }
                }
                Some(Workload::TotalQueue) => Self::Queue,
                Some(Workload::Kafka) => Self::Log,
                Some(Workload::Counter | Workload::PnCounter) => Self::Counter,
                Some(Workload::Bank | Workload::OverdraftBank) => Self::Bank,
                Some(Workload::LongFork) => Self::WriteOnceRegisters,
                None if model.is_built_in_counter() => Self::Counter,
                Some(Workload::UniqueIds | Workload::Echo) | None => Self::Other,
            },
        }
    }
}

/// The successful calls on a set, counter or bank, each with its result or argument, in order of invocation.
#[derive(Default)]
struct ObjectCalls<'a> {
    reads: Vec<(&'a Call, Symbol)>,
    writes: Vec<(&'a Call, Symbol)>,
}

impl ObjectCalls<'_> {
    /// The arguments of the writes that were acknowledged too late for any read to have to reflect them.
    fn after_last_read(&self) -> impl Iterator<Item = Symbol> {
        let last = self.reads.last().map(|(read, _)| read.invoked);
        self.writes.iter().filter(move |(write, _)| write.ended > last).map(|(_, value)| *value)
    }
}

/// Visits the calls of a history, and counts the writes that other calls observed.
pub(crate) struct ObservationCounter<'a> {
    history: &'a RecordedHistory,
    data_type: DataType,
    has_lists: bool,
    verified: Verified,
    /// The keys and values that may have been written to registers, in sorted order.
    written: Vec<(Symbol, Symbol)>,
    /// The keys and values that were read, and that each stand for one write. There may be duplicates.
    observed: Vec<(Symbol, Symbol)>,
    /// For each list, the most elements of other transactions that one read returned.
    lengths: BTreeMap<Symbol, usize>,
    objects: BTreeMap<Symbol, ObjectCalls<'a>>,
    /// Buffers for the accesses of one call, and for the number of its writes to each key.
    accesses: Vec<TransactionAccess>,
    own_writes: BTreeMap<Symbol, usize>,
}

impl<'a> ObservationCounter<'a> {
    pub(crate) fn new(history: &'a RecordedHistory, model: Model) -> Self {
        let has_registers = matches!(model, Model::CasRegister | Model::RwRegister);
        Self {
            history,
            data_type: DataType::of(model),
            has_lists: model == Model::ListAppend,
            verified: Verified::NOTHING,
            written: if has_registers { written_values(history) } else { Vec::new() },
            observed: Vec::new(),
            lengths: BTreeMap::new(),
            objects: BTreeMap::new(),
            accesses: Vec::new(),
            own_writes: BTreeMap::new(),
        }
    }

    /// Counts the next call, and returns what it wrote and read.
    pub(crate) fn add(&mut self, call: &'a Call) -> DataFlow {
        let flow = match self.data_type {
            DataType::Other => DataFlow::OTHER,
            DataType::Accesses => self.add_accesses(call),
            _ => self
                .history
                .decode_single(call)
                .map_or(DataFlow::OTHER, |single| self.add_single(call, single)),
        };
        self.verified.count_attempts(flow, call.is_ok() && self.data_type == DataType::Other);
        flow
    }

    fn add_accesses(&mut self, call: &Call) -> DataFlow {
        let mut flow = DataFlow::OTHER;
        match self.history.function(call) {
            "cas" if !call.took_effect() => return DataFlow::write(false),
            "cas" => self.verified.successful_conditionals += 1,
            "read" | "get" => flow = DataFlow::read(false),
            _ => {}
        }
        self.accesses.clear();
        self.own_writes.clear();
        if self.history.accesses_of(call, &mut self.accesses).is_err() {
            return flow;
        }
        for &TransactionAccess { kind, key, value } in &self.accesses {
            if kind != AccessKind::Read {
                *self.own_writes.entry(key).or_default() += 1;
                flow = flow | DataFlow::write(call.is_ok());
                continue;
            }
            let own = self.own_writes.get(&key).copied().unwrap_or(0);
            let mut is_observed = false;
            if call.is_ok() && self.has_lists {
                let others = elements(self.history, value).len().saturating_sub(own);
                let longest = self.lengths.entry(key).or_default();
                *longest = others.max(*longest);
                is_observed = others > 0;
            } else if call.is_ok() && own == 0 && self.written.binary_search(&(key, value)).is_ok()
            {
                self.observed.push((key, value));
                is_observed = true;
            }
            flow = flow | DataFlow::read(is_observed);
        }
        flow
    }

    fn add_single(&mut self, call: &'a Call, single: SingleObjectCall<'_>) -> DataFlow {
        let (history, known) = (self.history, self.observed.len());
        let SingleObjectCall { function, object, argument, result } = single;
        let found = match result {
            CallResult::Value(found) if call.is_ok() => found,
            _ => Symbol::NIL,
        };
        let write = DataFlow::write(call.took_effect());
        match (self.data_type, function) {
            (DataType::Set { .. } | DataType::Counter | DataType::Bank, _) => {
                let calls = self.objects.entry(object).or_default();
                if function == "read" {
                    calls.reads.extend(call.is_ok().then_some((call, found)));
                    return DataFlow::read(!is_blank(history, found));
                }
                calls.writes.extend(call.took_effect().then_some((call, argument)));
                return write;
            }
            (DataType::Lock, _) => {
                self.verified.successful_conditionals += u64::from(call.took_effect());
                return write;
            }
            (DataType::Log, "poll" | "txn") => {
                let [_, polled] = workloads::messages(&history.symbols, found).unwrap_or_default();
                self.observed.extend(
                    polled
                        .iter()
                        .map(|it| (Symbol::from_bits(it.key), Symbol::from_bits(it.value))),
                );
            }
            (DataType::Log, _) if function != "send" => return DataFlow::OTHER,
            (DataType::WriteOnceRegisters, "read") => {
                let registers = workloads::accesses(&history.symbols, found).unwrap_or_default();
                self.observed.extend(registers.into_iter().filter_map(|(key, value)| {
                    Some((Symbol::from_bits(key), Symbol::from_bits(value?)))
                }));
            }
            (_, "drain") => {
                let drained = elements(history, found);
                self.verified.covered_elements += drained.len() as u64;
                self.observed.extend(drained.iter().map(|element| (object, *element)));
            }
            (_, "read" | "get" | "dequeue") => {
                let is_data = found != Symbol::NIL && found != Symbol::EMPTY;
                self.observed.extend(is_data.then_some((object, found)));
            }
            _ => return write,
        }
        DataFlow::read(self.observed.len() > known)
    }

    fn finish(mut self) -> Verified {
        let (history, mut verified) = (self.history, self.verified);
        self.observed.sort_unstable();
        self.observed.dedup();
        let mut observed = self.observed.len() + self.lengths.values().sum::<usize>();
        for calls in self.objects.values() {
            observed += match self.data_type {
                DataType::Set { is_eventual } => {
                    let sizes =
                        || calls.reads.iter().map(|(_, found)| elements(history, *found).len());
                    if is_eventual {
                        verified.covered_elements += sizes().next_back().unwrap_or(0) as u64;
                        verified.uncovered_elements += uncovered_elements(history, calls) as u64;
                    }
                    sizes().max().unwrap_or(0)
                }
                // Without writes, a bank or a counter can only return its initial state.
                _ if verified.writes == 0 => 0,
                DataType::Bank => observed_transfers(history, calls),
                _ => {
                    // The last read had to include every earlier addition, even if they add up to 0.
                    let has_changed =
                        calls.reads.iter().any(|(_, found)| !is_blank(history, *found));
                    (calls.writes.len() - calls.after_last_read().count()).max(has_changed.into())
                }
            };
        }
        verified.observed_writes = observed as u64;
        verified
    }
}

fn written_values(history: &RecordedHistory) -> Vec<(Symbol, Symbol)> {
    let (mut values, mut accesses) = (Vec::new(), Vec::new());
    for call in history.calls.iter().filter(|call| call.outcome != Outcome::Failed) {
        accesses.clear();
        if history.accesses_of(call, &mut accesses).is_ok() {
            // A deleted register looks like one that never stored anything.
            let writes = accesses
                .iter()
                .filter(|it| it.kind == AccessKind::Write && it.value != Symbol::NIL);
            values.extend(writes.map(|it| (it.key, it.value)));
        }
    }
    values.sort_unstable();
    values
}

fn uncovered_elements(history: &RecordedHistory, calls: &ObjectCalls<'_>) -> usize {
    let mut uncovered: BTreeSet<Symbol> = calls.after_last_read().collect();
    for element in calls.reads.iter().rev().flat_map(|(_, found)| elements(history, *found)) {
        uncovered.remove(element);
        if uncovered.is_empty() {
            break;
        }
    }
    uncovered.len()
}

/// Each distinct result beyond the first takes a transfer.
fn observed_transfers(history: &RecordedHistory, calls: &ObjectCalls<'_>) -> usize {
    let Some(&(first, found)) = calls.reads.first() else { return 0 };
    let results: BTreeSet<Symbol> = calls.reads.iter().map(|(_, found)| *found).collect();
    // A test that only reads at its end has no earlier result to compare with, and a history does not record the opening
    // balances. Jepsen's tests put all money in one account, or divide it evenly.
    let balances = workloads::balances(&history.symbols, found).unwrap_or_default();
    let has_moved = calls.writes.last().is_some_and(|(last, _)| last.invoked < first.invoked)
        && balances.iter().filter(|(_, balance)| *balance != Some(0)).count() > 1
        && balances.iter().any(|(_, balance)| *balance != balances[0].1);
    (results.len() - 1).max(has_moved.into())
}

fn elements(history: &RecordedHistory, collection: Symbol) -> &[Symbol] {
    history.symbols.items(collection).unwrap_or_default()
}

/// Whether a value is one that a counter or a collection starts with.
fn is_blank(history: &RecordedHistory, value: Symbol) -> bool {
    [Symbol::NIL, Symbol::ZERO].contains(&value)
        || history.symbols.items(value).is_some_and(<[Symbol]>::is_empty)
}
