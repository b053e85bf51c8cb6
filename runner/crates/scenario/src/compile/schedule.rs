//! Compiles the `schedule` section, which fixes the outcomes of individual random decisions.

use std::ops::Range;

use sim_core::MachineId;
use sim_core::internal::decide::{MidStepCrash, PacketHeader, PacketKind, SurvivingWrites};
use sim_core::internal::plan::Endpoint;
use sim_core::internal::schedule::{ScheduledDecision, ScheduledDelivery, StepKind};
use sim_core::protocol::MessageKindId;

use super::diagnostics::{Diagnostics, SpannedStr, given, section, span};
use super::topology::Topology;
use crate::error::suggestion::{
    SuggestedFix, cut_entry, did_you_mean, remove, replace, set, write,
};
use crate::model::settings::ScheduleItem;
use crate::model::vocabulary::ProtocolVocabulary;
use crate::read::de::Spanned;
use crate::read::schema::{ChoiceValue, CrashPointSpec, DecisionSpec, ScenarioDocument};

pub(super) fn schedule(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    vocabulary: &ProtocolVocabulary,
    document: &ScenarioDocument,
) -> Vec<ScheduleItem> {
    let list = section(&document.schedule).map_or(&[][..], |list| list);
    let mut decisions: Vec<ScheduleItem> = Vec::new();
    for at in list {
        let Some(spec) = &at.value else { continue };
        let Some((key, anchor)) = key(diagnostics, at, spec) else { continue };
        check_extras(diagnostics, key, spec);
        let Some(text) = anchor.value.as_deref() else { continue };
        let (at, word) = (&anchor.span, diagnostics.word(&anchor.span, text));
        let entry = ScheduleEntryCompiler { topology, vocabulary, spec, at, word };
        let chosen = match key {
            "message" => message(diagnostics, entry),
            "choice" => choice(diagnostics, entry),
            "sync" => sync(diagnostics, entry),
            "left" => left(diagnostics, entry),
            _ => crash(diagnostics, entry),
        };
        let Some(chosen) = chosen else { continue };
        if decisions.iter().any(|other| is_same_decision(&other.chosen, &chosen)) {
            diagnostics.error(at, "this decision appears twice in the schedule", cut_entry());
        }
        let line =
            diagnostics.text[..at.start.min(diagnostics.text.len())].matches('\n').count() + 1;
        decisions.push(ScheduleItem { line, anchor: written(key, text, spec), chosen });
    }
    decisions
}

/// A schedule entry that is being compiled, together with the context needed to resolve the names in it.
struct ScheduleEntryCompiler<'a> {
    topology: &'a Topology,
    vocabulary: &'a ProtocolVocabulary,
    spec: &'a DecisionSpec,
    /// The position of `word` in the scenario text. `word` is the value that says which decision the entry applies to.
    at: &'a Range<usize>,
    word: SpannedStr<'a>,
}

/// Returns the key and value that say which decision a schedule entry applies to, such as `message: A -> B Vote#3`.
fn key<'s>(
    diagnostics: &mut Diagnostics<'_>,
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
        return diagnostics.reject(
            &at.span,
            "this schedule entry does not say what it controls",
            help,
        );
    };
    for (key, Spanned { span, .. }) in given {
        let what = format!("one entry cannot contain both `{}` and `{key}`", first.0);
        diagnostics.error(
            span,
            what,
            remove(key).or(format!("start a separate entry: `- {key}: …`")),
        );
    }
    Some(first)
}

fn check_extras(diagnostics: &mut Diagnostics<'_>, key: &str, spec: &DecisionSpec) {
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
            diagnostics.error(
                &span,
                what,
                remove(extra).because(format!("it only applies to `{owner}` entries")),
            );
        }
    }
    if let Some(span) = span(&spec.is).filter(|_| !["choice", "sync"].contains(&key)) {
        let help = remove("is").because("it only applies to `choice` and `sync` entries");
        diagnostics.error(&span, format!("a `{key}` entry does not accept the key `is`"), help);
    }
}

