//! Converts the operations of Jepsen and Maelstrom workloads for the checkers in `sim_core::internal::check::workload`.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use sim_core::internal::check::consistency::CommitStatus;
use sim_core::internal::check::workload::{
    Anomaly, BankChecker, CounterChecker, EchoReplyChecker, Finding, GrowOnlySetChecker,
    KafkaLogChecker, LongForkChecker, Message, QueueChecker, Report, UniqueIdChecker,
};

use super::calls::{CallError, SingleObjectCall};
use super::symbols::{Symbol, SymbolTable};
use super::verdict::{Verdict, ViolationExplanation};
use super::{
    Call, CallAnnotation, CallResult, HistoryError, Outcome, RecordedHistory, UniqueValues,
};

/// A workload that has a dedicated checker.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Workload {
    GrowOnlySet,
    TotalQueue,
    Kafka,
    Counter,
    PnCounter,
    Bank,
    OverdraftBank,
    LongFork,
    Comments,
    UniqueIds,
    Echo,
}

/// A workload's name, functions and guarantee.
pub(crate) struct WorkloadInfo {
    pub(crate) workload: Workload,
    /// The canonical name, and the aliases that Jepsen and Maelstrom use.
    pub(crate) name: &'static str,
    pub(crate) aliases: &'static [&'static str],
    /// The functions that clients may call.
    pub(crate) functions: &'static [&'static str],
    pub(crate) promise: &'static str,
    /// Whether the guarantee concerns only the final state.
    pub(crate) is_eventual: bool,
}

const fn info(
    workload: Workload,
    [name, promise]: [&'static str; 2],
    aliases: &'static [&'static str],
    functions: &'static [&'static str],
    is_eventual: bool,
) -> WorkloadInfo {
    WorkloadInfo { workload, name, aliases, functions, promise, is_eventual }
}

/// All supported workloads.
pub(crate) const ALL: [WorkloadInfo; 11] = [
    info(
        Workload::GrowOnlySet,
        ["grow-only-set", "every added element is eventually present"],
        &["set-full", "g-set", "broadcast"],
        &["add", "broadcast", "read"],
        true,
    ),
    info(
        Workload::TotalQueue,
        ["total-queue", "every enqueued element is dequeued"],
        &[],
        &["enqueue", "dequeue", "drain"],
        true,
    ),
    info(
        Workload::Kafka,
        ["kafka", "no message is lost, duplicated or reordered"],
        &["log"],
        &["send", "poll", "txn", "assign", "subscribe", "crash", "debug-topic-partitions"],
        true,
    ),
    info(
        Workload::Counter,
        ["counter", "every read returns a value that the counter could have had"],
        &[],
        &["add", "read"],
        false,
    ),
    info(
        Workload::PnCounter,
        ["pn-counter", "the counter converges to the correct sum"],
        &["g-counter"],
        &["add", "read"],
        true,
    ),
    info(
        Workload::Bank,
        ["bank", "no money is created or lost, and no account is overdrawn"],
        &[],
        &["transfer", "read"],
        false,
    ),
    info(
        Workload::OverdraftBank,
        ["overdraft-bank", "no money is created or lost"],
        &[],
        &["transfer", "read"],
        false,
    ),
    info(
        Workload::LongFork,
        ["long-fork", "all reads agree on the order of writes"],
        &[],
        &["read", "write"],
        false,
    ),
    info(
        Workload::Comments,
        ["comments", "no write is visible before an earlier one"],
        &["causal-reverse"],
        &["read", "write"],
        false,
    ),
    info(
        Workload::UniqueIds,
        ["unique-ids", "every identifier is unique"],
        &[],
        &["generate"],
        false,
    ),
    info(Workload::Echo, ["echo", "every request is echoed"], &[], &["echo"], false),
];

