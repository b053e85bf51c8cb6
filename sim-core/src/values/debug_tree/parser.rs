//! Builds a [`DebugTree`]. Between lines, its structure is given by indentation, and within a line by brackets.

use std::str::Lines;

use super::DebugTree;

pub(super) const OPENING: [char; 3] = ['{', '(', '['];
pub(super) const CLOSING: [char; 3] = ['}', ')', ']'];

/// See [`DebugTree::parse`].
pub(super) fn lines(printed: &str) -> DebugTree<'_> {
    let mut lines = printed.lines();
    let mut parser = Parser { printed, next: lines.next().map(Line::of), lines, end: 0 };
    let mut values = Vec::new();
    while let Some(line) = parser.next_if(|_| true) {
        values.push(parser.value(line, false));
    }
    match <[_; 1]>::try_from(values) {
        Ok([value]) => value,
        // A handwritten `Debug` may print several lines without any brackets around them.
        Err(children) => DebugTree { children, ..leaf(("", ""), printed) },
    }
}

#[derive(Clone, Copy)]
struct Line<'a> {
    indentation: usize,
    text: &'a str,
}

impl<'a> Line<'a> {
    fn of(line: &'a str) -> Self {
        // Most of a deep line is indentation, which `trim_start` would decode one character at a time.
        let mut text = line;
        while let Some(rest) = text.strip_prefix("    ") {
            text = rest;
        }
        let text = text.trim_start();
        Self { indentation: line.len() - text.len(), text: text.trim_end() }
    }
}

/// Reads each line once, because a state can have thousands of lines and is parsed after every step.
struct Parser<'a> {
    printed: &'a str,
    next: Option<Line<'a>>,
    lines: Lines<'a>,
    /// The offset at which the latest consumed line ends.
    end: usize,
}

impl<'a> Parser<'a> {
    fn next_if(&mut self, is_wanted: impl FnOnce(&Line<'a>) -> bool) -> Option<Line<'a>> {
        let line = self.next.filter(is_wanted)?;
        self.end = line.text.as_ptr().addr() - self.printed.as_ptr().addr() + line.text.len();
        self.next = self.lines.next().map(Line::of);
        Some(line)
    }

    /// Parses the value that starts on `first`, which is the latest consumed line.
    fn value(&mut self, first: Line<'a>, is_in_map: bool) -> DebugTree<'a> {
        let start = self.end - first.text.len();
        let text = first.text.strip_suffix(',').unwrap_or(first.text);
        let named = match is_in_map {
            true => split_at_key(text),
            false => split_at_colon(text).filter(|(name, _)| is_label(name)),
        };
        let mut value = leaf(named.unwrap_or(("", text)), "");
        loop {
            while let Some(line) = self.next_if(|line| line.indentation > first.indentation) {
                value.children.push(self.value(line, value.head == "{"));
            }
            let closing = self.next_if(|line| {
                value.head.ends_with(OPENING)
                    && line.indentation == first.indentation
                    && line.text.starts_with(CLOSING)
            });
            let Some(closing) = closing else { break };
            value.tail = closing.text.trim_end_matches(',');
            // If this was a multi-line map key, its closing line also starts the entry's value, as in `): Vote {`.
            let Some((tail, head)) = split_at_colon(value.tail) else { break };
            value.tail = tail;
            value = DebugTree { name: value.short().into(), ..leaf(("", head), "") };
        }
        value.source = &self.printed[start..self.end];
        value
    }
}

/// Like `split_once(": ")`, which takes longer to prepare its search than to read a typical line.
fn split_at_colon(text: &str) -> Option<(&str, &str)> {
    let at = text.as_bytes().windows(2).position(|pair| matches!(pair, [b':', b' ']))?;
    Some((&text[..at], &text[at + 2..]))
}

/// Whether the text before a colon names a field. A handwritten `Debug` is not limited to identifiers.
fn is_label(text: &str) -> bool {
    !text.is_empty() && !text.contains(['"', '\'', ' ', '(', '{', '['])
}

/// Splits a map entry at the first colon that is outside brackets and quotes.
fn split_at_key(entry: &str) -> Option<(&str, &str)> {
    let (at, ..) = unquoted(entry).find(|&(_, byte, depth)| byte == b':' && depth == 0)?;
    Some((&entry[..at], entry[at..].strip_prefix(": ")?))
}

/// See [`DebugTree::split_line`].
pub(super) fn first_brackets(line: &str) -> Option<DebugTree<'_>> {
    let (mut head, mut children, mut start) = ("", Vec::new(), 0);
    for (at, byte, depth) in unquoted(line) {
        match (byte, depth) {
            (b'(' | b'[' | b'{', 0) => (head, start) = (&line[..=at], at + 1),
            (b',', 1) if line[at + 1..].starts_with(' ') => {
                children.push(item(&line[start..at]));
                start = at + 1;
            }
            (b')' | b']' | b'}', 1) => {
                children.push(item(&line[start..at]));
                let tail = &line[at..];
                return Some(DebugTree { children, tail, ..leaf(("", head), line) });
            }
            _ => {}
        }
    }
    None
}

/// Parses the text between two commas. It may be prose, so only an identifier counts as a name.
fn item(source: &str) -> DebugTree<'_> {
    let text = source.trim();
    let named = split_at_colon(text).filter(|(name, _)| is_identifier(name));
    leaf(named.unwrap_or(("", text)), source)
}

fn is_identifier(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|letter| letter.is_alphanumeric() || letter == '_')
}

/// Yields the bytes outside of strings, each with its offset and the number of brackets that are open before it.
fn unquoted(line: &str) -> impl Iterator<Item = (usize, u8, usize)> {
    let (mut depth, mut is_quoted, mut is_escaped) = (0_usize, false, false);
    line.bytes().enumerate().filter_map(move |(at, byte)| {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = true,
            b'"' => is_quoted = !is_quoted,
            _ if is_quoted => {}
            _ => {
                let before = depth;
                match byte {
                    b'(' | b'[' | b'{' => depth += 1,
                    b')' | b']' | b'}' => depth = depth.saturating_sub(1),
                    _ => {}
                }
                return Some((at, byte, before));
            }
        }
        None
    })
}

fn leaf<'a>((name, head): (&'a str, &'a str), source: &'a str) -> DebugTree<'a> {
    DebugTree { name: name.into(), head, children: Vec::new(), tail: "", source }
}
