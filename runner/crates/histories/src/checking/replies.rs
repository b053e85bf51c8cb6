//! Validates the replies in a history. This module decides how to interpret `nil` results, checks that each reply
//! matches its request, and detects histories in which no reply can be checked.

use super::{Assumption, CheckReport, workloads};
use crate::calls::SingleObjectCall;
use crate::symbols::{Symbol, SymbolTable};
use crate::workloads::Workload;
use crate::{
    AccessKind, Call, CallAnnotation, CallBody, CallResult, Format, Model, Outcome,
    RecordedHistory, Verdict, ViolationExplanation,
};

/// How to interpret a `nil` result. Each variant holds a description of the interpretation, which is reported to the
/// user as an assumption.
enum NilInterpretation {
    /// `nil` is a real result, and is checked like any other value.
    Result(&'static str),
    /// `nil` gives no information about the object's state, so the result is not checked.
    Unchecked(&'static str),
}

/// Returns what a `nil` result means for the given function, or `None` if the function has no result.
fn nil(model: Model, function: &str, is_empty: bool) -> Option<NilInterpretation> {
    let workload = model.workload_info().map(|info| info.workload);
    Some(match (model, function) {
        (Model::CasRegister, "read" | "get") if is_empty => NilInterpretation::Result(
            "a read that returns nil means that the register was empty (from --nil-is-empty)",
        ),
        (Model::CasRegister, "read" | "get") => NilInterpretation::Unchecked(
            "a read that returns nil is not checked, because Jepsen uses nil for an unknown result (change this \
             with --nil-is-empty)",
        ),
        (Model::KeyValue, "read" | "get") => {
            NilInterpretation::Result("a read that returns nil means that the string was empty")
        }
        (Model::FifoQueue, "dequeue") => {
            NilInterpretation::Result("a dequeue that returns nil means that the queue was empty")
        }
        (_, "dequeue") if model == Model::UnorderedQueue || workload.is_some() => {
            NilInterpretation::Unchecked(
                "a dequeue that returns nil removed nothing, and is not checked",
            )
        }
        (_, "read") if workloads::is_counter(model) || model.is_built_in_counter() => {
            NilInterpretation::Result("a read that returns nil means that the counter was 0")
        }
        (_, "read") if workloads::is_bank(model) => {
            NilInterpretation::Result("a read that returns nil means that there were no accounts")
        }
        (_, "read") if workload == Some(Workload::LongFork) => return None,
        (_, "read") if model == Model::Set || workload.is_some() => {
            NilInterpretation::Result("a read that returns nil means that the set was empty")
        }
        (_, "generate" | "echo") if workload.is_some() => {
            NilInterpretation::Result("a reply of nil is a real value, and not a missing result")
        }
        (Model::Specified(_), "read" | "get") => {
            NilInterpretation::Unchecked("a read that returns nil is not checked")
        }
        _ => return None,
    })
}

/// Interprets each `nil` result according to `model`. Returns the updated calls (or `None` if no call changed), and the
/// assumption that was made about the meaning of `nil`.
pub(super) fn with_nil_resolved(
    history: &RecordedHistory,
    model: Model,
    is_empty: bool,
) -> (Option<Vec<Call>>, Option<Assumption>) {
    let (mut calls, mut assumption): (Option<Vec<Call>>, _) = (None, None);
    // In Jepsen's formats, `nil` can mean either an empty result or a missing one. The other formats distinguish the
    // two.
    let is_ambiguous = matches!(history.format, Format::Jepsen | Format::Log);
    for (index, call) in history.calls.iter().enumerate().filter(|(_, call)| call.is_ok()) {
        let (CallBody::One { function, key, .. }, Ok(single)) =
            (call.body, history.decode_single(call))
        else {
            continue;
        };
        let is_nil = match single.result {
            CallResult::Unknown => is_ambiguous,
            result => result == CallResult::Value(Symbol::NIL),
        };
        let (result, text) = match is_nil.then(|| nil(model, single.function, is_empty)).flatten() {
            Some(NilInterpretation::Result(text)) => (CallResult::Value(Symbol::NIL), text),
            Some(NilInterpretation::Unchecked(text))
                if single.result == CallResult::Unknown || single.function == "dequeue" =>
            {
                (CallResult::Unknown, text)
            }
            _ => continue,
        };
        assumption.get_or_insert_with(|| Assumption::new("nil", text));
        if result != single.result {
            let key = if history.has_tuples { Some(single.object) } else { key };
            calls.get_or_insert_with(|| history.calls.clone())[index].body =
                CallBody::One { function, key, argument: single.argument, result };
        }
    }
    (calls, assumption)
}

/// Points out an operation in a counterexample that timed out but was recorded as a definite failure. That is a common
/// mistake in a test's client, and makes a correct system appear to expose aborted writes.
pub(super) fn failed_timeout(history: &RecordedHistory, verdict: &Verdict) -> Option<Assumption> {
    let Verdict::Violated(found) = verdict else { return None };
    let is_timeout = |call: &&Call| history.error_mentions(call, &["timeout", "timedout"]);
    let call = (history.calls.iter())
        .filter(|call| call.outcome == Outcome::Failed)
        .filter(|call| found.operations.iter().any(|it| it.line == call.lines[0]))
        .find(is_timeout)?;
    let text = format!(
        "the operation that failed at {} had no effect, although its error is {}. An operation that timed out may have \
         taken effect, so record it as :info instead of :fail",
        history.location(call.last_line()),
        history.symbols.brief(call.error)
    );
    Some(Assumption::new("failed_timeout", text))
}

/// Revises the checker's verdict if any results are missing or do not match their requests. The checker itself assumes
/// that neither happens, so it cannot detect these problems.
pub(super) fn review(
    history: &RecordedHistory,
    model: Model,
    mut checked: CheckReport,
) -> CheckReport {
    let successful = || history.calls.iter().enumerate().filter(|(_, call)| call.is_ok());
    let mismatches = successful().filter_map(|(index, call)| mismatch(history, model, index, call));
    let mismatches: Vec<ViolationExplanation> = mismatches.collect();
    if let Some(first) = mismatches.first() {
        return CheckReport {
            anomalies: mismatches.clone(),
            ..CheckReport::new(Verdict::Violated(first.clone()))
        };
    }
    if let Some(why) = successful().find_map(|(_, call)| altered_write(history, model, call)) {
        checked.verdict = Verdict::Unknown(why);
    } else if checked.verdict != Verdict::Holds {
        return checked;
    } else if successful().next().is_none() {
        let why = "no operation succeeded; the test's log may say why";
        checked.verdict = Verdict::Unknown(why.to_owned());
    } else if let Some((_, call)) = successful().find(|(_, it)| lacks_result(history, model, it)) {
        let at = history.location(call.last_line());
        checked.verdict =
            Verdict::Unknown(format!("the read at {at} succeeded, but its result is not recorded"));
        checked.lacks_results = true;
    } else if !successful().any(|(_, call)| could_be_wrong(history, model, call)) {
        let why = "no operation returned a result that could be checked; the test needs at least one successful read";
        checked.verdict = Verdict::Unknown(why.to_owned());
    }
    checked
}

/// Returns a violation if a reply does not have the same key and the same sub-operations as its request.
fn mismatch(
    history: &RecordedHistory,
    model: Model,
    index: usize,
    call: &Call,
) -> Option<ViolationExplanation> {
    let symbols = &history.symbols;
    let [request, reply] = match (call.mark, call.body) {
        (CallAnnotation::Mismatched(number), _) => history.mismatches[number as usize].clone(),
        (_, CallBody::One { key, argument, result: CallResult::Value(result), .. }) => {
            let single = history.decode_single(call).ok()?;
            let key_of = |value| symbols.items(value).and_then(<[Symbol]>::first);
            let has_other_key =
                history.has_tuples && key.is_none() && key_of(argument) != key_of(result);
            if !has_other_key && has_requested_steps(symbols, model, single) {
                return None;
            }
            [argument, result].map(|value| symbols.brief(value))
        }
        _ => return None,
    };
    let [invoked, returned] = call.lines.map(|line| history.location(line));
    let because =
        format!("{invoked} requested {request}, but the reply at {returned} contains {reply}");
    let anomaly = "reply does not match request";
    Some(history.explanation(anomaly, Symbol::NIL, vec![index], Some(0), because))
}

/// Returns whether a reply lists the same sub-operations as its request. This only matters for workloads in which an
/// operation can have several sub-operations.
fn has_requested_steps(symbols: &SymbolTable, model: Model, single: SingleObjectCall<'_>) -> bool {
    let has_steps = match model.workload_info().map(|info| info.workload) {
        Some(Workload::Kafka) => matches!(single.function, "send" | "poll" | "txn"),
        workload => workload == Some(Workload::LongFork),
    };
    let (true, CallResult::Value(result)) = (has_steps, single.result) else { return true };
    let steps = |value| -> Option<Vec<[Symbol; 3]>> {
        let step = |step: &Symbol| {
            let (&kind, rest) = symbols.items(*step)?.split_first()?;
            Some(match (symbols.written(kind).trim_matches(['"', ':']), rest) {
                ("r", &[key, ..]) => [kind, key, Symbol::NIL],
                ("w", &[key, value]) => [kind, key, value],
                // In a reply, the value of a `send` is `[offset message]`. Only the message is compared with the
                // request.
                ("send", &[key, value]) => match symbols.items(value) {
                    Some(&[_, message]) => [kind, key, message],
                    _ => [kind, key, value],
                },
                _ => [kind, Symbol::NIL, Symbol::NIL],
            })
        };
        let mut steps: Vec<_> = symbols.items(value)?.iter().map(step).collect::<Option<_>>()?;
        steps.sort_unstable();
        Some(steps)
    };
    steps(single.argument).is_none_or(|requested| steps(result) == Some(requested))
}

/// If a write's completion has a different value from its invocation, returns a message explaining that it is unclear
/// which value was written. A plain acknowledgement, such as `:ok`, does not count as a different value.
fn altered_write(history: &RecordedHistory, model: Model, call: &Call) -> Option<String> {
    const WRITES: [&str; 9] =
        ["write", "cas", "put", "append", "add", "remove", "enqueue", "broadcast", "transfer"];
    let is_own = matches!(model, Model::Specified(_)) && model.workload_info().is_none();
    if is_own
        || history.format == Format::History
        || matches!(call.body, CallBody::Transaction { .. })
    {
        return None;
    }
    let SingleObjectCall { function, argument, result: CallResult::Value(result), .. } =
        history.decode_single(call).ok()?
    else {
        return None;
    };
    let symbols = &history.symbols;
    let kind = |value| (symbols.integer(value).is_some(), symbols.is_collection(value));
    let is_acknowledgement =
        || matches!(symbols.text(result).trim_start_matches(':'), "ok" | "OK" | "true");
    // If the value is a map, allow the completion to contain extra fields, such as a timestamp.
    let extends = || match (symbols.entries(argument), symbols.entries(result)) {
        (Some(mut argument), Some(result)) => {
            let result: Vec<_> = result.collect();
            argument.all(|entry| result.contains(&entry))
        }
        _ => false,
    };
    if result == argument
        || !WRITES.contains(&function)
        || kind(result) != kind(argument)
        || is_acknowledgement()
        || extends()
    {
        return None;
    }
    let [invoked, returned] = call.lines.map(|line| history.location(line));
    let [argument, result] = [argument, result].map(|value| symbols.brief(value));
    Some(format!(
        "{invoked} invoked `{function} {argument}`, but {returned} completed it with {result}, so it is unclear which value \
         was written. Record the same value in both"
    ))
}

/// Returns whether `call` is a successful read with no recorded result. `nil` counts as a result.
fn lacks_result(history: &RecordedHistory, model: Model, call: &Call) -> bool {
    let is_long_fork =
        model.workload_info().is_some_and(|info| info.workload == Workload::LongFork);
    (history.format == Format::History || is_long_fork)
        && history.decode_single(call).is_ok_and(|single| {
            matches!(single.function, "read" | "get") && single.result == CallResult::Unknown
        })
}

/// Returns whether the reply to a successful operation depends on the system's state. Only such replies can reveal a
/// bug.
fn could_be_wrong(history: &RecordedHistory, model: Model, call: &Call) -> bool {
    if let CallBody::Transaction { from, to } = call.body {
        let accesses = &history.accesses[from as usize..to as usize];
        return accesses.iter().any(|access| access.kind == AccessKind::Read);
    }
    let Ok(SingleObjectCall { function, argument, result, .. }) = history.decode_single(call)
    else {
        return false;
    };
    match function {
        "cas" | "acquire" | "release" | "drain" | "poll" | "txn" => true,
        "read" | "get" | "dequeue" | "generate" | "echo" => result != CallResult::Unknown,
        // The functions of a user-defined model cannot be recognised by name, so assume that their replies depend on
        // the state.
        _ => {
            matches!(model, Model::Specified(_))
                && model.workload_info().is_none()
                && !(model.is_built_in_counter()
                    && [CallResult::Unknown, CallResult::Value(argument)].contains(&result))
        }
    }
}
