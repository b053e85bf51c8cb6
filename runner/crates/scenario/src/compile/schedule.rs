//! Compiles the `schedule` section, which fixes the outcomes of individual random decisions.

use std::ops::Range;

use sim_core::decide::{Left, MidStepCrash, Sent, TrafficKind};
use sim_core::id::Seat;
use sim_core::protocol::Kind;
use sim_core::schedule::{ScheduledDecision, ScheduledFate, StepName};
use sim_core::world::Endpoint;

use super::diagnostics::{Diagnostics, Token, given, section, span};
use super::topology::Topology;
use crate::Decision;
use crate::de::Spanned;
use crate::remedy::{Suggestion, cut_entry, meant, remove, replace, set, write};
use crate::schema::{ChoiceValue, DecisionSpec, Document, WhenSpec};
use crate::vocabulary::Vocabulary;

pub(super) fn schedule(
    check: &mut Diagnostics<'_>,
    topology: &Topology,
    vocabulary: &Vocabulary,
    document: &Document,
) -> Vec<Decision> {
    let list = section(&document.schedule).map_or(&[][..], |list| list);
    let mut decisions: Vec<Decision> = Vec::new();
    for at in list {
        let Some(spec) = &at.value else { continue };
        let Some((key, anchor)) = key(check, at, spec) else { continue };
        check_extras(check, key, spec);
        let Some(text) = anchor.value.as_deref() else { continue };
        let (at, word) = (&anchor.span, check.word(&anchor.span, text));
        let entry = ScheduleEntry { topology, vocabulary, spec, at, word };
        let chosen = match key {
            "message" => message(check, entry),
            "choice" => choice(check, entry),
            "sync" => sync(check, entry),
            "left" => left(check, entry),
            _ => crash(check, entry),
        };
        let Some(chosen) = chosen else { continue };
        if decisions.iter().any(|other| is_about_the_same(&other.chosen, &chosen)) {
            check.error(at, "this decision appears twice in the schedule", cut_entry());
        }
        let line = check.text[..at.start.min(check.text.len())].matches('\n').count() + 1;
        decisions.push(Decision { line, anchor: written(key, text, spec), chosen });
    }
    decisions
}

/// A schedule entry, together with the names that it can refer to.
struct ScheduleEntry<'a> {
    topology: &'a Topology,
    vocabulary: &'a Vocabulary,
    spec: &'a DecisionSpec,
    /// The source position of `word`, which identifies the decision.
    at: &'a Range<usize>,
    word: Token<'a>,
}

/// Returns the key and value that identify an entry's decision.
fn key<'s>(
    check: &mut Diagnostics<'_>,
    at: &Spanned<DecisionSpec>,
    spec: &'s DecisionSpec,
) -> Option<(&'static str, &'s Spanned<String>)> {
    let keys = [
        ("message", &spec.message),
        ("choice", &spec.choice),
        ("sync", &spec.sync),
        ("left", &spec.left),
        ("crash", &spec.crash),
    ];
    let mut given: Vec<(&str, &Spanned<String>)> =
        keys.into_iter().filter_map(|(key, value)| Some((key, value.as_ref()?))).collect();
    given.sort_by_key(|(_, value)| value.span.start);
    let mut given = given.into_iter();
    let Some(first) = given.next() else {
        let help =
            cut_entry().or("add one of the keys `message`, `choice`, `sync`, `left` or `crash`");
        return check.reject(&at.span, "this schedule entry does not say what it controls", help);
    };
    for (key, Spanned { span, .. }) in given {
        let what = format!("one entry cannot contain both `{}` and `{key}`", first.0);
        check.error(span, what, remove(key).or(format!("start a separate entry: `- {key}: …`")));
    }
    Some(first)
}

