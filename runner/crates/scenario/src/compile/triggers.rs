//! Compiles triggered faults, which fire in response to a protocol event rather than at a fixed time.

use sim_core::chance::{DelayDistribution, Probability};
use sim_core::internal::fault::FaultKind;
use sim_core::internal::schedule::StepKind;
use sim_core::internal::trigger::{
    MOST_TIMES, NEW_LOG_LINE, Trigger, TriggeredAction, TriggeredFault,
};
use sim_core::protocol::MessageKindId;
use sim_core::{Duration, Time};

use super::diagnostics::{
    COUNTS_FROM_THE_BEGINNING, Diagnostics, MAX_DURATION, MAX_DURATION_TEXT, SpannedStr, given,
    section, span,
};
use super::{schedule, swarm};
use crate::error::suggestion::{SuggestedFix, did_you_mean, limit, remove, set, write};
use crate::model::swarm::TriggeredFaultSettings;
use crate::model::vocabulary::ProtocolVocabulary;
use crate::read::de::Spanned;
use crate::read::fault_spec::{FaultClause, FaultSpec};
use crate::read::schema::{
    FaultOptions, OptionalField, RandomFaultsSpec, TriggerSpec, TriggeredFaultsSpec,
};

/// Compiles the trigger and timing of a fault that has a `when` key. The caller fills in the action to take.
pub(super) fn triggered_fault(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    named: &FaultClause,
    (fault, keys): (&Spanned<FaultSpec>, &FaultOptions),
    end: Time,
) -> Option<TriggeredFault> {
    if let Some(span) = span(&keys.allow_overlap) {
        let key = "allow_overlap";
        let help =
            remove(key).because("a fault with `when` is always allowed to overlap other faults");
        diagnostics.warn(&span, format!("`{key}` has no effect together with `when`"), help);
    }
    let (kind, at) = (named.kind, keys.when.as_ref()?);
    let when = at.value.as_ref()?;
    for (key, span) in [("at", span(&keys.at)), ("until", span(&keys.until))] {
        if let Some(span) = span {
            let what = format!("a fault with `when` does not accept the key `{key}`");
            let help = "the fault starts when it is triggered; to set its duration, use `lasting: \
                 50ms..400ms`";
            diagnostics.error(&span, what, remove(key).because(help));
        }
    }
    if !kind.may_wait() {
        let what = format!("`{}` does not support `when`", kind.key);
        diagnostics.error(&named.span, what, set("at", "2s").and(remove("when")));
    }
    if let Some(span) = span(&keys.lasting).filter(|_| !kind.category.has_an_end()) {
        let what = format!("{} does not accept the key `lasting`", kind.noun_phrase());
        diagnostics.error(&span, what, remove("lasting").because("this fault is instantaneous"));
    }
    let trigger = trigger(diagnostics, vocabulary, at, when);
    if kind.tampers() {
        check_tampering(diagnostics, vocabulary, named, when);
    }
    let nth = nth(diagnostics, when);
    let chance = chance(diagnostics, when);
    let times = times(diagnostics, when);
    let (from, until) = window(diagnostics, fault, when, end)?;
    let rest = diagnostics.length(&when.every).unwrap_or(Duration::ZERO);
    let (after, lasting) =
        (bounded_delay(diagnostics, &when.after), bounded_delay(diagnostics, &keys.lasting));
    let after = after.unwrap_or(DelayDistribution::NONE);
    refuse_if_cut_short(diagnostics, when, (from, until), after, lasting);
    // This action is only a placeholder. The caller replaces it with the fault's real action.
    let action = TriggeredAction::CutStep;
    Some(TriggeredFault {
        when: trigger?,
        nth,
        from,
        until,
        chance,
        times,
        rest,
        after,
        lasting,
        action,
    })
}

/// The maximum number of triggered faults per run. It is limited because each trigger is tested after every step.
const MAX_TRIGGERS: u32 = 100;

/// Compiles `swarm.faults.triggered`, the settings for random faults that are triggered by protocol events.
pub(super) fn random_triggers(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    faults: &RandomFaultsSpec,
) -> Option<TriggeredFaultSettings> {
    let at = faults.triggered.as_ref()?;
    let TriggeredFaultsSpec { at: moments, count, after, lasting } = at.value.as_ref()?;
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
        diagnostics.error(
            &at.span,
            format!("`triggered` is missing the required key `{key}`"),
            help,
        );
    }
    if let Some(Spanned { value: Some(number), span }) = count {
        match *number {
            0 => diagnostics.error(span, "`triggered.count` must be at least 1", write("1")),
            1..=MAX_TRIGGERS => {}
            many => {
                let help = limit(MAX_TRIGGERS.to_string());
                diagnostics.error(span, format!("`triggered.count` is too large: {many}"), help);
            }
        }
    }
    let names = section(moments).map_or(&[][..], |names| &names.0);
    let moments: Vec<Vec<Trigger>> =
        names.iter().map(|name| triggers_for(diagnostics, vocabulary, name)).collect();
    // Repeat the shorter trigger lists until all have the same length. Each name is then equally likely to be chosen,
    // regardless of how many triggers it expands to.
    let most = moments.iter().map(Vec::len).max().unwrap_or_default();
    let at: Vec<Trigger> =
        moments.iter().flat_map(|moments| moments.iter().cycle().take(most).cloned()).collect();
    let count = given(count).filter(|count| (1..=MAX_TRIGGERS).contains(count))?;
    let (after, lasting) = (swarm::span(after)?, swarm::span(lasting)?);
    (!at.is_empty()).then_some(TriggeredFaultSettings { at, count, after, lasting })
}

