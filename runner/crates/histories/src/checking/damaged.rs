//! Tests the history checkers by injecting errors into correct histories, for every data model. Each verdict is
//! compared with the verdict of a simple reference checker.
//!
//! Use `ROUNDS=1000 cargo test -p sim-histories damaged` for a longer run.

use clap::ValueEnum;

use crate::{CheckRequest, CheckSettings, Model, Verdict, read};

/// A successful operation. Each one is issued by a different process.
#[derive(Clone, Debug)]
struct Operation {
    /// The operation's unique ID. If the operation is a write, this is also the value written.
    number: u32,
    /// The values that a read returned, or `None` for a write.
    result: Option<Vec<u32>>,
    /// Whether the reply is replaced by an empty one: `[]` for a transaction, and `nil` otherwise.
    is_emptied: bool,
    invoked: u32,
    returned: u32,
}

/// The kind of error to inject into a correct history.
#[derive(Clone, Copy, PartialEq, Debug)]
enum InjectedError {
    None,
    /// A write is acknowledged but has no effect.
    LosesWrite,
    /// A write takes effect but is missing from the history.
    DropsWrite,
    SwapsReply,
    DropsElement,
    EmptiesResult,
    RemovesReads,
}

/// Returns the correct result of a read, given the values written so far. Destructive reads remove values from `state`.
fn correct(model: &str, number: u32, state: &mut Vec<u32>) -> Vec<u32> {
    match model {
        "cas-register" | "rw-register" => state.last().copied().into_iter().collect(),
        "fifo-queue" | "unordered-queue" => state.drain(..state.len().min(1)).collect(),
        "total-queue" => std::mem::take(state),
        "mutex" => {
            state.clear();
            Vec::new()
        }
        "bank" | "overdraft-bank" => vec![100 - state.iter().sum::<u32>(), state.iter().sum()],
        "unique-ids" | "echo" => vec![number],
        _ => state.clone(),
    }
}

/// Returns an operation's function name, request value and reply value, formatted as EDN.
fn edn(model: &str, operation: &Operation) -> (&'static str, String, String) {
    let n = operation.number;
    let Some(result) = &operation.result else {
        let (function, value) = match model {
            "cas-register" | "comments" => ("write", n.to_string()),
            "key-value" => ("append", format!("\"{n}\"")),
            "fifo-queue" | "unordered-queue" | "total-queue" => ("enqueue", n.to_string()),
            "mutex" => ("acquire", "nil".into()),
            "list-append" => ("txn", format!("[[:append :x {n}]]")),
            "rw-register" => ("txn", format!("[[:w :x {n}]]")),
            "long-fork" => ("write", format!("[[:w {n} 1]]")),
            "kafka" => {
                return ("send", format!("[[:send :x {n}]]"), format!("[[:send :x [{n} {n}]]]"));
            }
            "bank" | "overdraft-bank" => ("transfer", format!("{{:from 0 :to 1 :amount {n}}}")),
            _ => ("add", n.to_string()),
        };
        return (function, value.clone(), value);
    };
    let each = |word: &dyn Fn(u32) -> String| result.iter().map(|it| word(*it)).collect::<String>();
    let list = format!("[{}]", each(&|it| format!("{it} ")));
    let one = result.first().map_or_else(|| "nil".into(), u32::to_string);
    let registers = |found: &[u32]| {
        let register = |it| format!("[:r {it} {}]", if found.contains(&it) { "1" } else { "nil" });
        format!("[{}]", (1..=LENGTH).map(register).collect::<String>())
    };
    let nil = || "nil".to_owned();
    let (function, request, reply) = match model {
        "cas-register" => ("read", nil(), one),
        "key-value" => ("get", nil(), format!("\"{}\"", each(&|it| it.to_string()))),
        "fifo-queue" | "unordered-queue" => ("dequeue", nil(), one),
        "total-queue" => ("drain", nil(), list),
        "mutex" => ("release", nil(), nil()),
        "list-append" => ("txn", "[[:r :x nil]]".into(), format!("[[:r :x {list}]]")),
        "rw-register" => ("txn", "[[:r :x nil]]".into(), format!("[[:r :x {one}]]")),
        "long-fork" => ("read", registers(&[]), registers(result)),
        "kafka" => {
            let messages = each(&|it| format!("[{it} {it}]"));
            ("poll", "[[:poll]]".into(), format!("[[:poll {{:x [{messages}]}}]]"))
        }
        "counter" | "pn-counter" => ("read", nil(), result.iter().sum::<u32>().to_string()),
        "unique-ids" => ("generate", nil(), one),
        "echo" => ("echo", n.to_string(), one),
        _ => ("read", nil(), list),
    };
    let empty = if function == "txn" { "[]" } else { "nil" };
    (function, request, if operation.is_emptied { empty.into() } else { reply })
}

