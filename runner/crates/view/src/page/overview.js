// @ts-check
"use strict";

// The whole run at a glance: faults, latency, throughput and roles on one time axis.

/** The marker of each outcome in the latency chart, and the name of its colour. */
const OUTCOMES = /** @type {const} */ ({
  answered: { symbol: "●", hue: "past", text: "answered" },
  refused: { symbol: "▲", hue: "future", text: "refused" },
  unknown: { symbol: "✕", hue: "bad", text: "timed out" },
  open: { symbol: "○", hue: "soft", text: "still waiting at the end" },
});
const MOST_OUTAGES_TOLD = 3, MOST_OUTAGES_MARKED = 20;

class Overview {
  /** @param {HTMLElement} section @param {Page} page */
  constructor(section, page) {
    this.page = page;
    this.run = page.run;
    this.service = new Service(page.run);
    /** @type {[number, number]} */
    this.times = [this.run.from, Math.max(this.run.until, this.run.from + 1)];
    /** @type {uPlot[]} */
    this.charts = [];
    this.cursor = make("div", { className: "cursor", hidden: true }, make("span"));
    this.selection = make("div", { className: "selection", hidden: true });
    this.overlay = make("div", { className: "overlay" }, ...this.faultEdges(), ...this.outageMarks(), this.selection, this.cursor);
    this.tracks = make("div", {
      id: "tracks", tabIndex: 0, role: "group",
      "aria-label": "Charts of the run. The left and right arrow keys choose a time, and Enter opens the sequence diagram there.",
    });
    section.append(this.summary(), this.tracks,
      make("p", { className: "hint" }, "Click or drag to open the sequence diagram there, or choose a time with ← and → and press Enter."));
    const ending = this.run.what.indexOf(ENDING);
    if (ending >= 0) section.append(make("p", { className: "hint" }, `The load stops at ${precise(this.run.time[ending])}. The ending then checks that the system still works.`));
    if (this.run.about.about) section.append(make("h3", {}, "The scenario"), make("p", { className: "about" }, this.run.about.about));
    this.listen();
    keepDrawn(this.tracks, () => this.draw());
  }

  /** Builds a description of the outages, and the headline figures. */
  summary() {
    const { requests, answered, outages } = this.service;
    const longest = outages.slice(0, MOST_OUTAGES_TOLD).filter((outage) => lengthOf(outage) > lengthOf(outages[0]) / 10);
    const text = make("div", { className: "outages" }, ...longest.map((outage, rank) => this.describe(outage, rank === 0)));
    if (outages.length > longest.length) text.append(make("p", { className: "shorter" }, `The run also has ${counted(outages.length - longest.length, "shorter outage")}.`));
    const ended = requests.filter(({ outcome }) => outcome !== "open").length, failed = ended - answered.length;
    if (!outages.length && !answered.length) text.append(make("h2", {}, requests.length ? "No request was answered" : "No client sent a request"));
    else if (!outages.length) {
      const but = failed ? `, but ${counted(failed, "request")} failed.` : ".";
      text.append(make("h2", {}, "No outage"), make("p", {}, `Service never stopped for longer than ${rough(this.service.patience)}${but}`));
    }
    const [p50, p99] = [this.service.latency(0.5), this.service.latency(0.99)];
    /** @type {[string, string][]} */
    const figures = ended ? [[percent(answered.length, ended), `of ${counted(ended, "request")} answered`]] : [];
    if (p50 !== undefined && p99 !== undefined) figures.push([rough(p50), "p50"], [rough(p99), "p99"]);
    return make("div", { className: "summary" }, text, tiles(figures));
  }

  /** @param {Period} outage @param {boolean} isLongest */
  describe(outage, isLongest) {
    const { start, end } = outage;
    const { began, inForce, ended, repaired } = this.service.faultsAround(outage);
    const isFinal = end >= this.run.until;
    // Late in a long run, three digits would not tell the start from the end.
    const time = (/** @type {number} */ nanos) => precise(+nanos.toPrecision(Math.max(3, 2 + Math.floor(Math.log10(end / (end - start))))));
    const until = !isFinal ? "to " + time(end) : this.run.is_whole ? "until the end of the run" : "until the end of the part shown";
    const when = `for ${rough(end - start)}, from ${start ? time(start) : "the start"} ${until}`;
    /** @type {(string | Node)[]} */
    const why = [];
    if (began.length) why.push("It began with ", ...faultNames(began), ...(inForce.length && isLongest ? [", during ", ...faultNames(inForce)] : []), ". ");
    else if (ended.length) why.push("It began at the end of ", ...faultNames(ended), ". ");
    else if (inForce.length) why.push("It began during ", ...faultNames(inForce), ". ");
    else if (!this.service.answered.some((request) => request.end <= start)) why.push("The cluster had not answered any request yet. ");
    else why.push(this.run.message.end.includes(END.lost) ? "No fault was in force, but this network loses messages. " : "No fault was in force. ");
    if (repaired.length && isLongest && !isFinal) why.push(`Service resumed ${rough(end - repaired[0].end)} after `, ...(repaired.length > 1 ? ["these faults"] : faultNames(repaired)), " ended. ");
    const look = button("See the cluster", () => this.page.open("cluster", (start + end) / 2), { className: "link" });
    if (!isLongest) return make("p", { className: "shorter" }, `Also ${when}. `, ...why, look);
    return make("div", {}, make("h2", {}, "No request was answered " + when), make("p", {}, ...why, look));
  }

