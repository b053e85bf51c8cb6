// @ts-check
"use strict";

// Gives each timeline in a report an address of its own, such as `report.html#timeline=5d1c0e7a9b3f2468`. It therefore
// survives a reload, and opens for anyone who has the file.

/** Shows the timeline that the address names, or else the report. @param {SweepReport} report */
function showAddress(report) {
  const timelines = nameTimelines(report);
  const wanted = () => new URLSearchParams(location.hash.slice(1)).get("timeline");
  const timeline = timelines.get(wanted() ?? "");
  if (timeline) {
    byId("plain").hidden = true;
    // Firefox never finishes loading a document that is replaced any earlier.
    return addEventListener("load", () => setTimeout(() => replaceDocument(timeline)));
  }
  showReport(report);
  if (wanted() !== null) {
    document.querySelector("header")?.append(make("p", { className: "missing", role: "alert" }, "This report does not have the timeline that the address names. The address may be from another sweep."));
  }
  addEventListener("hashchange", () => wanted() !== null && location.reload());
}

/** @param {string} html A whole document, which `sim` has written. */
function replaceDocument(html) {
  document.open();
  document.write(html);
  document.close();
}

/** Makes the names of the runs unique, since several rows of a table can have the same run. @param {SweepReport} report */
function nameTimelines({ scenarios }) {
  const violations = scenarios.flatMap(({ details, grid }) => [details?.violations, ...(grid?.violations ?? [])].flatMap((it) => it ?? []));
  /** @type {Map<string, string>} */
  const timelines = new Map();
  for (const { drawn } of violations.flatMap(({ causes }) => causes)) {
    if (!drawn?.timeline) continue;
    if (timelines.has(drawn.name)) drawn.name += "-" + timelines.size;
    timelines.set(drawn.name, drawn.timeline);
  }
  return timelines;
}
