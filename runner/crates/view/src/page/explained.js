"use strict";

// Draws the results of `sim explain`: the failure rate of continuations from each point in time, the decisive step, and
// the point at which the nearest passing run diverges.

Object.assign(Painter.prototype, {
  /** Plots the failure rate of continuations against their starting time, from 0% on the left to 100% on the right. */
  futures() {
    const { context, view, run } = this;
    const futures = run.explanation?.futures;
    if (!futures) return;
    const left = GUTTER - 6, width = view.strip - 12;
    const at = (share) => left + width * share;
    const top = view.top, bottom = Math.min(view.top + view.height, view.whole + 4);
    context.fillStyle = this.colour.shade;
    context.fillRect(left, top, width, bottom - top);
    const points = futures.points.map((point) => [at(point.failing / futures.of_each), view.yOfTime(point.at_ns)]);
    const [first, last] = [points[0], points[points.length - 1]];
    const curve = [[first[0], -24], ...points, [last[0], bottom]];
    context.beginPath();
    context.moveTo(left, -24);
    for (const point of curve) context.lineTo(...point);
    context.lineTo(left, bottom);
    context.fillStyle = `color-mix(in srgb, ${this.colour.bad} 26%, transparent)`;
    context.fill();
    context.beginPath();
    curve.forEach((point, i) => context[i ? "lineTo" : "moveTo"](...point));
    context.strokeStyle = this.colour.bad;
    context.lineWidth = 1.6;
    context.stroke();
    this.lost();
  },

  /** Draws a band across all lanes at the step where the chance of failure rises most. */
  lost() {
    const { context, view, run } = this;
    const span = run.lostBetween();
    if (!span) return;
    const [from, until] = span.map((id) => this.above(id));
    context.fillStyle = `color-mix(in srgb, ${this.colour.bad} 12%, transparent)`;
    context.fillRect(GUTTER - 6, from, view.width - MAP - GUTTER, Math.max(3, until - from));
  },

  /** The upper edge of an event's row. */
  above(id) {
    const { view } = this;
    return view.y(id) - (view.toScale ? 0 : view.perRow / 2);
  },

  /** Draws the labels for the findings of `sim explain` on top of everything else. */
  findings() {
    const { run, colour } = this;
    const span = run.lostBetween();
    const sibling = run.explanation?.sibling;
    const marks = [];
    if (span) marks.push({ y: this.above(span[0]), hue: colour.bad, text: "↓ decisive step" });
    if (sibling?.parting?.here) {
      const how = sibling.breaks_ns === null ? "passes" : "fails later";
      marks.push({ y: this.above(sibling.parting.here.event), hue: colour.good, text: "↗ a run with one change diverges here and " + how });
    }
    let before = null;
    for (const mark of marks) {
      // Labels at the same height are placed side by side.
      const beside = before && Math.abs(before.y - mark.y) < 20 ? before.width : 0;
      before = { y: mark.y, width: this.finding(mark, beside) };
    }
  },

  finding({ y, hue, text }, beside) {
    const { context, view } = this;
    if (!this.sees(y, y)) return 0;
    context.strokeStyle = context.fillStyle = hue;
    context.lineWidth = 1.4;
    context.setLineDash([7, 4]);
    this.line(GUTTER - 6, y, view.width - MAP - 6, y);
    context.setLineDash([]);
    return this.pill(y - 10, hue, text, beside);
  },
});

Object.assign(Run.prototype, {
  /** The last event before the decisive step, and the first one after it. */
  lostBetween() {
    const futures = this.explanation?.futures;
    if (!futures?.lost) return null;
    const { point } = futures.lost;
    return [point - 1, point].map((place) => Math.min(this.at(futures.points[place].at_ns), this.count - 1));
  },
});