impl Workload {
    pub(crate) fn workload_info(self) -> &'static WorkloadInfo {
        ALL.iter().find(|info| info.workload == self).expect("every workload is listed in ALL")
    }

    /// Returns the (partition, value) pairs that a call writes, if the checker needs them to be unique.
    fn unique_values(self, symbols: &SymbolTable, call: SingleObjectCall<'_>) -> Vec<(u32, u32)> {
        match self {
            Self::Kafka => {
                let [sent, _] = messages(symbols, call.argument).unwrap_or_default();
                sent.iter().map(|message| (message.key, message.value)).collect()
            }
            Self::Comments if call.function == "write" => vec![(0, call.argument.bits())],
            Self::Comments
            | Self::GrowOnlySet
            | Self::TotalQueue
            | Self::Counter
            | Self::PnCounter
            | Self::Bank
            | Self::OverdraftBank
            | Self::LongFork
            | Self::UniqueIds
            | Self::Echo => Vec::new(),
        }
    }

    /// Detects the workload from a history's functions and values.
    pub(crate) fn of(history: &RecordedHistory) -> Option<Self> {
        let (mut functions, mut first_read, mut is_marked) = (Vec::new(), None, false);
        for call in &history.calls {
            let single = history.decode_single(call).ok()?;
            if !functions.contains(&single.function) {
                functions.push(single.function);
            }
            first_read = first_read.or_else(|| read(call, single).filter(|it| *it != Symbol::NIL));
            is_marked |= call.mark == CallAnnotation::Final;
        }
        let symbols = &history.symbols;
        let has = |function: &str| functions.contains(&function);
        let only = |known: &[&str]| functions.iter().all(|function| known.contains(function));
        let named = [
            ("broadcast", Self::GrowOnlySet),
            ("drain", Self::TotalQueue),
            ("send", Self::Kafka),
            ("poll", Self::Kafka),
            ("transfer", Self::Bank),
            ("generate", Self::UniqueIds),
            ("echo", Self::Echo),
        ];
        if let Some((_, workload)) = named.into_iter().find(|(function, _)| has(function)) {
            return Some(workload);
        }
        if has("add") && only(&["add", "read"]) {
            let is_counter = match first_read {
                Some(found) => symbols.integer(found).is_some(),
                // If the history has no reads, look for a value that is added twice. That indicates a counter, because
                // a set workload never adds the same element twice.
                None => adds_again(history),
            };
            return Some(match is_counter {
                true if is_marked => Self::PnCounter,
                true => Self::Counter,
                false => Self::GrowOnlySet,
            });
        }
        let read = first_read.filter(|_| only(&["read", "write"]))?;
        let writes_lists = || {
            let argument = history.calls.iter().filter_map(|call| history.decode_single(call).ok());
            argument
                .filter(|it| it.function == "write")
                .any(|it| symbols.is_collection(it.argument))
        };
        match () {
            () if accesses(symbols, read).is_some() => Some(Self::LongFork),
            () if symbols.entries(read).is_some() && !has("write") => Some(Self::Bank),
            () if symbols.items(read).is_some() && has("write") && !writes_lists() => {
                Some(Self::Comments)
            }
            () => None,
        }
    }
}

/// Returns whether the history adds the same value to the same object more than once.
fn adds_again(history: &RecordedHistory) -> bool {
    let added = history.calls.iter().filter_map(|call| history.decode_single(call).ok());
    let mut added: Vec<(Symbol, Symbol)> =
        added.filter(|it| it.function == "add").map(|it| (it.object, it.argument)).collect();
    added.sort_unstable();
    added.windows(2).any(|pair| pair[0] == pair[1])
}

/// Checks each object in a history, and returns the combined verdict.
pub(crate) fn check(
    history: &RecordedHistory,
    workload: Workload,
) -> Result<Verdict, HistoryError> {
    Ok(WorkloadFindings::of(history, workload, InitialState::default())?.verdict())
}

/// The initial state of a bank or counter.
#[derive(Clone, Copy, Default)]
pub(crate) struct InitialState {
    /// The total that a bank's account balances must add up to, or `None` if it is unknown.
    pub(crate) total: Option<i64>,
    /// The initial value of a counter.
    pub(crate) start: i64,
}

