//! Suggests edits that fix YAML syntax errors. Invalid YAML has no parse tree, so these functions work on lines of
//! text. A suggestion only needs to be correct if the file has a single error.

use std::ops::Range;

use crate::read::TextEdit;

/// Returns the byte range of the line on which `span` starts, excluding the line break.
fn line_at(text: &str, span: &Range<usize>) -> Range<usize> {
    let start = text[..span.start].rfind('\n').map_or(0, |newline| newline + 1);
    start..text[start..].find('\n').map_or(text.len(), |newline| start + newline)
}

/// Returns the byte range of the nearest non-blank line above `line`.
fn line_above(text: &str, line: &Range<usize>) -> Option<Range<usize>> {
    let end = text[..line.start].trim_end().len();
    (end > 0).then(|| line_at(text, &(end..end)))
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start_matches([' ', '\t']).len()
}

/// Strips the trailing comment from a line.
fn code(line: &str) -> &str {
    line.split(" #").next().unwrap_or_default().trim_end()
}

fn indented(text: &str, line: &Range<usize>, columns: usize) -> Vec<TextEdit> {
    let blanks = indentation(&text[line.clone()]);
    vec![(line.start..line.start + blanks, " ".repeat(columns))]
}

/// Indents the offending line to match the line above.
pub(crate) fn indented_as_above(text: &str, span: &Range<usize>) -> Vec<TextEdit> {
    let line = line_at(text, span);
    let above = line_above(text, &line);
    above.map_or_else(Vec::new, |above| indented(text, &line, indentation(&text[above])))
}

/// Fixes a line that is indented with tabs. The line is indented with spaces to match the line above, or two spaces
/// further if the line above opens a block.
pub(crate) fn without_tabs(text: &str, span: &Range<usize>) -> Vec<TextEdit> {
    let line = line_at(text, span);
    let Some(above) = line_above(text, &line).map(|above| &text[above]) else { return Vec::new() };
    let deeper = if code(above).ends_with(':') { 2 } else { 0 };
    indented(text, &line, indentation(above) + deeper)
}

/// Indents the offending key so that it belongs to the preceding list entry.
pub(crate) fn in_the_entry_above(text: &str, span: &Range<usize>) -> Vec<TextEdit> {
    let line = line_at(text, span);
    let mut above = line_above(text, &line);
    while let Some(entry) = above {
        if let Some(dash) = text[entry.clone()].find("- ") {
            return indented(text, &line, dash + 2);
        }
        above = line_above(text, &entry);
    }
    Vec::new()
}

/// Splits `key: - value` into two lines.
pub(crate) fn on_a_line_of_its_own(text: &str, span: &Range<usize>) -> Vec<TextEdit> {
    let line = line_at(text, span);
    let column = indentation(&text[line]) + 2;
    vec![(span.start..span.start, format!("\n{}", " ".repeat(column)))]
}

/// Removes a key and its value, including any indented lines below it.
pub(crate) fn without_block(text: &str, span: &Range<usize>) -> Vec<TextEdit> {
    let line = line_at(text, span);
    let column = indentation(&text[line.clone()]);
    if !text[line.start..span.start].trim().is_empty() {
        return Vec::new();
    }
    let mut end = (line.end + 1).min(text.len());
    while let Some(next) = text[end..].split_inclusive('\n').next()
        && (indentation(next) > column || next.trim().is_empty())
    {
        end += next.len();
    }
    vec![(line.start..end, String::new())]
}

pub(crate) fn without_lines(text: &str, is_one: impl Fn(&str) -> bool) -> Vec<TextEdit> {
    let mut edits = Vec::new();
    let mut start = 0;
    for line in text.split_inclusive('\n') {
        if is_one(line.trim()) {
            edits.push((start..start + line.len(), String::new()));
        }
        start += line.len();
    }
    edits
}

pub(crate) fn without_directives(text: &str) -> Vec<TextEdit> {
    without_lines(text, |line| line.starts_with('%'))
}

