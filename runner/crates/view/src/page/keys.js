// @ts-check
"use strict";

// The table of keys by node, in which the keys that differ come first.

/** The number of keys of a node that are recorded. A node with this many may have others. */
const MOST_RECORDED_KEYS = 64;

/** The heading and table of the keys; nothing if no node has any. @param {Instant} instant @param {number[]} places @param {number} mostRows */
function keyTable(instant, places, mostRows) {
  const stores = places.map((place) => valuesUnder(instant.nodes[place], KEY_PATH));
  const isUp = places.map((place) => instant.nodes[place].parts.size > 0);
  const isComplete = places.map((place, column) => isUp[column] && instant.run.keyHolders.has(place) && stores[column].size < MOST_RECORDED_KEYS);
  const rows = [...new Set(stores.flatMap((store) => [...store.keys()]))].map((key) => {
    const values = stores.map((store) => store.get(key));
    const distinct = [...new Set(values)].filter((value) => value !== undefined);
    const isMissing = values.some((value, column) => value === undefined && isComplete[column]);
    return { key, values, distinct, differs: distinct.length > 1 || isMissing };
  });
  if (!rows.length) return [];
  rows.sort((a, b) => +b.differs - +a.differs || b.distinct.length - a.distinct.length || a.key.localeCompare(b.key, "en", { numeric: true }));
  const body = rows.slice(0, mostRows).map(({ key, values, distinct, differs }) => make("tr", { className: differs ? "differs" : "" },
    make("th", { scope: "row" }, (differs ? "≠ " : "") + key),
    ...values.map((value, column) => (value === undefined
      ? make("td", { className: isUp[column] ? "hint" : "out" }, isComplete[column] ? "–" : "")
      : make("td", { title: value, style: differs ? "--hue: " + NODE_HUES[distinct.indexOf(value) % NODE_HUES.length] : "" }, make("span", {}, value))))));
  const heading = trackHeading("Keys"), differing = rows.filter(({ differs }) => differs).length;
  if (differing) heading.append(make("b", {}, `${counted(differing, "key")} ${differing > 1 ? "differ" : "differs"} between the nodes`));
  if (rows.length > mostRows) heading.append(make("span", {}, `${mostRows} of ${rows.length} are shown`));
  const head = make("tr", {}, make("td"), ...places.map((place) => nodeHeader(instant, place, "col")));
  return [heading, make("div", { className: "scrolls" }, make("table", { className: "by-node key-table" }, head, ...body))];
}

/** A table header with a node's name and status. @param {Instant} instant @param {number} place @param {string} scope */
function nodeHeader(instant, place, scope) {
  const status = instant.status(place).filter((word) => word !== "up");
  const className = status[0] === "down" ? "trouble" : instant.attacker(place) ? "attacker" : "";
  return make("th", { scope, className }, instant.run.places[place].name, make("small", {}, status.join(", ")));
}
