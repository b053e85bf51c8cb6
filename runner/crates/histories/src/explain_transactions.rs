//! Explains transaction anomalies in English.

use std::collections::{BTreeMap, VecDeque};

use sim_core::internal::check::consistency::{
    Anomaly, Dependency, DependencyKind, Finding, RequiredOrder,
};

use super::symbols::Symbol;
use super::verdict::{DependencyEdge, ViolationExplanation};
use super::{AccessKind, CallBody, Outcome, RecordedHistory, TransactionAccess};

/// Lists the transactions involved in an anomaly, and explains the role of each.
pub(crate) fn explanation(
    recorded: &RecordedHistory,
    found: &Finding,
    required_order: RequiredOrder,
) -> ViolationExplanation {
    let evidence = AnomalyEvidence::new(recorded, found, required_order);
    let line = |index: u32| evidence.line(index);
    let value = || recorded.symbols.show(found.value.map_or(Symbol::NIL, Symbol::from_bits));
    let object = evidence.object(found.object);
    let [first, last] = [found.among.first(), found.among.last()]
        .map(|it| it.map(|it| line(*it)).unwrap_or_default());
    let mut because = match found.anomaly {
        _ if !found.cycle.is_empty() => evidence.reasons(),
        Anomaly::Internal => {
            vec![format!("{last} read {object} but did not see its own write")]
        }
        Anomaly::NonRepeatableRead => {
            vec![format!("{last} read {object} twice and got different values")]
        }
        Anomaly::GarbageRead => vec![format!(
            "{last} read {} from {object}, but no operation wrote that value",
            value()
        )],
        Anomaly::FutureRead if first != last => {
            vec![format!("{first} read a value from {object} that {last} only wrote later")]
        }
        Anomaly::FutureRead => {
            vec![format!("{last} read a value from {object} that it only wrote later")]
        }
        Anomaly::AbortedRead => {
            let [writer, reader] = evidence.writer_and_reader();
            vec![format!(
                "{reader} read {} from {object}, but {writer}, which wrote it, failed",
                value()
            )]
        }
        Anomaly::IntermediateRead => {
            let [writer, reader] = evidence.writer_and_reader();
            vec![format!(
                "{reader} read {} from {object}, an intermediate value that {writer} overwrote before committing",
                value()
            )]
        }
        Anomaly::TornAppends => vec![format!(
            "{last} read {object} and saw the appends of {first} repeated, split up or reordered"
        )],
        Anomaly::IncompatibleOrder => vec![format!(
            "{first} and {last} read {object} in different orders, which first differ at element {}",
            value()
        )],
        _ if found.among.is_empty() => {
            vec!["no order of the transactions explains all of their reads".to_owned()]
        }
        _ => vec!["no order of these transactions explains all of their reads".to_owned()],
    };
    let anomaly = match found.anomaly.code() {
        Some(code) => format!("{} ({code})", found.anomaly),
        None => found.anomaly.to_string(),
    };
    let mut shown = found.among.clone();
    for read in evidence.proof_of_effect() {
        because.insert(0, evidence.reason(&read));
        if let Err(position) = shown.binary_search(&read.to) {
            shown.insert(position, read.to);
        }
    }
    let operations =
        recorded.format_operations(shown.iter().map(|index| *index as usize).collect());
    let object = found.object.map(|_| object);
    let index = |transaction: u32| found.among.binary_search(&transaction).unwrap_or(0);
    let edge = |it: &Dependency| {
        let kind = match it.kind {
            DependencyKind::Overwrote => "ww",
            DependencyKind::Read => "wr",
            DependencyKind::Missed => "rw",
            DependencyKind::Session => "process",
            _ => "realtime",
        };
        DependencyEdge { from: index(it.from), to: index(it.to), kind }
    };
    let cycle = found.cycle.iter().map(edge).collect();
    ViolationExplanation { anomaly, object, operations, because, stuck: None, cycle }
}

/// The transactions that demonstrate an anomaly, together with their reads and writes.
struct AnomalyEvidence<'a> {
    recorded: &'a RecordedHistory,
    found: &'a Finding,
    required_order: RequiredOrder,
    transactions: Vec<(u32, Vec<TransactionAccess>)>,
}