fn check_extras(check: &mut Diagnostics<'_>, key: &str, spec: &DecisionSpec) {
    let extras = [
        ("delay", span(&spec.delay), "message"),
        ("drop", span(&spec.drop), "message"),
        ("copy", span(&spec.copy), "message"),
        ("kept", span(&spec.kept), "left"),
        ("torn", span(&spec.torn), "left"),
        ("when", span(&spec.when), "crash"),
        ("lasting", span(&spec.lasting), "crash"),
    ];
    for (extra, span, owner) in extras {
        if let Some(span) = span.filter(|_| owner != key) {
            let what = format!("a `{key}` entry does not accept the key `{extra}`");
            check.error(
                &span,
                what,
                remove(extra).because(format!("it only applies to `{owner}` entries")),
            );
        }
    }
    if let Some(span) = span(&spec.is).filter(|_| !["choice", "sync"].contains(&key)) {
        let help = remove("is").because("it only applies to `choice` and `sync` entries");
        check.error(&span, format!("a `{key}` entry does not accept the key `is`"), help);
    }
}

fn message(check: &mut Diagnostics<'_>, entry: ScheduleEntry<'_>) -> Option<ScheduledDecision> {
    let ScheduleEntry { topology, vocabulary, spec, at, word } = entry;
    let fate = fate(check, at, spec);
    let Some((from, rest)) = word.split_once("->") else {
        let what = format!("`{}` does not identify a message", word.text);
        return check.reject(&word.span, what, a_message(topology, vocabulary));
    };
    let Some((to, kind)) = rest.split_once(" ") else {
        let kind = vocabulary.messages.first().copied().unwrap_or("…");
        let help = write(format!("{} {kind}#1", word.text));
        return check.reject(&word.span, "missing message type", help);
    };
    let (from, to) = (one_end(check, topology, &from), one_end(check, topology, &to));
    let numbered = numbered(check, &kind);
    let (from, to, (kind, nth)) = (from?, to?, numbered?);
    let what = match (from, to) {
        (Endpoint::Seat(_), Endpoint::Seat(_)) => {
            TrafficKind::Message(message_kind(check, vocabulary, &kind)?)
        }
        (Endpoint::Client(_), Endpoint::Seat(_)) if kind.text == "request" => TrafficKind::Request,
        (Endpoint::Seat(_), Endpoint::Client(_)) if kind.text == "reply" => TrafficKind::Reply,
        (Endpoint::Client(_), Endpoint::Client(_)) => {
            let help = a_message(topology, vocabulary);
            return check.reject(&word.span, "clients cannot send messages to each other", help);
        }
        (Endpoint::Client(_), Endpoint::Seat(_)) => {
            let what = format!("a client cannot send `{}`", kind.text);
            return check.reject(
                &kind.span,
                what,
                write("request").because("clients only send requests"),
            );
        }
        (Endpoint::Seat(_), Endpoint::Client(_)) => {
            let what = format!("a client cannot receive `{}`", kind.text);
            return check.reject(
                &kind.span,
                what,
                write("reply").because("clients only receive replies"),
            );
        }
    };
    if let Some(copy) = span(&spec.copy).filter(|_| !matches!(what, TrafficKind::Message(_))) {
        let what = "requests and replies cannot be duplicated";
        let help = set("delay", "5ms").or(set("drop", "true")).and(remove("copy"));
        check.error(
            &copy,
            what,
            help.because("clients use connections, which never duplicate messages"),
        );
    }
    Some(ScheduledDecision::Message { sent: Sent { from, to, what }, nth, fate: fate? })
}

fn fate(
    check: &mut Diagnostics<'_>,
    at: &Range<usize>,
    spec: &DecisionSpec,
) -> Option<ScheduledFate> {
    let (after, copy) = (check.length(&spec.delay), check.length(&spec.copy));
    match &spec.drop {
        Some(drop) if drop.value == Some(false) => {
            check.reject(&drop.span, "`drop: false` has no effect", write("true").or(cut_entry()))
        }
        Some(drop) if spec.delay.is_some() || spec.copy.is_some() => {
            let what = "`drop` cannot be combined with `delay` or `copy`";
            let others = ["delay", "copy"].into_iter();
            let given =
                others.zip([spec.delay.is_some(), spec.copy.is_some()]).filter(|(_, given)| *given);
            let rest = given.map(|(key, _)| remove(key)).reduce(Suggestion::and);
            check.reject(&drop.span, what, remove("drop").or(rest.unwrap_or_default()))
        }
        Some(drop) => drop.value.map(|_| ScheduledFate::Lost),
        None if spec.delay.is_none() && spec.copy.is_none() => {
            let help = set("delay", "120ms").or(set("copy", "5ms")).or(set("drop", "true"));
            check.reject(at, "this entry does not specify what happens to the message", help)
        }
        None => Some(ScheduledFate::Arrives { after, copy }),
    }
}

