// @ts-check
"use strict";

// The faults, success rate and latency of all runs of a sweep, on one axis of simulated time.

/** Adds the charts to an element that is already in the document. @param {HTMLElement} parent @param {Series} series */
function drawOverTime(parent, series) {
  const { width, succeeded, failed, unanswered, faults } = series;
  /** @type {[number, number]} */
  const times = [0, width * succeeded.length];
  // A step ends at the next point, so the last value is repeated at the end of the axis.
  const closed = (/** @type {(number | null)[]} */ values) => [...values, values[values.length - 1]];
  const starts = closed(succeeded).map((_, index) => index * width);
  const totals = endedRequests(series);
  const sharesOf = (/** @type {number[]} */ counts) => counts.map((count, index) => (totals[index] ? (100 * count) / totals[index] : null));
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
    // If all requests ended in one interval, a chart would be empty apart from its edge.
    if (totals.filter((count) => count > 0).length < 2) return;
    /** @type {uPlot.Series.Value} */
    const share = (_, value) => (value === null ? "–" : percent(value, 100));
    const outcomes = [
      { counts: succeeded, line: steps("good", { label: "succeeded", fill: colour("good") + "26", value: share }) },
      { counts: failed, line: steps("bad", { label: "failed (dashed)", value: share, dash: [5, 3] }) },
      { counts: unanswered, line: steps("fault", { label: "no reply (dotted)", value: share, dash: [2, 3] }) },
    ].filter(({ counts }) => counts === succeeded || counts.some((count) => count > 0));
    const shares = outcomes.map(({ counts }) => closed(sharesOf(counts)));
    add("Outcomes of the requests, by when they ended", { height: 150, values: [0, 100], unit: "percent", data: [starts, ...shares], series: outcomes.map(({ line }) => line) });
    if (latencies.length) {
      const lines = [steps("past", { label: "p50 (solid)", value: duration }), steps("future", { label: "p99 (dashed)", value: duration, dash: [5, 3] })];
      add("Latency of the requests that succeeded", { height: 170, values: range, unit: "duration", data: [starts, clamped(series.p50), clamped(series.p99)], series: lines });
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

/** The number of requests that ended in each interval. @param {Series} series */
function endedRequests({ succeeded, failed, unanswered }) {
  return succeeded.map((count, index) => count + failed[index] + unanswered[index]);
}

/** Describes the interval with the lowest success rate. @param {Series} series */
function worstInterval(series) {
  const { width, succeeded } = series, totals = endedRequests(series);
  if (totals.every((count) => count === 0)) return "No request ended.";
  const shares = succeeded.map((count, index) => (totals[index] ? count / totals[index] : 1));
  if (shares.every((share) => share === 1)) return "Every request that ended succeeded.";
  const first = shares.indexOf(Math.min(...shares));
  let last = first;
  while (shares[last + 1] === shares[first]) last++;
  const period = `from ${rough(first * width)} to ${rough((last + 1) * width)}`;
  return `The success rate was lowest for the requests that ended ${period}: ${percent(shares[first], 1)} of them succeeded.`;
}
