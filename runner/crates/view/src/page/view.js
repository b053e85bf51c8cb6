"use strict";

// The visible part of the run, and the position of each event on the screen.

const GUTTER = 64, MAP = 22, LINE_IN_SLOT = 18;
/** The minimum lane widths for showing captions and for showing a name. */
const WIDE = 72, NAMED = 22;
/** With more clients than this, they share one lane until the user expands it. */
const MOST_CLIENT_LANES = 3;
/** The filter labels for the kinds of events other than received messages. */
const OTHERS = { timers: [TIMER], disk: [DISK, DURABLE], clients: [INVOKED, WAITED] };

/**
 * Turns the text of a search into a pattern, or returns `null` if it is empty. Messages and states separate a name from its
 * value in different ways, so `term: 1` also finds `term 1`. It does not find `term 12`.
 */
function searchPattern(text) {
  const words = text.trim().split(/(?:\s*[:=])?\s+|[:=](?=\w)/).map((word) => word.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
  return text.trim() ? new RegExp(words.join("[ :=]+") + (/\d\s*$/.test(text) ? "(?!\\d)" : ""), "i") : null;
}

class View {
  constructor(run, words) {
    this.run = run;
    this.words = words;
    // Hide participants that have no events.
    this.hiddenPlaces = new Set([...run.places.keys()].filter((place) => !run.ofPlace[place].length));
    this.sharesLane = run.places.filter((_, place) => this.mayShare(place) && !this.hiddenPlaces.has(place)).length > MOST_CLIENT_LANES;
    this.hiddenKinds = new Set();
    this.query = "";
    this.toScale = false;
    this.onlyCone = false;
    this.lightsCone = true;
    this.selected = -1;
    this.hovered = { event: -1, message: -1 };
    this.cone = null;
    this.top = 0;
    this.perRow = 24;
    this.perNano = 24 / 1e6;
    this.width = this.height = 0;
    this.filter();
  }

  /** Updates which events are shown, and keeps the middle of the window in place. */
  filter() {
    const { run } = this;
    const middle = this.rows ? this.nearest(this.top + this.height / 2) : -1;
    const query = searchPattern(this.query);
    const hidden = new Set(Object.entries(OTHERS).flatMap(([word, whats]) => (this.hiddenKinds.has(word) ? whats : [])));
    const rows = [];
    this.rowOf = new Int32Array(run.count);
    this.isShown = new Uint8Array(run.count);
    for (let id = 0; id < run.count; id++) {
      this.rowOf[id] = rows.length;
      if (!this.shows(id, hidden, query)) continue;
      this.isShown[id] = 1;
      rows.push(id);
    }
    this.rows = Int32Array.from(rows);
    this.indexMessages();
    if (middle >= 0) this.center(middle);
  }

  shows(id, hidden, query) {
    const { run } = this;
    if (run.what[id] === VIOLATION) return true;
    if (this.onlyCone && this.cone && !this.cone[id]) return false;
    const place = run.place[id];
    if (place < 0) return !query || query.test(this.words.event(id));
    if (this.hiddenPlaces.has(place) || hidden.has(run.what[id])) return false;
    const message = run.received(id);
    if (message >= 0 && this.hiddenKinds.has(run.kindOf(message))) return false;
    return !query || query.test(this.words.whole(id));
  }

  showsMessage(message) {
    const { from, to, sent, end, at } = this.run.message;
    if (!this.isShown[sent[message]] || this.hiddenKinds.has(this.run.kindOf(message))) return false;
    if (from[message] < 0 || to[message] < 0 || this.hiddenPlaces.has(to[message])) return false;
    return end[message] !== END.received || this.isShown[at[message]] === 1;
  }

  /**
   * Indexes the visible messages in send order, with a running maximum of the last row that they reach. This lets a
   * binary search find the messages in the viewport.
   */
  indexMessages() {
    const { run } = this;
    const { count, sent, end, at } = run.message;
    const shown = [];
    for (let message = 0; message < count; message++) if (this.showsMessage(message)) shown.push(message);
    this.messages = Int32Array.from(shown);
    this.reach = new Int32Array(shown.length);
    let reach = 0;
    shown.forEach((message, i) => {
      const last = end[message] === END.received ? at[message] : run.at(run.endOf(message));
      const row = last < run.count ? this.rowOf[last] : this.rows.length;
      reach = Math.max(reach, row, this.rowOf[sent[message]] + 1);
      this.reach[i] = reach;
    });
  }

  get scale() {
    return this.toScale ? this.perNano : this.perRow;
  }

  /** The height of the whole run. */
  get whole() {
    return this.toScale ? this.run.lasted * this.perNano : this.rows.length * this.perRow;
  }

  /** The vertical position of an event. */
  y(id) {
    return this.toScale ? (this.run.time[id] - this.run.began) * this.perNano : (this.rowOf[id] + 0.5) * this.perRow;
  }

  /** The vertical position of a time. */
  yOfTime(time) {
    if (this.toScale) return (time - this.run.began) * this.perNano;
    const { run } = this;
    const next = run.at(time);
    if (next <= 0) return 0;
    if (next >= run.count) return this.whole;
    const [before, after] = [this.y(next - 1), this.y(next)];
    const span = run.time[next] - run.time[next - 1];
    return span > 0 ? before + ((after - before) * (time - run.time[next - 1])) / span : after;
  }

  /** The first shown row at this vertical position or below it. */
  rowAt(y) {
    if (!this.toScale) return Math.max(0, Math.min(this.rows.length, Math.floor(y / this.perRow)));
    return firstIndex(this.rows.length, (row) => this.y(this.rows[row]) >= y);
  }

  nearest(y) {
    const row = this.rowAt(y);
    return this.rows.length ? this.rows[Math.min(row, this.rows.length - 1)] : -1;
  }

  /** The width of the failure-rate plot between the time axis and the lanes. */
  get strip() {
    if (!this.run.explanation?.futures) return 0;
    return this.width < 600 ? 34 : 56;
  }

  /** Whether a participant is a client that may share a lane. Those of a short script are the subject of the diagram. */
  mayShare(place) {
    const { run } = this;
    return run.places[place].client && !(run.isShortScript && run.ofPlace[place][0] < run.ending);
  }

  /** Whether a participant is in the clients' shared lane. */
  isShared(place) {
    return this.sharesLane && this.mayShare(place);
  }

  /** Lays out the lanes horizontally. When space is tight, nodes take priority over clients. */
  lanes() {
    const shown = [...this.run.places.keys()].filter((place) => !this.hiddenPlaces.has(place));
    const shared = shown.filter((place) => this.isShared(place));
    const places = [...shown.filter((place) => !this.isShared(place)), ...shared];
    const nodes = places.filter((place) => !this.run.places[place].client).length;
    const clients = places.length - nodes - Math.max(0, shared.length - 1);
    let left = GUTTER + this.strip;
    const room = this.width - left - MAP, equal = room / Math.max(1, nodes + clients);
    const preferred = Math.max(equal, Math.min(2 * WIDE, (room * 2) / 3 / nodes));
    // Among many nodes, the shared lane still has room for its name.
    const ofNode = clients && nodes ? Math.min(preferred, this.sharesLane ? (room - WIDE) / nodes : Infinity) : equal;
    const ofClient = clients ? (room - nodes * ofNode) / clients : 0;
    return places.map((place) => {
      const slot = this.run.places[place].client ? ofClient : ofNode;
      const lane = { place, x: left + (slot < WIDE ? slot / 2 : LINE_IN_SLOT), slot, left };
      if (!this.isShared(place)) left += slot;
      return lane;
    });
  }

  scroll(top) {
    this.top = Math.max(-24, Math.min(top, this.whole - this.height + 64));
    if (this.whole + 48 < this.height) this.top = -24;
  }

  center(id) {
    this.scroll(this.y(id) - this.height * 0.5);
  }

  /** Scrolls to an event if it is outside the window or close to its edge. */
  reveal(id) {
    const y = this.y(id), margin = Math.min(120, this.height / 4);
    if (y < this.top + margin || y > this.top + this.height - margin) this.center(id);
  }

  /** Zooms by `factor`, keeping the vertical position `at` fixed. */
  zoom(factor, at = this.height / 2) {
    const fixed = (this.top + at) / this.scale;
    const most = this.toScale ? 2e-3 : 64, least = (this.height || 1) / 2 / (this.whole / this.scale || 1);
    const scale = Math.max(Math.min(least, most), Math.min(most, this.scale * factor));
    if (this.toScale) this.perNano = scale;
    else this.perRow = scale;
    this.scroll(fixed * scale - at);
  }

  fit() {
    this.zoom((this.height - 48) / Math.max(1, this.whole));
    this.scroll(-24);
  }

  /** Zooms so that a period fills the viewport. */
  frame(start, end) {
    this.zoom((this.height - 48) / Math.max(1, this.yOfTime(end) - this.yOfTime(start)));
    this.scroll(this.yOfTime(start) - 24);
  }

  /** Makes a short run fill the window, and the rows of a long run high enough to be read. */
  settle() {
    const [lowest, rows] = this.run.isShortScript ? [17, Math.min(this.run.ending + 1, this.rows.length)] : [22, this.rows.length];
    this.perRow = Math.max(lowest, Math.min(36, (this.height - 56) / Math.max(1, rows)));
    this.perNano = Math.min(2e-3, Math.max(this.perRow / 1e6 / 2, (this.height - 56) / Math.max(1, this.run.lasted)));
  }

  setScale(toScale) {
    const middle = this.nearest(this.top + this.height / 2);
    this.toScale = toScale;
    if (middle >= 0) this.center(middle);
  }

  select(id) {
    this.selected = id;
    const cone = id >= 0 && this.lightsCone ? this.run.cone(id) : null;
    if (this.onlyCone) return;
    this.cone = cone;
  }

  /** Steps to the next visible event, optionally staying with the same participant. */
  step(by, sameplace) {
    const { run } = this;
    if (!this.rows.length) return -1;
    const from = this.selected >= 0 ? this.selected : this.nearest(this.top + this.height / 2);
    let row = this.rowOf[from] + (by > 0 && !this.isShown[from] ? -1 : 0);
    do row += by;
    while (sameplace && row >= 0 && row < this.rows.length && run.place[this.rows[row]] !== run.place[from]);
    return row >= 0 && row < this.rows.length ? this.rows[row] : -1;
  }
}