/// Returns the triggers that `name` refers to. A role or coverage point gives a single trigger, and `messages` gives
/// one trigger for each message type.
fn triggers_for(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    name: &Spanned<String>,
) -> Vec<Trigger> {
    let Some(text) = name.value.as_deref() else { return Vec::new() };
    if text == MESSAGES {
        return (0..)
            .map(MessageKindId)
            .zip(vocabulary.messages)
            .map(|(kind, _)| Trigger::Message(kind))
            .collect();
    }
    let role = vocabulary.roles.iter().find(|role| **role == text).map(|role| Trigger::Role(role));
    let point = vocabulary.points.iter().find(|point| **point == text);
    let known = role.or_else(|| point.map(|point| Trigger::Reached(point)));
    if known.is_none() {
        let points = vocabulary.points.iter().copied();
        let all = vocabulary.roles.iter().copied().chain(points).chain([MESSAGES]);
        let help = did_you_mean(text, all, "The possible triggers are");
        diagnostics.error(&name.span, format!("unknown role or coverage point `{text}`"), help);
    }
    known.into_iter().collect()
}

/// The name that stands for every kind of message.
const MESSAGES: &str = "messages";

/// Builds a triggered fault for an entry that targets a role, such as `crash: leader`.
///
/// The fault is applied to the node that has the role at time `at`. If no node has the role then, it is applied to the
/// next node that takes the role. That must happen before `until`, or within one second if the fault has no end time.
pub(super) fn for_role(
    role: &'static str,
    kind: FaultKind,
    (at, until): (Time, Option<Time>),
) -> TriggeredFault {
    // A triggered fault starts one nanosecond after its trigger, and ends one nanosecond before the trigger expires.
    // Compensate for both, so that the fault ends exactly at `until`.
    const MOMENT: Duration = Duration::from_nanos(1);
    let end = until.unwrap_or(at + Duration::from_secs(1)) + MOMENT;
    let lasting = until.map(|until| until.since(at + MOMENT).into());
    let trigger = TriggeredFault::set(Trigger::Role(role), TriggeredAction::Fault(kind), end);
    TriggeredFault { nth: Some(0), from: at, times: 1, lasting, ..trigger }
}

/// Builds a suggested fix that shows how to trigger a fault on a message.
pub(super) fn suggest_message_trigger(vocabulary: &ProtocolVocabulary) -> SuggestedFix {
    let message = vocabulary.messages.first().copied().unwrap_or("…");
    set("when", format!("{{ message: {message}, nth: 3 }}"))
}

fn check_tampering(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    named: &FaultClause,
    when: &TriggerSpec,
) {
    if when.message.is_none() {
        diagnostics.error(
            &named.span,
            format!("`{}` requires `when` with a `message` key", named.kind.key),
            suggest_message_trigger(vocabulary),
        );
    }
    if let Some(span) = span(&when.after) {
        let what = format!("{} does not accept the key `after`", named.kind.noun_phrase());
        diagnostics.error(
            &span,
            what,
            remove("after").because("this fault acts directly on the message that triggers it"),
        );
    }
}

fn trigger(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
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
    if spec.effect.is_some() {
        if let Some((key, field)) = said.find(|(key, _)| *key != "role") {
            let what = format!("one fault cannot be triggered by both `effect` and `{key}`");
            diagnostics.error(&field.span, what, remove(key).or("start a separate entry"));
        }
        return Some(Trigger::Effect);
    }
    let Some((key, field)) = said.next() else {
        if !diagnostics.has_error_in(&at.span) {
            let role = vocabulary.roles.first().copied().unwrap_or("…");
            let help = set("role", role).or("add `reached`, `message`, `step` or `effect`");
            diagnostics.error(&at.span, "`when` does not specify a trigger", help);
        }
        return None;
    };
    if let Some((second, field)) = said.next() {
        let what = format!("one fault cannot be triggered by both `{key}` and `{second}`");
        diagnostics.error(&field.span, what, remove(second).or("start a separate entry"));
    }
    let text = field.value.as_deref()?;
    let word = diagnostics.word(&field.span, text);
    match key {
        "role" => named(diagnostics, field, text, vocabulary.roles, "role").map(Trigger::Role),
        "reached" if text == NEW_LOG_LINE && vocabulary.protocol == "linux" => {
            Some(Trigger::Reached(NEW_LOG_LINE))
        }
        "reached" => named(diagnostics, field, text, &vocabulary.points, "coverage point")
            .map(Trigger::Reached),
        "message" => message_kind(diagnostics, vocabulary, &word).map(Trigger::Message),
        _ if text == "persisted" => Some(Trigger::Persisted),
        _ => match schedule::step_name(diagnostics, vocabulary, &word, &["persisted"])? {
            StepKind::Timer(name) => Some(Trigger::Step(StepKind::Timer(name))),
            step => Some(Trigger::Step(step)),
        },
    }
}