fn message(
    diagnostics: &mut Diagnostics<'_>,
    entry: ScheduleEntryCompiler<'_>,
) -> Option<ScheduledDecision> {
    let ScheduleEntryCompiler { topology, vocabulary, spec, at, word } = entry;
    let delivery = delivery(diagnostics, at, spec);
    let Some((from, rest)) = word.split_once("->") else {
        let what = format!("`{}` does not identify a message", word.text);
        return diagnostics.reject(&word.span, what, suggest_message(topology, vocabulary));
    };
    let Some((to, kind)) = rest.split_once(" ") else {
        let kind = vocabulary.messages.first().copied().unwrap_or("…");
        let help = write(format!("{} {kind}#1", word.text));
        return diagnostics.reject(&word.span, "missing message type", help);
    };
    let (from, to) = (one_end(diagnostics, topology, &from), one_end(diagnostics, topology, &to));
    let numbered = numbered(diagnostics, &kind);
    let (from, to, (kind, nth)) = (from?, to?, numbered?);
    let what = match (from, to) {
        (Endpoint::Machine(_), Endpoint::Machine(_)) => {
            PacketKind::Message(message_kind(diagnostics, vocabulary, &kind)?)
        }
        (Endpoint::Client(_), Endpoint::Machine(_)) if kind.text == "request" => {
            PacketKind::Request
        }
        (Endpoint::Machine(_), Endpoint::Client(_)) if kind.text == "reply" => PacketKind::Reply,
        (Endpoint::Client(_), Endpoint::Client(_)) => {
            let help = suggest_message(topology, vocabulary);
            return diagnostics.reject(
                &word.span,
                "clients cannot send messages to each other",
                help,
            );
        }
        (Endpoint::Client(_), Endpoint::Machine(_)) => {
            let what = format!("a client cannot send `{}`", kind.text);
            return diagnostics.reject(
                &kind.span,
                what,
                write("request").because("clients only send requests"),
            );
        }
        (Endpoint::Machine(_), Endpoint::Client(_)) => {
            let what = format!("a client cannot receive `{}`", kind.text);
            return diagnostics.reject(
                &kind.span,
                what,
                write("reply").because("clients only receive replies"),
            );
        }
    };
    if let Some(copy) = span(&spec.copy).filter(|_| !matches!(what, PacketKind::Message(_))) {
        let what = "requests and replies cannot be duplicated";
        let help = set("delay", "5ms").or(set("drop", "true")).and(remove("copy"));
        diagnostics.error(
            &copy,
            what,
            help.because("clients use connections, which never duplicate messages"),
        );
    }
    Some(ScheduledDecision::Message {
        sent: PacketHeader { from, to, what },
        nth,
        delivery: delivery?,
    })
}

fn delivery(
    diagnostics: &mut Diagnostics<'_>,
    at: &Range<usize>,
    spec: &DecisionSpec,
) -> Option<ScheduledDelivery> {
    let (after, copy) = (diagnostics.length(&spec.delay), diagnostics.length(&spec.copy));
    match &spec.drop {
        Some(drop) if drop.value == Some(false) => diagnostics.reject(
            &drop.span,
            "`drop: false` has no effect",
            write("true").or(cut_entry()),
        ),
        Some(drop) if spec.delay.is_some() || spec.copy.is_some() => {
            let what = "`drop` cannot be combined with `delay` or `copy`";
            let others = ["delay", "copy"].into_iter();
            let given =
                others.zip([spec.delay.is_some(), spec.copy.is_some()]).filter(|(_, given)| *given);
            let rest = given.map(|(key, _)| remove(key)).reduce(SuggestedFix::and);
            diagnostics.reject(&drop.span, what, remove("drop").or(rest.unwrap_or_default()))
        }
        Some(drop) => drop.value.map(|_| ScheduledDelivery::Lost),
        None if spec.delay.is_none() && spec.copy.is_none() => {
            let help = set("delay", "120ms").or(set("copy", "5ms")).or(set("drop", "true"));
            diagnostics.reject(at, "this entry does not specify what happens to the message", help)
        }
        None => Some(ScheduledDelivery::Arrives { after, copy }),
    }
}