/// Returns whether the operations can be put in an order that respects real time and produces all the recorded results.
fn has_order(model: &str, left: &[&Operation], state: &[u32]) -> bool {
    left.is_empty()
        || left.iter().any(|next| {
            let mut state = state.to_vec();
            let is_possible = match (&next.result, model) {
                (None, _) => {
                    state.push(next.number);
                    model != "mutex" || state.len() == 1
                }
                (Some(_), "mutex") => state.pop().is_some(),
                (Some(result), "cas-register" | "unordered-queue") if result.is_empty() => true,
                (Some(result), "unordered-queue") => {
                    let index = state.iter().position(|it| *it == result[0]);
                    index.map(|index| state.remove(index)).is_some()
                }
                (Some(result), "set") => {
                    state.sort_unstable();
                    *result == state
                }
                (Some(result), _) => *result == correct(model, next.number, &mut state),
            };
            let rest: Vec<&Operation> =
                left.iter().copied().filter(|it| it.number != next.number).collect();
            is_possible
                && rest.iter().all(|other| other.returned > next.invoked)
                && has_order(model, &rest, &state)
        })
}

/// Whether the history satisfies its model's guarantee.
fn is_correct(model: &str, all: &[Operation]) -> bool {
    let writes = || all.iter().filter(|it| it.result.is_none());
    let reads = || all.iter().filter_map(|it| Some((it, it.result.as_deref()?)));
    let write = |value: &u32| writes().find(|it| it.number == *value);
    let is_read = |write: &Operation| reads().any(|(_, found)| found.contains(&write.number));
    let has_no_garbage = reads().all(|(_, found)| found.iter().all(|it| write(it).is_some()));
    let sum = |counts: &dyn Fn(&Operation) -> bool| {
        writes().filter(|it| counts(it)).map(|it| it.number).sum::<u32>()
    };
    let latest = reads().max_by_key(|(read, _)| read.invoked);
    match model {
        "grow-only-set" => latest.is_none_or(|(last, elements)| {
            let earlier =
                reads().filter(|(it, _)| it.returned < last.invoked).flat_map(|(_, it)| it);
            let added = writes().filter(|it| it.returned < last.invoked).map(|it| &it.number);
            has_no_garbage && earlier.chain(added).all(|it| elements.contains(it))
        }),
        "total-queue" => latest.is_none_or(|(last, _)| {
            has_no_garbage && writes().filter(|it| it.returned < last.invoked).all(is_read)
        }),
        "kafka" => {
            let is_valid = |(poll, found): (&Operation, &[u32])| {
                let is_within = |it: &&Operation| {
                    found.first() < Some(&it.number) && Some(&it.number) < found.last()
                };
                writes().filter(is_within).all(|it| found.contains(&it.number))
                    && found.iter().filter_map(write).all(|it| it.invoked < poll.returned)
            };
            latest.is_none() || has_no_garbage && writes().all(is_read) && reads().all(is_valid)
        }
        "counter" => reads().all(|(read, found)| {
            let bounds =
                sum(&|it| it.returned < read.invoked)..=sum(&|it| it.invoked < read.returned);
            bounds.contains(&found.iter().sum())
        }),
        "pn-counter" => reads().all(|(read, found)| {
            writes().any(|it| it.returned > read.invoked)
                || found.iter().sum::<u32>() == sum(&|_| true)
        }),
        "bank" | "overdraft-bank" => reads().all(|(_, found)| found.iter().sum::<u32>() == 100),
        "long-fork" => {
            let has_more = |one: &[u32], other: &[u32]| one.iter().any(|it| !other.contains(it));
            !reads().any(|(_, one)| {
                reads().any(|(_, other)| has_more(one, other) && has_more(other, one))
            })
        }
        "comments" => reads().all(|(_, found)| {
            let precedes = |one: &&Operation| {
                found.iter().filter_map(write).any(|it| one.returned < it.invoked)
            };
            writes().filter(precedes).all(|it| found.contains(&it.number))
        }),
        "unique-ids" => {
            reads().all(|(_, id)| reads().filter(|(_, other)| *other == id).count() == 1)
        }
        "echo" => reads().all(|(request, reply)| reply == [request.number]),
        "list-append" | "rw-register" if all.iter().any(|it| it.is_emptied) => false,
        _ => has_order(model, &all.iter().collect::<Vec<_>>(), &[]),
    }
}