impl<'a> AnomalyEvidence<'a> {
    fn new(
        recorded: &'a RecordedHistory,
        found: &'a Finding,
        required_order: RequiredOrder,
    ) -> Self {
        let accesses = |&index: &u32| {
            let mut accesses = Vec::new();
            // Ignore the result. This call has been decoded successfully before, so decoding it again cannot fail.
            let _ = recorded.accesses_of(&recorded.calls[index as usize], &mut accesses);
            (index, accesses)
        };
        Self {
            recorded,
            found,
            required_order,
            transactions: found.among.iter().map(accesses).collect(),
        }
    }

    /// Finds the transactions that wrote and read the anomalous value, and returns their positions in the history file.
    fn writer_and_reader(&self) -> [String; 2] {
        let value = self.found.value.map_or(Symbol::NIL, Symbol::from_bits);
        let writes = |index: &&u32| {
            let mut accesses = self.accesses(**index).iter();
            accesses.any(|access| access.kind != AccessKind::Read && access.value == value)
        };
        let among = &self.found.among;
        let writer = among.iter().find(writes).or_else(|| among.first());
        let reader = among.iter().find(|index| Some(*index) != writer).or(writer);
        [writer, reader].map(|index| index.map_or_else(String::new, |it| self.line(*it)))
    }

    /// If the invalid read is the condition of a `cas` with an unknown outcome, returns a chain of reads from that `cas`
    /// to a successful operation, which shows that it took effect.
    fn proof_of_effect(&self) -> Vec<Dependency> {
        let Self { recorded, found, .. } = self;
        let call = |index: u32| &recorded.calls[index as usize];
        let is_unknown = |index: u32| {
            call(index).outcome == Outcome::Unknown
                && matches!(call(index).body, CallBody::One { .. })
        };
        let is_direct = found.cycle.is_empty() && found.value.is_some();
        let Some(&cas) = found.among.iter().find(|it| is_direct && is_unknown(**it)) else {
            return Vec::new();
        };
        // For each value, the operations that read or expected it, and the value that each left in the register.
        let mut readers: BTreeMap<Symbol, Vec<(u32, Symbol)>> = BTreeMap::new();
        for (index, call) in
            (0..).zip(&recorded.calls).filter(|(_, it)| it.outcome != Outcome::Failed)
        {
            let mut accesses = Vec::new();
            if recorded.accesses_of(call, &mut accesses).is_ok()
                && let (Some(first), Some(last)) = (accesses.first(), accesses.last())
                && first.kind == AccessKind::Read
                && Some(first.key.bits()) == found.object
            {
                readers.entry(first.value).or_default().push((index, last.value));
            }
        }
        let mut queue = VecDeque::from([(cas, self.written(cas, found.object), Vec::new())]);
        while let Some((from, value, chain)) = queue.pop_front() {
            for (to, left) in readers.remove(&value).unwrap_or_default() {
                let (kind, object) = (DependencyKind::Read, found.object);
                let chain =
                    [&chain[..], &[Dependency { from, to, kind, object, since: None }]].concat();
                if call(to).is_ok() {
                    return chain;
                }
                queue.push_back((to, left, chain));
            }
        }
        Vec::new()
    }

    fn line(&self, index: u32) -> String {
        self.recorded.location(self.recorded.calls[index as usize].lines[0])
    }

    fn object(&self, object: Option<u32>) -> String {
        let object = object.map(Symbol::from_bits).filter(|object| *object != Symbol::NIL);
        object.map_or_else(|| "the register".to_owned(), |it| self.recorded.symbols.show(it))
    }

    /// Describes each dependency in the cycle, and then explains the role of any transactions outside the cycle.
    fn reasons(&self) -> Vec<String> {
        let cycle = &self.found.cycle;
        let in_cycle = cycle.iter().flat_map(|it| [Some(it.from), it.since]).flatten();
        let mut explained: Vec<u32> = in_cycle.collect();
        let mut reasons: Vec<String> = Vec::new();
        for dependency in cycle {
            let mut reason = self.reason(dependency);
            if let (DependencyKind::Overwrote, None) = (dependency.kind, dependency.since)
                && let Some(reader) = self.reader_of(dependency.object)
            {
                reason.push_str(&format!(", as the read by {} shows", self.line(reader)));
                explained.push(reader);
            }
            reasons.push(reason);
        }
        for (other, _) in self.transactions.iter().filter(|(index, _)| !explained.contains(index)) {
            for dependency in self.links(*other) {
                let reason = self.reason(&dependency);
                if !reasons.contains(&reason) {
                    reasons.push(reason);
                }
            }
        }
        reasons
    }

