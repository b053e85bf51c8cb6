//! Human-readable descriptions of events.

use std::fmt;

use sim_core::Duration;
use sim_core::chance::Probability;
use sim_core::client::NodeResponse;
use sim_core::internal::adversary::{ByzantineAttack, ByzantineBehaviour};
use sim_core::internal::events::{Effect, ErasedRecords, Event, Input, NonDeliveryReason};
use sim_core::internal::fault::{ConnectionBreak, DiskFault, Fault, FaultKind, FaultTargets};
use sim_core::internal::plan::LinkSettings;
use sim_core::protocol::{Destination, RecoveredEntry, SyncOutcome};
use sim_scenario::FaultTypeDefinition;
use sim_text::durations::{delay, length};
use sim_text::words::share;

use crate::trace::line::{LineKind, LineStyle, LineTopic, TraceLine};
use crate::trace::named_environment::EnvironmentWithNames;

/// Describes the input that caused a step.
pub(crate) fn cause(environment: &EnvironmentWithNames, input: &Input<'_>) -> TraceLine {
    match input {
        Input::Start { found: None } => {
            TraceLine::new("start", "", LineKind::Start, LineStyle::Plain)
        }
        Input::Start { found: Some(found) } => TraceLine::new(
            "restart",
            recovered_records(environment, *found),
            LineKind::Fault,
            LineStyle::Fault,
        )
        .with_topic(LineTopic::Restart),
        Input::Message { from, message } => {
            let (op, sort) =
                (format!("<- {}", environment.machine(*from)), LineKind::Message(message.kind));
            TraceLine::new(op, environment.print(&message.payload), sort, LineStyle::Plain)
        }
        Input::Timer { timer } => TraceLine::new(
            "timer",
            format!("{} fires", environment.print(timer)),
            LineKind::Timer,
            LineStyle::Plain,
        ),
        Input::Request { id, request } => {
            let (op, text) = (format!("<= {id}"), environment.print(request));
            TraceLine::new(op, text, LineKind::Client, LineStyle::Plain).about(*id)
        }
        Input::Disk { done: SyncOutcome::Synced(tag) } => TraceLine::new(
            "disk",
            format!("sync {} completed", tag.0),
            LineKind::Disk,
            LineStyle::Plain,
        ),
        Input::Disk { done: SyncOutcome::Failed(tag) } => {
            let text = format!("sync {} failed", tag.0);
            TraceLine::new("disk", text, LineKind::Disk, LineStyle::Fault)
        }
        _ => unreachable!("a handler has no other input"),
    }
}

/// Describes an action that a handler performed, such as writing to disk or setting a timer.
pub(crate) fn effect(environment: &EnvironmentWithNames, effect: &Effect<'_>) -> TraceLine {
    let disk = |text: String| TraceLine::new("disk", text, LineKind::Disk, LineStyle::Plain);
    match effect {
        Effect::Send { to, message } => {
            let to = match to {
                Destination::One(node) => environment.node(*node),
                Destination::Many(nodes) => environment.set(nodes),
                Destination::Others => "*".into(),
            };
            let sort = LineKind::Message(message.kind);
            TraceLine::new(
                format!("-> {to}"),
                environment.print(&message.payload),
                sort,
                LineStyle::Plain,
            )
        }
        Effect::SetTimer { timer, delay: after } => {
            timer_set(&environment.print(timer), &delay(*after))
        }
        Effect::CancelTimer { timer } => {
            let text = format!("{} cancelled", environment.print(timer));
            TraceLine::new("timer", text, LineKind::Timer, LineStyle::Dim)
        }
        Effect::Write { record } => disk(environment.print(record)).with_topic(LineTopic::Write),
        Effect::Checkpoint { records } => disk(format!(
            "checkpoint replaces earlier records: {}",
            last_few(environment, *records)
        )),
        Effect::Sync { tag } => disk(format!("sync {} begins", tag.0)),
        Effect::Flush => TraceLine::new(
            "disk",
            "sync started; the node waits for it",
            LineKind::Disk,
            LineStyle::Dim,
        ),
        Effect::Reply { request, reply } => {
            let (op, text) = (format!("=> {request}"), environment.print(reply));
            TraceLine::new(op, text, LineKind::Client, LineStyle::Good).about(*request)
        }
        Effect::Redirect { request, to } => {
            let whom = to.map_or_else(|| "another node".into(), |node| environment.node(node));
            let (op, text) = (format!("=> {request}"), format!("redirect to {whom}"));
            TraceLine::new(op, text, LineKind::Client, LineStyle::Warning).about(*request)
        }
        Effect::Reached { point } => {
            TraceLine::new("reached", *point, LineKind::Reached, LineStyle::Milestone)
                .with_topic(LineTopic::Point(point))
        }
        Effect::Halt => {
            TraceLine::new("halt", "the node cannot continue", LineKind::Note, LineStyle::Fault)
        }
        other => TraceLine::new("", format!("{other:?}"), LineKind::Note, LineStyle::Plain),
    }
}