/// The combined findings of a workload checker for all objects.
#[derive(Default)]
pub(crate) struct WorkloadFindings {
    pub(crate) violations: Vec<ViolationExplanation>,
    /// The kind of anomaly for each entry in `violations`.
    pub(crate) kinds: Vec<Anomaly>,
    pub(crate) notes: Vec<ViolationExplanation>,
    /// The reason why nothing was tested, if none of the objects could be checked.
    untested: Option<&'static str>,
    /// The reason why the history cannot pass, if it repeats a value that must be unique.
    repetition: Option<String>,
    /// The objects that could not be checked, each with the reason.
    pub(crate) unchecked: Vec<(String, &'static str)>,
}

impl WorkloadFindings {
    pub(crate) fn verdict(&self) -> Verdict {
        match self.violations.first() {
            Some(found) => Verdict::Violated(found.clone()),
            None => self
                .repetition
                .as_deref()
                .or(self.untested)
                .map_or(Verdict::Holds, |why| Verdict::Unknown(why.to_owned())),
        }
    }

    pub(crate) fn of(
        history: &RecordedHistory,
        workload: Workload,
        known: InitialState,
    ) -> Result<Self, HistoryError> {
        // Group the calls by object, because each object is checked independently. A Kafka log counts as a single
        // object, because its partitions are identified inside the messages rather than by the call's key.
        let mut objects: BTreeMap<Symbol, (Vec<usize>, UniqueValues<_, _>)> = BTreeMap::new();
        for (index, call) in history.calls.iter().enumerate() {
            let single = history.decode_single(call).map_err(|error| call.error(history, error))?;
            if !workload.workload_info().functions.contains(&single.function) {
                let what = format!(
                    "the model {} has no function `{}`",
                    workload.workload_info().name,
                    single.function
                );
                let help =
                    format!("its functions are {}", workload.workload_info().functions.join(", "));
                return Err(call.error(history, (what, help)));
            }
            let (calls, values) = objects.entry(single.object).or_default();
            calls.push(index);
            for value in workload.unique_values(&history.symbols, single) {
                values.add(value, call.lines[0], call.outcome == Outcome::Failed);
            }
        }
        let mut findings = Self::default();
        let mut is_tested = false;
        for (object, (calls, values)) in objects {
            let mut reader = CheckerAdapter { history, known, indexes: Vec::new() };
            let mut report = reader.report(workload, &calls)?;
            if let Some(why) = values.objection(|line| history.location(line)) {
                findings.repetition.get_or_insert(why);
                // Only these anomalies do not depend on which write a value came from.
                report.violations.retain(|it| {
                    matches!(it.anomaly, Anomaly::Unexpected { .. } | Anomaly::SameOffset { .. })
                });
                report.notes.clear();
            }
            let explain = |finding: &Finding| reader.explain(object, finding);
            findings.violations.extend(report.violations.iter().map(explain));
            findings.kinds.extend(report.violations.iter().map(|finding| finding.anomaly));
            findings
                .unchecked
                .extend(report.untested.map(|why| (history.symbols.brief(object), why)));
            findings.notes.extend(report.notes.iter().map(explain));
            is_tested |= report.untested.is_none();
            findings.untested = findings.untested.or(report.untested);
        }
        findings.untested = findings.untested.filter(|_| !is_tested);
        Ok(findings)
    }
}

/// Feeds calls to a workload checker.
struct CheckerAdapter<'a> {
    history: &'a RecordedHistory,
    known: InitialState,
    /// The indexes of the calls that have been passed to the checker.
    indexes: Vec<usize>,
}

