//! Tests that the checker agrees with brute-force implementations on small histories, and that it does a bounded amount
//! of work on long histories.

use super::*;
use sim_core::chance::KeyedRng;
use sim_core::internal::rng::RngKey;

#[derive(Clone, Debug)]
struct TestTransaction {
    session: u32,
    status: CommitStatus,
    open: Range<u64>,
    operations: Vec<Operation>,
}

#[derive(Clone, PartialEq, Debug)]
enum Operation {
    Read(u32, Option<u32>),
    ReadList(u32, Vec<u32>),
    Write(u32, u32),
    Append(u32, u32),
}

/// The values of each object. A register is a list of at most one value.
type State = Vec<Vec<u32>>;

impl TestTransaction {
    /// Applies the transaction to `state`. Returns `false` if the transaction committed but read a value that does not
    /// match `state`.
    fn runs(&self, state: &mut State) -> bool {
        self.operations.iter().all(|operation| match operation {
            Operation::Read(object, value) => {
                self.status != CommitStatus::Committed
                    || state[*object as usize].last() == value.as_ref()
            }
            Operation::ReadList(object, values) => {
                self.status != CommitStatus::Committed || state[*object as usize] == *values
            }
            Operation::Write(object, value) => {
                state[*object as usize] = vec![*value];
                true
            }
            Operation::Append(object, value) => {
                state[*object as usize].push(*value);
                true
            }
        })
    }

    /// Returns a copy of the transaction with an unknown outcome, so that its reads are not checked.
    fn unread(&self) -> Self {
        Self { status: CommitStatus::Unknown, ..self.clone() }
    }

    fn writes(&self) -> Vec<u32> {
        let written = self.operations.iter().filter_map(|operation| match operation {
            Operation::Write(object, _) | Operation::Append(object, _) => Some(*object),
            _ => None,
        });
        written.collect()
    }
}

fn orders<T: Clone>(items: &[T]) -> Vec<Vec<T>> {
    if items.is_empty() {
        return vec![Vec::new()];
    }
    let mut all = Vec::new();
    for index in 0..items.len() {
        let mut rest = items.to_vec();
        let first = rest.remove(index);
        for mut order in orders(&rest) {
            order.insert(0, first.clone());
            all.push(order);
        }
    }
    all
}

/// Returns whether `order` respects the ordering that `required_order` asks for, such as session order or real-time
/// order.
fn respects_order(
    order: &[usize],
    samples: &[TestTransaction],
    required_order: RequiredOrder,
) -> bool {
    let comes_first = |one: usize, other: usize| {
        let (first, second) = (&samples[one], &samples[other]);
        let returned = first.status == CommitStatus::Committed;
        match required_order {
            RequiredOrder::Nothing => false,
            RequiredOrder::Sessions => returned && first.session == second.session && one < other,
            RequiredOrder::Time => {
                returned
                    && (first.open.end < second.open.start
                        || first.session == second.session && one < other)
            }
        }
    };
    let pairs = (0..order.len()).flat_map(|later| (0..later).map(move |earlier| (earlier, later)));
    pairs.into_iter().all(|(earlier, later)| !comes_first(order[later], order[earlier]))
}

fn is_serializable(
    samples: &[TestTransaction],
    present: &[usize],
    included: RequiredOrder,
    begins: &State,
) -> bool {
    orders(present).iter().any(|order| {
        let mut state = begins.clone();
        respects_order(order, samples, included)
            && order.iter().all(|&index| samples[index].runs(&mut state))
    })
}