/// Describes the setting of a timer.
pub(crate) fn timer_set(timer: &str, delay: &str) -> TraceLine {
    TraceLine::new("timer", [timer, " in ", delay].concat(), LineKind::Timer, LineStyle::Dim)
}

/// Describes the actions that a Byzantine node skipped but an honest node would have taken. The actions that the
/// Byzantine node forged are recorded separately.
pub(crate) fn deviation(
    environment: &EnvironmentWithNames,
    honest: &[Effect<'_>],
    forged: &[Effect<'_>],
) -> Vec<TraceLine> {
    // Compare the `Debug` output, because messages need not implement `PartialEq`.
    let forged: Vec<String> = forged.iter().map(|effect| format!("{effect:?}")).collect();
    let missing = honest.iter().filter(|effect| !forged.contains(&format!("{effect:?}")));
    let instead = missing.map(|missing| {
        let line = effect(environment, missing);
        let text = format!("omits {} {}", line.op, line.text);
        TraceLine::new("deviates", text, line.sort, LineStyle::Fault)
    });
    let lines: Vec<TraceLine> = instead.collect();
    if lines.is_empty() {
        return vec![TraceLine::new(
            "deviates",
            "sends additional messages",
            LineKind::Fault,
            LineStyle::Fault,
        )];
    }
    lines
}

/// Describes a reply or redirect.
pub(crate) fn answer<R: fmt::Debug>(
    environment: &EnvironmentWithNames,
    answer: &NodeResponse<R>,
) -> (String, LineStyle) {
    match answer {
        NodeResponse::Reply(reply) => (environment.print(reply), LineStyle::Plain),
        NodeResponse::Redirect(Some(node)) => {
            (format!("redirect to {}", environment.node(*node)), LineStyle::Warning)
        }
        NodeResponse::Redirect(None) => ("redirect to another node".into(), LineStyle::Warning),
    }
}

/// Describes why a message did not arrive.
pub(crate) fn undelivered(to: &str, why: NonDeliveryReason) -> String {
    match why {
        NonDeliveryReason::Down => format!("{to} is down"),
        NonDeliveryReason::Cut => "link cut while in flight".into(),
        NonDeliveryReason::Held => "held by the clogged link".into(),
        NonDeliveryReason::PutOff { until } => format!("delayed until {until}"),
    }
}

/// Describes the start of a fault.
pub fn fault_begins(environment: &EnvironmentWithNames, kind: &FaultKind) -> String {
    fill_template(environment, kind, FaultTypeDefinition::of(kind).beginning)
}

/// Describes the end of a fault.
pub(crate) fn fault_ends(environment: &EnvironmentWithNames, kind: &FaultKind) -> String {
    match FaultTypeDefinition::of(kind).end {
        Some(end) => fill_template(environment, kind, end),
        None => format!("end of: {}", fault_begins(environment, kind)),
    }
}

/// Fills in the `{key}`, `{targets}` and `{settings}` placeholders in a fault's description.
fn fill_template(environment: &EnvironmentWithNames, kind: &FaultKind, words: &str) -> String {
    let targets = match kind.targets() {
        FaultTargets::Sides(sides) => {
            sides.iter().map(|side| environment.group(side)).collect::<Vec<_>>().join(" | ")
        }
        FaultTargets::Link { from, to }
            if environment.has_all_nodes(from) && environment.has_all_nodes(to) =>
        {
            "every link".into()
        }
        FaultTargets::Link { from, to } => {
            format!("{} -> {}", environment.group(from), environment.group(to))
        }
        FaultTargets::Nodes(machines) => environment.machines(machines),
        FaultTargets::Site(site) => site.into(),
        FaultTargets::All => "everything".into(),
    };
    let words = words.replace("{key}", kind.name());
    words.replace("{settings}", &settings(environment, kind)).replace("{targets}", &targets)
}

/// Describes the settings of a fault, or returns an empty string if it has none.
fn settings(environment: &EnvironmentWithNames, kind: &FaultKind) -> String {
    match kind {
        FaultKind::Link { link, .. } => link_settings(link),
        FaultKind::BreakConnections { how: ConnectionBreak::Reset, .. } => "reset".into(),
        FaultKind::BreakConnections { how: ConnectionBreak::Silent, .. } => {
            "silently dropped".into()
        }
        FaultKind::Crash { mid_step: true, .. } => " during its next step".into(),
        FaultKind::ClockJump { by_nanos, .. } => {
            let far = length(Duration::from_nanos(by_nanos.unsigned_abs()));
            format!("{far} {}", if *by_nanos < 0 { "back" } else { "ahead" })
        }
        FaultKind::Disk { disk_fault: DiskFault::Slow { fsync }, .. } => delay(*fsync),
        FaultKind::Disk { disk_fault: DiskFault::Rots { place }, .. } => match *place {
            Probability::NEVER => "the oldest".into(),
            Probability::ALWAYS => "the newest".into(),
            _ => "a".into(),
        },
        FaultKind::Byzantine { attack, .. } => behaviour(environment, attack),
        _ => String::new(),
    }
}

/// Describes a fault that a protocol event has triggered, including when it will start.
pub(crate) fn triggered_fault(environment: &EnvironmentWithNames, fault: &Fault) -> String {
    format!("{} at {}", fault_begins(environment, &fault.kind), fault.at)
}

/// Describes how a Byzantine node misbehaves and which nodes it targets.
fn behaviour(environment: &EnvironmentWithNames, attack: &ByzantineAttack) -> String {
    let to = |preposition: &str| match &attack.towards {
        Some(nodes) => format!(" {preposition} {}", environment.set(nodes)),
        None => String::new(),
    };
    match attack.how {
        ByzantineBehaviour::Mute => format!("sends nothing{}", to("to")),
        ByzantineBehaviour::Late(late) => {
            format!("its messages{} arrive {} late", to("to"), length(late))
        }
        ByzantineBehaviour::Replay => format!("replays its old messages{}", to("to")),
        ByzantineBehaviour::Equivocate => format!("equivocates{}", to("towards")),
        ByzantineBehaviour::Parrot => format!("sends other nodes' messages as its own{}", to("to")),
        ByzantineBehaviour::Twins => "a second process runs with the same identity".into(),
        ByzantineBehaviour::Amnesia => "loses all its state, including its disk".into(),
        ByzantineBehaviour::FalseReplies => "answers clients with earlier replies".into(),
        ByzantineBehaviour::Forge(name) => format!("{name}{}", to("towards")),
    }
}

/// Describes a link's settings, omitting probabilities of zero.
pub fn link_settings(link: &LinkSettings) -> String {
    let chance = |name: &str, chance: Probability| {
        (!chance.is_never()).then(|| format!("{name} {}", share(chance)))
    };
    let parts = [
        Some(format!("latency {}", delay(link.latency))),
        chance("loss", link.loss),
        chance("duplicate", link.duplicate),
        chance("reorder", link.reorder),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
}

/// Describes the records that a restarting process recovers from disk.
fn recovered_records(environment: &EnvironmentWithNames, found: &dyn ErasedRecords) -> String {
    match found.count() {
        0 => "finds nothing on its disk".into(),
        _ => format!("finds on disk: {}", last_few(environment, found)),
    }
}

/// Describes the first few writes that a disk lost.
pub(crate) fn lost(environment: &EnvironmentWithNames, writes: &[String]) -> String {
    const SHOWN: usize = 5;
    let shown = writes.iter().take(SHOWN).map(|write| environment.names.rename(write));
    let hidden = writes.len().saturating_sub(SHOWN);
    let more = (hidden > 0).then(|| format!("{hidden} more"));
    format!("loses {}", shown.chain(more).collect::<Vec<_>>().join("; "))
}

/// Describes the last few records. If earlier records are omitted, the description also gives the total number of
/// records.
fn last_few(environment: &EnvironmentWithNames, records: &dyn ErasedRecords) -> String {
    const SHOWN: usize = 3;
    let hidden = records.count().saturating_sub(SHOWN);
    let printed = |place| match records.record(place) {
        RecoveredEntry::Record(record) => environment.print(&record),
        RecoveredEntry::Torn => "a torn record".into(),
        RecoveredEntry::Corrupt => "a corrupt record".into(),
    };
    let shown: Vec<String> = (hidden..records.count()).map(printed).collect();
    match (hidden, shown.is_empty()) {
        (_, true) => "nothing".into(),
        (0, _) => shown.join("; "),
        _ => format!("{} records, ending with {}", records.count(), shown.join("; ")),
    }
}

/// Describes an event in one line, using node IDs and unabbreviated values.
pub fn headline(event: &Event<'_>) -> String {
    let environment = EnvironmentWithNames::anonymous().in_full();
    let line = |who: String, line: &TraceLine| format!("{who} {} {}", line.op, line.text);
    match event {
        Event::Input { machine, input, .. } => {
            line(environment.machine(*machine), &cause(&environment, input))
        }
        Event::Effect { machine, effect: done } => {
            line(environment.machine(*machine), &effect(&environment, done))
        }
        Event::Delivery { to, delivery } => {
            format!("to {}: {delivery:?}", environment.endpoint(*to))
        }
        Event::Durable { machine } => format!("{} disk durable", environment.machine(*machine)),
        Event::Stepped { machine, process } => {
            format!("{} is {}", environment.machine(*machine), process.role)
        }
        Event::Undelivered { to, from, why } => {
            let (to, from) = (environment.endpoint(*to), environment.endpoint(*from));
            format!("{to} x  {from} {}", undelivered(&to, *why))
        }
        Event::FaultBegins { fault } => fault_begins(&environment, &fault.kind),
        Event::FaultEnds { fault } => fault_ends(&environment, &fault.kind),
        Event::Sprung { fault, .. } => triggered_fault(&environment, fault),
        Event::Tampered => "a trap tampers with the message".into(),
        Event::Deviated { machine, .. } => format!("{} deviates", environment.machine(*machine)),
        Event::Crashed { machine, .. } => format!("{} crash", environment.machine(*machine)),
        Event::DiskLost { machine, writes } => {
            format!("{} disk {}", environment.machine(*machine), lost(&environment, writes))
        }
        Event::Invoked { id, request } => format!("{} invokes {id} {request:?}", id.client),
        Event::RequestSent { id, request, to } => {
            format!("{} => {} {id} {request:?}", id.client, environment.node(*to))
        }
        Event::Answered { client, from, id, answer: told } => {
            format!("{client} <= {} {id} {}", environment.node(*from), answer(&environment, told).0)
        }
        Event::Completed { id, request, outcome } => {
            format!("{} {id} {request:?} = {outcome}", id.client)
        }
        Event::Violated { violation } => {
            format!("violated {}: {}", violation.property, violation.message)
        }
        other => format!("{other:?}"),
    }
}