impl CheckerAdapter<'_> {
    fn report(&mut self, workload: Workload, calls: &[usize]) -> Result<Report, HistoryError> {
        match workload {
            Workload::GrowOnlySet | Workload::Comments => {
                let mut elements = GrowOnlySetChecker::default();
                self.each(calls, |history, call, single| {
                    if single.function != "read" {
                        elements.add(call.status(), call.open(), single.argument.bits());
                        return Ok(true);
                    }
                    let Some(found) = read(call, single) else { return Ok(false) };
                    let (function, help) = ("`read` of a set", "it must return a set or a list");
                    let found = elements_of(&history.symbols, found, function, help)?;
                    elements.read(call.open(), &found, call.mark == CallAnnotation::Final);
                    Ok(true)
                })?;
                let is_set = workload == Workload::GrowOnlySet;
                Ok(if is_set { elements.report() } else { elements.in_order() })
            }
            Workload::TotalQueue => self.queue(calls),
            Workload::Kafka => self.log(calls),
            Workload::Counter | Workload::PnCounter => {
                let mut counter = CounterChecker::default();
                self.each(calls, |history, call, single| {
                    let number = |value| {
                        history.symbols.integer(value).ok_or_else(|| {
                            let what = format!(
                                "`{}` has the invalid value {}",
                                single.function,
                                history.symbols.brief(value)
                            );
                            (what, "the values of a counter must be integers".to_owned())
                        })
                    };
                    match (single.function, single.result) {
                        ("read", CallResult::Value(found)) if call.is_ok() => {
                            let found = if found == Symbol::NIL { 0 } else { number(found)? };
                            counter.read(call.open(), found, call.mark == CallAnnotation::Final);
                        }
                        ("read", _) => return Ok(false),
                        _ => counter.add(call.status(), call.open(), number(single.argument)?),
                    }
                    Ok(true)
                })?;
                // Model the initial value as an addition at position 0. Event positions start at 1, so it precedes
                // every call.
                counter.add(CommitStatus::Committed, 0..0, self.known.start);
                let is_always = workload == Workload::Counter;
                Ok(if is_always { counter.within_bounds() } else { counter.in_the_end() })
            }
            Workload::Bank | Workload::OverdraftBank => {
                self.bank(calls, workload == Workload::OverdraftBank)
            }
            Workload::LongFork => {
                let mut forks = LongForkChecker::default();
                self.each(calls, |history, call, single| {
                    let Some(found) = read(call, single) else { return Ok(false) };
                    let registers = accesses(&history.symbols, found).ok_or_else(|| {
                        let what = format!("`read` returned {}", history.symbols.brief(found));
                        (what, "it must return a list such as [[:r 1 5] [:r 2 nil]]".to_owned())
                    })?;
                    forks.read(&registers);
                    Ok(true)
                })?;
                Ok(forks.report())
            }
            Workload::UniqueIds => {
                let mut ids = UniqueIdChecker::default();
                self.each(calls, |_, call, single| {
                    let CallResult::Value(id) = single.result else { return Ok(false) };
                    if call.is_ok() {
                        ids.add(id.bits());
                    }
                    Ok(call.is_ok())
                })?;
                Ok(ids.report())
            }
            Workload::Echo => self.echoes(calls),
        }
    }

    /// Runs the closure `add` on each of the given calls. The closure returns whether it passed the call to the
    /// checker, and the indexes of those calls are saved for explaining violations.
    fn each(
        &mut self,
        calls: &[usize],
        mut add: impl FnMut(&RecordedHistory, &Call, SingleObjectCall<'_>) -> Result<bool, CallError>,
    ) -> Result<(), HistoryError> {
        for &index in calls {
            let call = &self.history.calls[index];
            let added =
                self.history.decode_single(call).and_then(|single| add(self.history, call, single));
            if added.map_err(|error| call.error(self.history, error))? {
                self.indexes.push(index);
            }
        }
        Ok(())
    }

    fn bank(&mut self, calls: &[usize], allows_overdrafts: bool) -> Result<Report, HistoryError> {
        let mut bank = BankChecker::default();
        let mut accounts: BTreeSet<u32> = BTreeSet::new();
        // Track which accounts are involved in transfers. Accounts are compared as text, because JSON turns numeric map
        // keys into strings. If a transfer's format is not recognised, assume that it may involve any account.
        let (mut involved, mut is_unclear) = (BTreeSet::new(), false);
        self.each(calls, |history, call, single| {
            let symbols = &history.symbols;
            if single.function == "transfer" {
                let is_end = |key: Symbol| {
                    matches!(symbols.written(key).trim_matches(['"', ':']), "from" | "to")
                };
                let ends = symbols
                    .entries(single.argument)
                    .into_iter()
                    .flatten()
                    .filter(|(key, _)| is_end(*key));
                let ends: Vec<String> = ends.map(|(_, account)| symbols.text(account)).collect();
                is_unclear |= ends.len() != 2;
                involved.extend(ends);
            }
            let Some(found) = read(call, single) else { return Ok(false) };
            let balances = balances(symbols, found)?;
            accounts.extend(balances.iter().map(|(account, _)| *account));
            bank.read(&balances);
            Ok(true)
        })?;
        for account in accounts {
            if is_unclear
                || involved.contains(&self.history.symbols.text(Symbol::from_bits(account)))
            {
                bank.involve(account);
            }
        }
        if let Some(total) = self.known.total {
            bank.set_total(total);
        }
        Ok(bank.report(allows_overdrafts))
    }

    fn queue(&mut self, calls: &[usize]) -> Result<Report, HistoryError> {
        let mut queue = QueueChecker::default();
        self.each(calls, |history, call, single| {
            match (single.function, single.result) {
                ("enqueue", _) => queue.enqueue(call.status(), call.open(), single.argument.bits()),
                ("dequeue", CallResult::Value(found)) if call.is_ok() => {
                    queue.dequeue(found.bits())
                }
                ("drain", found) if call.is_ok() => {
                    let help = "it must return a list of elements";
                    let found = match found {
                        CallResult::Value(found) => {
                            elements_of(&history.symbols, found, "`drain`", help)?
                        }
                        _ => Vec::new(),
                    };
                    queue.drain(call.open(), &found);
                }
                ("drain", _) if call.outcome == Outcome::Unknown => {
                    queue.drain_in_doubt();
                    return Ok(false);
                }
                _ => return Ok(false),
            }
            Ok(true)
        })?;
        Ok(queue.report())
    }

    fn log(&mut self, calls: &[usize]) -> Result<Report, HistoryError> {
        let mut log = KafkaLogChecker::default();
        self.each(calls, |history, call, single| {
            let symbols = &history.symbols;
            let value = match single.result {
                CallResult::Value(found) => found,
                _ => single.argument,
            };
            match single.function {
                "assign" | "subscribe" => {
                    let keys = symbols.items(value).unwrap_or_default();
                    let keys: Vec<u32> = keys.iter().map(|key| key.bits()).collect();
                    log.assign(call.process, call.status(), &keys, single.function == "subscribe");
                }
                "send" | "poll" | "txn" => {
                    let [sent, polled] = messages(symbols, value).ok_or_else(|| {
                        let what = format!("`{}` has the invalid value {}", single.function, symbols.brief(value));
                        let help = "its value must be a list of steps such as [:send :x [0 7]] and [:poll {:x [[0 7] [1 8]]}]";
                        (what, help.to_owned())
                    })?;
                    log.add(call.process, call.status(), call.open(), &sent, &polled);
                    if call.mark == CallAnnotation::Rebalanced {
                        let keys: Vec<u32> = polled.iter().map(|message| message.key).collect();
                        log.rebalance(&keys);
                    }
                }
                _ => return Ok(false),
            }
            Ok(true)
        })?;
        Ok(log.report())
    }

    /// Checks the echo workload. Maelstrom records the whole reply, whose `:echo` field should equal the request.
    fn echoes(&mut self, calls: &[usize]) -> Result<Report, HistoryError> {
        let mut echoes = EchoReplyChecker::default();
        self.each(calls, |history, call, single| {
            let symbols = &history.symbols;
            let (true, CallResult::Value(found)) = (call.is_ok(), single.result) else {
                return Ok(false);
            };
            let echo = symbols.entries(found).and_then(|mut entries| {
                entries.find(|(key, _)| symbols.written(*key).trim_matches(['"', ':']) == "echo")
            });
            let reply = echo.map_or(found, |(_, value)| value);
            echoes.add(single.argument.bits(), reply.bits());
            Ok(true)
        })?;
        Ok(echoes.report())
    }

    /// Converts a finding into an explanation.
    fn explain(&self, object: Symbol, finding: &Finding) -> ViolationExplanation {
        let symbols = &self.history.symbols;
        let call = |index: u32| &self.history.calls[self.indexes[index as usize]];
        let line = |index: u32| self.history.location(call(index).last_line());
        let because = finding.words(&|value| symbols.show(Symbol::from_bits(value)), &line);
        let mut indexes: Vec<usize> =
            finding.among.iter().map(|index| self.indexes[*index as usize]).collect();
        indexes.sort_unstable();
        let stuck = indexes.len().checked_sub(1);
        self.history.explanation(finding.anomaly.name(), object, indexes, stuck, because)
    }
}

