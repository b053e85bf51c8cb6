//! Wraps the lines of an explanation, and shortens its lists. A text may come from a program, so it loses its control characters here.

use std::collections::BTreeSet;

use super::{INDENT, with_short_durations};
use crate::terminal;
use sim_search::explain::{RankedText, SourcePosition};
use sim_text::words::{self, WIDTH, many};

/// A list with a limit on its lines considers only this many of its best items.
const MAX_ITEMS: usize = 24;
/// The length to which a list with a limit on its lines shortens a forged message.
const MAX_FORGED_COLUMNS: usize = 3 * WIDTH / 2;
/// The least number of columns for text, however far it is indented.
const MIN_ROOM: usize = 20;

/// How much an explanation shows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Detail {
    /// Long lists are shortened, and the output says how much is missing.
    Brief,
    Full,
}

impl Detail {
    /// Returns `brief` for the short explanation, and otherwise no limit.
    pub(super) const fn limit(self, brief: usize) -> usize {
        match self {
            Self::Brief => brief,
            Self::Full => usize::MAX,
        }
    }
}

/// Omits the middle of a block that has more than `most` lines, which must be at least 3.
pub(super) fn limited(mut lines: Vec<String>, most: usize) -> Vec<String> {
    if lines.len() > most {
        let middle = most / 2..lines.len() - (most - 1) / 2;
        let note = format!("{INDENT}{INDENT}{}", more(middle.len(), "line"));
        lines.splice(middle, [note]);
    }
    lines
}

/// Shortens a text to `room` columns. The end stays, because it says whether a message was delivered, and so does the
/// arrow of a change.
fn elided(text: &str, room: usize) -> String {
    const ARROW: &str = " -> ";
    let part = |text: &str, room: usize| {
        let (length, end) = (columns(text), room / 3);
        if length <= room {
            return text.to_owned();
        }
        let start = text.chars().take(room.saturating_sub(end + 1));
        start.chain(['…']).chain(text.chars().skip(length - end)).collect()
    };
    let Some((old, new)) = text.split_once(ARROW) else { return part(text, room) };
    let room = room.saturating_sub(ARROW.len());
    let old = part(old, room - columns(new).min(room / 2));
    format!("{old}{ARROW}{}", part(new, room.saturating_sub(columns(&old))))
}

/// Lays out as much of `text` as fits in `most` lines.
pub(super) fn fitted(text: &str, most: usize, layout: impl Fn(&str) -> Vec<String>) -> Vec<String> {
    let (mut lines, mut room) = (layout(text), columns(text).min(most.saturating_mul(WIDTH)));
    let text = text.replace('\n', " ");
    while lines.len() > most && room > MIN_ROOM {
        room -= 2;
        lines = layout(&elided(&text, room));
    }
    lines
}

/// Says how many items were omitted.
pub(super) fn more(count: usize, noun: &str) -> String {
    format!("… {}", many(count as u64, &format!("more {noun}")))
}

fn columns(text: &str) -> usize {
    text.chars().count()
}

/// Wraps a text at its spaces.
pub(super) fn wrapped(text: &str, width: usize) -> Vec<String> {
    words::wrapped(&terminal::visible(text), width)
}

/// Writes `text` after `head`, and continues on further lines with a deeper indentation. Spaces within a line are
/// preserved, so that a table keeps its columns.
pub(super) fn hanging(head: &str, text: &str) -> Vec<String> {
    let text = terminal::visible(text);
    let indent = columns(head) + text.len() - text.trim_start_matches(' ').len() + INDENT.len();
    let (mut lines, mut head) = (Vec::new(), head.to_owned());
    for mut rest in text.split('\n') {
        loop {
            let room = WIDTH.saturating_sub(columns(&head)).max(MIN_ROOM);
            let end = match rest.char_indices().nth(room) {
                None => rest.len(),
                Some((end, ' ')) => end,
                Some((end, _)) => rest[..end].rfind(' ').filter(|at| *at > 0).unwrap_or(end),
            };
            lines.push(format!("{head}{}", &rest[..end]).trim_end().to_owned());
            (head, rest) = (" ".repeat(indent), rest[end..].trim_start());
            if rest.is_empty() {
                break;
            }
        }
    }
    lines
}

