// @ts-check
"use strict";

// Draws the table of `faults: each`, with a bar for each outage and recovery.

/** @param {HTMLElement} parent @param {FaultTable} table @param {string} failures @param {Grid["violations"]} violations */
function showFaultTable(parent, { caption, has_requests: hasRequests, setup, skipped, no_effect: noEffect, rows }, failures, violations) {
  // Both kinds of bars share one scale, so that they can be compared.
  const longest = rows.reduce((most, row) => Math.max(most, row.outage?.length_ns ?? 0, row.recovery?.length_ns ?? 0), 1);
  /** @param {ShownTime | null} time @param {string} className */
  const bar = (time, className) => make("td", {}, make("span", { className: "time" }, time?.text ?? "–"),
    time && make("span", { className, style: `--share: ${time.length_ns / longest}` }));
  const headings = ["node", "fault", "verdict", "moments", ...(hasRequests ? ["succeeded", "longest outage", "recovery"] : [])];
  const details = rows.map((row, index) => violations[index] && section(`${row.node}, ${row.fault}`, ...violations[index].map(violated)));
  /** A report can have several tables, so this scrolls instead of using an anchor. @param {FaultRow} row @param {HTMLElement | null} target */
  const verdict = (row, target) => {
    if (row.verdict === "passed") return row.verdict;
    const label = make("span", { className: "badge " + row.verdict }, row.verdict);
    if (!target) return label;
    const link = make("a", { href: "#", title: "Show the failure and its timeline" }, label);
    link.addEventListener("click", (event) => {
      event.preventDefault();
      target.scrollIntoView();
    });
    return link;
  };
  /** @param {FaultRow} row */
  const figures = (row) => {
    if (!row.has_effect) return [make("td", { colSpan: hasRequests ? 3 : 1 }, "no effect")];
    return hasRequests ? [make("td", {}, row.succeeded ?? "–"), bar(row.outage, "length outage"), bar(row.recovery, "length")] : [];
  };
  const lines = rows.map((row, index) => make("tr", {},
    make("th", { scope: "row" }, rows[index - 1]?.node === row.node ? "" : row.node),
    make("td", {}, row.fault),
    make("td", {}, verdict(row, details[index])),
    make("td", {}, row.moments ?? "–"),
    ...figures(row)));
  const table = make("table", {}, make("tr", {}, ...headings.map((heading) => make("th", { scope: "col" }, heading))), ...lines);
  parent.append(section("One fault at a time", hint(caption), make("div", { className: "grid-table fault-table" }, table)));
  parent.append(hint("Setup: " + setup));
  if (noEffect.length) parent.append(hint("No effect: " + noEffect.join("; ")));
  if (skipped.length) parent.append(hint("Not tried: " + skipped.join("; ")));
  if (failures) parent.append(section("Rows that did not pass", make("pre", { className: "text" }, failures)));
  parent.append(...details.filter((it) => it !== null));
}