fn is_snapshot(
    samples: &[TestTransaction],
    present: &[usize],
    included: RequiredOrder,
    begins: &State,
) -> bool {
    /// Returns whether the remaining transactions can all start and commit in some order that snapshot isolation
    /// allows.
    fn can_complete(
        samples: &[TestTransaction],
        left: &[usize],
        running: &[usize],
        committed: &[usize],
        state: &State,
        included: RequiredOrder,
    ) -> bool {
        if left.is_empty() && running.is_empty() {
            return true;
        }
        let starts = left.iter().any(|&next| {
            let sample = &samples[next];
            let rest: Vec<usize> = left.iter().copied().filter(|other| *other != next).collect();
            // `next` has to wait if a transaction that must precede it has not committed yet.
            let waits = [&rest[..], running]
                .concat()
                .into_iter()
                .any(|other| !respects_order(&[next, other], samples, included));
            let overlaps = running.iter().any(|&other| {
                samples[other].writes().iter().any(|object| sample.writes().contains(object))
            });
            let fits = sample.runs(&mut state.clone());
            !waits
                && !overlaps
                && fits
                && can_complete(
                    samples,
                    &rest,
                    &[running, &[next]].concat(),
                    committed,
                    state,
                    included,
                )
        });
        starts
            || running.iter().any(|&next| {
                let rest: Vec<usize> =
                    running.iter().copied().filter(|other| *other != next).collect();
                let mut state = state.clone();
                samples[next].unread().runs(&mut state);
                can_complete(samples, left, &rest, &[committed, &[next]].concat(), &state, included)
            })
    }
    can_complete(samples, present, &[], &[], begins, included)
}

/// The version of an object that a transaction read.
struct ObservedRead {
    object: u32,
    /// The transaction that wrote the version, or `None` for the initial version.
    source: Option<usize>,
    /// The full contents, if the object is a list.
    list: Option<Vec<u32>>,
}

/// Matches a transaction's reads to their writers. Returns `None` if any read is invalid.
fn sources(
    samples: &[TestTransaction],
    present: &[usize],
    reader: usize,
    repeatable: bool,
) -> Option<Vec<ObservedRead>> {
    let mut found: Vec<(ObservedRead, Option<u32>)> = Vec::new();
    let mut own: State = vec![Vec::new(); 4];
    for operation in &samples[reader].operations {
        let (object, value, list) = match operation {
            Operation::Write(object, value) => {
                own[*object as usize] = vec![*value];
                continue;
            }
            Operation::Append(object, value) => {
                own[*object as usize].push(*value);
                continue;
            }
            Operation::Read(object, value) => match own[*object as usize].last() {
                Some(own) if Some(*own) == *value => continue,
                Some(_) => return None,
                None => (*object, *value, None),
            },
            Operation::ReadList(object, values) => {
                let committed = values.strip_suffix(&own[*object as usize][..])?;
                (*object, committed.last().copied(), Some(committed.to_vec()))
            }
        };
        if repeatable && found.iter().any(|(it, before)| it.object == object && *before != value) {
            return None;
        }
        // Tests whether `writer` is another transaction whose final write to the object produced this value.
        let left_it = |writer: &&usize| {
            let mut left = vec![Vec::new(); 4];
            samples[**writer].unread().runs(&mut left);
            left[object as usize].last() == value.as_ref() && **writer != reader
        };
        let source = match value {
            None => None,
            Some(_) => Some(*present.iter().find(left_it)?),
        };
        found.push((ObservedRead { object, source, list }, value));
    }
    Some(found.into_iter().map(|(found, _)| found).collect())
}

