//! Compares the checker with the reference checker on thousands of small random histories.

use super::*;

/// The xorshift64* random number generator (Vigna 2016).
pub(crate) struct XorShiftRng(pub(crate) u64);

impl XorShiftRng {
    pub(crate) fn below(&mut self, bound: u64) -> u64 {
        self.0 ^= self.0 >> 12;
        self.0 ^= self.0 << 25;
        self.0 ^= self.0 >> 27;
        (self.0.wrapping_mul(0x2545_f491_4f6c_dd1d) >> 33) % bound
    }

    fn one_in(&mut self, n: u64) -> bool {
        self.below(n) == 0
    }
}

/// The parameters of a random history.
#[derive(Clone, Copy)]
pub(crate) struct HistoryParameters {
    pub(crate) operations: u64,
    pub(crate) clients: u64,
    pub(crate) keys: u64,
    /// Whether every write uses a unique value.
    pub(crate) unique: bool,
    /// If this is `Some(n)`, each result has a 1 in `n` chance of being fabricated.
    pub(crate) wrong_results: Option<u64>,
    /// Each operation has a 1 in `failures` chance of being refused or having an unknown outcome.
    pub(crate) failures: u64,
}

/// The state of a client in the generator.
#[derive(Clone, Copy)]
enum ClientState {
    Idle,
    Waiting { request: Request, reply: Option<Reply> },
}

/// Generates a history of concurrent clients using a shared map with atomic operations.
fn random<M>(random: &mut XorShiftRng, shape: HistoryParameters) -> History<Request, Reply>
where
    M: Model<Operation = Request, Result = Reply>,
{
    random_with::<M>(random, shape, |random, serial| random_request(random, shape, serial))
}

/// Like `random`, but calls `request` with a serial number to draw each request.
pub(crate) fn random_with<M>(
    random: &mut XorShiftRng,
    shape: HistoryParameters,
    request: impl Fn(&mut XorShiftRng, u64) -> Request,
) -> History<Request, Reply>
where
    M: Model<Operation = Request, Result = Reply>,
{
    let mut states = StateByKey::<M>::new();
    let mut apply = |operation: Request| {
        let state = states.entry(M::key(&operation)).or_insert_with_key(M::initial);
        let (after, reply) = M::apply(state, &operation);
        *state = after;
        reply
    };
    let mut clients = vec![ClientState::Idle; shape.clients as usize];
    let mut late: Vec<Request> = Vec::new();
    let mut written = vec![1];
    let mut events = Vec::new();
    let mut invoked = 0;
    let mut step = 0;
    while invoked < shape.operations || !random.one_in(12) {
        step += 1;
        if !late.is_empty() && random.one_in(6) {
            let lucky = random.below(late.len() as u64) as usize;
            apply(late.swap_remove(lucky));
        }
        let client = random.below(shape.clients) as usize;
        let id = ClientId(client as u32);
        let (next, event) = match clients[client] {
            ClientState::Idle if invoked == shape.operations => continue,
            ClientState::Idle => {
                invoked += 1;
                let operation = request(random, invoked);
                if let Request::Put(_, value) | Request::Cas(_, _, value) = operation {
                    written.push(value);
                }
                (
                    ClientState::Waiting { request: operation, reply: None },
                    Some(Event::Invoke(operation)),
                )
            }
            ClientState::Waiting { request: operation, reply: None }
                if random.one_in(shape.failures) =>
            {
                let refused = random.one_in(3);
                if !refused && random.one_in(2) {
                    late.push(operation);
                }
                let outcome = if refused { Outcome::Refused } else { Outcome::Unknown };
                (ClientState::Idle, Some(Event::Complete(outcome)))
            }
            ClientState::Waiting { request: operation, reply: None } => {
                let wrong = shape.wrong_results.is_some_and(|one_in| random.one_in(one_in));
                let reply =
                    if wrong { make_up(random, operation, &written) } else { apply(operation) };
                (ClientState::Waiting { request: operation, reply: Some(reply) }, None)
            }
            ClientState::Waiting { reply: Some(_), .. } if random.one_in(2 * shape.failures) => {
                (ClientState::Idle, Some(Event::Complete(Outcome::Unknown)))
            }
            ClientState::Waiting { reply: Some(reply), .. } => {
                (ClientState::Idle, Some(Event::Complete(Outcome::Ok(reply))))
            }
        };
        clients[client] = next;
        events.extend(event.map(|event| (step, id, event)));
    }
    record(events)
}

fn random_request(random: &mut XorShiftRng, shape: HistoryParameters, serial: u64) -> Request {
    let key = ['x', 'y', 'z', 'u', 'v', 'w'][random.below(shape.keys) as usize];
    let new = if shape.unique { serial } else { 1 + random.below(2) };
    let old = if shape.unique { 1 + random.below(serial) } else { 1 + random.below(2) };
    match random.below(10) {
        0..3 => Request::Put(key, new),
        3..7 => Request::Get(key),
        7 => Request::Delete(key),
        _ => Request::Cas(key, old, new),
    }
}

/// Fabricates a result without applying the operation. A write is acknowledged, and a read returns an arbitrary value
/// that may be stale, belong to another key or never have been stored.
fn make_up(random: &mut XorShiftRng, request: Request, written: &[u64]) -> Reply {
    match request {
        Request::Put(..) | Request::Delete(_) => Reply::Done,
        Request::Get(_) if random.one_in(4) => Reply::Value(None),
        Request::Get(_) => Reply::Value(Some(written[random.below(written.len() as u64) as usize])),
        Request::Cas(..) => Reply::Swapped(random.one_in(2)),
    }
}

