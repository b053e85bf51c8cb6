// @ts-check
"use strict";

// The service that clients received during a run: their requests, the outages, and the faults around each outage.

/**
 * @typedef {{ start: number, end: number, reply: string, outcome: "answered" | "failed" | "refused" | "unknown" | "open" }} ClientRequest
 * @typedef {{ start: number, end: number }} Period
 * @typedef {Period & { text: string, kind: string, event: number, nodes: number[] }} FaultPeriod
 */

/** Waiting counts as an outage once it lasts this many times the median latency, and at least `SHORTEST_OUTAGE`, as in `outage.rs`. */
const OUTAGE_FACTOR = 5, SHORTEST_OUTAGE = 50e6;
/** With fewer requests than this, a gap between replies says nothing, and the overview shows each request instead. */
const STEADY_LOAD = 25;

class Service {
  /** @param {Run} run */
  constructor(run) {
    this.run = run;
    /** The requests, sorted by start time. @type {ClientRequest[]} */
    this.requests = run.operations.map(({ from, until, succeeded, ok, told }) => ({
      start: run.time[from],
      end: until === null ? run.until : run.time[until],
      reply: told ?? "",
      outcome: succeeded ? "answered" : ok ? "failed" : until === null ? "open" : told === "refused" ? "refused" : "unknown",
    }));
    this.answered = this.requests.filter(({ outcome }) => outcome === "answered");
    this.latencies = Float64Array.from(this.answered, ({ start, end }) => end - start).sort();
    this.patience = Math.max(SHORTEST_OUTAGE, OUTAGE_FACTOR * (this.latency(0.5) ?? 0));
    this.faults = faultPeriods(run);
    /** The requests of the scenario itself, without those of the ending. */
    this.load = this.requests.filter((_, index) => run.operations[index].from < run.ending);
    this.hasSteadyLoad = run.about.has_clients && this.load.length >= STEADY_LOAD;
    this.outages = this.hasSteadyLoad ? this.findOutages().filter(({ start }) => start < run.loadEnd) : [];
    this.byReply = this.groupByReply();
  }

  /** Groups the requests with a reply if there are only two or three different replies, such as `committed` and `aborted`. */
  groupByReply() {
    /** @type {Map<string, ClientRequest[]>} */
    const groups = new Map();
    for (const request of this.requests.filter(({ outcome }) => outcome === "answered" || outcome === "failed")) entryOf(groups, request.reply, () => []).push(request);
    if (groups.size < 2 || groups.size > 3 || [...groups.keys()].some((reply) => reply.length > 24)) groups.clear();
    return groups;
  }

  /** The latency of successful requests at the given quantile. @param {number} share @returns {number | undefined} */
  latency(share) {
    return this.latencies[Math.ceil(this.latencies.length * share) - 1];
  }

  /**
   * Returns the periods in which clients were waiting for replies. Only these can count as outages. Their `gaps` are the
   * times between two failures in which no request was pending.
   */
  demand() {
    // Once a later request has been answered, a request that still waits is a straggler, and says nothing about the service.
    let overtaken = Infinity;
    // A scripted request may be slow on purpose, such as one that adds a node.
    const waits = this.requests.filter((_, index) => !this.run.operations[index].scripted).toReversed().map(({ start, end, outcome }) => {
      const wait = { start, end: Math.min(end, overtaken), hasFailed: outcome !== "answered" && end < overtaken };
      if (outcome === "answered") overtaken = wait.end;
      return wait;
    });
    /** @type {(Period & { gaps: Period[] })[]} */
    const periods = [];
    let reach = -1, hadFailed = false;
    for (const { start, end, hasFailed } of waits.reverse()) {
      const last = periods.at(-1);
      // A service that fails fast keeps no client waiting, but is still out between one failure and the next.
      const failsAgain = hadFailed && hasFailed && start < this.run.loadEnd;
      hadFailed = hasFailed;
      if (last && (start <= reach || failsAgain)) {
        if (start > last.end) last.gaps.push({ start: last.end, end: start });
        last.end = Math.max(last.end, end);
      } else periods.push({ start, end, gaps: [] });
      // A short pause after a failed request does not end the period.
      reach = Math.max(reach, hasFailed ? end + this.patience : end);
    }
    return periods;
  }

