//! Compares every consistency model that accepts registers with a brute-force search, on random histories with repeated
//! values and with failed and unknown operations.
//!
//! Use `ROUNDS=100000 cargo test -p sim-histories registers` for a longer run.

use clap::ValueEnum;

use crate::{
    CheckRequest, CheckSettings, Consistency, ConsistencyGuarantee, Model, Outcome, Verdict,
};

/// A read, a write or, if it does both, a compare-and-set. Both registers start at 0.
#[derive(Clone, Copy, Debug)]
struct Operation {
    process: usize,
    key: usize,
    read: Option<usize>,
    written: Option<usize>,
    outcome: Outcome,
    invoked: usize,
    returned: usize,
}

/// A relation that says whether the first operation must precede the second.
type Precedes = fn(&Operation, &Operation) -> bool;

fn in_real_time(first: &Operation, second: &Operation) -> bool {
    first.outcome == Outcome::Ok && first.returned < second.invoked
}

fn in_session(first: &Operation, second: &Operation) -> bool {
    first.process == second.process && in_real_time(first, second)
}

/// Tries every subset of the unknown operations together with the successful ones.
fn brute_force(operations: &[Operation], consistency: Consistency) -> bool {
    use Consistency::*;
    let with = |outcome| operations.iter().copied().filter(move |it| it.outcome == outcome);
    (0..1 << with(Outcome::Unknown).count()).any(|subset| {
        let chosen = with(Outcome::Unknown).enumerate().filter(|(bit, _)| (subset >> bit) & 1 == 1);
        let applied: Vec<_> = with(Outcome::Ok).chain(chosen.map(|(_, it)| it)).collect();
        // If each transaction has only one key, snapshot isolation is the same as serializability.
        let precedes: Precedes = match consistency {
            Linearizable | StrictSerializable | StrongSnapshotIsolation => in_real_time,
            Sequential | StrongSessionSerializable | StrongSessionSnapshotIsolation => in_session,
            Serializable | RepeatableRead | SnapshotIsolation => |_, _| false,
            _ => return has_writers(&applied, &[], consistency),
        };
        has_serial_order(&applied, [0; 2], precedes)
    })
}

fn has_serial_order(left: &[Operation], values: [usize; 2], precedes: Precedes) -> bool {
    left.is_empty()
        || (0..left.len()).any(|index| {
            let (mut rest, mut after) = (left.to_vec(), values);
            let next = rest.remove(index);
            after[next.key] = next.written.unwrap_or(values[next.key]);
            next.read.is_none_or(|value| value == values[next.key])
                && !rest.iter().any(|other| precedes(other, &next))
                && has_serial_order(&rest, after, precedes)
        })
}

/// The index of an imaginary operation that writes the initial values.
const INITIAL: usize = 7;

/// Tries every writer for each read. `writers` holds the choices for the first operations.
fn has_writers(all: &[Operation], writers: &[Option<usize>], consistency: Consistency) -> bool {
    let Some(next) = all.get(writers.len()) else { return meets_axioms(all, writers, consistency) };
    let choose = |writer| has_writers(all, &[writers, &[writer]].concat(), consistency);
    let wrote = |it: &usize| {
        *it != writers.len() && (all[*it].key, all[*it].written) == (next.key, next.read)
    };
    match next.read {
        None => choose(None),
        Some(value) => (0..all.len())
            .filter(wrote)
            .chain((value == 0).then_some(INITIAL))
            .map(Some)
            .any(choose),
    }
}

/// For each operation, the set of its predecessors as a bit mask.
type Relation = [u8; INITIAL + 1];

fn transitive_closure(mut relation: Relation) -> Relation {
    for middle in 0..=INITIAL {
        let earlier = relation[middle];
        relation.iter_mut().filter(|it| **it & (1 << middle) != 0).for_each(|it| *it |= earlier);
    }
    relation
}

