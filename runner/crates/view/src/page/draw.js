"use strict";

// Draws the visible part of the run.

const KIND_HUES = ["#2f6fde", "#c2571a", "#1d8a5f", "#9a43c4", "#b8316a", "#13818f", "#6a5acd", "#5d8a00", "#a8481f", "#0f6fb0", "#8a2f9c", "#3f7a55"];
const CLIENT_HUES = { request: "#8a6a00", reply: "#4a5f7a", redirect: "#8a7f70" };
const ROLE_HUES = ["#e0a100", "#2a9d5c", "#7d5bd0", "#1283b0", "#86a800", "#a06a2c"];
const MOST_ARROWS = 6000;

class Painter {
  constructor(canvas, view, words) {
    Object.assign(this, { canvas, view, words, run: view.run });
    this.context = canvas.getContext("2d");
    this.readColours();
    this.hueOf = new Map(this.run.allKinds.map((kind, i) => [kind, CLIENT_HUES[kind] ?? KIND_HUES[i % KIND_HUES.length]]));
    this.hueOfRole = this.roles();
  }

  readColours() {
    const style = getComputedStyle(document.documentElement);
    const names = ["ink", "soft", "faint", "line", "paper", "bad", "trouble", "good", "past", "future", "fault", "shade"];
    this.colour = Object.fromEntries(names.map((name) => [name, style.getPropertyValue("--" + name).trim()]));
    // A liveness failure caused by a fault that the user injected is not a bug, so it is not drawn in red.
    this.isDark = style.getPropertyValue("--dark").trim() === "1";
  }

  /** Assigns a colour to each role. The most common initial role gets a neutral colour. */
  roles() {
    /** @type {Map<string, string>} */
    const hues = new Map();
    for (const { role } of this.run.turns.flatMap((turns, place) => turns.filter(({ id }) => !(this.run.attackers.get(place)?.event <= id))).sort((a, b) => a.id - b.id)) {
      const name = this.run.text(role);
      if (roleName(name) === "up" || name === "down" || role === this.run.plainRole || hues.has(name)) continue;
      hues.set(name, ROLE_HUES[hues.size % ROLE_HUES.length]);
    }
    return hues;
  }

  hue(kind) {
    const hue = this.hueOf.get(kind) || this.colour.soft;
    return this.isDark ? `color-mix(in oklab, ${hue}, white 38%)` : hue;
  }

  resize(width, height, ratio = window.devicePixelRatio || 1) {
    const { canvas } = this;
    canvas.width = Math.round(width * ratio);
    canvas.height = Math.round(height * ratio);
    this.context.setTransform(ratio, 0, 0, ratio, 0, 0);
    this.view.width = width;
    this.view.height = height;
  }

  draw() {
    const { view, context } = this;
    this.lanes = view.lanes();
    this.x = new Map(this.lanes.map((lane) => [lane.place, lane.x]));
    this.first = Math.max(0, view.rowAt(view.top - 40) - 1);
    this.last = Math.min(view.rows.length, view.rowAt(view.top + view.height + 40) + 1);
    context.clearRect(0, 0, view.width, view.height);
    context.save();
    context.translate(0, -view.top);
    context.lineCap = "round";
    this.isFar = this.last - this.first > 1200;
    this.bands();
    this.futures();
    this.times();
    if (this.isFar) this.arrows();
    this.roleLines();
    this.operations();
    this.frame();
    this.chains();
    if (!this.isFar) this.arrows();
    this.marks();
    this.findings();
    context.restore();
  }

  sees(top, bottom) {
    return bottom >= this.view.top - 40 && top <= this.view.top + this.view.height + 40;
  }

  /** Returns the vertical position of the event that ends a period, or of the end of the run if there is none. */
  endOf(until) {
    return until === null ? this.view.whole + 4 : this.view.y(until);
  }

  bands() {
    const { context, view } = this;
    for (const band of this.run.bands) {
      const top = view.y(band.from), bottom = this.endOf(band.until);
      if (!this.sees(top, bottom) || band.kind === "down") continue;
      // Skip bands that cover every lane, since they convey nothing.
      if (band.groups.length === 1 && this.lanes.every(({ place }) => band.groups[0].includes(place))) continue;
      band.groups.forEach((group, nth) => {
        const share = ["22%", "10%", "32%", "16%"][nth % 4];
        const hue = nth % 2 ? this.colour.future : this.colour.fault;
        context.fillStyle = `color-mix(in srgb, ${hue} ${share}, transparent)`;
        for (const { place, left, slot } of this.lanes) {
          if (group.includes(place) && !view.isShared(place)) context.fillRect(left - 6, top, slot - 2, bottom - top);
        }
      });
    }
  }

  times() {
    const { context, view, run } = this;
    context.font = "11px ui-monospace, monospace";
    context.textAlign = "right";
    context.textBaseline = "middle";
    let lastY = -Infinity, lastTime = "";
    for (let row = this.first; row < this.last; row++) {
      const id = view.rows[row], y = view.y(id);
      const time = this.clock(run.time[id]);
      if (y - lastY < 15 || time === lastTime) continue;
      context.fillStyle = this.colour.soft;
      context.fillText(time, GUTTER - 14, y);
      lastY = y;
      lastTime = time;
    }
  }