/// Checks the models weaker than snapshot isolation, using Biswas & Enea's definitions over a total commit order.
fn satisfies_weak_model(
    samples: &[TestTransaction],
    present: &[usize],
    level: ConsistencyModel,
) -> bool {
    let committed = |index: &usize| samples[*index].status == CommitStatus::Committed;
    let repeatable = level > ConsistencyModel::ReadCommitted;
    let mut reads = Vec::new();
    for &reader in present.iter().filter(|index| committed(index)) {
        let Some(sources) = sources(samples, present, reader, repeatable) else { return false };
        reads.push((reader, sources));
    }
    let count = samples.len();
    let mut sees = vec![vec![false; count]; count];
    for (reader, sources) in &reads {
        sources
            .iter()
            .filter_map(|found| found.source)
            .for_each(|source| sees[source][*reader] = true);
    }
    if level > ConsistencyModel::ReadCommitted {
        for &one in present {
            for &other in present {
                sees[one][other] |=
                    !respects_order(&[other, one], samples, RequiredOrder::Sessions);
            }
        }
    }
    let direct = sees.clone();
    if level == ConsistencyModel::Causal {
        for middle in 0..count {
            for one in 0..count {
                for other in 0..count {
                    sees[one][other] |= sees[one][middle] && sees[middle][other];
                }
            }
        }
    }
    // No matter how the writes are ordered, there must be some order of the transactions in which each value is written
    // before it is read.
    let is_late = |order: &&Vec<usize>| {
        let index = |transaction: usize| order.iter().position(|it| *it == transaction);
        respects_order(order, samples, RequiredOrder::Sessions)
            && reads.iter().all(|(reader, found)| {
                found
                    .iter()
                    .all(|found| found.source.is_none_or(|source| index(source) < index(*reader)))
            })
    };
    let all = orders(present);
    all.iter().any(|order| is_late(&order))
        && all.iter().any(|order| {
            let index = |transaction: usize| order.iter().position(|it| *it == transaction);
            let agrees = present.iter().all(|&one| {
                present.iter().all(|&other| !direct[one][other] || index(one) < index(other))
            });
            // Replaying the writes in this order must reproduce every list that was read.
            let lists = reads.iter().all(|(reader, found)| {
                found.iter().all(|ObservedRead { object, source, list }| {
                    let until = source
                        .map_or(0, |source| index(source).expect("the writer is in the order") + 1);
                    let mut state = vec![Vec::new(); 4];
                    for &writer in order[..until].iter().filter(|writer| *writer != reader) {
                        samples[writer].unread().runs(&mut state);
                    }
                    list.as_ref().is_none_or(|list| *list == state[*object as usize])
                })
            });
            let newest = level == ConsistencyModel::ReadCommitted
                || reads.iter().all(|(reader, sources)| {
                    sources.iter().all(|ObservedRead { object, source, .. }| {
                        present.iter().all(|&other| {
                            !sees[other][*reader]
                                || Some(other) == *source
                                || other == *reader
                                || !samples[other].writes().contains(object)
                                || source.is_some_and(|source| index(other) < index(source))
                        })
                    })
                });
            agrees && lists && newest
        })
}

/// Checks a session guarantee: each object must have a write order that agrees with what every session saw.
fn satisfies_session_guarantee(
    samples: &[TestTransaction],
    present: &[usize],
    level: ConsistencyModel,
) -> bool {
    let mut reads = Vec::new();
    for &reader in present.iter().filter(|index| samples[**index].status == CommitStatus::Committed)
    {
        let Some(found) = sources(samples, present, reader, false) else { return false };
        reads.push((reader, found));
    }
    (0..4).all(|object| {
        let writers: Vec<usize> =
            present.iter().copied().filter(|&it| samples[it].writes().contains(&object)).collect();
        orders(&writers).iter().any(|order| {
            let index = |writer: usize| order.iter().position(|it| *it == writer);
            let mut fits = true;
            // Compare each transaction with the earlier transactions in the same session.
            for &one in present {
                let earlier = |other: usize| {
                    other < one
                        && samples[other].session == samples[one].session
                        && samples[other].status == CommitStatus::Committed
                };
                let wrote: Vec<usize> = writers.iter().copied().filter(|&it| earlier(it)).collect();
                let of = |reader: usize| {
                    let found =
                        reads.iter().find(|(other, _)| *other == reader).map(|(_, found)| found);
                    found.into_iter().flatten().filter(|found| found.object == object)
                };
                let mut saw: Vec<usize> = reads
                    .iter()
                    .filter(|(reader, _)| earlier(*reader))
                    .flat_map(|(reader, _)| of(*reader).filter_map(|found| found.source))
                    .collect();
                for found in of(one) {
                    let at = found
                        .source
                        .map(|source| index(source).expect("the source wrote to this object"));
                    if let Some(list) = &found.list {
                        let mut state = vec![Vec::new(); 4];
                        let until = at.map_or(0, |at| at + 1);
                        for &writer in &order[..until] {
                            samples[writer].unread().runs(&mut state);
                        }
                        fits &= *list == state[object as usize];
                    }
                    let seen =
                        if level == ConsistencyModel::ReadYourWrites { &wrote } else { &saw };
                    fits &= seen.iter().all(|&writer| index(writer) <= at);
                    saw.extend(found.source);
                }
                if writers.contains(&one) {
                    let before = match level {
                        ConsistencyModel::MonotonicWrites => &wrote,
                        ConsistencyModel::WritesFollowReads => &saw,
                        _ => continue,
                    };
                    fits &= before.iter().all(|&writer| index(writer) < index(one));
                }
            }
            fits
        })
    })
}