/// Returns the result of a call if it is a successful read.
fn read(call: &Call, single: SingleObjectCall<'_>) -> Option<Symbol> {
    match (single.function, single.result) {
        ("read", CallResult::Value(found)) if call.is_ok() => Some(found),
        _ => None,
    }
}

/// Returns the elements of `found`, which is the set or list that a call to `function` returned.
fn elements_of(
    symbols: &SymbolTable,
    found: Symbol,
    function: &str,
    help: &str,
) -> Result<Vec<u32>, CallError> {
    if found == Symbol::NIL {
        return Ok(Vec::new());
    }
    let wrong = || (format!("{function} returned {}", symbols.brief(found)), help.to_owned());
    Ok(symbols.items(found).ok_or_else(wrong)?.iter().map(|element| element.bits()).collect())
}

/// Parses a read such as `[[:r 1 5] [:r 2 nil]]` into (register, value) pairs.
pub(crate) fn accesses(symbols: &SymbolTable, value: Symbol) -> Option<Vec<(u32, Option<u32>)>> {
    let read = |access: &Symbol| match symbols.items(*access)? {
        [kind, key, value] if matches!(symbols.written(*kind), ":r" | "\"r\"" | "r") => {
            Some((key.bits(), Some(*value).filter(|it| *it != Symbol::NIL).map(Symbol::bits)))
        }
        _ => None,
    };
    let accesses = symbols.items(value)?;
    accesses.iter().map(read).collect::<Option<Vec<_>>>().filter(|accesses| !accesses.is_empty())
}

