//! Compiles triggered faults (traps), which fire in response to a protocol event rather than at a fixed time.

use sim_core::chance::{Chance, Delay};
use sim_core::fault::FaultKind;
use sim_core::protocol::Kind;
use sim_core::schedule::StepName;
use sim_core::swarm::Traps;
use sim_core::time::{Duration, Time};
use sim_core::trap::{MOST_TIMES, Trap, TrapAction, Trigger};

use super::diagnostics::{
    COUNTS_FROM_THE_BEGINNING, Diagnostics, MAX_DURATION, MAX_DURATION_TEXT, Token, given, section,
    span,
};
use super::faults::at_a_time;
use super::{schedule, swarm};
use crate::de::Spanned;
use crate::fault_spec::{FaultClause, FaultSpec};
use crate::remedy::{Suggestion, limit, meant, remove, set, write};
use crate::schema::{FaultKeys, OptionalField, SwarmFaults, SwarmTraps, TriggerSpec};
use crate::vocabulary::Vocabulary;

/// Builds the trap for a fault with `when`. The caller fills in its action.
pub(super) fn trap(
    check: &mut Diagnostics<'_>,
    vocabulary: &Vocabulary,
    named: &FaultClause,
    (fault, keys): (&Spanned<FaultSpec>, &FaultKeys),
    end: Time,
) -> Option<Trap> {
    if let Some(span) = span(&keys.regardless) {
        let help = remove("regardless")
            .because("a fault with `when` is always allowed to overlap other faults");
        check.warn(&span, "`regardless` has no effect together with `when`", help);
    }
    let (kind, at) = (named.kind, keys.when.as_ref()?);
    let when = at.value.as_ref()?;
    for (key, span) in [("at", span(&keys.at)), ("until", span(&keys.until))] {
        if let Some(span) = span {
            let what = format!("a fault with `when` does not accept the key `{key}`");
            let help = "the fault starts when it is triggered; to set its duration, use `lasting: \
                 50ms..400ms`";
            check.error(&span, what, remove(key).because(help));
        }
    }
    if !kind.family.may_wait() {
        let what = format!("`{}` does not support `when`", kind.key);
        check.error(&named.span, what, at_a_time("2s"));
    }
    if let Some(span) = span(&keys.lasting).filter(|_| !kind.family.has_an_end()) {
        let what = format!("{} does not accept the key `lasting`", kind.one());
        check.error(&span, what, remove("lasting").because("this fault is instantaneous"));
    }
    let trigger = trigger(check, vocabulary, at, when);
    if kind.tampers() {
        check_tampering(check, vocabulary, named, when);
    }
    let nth = nth(check, when);
    let chance = chance(check, when);
    let times = times(check, when);
    let (from, until) = window(check, fault, when, end)?;
    let rest = check.length(&when.every).unwrap_or(Duration::ZERO);
    let (after, lasting) = (bounded_delay(check, &when.after), bounded_delay(check, &keys.lasting));
    let after = after.unwrap_or(Delay::NONE);
    warn_if_cut_short(check, when, (from, until), after, (&keys.lasting, lasting));
    // A placeholder that the caller replaces.
    let blow = TrapAction::CutStep;
    Some(Trap { when: trigger?, nth, from, until, chance, times, rest, after, lasting, blow })
}

/// The maximum number of traps per run. Every trap is checked at every step.
const MAX_TRAPS: u32 = 100;

/// Compiles `swarm.faults.traps`.
pub(super) fn drawn(
    check: &mut Diagnostics<'_>,
    vocabulary: &Vocabulary,
    faults: &SwarmFaults,
) -> Option<Traps> {
    let at = faults.traps.as_ref()?;
    let SwarmTraps { at: moments, count, after, lasting } = at.value.as_ref()?;
    let missing = [
        (
            moments.is_none(),
            "at",
            MESSAGES,
            "roles and coverage points can also be used as triggers",
        ),
        (
            count.is_none(),
            "count",
            "3",
            "`count` is the maximum number of triggered faults in a run",
        ),
        (
            after.is_none(),
            "after",
            "0ms..150ms",
            "`after` is the delay between the trigger and the fault",
        ),
        (lasting.is_none(), "lasting", "50ms..400ms", "`lasting` is the duration of each fault"),
    ];
    for (_, key, example, why) in missing.into_iter().filter(|(is_missing, ..)| *is_missing) {
        let help = set(key, example).because(why);
        check.error(&at.span, format!("`traps` is missing the required key `{key}`"), help);
    }
    if let Some(Spanned { value: Some(number), span }) = count {
        match *number {
            0 => check.error(span, "`traps.count` must be at least 1", write("1")),
            1..=MAX_TRAPS => {}
            many => {
                let help = limit(MAX_TRAPS.to_string());
                check.error(span, format!("`traps.count` is too large: {many}"), help);
            }
        }
    }
    let names = section(moments).map_or(&[][..], |names| &names.0);
    let moments: Vec<Vec<Trigger>> =
        names.iter().map(|name| triggers_for(check, vocabulary, name)).collect();
    // Make each name equally likely, regardless of how many triggers it expands to.
    let most = moments.iter().map(Vec::len).max().unwrap_or_default();
    let at: Vec<Trigger> =
        moments.iter().flat_map(|moments| moments.iter().cycle().take(most).cloned()).collect();
    let count = given(count).filter(|count| (1..=MAX_TRAPS).contains(count))?;
    let (after, lasting) = (swarm::span(after)?, swarm::span(lasting)?);
    (!at.is_empty()).then_some(Traps { at, count, after, lasting })
}

