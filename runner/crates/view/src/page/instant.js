// @ts-check
"use strict";

// The whole cluster at one instant: the state and timers of each node, the messages in flight, and the faults in force.

/**
 * @typedef {object} RunningTimer
 * @property {number} since The time at which the timer was set.
 * @property {string} delay The timer's delay, or the range from which it was randomly chosen.
 * @property {number} nth How many times this node has set the timer, which identifies it in a `schedule`.
 */

/** The maximum number of fields to pick from a node's `Debug` output if the protocol highlights none. */
const MOST_KEY_FIELDS = 6;

class NodeState {
  role = "";
  hasStarted = false;
  /** The value of each state field, by path. @type {Map<string, string>} */
  parts = new Map();
  /** @type {Map<string, RunningTimer>} */
  timers = new Map();
  /** @type {Map<string, number>} */
  timersSet = new Map();
}

class Instant {
  /** @param {Run} run */
  constructor(run) {
    this.run = run;
    /** The last event that has happened. */
    this.event = -1;
    this.time = 0;
    this.nodes = run.places.map(() => new NodeState());
    /** The paths whose value changes at some time after a start. @type {Set<string> | undefined} */
    this.changing = undefined;
    /** The time at which each message arrives or disappears. @type {Float64Array | undefined} */
    this.landings = undefined;
  }

  /** Moves to a time after an event. Going back replays from the start, which takes milliseconds. @param {number} event @param {number} time */
  seek(event, time) {
    if (event < this.event) {
      this.event = -1;
      this.nodes = this.run.places.map(() => new NodeState());
    }
    while (this.event < event) this.apply(++this.event);
    this.time = time;
    return this;
  }

  /** @param {number} id */
  apply(id) {
    const { run } = this;
    const node = this.nodes[run.place[id]];
    if (!node) return;
    const what = run.what[id];
    if (what === START || what === CRASH) {
      node.hasStarted = true;
      node.parts.clear();
      node.timers.clear();
    }
    if (what === TIMER) node.timers.delete(run.text(run.aboutWhat[id]));
    node.role = run.text(run.role[id]);
    const changed = run.changed[id], effects = run.effects[id];
    for (let i = 0; i < changed.length; i += 2) {
      if (changed[i + 1] < 0) node.parts.delete(run.text(changed[i]));
      else node.parts.set(run.text(changed[i]), run.text(changed[i + 1]));
    }
    for (let i = 0; i < effects.length; i += 2) {
      if (effects[i] === CANCEL_TIMER) node.timers.delete(run.text(effects[i + 1]));
      if (effects[i] !== SET_TIMER) continue;
      const [name, delay] = timerAndDelay(run.text(effects[i + 1]));
      const nth = (node.timersSet.get(name) ?? 0) + 1;
      node.timersSet.set(name, nth);
      node.timers.set(name, { since: run.time[id], delay, nth });
    }
  }

  /** The active faults. */
  bands() {
    return this.run.bands.filter(({ from, until }) => from <= this.event && (until === null || this.event < until));
  }

  /** A node's role, followed by any condition that stops it from running. @param {number} place */
  status(place) {
    const { role, hasStarted } = this.nodes[place];
    const suffers = (/** @type {string} */ kind) => this.bands().some((band) => band.kind === kind && band.groups.flat().includes(place));
    if (!hasStarted) return ["not started"];
    if (role === "down") return [role];
    const attacker = this.attacker(place);
    return [roleName(role), ...(suffers("pause") ? ["paused"] : []), ...(attacker ? [attackerName(attacker)] : [])].filter(Boolean);
  }

  /** What kind of attacker a node is, if it has become one. @param {number} place */
  attacker(place) {
    const attacker = this.run.attackers.get(place);
    return attacker && attacker.event <= this.event ? attacker : null;
  }

  /** The links between nodes on which nothing gets through, as `[from, to]`. */
  cutLinks() {
    const isNode = (/** @type {number} */ place) => !this.run.places[place].client;
    const pairs = (/** @type {number[]} */ from, /** @type {number[]} */ to) =>
      from.filter(isNode).flatMap((a) => to.filter((b) => isNode(b) && b !== a).map((b) => [a, b]));
    return this.bands().flatMap(({ kind, groups, direction }) => {
      if (kind === "partition") return groups.flatMap((side) => groups.flatMap((other) => (other === side ? [] : pairs(side, other))));
      return direction && (kind === "cut" || kind === "clog") ? pairs(...direction) : [];
    });
  }

