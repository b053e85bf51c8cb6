//! Performance tests for the linearizability checker. Its cost must be linear in the length of the history, and a key
//! that is expensive to check must not hold up other keys. The correctness of its verdicts is tested in
//! `tests/linearizable`.

use super::*;
use crate::check::linearizable::partition::Event;
use crate::check::linearizable::problem::SearchInput;
use crate::check::linearizable::search::{SearchLimits, StartConfiguration};
use crate::check::linearizable::twins;
use crate::observe::history::Outcome;
use crate::values::id::{ClientId, RequestId};
use crate::values::rng::RngKey;
use crate::values::time::Time;

/// A model of independent registers with integer keys.
struct RegisterModel;

#[derive(Clone, Copy, PartialEq, Debug)]
enum Request {
    Get(u32),
    Put(u32, u64),
    /// A compare-and-set, as (key, expected value, new value).
    Cas(u32, u64, u64),
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Reply {
    Done(bool),
    Value(Option<u64>),
}

impl Model for RegisterModel {
    type Operation = Request;
    type Result = Reply;
    type Key = u32;
    type State = Option<u64>;

    fn key(operation: &Request) -> u32 {
        match *operation {
            Request::Get(key) | Request::Put(key, _) | Request::Cas(key, ..) => key,
        }
    }

    fn initial(_: &u32) -> Option<u64> {
        None
    }

    fn apply(state: &Option<u64>, operation: &Request) -> (Option<u64>, Reply) {
        match *operation {
            Request::Get(_) => (*state, Reply::Value(*state)),
            Request::Put(_, value) => (Some(value), Reply::Done(true)),
            Request::Cas(_, old, new) if *state == Some(old) => (Some(new), Reply::Done(true)),
            Request::Cas(..) => (*state, Reply::Done(false)),
        }
    }

    fn is_read(operation: &Request) -> bool {
        matches!(operation, Request::Get(_))
    }