  draw() {
    this.charts.splice(0).forEach((chart) => chart.destroy());
    this.tracks.replaceChildren(this.overlay);
    this.tracks.append(...new NodeTracks(this).elements());
    if (this.service.requests.length) {
      this.latencyChart();
      const { answered, requests } = this.service;
      this.rateChart("Throughput per second", [answered.map(({ end }) => end), requests.map(({ start }) => start)], [["━", "past", "replies"], ["┅", "soft", "requests sent"]]);
    }
    this.messageChart();
  }

  /** The position of a time, as a fraction of the axis. @param {number} time */
  share(time) {
    const [from, until] = this.times;
    return Math.max(0, Math.min(1, (time - from) / (until - from)));
  }

  /** The style of an element that covers a period. @param {Period} period */
  covering({ start, end }) {
    return `left: ${100 * this.share(start)}%; width: ${100 * (this.share(end) - this.share(start))}%;`;
  }

  outageMarks() {
    return this.service.outages.slice(0, MOST_OUTAGES_MARKED).map((outage) => make("div", { className: "outage", style: this.covering(outage) }));
  }

  /** Draws vertical lines through all charts at the start and end of each fault, unless there are too many. */
  faultEdges() {
    const edges = new Set(this.service.faults.flatMap(({ start, end }) => [start, end]));
    const inside = [...edges].filter((time) => time > this.times[0] && time < this.times[1]);
    return inside.length > 16 ? [] : inside.map((time) => make("div", { className: "edge", style: `left: ${100 * this.share(time)}%` }));
  }

  latencyChart() {
    const { requests } = this.service;
    const present = Object.entries(OUTCOMES).filter(([outcome]) => requests.some((request) => request.outcome === outcome));
    const values = durationRange(requests.filter(({ outcome }) => outcome !== "open").map(({ start, end }) => end - start));
    const draw = (/** @type {uPlot} */ chart) => {
      const { ctx } = chart;
      const size = uPlot.pxRatio * (requests.length > 4000 ? 1.3 : requests.length > 300 ? 2.1 : 3);
      ctx.save();
      ctx.lineWidth = 1.2 * uPlot.pxRatio;
      ctx.globalAlpha = 0.75;
      for (const [outcome, { hue }] of present) {
        ctx.fillStyle = ctx.strokeStyle = colour(hue);
        for (const { start, end } of requests.filter((request) => request.outcome === outcome)) {
          const latency = Math.max(values[0], Math.min(values[1], end - start));
          drawMarker(ctx, outcome, chart.valToPos(start, "x", true), chart.valToPos(latency, "y", true), size);
        }
      }
      ctx.restore();
    };
    const heading = trackHeading("Latency of each request, by when it was sent", present.map(([, { symbol, hue, text }]) => [symbol, hue, text]));
    this.addChart(heading, { height: 180, values, unit: "duration", data: [this.times, values], series: [{ paths: () => null, points: { show: false } }], draw });
  }

  messageChart() {
    const { message, places, time } = this.run;
    /** @type {[number[], number[]]} */
    const [delivered, dropped] = [[], []];
    for (let id = 0; id < message.count; id++) {
      if (places[message.from[id]]?.client || places[message.to[id]]?.client || message.end[id] === END.underWay) continue;
      (message.end[id] === END.received ? delivered : dropped).push(time[message.sent[id]]);
    }
    const title = "Messages between nodes per second";
    if (dropped.length) this.rateChart(title, [delivered, dropped], [["━", "past", "delivered"], ["┅", "bad", "not delivered"]]);
    else if (delivered.length) this.rateChart(title, [delivered], []);
  }