  /** Formats an axis label in milliseconds, seconds or hours, depending on the length of the run. */
  clock(nanos) {
    if (this.run.isSlow) return dial(nanos, 0);
    return this.run.isLong ? (nanos / 1e9).toFixed(4) : (nanos / 1e6).toFixed(2);
  }

  /** Draws each participant's lifeline in the colour of its role. The line is dotted while the node is down. */
  roleLines() {
    const { context, view, run } = this;
    const from = view.top - 40, until = view.top + view.height + 40;
    const end = Math.min(until, view.whole + 4);
    for (const { place, x } of this.lanes) {
      const turns = run.turns[place];
      const isClient = run.places[place].client;
      turns.forEach(({ id, role }, i) => {
        const top = view.y(id), bottom = i + 1 < turns.length ? view.y(turns[i + 1].id) : end;
        if (bottom < from || top > until) return;
        const name = run.text(role), hue = run.attackers.get(place)?.event < (turns[i + 1]?.id ?? run.count) ? ATTACKER_HUE : this.hueOfRole.get(name);
        const isDown = name === "down";
        context.strokeStyle = isDown ? this.colour.trouble : hue || this.colour.line;
        context.lineWidth = isDown ? 1.5 : hue ? 7 : isClient ? 1.5 : 3;
        context.setLineDash(isDown ? [1, 6] : []);
        this.line(x, Math.max(from, top), x, Math.min(bottom, until));
        context.setLineDash([]);
      });
      this.coneLine(place, x, from, end);
    }
    for (const band of run.bands) if (band.kind === "pause") this.pauses(band);
  }

  /** Highlights the parts of a lane that are in the causal past or future of the selected event. */
  coneLine(place, x, from, end) {
    const { context, view, run } = this;
    if (!view.cone) return;
    let past = -1, future = -1;
    const here = run.ofPlace[place];
    for (const id of here) {
      const cone = view.cone[id];
      if (cone === 1 || cone === 3) past = id;
      if (future < 0 && cone >= 2) future = id;
    }
    context.lineWidth = 2;
    context.globalAlpha = 0.9;
    if (past >= 0) {
      context.strokeStyle = this.colour.past;
      this.line(x - 6, Math.max(from, view.y(here[0])), x - 6, Math.min(view.y(past), end));
    }
    if (future >= 0) {
      context.strokeStyle = this.colour.future;
      this.line(x - 6, Math.max(from, view.y(future)), x - 6, end);
    }
    context.globalAlpha = 1;
  }

  pauses(band) {
    const { context, view } = this;
    const top = view.y(band.from), bottom = this.endOf(band.until);
    if (!this.sees(top, bottom)) return;
    for (const place of band.groups.flat()) {
      const x = this.x.get(place);
      if (x === undefined) continue;
      context.strokeStyle = this.colour.fault;
      context.lineWidth = 9;
      context.setLineDash([2, 5]);
      context.lineCap = "butt";
      this.line(x, Math.max(top, view.top - 40), x, Math.min(bottom, view.top + view.height + 40));
      context.lineCap = "round";
      context.setLineDash([]);
    }
  }

  operations() {
    const { context, view, run } = this;
    for (const operation of run.operations) {
      const x = this.x.get(operation.place);
      const top = view.y(operation.from), bottom = this.endOf(operation.until);
      if (x === undefined || !this.sees(top, bottom)) continue;
      const hue = operation.blamed ? this.colour.bad : operation.succeeded ? this.colour.good : this.colour.soft;
      context.fillStyle = `color-mix(in srgb, ${hue} 22%, transparent)`;
      context.strokeStyle = hue;
      context.lineWidth = operation.blamed ? 2 : 1;
      context.beginPath();
      context.roundRect(x - 5, top - 4, 10, Math.max(8, bottom - top + 8), 5);
      context.fill();
      context.stroke();
    }
  }

  /** Draws a frame around the violation. */
  frame() {
    const { context, view, run } = this;
    if (run.violation === null) return;
    const y = view.y(run.violation);
    const height = view.toScale ? 22 : Math.max(8, view.perRow - 2);
    context.fillStyle = `color-mix(in srgb, ${this.colour.bad} 10%, transparent)`;
    context.strokeStyle = this.colour.bad;
    context.lineWidth = 2;
    context.beginPath();
    context.roundRect(4, y - height / 2, view.width - MAP - 8, height, 6);
    context.fill();
    context.stroke();
  }

