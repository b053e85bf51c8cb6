// @ts-check
"use strict";

// Draws the table of `faults: each`, with a bar for each outage and recovery.

/** @param {HTMLElement} parent @param {FaultTable} table @param {string} failures */
function showFaultTable(parent, { caption, has_clients: hasClients, setup, skipped, rows }, failures) {
  // Both kinds of bars share one scale, so that they can be compared.
  const longest = rows.reduce((most, row) => Math.max(most, row.outage?.length_ns ?? 0, row.recovery?.length_ns ?? 0), 1);
  /** @param {ShownTime | null} time @param {string} className */
  const bar = (time, className) => make("td", {}, make("span", { className: "time" }, time?.text ?? "–"),
    time && make("span", { className, style: `--share: ${time.length_ns / longest}` }));
  const headings = ["node", "fault", "verdict", ...(hasClients ? ["succeeded", "longest outage"] : []), "recovery"];
  const lines = rows.map((row, index) => make("tr", {},
    make("th", { scope: "row" }, rows[index - 1]?.node === row.node ? "" : row.node),
    make("td", {}, row.fault),
    make("td", {}, row.verdict === "passed" ? row.verdict : make("span", { className: "badge " + row.verdict }, row.verdict)),
    ...(hasClients ? [make("td", {}, row.succeeded ?? "–"), bar(row.outage, "length outage")] : []),
    bar(row.recovery, "length")));
  const table = make("table", {}, make("tr", {}, ...headings.map((heading) => make("th", { scope: "col" }, heading))), ...lines);
  parent.append(section("One fault at a time", hint(caption), make("div", { className: "grid-table fault-table" }, table)));
  parent.append(hint("Setup: " + setup));
  if (skipped.length) parent.append(hint("Not tried: " + skipped.join("; ")));
  if (failures) parent.append(section("Rows that did not pass", make("pre", { className: "text" }, failures)));
}
