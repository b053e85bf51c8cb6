//! The promises of the workloads. Those of Maelstrom's are judged by the checkers of `sim check`.

mod leases;
mod siblings;
mod slots;

use std::collections::BTreeMap;
use std::fmt::Write as _;

use serde_json::Value;
use sim_core::RequestId;
use sim_core::check::{Judge, Judgement};
use sim_core::history::{History, Operation, Outcome};
use sim_core::subject::{Check, Property};
use sim_histories::{Consistency, Explanation, Format, Model, Question, Verdict};

use crate::Maelstrom;
use crate::answer::Answer;
use crate::ask::{Access, Ask, When};
use crate::invariants::{Agreement, Converged, NeverFalls, OneLeaderPerTerm, StableLeader};

/// Those of all workloads, of which a scenario names the one of its workload; and those of published states.
pub(crate) const PROPERTIES: &[Property<Maelstrom>] = &[
    Property::of_the_history(
        "well_formed",
        "every reply has the format that its request requires",
        || by(well_formed),
    ),
    Property::of_the_history("echoes", "`echo`: every reply echoes its request", || {
        workload("echo", |ask| matches!(ask, Ask::Echo(_)))
    }),
    Property::of_the_history(
        "unique_ids",
        "`unique-ids`: no identifier is generated twice",
        || workload("unique-ids", |ask| matches!(ask, Ask::Generate)),
    ),
    Property::of_the_history(
        "all_delivered",
        "`broadcast`: every message eventually reaches every node",
        || workload("broadcast", |ask| matches!(ask, Ask::Broadcast(_) | Ask::Messages(_))),
    ),
    Property::of_the_history(
        "all_elements",
        "`g-set`: every element eventually reaches every node",
        || workload("g-set", |ask| matches!(ask, Ask::Insert(_) | Ask::Elements(_))),
    ),
    Property::of_the_history(
        "right_sum",
        "`g-counter`, `pn-counter`: the counter eventually equals the sum of all additions",
        || workload("pn-counter", |ask| matches!(ask, Ask::Add(_) | Ask::Count(_))),
    ),
    Property::of_the_history(
        "logs_keep_order",
        "`kafka`: logs never lose, duplicate or reorder messages",
        || {
            workload("kafka", |ask| {
                matches!(ask, Ask::Send(..) | Ask::Poll(_) | Ask::Drain(_) | Ask::Assign(_))
            })
        },
    ),
    Property::of_the_history(
        "linearizable",
        "`lin-kv`: every operation takes effect atomically between its request and its reply",
        || {
            let is_about = |ask: &Ask| matches!(ask, Ask::Read(_) | Ask::Write(..) | Ask::Cas(..));
            promise(Some(Model::CasRegister), None, is_about)
        },
    ),
    Property::of_the_history(
        "strict_serializable",
        "transactions appear to run one at a time, in real-time order",
        || transactions(Consistency::StrictSerializable),
    ),
    Property::of_the_history("serializable", "transactions appear to run one at a time", || {
        transactions(Consistency::Serializable)
    }),
    Property::of_the_history(
        "snapshot_isolation",
        "transactions read from a snapshot, and concurrent ones never write the same key",
        || transactions(Consistency::SnapshotIsolation),
    ),
    Property::of_the_history("read_committed", "transactions read only committed data", || {
        transactions(Consistency::ReadCommitted)
    }),
    Property::of_the_history(
        "one_holder",
        "`acquire`: no two clients hold the lock at the same time",
        || by(leases::one_holder),
    ),
    Property::of_the_history(
        "tokens_rise",
        "`acquire`: every grant has a higher token than all earlier grants",
        || by(leases::tokens_rise),
    ),
    Property::of_the_history(
        "refused_only_if_held",
        "`acquire`: the lock is refused only while another client holds it",
        || by(leases::refused_only_if_held),
    ),
    Property::of_the_history(
        "no_lost_write",
        "`put`: a value is kept until a client that has read it overwrites it",
        || by(siblings::no_lost_write),
    ),
    Property::of_the_history(
        "no_stale_sibling",
        "`get`: no value is returned together with one that supersedes it",
        || by(siblings::no_stale_sibling),
    ),
    Property::of_the_history(
        "same_siblings",
        "`get`: all nodes eventually have the same values",
        || by(siblings::same_siblings),
    ),
    Property::of_the_history(
        "one_value_chosen",
        "`propose`: all replies for a slot return the same proposed value",
        || by(slots::one_value_chosen),
    ),
    Property {
        name: NeverFalls::NAME,
        about: "the published numbers listed in `config.state` never decrease on a node",
        check: Check::Invariant(|cluster| Box::new(NeverFalls::new(cluster))),
    },
    Property {
        name: Agreement::NAME,
        about: "the published values listed in `config.state` never differ once they are set",
        check: Check::Invariant(|cluster| Box::new(Agreement::new(cluster))),
    },
    Property::always::<OneLeaderPerTerm>(
        "one_leader_per_term",
        "no two programs publish the `role` leader with the same `term`",
    ),
    Property::eventually::<StableLeader>(
        "stable_leader",
        "one program publishes the `role` leader, and remains the only leader",
    ),
    Property {
        name: Converged::NAME,
        about: "the published values listed in `config.state` converge on all nodes and stay equal",
        check: Check::Goal(|cluster| Box::new(Converged::new(cluster))),
    },
];