fn choice(check: &mut Diagnostics<'_>, entry: ScheduleEntry<'_>) -> Option<ScheduledDecision> {
    let ScheduleEntry { topology, vocabulary, spec, at, word } = entry;
    let Some(is) = &spec.is else {
        let is_timer = word.text.contains(' ');
        let help = set("is", if is_timer { "180ms" } else { "0" });
        return check.reject(at, "this `choice` entry needs an outcome (the key `is`)", help);
    };
    let Some((node, timer)) = word.split_once(" ") else {
        let (node, nth) = numbered(check, &word)?;
        let seat = seat(check, topology, &node)?;
        let ChoiceValue::Pick(is) = is_a(check, is, "0")? else {
            let help = write("1")
                .because("options are numbered from 0; for a yes-or-no choice, 1 means yes");
            return check.reject(&is.span, "`is` must be a number here, not a duration", help);
        };
        return Some(ScheduledDecision::Choice { seat, nth, is });
    };
    let seat = seat(check, topology, &node);
    let (timer, nth) = numbered(check, &timer)?;
    check_timer(check, vocabulary, &timer)?;
    match is_a(check, is, "180ms")? {
        ChoiceValue::Length(is) => {
            Some(ScheduledDecision::Timer { seat: seat?, timer: timer.text.into(), nth, is })
        }
        ChoiceValue::Pick(_) => check.reject(
            &is.span,
            "the duration of a timer must include a unit",
            in_milliseconds(check, is),
        ),
    }
}

fn sync(check: &mut Diagnostics<'_>, entry: ScheduleEntry<'_>) -> Option<ScheduledDecision> {
    let ScheduleEntry { topology, spec, at, word, .. } = entry;
    let Some(is) = &spec.is else {
        let help = set("is", "20ms").because("`is` sets how long the sync takes");
        return check.reject(at, "this `sync` entry needs a duration (the key `is`)", help);
    };
    let (node, nth) = numbered(check, &word)?;
    let seat = seat(check, topology, &node)?;
    match is_a(check, is, "20ms")? {
        ChoiceValue::Length(is) => Some(ScheduledDecision::Sync { seat, nth, is }),
        ChoiceValue::Pick(_) => check.reject(
            &is.span,
            "the duration of a sync must include a unit",
            in_milliseconds(check, is),
        ),
    }
}

/// Compiles a `left` entry, which sets how many unsynced writes survive a crash.
fn left(check: &mut Diagnostics<'_>, entry: ScheduleEntry<'_>) -> Option<ScheduledDecision> {
    let ScheduleEntry { topology, spec, at, word, .. } = entry;
    let Some(kept) = &spec.kept else {
        let help = set("kept", "0");
        let help = help.because(
            "`kept` is the number of records that survive the crash, oldest first; with \
             `torn: true`, half of the next record also survives",
        );
        return check.reject(at, "this `left` entry is missing the required key `kept`", help);
    };
    let (node, nth) = numbered(check, &word)?;
    let seat = seat(check, topology, &node)?;
    let torn = given(&spec.torn) == Some(true);
    Some(ScheduledDecision::Left { seat, nth, is: Left { kept: kept.value?.into(), torn } })
}

fn crash(check: &mut Diagnostics<'_>, entry: ScheduleEntry<'_>) -> Option<ScheduledDecision> {
    let ScheduleEntry { topology, vocabulary, spec, at, word } = entry;
    let seat = seat(check, topology, &word);
    let lasting = check.length(&spec.lasting);
    let Some(when) = &spec.when else {
        let step = vocabulary.messages.first().copied().unwrap_or("start");
        let help = set("when", format!("{{ step: {step}#1, after_effect: 1 }}"));
        return check.reject(at, "`crash` is missing the required key `when`", help);
    };
    let (step, nth) = step(check, vocabulary, when)?;
    let Some(after) = &when.value.as_ref()?.after_effect else {
        let help = set("after_effect", "1")
            .because("with 0, the node crashes before the step's first effect");
        return check.reject(&when.span, "`when` is missing the required key `after_effect`", help);
    };
    let after = usize::try_from(after.value?).ok()?;
    Some(ScheduledDecision::Crash {
        seat: seat?,
        step,
        nth,
        crash: MidStepCrash { after, lasting },
    })
}