  /** Draws the causal chains that led to the violation as a broad band behind everything else. */
  chains() {
    const { context, view, run } = this;
    context.strokeStyle = this.colour.bad;
    context.lineJoin = "round";
    context.lineWidth = 10;
    context.globalAlpha = 0.2;
    for (const { events } of run.chains) {
      const seen = events.filter((id) => view.isShown[id] && this.x.has(run.place[id]));
      context.beginPath();
      seen.forEach((id, i) => context[i ? "lineTo" : "moveTo"](this.x.get(run.place[id]), view.y(id)));
      context.stroke();
    }
    context.globalAlpha = 1;
  }

  /** The screen coordinates of a message's arrow, and the fraction of the distance that the message travels. */
  path(message) {
    const { view, run } = this;
    const { from, to, sent, end, at, latency } = run.message;
    const x1 = this.x.get(from[message]), x2 = this.x.get(to[message]);
    const y1 = view.y(sent[message]);
    if (x1 === undefined || x2 === undefined) return null;
    if (end[message] === END.received) return { x1, y1, x2, y2: view.y(at[message]), share: 1 };
    const due = latency[message] >= 0 ? run.time[sent[message]] + latency[message] : -1;
    const drop = view.toScale ? 16 : Math.max(6, view.perRow * 0.9);
    const y2 = due >= 0 ? Math.max(y1 + 4, view.yOfTime(Math.min(due, run.ended))) : y1 + drop;
    const arrives = { [END.down]: 1, [END.forgotten]: 1, [END.cut]: due >= 0 ? 0.8 : 0.4, [END.held]: 0.8, [END.underWay]: 0.9 };
    return { x1, y1, x2, y2, share: arrives[end[message]] ?? 0.45 };
  }

  arrows() {
    const { view, run } = this;
    const low = firstIndex(view.messages.length, (index) => view.reach[index] >= this.first);
    this.drawn = [];
    const seen = [];
    for (let i = low; i < view.messages.length; i++) {
      const message = view.messages[i];
      if (view.rowOf[run.message.sent[message]] > this.last) break;
      seen.push(message);
    }
    const stride = Math.ceil(seen.length / MOST_ARROWS);
    for (let i = 0; i < seen.length; i += stride) {
      const path = this.path(seen[i]);
      if (!path || !this.sees(path.y1, path.y2)) continue;
      this.drawn.push({ message: seen[i], ...path });
      this.arrow(seen[i], path, seen.length);
    }
  }

  arrow(message, { x1, y1, x2, y2, share }, many) {
    const { context, view, run } = this;
    const { sent, end, at } = run.message;
    const [x, y] = [x1 + (x2 - x1) * share, y1 + (y2 - y1) * share];
    const arrived = end[message] === END.received;
    let alpha = many > 1500 ? 0.22 : 0.85;
    if (view.cone) {
      const both = view.cone[sent[message]] && (!arrived || view.cone[at[message]]);
      alpha = both && arrived && sameSide(view.cone[sent[message]], view.cone[at[message]]) ? 0.95 : 0.14;
    }
    const isHovered = view.hovered.message === message;
    // A message in flight at the end of the run had no consequences.
    if (end[message] === END.underWay && !isHovered) alpha = Math.min(alpha, 0.3);
    if (run.message.lies.has(message)) this.glow(x1, y1, x, y);
    context.globalAlpha = isHovered ? 1 : alpha;
    context.strokeStyle = context.fillStyle = this.hue(run.kindOf(message));
    context.lineWidth = isHovered ? 3 : many > 1500 ? 0.7 : 1.4;
    if (!arrived || run.message.copies.has(message)) context.setLineDash([5, 4]);
    this.line(x1, y1, x, y);
    context.setLineDash([]);
    if (many < 1500) this.head(message, x, y, Math.atan2(y2 - y1, x2 - x1), arrived);
    context.globalAlpha = 1;
  }

  /** Draws a glow behind a forged message. */
  glow(x1, y1, x2, y2) {
    const { context } = this;
    context.globalAlpha = 0.35;
    context.strokeStyle = this.colour.fault;
    context.lineWidth = 6;
    this.line(x1, y1, x2, y2);
  }

  head(message, x, y, angle, arrived) {
    const { context, run } = this;
    context.save();
    context.translate(x, y);
    context.beginPath();
    if (arrived) {
      context.rotate(angle);
      context.moveTo(-3, 0);
      context.lineTo(-11, -4);
      context.lineTo(-11, 4);
      context.fill();
    } else if (run.message.end[message] === END.underWay) {
      context.arc(0, 0, 2.5, 0, 7);
      context.fill();
    } else {
      context.strokeStyle = this.colour.trouble;
      context.lineWidth = 2;
      for (const way of [-1, 1]) {
        context.moveTo(-4, -4 * way);
        context.lineTo(4, 4 * way);
      }
      context.stroke();
    }
    context.restore();
  }

  line(x1, y1, x2, y2) {
    const { context } = this;
    context.beginPath();
    context.moveTo(x1, y1);
    context.lineTo(x2, y2);
    context.stroke();
  }
}

/** Whether both ends of a message are in the selected event's causal past, or both in its causal future. */
function sameSide(one, other) {
  return one === 3 || other === 3 || one === other;
}
