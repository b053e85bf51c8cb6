//! Chooses how to plot the measurements of a scenario matrix.

#![expect(clippy::float_arithmetic, reason = "these are drawings")]

mod axis;
mod chart;
mod numbers;

use serde::Serialize;
use sim_run::measures::estimate::DisplayUnit;
use sim_run::measures::measure::QuantityKind;
use sim_scenario::Matrix;

use self::axis::Axis;
use self::chart::{COLOURS, Chart, Point, Series};
use super::figures::EstimateReport;
use super::grid::{MatrixRow, measures};

/// The height of a chart whose vertical axis shows numbers, in pixels.
const HEIGHT: u32 = 400;
/// The ratio between the largest and the smallest measurement from which a logarithmic scale is useful.
const WIDE_RANGE: f64 = 20.0;

/// A finished chart.
#[derive(Serialize)]
pub struct Plot {
    /// The quantity that the chart shows.
    #[serde(skip)]
    pub(super) measure: &'static str,
    file_name: String,
    description: String,
    svg: String,
}

impl Plot {
    /// Returns the name and the contents of the chart's file.
    pub fn file(&self) -> (String, String) {
        (self.file_name.clone(), self.svg.clone())
    }
}

/// Returns the file names of the charts of a measurement's values and of its distribution.
pub fn file_names(measure: &str) -> [String; 2] {
    [format!("{measure}.svg"), format!("{measure}_within.svg")]
}

/// Draws the charts of every measured quantity.
pub fn plots(matrix: &Matrix, rows: &[MatrixRow<'_>]) -> anyhow::Result<Vec<Plot>> {
    let mut plots = Vec::new();
    for measure in measures(rows) {
        let cells = rows.iter().filter_map(|row| Some((&row.cell.labels[..], row.of(measure)?)));
        let data = Measurements { name: measure, axes: &matrix.axes, cells: cells.collect() };
        let charts = [Some(data.values()), data.distribution()];
        for (file_name, chart) in file_names(measure).into_iter().zip(charts) {
            let Some(chart) = chart else { continue };
            let description = format!("A plot of {} against {}", chart.y.title, chart.x.title);
            plots.push(Plot { measure, file_name, description, svg: chart.svg()? });
        }
    }
    Ok(plots)
}

/// The measurements of one quantity.
struct Measurements<'a> {
    name: &'a str,
    axes: &'a [String],
    /// The labels and the estimate of each cell that measured the quantity. There is at least one.
    cells: Vec<(&'a [String], &'a EstimateReport)>,
}

/// The name of a series, and its estimates with their positions on an axis.
type Group<'a> = (String, Vec<(f64, &'a EstimateReport)>);