/// An operation of a history.
type Done = Operation<Ask, Answer>;

/// A judge that is a function of the operations, in the order of their beginnings.
struct By<F>(F);

impl<F: Fn(&[Done]) -> Judgement> Judge<Ask, Answer> for By<F> {
    fn judge(&mut self, history: &History<Ask, Answer>) -> Judgement {
        self.0(history.operations())
    }
}

type Boxed = Box<dyn Judge<Ask, Answer>>;

/// Judges by a rule that returns the violation.
fn by(rule: fn(&[Done]) -> Result<(), String>) -> Boxed {
    let judge =
        move |history: &[Done]| rule(history).err().map_or(Judgement::Holds, Judgement::Violated);
    Box::new(By(judge))
}

/// Judges the operations of one of Maelstrom's workloads.
fn workload(name: &str, is_about: fn(&Ask) -> bool) -> Boxed {
    promise(Model::workload(name), None, is_about)
}

fn transactions(consistency: Consistency) -> Boxed {
    promise(None, Some(consistency), |ask| matches!(ask, Ask::Txn(_)))
}

/// The value of a reply that is well formed.
const fn result(done: &Done) -> Option<&Value> {
    match &done.outcome {
        Outcome::Ok(Answer::Value(value)) => Some(value),
        _ => None,
    }
}

/// An operation with its outcome: `c1#3 acquire: 7`.
fn described(done: &Done) -> String {
    format!("{} {:?}: {}", done.id, done.asked, done.outcome)
}

/// The operations that show a violation, each on a line below its message.
fn shown<'a>(operations: impl IntoIterator<Item = &'a Done>) -> String {
    operations.into_iter().map(|done| format!("\n  {}", described(done))).collect()
}

/// Every reply has the form of its workload.
fn well_formed(history: &[Done]) -> Result<(), String> {
    history.iter().try_for_each(|done| match &done.outcome {
        Outcome::Ok(Answer::Malformed(why)) => Err(format!("{} {:?}: {why}", done.id, done.asked)),
        _ => Ok(()),
    })
}

/// Judges some operations as `sim check` does, which chooses the model and the consistency that are not given.
fn promise(
    model: Option<Model>,
    consistency: Option<Consistency>,
    is_about: fn(&Ask) -> bool,
) -> Boxed {
    Box::new(By(move |history: &[Done]| {
        let mut operations = history.iter().filter(|it| is_about(&it.asked));
        let Some(first) = operations.next() else {
            return match history {
                [] => Judgement::Holds,
                _ => Judgement::Unknown(
                    "no client sent a request that belongs to this workload".into(),
                ),
            };
        };
        let events = Events::of([first].into_iter().chain(operations));
        let judged = sim_histories::read(events.text.as_bytes(), Some(Format::Jepsen)).and_then(
            |mut read| {
                let mut question = match model {
                    Some(model) => Question::of(&read, model),
                    None => Question::about(&read)?,
                };
                question.consistency = consistency.unwrap_or(question.consistency);
                read.judge(&question)
            },
        );
        match judged {
            Ok(Verdict::Holds) => Judgement::Holds,
            Ok(Verdict::Violated(why)) => Judgement::Violated(events.explained(&why)),
            Ok(Verdict::Exhausted) => Judgement::Unknown(
                "the search for a valid order of operations took too long".into(),
            ),
            Ok(Verdict::Unknown(why)) => Judgement::Unknown(why),
            Err(wrong) => Judgement::Violated(format!("the replies fit no history: {wrong:?}")),
        }
    }))
}

