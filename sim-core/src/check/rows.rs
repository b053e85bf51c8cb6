//! Formats operations as a table for violation reports. The table fits in 80 columns, including indentation.

use std::fmt;

use crate::observe::history::HistoryTimestamp;
use crate::values::id::RequestId;

/// The maximum line width, which leaves room for four spaces of indentation.
pub(super) const COLUMNS: usize = 76;

/// A table row that describes one operation in four columns.
pub(super) struct OperationRow {
    id: String,
    interval: String,
    request: String,
    end: String,
}

impl OperationRow {
    pub(super) fn new(
        id: RequestId,
        invoked: HistoryTimestamp,
        ended: Option<HistoryTimestamp>,
        request: String,
        end: String,
    ) -> Self {
        let millis = |moment: HistoryTimestamp| {
            let micros = moment.time.as_nanos() / 1_000;
            format!("{}.{:03}", micros / 1_000, micros % 1_000)
        };
        let (invoked, ended) = (millis(invoked), ended.map(millis));
        let interval = format!("{invoked}..{}", ended.unwrap_or_default());
        Self { id: id.to_string(), interval, request, end }
    }
}

/// The widths of the first three columns. The last column takes the remaining space.
pub(super) struct ColumnWidths {
    id: usize,
    interval: usize,
    request: usize,
    /// The last column of every row.
    ends: Vec<String>,
}

impl ColumnWidths {
    pub(super) fn of<'a>(rows: impl Iterator<Item = &'a OperationRow> + Clone) -> Self {
        let widest = |of: fn(&OperationRow) -> &String| {
            rows.clone().map(|row| of(row).chars().count()).max().unwrap_or(0)
        };
        let (id, interval) = (widest(|row| &row.id), widest(|row| &row.interval));
        let left = COLUMNS.saturating_sub(id + interval + 8);
        let end = widest(|row| &row.end).min(left / 2);
        let request = widest(|row| &row.request).min(left - end);
        Self { id, interval, request, ends: rows.map(|row| row.end.clone()).collect() }
    }

    pub(super) fn line(&self, f: &mut impl fmt::Write, row: &OperationRow) -> fmt::Result {
        let Self { id, interval, request, ref ends } = *self;
        let end = fit_list(&row.end, ends, COLUMNS.saturating_sub(id + interval + request + 8));
        let text = fit(&row.request, request);
        writeln!(f, "  {:id$}  {:interval$}  {text:request$}  {end}", row.id, row.interval)
    }
}

/// Truncates `text` to `width` characters, ending with an ellipsis if anything was removed.
pub(super) fn fit(text: &str, width: usize) -> String {
    let mut short: String = text.chars().take(width).collect();
    if text.chars().nth(width).is_some() {
        short.pop();
        short.push('…');
    }
    short
}

/// Like [`fit`], but keeps the place where a list first differs from the most similar one in `others`. If there is no other
/// list, it keeps the end, where the latest elements are.
fn fit_list(text: &str, others: &[String], width: usize) -> String {
    let length = |text: &str| text.chars().count();
    let Some(list) = text.find('[').map(|at| at + 1).filter(|_| length(text) > width) else {
        return fit(text, width);
    };
    let (head, room) = (&text[..list], width.saturating_sub(length(&text[..list]) + 1));
    let mut elements = text.match_indices(' ').map(|(at, _)| at + 1).filter(|at| *at > list);
    let common_prefix = |other: &String| -> usize {
        let pairs = text.chars().zip(other.chars());
        pairs.take_while(|(one, other)| one == other).map(|(one, _)| one.len_utf8()).sum()
    };
    let lists = others.iter().filter(|other| *other != text && other.starts_with(head));
    let start = match lists.map(common_prefix).max() {
        Some(common) => {
            elements.rfind(|at| *at <= common && length(&text[*at..common]) >= room / 3)
        }
        // A reply with several lists is cut at its end, so that no element appears under another list's name.
        None if text[list..].contains('[') => None,
        None => elements.find(|at| length(&text[*at..]) <= room),
    };
    match start {
        Some(start) => fit(&format!("{head}…{}", &text[start..]), width),
        None => fit(text, width),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fitted<const N: usize>(lists: [&str; N]) -> [String; N] {
        let ends = lists.map(|list| format!("returned [{list}]"));
        ends.each_ref().map(|end| fit_list(end, &ends, 26).replace("returned ", ""))
    }

    #[test]
    fn long_lists_are_cut_around_their_first_difference() {
        let swapped =
            ["10 11 12 13 14 15 16 17 18 19 20 21", "10 11 12 13 14 15 17 16 18 19 20 21"];
        assert_eq!(fitted(swapped), ["[…14 15 16 17 18…", "[…14 15 17 16 18…"]);
        let prefix = ["10 11 12 13 14 15 16", "10 11 12 13 14 15 16 17"];
        assert_eq!(fitted(prefix), ["[…15 16]", "[…15 16 17]"]);
        let early = ["é 11 12 13 14 15 16", "è 11 12 13 14 15 16"];
        assert_eq!(fitted(early), ["[é 11 12 13 14 1…", "[è 11 12 13 14 1…"]);
    }

    #[test]
    fn a_single_list_keeps_its_latest_elements() {
        assert_eq!(fitted(["10 11 12 13 14 15 16"]), ["[…12 13 14 15 16]"]);
        assert_eq!(fitted(["10 11"]), ["[10 11]"]);
        assert_eq!(fitted(["10 11], y [12 13 14"]), ["[10 11], y [12 1…"]);
    }
}