fn choice(
    diagnostics: &mut Diagnostics<'_>,
    entry: ScheduleEntryCompiler<'_>,
) -> Option<ScheduledDecision> {
    let ScheduleEntryCompiler { topology, vocabulary, spec, at, word } = entry;
    let Some(is) = &spec.is else {
        let is_timer = word.text.contains(' ');
        let help = set("is", if is_timer { "180ms" } else { "0" });
        return diagnostics.reject(at, "this `choice` entry needs an outcome (the key `is`)", help);
    };
    let Some((node, timer)) = word.split_once(" ") else {
        let (node, nth) = numbered(diagnostics, &word)?;
        let machine = machine(diagnostics, topology, &node)?;
        let ChoiceValue::Pick(is) = required_value(diagnostics, is, "0")? else {
            let help = write("1")
                .because("options are numbered from 0; for a yes-or-no choice, 1 means yes");
            return diagnostics.reject(
                &is.span,
                "`is` must be a number here, not a duration",
                help,
            );
        };
        return Some(ScheduledDecision::Choice { machine, nth, is });
    };
    let machine = machine(diagnostics, topology, &node);
    let (timer, nth) = numbered(diagnostics, &timer)?;
    check_timer(diagnostics, vocabulary, &timer)?;
    match required_value(diagnostics, is, "180ms")? {
        ChoiceValue::Length(is) => {
            Some(ScheduledDecision::Timer { machine: machine?, timer: timer.text.into(), nth, is })
        }
        ChoiceValue::Pick(_) => diagnostics.reject(
            &is.span,
            "the duration of a timer must include a unit",
            in_milliseconds(diagnostics, is),
        ),
    }
}

fn sync(
    diagnostics: &mut Diagnostics<'_>,
    entry: ScheduleEntryCompiler<'_>,
) -> Option<ScheduledDecision> {
    let ScheduleEntryCompiler { topology, spec, at, word, .. } = entry;
    let Some(is) = &spec.is else {
        let help = set("is", "20ms").because("`is` sets how long the sync takes");
        return diagnostics.reject(at, "this `sync` entry needs a duration (the key `is`)", help);
    };
    let (node, nth) = numbered(diagnostics, &word)?;
    let machine = machine(diagnostics, topology, &node)?;
    match required_value(diagnostics, is, "20ms")? {
        ChoiceValue::Length(is) => Some(ScheduledDecision::Sync { machine, nth, is }),
        ChoiceValue::Pick(_) => diagnostics.reject(
            &is.span,
            "the duration of a sync must include a unit",
            in_milliseconds(diagnostics, is),
        ),
    }
}

/// Compiles a `left` entry, which sets how many unsynced writes survive a crash.
fn left(
    diagnostics: &mut Diagnostics<'_>,
    entry: ScheduleEntryCompiler<'_>,
) -> Option<ScheduledDecision> {
    let ScheduleEntryCompiler { topology, spec, at, word, .. } = entry;
    let Some(kept) = &spec.kept else {
        let help = set("kept", "0");
        let help = help.because(
            "`kept` is the number of records that survive the crash, oldest first; with \
             `torn: true`, half of the next record also survives",
        );
        return diagnostics.reject(
            at,
            "this `left` entry is missing the required key `kept`",
            help,
        );
    };
    let (node, nth) = numbered(diagnostics, &word)?;
    let machine = machine(diagnostics, topology, &node)?;
    let torn = given(&spec.torn) == Some(true);
    Some(ScheduledDecision::Left {
        machine,
        nth,
        is: SurvivingWrites { kept: kept.value?.into(), torn },
    })
}

fn crash(
    diagnostics: &mut Diagnostics<'_>,
    entry: ScheduleEntryCompiler<'_>,
) -> Option<ScheduledDecision> {
    let ScheduleEntryCompiler { topology, vocabulary, spec, at, word } = entry;
    let machine = machine(diagnostics, topology, &word);
    let lasting = diagnostics.length(&spec.lasting);
    let Some(when) = &spec.when else {
        let step = vocabulary.messages.first().copied().unwrap_or("start");
        let help = set("when", format!("{{ step: {step}#1, after_effect: 1 }}"));
        return diagnostics.reject(at, "`crash` is missing the required key `when`", help);
    };
    let (step, nth) = step(diagnostics, vocabulary, when)?;
    let Some(after) = &when.value.as_ref()?.after_effect else {
        let help = set("after_effect", "1")
            .because("with 0, the node crashes before the step's first effect");
        return diagnostics.reject(
            &when.span,
            "`when` is missing the required key `after_effect`",
            help,
        );
    };
    let after = usize::try_from(after.value?).ok()?;
    Some(ScheduledDecision::Crash {
        machine: machine?,
        step,
        nth,
        crash: MidStepCrash { after, lasting },
    })
}

