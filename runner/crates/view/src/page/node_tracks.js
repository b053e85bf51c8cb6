// @ts-check
"use strict";

// The overview's track for each node: a bar of its roles, one for each phase that it highlights, and a lane for each class
// of fault that affected it. The height of a track does not depend on the number of faults.

/** Above this number of nodes, uneventful nodes share one track. */
const MOST_TRACKS = 12;

/** The lanes of a track, each with its colour and its kinds of faults. The last one takes all remaining kinds. */
const FAULT_LANES = [
  { name: "cut off", hue: "#e0a100", kinds: /^(partition|cut)$/, about: "partition or cut link" },
  { name: "link", hue: "#2a9db5", kinds: /^(clog|link|drop|delay|copy)$/, about: "stalled, slow or lossy link" },
  { name: "disk", hue: "#9a62d6", kinds: /^disk/, about: "disk fault" },
  { name: "attack", hue: ATTACKER_HUE, kinds: /^byzantine$/, about: "Byzantine behaviour" },
  { name: "other", hue: "#7d8799", kinds: /^/, about: "clock or other fault" },
];

const PHASE_HUES = ["#1d8a5f", "#6a5acd", "#22b0c4", "#7d8799", "#86a800"];

/** @param {FaultPeriod} fault */
const laneOf = ({ kind }) => FAULT_LANES.find(({ kinds }) => kinds.test(kind));

class NodeTracks {
  /** @param {Overview} overview */
  constructor(overview) {
    this.overview = overview;
    this.run = overview.run;
    this.width = overview.tracks.clientWidth - AXIS_WIDTH - RIGHT_MARGIN;
    /** The faults that need a lane. Crashes and pauses are part of the bar of roles. */
    this.faults = overview.service.faults.filter(({ kind }) => kind !== "down" && kind !== "pause");
    this.phases = phaseChanges(this.run);
    /** The values of all phases, in the order in which they first occur. */
    this.values = [...new Set(this.phases.flatMap(({ value }) => value ?? []))];
  }

  elements() {
    const { run, faults } = this;
    // A fault is drawn once, in a shared track, if it has no particular node or would be repeated in too many tracks.
    const isShared = (/** @type {FaultPeriod} */ { nodes }) =>
      !nodes.some((place) => !run.places[place].client) || nodes.length > MOST_TRACKS / 2 || (nodes.length > 1 && nodes.length === run.nodes.length);
    const faultsOf = (/** @type {number} */ node) => faults.filter((fault) => fault.nodes.includes(node) && !isShared(fault));
    const paused = new Set(run.bands.flatMap(({ kind, groups }) => (kind === "pause" ? groups.flat() : [])));
    const isPlain = (/** @type {number} */ node) =>
      run.turns[node].length === 1 && run.turns[node][0].role === run.plainRole && !paused.has(node) && !run.attackers.has(node) && !faultsOf(node).length;
    const plain = run.nodes.length > MOST_TRACKS ? run.nodes.filter(isPlain) : [];
    const own = run.nodes.filter((node) => !plain.length || !isPlain(node));
    const isThin = own.length > 2 * MOST_TRACKS;
    const track = (/** @type {HTMLElement[]} */ ...rows) => make("div", { className: isThin ? "node-track thin" : "node-track" }, ...rows);
    const tracks = own.map((node) => track(this.roleBar(node, run.places[node].name, isThin), ...(isThin ? [] : [...this.phaseBars(node), ...this.lanes(faultsOf(node))])));
    if (plain.length) tracks.push(track(this.roleBar(plain[0], (own.length ? "+" : "all ") + plain.length, false)));
    const shared = this.lanes(isThin ? faults : faults.filter(isShared));
    if (shared.length) tracks.push(track(make("div", { className: "track fault-lane" }, make("span", { className: "track-name" }, "cluster")), ...shared));
    return [this.heading(), ...tracks];
  }

  heading() {
    const { service, page } = this.overview;
    const title = service.faults.length ? "Roles and faults of each node" : "Role of each node (no faults)";
    const outage = service.outages.some(({ isOpen }) => isOpen) ? "outage, which outlasts the load (┆)" : "outage: requests wait, and none succeeds";
    const heading = trackHeading(title, service.outages.length ? [["▨", "trouble", outage]] : []);
    const interruptions = [["down", "down"], ["pause", "paused"]].filter(([kind]) => service.faults.some((fault) => fault.kind === kind));
    const roles = [...page.painter.hueOfRole.keys(), ...interruptions.map(([, role]) => role)];
    heading.append(...roles.map((role) => make("span", {}, make("i", this.roleStyle(role, "")), " " + role)));
    heading.append(...this.values.slice(0, PHASE_HUES.length).map((value) => make("span", {}, make("i", this.phaseStyle(value, "")), " " + value)));
    if (this.run.attackers.size) heading.append(make("span", {}, make("i", attackerStyle("")), " " + shortList([...this.run.attackers.values()].map(attackerName))));
    return heading;
  }

  /** Builds a lane for each class that occurs among these faults. @param {FaultPeriod[]} faults */
  lanes(faults) {
    return FAULT_LANES.flatMap((lane) => {
      const bands = overlapping(faults.filter((fault) => laneOf(fault) === lane)).map((group) => this.band(group));
      const name = make("span", { className: "lane-name", title: lane.about }, lane.name);
      return bands.length ? [make("div", { className: "track fault-lane", style: `--hue: ${lane.hue}` }, name, ...bands)] : [];
    });
  }

