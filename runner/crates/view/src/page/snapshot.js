// @ts-check
"use strict";

// The overview's picture of the nodes at one instant. The scenario chooses it, with its faults and expectations.

const SNAPSHOT_ROWS = 8, SNAPSHOT_NODES = 7;

/** Chooses the instant to show, with the reason, or `null` if no state was recorded. @param {Overview} overview */
function chooseSnapshot({ run, points, service }) {
  const at = (/** @type {number} */ event, /** @type {string} */ reason, time = run.time[event]) => ({ instant: new Instant(run).seek(event, time), reason });
  if (!run.changed.some((changes) => changes.length)) return null;
  if (run.violation !== null && run.time[run.opens] <= run.until) return at(run.opens, "when the property was violated");
  const end = Math.min(run.loadEnd, run.until);
  const faults = service.faults.map((fault) => ({ ...fault, end: Math.min(fault.end, end) })).filter((fault) => lengthOf(fault) > 0);
  const counts = (/** @type {number} */ id) => id < run.ending && (!faults.length || faults.some((fault) => fault.event <= id && run.time[id] < fault.end));
  // By the time of the last of the points, everything that the scenario expects has happened.
  const [last] = points.map(({ name, events }) => ({ name, event: events.find(counts) ?? -1 })).sort((a, b) => b.event - a.event);
  if (last?.event >= 0) return at(last.event, "on reaching " + last.name);
  const [longest] = faults.sort((a, b) => lengthOf(b) - lengthOf(a));
  if (longest) return at(run.at(longest.end) - 1, "at the end of the longest fault", longest.end);
  return at(Math.min(run.ending, run.at(end + 1)) - 1, "at the end", end);
}

/** @param {Page} page @param {{ instant: Instant, reason: string }} snapshot @param {number} width */
function snapshotElements(page, { instant, reason }, width) {
  const { run } = page;
  const places = run.nodes.length > SNAPSHOT_NODES ? groupsOf(instant).slice(0, SNAPSHOT_NODES).map((group) => group.places[0]) : run.nodes;
  const faults = instant.bands().map((band) => ({ text: faultText(run, band) }));
  const row = (/** @type {number} */ place) => make("tr", {}, nodeHeader(instant, place, "row"),
    make("td", {}, ...instant.keyFields(place).map(([name, value]) => make("p", { title: value }, make("i", {}, name + " "), value))));
  return [
    make("h3", {}, `The nodes at ${rough(instant.time)}, ${reason}`),
    make("p", {}, ...(faults.length ? ["During ", ...faultNames(faults), ". "] : []), button("See the cluster", () => page.open("cluster", instant.time), { className: "link" })),
    ...page.ring.elements(instant),
    ...keyTable(instant, places, SNAPSHOT_ROWS),
    make("div", { className: "scrolls" }, ...logTable(instant, places, width)),
    trackHeading(places.length < run.nodes.length ? `State of ${places.length} of the ${run.nodes.length} nodes` : "State"),
    make("table", { className: "by-node node-fields" }, ...places.map(row)),
  ];
}
