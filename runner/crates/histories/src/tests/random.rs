//! Generates random histories for each data type, and tests that the checker reaches the same verdict as a brute-force
//! search.
//!
//! Use `ROUNDS=100000 cargo test -p sim-histories random` for a longer run.

use crate::*;

/// An operation, and the positions in the history at which it was invoked and returned.
struct Operation {
    function: &'static str,
    argument: String,
    /// The result, or `None` if the outcome is unknown.
    found: Option<String>,
    invoked: usize,
    returned: usize,
}

struct Client {
    process: usize,
    /// The pending operation, as (function, argument, invocation position).
    open: Option<(&'static str, String, usize)>,
    /// `None` until the operation has executed. It then becomes `Some(Some(result))` if the operation succeeded, or
    /// `Some(None)` if it failed.
    reply: Option<Option<String>>,
}

/// Returns every (next state, result) pair that an operation can produce, or an empty list if the operation fails. A
/// state is represented as a list. Depending on the model, it holds the value of a register, the pieces of a string, or
/// the elements of a collection.
fn outcomes(
    model: Model,
    state: &[String],
    function: &str,
    argument: &str,
) -> Vec<(Vec<String>, String)> {
    let done = |next: Vec<String>| vec![(next, argument.to_owned())];
    let taken = |index: usize| {
        let mut next = state.to_vec();
        let element = next.remove(index);
        (next, element)
    };
    match (model, function) {
        (Model::KeyValue, "get") => vec![(state.to_vec(), format!("\"{}\"", state.concat()))],
        (Model::Set, "read") => vec![(state.to_vec(), format!("#{{{}}}", state.join(" ")))],
        (_, "read") => vec![(state.to_vec(), state[0].clone())],
        (_, "write") => done(vec![argument.to_owned()]),
        (_, "cas") if argument[1..2] == state[0] => done(vec![argument[3..4].to_owned()]),
        (_, "put") => done(vec![argument.trim_matches('"').to_owned()]),
        (_, "append") => done([state, &[argument.trim_matches('"').to_owned()]].concat()),
        (_, "add" | "remove") => {
            let mut next: Vec<String> =
                state.iter().filter(|member| *member != argument).cloned().collect();
            next.extend((function == "add").then(|| argument.to_owned()));
            next.sort();
            done(next)
        }
        (_, "enqueue") => done([state, &[argument.to_owned()]].concat()),
        (Model::FifoQueue, "dequeue") => (0..state.len().min(1)).map(taken).collect(),
        (_, "dequeue") => (0..state.len()).map(taken).collect(),
        (_, "acquire") if state.is_empty() => done(vec!["held".to_owned()]),
        (_, "release") if !state.is_empty() => done(Vec::new()),
        _ => Vec::new(),
    }
}

/// Whether the remaining operations can be linearized, starting from `state`.
fn fits(model: Model, left: &[&Operation], state: &[String]) -> bool {
    let is_done = left.iter().all(|it| it.found.is_none());
    is_done
        || (0..left.len()).any(|next| {
            let rest: Vec<&Operation> =
                (0..left.len()).filter(|it| *it != next).map(|it| left[it]).collect();
            let Operation { function, argument, found, invoked, .. } = left[next];
            let is_late = |other: &&Operation| other.found.is_some() && other.returned < *invoked;
            !rest.iter().any(is_late)
                && outcomes(model, state, function, argument).iter().any(|(state, reply)| {
                    found.as_ref().is_none_or(|found| found == reply) && fits(model, &rest, state)
                })
        })
}

/// The models to test, each with the names of its operations and its initial state.
const MODELS: [(Model, &[&str], &[&str]); 6] = [
    (Model::CasRegister, &["read", "write", "cas"], &["0"]),
    (Model::KeyValue, &["get", "put", "append"], &[]),
    (Model::Set, &["read", "add", "remove"], &[]),
    (Model::UnorderedQueue, &["enqueue", "dequeue"], &[]),
    (Model::FifoQueue, &["enqueue", "dequeue"], &[]),
    (Model::Mutex, &["acquire", "release"], &[]),
];

#[test]
fn verdicts_match_brute_force() {
    let rounds = option_env!("ROUNDS").map_or(1_000, |rounds| rounds.parse().expect("a number"));
    let mut seed = 3_u64;
    let mut below = |bound: usize| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(seed >> 33).expect("31 bits") % bound
    };
    for (model, functions, begins) in MODELS {
        let begins: Vec<String> = begins.iter().map(|&value| value.to_owned()).collect();
        let mut counts = [0; 2];
        for _ in 0..rounds {
            let mut states = vec![begins.clone()];
            let (mut operations, mut text): (Vec<Operation>, String) = Default::default();
            let client = |process| Client { process, open: None, reply: None };
            let mut clients = [0, 1, 2].map(client);
            for event in 0..20 {
                let Client { process, open, reply } = &mut clients[below(3)];
                let mut say = |kind: &str, function: &str, value: &str| {
                    text += &format!(
                        "{{:process {process}, :type :{kind}, :f :{function}, :value {value}}}\n"
                    );
                };
                let Some((function, argument, invoked)) = open.clone() else {
                    let function = functions[below(functions.len())];
                    let argument = match function {
                        "read" | "get" | "dequeue" | "acquire" | "release" => "nil".to_owned(),
                        "cas" => format!("[{} {}]", below(3), below(3)),
                        "put" | "append" => format!("\"{}\"", below(3)),
                        _ => below(3).to_string(),
                    };
                    say("invoke", function, &argument);
                    (*open, *reply) = (Some((function, argument, event)), None);
                    continue;
                };
                let Some(result) = reply.take() else {
                    // Occasionally run the operation on an old state, so that some of the generated histories are not
                    // linearizable.
                    let index = if below(3) == 0 { below(states.len()) } else { states.len() - 1 };
                    let mut all = outcomes(model, &states[index], function, &argument);
                    let found = (!all.is_empty()).then(|| all.swap_remove(below(all.len())));
                    *reply = Some(found.map(|(state, reply)| {
                        states.push(state);
                        reply
                    }));
                    continue;
                };
                *open = None;
                let mut end = |found| {
                    let argument = argument.clone();
                    operations.push(Operation {
                        function,
                        argument,
                        found,
                        invoked,
                        returned: event,
                    });
                };
                match result {
                    _ if below(8) == 0 => {
                        say("info", function, ":timeout");
                        *process += 3;
                        end(None);
                    }
                    None => say("fail", function, &argument),
                    Some(found) => {
                        say("ok", function, &found);
                        end(Some(found));
                    }
                }
            }
            for (function, argument, invoked) in
                clients.into_iter().filter_map(|client| client.open)
            {
                operations.push(Operation {
                    function,
                    argument,
                    found: None,
                    invoked,
                    returned: 0,
                });
            }
            let mut history = read(text.as_bytes(), None).expect("the history parses");
            let (consistency, initial) = (Consistency::Linearizable, begins.first().cloned());
            let request = CheckRequest { model, consistency, initial, budget: u64::MAX };
            let holds = match history.verdict(&request).expect("the check applies") {
                Verdict::Holds => true,
                Verdict::Violated(_) => false,
                // Skip histories for which the checker has no verdict, either because no operation succeeded or because
                // the set was never read.
                Verdict::Unknown(_) => continue,
                Verdict::Exhausted => panic!("without a budget: {text}"),
            };
            let all: Vec<&Operation> = operations.iter().collect();
            assert_eq!(holds, fits(model, &all, &begins), "{model:?}\n{text}");
            counts[usize::from(holds)] += 1;
        }
        assert!(counts.iter().all(|count| count * 50 > rounds), "{model:?}: {counts:?}");
    }
}
