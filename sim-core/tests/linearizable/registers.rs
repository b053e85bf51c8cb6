//! Tests the algorithms that the checker uses for a model that describes its operations as register accesses.

use sim_core::check::CheckLimits;
use sim_core::check::linearizable::{RegisterAccess, judge};

use super::randomised::{HistoryParameters, XorShiftRng, random_with};
use super::*;

/// Like `RegisterModel`, but also implements `register_access`.
struct DescribedRegister;

impl Model for DescribedRegister {
    type Operation = Request;
    type Result = Reply;
    type Key = char;
    type State = Option<u64>;

    fn key(operation: &Request) -> char {
        RegisterModel::key(operation)
    }

    fn initial(key: &char) -> Option<u64> {
        RegisterModel::initial(key)
    }

    fn apply(state: &Option<u64>, operation: &Request) -> (Option<u64>, Reply) {
        RegisterModel::apply(state, operation)
    }

    fn is_read(operation: &Request) -> bool {
        RegisterModel::is_read(operation)
    }

    fn overwrites(operation: &Request) -> bool {
        RegisterModel::overwrites(operation)
    }

    fn register_access(
        request: &Request,
        reply: Option<&Reply>,
    ) -> Option<RegisterAccess<Option<u64>>> {
        Some(match (*request, reply) {
            (Request::Get(_), Some(&Reply::Value(value))) => RegisterAccess::Read(value),
            (Request::Get(_), _) => return None,
            (Request::Put(_, value), _) => RegisterAccess::Write(Some(value)),
            (Request::Delete(_), _) => RegisterAccess::Write(None),
            (Request::Cas(_, old, _), Some(Reply::Swapped(false))) => {
                RegisterAccess::Mismatch(Some(old))
            }
            (Request::Cas(_, old, new), _) => {
                RegisterAccess::Swap { expected: Some(old), new: Some(new) }
            }
        })
    }
}

/// The kinds of requests in a history: `p`ut, `g`et, `d`elete and `c`ompare-and-set.
const MIXES: [&str; 6] = ["pg", "pgd", "pgc", "pcc", "pgdc", "ppgccc"];

/// Generates a history in which a compare-and-set expects a recent value, so that many of them succeed.
fn generate(seed: u64, mix: &str, shape: HistoryParameters) -> History<Request, Reply> {
    let random = &mut XorShiftRng(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));
    let values = if shape.unique { u64::MAX } else { 2 + random.below(shape.operations) };
    random_with::<RegisterModel>(random, shape, |random, serial| {
        let key = ['x', 'y'][random.below(shape.keys) as usize];
        let old = (serial + 1).saturating_sub(random.below(shape.clients + 3));
        match mix.as_bytes()[random.below(mix.len() as u64) as usize] {
            b'p' => Request::Put(key, serial % values),
            b'g' => Request::Get(key),
            b'd' => Request::Delete(key),
            _ => Request::Cas(key, old % values, serial % values),
        }
    })
}

/// Asserts that an order has every answered operation, and is consistent with the model and real time.
fn assert_valid(history: &History<Request, Reply>, order: &[usize]) {
    let mut left: BTreeMap<_, _> = history.operations().iter().enumerate().collect();
    let (mut states, mut now) = (BTreeMap::new(), 0);
    for position in order {
        let operation = left.remove(position).expect("each operation is listed once");
        let state = states.entry(RegisterModel::key(&operation.request)).or_default();
        let (after, reply) = RegisterModel::apply(state, &operation.request);
        (*state, now) = (after, operation.invoked.order.max(now));
        if operation.outcome != Outcome::Unknown {
            assert_eq!(operation.outcome, Outcome::Ok(reply), "{order:?} {history:?}");
            assert!(operation.ended.is_some_and(|it| now < it.order), "{order:?} {history:?}");
        }
    }
    assert!(left.values().all(|it| !matches!(it.outcome, Outcome::Ok(_))), "{order:?} {history:?}");
}

