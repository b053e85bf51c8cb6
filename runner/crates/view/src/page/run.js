"use strict";

// The run's data and the values derived from it. Nothing here depends on the display.

const START = 0, RECEIVED = 1, TIMER = 2, DISK = 3, DURABLE = 4, CRASH = 5;
const FAULT = 6, FAULT_OVER = 7, INVOKED = 8, WAITED = 9, VIOLATION = 10, ENDING = 11;
const END = { received: 0, lost: 1, cut: 2, down: 3, forgotten: 4, held: 5, underWay: 6 };
const SENT = 0, SET_TIMER = 1, CANCEL_TIMER = 2, WRITE = 3, CHECKPOINT = 4, SYNC = 5, FLUSH = 6, REACHED = 7, BECOMES = 8, COMPLETED = 9, NOTE = 10;

/** The prefixes of the paths that a protocol highlights. `run_trace/highlights.rs` describes them. */
const FIELD_PATH = "@field ", LOG_PATH = "@log ";

/** A run with at most this many events before its ending can be read row by row. */
const MOST_EVENTS_OF_SHORT_RUN = 60;

/** While a node's recorded state is outdated, this path holds the time of that state. */
const RECORDED_AT = "@state recorded";

function isHighlight(path) {
  return /^@[a-z]+ /.test(path);
}

/**
 * The first index below `count` that passes a test, or else `count`. All later indexes must pass it too.
 * @param {number} count @param {(index: number) => boolean} passes
 */
