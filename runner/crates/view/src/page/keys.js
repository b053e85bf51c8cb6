// @ts-check
"use strict";

// The table of keys by node, in which the keys that have different values come first.

/** The middle of the period without changes in which the most keys differed for longest, if any key ever differed. @param {Run} run */
function timeOfDivergence(run) {
  /** The value at each node, and the number of nodes with each value. @type {Map<string, { values: Map<number, string>, counts: Map<string, number> }>} */
  const keys = new Map();
  let differing = 0, since = run.from, best = { weight: 0, time: 0 };
  const advance = (/** @type {number} */ time) => {
    const weight = differing * (time - since);
    if (weight > best.weight) best = { weight, time: (since + time) / 2 };
    since = time;
  };
  forEachChange(run, KEY_PATH, (key, value, place, event) => {
    advance(Math.max(run.from, Math.min(run.loadEnd, run.time[event])));
    const { values, counts } = entryOf(keys, key, () => ({ values: new Map(), counts: new Map() }));
    const count = (/** @type {string | undefined} */ text, /** @type {number} */ by) => {
      if (text !== undefined && counts.set(text, (counts.get(text) ?? 0) + by).get(text) === 0) counts.delete(text);
    };
    differing -= Number(counts.size > 1);
    count(values.get(place), -1);
    if (value === null) values.delete(place);
    else values.set(place, value);
    count(values.get(place), 1);
    differing += Number(counts.size > 1);
  });
  advance(run.loadEnd);
  return best.weight ? best.time : null;
}

/** The heading and table of the keys; nothing if no node has any. @param {Instant} instant @param {number[]} places @param {number} mostRows */
function keyTable(instant, places, mostRows) {
  const stores = places.map((place) => valuesUnder(instant.nodes[place], KEY_PATH));
  const isUp = places.map((place) => instant.nodes[place].parts.size > 0);
  const rows = [...new Set(stores.flatMap((store) => [...store.keys()]))].map((key) => {
    const values = stores.map((store) => store.get(key));
    const distinct = [...new Set(values)].filter((value) => value !== undefined);
    const isPartial = stores.some((store) => store.size && !store.has(key));
    return { key, values, distinct, differs: distinct.length > 1, isPartial };
  });
  if (!rows.length) return [];
  rows.sort((a, b) => +b.differs - +a.differs || +b.isPartial - +a.isPartial || a.key.localeCompare(b.key, "en", { numeric: true }));
  const body = rows.slice(0, mostRows).map(({ key, values, distinct, differs }) => make("tr", { className: differs ? "differs" : "" },
    make("th", { scope: "row" }, (differs ? "≠ " : "") + key),
    ...values.map((value, column) => (value === undefined
      ? make("td", { className: isUp[column] ? "hint" : "out" }, isUp[column] ? "–" : "")
      : make("td", { title: value, style: differs ? "--hue: " + NODE_HUES[distinct.indexOf(value) % NODE_HUES.length] : "" }, make("span", {}, value))))));
  const heading = trackHeading("Keys"), differing = rows.filter(({ differs }) => differs).length;
  if (differing) heading.append(make("b", { className: "bad" }, `The nodes disagree on ${counted(differing, "key")}`));
  if (rows.length > mostRows) heading.append(make("span", {}, `${mostRows} of ${rows.length} are shown`));
  const head = make("tr", {}, make("td"), ...places.map((place) => nodeHeader(instant, place, "col")));
  return [heading, make("div", { className: "scrolls" }, make("table", { className: "by-node key-table" }, head, ...body))];
}

/** A table header with a node's name and status. @param {Instant} instant @param {number} place @param {string} scope */
function nodeHeader(instant, place, scope) {
  const status = instant.status(place).filter((word) => word !== "up");
  const className = status[0] === "down" ? "bad" : instant.attackerLabel(place) ? "attacker" : "";
  return make("th", { scope, className }, instant.run.places[place].name, make("small", {}, status.join(", ")));
}