impl Measurements<'_> {
    /// Plots the estimates against the first numeric axis of the grid, or else against its first axis.
    fn values(&self) -> Chart {
        let numeric = (0..self.axes.len()).find_map(|axis| {
            let (positions, unit) = numbers::in_one_unit(&self.labels(axis))?;
            Some(self.line_chart(axis, &positions, unit))
        });
        numeric.unwrap_or_else(|| self.dot_chart())
    }

    /// Draws a line for each combination of values on the other axes. It shows the theoretical prediction if there is
    /// one, and otherwise connects the measurements.
    fn line_chart(&self, axis: usize, positions: &[f64], unit: &str) -> Chart {
        let x = Axis::of_setting(positions).titled(&self.axes[axis], unit);
        // If only the setting had a logarithmic scale, a linear cost would look exponential.
        let (y, factor) = self.value_axis(x.is_logarithmic);
        let prediction = self.prediction();
        let series = self.groups(axis, positions).into_iter().map(|group| {
            let at = |position, value: f64| (position, value * factor);
            let line = group.1.iter().map(|&(position, cell)| {
                Some(at(
                    position,
                    if prediction.is_some() { cell.prediction?.value } else { cell.value? },
                ))
            });
            // A cell without a value leaves a gap.
            let line: Vec<Option<Point>> = line.collect();
            let parts = line.split(Option::is_none).filter(|part| part.len() > 1);
            let lines = parts.map(|part| part.iter().flatten().copied().collect()).collect();
            Series { lines, ..measured(&group, at) }
        });
        let legend_title = others(self.axes, axis);
        Chart { x, y, height: HEIGHT, series: series.collect(), legend_title, prediction }
    }

    /// Draws a row for each name on the first axis. Nothing lies between two names, so no line connects them.
    fn dot_chart(&self) -> Chart {
        let labels = self.labels(0);
        // The vertical axis starts at the bottom, and the rows should be in the same order as in the table.
        let rows: Vec<_> = labels.chunk_by(|one, next| one == next).collect();
        let names: Vec<&str> = rows.iter().rev().map(|row| row[0]).collect();
        let positions = rows.iter().zip((0..rows.len()).rev());
        let positions = positions.flat_map(|(row, index)| vec![index as f64; row.len()]);
        let groups = self.groups(0, &positions.collect::<Vec<_>>());
        let (x, factor) = self.value_axis(false);
        // The series share the middle of each row, so that equal values do not hide each other.
        let lane = 0.6 / groups.len() as f64;
        let series = groups.iter().enumerate().map(|(index, group)| {
            let offset = 0.3 - lane * (index as f64 + 0.5);
            let at = |position: f64, value: f64| (value * factor, position + offset);
            let predicted = group.1.iter().filter_map(|&(position, cell)| {
                let value = cell.prediction?.value;
                Some(vec![at(position - lane / 2.0, value), at(position + lane / 2.0, value)])
            });
            Series { lines: predicted.collect(), ..measured(group, at) }
        });
        Chart {
            x,
            y: Axis::of_names(&names).titled(&self.axes[0], ""),
            height: (names.len() * (20 + 14 * groups.len())).max(200) as u32,
            series: series.collect(),
            legend_title: others(self.axes, 0),
            prediction: self.prediction(),
        }
    }

    /// Plots the cumulative distribution in each cell, unless there are more cells than colours to distinguish them.
    fn distribution(&self) -> Option<Chart> {
        if self.cells.len() > COLOURS.len() || self.estimates().all(|cell| cell.within.len() < 2) {
            return None;
        }
        let (low, high) =
            extremes(self.estimates().flat_map(|cell| &cell.within).map(|step| step.0));
        let (kind, title, samples) = match self.cells[0].1.sort {
            QuantityKind::Point => {
                (QuantityKind::Lengths, format!("time until {}", self.name), "runs")
            }
            kind => (kind, self.name.into(), "measurements"),
        };
        let DisplayUnit { factor, unit } = DisplayUnit::of(kind, high);
        let x = match low > 0.0 && high >= WIDE_RANGE * low {
            true => Axis::logarithmic(low * factor, high * factor),
            false => Axis::linear(low * factor, high * factor),
        };
        let series = self.cells.iter().map(|(labels, cell)| {
            let mut before = 0.0;
            let steps = cell.within.iter().flat_map(|(value, share)| {
                [std::mem::replace(&mut before, *share), *share]
                    .map(|share| (value * factor, share * 100.0))
            });
            Series { name: labels.join(", "), lines: vec![steps.collect()], ..Series::default() }
        });
        Some(Chart {
            x: x.titled(&title, unit),
            y: Axis::linear(0.0, 100.0).titled(&format!("cumulative share of {samples}"), "%"),
            height: HEIGHT,
            series: series.collect(),
            legend_title: self.axes.join(", "),
            prediction: None,
        })
    }

    /// Returns the axis for the estimates, and the factor that converts them to its unit.
    fn value_axis(&self, may_be_logarithmic: bool) -> (Axis, f64) {
        let marks = |cell: &EstimateReport| {
            [cell.value, cell.plausible_high(), cell.prediction.map(|prediction| prediction.value)]
        };
        let (low, high) = extremes(self.estimates().flat_map(marks).flatten());
        let DisplayUnit { factor, unit } = DisplayUnit::of(self.cells[0].1.sort, high);
        let axis = match may_be_logarithmic && low > 0.0 && high >= WIDE_RANGE * low {
            true => Axis::logarithmic(low * factor, high * factor),
            false => Axis::linear(0.0, high * factor),
        };
        (axis.titled(self.name, unit), factor)
    }

    /// Groups the cells that differ only on `axis`, and sorts each group by the cells' `positions` on it.
    fn groups(&self, axis: usize, positions: &[f64]) -> Vec<Group<'_>> {
        let mut groups: Vec<Group<'_>> = Vec::new();
        for (&(labels, estimate), &position) in self.cells.iter().zip(positions) {
            let name = others(labels, axis);
            match groups.iter_mut().find(|(known, _)| *known == name) {
                Some((_, cells)) => cells.push((position, estimate)),
                None => groups.push((name, vec![(position, estimate)])),
            }
        }
        for (_, cells) in &mut groups {
            cells.sort_by(|one, other| one.0.total_cmp(&other.0));
        }
        groups
    }

    fn labels(&self, axis: usize) -> Vec<&str> {
        self.cells.iter().map(|(labels, _)| labels[axis].as_str()).collect()
    }

    fn estimates(&self) -> impl Iterator<Item = &EstimateReport> {
        self.cells.iter().map(|(_, estimate)| *estimate)
    }

    fn prediction(&self) -> Option<&'static str> {
        self.estimates().find_map(|cell| Some(cell.prediction?.source))
    }
}