function firstIndex(count, passes) {
  let [low, high] = [0, count];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Decodes a delta-encoded column. */
function sums(steps, Kind) {
  const sums = new Kind(steps.length);
  let sum = 0;
  for (let i = 0; i < steps.length; i++) sums[i] = sum += steps[i];
  return sums;
}

class Run {
  constructor(data) {
    Object.assign(this, data);
    const { events, messages } = data;
    this.count = events.time.length;
    this.time = sums(events.time, Float64Array);
    this.place = Int32Array.from(events.place);
    this.what = Uint8Array.from(events.what);
    this.aboutWhat = Int32Array.from(events.about);
    this.cause = Int32Array.from(events.cause, (ago, id) => (ago ? id - ago : -1));
    this.role = Int32Array.from(events.role);
    /** @type {number[][]} */
    this.effects = events.effects;
    /** @type {number[][]} */
    this.changed = events.changed;
    this.message = {
      count: messages.kind.length,
      kind: Int32Array.from(messages.kind),
      text: Int32Array.from(messages.text),
      from: Int32Array.from(messages.from),
      to: Int32Array.from(messages.to),
      sent: sums(messages.sent, Int32Array),
      latency: Float64Array.from(messages.latency),
      end: Uint8Array.from(messages.end),
      at: Float64Array.from(messages.at),
      copies: new Set(messages.copies),
      lies: new Map(messages.lies),
    };
    /** The participant indexes of the nodes, which precede those of the clients. @type {number[]} */
    this.nodes = [...this.places.keys()].filter((place) => !this.places[place].client);
    /** The period for which the page contains every event. */
    this.from = data.began;
    this.until = data.ended;
    // An excerpt also includes the faults that precede it.
    this.began = this.count ? Math.min(data.began, this.time[0]) : data.began;
    this.ended = this.count ? Math.max(data.ended, this.time[this.count - 1]) : data.ended;
    this.lasted = this.ended - this.began;
    /** The first event of the ending, or the number of events if the run has none. */
    this.ending = this.what.includes(ENDING) ? this.what.indexOf(ENDING) : this.count;
    this.loadEnd = this.time[this.ending] ?? this.until;
    this.attackers = findAttackers(this);
    this.keyHolders = findKeyHolders(this);
    this.findOrder();
    const present = new Set([...new Set(this.message.kind)].map((kind) => this.texts[kind]));
    this.allKinds = [...new Set([...data.kinds, "request", "reply", "redirect", ...present])];
    this.kinds = this.allKinds.filter((kind) => present.has(kind));
    this.opens = this.opening();
    /** Whether the run consists of a few requests and their messages, like a figure in a textbook. */
    this.isShortScript = data.is_whole && data.operations.some(({ from }) => from < this.ending) && this.ending <= MOST_EVENTS_OF_SHORT_RUN;
    this.isLong = this.ended >= 1e10;
    this.isSlow = this.ended >= 1e11;
    this.plainRole = this.commonestRole();
  }

  /** Indexes each participant's events and role changes, and links each event to its predecessor. */
  findOrder() {
    this.before = new Int32Array(this.count).fill(-1);
    /** @type {number[][]} */
    this.ofPlace = this.places.map(() => []);
    /** @type {{ id: number, role: number }[][]} */
    this.turns = this.places.map(() => []);
    for (let id = 0; id < this.count; id++) {
      const place = this.place[id];
      if (place < 0) continue;
      const here = this.ofPlace[place];
      if (here.length) this.before[id] = here[here.length - 1];
      here.push(id);
      const turns = this.turns[place];
      const role = this.role[id];
      if (!turns.length || turns[turns.length - 1].role !== role) turns.push({ id, role });
    }
  }

  /** The role that most nodes begin with. */
  commonestRole() {
    const nodes = this.turns.filter((turns, place) => turns.length && !this.places[place].client);
    const first = nodes.map(([{ role }]) => role);
    const count = (role) => first.filter((other) => other === role).length;
    return first.reduce((most, role) => (count(role) > count(most) ? role : most), first[0]);
  }

  /** The event at which the page opens: the violation, or else the first fault or crash, or else a time at which the
      cluster has probably settled. */
  opening() {
    if (this.violation !== null) {
      // A history is checked after the run, so go to the last reply involved in the violation.
      const cause = this.cause[this.violation];
      return this.place[this.violation] < 0 && cause >= 0 ? cause : this.violation;
    }
    const odd = this.what.findIndex((what, id) => (what === FAULT || what === CRASH) && this.time[id] > 0);
    return odd >= 0 ? odd : Math.min(this.at(this.from + (this.until - this.from) / 8), this.count - 1);
  }

  /** The message that an event receives, or -1. */
  received(id) {
    return this.what[id] === RECEIVED ? this.aboutWhat[id] : -1;
  }

  /** @returns {string} */
  text(number) {
    return number < 0 ? "" : this.texts[number];
  }

  kindOf(message) {
    return this.texts[this.message.kind[message]];
  }

  /** The first event at this time or later. */
  at(time) {
    return firstIndex(this.count, (id) => this.time[id] >= time);
  }

  /** The event at which an undelivered message was dropped, or its send event if that is unknown. */
  endOf(message) {
    const { at, sent, end } = this.message;
    return end[message] === END.received || at[message] < 0 ? this.time[sent[message]] : at[message];
  }

  /** Classifies every event relative to `of`: 1 for its causal past, 2 for its causal future, and 3 for `of` itself. */
  cone(of) {
    const cone = new Uint8Array(this.count);
    cone[of] = 1;
    for (let id = of; id >= 0; id--) {
      if (cone[id] !== 1) continue;
      if (this.cause[id] >= 0) cone[this.cause[id]] = 1;
      if (this.before[id] >= 0) cone[this.before[id]] = 1;
    }
    cone[of] = 2;
    for (let id = of + 1; id < this.count; id++) {
      const [cause, before] = [this.cause[id], this.before[id]];
      if ((cause >= 0 && cone[cause] === 2) || (before >= 0 && cone[before] === 2)) cone[id] = 2;
    }
    cone[of] = 3;
    return cone;
  }

  /** A node's state after an event, as a map from field paths to values. */
  state(id) {
    const place = this.place[id];
    const state = new Map();
    if (place < 0) return state;
    for (const at of this.ofPlace[place]) {
      if (at > id) break;
      if (this.what[at] === START || this.what[at] === CRASH) state.clear();
      const changed = this.changed[at];
      for (let i = 0; i < changed.length; i += 2) {
        if (isHighlight(this.text(changed[i]))) continue;
        if (changed[i + 1] < 0) state.delete(changed[i]);
        else state.set(changed[i], changed[i + 1]);
      }
    }
    return state;
  }

  /** The time at which the result of `state` was recorded, or `null` if no step has been skipped since then. */
  outdatedSince(id) {
    let since = null;
    for (const at of this.ofPlace[this.place[id]] ?? []) {
      if (at > id) break;
      if (this.what[at] === START || this.what[at] === CRASH) since = null;
      const changed = this.changed[at];
      for (let i = 0; i < changed.length; i += 2) {
        if (this.text(changed[i]) === RECORDED_AT) since = changed[i + 1] < 0 ? null : Number(this.text(changed[i + 1]));
      }
    }
    return since;
  }

  /** Returns the state fields that an event changed, each with its path, old value and new value. */
  changes(id) {
    const changed = this.changed[id];
    if (!changed.length) return [];
    const before = this.what[id] === START || this.before[id] < 0 ? new Map() : this.state(this.before[id]);
    const changes = [];
    for (let i = 0; i < changed.length; i += 2) {
      if (isHighlight(this.text(changed[i]))) continue;
      const was = before.has(changed[i]) ? this.text(before.get(changed[i])) : null;
      const is = changed[i + 1] < 0 ? null : this.text(changed[i + 1]);
      changes.push({ path: this.text(changed[i]), was, is });
    }
    return changes;
  }
}