fn step(
    check: &mut Diagnostics<'_>,
    vocabulary: &Vocabulary,
    at: &Spanned<WhenSpec>,
) -> Option<(StepName, u64)> {
    let spec = at.value.as_ref()?;
    let Some(step) = &spec.step else {
        let step = vocabulary.messages.first().copied().unwrap_or("start");
        return check.reject(
            &at.span,
            "`when` is missing the required key `step`",
            set("step", format!("{step}#1")),
        );
    };
    let word = check.word(&step.span, step.value.as_deref()?);
    let (name, nth) = numbered(check, &word)?;
    Some((step_name(check, vocabulary, &name, &[])?, nth))
}

/// Looks up a step by name. `others` are extra candidates for spelling suggestions. If a message and a timer share a
/// name, the bare name refers to the message and `timer NAME` to the timer.
pub(super) fn step_name(
    check: &mut Diagnostics<'_>,
    vocabulary: &Vocabulary,
    name: &Token<'_>,
    others: &[&str],
) -> Option<StepName> {
    let message = vocabulary.messages.iter().position(|known| *known == name.text);
    let message = message.and_then(|kind| u8::try_from(kind).ok());
    let timer = name.text.strip_prefix("timer ").unwrap_or(name.text);
    match (name.text, message) {
        (_, Some(kind)) => Some(StepName::Message(Kind(kind))),
        ("start", _) => Some(StepName::Start),
        ("request", _) => Some(StepName::Request),
        ("disk", _) => Some(StepName::Disk),
        _ if vocabulary.timers.is_empty() || vocabulary.timers.contains(&head(timer)) => {
            Some(StepName::Timer(timer.into()))
        }
        (unknown, _) => {
            let others_too = ["start", "request", "disk"];
            let all = vocabulary.messages.iter().chain(vocabulary.timers).chain(others).copied();
            let all = all.chain(others_too);
            let help = meant(unknown, all, "The steps are");
            check.reject(&name.span, format!("unknown step `{unknown}`"), help)
        }
    }
}

/// Splits a reference such as `AppendEntries#3` into its name and number.
fn numbered<'w>(check: &mut Diagnostics<'_>, word: &Token<'w>) -> Option<(Token<'w>, u64)> {
    // The name may contain a number too: `Doubt(c1#1)#2`.
    let Some((name, number)) = word.rsplit_once("#") else {
        let behind = check.text.get(word.span.end..).unwrap_or_default();
        let comment = behind.trim_start_matches(' ').strip_prefix('#').unwrap_or_default();
        let number: String = comment.chars().take_while(char::is_ascii_digit).collect();
        let help = if number.is_empty() {
            write(format!("{}#1", word.text)).because("numbering starts at 1")
        } else {
            let end = word.span.end + behind.len() - comment.len() + number.len();
            let whole = format!("{}#{number}", word.text);
            replace(word.span.start..end, &whole)
                .because("in YAML, a # after a space starts a comment")
        };
        return check.reject(
            &word.span,
            format!("`{}` must be followed by `#N` to say which occurrence is meant", word.text),
            help,
        );
    };
    match number.text.replace('_', "").parse::<u64>() {
        Ok(0) => check.reject(&number.span, "the number after `#` must be at least 1", write("1")),
        Ok(nth) => Some((name, nth)),
        Err(_) => {
            let what = format!("`{}` is not a number", number.text);
            check.reject(&number.span, what, write("1"))
        }
    }
}

fn one_end(check: &mut Diagnostics<'_>, topology: &Topology, word: &Token<'_>) -> Option<Endpoint> {
    let ends = topology.endpoints(check, word);
    match ends[..] {
        [] => None,
        [end] => Some(end),
        _ => {
            let what = "a message must have exactly one sender and one receiver";
            check.reject(&word.span, what, write(topology.name(ends[0])))
        }
    }
}