/// Whether the order that a weak model requires is acyclic (Biswas & Enea 2019; Terry et al. 1994).
fn meets_axioms(all: &[Operation], writers: &[Option<usize>], consistency: Consistency) -> bool {
    use Consistency::*;
    let pairs = || (0..all.len()).flat_map(|a| (0..all.len()).map(move |b| (a, b)));
    let mut direct = Relation::default();
    for (a, b) in pairs().filter(|&(a, b)| in_session(&all[a], &all[b]) || writers[b] == Some(a)) {
        direct[b] |= 1 << a;
    }
    let causal = transitive_closure(direct);
    let mut order = match consistency {
        Causal | ReadAtomic | ReadCommitted => direct,
        _ => Relation::default(),
    };
    order[..INITIAL].iter_mut().for_each(|it| *it |= 1 << INITIAL);
    for (a, b) in pairs().filter(|&(a, b)| all[a].key == all[b].key) {
        let is_earlier = in_session(&all[a], &all[b]);
        let write = all[a].written.map(|_| a);
        let visible = match consistency {
            ReadCommitted => None,
            Causal => write.filter(|_| causal[b] & (1 << a) != 0),
            ReadAtomic | ReadYourWrites => write.filter(|_| is_earlier),
            _ => writers[a].filter(|_| is_earlier),
        };
        if let (Some(visible), Some(writer)) = (visible, writers[b])
            && visible != writer
        {
            order[writer] |= 1 << visible;
        }
        let overwritten = match consistency {
            MonotonicWrites if is_earlier => write,
            WritesFollowReads if is_earlier || a == b => writers[a],
            _ => None,
        };
        if let (Some(overwritten), Some(_)) = (overwritten, all[b].written) {
            order[b] |= 1 << overwritten;
        }
    }
    transitive_closure(order).iter().enumerate().all(|(index, it)| it & (1 << index) == 0)
}

/// Generates operations in the order of their invocations. The first is a successful read, so that there is a verdict.
fn generate(below: &mut impl FnMut(usize) -> usize) -> Vec<Operation> {
    let (keys, values) = (1 + below(4) / 3, 3 + below(3));
    let mut operations: Vec<Operation> = Vec::new();
    for index in 0..4 + below(INITIAL - 3) {
        let (key, invoked) = (below(keys), 2 * index);
        let is_busy =
            |process| operations.iter().any(|it| it.process == process && it.returned > invoked);
        let process =
            (below(2)..3).find(|process| !is_busy(*process)).expect("at most one is busy");
        let earlier = operations.iter().filter(|it| it.key == key).filter_map(|it| it.written);
        let likely: Vec<usize> = earlier.chain([0]).collect();
        let value = if below(5) == 0 { below(values) } else { likely[below(likely.len())] };
        let outcome = [Outcome::Ok, Outcome::Unknown, Outcome::Failed][below(7) / 3];
        let (read, written, outcome) = match below(5) {
            _ if index == 0 => (Some(value), None, Outcome::Ok),
            0 | 1 => (Some(value), None, Outcome::Ok),
            2 => (None, Some(below(values)), outcome),
            _ => (Some(value), Some(below(values)), outcome),
        };
        let returned = invoked + 1 + 2 * below(2);
        operations.push(Operation { process, key, read, written, outcome, invoked, returned });
    }
    operations
}

fn to_edn(operations: &[Operation], model: Model) -> String {
    let mut events = Vec::new();
    for &Operation { process, key, read, written, outcome, invoked, returned } in operations {
        let body = match (read, written) {
            _ if model == Model::RwRegister => {
                let step = |kind, value: Option<usize>| {
                    value.map_or_else(String::new, |value| format!("[:{kind} {key} {value}]"))
                };
                format!(":txn, :value [{}{}]", step("r", read), step("w", written))
            }
            (Some(old), Some(new)) => format!(":cas, :key {key}, :value [{old} {new}]"),
            (Some(value), None) => format!(":read, :key {key}, :value {value}"),
            (None, Some(value)) => format!(":write, :key {key}, :value {value}"),
            (None, None) => unreachable!("every operation reads or writes"),
        };
        let end = match outcome {
            Outcome::Ok => "ok",
            Outcome::Failed => "fail",
            Outcome::Unknown => "info",
        };
        for (time, kind) in [(invoked, "invoke"), (returned, end)] {
            events.push((time, format!("{{:process {process}, :type :{kind}, :f {body}}}\n")));
        }
    }
    events.sort();
    events.into_iter().map(|(_, line)| line).collect()
}