/// Parses account balances, given as either a map or a list.
pub(crate) fn balances(
    symbols: &SymbolTable,
    value: Symbol,
) -> Result<Vec<(u32, Option<i64>)>, CallError> {
    let balance = |value: Symbol| match symbols.integer(value) {
        None if value != Symbol::NIL => {
            let what = format!("`read` returned the balance {}", symbols.brief(value));
            Err((what, "balances must be integers".to_owned()))
        }
        balance => Ok(balance),
    };
    if value == Symbol::NIL {
        return Ok(Vec::new());
    }
    if let Some(entries) = symbols.entries(value) {
        return entries.map(|(account, value)| Ok((account.bits(), balance(value)?))).collect();
    }
    let listed = symbols.items(value).ok_or_else(|| {
        let what = format!("`read` of a bank returned {}", symbols.brief(value));
        (what, "it must return the balance of each account, such as {0 90, 1 10}".to_owned())
    })?;
    (0..).zip(listed).map(|(account, value)| Ok((account, balance(*value)?))).collect()
}

/// Parses a Kafka operation into the messages that it sent and the messages that it polled.
pub(crate) fn messages(symbols: &SymbolTable, value: Symbol) -> Option<[Vec<Message>; 2]> {
    let offset = |offset: Symbol| symbols.integer(offset).and_then(|it| u64::try_from(it).ok());
    let (mut sent, mut polled) = (Vec::new(), Vec::new());
    for access in symbols.items(value)? {
        let (kind, rest) = symbols.items(*access)?.split_first()?;
        match (symbols.written(*kind).trim_matches(['"', ':']), rest) {
            ("send", &[key, value]) => {
                let (offset, value) = match symbols.items(value) {
                    Some(&[at, value]) => (offset(at), value),
                    _ => (None, value),
                };
                sent.push(Message { key: key.bits(), offset, value: value.bits() });
            }
            // This poll has no recorded result, so there are no messages to collect.
            ("poll", []) => {}
            ("poll", &[found]) => {
                for (key, messages) in symbols.entries(found)? {
                    for message in symbols.items(messages)? {
                        let &[at, value] = symbols.items(*message)? else { return None };
                        polled.push(Message {
                            key: key.bits(),
                            offset: offset(at),
                            value: value.bits(),
                        });
                    }
                }
            }
            _ => return None,
        }
    }
    Some([sent, polled])
}