/// A history as Jepsen writes it, an event a line, and the operation of each line.
#[derive(Default)]
struct Events {
    text: String,
    lines: Vec<(RequestId, String)>,
}

impl Events {
    fn of<'a>(operations: impl Iterator<Item = &'a Operation<Ask, Answer>>) -> Self {
        let mut moments = BTreeMap::new();
        for operation in operations {
            moments.insert(operation.invoked.order, (operation, false));
            if let Some(ended) = operation.ended {
                moments.insert(ended.order, (operation, true));
            }
        }
        let mut events = Self::default();
        // After an unknown outcome a process of Jepsen does nothing any more. Our client goes on, under another number.
        let mut processes: BTreeMap<u32, u32> = BTreeMap::new();
        let mut next = 0;
        for (operation, is_return) in moments.into_values() {
            let process = *processes.entry(operation.id.client.0).or_insert_with(|| {
                next += 1;
                next
            });
            let kind = match (&operation.outcome, is_return) {
                (_, false) => "invoke",
                (Outcome::Ok(_), true) => "ok",
                (Outcome::Refused, true) => "fail",
                (Outcome::Unknown, true) => {
                    processes.remove(&operation.id.client.0);
                    "info"
                }
            };
            let result = match &operation.outcome {
                Outcome::Ok(Answer::Value(value)) if is_return => Some(value),
                _ => None,
            };
            let (function, value) = words(&operation.asked, result);
            let last = matches!(
                operation.asked,
                Ask::Messages(When::Finally)
                    | Ask::Elements(When::Finally)
                    | Ask::Count(When::Finally)
            );
            let last = if last { ", :final? true" } else { "" };
            writeln!(
                events.text,
                "{{:process {process}, :type :{kind}, :f :{function}, :value {value}{last}}}"
            )
            .expect("a string takes all");
            events.lines.push((operation.id, described(operation)));
        }
        events
    }

    /// Why a promise is broken, with the operations that show it.
    fn explained(&self, why: &Explanation) -> String {
        let reasons: Vec<String> = why.because.iter().map(|reason| self.named(reason)).collect();
        let mut text = format!("{}: {}", why.anomaly, reasons.join("\n"));
        for operation in &why.operations {
            let shown = self.line(operation.line).map_or(&operation.words, |(_, shown)| shown);
            write!(text, "\n  {shown}").expect("a string takes all");
        }
        text
    }

    /// The operation of a line, counted from one.
    fn line(&self, number: u64) -> Option<&(RequestId, String)> {
        self.lines.get(usize::try_from(number).ok()?.checked_sub(1)?)
    }

    /// A sentence about lines of the history, with the operations in their place.
    fn named(&self, reason: &str) -> String {
        let mut parts = reason.split("line ");
        let mut text = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let digits = part.bytes().take_while(u8::is_ascii_digit).count();
            match part[..digits].parse().ok().and_then(|number| self.line(number)) {
                Some((id, _)) => {
                    write!(text, "{id}{}", &part[digits..]).expect("a string takes all")
                }
                None => text.extend(["line ", part]),
            }
        }
        text
    }
}