/// Expands a name into triggers: a role, a coverage point, or one trigger per message type.
fn triggers_for(
    check: &mut Diagnostics<'_>,
    vocabulary: &Vocabulary,
    name: &Spanned<String>,
) -> Vec<Trigger> {
    let Some(text) = name.value.as_deref() else { return Vec::new() };
    if text == MESSAGES {
        return (0..)
            .map(Kind)
            .zip(vocabulary.messages)
            .map(|(kind, _)| Trigger::Message(kind))
            .collect();
    }
    let role = vocabulary.roles.iter().find(|role| **role == text).map(|role| Trigger::Role(role));
    let point = vocabulary.points.iter().find(|point| **point == text);
    let known = role.or_else(|| point.map(|point| Trigger::Reached(point)));
    if known.is_none() {
        let all = vocabulary.roles.iter().chain(&vocabulary.points).copied().chain([MESSAGES]);
        let help = meant(text, all, "The possible triggers are");
        check.error(&name.span, format!("unknown role or coverage point `{text}`"), help);
    }
    known.into_iter().collect()
}

/// The name that stands for every kind of message.
const MESSAGES: &str = "messages";

/// Builds the trap for a fault that targets a role. It hits the node that holds the role at `at`, or else the next node
/// to take the role before `until` (or within a second, if the fault has no end).
pub(super) fn for_role(
    role: &'static str,
    kind: FaultKind,
    (at, until): (Time, Option<Time>),
) -> Trap {
    // A triggered fault starts one nanosecond after its trigger, and ends one nanosecond before its trap expires.
    const MOMENT: Duration = Duration::from_nanos(1);
    let end = until.unwrap_or(at + Duration::from_secs(1)) + MOMENT;
    let lasting = until.map(|until| until.since(at + MOMENT).into());
    let trap = Trap::set(Trigger::Role(role), TrapAction::Fault(kind), end);
    Trap { nth: Some(0), from: at, times: 1, lasting, ..trap }
}

/// Suggests an example of a message trigger.
pub(super) fn a_message(vocabulary: &Vocabulary) -> Suggestion {
    let message = vocabulary.messages.first().copied().unwrap_or("…");
    set("when", format!("{{ message: {message}, nth: 3 }}"))
}

fn check_tampering(
    check: &mut Diagnostics<'_>,
    vocabulary: &Vocabulary,
    named: &FaultClause,
    when: &TriggerSpec,
) {
    if when.message.is_none() {
        check.error(
            &named.span,
            format!("`{}` requires `when` with a `message` key", named.kind.key),
            a_message(vocabulary),
        );
    }
    if let Some(span) = span(&when.after) {
        let what = format!("{} does not accept the key `after`", named.kind.one());
        check.error(
            &span,
            what,
            remove("after").because("this fault acts directly on the message that triggers it"),
        );
    }
}

fn trigger(
    check: &mut Diagnostics<'_>,
    vocabulary: &Vocabulary,
    at: &Spanned<TriggerSpec>,
    spec: &TriggerSpec,
) -> Option<Trigger> {
    let keys = [
        ("role", &spec.role),
        ("reached", &spec.reached),
        ("message", &spec.message),
        ("step", &spec.step),
    ];
    let mut said = keys.into_iter().filter_map(|(key, field)| Some((key, field.as_ref()?)));
    let Some((key, field)) = said.next() else {
        if !check.has_error_in(&at.span) {
            let role = vocabulary.roles.first().copied().unwrap_or("…");
            let help = set("role", role).or("add `reached`, `message` or `step`");
            check.error(&at.span, "`when` does not specify a trigger", help);
        }
        return None;
    };
    if let Some((second, field)) = said.next() {
        let what = format!("one fault cannot be triggered by both `{key}` and `{second}`");
        check.error(&field.span, what, remove(second).or("start a separate entry"));
    }
    let text = field.value.as_deref()?;
    let word = check.word(&field.span, text);
    match key {
        "role" => named(check, field, text, vocabulary.roles, "role").map(Trigger::Role),
        "reached" => {
            named(check, field, text, &vocabulary.points, "coverage point").map(Trigger::Reached)
        }
        "message" => message_kind(check, vocabulary, &word).map(Trigger::Message),
        _ if text == "persisted" => Some(Trigger::Persisted),
        _ => match schedule::step_name(check, vocabulary, &word, &["persisted"])? {
            StepName::Timer(name) => Some(Trigger::Step(StepName::Timer(name))),
            step => Some(Trigger::Step(step)),
        },
    }
}