fn step(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    at: &Spanned<CrashPointSpec>,
) -> Option<(StepKind, u64)> {
    let spec = at.value.as_ref()?;
    let Some(step) = &spec.step else {
        let step = vocabulary.messages.first().copied().unwrap_or("start");
        return diagnostics.reject(
            &at.span,
            "`when` is missing the required key `step`",
            set("step", format!("{step}#1")),
        );
    };
    let word = diagnostics.word(&step.span, step.value.as_deref()?);
    let (name, nth) = numbered(diagnostics, &word)?;
    Some((step_name(diagnostics, vocabulary, &name, &[])?, nth))
}

/// Looks up a kind of step by name. If the name is unknown, the names in `others` are also considered for the spelling
/// suggestion.
///
/// If a message and a timer have the same name, `NAME` refers to the message and `timer NAME` refers to the timer.
pub(super) fn step_name(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    name: &SpannedStr<'_>,
    others: &[&str],
) -> Option<StepKind> {
    let message = vocabulary.messages.iter().position(|known| *known == name.text);
    let message = message.and_then(|kind| u8::try_from(kind).ok());
    let timer = name.text.strip_prefix("timer ").unwrap_or(name.text);
    match (name.text, message) {
        (_, Some(kind)) => Some(StepKind::Message(MessageKindId(kind))),
        ("start", _) => Some(StepKind::Start),
        ("request", _) => Some(StepKind::Request),
        ("disk", _) => Some(StepKind::Disk),
        _ if vocabulary.timers.is_empty() || vocabulary.timers.contains(&head(timer)) => {
            Some(StepKind::Timer(timer.into()))
        }
        (unknown, _) => {
            let others_too = ["start", "request", "disk"];
            let all = vocabulary.messages.iter().chain(vocabulary.timers).chain(others).copied();
            let all = all.chain(others_too);
            let help = did_you_mean(unknown, all, "The steps are");
            diagnostics.reject(&name.span, format!("unknown step `{unknown}`"), help)
        }
    }
}

/// Splits a reference such as `AppendEntries#3` into its name and number.
fn numbered<'w>(
    diagnostics: &mut Diagnostics<'_>,
    word: &SpannedStr<'w>,
) -> Option<(SpannedStr<'w>, u64)> {
    // Split at the last `#`, because the name may contain one too, as in `Retry(c1#1)#2`.
    let Some((name, number)) = word.rsplit_once("#") else {
        let behind = diagnostics.text.get(word.span.end..).unwrap_or_default();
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
        return diagnostics.reject(
            &word.span,
            format!("`{}` must be followed by `#N` to say which occurrence is meant", word.text),
            help,
        );
    };
    match number.text.replace('_', "").parse::<u64>() {
        Ok(0) => {
            diagnostics.reject(&number.span, "the number after `#` must be at least 1", write("1"))
        }
        Ok(nth) => Some((name, nth)),
        Err(_) => {
            let what = format!("`{}` is not a number", number.text);
            diagnostics.reject(&number.span, what, write("1"))
        }
    }
}

fn one_end(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    word: &SpannedStr<'_>,
) -> Option<Endpoint> {
    let ends = topology.endpoints(diagnostics, word);
    match ends[..] {
        [] => None,
        [end] => Some(end),
        _ => {
            let what = "a message must have exactly one sender and one receiver";
            diagnostics.reject(&word.span, what, write(topology.name(ends[0])))
        }
    }
}

fn machine(
    diagnostics: &mut Diagnostics<'_>,
    topology: &Topology,
    word: &SpannedStr<'_>,
) -> Option<MachineId> {
    topology.node(diagnostics, word).map(|node| MachineId(node.0))
}

