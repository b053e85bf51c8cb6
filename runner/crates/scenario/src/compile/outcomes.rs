//! Compiles the `expect` of a script line.

use sim_core::client::Expectation;
use sim_core::engine::{ProtocolMetadata, ResultId, ValueStore};
use sim_text::suggest;

use super::diagnostics::Diagnostics;
use crate::de::Spanned;
use crate::suggestion::{SuggestedFix, write};

/// The words that mean the same for every protocol. They take precedence over a reply that is spelt the same.
const OUTCOMES: [(&str, Expectation<ResultId>); 5] = [
    ("ok", Expectation::Success),
    ("answered", Expectation::Answered),
    ("refused", Expectation::Refused),
    ("no_reply", Expectation::NoReply),
    ("not_ok", Expectation::NotOk),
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
    facts: &ProtocolMetadata,
    terms: &mut dyn ValueStore,
) -> Result<Expectation<ResultId>, String> {
    let kind =
        || facts.reply_kinds.iter().copied().find(|kind| *kind == text).map(Expectation::Kind);
    match outcome(text).or_else(kind) {
        Some(expectation) => Ok(expectation),
        None => terms.result(reply_in(text)).map(Expectation::Reply),
    }
}

fn reply_in(text: &str) -> &str {
    text.strip_prefix(VALUE).unwrap_or(text).trim()
}

pub(super) fn expected(
    diagnostics: &mut Diagnostics<'_>,
    facts: &ProtocolMetadata,
    at: &Spanned<String>,
    terms: &mut dyn ValueStore,
) -> Option<Expectation<ResultId>> {
    let text = at.value.as_deref()?;
    let mut replies = facts.usage.requests.iter().flat_map(|request| request.replies);
    if outcome(text).is_some() && replies.any(|reply| reply_in(reply) == text) {
        let what = format!(
            "`{text}` has its general meaning here, and does not require the reply `{text}`"
        );
        diagnostics.warn(&at.span, what, write(format!("{VALUE}{text}")));
    }
    parse_expectation(text, facts, terms)
        .map_err(|syntax| {
            let what =
                format!("`{}` is not a valid result for protocol `{}`", reply_in(text), facts.name);
            diagnostics.error(&at.span, what, suggestion(text, &syntax));
        })
        .ok()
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