const LENGTH: u32 = 7;

/// Generates a correct history and injects the given error into it. Consecutive operations may overlap in time, but the
/// final read overlaps with nothing.
fn history(
    model: &str,
    damage: InjectedError,
    below: &mut dyn FnMut(u32) -> u32,
) -> Vec<Operation> {
    let (mut state, mut all) = (Vec::new(), Vec::new());
    let victim = 1 + below(LENGTH - 1);
    for number in 1..=LENGTH {
        let is_write = match model {
            "unique-ids" | "echo" => false,
            "mutex" => state.is_empty(),
            _ => number == 1 || number < LENGTH && below(2) == 0,
        };
        let result = (!is_write).then(|| correct(model, number, &mut state));
        let is_victim = is_write && number == victim;
        if is_write && !(is_victim && damage == InjectedError::LosesWrite) {
            state.push(number);
        }
        // Adding the operation's number below makes all timestamps distinct.
        let middle = 100 * number + if number == LENGTH { 1_000 } else { 0 } + 100;
        let [invoked, returned] =
            [middle - 1 - below(90), middle + below(90)].map(|it| 10 * it + number);
        if !(is_victim && damage == InjectedError::DropsWrite) {
            all.push(Operation { number, result, is_emptied: false, invoked, returned });
        }
    }
    let reads: Vec<usize> = (0..all.len()).filter(|it| all[*it].result.is_some()).collect();
    let mut pick =
        |count: usize| below(u32::try_from(count).expect("the history is short")) as usize;
    let [one, other] = [(); 2].map(|()| reads[pick(reads.len())]);
    match damage {
        InjectedError::SwapsReply => all[one].result = all[other].result.clone(),
        InjectedError::DropsElement => {
            let result = all[one].result.as_mut().filter(|it| !it.is_empty());
            result.map(|it| it.remove(pick(it.len())));
        }
        InjectedError::EmptiesResult => {
            (all[one].result, all[one].is_emptied) = (Some(Vec::new()), true)
        }
        InjectedError::RemovesReads => all.retain(|it| it.result.is_none()),
        InjectedError::None | InjectedError::LosesWrite | InjectedError::DropsWrite => {}
    }
    all
}

fn file(model: &str, all: &[Operation]) -> String {
    let events = all.iter().flat_map(|it| {
        let (function, request, reply) = edn(model, it);
        [(it.invoked, "invoke", request), (it.returned, "ok", reply)].map(|(time, kind, value)| {
            (
                time,
                format!(
                    "{{:process {}, :type :{kind}, :f :{function}, :value {value}}}\n",
                    it.number
                ),
            )
        })
    });
    let mut events: Vec<(u32, String)> = events.collect();
    events.sort();
    events.into_iter().map(|(_, line)| line).collect()
}

#[test]
fn verdicts_on_damaged_histories_are_right_or_inconclusive() {
    use InjectedError::{
        DropsElement, DropsWrite, EmptiesResult, LosesWrite, RemovesReads, SwapsReply,
    };
    let rounds = option_env!("ROUNDS").map_or(20, |rounds| rounds.parse().expect("a number"));
    let mut seed = 49_u64;
    let mut below = |bound: u32| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        u32::try_from(seed >> 33).expect("31 bits") % bound
    };
    let damages = [
        InjectedError::None,
        LosesWrite,
        DropsWrite,
        SwapsReply,
        DropsElement,
        EmptiesResult,
        RemovesReads,
    ];
    for model in Model::value_variants().iter().copied().chain(Model::workloads()) {
        let (name, mut violations) = (model.name(), 0);
        for damage in (0..rounds).flat_map(|_| damages) {
            let all = history(name, damage, &mut below);
            if all.is_empty() {
                continue;
            }
            let file = file(name, &all);
            let mut history = read(file.as_bytes(), None).expect("the history parses");
            let settings = CheckSettings::from(CheckRequest::of(&history, model));
            let checked = history.check(&settings, &|| true);
            let verdict =
                checked.unwrap_or_else(|error| panic!("{name}: {error:?}\n{file}")).verdict;
            let is_right = match verdict {
                Verdict::Holds => {
                    is_correct(name, &all) && (damage != RemovesReads || name == "mutex")
                }
                Verdict::Violated(_) => {
                    violations += 1;
                    !is_correct(name, &all) && damage != InjectedError::None
                }
                Verdict::Unknown(_) => damage != InjectedError::None,
                Verdict::Exhausted => false,
            };
            assert!(is_right, "{name}, {damage:?}: {verdict:?}\n{file}");
        }
        assert!(violations > 0, "no damage to {name} was found");
    }
}
