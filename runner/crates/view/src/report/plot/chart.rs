//! Draws a chart as SVG. The picture grows to fit its labels and its legend.

use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};

use super::axis::Axis;

/// A position in the units of the horizontal and the vertical axis.
pub(super) type Point = (f64, f64);

/// Everything that a chart shows.
pub(super) struct Chart {
    pub(super) x: Axis,
    pub(super) y: Axis,
    /// The height of the area between the axes, in pixels.
    pub(super) height: u32,
    pub(super) series: Vec<Series>,
    /// The axes of the grid on which the series differ. If there are none, the legend does not list the series.
    pub(super) legend_title: String,
    /// The source of the theoretical prediction, if that is what the lines show.
    pub(super) prediction: Option<&'static str>,
}

/// The marks that share a colour and an entry in the legend.
#[derive(Default)]
pub(super) struct Series {
    pub(super) name: String,
    pub(super) points: Vec<Point>,
    /// The ends of each confidence interval.
    pub(super) intervals: Vec<[Point; 2]>,
    pub(super) lines: Vec<Vec<Point>>,
}

/// A row of the legend.
#[derive(Default)]
struct LegendEntry<'a> {
    text: &'a str,
    line: Option<RGBColor>,
    marker: Option<Marker>,
}

impl Chart {
    pub(super) fn svg(&self) -> anyhow::Result<String> {
        let legend = self.legend();
        let labels = widest(self.y.ticks.iter().map(|(_, label)| label.as_str())) + 44;
        let right = widest(legend.iter().map(|entry| entry.text)) + 72;
        let left = MARGIN + labels + WIDTH;
        let bottom = MARGIN + self.height + X_LABELS;
        let height = bottom.max(ROW * (legend.len() as u32 + 1)) + MARGIN;
        let mut text = String::new();
        {
            let page =
                SVGBackend::with_string(&mut text, (left + right, height)).into_drawing_area();
            page.fill(&WHITE)?;
            let mut chart = ChartBuilder::on(&page)
                .margin(MARGIN)
                .margin_right(right)
                .margin_bottom(height - bottom)
                .x_label_area_size(X_LABELS)
                .y_label_area_size(labels)
                .build_cartesian_2d(self.x.without_overlaps(), self.y.clone())?;
            chart
                .configure_mesh()
                .bold_line_style(GRID)
                .x_desc(&self.x.title)
                .y_desc(&self.y.title)
                .x_label_formatter(&|value| self.x.label(*value))
                .y_label_formatter(&|value| self.y.label(*value))
                .label_style(FONT)
                .axis_desc_style(FONT)
                .draw()?;
            for (index, series) in self.series.iter().enumerate() {
                series.draw(&page, Marker::of(index), |point| chart.backend_coord(point))?;
            }
            for (row, entry) in (1..).zip(&legend) {
                entry.draw(&page, (i32::try_from(left + 24)?, i32::try_from(row * ROW)?))?;
            }
            page.present()?;
        }
        Ok(text)
    }

    fn legend(&self) -> Vec<LegendEntry<'_>> {
        let plain = |text| LegendEntry { text, ..LegendEntry::default() };
        let mut entries = Vec::new();
        if !self.legend_title.is_empty() {
            entries.push(plain(self.legend_title.as_str()));
            entries.extend(self.series.iter().enumerate().map(|(index, series)| LegendEntry {
                text: &series.name,
                line: (!series.lines.is_empty()).then_some(Marker::of(index).colour),
                marker: (!series.points.is_empty()).then_some(Marker::of(index)),
            }));
            entries.push(plain(""));
        }
        if self.series.iter().any(|series| !series.points.is_empty()) {
            let marker = Some(Marker { colour: GREY, shape: 0 });
            entries.push(LegendEntry { marker, ..plain("measured, 95% CI") });
        }
        entries.extend(
            self.prediction.map(|source| LegendEntry { line: Some(GREY), ..plain(source) }),
        );
        entries
    }
}

type Canvas<'a> = DrawingArea<SVGBackend<'a>, Shift>;
type Pixel = (i32, i32);

impl Series {
    fn draw(
        &self,
        page: &Canvas<'_>,
        marker: Marker,
        pixel: impl Fn(&Point) -> Pixel,
    ) -> anyhow::Result<()> {
        let draw_path = |points: &[Point], width| {
            let pixels: Vec<Pixel> = points.iter().map(&pixel).collect();
            page.draw(&PathElement::new(pixels, marker.colour.stroke_width(width)))
        };
        self.lines.iter().try_for_each(|line| draw_path(line, 2))?;
        self.intervals.iter().try_for_each(|ends| draw_path(ends, 1))?;
        self.points.iter().try_for_each(|point| marker.draw(page, pixel(point)))
    }
}

impl LegendEntry<'_> {
    fn draw(&self, page: &Canvas<'_>, (x, y): Pixel) -> anyhow::Result<()> {
        if let Some(colour) = self.line {
            page.draw(&PathElement::new([(x, y), (x + 20, y)], colour.stroke_width(2)))?;
        }
        if let Some(marker) = self.marker {
            marker.draw(page, (x + 10, y))?;
        }
        let indent = if self.line.is_some() || self.marker.is_some() { 28 } else { 0 };
        let style = FONT.into_text_style(page).pos(Pos::new(HPos::Left, VPos::Center));
        Ok(page.draw_text(self.text, &style, (x + indent, y))?)
    }
}

/// The symbol for the points of a series. Its shape changes whenever the colours have run out.
#[derive(Clone, Copy)]
struct Marker {
    colour: RGBColor,
    shape: usize,
}

impl Marker {
    const fn of(series: usize) -> Self {
        Self { colour: COLOURS[series % COLOURS.len()], shape: series / COLOURS.len() }
    }

    fn draw(self, page: &Canvas<'_>, (x, y): Pixel) -> anyhow::Result<()> {
        let style = self.colour.filled();
        Ok(match self.shape % 3 {
            0 => page.draw(&Circle::new((x, y), 4, style)),
            1 => page.draw(&TriangleMarker::new((x, y), 6, style)),
            _ => page.draw(&Rectangle::new([(x - 4, y - 4), (x + 4, y + 4)], style)),
        }?)
    }
}

/// Estimates the width of the longest text in pixels. The exact width depends on the viewer's font.
fn widest<'a>(texts: impl Iterator<Item = &'a str>) -> u32 {
    texts.map(|text| text.chars().count() as u32 * 8).max().unwrap_or(0)
}

/// The width of the area between the axes.
const WIDTH: u32 = 590;
const MARGIN: u32 = 16;
/// The height of the horizontal axis with its labels and title.
const X_LABELS: u32 = 48;
/// The height of a row in the legend.
const ROW: u32 = 22;
const FONT: (&str, u32) = ("sans-serif", 17);
const GREY: RGBColor = RGBColor(100, 100, 100);
const GRID: RGBColor = RGBColor(228, 228, 228);

/// A colour-blind-safe palette (Okabe and Ito 2008).
pub(super) const COLOURS: [RGBColor; 7] = [
    RGBColor(0, 114, 178),
    RGBColor(213, 94, 0),
    RGBColor(0, 158, 115),
    RGBColor(204, 121, 167),
    RGBColor(230, 159, 0),
    RGBColor(86, 180, 233),
    RGBColor(0, 0, 0),
];