/// Resolves a message type, which may belong to an embedded protocol.
fn message_kind(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    word: &SpannedStr<'_>,
) -> Option<MessageKindId> {
    let embedded = diagnostics.embedded_messages.iter().map(String::as_str);
    let names = vocabulary.messages.iter().copied().chain(embedded);
    let Some(kind) = names.clone().position(|known| known == word.text) else {
        let help = did_you_mean(word.text, names, "The message types are");
        return diagnostics.reject(
            &word.span,
            format!("unknown message type `{}`", word.text),
            help,
        );
    };
    u8::try_from(kind).ok().map(MessageKindId)
}

/// Finds `text` in `known`, and reports an error if it is not there.
pub(super) fn named(
    diagnostics: &mut Diagnostics<'_>,
    field: &Spanned<String>,
    text: &str,
    known: &[&'static str],
    what: &str,
) -> Option<&'static str> {
    let found = known.iter().copied().find(|known| *known == text);
    if found.is_none() {
        let known = known.iter().copied();
        let help = did_you_mean(text, known, &format!("The {what}s are"));
        diagnostics.error(&field.span, format!("unknown {what} `{text}`"), help);
    }
    found
}

fn nth(diagnostics: &mut Diagnostics<'_>, when: &TriggerSpec) -> Option<u64> {
    let at = when.nth.as_ref()?;
    if at.value == Some(0) {
        diagnostics.error(&at.span, "`nth` must be at least 1", write("1"));
    }
    if let Some(span) = span(&when.times) {
        let help = remove("times").or(remove("nth")).because("`nth` triggers the fault only once");
        diagnostics.error(&span, "cannot specify both `nth` and `times`", help);
    }
    at.value
}

fn chance(diagnostics: &mut Diagnostics<'_>, when: &TriggerSpec) -> Probability {
    let Some(at) = &when.chance else { return Probability::ALWAYS };
    if at.value.is_some_and(Probability::is_never) {
        diagnostics.error(&at.span, "`chance` must be greater than 0%", write("80%"));
    }
    at.value.unwrap_or(Probability::ALWAYS)
}

fn times(diagnostics: &mut Diagnostics<'_>, when: &TriggerSpec) -> u32 {
    let Some(at) = &when.times else { return MOST_TIMES };
    match at.value {
        Some(0) => diagnostics.error(&at.span, "`times` must be at least 1", write("1")),
        Some(times) if times > MOST_TIMES => {
            diagnostics.error(&at.span, "`times` is too large", limit("10_000"));
        }
        _ => {}
    }
    at.value.unwrap_or(MOST_TIMES)
}

/// Returns the interval during which a fault can be triggered. It defaults to the time from the start of the run until
/// `end`.
fn window(
    diagnostics: &mut Diagnostics<'_>,
    fault: &Spanned<FaultSpec>,
    when: &TriggerSpec,
    end: Time,
) -> Option<(Time, Time)> {
    let from = diagnostics.instant(&when.from).unwrap_or(Time::ZERO);
    let until = diagnostics.instant(&when.until).unwrap_or(end);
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
            None => diagnostics.suggest_longer_run(from + Duration::from_secs(10)),
        };
        diagnostics.error(at, what, help);
        return None;
    }
    Some((from, until))
}

/// Refuses a triggered fault that would always be cut short by `when.until` before its `lasting` duration has elapsed.
fn refuse_if_cut_short(
    diagnostics: &mut Diagnostics<'_>,
    when: &TriggerSpec,
    (from, until): (Time, Time),
    after: DelayDistribution,
    lasting: Option<DelayDistribution>,
) {
    let (Some(lasting), Some(at)) = (lasting, &when.until) else { return };
    let ends = from + after.shortest() + lasting.shortest();
    if ends > until {
        let what = format!("this fault would end at {until:?}, before `lasting` has elapsed");
        let help = remove("until")
            .or(format!("raise it to more than {ends:?}"))
            .because("`until` also ends the fault; to trigger the fault only once, use `times: 1`");
        diagnostics.refuse_unless_drawn(&at.span, what, help);
    }
}

pub(super) fn bounded_delay(
    diagnostics: &mut Diagnostics<'_>,
    field: &OptionalField<DelayDistribution>,
) -> Option<DelayDistribution> {
    let delay = given(field)?;
    if let Some(at) = field.as_ref().filter(|_| delay.longest() > MAX_DURATION) {
        diagnostics.error(&at.span, "this duration is too long", limit(MAX_DURATION_TEXT));
    }
    Some(delay)
}
