//! SVG charts of the measurements in a scenario matrix.

#![expect(clippy::float_arithmetic, reason = "these are drawings")]

use std::ops::Range;

use super::grid::heading;
use plotters::coord::Shift;
use plotters::coord::ranged1d::{DefaultFormatting, KeyPointHint, Ranged};
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use sim_core::Duration;

use crate::report::figures::EstimateReport;
use crate::report::grid::MatrixRow;
use sim_record::measures::estimate::DisplayUnit;
use sim_scenario::Matrix;
use sim_text::durations::rough;

/// Returns the file names of the charts of a measurement's values and of its distribution.
pub fn file_names(measure: &str) -> [String; 2] {
    [format!("{measure}.svg"), format!("{measure}_within.svg")]
}

/// Draws the charts for the measurement named `measure`. Returns the file name and contents of each chart.
pub fn drawings(
    matrix: &Matrix,
    rows: &[MatrixRow<'_>],
    measure: &str,
) -> anyhow::Result<Vec<(String, String)>> {
    let [of_values, of_distribution] = file_names(measure);
    let mut drawings = vec![(of_values, values(matrix, rows, measure)?)];
    let has_lengths =
        |row: &MatrixRow<'_>| row.of(measure).is_some_and(|estimate| estimate.within.len() > 1);
    // Skip the distribution chart if it would have more lines than there are colours to distinguish them.
    if rows.len() <= COLOURS.len() && rows.iter().any(has_lengths) {
        drawings.push((of_distribution, within(matrix, rows, measure)?));
    }
    Ok(drawings)
}

/// Plots a measurement against the first axis of the scenario matrix. The chart has one line for each combination of
/// values on the remaining axes.
fn values(matrix: &Matrix, rows: &[MatrixRow<'_>], measure: &str) -> anyhow::Result<String> {
    let (categories, lines) = lines(rows, measure);
    let cells = || lines.iter().flat_map(|line| line.cells.iter().map(|(_, cell)| *cell));
    let ends = |cell: &EstimateReport| [cell.value, cell.high, cell.law.map(|law| law.value)];
    let highest = cells().flat_map(ends).flatten().fold(0.0, f64::max);
    let Some(first) = cells().next() else { anyhow::bail!("there is nothing to draw") };
    let scale = DisplayUnit::of(first.sort, highest);
    let source = cells().find_map(|cell| cell.law).map(|law| law.source);

    let mut text = String::new();
    {
        let page = SVGBackend::with_string(&mut text, SIZE).into_drawing_area();
        page.fill(&WHITE)?;
        let top = if highest > 0.0 { highest * scale.factor * 1.05 } else { 1.0 };
        let mut chart =
            beside_legend(&page).build_cartesian_2d(CategoryAxis(categories.len()), 0.0..top)?;
        let unit = if scale.unit.is_empty() { String::new() } else { format!(" ({})", scale.unit) };
        chart
            .configure_mesh()
            .disable_x_mesh()
            .bold_line_style(GRID)
            .light_line_style(TRANSPARENT)
            .x_desc(matrix.axes.first().map_or("", String::as_str))
            .y_desc(format!("{}{unit}", heading(measure, rows)))
            .x_label_formatter(&|position| categories[*position as usize].into())
            .y_label_formatter(&|value| short(*value))
            .label_style(FONT)
            .axis_desc_style(FONT)
            .draw()?;
        for (line, colour) in lines.iter().zip(COLOURS.iter().cycle()) {
            let at = |position: usize, value: f64| (position as f64, value * scale.factor);
            let each = || line.cells.iter().copied();
            let law = each().filter_map(|(position, cell)| Some(at(position, cell.law?.value)));
            let measured = || each().filter_map(|(position, cell)| Some(at(position, cell.value?)));
            // The line shows the theoretical prediction if there is one, and otherwise connects the measurements.
            let drawn: Vec<_> = if source.is_some() { law.collect() } else { measured().collect() };
            chart.draw_series(LineSeries::new(drawn, colour.stroke_width(2)))?;
            chart.draw_series(measured().map(|at| Circle::new(at, 3, colour.filled())))?;
            chart.draw_series(each().filter_map(|(position, cell)| {
                let ends = [cell.low?, cell.value?, cell.high?].map(|value| at(position, value).1);
                let [low, value, high] = ends;
                Some(ErrorBar::new_vertical(position as f64, low, value, high, colour.filled(), 8))
            }))?;
        }
        let mut legend = Legend::on(&page);
        if matrix.axes.len() > 1 {
            legend.lines(&matrix.axes[1..], lines.iter().map(|line| line.name.as_str()))?;
        }
        legend.add_entry("measured, 95 %", LegendSymbol::Point)?;
        source.map_or(Ok(()), |source| legend.add_entry(source, LegendSymbol::Line(GREY)))?;
        page.present()?;
    }
    Ok(text)
}

/// Plots the cumulative distribution of a duration, with one line for each cell of the matrix.
fn within(matrix: &Matrix, rows: &[MatrixRow<'_>], measure: &str) -> anyhow::Result<String> {
    let lines = || rows.iter().filter_map(|row| Some((row, &row.of(measure)?.within)));
    let lengths = || lines().flat_map(|(_, within)| within.iter().map(|(length, _)| *length));
    let ends = lengths().fold(f64::MAX, f64::min).max(1e-9)..lengths().fold(1e-9, f64::max);
    // Ticks are placed at powers of the base. A narrow range contains too few powers of two, so use a smaller base in
    // that case.
    let base = if ends.end < 8.0 * ends.start { 1.1 } else { 2.0 };

    let mut text = String::new();
    {
        let page = SVGBackend::with_string(&mut text, SIZE).into_drawing_area();
        page.fill(&WHITE)?;
        let mut chart =
            beside_legend(&page).build_cartesian_2d(ends.log_scale().base(base), 0.0..100.0)?;
        chart
            .configure_mesh()
            .bold_line_style(GRID)
            .light_line_style(TRANSPARENT)
            .x_labels(12)
            .x_desc("within")
            .y_desc(format!("{} (%)", heading(measure, rows)))
            .x_label_formatter(&|secs| rough(Duration::from_nanos((secs * 1e9).round() as u64)))
            .y_label_formatter(&|value| short(*value))
            .label_style(FONT)
            .axis_desc_style(FONT)
            .draw()?;
        for ((_, within), colour) in lines().zip(&COLOURS) {
            let mut before = 0.0;
            let steps = within.iter().flat_map(|(length, share)| {
                let share = share * 100.0;
                [(*length, std::mem::replace(&mut before, share)), (*length, share)]
            });
            chart.draw_series(LineSeries::new(steps, colour.stroke_width(2)))?;
        }
        let names: Vec<String> = lines().map(|(row, _)| row.cell.labels.join(", ")).collect();
        Legend::on(&page).lines(&matrix.axes, names.iter().map(String::as_str))?;
        page.present()?;
    }
    Ok(text)
}

/// One line in a chart. It connects the matrix cells that differ only in their value on the first axis.
struct ChartLine<'a> {
    name: String,
    /// The cells on this line, each paired with its position along the x axis.
    cells: Vec<(usize, &'a EstimateReport)>,
}

/// Groups the rows into chart lines. Returns the labels for the x axis, and the lines.
fn lines<'a>(rows: &'a [MatrixRow<'_>], measure: &str) -> (Vec<&'a str>, Vec<ChartLine<'a>>) {
    let (mut categories, mut lines): (Vec<&str>, Vec<ChartLine<'_>>) = (Vec::new(), Vec::new());
    for row in rows {
        let Some((value, others)) = row.cell.labels.split_first() else { continue };
        let Some(figures) = row.of(measure) else { continue };
        let position = categories.iter().position(|known| known == value).unwrap_or_else(|| {
            categories.push(value);
            categories.len() - 1
        });
        let (name, cell) = (others.join(", "), (position, figures));
        match lines.iter_mut().find(|line| line.name == name) {
            Some(line) => line.cells.push(cell),
            None => lines.push(ChartLine { name, cells: vec![cell] }),
        }
    }
    (categories, lines)
}

type Canvas<'a> = DrawingArea<SVGBackend<'a>, Shift>;

/// Returns a chart builder that leaves room for a legend on the right.
fn beside_legend<'a, 'b>(page: &'a Canvas<'b>) -> ChartBuilder<'a, 'b, SVGBackend<'b>> {
    let mut chart = ChartBuilder::on(page);
    chart.margin(16).margin_right(LEGEND).x_label_area_size(48).y_label_area_size(64);
    chart
}

/// Draws a chart's legend, one entry at a time from top to bottom.
struct Legend<'a, 'b> {
    page: &'a Canvas<'b>,
    y: i32,
}

enum LegendSymbol {
    None,
    Line(RGBColor),
    Point,
}

impl<'a, 'b> Legend<'a, 'b> {
    const fn on(page: &'a Canvas<'b>) -> Self {
        Self { page, y: 28 }
    }

    /// Adds a legend entry for each line in the chart, under a heading that names the matrix axes on which the lines
    /// differ.
    fn lines<'n>(
        &mut self,
        axes: &[String],
        names: impl Iterator<Item = &'n str>,
    ) -> anyhow::Result<()> {
        self.add_entry(&axes.join(", "), LegendSymbol::None)?;
        for (name, colour) in names.zip(COLOURS.iter().cycle()) {
            self.add_entry(name, LegendSymbol::Line(*colour))?;
        }
        self.y += 22;
        Ok(())
    }

    fn add_entry(&mut self, what: &str, mark: LegendSymbol) -> anyhow::Result<()> {
        let (left, y) = (i32::try_from(SIZE.0 - LEGEND)? + 16, self.y);
        let text = if matches!(mark, LegendSymbol::None) { left } else { left + 28 };
        match mark {
            LegendSymbol::None => {}
            LegendSymbol::Line(colour) => {
                let ends = vec![(left, y), (left + 20, y)];
                self.page.draw(&PathElement::new(ends, colour.stroke_width(2)))?;
            }
            LegendSymbol::Point => {
                self.page.draw(&Circle::new((left + 10, y), 3, GREY.filled()))?
            }
        }
        let style = FONT.into_text_style(self.page).pos(Pos::new(HPos::Left, VPos::Center));
        self.page.draw_text(what, &style, (text, y))?;
        self.y += 22;
        Ok(())
    }
}

/// Formats a number with up to four decimals and no trailing zeros.
fn short(value: f64) -> String {
    let text = format!("{value:.4}");
    text.trim_end_matches('0').trim_end_matches('.').into()
}

/// A chart axis with evenly spaced categories. The field is the number of categories.
struct CategoryAxis(usize);

impl Ranged for CategoryAxis {
    type FormatOption = DefaultFormatting;
    type ValueType = f64;

    fn map(&self, position: &f64, (from, to): (i32, i32)) -> i32 {
        let share = (position + 0.5) / self.0 as f64;
        from + (share * f64::from(to - from)).round() as i32
    }

    fn key_points<Hint: KeyPointHint>(&self, _: Hint) -> Vec<f64> {
        (0..self.0).map(|position| position as f64).collect()
    }

    fn range(&self) -> Range<f64> {
        -0.5..self.0 as f64 - 0.5
    }
}

const SIZE: (u32, u32) = (880, 480);
/// The width reserved for the legend.
const LEGEND: u32 = 210;
const FONT: (&str, u32) = ("sans-serif", 15);
const GREY: RGBColor = RGBColor(100, 100, 100);
const GRID: RGBColor = RGBColor(220, 220, 220);

/// A colour-blind-safe palette (Okabe and Ito 2008).
const COLOURS: [RGBColor; 7] = [
    RGBColor(0, 114, 178),
    RGBColor(213, 94, 0),
    RGBColor(0, 158, 115),
    RGBColor(204, 121, 167),
    RGBColor(230, 159, 0),
    RGBColor(86, 180, 233),
    RGBColor(0, 0, 0),
];