/// Checks a history by brute force, trying every subset of the transactions with an unknown outcome.
fn satisfies(
    samples: &[TestTransaction],
    level: ConsistencyModel,
    included: RequiredOrder,
    begins: &State,
) -> bool {
    let unknown: Vec<usize> =
        (0..samples.len()).filter(|&it| samples[it].status == CommitStatus::Unknown).collect();
    (0..1_u32 << unknown.len()).any(|chosen| {
        let takes_part = |index: &usize| match samples[*index].status {
            CommitStatus::Committed => true,
            CommitStatus::Undone => false,
            CommitStatus::Unknown => {
                let bit = unknown
                    .iter()
                    .position(|it| it == index)
                    .expect("the transaction is in the list");
                chosen >> bit & 1 == 1
            }
        };
        let present: Vec<usize> = (0..samples.len()).filter(takes_part).collect();
        match level {
            ConsistencyModel::Serializable => is_serializable(samples, &present, included, begins),
            ConsistencyModel::Snapshot => is_snapshot(samples, &present, included, begins),
            _ if level < ConsistencyModel::ReadCommitted => {
                satisfies_session_guarantee(samples, &present, level)
            }
            _ => satisfies_weak_model(samples, &present, level),
        }
    })
}

/// Generates a random history in which most reads are plausible.
fn draw(rng: &mut KeyedRng, lists: bool) -> Vec<TestTransaction> {
    let count = 2 + rng.below(3);
    let mut value = 0;
    let mut samples: Vec<TestTransaction> = Vec::new();
    let mut time = 0;
    for _ in 0..count {
        time += 1 + rng.below(4);
        let status = match rng.below(12) {
            0 => CommitStatus::Undone,
            1 => CommitStatus::Unknown,
            _ => CommitStatus::Committed,
        };
        let session = u32::try_from(rng.below(3)).unwrap();
        let operations = (0..1 + rng.below(3)).map(|_| {
            let object = u32::try_from(rng.below(2)).unwrap() + if lists { 2 } else { 0 };
            match (rng.below(2), lists) {
                (0, true) => Operation::ReadList(object, Vec::new()),
                (0, false) => Operation::Read(object, None),
                (_, true) => {
                    value += 1;
                    Operation::Append(object, value)
                }
                (_, false) => {
                    value += 1;
                    Operation::Write(object, value)
                }
            }
        });
        let operations = operations.collect();
        samples.push(TestTransaction {
            session,
            status,
            open: time..time + rng.below(8),
            operations,
        });
    }
    // Pick a serial execution. Each read sees some intermediate state of that execution, with the reading transaction's
    // own writes applied on top.
    let indexes: Vec<usize> = (0..samples.len()).collect();
    let all = orders(&indexes);
    let order = &all[usize::try_from(rng.below(all.len() as u64)).unwrap()];
    let mut states = vec![vec![Vec::new(); 4]];
    for &index in order {
        let mut state: State = states[states.len() - 1].clone();
        if samples[index].status != CommitStatus::Undone || rng.below(8) == 0 {
            samples[index].unread().runs(&mut state);
        }
        states.push(state);
    }
    for (index, sample) in samples.iter_mut().enumerate() {
        let at = order.iter().position(|it| *it == index).unwrap();
        let mut snapshot = states[at].clone();
        let spread = rng.below(3) == 0;
        for operation in &mut sample.operations {
            if spread {
                let other = usize::try_from(rng.below(states.len() as u64)).unwrap();
                snapshot = states[other].clone();
            }
            match operation {
                Operation::Read(object, value) => {
                    *value = snapshot[*object as usize].last().copied()
                }
                Operation::ReadList(object, values) => {
                    values.clone_from(&snapshot[*object as usize])
                }
                Operation::Write(object, value) => snapshot[*object as usize] = vec![*value],
                Operation::Append(object, value) => snapshot[*object as usize].push(*value),
            }
        }
    }
    samples
}