/// Returns a series with the estimates of a group and their confidence intervals. `at` places a position and a value.
fn measured((name, cells): &Group<'_>, at: impl Fn(f64, f64) -> Point) -> Series {
    let mut series = Series { name: name.clone(), ..Series::default() };
    for &(position, cell) in cells {
        series.points.extend(cell.value.map(|value| at(position, value)));
        let ends = cell.low.zip(cell.plausible_high());
        series.intervals.extend(ends.map(|(low, high)| [at(position, low), at(position, high)]));
    }
    series
}

/// Joins all names except the one at `index`.
fn others(names: &[String], index: usize) -> String {
    [&names[..index], &names[index + 1..]].concat().join(", ")
}

/// Returns the smallest and the largest of some values that are not negative.
fn extremes(values: impl Iterator<Item = f64>) -> (f64, f64) {
    values.fold((f64::INFINITY, 0.0), |(low, high), value| (low.min(value), value.max(high)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim_run::measures::estimate::Estimate;
    use sim_run::measures::measure::{MeasuredQuantity, MeasuredValue};

    /// Plots cells that each have two labels, and possibly a value.
    fn chart(cells: &[(&str, &str, Option<u64>)]) -> Chart {
        let cells = cells.iter().map(|&(system, nodes, value)| {
            let quantity =
                MeasuredQuantity { name: "cost", sort: QuantityKind::Number, prediction: None };
            let mut estimate = Estimate::new(quantity);
            estimate.add(&MeasuredValue::Ratio(value.unwrap_or(0), value.is_some().into()));
            ([system, nodes].map(String::from), EstimateReport::of(&estimate))
        });
        let cells: Vec<_> = cells.collect();
        let cells = cells.iter().map(|(labels, estimate)| (&labels[..], estimate)).collect();
        Measurements { name: "cost", axes: &["system", "nodes"].map(String::from), cells }.values()
    }

    #[test]
    fn a_line_follows_the_numeric_axis_in_order_and_stops_at_a_gap() {
        let chart = chart(&[
            ("a", "5", Some(8)),
            ("a", "3", Some(4)),
            ("a", "7", None),
            ("a", "9", Some(16)),
        ]);
        assert_eq!([chart.x.title, chart.legend_title], ["nodes", "system"]);
        assert_eq!(chart.series[0].lines, [[(3.0, 4.0), (5.0, 8.0)]]);
        assert_eq!(chart.series[0].points.len(), 3);
    }

    #[test]
    fn no_line_connects_names() {
        let chart = chart(&[("raft", "4", Some(8)), ("pbft", "4", Some(24))]);
        assert_eq!(chart.series[0].points, [(24.0, 0.0), (8.0, 1.0)]);
        assert_eq!(chart.y.label(1.0), "raft");
        assert!(chart.series[0].lines.is_empty());
    }

    #[test]
    fn a_linear_cost_stays_straight_on_a_logarithmic_axis() {
        let chart = chart(&[("a", "1", Some(2)), ("a", "10", Some(20)), ("a", "100", Some(200))]);
        assert!(chart.x.is_logarithmic && chart.y.is_logarithmic);
    }

    #[test]
    fn a_chart_without_values_is_drawn_with_escaped_labels() {
        assert!(chart(&[("<b>", "3", None)]).svg().unwrap().contains("&lt;b&gt;"));
    }
}