/// Compares the verdicts on random histories with those of `oracle`.
fn compare(seeds: u64, operations: u64, mut oracle: impl FnMut(&History<Request, Reply>) -> bool) {
    // Without a budget, the general search gives up at its first choice.
    let mut checker = Checker::<DescribedRegister>::new(0);
    let mut general = Checker::<RegisterModel>::new(BUDGET);
    let (mut good, mut bad) = (0, 0);
    let random = &mut XorShiftRng(1);
    for seed in 1..=seeds {
        let shape = HistoryParameters {
            operations,
            clients: 2 + random.below(5),
            keys: 1,
            unique: random.below(2) == 0,
            wrong_results: Some(2 + random.below(operations)),
            failures: [3, 8, 50][random.below(3) as usize],
        };
        let history = generate(seed, MIXES[seed as usize % MIXES.len()], shape);
        match checker.check(&history) {
            Verdict::Linearizable => {
                assert!(oracle(&history), "{history:?}");
                assert_valid(
                    &history,
                    &checker.linearization(&history, &|| true).expect("an order exists"),
                );
                good += 1;
            }
            Verdict::Violated(found) => {
                assert!(!oracle(&history), "{found}\n{history:?}");
                assert!(found.states.iter().all(|it| it.expected != found.stuck.reply), "{found}");
                // The states are missing if locating the violation needed a budget.
                if !found.states.is_empty() {
                    let Verdict::Violated(same) = general.check(&history) else {
                        panic!("{found}")
                    };
                    assert_eq!(found.stuck, same.stuck, "{history:?}");
                }
                bad += 1;
            }
            Verdict::Unknown { .. } => {}
        }
    }
    assert!(good.min(bad) > seeds / 5, "{good} good and {bad} bad histories");
    assert!(good + bad >= seeds - seeds / 100, "only {} were decided", good + bad);
}

#[test]
fn the_verdict_agrees_with_brute_force() {
    compare(30_000, 8, linearizable::<RegisterModel>);
}

#[test]
fn the_verdict_on_longer_histories_agrees_with_the_general_search() {
    let mut general = Checker::<RegisterModel>::new(BUDGET);
    compare(5_000, 24, |history| general.check(history) == Verdict::Linearizable);
}

const BUSY: HistoryParameters = HistoryParameters {
    operations: 2_000,
    clients: 100,
    keys: 1,
    unique: true,
    wrong_results: None,
    failures: 30,
};

#[test]
fn busy_histories_of_a_correct_system_are_linearized() {
    for (seed, mix) in (1..).zip(MIXES.repeat(2)) {
        let history = generate(seed, mix, HistoryParameters { keys: 1 + seed / 7, ..BUSY });
        let order = Checker::<DescribedRegister>::new(1_000).linearization(&history, &|| true);
        assert_valid(&history, &order.expect(mix));
    }
}

#[test]
fn a_stale_read_in_a_busy_history_has_a_short_explanation() {
    for (seed, mix) in (1..).zip(["pg", "pgd", "pgdc"]) {
        let history = generate(seed, mix, HistoryParameters { wrong_results: Some(20), ..BUSY });
        let verdict = Checker::<DescribedRegister>::new(1_000).check(&history);
        let Verdict::Violated(found) = verdict else { panic!("{mix}: {verdict:?}") };
        assert!(found.window.len() <= 4 && !found.states.is_empty(), "{found}");
    }
}

#[test]
fn the_search_of_a_register_can_be_interrupted() {
    let history = generate(1, "pgd", HistoryParameters { operations: 5_000, ..BUSY });
    let verdict = Checker::<DescribedRegister>::new(u64::MAX).check_while(&history, &|| false);
    assert!(matches!(verdict, Verdict::Unknown { .. }), "{verdict:?}");
}

#[test]
fn pending_operations_do_not_fill_the_explanation() {
    let history = generate(3, "pg", HistoryParameters { wrong_results: Some(300), ..BUSY });
    let verdict = Checker::<DescribedRegister>::new(1_000).check(&history);
    let Verdict::Violated(found) = verdict else { panic!("{verdict:?}") };
    assert!(found.window.len() <= 4 && found.window.contains(&found.stuck), "{found}");
}

#[test]
fn a_write_counts_once_if_another_operation_observes_it() {
    for (text, expected) in [
        ("1..2 c1 put x 1 ok\n3..4 c1 put x 2 ok\n5..6 c2 get x 2\n7..8 c2 get x 2", 1),
        ("1..2 c1 put x 1 ok\n3..4 c1 delete x ok\n5..6 c2 get x nil", 0),
        ("1..2 c1 put x 1 ok\n3..4 c2 get y nil", 0),
    ] {
        let (mut checker, history) = (judge::<DescribedRegister>(), history(text));
        checker.check(&history, CheckLimits::default());
        assert_eq!(checker.verified(&history).unwrap().observed_writes, expected, "{text}");
    }
}

#[test]
fn the_evidence_of_a_stale_read_includes_the_write_that_it_returned() {
    let history = history("1..2 c1 put x 1 ok\n3..4 c1 put x 2 ok\n5..6 c2 get x 1");
    let result = judge::<DescribedRegister>().check(&history, CheckLimits::default());
    assert!(format!("{result:?}").contains("3 operations conflict"), "{result:?}");
}