fn transactions(samples: &[TestTransaction]) -> TransactionHistory {
    let mut history = TransactionHistory::default();
    for sample in samples {
        let accesses: Vec<Access<'_>> = sample
            .operations
            .iter()
            .map(|operation| match operation {
                Operation::Read(object, value) => Access::Read { object: *object, value: *value },
                Operation::ReadList(object, values) => Access::ReadList { object: *object, values },
                Operation::Write(object, value) => Access::Write { object: *object, value: *value },
                Operation::Append(object, value) => {
                    Access::Append { object: *object, value: *value }
                }
            })
            .collect();
        history.add(sample.session, sample.status, sample.open.clone(), &accesses);
    }
    history
}

/// The number of random histories per test. Set `ROUNDS` at build time to override it.
fn rounds() -> u32 {
    option_env!("ROUNDS").map_or(3_000, |rounds| rounds.parse().expect("a number"))
}

/// Returns all consistency models.
fn levels() -> Vec<(ConsistencyModel, RequiredOrder)> {
    let strong = [ConsistencyModel::Snapshot, ConsistencyModel::Serializable];
    let strong = strong.into_iter().flat_map(|level| {
        [RequiredOrder::Nothing, RequiredOrder::Sessions, RequiredOrder::Time]
            .map(|required_order| (level, required_order))
    });
    let weak = [
        ConsistencyModel::ReadYourWrites,
        ConsistencyModel::MonotonicReads,
        ConsistencyModel::MonotonicWrites,
        ConsistencyModel::WritesFollowReads,
        ConsistencyModel::ReadCommitted,
        ConsistencyModel::ReadAtomic,
        ConsistencyModel::Causal,
    ];
    weak.map(|level| (level, RequiredOrder::Nothing)).into_iter().chain(strong).collect()
}

#[test]
fn verdicts_match_the_definitions() {
    let mut rng = RngKey::new(7).draw();
    let levels = levels();
    let mut counts = vec![[0; 2]; levels.len()];
    for round in 0..rounds() {
        let samples = draw(&mut rng, round % 2 == 0);
        let history = transactions(&samples);
        for (&(level, included), count) in levels.iter().zip(&mut counts) {
            let expected = satisfies(&samples, level, included, &vec![Vec::new(); 4]);
            let found = history.check_keeping(level, included, 1_000_000);
            let holds = match &found {
                Verdict::Holds => true,
                Verdict::Violated(_) => false,
                other => panic!("{other:?}: {samples:#?}"),
            };
            assert_eq!(holds, expected, "{round}: {level:?} {included:?} {found:?}\n{samples:#?}");
            count[usize::from(holds)] += 1;
        }
    }
    assert!(counts.iter().flatten().all(|count| *count > 100), "{counts:?}");
}

/// Tests the exhaustive search with the heuristics disabled. They normally find most valid orders before the search
/// runs, which would hide any bug in the search.
#[test]
fn the_exhaustive_search_is_correct_without_heuristics() {
    let mut rng = RngKey::new(11).draw();
    let mut counts = [0; 2];
    for round in 0..rounds() {
        let samples = draw(&mut rng, round % 2 == 0);
        let history = transactions(&samples);
        let sources = history.reads.sources();
        let choices = WriterAssignment::new(&sources, &history.transactions);
        let Ok(versions) = sources.versions(&choices) else { continue };
        if !choices.is_empty()
            || history.reads.direct_anomalies(ConsistencyModel::Snapshot).next().is_some()
        {
            continue;
        }
        for (level, included) in
            levels().into_iter().filter(|it| it.0 >= ConsistencyModel::Snapshot)
        {
            let edges = dependencies::known(&history.transactions, &versions, level, included);
            let found = schedule::search(&versions, &edges, WorkBudget::new(1_000_000, &|| true));
            let expected = satisfies(&samples, level, included, &vec![Vec::new(); 4]);
            assert_eq!(found == Verdict::Holds, expected, "{level:?} {included:?}\n{samples:#?}");
            counts[usize::from(expected)] += 1;
        }
    }
    assert!(counts.iter().all(|count| *count > 1_000), "{counts:?}");
}

