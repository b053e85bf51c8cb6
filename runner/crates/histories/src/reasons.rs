//! Why a few transactions prove an anomaly, in sentences.

use sim_core::check::consistency::{Anomaly, Dependency, Finding, Keeps, Kind};

use super::symbols::Symbol;
use super::verdict::{Edge, Explanation};
use super::{Access, AccessKind, Recorded};

/// The transactions with the anomaly, and what each has to do with it.
pub(crate) fn explanation(recorded: &Recorded, found: &Finding, keeps: Keeps) -> Explanation {
    let concerned = Concerned::new(recorded, found, keeps);
    let line = |place: u32| concerned.line(place);
    let value = || recorded.symbols.show(found.value.map_or(Symbol::NIL, Symbol::from_bits));
    let object = concerned.object(found.object);
    let [first, last] = [found.among.first(), found.among.last()]
        .map(|it| it.map(|it| line(*it)).unwrap_or_default());
    let because = match found.anomaly {
        _ if !found.cycle.is_empty() => concerned.reasons(),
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
            let [writer, reader] = concerned.ends();
            vec![format!(
                "{reader} read {} from {object}, but {writer}, which wrote it, failed",
                value()
            )]
        }
        Anomaly::IntermediateRead => {
            let [writer, reader] = concerned.ends();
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
    let operations = recorded.shown(found.among.iter().map(|place| *place as usize).collect());
    let object = found.object.map(|_| object);
    let place = |transaction: u32| found.among.binary_search(&transaction).unwrap_or(0);
    let edge = |it: &Dependency| {
        let kind = match it.kind {
            Kind::Overwrote => "ww",
            Kind::Read => "wr",
            Kind::Missed => "rw",
            Kind::Session => "process",
            _ => "realtime",
        };
        Edge { from: place(it.from), to: place(it.to), kind }
    };
    let cycle = found.cycle.iter().map(edge).collect();
    Explanation { anomaly, object, operations, because, stuck: None, cycle }
}

/// The transactions that prove an anomaly, with their accesses.
struct Concerned<'a> {
    recorded: &'a Recorded,
    found: &'a Finding,
    keeps: Keeps,
    transactions: Vec<(u32, Vec<Access>)>,
}

impl<'a> Concerned<'a> {
    fn new(recorded: &'a Recorded, found: &'a Finding, keeps: Keeps) -> Self {
        let accesses = |&place: &u32| {
            let mut accesses = Vec::new();
            // It has been read before without a mistake.
            let _ = recorded.accesses_of(&recorded.calls[place as usize], &mut accesses);
            (place, accesses)
        };
        Self { recorded, found, keeps, transactions: found.among.iter().map(accesses).collect() }
    }

    /// The writer and the reader of the value that the anomaly is about.
    fn ends(&self) -> [String; 2] {
        let value = self.found.value.map_or(Symbol::NIL, Symbol::from_bits);
        let writes = |place: &&u32| {
            let mut accesses = self.accesses(**place).iter();
            accesses.any(|access| access.kind != AccessKind::Read && access.value == value)
        };
        let among = &self.found.among;
        let writer = among.iter().find(writes).or_else(|| among.first());
        let reader = among.iter().find(|place| Some(*place) != writer).or(writer);
        [writer, reader].map(|place| place.map_or_else(String::new, |it| self.line(*it)))
    }

    fn line(&self, place: u32) -> String {
        self.recorded.at(self.recorded.calls[place as usize].lines[0])
    }

    fn object(&self, object: Option<u32>) -> String {
        let object = object.map(Symbol::from_bits).filter(|object| *object != Symbol::NIL);
        object.map_or_else(|| "the register".to_owned(), |it| self.recorded.symbols.show(it))
    }

