// @ts-check
"use strict";

// The whole run at a glance: its summary, its shapes, and tracks and charts that share one time axis.

/** The marker of each outcome in the latency chart, and the name of its colour. */
const OUTCOMES = /** @type {const} */ ({
  answered: { symbol: "●", hue: "past", text: "succeeded" },
  failed: { symbol: "▲", hue: "trouble", text: "failed" },
  refused: { symbol: "▲", hue: "future", text: "refused" },
  unknown: { symbol: "✕", hue: "trouble", text: "no reply" },
  open: { symbol: "○", hue: "soft", text: "still waiting at the end" },
});
const MOST_OUTAGES_MARKED = 20;

class Overview {
  /** @param {HTMLElement} section @param {Page} page */
  constructor(section, page) {
    this.page = page;
    this.run = page.run;
    this.service = new Service(page.run);
    this.points = expectedPoints(page.run);
    this.snapshot = chooseSnapshot(this);
    /** @type {[number, number]} */
    this.times = [this.run.from, Math.max(this.endOfActivity(), this.run.from + 1)];
    /** @type {uPlot[]} */
    this.charts = [];
    this.cursor = make("div", { className: "cursor", hidden: true }, make("span"));
    this.selection = make("div", { className: "selection", hidden: true });
    this.overlay = make("div", { className: "overlay" });
    this.tracks = make("div", {
      id: "tracks", tabIndex: 0, role: "group",
      "aria-label": "Charts of the run. The left and right arrow keys choose a time, and Enter opens the sequence diagram there.",
    });
    this.tree = make("div", { id: "tree" });
    this.aside = make("aside", { id: "snapshot", hidden: !this.snapshot });
    const longestName = this.run.nodes.reduce((most, place) => Math.max(most, this.run.places[place].name.length), 0);
    section.style.setProperty("--indent", Math.max(0, Math.min(80, 10 * longestName + 8 - AXIS_WIDTH)) + "px");
    section.append(new Summary(this).element(), this.tree, make("div", { className: "columns" }, make("div", {}, this.rangeNotice(), this.tracks), this.aside),
      make("p", { className: "hint" }, "Click or drag to open the sequence diagram there, or choose a time with ← and → and press Enter."));
    if (this.run.ending < this.run.count) section.append(make("p", { className: "hint" }, `The ending begins at ${precise(this.run.loadEnd)}, and checks that the system still works.`));
    if (this.run.about.about) section.append(make("h3", {}, "The scenario"), make("p", { className: "about" }, this.run.about.about));
    this.listen();
    keepDrawn(this.tracks, () => this.draw());
  }

  /** Where the time axis ends. If most of the run is idle, that part would squeeze everything else into a corner. */
  endOfActivity() {
    const { run, service } = this;
    if (run.verdict !== "passed" || run.about.play) return run.until;
    let last = run.from;
    for (let id = 0; id < run.ending; id++) {
      const changesState = run.changed[id].some((path, index) => index % 2 === 0 && run.text(path) !== RECORDED_AT) || run.places[run.place[id]]?.client;
      if (changesState || this.page.words.isMilestone(id)) last = Math.max(last, run.time[id]);
    }
    for (const { end } of [...service.load, ...service.outages]) last = Math.max(last, end);
    return last > run.from && last - run.from < (run.until - run.from) / 2 ? last + (last - run.from) / 20 : run.until;
  }

  /** Says that the idle part of the run is hidden, and offers to show it. */
  rangeNotice() {
    if (this.times[1] >= this.run.until) return null;
    const notice = make("p", { className: "range hint" }, `The cluster is idle from ${rough(this.times[1])}. `, button("Show the whole run", () => {
      this.times[1] = this.run.until;
      notice.remove();
      this.draw();
    }, { className: "link" }));
    return notice;
  }

  draw() {
    const { page, snapshot, service } = this;
    if (snapshot) {
      this.tree.replaceChildren(...new BlockTree(page.blocks, snapshot.instant).elements(this.tree.clientWidth));
      this.aside.replaceChildren(...snapshotElements(page, snapshot, this.aside.clientWidth));
    }
    this.charts.splice(0).forEach((chart) => chart.destroy());
    this.overlay.replaceChildren(...this.faultEdges(), ...this.outageMarks(), ...this.snapshotMark(), this.selection, this.cursor);
    this.tracks.replaceChildren(this.overlay, this.ruler(), ...pointTracks(this), ...new NodeTracks(this).elements(), ...ringTracks(this), ...requestTracks(this));
    addNumberCharts(this);
    if (service.hasSteadyLoad) {
      this.latencyChart();
      this.throughputChart();
    }
    this.messageChart();
  }

