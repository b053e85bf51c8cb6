//! Wraps the lines of an explanation, and shortens its lists.

use super::INDENT;
use sim_search::explain::{RankedText, SourcePosition};
use sim_text::words::{WIDTH, many};

/// The number of lines after which the short explanation abbreviates a single message or value.
const MAX_WRAPPED: usize = 5;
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

    /// Omits the middle of a very long wrapped text. The end stays, because it says whether a message was delivered.
    pub(super) fn limited(self, mut lines: Vec<String>) -> Vec<String> {
        if lines.len() > self.limit(MAX_WRAPPED) {
            let middle = MAX_WRAPPED - 2..lines.len() - 1;
            let indent = lines[1].len() - lines[1].trim_start().len();
            let note = format!("{:indent$}{}", "", more(middle.len(), "line"));
            lines.splice(middle, [note]);
        }
        lines
    }
}

/// Says how many items were omitted.
pub(super) fn more(count: usize, noun: &str) -> String {
    format!("… {}", many(count as u64, &format!("more {noun}")))
}

fn columns(text: &str) -> usize {
    text.chars().count()
}

/// Writes `text` after `head`, and continues on further lines with a deeper indentation. Spaces within a line are
/// preserved, so that a table keeps its columns.
pub(super) fn hanging(head: &str, text: &str) -> Vec<String> {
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

/// Selects the best items whose total `cost` is within `budget`, and at least one. They keep their order.
pub(super) fn best(
    items: &[RankedText],
    mut budget: usize,
    cost: impl Fn(&RankedText) -> usize,
) -> Vec<&RankedText> {
    let mut order: Vec<usize> = (0..items.len()).collect();
    order.sort_by_key(|index| items[*index].rank);
    let first = order.first().copied();
    order.retain(|index| {
        let cost = cost(&items[*index]);
        let is_kept = cost <= budget || Some(*index) == first;
        budget = budget.saturating_sub(if is_kept { cost } else { 0 });
        is_kept
    });
    order.sort_unstable();
    order.into_iter().map(|index| &items[index]).collect()
}

/// Lists the best items that fit in `budget` characters after `head`, and counts the other ones.
pub(super) fn listed(head: &str, items: &[RankedText], budget: usize, noun: &str) -> Vec<String> {
    let shown = best(items, budget, |item| columns(&item.text.prose));
    let omitted = (shown.len() < items.len()).then(|| more(items.len() - shown.len(), noun));
    let mut lines: Vec<String> = Vec::new();
    for text in shown.into_iter().map(|item| &item.text.prose).chain(&omitted) {
        match lines.last_mut() {
            None => lines = hanging(head, text),
            Some(last) if columns(last) + 2 + columns(text) <= WIDTH => {
                *last = format!("{last}; {text}");
            }
            Some(_) => lines.extend(hanging(&" ".repeat(columns(head)), text)),
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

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
