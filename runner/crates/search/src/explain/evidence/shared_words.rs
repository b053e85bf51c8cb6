//! Finds the steps of Linux programs whose messages and log lines share [rare words](crate::rare_words) with a failure.

use std::collections::{BTreeMap, BTreeSet};

use sim_run::trace::run_trace::{Effect, EventId, RunTrace};

use crate::rare_words::{FailureWords, is_value};

/// The number of steps that are returned.
const MAX_STEPS: usize = 10;

/// A message that a step has sent, or a line that it has logged.
struct Text<'a> {
    step: EventId,
    text: &'a str,
    is_logged: bool,
}

/// Returns the steps, most relevant first.
pub(super) fn related_steps(run: &RunTrace, failure: &str) -> Vec<EventId> {
    let texts = texts(run);
    let steps_to_show = |copies: Vec<EventId>| match copies[..] {
        // A program rarely names the request when it logs why it tries again.
        [first, second, ..] => {
            let is_between = |it: &&Text<'_>| {
                it.is_logged
                    && (first..second).contains(&it.step)
                    && run.event(it.step).place == run.event(first).place
            };
            let reason = texts.iter().find(is_between).map(|it| it.step);
            [first, second].into_iter().chain(reason).collect()
        }
        _ => copies,
    };
    matches(&texts, failure).into_iter().flat_map(steps_to_show).take(MAX_STEPS).collect()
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

/// Returns the steps of each text that shares rare words with the failure. Texts with one of its values come first, and among
/// those the repeated ones, because a retry is suspicious.
fn matches(texts: &[Text<'_>], failure: &str) -> Vec<Vec<EventId>> {
    let failure = FailureWords::of(failure);
    let mut copies = BTreeMap::<&str, Vec<EventId>>::new();
    for text in texts.iter().filter(|it| !(it.is_logged && failure.quotes(it.text))) {
        copies.entry(text.text).or_default().push(text.step);
    }
    let shared = failure.shared_with(copies.keys().copied());
    let mut found = Vec::from_iter(shared.iter().map(|(text, words)| {
        let (steps, has_value) = (&copies[text], words.iter().any(|word| is_value(word)));
        ((!has_value, steps.len() == 1, steps[0]), steps)
    }));
    found.sort();
    found.into_iter().map(|(_, steps)| steps.clone()).collect()
}