/// The function and the value of an event, in EDN.
fn words(ask: &Ask, result: Option<&Value>) -> (&'static str, String) {
    let result_or_nil = || result.map_or_else(|| "nil".into(), edn);
    let keyed = |key: u32, value: String| format!("[{key} {value}]");
    match ask {
        Ask::Echo(value) => ("echo", result.map_or_else(|| value.to_string(), edn)),
        Ask::Generate => ("generate", result_or_nil()),
        Ask::Broadcast(value) => ("broadcast", value.to_string()),
        Ask::Insert(value) => ("add", value.to_string()),
        Ask::Add(delta) => ("add", delta.to_string()),
        Ask::Messages(_) | Ask::Elements(_) | Ask::Count(_) => ("read", result_or_nil()),
        Ask::Send(key, value) => {
            let value =
                result.map_or_else(|| value.to_string(), |offset| format!("[{offset} {value}]"));
            ("send", format!("[[:send \"{key}\" {value}]]"))
        }
        Ask::Poll(_) | Ask::Drain(_) => (
            "poll",
            result.map_or_else(|| "[[:poll]]".into(), |logs| format!("[[:poll {}]]", edn(logs))),
        ),
        Ask::Assign(keys) => {
            let keys: Vec<String> = (0..*keys).map(|key| format!("\"{key}\"")).collect();
            ("assign", format!("[{}]", keys.join(" ")))
        }
        Ask::Commit => ("commit", "nil".into()),
        Ask::Read(key) => ("read", keyed(*key, result_or_nil())),
        Ask::Write(key, value) => ("write", keyed(*key, value.to_string())),
        Ask::Cas(key, from, to) => ("cas", keyed(*key, format!("[{from} {to}]"))),
        Ask::Txn(accesses) => ("txn", result.map_or_else(|| transaction(accesses), accessed)),
        Ask::Acquire | Ask::Release | Ask::Get(..) | Ask::Put(..) | Ask::Propose(..) => {
            unreachable!("no checker of `sim check` is about {ask:?}")
        }
    }
}

fn transaction(accesses: &[Access]) -> String {
    let access = |access: &Access| match access {
        Access::Read(key) => format!("[:r {key} nil]"),
        Access::Append(key, value) => format!("[:append {key} {value}]"),
        Access::Write(key, value) => format!("[:w {key} {value}]"),
    };
    format!("[{}]", accesses.iter().map(access).collect::<Vec<_>>().join(" "))
}

/// A transaction as its reply tells it.
fn accessed(result: &Value) -> String {
    let accesses = result.as_array().map(Vec::as_slice).unwrap_or_default();
    let access = |access: &Value| {
        let name = access[0].as_str().unwrap_or("unknown");
        format!("[:{name} {} {}]", edn(&access[1]), edn(&access[2]))
    };
    format!("[{}]", accesses.iter().map(access).collect::<Vec<_>>().join(" "))
}

/// JSON as EDN.
fn edn(value: &Value) -> String {
    match value {
        Value::Null => "nil".into(),
        Value::Array(items) => {
            format!("[{}]", items.iter().map(edn).collect::<Vec<_>>().join(" "))
        }
        Value::Object(entries) => {
            let entry = |(key, value): (&String, &Value)| {
                format!("{} {}", Value::from(key.as_str()), edn(value))
            };
            format!("{{{}}}", entries.iter().map(entry).collect::<Vec<_>>().join(" "))
        }
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use sim_core::history::Moment;
    use sim_core::id::ClientId;
    use sim_core::{Duration, Time};

    use super::*;

    /// Operations in the order of their beginnings, each as `CLIENT FROM UNTIL REQUEST => RESULT` with milliseconds.
    pub(super) fn history(lines: &str) -> Vec<Done> {
        let operation = |(number, line): (u32, &str)| {
            let (request, result) = line.trim().split_once(" => ").unwrap();
            let words: Vec<&str> = request.splitn(4, ' ').collect();
            let moment = |word: &str| {
                let order = word.parse().unwrap();
                Moment { time: Time::ZERO + Duration::from_millis(order), order }
            };
            Done {
                id: RequestId { client: ClientId(words[0].parse().unwrap()), number },
                asked: (Ask::OPERATIONS.parse)(words[3], &|_| None).unwrap(),
                invoked: moment(words[1]),
                ended: Some(moment(words[2])),
                outcome: match result {
                    "refused" => Outcome::Refused,
                    "unknown" => Outcome::Unknown,
                    value => Outcome::Ok(Answer::Value(serde_json::from_str(value).unwrap())),
                },
            }
        };
        (1..).zip(lines.split(';')).map(operation).collect()
    }

    /// The anomaly, or `holds`.
    pub(super) fn verdict(judged: Result<(), String>) -> String {
        judged.map_or_else(|why| why.split(':').next().unwrap().into(), |()| "holds".into())
    }
}
