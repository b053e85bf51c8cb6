// @ts-check
"use strict";

// Plots each number that a protocol highlights, with a line for each node.

const MOST_NUMBER_CHARTS = 6;

/** @typedef {Map<number, { time: number, value: number | null }[]>} NumberLines The changes at each node. */

/** The highlighted numbers that have more than one value up to a time. @param {Run} run @param {number} until */
function changingNumbers(run, until) {
  /** @type {Map<string, { lines: NumberLines, least: number, most: number }>} */
  const numbers = new Map();
  forEachChange(run, NUMBER_PATH, (name, text, place, event) => {
    if (run.time[event] > until) return;
    const number = entryOf(numbers, name, () => ({ lines: new Map(), least: Infinity, most: 0 }));
    const value = text === null ? null : Number(text);
    entryOf(number.lines, place, () => []).push({ time: Math.max(run.from, run.time[event]), value });
    if (value !== null) [number.least, number.most] = [Math.min(number.least, value), Math.max(number.most, value)];
  });
  return [...numbers].filter(([, { least, most }]) => least < most).slice(0, MOST_NUMBER_CHARTS);
}

/** @param {Overview} overview */
function addNumberCharts(overview) {
  const { run, times } = overview;
  for (const [name, { lines, most }] of changingNumbers(run, times[1])) {
    const hasLegend = lines.size <= NODE_HUES.length;
    const heading = trackHeading(capitalised(name));
    heading.classList.add("number");
    const entry = (/** @type {number} */ place) => make("span", {}, make("b", { style: "color: " + nodeHue(run, place) }, "━ "), run.places[place].name);
    heading.append(...(hasLegend ? run.nodes.filter((place) => lines.has(place)).map(entry) : [`one line for each of ${lines.size} nodes`]));
    const draw = (/** @type {uPlot} */ chart) => [...lines].forEach(([place, changes], rank) => {
      const { ctx } = chart;
      // Nodes often have the same value, and would hide each other without an offset.
      const offset = hasLegend ? (rank - (lines.size - 1) / 2) * 1.5 * uPlot.pxRatio : 0;
      ctx.save();
      ctx.strokeStyle = nodeHue(run, place);
      ctx.lineWidth = (hasLegend ? 1.7 : 0.8) * uPlot.pxRatio;
      ctx.beginPath();
      changes.forEach(({ time, value }, index) => {
        if (value === null) return;
        const x = chart.valToPos(time, "x", true), y = chart.valToPos(value, "y", true) + offset;
        if (changes[index - 1]?.value === null) ctx.moveTo(x, y);
        else ctx.lineTo(x, y);
        ctx.lineTo(chart.valToPos(changes[index + 1]?.time ?? times[1], "x", true), y);
      });
      ctx.stroke();
      ctx.restore();
    });
    /** @type {[number, number]} */
    const values = [0, 1.1 * most];
    overview.addChart(heading, { height: 108, values, unit: "integer", data: [times, values], series: [{ paths: () => null, points: { show: false } }], draw });
  }
}
