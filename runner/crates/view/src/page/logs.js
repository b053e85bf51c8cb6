// @ts-check
"use strict";

// The replicated logs of all nodes, aligned by index so that it is visible where they diverge.

/**
 * @typedef {{ term: number | null, content: string }} LogEntry
 * @typedef {{ first: number, last: number, committed: number | null, entries: Map<number, LogEntry> }} Log
 */

/** Matches the path of a log field in a node's `Debug` output. In a long log, the path includes an entry's index. */
const PRINTED_LOG = /^((?:.*\.)?(?:log|entries|accepted|slots|ledger|chain))(?:$|\[(\d+)\]|\.(\d+)(?=$|[.[]))/;
const TERM_HUES = ["#2f6fde", "#1d8a5f", "#e0a100", "#9a43c4", "#13818f", "#c2571a"];
const ENTRY_WIDTH = 54;

/** Returns the log that the protocol highlights, or else a log found in the node's `Debug` output. @param {Map<string, string>} parts @returns {Log | null} */
function logOf(parts) {
  if (!parts.has(LOG_PATH + "last")) return printedLog(parts);
  const [first, last, committed] = ["first", "last", "committed"].map((name) => Number(parts.get(LOG_PATH + name)));
  /** @type {Map<number, LogEntry>} */
  const entries = new Map();
  for (const [path, value] of parts) {
    const index = path.startsWith(LOG_PATH) ? Number(path.slice(LOG_PATH.length)) : NaN;
    const space = value.indexOf(" ");
    if (index >= first) entries.set(index, { term: Number(value.slice(0, space)), content: value.slice(space + 1) });
  }
  // Zero stands for no term, except in a protocol with a commit index, where it may be the first view.
  if (Number.isNaN(committed)) entries.forEach((entry) => (entry.term ||= null));
  return { first, last, committed: Number.isNaN(committed) ? null : committed, entries };
}

/** @param {Map<string, string>} parts @returns {Log | null} */
function printedLog(parts) {
  /** @type {Map<number, LogEntry>} */
  const entries = new Map();
  let name = null;
  for (const [path, value] of parts) {
    const match = isHighlight(path) ? null : PRINTED_LOG.exec(path);
    const index = match?.[2] ?? match?.[3];
    if (!match || (index === undefined && !/^\[.*\]$/.test(value)) || match[1] !== (name ??= match[1])) continue;
    if (index === undefined) listItems(value).forEach((content, at) => entries.set(at, { term: null, content }));
    else {
      // A long entry is printed as several fields.
      const before = entries.get(Number(index))?.content;
      entries.set(Number(index), { term: null, content: before ? before + ", " + value : value });
    }
  }
  if (name === null) return null;
  const indexes = [...entries.keys()].sort((a, b) => a - b);
  return { first: indexes[0] ?? 0, last: indexes.at(-1) ?? -1, committed: null, entries };
}

/** The items of a list such as `[a, (b, c)]`. @param {string} list */
function listItems(list) {
  const items = [""];
  let depth = 0;
  for (const [token] of list.slice(1, -1).matchAll(/"(?:\\.|[^"\\])*"|./gs)) {
    if ("([{".includes(token)) depth++;
    if (")]}".includes(token)) depth--;
    if (token === "," && depth === 0) items.push("");
    else items[items.length - 1] += token;
  }
  return items.map((item) => item.trim()).filter(Boolean);
}

/** The indexes at which two logs hold different entries, in ascending order. @param {Log[]} logs */
function conflictsOf(logs) {
  /** @type {Map<number, string>} */
  const seen = new Map();
  /** @type {Set<number>} */
  const conflicts = new Set();
  for (const [index, { content }] of logs.flatMap((log) => [...log.entries])) {
    if ((seen.get(index) ?? content) !== content) conflicts.add(index);
    seen.set(index, content);
  }
  return [...conflicts].sort((a, b) => a - b);
}

