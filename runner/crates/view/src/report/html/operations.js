// @ts-check
"use strict";

// Draws the offending operations of a failing run, and links to the run's timeline.

const MOST_OPERATIONS = 12, MOST_CRASHES = 6;

/** @param {Cause} cause @returns {(Node | null)[]} */
function drawnRun({ drawn, seed }) {
  const address = drawn?.timeline ? "timeline=" + drawn.name : null;
  return [
    drawn?.operations.length ? operationChart(drawn, address) : null,
    address
      ? make("a", { className: "act timeline", href: "#" + address, target: "_blank" }, "Open the timeline of seed " + seed)
      : make("p", { className: "hint" }, "For the timeline of this run, add --html run.html to the replay command."),
  ];
}

/**
 * Draws each operation as a bar from its invocation to its reply. Only the order of these events matters to a checker, and
 * a true scale would hide short operations that are far apart, so the events are evenly spaced.
 * @param {DrawnRun} run
 * @param {string | null} address The key of a fragment that names the timeline.
 */
function operationChart(run, address) {
  // An anomaly only becomes visible with its last operations.
  const operations = run.operations.slice(-MOST_OPERATIONS);
  const endOf = (/** @type {Offending} */ { is_answered: isAnswered, result, end }) => (isAnswered || result === "refused" ? end : null);
  const ends = operations.flatMap((operation) => [operation.start.event, endOf(operation)?.event ?? []].flat());
  const between = run.crashes.filter(([, { event }]) => event > Math.min(...ends) && event < Math.max(...ends));
  const crashes = between.slice(0, MOST_CRASHES);
  const events = [...new Set([...ends, ...crashes.map(([, { event }]) => event)])].sort((a, b) => a - b);
  const position = (/** @type {Moment | null} */ moment) => (moment ? (100 * (events.indexOf(moment.event) + 0.5)) / events.length : 100);

  /** @param {string} name @param {string} text @param {string} className @param {Moment} start @param {Moment | null} end */
  const row = (name, text, className, start, end) => {
    const when = end === start ? precise(start.time) : end ? `${precise(start.time)} to ${precise(end.time)}` : "from " + precise(start.time);
    const style = `left: ${position(start)}%; width: ${position(end) - position(start)}%`;
    const link = address ? { href: `#sequence&event=${(end ?? start).event}&${address}`, target: "_blank" } : {};
    const element = make("a", { className, ...link },
      make("span", { className: "what", title: text }, make("b", {}, name), " " + text),
      make("span", { className: "span" }, make("i", { style })),
      make("span", { className: "hint" }, when));
    return { event: start.event, element };
  };
  const rows = [
    ...operations.map((it) => row(it.id, `${it.request} → ${endOf(it) ? it.result : "no reply"}`, it.is_answered ? "operation" : "operation unanswered", it.start, endOf(it))),
    ...crashes.map(([node, moment]) => row(node, "crashes", "crash", moment, moment)),
  ];
  const omitted = run.operations.length + between.length - rows.length;
  const caption = "The operations in the violation, in order but not to scale."
    + (omitted ? ` Not shown: ${counted(omitted, "more row")}.` : "") + (address ? " Click one to see it in the timeline." : "");
  return make("figure", { className: "operations" },
    ...rows.sort((a, b) => a.event - b.event).map(({ element }) => element), make("figcaption", { className: "hint" }, caption));
}
