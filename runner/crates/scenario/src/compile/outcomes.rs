//! Compiles the `expect` of a script line.

use sim_core::internal::client::Expectation;
use sim_core::internal::engine::{ProtocolMetadata, ResultId, ValueStore};
use sim_text::suggest;

use super::diagnostics::Diagnostics;
use crate::error::suggestion::{SuggestedFix, write};
use crate::read::de::Spanned;

/// The words that mean the same for every protocol. They take precedence over a reply that is spelt the same.
const OUTCOMES: [(&str, Expectation<ResultId>); 5] = [
    ("ok", Expectation::Success),
    ("answered", Expectation::Answered),
    ("refused", Expectation::Refused),
    ("no_reply", Expectation::NoReply),
    ("not_ok", Expectation::NotOk),
];

/// What users write when they mean `no_reply`.
const NO_REPLY: [&str; 11] = [
    "timeout",
    "time out",
    "timed out",
    "timedout",
    "times out",
    "no answer",
    "no response",
    "unanswered",
    "unavailable",
    "unknown",
    "unreachable",
];

/// Makes the rest of the text a reply, whatever it says.
const VALUE: &str = "value ";

fn outcome(text: &str) -> Option<Expectation<ResultId>> {
    OUTCOMES.iter().find(|(word, _)| *word == text).map(|(_, outcome)| *outcome)
}

/// Whether only a reply can meet the expectation `text`.
pub(super) fn needs_reply(text: &str) -> bool {
    outcome(text).is_none_or(|outcome| outcome.needs_reply())
}

/// Parses the text after `expect`. An error describes the protocol's replies.
pub fn parse_expectation(
    text: &str,
    metadata: &ProtocolMetadata,
    values: &mut dyn ValueStore,
) -> Result<Expectation<ResultId>, String> {
    let kind =
        || metadata.reply_kinds.iter().copied().find(|kind| *kind == text).map(Expectation::Kind);
    match outcome(text).or_else(kind) {
        Some(expectation) => Ok(expectation),
        None => {
            let reply = values.result(reply_in(text)).or_else(|syntax| {
                in_quotes(text, metadata)
                    .and_then(|quoted| values.result(&quoted).ok())
                    .ok_or(syntax)
            });
            reply.map(Expectation::Reply)
        }
    }
}

/// Quotes a reply that may be a value with spaces. YAML removes the quotes from `expect: "John Doe"`.
fn in_quotes(text: &str, metadata: &ProtocolMetadata) -> Option<String> {
    let reply = reply_in(text);
    let is_outcome = outcome(&text.replace(' ', "_")).is_some();
    let is_phrase = reply.contains(' ') && !is_outcome && !metadata.runs_programs;
    is_phrase.then(|| format!("\"{reply}\""))
}

fn reply_in(text: &str) -> &str {
    text.strip_prefix(VALUE).unwrap_or(text).trim()
}

pub(super) fn expected(
    diagnostics: &mut Diagnostics<'_>,
    metadata: &ProtocolMetadata,
    at: &Spanned<String>,
    requests: &[&str],
    values: &mut dyn ValueStore,
) -> Option<Expectation<ResultId>> {
    let text = at.value.as_deref()?;
    let mut replies = metadata.usage.requests.iter().flat_map(|request| request.replies);
    let is_declared = replies.any(|reply| reply_in(reply) == text);
    if outcome(text).is_some() && is_declared {
        let what = format!(
            "`{text}` has its general meaning here, and does not require the reply `{text}`"
        );
        diagnostics.warn(&at.span, what, write(format!("{VALUE}{text}")));
    }
    let is_written = requests.iter().any(|request| request.contains(text));
    let means_no_reply = NO_REPLY.contains(&text.to_lowercase().replace(['_', '-'], " ").as_str());
    let help = match parse_expectation(text, metadata, values) {
        Ok(reply @ Expectation::Reply(_)) => {
            // A store takes any word or phrase for a value, so its parser cannot notice a mistaken one.
            let is_free = !is_written && !is_declared && !text.starts_with(VALUE);
            let what = format!("`{text}` is read as a value, but no request writes it");
            let or_value = format!("`{VALUE}{text}` to require that reply");
            let mistake = match values.result(text) {
                _ if !is_free => None,
                _ if means_no_reply && values.result("any_word").is_ok() => {
                    Some(no_reply().or(or_value))
                }
                Err(syntax) => Some(suggestion(text, &syntax)),
                Ok(_) => None,
            };
            if let Some(help) = mistake {
                diagnostics.refuse_unless_drawn(&at.span, what, help);
                return diagnostics.is_drawn.then_some(reply);
            }
            let Some(word) = misspelt(text, metadata, requests) else { return Some(reply) };
            write(word).in_words(format!("did you mean `{word}`?"))
        }
        Ok(expectation) => return Some(expectation),
        Err(_) if means_no_reply => no_reply(),
        Err(syntax) => suggestion(text, &syntax),
    };
    let what =
        format!("`{}` is not a valid result for protocol `{}`", reply_in(text), metadata.name);
    diagnostics.reject(&at.span, what, help)
}

/// Returns the expectation that `text` is a misspelling of. In a store, any word is a possible reply, so a word only
/// counts as misspelt if no request contains it.
fn misspelt(text: &str, metadata: &ProtocolMetadata, requests: &[&str]) -> Option<&'static str> {
    let contains = |request: &str, word: &str| request.split_whitespace().any(|it| it == word);
    let is_word = |text: &str| text.chars().all(|letter| letter.is_alphabetic() || letter == '_');
    let usages = metadata.usage.requests;
    let mut declared = usages.iter().flat_map(|usage| usage.replies.iter().copied());
    // A reply that repeats a part of a request is only an example.
    let is_fixed =
        |reply: &&str| is_word(reply) && !usages.iter().any(|it| contains(it.request, reply));
    let known = OUTCOMES.map(|(word, _)| word).into_iter().chain(declared.clone().filter(is_fixed));
    let is_accounted_for = declared.any(|reply| reply_in(reply) == text)
        || requests.iter().any(|request| contains(request, text));
    if metadata.runs_programs || usages.is_empty() || !is_word(text) || is_accounted_for {
        return None;
    }
    suggest::closest(text, known).filter(|word| word.len().abs_diff(text.len()) <= 2)
}

fn no_reply() -> SuggestedFix {
    write("no_reply").in_words("write `no_reply` for a request that times out")
}

fn suggestion(text: &str, syntax: &str) -> SuggestedFix {
    let (words, reply) = (OUTCOMES.map(|(word, _)| word), SuggestedFix::from_text(syntax));
    if text.starts_with(VALUE) {
        return reply;
    }
    match suggest::closest(text, words) {
        Some(word) => write(word).in_words(format!("did you mean `{word}`?")),
        None => reply.in_words(format!(
            "{syntax}. Any request can also expect {}",
            suggest::list(words, "or")
        )),
    }
}
