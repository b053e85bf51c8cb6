//! Plain-text tables with aligned columns.

use anstyle::Style;

use crate::words::columns;

/// A table cell, with a single text style.
#[derive(Clone, Default, Debug)]
pub struct Cell {
    text: String,
    style: Style,
    minimum: usize,
}

impl Cell {
    /// Creates a cell with the given style.
    pub fn styled(text: impl Into<String>, style: Style) -> Self {
        Self { text: text.into(), style, minimum: 0 }
    }

    /// Makes the column at least this wide, even if all of its cells are narrower.
    pub fn at_least(self, minimum: usize) -> Self {
        Self { minimum, ..self }
    }

    fn width(&self) -> usize {
        columns(&self.text)
    }
}

impl<T: Into<String>> From<T> for Cell {
    fn from(text: T) -> Self {
        Self::styled(text, Style::new())
    }
}

/// Renders each row as a line. Every column is as wide as its widest cell, and columns are separated by two spaces.
pub fn aligned<R: AsRef<[Cell]>>(rows: &[R]) -> Vec<String> {
    let mut widths: Vec<usize> = Vec::new();
    for row in rows.iter().map(AsRef::as_ref) {
        widths.resize(widths.len().max(row.len()), 0);
        for (cell, width) in row.iter().zip(&mut widths) {
            *width = cell.width().max(cell.minimum).max(*width);
        }
    }
    rows.iter().map(|row| line(row.as_ref(), &widths)).collect()
}

fn line(row: &[Cell], widths: &[usize]) -> String {
    let mut line = String::new();
    let mut gap = 0;
    for (cell, width) in row.iter().zip(widths) {
        if !cell.text.is_empty() {
            line.push_str(&" ".repeat(gap));
            gap = 0;
            let style = cell.style;
            line.push_str(&format!("{style}{}{style:#}", cell.text));
        }
        gap += width - cell.width() + 2;
    }
    line
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_align_without_trailing_spaces() {
        let rows =
            [["a", "long", "x"], ["bcd", "", "y"], ["", "z", ""]].map(|row| row.map(Cell::from));
        assert_eq!(aligned(&rows), ["a    long  x", "bcd        y", "     z"]);
    }

    #[test]
    fn wide_characters_take_two_columns() {
        let rows = [["東京", "x"], ["Rom", "y"]].map(|row| row.map(Cell::from));
        assert_eq!(aligned(&rows), ["東京  x", "Rom   y"]);
    }
}