pub(super) fn message_kind(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    word: &SpannedStr<'_>,
) -> Option<MessageKindId> {
    let Some(kind) = vocabulary.messages.iter().position(|known| *known == word.text) else {
        let help =
            did_you_mean(word.text, vocabulary.messages.iter().copied(), "The message types are");
        return diagnostics.reject(
            &word.span,
            format!("unknown message type `{}`", word.text),
            help,
        );
    };
    u8::try_from(kind).ok().map(MessageKindId)
}

/// Rejects an unknown timer. If the protocol does not list its timers, any name is accepted here and checked during the
/// run.
fn check_timer(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    word: &SpannedStr<'_>,
) -> Option<()> {
    if vocabulary.timers.is_empty() || vocabulary.timers.contains(&head(word.text)) {
        return Some(());
    }
    let help = did_you_mean(word.text, vocabulary.timers.iter().copied(), "The timers are");
    diagnostics.reject(&word.span, format!("unknown timer `{}`", word.text), help)
}

/// Strips the arguments from a timer: `Retry(3)` becomes `Retry`.
fn head(timer: &str) -> &str {
    timer.split(|letter: char| !letter.is_alphanumeric() && letter != '_').next().unwrap_or(timer)
}

fn required_value(
    diagnostics: &mut Diagnostics<'_>,
    at: &Spanned<ChoiceValue>,
    example: &str,
) -> Option<ChoiceValue> {
    if at.value.is_none() && !diagnostics.has_error_in(&at.span) {
        diagnostics.error(&at.span, "missing value for `is`", write(example));
    }
    at.value
}

fn is_same_decision(one: &ScheduledDecision, other: &ScheduledDecision) -> bool {
    match (one, other) {
        (
            ScheduledDecision::Message { sent: a, nth: i, .. },
            ScheduledDecision::Message { sent: b, nth: j, .. },
        ) => (a, i) == (b, j),
        (
            ScheduledDecision::Timer { machine: a, timer: s, nth: i, .. },
            ScheduledDecision::Timer { machine: b, timer: t, nth: j, .. },
        ) => (a, s, i) == (b, t, j),
        (
            ScheduledDecision::Choice { machine: a, nth: i, .. },
            ScheduledDecision::Choice { machine: b, nth: j, .. },
        )
        | (
            ScheduledDecision::Sync { machine: a, nth: i, .. },
            ScheduledDecision::Sync { machine: b, nth: j, .. },
        )
        | (
            ScheduledDecision::Left { machine: a, nth: i, .. },
            ScheduledDecision::Left { machine: b, nth: j, .. },
        ) => (a, i) == (b, j),
        (
            ScheduledDecision::Crash { machine: a, step: s, nth: i, .. },
            ScheduledDecision::Crash { machine: b, step: t, nth: j, .. },
        ) => (a, s, i) == (b, t, j),
        _ => false,
    }
}

/// Formats the name by which reports refer to a scheduled decision, such as `message: A -> B AppendEntries#3`.
fn written(key: &str, value: &str, spec: &DecisionSpec) -> String {
    let step = section(&spec.when).and_then(|when| section(&when.step));
    let step = step.map(|step| format!(" in {step}")).unwrap_or_default();
    format!("{key}: {value}{step}")
}

/// Builds a suggested fix that shows an example of how to refer to a message in a schedule.
fn suggest_message(topology: &Topology, vocabulary: &ProtocolVocabulary) -> SuggestedFix {
    let mut names = topology.names.iter();
    let (from, to) = (names.next().unwrap_or("A"), names.next().unwrap_or("B"));
    let kind = vocabulary.messages.first().copied().unwrap_or("…");
    let others = "clients send `request#1` and receive `reply#1`";
    write(format!("{from} -> {to} {kind}#1")).because(others)
}

/// Suggests appending `ms` to a bare number.
fn in_milliseconds(diagnostics: &Diagnostics<'_>, at: &Spanned<ChoiceValue>) -> SuggestedFix {
    write(format!("{}ms", &diagnostics.text[at.span.clone()]))
}