  /** The labels of the time axis, above the tracks. */
  ruler() {
    const { ticks, label } = timeAxis(this.times, this.tracks.clientWidth);
    return make("div", { className: "track ruler" }, ...ticks.map((time) => make("span", { style: `left: ${100 * this.share(time)}%` }, label(time))));
  }

  /** Marks the violation, or else the time of the snapshot. */
  snapshotMark() {
    const { run } = this, isViolation = run.verdict === "violated";
    const time = isViolation ? run.time[run.opens] : this.snapshot?.instant.time;
    if (time === undefined || time > this.times[1]) return [];
    return [make("div", { className: isViolation ? "moment bad" : "moment", style: `left: ${100 * this.share(time)}%` }, isViolation ? make("span", {}, "violation") : null)];
  }

  throughputChart() {
    const { answered, requests, byReply } = this.service;
    const replies = byReply.size ? [...byReply].map(([reply, group]) => ({ text: `“${reply}”`, group })) : [{ text: "successes", group: answered }];
    /** @type {[string, string, string][]} */
    const legend = replies.map(({ text }, rank) => [rank ? "┅" : "━", ["past", "future", "ink"][rank], text]);
    this.rateChart("Throughput per second", [...replies.map(({ group }) => group.map(({ end }) => end)), requests.map(({ start }) => start)], [...legend, ["┅", "soft", "requests sent"]]);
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
    return this.service.outages.slice(0, MOST_OUTAGES_MARKED).flatMap((outage) => {
      const mark = make("div", { className: "outage", style: this.covering(outage) });
      if (!outage.isOpen) return [mark];
      const style = this.covering({ start: outage.end, end: outage.nextSuccess ?? this.run.until });
      return [mark, make("div", { className: "outage open", style })];
    });
  }

  /** Draws vertical lines through all charts at the start and end of each fault, unless there are too many. */
  faultEdges() {
    const edges = new Set(this.service.faults.flatMap(({ start, end }) => [start, end]));
    const inside = [...edges].filter((time) => time > this.times[0] && time < this.times[1]);
    return inside.length > 16 ? [] : inside.map((time) => make("div", { className: "edge", style: `left: ${100 * this.share(time)}%` }));
  }

  latencyChart() {
    const requests = this.service.requests.filter(({ start }) => start <= this.times[1]);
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
    this.addChart(heading, { height: 150, values, unit: "duration", data: [this.times, values], series: [{ paths: () => null, points: { show: false } }], draw });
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
    if (dropped.length) this.rateChart(title, [delivered, dropped], [["━", "past", "delivered"], ["┅", "trouble", "not delivered"]]);
    else if (delivered.length) this.rateChart(title, [delivered], []);
  }

  /**
   * A chart of how often something happened.
   * @param {string} title
   * @param {number[][]} moments The times of the events of each series.
   * @param {[string, string, string][]} legend The legend entries, if there are several series.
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
      for (const time of times) if (time >= from && time <= until) rate[Math.min(count - 1, Math.floor((time - from) / width))] += 1e9 / width;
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
    const timeAt = (/** @type {PointerEvent} */ event) => {
      const [from, until] = this.times;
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

/** @param {CanvasRenderingContext2D} context @param {string} outcome @param {number} x @param {number} y @param {number} size */
function drawMarker(context, outcome, x, y, size) {
  context.beginPath();
  if (outcome === "unknown") {
    for (const way of [-1, 1]) {
      context.moveTo(x - 1.3 * size, y - 1.3 * size * way);
      context.lineTo(x + 1.3 * size, y + 1.3 * size * way);
    }
  } else if (outcome === "refused" || outcome === "failed") {
    context.moveTo(x, y - 1.5 * size);
    context.lineTo(x + 1.4 * size, y + size);
    context.lineTo(x - 1.4 * size, y + size);
  } else {
    context.arc(x, y, size, 0, 2 * Math.PI);
  }
  if (outcome === "unknown" || outcome === "open") context.stroke();
  else context.fill();
}
