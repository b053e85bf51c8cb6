// @ts-check
"use strict";

// The faults, success rate and latency of all runs of a sweep, on one axis of simulated time.

/** Adds the charts to an element that is already in the document. @param {HTMLElement} parent @param {Series} series */
function drawOverTime(parent, series) {
  const { width, answered, unanswered, faults } = series;
  /** @type {[number, number]} */
  const times = [0, width * answered.length];
  // A step ends at the next point, so the last value is repeated at the end of the axis.
  const closed = (/** @type {(number | null)[]} */ values) => [...values, values[values.length - 1]];
  const starts = closed(answered).map((_, index) => index * width);
  const shares = answered.map((count, index) => (count + unanswered[index] ? (100 * count) / (count + unanswered[index]) : null));
  const latencies = [...series.p50, ...series.p99].filter((nanos) => nanos !== null);
  const range = durationRange(latencies);
  const clamped = (/** @type {(number | null)[]} */ values) => closed(values).map((nanos) => (nanos === null ? null : Math.max(nanos, range[0])));
  /** @type {uPlot[]} */
  const charts = [];
  const add = (/** @type {string} */ title, /** @type {Omit<ChartOptions, "times">} */ options) => {
    const chart = make("div", { className: "chart", role: "img", "aria-label": "Chart: " + title });
    parent.append(trackHeading(title), chart);
    charts.push(timeChart(chart, { ...options, times, showsValues: true }));
  };
  /** @type {uPlot.Series.Value} */
  const duration = (_, nanos) => (nanos === null ? "–" : rough(nanos));
  keepDrawn(parent, () => {
    charts.splice(0).forEach((chart) => chart.destroy());
    parent.replaceChildren();
    if (Object.keys(faults).length) {
      parent.append(trackHeading("Share of the runs in which a fault is in force"), ...Object.entries(faults).map(faultTrack));
    }
    if (shares.some((share) => share !== null)) {
      const share = steps("good", { label: "answered", fill: colour("good") + "26", value: (_, value) => (value === null ? "–" : percent(value, 100)) });
      add("Success rate: requests that were answered, by when they arrived", { height: 150, values: [0, 100], unit: "percent", data: [starts, closed(shares)], series: [share] });
    }
    if (latencies.length) {
      const lines = [steps("past", { label: "p50 (solid)", value: duration }), steps("future", { label: "p99 (dashed)", value: duration, dash: [5, 3] })];
      add("Latency of the answered requests", { height: 170, values: range, unit: "duration", data: [starts, clamped(series.p50), clamped(series.p99)], series: lines });
    }
  });
}

/** A bar chart of the fraction of runs in which this type of fault is active. @param {[string, number[]]} family */
function faultTrack([name, thousandths]) {
  const label = `${name}, in up to ${percent(Math.max(...thousandths), 1000)} of the runs`;
  return make("div", { className: "track columns", role: "img", "aria-label": label },
    ...thousandths.map((share) => make("i", { style: `height: ${share ? Math.max(5, share / 10) : 0}%` })),
    make("span", { "aria-hidden": true }, make("b", {}, name), label.slice(name.length)));
}

/** Describes the interval with the lowest success rate. @param {Series} series */
function worstInterval({ width, answered, unanswered }) {
  if (!unanswered.some((count) => count > 0)) return answered.some((count) => count > 0) ? "Every request that ended was answered." : "No request ended.";
  const shares = answered.map((count, index) => (unanswered[index] ? count / (count + unanswered[index]) : 1));
  const first = shares.indexOf(Math.min(...shares));
  let last = first;
  while (shares[last + 1] === shares[first]) last++;
  const period = `from ${rough(first * width)} to ${rough((last + 1) * width)}`;
  return `The success rate was lowest for the requests that arrived ${period}: ${percent(shares[first], 1)} of them were answered.`;
}