/// Builds a standalone history from the transactions in `among`. Each list read keeps only the values that these
/// transactions appended. If a register read returned a value that none of them wrote, a concurrent placeholder
/// transaction is added to write that value.
fn alone(samples: &[TestTransaction], among: &[u32]) -> Vec<TestTransaction> {
    let mut part: Vec<TestTransaction> =
        among.iter().map(|&index| samples[index as usize].clone()).collect();
    let written: Vec<u32> = part
        .iter()
        .flat_map(|sample| &sample.operations)
        .filter_map(|operation| match operation {
            Operation::Write(_, value) | Operation::Append(_, value) => Some(*value),
            _ => None,
        })
        .collect();
    let mut others: Vec<Operation> = Vec::new();
    for operation in part.iter_mut().flat_map(|sample| &mut sample.operations) {
        match operation {
            Operation::ReadList(_, values) => values.retain(|value| written.contains(value)),
            Operation::Read(object, Some(value)) if !written.contains(value) => {
                let other = Operation::Write(*object, *value);
                if !others.contains(&other) {
                    others.push(other);
                }
            }
            _ => {}
        }
    }
    for (session, other) in (10..).zip(others) {
        let (status, open, operations) = (CommitStatus::Committed, 0..u64::MAX, vec![other]);
        part.push(TestTransaction { session, status, open, operations });
    }
    part
}

#[test]
fn a_proof_suffices_by_itself() {
    let mut rng = RngKey::new(13).draw();
    let mut proofs = 0;
    for round in 0..rounds() {
        let samples = draw(&mut rng, round % 2 == 0);
        let history = transactions(&samples);
        for (level, included) in levels() {
            let verdict = history.check_keeping(level, included, 1_000_000);
            let Verdict::Violated(found) = verdict else { continue };
            // Skip anomalies that consist of an invalid read, because the read itself proves the violation.
            if found.cycle.is_empty() && found.anomaly != Anomaly::NoOrder {
                continue;
            }
            let part = alone(&samples, &found.among);
            let begins = vec![Vec::new(); 4];
            let holds = satisfies(&part, level, included, &begins);
            assert!(!holds, "{round}: {level:?} {included:?} {found:?}\n{samples:#?}");
            proofs += 1;
        }
    }
    assert!(proofs > 1_000, "{proofs}");
}

#[test]
fn values_may_be_written_more_than_once() {
    let mut rng = RngKey::new(11).draw();
    let all = [RequiredOrder::Nothing, RequiredOrder::Sessions, RequiredOrder::Time];
    let mut counts = [[0; 2]; 2];
    for _ in 0..rounds() {
        let mut samples = draw(&mut rng, false);
        // Use only the values 0 and 1, where 0 is also the initial value.
        for operation in samples.iter_mut().flat_map(|sample| &mut sample.operations) {
            match operation {
                Operation::Write(_, value) => *value %= 2,
                Operation::Read(_, value) => *value = Some(value.unwrap_or(0) % 2),
                Operation::ReadList(..) | Operation::Append(..) => {}
            }
        }
        let mut history = transactions(&samples);
        (0..2).for_each(|object| history.begins(object, Some(0)));
        let begins = vec![vec![0]; 4];
        for (level, counts) in [ConsistencyModel::Snapshot, ConsistencyModel::Serializable]
            .into_iter()
            .zip(&mut counts)
        {
            for included in all {
                let expected = satisfies(&samples, level, included, &begins);
                let found = history.check_keeping(level, included, 1_000_000);
                let holds = match &found {
                    Verdict::Holds => true,
                    Verdict::Violated(_) => false,
                    other => panic!("{other:?}: {samples:#?}"),
                };
                assert_eq!(holds, expected, "{level:?} {included:?} {found:?}\n{samples:#?}");
                counts[usize::from(holds)] += 1;
            }
        }
    }
    assert!(counts.iter().flatten().all(|count| *count > 500), "{counts:?}");
}