    /// The dependencies in the cycle, and what else is needed to see them.
    fn reasons(&self) -> Vec<String> {
        let cycle = &self.found.cycle;
        let in_cycle = cycle.iter().flat_map(|it| [Some(it.from), it.since]).flatten();
        let mut told: Vec<u32> = in_cycle.collect();
        let mut reasons: Vec<String> = Vec::new();
        for dependency in cycle {
            let mut reason = self.reason(dependency);
            if let (Kind::Overwrote, None) = (dependency.kind, dependency.since)
                && let Some(reader) = self.reader_of(dependency.object)
            {
                reason.push_str(&format!(", as the read by {} shows", self.line(reader)));
                told.push(reader);
            }
            reasons.push(reason);
        }
        for (other, _) in self.transactions.iter().filter(|(place, _)| !told.contains(place)) {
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
            (Kind::Overwrote, None) => format!("{from} wrote to {object} before {to} did"),
            (Kind::Overwrote, Some(since)) => {
                let since = self.line(since);
                format!(
                    "{from} wrote to {object} before {to} did, because {since} had seen the effects of \
                     {from} but read the value that {to} wrote"
                )
            }
            (Kind::Read, _) => format!("{to} read what {from} wrote to {object}"),
            (Kind::Missed, _) => match self.written(it.to, it.object) {
                Symbol::NIL => format!("{from} read {object} and did not see the write by {to}"),
                value => {
                    let value = self.recorded.symbols.show(value);
                    format!("{from} read {object} and did not see {value}, which {to} wrote")
                }
            },
            (Kind::Session, _) => format!("{from} came before {to} in the same process"),
            (Kind::Time, _) => format!("{from} returned before {to} was invoked"),
            _ => format!("{from} came before {to}"),
        }
    }

    /// The first value that a transaction wrote to an object.
    fn written(&self, place: u32, object: Option<u32>) -> Symbol {
        let is_it =
            |access: &&Access| access.kind != AccessKind::Read && Some(access.key.bits()) == object;
        self.accesses(place).iter().find(is_it).map_or(Symbol::NIL, |access| access.value)
    }

    fn accesses(&self, place: u32) -> &[Access] {
        let found = self.transactions.iter().find(|(other, _)| *other == place);
        found.map_or(&[], |(_, accesses)| accesses)
    }

    /// The transaction that read most of a list.
    fn reader_of(&self, object: Option<u32>) -> Option<u32> {
        let length = |access: &Access| {
            let items = self.recorded.symbols.items(access.value);
            let is_it = access.kind == AccessKind::Read && Some(access.key.bits()) == object;
            items.filter(|_| is_it).map(<[Symbol]>::len)
        };
        let longest = |accesses: &[Access]| accesses.iter().filter_map(length).max();
        let readers = self.transactions.iter();
        let readers = readers.filter_map(|(place, accesses)| Some((longest(accesses)?, *place)));
        readers.max().map(|(_, reader)| reader)
    }

    /// One or two dependencies that connect a transaction to the others.
    fn links(&self, place: u32) -> Vec<Dependency> {
        let others = || self.transactions.iter().map(|(other, _)| *other).filter(|it| *it != place);
        let near = |it: &Dependency| (it.kind, it.from.abs_diff(it.to));
        let mut before: Vec<Dependency> =
            others().filter_map(|other| self.dependency(other, place)).collect();
        let mut after: Vec<Dependency> =
            others().filter_map(|other| self.dependency(place, other)).collect();
        before.sort_by_key(near);
        after.sort_by_key(near);
        match (&before[..], &after[..]) {
            ([first, ..], [next, ..]) => vec![*first, *next],
            (several, []) | ([], several) => several.iter().take(2).copied().collect(),
        }
    }

    /// The closest dependency of a transaction on another one.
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
                return Some(dependency(Kind::Read, Some(write.key.bits())));
            }
        }
        let [one, other] = [from, to].map(|place| &self.recorded.calls[place as usize]);
        if self.keeps != Keeps::Nothing && from < to && one.process == other.process {
            return Some(dependency(Kind::Session, None));
        }
        let is_over = one.ended.is_some_and(|ended| one.is_ok() && ended < other.invoked);
        (self.keeps == Keeps::Time && is_over).then(|| dependency(Kind::Time, None))
    }
}
