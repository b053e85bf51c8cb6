//! Converts the YAML library's errors, and computes the edits that fix them.

use std::ops::Range;

use serde_saphyr::granit_parser::ErrorKind;
use serde_saphyr::{DefaultMessageFormatter, Error, ExternalMessageSource, MessageFormatter as _};

use super::{TextEdit, YamlErrorKind, YamlSyntaxError, bytes};
use crate::correction;

/// The delimiter of a Markdown code block.
const FENCE: &str = "```";

pub(super) fn explain(text: &str, error: &Error) -> YamlSyntaxError {
    let error = error.without_snippet();
    let span = error.location().map_or(0..0, |location| bytes(text, &location));
    let kind = classify(error, text.split_at(span.start));
    YamlSyntaxError { correction: correct(&kind, text, &span), span, kind }
}

/// `around` is the text before the error, and the rest.
fn classify(error: &Error, around: (&str, &str)) -> YamlErrorKind {
    let other = || YamlErrorKind::Other(DefaultMessageFormatter.format_message(error).into());
    match error {
        Error::AliasError { error, .. } => classify(error, around),
        Error::AliasReplayLimitExceeded { .. } => YamlErrorKind::TooLargeWithAliases,
        Error::Budget { .. } => YamlErrorKind::TooLarge,
        Error::DuplicateMappingKey { key, .. } => YamlErrorKind::DuplicateKey(key.clone()),
        Error::MultipleDocuments { .. } => YamlErrorKind::SecondDocument,
        Error::RecursiveReferencesRequireWeakTypes { .. } => YamlErrorKind::RecursiveAlias,
        Error::UnknownAnchor { .. } => YamlErrorKind::UndefinedAnchor,
        Error::UnsupportedTag { .. } => YamlErrorKind::Tag,
        Error::ExternalMessage { source, .. } => match &**source {
            ExternalMessageSource::Parser(error) => {
                classify_syntax(error.kind(), around).unwrap_or_else(other)
            }
            _ => other(),
        },
        _ => other(),
    }
}

fn classify_syntax(kind: &ErrorKind, (before, rest): (&str, &str)) -> Option<YamlErrorKind> {
    let line = before.rsplit('\n').next().unwrap_or_default();
    Some(match kind {
        ErrorKind::BlockSequenceEntryNotAllowed => YamlErrorKind::MisplacedEntry,
        ErrorKind::ExpectedBlockSequenceEntry => YamlErrorKind::MisalignedEntry,
        ErrorKind::InvalidColonPlacement => {
            YamlErrorKind::KeyInOpenBracket(correction::open_brackets(before).pop())
        }
        ErrorKind::InvalidQuotedScalarIndent => YamlErrorKind::EarlierUnclosedQuote,
        ErrorKind::MappingValueNotAllowed if line.contains(": ") => YamlErrorKind::SecondColon,
        ErrorKind::MappingValueNotAllowed => YamlErrorKind::MisplacedKey,
        ErrorKind::RecursionLimitExceeded => YamlErrorKind::TooDeep,
        ErrorKind::TabNotAllowed | ErrorKind::TabInBlockIndentation => YamlErrorKind::Tab,
        ErrorKind::UnclosedFlowCollection { .. } => YamlErrorKind::UnclosedBracket,
        ErrorKind::UnclosedQuotedScalar => YamlErrorKind::UnclosedQuote,
        ErrorKind::UnexpectedCharacter { .. } if rest.starts_with(FENCE) => {
            YamlErrorKind::CodeFence
        }
        ErrorKind::UnexpectedCharacter { .. } => YamlErrorKind::ReservedCharacter,
        ErrorKind::UnknownQuotedScalarEscape => YamlErrorKind::UnknownEscape,
        ErrorKind::UnsupportedYamlMajorVersion => YamlErrorKind::Directive,
        _ => return None,
    })
}

fn correct(kind: &YamlErrorKind, text: &str, span: &Range<usize>) -> Vec<TextEdit> {
    match kind {
        YamlErrorKind::CodeFence => correction::without_lines(text, |line| line.starts_with(FENCE)),
        YamlErrorKind::Directive => correction::without_directives(text),
        YamlErrorKind::DuplicateKey(_) => correction::without_block(text, span),
        YamlErrorKind::EarlierUnclosedQuote | YamlErrorKind::UnclosedQuote => {
            correction::with_closed_quote(text, span)
        }
        YamlErrorKind::KeyInOpenBracket(_) => correction::with_closed_line(text, span),
        YamlErrorKind::MisalignedEntry => correction::in_the_entry_above(text, span),
        YamlErrorKind::MisplacedEntry => correction::on_a_line_of_its_own(text, span),
        YamlErrorKind::MisplacedKey => correction::indented_as_above(text, span),
        YamlErrorKind::ReservedCharacter => correction::with_quotes(text, span),
        YamlErrorKind::SecondColon => correction::with_quoted_value(text, span),
        YamlErrorKind::SecondDocument => correction::without_second_document(text, span),
        YamlErrorKind::Tab => correction::without_tabs(text, span),
        YamlErrorKind::Tag => correction::without_tag(text, span),
        YamlErrorKind::UnclosedBracket => correction::with_closed_brackets(text),
        YamlErrorKind::UnknownEscape => correction::with_plain_backslash(text, span),
        YamlErrorKind::InvalidKey
        | YamlErrorKind::Other(_)
        | YamlErrorKind::RecursiveAlias
        | YamlErrorKind::TooDeep
        | YamlErrorKind::TooLarge
        | YamlErrorKind::TooLargeWithAliases
        | YamlErrorKind::UndefinedAnchor => Vec::new(),
    }
}