/// Generates a strictly serializable history, in which each transaction runs atomically between its invocation and its
/// return.
fn serial(rng: &mut KeyedRng, length: usize, clients: usize) -> TransactionHistory {
    let mut history = Vec::new();
    let mut open: Vec<(usize, bool, u64)> = Vec::new();
    let mut free: Vec<usize> = (0..clients).collect();
    let mut state = std::collections::BTreeMap::new();
    let (mut time, mut value) = (0, 0);
    let mut below = |bound: usize| {
        usize::try_from(rng.below(bound as u64)).expect("the value is below a small bound")
    };
    while history.len() < length || !open.is_empty() {
        time += 1;
        if history.len() < length && !free.is_empty() && (open.is_empty() || below(2) == 0) {
            open.push((history.len(), false, time));
            let client = free.swap_remove(below(free.len()));
            history.push((client, time, 0, Vec::new()));
            continue;
        }
        let next = below(open.len());
        let (index, has_run, _) = open[next];
        if has_run {
            history[index].2 = time;
            free.push(history[index].0);
            open.swap_remove(next);
            continue;
        }
        open[next].1 = true;
        for _ in 0..1 + below(4) {
            let object =
                u32::try_from(index / 100 + below(10)).expect("the value is below a small bound");
            let access = if below(2) == 0 {
                Access::Read { object, value: state.get(&object).copied() }
            } else {
                value += 1;
                state.insert(object, value);
                Access::Write { object, value }
            };
            history[index].3.push(access);
        }
    }
    let mut transactions = TransactionHistory::default();
    for (client, invoked, returned, accesses) in history {
        let session = u32::try_from(client).expect("the value is below a small bound");
        transactions.add(session, CommitStatus::Committed, invoked..returned, &accesses);
    }
    transactions
}

#[test]
fn an_order_of_registers_is_found_in_long_histories() {
    let mut rng = RngKey::new(3).draw();
    for clients in [2, 5, 20] {
        let history = serial(&mut rng, 5_000, clients);
        for (level, required_order) in [
            (ConsistencyModel::Serializable, RequiredOrder::Time),
            (ConsistencyModel::Serializable, RequiredOrder::Nothing),
            (ConsistencyModel::Snapshot, RequiredOrder::Time),
            (ConsistencyModel::Causal, RequiredOrder::Sessions),
        ] {
            let verdict = history.check_keeping(level, required_order, 1 << 20);
            assert_eq!(verdict, Verdict::Holds, "{clients} clients, {level:?}, {required_order:?}");
        }
    }
}

#[test]
fn a_violation_in_a_long_history_is_a_short_cycle() {
    let mut history = serial(&mut RngKey::new(5).draw(), 5_000, 10);
    let object = 1_000_000;
    let accesses = [
        Access::Write { object, value: 1 },
        Access::Write { object, value: 2 },
        Access::Read { object, value: Some(1) },
    ];
    for (session, access) in (0..).zip(accesses) {
        let time = 1_000_000 + u64::from(session) * 2;
        history.add(session, CommitStatus::Committed, time..time + 1, &[access]);
    }
    let Verdict::Violated(found) =
        history.check_keeping(ConsistencyModel::Serializable, RequiredOrder::Time, 1 << 20)
    else {
        panic!("2 replaced 1 before the read")
    };
    assert_eq!((found.anomaly, &*found.among), (Anomaly::StaleRead, &[5_000, 5_001, 5_002][..]));
    for required_order in [RequiredOrder::Nothing, RequiredOrder::Sessions] {
        let verdict =
            history.check_keeping(ConsistencyModel::Serializable, required_order, 1 << 20);
        assert_eq!(verdict, Verdict::Holds, "the read is only stale under real-time order");
    }
}

#[test]
fn a_cancelled_check_starts_no_further_phase() {
    // The reader returned before the writer began, so no order follows real time and the check has several phases.
    let mut history = TransactionHistory::default();
    history.add(0, CommitStatus::Committed, 0..1, &[Access::Read { object: 0, value: Some(7) }]);
    history.add(1, CommitStatus::Committed, 2..3, &[Access::Write { object: 0, value: 7 }]);
    let check_with = |polls: u32| {
        let left = std::cell::Cell::new(polls);
        let should_continue = || left.replace(left.get().saturating_sub(1)) > 0;
        let (level, order) = (ConsistencyModel::Serializable, RequiredOrder::Nothing);
        history.check_while(level, order, u64::MAX, &should_continue)
    };
    let needed = (0..100).find(|polls| check_with(*polls) != Verdict::Exhausted);
    assert!(needed > Some(3), "{needed:?} polls");
    assert_eq!(needed.map(check_with), Some(Verdict::Holds));
}
