//! Corrections of text that is not YAML. They see only lines, because there is no tree, and need to be right only where
//! the error is the only one.

use std::ops::Range;

use crate::read::Edit;

/// The line that contains the beginning of a span, without its line break.
fn line_at(text: &str, span: &Range<usize>) -> Range<usize> {
    let start = text[..span.start].rfind('\n').map_or(0, |newline| newline + 1);
    start..text[start..].find('\n').map_or(text.len(), |newline| start + newline)
}

/// The last line with text before this one.
fn line_above(text: &str, line: &Range<usize>) -> Option<Range<usize>> {
    let end = text[..line.start].trim_end().len();
    (end > 0).then(|| line_at(text, &(end - 1..end)))
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start_matches([' ', '\t']).len()
}

/// A line's code, without a comment.
fn code(line: &str) -> &str {
    line.split(" #").next().unwrap_or_default().trim_end()
}

fn indented(text: &str, line: &Range<usize>, columns: usize) -> Vec<Edit> {
    let blanks = indentation(&text[line.clone()]);
    vec![(line.start..line.start + blanks, " ".repeat(columns))]
}

/// This line begins in the same column as the one above.
pub(crate) fn indented_as_above(text: &str, span: &Range<usize>) -> Vec<Edit> {
    let line = line_at(text, span);
    let above = line_above(text, &line);
    above.map_or_else(Vec::new, |above| indented(text, &line, indentation(&text[above])))
}

/// The same, or two columns further right below a key without a value.
pub(crate) fn without_tabs(text: &str, span: &Range<usize>) -> Vec<Edit> {
    let line = line_at(text, span);
    let Some(above) = line_above(text, &line).map(|above| &text[above]) else { return Vec::new() };
    let deeper = if code(above).ends_with(':') { 2 } else { 0 };
    indented(text, &line, indentation(above) + deeper)
}

/// This line's key belongs to the list entry above.
pub(crate) fn in_the_entry_above(text: &str, span: &Range<usize>) -> Vec<Edit> {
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

/// `key: - value` on two lines.
pub(crate) fn on_a_line_of_its_own(text: &str, span: &Range<usize>) -> Vec<Edit> {
    let line = line_at(text, span);
    let column = indentation(&text[line]) + 2;
    vec![(span.start..span.start, format!("\n{}", " ".repeat(column)))]
}

/// A key goes with its value: its line, and those that are indented below it.
pub(crate) fn without_block(text: &str, span: &Range<usize>) -> Vec<Edit> {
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

pub(crate) fn without_lines(text: &str, is_one: impl Fn(&str) -> bool) -> Vec<Edit> {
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

pub(crate) fn without_directives(text: &str, _: &Range<usize>) -> Vec<Edit> {
    without_lines(text, |line| line.starts_with('%'))
}

/// The first document stays.
pub(crate) fn without_second_document(text: &str, span: &Range<usize>) -> Vec<Edit> {
    let start = text[..span.start].rfind("\n---").map(|newline| newline + 1);
    start.map_or_else(Vec::new, |start| vec![(start..text.len(), String::new())])
}

/// The brackets that are still open after a text, each with its line. Brackets in quotes are counted too: they are rare.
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

/// All brackets that are open at the end are closed there.
pub(crate) fn with_closed_brackets(text: &str, _: &Range<usize>) -> Vec<Edit> {
    let end = text.trim_end().len();
    vec![(end..end, closing(&open_brackets(text)))]
}

/// The brackets that are open before this place are closed at the end of their line.
pub(crate) fn with_closed_line(text: &str, span: &Range<usize>) -> Vec<Edit> {
    let open = open_brackets(&text[..span.start]);
    let Some((_, number)) = open.first() else { return Vec::new() };
    let start: usize = text.split_inclusive('\n').take(number - 1).map(str::len).sum();
    let end = start + code(&text[line_at(text, &(start..start))]).len();
    vec![(end..end, closing(&open))]
}

/// The last line before this place with a single quotation mark gets a second one.
pub(crate) fn with_closed_quote(text: &str, span: &Range<usize>) -> Vec<Edit> {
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

fn quoted(text: &str, value: Range<usize>) -> Vec<Edit> {
    let written = format!("'{}'", text[value.clone()].replace('\'', "''"));
    vec![(value, written)]
}

/// The value that begins here.
pub(crate) fn with_quotes(text: &str, span: &Range<usize>) -> Vec<Edit> {
    let rest = code(&text[span.start..line_at(text, span).end]);
    let in_brackets = !open_brackets(&text[..span.start]).is_empty();
    let end = rest.find([',', ']', '}']).filter(|_| in_brackets).unwrap_or(rest.len());
    quoted(text, span.start..span.start + rest[..end].trim_end().len())
}

/// The value behind the first colon of this line.
pub(crate) fn with_quoted_value(text: &str, span: &Range<usize>) -> Vec<Edit> {
    let line = line_at(text, span);
    let written = code(&text[line.clone()]);
    let value = written.find(": ").map(|colon| line.start + colon + 2..line.start + written.len());
    value.map_or_else(Vec::new, |value| quoted(text, value))
}

/// Each backslash of this line is one, and begins no escape.
pub(crate) fn with_plain_backslash(text: &str, span: &Range<usize>) -> Vec<Edit> {
    let line = line_at(text, span);
    vec![(line.clone(), text[line].replace('\\', "\\\\"))]
}

/// The word with ! before this place goes.
pub(crate) fn without_tag(text: &str, span: &Range<usize>) -> Vec<Edit> {
    let line = line_at(text, span);
    let Some(tag) = text[line.clone()].find('!').map(|mark| line.start + mark) else {
        return Vec::new();
    };
    let rest = &text[tag..line.end];
    let end = rest.find(' ').map_or(rest.len(), |blank| blank + 1);
    vec![(tag..tag + end, String::new())]
}