  /** Draws overlapping faults as one band. Its tooltip lists them, and so does its label if there is room. @param {FaultGroup} group */
  band(group) {
    const { overview } = this;
    const { faults, start, end, next } = group;
    const title = faults.map((it) => it.text + (it.end > it.start ? `, from ${rough(it.start)} to ${rough(it.end)}` : `, at ${rough(it.start)}`)).join("\n");
    const room = this.width * (overview.share(next) - overview.share(start));
    const labels = [faults.map(({ text }) => text).join("; "), faults.length > 1 ? counted(faults.length, "fault") : ""];
    const label = labels.find((text) => text && 6.4 * text.length + 10 < room);
    return make("div", { className: "band", style: overview.covering({ start, end }), title, role: "img", "aria-label": title }, label);
  }

  /** @param {number} node @param {string} name @param {boolean} isThin */
  roleBar(node, name, isThin) {
    const { run, overview, width } = this;
    const periods = run.turns[node].map(({ id, role }, index, turns) =>
      ({ role: roleName(run.text(role)), start: run.time[id], end: index + 1 < turns.length ? run.time[turns[index + 1].id] : run.ended }));
    for (const { kind, groups, from, until } of run.bands) {
      if (kind === "pause" && groups.flat().includes(node)) periods.push({ role: "paused", start: run.time[from], end: until === null ? run.ended : run.time[until] });
    }
    const attacker = run.attackers.get(node), turned = attacker ? run.time[attacker.event] : Infinity;
    const split = periods.flatMap((period) => (period.start < turned && turned < period.end ? [{ ...period, end: turned }, { ...period, start: turned }] : [period]));
    const segments = split.filter(({ start, end }) => overview.share(end) > overview.share(start)).map((period) => {
      const attacks = attacker && period.start >= turned && period.role !== "down" && period.role !== "paused";
      const label = attacks ? `${period.role} (${attackerName(attacker)})` : period.role, position = overview.covering(period);
      const title = `${name}: ${label} from ${rough(period.start)} to ${rough(period.end)}`;
      const fits = (/** @type {string} */ text) => !isThin && width * (overview.share(period.end) - overview.share(period.start)) > 6.6 * text.length + 10;
      return make("div", { ...(attacks ? attackerStyle(position) : this.roleStyle(period.role, position)), title }, [label, period.role].find(fits));
    });
    return make("div", { className: isThin ? "track roles thin" : "track roles" }, isThin ? null : make("span", { className: "track-name" }, name), ...segments);
  }

  /** @param {number} node */
  phaseBars(node) {
    const { run, overview, width } = this;
    const own = this.phases.filter(({ place }) => place === node);
    return [...new Set(own.map(({ name }) => name))].map((name) => {
      const segments = own.filter((change) => change.name === name).flatMap(({ value, start }, index, changes) => {
        const end = changes[index + 1]?.start ?? run.ended, length = width * (overview.share(end) - overview.share(start));
        if (value === null || length <= 0) return [];
        const title = `${name}: ${value} from ${rough(start)} to ${rough(end)}`;
        return [make("div", { ...this.phaseStyle(value, overview.covering({ start, end })), title }, length > 6.6 * value.length + 10 ? value : null)];
      });
      return make("div", { className: "track phases" }, make("span", { className: "lane-name" }, name), ...segments);
    });
  }

  /** @param {string} value @param {string} position */
  phaseStyle(value, position) {
    return { className: "segment", style: `${position} --hue: ${PHASE_HUES[this.values.indexOf(value) % PHASE_HUES.length]}` };
  }

  /** The class and style of a role. Every other role is striped, so that colour is not the only difference. @param {string} role @param {string} position */
  roleStyle(role, position) {
    const { hueOfRole } = this.overview.page.painter;
    const hue = hueOfRole.get(role);
    if (!hue) return { className: "segment " + (role === "down" || role === "paused" ? role : "plain"), style: position };
    const isStriped = [...hueOfRole.keys()].reverse().indexOf(role) % 2 === 1;
    return { className: isStriped ? "segment striped" : "segment", style: `${position} --hue: ${hue}` };
  }
}

/** The changes to the highlighted phases of all nodes, in order. @param {Run} run */
function phaseChanges(run) {
  /** @type {{ name: string, value: string | null, place: number, start: number }[]} */
  const changes = [];
  forEachChange(run, PHASE_PATH, (name, value, place, event) => changes.push({ name, value, place, start: run.time[event] }));
  return changes;
}

/** @param {string} position */
function attackerStyle(position) {
  return { className: "segment attacks", style: `${position} --hue: ${ATTACKER_HUE}` };
}

/** @typedef {Period & { faults: FaultPeriod[], next: number }} FaultGroup Overlapping faults, and the start of the next group. */

/** Groups the faults that overlap in time. @param {FaultPeriod[]} faults Sorted by start time. */
function overlapping(faults) {
  /** @type {FaultGroup[]} */
  const groups = [];
  for (const fault of faults) {
    const last = groups.at(-1);
    if (last && (fault.start < last.end || fault.start === last.start)) {
      last.faults.push(fault);
      last.end = Math.max(last.end, fault.end);
    } else {
      if (last) last.next = fault.start;
      groups.push({ faults: [fault], start: fault.start, end: fault.end, next: Infinity });
    }
  }
  return groups;
}
