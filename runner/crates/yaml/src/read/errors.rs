//! Translates the YAML library's errors into messages with suggested fixes.

use std::ops::Range;

use super::{TextEdit, YamlSyntaxError, bytes};
use crate::correction;

/// Rewords an error from the YAML library and adds a suggested fix.
pub(super) fn explain(text: &str, error: &serde_saphyr::Error) -> YamlSyntaxError {
    let error = error.without_snippet();
    let span = error.location().map_or(0..0, |location| bytes(text, &location));
    let message = error.to_string();
    let message = message.rfind(" at line ").map_or(message.as_str(), |end| &message[..end]);
    if let serde_saphyr::Error::DuplicateMappingKey { key, .. } = error {
        let key = key.as_deref().unwrap_or("this key");
        let help = "keys must be unique: remove this one or the earlier one";
        let correction = correction::without_block(text, &span);
        return YamlSyntaxError::new(span, format!("`{key}` is set twice"), help)
            .correct(correction);
    }
    if message.contains("illegal placement of ':'") {
        let help = match correction::open_brackets(&text[..span.start]).last() {
            Some((bracket, line)) => format!("close the `{bracket}` on line {line}"),
            None => "close the bracket that was opened earlier".into(),
        };
        let what = "unexpected key: an earlier bracket is still open";
        let correction = correction::with_closed_line(text, &span);
        return YamlSyntaxError::new(span, what, help).correct(correction);
    }
    if message.contains("mapping values are not allowed") {
        let line = text[..span.start].rsplit('\n').next().unwrap_or_default();
        return if line.contains(": ") {
            let help = "put a value that contains `: ` in quotes";
            let correction = correction::with_quoted_value(text, &span);
            YamlSyntaxError::new(span, "unexpected second `:` on this line", help)
                .correct(correction)
        } else {
            let help = "keys of the same block must start in the same column; is this line, or the one \
                 above, indented too far?";
            let correction = correction::indented_as_above(text, &span);
            YamlSyntaxError::new(span, "a key is not allowed here", help).correct(correction)
        };
    }
    if message.contains("unexpected character") && text[span.start..].starts_with(FENCE) {
        let help = "remove the lines with three backticks, which were probably copied from a Markdown \
             page";
        let correction = correction::without_lines(text, |line| line.starts_with(FENCE));
        return YamlSyntaxError::new(
            span,
            "a Markdown code fence is not allowed in a scenario",
            help,
        )
        .correct(correction);
    }
    let known = TRANSLATIONS.iter().find(|(part, ..)| message.contains(part));
    match known {
        Some((_, what, help, correct)) => {
            let correction = correct(text, &span);
            YamlSyntaxError::new(span, *what, *help).correct(correction)
        }
        None => {
            let help = "a scenario consists of YAML keys and values, as in `protocol: raft`";
            YamlSyntaxError::new(span, format!("this is not valid YAML: {message}"), help)
        }
    }
}

/// The delimiter of a Markdown code block.
const FENCE: &str = "```";

/// Describes how to reword one kind of YAML error. The elements are a substring to look for in the YAML library's
/// message, the replacement message, the help text, and a function that computes an automatic fix.
type ErrorTranslation =
    (&'static str, &'static str, &'static str, fn(&str, &Range<usize>) -> Vec<TextEdit>);

const TRANSLATIONS: [ErrorTranslation; 16] = [
    (
        "multiline quoted scalar",
        "a quote opened on an earlier line is not closed",
        "close it on the line where it starts",
        correction::with_closed_quote,
    ),
    (
        "tabs disallowed",
        "tabs cannot be used for indentation",
        "indent with spaces",
        correction::without_tabs,
    ),
    (
        "unclosed bracket",
        "this bracket is never closed",
        "close it with `]` or `}`",
        correction::with_closed_brackets,
    ),
    (
        "unclosed quote",
        "this quote is never closed",
        "close it on the same line",
        correction::with_closed_quote,
    ),
    (
        "did not find expected '-'",
        "this line's indentation does not match the list above",
        "align the keys of a list entry with its first key, after the `-`; align anything after \
         the list with the list's own key",
        correction::in_the_entry_above,
    ),
    (
        "block sequence entries are not allowed",
        "a list entry is not allowed here",
        "each list entry must start with `- ` on a new line",
        correction::on_a_line_of_its_own,
    ),
    (
        "multiple YAML documents",
        "a second YAML document starts here",
        "a file can hold only one scenario: move this one to its own file, and run both with \
         `sim run FOLDER`",
        correction::without_second_document,
    ),
    (
        "unknown anchor",
        "this alias refers to an undefined anchor",
        "define the anchor earlier in the file with `&name`",
        no_automatic_fix,
    ),
    (
        "recursive references",
        "this alias refers to itself",
        "write the value out in full",
        no_automatic_fix,
    ),
    (
        "unexpected character",
        "a value cannot start with this character",
        "put the value in quotes",
        correction::with_quotes,
    ),
    (
        "unknown escape",
        "this string contains an unknown escape sequence",
        "in double quotes write \\\\ for a backslash, or use single quotes",
        correction::with_plain_backslash,
    ),
    (
        "budget breached",
        "the scenario is too large",
        "the limits are 20_000 values and 64 levels",
        no_automatic_fix,
    ),
    (
        "recursion limit",
        "the scenario is nested too deeply",
        "the limit is 64 levels",
        no_automatic_fix,
    ),
    (
        "alias replay limit",
        "the scenario is too large once its YAML aliases are expanded",
        "the limits are 20_000 values and 64 levels",
        no_automatic_fix,
    ),
    (
        "unsupported YAML",
        "this directive is not supported",
        "remove the line that starts with `%`",
        correction::without_directives,
    ),
    (
        "unsupported tag",
        "tags are not supported",
        "remove the word that starts with `!`, or put it in quotes",
        correction::without_tag,
    ),
];

/// Returns no edits, for errors that cannot be fixed automatically.
const fn no_automatic_fix(_: &str, _: &Range<usize>) -> Vec<TextEdit> {
    Vec::new()
}