fn shapes() -> Vec<HistoryParameters> {
    let mut shapes = Vec::new();
    for operations in [3, 5, 6, 7] {
        for keys in [1, 2] {
            for unique in [false, true] {
                for wrong_results in [None, Some(2), Some(5)] {
                    for failures in [4, 12] {
                        let clients = 3;
                        shapes.push(HistoryParameters {
                            operations,
                            clients,
                            keys,
                            unique,
                            wrong_results,
                            failures,
                        });
                    }
                }
            }
        }
    }
    shapes
}

/// Checks that the checker agrees with the reference implementation on random histories. Returns how many histories
/// were linearizable and how many were not.
fn compare<M>(
    shapes: Vec<HistoryParameters>,
    seeds: u64,
    mut check: impl FnMut(&History<Request, Reply>, &Verdict),
) -> (u32, u32)
where
    M: Model<Operation = Request, Result = Reply>,
{
    let mut checker = Checker::<M>::new(BUDGET);
    let (mut good, mut bad) = (0, 0);
    for shape in shapes {
        for seed in 1..=seeds {
            let history = random::<M>(&mut XorShiftRng(seed * 0x9e37_79b9), shape);
            let expected = linearizable::<M>(&history);
            assert!(
                expected || shape.wrong_results.is_some(),
                "no result was invented: {history:#?}"
            );
            let verdict = checker.check(&history);
            match &verdict {
                Verdict::Linearizable => assert!(expected, "missed: {history:#?}"),
                Verdict::Violated(found) => assert!(!expected, "{found}\n{history:#?}"),
                Verdict::Unknown { .. } => panic!("the checker gave up: {history:#?}"),
            }
            check(&history, &verdict);
            *(if expected { &mut good } else { &mut bad }) += 1;
        }
    }
    (good, bad)
}

#[test]
fn the_checker_agrees_with_the_definition() {
    let (good, bad) = compare::<RegisterModel>(shapes(), 600, |_, _| ());
    assert!(good > 10_000, "{good} good histories");
    assert!(bad > 5_000, "{bad} bad histories");
}

#[test]
fn the_checker_agrees_with_the_definition_without_hints() {
    let mut hinted = Checker::<RegisterModel>::new(BUDGET);
    let (good, bad) = compare::<RegisterModelWithoutHints>(shapes(), 300, |history, verdict| {
        let same = hinted.check(history);
        let violated = |verdict: &Verdict| matches!(verdict, Verdict::Violated(_));
        assert_eq!(violated(&same), violated(verdict), "{history:#?}");
    });
    assert!(good > 5_000, "{good} good histories");
    assert!(bad > 2_500, "{bad} bad histories");
}

#[test]
fn the_checker_agrees_with_the_definition_on_an_append_only_list() {
    let (good, bad) = compare::<AppendOnlyList>(shapes(), 25, |_, _| ());
    assert!(good > 375, "{good} good histories");
    assert!(bad > 250, "{bad} bad histories");
}

#[test]
fn a_window_is_contradictory_and_minimal() {
    let mut sizes = BTreeMap::<usize, u32>::new();
    let calm = HistoryParameters {
        operations: 8,
        clients: 2,
        keys: 1,
        unique: false,
        wrong_results: Some(4),
        failures: 30,
    };
    let unique = HistoryParameters { unique: true, ..calm };
    compare::<RegisterModel>([shapes(), vec![calm, unique]].concat(), 300, |history, verdict| {
        let Verdict::Violated(found) = verdict else { return };
        let end = found.stuck.ended.expect("the stuck operation returned").order;
        let key = found.key.chars().nth(1).expect("a quoted character");
        let window = window(history, found);
        *sizes.entry(window.len()).or_insert(0) += 1;
        assert!(found.window.contains(&found.stuck), "{found}\n{history:#?}");
        assert!(
            contradictory::<RegisterModel>(history, &key, &window, end),
            "{found}\n{history:#?}"
        );
        for place in 0..window.len() {
            let mut fewer = window.clone();
            fewer.remove(place);
            let still = contradictory::<RegisterModel>(history, &key, &fewer, end);
            assert!(!still, "{place}: {found}\n{history:#?}");
        }
    });
    let larger: u32 = sizes.range(3..).map(|(_, count)| count).sum();
    assert!(sizes[&1] > 500 && sizes[&2] > 500 && larger > 10, "{sizes:?}");
}

#[test]
fn long_histories_of_correct_systems_are_linearizable() {
    let shape = HistoryParameters {
        operations: 2_000,
        clients: 5,
        keys: 6,
        unique: true,
        wrong_results: None,
        failures: 20,
    };
    let mut checker = Checker::<RegisterModel>::new(BUDGET);
    for seed in 1..=50 {
        for unique in [true, false] {
            let history = random::<RegisterModel>(
                &mut XorShiftRng(seed),
                HistoryParameters { unique, ..shape },
            );
            assert_eq!(checker.check(&history), Verdict::Linearizable, "seed {seed}");
        }
    }
}

#[test]
fn the_explanation_of_a_long_history_is_short() {
    let shape = HistoryParameters {
        operations: 1_000,
        clients: 4,
        keys: 5,
        unique: true,
        wrong_results: Some(100),
        failures: 20,
    };
    let mut checker = Checker::<RegisterModel>::new(BUDGET);
    for seed in 1..=50 {
        let history = random::<RegisterModel>(&mut XorShiftRng(seed), shape);
        let verdict = checker.check(&history);
        let Verdict::Violated(found) = verdict else { panic!("seed {seed}: {verdict:?}") };
        let text = found.to_string();
        assert!(text.lines().count() <= 20, "seed {seed}\n{text}");
        assert!(text.lines().all(|line| line.chars().count() <= 80), "seed {seed}\n{text}");
    }
}
