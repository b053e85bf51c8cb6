// @ts-check
"use strict";

// Charts over simulated time, drawn by uPlot. Charts and tracks that are stacked line up, because all leave the same
// margins beside the time axis: `--axis` and `--margin` in base.css.

const AXIS_WIDTH = 60, RIGHT_MARGIN = 18;

/** The current value of a colour in base.css. @param {string} name */
function colour(name) {
  return getComputedStyle(document.documentElement).getPropertyValue("--" + name).trim();
}

/**
 * @typedef {object} ChartOptions
 * @property {number} height
 * @property {[number, number]} times The range of the horizontal axis, in nanoseconds.
 * @property {[number, number]} values The range of the vertical axis.
 * @property {"duration" | "count" | "integer" | "percent"} unit Durations have a logarithmic axis.
 * @property {uPlot.AlignedData} data
 * @property {uPlot.Series[]} series
 * @property {boolean} [showsValues] Whether a legend shows the values under the pointer.
 * @property {(chart: uPlot) => void} [draw] Draws on top of the series.
 */

/** Draws a chart as wide as its parent. @param {HTMLElement} parent @param {ChartOptions} options */
function timeChart(parent, { height, times, values, unit, data, series, showsValues = false, draw }) {
  const axis = { stroke: colour("soft"), font: "11px system-ui, sans-serif", ticks: { show: false }, grid: { stroke: colour("faint"), width: 1 } };
  const compact = new Intl.NumberFormat("en", { notation: "compact" });
  const label = { duration: inUnit(unitFor(Math.max(values[0], values[1] / 1e4), DECIMAL_UNITS)), count: compact.format, integer: compact.format, percent: (/** @type {number} */ value) => value + "%" }[unit];
  /** @type {uPlot.Axis} */
  const vertical = { ...axis, size: AXIS_WIDTH, space: 24, values: (_, splits) => splits.map((value) => label(value)) };
  if (unit === "duration") Object.assign(vertical, { splits: powersOfTen(values), filter: (/** @type {uPlot} */ _, /** @type {number[]} */ splits) => splits });
  if (unit === "integer") Object.assign(vertical, { space: 16, incrs: powersOfTen([1, 1e20]).flatMap((power) => [power, 2 * power, 5 * power]) });
  const horizontal = timeAxis(times, parent.clientWidth);
  return new uPlot({
    width: parent.clientWidth,
    height,
    padding: [8, RIGHT_MARGIN, 0, 0],
    scales: { x: { time: false, range: times }, y: { range: values, distr: unit === "duration" ? 3 : 1 } },
    axes: [{ ...axis, size: 22, gap: 4, splits: horizontal.ticks, values: (_, splits) => splits.map(horizontal.label) }, vertical],
    series: [{ label: "time", value: (_, time) => (time === null ? "–" : rough(time)) }, ...series],
    legend: { show: showsValues },
    cursor: { show: showsValues, y: false, drag: { x: false, y: false } },
    hooks: { draw: draw ? [draw] : [] },
  }, data, parent);
}

/** @typedef {[nanos: number, name: string]} TimeUnit */
/** @type {TimeUnit[]} */
const DECIMAL_UNITS = [[1, "ns"], [1e3, "µs"], [1e6, "ms"], [1e9, "s"]];

/** The largest unit that does not exceed a duration. @param {number} nanos @param {TimeUnit[]} units */
function unitFor(nanos, units) {
  return units.findLast(([size]) => size <= nanos) ?? units[0];
}

/** Returns a function that formats all the labels of an axis in one unit. @param {TimeUnit} unit */
function inUnit([size, name]) {
  return (/** @type {number} */ nanos) => (nanos ? +(nanos / size).toPrecision(12) + name : "0");
}

/** The ticks of a time axis, at round multiples of one unit. @param {[number, number]} times @param {number} width The width of the chart. */
function timeAxis([from, until], width) {
  const unit = unitFor((until - from) / 3, [...DECIMAL_UNITS, [6e10, "min"], [36e11, "h"]]);
  const least = Math.max(1, (until - from) / Math.max(2, (width - AXIS_WIDTH - RIGHT_MARGIN) / 70)) / unit[0];
  const power = 10 ** Math.floor(Math.log10(least));
  const step = Math.round(unit[0] * power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10));
  const first = Math.ceil(from / step);
  return { ticks: Array.from({ length: Math.floor(until / step) - first + 1 }, (_, index) => (first + index) * step), label: inUnit(unit) };
}

/** The powers of ten in a range. @param {[number, number]} range */
function powersOfTen([least, most]) {
  const powers = [];
  for (let power = 10 ** Math.ceil(Math.log10(least)); power <= most; power *= 10) powers.push(power);
  return powers;
}

/** The range of a logarithmic axis with room for these durations. @param {number[]} durations @returns {[number, number]} */
function durationRange(durations) {
  const positive = durations.filter((nanos) => nanos > 0);
  if (!positive.length) return [1e5, 1e7];
  const least = positive.reduce((a, b) => Math.min(a, b)), most = positive.reduce((a, b) => Math.max(a, b));
  const bottom = 10 ** Math.floor(Math.log10(least));
  return [bottom, Math.max(most * 1.8, bottom * 10)];
}

/**
 * A series whose value holds from its time until the next one.
 * @param {string} name The name of its colour.
 * @param {uPlot.Series} more
 * @returns {uPlot.Series}
 */
function steps(name, more = {}) {
  return { stroke: colour(name), width: 1.6, points: { show: false }, paths: uPlot.paths.stepped?.({ align: 1 }), ...more };
}

/**
 * The heading of a chart or track, with its legend.
 * @param {string} title
 * @param {[symbol: string, colour: string, text: string][]} legend
 */
function trackHeading(title, legend = []) {
  return make("div", { className: "track-heading" }, make("h3", {}, title), ...legend.map(([symbol, name, text]) =>
    make("span", {}, make("b", { style: `color: var(--${name})`, "aria-hidden": true }, symbol), " " + text)));
}

/** Calls `draw` now, and whenever the width of an element or the colour scheme changes. @param {HTMLElement} element @param {() => void} draw */
function keepDrawn(element, draw) {
  let width = 0;
  const drawIfResized = () => {
    if (!element.clientWidth || element.clientWidth === width) return;
    width = element.clientWidth;
    draw();
  };
  // Drawing may change the element's height, which an observer must not do in its own callback.
  new ResizeObserver(() => requestAnimationFrame(drawIfResized)).observe(element);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => {
    width = 0;
    drawIfResized();
  });
  drawIfResized();
}
