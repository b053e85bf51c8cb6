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
 * @property {"duration" | "count" | "percent"} unit Durations have a logarithmic axis.
 * @property {uPlot.AlignedData} data
 * @property {uPlot.Series[]} series
 * @property {boolean} [showsValues] Whether a legend shows the values under the pointer.
 * @property {(chart: uPlot) => void} [draw] Draws on top of the series.
 */

/** Draws a chart as wide as its parent. @param {HTMLElement} parent @param {ChartOptions} options */
function timeChart(parent, { height, times, values, unit, data, series, showsValues = false, draw }) {
  const axis = { stroke: colour("soft"), font: "11px system-ui, sans-serif", ticks: { show: false }, grid: { stroke: colour("faint"), width: 1 } };
  const compact = new Intl.NumberFormat("en", { notation: "compact" });
  const label = { duration: rough, count: compact.format, percent: (/** @type {number} */ value) => value + "%" }[unit];
  /** @type {uPlot.Axis} */
  const vertical = { ...axis, size: AXIS_WIDTH, space: 24, values: (_, splits) => splits.map((value) => label(value)) };
  if (unit === "duration") Object.assign(vertical, { splits: powersOfTen(values), filter: (/** @type {uPlot} */ _, /** @type {number[]} */ splits) => splits });
  return new uPlot({
    width: parent.clientWidth,
    height,
    padding: [8, RIGHT_MARGIN, 0, 0],
    scales: { x: { time: false, range: times }, y: { range: values, distr: unit === "duration" ? 3 : 1 } },
    axes: [{ ...axis, size: 22, gap: 4, space: 70, values: (_, splits) => splits.map((time) => (time ? precise(time) : "0")) }, vertical],
    series: [{ label: "time", value: (_, time) => (time === null ? "–" : rough(time)) }, ...series],
    legend: { show: showsValues },
    cursor: { show: showsValues, y: false, drag: { x: false, y: false } },
    hooks: { draw: draw ? [draw] : [] },
  }, data, parent);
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
