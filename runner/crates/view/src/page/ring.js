// @ts-check
"use strict";

// The hash ring: who owns each arc, and which arcs the latest change moved.

const RING_PATH = "@ring tokens", RING_KEY_PATH = "@ring key ", RING_POSITIONS = 2 ** 32;

/** @typedef {{ position: number, owner: string }} RingToken The position is a fraction of the ring. */
/** @typedef {{ event: number, text: string, tokens: RingToken[], owners: Set<string> }} RingVersion */

class RingHistory {
  /** @param {Run} run */
  constructor(run) {
    this.run = run;
    /** Each ring, from when the first node adopted it. @type {RingVersion[]} */
    this.versions = [];
    const seen = new Set(), held = new Map();
    forEachChange(run, RING_PATH, (_, text, place, event) => {
      // An earlier ring is current again if a node goes back to it from the latest one, but not if a node is catching up.
      if (text !== null && (!seen.has(text) || held.get(place) === this.versions.at(-1)?.text)) {
        const tokens = text.split("\n").map((line) => ({ position: parseInt(line) / RING_POSITIONS, owner: line.slice(line.indexOf(" ") + 1) }));
        this.versions.push({ event, text, tokens: tokens.sort((a, b) => a.position - b.position), owners: new Set(tokens.map(({ owner }) => owner)) });
      }
      seen.add(text);
      held.set(place, text);
    });
    /** The nodes come first, so that each has the colour of its lines in the charts. */
    this.owners = [...new Set([...run.nodes.map((place) => run.places[place].name), ...this.versions.flatMap(({ owners }) => [...owners])])];
  }

  /** Describes how a version differs from the previous one. @param {number} index */
  change(index) {
    const before = this.versions[index - 1].owners, after = this.versions[index].owners;
    const joined = [...after].filter((owner) => !before.has(owner)), left = [...before].filter((owner) => !after.has(owner));
    const changes = [...(joined.length ? [shortList(joined) + " joined"] : []), ...(left.length ? [shortList(left) + " left"] : [])];
    return changes.length ? changes.join(" and ") + " the ring" : "Tokens moved on the ring";
  }

  /** @param {string} owner */
  hue(owner) {
    return nodeHue(this.run, this.owners.indexOf(owner));
  }

  /** The heading, picture and legend of the ring; nothing if there is none yet. @param {Instant} instant */
  elements(instant) {
    const { run, versions } = this;
    const index = versions.findLastIndex(({ event }) => event <= instant.event);
    if (index < 0) return [];
    const now = versions[index], before = versions[index - 1] ?? now;
    const arcs = ringArcs(before.tokens, now.tokens);
    const share = (/** @type {(arc: typeof arcs[0]) => boolean} */ test) => percent(+arcs.filter(test).reduce((sum, { start, end }) => sum + end - start, 0).toFixed(9), 1);
    const keys = new Map(run.nodes.flatMap((place) => [...valuesUnder(instant.nodes[place], RING_KEY_PATH)]));
    const picture = svg("svg", { viewBox: "-120 -120 240 240", role: "img", "aria-label": "The arcs of the ring, coloured by owner" },
      ...arcs.map((arc) => this.arc(arc, arc.is, 92, arc.is === arc.was ? 12 : 26)),
      ...(index ? arcs.map((arc) => this.arc(arc, arc.was, 69, 8)) : []),
      ...[...keys].map(([key, position]) => svg("circle", { class: "ring-key", cy: -113, r: 2.4, transform: `rotate(${(360 * Number(position)) / RING_POSITIONS})` }, svg("title", {}, key))),
      svg("text", { class: "figure" }, index ? share(({ was, is }) => was !== is) : grouped(now.tokens.length)),
      svg("text", { y: 18 }, index ? "changed owner" : "tokens"));
    const rows = this.owners.filter((owner) => now.owners.has(owner) || before.owners.has(owner)).map((owner) => make("tr", {},
      make("th", { scope: "row" }, make("b", { style: "color: " + this.hue(owner) }, "■ "), owner),
      index ? make("td", {}, share(({ was }) => was === owner)) : null, make("td", {}, share(({ is }) => is === owner))));
    const head = make("tr", {}, ...["owner", ...(index ? ["before", "after"] : ["share"])].map((text) => make("th", { scope: "col" }, text)));
    const others = run.nodes.filter((place) => (instant.nodes[place].parts.get(RING_PATH) ?? now.text) !== now.text);
    return [trackHeading(index ? `${this.change(index)} at ${rough(run.time[now.event])}` : "Ring"),
      make("div", { className: "ring" }, picture, make("div", {}, make("table", { className: "by-node" }, head, ...rows))),
      make("p", { className: "ring-caption hint" }, index ? "The inner ring is the previous one. Thick arcs changed owner. " : "", keys.size ? "Dots are keys. " : "",
        others.length ? make("b", {}, `Using another ring: ${nodeNames(run, others)}.`) : null)];
  }

  /** @param {Period} arc @param {string} owner @param {number} radius @param {number} width */
  arc({ start, end }, owner, radius, width) {
    const point = (/** @type {number} */ at) => `${radius * Math.sin(2 * Math.PI * at)} ${-radius * Math.cos(2 * Math.PI * at)}`;
    // One SVG arc cannot be a full circle, so each is drawn in two halves.
    const d = "M" + [start, (start + end) / 2, end].map(point).join(`A${radius} ${radius} 0 0 1 `);
    return svg("path", { d, fill: "none", stroke: this.hue(owner), "stroke-width": width }, svg("title", {}, owner));
  }
}

/** Splits the ring into arcs that have one owner before a change, and one after it. @param {RingToken[]} before @param {RingToken[]} after */
function ringArcs(before, after) {
  const ownerAt = (/** @type {RingToken[]} */ tokens, /** @type {number} */ position) =>
    tokens[firstIndex(tokens.length, (index) => tokens[index].position >= position) % tokens.length].owner;
  /** @type {(Period & { was: string, is: string })[]} */
  const arcs = [];
  for (const end of [...before, ...after, { position: 1 }].map(({ position }) => position).sort((a, b) => a - b)) {
    const was = ownerAt(before, end), is = ownerAt(after, end), last = arcs.at(-1);
    if (last?.was === was && last.is === is) last.end = end;
    else arcs.push({ start: last?.end ?? 0, end, was, is });
  }
  return arcs;
}
