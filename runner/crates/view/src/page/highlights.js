// @ts-check
"use strict";

// Reads what a protocol highlights over a whole run. `run_trace/highlights.rs` describes the paths.

const NUMBER_PATH = "@number ", PHASE_PATH = "@phase ", KEY_PATH = "@key ";
/** The colours that tell nodes apart. None of them resembles `ATTACKER_HUE`. */
const NODE_HUES = ["#2f6fde", "#e0a100", "#1d8a5f", "#c2571a", "#22b0c4", "#6a5acd", "#7d8799", "#86a800"];
const ATTACKER_HUE = "#c4269e";

/**
 * Visits each change to a path with this prefix, in order. The value is `null` if it is removed, or lost in a crash.
 * @param {Run} run @param {string} prefix
 * @param {(name: string, value: string | null, place: number, event: number) => void} visit
 */
function forEachChange(run, prefix, visit) {
  const names = run.texts.map((text) => (text.startsWith(prefix) ? text.slice(prefix.length) : null));
  if (names.every((name) => name === null)) return;
  /** @type {Set<string>[]} */
  const held = run.nodes.map(() => new Set());
  for (let id = 0; id < run.count; id++) {
    const place = run.place[id], changed = run.changed[id];
    if (!held[place]) continue;
    if (run.what[id] === CRASH || run.what[id] === START) {
      for (const name of held[place]) visit(name, null, place, id);
      held[place].clear();
    }
    for (let i = 0; i < changed.length; i += 2) {
      const name = names[changed[i]], value = changed[i + 1] < 0 ? null : run.text(changed[i + 1]);
      if (name === null) continue;
      if (value === null) held[place].delete(name);
      else held[place].add(name);
      visit(name, value, place, id);
    }
  }
}

/** A node's values whose paths have this prefix, by the rest of the path. @param {NodeState} node @param {string} prefix */
function valuesUnder({ parts }, prefix) {
  return new Map([...parts].filter(([path]) => path.startsWith(prefix)).map(([path, value]) => [path.slice(prefix.length), value]));
}

/** @typedef {{ event: number, isByzantine: boolean }} Attacker */

/** @param {Attacker} attacker */
function attackerName({ isByzantine }) {
  return isByzantine ? "Byzantine" : "attacker";
}

/** The first event at which each node is an attacker or Byzantine, and which of the two it is. @param {Run} run */
function findAttackers(run) {
  /** @type {Map<number, Attacker>} */
  const attackers = new Map();
  for (const { kind, groups, from } of run.bands) {
    for (const place of kind === "byzantine" ? groups.flat() : []) entryOf(attackers, place, () => ({ event: from, isByzantine: true }));
  }
  for (const place of run.twins) attackers.set(place, { event: 0, isByzantine: true });
  forEachChange(run, "@is attacker", (_name, _value, place, event) => entryOf(attackers, place, () => ({ event, isByzantine: false })));
  return attackers;
}

/** The nodes that display a key at some time. The others have another job, and lack no key. @param {Run} run */
function findKeyHolders(run) {
  /** @type {Set<number>} */
  const holders = new Set();
  forEachChange(run, KEY_PATH, (_name, _value, place) => holders.add(place));
  return holders;
}

/** Returns the value of a key, after inserting one if necessary. @template K, V @param {Map<K, V>} map @param {K} key @param {() => NoInfer<V>} create */
function entryOf(map, key, create) {
  const value = map.get(key) ?? create();
  map.set(key, value);
  return value;
}

/** @param {Run} run @param {number} place */
function nodeHue(run, place) {
  return run.attackers.has(place) ? ATTACKER_HUE : NODE_HUES[place % NODE_HUES.length];
}

/** Lists the first few distinct names. @param {Iterable<string>} names */
function shortList(names) {
  const all = [...new Set(names)];
  return all.length > 6 ? `${all.slice(0, 5).join(", ")} and ${all.length - 5} more` : all.join(", ");
}

/** @param {Run} run @param {Iterable<number>} places */
function nodeNames(run, places) {
  return shortList([...new Set(places)].sort((a, b) => a - b).map((place) => run.places[place].name));
}
