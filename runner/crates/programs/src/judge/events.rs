//! The history of a run in Jepsen's format, for the checkers of `sim check`.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use serde_json::Value;
use sim_core::RequestId;
use sim_core::history::Outcome;
use sim_histories::Explanation;

use super::finals::IsFinal;
use super::{Done, described, result};
use crate::answer::Answer;
use crate::ask::{Access, Ask};
use crate::wide;

/// The result of reading a key that does not exist. `nil` would match any value, as in Knossos.
pub(super) const NOTHING: &str = "nothing";

/// A history as Jepsen writes it, an event a line, and the operation of each line.
#[derive(Default)]
pub(super) struct Events {
    pub(super) text: String,
    lines: Vec<(RequestId, String)>,
}

impl Events {
    pub(super) fn of(operations: &[&Done], is_final: IsFinal<'_>) -> Self {
        let mut moments = BTreeMap::new();
        for &operation in operations {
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
                (Outcome::Ok(Answer::Value(_)), true) => "ok",
                (Outcome::Refused, true) => "fail",
                (Outcome::Unknown | Outcome::Ok(Answer::Malformed(_)), true) => {
                    processes.remove(&operation.id.client.0);
                    "info"
                }
            };
            let result = result(operation).filter(|_| is_return);
            let (function, value) = words(&operation.asked, result);
            let last = if is_final(operation) { ", :final? true" } else { "" };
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
    pub(super) fn explained(&self, why: &Explanation) -> String {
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
    pub(super) fn named(&self, reason: &str) -> String {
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
        // The checker takes the whole reply, as Maelstrom records it.
        Ask::Echo(_) | Ask::EchoText(_) => match result {
            Some(echo) => ("echo", format!("{{:echo {}}}", edn(echo))),
            None => ("echo", edn(&Value::from(ask)["echo"])),
        },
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
        Ask::Read(key) | Ask::ReadExisting(key) => match result {
            Some(Value::Null) => ("read", keyed(*key, NOTHING.into())),
            _ => ("read", keyed(*key, result_or_nil())),
        },
        Ask::Write(key, value) => ("write", keyed(*key, value.to_string())),
        Ask::Cas(key, from, to) => ("cas", keyed(*key, format!("[{from} {to}]"))),
        Ask::Txn(accesses) => ("txn", result.map_or_else(|| transaction(accesses), accessed)),
        Ask::Commit
        | Ask::Acquire
        | Ask::Release
        | Ask::Get(..)
        | Ask::Put(..)
        | Ask::Propose(..) => {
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
    if let Some(digits) = wide::digits(value) {
        return digits.into();
    }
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
