// @ts-check
"use strict";

// The service that clients received during a run: their requests, the outages, and the faults around each outage.

/**
 * @typedef {{ start: number, end: number, reply: string, outcome: "answered" | "failed" | "refused" | "unknown" | "open" }} ClientRequest
 * @typedef {{ start: number, end: number }} Period
 * @typedef {Period & { isOpen: boolean, nextSuccess: number | undefined }} Outage
 * @typedef {Period & { text: string, kind: string, event: number, nodes: number[] }} FaultPeriod
 */

/** A fault is near the start of an outage if it is within this many times the median latency, or within `ALWAYS_NEAR`. */
const NEAR_FACTOR = 5, ALWAYS_NEAR = 50e6;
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
    this.faults = faultPeriods(run);
    /** The requests of the scenario itself, without those of the ending. */
    this.load = this.requests.filter((_, index) => run.operations[index].from < run.ending);
    this.hasSteadyLoad = run.about.has_clients && this.load.length >= STEADY_LOAD;
    this.outages = this.hasSteadyLoad ? this.shownOutages() : [];
    /** Those of them that had ended when the report counted them. */
    this.counted = this.load.filter(({ outcome, end }) => outcome !== "open" && end <= run.measured_until);
    this.byReply = this.groupByReply();
  }

  /** Groups the requests with a reply if there are only two or three different replies, such as `committed` and `aborted`. */
  groupByReply() {
    /** @type {Map<string, ClientRequest[]>} */
    const groups = new Map();
    for (const request of this.counted.filter(({ outcome }) => outcome === "answered" || outcome === "failed")) entryOf(groups, request.reply, () => []).push(request);
    if (groups.size < 2 || groups.size > 3 || [...groups.keys()].some((reply) => reply.length > 24)) groups.clear();
    return groups;
  }

  /** The latency of successful requests at the given quantile. @param {number} share @returns {number | undefined} */
  latency(share) {
    return this.latencies[Math.ceil(this.latencies.length * share) - 1];
  }

  /** The parts of the run's outages that the page shows, the longest first. @returns {Outage[]} */
  shownOutages() {
    const { outages, from, until, measured_until: measuredUntil } = this.run;
    const successes = this.answered.map(({ end }) => end).sort((a, b) => a - b);
    const parts = outages.map(({ start_ns: start, length_ns: length }) => {
      // The report measures an outage up to the last request of the load, even if that one has failed too.
      /** @type {number | undefined} */
      const nextSuccess = successes[firstIndex(successes.length, (index) => successes[index] >= start + length)];
      const isOpen = until >= measuredUntil && (nextSuccess ?? Infinity) > measuredUntil;
      return { start: Math.max(start, from), end: Math.min(start + length, until), isOpen, nextSuccess };
    });
    return parts.filter((part) => lengthOf(part) > 0).sort((a, b) => lengthOf(b) - lengthOf(a));
  }

  /**
   * The faults near an outage in time. They are likely causes, but this is only a correlation.
   * @param {Period} outage
   */
  faultsAround({ start, end }) {
    // The last reply may come just before the fault, or may still be on its way when the fault begins.
    const margin = Math.max(ALWAYS_NEAR, NEAR_FACTOR * (this.latency(0.5) ?? 0));
    const isNear = (/** @type {number} */ time) => time > this.run.from && time < end && Math.abs(time - start) <= margin;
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