fn seat(check: &mut Diagnostics<'_>, topology: &Topology, word: &Token<'_>) -> Option<Seat> {
    topology.node(check, word).map(|node| Seat(node.0))
}

pub(super) fn message_kind(
    check: &mut Diagnostics<'_>,
    vocabulary: &Vocabulary,
    word: &Token<'_>,
) -> Option<Kind> {
    let Some(kind) = vocabulary.messages.iter().position(|known| *known == word.text) else {
        let help = meant(word.text, vocabulary.messages.iter().copied(), "The message types are");
        return check.reject(&word.span, format!("unknown message type `{}`", word.text), help);
    };
    u8::try_from(kind).ok().map(Kind)
}

/// Rejects an unknown timer. If the protocol does not list its timers, any name is accepted here and checked during the
/// run.
fn check_timer(
    check: &mut Diagnostics<'_>,
    vocabulary: &Vocabulary,
    word: &Token<'_>,
) -> Option<()> {
    if vocabulary.timers.is_empty() || vocabulary.timers.contains(&head(word.text)) {
        return Some(());
    }
    let help = meant(word.text, vocabulary.timers.iter().copied(), "The timers are");
    check.reject(&word.span, format!("unknown timer `{}`", word.text), help)
}

/// Strips the arguments from a timer: `Retry(3)` becomes `Retry`.
fn head(timer: &str) -> &str {
    timer.split(|letter: char| !letter.is_alphanumeric() && letter != '_').next().unwrap_or(timer)
}

fn is_a(
    check: &mut Diagnostics<'_>,
    at: &Spanned<ChoiceValue>,
    example: &str,
) -> Option<ChoiceValue> {
    if at.value.is_none() && !check.has_error_in(&at.span) {
        check.error(&at.span, "missing value for `is`", write(example));
    }
    at.value
}

fn is_about_the_same(one: &ScheduledDecision, other: &ScheduledDecision) -> bool {
    match (one, other) {
        (
            ScheduledDecision::Message { sent: a, nth: i, .. },
            ScheduledDecision::Message { sent: b, nth: j, .. },
        ) => (a, i) == (b, j),
        (
            ScheduledDecision::Timer { seat: a, timer: s, nth: i, .. },
            ScheduledDecision::Timer { seat: b, timer: t, nth: j, .. },
        ) => (a, s, i) == (b, t, j),
        (
            ScheduledDecision::Choice { seat: a, nth: i, .. },
            ScheduledDecision::Choice { seat: b, nth: j, .. },
        )
        | (
            ScheduledDecision::Sync { seat: a, nth: i, .. },
            ScheduledDecision::Sync { seat: b, nth: j, .. },
        )
        | (
            ScheduledDecision::Left { seat: a, nth: i, .. },
            ScheduledDecision::Left { seat: b, nth: j, .. },
        ) => (a, i) == (b, j),
        (
            ScheduledDecision::Crash { seat: a, step: s, nth: i, .. },
            ScheduledDecision::Crash { seat: b, step: t, nth: j, .. },
        ) => (a, s, i) == (b, t, j),
        _ => false,
    }
}

/// The name of a decision in reports: `message: A -> B AppendEntries#3`.
fn written(key: &str, value: &str, spec: &DecisionSpec) -> String {
    let step = section(&spec.when).and_then(|when| section(&when.step));
    let step = step.map(|step| format!(" in {step}")).unwrap_or_default();
    format!("{key}: {value}{step}")
}

/// Suggests an example of a valid message reference.
fn a_message(topology: &Topology, vocabulary: &Vocabulary) -> Suggestion {
    let mut names = topology.names.iter();
    let (from, to) = (names.next().unwrap_or("A"), names.next().unwrap_or("B"));
    let kind = vocabulary.messages.first().copied().unwrap_or("…");
    let others = "clients send `request#1` and receive `reply#1`";
    write(format!("{from} -> {to} {kind}#1")).because(others)
}

/// Suggests appending `ms` to a bare number.
fn in_milliseconds(check: &Diagnostics<'_>, at: &Spanned<ChoiceValue>) -> Suggestion {
    write(format!("{}ms", &check.text[at.span.clone()]))
}