fn rounds() -> usize {
    option_env!("ROUNDS").map_or(250, |rounds| rounds.parse().expect("a number"))
}

/// Returns a function that draws a number below its argument.
fn random(mut seed: u64) -> impl FnMut(usize) -> usize {
    move |bound| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(seed >> 33).expect("31 bits") % bound
    }
}

#[test]
fn every_consistency_model_matches_brute_force() {
    let (rounds, mut below) = (rounds(), random(5));
    for model in [Model::CasRegister, Model::RwRegister] {
        for &consistency in Consistency::value_variants().iter().filter(|it| it.is_about(model)) {
            let mut counts = [0; 2];
            for _ in 0..rounds {
                let mut operations = generate(&mut below);
                let text = to_edn(&operations, model);
                // Unlike a compare-and-set, a transaction writes whatever it has read.
                if model == Model::RwRegister {
                    let unknown = operations.iter_mut().filter(|it| it.outcome == Outcome::Unknown);
                    unknown.for_each(|it| it.read = None);
                }
                let mut history = crate::read(text.as_bytes(), None).expect("the history parses");
                let request = CheckRequest {
                    model,
                    consistency,
                    initial: Some("0".into()),
                    budget: u64::MAX,
                };
                let holds = match history.verdict(&request).expect("the check applies") {
                    Verdict::Holds => true,
                    Verdict::Violated(_) => false,
                    other => panic!("{consistency:?}: {other:?}\n{text}"),
                };
                assert_eq!(holds, brute_force(&operations, consistency), "{consistency:?}\n{text}");
                let anomalies = history.anomalies(&request, &|| true).expect("the check applies");
                assert_eq!(holds, anomalies.is_empty(), "{consistency:?}\n{text}");
                counts[usize::from(holds)] += 1;
            }
            assert!(counts.iter().all(|count| count * 10 > rounds), "{consistency:?}: {counts:?}");
        }
    }
}

/// Whether the operations have an order in which each successful one reads a value that it or an earlier one tried to
/// write. Running an operation never disables another, so no backtracking is needed.
fn is_read_uncommitted(mut left: Vec<Operation>) -> bool {
    let mut written = vec![(0, Some(0)), (1, Some(0))];
    while let Some(next) = left.iter().position(|it| {
        it.outcome != Outcome::Ok
            || [None, it.written].contains(&it.read)
            || written.contains(&(it.key, it.read))
    }) {
        let next = left.remove(next);
        written.push((next.key, next.written));
    }
    left.is_empty()
}

#[test]
fn read_uncommitted_matches_its_definition() {
    let (mut counts, mut below) = ([0; 2], random(6));
    for _ in 0..rounds() {
        let operations = generate(&mut below);
        let text = to_edn(&operations, Model::RwRegister);
        let mut history = crate::read(text.as_bytes(), None).expect("the history parses");
        let mut settings = CheckSettings::from(CheckRequest::of(&history, Model::RwRegister));
        settings.guarantee = ConsistencyGuarantee::ReadUncommitted;
        settings.initial = Some("0".into());
        let verdict = history.check(&settings, &|| true).expect("the check applies").verdict;
        // This checker does not try each writer of a repeated value.
        if !matches!(verdict, Verdict::Unknown(_)) {
            assert_eq!(verdict == Verdict::Holds, is_read_uncommitted(operations), "{text}");
            counts[usize::from(verdict == Verdict::Holds)] += 1;
        }
    }
    assert!(counts.iter().all(|count| count * 20 > rounds()), "{counts:?}");
}