  /** The periods in which requests were waiting and none was answered, the longest first. */
  findOutages() {
    const replies = Float64Array.from(this.answered, ({ end }) => end).sort();
    /** @type {Period[]} */
    const outages = [];
    let next = 0;
    for (const period of this.demand()) {
      const gaps = period.gaps.filter((gap) => this.restIn(gap));
      let start = period.start;
      for (; next < replies.length && replies[next] <= period.end; next++) {
        outages.push(...this.outagesIn({ start, end: replies[next] }, gaps));
        // A straggler's reply may precede the period, and no client was waiting in between.
        start = Math.max(start, replies[next]);
      }
      outages.push(...this.outagesIn({ start, end: period.end }, gaps));
    }
    return outages.sort((a, b) => lengthOf(b) - lengthOf(a));
  }

  /** The first rest of the load that overlaps a period. @param {Period} period */
  restIn({ start, end }) {
    return this.run.about.rests.find((rest) => rest.start < end && start < rest.end);
  }

  /**
   * Divides a period without a success at each rest that it does not span, as in `outage.rs`, and returns the parts that
   * are outages.
   * @param {Period} period
   * @param {Period[]} gaps The gaps in which the load rested.
   */
  outagesIn(period, gaps) {
    /** @type {Period[]} */
    const parts = [];
    let start = period.start;
    for (const gap of gaps.filter((gap) => period.start <= gap.start && gap.start < period.end)) {
      const before = (this.restIn(gap) ?? gap).start - period.start, after = period.end - gap.end;
      if (Math.min(before, after) >= this.run.about.side_of_rest) continue;
      parts.push({ start, end: gap.start });
      start = gap.end;
    }
    return [...parts, { start, end: period.end }].filter((part) => lengthOf(part) > this.patience);
  }

  /**
   * The faults near an outage in time. They are likely causes, but this is only a correlation.
   * @param {Period} outage
   */
  faultsAround({ start, end }) {
    // The last reply may come just before the fault, or may still be on its way when the fault begins.
    const isNear = (/** @type {number} */ time) => time > this.run.from && time < end && Math.abs(time - start) <= this.patience;
    const began = this.faults.filter((fault) => isNear(fault.start));
    const inForce = this.faults.filter((fault) => !began.includes(fault) && fault.start <= start && fault.end > start);
    const ended = this.faults.filter((fault) => fault.end > fault.start && fault.end <= start && isNear(fault.end));
    const repaired = [...began, ...inForce].filter((fault) => fault.end > fault.start && fault.end <= end && fault.end < this.run.until);
    const repair = Math.max(...repaired.map((fault) => fault.end));
    return { began, inForce, ended, repaired: repaired.filter((fault) => fault.end === repair) };
  }
}

/** @param {Period} period */
function lengthOf({ start, end }) {
  return end - start;
}

/** @param {Run} run @param {Band} band */
function faultText(run, { kind, text, groups }) {
  return kind === "down" ? "crash " + run.places[groups[0][0]].name : text;
}

/**
 * The nodes to which a fault is attributed: those that a partition separates from its largest side, the smaller end of a
 * link (the sender, if they are equal), or else its targets.
 * @param {Run} run @param {Band} band
 */
function affectedNodes(run, { groups, direction }) {
  const sides = (direction ?? groups).map((side) => side.filter((place) => !run.places[place].client))
    .filter((side) => side.length).sort((a, b) => a.length - b.length);
  if (direction) return sides[0] ?? [];
  const hasLargest = sides.length > 1 && sides[sides.length - 1].length > sides[sides.length - 2].length;
  return (hasLargest ? sides.slice(0, -1) : sides).flat();
}

/** All faults of a run, sorted by start time. Some are instantaneous. @param {Run} run @returns {FaultPeriod[]} */
function faultPeriods(run) {
  const lasting = run.bands.map((band) => ({
    kind: band.kind,
    text: faultText(run, band),
    event: band.from,
    nodes: affectedNodes(run, band),
    start: run.time[band.from],
    end: band.until === null ? run.ended : run.time[band.until],
  }));
  const instants = run.instants.map(([event, kind, nodes]) =>
    ({ kind, text: run.text(run.aboutWhat[event]), event, nodes, start: run.time[event], end: run.time[event] }));
  return [...lasting, ...instants].filter(({ start, end }) => end >= run.from && start <= run.until).sort((a, b) => a.event - b.event);
}