  /** The messages in flight, each with the fraction of the distance that it has travelled. */
  inFlight() {
    const { message, time } = this.run;
    const landings = (this.landings ??= landingTimes(this.run));
    const flying = [];
    for (let id = 0; id < message.count && message.sent[id] <= this.event; id++) {
      const hasLanded = message.end[id] === END.received ? message.at[id] <= this.event : landings[id] <= this.time;
      if (hasLanded || message.from[id] < 0 || message.to[id] < 0) continue;
      // A message may arrive and then wait for a receiver that is paused or busy.
      const sent = time[message.sent[id]], travel = message.latency[id] >= 0 ? message.latency[id] : landings[id] - sent;
      flying.push({ id, progress: travel > 0 ? Math.min(1, (this.time - sent) / travel) : 1 });
    }
    return flying;
  }

  /** The fields that the protocol highlights, or else the outermost ones that ever change. @param {number} place @returns {[string, string][]} */
  keyFields(place) {
    const parts = [...this.nodes[place].parts];
    const highlighted = parts.filter(([path]) => [FIELD_PATH, NUMBER_PATH, PHASE_PATH].some((prefix) => path.startsWith(prefix)));
    if (highlighted.length) return highlighted.map(([path, value]) => [path.slice(path.indexOf(" ") + 1), value]);
    const changing = (this.changing ??= changingPaths(this.run));
    const depth = (/** @type {string} */ path) => path.split(/[.[]/).length;
    const hasLog = logOf(this.nodes[place].parts) !== null;
    const fields = parts.filter(([path]) => changing.has(path) && !isHighlight(path) && !(hasLog && PRINTED_LOG.test(path)) && !/^role\b/.test(path));
    const recorded = this.nodes[place].parts.get(RECORDED_AT);
    return [...(recorded ? [["as of", rough(Number(recorded))]] : []), ...fields.sort(([a], [b]) => depth(a) - depth(b)).slice(0, MOST_KEY_FIELDS)]
      // If the node is an enum, strip the prefix for its variant's only field.
      .map(([path, value]) => [path.replace(/^\[0\]\./, ""), value]);
  }

  /** When a running timer fires; `null` if it is set again, cancelled or lost before that. @param {number} place @param {string} name */
  firing(place, name) {
    const { run } = this;
    const events = run.ofPlace[place];
    for (let index = firstIndex(events.length, (it) => events[it] > this.event); index < events.length; index++) {
      const id = events[index], effects = run.effects[id];
      if (run.what[id] === TIMER && run.text(run.aboutWhat[id]) === name) return run.time[id];
      if (run.what[id] === CRASH) return null;
      for (let i = 0; i < effects.length; i += 2) {
        if (effects[i] === CANCEL_TIMER && run.text(effects[i + 1]) === name) return null;
        if (effects[i] === SET_TIMER && timerAndDelay(run.text(effects[i + 1]))[0] === name) return null;
      }
    }
    return null;
  }
}

/** Splits text such as `Election in 150ms..300ms` into a timer's name and delay. @param {string} text */
function timerAndDelay(text) {
  const split = text.lastIndexOf(" in ");
  return [text.slice(0, split), text.slice(split + " in ".length)];
}

/** Returns the state fields that ever differ from their initial value on some node. Unchanged values that are reported again after a restart do not count. @param {Run} run */
function changingPaths(run) {
  /** @type {Set<string>} */
  const paths = new Set();
  for (const events of run.ofPlace) {
    /** @type {Map<number, number>} */
    const first = new Map();
    for (const id of events) {
      const changed = run.changed[id], isFirst = first.size === 0;
      for (let i = 0; i < changed.length; i += 2) {
        if (isFirst) first.set(changed[i], changed[i + 1]);
        else if (first.get(changed[i]) !== changed[i + 1]) paths.add(run.text(changed[i]));
      }
    }
  }
  return paths;
}

/** The time at which each message arrives or disappears. @param {Run} run */
function landingTimes(run) {
  const { count, sent, end, at, latency } = run.message;
  // A message that is dropped when it is sent has no latency. It is shown for as long as a typical one travels.
  const known = latency.filter((nanos) => nanos >= 0).sort();
  const typical = known[known.length >> 1] ?? 0;
  return Float64Array.from({ length: count }, (_, id) => {
    if (end[id] === END.received) return run.time[at[id]];
    if (end[id] === END.held) return run.ended;
    return at[id] >= 0 ? at[id] : run.time[sent[id]] + (latency[id] >= 0 ? latency[id] : typical);
  });
}
