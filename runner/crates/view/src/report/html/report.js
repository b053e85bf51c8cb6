// @ts-check
"use strict";

// Renders the report of one or more sweeps. Strings are always inserted as text, never as HTML.

const WORST_FIRST = ["interrupted", "failed", "unmet", "inconclusive", "passed"];

/** @param {SweepReport} report */
function showReport({ verdict, build, scenarios }) {
  const isAlone = scenarios.length === 1;
  const sorted = scenarios.toSorted((a, b) => WORST_FIRST.indexOf(a.verdict.word) - WORST_FIRST.indexOf(b.verdict.word));
  const failed = scenarios.filter((scenario) => scenario.verdict.word !== "passed");
  const main = make("main", {},
    make("header", {},
      make("h1", {}, badge(verdict), isAlone ? scenarios[0].path : counted(scenarios.length, "scenario")),
      make("p", { className: "why" }, verdict.headline)));
  byId("plain").replaceWith(main);
  if (isAlone) showScenario(main, scenarios[0]);
  else main.append(...sorted.map((scenario) => collapsible(scenario, failed.length === 1 && scenario === failed[0])));
  main.append(make("footer", { className: "fine" }, build));
}

/** @param {Verdict} verdict */
function badge({ word }) {
  return make("span", { className: "badge " + word }, word);
}

/** A collapsible section for one scenario, rendered when it is first opened. @param {Scenario} scenario @param {boolean} open */
function collapsible(scenario, open) {
  const body = make("div");
  const summary = make("summary", {}, badge(scenario.verdict), make("b", {}, scenario.path), make("span", { className: "hint" }, scenario.verdict.headline));
  const ontoggle = () => body.hasChildNodes() || showScenario(body, scenario);
  return make("details", { className: "scenario", ontoggle, open }, summary, body);
}

/** @param {HTMLElement} parent @param {Scenario} scenario */
function showScenario(parent, scenario) {
  const { verdict, text, details, grid } = scenario;
  const asText = make("pre", { className: "text" }, text);
  if (!details && !grid) return parent.append(asText);
  if (verdict.list.length) parent.append(make("ul", { className: "remarks" }, ...verdict.list.map((entry) => make("li", {}, entry))));
  if (details) showSweep(parent, scenario, details);
  if (grid) showGrid(parent, scenario, grid);
  parent.append(make("details", { className: "as-text" }, make("summary", {}, "The report as text"), asText));
}

/** @param {string} title @param {(Node | null)[]} inside */
function section(title, ...inside) {
  return make("section", {}, make("h2", {}, title), ...inside);
}

/** @param {string} words */
function hint(words) {
  return make("p", { className: "hint" }, words);
}

/** @param {HTMLElement} parent @param {Scenario} scenario @param {Grid} grid */
function showGrid(parent, { ran, elapsed }, { about, failures, sections, note, faults, violations }) {
  parent.append(hint(`${ran} in ${elapsed}`));
  if (faults) return showFaultTable(parent, faults, failures, violations);
  parent.append(make("p", { className: "about" }, about));
  if (failures) parent.append(section("Cells that did not pass", make("pre", { className: "text" }, failures)));
  parent.append(...sections.map(({ table, plots }) => section(table.title, ...plots.map(gridPlot), gridTable(table))));
  if (note) parent.append(hint(note));
  if (sections.every(({ plots }) => !plots.length)) parent.append(hint("For plots, list quantities in the scenario, as in measure: [latency]."));
}

/** The SVG is shown as an image, so that its labels never become part of the document. @param {GridPlot} plot */
function gridPlot({ file_name: fileName, description, svg }) {
  const src = "data:image/svg+xml;charset=utf-8," + encodeURIComponent(svg);
  return make("div", { className: "grid-plot" }, make("img", { src, alt: description, title: fileName }));
}

/** @param {GridTable} table */
function gridTable({ headings, rows }) {
  return make("div", { className: "grid-table" }, make("table", {},
    make("tr", {}, ...headings.map((heading) => make("th", { scope: "col" }, heading))),
    ...rows.map((row) => make("tr", {}, ...row.map((text, column) => make("td", { className: column < headings.length ? "" : "bad" }, text))))));
}

