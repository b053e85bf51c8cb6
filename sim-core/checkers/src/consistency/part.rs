//! Extracts a subset of the transactions as a self-contained history.

use super::reads::{AccessLog, ObjectVersions, VersionHistory};
use super::{CommitStatus, Dependency, Finding, Transaction, TransactionHistory, conditions};

/// A subset of a history's transactions, renumbered from zero.
pub(super) struct SubHistory {
    pub(super) history: TransactionHistory,
    pub(super) versions: VersionHistory,
    /// Each transaction's index in the full history.
    names: Vec<u32>,
    /// The number of selected transactions. Any transactions beyond this count are placeholders for writers that were
    /// not selected.
    count: usize,
}

/// A read, represented by the index of the reading transaction in the subset and the index of the writing transaction
/// in the full history.
type Read = (u32, Option<u32>);

impl SubHistory {
    /// Extracts the transactions at the given indexes, which must be sorted.
    pub(super) fn of(
        whole: &TransactionHistory,
        versions: &VersionHistory,
        indexes: &[u32],
    ) -> Self {
        let transactions: Vec<Transaction> =
            indexes.iter().map(|index| whole.transactions[*index as usize]).collect();
        let happened = transactions.iter().map(|it| it.status == CommitStatus::Committed).collect();
        let mut part = Self {
            history: TransactionHistory { transactions, reads: AccessLog::default() },
            versions: VersionHistory { objects: Vec::new(), happened },
            names: indexes.to_vec(),
            count: indexes.len(),
        };
        let index = |transaction: u32| -> Option<u32> {
            let found = indexes.binary_search(&transaction).ok()?;
            Some(u32::try_from(found).expect("fewer than 2^32 transactions"))
        };
        for object in &versions.objects {
            let read = |&(reader, source): &Read| Some((index(reader)?, source));
            let reads: Vec<Read> = object.reads.iter().filter_map(read).collect();
            let object = if object.is_list {
                part.list(object, reads, index)
            } else {
                part.register(object, reads, index)
            };
            if !object.reads.is_empty() || !object.writers.is_empty() {
                part.versions.objects.push(object);
            }
        }
        let happened = &part.versions.happened;
        for object in &mut part.versions.objects {
            let mut others = object.writers.split_off(object.ordered);
            others.retain(|writer| happened[*writer as usize]);
            others.sort_unstable();
            object.writers.extend(others);
        }
        part
    }

    /// Builds the version history of a list object, keeping only the appends made by the selected transactions. The
    /// order of these appends only counts as known where a selected transaction's read shows it.
    fn list(
        &mut self,
        whole: &ObjectVersions,
        mut reads: Vec<Read>,
        index: impl Fn(u32) -> Option<u32>,
    ) -> ObjectVersions {
        let (chain, rest) = whole.writers.split_at(whole.ordered);
        // Each writer's one-based position in the list.
        let mut order: Vec<(u32, usize)> = Vec::new();
        if !reads.is_empty() {
            order.extend(chain.iter().copied().zip(1..));
            order.sort_unstable();
        }
        let length = |source: Option<u32>| {
            let found = order.binary_search_by_key(&source?, |(writer, _)| *writer).ok()?;
            Some(order[found].1)
        };
        let longest = reads.iter().filter_map(|(_, source)| length(*source)).max().unwrap_or(0);
        let kept: Vec<(usize, u32)> =
            (1..).zip(chain).filter_map(|(length, it)| Some((length, index(*it)?))).collect();
        let within = |length: usize| kept.partition_point(|(other, _)| *other <= length);
        for (_, source) in &mut reads {
            *source = within(length(*source).unwrap_or(0)).checked_sub(1).map(|last| kept[last].1);
        }
        let ordered = within(longest);
        for (_, writer) in &kept[..ordered] {
            self.versions.happened[*writer as usize] = true;
        }
        let unread = rest.iter().filter_map(|writer| index(*writer));
        let writers = kept.iter().map(|(_, writer)| *writer).chain(unread).collect();
        ObjectVersions { name: whole.name, writers, ordered, is_list: true, reads }
    }

    /// Builds the version history of a register, keeping only the selected transactions. If a selected transaction read
    /// a value whose writer was not selected, a placeholder transaction is added for that writer. The placeholder
    /// performs only that write, and is concurrent with all other transactions.
    fn register(
        &mut self,
        whole: &ObjectVersions,
        mut reads: Vec<Read>,
        index: impl Fn(u32) -> Option<u32>,
    ) -> ObjectVersions {
        let mut writers: Vec<u32> = whole.writers.iter().filter_map(|it| index(*it)).collect();
        // A condition only applies if the subset itself shows that the compare-and-set took effect.
        let selected = reads.iter().filter_map(|&(reader, source)| Some((reader, index(source?)?)));
        conditions::mark_observed(&mut self.versions.happened, selected);
        reads.retain(|(reader, _)| self.versions.happened[*reader as usize]);
        let own = self.names.len();
        for (_, source) in &mut reads {
            let Some(writer) = *source else { continue };
            let known = index(writer).or_else(|| {
                let others = (0..).zip(&self.names).skip(own);
                others.filter(|(_, name)| **name == writer).map(|(other, _)| other).next()
            });
            let known = known.unwrap_or_else(|| {
                let other = self.add_placeholder(writer);
                writers.push(other);
                other
            });
            *source = Some(known);
        }
        ObjectVersions { name: whole.name, writers, ordered: 0, is_list: false, reads }
    }

    /// Adds a placeholder transaction for a writer that is not in the subset, and returns the placeholder's index.
    fn add_placeholder(&mut self, writer: u32) -> u32 {
        let transactions = &mut self.history.transactions;
        let session = transactions.iter().map(|it| it.session + 1).max().unwrap_or(0);
        let (status, invoked, returned) = (CommitStatus::Committed, 0, u64::MAX);
        transactions.push(Transaction { session, status, invoked, returned });
        self.versions.happened.push(true);
        self.names.push(writer);
        u32::try_from(self.names.len() - 1).expect("fewer than 2^32 transactions")
    }

    /// Translates a finding back to the full history, like [`named`](Self::named). The result lists every selected
    /// transaction as involved, in addition to the transactions in the finding's cycle.
    pub(super) fn whole(&self, found: Finding) -> Finding {
        let asked: Vec<u32> = (0..).zip(&self.names).take(self.count).map(|(it, _)| it).collect();
        let concerned = found.cycle.iter().flat_map(|it| [Some(it.from), it.since]).flatten();
        let among = asked.into_iter().chain(concerned).collect();
        self.named(Finding { among, ..found })
    }

    /// Translates the transaction indexes in a finding back to the full history.
    pub(super) fn named(&self, found: Finding) -> Finding {
        let name = |index: u32| self.names[index as usize];
        let dependency = |it: Dependency| {
            let (from, to, since) = (name(it.from), name(it.to), it.since.map(name));
            Dependency { from, to, since, ..it }
        };
        let mut cycle: Vec<Dependency> = found.cycle.into_iter().map(dependency).collect();
        let first = (0..cycle.len()).min_by_key(|&index| cycle[index].from).unwrap_or(0);
        cycle.rotate_left(first);
        let mut among: Vec<u32> = found.among.into_iter().map(name).collect();
        among.sort_unstable();
        among.dedup();
        Finding { cycle, among, ..found }
    }
}
