//! Finds the steps of Linux programs whose messages and log lines share rare words with a failure.
//!
//! The state of such a program is not visible, so its data cannot be followed. But a failure usually names a key or an ID, and
//! so does each message about it.

use std::collections::{BTreeMap, BTreeSet};

use sim_record::trace::run_trace::{Effect, EventId, EventKind, Message, RunTrace};

/// A word is rare if at most this many different texts have it.
const MAX_TEXTS: usize = 12;
/// How often the same text is shown. The second time shows that it was repeated.
const MAX_COPIES: usize = 2;
/// The number of steps that are shown for their words, and of the log lines that are shown for being between those.
const MAX_MATCHES: usize = 8;
const MAX_LINES: usize = 2;
/// The number of matches that rank before those lines.
const BEST_MATCHES: usize = 3;

/// Whether a packet only serves TCP itself.
pub(super) fn has_no_data(message: &Message) -> bool {
    ["Syn", "SynAck", "Ack", "Probe", "Fin"].contains(&message.kind)
}

/// A message that a step has sent, or a line that it has logged.
struct Text<'a> {
    step: EventId,
    text: &'a str,
    is_logged: bool,
}

/// Returns the steps, most relevant first.
pub(super) fn related_steps(run: &RunTrace, failure: &str) -> Vec<EventId> {
    let texts = texts(run);
    let matches = matches(&texts, failure);
    let (best, others) = matches.split_at(matches.len().min(BEST_MATCHES));
    [best, &lines_between(run, &texts, &matches), others].concat()
}

fn texts(run: &RunTrace) -> Vec<Text<'_>> {
    let events = (0..).map(EventId).zip(&run.events);
    let effects = events.flat_map(|(step, event)| event.effects.iter().map(move |it| (step, it)));
    let mut packets = BTreeSet::new();
    let texts = effects.filter_map(|(step, effect)| match effect {
        Effect::Note(text) => Some(Text { step, text, is_logged: true }),
        // A packet that TCP sends again says nothing about the program.
        Effect::Sent(id) if !packets.insert((run.message(*id).from, &run.message(*id).text)) => {
            None
        }
        // The ports and the position before the payload, and the length after it, match a number only by chance.
        Effect::Sent(id) => {
            let (_, payload) = run.message(*id).text.split_once('"')?;
            Some(Text { step, text: payload.rsplit_once(',')?.0, is_logged: false })
        }
        _ => None,
    });
    texts.collect()
}

fn words(text: &str) -> BTreeSet<&str> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| word.len() > 1).collect()
}

/// Returns the steps that share rare words with the failure. Those that repeat a text come first, because a retry is suspicious.
fn matches(texts: &[Text<'_>], failure: &str) -> Vec<EventId> {
    // The indented lines are the program's own, and the others are the report's.
    let quoted = Vec::from_iter(failure.lines().filter(|line| line.starts_with(' ')));
    let lines = if quoted.is_empty() { vec![failure] } else { quoted };
    let wanted = BTreeSet::from_iter(lines.iter().flat_map(|line| words(line)));
    let mut copies = BTreeMap::<&str, Vec<EventId>>::new();
    // The report already quotes the failure itself.
    for text in texts
        .iter()
        .filter(|it| !lines.iter().any(|line| it.is_logged && it.text.ends_with(line.trim())))
    {
        copies.entry(text.text).or_default().push(text.step);
    }
    let shared =
        |text| Vec::from_iter(words(text).into_iter().filter(|word| wanted.contains(word)));
    let mut counts = BTreeMap::<&str, usize>::new();
    copies
        .keys()
        .flat_map(|text| shared(text))
        .for_each(|word| *counts.entry(word).or_default() += 1);
    let mut found = Vec::from_iter(copies.iter().filter_map(|(text, steps)| {
        let rare =
            Vec::from_iter(shared(text).into_iter().filter(|word| counts[word] <= MAX_TEXTS));
        let has_value = rare.iter().any(|word| word.contains(|it: char| it.is_ascii_digit()));
        (!rare.is_empty()).then_some(((!has_value, steps.len() == 1, steps[0]), steps))
    }));
    found.sort();
    let steps = found.into_iter().flat_map(|(_, steps)| steps.iter().take(MAX_COPIES));
    steps.copied().take(MAX_MATCHES).collect()
}

/// Returns the first step with a log line between two matches on the same node, for the closest such pairs. A program rarely
/// names the request when it logs why it tries again.
fn lines_between(run: &RunTrace, texts: &[Text<'_>], matches: &[EventId]) -> Vec<EventId> {
    let place = |step: EventId| run.event(step).place;
    let sorted = BTreeSet::from_iter(matches.iter().map(|step| (place(*step), *step)));
    let pairs = sorted.iter().zip(sorted.iter().skip(1)).filter(|(from, to)| from.0 == to.0);
    let mut lines = Vec::from_iter(pairs.filter_map(|(&(node, from), &(_, to))| {
        let mut logged = texts.iter().filter(|it| it.is_logged && place(it.step) == node);
        Some((to.0 - from.0, logged.find(|it| from < it.step && it.step < to)?.step))
    }));
    lines.sort();
    lines.into_iter().take(MAX_LINES).map(|(_, step)| step).collect()
}

/// Whether a step of a Linux program shows nothing that the program itself has received, sent, written or logged.
pub(super) fn is_silent(run: &RunTrace, step: EventId) -> bool {
    let event = run.event(step);
    let has_input = match event.what {
        EventKind::Received(id) => !has_no_data(run.message(id)),
        EventKind::Timer(_) => false,
        _ => true,
    };
    !has_input
        && event.effects.iter().all(|effect| match effect {
            Effect::Sent(id) => has_no_data(run.message(*id)),
            _ => matches!(effect, Effect::SetTimer { .. } | Effect::CancelTimer { .. }),
        })
}