/** Selects the indexes that fit on screen, favouring the first conflict, the ends of the logs and their commit indexes. @param {Log[]} logs @param {number[]} conflicts @param {number} room */
function indexesToShow(logs, conflicts, room) {
  const [least, most] = [Math.min(...logs.map(({ first }) => first)), Math.max(...logs.map(({ last }) => last))];
  const anchors = [...conflicts.slice(0, 1), most, ...logs.map(({ last }) => last), ...logs.flatMap(({ committed }) => committed ?? [])];
  /** @type {Set<number>} */
  const shown = new Set();
  for (let distance = 0; distance < room; distance++) {
    for (const index of anchors.flatMap((anchor) => [anchor - distance, anchor + distance])) {
      if (index >= least && index <= most && shown.size < room) shown.add(index);
    }
  }
  return [...shown].sort((a, b) => a - b);
}

/** The heading and table of the logs; nothing if no node has one. @param {Instant} instant @param {number[]} places @param {number} width */
function logTable(instant, places, width) {
  const rows = places.map((place) => ({ place, log: logOf(instant.nodes[place].parts) }));
  const logs = rows.flatMap(({ log }) => log ?? []);
  if (!logs.length) return [];
  // Printed entries may rightly differ, for example in their proofs, and no checker compares the log of a Byzantine node.
  const isCompared = (/** @type {number} */ place) => instant.nodes[place].parts.has(LOG_PATH + "last") && !instant.attacker(place)?.isByzantine;
  const conflicts = conflictsOf(rows.flatMap(({ place, log }) => (log && isCompared(place) ? log : []))), isConflict = new Set(conflicts);
  const indexes = indexesToShow(logs, conflicts, Math.max(3, Math.floor((width - 130) / ENTRY_WIDTH)));
  /** Each column is a log index, or `null` for an omitted range. */
  const columns = indexes.flatMap((index, at) => (at && index > indexes[at - 1] + 1 ? [null, index] : [index]));
  const head = columns.map((index) => (index === null
    ? make("th", { className: "gap" }, "…")
    : make("th", { scope: "col", className: isConflict.has(index) ? "differs" : "" }, (isConflict.has(index) ? "≠ " : "") + index)));
  const body = rows.filter(({ place, log }) => log || !instant.nodes[place].parts.size).map(({ place, log }) => make("tr", {},
    make("th", { scope: "row" }, instant.run.places[place].name),
    ...(log
      ? columns.map((index) => (index === null ? make("td") : logCell(log, index, isConflict.has(index))))
      : [make("td", { className: "hint", colSpan: Math.max(1, columns.length) }, instant.status(place)[0])])));
  const heading = trackHeading("Logs", logs.some(({ committed }) => committed !== null) ? [["■", "soft", "committed"], ["⬚", "soft", "not yet committed"], ["", "soft", "The bold number is the entry's term or view."]] : []);
  if (conflicts.length) heading.firstChild?.after(make("b", {}, "They diverge at index " + conflicts[0]));
  return [heading, make("table", { className: "logs" }, make("tr", {}, make("td"), ...head), ...body)];
}

/** @param {Log} log @param {number} index @param {boolean} isConflict */
function logCell(log, index, isConflict) {
  const entry = log.entries.get(index);
  if (!entry) return index < log.first && log.committed !== null ? make("td", { className: "compacted", title: "Replaced by a snapshot" }, "snapshot") : make("td");
  const isPending = log.committed !== null && index > log.committed;
  const className = "entry" + (isPending ? " pending" : "") + (isConflict ? " conflict" : "");
  const style = "--hue: " + TERM_HUES[(entry.term ?? 0) % TERM_HUES.length];
  // Only a few characters fit, so keep the command and drop the request ID, the term and any JSON keys.
  const command = entry.content.replace(/^c\d+#\d+ (?=\w)| of term \d+$|"\w+":|[{}"]/g, "");
  return make("td", { className, style, title: entry.content }, entry.term === null ? null : make("b", {}, String(entry.term)), make("span", {}, command));
}