/// Adds a source position at the right margin of the last line, or below it if there is no room.
pub(super) fn with_position(mut lines: Vec<String>, at: Option<&SourcePosition>) -> Vec<String> {
    let Some(position) = at else { return lines };
    let near = if position.is_approximate { "near " } else { "" };
    let text =
        format!("  {near}{}{}", if position.is_only_here { "*" } else { "" }, position.short);
    let room = WIDTH.saturating_sub(columns(&text));
    let last = lines.pop_if(|last| columns(last) <= room).unwrap_or_default();
    lines.push(format!("{last:room$}{text}"));
    lines
}

/// Lists the best items that fit in `most` lines after `head`, in their original order, and counts the other ones.
/// Forged messages are listed even if they do not fit. Further lines are indented by `indent`.
pub(super) fn listed(head: &str, indent: usize, items: &[RankedText], most: usize) -> Vec<String> {
    let text = |item: &RankedText| match with_short_durations(&item.text.prose) {
        text if item.is_forged && most != usize::MAX => elided(&text, MAX_FORGED_COLUMNS),
        text => text,
    };
    let texts: Vec<String> = items.iter().map(text).collect();
    let layout = |shown: &[&str]| {
        let omitted =
            (shown.len() < items.len()).then(|| format!("… {} more", items.len() - shown.len()));
        packed(head, indent, shown.iter().copied().chain(omitted.as_deref()))
    };
    let select =
        |indices: &BTreeSet<usize>| indices.iter().map(|it| &*texts[*it]).collect::<Vec<_>>();
    if most == usize::MAX {
        return layout(&select(&(0..items.len()).collect()));
    }
    let mut order: Vec<usize> =
        (0..items.len()).filter(|it| items[*it].rank != RankedText::NOISE).collect();
    order.sort_by_key(|index| (!items[*index].is_forged, items[*index].rank));
    let Some(&best) = order.first() else { return Vec::new() };
    let required = order.iter().filter(|index| items[**index].is_forged).count().max(1);
    let mut shown: BTreeSet<usize> = order[..required].iter().copied().collect();
    for &index in order.iter().take(MAX_ITEMS).skip(required) {
        shown.insert(index);
        if layout(&select(&shown)).len() > most {
            shown.remove(&index);
        }
    }
    match shown.len() {
        1 => fitted(&texts[best], most, |text| layout(&[text])),
        _ => layout(&select(&shown)),
    }
}

/// Puts as many texts on each line as fit there whole.
fn packed<'a>(head: &str, indent: usize, texts: impl Iterator<Item = &'a str>) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for text in texts {
        match lines.last_mut() {
            None => lines = hanging(head, text),
            Some(last) if columns(last) + 2 + columns(text) <= WIDTH && !text.contains('\n') => {
                *last = format!("{last}; {}", terminal::visible(text));
            }
            Some(_) => lines.extend(hanging(&" ".repeat(indent), text)),
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_characters_become_spaces() {
        let text = "a\rb\u{9b}c\u{1b}d";
        assert_eq!([hanging("", text), wrapped(text, WIDTH)], [["a b c d"]; 2]);
        assert_eq!(packed("", 0, [text; 2].into_iter()), ["a b c d; a b c d"]);
    }

    #[test]
    fn a_shortened_change_keeps_its_path_its_arrow_and_its_end() {
        let text = format!("role Leader({0}) -> Candidate({0}) (end)", "é, ".repeat(100));
        let lines = fitted(&text, 1, |text| hanging(INDENT, text));
        assert_eq!(lines.len(), 1);
        assert!(["role Leader(", " -> Candidate(", "(end)"].iter().all(|it| lines[0].contains(it)));
    }

    #[test]
    fn a_limited_block_counts_the_lines_that_it_omits() {
        let lines: Vec<String> = (0..10).map(|it| it.to_string()).collect();
        assert_eq!(limited(lines.clone(), 4), ["0", "1", "    … 7 more lines", "9"]);
        assert_eq!(limited(lines.clone(), 10), lines);
    }

    #[test]
    fn wrapping_loses_nothing_and_stays_within_the_width() {
        let visible = |text: &str| text.split_whitespace().collect::<String>();
        for text in ["", " ", "a\nb", &"é".repeat(200), &"  Vote { term: 1 },".repeat(20)] {
            let lines = hanging("1.000ms A ", text);
            assert!(lines.iter().all(|line| columns(line) <= WIDTH), "{lines:#?}");
            assert_eq!(visible(&lines.concat()), format!("1.000msA{}", visible(text)));
        }
    }
}