    fn reason(&self, it: &Dependency) -> String {
        let (from, to) = (self.line(it.from), self.line(it.to));
        let object = self.object(it.object);
        match (it.kind, it.since) {
            (DependencyKind::Overwrote, None) => {
                format!("{from} wrote to {object} before {to} did")
            }
            (DependencyKind::Overwrote, Some(since)) => {
                let since = self.line(since);
                format!(
                    "{from} wrote to {object} before {to} did, because {since} had seen the effects of \
                     {from} but read the value that {to} wrote"
                )
            }
            (DependencyKind::Read, _) => format!("{to} read what {from} wrote to {object}"),
            (DependencyKind::Missed, _) => match self.written(it.to, it.object) {
                Symbol::NIL => format!("{from} read {object} and did not see the write by {to}"),
                value => {
                    let value = self.recorded.symbols.show(value);
                    format!("{from} read {object} and did not see {value}, which {to} wrote")
                }
            },
            (DependencyKind::Session, _) => format!("{from} came before {to} in the same process"),
            (DependencyKind::Time, _) => format!("{from} returned before {to} was invoked"),
            _ => format!("{from} came before {to}"),
        }
    }

    /// Returns the first value that the transaction at `index` wrote to `object`, or `nil` if it did not write to that
    /// object.
    fn written(&self, index: u32, object: Option<u32>) -> Symbol {
        let is_match = |access: &&TransactionAccess| {
            access.kind != AccessKind::Read && Some(access.key.bits()) == object
        };
        self.accesses(index).iter().find(is_match).map_or(Symbol::NIL, |access| access.value)
    }

    fn accesses(&self, index: u32) -> &[TransactionAccess] {
        let found = self.transactions.iter().find(|(other, _)| *other == index);
        found.map_or(&[], |(_, accesses)| accesses)
    }

    /// Returns the transaction that read the longest version of a list.
    fn reader_of(&self, object: Option<u32>) -> Option<u32> {
        let length = |access: &TransactionAccess| {
            let items = self.recorded.symbols.items(access.value);
            let is_match = access.kind == AccessKind::Read && Some(access.key.bits()) == object;
            items.filter(|_| is_match).map(<[Symbol]>::len)
        };
        let longest = |accesses: &[TransactionAccess]| accesses.iter().filter_map(length).max();
        let readers = self.transactions.iter();
        let readers = readers.filter_map(|(index, accesses)| Some((longest(accesses)?, *index)));
        readers.max().map(|(_, reader)| reader)
    }

    /// Returns up to two dependencies that connect the given transaction to the others in the anomaly.
    fn links(&self, index: u32) -> Vec<Dependency> {
        let others = || self.transactions.iter().map(|(other, _)| *other).filter(|it| *it != index);
        let near = |it: &Dependency| (it.kind, it.from.abs_diff(it.to));
        let mut before: Vec<Dependency> =
            others().filter_map(|other| self.dependency(other, index)).collect();
        let mut after: Vec<Dependency> =
            others().filter_map(|other| self.dependency(index, other)).collect();
        before.sort_by_key(near);
        after.sort_by_key(near);
        match (&before[..], &after[..]) {
            ([first, ..], [next, ..]) => vec![*first, *next],
            (several, []) | ([], several) => several.iter().take(2).copied().collect(),
        }
    }

    /// Returns the most direct dependency of `to` on `from`, if any.
    fn dependency(&self, from: u32, to: u32) -> Option<Dependency> {
        let dependency = |kind, object| Dependency { from, to, kind, object, since: None };
        let symbols = &self.recorded.symbols;
        for write in self.accesses(from).iter().filter(|access| access.kind != AccessKind::Read) {
            let is_read = self.accesses(to).iter().any(|read| {
                let has = || symbols.items(read.value).is_some_and(|it| it.contains(&write.value));
                read.kind == AccessKind::Read
                    && read.key == write.key
                    && (read.value == write.value || write.kind == AccessKind::Append && has())
            });
            if is_read {
                return Some(dependency(DependencyKind::Read, Some(write.key.bits())));
            }
        }
        let [one, other] = [from, to].map(|index| &self.recorded.calls[index as usize]);
        if self.required_order != RequiredOrder::Nothing
            && from < to
            && one.process == other.process
        {
            return Some(dependency(DependencyKind::Session, None));
        }
        let is_over = one.ended.is_some_and(|ended| one.is_ok() && ended < other.invoked);
        (self.required_order == RequiredOrder::Time && is_over)
            .then(|| dependency(DependencyKind::Time, None))
    }
}