/// Resolves a message type, which may belong to an embedded protocol.
fn message_kind(
    check: &mut Diagnostics<'_>,
    vocabulary: &Vocabulary,
    word: &Token<'_>,
) -> Option<Kind> {
    let embedded = check.embedded_messages.iter().map(String::as_str);
    let names = vocabulary.messages.iter().copied().chain(embedded);
    let Some(kind) = names.clone().position(|known| known == word.text) else {
        let help = meant(word.text, names, "The message types are");
        return check.reject(&word.span, format!("unknown message type `{}`", word.text), help);
    };
    u8::try_from(kind).ok().map(Kind)
}

/// Finds `text` in `known`, and reports an error if it is not there.
fn named(
    check: &mut Diagnostics<'_>,
    field: &Spanned<String>,
    text: &str,
    known: &[&'static str],
    what: &str,
) -> Option<&'static str> {
    let found = known.iter().copied().find(|known| *known == text);
    if found.is_none() {
        let help = meant(text, known.iter().copied(), &format!("The {what}s are"));
        check.error(&field.span, format!("unknown {what} `{text}`"), help);
    }
    found
}

fn nth(check: &mut Diagnostics<'_>, when: &TriggerSpec) -> Option<u64> {
    let at = when.nth.as_ref()?;
    if at.value == Some(0) {
        check.error(&at.span, "`nth` must be at least 1", write("1"));
    }
    if let Some(span) = span(&when.times) {
        let help = remove("times").or(remove("nth")).because("`nth` triggers the fault only once");
        check.error(&span, "cannot specify both `nth` and `times`", help);
    }
    at.value
}

fn chance(check: &mut Diagnostics<'_>, when: &TriggerSpec) -> Chance {
    let Some(at) = &when.chance else { return Chance::ALWAYS };
    if at.value.is_some_and(Chance::is_never) {
        check.error(&at.span, "`chance` must be greater than 0%", write("80%"));
    }
    at.value.unwrap_or(Chance::ALWAYS)
}

fn times(check: &mut Diagnostics<'_>, when: &TriggerSpec) -> u32 {
    let Some(at) = &when.times else { return MOST_TIMES };
    match at.value {
        Some(0) => check.error(&at.span, "`times` must be at least 1", write("1")),
        Some(times) if times > MOST_TIMES => {
            check.error(&at.span, "`times` is too large", limit("10_000"));
        }
        _ => {}
    }
    at.value.unwrap_or(MOST_TIMES)
}

/// The interval during which a trap is armed. By default it lasts from the start of the run until the calm phase.
fn window(
    check: &mut Diagnostics<'_>,
    fault: &Spanned<FaultSpec>,
    when: &TriggerSpec,
    end: Time,
) -> Option<(Time, Time)> {
    let from = check.instant(&when.from).unwrap_or(Time::ZERO);
    let until = check.instant(&when.until).unwrap_or(end);
    if from >= until {
        let at = when.from.as_ref().or(when.until.as_ref()).map_or(&fault.span, |at| &at.span);
        let what = format!(
            "this fault can never be triggered: the interval from {from:?} to {until:?} is \
         empty"
        );
        let length = given(&when.until).unwrap_or(Duration::ZERO).max(Duration::from_secs(1));
        let later = (from + length).since(Time::ZERO).to_string();
        let help = match when.until {
            Some(_) => set("until", later).because(COUNTS_FROM_THE_BEGINNING),
            None => check.longer(from + Duration::from_secs(10)),
        };
        check.error(at, what, help);
        return None;
    }
    Some((from, until))
}

/// Warns if `until`, which also ends a trap's active faults, always comes before `lasting` has elapsed.
fn warn_if_cut_short(
    check: &mut Diagnostics<'_>,
    when: &TriggerSpec,
    (from, until): (Time, Time),
    after: Delay,
    (field, lasting): (&OptionalField<Delay>, Option<Delay>),
) {
    let (Some(at), Some(lasting), Some(_)) = (field, lasting, &when.until) else { return };
    let ends = from + after.shortest() + lasting.shortest();
    if ends > until {
        let what = format!("this fault ends at {until:?}, before `lasting` has elapsed");
        let help = set("until", (ends + Duration::from_millis(1)).since(Time::ZERO).to_string());
        let help = help
            .because("`until` also ends the fault; to trigger the fault only once, use `times: 1`");
        check.warn(&at.span, what, help);
    }
}

pub(super) fn bounded_delay(
    check: &mut Diagnostics<'_>,
    field: &OptionalField<Delay>,
) -> Option<Delay> {
    let delay = given(field)?;
    if let Some(at) = field.as_ref().filter(|_| delay.longest() > MAX_DURATION) {
        check.error(&at.span, "this duration is too long", limit(MAX_DURATION_TEXT));
    }
    Some(delay)
}
