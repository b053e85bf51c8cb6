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
    asked: String,
    end: String,
}

impl OperationRow {
    pub(super) fn new(
        id: RequestId,
        invoked: HistoryTimestamp,
        ended: Option<HistoryTimestamp>,
        asked: String,
        end: String,
    ) -> Self {
        let millis = |moment: HistoryTimestamp| {
            let micros = moment.time.as_nanos() / 1_000;
            format!("{}.{:03}", micros / 1_000, micros % 1_000)
        };
        let (invoked, ended) = (millis(invoked), ended.map(millis));
        let interval = format!("{invoked}..{}", ended.unwrap_or_default());
        Self { id: id.to_string(), interval, asked, end }
    }
}

/// The widths of the first three columns. The last column takes the remaining space.
pub(super) struct ColumnWidths {
    id: usize,
    interval: usize,
    asked: usize,
}

impl ColumnWidths {
    pub(super) fn of<'a>(rows: impl Iterator<Item = &'a OperationRow> + Clone) -> Self {
        let widest = |of: fn(&OperationRow) -> &String| {
            rows.clone().map(|row| of(row).chars().count()).max().unwrap_or(0)
        };
        let (id, interval) = (widest(|row| &row.id), widest(|row| &row.interval));
        let left = COLUMNS.saturating_sub(id + interval + 8);
        let end = widest(|row| &row.end).min(left / 2);
        Self { id, interval, asked: widest(|row| &row.asked).min(left - end) }
    }

    pub(super) fn line(&self, f: &mut impl fmt::Write, row: &OperationRow) -> fmt::Result {
        let Self { id, interval, asked } = *self;
        let end = fit(&row.end, COLUMNS.saturating_sub(id + interval + asked + 8));
        let text = fit(&row.asked, asked);
        writeln!(f, "  {:id$}  {:interval$}  {text:asked$}  {end}", row.id, row.interval)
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