/** @param {HTMLElement} parent @param {Scenario} scenario @param {Details} details */
function showSweep(parent, { ran, elapsed }, details) {
  const { over_time: overTime } = details;
  const charts = make("div", { className: "over-time" });
  parent.append(
    ...(details.replay_undecided ? [make("p", {}, "To see an inconclusive run: ", copyButton(details.replay_undecided))] : []),
    hint([`Protocol ${details.protocol}, ${ran} in ${elapsed}`, ...details.overrides].join(" · ")),
    make("p", { className: "about" }, details.about),
    tiles(headlineFigures(details)),
    ...(details.facts.length ? [make("pre", { className: "text" }, details.facts.join("\n"))] : []),
    ...(details.violations.length ? [section("Violations", ...details.violations.map(violated))] : []),
    section("Over simulated time, across all seeds", ...(overTime
      ? [make("p", {}, worstInterval(overTime)), charts, hint("A run ends at its first violation. Faults that a role or an event triggers have no fixed time. They are only counted below.")]
      : [hint(details.runs ? "Some of these runs come from shards of an earlier release, which did not record this." : "No run has finished.")])),
    make("div", { className: "pair" },
      section("Properties", propertyTable(details)),
      make("div", {},
        section("Faults injected", details.faults.length ? bars(details.faults, grouped) : hint("None.")),
        section("Messages sent between nodes", details.messages.length ? bars(details.messages, grouped) : hint("None.")))),
    make("div", { className: "pair" },
      section("Coverage: runs that reached each point",
        details.points.length ? bars(details.points, (runs) => percent(runs, details.runs), details.runs) : hint("No run reached a coverage point."),
        details.handled.length ? handledTable(details.handled) : hint("With --coverage, this also shows which role handled which message and timer.")),
      section("Never varied or reached", hint("This sweep says nothing about the following."), ...details.never.flatMap(([heading, names]) =>
        [make("h3", {}, heading), make("ul", { className: "names" }, ...names.map((name) => make("li", {}, name)))]))));
  if (overTime) drawOverTime(charts, overTime);
}

/** @param {Details} details */
function headlineFigures({ runs, violations, faults, share, requests, p50, p99 }) {
  /** @type {[string, string][]} */
  const figures = [
    [grouped(runs), runs === 1 ? "run" : "runs"],
    [grouped(violations.reduce((sum, it) => sum + it.runs, 0)), "with a violation"],
    [grouped(faults.reduce((sum, [, count]) => sum + count, 0)), "faults injected"],
  ];
  if (share !== null) figures.push([share, `of ${counted(requests, "request")} succeeded`]);
  if (p50 !== null && p99 !== null) figures.push([rough(p50), "p50"], [rough(p99), "p99"]);
  return figures;
}

/** @param {Violated} violation */
function violated({ heading, is_expected: isExpected, runs, causes }) {
  const rest = runs - causes.reduce((sum, cause) => sum + cause.runs, 0);
  return make("article", { className: isExpected ? "violation expected" : "violation" },
    make("h3", {}, heading + (isExpected ? ", as expected" : "")),
    ...causes.map((cause, rank) => make("div", { className: "cause" },
      make("details", { open: rank === 0 }, make("summary", {}, make("b", {}, counted(cause.runs, "run")), " " + cause.name), make("pre", {}, cause.example),
        ...drawnRun(cause), copyButton(cause.explain)),
      copyButton(cause.replay))),
    rest ? make("p", { className: "hint" }, `Rarer messages account for ${counted(rest, "more run")}.`) : null);
}

/** @param {Details} details */
function propertyTable({ properties }) {
  const row = (/** @type {Property} */ property) => {
    const sign = { held: "✓", broken: "✗", unmet: "✗", not_judged: "?", undecided: "?" }[property.result];
    return make("tr", { className: property.result },
      make("td", { className: "hint" }, property.tense), make("th", { scope: "row" }, property.name), make("td", { className: "result" }, sign + " " + resultOf(property),
        ...property.unchecked.map((reason) => make("div", { className: "hint" }, reason))));
  };
  return make("table", {}, ...properties.map(row));
}

/** @param {Property} property */
function resultOf({ tense, result, runs, tally }) {
  if (tally) return tally + (tense === "violated" && result === "held" ? ", as expected" : "");
  if (tense === "measured") return result === "held" ? "in range" : result === "unmet" ? "out of range" : "not checked";
  return `reached in ${counted(runs, "run")}${result === "not_judged" ? "; too few seeds to tell" : ""}`;
}

/** @param {Counts} counts @param {(count: number) => string} format @param {number} whole The count of a full bar. */
function bars(counts, format, whole = counts[0][1]) {
  return make("table", { className: "bars" }, ...counts.map(([name, count]) => make("tr", {},
    make("th", { scope: "row" }, name),
    make("td", { className: "bar" }, make("i", { style: `width: ${(100 * count) / whole}%` })),
    make("td", { className: "number", title: grouped(count) }, format(count)))));
}

/** How often each role handled each message and timer. @param {Details["handled"]} handled */
function handledTable(handled) {
  const roles = [...new Set(handled.map(([role]) => role))], inputs = [...new Set(handled.map(([, input]) => input))].sort();
  const cell = (/** @type {string} */ role, /** @type {string} */ input) => {
    const count = handled.find((it) => it[0] === role && it[1] === input)?.[2];
    return make("td", { className: count ? "number" : "number hint" }, count ? grouped(count) : "never");
  };
  return make("div", { className: "handled" }, make("table", {},
    make("tr", {}, make("td", { className: "hint" }, "handled by"), ...roles.map((role) => make("th", { scope: "col", className: "number" }, role))),
    ...inputs.map((input) => make("tr", {}, make("th", { scope: "row" }, input), ...roles.map((role) => cell(role, input))))));
}