/// Removes everything after the first document.
pub(crate) fn without_second_document(text: &str, span: &Range<usize>) -> Vec<TextEdit> {
    let start = text[..span.start].rfind("\n---").map(|newline| newline + 1);
    start.map_or_else(Vec::new, |start| vec![(start..text.len(), String::new())])
}

/// Returns the brackets that are still open at the end of `text`, with their line numbers. Brackets inside quotes are
/// rare, so they get no special treatment.
pub(crate) fn open_brackets(text: &str) -> Vec<(char, usize)> {
    let mut open = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        for c in code(line).chars() {
            match c {
                '[' | '{' => open.push((c, number)),
                ']' | '}' => drop(open.pop()),
                _ => {}
            }
        }
    }
    open
}

fn closing(open: &[(char, usize)]) -> String {
    open.iter().rev().map(|(bracket, _)| if *bracket == '[' { "]" } else { " }" }).collect()
}

/// Closes all open brackets at the end of the file.
pub(crate) fn with_closed_brackets(text: &str) -> Vec<TextEdit> {
    let end = text.trim_end().len();
    vec![(end..end, closing(&open_brackets(text)))]
}

/// Closes the brackets that are still open at the start of `span`. The closing brackets go at the end of the line that
/// contains the first unclosed bracket.
pub(crate) fn with_closed_line(text: &str, span: &Range<usize>) -> Vec<TextEdit> {
    let open = open_brackets(&text[..span.start]);
    let Some((_, number)) = open.first() else { return Vec::new() };
    let start: usize = text.split_inclusive('\n').take(number - 1).map(str::len).sum();
    let end = start + code(&text[line_at(text, &(start..start))]).len();
    vec![(end..end, closing(&open))]
}

/// Finds the nearest line at or above `span` that has an unmatched quote, and adds the closing quote.
pub(crate) fn with_closed_quote(text: &str, span: &Range<usize>) -> Vec<TextEdit> {
    let mut line = Some(line_at(text, span));
    while let Some(at) = line {
        let written = code(&text[at.clone()]);
        let mut marks = ['"', '\''].into_iter();
        if let Some(mark) = marks.find(|mark| written.matches(*mark).count() % 2 == 1) {
            let end = at.start + written.len();
            return vec![(end..end, mark.into())];
        }
        line = line_above(text, &at);
    }
    Vec::new()
}

fn quoted(text: &str, value: Range<usize>) -> Vec<TextEdit> {
    let written = format!("'{}'", text[value.clone()].replace('\'', "''"));
    vec![(value, written)]
}

/// Quotes the value that starts at `span`.
pub(crate) fn with_quotes(text: &str, span: &Range<usize>) -> Vec<TextEdit> {
    let rest = code(&text[span.start..line_at(text, span).end]);
    let in_brackets = !open_brackets(&text[..span.start]).is_empty();
    let end = rest.find([',', ']', '}']).filter(|_| in_brackets).unwrap_or(rest.len());
    quoted(text, span.start..span.start + rest[..end].trim_end().len())
}

/// Quotes everything after the first colon on the offending line.
pub(crate) fn with_quoted_value(text: &str, span: &Range<usize>) -> Vec<TextEdit> {
    let line = line_at(text, span);
    let written = code(&text[line.clone()]);
    let value = written.find(": ").map(|colon| line.start + colon + 2..line.start + written.len());
    value.map_or_else(Vec::new, |value| quoted(text, value))
}

/// Escapes every backslash on the offending line.
pub(crate) fn with_plain_backslash(text: &str, span: &Range<usize>) -> Vec<TextEdit> {
    let line = line_at(text, span);
    vec![(line.clone(), text[line].replace('\\', "\\\\"))]
}

/// Removes the `!tag` from the offending line.
pub(crate) fn without_tag(text: &str, span: &Range<usize>) -> Vec<TextEdit> {
    let line = line_at(text, span);
    let Some(tag) = text[line.clone()].find('!').map(|mark| line.start + mark) else {
        return Vec::new();
    };
    let rest = &text[tag..line.end];
    let end = rest.find(' ').map_or(rest.len(), |blank| blank + 1);
    vec![(tag..tag + end, String::new())]
}