Object.assign(Panel.prototype, {
  /** The decisive step, and the change that would have prevented the violation. */
  explained() {
    const { explanation } = this.run;
    return explanation ? [...this.whenLost(explanation), ...this.averted(explanation)] : [];
  },

  whenLost({ futures }) {
    const heading = make("h3", {}, "The decisive step");
    if (!futures) return [heading, make("p", {}, "The search was stopped before it finished.")];
    const { of_each, until_ns, points, lost } = futures;
    const rows = points.map(({ at_ns, failing }, place) => {
      const percent = Math.floor((failing * 100) / of_each);
      const bar = make("i", {});
      bar.style.width = percent + "%";
      const link = this.link(Math.min(this.run.at(at_ns), this.run.count - 1),
        make("span", { className: "when" }, this.words.clock(at_ns)), make("span", { className: "bar" }, bar), make("span", { className: "share" }, percent + "%"));
      return make("li", { className: place === lost?.point ? "lost" : "" }, link);
    });
    const parts = [heading,
      make("p", {}, `The run was repeated ${of_each} times from each time below, with new random values from there on. The bars show how many of these runs violate the property by ${this.words.clock(until_ns)}:`),
      make("ol", { className: "chain shares" }, ...rows)];
    if (!lost) {
      const allFail = points.every(({ failing }) => failing === of_each);
      return [...parts, make("p", {}, allFail ? "Random values make no difference: the scenario alone causes the violation." : "No single step was decisive.")];
    }
    const [since, until] = [points[lost.point - 1].at_ns, points[lost.point].at_ns];
    parts.push(make("p", {}, `The chance of failure rises most between ${this.words.clock(since)} and ${this.words.clock(until)}. The events and random values in that interval:`));
    parts.push(make("ol", { className: "chain" }, ...lost.events.map(({ event }) => make("li", {}, this.line(event)))));
    parts.push(...lost.decisions.map((entry) => make("p", { className: "fine" }, entry[0][1] + ": " + outcome(entry))));
    return parts;
  },

  averted({ sibling, is_complete }) {
    const heading = make("h3", {}, "A change that prevents it");
    if (!sibling) {
      return [heading, make("p", {}, is_complete ? "Changing any single random decision does not prevent it." : "Nothing was found before the search ended.")];
    }
    const { entry, was, at_ns, is_threshold, breaks_ns, parting, event } = sibling;
    const how = breaks_ns === null
      ? "The latest random decision that prevents it when changed on its own:"
      : `No change to a single random decision prevents all violations. This one postpones the failure the longest, until ${this.words.clock(breaks_ns)}:`;
    const parts = [heading, make("p", {}, how),
      make("pre", { className: "verdict good" }, entry.map(([key, value], i) => (i ? "  " : "- ") + key + ": " + value).join("\n")),
      make("p", {}, `Originally: ${outcome(was)}, `, this.link(event, "chosen at " + this.words.clock(at_ns)), is_threshold ? ". A smaller change is not enough." : ".")];
    if (!parting) return parts;
    const { here, there } = parting;
    const over = () => make("span", {}, "(the run has ended)");
    const words = ({ time_ns, who, what }) => make("span", { className: "link" },
      make("span", { className: "when" }, this.words.clock(time_ns)), make("b", { className: "who" }, who), make("span", { className: "what" }, what));
    parts.push(make("p", {}, "The first event that differs, in the original run and then in the changed one:"));
    parts.push(make("ol", { className: "chain parting" }, make("li", {}, here ? this.line(here.event) : over()), make("li", {}, there ? words(there) : over())));
    return parts;
  },
});

/** Formats a decision's outcome to three significant digits: `delay 1.03ms`, or `175ms` if the key is `is`. */
function outcome(entry) {
  const units = { ns: 1, us: 1e3, ms: 1e6, s: 1e9 };
  const rounded = (value) => {
    const [, number, unit] = value.match(/^([\d.]+)(ns|us|ms|s)$/) ?? [];
    return unit ? rough(number * units[unit]) : value;
  };
  return entry.slice(1).map(([key, value]) => (key === "is" ? "" : key + " ") + rounded(value)).join(", ");
}
