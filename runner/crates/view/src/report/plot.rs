//! SVG charts of the measurements in a scenario matrix.

#![expect(clippy::float_arithmetic, reason = "these are drawings")]

use std::ops::Range;

use plotters::coord::Shift;
use plotters::coord::ranged1d::{DefaultFormatting, KeyPointHint, Ranged};
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use sim_core::Duration;

use crate::report::figures::EstimateReport;
use crate::report::grid::Row;
use sim_record::estimate::Scale;
use sim_scenario::Matrix;
use sim_text::durations::rough;

/// Draws the charts for a quantity, and returns their file names and contents.
pub fn drawings(
    matrix: &Matrix,
    rows: &[Row<'_>],
    measure: &str,
) -> anyhow::Result<Vec<(String, String)>> {
    let mut drawings = vec![(format!("{measure}.svg"), values(matrix, rows, measure)?)];
    let has_lengths =
        |row: &Row<'_>| row.of(measure).is_some_and(|estimate| estimate.within.len() > 1);
    // With more lines than colours, the lines could not be told apart.
    if rows.len() <= COLOURS.len() && rows.iter().any(has_lengths) {
        drawings.push((format!("{measure}_within.svg"), within(matrix, rows, measure)?));
    }
    Ok(drawings)
}

/// Plots a quantity against the first matrix axis, with one line for each combination of the other axes.
fn values(matrix: &Matrix, rows: &[Row<'_>], measure: &str) -> anyhow::Result<String> {
    let (places, lines) = lines(rows, measure);
    let cells = || lines.iter().flat_map(|line| line.cells.iter().map(|(_, cell)| *cell));
    let ends = |cell: &EstimateReport| [cell.value, cell.high, cell.law.map(|law| law.value)];
    let highest = cells().flat_map(ends).flatten().fold(0.0, f64::max);
    let Some(first) = cells().next() else { anyhow::bail!("there is nothing to draw") };
    let scale = Scale::of(first.sort, highest);
    let source = cells().find_map(|cell| cell.law).map(|law| law.source);

    let mut text = String::new();
    {
        let page = SVGBackend::with_string(&mut text, SIZE).into_drawing_area();
        page.fill(&WHITE)?;
        let top = if highest > 0.0 { highest * scale.factor * 1.05 } else { 1.0 };
        let mut chart =
            beside_legend(&page).build_cartesian_2d(CategoryAxis(places.len()), 0.0..top)?;
        let unit = if scale.unit.is_empty() { String::new() } else { format!(" ({})", scale.unit) };
        chart
            .configure_mesh()
            .disable_x_mesh()
            .bold_line_style(GRID)
            .light_line_style(TRANSPARENT)
            .x_desc(matrix.axes.first().map_or("", String::as_str))
            .y_desc(format!("{measure}{unit}"))
            .x_label_formatter(&|place| places[*place as usize].into())
            .y_label_formatter(&|value| short(*value))
            .label_style(FONT)
            .axis_desc_style(FONT)
            .draw()?;
        for (line, colour) in lines.iter().zip(COLOURS.iter().cycle()) {
            let at = |place: usize, value: f64| (place as f64, value * scale.factor);
            let each = || line.cells.iter().copied();
            let law = each().filter_map(|(place, cell)| Some(at(place, cell.law?.value)));
            let measured = || each().filter_map(|(place, cell)| Some(at(place, cell.value?)));
            // The line shows the theoretical prediction if there is one, and otherwise connects the measurements.
            let drawn: Vec<_> = if source.is_some() { law.collect() } else { measured().collect() };
            chart.draw_series(LineSeries::new(drawn, colour.stroke_width(2)))?;
            chart.draw_series(measured().map(|at| Circle::new(at, 3, colour.filled())))?;
            chart.draw_series(each().filter_map(|(place, cell)| {
                let ends = [cell.low?, cell.value?, cell.high?].map(|value| at(place, value).1);
                let [low, value, high] = ends;
                Some(ErrorBar::new_vertical(place as f64, low, value, high, colour.filled(), 8))
            }))?;
        }
        let mut legend = Legend::on(&page);
        if matrix.axes.len() > 1 {
            legend.lines(&matrix.axes[1..], lines.iter().map(|line| line.name.as_str()))?;
        }
        legend.say("measured, 95 %", Mark::Point)?;
        source.map_or(Ok(()), |source| legend.say(source, Mark::Line(GREY)))?;
        page.present()?;
    }
    Ok(text)
}

/// The cumulative distribution of durations, with a line for each cell.
fn within(matrix: &Matrix, rows: &[Row<'_>], measure: &str) -> anyhow::Result<String> {
    let lines = || rows.iter().filter_map(|row| Some((row, &row.of(measure)?.within)));
    let lengths = || lines().flat_map(|(_, within)| within.iter().map(|(length, _)| *length));
    let ends = lengths().fold(f64::MAX, f64::min).max(1e-9)..lengths().fold(1e-9, f64::max);
    // A narrow range contains too few powers of two to use as ticks.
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
            .y_desc(format!("{measure} (%)"))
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

/// The cells that differ only on the first axis.
struct Line<'a> {
    name: String,
    /// Each cell with the position of its value on the first axis.
    cells: Vec<(usize, &'a EstimateReport)>,
}

/// The values of the first axis, and the lines.
fn lines<'a>(rows: &'a [Row<'_>], measure: &str) -> (Vec<&'a str>, Vec<Line<'a>>) {
    let (mut places, mut lines): (Vec<&str>, Vec<Line<'_>>) = (Vec::new(), Vec::new());
    for row in rows {
        let Some((value, others)) = row.cell.labels.split_first() else { continue };
        let Some(figures) = row.of(measure) else { continue };
        let place = places.iter().position(|known| known == value).unwrap_or_else(|| {
            places.push(value);
            places.len() - 1
        });
        let (name, cell) = (others.join(", "), (place, figures));
        match lines.iter_mut().find(|line| line.name == name) {
            Some(line) => line.cells.push(cell),
            None => lines.push(Line { name, cells: vec![cell] }),
        }
    }
    (places, lines)
}

type Page<'a> = DrawingArea<SVGBackend<'a>, Shift>;

/// A chart that leaves room for a legend at its right.
fn beside_legend<'a, 'b>(page: &'a Page<'b>) -> ChartBuilder<'a, 'b, SVGBackend<'b>> {
    let mut chart = ChartBuilder::on(page);
    chart.margin(16).margin_right(LEGEND).x_label_area_size(48).y_label_area_size(64);
    chart
}

/// The legend of colours and marks, from the top down.
struct Legend<'a, 'b> {
    page: &'a Page<'b>,
    y: i32,
}

enum Mark {
    None,
    Line(RGBColor),
    Point,
}

impl<'a, 'b> Legend<'a, 'b> {
    const fn on(page: &'a Page<'b>) -> Self {
        Self { page, y: 28 }
    }

    /// Adds the names of the axes that distinguish the lines, and an entry for each line.
    fn lines<'n>(
        &mut self,
        axes: &[String],
        names: impl Iterator<Item = &'n str>,
    ) -> anyhow::Result<()> {
        self.say(&axes.join(", "), Mark::None)?;
        for (name, colour) in names.zip(COLOURS.iter().cycle()) {
            self.say(name, Mark::Line(*colour))?;
        }
        self.y += 22;
        Ok(())
    }

    fn say(&mut self, what: &str, mark: Mark) -> anyhow::Result<()> {
        let (left, y) = (i32::try_from(SIZE.0 - LEGEND)? + 16, self.y);
        let text = if matches!(mark, Mark::None) { left } else { left + 28 };
        match mark {
            Mark::None => {}
            Mark::Line(colour) => {
                let ends = vec![(left, y), (left + 20, y)];
                self.page.draw(&PathElement::new(ends, colour.stroke_width(2)))?;
            }
            Mark::Point => self.page.draw(&Circle::new((left + 10, y), 3, GREY.filled()))?,
        }
        let style = FONT.into_text_style(self.page).pos(Pos::new(HPos::Left, VPos::Center));
        self.page.draw_text(what, &style, (text, y))?;
        self.y += 22;
        Ok(())
    }
}

/// A number without trailing zeros.
fn short(value: f64) -> String {
    let text = format!("{value:.4}");
    text.trim_end_matches('0').trim_end_matches('.').into()
}

/// Equidistant positions for the values of the first axis.
struct CategoryAxis(usize);

impl Ranged for CategoryAxis {
    type FormatOption = DefaultFormatting;
    type ValueType = f64;

    fn map(&self, place: &f64, (from, to): (i32, i32)) -> i32 {
        let share = (place + 0.5) / self.0 as f64;
        from + (share * f64::from(to - from)).round() as i32
    }

    fn key_points<Hint: KeyPointHint>(&self, _: Hint) -> Vec<f64> {
        (0..self.0).map(|place| place as f64).collect()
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
