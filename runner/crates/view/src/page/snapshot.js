// @ts-check
"use strict";

// The overview's picture of the nodes at the one instant that says most about the run.

const SNAPSHOT_ROWS = 8, SNAPSHOT_NODES = 7;

/** Chooses the instant to show, with the reason, or `null` if no instant stands out. @param {Overview} overview */
function chooseSnapshot({ run, page, points, service }) {
  const at = (/** @type {number} */ event, /** @type {string} */ reason, time = run.time[event]) => ({ instant: new Instant(run).seek(event, time), reason });
  if (!run.changed.some((changes) => changes.length)) return null;
  if (run.violation !== null && run.time[run.opens] <= run.until) return at(run.opens, run.isBlocked ? "when the time ran out" : "when the property was violated");
  const afterChange = page.ring.eventAfterChange();
  if (afterChange !== null) return at(afterChange, "after the ring changed");
  const divergence = timeOfDivergence(run);
  if (divergence !== null) return at(run.at(divergence) - 1, "while their keys differed", divergence);
  // Where there are faults, the tracks explain more than one instant does, and need the width.
  const [point] = points;
  if (point?.events.length && !service.faults.length && !page.blocks.blocks.size) return at(point.events[point.events.length >> 1], "on reaching " + point.name);
  const hasShape = page.blocks.blocks.size || page.ring.versions.length;
  return hasShape ? at(run.at(run.until + 1) - 1, "at the end") : null;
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