  /**
   * A chart of how often something happened.
   * @param {string} title
   * @param {number[][]} moments The times of the events of one or two series.
   * @param {[string, string, string][]} legend The legend entries, if there are two series.
   */
  rateChart(title, moments, legend) {
    const [from, until] = this.times;
    // About ten events in each interval keep the noise from hiding the trend, but no interval should hide the longest outage.
    const outage = this.service.outages.length ? lengthOf(this.service.outages[0]) : Infinity;
    const wanted = (until - from) / Math.min(160, Math.max(40, moments[0].length / 10, (4 * (until - from)) / outage));
    const power = 10 ** Math.floor(Math.log10(wanted));
    const round = power * ([1, 2, 2.5, 5].find((factor) => factor * power >= wanted) ?? 10);
    const count = Math.max(1, Math.round((until - from) / round)), width = (until - from) / count;
    const rates = moments.map((times) => {
      const rate = new Array(count).fill(0);
      for (const time of times) if (time >= from) rate[Math.min(count - 1, Math.floor((time - from) / width))] += 1e9 / width;
      return [...rate, rate[count - 1]];
    });
    const series = [steps("past", { fill: colour("past") + "26" }), ...legend.slice(1).map(([, hue]) => steps(hue, { dash: [4, 3], width: 1.2 }))];
    const data = /** @type {uPlot.AlignedData} */ ([rates[0].map((_, index) => from + index * width), ...rates]);
    this.addChart(trackHeading(title, legend), { height: 96, values: [0, 1.1 * Math.max(...rates.flat()) || 1], unit: "count", data, series });
  }

  /** @param {HTMLElement} heading @param {Omit<ChartOptions, "times">} options */
  addChart(heading, options) {
    const parent = make("div", { className: "chart", role: "img", "aria-label": "Chart: " + heading.firstChild?.textContent });
    this.tracks.append(heading, parent);
    this.charts.push(timeChart(parent, { ...options, times: this.times }));
  }

  /** Moves the time cursor, or hides it. @param {number | null} time */
  point(time) {
    this.cursor.hidden = time === null;
    if (time === null) return;
    this.cursor.style.left = 100 * this.share(time) + "%";
    this.cursor.classList.toggle("flipped", this.share(time) > 0.85);
    this.cursor.children[0].textContent = rough(time);
  }

  /** Marks the current time if the run is editable, since changes take effect at that time. */
  refresh() {
    this.point(this.run.about.play ? this.page.now : null);
  }

  listen() {
    const { tracks, selection, page } = this;
    const [from, until] = this.times;
    const timeAt = (/** @type {PointerEvent} */ event) => {
      const box = this.overlay.getBoundingClientRect();
      return Math.round(from + (until - from) * Math.max(0, Math.min(1, (event.clientX - box.left) / box.width)));
    };
    /** @type {{ x: number, time: number } | null} */
    let pressed = null;
    const dragged = (/** @type {PointerEvent} */ event) => pressed && Math.abs(event.clientX - pressed.x) > 4
      ? { start: Math.min(pressed.time, timeAt(event)), end: Math.max(pressed.time, timeAt(event)) }
      : null;
    const release = () => {
      pressed = null;
      selection.hidden = true;
    };
    tracks.onpointerdown = (event) => {
      if (event.button !== 0) return;
      pressed = { x: event.clientX, time: timeAt(event) };
      tracks.setPointerCapture(event.pointerId);
    };
    tracks.onpointermove = (event) => {
      this.point(timeAt(event));
      const period = dragged(event);
      selection.hidden = !period;
      if (period) selection.style.cssText = this.covering(period);
    };
    tracks.onpointerup = (event) => {
      if (!pressed) return;
      const period = dragged(event);
      release();
      page.open("sequence", period?.start ?? timeAt(event), period?.end);
    };
    tracks.onpointercancel = release;
    tracks.onpointerleave = () => this.refresh();
  }

  /** Returns this view's keyboard shortcuts. @returns {Record<string, () => void>} */
  keys() {
    const { page } = this;
    const [from, until] = this.times;
    const go = (/** @type {number} */ time) => {
      page.seek(time);
      this.point(page.now);
    };
    return {
      ArrowLeft: () => go(page.now - (until - from) / 100),
      ArrowRight: () => go(page.now + (until - from) / 100),
      Home: () => go(from),
      End: () => go(until),
      Enter: () => page.open("sequence", page.now),
    };
  }
}

/** Lists the names of a few faults, for use in a sentence. @param {FaultPeriod[]} faults */
function faultNames(faults) {
  /** @type {(string | Node)[]} */
  const names = faults.slice(-3).map(({ text }) => make("b", { className: "fault-name" }, text));
  if (faults.length > 3) names.push(faults.length - 3 + " more");
  return names.flatMap((name, index) => (index ? [index + 1 < names.length ? ", " : " and ", name] : [name]));
}

/** @param {CanvasRenderingContext2D} context @param {string} outcome @param {number} x @param {number} y @param {number} size */
function drawMarker(context, outcome, x, y, size) {
  context.beginPath();
  if (outcome === "unknown") {
    for (const way of [-1, 1]) {
      context.moveTo(x - 1.3 * size, y - 1.3 * size * way);
      context.lineTo(x + 1.3 * size, y + 1.3 * size * way);
    }
  } else if (outcome === "refused") {
    context.moveTo(x, y - 1.5 * size);
    context.lineTo(x + 1.4 * size, y + size);
    context.lineTo(x - 1.4 * size, y + size);
  } else {
    context.arc(x, y, size, 0, 2 * Math.PI);
  }
  if (outcome === "unknown" || outcome === "open") context.stroke();
  else context.fill();
}