    fn overwrites(operation: &Request) -> bool {
        matches!(operation, Request::Put(..))
    }
}

/// Parameters for generating a random history of one register, in which half of the operations are reads.
#[derive(Clone, Copy)]
struct HistoryParameters {
    key: u32,
    clients: u64,
    length: usize,
    /// If set, one stale read is injected after this many operations. That read returns the value that the register had
    /// 100 operations earlier, or the initial value if the history is not that long yet.
    stale: Option<usize>,
    /// Whether to include repeated values, compare-and-set operations and unknown outcomes.
    mixed: bool,
}

const PLAIN: HistoryParameters =
    HistoryParameters { key: 0, clients: 10, length: 0, stale: None, mixed: false };

/// A pending operation of a client, with its result once it has taken effect.
type PendingCall = Option<(Request, Option<Reply>)>;

fn record(history: &mut History<Request, Reply>, shape: HistoryParameters, seed: u64) {
    let HistoryParameters { key, clients, length, mut stale, mixed } = shape;
    let mut draw = RngKey::new(seed).draw();
    let mut states = vec![None];
    let mut running: Vec<PendingCall> = (0..clients).map(|_| None).collect();
    let mut invoked = 0;
    while invoked < length || running.iter().any(Option::is_some) {
        let client = ClientId(u32::try_from(draw.below(clients)).expect("a client"));
        let running = &mut running[client.index()];
        *running = match *running {
            None if invoked == length => None,
            None => {
                invoked += 1;
                let value = if mixed { draw.below(3) } else { invoked as u64 };
                let request = match draw.below(6) {
                    0..3 => Request::Get(key),
                    3 if mixed => Request::Cas(key, draw.below(3), value),
                    _ => Request::Put(key, value),
                };
                let number = u32::try_from(history.operations().len()).expect("few operations");
                history.invoke(RequestId { client, number }, request, Time::ZERO);
                Some((request, None))
            }
            Some((request, None)) => {
                let (after, mut reply) = RegisterModel::apply(&states[states.len() - 1], &request);
                if RegisterModel::is_read(&request) && stale.is_some_and(|stale| stale < invoked) {
                    (reply, stale) = (Reply::Value(states[states.len().saturating_sub(100)]), None);
                }
                states.push(after);
                Some((request, Some(reply)))
            }
            Some((_, Some(reply))) => {
                let is_unknown = mixed && draw.below(8) == 0;
                let outcome = if is_unknown { Outcome::Unknown } else { Outcome::Ok(reply) };
                history.complete(client, outcome, Time::ZERO);
                None
            }
        };
    }
}

/// Returns the number of model steps needed to find and shrink a violation, and the size of the counterexample.
fn work(history: &History<Request, Reply>) -> (u64, usize) {
    let mut checker = Checker::<RegisterModel>::new(1_000_000_000);
    match checker.check(history) {
        Verdict::Violated(found) => {
            (checker.search.steps() + checker.trials.steps, found.window.len())
        }
        verdict => panic!("{verdict:?}"),
    }
}

#[test]
fn ten_times_the_operations_are_little_more_than_ten_times_the_work() {
    for share in [10, 50, 99] {
        let [small, large] = [2_000, 20_000].map(|length| {
            let mut history = History::default();
            let stale = Some(length / 100 * share);
            record(&mut history, HistoryParameters { length, stale, ..PLAIN }, 7);
            let (steps, window) = work(&history);
            assert!(window <= 4, "{share} % of {length}: {window} operations");
            steps
        });
        assert!(large < 20 * small, "{share} %: {small} and {large} steps");
    }
}

#[test]
fn a_long_history_that_needs_no_search_can_be_cancelled() {
    let (mut history, client) = (History::default(), ClientId(0));
    for number in 0..20_000 {
        history.invoke(RequestId { client, number }, Request::Get(number % 100), Time::ZERO);
        history.complete(client, Outcome::Ok(Reply::Value(None)), Time::ZERO);
    }
    let mut checker = Checker::<RegisterModel>::new(u64::MAX);
    assert!(matches!(checker.check_while(&history, &|| false), Verdict::Unknown { .. }));
    assert_eq!(checker.check(&history), Verdict::Linearizable);
}

#[test]
fn a_hard_key_does_not_delay_finding_a_violation() {
    let mut history = History::default();
    record(&mut history, HistoryParameters { clients: 50, length: 5_000, ..PLAIN }, 7);
    record(&mut history, HistoryParameters { key: 1, length: 200, stale: Some(150), ..PLAIN }, 7);
    let (steps, window) = work(&history);
    assert!(window <= 4, "{window} operations");
    assert!(steps < 1_000_000, "{steps} steps");
}

#[test]
fn no_operations_of_a_linearizable_history_are_contradictory() {
    let (mut partition, mut buffers) = (EventsByKey::default(), SearchBuffers::default());
    for seed in 0..500 {
        let mut history = History::default();
        record(
            &mut history,
            HistoryParameters { clients: 4, length: 16, mixed: true, ..PLAIN },
            seed,
        );
        let operations = history.operations();
        partition.split::<RegisterModel>(operations, None);
        let (key, events) = partition.get(0);
        for event in events {
            if let Event::Returned(due) = *event {
                let trial = SubhistoryChecker::<RegisterModel>::new(
                    key,
                    events,
                    operations,
                    due,
                    &mut buffers,
                    &|| true,
                );
                assert!(!shrink::is_proven(trial, u64::MAX), "{due}: {history:#?}");
            }
        }
    }
}

#[test]
fn the_search_finds_an_order_with_twins_if_and_only_if_it_does_without() {
    let (mut partition, mut plan, mut search) =
        (EventsByKey::default(), SearchPlan::default(), Search::default());
    let mut found = [0; 2];
    for seed in 0..1_000 {
        let mut history = History::default();
        let stale = Some(seed as usize % 40);
        record(
            &mut history,
            HistoryParameters { clients: 4, length: 30, stale, mixed: true, ..PLAIN },
            seed,
        );
        let operations = history.operations();
        partition.split::<RegisterModel>(operations, None);
        let (key, events) = partition.get(0);
        plan.build::<RegisterModel>(events, operations, InclusionRequirement::of);
        let start =
            || [StartConfiguration { state: RegisterModel::initial(key), used: Vec::new() }];
        let (configurations, steps, stall_limit) = (u64::MAX, u64::MAX, u64::MAX);
        let limit = SearchLimits { configurations, steps, stall_limit, should_continue: &|| true };
        let mut is_ordered = |plan: &SearchPlan| {
            let problem = SearchInput::<RegisterModel>::new(plan, operations);
            matches!(search.run(&problem, start(), limit), SearchOutcome::Ordered)
        };
        let without = is_ordered(&plan);
        twins::find::<RegisterModel>(&mut plan, operations, &RegisterModel::initial(key));
        assert_eq!(is_ordered(&plan), without, "{history:#?}");
        found[usize::from(without)] += 1;
    }
    assert!(found.iter().all(|&often| often > 100), "{found:?}");
}

#[test]
fn a_continued_history_is_only_searched_on_the_keys_that_changed() {
    let (mut history, limits) = (History::default(), CheckLimits::default());
    for key in 0..3 {
        record(&mut history, HistoryParameters { key, length: 50, ..PLAIN }, key.into());
    }
    let pending = RequestId { client: ClientId(20), number: 1 };
    history.invoke(pending, Request::Get(1), Time::ZERO);
    let mut checker = Checker::<RegisterModel>::new(10_000);
    assert_eq!(HistoryChecker::check(&mut checker, &history, limits), PropertyResult::Held);

    let write = RequestId { client: ClientId(21), number: 1 };
    history.invoke(write, Request::Put(2, 77), Time::ZERO);
    history.complete(write.client, Outcome::Ok(Reply::Done(true)), Time::ZERO);
    assert_eq!(checker.check_again(&history, limits), PropertyResult::Held);
    assert_eq!(checker.partition.len(), 1);
    let mut fresh = Checker::<RegisterModel>::new(10_000);
    assert_eq!(HistoryChecker::check(&mut fresh, &history, limits), PropertyResult::Held);
    assert_eq!(checker.verified, fresh.verified);

    // This read began before the first check, and returns a value that nobody has written.
    history.complete(pending.client, Outcome::Ok(Reply::Value(Some(999))), Time::ZERO);
    for _ in 0..2 {
        assert!(matches!(checker.check_again(&history, limits), PropertyResult::Violated(_)));
    }
}
